//! Finds the processes that take part in a range of time.

use judge::facts::{Facts, IncidentKind, SweepKind, hit_by};
use judge::world::topology::{Group, Member, Topology};
use kernel::{ProcessId, SimTime};

const FEW_STORES: usize = 2;

/// Returns the processes that hold a lock, write, decide a write, find an orphan or are hit by a fault between two
/// instants. If that is one server of the lock service, returns all of them.
pub fn active_processes(facts: &Facts, topology: &Topology, from: SimTime, to: SimTime) -> Vec<ProcessId> {
    let mut is_active = vec![false; topology.members.len()];
    let mut add = |process: ProcessId, start: SimTime, end: Option<SimTime>| {
        if let Some(is_active) = is_active.get_mut(process.index()) {
            *is_active |= start <= to && end.is_none_or(|end| end >= from);
        }
    };
    for belief in &facts.beliefs {
        add(belief.worker, belief.from, belief.ended.map(|(at, _)| at));
    }
    let example = facts
        .writes
        .iter()
        .find(|write| (from..=to).contains(&write.at) && (write.stale || !write.accepted))
        .map(|write| write.record);
    for write in &facts.writes {
        add(write.worker, write.at, Some(write.at));
        // A store keeps its data. Of many stores, only the damaged ones and one example of an unusual write take part.
        if topology.stores.len() <= FEW_STORES || write.does_damage() || example == Some(write.record) {
            add(write.store, write.at, None);
        }
    }
    for incident in &facts.incidents {
        if let IncidentKind::RowLocked { .. } | IncidentKind::RowAwaited { .. } = incident.what {
            add(incident.process, incident.at, None);
        }
    }
    for sweep in facts.sweeps.iter().filter(|sweep| sweep.kind != SweepKind::Skipped) {
        add(sweep.sweeper, sweep.at, Some(sweep.at));
    }
    for block in &facts.blocks {
        hit_by(block, topology).for_each(|member| add(member.process, block.from, block.until));
    }
    let has = |group| topology.group(group).any(|member| is_active[member.process.index()]);
    let (has_server, has_store, has_worker) =
        (has(Group::LockService), has(Group::Stores), has(Group::Workers));
    let is_shown = |member: &&Member| match member.group {
        Group::LockService => has_server,
        Group::Stores if !has_store => {
            topology.stores.first().is_some_and(|(first, _)| *first == member.process)
        }
        Group::Workers if !has_worker => true,
        // A majority of a journal's nodes decides.
        Group::Stores if let Some((journal, _)) = topology.journal_of(member.process) => {
            is_active[journal.index()] || is_active[member.process.index()]
        }
        _ => is_active[member.process.index()],
    };
    topology.members.iter().filter(is_shown).map(|member| member.process).collect()
}
