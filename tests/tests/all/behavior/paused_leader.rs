//! The quorum check of a Raft leader that has missed ticks.

use kernel::{SimTime, Span};

use super::{faults, run};

const CLUSTER: &str = r#"
duration = "20s"
lock = { kind = "etcd", nodes = ["n1", "n2", "n3"], leader = "n1", heartbeat = "100ms", election_timeout = "1s" }
worker = [{ name = "A", program = [{ acquire = "job" }, { work = "1h" }] }]
"#;

/// The check after the 20th tick still finds answers, and the one after the 30th does not.
#[test]
fn a_leader_that_resumes_in_a_partition_first_finishes_its_period() {
    for kind in ["etcd", "raft"] {
        for (at, length, steps_down) in [
            ("1150ms", "12s", 14_950),
            ("1950ms", "12s", 14_950),
            ("1150ms", "500ms", 3_450),
            ("1150ms", "60ms", 3_000),
        ] {
            let both = faults(&[
                &format!(r#"kind = "pause", on = "n1", at = "{at}", for = "{length}""#),
                &format!(r#"kind = "partition", from = "n1", to = "others", at = "{at}""#),
            ]);
            let run = run(CLUSTER, &[("lock.kind", kind), ("lock.check_quorum", "true"), ("fault", &both)]);
            let expected = SimTime::ZERO + Span::from_millis(steps_down);
            assert_eq!(run.facts.leader_terms[0].until, Some(expected), "{kind}: {both}");
        }
    }
}
