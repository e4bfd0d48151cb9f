//! Finds the times of a wait in which the lock service can grant nothing.

use document::model::{FaultKind, Shape};
use judge::assessment::{Assessor, Idle};
use judge::facts::{Block, FaultTarget};
use judge::verdict::Activity;
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::{Obstacle, Reason, Stop, fault_edges, obstacles_in};

pub(super) fn obstacles<'a>(run: &Assessor<'_>, idle: Idle<'_>) -> Vec<Obstacle<'a>> {
    obstacles_in((idle.from, idle.until), edges(run), &|at| outage(run, at))
}

/// Returns the instants at which the state of a server or a link can change.
pub(super) fn edges(run: &Assessor<'_>) -> Vec<SimTime> {
    let mut edges = fault_edges(run);
    edges.extend(
        run.activity.facts.leader_terms.iter().flat_map(|term| [Some(term.from), term.until]).flatten(),
    );
    edges
}

pub(super) fn outage<'a>(run: &Assessor<'_>, at: SimTime) -> Option<Reason<'a>> {
    let Activity { facts, topology, .. } = run.activity;
    if let Some(only) = topology.only_server()
        && let Some(stop) = Stop::of(run, only, at)
    {
        return Some(Reason::ServerStopped(only, stop));
    }
    let majority = topology.group(Group::LockService).count() / 2 + 1;
    let needs_majority = matches!(topology.shape, Shape::ReplicatedLog { .. } | Shape::IndependentMajority);
    if needs_majority && running(run, at).count() < majority {
        return Some(Reason::NoMajority);
    }
    let Some(leader) = leader(run, at) else {
        let last = facts.leader_terms.iter().rfind(|term| term.from <= at);
        let crash = last.and_then(|term| Some((term.process, term.until?)));
        let crash = crash.filter(|(server, at)| Stop::of(run, *server, *at) == Some(Stop::Down));
        return topology.shape.has_leader().then_some(Reason::NoLeader(crash));
    };
    if let Some(stop) = Stop::of(run, leader, at) {
        return Some(Reason::ServerStopped(leader, stop));
    }
    let followers = running(run, at).filter(|server| are_connected(run, leader, *server, at));
    if needs_majority && followers.count() < majority {
        return Some(Reason::NoMajority);
    }
    let is_stalled = facts.in_force(leader, at, topology).any(|fault| fault.kind == FaultKind::DiskStall);
    (is_stalled && needs_majority).then_some(Reason::DiskStalled(leader))
}

/// Returns the server of the newest term, unless it has stepped down or crashed.
pub(super) fn leader(run: &Assessor<'_>, at: SimTime) -> Option<ProcessId> {
    let terms = &run.activity.facts.leader_terms;
    let newest = terms.iter().take_while(|term| term.from <= at).max_by_key(|term| term.term)?;
    newest.until.is_none_or(|until| at < until).then_some(newest.process)
}

pub(super) fn running<'a>(run: &'a Assessor<'_>, at: SimTime) -> impl Iterator<Item = ProcessId> + 'a {
    let servers = run.activity.topology.group(Group::LockService).map(|server| server.process);
    servers.filter(move |server| Stop::of(run, *server, at).is_none())
}

pub(super) fn are_connected(run: &Assessor<'_>, one: ProcessId, other: ProcessId, at: SimTime) -> bool {
    let faults = faults_of_round_trip(run, one, other, at);
    faults.iter().all(|block| run.activity.topology.fault(block.fault).kind != FaultKind::Partition)
}

/// Returns the faults of the way from one process to another, and then those of the way back.
pub(super) fn faults_of_round_trip<'a>(
    run: &Assessor<'a>,
    one: ProcessId,
    other: ProcessId,
    at: SimTime,
) -> Vec<&'a Block> {
    let Activity { facts, topology, .. } = run.activity;
    let (one, other) = (topology.host_of(one), topology.host_of(other));
    let mut faults = Vec::new();
    for link in [(one, other), (other, one)] {
        faults.extend(facts.blocks.iter().filter(|block| {
            let is_in_force = block.from <= at && block.until.is_none_or(|until| at < until);
            is_in_force && matches!(&block.target, FaultTarget::Links(links) if links.contains(&link))
        }));
    }
    faults
}
