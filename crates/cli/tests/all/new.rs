//! `fencepost new`, and the listings and assumptions in the reports of its documents.

use document::new_document::{STORES, System, Workload};
use serde_json::{Value, json};

use crate::common::{bad, good, with_input};

fn report(args: &[&str], document: &str) -> Value {
    serde_json::from_str(&with_input(args, document).stdout).expect("the output is JSON")
}

#[test]
fn flags_give_the_document_of_the_page() {
    let mut system = System::new(Workload::QueueConsumer);
    (system.lease, system.does) = ("1m".to_owned(), "payments charged".to_owned());
    system.store = STORES.iter().find(|store| store.title.contains("with idempotency")).unwrap();
    let args =
        ["new", "queue-consumer", "--lease", "1m", "--does", "payments charged", "--store", "idempotent-api"];
    assert_eq!(good(&args), system.document().unwrap().text());
    assert!(bad(&["new", "job", "--lock", "shedlok"]).contains("shedlock"));
}

#[test]
fn a_read_modify_write_names_the_flag_that_it_refuses() {
    let args = ["new", "read-modify-write", "--store-name", "wallet", "--does", "deposits booked"];
    assert!(bad(&args).contains("--does"));
    good(&args[..4]);
}

#[test]
fn all_reports_have_the_same_listing() {
    let document = good(&["new", "job", "--lock", "redisson"]);
    let listing = with_input(&["run", "-", "--format", "program"], &document).stdout;
    assert!(with_input(&["run", "-", "--format", "markdown"], &document).stdout.contains(&listing));
    let program = &report(&["run", "-", "--format", "json"], &document)["programs"][0];
    assert_eq!(program["workers"], json!(["A", "B"]));
    let first = &program["behaviour"][0];
    assert_eq!([&first["key"], &first["source"]], ["worker.A.renew.automatic", "preset"]);
    for line in ["lines", "behaviour"].iter().flat_map(|list| program[list].as_array().unwrap()) {
        assert!(listing.contains(line["text"].as_str().unwrap()), "{line}");
    }
}

#[test]
fn a_harmless_run_gets_remedies_and_keeps_its_assumptions() {
    let document = good(&["new", "job"]);
    let (run, fix) =
        (report(&["run", "-", "--format", "json"], &document), report(&["fix", "-", "--json"], &document));
    assert_eq!((&fix["nothing_to_fix"], &fix["assumptions"]), (&json!(false), &run["assumptions"]));
    let sentence = run["assumptions"][0]["text"].as_str().unwrap();
    for command in ["run", "fix"] {
        assert!(with_input(&[command, "-"], &document).stdout.contains(sentence), "{command}");
    }
}
