//! Steps at the lock service: the subject's grant, its end, and the next grant.

use document::model::{FaultKind, GiveUp};
use judge::facts::{Belief, Ending, Lease, Loss, Write};
use judge::verdict::LostBy;
use kernel::{ProcessId, SimTime};

use super::{Event, Fact, Rank, Steps};
use crate::explainer::Explainer;
use crate::outcome::{Outcome, Subject};
use crate::wait::Stop;

/// Two events are one step if the time between them is at most this part of the whole case.
const NEAR_PARTS: u64 = 25;

impl<'a> Steps<'a> {
    pub(super) fn grant(&mut self) {
        let explainer = self.explainer;
        let subject = explainer.subject;
        if !explainer.has_lock() {
            let writes = subject.original.zip(subject.write);
            if writes.map_or(explainer.is_late_work(), |(first, second)| first.worker != second.worker) {
                self.add_link(Some(Fact {
                    at: SimTime::ZERO,
                    process: ProcessId::NONE,
                    event: Event::NoLock,
                }));
            }
            return;
        }
        let Some(lease) = subject.lease else { return };
        let rank =
            if matches!(lease.ended, Some((_, Ending::Forgotten))) { Rank::Context } else { Rank::Filler };
        self.add_lease(
            rank,
            Fact { at: lease.granted, process: lease.worker, event: Event::Acquired(lease) },
            lease,
        );
    }

    /// Adds the end of the subject's grant, and the next grant.
    pub(super) fn handover(&mut self) {
        let own = self.explainer;
        if !own.has_lock() {
            return;
        }
        self.handover_links();
        let Some(lease) = own.subject.lease else {
            if let Some(ending) = self.ending(own) {
                self.add_fact(Rank::Cause, ending);
                if let Some(next) = own.subject.write.and_then(|write| own.assessor.newest_lease_at(write)) {
                    let fact = Fact { at: next.granted, process: next.worker, event: Event::Acquired(next) };
                    self.add_lease(Rank::Context, fact, next);
                }
            }
            return;
        };
        let mut at = own.subject.at;
        if let Some(next) = own.next_lease() {
            if own.outcome == Outcome::LateWrite {
                if let Some(held) = own.next_known_lease() {
                    let fact = Fact { at: held.granted, process: held.worker, event: Event::LateGrant };
                    self.add_lease(Rank::Context, fact, held);
                }
            } else if own.subject.write.is_none() {
                // Without a write, the takeover belongs to the outcome even if it is later.
                at = at.max(next.granted);
            }
        }
        let explainer =
            Explainer { subject: Subject { at, ..own.subject }, outcome: Outcome::Uneventful, ..own };
        let late_end = match own.outcome {
            Outcome::Stuck => own.late_end(),
            Outcome::LateWrite => own.lock_delay(),
            _ => None,
        };
        let mut takeover = explainer.takeover();
        if let Some(ending) = late_end.or_else(|| self.ending(explainer)) {
            let near = at.since(lease.granted).scaled(1, NEAR_PARTS);
            let joined = takeover.take_if(|(fact, _)| fact.at.since(ending.at) <= near);
            self.add_lease(Rank::Cause, ending, lease).joined.extend(joined.map(|(fact, _)| fact));
        }
        if let Some((fact, next)) = takeover {
            self.add_lease(Rank::Cause, fact, next);
        }
    }

    /// Adds that a late release of the subject deleted the lock of its successor, unless a step says so.
    pub(super) fn foreign_release(&mut self) {
        let explainer = self.explainer;
        if !explainer.is_late_work() {
            return;
        }
        let Some(next) = explainer.successor() else { return };
        let Some((at, ending @ Ending::Deleted(by))) = next.end(explainer.activity.end) else { return };
        let is_told =
            self.all.iter().any(|step| matches!(step.fact.event, Event::LeaseEnded(_)) && step.fact.at == at);
        if Some(by) == explainer.subject.worker && !is_told {
            let fact = Fact { at, process: next.worker, event: Event::LeaseEnded(ending) };
            self.add_lease(Rank::Context, fact, next);
        }
    }

