//! Rules about the behavior of client libraries.

use kernel::Span;

use super::{Linter, Rule};
use crate::model::{
    Anchor, GiveUp, Library, Lock, RedisClaim, RedisRelease, Renew, RowClaim, Step, Worker, nested_steps,
    written_store,
};
use crate::text::length;
use crate::values::duration::Dur;

/// Time that Patroni's watchdog needs before the leader key expires (`safety_margin`).
const WATCHDOG_MARGIN: Span = Span::from_secs(5);

impl Linter<'_> {
    pub(super) fn clients(&mut self) {
        let scenario = self.scenario;
        for (index, worker) in scenario.worker.iter().enumerate() {
            self.late_stop(worker);
            self.early_release(worker);
            self.same_identity(worker, &scenario.worker[..index]);
        }
        if let Some(worker) = scenario.worker.iter().find(|worker| worker.client == Some(Library::Patroni)) {
            self.patroni(worker);
        }
        self.steps_of_requests();
    }

    /// Finds clients that take or release a lock in several requests.
    fn steps_of_requests(&mut self) {
        let (claim, release) = match &self.scenario.lock {
            Lock::Redis(redis) => (redis.claim, redis.release),
            Lock::RedisReplicated(redis) => (redis.claim, redis.release),
            Lock::PostgresRow(row) if row.claim == RowClaim::CheckThenWrite => {
                (RedisClaim::CheckThenSet, RedisRelease::Atomic)
            }
            Lock::DynamodbItem(item) if item.claim == RowClaim::CheckThenWrite => {
                (RedisClaim::CheckThenSet, RedisRelease::Atomic)
            }
            _ => return,
        };
        if release != RedisRelease::Atomic {
            let text = "A worker whose lease has expired deletes the key of the next holder.".to_owned();
            let atomic = [("lock.release", RedisRelease::Atomic.name())];
            self.find(Rule::UncheckedRelease, "lock.release", text, &atomic);
        }
        let text = match claim {
            RedisClaim::Atomic => return,
            RedisClaim::SetThenExpire => {
                "A worker that crashes between the two requests leaves a key that never expires."
            }
            RedisClaim::CheckThenSet => {
                "Two workers can find the lock free at the same time, and both take it."
            }
        };
        let atomic = [("lock.claim", RedisClaim::Atomic.name())];
        self.find(Rule::ClaimInSteps, "lock.claim", text.to_owned(), &atomic);
    }

    /// Finds workers that can work on after another one has taken over, because they notice too late that
    /// they cannot renew.
    fn late_stop(&mut self, worker: &Worker) {
        let lock = self.scenario.lock.for_worker(worker);
        let (ttl, defaults) = (lock.granted_ttl().0, lock.client_defaults());
        let renew = worker.renew.clone().unwrap_or_default();
        let timeout = renew.timeout.map_or(defaults.timeout, |timeout| timeout.0);
        let margin = worker.margin.map_or(defaults.margin, |margin| margin.0);
        let gives_up = match renew.give_up.unwrap_or(defaults.give_up) {
            GiveUp::StopTime => ttl.saturating_sub(margin),
            GiveUp::After(span) => span.0,
            GiveUp::Deadline | GiveUp::FirstError | GiveUp::Never => return,
        };
        let notices = renew.every.map_or(defaults.renew_every, |every| every.0) + timeout;
        let path = format!("worker.{}.renew", worker.name);
        let (stops, key, value) = match renew {
            Renew { blocking: Some(true), .. } => (gives_up + timeout, "blocking", "false"),
            Renew { anchor: Some(Anchor::Failure), .. } => (notices + gives_up, "anchor", "sent"),
            _ => (gives_up, "give_up", "stop-time"),
        };
        // Consul invalidates a session after twice its TTL.
        let free_after = if matches!(*lock, Lock::Consul(_)) { ttl.times(2) } else { ttl } + lock.delay().0;
        if ttl > Span::ZERO && stops > free_after {
            let text = format!(
                "If {0} cannot renew its lease, it stops {1} after its last renewal. Another worker can take over after {2}, so both work for up to {3}.",
                worker.name,
                length(stops),
                length(free_after),
                length(stops.saturating_sub(free_after)),
            );
            let path = format!("{path}.{key}");
            self.find(Rule::LateStop, &path, text, &[(&path, value)]);
        }
    }

    /// Finds writes after the release of the lock that protects the store.
    fn early_release(&mut self, worker: &Worker) {
        for (key, steps) in [("program", &worker.program), ("shutdown", &worker.shutdown)] {
            let mut released = Vec::new();
            let late = self.write_after_release(steps.as_deref().unwrap_or_default(), &mut released);
            if let Some((store, lock)) = late {
                let path = format!("worker.{}.{key}", worker.name);
                let text = format!(
                    "{} writes to {store} after it has released `{lock}`. Release the lock after the last write.",
                    worker.name
                );
                self.find(Rule::EarlyRelease, &path, text, &[]);
            }
        }
    }

    /// Returns the first store that is written after its lock was released, with the lock.
    fn write_after_release<'s>(
        &self,
        steps: &'s [Step],
        released: &mut Vec<&'s str>,
    ) -> Option<(&'s str, &'s str)> {
        for step in steps {
            match step {
                Step::Acquire(step) => released.retain(|lock| *lock != step.acquire),
                Step::Release(step) => released.push(&step.release),
                _ => {}
            }
            let protected_by = |store: &str| {
                let store = self.scenario.store.iter().find(|known| known.name == store)?;
                let lock = self.lock_of(store)?;
                released.iter().find(|released| **released == lock).copied()
            };
            let late = written_store(step).and_then(|store| Some((store, protected_by(store)?)));
            let nested = || self.write_after_release(nested_steps(step).unwrap_or_default(), released);
            if let Some(late) = late.or_else(nested) {
                return Some(late);
            }
        }
        None
    }

    /// Finds a worker with the identity of an earlier one and a lock that both acquire.
    fn same_identity(&mut self, worker: &Worker, earlier: &[Worker]) {
        let Some(identity) = &worker.identity else { return };
        let locks = worker.locks();
        let name_of = |other: &Worker| other.identity.clone().unwrap_or_else(|| other.name.clone());
        let same = |other: &&Worker| {
            name_of(other) == *identity && other.locks().iter().any(|lock| locks.contains(lock))
        };
        if let Some(other) = earlier.iter().find(same) {
            let path = format!("worker.{}.identity", worker.name);
            let text = format!(
                "{0} and {1} have the same identity, `{identity}`. {0} takes the lock of {1} for its own.",
                worker.name, other.name
            );
            self.find(Rule::SameIdentity, &path, text, &[(&path, &format!("{identity}-{}", worker.name))]);
        }
    }

    /// Checks `ttl >= loop_wait + 2 * retry_timeout` (`patroni/config.py`), and that the watchdog can run.
    fn patroni(&mut self, worker: &Worker) {
        let ttl = self.scenario.lock.for_worker(worker).ttl().0;
        let renew = worker.renew.clone().unwrap_or_default();
        let loop_wait = renew.every.map_or(Span::from_secs(10), |every| every.0);
        let Some(GiveUp::After(Dur(stops))) = renew.give_up else { return };
        let retry_timeout = stops.saturating_sub(loop_wait);
        let least = (loop_wait + retry_timeout.times(2)).max(loop_wait + WATCHDOG_MARGIN);
        if ttl < least {
            let text = format!(
                "A ttl of {} is too short for a loop_wait of {} and a retry_timeout of {}, with a watchdog that resets the host {} before the end. It must be at least {}.",
                length(ttl),
                length(loop_wait),
                length(retry_timeout),
                length(WATCHDOG_MARGIN),
                length(least),
            );
            self.find(Rule::PatroniTtl, "lock.ttl", text, &[("lock.ttl", &Dur(least).to_string())]);
        }
    }
}
