//! Redisson waits only for the replicas that are connected, and an older version also does so in each renewal.

use scenario::facts::Ending;

use super::{faults, holders, run};

const JOB: &str = r#"
duration = "3m"
lock = { kind = "redis-replicated", nodes = ["n1", "n2"], down_after = "1h" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "redisson4", start = "5s", program = [{ acquire = "job" }, { claim = "db" }, { work = "80s" }, { write = "db" }, { release = "job" }] },
  { name = "B", extends = "A", start = "6s" },
]
"#;

#[test]
fn a_grant_waits_for_a_silent_replica_but_not_for_one_that_is_gone() {
    let first_holder = |fault: &str, changes: &[(&str, &str)]| {
        holders(&run(JOB, &[&[("fault", faults(&[fault]).as_str())], changes].concat()))[0].1
    };
    let crash = "kind = 'crash', on = 'n2', at = '1s', for = '19.5s'";
    assert_eq!(first_holder(crash, &[]), 5);
    assert!(first_holder(crash, &[("lock.wait_only_connected", "false")]) >= 20);
    assert!(first_holder("kind = 'pause', on = 'n2', at = '1s', for = '19.5s'", &[]) >= 20);
    // The primary drops a replica after 60 s of silence.
    assert!((60..64).contains(&first_holder("kind = 'pause', on = 'n2', at = '1s', for = '2m'", &[])));
}

#[test]
fn a_grant_without_a_replica_is_lost_when_that_is_promoted() {
    let both =
        faults(&["kind = 'crash', on = 'n2', at = '1s', for = '9s'", "kind = 'crash', on = 'n1', at = '8s'"]);
    let run = run(JOB, &[("lock.down_after", "5s"), ("fault", &both)]);
    assert_eq!((run.verdict.lost_acks, run.verdict.duplicates), (1, 1));
}

#[test]
fn one_renewal_that_no_replica_confirms_ends_those_of_an_old_redisson() {
    for fault in [
        "kind = 'pause', on = 'n2', at = '14s', for = '3s'",
        "kind = 'partition', from = 'n1', to = 'n2', at = '14s', for = '3s'",
        "kind = 'crash', on = 'n2', at = '8s', for = '9s'",
    ] {
        let ending = |changes: &[(&str, &str)]| {
            let run = run(JOB, &[&[("fault", faults(&[fault]).as_str())], changes].concat());
            let (at, how) = run.facts.leases[0].ended.unwrap();
            (at.as_micros() / 1_000_000, how, run.verdict.duplicates)
        };
        let old = ("worker.A.client", "redisson");
        assert_eq!(ending(&[old]), (45, Ending::Expired, 1), "{fault}");
        for kept in [&[][..], &[("lock.wait_on_renewal", "true")], &[old, ("lock.wait_on_renewal", "false")]]
        {
            assert_eq!(ending(kept), (85, Ending::Released, 0), "{fault}: {kept:?}");
        }
    }
}
