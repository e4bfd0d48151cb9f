//! Makes the listed steps follow one grant after another.

use super::{Event, Rank, Step, StepSubject, Steps, listed_places};
use crate::explain::Explainer;
use crate::explain::outcome::hold_of;
use crate::judge::facts::Lease;

/// Grants that no step states.
#[derive(Clone, Copy)]
pub(crate) struct Gap<'a> {
    pub(crate) last: &'a Lease,
    /// Number of those before the last one.
    pub(crate) others: usize,
}

impl Steps<'_> {
    /// Gives each step the grants that it presumes, and that the steps before it lack. A filler is not worth that.
    pub(super) fn close_gaps(&mut self) {
        let explainer = self.explainer;
        let Some(mut told) = explainer.subject.lease else { return };
        for place in listed_places(&self.all) {
            let step = &mut self.all[place];
            let gap = explainer.gap_before(step, told);
            if gap.is_some() && step.rank == Rank::Filler {
                step.rank = Rank::Unlisted;
                continue;
            }
            step.gap = gap;
            for lease in gap.map(|gap| gap.last).into_iter().chain(explainer.grant_in(step)) {
                if lease.lock == told.lock && lease.record > told.record {
                    told = lease;
                }
            }
        }
    }
}

impl<'a> Explainer<'a> {
    /// Returns the grant whose start a step states.
    fn grant_in(&self, step: &Step<'a>) -> Option<&'a Lease> {
        let leases = &self.facts.leases;
        step.joined.iter().rev().chain([&step.fact]).find_map(|fact| match fact.event {
            Event::Acquired(lease) | Event::Succeeded { next: lease, .. } => Some(lease),
            Event::LateGrant => {
                leases.iter().find(|one| (one.worker, one.granted) == (fact.process, fact.at))
            }
            Event::Replaced { by, .. } => {
                leases.iter().find(|one| (one.worker, one.granted) == (by, fact.at))
            }
            Event::NewLeader(leader) if self.topology.tokens_are_terms => {
                leases.iter().rfind(|one| one.token == Some(leader.term.term))
            }
            _ => None,
        })
    }

    /// Returns the grants after the one that was `told` last, up to the one that a step presumes.
    fn gap_before(&self, step: &Step<'a>, told: &Lease) -> Option<Gap<'a>> {
        let leases = &self.facts.leases;
        let later = leases[leases.partition_point(|lease| lease.record <= told.record)..].iter();
        let untold = later.filter(|lease| lease.lock == told.lock && lease.is_known_to_holder());
        let up_to = |is_in_gap: &dyn Fn(&Lease) -> bool| {
            let (others, last) = untold.clone().take_while(|lease| is_in_gap(lease)).enumerate().last()?;
            Some(Gap { last, others })
        };
        if let Some(own) = self.grant_in(step) {
            return up_to(&|lease| lease.record < own.record && lease.granted < step.fact.at);
        }
        let own = match step.subject {
            StepSubject::Lease(index) => &leases[index],
            StepSubject::Write(index) => {
                self.facts.lease_of(hold_of(self.activity, &self.facts.writes[index])?.belief)?
            }
            StepSubject::Fault(_) => {
                // The fault would seem to hit the holder of the last step, or no holder.
                let gap = up_to(&|lease| lease.granted < step.fact.at)?;
                return [told.worker, gap.last.worker].contains(&step.fact.process).then_some(gap);
            }
            StepSubject::Process => return None,
        };
        up_to(&|lease| own.lock == told.lock && lease.record <= own.record)
    }
}
