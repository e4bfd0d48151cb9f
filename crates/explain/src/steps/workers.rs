//! Steps of the workers: how the subject stopped, and why the others did not go on with the work.

use actors::StopReason;
use judge::facts::{IncidentKind, LockWait, Loss, StopCause, Write};
use judge::verdict::{LostBy, valid_rejections};
use kernel::{ProcessId, SimTime};

use super::{Event, Fact, Rank, Steps};
use crate::explainer::Explainer;
use crate::outcome::Outcome;
use crate::wait::MOMENT;

/// Number of workers that an explanation lists.
const WORKERS_MAX: usize = 3;

impl<'a> Steps<'a> {
    /// Adds how the subject stopped, unless its write or a protection is the outcome.
    pub(super) fn holder(&mut self) {
        let explainer = self.explainer;
        let Explainer { subject, outcome, .. } = explainer;
        let (Some(hold), None) = (subject.hold, subject.write) else { return };
        let worker = hold.belief.worker;
        let is_told_by_its_end = matches!(outcome, Outcome::Abandoned(_)) && self.end_of(worker).is_some();
        if is_told_by_its_end || self.all.iter().any(|step| step.rank == Rank::Outcome) {
            return;
        }
        let end = explainer.end_of_hold().unwrap_or(subject.at);
        if outcome == Outcome::ConcurrentWork {
            self.add(Rank::Outcome, end, worker, Event::WorkedOn);
        }
        let has_given_up =
            hold.belief.ended.is_some_and(|(_, why)| ![Loss::Released, Loss::Crashed].contains(&why));
        if outcome == Outcome::StaleReplayed {
            self.add(Rank::Outcome, subject.at, worker, Event::StaleReplayed);
        } else if let Some((at, LostBy::Holder(_))) = hold.lost {
            self.add(Rank::Outcome, at, worker, Event::Lost(hold));
        } else if hold.lost.is_some() && has_given_up && outcome != Outcome::ConcurrentWork {
            self.add(Rank::Outcome, end, worker, Event::GaveUp(&hold.belief.lock));
        }
    }

    /// Adds the renewal that kept the lock taken after the subject had given it up.
    pub(super) fn late_renewal(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        if let Some(lease) = subject.lease
            && let Some(renewal) = facts.late_renewal(lease)
        {
            self.add(Rank::Context, renewal.set, lease.worker, Event::RenewedLate(renewal.until));
        }
    }

    /// Adds the first request for a held lock that has changed the course of its worker, unless a step says it.
    pub(super) fn second_acquire(&mut self) {
        let Explainer { facts, subject, outcome, .. } = self.explainer;
        let writes_after_release = |worker, at| {
            facts
                .writes
                .iter()
                .any(|write| write.worker == worker && write.sent >= at && write.under.is_none())
        };
        let found = facts.incidents.iter().find(|one| {
            let has_consequence = match &one.what {
                IncidentKind::AwaitsOwnLock { .. } => true,
                IncidentKind::Stopped { why } => *why == StopCause::Worker(StopReason::AlreadyHeld),
                IncidentKind::AcquiredAgain { count: 1, .. } => writes_after_release(one.process, one.at),
                _ => false,
            };
            let is_of_subject = subject.worker == Some(one.process) && one.at <= subject.at;
            has_consequence && (is_of_subject || outcome == Outcome::Uneventful)
        });
        let Some(request) = found else { return };
        let is_told = self.all.iter().any(|step| {
            (step.fact.process, step.fact.at) == (request.process, request.at)
                && matches!(step.fact.event, Event::Blocked(..) | Event::ProgramEnded { .. })
        });
        if !is_told {
            self.add(Rank::Cause, request.at, request.process, Event::SecondAcquire(&request.what)).is_link =
                true;
        }
    }

    /// Adds why the workers that could have gone on with the work did not.
    pub(super) fn other_workers(&mut self) {
        match self.explainer.outcome {
            Outcome::Abandoned(store) => {
                self.missing_token(store);
                self.waiter(&[]);
                self.ends_of_workers(store);
            }
            Outcome::Stuck => self.idle_holders(),
            Outcome::MissedRun => self.missed_turns(),
            Outcome::Uneventful | Outcome::LateWrite => self.without_grant(),
            _ => {}
        }
    }

    fn idle_holders(&mut self) {
        let Explainer { assessor, subject, .. } = self.explainer;
        let mut blocked = Vec::new();
        for (held, wait) in assessor.longest_blocked().chain.into_iter().take(WORKERS_MAX) {
            self.add(Rank::Outcome, wait.from, wait.worker, Event::Blocked(held, wait)).is_link = true;
            blocked.push(wait.worker);
        }
        self.waiter(&blocked);
        self.skipped_turns();
        let Some(end) = subject.worker.and_then(|worker| self.end_of(worker)) else { return };
        if end.at <= subject.at {
            let has_kept_lock =
                subject.hold.is_some_and(|hold| hold.belief.ended.is_none_or(|(at, _)| at > end.at));
            let is_link = has_kept_lock && end.at < subject.at;
            self.add_fact(Rank::Context, end).is_link = is_link;
        }
    }

