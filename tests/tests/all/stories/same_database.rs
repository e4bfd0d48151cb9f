//! Stores in the lock's own PostgreSQL database.

use document::new_document::{LockChoice, STORES, System, Workload};
use document::remedies::RemedyKind;
use fencepost_tests::documents::{document, new};
use fencepost_tests::played;
use kernel::SimTime;
use scenario::facts::{Ending, WriteKind};
use scenario::{Run, simulate};

const DESIGNS: [&str; 2] = ["lease-row", "advisory-connection"];

fn with_faults(story: &str, faults: &str, changes: &[(&str, &str)]) -> Run {
    played(story, None, &[&[("fault", faults)], changes].concat())
}

#[test]
fn a_stale_write_fails_before_the_successor_has_written() {
    let writes = played("lease-row", None, &[]).facts.writes;
    let stale = writes.iter().position(|write| write.stale).unwrap();
    assert!(!writes[stale].accepted);
    assert!(writes[..stale].iter().all(|earlier| earlier.worker == writes[stale].worker));
}

#[test]
fn an_expired_lease_takes_no_write_without_a_successor_either() {
    let run = played("lease-row", None, &[("worker.B.start", "29s")]);
    let late = run.facts.writes.iter().find(|write| write.at > SimTime::from_millis(18_000)).unwrap();
    assert_eq!((late.accepted, late.stale), (false, false));
}

#[test]
fn writes_on_the_connection_need_no_token_and_keep_it_from_being_idle() {
    let run = with_faults("advisory-connection", "[]", &[("worker.A.renew.every", "1h")]);
    assert_eq!(run.facts.writes.len(), 3);
    assert!(run.facts.writes.iter().all(|write| write.accepted && write.token.is_none()));
    assert_eq!(run.facts.leases[0].ended.map(|(_, how)| how), Some(Ending::Released));
}

#[test]
fn a_fault_of_the_server_or_of_the_store_hits_both() {
    for story in DESIGNS {
        for (kind, on) in [("crash", "n1"), ("crash", "orders"), ("pause", "n1"), ("disk-stall", "orders")] {
            let fault = format!("[{{ id = 'f', kind = '{kind}', on = '{on}', at = '1s', for = '1s' }}]");
            let run = with_faults(story, &fault, &[]);
            for name in ["n1", "orders"] {
                let process = run.topology.process(name).unwrap();
                assert!(
                    run.facts.blocks[0].affects(process, run.topology.host_of(process)),
                    "{kind} on {on}"
                );
            }
            assert_eq!(run.verdict.duplicates, 0, "{story}: {kind} on {on}");
        }
    }
}

/// The restart is a lost grant only for work that could go on without the connection.
#[test]
fn a_restart_ends_the_connection_with_its_lock() {
    let restart = "[{ id = 'f', kind = 'crash', on = 'n1', at = '1s', for = '100ms' }]";
    let own = with_faults("advisory-connection", restart, &[]).verdict;
    assert_eq!((own.lost_acks, own.stale_accepted, own.stale_rejected), (0, 0, 1));
    let second = with_faults("advisory-connection", restart, &[("store.orders.kind", "unfenced")]).verdict;
    assert_eq!(second.lost_acks, 1);
    assert!(second.stale_accepted > 0);
}

/// A's first write arrives 1 ms after it is sent. Each fault begins at that instant, just before it or just after it,
/// and ends the lock while the next worker asks for it all the time.
#[test]
fn no_grant_comes_between_the_check_and_the_write() {
    let faults = [
        "kind = 'clock-jump', on = 'n1', by = '1m'",
        "kind = 'pause', on = 'n1', for = '12s'",
        "kind = 'pause', on = 'n1', for = '12s', point = 'before-send'",
        "kind = 'disk-stall', on = 'orders', for = '12s'",
        "kind = 'crash', on = 'orders', for = '1ms'",
        "kind = 'force-unlock'",
        "kind = 'disconnect', from = 'A', to = 'n1'",
    ];
    let (mut accepted, mut rejected) = (0, 0);
    for (story, fault) in DESIGNS.iter().flat_map(|story| faults.map(|fault| (story, fault))) {
        for (plus, latency) in
            ["999us", "1ms", "1001us"].iter().flat_map(|plus| [(plus, "0s"), (plus, "300ms")])
        {
            let fault = format!("[{{ id = 'f', {fault}, at = {{ after = 'A writes', plus = '{plus}' }} }}]");
            let changes = [
                ("fault", fault.as_str()),
                ("store.orders.disk_latency", latency),
                ("worker.B.wait", "{ poll = '1ms' }"),
                ("worker.B.start", "3990ms"),
                ("worker.B.program", "[{ acquire = 'job' }, { read = 'orders' }, { write = 'orders' }]"),
                ("duration", if fault.contains("12s") { "17s" } else { "5s" }),
            ];
            // Only one of the locks has connections, and only the other one can be unlocked by force.
            let Ok(scenario) = document(story, &changes).scenario() else { continue };
            let run = simulate(&scenario);
            assert_eq!(run.verdict.stale_accepted, 0, "{story} with {fault}, disk {latency}");
            let first = run.facts.writes.iter().find(|write| run.name(write.worker) == "A");
            accepted += usize::from(first.is_some_and(|write| write.accepted));
            rejected += usize::from(first.is_some_and(|write| !write.accepted));
        }
    }
    assert!(accepted >= 10 && rejected >= 10, "{accepted} accepted, {rejected} rejected");
}

