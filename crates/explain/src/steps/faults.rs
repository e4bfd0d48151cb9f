//! Steps for faults and wrong clocks.

use judge::facts::{Block, hit_by};
use judge::world::topology::Group;

use super::{Event, Rank, STEPS_MAX, StepSubject, Steps};
use crate::candidates::Cause;
use crate::explainer::Attribution;

/// Number of steps for faults. The last one names all further faults.
const FAULT_STEPS_MAX: usize = 3;

impl Steps<'_> {
    /// Adds the faults and wrong clocks among the causes and the influences. Equal or joined faults are one step.
    pub(super) fn faults(&mut self, Attribution { causes, influences, .. }: &Attribution) {
        let (explainer, topology) = (self.explainer, self.explainer.topology);
        for cause in causes.iter().chain(influences) {
            if let Cause::Offset { host, .. } | Cause::Drift { host, .. } = cause.what
                && let Some(member) = topology.members.iter().find(|member| member.host == host)
            {
                self.add(Rank::Fault, cause.at, member.process, Event::WrongClock(cause.what.clone()));
            }
        }
        let mut blocks = [self.causes.clone(), explainer.blocks_of(influences)].concat();
        blocks.extend(explainer.rest_of_outage(&blocks));
        kernel::order::by_key(&mut blocks, |block| block.record);

        let (further, blocks): (Vec<&Block>, Vec<&Block>) =
            blocks.iter().partition(|block| explainer.continues(block, &blocks));
        let likeness = |block: &Block| {
            let fault = topology.fault(block.fault);
            (fault.kind, block.from, explainer.interval(block), &fault.details.detail, &fault.details.links)
        };
        for block in &blocks {
            let equal: Vec<&Block> =
                blocks.iter().copied().filter(|other| likeness(other) == likeness(block)).collect();
            if equal[0].fault != block.fault {
                continue;
            }
            let Some(member) = hit_by(block, topology).next() else { continue };
            let step = self.add(Rank::Fault, block.from, member.process, Event::Faults(equal));
            step.subject = StepSubject::Fault(block.fault);
            step.further_faults = further.iter().filter(|other| explainer.are_joined(block, other)).count();
        }
        if let Some(first) = blocks.iter().find(|block| explainer.affects_group(block, Group::LockService)) {
            self.new_leader(first);
        }
    }

    /// Joins the last faults into one step, so that the faults and the counted writes all have room.
    pub(super) fn merge_faults(&mut self) {
        let counted = self.all.iter().filter(|step| step.rank == Rank::Counted).count();
        let room = STEPS_MAX.saturating_sub(counted).clamp(1, FAULT_STEPS_MAX);
        let places: Vec<usize> =
            (0..self.all.len()).filter(|place| self.all[*place].rank == Rank::Fault).collect();
        for place in places.iter().skip(room) {
            self.all[*place].rank = Rank::Unlisted;
            let fact = self.all[*place].fact.clone();
            self.all[places[room - 1]].joined.push(fact);
        }
    }
}
