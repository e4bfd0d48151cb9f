//! Explanations of small documents whose causes are known.

use document::model::EventKind;
use fencepost_tests::cases;
use fencepost_tests::documents::document;
use scenario::why::{causes, why};
use scenario::{Run, VerdictNumber, simulate};

/// Returns a run with its final explanation.
fn explained(name: &str) -> Run {
    explained_with(name, &[])
}

fn explained_with(name: &str, changes: &[(&str, &str)]) -> Run {
    let mut run = simulate(&document(name, changes).scenario().unwrap());
    run.explain();
    run
}

/// Checks that the explanation has each of `named` once and in this order, and none of `others`.
#[track_caller]
fn check_run(run: &Run, named: &[&str], others: &[&str]) {
    let because = &run.headline.because;
    assert!(named.iter().all(|part| because.matches(part).count() == 1), "{because}");
    assert!(named.is_sorted_by_key(|part| because.find(part)), "{because}");
    assert!(!others.iter().any(|part| because.contains(part)), "{because}");
}

#[track_caller]
fn check(name: &str, named: &[&str], others: &[&str]) {
    check_run(&explained(name), named, others);
}

fn chain(run: &Run, number: VerdictNumber) -> Vec<EventKind> {
    let why = why(run).into_iter().find(|why| why.numbers.contains(&number)).unwrap();
    why.chain.iter().map(|link| link.event_in(run).unwrap().kind).collect()
}

#[test]
fn damage_is_explained_by_the_faults_that_caused_it() {
    check("headline-wrong-fault", &["A was paused from 1 s to 13 s", "expired at 8 s"], &["5 ms"]);
    check("headline-wrong-store", &["A was paused", "data accepts every write"], &["fence", "other"]);
    check("headline-omits-clock", &["B's wall clock was 12 s ahead", "lease was valid"], &[]);
    check(
        "headline-omits-server-crash",
        &["n1 was down from 1 s to 10 s", "expired at 8 s", "does not stop by itself"],
        &[],
    );
    check("headline-says-it-twice", &["connection", "closed at 1.5 s"], &[]);
}

#[test]
fn damage_is_explained_by_the_settings_that_caused_it() {
    check("work-after-loss-not-measured", &["partition", "shutdown steps at 8 s"], &[]);
    check(
        "headline-expiry-of-renewed-lease",
        &["quorum, 1 of 3", "partition", "while A still held it"],
        &["expired"],
    );
    check("lint-misses-reservation-ttl", &["A was paused", "reservation expired at 11 s (fence_ttl)"], &[]);
    check(
        "kafka-max-poll",
        &["does not renew its lease of 30 s", "expired at 30 s", "restarted"],
        &["answer"],
    );
    for name in ["symfony-ttl", "servicebus-renew-cap"] {
        check(
            name,
            &["does not renew its lease of 5 min", "expired at 5 min", "does not stop by itself"],
            &[],
        );
    }
    check(
        "mysql-wait-timeout",
        &["does not check its connection", "closed at 10 min"],
        &["lease", "does not stop"],
    );
}

#[test]
fn a_lost_lock_is_explained() {
    check("k8s-api-restart", &["n1 was down from 21 s to 35 s", "12 s without"], &["32 s"]);
    check("k8s-slow-api", &["took 6 s longer from 21 s to 81 s", "12 s without"], &[]);
    check("patroni-consul", &["partition", "from 19 s to 31 s", "20 s without"], &[]);
}

#[test]
fn a_stuck_lock_and_missing_progress_are_explained() {
    check("headline-silent-on-outage", &["partition", "on_lost_claim = \"leave\""], &[]);
    check("laravel-24h", &["A was down from 2 s on"], &["renew", "does not stop"]);
    check("terraform-orphan", &["A was down from 5 min on", "B found the lock taken"], &["renew"]);
    check("kafka-advice-livelock", &["does not renew its lease of 30 s", "before the end of its work"], &[]);
    // Without the pause, the lock is stuck for another reason.
    check("lint-consul-pause", &["A was paused", "lock-delay of 15 s"], &[]);
}