#[test]
fn a_separate_check_stops_a_holder_that_was_paused_before_it() {
    for (at, stale_accepted) in [("7s", 0), ("8.8s", 1)] {
        let run = played(
            "lease-row",
            Some("separate"),
            &[("fault.pause.at", at), ("fault.pause.point", "before-input")],
        );
        assert_eq!(run.verdict.stale_accepted, stale_accepted, "{at}");
    }
}

#[test]
fn what_the_database_cannot_check_is_refused() {
    let restore =
        "[{ id = 'f', kind = 'restore', on = 'n1', backup_of = 'n1', backup_at = '1s', at = '2s' }]";
    for (story, path, value, blamed) in [
        ("lease-row", "lock.timestamps", "client", "store.orders.kind"),
        ("lease-row", "store.orders.host", "other", "store.orders.host"),
        ("lease-row", "fault", restore, "fault.f.backup_of"),
        ("advisory-connection", "lock.pooler", "transaction", "store.orders.kind"),
        ("advisory-connection", "worker.A.sidecar", "agent", "store.orders.kind"),
    ] {
        let problems = document(story, &[(path, value)]).scenario().unwrap_err();
        assert!(problems.0.iter().any(|problem| problem.path == blamed), "{path}: {problems}");
    }
}

#[test]
fn each_lock_has_its_remedy() {
    use RemedyKind::{CheckLeaseRow, WriteOnLockConnection};
    for (story, own, other) in [
        ("lease-row", CheckLeaseRow, WriteOnLockConnection),
        ("advisory-connection", WriteOnLockConnection, CheckLeaseRow),
    ] {
        let mut careless = document(story, &[("store.orders.kind", "unfenced")]);
        let scenario = careless.scenario().unwrap();
        assert_eq!(simulate(&scenario).verdict.duplicates, 1, "{story}");
        assert_eq!(careless.remedy(&scenario, other, None), None);
        careless.remedy(&scenario, own, None).unwrap().apply(&mut careless).unwrap();
        assert_eq!(simulate(&careless.scenario().unwrap()).verdict.duplicates, 0, "{story}");
    }
}

#[test]
fn a_new_system_has_the_store_only_with_a_lock_in_postgresql() {
    for (lock, is_offered) in
        [("postgres-row", true), ("postgres-advisory", true), ("etcd", false), ("redis", false)]
    {
        let mut system = System::new(Workload::Job);
        system.lock = LockChoice::named(lock).unwrap();
        system.store = STORES.iter().find(|store| store.title.contains("PostgreSQL")).unwrap();
        let writes = system.document().map(|document| simulate(&document.scenario().unwrap()).facts.writes);
        let has_item = writes.is_ok_and(|writes| {
            writes.iter().any(|write| write.accepted && matches!(write.kind, WriteKind::Item { .. }))
        });
        assert_eq!(has_item, is_offered, "{lock}");
    }
}

#[test]
fn behind_a_pooler_a_new_system_damages_its_table_without_a_fault() {
    let duplicates = |lock, changes: &[(&str, &str)]| {
        simulate(&new(Workload::Job, lock, "PostgreSQL", changes).scenario().unwrap()).verdict.duplicates
    };
    assert_eq!(duplicates("postgres-advisory", &[]), 0);
    assert_eq!(duplicates("postgres-advisory:pooled", &[]), 1);
    for repair in [("lock.pooler", "session"), ("lock.scope", "transaction")] {
        assert_eq!(duplicates("postgres-advisory:pooled", &[repair]), 0, "{repair:?}");
    }
}
