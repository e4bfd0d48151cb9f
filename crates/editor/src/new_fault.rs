//! A new fault from its pick-up to its drop: its size on each lane, and the place at which the user aims.

use explore::{DropLane, FaultDrop, PickedFault};
use kernel::Span;
use scenario::{Run, simulate};

use crate::INPUTS_MAX;
use crate::lanes::Lane;
use crate::replace::{has_work, without_only_fault};
use crate::valid_document::ValidDocument;

/// A fault that is picked up.
#[derive(Debug)]
pub struct NewFault {
    pub fault: PickedFault,
    /// The revision that gets the fault, unless it [replaces](Self::replaces_on) another one. The sizes follow from its run.
    pub target: ValidDocument,
    /// The same, [rewound](ValidDocument::rewound).
    base: ValidDocument,
    /// The fault for each lane that can take it, from top to bottom. There is at least one.
    pub lanes: Vec<DropLane>,
    /// True if the runs take too long to follow the hand.
    pub is_slow: bool,
    replacement: Option<Replacement>,
}

/// The revision without its only fault, and the lanes on which the new one takes its place.
#[derive(Debug)]
struct Replacement {
    target: ValidDocument,
    base: ValidDocument,
    /// Indices in [`NewFault::lanes`].
    lanes: Vec<usize>,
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
                Err(why) => refusal = why.to_string(),
            }
        }
        if sized.is_empty() {
            return Err(refusal);
        }
        let is_slow = run.inputs_taken > INPUTS_MAX;
        Ok(Self { fault, target: target.clone(), base, lanes: sized, is_slow, replacement: None })
    }

    /// Lets the fault replace the target's only one, on each lane on which it then has [something to hit](has_work).
    #[must_use]
    pub fn replacing_only_fault(mut self) -> Self {
        let Some(target) = without_only_fault(&self.target).filter(|_| !self.is_slow) else { return self };
        let Ok(base) = target.rewound() else { return self };
        let (run, mut lanes) = (simulate(&target.scenario), Vec::new());
        for (index, lane) in self.lanes.iter_mut().enumerate() {
            if lane.process().is_none_or(|process| has_work(&run, process))
                && let Ok(alone) = DropLane::new(&base.document, &run, self.fault, lane.process())
            {
                *lane = alone;
                lanes.push(index);
            }
        }
        Self { replacement: Some(Replacement { target, base, lanes }), ..self }
    }

    fn replacement_on(&self, lane: usize) -> Option<&Replacement> {
        self.replacement.as_ref().filter(|replacement| replacement.lanes.contains(&lane))
    }

    /// Returns true if a drop on the lane with this index switches the target's only fault off.
    pub fn replaces_on(&self, lane: usize) -> bool {
        self.replacement_on(lane).is_some()
    }

    /// Returns the revision that gets the fault on the lane with this index.
    pub fn target_on(&self, lane: usize) -> &ValidDocument {
        self.replacement_on(lane).map_or(&self.target, |replacement| &replacement.target)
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
        let base = self.replacement_on(aim.lane).map_or(&self.base, |replacement| &replacement.base);
        Ok(base.with(dropped.document, scenario))
    }
}
