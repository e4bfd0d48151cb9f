//! Jobs under a lease row in PostgreSQL: repeated tokens, lost answers, and runs of a schedule that are left out.

use document::remedies::RemedyKind;
use scenario::{Availability, simulate};

use super::{document, faults, holders, run};

const JOB: &str = r#"
duration = "60s"
lock = { kind = "postgres-row", ttl = "8s" }
store = [{ name = "db", kind = "session-checked" }]
[[worker]]
name = "A"
program = [{ acquire = "job" }, { read = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }, { work = "9s" }, { release = "job" }]
[[worker]]
name = "B"
start = "1s"
program = [{ acquire = "job" }, { read = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }, { release = "job" }]
"#;

const SCHEDULE: &str = r#"
duration = "1100s"
lock = { kind = "postgres-row", ttl = "5m" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "shedlock", every = "10m", program = [{ acquire = "job" }, { work = "10s" }, { write = "db" }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
]"#;

#[test]
fn a_late_write_passes_if_its_holder_gets_the_same_token_again() {
    let faults = r#"[{ id = "d", kind = "delay", from = "A", to = "db", messages = "writes", at = "1s", for = "2s", extra = "25s" },
        { id = "c", kind = "crash", on = "A", at = "2.5s", for = "17s" }]"#;
    assert_eq!(run(JOB, &[("fault", faults)]).verdict.duplicates, 0);
    assert_eq!(run(JOB, &[("fault", faults), ("lock.release", "delete")]).verdict.duplicates, 1);
}

#[test]
fn a_read_before_a_retry_needs_no_claim() {
    let loss = r#"[{ id = "p", kind = "partition", from = "db", to = "A", both_ways = false, at = "2s", for = "100ms" }]"#;
    let duplicates =
        |retry| run(JOB, &[("fault", loss), ("worker.A.on_store_timeout", retry)]).verdict.duplicates;
    assert_eq!(["resend", "read-first"].map(duplicates), [1, 0]);
}

#[test]
fn an_abandoned_claim_of_a_finished_job_leaves_nothing_unfinished() {
    let claims = r#"[{ acquire = "job" }, { claim = "db" }, { work = "20s" }, { items = 1, steps = [{ write = "db" }] }]"#;
    let crash = r#"[{ id = "c", kind = "crash", on = "B", at = "20s" }]"#;
    let changes = [("store.db.kind", "fenced-row"), ("worker.B.program", claims), ("fault", crash)];
    assert_eq!(run(JOB, &changes).verdict.unfinished, 0);
}

#[test]
fn a_scheduled_job_runs_late_if_its_driver_waits() {
    let fault = "[{ id = 'p', kind = 'partition', from = 'A', to = 'lock', at = '0s', for = '400s' }]";
    assert_eq!(holders(&run(SCHEDULE, &[("fault", fault)])), [("B", 1), ("A", 400), ("A", 600)]);
}

#[test]
fn a_scheduled_job_skips_its_run_when_its_request_fails() {
    for mode in ["refused", "silent"] {
        let fault = format!(
            "[{{ id = 'p', kind = 'partition', from = 'A', to = 'lock', at = '0s', for = '400s', mode = '{mode}' }}]"
        );
        let run = run(SCHEDULE, &[("fault", &fault), ("worker.A.renew.timeout", "1s")]);
        assert_eq!(holders(&run), [("B", 1), ("A", 600)], "{mode}");
        let found_lock_taken = run.facts.incidents.iter().filter(|incident| incident.what.is_skip());
        assert_eq!(found_lock_taken.map(|skip| run.name(skip.process)).collect::<Vec<_>>(), ["B"], "{mode}");
    }
}

#[test]
fn a_scheduled_job_is_stuck_only_if_the_lock_blocks_a_further_run() {
    let crash = ("fault", r#"[{ id = "c", kind = "power-off", on = "A", at = "5s" }]"#);
    let result = |ttl| {
        let judged = scenario::Trial::new(&run(SCHEDULE, &[crash, ("lock.ttl", ttl)]).scenario).judge();
        assert_eq!(judged.assessment.availability, Availability::NoProgress);
        (judged.missed_periods, judged.is_stuck_with_missed_periods)
    };
    assert_eq!(["5m", "15m"].map(result), [(1, false), (2, true)]);
}

#[test]
fn two_workers_that_read_an_item_at_once_put_the_same_epoch() {
    let tokens = |kind: &str| {
        let text = format!(
            r#"
            duration = "30s"
            lock = {{ kind = "{kind}", claim = "check-then-write" }}
            store = [{{ name = "db", kind = "fenced-row" }}]
            worker = [
              {{ name = "A", program = [{{ acquire = "job" }}, {{ claim = "db" }}, {{ work = "1s" }}, {{ write = "db" }}] }},
              {{ name = "B", extends = "A" }},
            ]"#
        );
        let run = run(&text, &[]);
        (
            run.facts.leases.iter().map(|lease| lease.token.unwrap()).collect::<Vec<_>>(),
            run.verdict.duplicates,
        )
    };
    assert_eq!(tokens("dynamodb-item"), (vec![1, 1], 1));
    assert_eq!(tokens("postgres-row"), (vec![1, 2], 0));
}

#[test]
fn the_clock_of_the_server_replaces_those_of_the_workers_and_their_margin() {
    let jump = faults(&["kind = 'clock-jump', on = 'B', at = '1s', by = '1m'"]);
    for margin in ["0s", "3s"] {
        let changes = [("lock.timestamps", "client"), ("lock.clock_margin", margin), ("fault", &jump)];
        let mut document = document(&JOB.replace("session-checked", "unfenced"), &changes);
        let scenario = document.scenario().unwrap();
        assert_eq!(simulate(&scenario).verdict.duplicates, 1, "{margin}");
        document.remedy(&scenario, RemedyKind::OneClock, None).unwrap().apply(&mut document).unwrap();
        assert_eq!(simulate(&document.scenario().unwrap()).verdict.duplicates, 0, "{margin}");
    }
}
