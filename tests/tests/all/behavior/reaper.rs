//! The reaper of sidekiq-unique-jobs.

use document::remedies::RemedyKind;
use explore::{LockFault, LockTable, Mark};
use scenario::simulate;

use super::{document, error, faults, holders, run};

/// A job of 20 min, and a second one that is dropped if the lock is taken. The reaper runs at 21 s and 621 s.
const TWO_JOBS: &str = r#"
duration = "40m"
lock = { kind = "redis" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "sidekiq-unique-jobs", program = [{ acquire = "job" }, { claim = "db" }, { work = "20m" }, { write = "db" }, { release = "job" }] },
  { name = "B", extends = "A", start = "14m" },
]
"#;

#[test]
fn the_reaper_frees_the_lock_of_a_silent_job_unless_it_is_turned_off() {
    for fault in [
        "kind = 'partition', from = 'A', to = 'lock', at = '1m', for = '12m'",
        "kind = 'partition', from = 'A', to = 'lock', at = '1s', for = '25s'",
        "kind = 'pause', on = 'A', at = '555s', for = '75s'",
        "kind = 'clock-jump', on = 'n1', at = '620.5s', by = '1m'",
    ] {
        let mut document = document(TWO_JOBS, &[("fault", &faults(&[fault]))]);
        let scenario = document.scenario().unwrap();
        let reaped = simulate(&scenario);
        assert_eq!((holders(&reaped), reaped.verdict.duplicates), (vec![("A", 0), ("B", 840)], 1), "{fault}");
        document.remedy(&scenario, RemedyKind::NoReaper, None).unwrap().apply(&mut document).unwrap();
        let kept = simulate(&document.scenario().unwrap());
        assert_eq!((holders(&kept), kept.verdict.duplicates), (vec![("A", 0)], 0), "{fault}");
    }
}

#[test]
fn a_job_keeps_its_lock_if_it_has_reported_in_the_minute_before_a_run_of_the_reaper() {
    for pause in ["at = '575s', for = '5m'", "at = '1m', for = '8m'"] {
        let run = run(TWO_JOBS, &[("fault", &faults(&[&format!("kind = 'pause', on = 'A', {pause}")]))]);
        assert_eq!(holders(&run), [("A", 0)], "{pause}");
    }
}

#[test]
fn a_new_lock_is_safe_before_its_first_heartbeat() {
    let early = [("worker.B.start", "0s"), ("worker.B.program", "[{ work = '1s' }]")];
    let run = run(TWO_JOBS, &[early[0], early[1], ("worker.A.start", "620.5s")]);
    assert_eq!(run.facts.leases[0].ended.map(|(_, how)| how), Some(scenario::facts::Ending::Released));
}

#[test]
fn a_shorter_interval_frees_the_lock_of_a_dead_job_sooner() {
    let crash = faults(&["kind = 'crash', on = 'A', at = '15s'"]);
    let changes = [("fault", crash.as_str()), ("worker.B.start", "1s"), ("worker.B.wait", "{ poll = '7s' }")];
    let mut document = document(TWO_JOBS, &changes);
    let scenario = document.scenario().unwrap();
    assert_eq!(holders(&simulate(&scenario)), [("A", 0), ("B", 624)]);
    let interval = Some(kernel::Span::from_secs(30));
    document.remedy(&scenario, RemedyKind::ReapSooner, interval).unwrap().apply(&mut document).unwrap();
    assert_eq!(holders(&simulate(&document.scenario().unwrap())), [("A", 0), ("B", 85)]);
    assert!(error(TWO_JOBS, &[("lock.reaper_interval", "0s")]).contains("reaper_interval"));
}

#[test]
fn the_table_finds_a_jump_between_a_heartbeat_and_the_reaper() {
    for first in ["21s", "47.5s"] {
        let document = document(TWO_JOBS, &[("lock.first_check", first), ("lock.reaper_interval", "1h")]);
        let table = LockTable::new(&document, &[LockTable::OWN], None).unwrap();
        let mut search = table.rows[0].search(LockFault::ClockJump);
        while !search.advance(u64::MAX) {}
        assert_eq!(search.result().unwrap().mark(), Mark::Damage, "{first}");
    }
}

#[test]
fn a_promoted_replica_has_the_heartbeats_but_can_lack_the_lock() {
    let holders_after = |fault: &str| {
        let run = run(TWO_JOBS, &[("lock.kind", "redis-replicated"), ("fault", &faults(&[fault]))]);
        holders(&run).len()
    };
    assert_eq!(holders_after("kind = 'failover', at = '50ms'"), 2);
    assert_eq!(holders_after("kind = 'failover', at = '585s'"), 1);
    assert_eq!(holders_after("kind = 'pause', on = 'A', at = '555s', for = '75s'"), 2);
}
