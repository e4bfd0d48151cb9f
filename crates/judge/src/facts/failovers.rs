//! Crashes of the server that led the lock service: who followed it, and what became of the leases.

use kernel::{FaultId, ProcessId, RecordId, SimTime};

use super::{Block, DeadlineBy, Ending, Facts, FaultTarget, Lease};
use crate::world::topology::Topology;
use document::model::{FaultKind, Shape};

/// A crash of the leader, the primary or the only server.
#[derive(Clone, Debug, PartialEq)]
pub struct Failover {
    pub fault: FaultId,
    /// Server that crashed.
    pub server: ProcessId,
    pub from: SimTime,
    /// Server that led next, and since when; `None` if none did before the end of the simulation.
    pub successor: Option<(ProcessId, SimTime)>,
    pub how: Succession,
    /// Leases that were open at `from`, by index in [`Facts::leases`]. Without a successor, those
    /// whose fate is still open are left out.
    pub leases: Vec<(usize, LeaseFate)>,
}

/// Way in which a lock service gets its next leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Succession {
    Election,
    Promotion,
    /// The same server starts again: it is the only one, or no replica was promoted in time.
    Restart,
}

/// Effect of a failover on a lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaseFate {
    /// The new leader restarted the lease at full length.
    Restarted,
    /// The successor knows the lease, and continues it.
    Kept,
    /// The successor does not know the lease.
    Lost,
    /// The lease ran out before there was a successor.
    Expired,
}

impl LeaseFate {
    /// Returns the fate in one word, such as "kept".
    pub const fn word(self) -> &'static str {
        match self {
            Self::Restarted => "restarted",
            Self::Kept => "kept",
            Self::Lost => "lost",
            Self::Expired => "expired",
        }
    }
}

/// Returns the failovers of a run, in order. Every fault that crashed the server that led at that
/// time counts, whatever its kind.
pub fn failovers(facts: &Facts, topology: &Topology) -> Vec<Failover> {
    facts.blocks.iter().filter_map(|block| failover(facts, topology, block)).collect()
}

/// Returns the processes that a fault crashed.
fn crashed<'a>(topology: &Topology, block: &'a Block) -> &'a [ProcessId] {
    match &block.target {
        FaultTarget::Processes(processes) if topology.fault(block.fault).kind.is_crash() => processes,
        _ => &[],
    }
}

fn failover(facts: &Facts, topology: &Topology, block: &Block) -> Option<Failover> {
    let only = topology.only_server();
    let hit = crashed(topology, block);
    let server = match only {
        Some(only) => hit.contains(&only).then_some(only)?,
        None if topology.fault(block.fault).kind == FaultKind::Failover => *hit.first()?,
        None => leader_before(facts, block).filter(|leader| hit.contains(leader))?,
    };
    let downtime = facts.downtime(block, server, topology);
    // A server that is down already leads nothing.
    if downtime.from < block.from {
        return None;
    }
    let successor = if topology.shape.has_leader() {
        let next = facts.leader_terms.iter().find(|term| is_after(term.record, block));
        next.map(|term| (term.process, term.from))
    } else {
        downtime.until.map(|at| (server, at))
    };
    let how = match topology.shape {
        Shape::ReplicatedLog { .. } if topology.only_server().is_none() => Succession::Election,
        Shape::PrimaryWithReplicas if successor.is_none_or(|(next, _)| next != server) => {
            Succession::Promotion
        }
        _ => Succession::Restart,
    };
    let is_open = |lease: &Lease| {
        !is_after(lease.record, block) && (lease.ended.is_none() || is_after(lease.end_record, block))
    };
    let open = facts.leases.iter().enumerate().filter(|(_, lease)| is_open(lease));
    let leases =
        open.filter_map(|(index, lease)| Some((index, fate(facts, topology, block, successor, lease)?)));
    Some(Failover { fault: block.fault, server, from: block.from, successor, how, leases: leases.collect() })
}

fn is_after(record: RecordId, block: &Block) -> bool {
    record != RecordId::NONE && record > block.record
}

/// Returns the leader of the highest term, if it still led when a fault began.
fn leader_before(facts: &Facts, block: &Block) -> Option<ProcessId> {
    let before = facts.leader_terms.iter().filter(|term| !is_after(term.record, block));
    let newest = before.max_by_key(|term| term.term)?;
    (newest.until == Some(block.from)).then_some(newest.process)
}

fn fate(
    facts: &Facts,
    topology: &Topology,
    block: &Block,
    successor: Option<(ProcessId, SimTime)>,
    lease: &Lease,
) -> Option<LeaseFate> {
    if topology.tokens_are_terms {
        return Some(LeaseFate::Lost);
    }
    let (next, since) = successor?;
    let earlier = lease.deadlines.partition_point(|deadline| !is_after(deadline.record, block));
    // A deposed leader can go on renewing the lease. That says nothing about the successor.
    let after_fault = || lease.deadlines[earlier..].iter();
    let later = after_fault()
        .find(|deadline| deadline.server == next)
        .or_else(|| after_fault().find(|deadline| deadline.set >= since));
    if later.is_some_and(|deadline| deadline.by == DeadlineBy::NewLeader) {
        return Some(LeaseFate::Restarted);
    }
    if later.or(lease.deadlines.last()).is_some_and(|deadline| deadline.until <= since) {
        return Some(LeaseFate::Expired);
    }
    let is_lost = match lease.ended {
        _ if later.is_some() => false,
        // The successor can have had the lease, and lost it in a crash of its own.
        Some((_, Ending::Forgotten)) if lease.ended_by == next => !facts.blocks.iter().any(|other| {
            other.from >= since
                && is_after(lease.end_record, other)
                && crashed(topology, other).contains(&next)
        }),
        Some((at, Ending::Disconnected | Ending::HostFailed)) => at <= since,
        Some((at, Ending::Expired)) if at <= since => return Some(LeaseFate::Expired),
        Some(_) | None => false,
    };
    Some(if is_lost { LeaseFate::Lost } else { LeaseFate::Kept })
}
