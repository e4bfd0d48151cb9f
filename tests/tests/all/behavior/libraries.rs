use document::remedies::RemedyKind;
use scenario::Run;
use scenario::facts::{IncidentKind, Loss};

use super::{document, error, holders, remedies, run};

const PAIR: &str = r#"
duration = "150s"
network = { delay = "0s" }
worker = [
  { name = "A", program = [{ acquire = "job" }, { work = "1h" }] },
  { name = "B", extends = "A", start = "1s" },
]
"#;

fn refused(at: &str, length: &str) -> String {
    format!(
        r#"[{{ id = "f", kind = "partition", mode = "refused", from = "A", to = "lock", at = "{at}", for = "{length}" }}]"#
    )
}

/// Returns the end of the first belief, in milliseconds.
fn loss(run: &Run) -> Option<(u64, Loss)> {
    run.facts.beliefs[0].ended.map(|(at, how)| (at.as_micros() / 1_000, how))
}

fn offers(text: &str, changes: &[(&str, &str)], kind: RemedyKind) -> bool {
    let document = document(text, changes);
    document.remedy(&document.scenario().unwrap(), kind, None).is_some()
}

fn count(run: &Run, is_counted: impl Fn(&IncidentKind) -> bool) -> usize {
    run.facts.incidents.iter().filter(|incident| is_counted(&incident.what)).count()
}

