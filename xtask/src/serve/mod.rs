//! Local web server for the built page, with the book in its folder `docs`, as on the website.

mod files;
mod plain_book;
mod site;

use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use tiny_http::{Header, Method, Request, Response, Server};

use crate::log;
use files::Answer;
pub(crate) use site::{BOOK, Site};

/// Number of threads. Browsers request several files in parallel and keep idle connections open.
const WORKERS: usize = 4;
/// Number of further ports to try if the requested one is in use.
const PORTS: u16 = 50;

/// Serves the site until the program is interrupted, and prints the address of the path `start`.
pub(crate) fn serve(site: &Site, port: u16, start: &str) -> Result<()> {
    let listener = listen(port)?;
    let got = listener.local_addr()?.port();
    let server = Server::from_listener(listener, None).map_err(|error| anyhow::anyhow!("{error}"))?;
    std::thread::scope(|scope| {
        for _ in 0..WORKERS {
            scope.spawn(|| answer_all(&server, site));
        }
        if announce(got, start) {
            Ok(())
        } else {
            server.unblock();
            bail!("the server does not answer on port {got}")
        }
    })
}

/// Serves the site on a free port while `work` runs, which gets the address of the book.
pub(crate) fn with_book(site: &Site, work: impl FnOnce(&str) -> Result<()>) -> Result<()> {
    let listener = listen(0)?;
    let address = format!("http://{}{BOOK}", listener.local_addr()?);
    let server = Server::from_listener(listener, None).map_err(|error| anyhow::anyhow!("{error}"))?;
    std::thread::scope(|scope| {
        scope.spawn(|| answer_all(&server, site));
        let result = work(&address);
        server.unblock();
        result
    })
}

fn answer_all(server: &Server, site: &Site) {
    for request in server.incoming_requests() {
        // Fails if the browser closed the connection early.
        let _ = answer(request, site);
    }
}

/// Listens on `wished`, or on the next free port.
pub(crate) fn listen(wished: u16) -> Result<TcpListener> {
    let last = if wished == 0 { 0 } else { wished.saturating_add(PORTS) };
    let mut error = None;
    for port in wished..=last {
        match TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
            Ok(listener) => {
                if port != wished {
                    log::line(format!("Port {wished} is in use; using {port}."));
                }
                return Ok(listener);
            }
            Err(taken) if taken.kind() == io::ErrorKind::AddrInUse => error = Some(taken),
            Err(other) => return Err(other).with_context(|| format!("cannot listen on port {port}")),
        }
    }
    Err(error.unwrap_or_else(|| io::ErrorKind::AddrInUse.into()))
        .with_context(|| format!("no port from {wished} to {last} is free; choose one with --port"))
}

/// Prints the address of a path if the server responds. Returns false otherwise.
pub(crate) fn announce(port: u16, path: &str) -> bool {
    let is_ready = responds(port, path);
    if is_ready {
        log::line(format!("Serving at http://127.0.0.1:{port}{path} (press Ctrl-C to stop)"));
    }
    is_ready
}

/// Returns true if the server responds to a request for a path.
fn responds(port: u16, path: &str) -> bool {
    let ask = || -> io::Result<bool> {
        let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
        stream.set_read_timeout(Some(Duration::from_secs(5)))?;
        stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())?;
        let mut start = [0; 12];
        stream.read_exact(&mut start)?;
        Ok(start.ends_with(b" 200"))
    };
    ask().unwrap_or(false)
}

fn answer(request: Request, site: &Site) -> io::Result<()> {
    if !matches!(request.method(), Method::Get | Method::Head) {
        return request.respond(text(405, "method not allowed\n"));
    }
    match site.find(request.url()) {
        Answer::File { bytes, mime } => {
            let response =
                Response::from_data(bytes).with_header(header("Content-Type", mime)).with_header(no_cache());
            request.respond(response)
        }
        Answer::Missing => {
            let reason = site.why_missing(request.url());
            request.respond(text(404, reason))
        }
    }
}

fn text(status: u16, words: &str) -> Response<io::Cursor<Vec<u8>>> {
    Response::from_string(words).with_status_code(status).with_header(no_cache())
}

/// Disables caching, so that a reload shows a new build.
fn no_cache() -> Header {
    header("Cache-Control", "no-store")
}

fn header(name: &str, value: &str) -> Header {
    Header::from_bytes(name, value).unwrap_or_else(|()| panic!("invalid header: {name}: {value}"))
}
