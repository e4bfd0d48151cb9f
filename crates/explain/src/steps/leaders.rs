//! Steps for an election, whether it succeeds or fails, and for a promotion.

use judge::facts::{Block, Ending, LeaderTerm, LeaseFate};

use super::{Event, Rank, Step, StepSubject, Steps};
use crate::leaders::NewLeader;

/// Returns the change of the leader among some steps.
pub(crate) fn new_leader_in<'a>(steps: &[Step<'a>]) -> Option<NewLeader<'a>> {
    steps.iter().find_map(|step| match step.fact.event {
        Event::NewLeader(leader) => Some(leader),
        _ => None,
    })
}

impl Steps<'_> {
    /// Adds the leader that followed a fault, and the leader lease that its predecessor still trusted.
    pub(super) fn new_leader(&mut self, fault: &Block) {
        let explainer = self.explainer;
        let Some(leader @ NewLeader { term, .. }) = explainer.new_leader(fault) else { return };
        let ends_lease = leader.fate == Some(LeaseFate::Lost) || explainer.is_next_grant(term);
        let rank = if ends_lease { Rank::Cause } else { Rank::Context };
        self.add(rank, term.from, term.process, Event::NewLeader(leader));
        let mut between = explainer
            .facts
            .leader_terms
            .iter()
            .filter(|other| fault.from < other.from && other.from < term.from);
        let is_ended_by_step = |other: &&LeaderTerm| {
            self.all
                .iter()
                .any(|step| step.fact.process == other.process && Some(step.fact.at) == other.until)
        };
        if let Some(crashed) = between.find(is_ended_by_step) {
            self.add(
                Rank::Context,
                crashed.from,
                crashed.process,
                Event::NewLeader(explainer.leader_of(crashed, fault)),
            );
        }
        if let (Some(at), Some((node, _))) = (explainer.leased_during(term), explainer.own_node()) {
            self.add(Rank::Cause, at, node, Event::LeaderLeaseValid);
        }
    }

    /// Adds the first campaign that a partition among the steps keeps from a majority, while a worker waits on that side.
    pub(super) fn missing_votes(&mut self) {
        let explainer = self.explainer;
        let faults = self.all.iter().filter_map(|step| match step.subject {
            StepSubject::Fault(fault) => explainer.facts.block(fault),
            _ => None,
        });
        let failed = faults.filter_map(|fault| explainer.campaign_without_majority(fault)).next();
        if let Some((campaign, reached)) = failed {
            self.add(Rank::Context, campaign.from, campaign.process, Event::VotesMissing { reached });
        }
    }

    /// Leaves out the steps that say the same as that of the new leader.
    pub(super) fn merge_new_leader(&mut self) {
        let Some(leader) = new_leader_in(&self.all) else { return };
        let is_lost = leader.fate == Some(LeaseFate::Lost);
        let is_next_grant = self.explainer.is_next_grant(leader.term);
        let has_given_up = self.all.iter().any(|step| matches!(step.fact.event, Event::Lost(_)));
        let has_next_written = self.all.iter().any(|step| {
            step.rank == Rank::Cause && matches!(step.fact.event, Event::Wrote(_) | Event::Claimed(_))
        });
        let mut joined = Vec::new();
        for step in &mut self.all {
            let is_implied = match step.fact.event {
                Event::LeaseEnded(Ending::Forgotten) => is_lost && step.fact.at == leader.term.from,
                Event::LeaseEnded(Ending::Expired) => is_next_grant && has_given_up,
                Event::Replaced { .. } | Event::Succeeded { .. } => {
                    is_next_grant && has_next_written && step.rank == Rank::Cause
                }
                _ => false,
            };
            if is_implied {
                step.rank = Rank::Unlisted;
                joined.append(&mut step.joined);
            } else if is_lost && matches!(step.fact.event, Event::Acquired(_)) {
                step.rank = Rank::Filler;
            }
        }
        if let Some(step) = self.all.iter_mut().find(|step| matches!(step.fact.event, Event::NewLeader(_))) {
            step.joined = joined;
        }
    }
}