/// A has no store, and works for 6 s after it has given up its lock.
const SHUTDOWN: &str = r#"
version = 1
title = "Shutdown"
duration = "30s"
lock = { kind = "lab", ttl = "8s" }
worker = [
  { name = "A", on_lock_loss = "shut-down", shutdown = [{ work = "6s" }], program = [{ acquire = "job" }, { work = "1h" }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [
  { id = "second", kind = "partition", from = "A", to = "lock", at = "2s" },
  { id = "first", kind = "partition", from = "A", to = "lock", at = "1s" },
]"#;

#[test]
fn of_two_faults_that_each_suffice_the_first_is_named() {
    use EventKind::{Acquired, Expired, FaultStarted, GaveUp, ShutsDown, Stopped};
    let mut run = fencepost_tests::run_text(SHUTDOWN);
    run.explain();
    check_run(&run, &["partition", "from 1 s on", "shutdown steps"], &[]);
    let expected = [Acquired, FaultStarted, GaveUp, ShutsDown, Expired, Acquired, Stopped];
    assert_eq!(chain(&run, VerdictNumber::ConcurrentWork), expected);
}

#[test]
fn a_chain_has_the_faults_of_the_headline() {
    let kinds = |name| chain(&explained(name), VerdictNumber::StaleAccepted);
    assert!(kinds("headline-wrong-fault").contains(&EventKind::Paused));
    assert!(!kinds("headline-wrong-fault").contains(&EventKind::FaultStarted));
    assert!(kinds("headline-omits-server-crash").contains(&EventKind::Crashed));
    assert!(kinds("lint-misses-reservation-ttl").contains(&EventKind::EntryExpired));
    assert!(!kinds("headline-expiry-of-renewed-lease").contains(&EventKind::Expired));
}

#[test]
fn a_worker_sends_before_it_stops() {
    use EventKind::{GaveUp, Resumed, Sent, StaleAccepted, Stopped};
    let kinds: Vec<_> = explained("kleppmann-gc-pause").events.iter().map(|event| event.kind).collect();
    assert!(kinds.ends_with(&[Resumed, Sent, GaveUp, Stopped, StaleAccepted]), "{kinds:?}");
    // The master holds a renewal until after A's crash.
    let events = fencepost_tests::played("chubby", Some("waiting"), &[]).events;
    let renewal = events
        .iter()
        .skip_while(|event| event.kind != EventKind::Crashed)
        .find(|event| event.kind == EventKind::Renewed);
    assert!(renewal.unwrap().text.contains("a renewal that A had sent earlier"));
}

#[test]
fn the_trace_alone_explains_the_stories() {
    let mut corrected = Vec::new();
    for case in cases() {
        let run = case.run();
        let because = causes(&run);
        assert!(case.variant.is_some() || because.chars().count() <= 210, "{}: {because}", case.name());
        if because != run.headline.because {
            corrected.push(case.name());
        }
    }
    // These have the same outcome without the fault that their trace suggests. For `double-charge` and `stale-read`, only
    // a second run shows that a setting matters: that the worker ignores its loss, or that the leader trusts its lease.
    // The same holds for the slow link of `global-table`.
    assert_eq!(
        corrected,
        [
            "redis-failover/no-token",
            "double-charge",
            "stale-read",
            "stale-read/read-index",
            "lost-token/later",
            "global-table"
        ]
    );
}

#[test]
fn an_early_release_is_named() {
    let program =
        r#"[{ acquire = "job" }, { work = "2s" }, { release = "job" }, { work = "1s" }, { write = "db" }]"#;
    let run = explained_with("fast-clock", &[("host", "[]"), ("worker.A.program", program)]);
    check_run(&run, &["A released the lock at 2 s, before its write at 3 s", "B wrote item 1"], &[]);
}

#[test]
fn a_loss_without_a_stale_write_names_the_pause() {
    assert!(explained("consul").headline.availability.contains(", while it was paused."));
    assert!(!explained("redis").headline.availability.contains("paused"), "the explanation names it");
}

/// Without the power-off, A would go on and repeat a write, with or without the promotion.
#[test]
fn a_fault_that_is_needed_only_because_of_a_harmless_one_is_named() {
    let mut document = fencepost_tests::case("operator", Some("at-once")).document;
    let (at, length) = ("16.13s".parse().unwrap(), "20s".parse().unwrap());
    document.add_fault(document::model::FaultKind::Delay, "billing", at, length).unwrap();
    let because = causes(&simulate(&document.scenario().unwrap()));
    assert!(because.contains("n2 was promoted"), "{because}");
}
