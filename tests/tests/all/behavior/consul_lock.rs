//! The command `consul lock`: its key, and outages of its server. The real results are those of Consul 1.7.3.

use document::remedies::RemedyKind;
use scenario::Run;
use scenario::facts::Loss;

use super::{document, faults, holders, remedies, run};

const THREE_JOBS: &str = r#"
duration = "120s"
lock = { kind = "consul", nodes = ["n1"] }
store = [{ name = "data", kind = "fenced-row" }]
worker = [
  { name = "A", client = "consul-lock", send_token = true, program = [{ acquire = "job" }, { work = "2s" }, { write = "data", effects = 0 }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
  { name = "C", extends = "A", start = "90s" },
]
"#;

const LONG_JOB: &str = r#"
duration = "200s"
lock = { kind = "consul", nodes = ["n1"] }
worker = [
  { name = "A", client = "consul-lock", renew = { reconnects = 60 }, program = [{ acquire = "job" }, { work = "1h" }] },
  { name = "B", extends = "A", start = "40s" },
]
"#;

fn tokens(run: &Run) -> Vec<u64> {
    run.facts.beliefs.iter().filter_map(|belief| belief.token).collect()
}

/// Returns the end of the first belief, in whole seconds.
fn loss(run: &Run) -> Option<(u64, Loss)> {
    run.facts.beliefs[0].ended.map(|(at, how)| (at.as_micros() / 1_000_000, how))
}

/// Three real commands in a row each saw the LockIndex 1.
#[test]
fn the_lock_index_starts_again_unless_a_command_waits() {
    for nodes in [r#"["n1"]"#, r#"["n1", "n2", "n3"]"#] {
        assert_eq!(tokens(&run(THREE_JOBS, &[("lock.nodes", nodes), ("worker.B.start", "10s")])), [1, 1, 1]);
        let waiting = run(THREE_JOBS, &[("lock.nodes", nodes)]);
        assert_eq!((tokens(&waiting), waiting.verdict.valid_rejected), (vec![1, 2, 1], 1));
    }
    assert!(remedies(&document(THREE_JOBS, &[])).contains(&RemedyKind::LastingToken));
}

#[test]
fn the_listing_has_the_deletion_only_if_the_lock_index_is_sent() {
    let fixed_behaviours = ["true", "false"].map(|sends| {
        let document = document(THREE_JOBS, &[("worker.A.send_token", sends)]);
        let programs = scenario::listing::programs(&document, &document.scenario().unwrap());
        programs[0].behaviour.iter().filter(|behaviour| behaviour.key == "client").count()
    });
    assert_eq!(fixed_behaviours[0], fixed_behaviours[1] + 1);
}

#[test]
fn a_command_that_has_lost_its_lock_deletes_the_key_only_if_it_is_free() {
    for (length, expected) in [("35s", [1, 1]), ("55s", [1, 2])] {
        let pause = faults(&[&format!(r#"kind = "pause", on = "A", at = "1s", for = "{length}""#)]);
        let run = run(LONG_JOB, &[("worker.A.send_token", "true"), ("fault", &pause)]);
        assert_eq!((tokens(&run), holders(&run)), (expected.to_vec(), vec![("A", 0), ("B", 45)]));
        assert_eq!(run.facts.leases[1].ended, None);
    }
}

/// After an outage of 20 s, the real child ended at 57 s.
#[test]
fn a_holder_watches_its_key_after_its_renewals_have_ended() {
    for (length, expected) in [("20s", (57, Loss::LeaseGone)), ("100s", (65, Loss::Disconnected))] {
        let crash = faults(&[&format!(r#"kind = "crash", on = "n1", at = "5s", for = "{length}""#)]);
        assert_eq!(loss(&run(LONG_JOB, &[("fault", &crash)])), Some(expected));
    }
}

/// The real command kept its lock through this pause.
#[test]
fn late_answers_do_not_end_the_renewals() {
    for fault in [
        r#"kind = "pause", on = "n1", at = "3s", for = "22s""#,
        r#"kind = "delay", from = "A", to = "lock", extra = "1s", at = "3s", for = "60s""#,
    ] {
        let run = run(LONG_JOB, &[("fault", &faults(&[fault]))]);
        assert_eq!((holders(&run), loss(&run)), (vec![("A", 0)], None), "{fault}");
    }
}