/// The real command ended its child 3.0 s after its server was killed.
#[test]
fn consul_lock_gives_up_after_three_refused_attempts_to_reconnect() {
    let with = |nodes: &str, fault: &str| {
        let lock = format!(r#"{{ kind = "consul", nodes = {nodes} }}"#);
        loss(&run(PAIR, &[("lock", &lock), ("worker.A.client", "consul-lock"), ("fault", fault)]))
    };
    let (one, three) = (r#"["n1"]"#, r#"["n1", "n2", "n3"]"#);
    let crash = r#"[{ id = "f", kind = "crash", on = "n1", at = "10s", for = "20s" }]"#;
    assert_eq!(with(one, crash), Some((13_000, Loss::Disconnected)));
    assert_eq!(with(three, crash), None);
    assert_eq!(with(three, &refused("15s", "3100ms")), Some((18_000, Loss::Disconnected)));
    assert_eq!(with(three, &refused("15s", "2900ms")), None);
}

/// The real command kept its lock through pauses of 12 s and 20 s, but not through one of 26 s or an outage of 20 s.
#[test]
fn consul_lock_renews_after_a_pause_but_not_after_an_outage_of_the_same_length() {
    let keeps_lock = |fault: &str| {
        let changes = [
            ("lock", r#"{ kind = "consul" }"#),
            ("worker.A.client", "consul-lock"),
            ("worker.A.renew.reconnects", "60"),
            ("fault", fault),
        ];
        holders(&run(PAIR, &changes)) == [("A", 0)]
    };
    for (length, is_kept) in [("12s", true), ("20s", true), ("26s", false)] {
        let pause = format!(r#"[{{ id = "f", kind = "pause", on = "A", at = "14s", for = "{length}" }}]"#);
        assert_eq!(keeps_lock(&pause), is_kept, "{length}");
    }
    let before_send =
        r#"[{ id = "f", kind = "pause", on = "A", at = "14s", for = "12s", point = "before-send" }]"#;
    assert!(keeps_lock(before_send));
    assert!(keeps_lock(&refused("14s", "5s")));
    assert!(!keeps_lock(&refused("14s", "20s")));
}

#[test]
fn a_latch_stops_leading_at_the_first_refused_ping() {
    let lock = ("lock", r#"{ kind = "zookeeper", ttl = "30s" }"#);
    let latch = run(PAIR, &[lock, ("worker.A.client", "curator-latch"), ("fault", &refused("19s", "2s"))]);
    assert_eq!(loss(&latch), Some((20_000, Loss::Disconnected)));
    assert_eq!(holders(&latch), [("A", 0), ("A", 21)]);
}

/// Renewals fail at 30 s to 36 s and at 66 s to 72 s. The third would come after the lease.
#[test]
fn redisson_4_waits_for_a_third_of_the_lease_after_five_attempts() {
    for kind in ["redis", "redis-replicated"] {
        let lock = format!(r#"{{ kind = "{kind}", ttl = "90s" }}"#);
        for (length, renewed) in [("5s", Some(36)), ("7s", Some(66)), ("41s", Some(72)), ("43s", None)] {
            let changes =
                [("lock", &*lock), ("worker.A.client", "redisson4"), ("fault", &refused("29.9s", length))];
            let run = run(PAIR, &changes);
            let next =
                run.facts.leases[0].deadlines.get(1).map(|deadline| deadline.set.as_micros() / 1_000_000);
            assert_eq!(next, renewed, "{kind}, {length}");
        }
    }
}

#[test]
fn redisson_4_holds_no_lock_that_only_the_primary_has() {
    let cut = r#"[{ id = "f", kind = "partition", from = "n1", to = ["n2", "n3"], at = "0s", for = "2s" }]"#;
    let changes =
        [("lock", r#"{ kind = "redis-replicated" }"#), ("worker.A.client", "redisson4"), ("fault", cut)];
    assert!(holders(&run(PAIR, &changes))[0].1 >= 2);
    assert_eq!(holders(&run(PAIR, &[&changes[..], &[("lock.wait", "0")]].concat()))[0], ("A", 0));
}

fn patroni(kind: &str, on: &str, by: &str) -> Run {
    let jump = format!(r#"[{{ id = "f", kind = "clock-jump", on = "{on}", by = "{by}", at = "25s" }}]"#);
    run(
        PAIR,
        &[("lock", &format!(r#"{{ kind = "{kind}" }}"#)), ("worker.A.client", "patroni"), ("fault", &jump)],
    )
}

#[test]
fn a_patroni_whose_clock_is_set_back_sleeps_through_its_ttl() {
    assert_eq!(holders(&patroni("etcd", "A", "-15s")), [("A", 0)]);
    let slept = patroni("etcd", "A", "-40s");
    assert_eq!(holders(&slept)[1], ("B", 50));
    assert_eq!(loss(&slept), Some((70_000, Loss::LeaseGone)));
}

#[test]
fn a_patroni_on_kubernetes_judges_the_lease_by_its_wall_clock() {
    assert_eq!(holders(&patroni("kubernetes", "B", "15s")), [("A", 0)]);
    assert_eq!(holders(&patroni("kubernetes", "B", "40s"))[1], ("B", 25));
}

#[test]
fn curators_late_release_cannot_name_the_node_of_the_next_holder() {
    const LATE: &str = r#"
duration = "130s"
lock = { kind = "zookeeper", ttl = "10s" }
worker = [
  { name = "A", client = "curator", program = [{ acquire = "job" }, { work = "30s" }, { release = "job" }] },
  { name = "B", extends = "A", start = "65s" },
  { name = "C", extends = "A", start = "66s" },
]
fault = [{ id = "f", kind = "pause", on = "A", at = "2s", for = "78s" }]
"#;
    assert_eq!(holders(&run(LATE, &[]))[2], ("C", 95));
    assert_eq!(holders(&run(LATE, &[("worker.A.release_checks_owner", "false")]))[2], ("C", 80));
}

#[test]
fn a_candidate_that_does_not_recheck_waits_on_without_its_key() {
    const QUEUE: &str = r#"
duration = "70s"
lock = { kind = "etcd", ttl = "5s", recheck_own_key = false }
worker = [
  { name = "A", program = [{ acquire = "job" }, { work = "30s" }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
  { name = "C", extends = "A", start = "20s" },
]
fault = [{ id = "f", kind = "partition", from = "B", to = "lock", at = "3s", for = "10s" }]
"#;
    let blind = run(QUEUE, &[]);
    let mut both = holders(&blind)[1..].to_vec();
    both.sort_unstable();
    assert_eq!(both, [("B", 30), ("C", 30)]);
    assert_eq!(count(&blind, |what| *what == IncidentKind::PlaceLost { starts_again: false }), 1);
    assert_eq!(count(&blind, |what| *what == IncidentKind::Finished), 3);

    let careful = run(QUEUE, &[("lock.recheck_own_key", "true")]);
    assert_eq!(holders(&careful), [("A", 0), ("B", 30), ("C", 60)]);
    assert_eq!(count(&careful, |what| *what == IncidentKind::PlaceLost { starts_again: true }), 1);
}

const SHUTDOWN: &str = r#"
duration = "100s"
lock = { kind = "redis", ttl = "12s" }
store = [{ name = "db", kind = "unfenced" }]
fault = [{ id = "f", kind = "terminate", on = "A", at = "9s" }]

[[worker]]
name = "A"
renew = { every = "4s", give_up = "never", during_shutdown = false }
program = [{ acquire = "job" }, { read = "db" }, { items = 1, steps = [{ work = "40s" }, { write = "db" }] }, { release = "job" }]
shutdown = [{ work = "31s" }, { write = "db" }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;

#[test]
fn renewals_can_end_at_the_signal_while_the_work_goes_on() {
    let silent = run(SHUTDOWN, &[]);
    assert_eq!((holders(&silent)[1], silent.verdict.duplicates), (("B", 20), 1));
    let renewing = run(SHUTDOWN, &[("worker.A.renew.during_shutdown", "true")]);
    assert_eq!((holders(&renewing)[1], renewing.verdict.duplicates), (("B", 40), 0));
    use RemedyKind::{
        Fence, LongerLease, RenewInShutdown, SkipShutdownWrites, StopOnLoss, UniqueKey, Versions,
    };
    assert_eq!(
        remedies(&document(SHUTDOWN, &[])),
        [RenewInShutdown, Versions, StopOnLoss, UniqueKey, SkipShutdownWrites, Fence, LongerLease, Fence]
    );
}

const UNCHECKED: &str = r#"
duration = "80s"
lock = { kind = "redis", ttl = "6s" }
worker = [
  { name = "A", renew = { every = "2s", give_up = "never", checks_owner = false }, program = [{ acquire = "job" }, { work = "60s" }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [{ id = "f", kind = "partition", from = "A", to = "lock", at = "5s", for = "10s" }]
"#;

#[test]
fn a_renewal_without_a_check_of_the_owner_hides_the_loss() {
    for kind in ["redis", "postgres-row", "dynamodb-item", "lab"] {
        let unchecked = run(UNCHECKED, &[("lock.kind", kind)]);
        assert!(loss(&unchecked).is_none_or(|(at, _)| at >= 60_000), "{kind}");
        assert!(
            count(&unchecked, |what| matches!(what, IncidentKind::RenewedForOther { .. })) > 20,
            "{kind}"
        );
        let checked = run(UNCHECKED, &[("lock.kind", kind), ("worker.A.renew.checks_owner", "true")]);
        assert!(matches!(loss(&checked), Some((15_000..=17_000, Loss::LeaseGone))), "{kind}");
    }
    assert!(offers(UNCHECKED, &[], RemedyKind::RenewOwnLease));
    assert!(error(UNCHECKED, &[("lock.kind", "etcd")]).contains("worker.A.renew.checks_owner"));
}

#[test]
fn an_unknown_key_that_resembles_none_gets_the_valid_ones() {
    let error = error(UNCHECKED, &[("worker.A.renew.zzz", "1")]);
    assert!(["`every`", "`give_up`", "`checks_owner`"].iter().all(|key| error.contains(key)), "{error}");
}
