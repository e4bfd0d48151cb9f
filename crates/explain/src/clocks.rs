//! Finds the wrong clocks that took part in a decision.

use document::model::FaultKind;
use judge::facts::{Block, Ending, Facts, FaultTarget, Lease, Write, WrongClock};
use judge::world::topology::{Group, Topology};
use kernel::{ProcessId, RecordId, SimTime};

/// Returns the record of a process's wrong clock. An offset matters only to the wall clock.
fn wrong_clock(facts: &Facts, topology: &Topology, process: ProcessId, is_wall: bool) -> Option<RecordId> {
    let host = topology.host_of(process);
    let is_wrong =
        |clock: &&WrongClock| clock.host == host && (clock.drift_ppm != 0 || (is_wall && clock.offset != 0));
    facts.wrong_clocks.iter().find(is_wrong).map(|clock| clock.record)
}

/// Returns true if a process's wall clock is right from the start until an instant.
pub(super) fn has_exact_clock(
    facts: &Facts,
    topology: &Topology,
    process: ProcessId,
    until: SimTime,
) -> bool {
    let on_host = FaultTarget::Host(topology.host_of(process));
    wrong_clock(facts, topology, process, true).is_none()
        && !facts.blocks.iter().any(|block| block.target == on_host && block.from <= until)
}

/// Returns records of wrong clocks and clock faults, if a comparison with one of these clocks
/// decided when a lease ended, or that its holder still believed in it at `until`.
pub fn deciding_clocks(facts: &Facts, topology: &Topology, lease: &Lease, until: SimTime) -> Vec<RecordId> {
    let mut records = Vec::new();
    let mut add = |process, is_wall| {
        records.extend(wrong_clock(facts, topology, process, is_wall));
        let is_of_clock = |block: &&Block| match topology.fault(block.fault).kind {
            FaultKind::ClockDrift => true,
            FaultKind::ClockJump => is_wall,
            _ => false,
        };
        let faults =
            facts.blocks_at(process, topology.host_of(process), lease.granted, until).filter(is_of_clock);
        records.extend(faults.map(|block| block.record));
    };
    let Some((ended, ending)) = lease.ended.filter(|(at, _)| *at <= until) else { return records };
    let Some(deadline) = lease.deadlines.iter().rfind(|deadline| deadline.set <= ended) else {
        return records;
    };
    match ending {
        // The copies of a grant expire by the clocks of all servers.
        Ending::Expired if topology.has_grant_copies => {
            let servers = topology.group(Group::LockService);
            servers.for_each(|server| add(server.process, deadline.on_wall));
        }
        Ending::Expired => add(lease.expiring_server().unwrap_or(deadline.server), deadline.on_wall),
        // The next holder judged that the lease had expired, before it had.
        Ending::Replaced if ended < deadline.until => {
            let newer = facts.leases.iter().find(|newer| {
                newer.lock == lease.lock && newer.granted == ended && newer.record != lease.record
            });
            if let Some(newer) = newer {
                add(newer.worker, deadline.on_wall);
            }
        }
        _ => {}
    }
    let mut stops = lease.beliefs.iter().filter_map(|&place| facts.beliefs[place].stops.last());
    if let Some(stop) = stops.next_back().filter(|stop| stop.at > ended) {
        add(lease.worker, stop.on_wall);
    }
    records
}

/// Returns the record of the wrong clock that gave a repeated or rejected write its timestamp.
pub fn timestamp_clock(facts: &Facts, topology: &Topology, write: &Write) -> Option<RecordId> {
    let sends_timestamp = topology.kind_of(write.store)?.guard().uses_client_clock();
    wrong_clock(facts, topology, write.worker, true)
        .filter(|_| sends_timestamp && (write.duplicates > 0 || !write.accepted))
}
