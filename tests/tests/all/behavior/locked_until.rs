//! A consumer of Service Bus times its renewals by two wall clocks: the queue's and its own.

use scenario::Run;

use super::{faults, run};

const JOB: &str = r#"
duration = "10m"
lock = { kind = "message-queue" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "service-bus-processor", program = [{ acquire = "m" }, { work = "130s" }, { write = "db" }, { release = "m" }] },
  { name = "B", extends = "A", start = "1s" },
]
"#;

fn with_jump(on: &str, by: &str, changes: &[(&str, &str)]) -> Run {
    let jump = faults(&[&format!("kind = 'clock-jump', on = '{on}', at = '10s', by = '{by}'")]);
    run(JOB, &[&[("fault", jump.as_str())], changes].concat())
}

/// Returns the whole seconds at which the queue has set the deadlines of the first lease.
fn renewals(run: &Run) -> Vec<u64> {
    run.facts.leases[0].deadlines.iter().map(|deadline| deadline.set.as_micros() / 1_000_000).collect()
}

#[test]
fn a_consumer_whose_clock_is_behind_by_more_than_its_lead_renews_too_late() {
    assert_eq!(renewals(&run(JOB, &[])), [0, 50, 100]);
    assert_eq!(renewals(&with_jump("A", "-9s", &[])), [0, 50, 109]);
    for (on, by) in [("A", "-11s"), ("n1", "11s")] {
        let late = with_jump(on, by, &[]);
        assert_eq!((renewals(&late), late.verdict.duplicates > 0), (vec![0, 50], true), "{on}");
        assert_eq!(with_jump(on, by, &[("lock.locked_until", "false")]).verdict.duplicates, 0, "{on}");
    }
}

#[test]
fn a_consumer_whose_clock_is_ahead_renews_sooner() {
    assert_eq!(renewals(&with_jump("A", "20s", &[])), [0, 50, 80, 110]);
    assert_eq!(renewals(&with_jump("A", "44s", &[]))[..4], [0, 50, 58, 66]);
    let past = with_jump("A", "1h", &[]);
    assert_eq!((&renewals(&past)[..4], past.verdict.duplicates), (&[0, 50, 51, 53][..], 0));
}
