use scenario::Availability;

use super::{holders, run};

const OPERATOR: &str = r#"
duration = "120s"
lock = { kind = "kubernetes", jitter = false }
worker = [{ name = "A", client = "controller-runtime", program = [{ acquire = "lead" }, { work = "1h" }] }]
fault = [{ id = "f", kind = "crash", on = "A", at = "11s", for = "1s" }]
"#;

#[test]
fn a_process_with_a_new_identity_waits_for_its_own_lease() {
    // It first reads the record at 12 s, and polls every 2 s until that has been unchanged for 15 s.
    assert_eq!(holders(&run(OPERATOR, &[])), [("A", 0), ("A", 28)]);
    for same in [("worker.A.restart.new_identity", "false"), ("worker.A.identity", "pod-0")] {
        assert_eq!(holders(&run(OPERATOR, &[same])), [("A", 0), ("A", 12)]);
    }
}

const FAILING: &str = r#"
duration = "200s"
lock = { kind = "lab", ttl = "5s" }
[[worker]]
name = "A"
on_lock_loss = "restart"
restart = { delay = "1s", backoff = "10s", max_backoff = "40s" }
renew = { automatic = false }
program = [{ acquire = "job" }, { work = "1h" }]
"#;

#[test]
fn the_back_off_begins_with_the_second_restart_and_doubles_up_to_its_maximum() {
    let run = run(FAILING, &[]);
    let starts: Vec<u64> = holders(&run).iter().map(|(_, at)| *at).collect();
    assert_eq!(starts, [0, 6, 22, 48, 94, 140, 186]);
    assert!(run.headline.availability.contains("lost 7 times in a row"), "{}", run.headline.availability);
}

#[test]
fn a_long_run_ends_the_back_off() {
    let run = run(FAILING, &[("lock.ttl", "90s"), ("duration", "300s")]);
    assert_eq!(holders(&run), [("A", 0), ("A", 91), ("A", 182), ("A", 273)]);
}

#[test]
fn nobody_works_while_the_only_worker_waits_for_its_restart() {
    let outage = r#"[{ id = "f", kind = "crash", on = "n1", at = "11s", for = "14s" }]"#;
    let run = run(OPERATOR, &[("fault", outage), ("worker.A.restart.delay", "70s")]);
    assert_eq!(run.assessment.availability, Availability::Stuck);
    assert!(run.headline.availability.starts_with("Nobody worked for 86"), "{}", run.headline.availability);
}

#[test]
fn patroni_takes_its_lock_back_on_every_service_and_a_replica_follows_within_the_ttl() {
    let text = r#"
        duration = "120s"
        lock = { kind = "etcd", ttl = "30s" }
        worker = [
          { name = "A", client = "patroni", program = [{ acquire = "leader" }, { work = "1h" }] },
          { name = "B", extends = "A", start = "1s" },
        ]
        fault = [{ id = "f", kind = "partition", from = "A", to = "lock", at = "19s", for = "12s" }]
    "#;
    for kind in document::product::Preset::Patroni.services() {
        let on = [("lock.kind", *kind), ("lock.ttl", "30s")];
        let demoted = run(text, &on);
        assert!(
            matches!(holders(&demoted)[..], [("A", 0), ("A", 30..=33)]),
            "{kind}: {:?}",
            holders(&demoted)
        );
        let killed = run(
            text,
            &[on[0], on[1], ("fault", r#"[{ id = "f", kind = "power-off", on = "A", at = "19s" }]"#)],
        );
        assert!(matches!(holders(&killed)[..], [("A", 0), ("B", 40..=43)]), "{kind}: {:?}", holders(&killed));
    }
}

#[test]
fn a_stop_after_the_end_of_the_program_releases_the_lock() {
    let text = r#"
duration = "60s"
lock = { kind = "etcd", ttl = "5s" }
worker = [{ name = "A", program = [{ acquire = "m" }, { work = "1s" }] }, { name = "B", extends = "A", start = "1s" }]
"#;
    assert_eq!(holders(&run(text, &[])), [("A", 0)]);
    let stop = ("fault", r#"[{ id = "f", kind = "terminate", on = "A", at = "20s" }]"#);
    assert_eq!(holders(&run(text, &[stop])), [("A", 0), ("B", 20)]);
}
