//! Work in another process than the lock's client: PostgreSQL under Patroni, and the child of `consul lock`.

use document::remedies::RemedyKind;
use scenario::simulate;

use super::{assert_event, document, faults, holders, run};

const PATRONI: &str = r#"
duration = "120s"
lock = { kind = "etcd" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "patroni", program = [{ acquire = "job" }, { claim = "db" }, { items = 1, steps = [{ work = "40s" }, { write = "db" }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
]
"#;
const SIDECAR: (&str, &str) = ("worker.A.sidecar", "agent");
const TOGETHER: (&str, &str) = ("worker.A.work_outlives_client", "false");

#[test]
fn postgresql_writes_beside_the_next_primary_unless_a_watchdog_ends_it() {
    let targets = [(&[SIDECAR][..], "agent"), (&[], "A"), (&[], "holder")];
    let kinds = ["kind = 'crash'", "kind = 'pause', for = '60s'"];
    for ((settings, on), kind) in targets.into_iter().flat_map(|target| kinds.map(|kind| (target, kind))) {
        let fault = format!("{kind}, on = '{on}', at = '2s'");
        let mut document = document(PATRONI, &[settings, &[("fault", &faults(&[&fault]))]].concat());
        let scenario = document.scenario().unwrap();
        let verdict = simulate(&scenario).verdict;
        assert_eq!((verdict.stale_accepted, verdict.duplicates), (1, 1), "{fault}");
        document.remedy(&scenario, RemedyKind::Watchdog, None).unwrap().apply(&mut document).unwrap();
        let reset = simulate(&document.scenario().unwrap());
        assert_event(&reset, "its watchdog has reset the host");
        assert_eq!(reset.facts.beliefs[0].ended.unwrap().0.as_micros() / 1_000_000, 25, "{fault}");
        assert_eq!((reset.verdict.stale_accepted, reset.verdict.duplicates), (0, 0), "{fault}");
    }
}

#[test]
fn postgresql_ends_with_its_host_or_if_the_document_says_so() {
    for (settings, keys) in [
        (&[][..], "kind = 'power-off', on = 'A'"),
        (&[], "kind = 'crash', mode = 'silent', on = 'A'"),
        (&[], "kind = 'crash', mode = 'silent', on = 'holder'"),
        (&[TOGETHER], "kind = 'crash', on = 'A'"),
        (&[TOGETHER], "kind = 'crash', on = 'holder'"),
    ] {
        let run = run(PATRONI, &[settings, &[("fault", &faults(&[&format!("{keys}, at = '2s'")]))]].concat());
        assert_eq!((holders(&run), run.verdict.stale_accepted), (vec![("A", 0), ("B", 30)], 0), "{keys}");
    }
}

#[test]
fn a_member_whose_patroni_is_dead_waits_for_nothing() {
    for on in ["B", "A"] {
        let fault = faults(&[&format!("kind = 'crash', on = '{on}', at = '2s'")]);
        let judged =
            scenario::Trial::new(&document(PATRONI, &[("fault", &fault)]).scenario().unwrap()).settle();
        assert_eq!(judged.assessment.unsettled, None, "{on}");
        assert!(judged.verdict.gap < kernel::Span::from_secs(1), "{on}: {}", judged.verdict.gap);
    }
}

#[test]
fn a_watchdog_precedes_the_write_of_a_worker_that_resumes() {
    let pause = faults(&["kind = 'pause', on = 'A', at = '35s', for = '45s'"]);
    let stale = |watchdog| {
        run(PATRONI, &[TOGETHER, ("fault", &pause), ("worker.A.watchdog", watchdog)]).verdict.stale_accepted
    };
    assert_eq!(["false", "true"].map(stale), [1, 0]);
}

#[test]
fn renewals_feed_the_watchdog_also_while_only_the_work_hangs() {
    let watchdog = ("worker.A.watchdog", "true");
    assert_eq!(holders(&run(PATRONI, &[watchdog])), [("A", 0), ("B", 40)]);
    let pause = faults(&["kind = 'pause', on = 'A', at = '2s', for = '60s'"]);
    assert_eq!(holders(&run(PATRONI, &[watchdog, SIDECAR, ("fault", &pause)])), [("A", 0), ("B", 62)]);
}

#[test]
fn a_slow_shutdown_of_postgresql_outlasts_the_lease_unless_a_watchdog_ends_it() {
    let cut = faults(&["kind = 'partition', from = 'A', to = 'lock', at = '2s'"]);
    let stale = |(delay, watchdog)| {
        let changes = [("fault", &*cut), ("worker.A.stop_delay", delay), ("worker.A.watchdog", watchdog)];
        run(PATRONI, &changes).verdict.stale_accepted
    };
    assert_eq!([("0s", "false"), ("25s", "false"), ("25s", "true")].map(stale), [0, 1, 0]);
}

/// The command gives up at 18 s. Its session ends at 20 s, and B follows without a lock-delay.
const CHILD: &str = r#"
duration = "60s"
lock = { kind = "consul", nodes = ["n1"], ttl = "10s", lock_delay = "0s", health_check = false }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", client = "consul-lock", renew.give_up.after = "18s", program = [{ acquire = "job" }, { repeat = 50, steps = [{ work = "1s" }, { write = "db", effects = 0 }] }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [{ id = "cut", kind = "partition", from = "A", to = "lock", at = "1s" }]
"#;

#[test]
fn the_child_of_consul_lock_writes_for_five_seconds_after_its_signal() {
    let mut document = document(CHILD, &[]);
    let scenario = document.scenario().unwrap();
    assert_eq!(simulate(&scenario).verdict.stale_accepted, 3);
    document.remedy(&scenario, RemedyKind::StopAtOnce, None).unwrap().apply(&mut document).unwrap();
    assert_eq!(simulate(&document.scenario().unwrap()).verdict.stale_accepted, 0);
}

/// The attempt to renew begins at 10 s, and has a `retry_timeout` of 10 s.
#[test]
fn a_clock_that_is_set_back_during_the_retries_postpones_the_demotion() {
    let demoted = |(at, clock): (&str, &str)| {
        let jump = format!("kind = 'clock-jump', on = 'A', at = '{at}', by = '-15s'");
        let both = faults(&["kind = 'partition', from = 'A', to = 'lock', at = '2s'", &jump]);
        let mut changes = vec![("fault", both.as_str())];
        changes.extend((!clock.is_empty()).then_some(("worker.A.renew.clock", clock)));
        run(PATRONI, &changes).facts.beliefs[0].ended.unwrap().0.as_micros() / 1_000_000
    };
    assert_eq!([("12s", ""), ("12s", "monotonic")].map(demoted), [35, 20]);
    assert_eq!(demoted(("5s", "")), 35, "an earlier jump postpones only the attempt");
}
