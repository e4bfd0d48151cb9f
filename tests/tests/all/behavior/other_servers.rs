//! NATS, MongoDB and the database of Quartz, whose locks are rows.

use document::remedies::RemedyKind;
use explore::{LockFault, LockTable, Mark};
use scenario::facts::Ending;
use scenario::{Run, simulate};

use super::{document, error, faults, holders, run};

const THREE: (&str, &str) = ("lock.nodes", "['n1', 'n2', 'n3']");
const SOON: (&str, &str) = ("lock.down_after", "3s");
const MAJORITY: (&str, &str) = ("lock.synchronous_standbys", "1");

fn job(client: &str, lock: &str) -> String {
    format!(
        r#"
        duration = "150s"
        lock = {{ {lock} }}
        store = [{{ name = "db", kind = "unfenced" }}]
        worker = [
          {{ name = "A", client = "{client}", program = [{{ acquire = "job" }}, {{ claim = "db" }}, {{ work = "50s" }}, {{ write = "db" }}, {{ release = "job" }}] }},
          {{ name = "B", extends = "A", start = "20s" }},
        ]"#
    )
}

fn with(text: &str, fault: &str, changes: &[(&str, &str)]) -> Run {
    run(text, &[changes, &[("fault", &faults(&[fault]))]].concat())
}

#[test]
fn a_failover_loses_the_grant_unless_a_majority_has_it() {
    for client in ["nats-kv", "shedlock-mongodb", "azure-blob-lease"] {
        let text = job(client, "kind = 'postgres-row', ttl = '60s'");
        let lost = with(&text, "kind = 'failover', at = '50ms'", &[THREE, SOON]);
        assert_eq!((lost.verdict.lost_acks, lost.verdict.duplicates), (1, 1), "{client}");
        let kept = with(&text, "kind = 'failover', at = '200ms'", &[THREE, SOON, MAJORITY]);
        assert_eq!(holders(&kept), [("A", 0)], "{client}");
    }
}

#[test]
fn an_election_ends_the_renewals_of_shedlock() {
    let text = job("shedlock-mongodb", "kind = 'postgres-row', ttl = '16s'");
    let changes =
        [THREE, SOON, MAJORITY, ("worker.A.renew.automatic", "true"), ("worker.A.renew.every", "8s")];
    assert_eq!(with(&text, "kind = 'failover', at = '7s'", &changes).verdict.duplicates, 1);
    assert_eq!(run(&text, &changes).verdict.duplicates, 0);
}

#[test]
fn a_bucket_in_memory_loses_its_key_in_a_restart_unless_a_replica_has_it() {
    let text = job("nats-kv", "kind = 'postgres-row', in_memory = true");
    let restart = "kind = 'crash', on = 'n1', at = '5s', for = '1s'";
    let mut document = document(&text, &[("fault", &faults(&[restart]))]);
    let scenario = document.scenario().unwrap();
    assert_eq!(simulate(&scenario).verdict.duplicates, 1);
    assert_eq!(holders(&with(&text, restart, &[THREE, MAJORITY])), [("A", 0)]);
    document.remedy(&scenario, RemedyKind::Persistence, None).unwrap().apply(&mut document).unwrap();
    assert_eq!(holders(&simulate(&document.scenario().unwrap())), [("A", 0)]);
}

#[test]
fn a_renewal_with_put_takes_the_key_back() {
    let text = job("nats-kv", "kind = 'postgres-row', ttl = '10s'");
    let grants = |pause: &str, checks_owner| {
        let changes = [("worker.A.renew.automatic", "true"), ("worker.A.renew.checks_owner", checks_owner)];
        let run = with(&text, &format!("kind = 'pause', on = 'A', at = '1s', for = '{pause}'"), &changes);
        let first = run.facts.leases.iter().take(3);
        first.map(|lease| (run.name(lease.worker).to_owned(), lease.ended.unwrap().1)).collect::<Vec<_>>()
    };
    let [a, b] = ["A", "B"].map(|name| move |how| (name.to_owned(), how));
    assert_eq!(grants("14s", "false"), [a(Ending::Expired), a(Ending::Released)]);
    assert_eq!(grants("21s", "false"), [a(Ending::Expired), b(Ending::Replaced), a(Ending::Replaced)]);
    assert_eq!(grants("14s", "true")[1].0, "B");
}

#[test]
fn a_job_of_quartz_can_start_just_before_a_check_in() {
    for kind in ["postgres-row", "dynamodb-item"] {
        let text = job("quartz", &format!("kind = '{kind}'")).replace("50s", "12s").replace("20s", "1s");
        let pause = "kind = 'pause', on = 'A', at = '2ms', for = '9s'";
        assert_eq!(holders(&with(&text, pause, &[])), [("B", 8), ("A", 9)], "{kind}");
        assert_eq!(with(&text, pause, &[("worker.A.renew.first", "7.5s")]).verdict.duplicates, 0, "{kind}");
        assert_eq!(run(&text, &[]).verdict.duplicates, 0, "{kind}");
    }
}

#[test]
fn a_node_of_quartz_with_the_same_instance_id_recovers_a_running_job() {
    let run = run(
        &job("quartz", "kind = 'postgres-row'"),
        &[("worker.A.identity", "node"), ("worker.B.identity", "node")],
    );
    assert_eq!((holders(&run), run.verdict.duplicates), (vec![("A", 0), ("B", 20)], 1));
}

#[test]
fn the_table_adds_a_standby_to_the_database_of_quartz() {
    let mark = |kind, changes: &[(&str, &str)]| {
        let text = job("quartz", &format!("kind = '{kind}', clock_margin = '1h'"));
        let table = LockTable::new(&document(&text, changes), &[LockTable::OWN], None).unwrap();
        let mut search = table.rows[0].search(LockFault::ServerFailure);
        while !search.advance(u64::MAX) {}
        search.result().unwrap().mark()
    };
    assert_eq!(mark("postgres-row", &[]), Mark::Damage);
    assert!(mark("postgres-row", &[("deployment", "['no-standby']")]) < Mark::Unknown);
    assert_eq!(mark("dynamodb-item", &[]), Mark::Unknown);
    assert!(error(&job("quartz", "kind = 'dynamodb-item'"), &[THREE]).contains("worker.A.client"));
}
