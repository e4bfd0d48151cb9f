//! Steps for a stale read, and for a read that a program lacks.

use judge::assessment::Finding;
use judge::facts::{StaleRead, Write};

use super::{Event, Fact, Rank, Steps};
use crate::explainer::Explainer;
use crate::outcome::Outcome;

impl Steps<'_> {
    /// Adds the stale read behind the outcome, or else the first one that has misled a store.
    pub(super) fn stale_read(&mut self) {
        let deciding = self.explainer.deciding_read();
        let misleading = || self.explainer.facts.stale_reads().find(|read| read.misjudged.is_some());
        let Some(read) = deciding.or_else(misleading) else { return };
        let rank = if deciding.is_some() { Rank::Outcome } else { Rank::Context };
        self.add(rank, read.at, read.server, Event::StaleRead(read));
    }

    /// Adds that a worker repeats an item because it does not look for it. The item was there before its grant.
    pub(super) fn missing_read(&mut self) {
        let Explainer { assessor, subject, .. } = self.explainer;
        let (Some(first), Some(second)) = (subject.original, subject.write) else { return };
        let Some(lease) = assessor.newest_lease_at(second) else { return };
        let could_have_read = lease.worker == second.worker && first.at < lease.granted;
        if could_have_read && assessor.never_reads(second.worker, second.store) {
            let event = Event::NeverReads(second.store);
            self.add_link(Some(Fact { at: lease.granted, process: second.worker, event }));
        }
    }
}

impl<'a> Explainer<'a> {
    /// Returns the stale read that is the finding, or that has misled a store about the write of the outcome.
    pub(crate) fn deciding_read(&self) -> Option<StaleRead<'a>> {
        let is_of_outcome = |write: &Write| match self.outcome {
            Outcome::Abandoned(store) => write.store == store && !write.accepted,
            _ => self.subject.write.is_some_and(|own| own.record == write.record),
        };
        let mut reads = self.facts.stale_reads();
        reads.find(|read| self.finding == Finding::StaleRead || read.misjudged.is_some_and(is_of_outcome))
    }

    /// Returns true if the server of a read took itself for the leader, although another one had been elected.
    pub(crate) fn is_from_deposed_leader(&self, read: StaleRead<'_>) -> bool {
        let terms = self.facts.leader_terms.iter().filter(|term| term.from <= read.at);
        let Some(own) = terms.clone().rfind(|term| term.process == read.server) else { return false };
        own.until.is_none_or(|until| read.at <= until) && terms.clone().any(|next| next.term > own.term)
    }
}
