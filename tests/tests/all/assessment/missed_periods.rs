//! A period of a schedule in which no worker completes the job is undone work.

use fencepost_tests::documents::untitled;
use fencepost_tests::explained::text_of;
use fencepost_tests::golden;
use scenario::{Availability, FaultRole, Run, Trial, simulate};

/// A sends a report at 5 s, 65 s and 125 s. B skips its turns.
const REPORTS: &str = r#"
duration = "3m"
lock = { kind = "postgres-row", ttl = "40s" }
store = [{ name = "mail", kind = "external-api", idempotency = { retention = "10000h" } }]
worker = [
  { name = "A", client = "shedlock", every = "1m", program = [{ acquire = "job" }, { work = "5s" }, { write = "mail" }, { release = "job" }] },
  { name = "B", extends = "A", start = "200ms" },
]
"#;

type Changes<'a> = &'a [(&'a str, &'a str)];

const CRASH: &str = "kind = 'crash', on = 'A', at = '62s'";
const LONG_JOB: Changes<'_> =
    &[("worker.A.program.1.work", "90s"), ("lock.ttl", "100s"), ("duration", "10m")];
const NO_WRITE: Changes<'_> =
    &[("worker.A.program", "[{ acquire = 'job' }, { work = '5s' }, { release = 'job' }]")];

fn run(fault: &str, changes: Changes<'_>) -> Run {
    let faults = if fault.is_empty() { "[]".to_owned() } else { format!("[{{ id = 'x', {fault} }}]") };
    simulate(&untitled(REPORTS, &[changes, &[("fault", &faults)]].concat()).scenario().unwrap())
}

/// Returns the number of missed periods, which here have one item each.
#[track_caller]
fn missed(fault: &str, changes: Changes<'_>) -> u64 {
    let run = run(fault, changes);
    let periods = Trial::new(&run.scenario).judge().missed_periods;
    assert_eq!(run.verdict.unfinished, periods);
    assert_eq!(run.assessment.availability == Availability::NoProgress, periods > 0);
    periods
}

#[test]
fn a_run_that_fails_stays_undone_although_a_later_one_succeeds() {
    for changes in [&[], NO_WRITE] {
        assert_eq!(missed("", changes), 0);
        for kind in ["crash", "terminate", "power-off"] {
            assert_eq!(missed(&format!("kind = '{kind}', on = 'A', at = '62s'"), changes), 1, "{kind}");
        }
        assert_eq!(missed(&format!("{CRASH}, for = '5s'"), changes), 1);
        assert_eq!(missed("kind = 'crash', on = 'A', at = '30s'", changes), 0, "between two runs");
        assert_eq!(missed("kind = 'crash', on = 'B', at = '62s'", changes), 0);
    }
}

#[test]
fn only_the_missing_items_count() {
    let program = "[{ acquire = 'job' }, { items = 5, steps = [{ work = '1s' }, { write = 'mail' }] }, { work = '5s' }, { release = 'job' }]";
    let unfinished = |at| {
        run(&format!("kind = 'crash', on = 'A', at = '{at}'"), &[("worker.A.program", program)])
            .verdict
            .unfinished
    };
    assert_eq!(["60.5s", "62.5s", "68s"].map(unfinished), [5, 3, 0]);
}

#[test]
fn a_later_start_in_the_same_period_does_the_run_if_the_lock_is_free() {
    assert_eq!(missed(CRASH, &[("worker.B.start", "50s")]), 0);
    assert_eq!(missed(CRASH, &[("worker.B.start", "30s")]), 1);
    assert_eq!(missed(CRASH, &[("worker.A.wait", "{ poll = '1s' }")]), 0);
}

#[test]
fn a_run_that_ends_in_the_next_period_does_not_stand_for_the_next_run() {
    let late: Changes<'_> = &[("worker.A.start", "58s"), ("worker.B.start", "61s"), ("duration", "5m")];
    assert_eq!(missed("", late), 0);
    assert_eq!(missed("kind = 'crash', on = 'A', at = '119s', for = '5s'", late), 1);
}

