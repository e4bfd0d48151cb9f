//! PostgreSQL with standbys.

use document::remedies::RemedyKind;
use scenario::{Move, Run};

use super::{document, error, faults, holders, remedies, run};

const JOB: &str = r#"
duration = "90s"
lock = { kind = "postgres-row", nodes = ["n1", "n2"], down_after = "3s" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", start = "1s", renew = { automatic = false }, program = [{ acquire = "job" }, { read = "db" }, { items = 1, steps = [{ work = "8s" }, { write = "db" }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "2s" },
]"#;
const THREE: (&str, &str) = ("lock.nodes", "['n1', 'n2', 'n3']");
const SYNCHRONOUS: (&str, &str) = ("lock.synchronous_standbys", "1");

fn failover(at: &str) -> String {
    faults(&[&format!("kind = 'failover', at = '{at}'")])
}

fn tokens(run: &Run) -> Vec<u64> {
    run.facts.beliefs.iter().filter_map(|belief| run.facts.lease_of(belief)?.token).collect()
}

#[test]
fn a_failover_within_the_lag_loses_the_grant_and_issues_its_token_again() {
    for settings in [&[][..], &[THREE], &[("lock.timestamps", "client")]] {
        for (at, expected) in [("1.05s", (vec![1, 1], 1, 1)), ("1.15s", (vec![1, 2], 0, 0))] {
            let run = run(JOB, &[settings, &[("fault", &failover(at))]].concat());
            assert_eq!(
                (tokens(&run), run.verdict.lost_acks, run.verdict.duplicates),
                expected,
                "{settings:?} {at}"
            );
        }
    }
}

#[test]
fn a_failover_names_a_lag_that_the_document_does_not_state() {
    let has_condition = |changes: &[(&str, &str)]| run(JOB, changes).banner(Move::Opened).condition.is_some();
    for at in ["1.05s", "1.15s"] {
        assert!(has_condition(&[("fault", &failover(at))]), "{at}");
        assert!(!has_condition(&[("fault", &failover(at)), ("lock.lag", "100ms")]), "{at}");
    }
    assert!(!has_condition(&[]));
}

#[test]
fn a_longer_lag_loses_older_grants() {
    let run = run(JOB, &[("lock.lag", "900ms"), ("fault", &failover("1.8s"))]);
    assert_eq!((tokens(&run), run.verdict.duplicates), (vec![1, 1], 1));
}

#[test]
fn synchronous_commit_loses_no_grant_at_any_time() {
    for settings in [&[SYNCHRONOUS][..], &[SYNCHRONOUS, THREE]] {
        for millis in (995..1_125).step_by(3) {
            for keys in [
                "kind = 'failover'",
                "kind = 'power-off', on = 'n1', for = '6s'",
                "kind = 'partition', from = 'n1', to = 'n2', for = '9s'",
            ] {
                let fault = faults(&[&format!("{keys}, at = '{millis}ms'")]);
                let run = run(JOB, &[settings, &[("fault", &fault)]].concat());
                assert_eq!((run.verdict.lost_acks, run.verdict.duplicates), (0, 0), "{settings:?} {fault}");
                assert!(
                    tokens(&run).is_sorted_by(|a, b| a < b) && holders(&run).len() == 2,
                    "{settings:?} {fault}"
                );
            }
        }
    }
}

#[test]
fn a_synchronous_commit_takes_the_lag_and_waits_while_the_standby_is_down() {
    let granted = |changes: &[(&str, &str)]| run(JOB, changes).facts.beliefs[0].from.as_micros() / 1_000;
    assert_eq!((granted(&[]), granted(&[SYNCHRONOUS])), (1_002, 1_104));
    let down = faults(&["kind = 'crash', on = 'n2', at = '0.5s', for = '20s'"]);
    assert!(granted(&[SYNCHRONOUS, ("fault", &down)]) > 20_500);
    assert_eq!(granted(&[SYNCHRONOUS, THREE, ("fault", &down)]), 1_104);
}

#[test]
fn a_primary_that_restarts_grants_nothing_unless_its_standby_still_follows() {
    for millis in (3_000..7_000).step_by(50) {
        let fault = faults(&[&format!("kind = 'failover', at = '0s', for = '{millis}ms'")]);
        let run = run(JOB, &[("worker.A.wait", "{ poll = '50ms' }"), ("fault", &fault)]);
        assert_eq!((run.facts.leases.len(), run.verdict.stale_accepted), (2, 0), "{fault}");
    }
}

#[test]
fn synchronous_commit_is_the_remedy() {
    let document = document(JOB, &[("fault", &failover("1.05s"))]);
    assert!(remedies(&document).contains(&RemedyKind::SynchronousCommit));
}

#[test]
fn a_standby_never_has_an_advisory_lock() {
    let text = JOB.replace("postgres-row", "postgres-advisory");
    assert_eq!(holders(&run(&text, &[])), [("A", 1), ("B", 9)]);
    for at in ["1.05s", "3s"] {
        let run = run(&text, &[("fault", &failover(at))]);
        assert_eq!((run.verdict.lost_acks, run.verdict.duplicates), (1, 1), "{at}");
    }
}

#[test]
fn a_key_of_standbys_that_makes_no_sense_is_an_error() {
    let alone = JOB.replace(r#", nodes = ["n1", "n2"], down_after = "3s""#, "");
    for change in [("lock.lag", "1s"), ("lock.down_after", "3s"), SYNCHRONOUS] {
        assert!(error(&alone, &[change]).contains(change.0));
    }
    for change in [("lock.synchronous_standbys", "2"), ("lock.clock_margin", "1s")] {
        assert!(error(JOB, &[change]).contains(change.0), "{change:?}");
    }
}

#[test]
fn the_servers_of_another_service_do_not_become_standbys() {
    let etcd = document(JOB, &[("lock.kind", "etcd"), ("lock.kind", "postgres-row")]);
    assert_eq!(etcd.scenario().unwrap().lock.nodes(), ["n1"]);
    let advisory = document(JOB, &[("lock.kind", "postgres-advisory")]);
    assert_eq!(advisory.scenario().unwrap().lock.nodes(), ["n1", "n2"]);
}
