//! A law that needs no run to refute a claim. With a lease that expires, a waiting rival and a store that checks nothing, a
//! pause that outlasts the takeover does damage if the holder has a write left. No check of its own helps the holder.

use document::Document;
use explore::{
    AddedFault, Bounds, Claim, CounterexampleSearch, Failure, LockFault, LockTable, LongestSafeSearch,
    Safety, Statement, Varied,
};
use fencepost_tests::documents::untitled;
use fencepost_tests::sweeps;
use kernel::Rng;

use super::commands::claims;
use super::draft::{Micros, SECOND, text};
use super::draw::{network_delay, number, pick};
use crate::sampling;

const LOCKS: [&str; 9] = [
    "kind = 'redis', ttl = '3s'",
    "kind = 'redis-replicated', ttl = '3s'",
    "kind = 'redlock', ttl = '3s'",
    "kind = 'postgres-row', ttl = '3s'",
    "kind = 'etcd', ttl = '3s'",
    "kind = 'zookeeper', ttl = '3s', tick = '500ms'",
    "kind = 'dynamodb-item', ttl = '3s'",
    "kind = 'hazelcast', ttl = '3s', session_heartbeat = '1s'",
    "kind = 'kubernetes', ttl = '3s', renew_deadline = '2s', retry = '1s'",
];
/// Outlasts the takeover of each of these locks, and the rival's first write.
const PAUSE: Micros = 14 * SECOND;

/// Returns a job with a check before each write. Most of its writes follow a renewal closely.
fn checked_job(rng: &mut Rng, lock: &str, delay: Micros) -> Document {
    let (work, items) = (pick(rng, &["1s", "2s", "3s", "700ms"]).unwrap(), 1 + rng.below(3));
    let (delay, pause) = (text(delay), text(PAUSE));
    let text = format!(
        r#"
        duration = "30s"
        network = {{ delay = "{delay}" }}
        lock = {{ {lock} }}
        store = [{{ name = "db", kind = "unfenced" }}]
        fault = [{{ id = "p", kind = "pause", on = "A", at = "25s", for = "{pause}" }}]
        [[worker]]
        name = "A"
        on_store_timeout = "read-first"
        program = [
          {{ acquire = "job" }},
          {{ read = "db" }},
          {{ items = {items}, steps = [{{ work = "{work}" }}, {{ check = "stop-time" }}, {{ write = "db" }}] }},
          {{ release = "job" }},
        ]
        [[worker]]
        name = "B"
        extends = "A"
        start = "500ms"
        "#
    );
    untitled(&text, &[])
}

fn calls_long_pauses_safe(claim: &Claim) -> bool {
    let is_of_all_pauses = matches!(
        claim.scope.varied,
        Varied::Added(AddedFault::Pause) | Varied::OwnFault { any_point: true, .. }
    );
    let is_long = claim.scope.sizes.is_none_or(|(_, most)| number(most) >= PAUSE);
    is_of_all_pauses && is_long && claim.statement == Statement::Never(Failure::Damage)
}

/// Returns the commands that miss the pause.
fn missed_by(document: &Document) -> Vec<&'static str> {
    let mut odds = LongestSafeSearch::new(document, "p").unwrap().with_budget(3_000_000);
    while !odds.advance(u64::MAX) {}
    let pauses = Bounds { faults: 1, kinds: vec![document::model::FaultKind::Pause], ..Bounds::default() };
    let mut search = CounterexampleSearch::new(document, pauses).unwrap();
    while !search.advance(u64::MAX) {}
    let column = LockFault::COLUMNS.iter().position(|column| *column == LockFault::Pause).unwrap();
    let mut cell = LockTable::new(document, &["own"], None).unwrap().column_searches().swap_remove(column);
    while !cell.advance(u64::MAX) {}
    let misses = [
        ("odds", odds.result().claims("p").iter().any(calls_long_pauses_safe)),
        ("tolerances", claims("tolerances", document).unwrap().iter().any(calls_long_pauses_safe)),
        ("run", !matches!(Safety::warning(document), Some(Safety::Exposed { .. }))),
        ("search", !search.answer().has_flaw),
        ("compare", !cell.result().unwrap().is_unsafe()),
    ];
    misses.into_iter().filter(|(_, is_missed)| *is_missed).map(|(command, _)| command).collect()
}

fn assert_law(locks: impl Iterator<Item = &'static str>, delay: fn(&mut Rng) -> Micros) {
    let (rng, mut failures) = (&mut sampling::rng(1), String::new());
    for lock in locks {
        let delay = delay(rng);
        let document = checked_job(rng, lock, delay);
        let commands = missed_by(&document);
        if !commands.is_empty() {
            failures += &format!("{commands:?} call this safe:\n{}\n", document.to_toml());
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn no_check_makes_a_long_pause_safe_on_a_fast_network() {
    assert_law(sweeps::part_of(LOCKS), |_| 20);
    // A renewal and a write then have the same instant.
    assert_law(sweeps::part_of(LOCKS), |_| 0);
}

#[test]
#[ignore = "slow: `cargo xtask test claims` runs it"]
fn no_check_makes_a_long_pause_safe_on_any_network() {
    assert_law(LOCKS.repeat(4).into_iter(), network_delay);
}
