//! Faults with their actual targets.

use document::model::FaultKind;
use kernel::{FaultId, HostId, ProcessId, RecordId, SimTime};

use crate::world::topology::{Group, Member, Topology};

/// Target of a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum FaultTarget {
    /// Targets of pauses, crashes, disk faults and restores.
    Processes(Vec<ProcessId>),
    /// Target of clock faults and suspensions.
    Host(HostId),
    /// Target of network faults.
    Links(Vec<(HostId, HostId)>),
    /// No process had the role that the fault targets.
    NotFound,
}

/// A fault that took effect, which the page draws as a block, or a fault that found no target.
#[derive(Clone, Debug, PartialEq)]
pub struct Block {
    /// Index in [`Topology::faults`](crate::world::topology::Topology::faults).
    pub fault: FaultId,
    pub target: FaultTarget,
    /// Start of the fault. For a pause before a send, the time of the input at which its process stopped.
    pub from: SimTime,
    /// End of the fault; `None` if it lasts until the end of the simulation. Equal to `from` for
    /// instantaneous faults.
    pub until: Option<SimTime>,
    /// Record in which the fault began.
    pub record: RecordId,
}

impl Block {
    /// Returns the start that the document gives the fault. Only a pause before a send takes effect later.
    pub fn planned_start(&self, topology: &Topology) -> SimTime {
        let fault = topology.fault(self.fault);
        if fault.kind != FaultKind::Pause {
            return self.from;
        }
        let by_end = self.until.zip(fault.span).map(|(until, span)| until.saturating_sub(span));
        fault.at.or(by_end).map_or(self.from, |planned| planned.min(self.from))
    }

    /// Returns false if the fault has found no process, no host and no link, like a partition of a server from itself.
    pub(crate) fn has_target(&self) -> bool {
        match &self.target {
            FaultTarget::Processes(_) | FaultTarget::Host(_) => true,
            FaultTarget::Links(links) => !links.is_empty(),
            FaultTarget::NotFound => false,
        }
    }

    /// Returns true if the fault was in force at some time between two instants.
    pub fn overlaps(&self, from: SimTime, until: SimTime) -> bool {
        self.from <= until && self.until.is_none_or(|end| end >= from)
    }

    /// Returns true if the fault affects the process, its host or a link of that host.
    pub fn affects(&self, process: ProcessId, host: HostId) -> bool {
        match &self.target {
            FaultTarget::Processes(processes) => processes.contains(&process),
            FaultTarget::Host(target) => *target == host,
            FaultTarget::Links(links) => links.iter().any(|(from, to)| *from == host || *to == host),
            FaultTarget::NotFound => false,
        }
    }
}

/// Returns the processes that a fault hits. A network fault that isolates one host hits only that host.
pub fn hit_by<'a>(block: &'a Block, topology: &'a Topology) -> impl Iterator<Item = &'a Member> {
    let isolated = match &block.target {
        FaultTarget::Links(links) => isolated_host(links, topology),
        _ => None,
    };
    topology.members.iter().filter(move |member| {
        isolated.map_or_else(|| block.affects(member.process, member.host), |host| host == member.host)
    })
}

/// Returns the host that all links have in common; of two such hosts, that of a worker.
fn isolated_host(links: &[(HostId, HostId)], topology: &Topology) -> Option<HostId> {
    let (one, other) = *links.first()?;
    let is_common = |host: &HostId| links.iter().all(|(from, to)| from == host || to == host);
    let has_no_worker = |host: &HostId| topology.group(Group::Workers).all(|worker| worker.host != *host);
    [one, other].into_iter().filter(is_common).min_by_key(has_no_worker)
}
