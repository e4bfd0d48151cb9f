//! Finds lost updates: writes of two workers that have read the same value.

use document::model::Scenario;

use crate::judge::facts::{Facts, Write, WriteKind};
use crate::world::topology::Topology;

/// Returns true if a write replaces an update that another worker has made from the same value.
pub(crate) fn overwrites_update(
    scenario: &Scenario,
    topology: &Topology,
    facts: &Facts,
    write: &Write,
) -> bool {
    let earlier = facts.writes.iter().take_while(|other| other.record < write.record);
    let mut same =
        earlier.filter(|other| other.accepted && (other.store, other.kind) == (write.store, write.kind));
    matches!(write.kind, WriteKind::Item { effects: 1, .. })
        && write.duplicates > 0
        && is_by_updater(scenario, topology, write)
        && same.all(|other| other.worker != write.worker && is_by_updater(scenario, topology, other))
}

pub(crate) fn is_by_updater(scenario: &Scenario, topology: &Topology, write: &Write) -> bool {
    let worker = scenario.worker.iter().find(|worker| worker.name == topology.name(write.worker));
    worker.is_some_and(|worker| scenario.is_update(worker, topology.name(write.store)))
}
