//! A stale write does no damage if an atomic check used a version or an epoch from before its work.

use fencepost_tests::documents::untitled;
use scenario::{Availability, Data, Run, simulate};

const STORES: [&str; 5] = ["versioned-row", "s3-manifest", "stream", "journal", "kafka"];

/// A is paused at 1 s, and goes on when B has taken over, written and released the lock.
fn paused(store: &str, steps: &str, changes: &[(&str, &str)]) -> Run {
    let text = format!(
        r#"
        duration = "60s"
        lock = {{ kind = "etcd", ttl = "10s" }}
        store = [{{ name = "db", kind = "{store}" }}]
        fault = [{{ id = "p", kind = "pause", on = "A", at = "1s", for = "20s" }}]
        worker = [
          {{ name = "A", on_lock_loss = "ignore", program = [{{ acquire = "job" }}, {steps}, {{ release = "job" }}] }},
          {{ name = "B", extends = "A", start = "1s" }},
        ]
        "#
    );
    simulate(&untitled(&text, changes).scenario().unwrap())
}

const CLAIM: &str = "{ claim = 'db' }";
const WORK: &str = "{ work = '2s' }";
const WRITE: &str = "{ write = 'db', effects = 0 }";

#[test]
fn a_version_from_after_the_work_does_damage() {
    let in_loop = format!("{{ repeat = 2, steps = [{WORK}, {CLAIM}, {WRITE}] }}");
    for store in STORES {
        for steps in [
            [CLAIM, WORK, CLAIM, WRITE].join(", "),
            [WORK, CLAIM, WRITE].join(", "),
            [CLAIM, WORK, CLAIM, WORK, WRITE].join(", "),
            in_loop.clone(),
        ] {
            assert_eq!(paused(store, &steps, &[]).assessment.data, Data::Damaged, "{store}: {steps}");
        }
    }
    let reads_again = ["{ read = 'db' }", WORK, "{ read = 'db' }", WRITE].join(", ");
    assert_eq!(paused("versioned-row", &reads_again, &[]).assessment.data, Data::Damaged);
}

#[test]
fn a_version_from_before_the_work_does_none_even_if_the_old_holder_took_it_late() {
    for store in STORES {
        let run = paused(store, &[WORK, CLAIM, WORK, WRITE].join(", "), &[]);
        assert_eq!((run.verdict.corrupting, run.assessment.data), (2, Data::Intact), "{store}");
    }
}

#[test]
fn a_successor_that_rereads_after_its_work_loses_the_stale_update() {
    let update = "{ read = 'db' }, { work = '2s' }, { write = 'db' }";
    for (last_steps, data) in [("", Data::Intact), ("{ read = 'db' },", Data::Damaged)] {
        let program = format!(
            "[{{ acquire = 'job' }}, {{ read = 'db' }}, {{ work = '15s' }}, {last_steps} {{ write = 'db' }}]"
        );
        let run = paused("versioned-row", update, &[("worker.B.program", &program)]);
        assert_eq!((run.verdict.corrupting, run.verdict.duplicates, run.assessment.data), (1, 0, data));
    }
}

#[test]
fn a_job_that_stalls_after_an_accepted_stale_write_has_intact_data() {
    let job = "{ read = 'db' }, { items = 4, steps = [{ work = '2s' }, { write = 'db' }] }";
    let changes = [
        ("worker.A.on_lock_loss", "stop"),
        ("fault.p.at", "2.01s"),
        ("fault.p.for", "9s"),
        ("fault.p.point", "before-send"),
        ("worker.A.store_timeout", "1m"),
    ];
    for store in ["versioned-row", "s3-manifest"] {
        let Run { verdict, assessment, .. } = paused(store, job, &changes);
        assert_eq!((verdict.corrupting, verdict.valid_rejected), (1, 1), "{store}");
        assert_eq!(
            (assessment.data, assessment.availability),
            (Data::Intact, Availability::NoProgress),
            "{store}"
        );
    }
}
