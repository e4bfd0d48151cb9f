//! The script for an external API, with the real curl and a server that gives prepared answers.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::sync::mpsc;

use crate::scripts::{Ran, bash, prints, stops, store};

/// Status that stands for no answer.
const SILENT: u16 = 0;

/// Runs the script. The server answers with these statuses, and then with 200. Returns the invoices in the
/// idempotency keys of all requests.
fn run(statuses: &'static [u16]) -> (Ran, Vec<u32>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let (sender, invoices) = mpsc::channel();
    std::thread::spawn(move || {
        let mut open = Vec::new();
        for (stream, status) in listener.incoming().zip(statuses.iter().chain([200].iter().cycle())) {
            let mut stream = stream.unwrap();
            let invoice = BufReader::new(&stream).lines().find_map(|line| {
                line.unwrap().strip_prefix("Idempotency-Key: billing-invoice-")?.parse().ok()
            });
            sender.send(invoice.unwrap()).unwrap();
            if *status != SILENT {
                write!(stream, "HTTP/1.1 {status} Status\r\nContent-Length: 0\r\n\r\n").unwrap();
            }
            open.push(stream);
        }
    });
    let script = format!(
        "api=http://{address}\nsleep() {{ :; }}\n\
         curl() {{ command curl \"$@\" --noproxy '*' --max-time 3; }}\n{}echo working",
        store("external-api")
    );
    let ran = Ran::of(&mut bash(tempfile::tempdir().unwrap().path(), &script));
    (ran, invoices.try_iter().collect())
}

#[test]
fn a_call_is_repeated_with_the_same_key() {
    let (ran, invoices) = run(&[SILENT, 409, 503, 200, 429]);
    prints(&ran, "working");
    assert_eq!(invoices, [1001, 1001, 1001, 1001, 1002, 1002, 1003]);
}

#[test]
fn a_call_that_fails_ends_the_script() {
    for (statuses, reason) in [(&[400][..], "status 400"), (&[409; 6], "status 409")] {
        let (ran, invoices) = run(statuses);
        stops(&ran, reason);
        assert_eq!(invoices, vec![1001; statuses.len()]);
    }
}
