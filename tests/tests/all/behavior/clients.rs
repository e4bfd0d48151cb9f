//! Presets of client libraries, and defaults of products that have changed.

use document::Document;
use document::lint::Rule;
use document::new_document::{Answers, INCIDENTS, Incident, LOCKS, STORES};
use scenario::{Run, simulate};

/// Two workers that check their lock before each write. `lock` and `fault` are keys of inline tables.
fn document(lock: &str, client: &str, fault: &str) -> Document {
    let text = format!(
        r#"version = 1
title = "Presets"
duration = "100s"
lock = {{ {lock} }}
store = [{{ name = "db", kind = "unfenced" }}]
fault = [{{ id = "f", {fault} }}]

[[worker]]
name = "A"
client = "{client}"
program = [{{ acquire = "job" }}, {{ claim = "db" }}, {{ repeat = 80, steps = [{{ work = "1s" }}, {{ check = "stop-time" }}, {{ write = "db" }}] }}]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#
    );
    Document::parse(&text).unwrap()
}

fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap())
}

fn finds(document: &Document, rule: Rule) -> bool {
    document.lint(&document.scenario().unwrap()).iter().any(|finding| finding.rule == rule)
}

const PAUSE: &str = r#"kind = "pause", on = "A", at = "2.5s", for = "8s""#;

fn partition(at: &str, length: &str) -> String {
    format!(r#"kind = "partition", from = "A", to = "lock", at = "{at}", for = "{length}""#)
}

/// The real library made 8 and 1 stale writes. After the partition, it repeats the rejected renewal for 2 s.
#[test]
fn node_redlock_writes_until_the_servers_answer() {
    let stale = |fault: &str| {
        run(&document(r#"kind = "redis", ttl = "4s""#, "node-redlock", fault)).verdict.stale_accepted
    };
    let cut_off = stale(&partition("2.5s", "8s"));
    assert!((6..=8).contains(&cut_off), "{cut_off}");
    assert_eq!(stale(PAUSE), 1);
}

#[test]
fn only_the_older_redisson_stops_renewing() {
    for (client, is_old) in [("redisson", true), ("redisson4", false)] {
        let document = document(r#"kind = "redis""#, client, &partition("8s", "17s"));
        assert_eq!(run(&document).facts.leases.len() > 1, is_old, "{client}");
        assert_eq!(finds(&document, Rule::OlderVersion), is_old, "{client}");
    }
}

#[test]
fn replicas_do_not_replace_persistence() {
    for (persistence, is_found) in [("", true), (r#", persistence = "always""#, false)] {
        let lock = format!(r#"kind = "redis-replicated", wait = 2, token = "counter"{persistence}"#);
        for rule in [Rule::TokenRestarts, Rule::LockLostOnRestart] {
            assert_eq!(finds(&document(&lock, "redisson4", PAUSE), rule), is_found, "{lock}");
        }
    }
}

#[test]
fn patroni_needs_a_ttl_of_20_seconds() {
    for (ttl, is_found) in [("15s", true), ("20s", false)] {
        let text = document(&format!(r#"kind = "etcd", ttl = "{ttl}""#), "patroni", PAUSE)
            .text()
            .replace("client =", "renew = { every = \"5s\", give_up = { after = \"10s\" } }\nclient =");
        assert_eq!(finds(&Document::parse(&text).unwrap(), Rule::PatroniTtl), is_found, "{ttl}");
    }
}

#[test]
fn new_documents_describe_current_versions_and_workers_that_are_not_told() {
    let incident = INCIDENTS.iter().find(|incident| incident.part == Incident::Partition).unwrap();
    for lock in LOCKS {
        for store in STORES {
            let Ok(document) = (Answers { lock, store, workers: 2, incident }).document() else { continue };
            assert!(!finds(&document, Rule::OlderVersion), "{}", lock.title);
            assert!(!finds(&document, Rule::UnverifiedTransactions), "{}", store.title);
        }
        if ["node-redlock", "FencedLock", "Lock Client"].iter().any(|name| lock.title.ends_with(name)) {
            let document = Answers { lock, store: &STORES[0], workers: 2, incident }.document().unwrap();
            assert!(run(&document).verdict.stale_accepted > 0, "{}", lock.title);
        }
    }
}
