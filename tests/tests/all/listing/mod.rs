//! The workers' listings: their text, their markers, their edits, the assumptions of a result, and new systems.

mod assumptions;
mod edits;
mod new_documents;
mod systems;

use document::Document;
use fencepost_tests::listings::{listed, run};
use fencepost_tests::{cases, golden};
use scenario::listing::{Behaviour, Source, changed_lines, text};

/// Two workers that check their lease before they charge a customer.
const CHECK_THEN_WRITE: &str = r#"
version = 1
title = "A check before the write"
duration = "60s"

[lock]
kind = "etcd"
ttl = "10s"

[[store]]
name = "billing"
kind = "unfenced"
effect = { noun = "customers", verb = "charged", item = "charge" }

[[worker]]
name = "W1"
renew.timeout = "1s" # our setting
program = [
  # Wait for the lock.
  { acquire = "job" },
  { read = "billing" }, # a SELECT
  { items = 1, steps = [ # only once
    { work = "2s" }, # render
    { check = "stop-time" },
    { write = "billing" },
  ] },
  { release = "job" },
  # The end.
]

[[worker]]
name = "W2"
extends = "W1"
start = "500ms"
"#;

fn design(edits: &[(&str, &str)]) -> Document {
    let mut document = Document::parse(CHECK_THEN_WRITE).unwrap();
    edits.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    document
}

fn behaviour(document: &Document, key: &str) -> Behaviour {
    listed(document).remove(0).behaviour.into_iter().find(|one| one.key == key).unwrap()
}

#[test]
fn the_stories_have_their_golden_listings() {
    let stories = cases().into_iter().filter(|case| case.variant.is_none());
    let texts: Vec<String> =
        stories.map(|case| format!("# {}\n{}", case.name(), text(&listed(&case.document)))).collect();
    golden::check("listings.txt", &texts.join("\n")).unwrap_or_else(|difference| panic!("{difference}"));
}

#[test]
fn a_behaviour_names_its_source() {
    let source = |edits| behaviour(&design(edits), "renew.automatic").source;
    assert_eq!(source(&[]), Source::Default);
    assert_eq!(source(&[("worker.W1.client", "etcd-mutex")]), Source::Preset);
    assert_eq!(
        source(&[("worker.W1.client", "etcd-mutex"), ("worker.W1.renew.automatic", "true")]),
        Source::Document
    );
    // Only the user's own code can make a token of a Lease.
    let unknown = [
        ("lock", "{ kind = 'kubernetes' }"),
        ("worker.W1.client", "client-go"),
        ("store.billing.kind", "fenced-row"),
    ];
    assert_eq!(behaviour(&design(&unknown), "send_token").source, Source::Default);
}

#[test]
fn workers_with_different_clients_share_their_program() {
    let [program] = &listed(&design(&[("worker.W2.renew.automatic", "false")]))[..] else {
        panic!("one program")
    };
    let renewals = program.behaviour.iter().filter(|one| one.key == "renew.automatic");
    let renewals: Vec<_> = renewals.map(|one| (one.workers.concat(), one.chosen)).collect();
    assert_eq!(renewals, [("W1".to_owned(), 0), ("W2".to_owned(), 1)]);
}

#[test]
fn a_change_shows_only_the_lines_that_it_changes() {
    let starts = |edits| -> Vec<String> {
        changed_lines(&design(&[]), &design(edits)).iter().map(|line| line[..3].to_owned()).collect()
    };
    assert_eq!(starts(&[("lock.ttl", "30s"), ("store.billing.kind", "fenced-row")]), [""; 0]);
    assert_eq!(starts(&[("worker.W1.program.1", "{ claim = 'billing' }")]), ["- 2", "+ 2"]);
    assert_eq!(starts(&[("worker.W1.renew.automatic", "false")]).len(), 2);
}
