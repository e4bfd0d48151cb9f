//! Makes the listed steps follow one grant after another.

use judge::assessment::Finding;
use judge::facts::{Ending, Lease};
use kernel::SimTime;

use super::{Event, Fact, Rank, Step, StepSubject, Steps, listed_places};
use crate::explainer::Explainer;
use crate::outcome::hold_of;

/// Grants that no step states.
#[derive(Clone, Copy)]
pub(crate) struct Gap<'a> {
    pub(crate) last: &'a Lease,
    /// Number of those before the last one.
    pub(crate) others: usize,
}

impl Steps<'_> {
    /// Makes the subject's grant a step, however many others there are.
    pub(super) fn list_own_grant(&mut self) {
        let is_own_grant =
            |step: &&mut Step<'_>| step.rank == Rank::Filler && matches!(step.fact.event, Event::Acquired(_));
        if let Some(step) = self.all.iter_mut().find(is_own_grant) {
            step.rank = Rank::Context;
        }
    }

    /// Lists the subject's grant if a step is about an earlier one of the same worker. The two would seem to be one.
    pub(super) fn separate_grants(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        let Some(own) = subject.lease else { return };
        let is_under_earlier_grant = |step: &Step<'_>| {
            let Fact { at, process, .. } = step.fact;
            let has_held = facts.beliefs.iter().any(|hold| hold.worker == process && hold.from <= at);
            step.rank != Rank::Unlisted && process == own.worker && at < own.granted && has_held
        };
        if self.all.iter().any(is_under_earlier_grant) {
            self.list_own_grant();
        }
    }

    /// Leaves out the ordinary handover of a run without a finding, if the document's focus ends before it.
    pub(super) fn end_with_focus(&mut self) {
        let Explainer { scenario, subject, finding, .. } = self.explainer;
        let end = scenario.focus.as_ref().and_then(|focus| focus.to).map(|to| SimTime::ZERO + to.0);
        if let (Some(end), Some((released, Ending::Released))) =
            (end, subject.lease.and_then(|lease| lease.ended))
            && finding == Finding::Nothing
            && end < released
        {
            for step in &mut self.all {
                if matches!(step.fact.event, Event::LeaseEnded(Ending::Released) | Event::Succeeded { .. }) {
                    step.rank = Rank::Unlisted;
                }
            }
        }
    }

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
    pub(super) fn grant_in(&self, step: &Step<'a>) -> Option<&'a Lease> {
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
                let mut of_term = leases.iter().filter(|one| one.token == Some(leader.term.term));
                of_term.find(|one| one.is_known_to_holder())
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