#[test]
fn turns_that_give_way_to_a_long_run_are_not_missed() {
    assert_eq!(missed("", LONG_JOB), 0);
    assert_eq!(missed("kind = 'crash', on = 'B', at = '0s'", LONG_JOB), 0);
    assert_eq!(missed("kind = 'pause', on = 'A', at = '59s', for = '3s'", LONG_JOB), 0);
    assert_eq!(missed("kind = 'crash', on = 'A', at = '80s'", LONG_JOB), 2, "its own period, and the next");
}

#[test]
fn a_lock_that_nobody_works_under_makes_each_turn_a_missed_one() {
    let long_lease: Changes<'_> = &[("lock.ttl", "200s"), ("duration", "10m")];
    assert_eq!(missed(CRASH, long_lease), 4);
    assert_eq!(missed("kind = 'pause', on = 'A', at = '62s', for = '128s'", long_lease), 1);
    assert_eq!(missed("", &[("worker.A.hold_at_least", "30s")]), 0);
    assert_eq!(missed("", &[("lock.ttl", "100s"), ("worker.A.hold_at_least", "90s")]), 1);
}

#[test]
fn a_lock_service_that_is_down_for_a_turn_costs_that_run() {
    assert_eq!(missed("kind = 'crash', on = 'n1', at = '50s', for = '40s'", &[]), 1);
    assert_eq!(missed("kind = 'crash', on = 'n1', at = '20s', for = '20s'", &[]), 0);
}

#[test]
fn a_write_that_is_lost_for_good_leaves_its_run_undone() {
    let lost = "kind = 'partition', from = 'A', to = 'mail', at = '64s', for = '2s'";
    assert_eq!(missed(lost, &[]), 0);
    assert_eq!(missed(lost, &[("worker.A.store_timeout", "10000h")]), 1);
}

#[test]
fn a_period_that_the_end_cuts_counts_only_if_nobody_can_do_it_any_more() {
    assert_eq!(missed("", &[("duration", "63s")]), 0);
    assert_eq!(missed(CRASH, &[("duration", "63s")]), 1);
    assert_eq!(missed(CRASH, &[("duration", "63s"), ("worker.B.start", "50s")]), 0);
    assert_eq!(missed(CRASH, &[("duration", "170s"), ("worker.B.start", "1h")]), 2);
}

#[test]
fn a_worker_with_another_interval_completes_the_job_too() {
    let slower: Changes<'_> = &[("worker.B.every", "3m"), ("duration", "9m"), NO_WRITE[0]];
    assert_eq!(missed("", slower), 0);
    assert_eq!(missed("kind = 'crash', on = 'B', at = '62s'", slower), 0);
    assert_eq!(missed(CRASH, slower), 6, "B runs only in the fourth and the seventh minute");
}

#[test]
fn a_wrong_clock_alone_misses_no_run() {
    for offset in ["-150s", "-5s", "5s", "55s"] {
        let hosts = format!(
            "[{{ name = 'A', wall_offset = '{offset}' }}, {{ name = 'B', wall_offset = '{offset}' }}]"
        );
        assert_eq!(missed("", &[("host", &hosts), ("duration", "10m")]), 0, "{offset}");
    }
    assert_eq!(missed("kind = 'clock-jump', on = 'A', at = '30s', by = '-150s'", &[("duration", "10m")]), 0);
}

#[test]
fn a_missed_run_is_explained() {
    let runs = [
        run(CRASH, &[]),
        run("kind = 'terminate', on = 'A', at = '62s'", &[]),
        run(CRASH, &[("lock.ttl", "200s"), ("duration", "10m")]),
        run("kind = 'crash', on = 'n1', at = '50s', for = '40s'", &[]),
        run("", &[("lock.ttl", "100s"), ("worker.A.hold_at_least", "90s")]),
    ];
    let texts = runs.map(|run| {
        let run = run.explained();
        assert!(run.focus.faults.iter().all(|fault| fault.role == FaultRole::Causes));
        format!("{}\n{}\n", run.headline.availability, text_of(&run))
    });
    golden::check("missed-periods.txt", &texts.join("\n"))
        .unwrap_or_else(|difference| panic!("{difference}"));
}