    /// Adds the last acknowledgement that came too late, and the move of the message to the dead-letter queue.
    pub(super) fn dead_letter(&mut self) {
        let Some(end) = self.explainer.assessor.dead_letter() else { return };
        let rank = if self.explainer.finding.is_unsafe() { Rank::Context } else { Rank::Outcome };
        let Explainer { assessor, facts, .. } = self.explainer;
        let acknowledgements = assessor.losses().filter_map(|hold| match hold.belief.ended? {
            (at, Loss::Released)
                if facts.acknowledged_late(&hold.belief.lock).is_none() && !facts.gives_back(hold.belief) =>
            {
                Some((at, hold.belief.worker))
            }
            _ => None,
        });
        let in_vain = acknowledgements.last();
        self.add(rank, end.at, end.process, Event::DeadLettered);
        if let Some((at, worker)) = in_vain {
            self.add(Rank::Context, at, worker, Event::AcknowledgedInVain);
        }
    }

    /// Adds the part of the handover that led to the finding.
    fn handover_links(&mut self) {
        let explainer = self.explainer;
        let (subject, ending) = (explainer.subject, self.ending(explainer));
        if explainer.is_late_work() {
            let has_claim = subject.write.is_some_and(|write| explainer.claim_before(write).is_some());
            let is_implied = has_claim && ending.is_some();
            self.add_link(ending);
            if !is_implied {
                self.add_link(explainer.takeover().map(|(fact, _)| fact));
            }
            return;
        }
        let link = match (explainer.outcome, subject.write) {
            (Outcome::Abandoned(_) | Outcome::MissedRun | Outcome::Uneventful, _) => None,
            (Outcome::Stuck, _) => explainer.late_end(),
            (Outcome::Lost | Outcome::FailedAttempts | Outcome::LateWrite, _) => {
                ending.or_else(|| explainer.giving_up())
            }
            (_, Some(write)) => {
                let is_under_new_grant = subject.original.is_some_and(|first| first.under != write.under);
                if is_under_new_grant && subject.lost().is_some() {
                    ending
                } else {
                    explainer.release_before(write)
                }
            }
            (_, None) if matches!(subject.ended(), Some((_, Ending::Forgotten))) => ending,
            (_, None) => None,
        };
        match link {
            Some(fact @ Fact { event: Event::ReleaseFailed { .. }, .. }) => {
                self.add_fact(Rank::Cause, fact).is_link = true
            }
            link => self.add_link(link),
        }
    }

    /// Returns the end of the grant of a subject, unless the step of a fault says it.
    pub(super) fn ending(&self, explainer: Explainer<'a>) -> Option<Fact<'a>> {
        let (subject, next) = (explainer.subject, explainer.successor());
        let process = subject.worker?;
        let Some(lease) = subject.lease else {
            return Some(Fact { at: subject.hold?.belief.from, process, event: Event::AssumedLock });
        };
        let (at, ending) = subject.ended()?;
        let is_disconnected = self.causes.iter().any(|cause| explainer.kind(cause) == FaultKind::Disconnect);
        let is_fault =
            ending == Ending::Deleted(ProcessId::NONE) || (ending == Ending::Disconnected && is_disconnected);
        let is_after_outcome = (ending == Ending::Released && explainer.outcome == Outcome::Lost)
            || next.is_some_and(|next| next.granted < at);
        if is_fault || is_after_outcome {
            return None;
        }
        if let (Ending::Expired, Some(released)) = (ending, lease.kept_since) {
            return Some(Fact { at, process, event: Event::MinimumOver { released } });
        }
        if ending != Ending::Replaced {
            return Some(Fact { at, process, event: Event::LeaseEnded(ending) });
        }
        let by = next.filter(|next| next.worker != lease.worker)?.worker;
        let was_valid =
            !explainer.was_stopped() && lease.deadlines.last().is_some_and(|deadline| deadline.until > at);
        Some(Fact { at, process, event: Event::Replaced { by, was_valid } })
    }
}

impl<'a> Explainer<'a> {
    /// Returns the next grant, unless it is the event that ended the subject's.
    fn takeover(&self) -> Option<(Fact<'a>, &'a Lease)> {
        let (before, next) = (self.subject.lease?, self.successor()?);
        let is_replacement = matches!(before.end(next.granted), Some((_, Ending::Replaced)));
        if is_replacement && before.worker != next.worker {
            return None;
        }
        // A grant of which its worker never learned does not say who worked next.
        let is_in_time = |held: &&Lease| self.subject.write.is_none() || held.granted <= self.subject.at;
        let next = self.next_known_lease().filter(is_in_time).unwrap_or(next);
        Some((
            Fact { at: next.granted, process: next.worker, event: Event::Succeeded { before, next } },
            next,
        ))
    }

