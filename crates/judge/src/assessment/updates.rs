//! Finds lost updates: writes of two workers that have read the same value.

use document::model::Scenario;
use kernel::{ProcessId, RecordId};

use crate::facts::{Facts, IncidentKind, Write, WriteKind};
use crate::world::topology::Topology;

/// Returns true if a write replaces an update that another worker has made from the same value.
pub fn overwrites_update(scenario: &Scenario, topology: &Topology, facts: &Facts, write: &Write) -> bool {
    let earlier = facts.writes.iter().take_while(|other| other.record < write.record);
    let mut same =
        earlier.filter(|other| other.accepted && (other.store, other.kind) == (write.store, write.kind));
    matches!(write.kind, WriteKind::Item { effects: 1, .. })
        && write.duplicates > 0
        && is_by_updater(scenario, topology, write)
        && same.all(|other| other.worker != write.worker && is_by_updater(scenario, topology, other))
}

/// An update that the final value of its store lacks.
#[derive(Clone, Copy)]
pub struct LostUpdate<'a> {
    pub lost: &'a Write,
    /// Write that replaced it with a value computed from an older one.
    pub by: &'a Write,
}

/// Returns the earliest lost update of the first damaged store.
pub fn first_lost_update<'a>(
    scenario: &Scenario,
    topology: &Topology,
    facts: &'a Facts,
) -> Option<LostUpdate<'a>> {
    let damaging = facts.writes.iter().find(|write| write.does_damage())?;
    lost_updates(scenario, topology, facts, damaging.store).pop()
}

/// Returns the lost updates of a store, the latest first. Follows the final value back through the reads that it
/// rests on: the updates between such a read and its write are lost.
pub fn lost_updates<'a>(
    scenario: &Scenario,
    topology: &Topology,
    facts: &'a Facts,
    store: ProcessId,
) -> Vec<LostUpdate<'a>> {
    let is_update = |write: &&Write| {
        write.accepted
            && write.store == store
            && matches!(write.kind, WriteKind::Item { effects: 0 | 1, .. })
            && is_by_updater(scenario, topology, write)
    };
    let is_retry = |one: &Write, other: &Write| {
        (one.worker, one.under, one.kind) == (other.worker, other.under, other.kind)
    };
    let mut updates: Vec<&Write> = facts.writes.iter().filter(is_update).collect();
    let mut all = Vec::new();
    while let Some(by) = updates.pop() {
        let Some(read) = read_for(facts, by) else { break };
        let unread = updates.split_off(updates.partition_point(|other| other.record < read));
        let survives =
            |other: &Write| is_retry(other, by) || updates.last().is_some_and(|base| is_retry(other, base));
        all.extend(
            unread.into_iter().rev().filter(|other| !survives(other)).map(|lost| LostUpdate { lost, by }),
        );
    }
    all
}

/// Returns the record of the read from which a write was computed.
fn read_for(facts: &Facts, write: &Write) -> Option<RecordId> {
    let earlier = &facts.incidents[..facts.incidents.partition_point(|one| one.record < write.record)];
    let read = earlier.iter().rfind(|one| {
        one.process == write.worker
            && one.at <= write.sent
            && matches!(one.what, IncidentKind::Read { from, .. } if from == write.store)
    });
    Some(read?.record)
}

pub(super) fn is_by_updater(scenario: &Scenario, topology: &Topology, write: &Write) -> bool {
    let worker = scenario.worker.iter().find(|worker| worker.name == topology.name(write.worker));
    worker.is_some_and(|worker| scenario.is_update(worker, topology.name(write.store)))
}
