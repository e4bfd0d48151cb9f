//! Random worlds whose lock has standbys, backups, regions or no disk.

use std::cmp::Reverse;

use actors::Actor;
use document::Document;
use locks::Server;
use scenario::{Run, Trial, simulate};

use super::draw::{Kind, RandomScenario};
use super::locks::Guarantees;
use super::{for_seeds, invariants};
use crate::sampling::sample;

const THREE: (&str, &str) = ("lock.nodes", "['n1', 'n2', 'n3']");
const SOON: (&str, &str) = ("lock.down_after", "2s");
const TABLE: (&str, &str) = ("store.S1.kind", "session-checked");

/// Kinds of lock, each with the keys of a mode.
const MODES: [(&str, &[(&str, &str)]); 17] = [
    ("message-queue", &[THREE, SOON]),
    ("message-queue", &[("lock.persistence", "none"), ("lock.clock", "wall")]),
    (
        "message-queue",
        &[("lock.timestamps", "client"), ("lock.check_every", "2s"), ("lock.prefetch", "true")],
    ),
    ("postgres-row", &[THREE, SOON]),
    ("postgres-row", &[THREE, SOON, ("lock.synchronous_standbys", "1")]),
    ("postgres-row", &[("lock.sync_every", "3s")]),
    ("postgres-row", &[THREE, SOON, ("lock.in_memory", "true"), ("lock.synchronous_standbys", "1")]),
    ("message-queue", &[("lock.locked_until", "true")]),
    ("postgres-advisory", &[THREE, SOON]),
    ("postgres-row", &[THREE, SOON, TABLE]),
    ("postgres-row", &[THREE, SOON, TABLE, ("lock.synchronous_standbys", "1")]),
    ("postgres-advisory", &[THREE, SOON, TABLE]),
    ("hazelcast", &[THREE, ("lock.session_heartbeat", "500ms")]),
    ("hazelcast", &[THREE, ("lock.session_heartbeat", "500ms"), ("lock.cp_subsystem", "true")]),
    ("dynamodb-item", &[THREE, ("lock.switch_region", "true")]),
    ("dynamodb-item", &[THREE, ("lock.switch_region", "true"), ("lock.consistency", "strong")]),
    ("dynamodb-lock-client", &[THREE, ("lock.consistency", "strong")]),
];

/// Returns `None` if the world does not allow the mode.
fn in_mode(world: &RandomScenario, (kind, keys): (&str, &[(&str, &str)])) -> Option<Document> {
    let mut document = Document::parse(&world.text).unwrap();
    let ttl = (kind != "postgres-advisory")
        .then(|| format!(", ttl = '{}'", document.get("lock.ttl").unwrap_or_else(|| "5s".into())));
    document.set("lock", &format!("{{ kind = '{kind}'{} }}", ttl.unwrap_or_default())).ok()?;
    keys.iter().try_for_each(|(path, value)| document.set(path, value)).ok()?;
    document.scenario().is_ok().then_some(document)
}

/// Compares the facts with the row of the newest primary, whose version counts its writes.
fn table_has_the_writes_that_are_not_lost(run: &Run) {
    let newest = run.facts.leader_terms.iter().max_by_key(|term| (term.term, Reverse(term.process)));
    let (Some(table), Some(term)) = (run.topology.table, newest.filter(|term| term.until.is_none())) else {
        return;
    };
    let world = run.world_at(run.end()).unwrap();
    let Actor::Lock(Server::Single(server), _, Some(of_server)) = world.machine(term.process) else {
        panic!("the server has no table")
    };
    let version =
        of_server.row(server.as_primary(world.readings(term.process).mono).unwrap()).version as usize;
    let accepted = || run.facts.writes.iter().filter(|write| write.store == table && write.accepted);
    assert_eq!(accepted().filter(|write| write.lost.is_none()).count(), version);
}

#[test]
fn a_world_is_sane_in_each_mode_and_its_run_is_explained() {
    let mut counts = [0; MODES.len()];
    for_seeds(Kind::Any, sample(60, 600), |_, world| {
        for (mode, count) in MODES.into_iter().zip(&mut counts) {
            let Some(document) = in_mode(world, mode) else { continue };
            println!("{mode:?}");
            let guarantees = Guarantees { is_durable: false, tokens_increase: false };
            let text = document.text().to_string();
            let world = RandomScenario { text, guarantees, is_protected: false, disks_are_durable: false };
            let scenario = document.scenario().unwrap();
            let run = simulate(&scenario).explained();
            invariants::check(&world, &scenario, &run);
            assert_eq!(Trial::new(&scenario).verdict(), run.verdict);
            table_has_the_writes_that_are_not_lost(&run);
            *count += 1;
        }
    });
    assert!(counts.iter().all(|count| *count >= 5), "{counts:?}");
}
