//! A model with a product's name behaves as that product does when nobody has configured it. Each safer behavior is a key.

use document::Document;
use document::model::Client;
use document::remedies::RemedyKind;
use kernel::Span;
use scenario::simulate;

use super::{document, faults, holders, run};

/// A job of 70 s with one write, for which B waits.
fn job(lock: &str, worker: &str) -> String {
    format!(
        r#"
duration = "4m"
lock = {{ {lock} }}
store = [{{ name = "db", kind = "unfenced" }}]
worker = [
  {{ name = "A", start = "1s", {worker} program = [{{ acquire = "job" }}, {{ read = "db" }}, {{ items = 1, steps = [{{ work = "70s" }}, {{ write = "db" }}] }}, {{ release = "job" }}] }},
  {{ name = "B", extends = "A", start = "12s" }},
]"#
    )
}

const POWER_OFF_AT_GRANT: &str = "kind = 'power-off', on = 'n1', at = { after = 'A acquires' }";
const ALL_RESTART: [&str; 3] = [
    "kind = 'crash', on = 'n1', at = '2s', for = '3s'",
    "kind = 'crash', on = 'n2', at = '2s', for = '3s'",
    "kind = 'crash', on = 'n3', at = '2s', for = '3s'",
];

#[test]
fn a_default_loses_a_grant_that_its_remedy_keeps() {
    let hazelcast = "client = 'hazelcast-lock',";
    let nats = "client = 'nats-kv', wait = { poll = '1s' },";
    for (lock, worker, fault, remedy) in [
        (
            "kind = 'redis-replicated', ttl = '100s'",
            "renew.automatic = false,",
            &[POWER_OFF_AT_GRANT][..],
            RemedyKind::WaitForReplicas,
        ),
        (
            "kind = 'felix', ttl = '100s'",
            "renew.automatic = false,",
            &[POWER_OFF_AT_GRANT],
            RemedyKind::WaitForReplicas,
        ),
        ("kind = 'hazelcast'", hazelcast, &[POWER_OFF_AT_GRANT], RemedyKind::CpSubsystem),
        ("kind = 'hazelcast'", hazelcast, &ALL_RESTART, RemedyKind::KeepLog),
        ("kind = 'hazelcast', cp_subsystem = true", hazelcast, &ALL_RESTART, RemedyKind::KeepLog),
        (
            "kind = 'postgres-row'",
            nats,
            &["kind = 'power-off', on = 'n1', at = '2s', for = '5s'"],
            RemedyKind::SyncEachChange,
        ),
    ] {
        let mut document = document(&job(lock, worker), &[("fault", &faults(fault))]);
        let scenario = document.scenario().unwrap();
        let verdict = simulate(&scenario).verdict;
        assert_eq!((verdict.lost_acks, verdict.duplicates), (1, 1), "{lock}: {remedy:?}");
        document.remedy(&scenario, remedy, None).unwrap().apply(&mut document).unwrap();
        let verdict = simulate(&document.scenario().unwrap()).verdict;
        assert_eq!(
            (verdict.lost_acks, verdict.duplicates, verdict.unfinished),
            (0, 0, 0),
            "{lock}: {remedy:?}"
        );
    }
}

#[test]
fn a_late_sync_loses_only_what_a_loss_of_power_finds_in_memory() {
    let text = job("kind = 'postgres-row', ttl = 'never', sync_every = '10s'", "");
    for (keys, lost) in [
        (&["kind = 'crash', on = 'n1', at = '2s', for = '1s'"][..], 0),
        (&["kind = 'power-off', on = 'n1', at = '10s', for = '1s'"], 1),
        (&["kind = 'power-off', on = 'n1', at = '11.5s', for = '1s'"], 0),
        (
            &[
                "kind = 'crash', on = 'n1', at = '2s', for = '1s'",
                "kind = 'power-off', on = 'n1', at = '20s', for = '1s'",
            ],
            0,
        ),
    ] {
        assert_eq!(run(&text, &[("fault", &faults(keys))]).verdict.lost_acks, lost, "{keys:?}");
    }
}

#[test]
fn a_session_of_hazelcast_lasts_a_minute_in_each_mode() {
    for mode in ["", ", cp_subsystem = true", ", nodes = ['n1']"] {
        let text = job(&format!("kind = 'hazelcast'{mode}"), "");
        assert_eq!(holders(&run(&text, &[])), [("A", 1), ("B", 71)], "{mode}");
        let paused =
            run(&text, &[("fault", &faults(&["kind = 'pause', on = 'A', at = '2s', for = '100s'"]))]);
        assert_eq!(holders(&paused), [("A", 1), ("B", 62)], "{mode}");
    }
}

