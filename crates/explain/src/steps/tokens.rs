//! Says where a token went that no worker has used.

use document::model::Shape;
use judge::facts::Lease;
use kernel::ProcessId;

use super::{Event, Fact, Rank, Steps, listed_places};
use crate::explainer::Explainer;

#[derive(Clone, Copy)]
pub(crate) enum TokenFate {
    /// The token belongs to a grant that its worker never used.
    Unused(u64),
    /// The service has numbered the end of this holder's lease with it.
    EndOfLease { token: u64, holder: ProcessId },
    /// The service has numbered other changes with the tokens between these two.
    OtherChanges { after: u64, before: u64 },
    /// The log has too few entries for that: its counter has jumped, as with a new epoch or after a restore.
    Jump { after: u64, before: u64 },
}

impl Steps<'_> {
    /// Adds the last grant before the subject's that has a token and was never used.
    pub(super) fn unused_grant(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        let Some(own) = subject.lease else { return };
        let before = facts.leases.iter().rfind(|lease| lease.lock == own.lock && lease.record < own.record);
        let Some(unused) = before.filter(|lease| lease.token.is_some() && !lease.is_known_to_holder()) else {
            return;
        };
        self.list_own_grant();
        let fact = Fact { at: unused.granted, process: unused.worker, event: Event::Acquired(unused) };
        self.add_lease(Rank::Context, fact, unused);
    }

    /// Gives each step of a grant its unused token, or those that were skipped since the grant of an earlier step.
    pub(super) fn fates_of_tokens(&mut self) {
        let explainer = self.explainer;
        let mut told = explainer.subject.lease;
        for place in listed_places(&self.all) {
            let step = &mut self.all[place];
            let Some(grant) = explainer.grant_in(step) else { continue };
            let before = step.gap.map(|gap| gap.last).or(told.replace(grant));
            step.token = match grant.token {
                Some(token) if !grant.is_known_to_holder() => Some(TokenFate::Unused(token)),
                Some(_) | None => before.and_then(|before| explainer.skipped_between(before, grant)),
            };
        }
    }
}

impl Explainer<'_> {
    /// Returns the tokens between two consecutive grants, if the service numbers all its changes with one counter.
    fn skipped_between(&self, earlier: &Lease, later: &Lease) -> Option<TokenFate> {
        let has_one_counter =
            matches!(self.topology.shape, Shape::ReplicatedLog { .. }) && !self.topology.tokens_are_terms;
        let next = self.facts.leases.iter().find(|next| next.record > earlier.record)?;
        let (after, before) = (earlier.token?, later.token?);
        if !has_one_counter || next.record != later.record || before <= after + 1 {
            return None;
        }
        let token = after + 1;
        if before == token + 1 && earlier.end_revision == Some(token) {
            return Some(TokenFate::EndOfLease { token, holder: earlier.worker });
        }
        let logs = self.logs()?;
        let index_of = |grant: &Lease| {
            let lease = self.facts.leases.iter().position(|lease| lease.record == grant.record)?;
            Some(logs.entries[logs.entry_of(lease)?].id?.index)
        };
        let has_enough_entries = index_of(earlier)? + (before - after) <= index_of(later)?;
        Some(if has_enough_entries {
            TokenFate::OtherChanges { after, before }
        } else {
            TokenFate::Jump { after, before }
        })
    }
}
