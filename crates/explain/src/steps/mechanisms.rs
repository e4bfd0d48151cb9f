//! Steps for what a lock service, a store or a sweeper did besides granting and deciding.

use judge::facts::IncidentKind;
use kernel::Span;

use super::{Event, Fact, Rank, Steps};
use crate::explainer::Explainer;

/// Time after the last step in which an event still belongs to it, such as the answer of a slower node.
const MOMENT: Span = Span::from_secs(1);

impl Steps<'_> {
    pub(super) fn mechanisms(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        let last = self.last_instant() + MOMENT;
        if let Some(lease) = subject.lease
            && let Some(candidates) = facts.candidates_after(lease).filter(|candidates| candidates.at <= last)
        {
            let fact = Fact { at: candidates.at, process: lease.worker, event: Event::Woke(candidates) };
            self.add_lease(Rank::Context, fact, lease);
        }
        let is_of_outcome = |at| subject.write.is_some_and(|write| write.at == at);
        if let Some(entry) = facts.expired_entries.iter().find(|entry| is_of_outcome(entry.replaced)) {
            self.add(Rank::Context, entry.at, entry.store, Event::EntryExpired(entry));
        }
        for incident in facts.incidents.iter().take_while(|incident| incident.at <= last) {
            let event = match &incident.what {
                IncidentKind::AcceptedAlone { writer, .. } => Event::AcceptedAlone(*writer),
                IncidentKind::RecoveredEntry { writer, item: Some(_), .. } => Event::Recovered(*writer),
                IncidentKind::RolledBack { why, .. } => Event::RolledBack(why),
                IncidentKind::HeldBack { why } => Event::HeldBack(*why),
                _ => continue,
            };
            self.add(Rank::Context, incident.at, incident.process, event);
            return;
        }
    }
}
