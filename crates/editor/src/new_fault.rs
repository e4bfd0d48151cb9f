//! A new fault from its pick-up to its drop: its size on each lane, and the place at which the user aims.

use explore::{DropLane, FaultDrop, PickedFault};
use kernel::Span;
use scenario::Run;

use crate::INPUTS_MAX;
use crate::lanes::Lane;
use crate::valid_document::ValidDocument;

/// A fault that is picked up.
#[derive(Debug)]
#[non_exhaustive]
pub struct NewFault {
    pub fault: PickedFault,
    /// The revision that gets the fault. The sizes follow from its run.
    pub target: ValidDocument,
    /// The same, [rewound](ValidDocument::rewound).
    base: ValidDocument,
    /// The fault for each lane that can take it, from top to bottom. There is at least one.
    pub lanes: Vec<DropLane>,
    /// True if the runs take too long to follow the hand.
    pub is_slow: bool,
}

/// The place of a drop.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Aim {
    /// Index in [`NewFault::lanes`].
    pub lane: usize,
    pub start: Span,
}

impl NewFault {
    /// Sizes a fault for each of these lanes. `run` is the run of the `target`.
    ///
    /// # Errors
    /// A sentence that says why none of them can take it.
    pub fn new(
        target: &ValidDocument,
        run: &Run,
        fault: PickedFault,
        lanes: &[Lane],
    ) -> Result<Self, String> {
        let base = target.rewound().map_err(|problems| problems.to_string())?;
        let lanes = if fault.is_failover() { &[Lane::LockService] } else { lanes };
        let (mut sized, mut refusal) = (Vec::new(), String::new());
        for lane in lanes {
            match DropLane::new(&base.document, run, fault, lane.process()) {
                Ok(lane) => sized.push(lane),
                Err(why) => refusal = why,
            }
        }
        if sized.is_empty() {
            return Err(refusal);
        }
        Ok(Self { fault, target: target.clone(), base, lanes: sized, is_slow: run.inputs_taken > INPUTS_MAX })
    }

    pub fn at(&self, aim: Aim) -> &FaultDrop {
        self.lanes[aim.lane].fault_at(aim.start)
    }

    /// Returns the index of a lane, if it can take the fault. A failover hits the leader wherever it is dropped.
    pub fn index_of(&self, lane: Lane) -> Option<usize> {
        self.lanes.iter().position(|sized| sized.process() == lane.process() || self.fault.is_failover())
    }

    /// Returns the rewound revision with the fault.
    pub(crate) fn added(&self, aim: Aim) -> Result<ValidDocument, String> {
        let (dropped, scenario) = self.at(aim).added(aim.start)?;
        Ok(self.base.with(dropped.document, scenario))
    }
}
