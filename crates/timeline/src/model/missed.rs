//! Faults that hit nothing. The picture has an outline for each, so that the user can still move or remove it.

use kernel::{FaultId, SimTime};
use scenario::Topology;
use scenario::facts::{Facts, FaultTarget};

/// The times of an outline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Missed {
    pub(crate) from: SimTime,
    /// `None` if the fault would last until the end of the run.
    pub(crate) until: Option<SimTime>,
    /// False if the fault waits for an event that never happens. Its outline is at the beginning of the run.
    pub(crate) has_started: bool,
}

impl Missed {
    /// Returns `None` if the fault has hit something, or if the run was stopped before its time.
    pub(crate) fn of(facts: &Facts, topology: &Topology, fault: FaultId) -> Option<Self> {
        let planned = topology.faults.get(usize::from(fault.0))?;
        let (from, has_started) = match facts.block(fault) {
            Some(block) if block.target == FaultTarget::NotFound => (block.from, true),
            None if planned.after.is_some() => (SimTime::ZERO, false),
            Some(_) | None => return None,
        };
        let until = if planned.kind.is_instant() { Some(from) } else { planned.span.map(|span| from + span) };
        Some(Self { from, until, has_started })
    }
}
