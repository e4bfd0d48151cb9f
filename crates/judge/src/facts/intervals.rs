//! Joins overlapping faults into the time for which their target really was in one state.

use document::model::FaultKind;
use kernel::{ProcessId, SimTime, Span};

use super::{Block, Facts, FaultTarget};
use crate::world::topology::{PlannedFault, Topology};

/// Time for which the target of a fault was paused, down or cut off without a break.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultInterval {
    pub from: SimTime,
    /// End of the interval; `None` if it lasts until the end of the simulation.
    pub until: Option<SimTime>,
    /// Length, including any part after the end of the simulation; `None` if the interval never ends.
    pub length: Option<Span>,
    /// True if other faults make the interval differ from that of the fault alone.
    pub is_joined: bool,
}

impl FaultInterval {
    fn planned_end(self) -> SimTime {
        self.length.map_or(SimTime::NEVER, |length| self.from + length)
    }

    fn ending_with(self, last: Self) -> Self {
        let length = last.length.map(|_| last.planned_end().since(self.from));
        Self { until: last.until, length, ..self }
    }
}

impl Facts {
    /// Returns the interval of a fault, joined with the overlapping faults that keep its target in the same state.
    pub fn interval(&self, block: &Block, topology: &Topology) -> FaultInterval {
        let fault = topology.fault(block.fault);
        self.joined(block, topology, &|other| {
            has_state_of(topology.fault(other.fault), fault) && covers(other, block, topology)
        })
    }

    /// Returns the time around a crash for which one of its processes was down.
    pub(super) fn downtime(&self, crash: &Block, process: ProcessId, topology: &Topology) -> FaultInterval {
        self.joined(crash, topology, &|other| {
            topology.fault(other.fault).kind.is_crash() && other.affects(process, topology.host_of(process))
        })
    }

    /// Returns the faults of a process that are in force just after an instant.
    pub fn in_force<'a>(
        &'a self,
        process: ProcessId,
        at: SimTime,
        topology: &'a Topology,
    ) -> impl Iterator<Item = &'a PlannedFault> {
        self.blocks_at(process, topology.host_of(process), at, at)
            .filter(move |block| self.alone(block, topology).until.is_none_or(|until| at < until))
            .map(|block| topology.fault(block.fault))
    }

    /// Returns the clock drifts of a host, in order.
    pub fn drifts_of<'a>(
        &'a self,
        host: &'a FaultTarget,
        topology: &'a Topology,
    ) -> impl DoubleEndedIterator<Item = &'a Block> {
        self.blocks.iter().filter(move |block| {
            block.target == *host && topology.fault(block.fault).kind == FaultKind::ClockDrift
        })
    }

    fn joined(&self, block: &Block, topology: &Topology, joins: &dyn Fn(&Block) -> bool) -> FaultInterval {
        let mut current: Option<FaultInterval> = None;
        // Blocks are in order of their starts.
        for other in self.blocks.iter().filter(|other| other.fault == block.fault || joins(other)) {
            let next = self.alone(other, topology);
            // A fault that waits for an event begins only after its target has run again.
            let is_timed = topology.fault(other.fault).after.is_none();
            let reaches_next = |one: &FaultInterval| {
                next.from < one.planned_end() || (is_timed && next.from == one.planned_end())
            };
            if let Some(interval) = current.filter(reaches_next) {
                if next.planned_end() > interval.planned_end() {
                    current = Some(interval.ending_with(next));
                }
            } else if other.record > block.record {
                break;
            } else {
                current = Some(next);
            }
        }
        let own = self.alone(block, topology);
        current.map_or(own, |interval| FaultInterval { is_joined: interval != own, ..interval })
    }

    /// Returns the interval of one fault. A restore ends a crash that has no end of its own.
    fn alone(&self, block: &Block, topology: &Topology) -> FaultInterval {
        let planned_end =
            |block: &Block| Some(block.planned_start(topology) + topology.fault(block.fault).span?);
        let recorded = |block: &Block| FaultInterval {
            from: block.from,
            until: block.until,
            length: block.until.or_else(|| planned_end(block)).map(|until| until.since(block.from)),
            is_joined: false,
        };
        let own = recorded(block);
        if own.length.is_some() || !topology.fault(block.fault).kind.is_crash() {
            return own;
        }
        let restore = self.blocks.iter().find(|other| {
            topology.fault(other.fault).kind == FaultKind::Restore
                && other.overlaps(block.from, SimTime::NEVER)
                && covers(other, block, topology)
        });
        restore.map_or(own, |restore| own.ending_with(recorded(restore)))
    }
}

/// Returns true if `other` puts its target into the state that the texts of `fault` describe.
fn has_state_of(other: &PlannedFault, fault: &PlannedFault) -> bool {
    let is_same_kind = other.kind == fault.kind;
    match fault.kind {
        FaultKind::Crash | FaultKind::Failover => other.kind.is_crash(),
        FaultKind::Pause => is_same_kind || other.kind == FaultKind::Suspend,
        FaultKind::Suspend | FaultKind::PowerOff | FaultKind::DiskStall | FaultKind::LostWrites => {
            is_same_kind
        }
        FaultKind::Partition => is_same_kind && other.details.links == fault.details.links,
        FaultKind::ClockDrift => is_same_kind && other.details.detail == fault.details.detail,
        // These have no duration, or two of them do something else than one.
        FaultKind::Terminate
        | FaultKind::ClockJump
        | FaultKind::PacketLoss
        | FaultKind::Delay
        | FaultKind::Duplicate
        | FaultKind::Disconnect
        | FaultKind::Promote
        | FaultKind::FenceOff
        | FaultKind::Restore
        | FaultKind::ForceUnlock => false,
    }
}

/// Returns true if `other` hits the whole target of `block`.
fn covers(other: &Block, block: &Block, topology: &Topology) -> bool {
    match &block.target {
        FaultTarget::Processes(all) => {
            all.iter().all(|process| other.affects(*process, topology.host_of(*process)))
        }
        FaultTarget::Host(_) | FaultTarget::Links(_) => other.target == block.target,
        FaultTarget::NotFound => false,
    }
}
