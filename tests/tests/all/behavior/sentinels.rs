//! The votes of Sentinels whose Redis process does not run, or whose clocks differ.

use scenario::Run;

use super::{faults, run};

const PAIR: &str = r#"
duration = "40s"
lock = { kind = "redis-replicated", nodes = ["n1", "n2", "n3"], ttl = "30s", lag = "3s", down_after = "2s" }
store = [{ name = "data", kind = "unfenced" }]

[[worker]]
name = "A"
start = "1s"
renew = { automatic = false }
program = [{ acquire = "job" }, { read = "data" }, { items = 1, steps = [{ work = "15s" }, { write = "data" }] }]

[[worker]]
name = "B"
extends = "A"
start = "3s"
"#;

const PRIMARY_CRASHES: &str = r#"kind = "crash", on = "n1", at = "2s""#;

/// Returns the promoted servers, with the time in whole seconds.
fn promoted(run: &Run) -> Vec<(&str, u64)> {
    let terms = run.facts.leader_terms.iter().filter(|term| term.term > 1);
    terms.map(|term| (run.name(term.process), term.from.as_micros() / 1_000_000)).collect()
}

/// Redis 8.8 promoted the last of three servers 3.3 s after the primary was killed.
#[test]
fn the_last_server_takes_over_if_one_other_sentinel_is_left() {
    let kinds = [
        (r#"kind = "crash", on"#, true),
        (r#"kind = "pause", on"#, true),
        (r#"kind = "crash", mode = "silent", on"#, false),
        (r#"kind = "power-off", on"#, false),
        (r#"kind = "suspend", on"#, false),
        (r#"kind = "partition", to = "others", from"#, false),
    ];
    for (of_replica, replica_votes) in kinds {
        for (of_primary, primary_votes) in kinds {
            let both = faults(&[
                &format!(r#"{of_replica} = "n3", at = "500ms", for = "50s""#),
                &format!(r#"{of_primary} = "n1", at = "2s", for = "50s""#),
            ]);
            let run = run(PAIR, &[("fault", &both)]);
            let expected = if replica_votes || primary_votes { (vec![("n2", 4)], 1) } else { (vec![], 0) };
            assert_eq!((promoted(&run), run.verdict.duplicates), expected, "{both}");
        }
    }
}

#[test]
fn a_sentinel_votes_only_after_its_own_down_after() {
    for (length, promotions) in [("1900ms", 0), ("5s", 1)] {
        let all = faults(&[
            r#"kind = "crash", on = "n3", at = "1s""#,
            r#"kind = "partition", from = "n2", to = "n1", at = "1s""#,
            &format!(r#"kind = "pause", on = "n1", at = "20s", for = "{length}""#),
        ]);
        assert_eq!(promoted(&run(PAIR, &[("fault", &all)])).len(), promotions, "{length}");
    }
}

#[test]
fn a_replica_that_returns_after_the_failover_follows_the_new_primary() {
    for millis in (10_000..11_000).step_by(100) {
        let cut = format!(r#"kind = "partition", from = "n2", to = "others", at = "1s", for = "{millis}ms""#);
        let run = run(PAIR, &[("fault", &faults(&[PRIMARY_CRASHES, &cut]))]);
        assert_eq!(promoted(&run), [("n3", 6)], "{millis}");
    }
}

#[test]
fn the_last_of_five_servers_needs_two_other_sentinels() {
    for (kind, expected) in [("crash", vec![("n5", 10)]), ("power-off", vec![])] {
        let all = faults(&[
            PRIMARY_CRASHES,
            r#"kind = "power-off", on = "n2", at = "1s""#,
            r#"kind = "power-off", on = "n3", at = "1s""#,
            &format!(r#"kind = "{kind}", on = "n4", at = "1s""#),
        ]);
        let run = run(PAIR, &[("lock.nodes", r#"["n1", "n2", "n3", "n4", "n5"]"#), ("fault", &all)]);
        assert_eq!(promoted(&run), expected);
    }
}

#[test]
fn no_drift_deposes_a_primary_that_answers() {
    for nodes in ["['n1', 'n2']", "['n1', 'n2', 'n3']"] {
        for (host, ppm) in [("n1", -350_000), ("n1", -900_000), ("n2", 1_000_000), ("n2", 9_000_000)] {
            let drift = format!(r#"kind = "clock-drift", on = "{host}", at = "700ms", ppm = {ppm}"#);
            let promotions = |all: &[&str]| {
                promoted(&run(
                    PAIR,
                    &[("lock.nodes", nodes), ("lock.down_after", "200ms"), ("fault", &faults(all))],
                ))
                .len()
            };
            assert_eq!(
                [promotions(&[&drift]), promotions(&[&drift, PRIMARY_CRASHES])],
                [0, 1],
                "{nodes}: {drift}"
            );
        }
    }
}
