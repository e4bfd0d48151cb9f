//! Steps of the workers: how the subject stopped, and why the others did not go on with the work.

use document::text::join_words;
use kernel::{ProcessId, SimTime};

use super::{Event, Rank, Steps};
use crate::explain::outcome::Outcome;
use crate::explain::{Clause, Explainer};
use crate::judge::facts::{LockWait, Loss, Write};
use crate::judge::verdict::{LostBy, valid_rejections};
use crate::words::phrases::{instant, lock_name, plural};
use crate::words::sentence::Phrase;
use crate::world::topology::Group;

/// Number of workers that an explanation lists.
const WORKERS_MAX: usize = 3;

impl Steps<'_> {
    /// Adds how the subject stopped, unless its write or a protection is the outcome.
    pub(super) fn holder(&mut self) {
        let explainer = self.explainer;
        let Explainer { scenario, subject, outcome, .. } = explainer;
        let (Some(hold), None) = (subject.hold, subject.write) else { return };
        let (worker, name) = (hold.belief.worker, explainer.name(hold.belief.worker));
        let is_told_by_its_end =
            matches!(outcome, Outcome::Abandoned(_)) && explainer.end_of(worker).is_some();
        if is_told_by_its_end || self.all.iter().any(|step| step.rank == Rank::Outcome) {
            return;
        }
        let end = explainer.end_of_hold().unwrap_or(subject.at);
        let mut add = |at, text| {
            self.add(Event::End, Rank::Outcome, Clause { at, text }, worker);
        };
        if outcome == Outcome::ConcurrentWork {
            add(end, Phrase::by(name, format!("worked on until {}", instant(end))));
        }
        let has_given_up =
            hold.belief.ended.is_some_and(|(_, why)| ![Loss::Released, Loss::Crashed].contains(&why));
        if outcome == Outcome::StaleReplayed {
            add(
                subject.at,
                Phrase::of(name, "stale write had no effect: the store knew its idempotency key"),
            );
        } else if let Some((at, LostBy::Holder(_))) = hold.lost
            && let Some((lead, how)) = explainer.assessor.loss_of(hold)
        {
            add(at, lead.then(&how));
        } else if hold.lost.is_some() && has_given_up && outcome != Outcome::ConcurrentWork {
            let lock = lock_name(scenario, &hold.belief.lock);
            add(end, Phrase::by(name, format!("gave up {lock} at {}", instant(end))));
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
            Outcome::Uneventful | Outcome::LateWrite => self.without_grant(),
            _ => {}
        }
    }

    fn idle_holders(&mut self) {
        let (explainer, subject) = (self.explainer, self.explainer.subject);
        let mut blocked = Vec::new();
        for (worker, clause) in explainer.blocked_holders().into_iter().take(WORKERS_MAX) {
            self.add(Event::Wait, Rank::Outcome, clause, worker).links();
            blocked.push(worker);
        }
        self.waiter(&blocked);
        self.skipped_turns();
        let Some(worker) = subject.worker else { return };
        let Some(end) = explainer.end_of(worker).filter(|end| end.at <= subject.at) else { return };
        let has_kept_lock =
            subject.hold.is_some_and(|hold| hold.belief.ended.is_none_or(|(at, _)| at > end.at));
        let is_cause = has_kept_lock && end.at < subject.at;
        let step = self.add(Event::WorkerEnd, Rank::Context, end, worker);
        if is_cause {
            step.links();
        }
    }

    /// Adds the first worker that waited for the lock at the outcome, other than the subject and the `blocked` holders.
    fn waiter(&mut self, blocked: &[ProcessId]) {
        let Explainer { facts, topology, subject, .. } = self.explainer;
        let is_kept_out = |wait: &&LockWait| {
            let is_other = Some(wait.worker) != subject.worker && !blocked.contains(&wait.worker);
            is_other && wait.from <= subject.at && wait.until.is_none_or(|until| until >= subject.at)
        };
        if let Some(wait) = facts.lock_waits.iter().find(is_kept_out) {
            let text = format!("waited for the lock from {} on", instant(wait.from));
            let clause = Clause { at: wait.from, text: Phrase::by(topology.name(wait.worker), text) };
            self.add(Event::Wait, Rank::Context, clause, wait.worker);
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
        let when = if count == 1 {
            format!("at {}", instant(first.at))
        } else {
            format!("from {} on", instant(first.at))
        };
        let text = format!("skipped {} {when}: the lock was taken", plural(count, "run", "runs"));
        let clause = Clause { at: first.at, text: Phrase::by(topology.name(first.process), text) };
        self.add(Event::Wait, Rank::Context, clause, first.process);
    }

    /// Adds the workers that asked for a lock and never held one.
    fn without_grant(&mut self) {
        let Explainer { facts, topology, .. } = self.explainer;
        let workers = topology.group(Group::Workers).map(|worker| worker.process);
        let without = workers.filter(|worker| facts.leases.iter().all(|lease| lease.worker != *worker));
        let without = without.filter(|worker| facts.beliefs.iter().all(|belief| belief.worker != *worker));
        let waits: Vec<&LockWait> =
            without.filter_map(|worker| facts.lock_waits.iter().find(|wait| wait.worker == worker)).collect();
        let Some(first) = waits.iter().min_by_key(|wait| wait.from) else { return };
        let names: Vec<&str> = waits.iter().map(|wait| topology.name(wait.worker)).collect();
        let all = if names.len() > WORKERS_MAX {
            format!("{} workers", names.len())
        } else {
            join_words(&names, "and")
        };
        let lock = lock_name(self.explainer.scenario, &first.lock);
        let text = format!("asked for {lock} at {}, and never got it", instant(first.from));
        let clause = Clause { at: first.from, text: Phrase::by(topology.name(first.worker), text) };
        let is_one_lock = waits.iter().all(|wait| wait.lock == first.lock);
        let brief = Phrase::by(&all, format!("never got {}", if is_one_lock { &lock } else { "a lock" }));
        self.add(Event::NoGrant, Rank::Context, clause, first.worker).brief = Some(brief);
    }

    fn missing_token(&mut self, store: ProcessId) {
        let Explainer { facts, topology, .. } = self.explainer;
        let lacks_token =
            |write: &&Write| write.store == store && write.token.is_none() && write.fence.is_some();
        let Some(write) = valid_rejections(facts, topology).find(lacks_token) else { return };
        if facts.leases.iter().all(|lease| lease.token.is_none()) {
            let reason = format!(
                "this lock gives no token, so the fence of {} rejects every write",
                topology.name(store)
            );
            self.add_write(Event::NoToken, Rank::Unlisted, Phrase::words(reason), write);
        }
    }

    /// Adds why the workers of a store will do nothing more, unless a fault has ended them.
    fn ends_of_workers(&mut self, store: ProcessId) {
        let explainer = self.explainer;
        let Explainer { facts, topology, activity, subject, .. } = explainer;
        let mut count = 0;
        for job in topology.jobs.iter().filter(|job| job.store == store) {
            let waiting = |text| Clause { at: subject.at, text: Phrase::by(topology.name(job.worker), text) };
            let waits = facts.lock_waits.iter().any(|wait| wait.worker == job.worker && wait.until.is_none());
            let (rank, clause) = if activity.is_final(job.worker) {
                let Some(end) = explainer.end_of(job.worker) else { continue };
                (if subject.worker == Some(job.worker) { Rank::Outcome } else { Rank::Context }, end)
            } else if waits {
                (Rank::Unlisted, waiting("waits for the lock, which is not released before the end"))
            } else if job.needs_queued_row {
                (Rank::Unlisted, waiting("waits for the row, which no process re-queues"))
            } else {
                continue;
            };
            let step = self.add(Event::WorkerEnd, rank, clause, job.worker);
            count += 1;
            if count <= WORKERS_MAX {
                step.links();
            }
        }
        if count > WORKERS_MAX {
            let more = plural((count - WORKERS_MAX) as u64, "more worker", "more workers");
            let text = Phrase::words(more).then(" cannot continue either");
            self.add_link(Event::WorkerEnd, Some(Clause { at: subject.at, text }));
        }
    }
}
