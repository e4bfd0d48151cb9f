//! The best remedy for each purpose, and answers that tell "not tried" from a result.

use document::Document;
use document::model::FaultKind;
use document::new_document::{LockChoice, System, Workload};
use document::remedies::RemedyKind as Kind;
use explore::{Bounds, CounterexampleSearch, Fix, FixSearch, Fixes, LockTable, OtherFaultSearch, Purpose};
use fencepost_tests::documents::untitled;
use fencepost_tests::remedies::kinds_for;

use super::{changed, finished, settled};

pub(super) const JOB: &str = r#"
duration = "60s"
lock = { kind = "redis", ttl = "10s" }
store = [{ name = "db", kind = "unfenced" }]
[[worker]]
name = "A"
program = [{ acquire = "job" }, { read = "db" }, { items = 3, steps = [{ work = "2s" }, { write = "db" }] }, { release = "job" }]
[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;
pub(super) const PAUSE: (&str, &str) =
    ("fault", r#"[{ id = "f", kind = "pause", on = "A", at = "3s", for = "14s" }]"#);

fn fixes(document: &Document) -> Fixes {
    finished(FixSearch::of(document).unwrap())
}

#[test]
fn the_purposes_take_turns_and_compare_ends_with_the_same_protection() {
    for (lock, store, protection) in [
        // With a version check, a jump of the clock can leave the job undone.
        ("redis", "unfenced", Kind::UniqueKey),
        ("postgres-row", "unfenced", Kind::Fence),
        ("redis", "external-api", Kind::IdempotencyKeys),
    ] {
        let document = untitled(JOB, &[PAUSE, ("lock.kind", lock), ("store.db.kind", store)]);
        let found = fixes(&document);
        let [first, second, ..] = &found.fixes[..] else { panic!("{found:?}") };
        assert_eq!([first.purpose(&found), second.purpose(&found)], [Purpose::Prevent, Purpose::Protect]);
        assert_eq!([first, second].map(|fix| settled(&changed(&document, &fix.changes)).losses), [0, 1]);
        assert!(kinds_for(Purpose::Prevent, &found).contains(&Kind::LongerLease), "{lock}");
        assert_eq!(second.remedies[0].kind, protection, "{lock}");
        let table = LockTable::new(&document, &["own"], None).unwrap();
        let conclusion = table.report(&table.column_cells()).conclusion();
        assert!(conclusion.ends_with(&advice(second)), "{conclusion}");
    }
}

/// Returns the end of the conclusion of `compare` that names a fix.
fn advice(fix: &Fix) -> String {
    let actions: Vec<&str> = fix.remedies.iter().map(|remedy| remedy.action.as_str()).collect();
    format!(": {}.", actions.join(", and "))
}

#[test]
fn a_leader_without_tokens_gets_a_version_check_with_a_claim() {
    let mut system = System::new(Workload::Leader);
    system.lock = LockChoice::named("redis-py").unwrap();
    let document = system.document().unwrap();
    let found = fixes(&document);
    let best = found.with_purpose(Purpose::Protect).next().unwrap();
    let kinds: Vec<Kind> = best.remedies.iter().map(|remedy| remedy.kind).collect();
    assert_eq!(kinds, [Kind::Versions, Kind::ClaimFirst]);
    let table = LockTable::new(&document, &["own"], None).unwrap();
    let conclusion = table.report(&table.column_cells()).conclusion();
    assert!(conclusion.ends_with(&advice(best)), "{conclusion}");
}

#[test]
fn a_takeover_that_works_gets_only_a_protection() {
    let crash = ("fault", r#"[{ id = "f", kind = "power-off", on = "A", at = "5s" }]"#);
    let found = fixes(&untitled(JOB, &[crash, ("lock.ttl", "62s"), ("duration", "150s")]));
    assert_eq!(kinds_for(Purpose::Prevent, &found), []);
    assert_eq!(kinds_for(Purpose::Protect, &found)[0], Kind::Versions);
}

#[test]
fn a_fault_that_waits_for_an_event_is_varied() {
    let found = fixes(&untitled(JOB, &[PAUSE, ("fault.f.at", "{ after = 'A acquires', plus = '3s' }")]));
    let harm = found.shares.unwrap().harm;
    assert!(0.0 < harm && harm < 0.5, "{harm}");
}

#[test]
fn a_remedy_that_works_is_never_tried_without_success() {
    let document = untitled(JOB, &[PAUSE]);
    for budget in [1_000, 3_000, 10_000, 30_000, 100_000] {
        let tried = finished(FixSearch::of(&document).unwrap().with_budget(budget)).tried_phrases();
        assert!(tried.iter().all(|phrase| !phrase.contains("version check")), "{budget}: {tried:?}");
    }
}

#[test]
fn a_search_for_one_kind_finds_a_drift_and_a_quick_failover() {
    let replicated = "{ kind = 'redis-replicated', ttl = '60s', down_after = '30s' }";
    for (kind, lock) in
        [(FaultKind::ClockDrift, "{ kind = 'redis', ttl = '10s' }"), (FaultKind::Failover, replicated)]
    {
        let bounds = Bounds { faults: 1, kinds: vec![kind], budget: 500 };
        let mut search = CounterexampleSearch::new(&untitled(JOB, &[("lock", lock)]), bounds).unwrap();
        while !search.advance(u64::MAX) {}
        assert!(settled(&search.result().found.unwrap().document).assessment.is_unsafe, "{kind:?}");
    }
}

#[test]
fn a_retry_does_not_break_a_lock_whose_database_checks_each_write() {
    let (lock, store) = (("lock", "{ kind = 'postgres-advisory' }"), ("store.db.kind", "session-checked"));
    let document = untitled(JOB, &[lock, store, ("deployment", "['no-standby']")]);
    let mut search = OtherFaultSearch::new(&document).unwrap();
    while !search.advance(u64::MAX) {}
    assert!(!matches!(search.safety(), explore::Safety::Exposed { .. }));
    assert!(!search.summary().contains("breaks"), "{}", search.summary());
}

#[test]
fn a_clock_that_takes_a_valid_lease_gets_one_clock_and_no_frequent_renewals() {
    let jump = ("fault", r#"[{ id = "f", kind = "clock-jump", on = "B", at = "2.2s", by = "40s" }]"#);
    let lock = ("lock", "{ kind = 'postgres-row', ttl = '12s', timestamps = 'client' }");
    let found = fixes(&untitled(JOB, &[jump, lock]));
    assert!(kinds_for(Purpose::Prevent, &found).contains(&Kind::OneClock));
    assert!(found.fixes.iter().flat_map(|fix| &fix.remedies).all(|remedy| remedy.kind != Kind::RenewSooner));
}

#[test]
fn a_job_that_outlasts_the_lease_of_shedlock_first_gets_a_longer_one() {
    let lock = ("lock", "{ kind = 'postgres-row', ttl = '30s' }");
    let program = (
        "worker.A.program",
        "[{ acquire = 'job' }, { read = 'db' }, { work = '45s' }, { write = 'db' }, { release = 'job' }]",
    );
    let changes =
        [lock, program, ("worker.A.client", "shedlock"), ("worker.B.start", "35s"), ("duration", "100s")];
    assert_eq!(fixes(&untitled(JOB, &changes)).fixes[0].remedies[0].kind, Kind::LongerLease);
}
