//! Looks in a run for the signs that suggest a [risky setting](document::risks) as a cause.

use document::model::{Client, FaultKind, GiveUp, Store};
use document::risks::Sign;
use judge::facts::{Ending, LeaderTerm, Lease, Loss};
use judge::verdict::{LostBy, regressions, valid_rejections};
use kernel::{ProcessId, SimTime};

use super::{Candidate, Cause, Explainer, Removal};

impl Explainer<'_> {
    /// Adds the risky settings of the lock service.
    pub(super) fn lock_settings(&self, all: &mut Vec<Candidate>) {
        for risk in self.scenario.lock_risks() {
            let cause = risk.cause.filter(|(sign, _)| self.is_possible(*sign));
            all.extend(cause.map(|(sign, text)| {
                Candidate::setting(
                    SimTime::ZERO,
                    Cause::LockRisk(text),
                    self.shows(sign, None),
                    Removal::Lock(risk.reset),
                )
            }));
        }
    }

    /// Returns false if the run lacks the event through which the setting with this sign does harm.
    fn is_possible(&self, sign: Sign) -> bool {
        let mut successions = self.facts.leader_terms.windows(2);
        let is_restart = |terms: &[LeaderTerm]| terms[0].process == terms[1].process;
        match sign {
            Sign::Forgotten => self.may_have_forgotten(),
            Sign::ForgottenByReplica => !successions.all(is_restart) && self.may_have_forgotten(),
            Sign::ForgottenInRestart => successions.any(is_restart) && self.may_have_forgotten(),
            _ => true,
        }
    }

    /// Returns false if the service has evidently kept all grants and renewals: it lost none, repeated no token,
    /// and granted no lock before the end of the last lease.
    fn may_have_forgotten(&self) -> bool {
        let leases = &self.facts.leases;
        let is_early = |(index, next): (usize, &Lease)| {
            leases[..index].iter().rfind(|lease| lease.lock == next.lock).is_some_and(|lease| {
                !matches!(lease.ended, Some((at, Ending::Released)) if at <= next.granted)
                    && lease.deadlines.iter().any(|deadline| next.granted < deadline.until)
            })
        };
        leases.iter().any(|lease| matches!(lease.ended, Some((_, Ending::Forgotten))))
            || regressions(self.facts, self.topology).next().is_some()
            || leases.iter().enumerate().any(is_early)
    }

    /// Returns true if the run has a sign. Those about a write concern `store`.
    pub(super) fn shows(&self, sign: Sign, store: Option<&Store>) -> bool {
        let subject = &self.subject;
        let (ending, lost_by) = (subject.ended().map(|(_, how)| how), subject.lost().map(|(_, by)| by));
        let deadline = subject.lease.and_then(|lease| lease.deadlines.last());
        let accepted = store
            .zip(subject.write)
            .filter(|(store, write)| self.name(write.store) == store.name && write.accepted);
        let shows = |sign| self.shows(sign, store);
        match sign {
            Sign::Always => true,
            Sign::EarlyGrant => {
                self.successor().is_some_and(|next| deadline.is_none_or(|last| next.granted < last.until))
            }
            Sign::NoEarlyGrant => !shows(Sign::EarlyGrant),
            Sign::NoHolder => subject.hold.is_none(),
            Sign::NoGrant => subject.hold.is_some() && subject.lease.is_none(),
            Sign::Deleted => matches!(ending, Some(Ending::Deleted(by)) if by != ProcessId::NONE),
            Sign::Forgotten | Sign::ForgottenByReplica | Sign::ForgottenInRestart => {
                ending == Some(Ending::Forgotten)
            }
            Sign::TokenRegression => self.has_regression(),
            Sign::ForgottenOrRegression => shows(Sign::Forgotten) || self.has_regression(),
            Sign::ConnectionClosed => ending == Some(Ending::Disconnected),
            Sign::Lost => lost_by.is_some(),
            Sign::LostWhileRunning => (lost_by.is_some() || subject.lease.is_none()) && !self.was_stopped(),
            Sign::LostWithWrongClock => {
                let mut kinds = self.topology.faults.iter().map(|fault| fault.kind);
                shows(Sign::LostWhileRunning)
                    && kinds.any(|kind| matches!(kind, FaultKind::ClockJump | FaultKind::Suspend))
            }
            Sign::GaveUpConnection => matches!(lost_by, Some(LostBy::Holder(Loss::Disconnected))),
            Sign::LateWork => self.is_late_work() && !self.was_stopped(),
            Sign::NoLateWork => !shows(Sign::LateWork),
            Sign::Unaware => {
                (self.is_late_work() || subject.original.is_some())
                    && deadline.map_or(subject.lease.is_none(), |last| last.until <= self.acted())
                    && !self.was_renewed_when_replaced()
                    && self.noticed().is_none()
                    && !self.was_stopped()
            }
            Sign::UnawareOrEarly => {
                let name = subject.worker.map(|worker| self.name(worker));
                let is_early = self.scenario.worker.iter().any(|worker| {
                    Some(&*worker.name) == name
                        && Client::of(self.scenario, worker).give_up != GiveUp::Deadline
                });
                shows(Sign::Unaware)
                    || (matches!(lost_by, Some(LostBy::Holder(_))) && is_early && !self.is_late_work())
            }
            Sign::WentOn => self.is_late_work() && self.noticed().is_some_and(|how| how != Loss::Released),
            Sign::Fenced => subject.write.is_some_and(|write| write.fence.is_some()),
            Sign::WasRejected => subject.write.is_some_and(|write| {
                let mut earlier = self.facts.writes.iter().take_while(|other| other.record < write.record);
                earlier.any(|other| other.worker == write.worker && !other.accepted)
            }),
            Sign::Accepted => accepted.is_some(),
            Sign::StaleAccepted => {
                accepted.is_some_and(|(store, write)| write.stale && !store.checks_nothing())
            }
            Sign::ValidRejected => valid_rejections(self.facts, self.topology).next().is_some(),
            _ => false,
        }
    }

    /// Returns true if a deposed leader has still confirmed the subject's leadership, which then had time left.
    fn was_renewed_when_replaced(&self) -> bool {
        let Some((ended, Ending::Replaced)) = self.subject.ended() else { return false };
        let last = self.subject.hold.and_then(|hold| hold.belief.last_renewal());
        self.topology.tokens_are_terms && last.is_some_and(|last| last.sent > ended && last.at > self.acted())
    }

    /// Returns the instant of the action that the explanation is about.
    fn acted(&self) -> SimTime {
        self.subject.original.or(self.subject.write).map_or(self.subject.at, |write| write.sent)
    }

    /// Returns how the subject had noticed the end of its hold before it acted.
    fn noticed(&self) -> Option<Loss> {
        self.subject.hold?.belief.ended.filter(|(at, _)| *at < self.acted()).map(|(_, how)| how)
    }
}