#[test]
fn a_backup_of_hazelcast_takes_over_from_a_member_that_restarts() {
    let restart = faults(&["kind = 'crash', on = 'n1', at = '2s', for = '3s'"]);
    let run = run(&job("kind = 'hazelcast'", ""), &[("fault", &restart)]);
    assert_eq!((holders(&run), run.verdict.lost_acks), (vec![("A", 1), ("B", 71)], 0));
}

#[test]
fn stored_keys_keep_their_meaning() {
    let lock = |keys: &str, worker: &str| {
        Document::parse(&format!("version = 1{}", job(keys, worker))).unwrap().scenario().unwrap().lock
    };
    for key in
        ["leader = 'n2'", "term = 4", "heartbeat = '50ms'", "election_timeout = '2s'", "disk_latency = '1ms'"]
    {
        assert!(lock(&format!("kind = 'hazelcast', {key}"), "").log().is_some(), "{key}");
    }
    assert_eq!(lock("kind = 'felix', lease_free_reads = true", "").log().unwrap().lag, None);
    for (keys, worker, lease) in
        [("", "margin = '10s',", 60), ("", "margin = '100s',", 300), (", session_heartbeat = '90s'", "", 300)]
    {
        assert_eq!(lock(&format!("kind = 'hazelcast'{keys}"), worker).ttl().0, Span::from_secs(lease));
    }
}

#[test]
fn the_holder_of_an_advisory_lock_tests_its_connection_only_if_told_to() {
    let restart = faults(&["kind = 'failover', at = '2s', for = '3s'"]);
    for (worker, duplicates) in [("", 1), ("renew = '10s',", 0), ("renew.automatic = true,", 0)] {
        let run = run(&job("kind = 'postgres-advisory'", worker), &[("fault", &restart)]);
        assert_eq!(run.verdict.duplicates, duplicates, "{worker}");
    }
}

#[test]
fn a_leader_of_raft_that_is_cut_off_steps_down_only_with_check_quorum() {
    let text = r#"
duration = "30s"
lock = { kind = "raft", reads = "check-quorum" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", host = "n1", program = [{ acquire = "leader" }, { claim = "db" }, { work = "8s" }, { write = "db" }] },
  { name = "B", extends = "A", host = "n2" },
  { name = "C", extends = "A", host = "n3" },
]
fault = [{ id = "cut", kind = "partition", from = "n1", to = "lock", at = "1s", for = "20s" }]"#;
    assert_eq!(run(text, &[]).verdict.stale_accepted, 1);
    assert_eq!(run(text, &[("lock.check_quorum", "true")]).verdict.stale_accepted, 0);
    assert_eq!(run(text, &[("lock.reads", "lease")]).verdict.stale_accepted, 0);
}

#[test]
fn a_client_that_waits_long_for_its_answer_starts_on_a_grant_that_is_late() {
    let late = faults(&[
        "kind = 'delay', from = 'lock', to = 'A', both_ways = false, extra = '12s', at = '1s', for = '1s'",
    ]);
    let held = faults(&[
        "kind = 'partition', from = 'lock', to = 'A', both_ways = false, at = '1s', for = '1500ms'",
    ]);
    for client in ["azure-blob-lease", "shedlock-mongodb"] {
        let text = job("kind = 'postgres-row', ttl = '15s'", &format!("client = '{client}',"));
        assert_eq!(holders(&run(&text, &[("fault", &late)])), [("A", 13)], "{client}");
        assert_eq!(holders(&run(&text, &[("fault", &held)])), [("A", 2)], "{client}");
    }
}

#[test]
fn a_holder_that_tries_to_renew_until_its_lease_ends_stops_within_its_session() {
    for kind in ["zookeeper", "etcd"] {
        let mut document = document(
            &job(&format!("kind = '{kind}', ttl = '10s'"), "renew.give_up = { after = '2s' },"),
            &[],
        );
        let scenario = document.scenario().unwrap();
        document.remedy(&scenario, RemedyKind::GiveUpLater, None).unwrap().apply(&mut document).unwrap();
        let scenario = document.scenario().unwrap();
        assert_eq!(
            Client::of(&scenario, &scenario.worker[0]).gives_up_after(),
            Some(Span::from_secs(10)),
            "{kind}"
        );
    }
}
