//! A new fault on a lane of a picture. The lane of the lock service stands for the server that leads at each time.

use document::Document;
use kernel::{ProcessId, SimTime, Span};
use scenario::Run;

use super::{FaultDrop, PickedFault, Refusal};

/// A fault with its size for each start on a lane.
#[derive(Clone, Debug)]
pub struct DropLane {
    process: Option<ProcessId>,
    /// Each fault applies from its start to that of the next. There is at least one.
    drops: Vec<(Span, FaultDrop)>,
}

impl DropLane {
    /// Sizes a fault for the lane of a process, or else for that of the lock service. `run` is the run of the document.
    ///
    /// # Errors
    /// If the lane cannot have such a fault.
    pub fn new(
        document: &Document,
        run: &Run,
        picked: PickedFault,
        process: Option<ProcessId>,
    ) -> Result<Self, Refusal> {
        let first = process.or_else(|| FaultDrop::leader(run, SimTime::ZERO));
        let mut targets = Vec::from_iter(first.map(|first| (SimTime::ZERO, first)));
        if process.is_none() {
            targets.extend(run.facts.leader_terms.iter().map(|term| (term.from, term.process)));
            targets.dedup_by_key(|(_, leader)| *leader);
        }
        Ok(Self { process, ..Self::with_targets(document, run, picked, &targets)? })
    }

    /// Sizes a fault that hits each of the `targets` from its time on.
    pub(crate) fn with_targets(
        document: &Document,
        run: &Run,
        picked: PickedFault,
        targets: &[(SimTime, ProcessId)],
    ) -> Result<Self, Refusal> {
        if targets.is_empty() {
            return Err(Refusal::NoLockService);
        }
        let mut drops = Vec::new();
        for &(from, target) in targets {
            drops.push((from.since(SimTime::ZERO), FaultDrop::new(document, run, picked, run.name(target))?));
        }
        Ok(Self { process: None, drops })
    }

    /// Returns `None` for the lane of the lock service.
    pub const fn process(&self) -> Option<ProcessId> {
        self.process
    }

    /// Returns the fault for a start.
    pub fn fault_at(&self, start: Span) -> &FaultDrop {
        let (_, sized) = self.drops.iter().rfind(|(from, _)| *from <= start).unwrap_or(&self.drops[0]);
        sized
    }

    pub(crate) fn targets(&self) -> impl Iterator<Item = ProcessId> {
        self.drops.iter().map(|(_, sized)| sized.process())
    }
}
