//! Tests of settings and faults that no built-in scenario uses. Each document contains its expectations.

use document::Document;
use scenario::expect::check_expectations;
use scenario::simulate;

/// Two workers that write once a second. B waits for A's lock.
const WORKERS: &str = r#"
version  = 1
title    = "t"
duration = "40s"
[network]
delay = "0s"
[lock]
kind = "redis"
ttl  = "10s"
[[store]]
name = "disk"
kind = "unfenced"
[[worker]]
name    = "A"
wait    = { poll = "100ms" }
program = [{ acquire = "job" }, { claim = "disk" }, { repeat = 30, steps = [{ write = "disk" }, { work = "1s" }] }, { release = "job" }]
[[worker]]
name    = "B"
extends = "A"
start   = "50ms"
"#;

/// A pause of A that is longer than its lease.
const PAUSE: &str = "fault = [{ id = \"gc\", kind = \"pause\", on = \"A\", at = \"5.5s\", for = \"15s\" }]";

/// Changes the document, and verifies the expectations that are among the changes.
fn check(changes: &[&str]) {
    let mut document = Document::parse(WORKERS).expect("valid TOML");
    for change in changes {
        let (path, value) = change.split_once(" = ").expect("a path and a value");
        document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
    }
    let run = simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}")));
    let outcomes = check_expectations(&run);
    let failed: Vec<_> = outcomes.iter().filter(|outcome| !outcome.ok).collect();
    assert!(failed.is_empty() && !outcomes.is_empty(), "{failed:#?}");
}

#[test]
fn a_reservation_stops_other_addresses() {
    check(&[
        PAUSE,
        "store.disk.kind = reservation",
        "expect = [{ verdict = { stale_accepted = 0, stale_rejected = 1 } }]",
    ]);
}

/// B's host has got A's address, which was reserved for A.
#[test]
fn a_reservation_belongs_to_an_address() {
    check(&[
        PAUSE,
        "store.disk.kind = reservation",
        "worker.A.address = 10.0.0.5",
        "worker.B.address = 10.0.0.5",
        "expect = [{ verdict = { stale_accepted = 1, stale_rejected = 0 } }]",
    ]);
}

#[test]
fn a_fault_can_affect_one_kind_of_request() {
    let partition = |messages: &str| {
        format!(
            "fault = [{{ id = \"cut\", kind = \"partition\", from = \"A\", to = \"lock\", at = \"1s\", messages = \"{messages}\" }}]"
        )
    };
    check(&[&partition("renewals"), "expect = [{ grant = { worker = \"B\", at = \"about 10s\" } }]"]);
    check(&[&partition("claims"), "expect = [{ grant = { worker = \"B\", at = \"about 30s\" } }]"]);
    check(&[&partition("releases"), "expect = [{ grant = { worker = \"B\", times = 0 } }]"]);
}

#[test]
fn instants_can_be_clock_times() {
    check(&[
        "starts = 2026-12-31T23:59:50Z",
        "fault = [{ id = \"oom\", kind = \"crash\", on = \"A\", at = \"00:00:02\" }]",
        "expect = [{ event = { process = \"A\", kind = \"crashed\", at = \"2027-01-01T00:00:02Z\" } }, { event = { kind = \"crashed\", at = \"12s\" } }]",
    ]);
}

/// The sweeper hears nothing from A, although A lives and renews its lease.
#[test]
fn late_heartbeats_cost_a_living_worker_its_lock() {
    check(&[
        "sweeper = [{ name = \"peer\", store = \"disk\", every = \"1s\", heartbeat = { every = \"1s\", dead_after = \"5s\" } }]",
        "fault = [{ id = \"cut\", kind = \"partition\", from = \"A\", to = \"peer\", at = \"3s\", messages = \"heartbeats\" }]",
        "expect = [{ event = { process = \"n1\", kind = \"deleted\", at = \"7s..10s\" } }, { grant = { worker = \"B\", at = \"7s..10s\" } }]",
    ]);
}

#[test]
fn a_worker_shuts_down_in_order() {
    let terminate = "fault = [{ id = \"rollout\", kind = \"terminate\", on = \"A\", at = \"5.5s\" }]";
    check(&[terminate, "expect = [{ grant = { worker = \"B\", at = \"about 5.5s\" } }]"]);
    check(&[
        terminate,
        "worker.A.shutdown = [{ work = \"3s\" }, { write = \"disk\" }, { release = \"job\" }]",
        "expect = [{ write = { worker = \"A\", at = \"8.5s\", stale = false } }, { grant = { worker = \"B\", at = \"about 8.5s\" } }]",
    ]);
}

/// Both workers call themselves by the same name.
#[test]
fn a_lock_belongs_to_a_name() {
    check(&[
        "lock.kind = postgres-row",
        "worker.A.identity = web-1",
        "worker.B.identity = web-1",
        "expect = [{ grant = { worker = \"B\", at = \"50ms\" } }, { verdict = { overlap = \"at least 20s\" } }]",
    ]);
}

/// Like a scheduled job: B skips its run.
#[test]
fn a_worker_can_skip_a_run() {
    check(&[
        "worker.B.wait = skip",
        "expect = [{ grant = { times = 1 } }, { event = { process = \"B\", contains = \"another worker holds the lock\" } }]",
    ]);
}
