//! Steps for faults, wrong clocks, and the leader that followed a fault.

use super::{Event, Rank, STEPS_MAX, StepSubject, Steps};
use crate::explain::candidates::Cause;
use crate::explain::course::restarted_by;
use crate::explain::{Attribution, Explainer};
use crate::judge::facts::{Block, Ending, hit_by};
use crate::world::topology::Group;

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

    fn new_leader(&mut self, fault: &Block) {
        let Explainer { facts, subject, .. } = self.explainer;
        let mut terms = facts.leader_terms.iter();
        let Some(term) = terms.find(|term| fault.from < term.from && term.from <= subject.at) else { return };
        let has_no_leader = facts
            .leader_terms
            .iter()
            .all(|old| old.from >= term.from || old.until.is_some_and(|until| until <= fault.from));
        let has_expired = subject
            .ended()
            .is_some_and(|(at, how)| how == Ending::Expired && (fault.from..=term.from).contains(&at));
        let vacancy = (has_no_leader && has_expired).then(|| term.from.since(fault.from));
        let restarted = restarted_by(term, facts).filter(|worker| Some(*worker) == subject.worker);
        let rank = if vacancy.is_some() || restarted.is_some() { Rank::Context } else { Rank::Filler };
        self.add(rank, term.from, term.process, Event::NewLeader { restarted, vacancy });
    }
}