    /// Returns the release of the first writer before a write without the lock, or before another worker repeated its write.
    fn release_before(&self, write: &Write) -> Option<Fact<'a>> {
        let first = self.subject.original.unwrap_or(write);
        if !write.accepted || (!write.unlocked && first.worker == write.worker) {
            return None;
        }
        let lock = self.topology.lock_of(first.store)?;
        let mut beliefs = self.facts.beliefs.iter();
        let own =
            beliefs.rfind(|own| own.worker == first.worker && own.lock == *lock && own.from <= first.sent)?;
        let (at, _) = own.ended.filter(|(at, why)| *why == Loss::Released && *at <= write.at)?;
        let event = if self.has_failed_release(own) && first.sent <= at {
            let is_down = |server| Stop::of(self.assessor, server, at) == Some(Stop::Down);
            Event::ReleaseFailed { was_down: self.topology.only_server().is_some_and(is_down) }
        } else {
            Event::ReleasedEarly { write: (at < first.sent).then_some(first.sent) }
        };
        Some(Fact { at, process: first.worker, event })
    }

    /// Returns true if a holder has released its lock in time, and that did not end its lease.
    pub(crate) fn has_failed_release(&self, belief: &Belief) -> bool {
        let (Some((at, Loss::Released)), Some(lease)) = (belief.ended, self.facts.lease_of(belief)) else {
            return false;
        };
        lease.ended.is_some_and(|(ended, ending)| ending != Ending::Released && at < ended)
            && self.facts.acknowledged_late(&belief.lock).is_none()
            && lease.kept_since.is_none()
    }

    /// Returns how a holder came to give up a grant that had not ended.
    fn giving_up(&self) -> Option<Fact<'a>> {
        let (at, LostBy::Holder(loss)) = self.subject.lost()? else { return None };
        let process = self.subject.worker?;
        if self.outcome == Outcome::FailedAttempts {
            return Some(Fact { at, process, event: Event::GaveUpWork });
        }
        let renew = self.assessor.worker(process)?.renew.clone().unwrap_or_default();
        let is_told_by_setting =
            renew.automatic == Some(false) || matches!(renew.give_up, Some(GiveUp::After(_)));
        let event = Event::Unconfirmed(at.since(self.subject.renewed()));
        (loss == Loss::StopTime && !is_told_by_setting).then_some(Fact { at, process, event })
    }

    /// Returns what kept a stuck lock taken, other than the length of its lease.
    fn late_end(&self) -> Option<Fact<'a>> {
        let (at, ending) = self.subject.ended()?;
        let (_, idle_from, _) = self.assessor.longest_idle_period()?;
        let half = self.assessor.longest_idle().scaled(1, 2);
        if ending != Ending::Disconnected || at.since(idle_from) <= half {
            return self.lock_delay();
        }
        Some(Fact { at, process: self.subject.worker?, event: Event::ConnectionClosedLate })
    }

    fn lock_delay(&self) -> Option<Fact<'a>> {
        let (lease, (at, ending)) = (self.subject.lease?, self.subject.ended()?);
        let delay = self.facts.lock_delay(lease, self.scenario, self.topology)?;
        Some(Fact { at, process: lease.worker, event: Event::LockDelay(ending, delay) })
    }
}