    /// Adds the first worker that waited for the lock at the outcome, other than the subject and the `blocked` holders.
    fn waiter(&mut self, blocked: &[ProcessId]) {
        let Explainer { facts, subject, .. } = self.explainer;
        let is_kept_out = |wait: &&LockWait| {
            let is_other = Some(wait.worker) != subject.worker && !blocked.contains(&wait.worker);
            is_other && wait.from + MOMENT < subject.at && wait.until.is_none_or(|until| until >= subject.at)
        };
        if let Some(wait) = facts.lock_waits.iter().find(is_kept_out) {
            let is_in_vain = matches!(self.explainer.outcome, Outcome::Abandoned(_)) && wait.until.is_none();
            self.add(Rank::Context, wait.from, wait.worker, Event::Waited).is_link = is_in_vain;
        }
    }

    /// Adds the runs of a schedule that were skipped while nobody worked.
    fn skipped_turns(&mut self) {
        let Explainer { assessor, facts, topology, .. } = self.explainer;
        let Some((lock, from, until)) = assessor.longest_idle_period() else { return };
        // A worker can learn of a refusal just after the lock has become free.
        let next = facts.beliefs.iter().find(|hold| *hold.lock == *lock && hold.from >= until);
        let until = next.map_or(SimTime::NEVER, |next| next.from);
        let is_of_lock =
            |worker| facts.lock_waits.iter().any(|wait| wait.worker == worker && *wait.lock == *lock);
        let mut skips = facts.incidents.iter().filter(|skip| {
            skip.what.is_skip()
                && (from..until).contains(&skip.at)
                && topology.scheduled.contains(&skip.process)
        });
        let Some(first) = skips.find(|skip| is_of_lock(skip.process)) else { return };
        let count = 1 + skips.filter(|skip| skip.process == first.process).count() as u64;
        self.add(Rank::Context, first.at, first.process, Event::SkippedRuns(count));
    }

    /// Adds the turns that a worker skipped in the first missed periods, and the end of a run that has failed by itself.
    fn missed_turns(&mut self) {
        let Explainer { facts, activity, .. } = self.explainer;
        let Some(missed) = activity.missed.first() else { return };
        let skips = missed.skips.iter().filter(|(worker, _)| *worker == missed.skips[0].0);
        if let Some((worker, at)) = missed.skips.first() {
            self.add(Rank::Context, *at, *worker, Event::SkippedRuns(skips.count() as u64));
        }
        let Some((worker, from)) = missed.attempt else { return };
        let end = facts.incidents.iter().find(|end| {
            let is_stop = matches!(&end.what, IncidentKind::Stopped { why } if *why != StopCause::TERMINATED);
            is_stop && end.process == worker && (from..=missed.at).contains(&end.at)
        });
        if let Some(end) = end {
            let last = facts
                .writes
                .iter()
                .rfind(|write| write.worker == worker && (from..=end.at).contains(&write.sent));
            let rejected = last.filter(|write| !write.accepted);
            self.add(Rank::Outcome, end.at, worker, Event::ProgramEnded { end, rejected }).is_link = true;
        }
    }

    /// Adds the first worker that asked for a lock and never held one, unless another worker took over.
    fn without_grant(&mut self) {
        let Explainer { facts, subject, .. } = self.explainer;
        if self.explainer.next_lease().is_some_and(|next| Some(next.worker) != subject.worker) {
            return;
        }
        let is_in_vain = |wait: &&LockWait| {
            facts.leases.iter().all(|lease| lease.worker != wait.worker)
                && facts.beliefs.iter().all(|belief| belief.worker != wait.worker)
        };
        if let Some(wait) = facts.lock_waits.iter().find(is_in_vain) {
            self.add(
                Rank::Context,
                wait.from,
                wait.worker,
                Event::NeverGranted { lock: &wait.lock, still_waits: wait.until.is_none() },
            );
        }
    }

    fn missing_token(&mut self, store: ProcessId) {
        let Explainer { facts, topology, .. } = self.explainer;
        let lacks_token =
            |write: &&Write| write.store == store && write.token.is_none() && write.fence.is_some();
        let Some(write) = valid_rejections(facts, topology).find(lacks_token) else { return };
        if facts.leases.iter().all(|lease| lease.token.is_none()) {
            self.add(Rank::Unlisted, write.at, store, Event::NoToken);
        }
    }

    /// Adds why the workers of a store will do nothing more, unless a fault has ended them.
    fn ends_of_workers(&mut self, store: ProcessId) {
        let Explainer { topology, activity, subject, .. } = self.explainer;
        let jobs = topology.jobs.iter().filter(|job| job.store == store && activity.is_final(job.worker));
        let ends: Vec<Fact<'a>> = jobs.filter_map(|job| self.end_of(job.worker)).collect();
        for (place, end) in ends.into_iter().enumerate() {
            let rank = if subject.worker == Some(end.process) { Rank::Outcome } else { Rank::Context };
            self.add_fact(rank, end).is_link = place < WORKERS_MAX;
        }
    }

    /// Returns the end of a worker's program, unless the step of a fault or of the queue says it.
    fn end_of(&self, worker: ProcessId) -> Option<Fact<'a>> {
        let Explainer { facts, activity, .. } = self.explainer;
        let over = activity.absences.get(&worker)?.over?;
        let end = facts.incidents.iter().find(|incident| incident.record == over)?;
        if let IncidentKind::Stopped { why: StopCause::TERMINATED | StopCause::DEAD_LETTERED } = end.what {
            return None;
        }
        let last = facts.writes.iter().rfind(|write| write.worker == worker && write.sent <= end.at);
        let rejected = last.filter(|write| !write.accepted);
        Some(Fact { at: end.at, process: worker, event: Event::ProgramEnded { end, rejected } })
    }
}
