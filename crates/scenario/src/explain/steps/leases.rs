//! Steps at the lock service: the subject's grant, its end, and the next grant.

use document::model::Lock;
use document::text::possessive;
use kernel::SimTime;

use super::{Event, Rank, Steps};
use crate::explain::outcome::{Outcome, Subject};
use crate::explain::{Clause, Explainer};
use crate::judge::facts::Ending;
use crate::words::phrases::{instant, lock_name};
use crate::words::sentence::Phrase;

/// Two events are one step if the time between them is at most this part of the whole case.
const NEAR_PARTS: u64 = 25;

impl Steps<'_> {
    pub(super) fn grant(&mut self) {
        let explainer = self.explainer;
        let Explainer { scenario, subject, .. } = explainer;
        if !explainer.has_lock() {
            let writes = subject.original.zip(subject.write);
            if writes.map_or(explainer.is_late_work(), |(first, second)| first.worker != second.worker) {
                let text = Phrase::words("no lock keeps the workers apart");
                self.add_link(Event::NoLock, Some(Clause { at: SimTime::ZERO, text }));
            }
            return;
        }
        let Some(lease) = subject.lease else { return };
        let (name, lock) = (explainer.name(lease.worker), lock_name(scenario, &lease.lock));
        let verb = if matches!(scenario.lock, Lock::MessageQueue(_)) { "received" } else { "acquired" };
        let text = Phrase::by(name, format!("{verb} {lock} at {}", instant(lease.granted)));
        let rank =
            if matches!(lease.ended, Some((_, Ending::Forgotten))) { Rank::Context } else { Rank::Filler };
        self.add_lease(Event::Grant, rank, Clause { at: lease.granted, text }, lease);
    }

    /// Adds the end of the subject's grant, and the next grant.
    pub(super) fn handover(&mut self) {
        let own = self.explainer;
        if !own.has_lock() {
            return;
        }
        self.handover_links();
        let Some(lease) = own.subject.lease else {
            if let (Some(clause), Some(worker)) = (own.ending(self.causes), own.subject.worker) {
                self.add(Event::End, Rank::Cause, clause, worker);
            }
            return;
        };
        let next = own.next_lease();
        if own.outcome == Outcome::LateWrite
            && let Some(next) = next
        {
            let text =
                Phrase::by(own.name(next.worker), format!("got the lock only at {}", instant(next.granted)));
            self.add_lease(Event::LateGrant, Rank::Context, Clause { at: next.granted, text }, next);
        }
        // Without a write, the takeover belongs to the outcome even if it is later.
        let mut at = own.subject.at;
        if own.subject.write.is_none()
            && let Some(next) = next
        {
            at = at.max(next.granted);
        }
        let explainer =
            Explainer { subject: Subject { at, ..own.subject }, outcome: Outcome::Uneventful, ..own };
        let late_end = match own.outcome {
            Outcome::Stuck => own.late_end(),
            Outcome::LateWrite => own.lock_delay(),
            _ => None,
        };
        let mut ending = late_end.or_else(|| explainer.ending(self.causes));
        let mut takeover = explainer.takeover(false);
        let near = at.since(lease.granted).scaled(1, NEAR_PARTS);
        if let Some(ending) = &mut ending
            && let Some(takeover) = takeover.take_if(|takeover| takeover.at.since(ending.at) <= near)
        {
            ending.text = ending.text.clone().join(", and ", &takeover.text);
        }
        if let Some(ending) = ending {
            self.add_lease(Event::End, Rank::Cause, ending, lease);
        }
        if let (Some(takeover), Some(next)) = (takeover, next) {
            self.add_lease(Event::Grant, Rank::Cause, takeover, next);
        }
    }

    /// Adds that a late release of the subject deleted the lock of its successor, unless a step says so.
    pub(super) fn foreign_release(&mut self) {
        let explainer = self.explainer;
        if !explainer.is_late_work() {
            return;
        }
        let Some(next) = explainer.successor() else { return };
        let Some((at, Ending::Deleted(by))) = next.ended else { return };
        let is_told = self.all.iter().any(|step| step.event == Event::End && step.clause.at == at);
        if Some(by) == explainer.subject.worker && !is_told {
            let owner = possessive(explainer.name(next.worker));
            let text = Phrase::by(explainer.name(by), format!("deleted {owner} lock at {}", instant(at)));
            self.add_lease(Event::End, Rank::Context, Clause { at, text }, next);
        }
    }

    /// Adds the part of the handover that led to the finding.
    fn handover_links(&mut self) {
        let explainer = self.explainer;
        let (subject, ending) = (explainer.subject, explainer.ending(self.causes));
        if explainer.is_late_work() {
            let has_claim = subject.write.is_some_and(|write| explainer.claim_before(write).is_some());
            self.add_link(Event::End, ending);
            self.add_link(Event::Grant, explainer.takeover(has_claim));
            return;
        }
        match (explainer.outcome, subject.write) {
            (Outcome::Abandoned(_) | Outcome::Uneventful, _) => {}
            (Outcome::Stuck, _) => self.add_link(Event::LateEnd, explainer.late_end()),
            (Outcome::Lost | Outcome::FailedAttempts | Outcome::LateWrite, _) => {
                self.add_link(Event::End, ending.or_else(|| explainer.giving_up()));
            }
            (_, Some(write)) => {
                let is_under_new_grant = subject.original.is_some_and(|first| first.under != write.under);
                if is_under_new_grant && subject.lost().is_some() {
                    self.add_link(Event::End, ending);
                } else if write.accepted {
                    self.add_link(Event::End, explainer.release_before(write));
                }
            }
            (_, None) => {
                if matches!(subject.ended(), Some((_, Ending::Forgotten))) {
                    self.add_link(Event::End, ending);
                }
            }
        }
    }
}
