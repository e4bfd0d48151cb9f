//! The timeouts of ZooKeeper's clients and servers.

use document::model::Client;

use super::{faults, run};

const LEADER: &str = r#"
duration = "140s"
lock = { kind = "zookeeper", ttl = "40s" }
store = [{ name = "data", kind = "unfenced" }]

[[worker]]
name = "A"
program = [{ acquire = "leader" }, { read = "data" }, { repeat = 100, steps = [{ work = "8s" }, { write = "data", effects = 0 }] }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;

/// The ping leaves after 10 s, and the client counts the 40 s of its session from the failure of that ping.
#[test]
fn a_longer_timeout_always_ends_the_hold_later() {
    let cut = faults(&[r#"kind = "partition", from = "A", to = "lock", at = "8s""#]);
    for timeout in [10, 29, 30, 31, 60] {
        let run = run(LEADER, &[("fault", &cut), ("worker.A.renew.timeout", &format!("{timeout}s"))]);
        let (ended, _) = run.facts.beliefs[0].ended.unwrap();
        let stated = Client::of(&run.scenario, &run.scenario.worker[0]).gives_up_after().unwrap();
        assert_eq!(
            [ended.as_micros(), stated.as_micros()].map(|micros| micros / 1_000_000),
            [50 + timeout; 2]
        );
    }
}

#[test]
fn a_leader_that_is_cut_off_steps_down_one_tick_after_the_sync_limit() {
    for at in [1, 5, 9, 11] {
        let cut = faults(&[&format!(r#"kind = "partition", from = "n1", to = ["n2", "n3"], at = "{at}s""#)]);
        let until = run(LEADER, &[("fault", &cut)]).facts.leader_terms[0].until.unwrap();
        assert_eq!(until.as_micros() / 1_000_000, at + 12);
    }
}

#[test]
fn a_shortened_session_is_a_cause_only_if_the_whole_one_outlasts_the_fault() {
    for (length, is_named) in [("50s", true), ("110s", false)] {
        let pause = faults(&[&format!(r#"kind = "pause", on = "A", at = "8s", for = "{length}""#)]);
        let run = run(LEADER, &[("lock.ttl", "90s"), ("worker.A.client", "curator"), ("fault", &pause)])
            .explained();
        assert!(run.assessment.is_unsafe);
        assert_eq!(run.focus.cause.contains("40 s"), is_named, "{}", run.focus.cause);
    }
}
