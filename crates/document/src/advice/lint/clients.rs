//! Rules about the behavior of client libraries.

use kernel::Span;

use super::{Linter, RemedyKind, Rule};
use crate::model::{Client, GiveUp, LockUse, PatroniTimeouts, Step, Worker};
use crate::product::SecondAcquire;
use crate::text::{length, rounded_length};
use format::base::{LockKey, Owner, Path, WorkerKey};
use format::values::duration::Dur;

impl Linter<'_> {
    pub(super) fn clients(&mut self) {
        let scenario = self.scenario;
        for (index, worker) in scenario.worker.iter().enumerate() {
            let client = Client::of(scenario, worker);
            if client.ttl > Span::ZERO && !worker.locks().is_empty() {
                self.late_stop(&client);
                self.unrenewed_lease(&client);
            }
            if !worker.locks().is_empty() {
                self.risks_of(&client);
            }
            self.early_release(worker);
            self.same_identity(worker, &scenario.worker[..index]);
        }
        let mut clients = scenario.worker.iter().map(|worker| Client::of(scenario, worker));
        if let Some((retry_timeout, client)) =
            clients.find_map(|client| Some((client.retry_timeout()?, client)))
        {
            self.patroni(&client, retry_timeout);
        }
        self.outdated_preset();
    }

    /// Finds the first worker with the preset of an older version, unless it chooses the behavior itself.
    fn outdated_preset(&mut self) {
        let first = self.scenario.worker.iter().find_map(|worker| {
            let outdated = worker.client?.product().outdated.as_ref()?;
            let path = Path::worker(&worker.name, WorkerKey::CLIENT);
            (!self.document.states(worker, outdated.unless)).then_some((path, outdated.text))
        });
        if let Some((path, text)) = first {
            self.find(Rule::OlderVersion, &path, text.to_owned(), &[]);
        }
    }

    /// Finds the risky settings of a worker. Those that ignore a loss depend on its stores, and are left to `timing`.
    fn risks_of(&mut self, client: &Client<'_>) {
        let table = Path::table(Owner::Worker, &client.worker.name);
        let mut risks = self.scenario.worker_risks(client.worker);
        // The product leaves its users no choice about these.
        let is_given = |kind| client.named_remedy(kind).is_some_and(|named| named.is_impossible);
        risks.retain(|risk| match risk.warning {
            _ if risk.remedy.as_ref().is_some_and(|(kind, _)| is_given(*kind)) => false,
            Some((Rule::LossIgnored, _)) => false,
            _ => client.ttl > Span::ZERO || !table.join(risk.key).is_within(WorkerKey::RENEW),
        });
        self.find_risks(&table, risks);
    }

    /// Finds workers that can work on after another one has taken over, because they notice too late that
    /// they cannot renew.
    fn late_stop(&mut self, client: &Client<'_>) {
        let &Client { worker, free_after, .. } = client;
        let (Some(gives_up), Some(stops)) = (client.gives_up_after(), client.stops_after()) else { return };
        let only_checks_late = stops <= free_after + client.check_delay();
        // No library has a setting for the interval of its checks.
        if stops <= free_after || (only_checks_late && client.preset().is_some()) {
            return;
        }
        let shutdown = client.shutdown_after_loss();
        let is_slow = worker.stop_delay.is_some_and(|delay| delay.0 > Span::ZERO);
        let (key, remedy) = if only_checks_late {
            (WorkerKey::RENEW_CHECK_EVERY, RemedyKind::CheckSooner)
        } else if gives_up + client.release_wait() <= free_after {
            (if is_slow { WorkerKey::STOP_DELAY } else { WorkerKey::ON_LOCK_LOSS }, RemedyKind::StopAtOnce)
        } else if gives_up <= free_after {
            (WorkerKey::RENEW_RELEASE_ON_GIVE_UP, RemedyKind::StopAtOnce)
        } else if client.give_up == GiveUp::After(Dur(gives_up)) {
            (WorkerKey::RENEW_GIVE_UP, RemedyKind::StopOnLoss)
        } else if client.renew.blocking == Some(true) {
            (WorkerKey::RENEW_BLOCKING, RemedyKind::NonBlocking)
        } else {
            (WorkerKey::RENEW_ANCHOR, RemedyKind::CountFromRequest)
        };
        let including = match shutdown > Span::ZERO {
            true if is_slow => format!(", including {} after its signal to stop", length(shutdown)),
            true => format!(", including {} of shutdown steps", length(shutdown)),
            false => String::new(),
        };
        let text = format!(
            "If {0} cannot renew its lease, it stops {1} after its last renewal{including}. Another worker can take over after {2}, so both work for up to {3}.",
            worker.name,
            length(stops),
            length(free_after),
            length(stops.saturating_sub(free_after)),
        );
        let interval = only_checks_late.then(|| (free_after + client.check_delay()).saturating_sub(stops));
        self.find_with(Rule::LateStop, &Path::worker(&worker.name, key), text, &[remedy], interval);
    }

    /// Returns the remedy for work that outlasts its lease: renewals, if the product can make them.
    pub(super) fn lasting_lease(&self, client: &Client<'_>) -> RemedyKind {
        let renew = self.remedy(RemedyKind::Renew, None, Some(&client.worker.name));
        renew.map_or(RemedyKind::LongerLease, |remedy| remedy.kind)
    }

    /// Finds work that takes longer than a lease that nobody renews.
    fn unrenewed_lease(&mut self, client: &Client<'_>) {
        if client.outlasts_lease() {
            let (name, work) = (&client.worker.name, rounded_length(client.work_under_lock()));
            let remedy = self.lasting_lease(client);
            let advice =
                if remedy == RemedyKind::Renew { "Renew the lease, or make it" } else { "Make the lease" };
            let text = format!(
                "{name} works for {work} under a lease of {} that nobody renews. {advice} longer than the work.",
                rounded_length(client.ttl)
            );
            let path = Path::worker(name, WorkerKey::RENEW_AUTOMATIC);
            self.find(Rule::WorkOutlastsLease, &path, text, &[remedy]);
        } else if let Some(most) = client.outlasted_renewals() {
            let (name, work) = (&client.worker.name, rounded_length(client.work_under_lock()));
            let text =
                format!("{name} works for {work}, but renews its lease for only {}.", rounded_length(most));
            let path = Path::worker(name, WorkerKey::RENEW_MAX_DURATION);
            self.find(Rule::WorkOutlastsLease, &path, text, &[RemedyKind::RenewLonger]);
        }
    }

    /// Finds writes after the release of the lock that protects the store.
    fn early_release(&mut self, worker: &Worker) {
        let are_counted = Client::of(self.scenario, worker).second_acquire() == SecondAcquire::Counts;
        for (key, steps) in [(WorkerKey::PROGRAM, &worker.program), (WorkerKey::SHUTDOWN, &worker.shutdown)] {
            let mut locks = Acquisitions { are_counted, ..Acquisitions::default() };
            let late = self.write_after_release(steps.as_deref().unwrap_or_default(), &mut locks);
            if let Some((store, lock)) = late {
                let path = Path::worker(&worker.name, key);
                let name = &worker.name;
                let text = match self.scenario.lock.queue() {
                    Some(_) => format!(
                        "{name} acknowledges `{lock}` before it writes to {store}, so a crash in between loses the work. If it must not be lost, acknowledge after the last write."
                    ),
                    None => format!(
                        "{name} writes to {store} after it has released `{lock}`. Release the lock after the last write."
                    ),
                };
                self.find(Rule::EarlyRelease, &path, text, &[RemedyKind::ReleaseLast]);
            }
        }
    }

    /// Returns the first store that is written after its lock was released, with the lock.
    fn write_after_release<'s>(
        &self,
        steps: &'s [Step],
        locks: &mut Acquisitions<'s>,
    ) -> Option<(&'s str, &'s str)> {
        for step in steps {
            match step.effects().lock {
                Some(LockUse::Acquires(lock)) => locks.acquire(lock),
                Some(LockUse::Releases(lock)) => locks.release(lock),
                Some(LockUse::ChecksLease | LockUse::PutsKey(_)) | None => {}
            }
            let protected_by = |store: &str| {
                let store = self.scenario.store.iter().find(|known| known.name == store)?;
                let lock = self.lock_of(store)?;
                locks.released.iter().find(|released| **released == lock).copied()
            };
            let late = step.written_store().and_then(|store| Some((store, protected_by(store)?)));
            let nested = || self.write_after_release(step.nested().unwrap_or_default(), locks);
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
            let path = Path::worker(&worker.name, WorkerKey::IDENTITY);
            let text = format!(
                "{0} and {1} have the same identity, `{identity}`. {0} takes the lock of {1} for its own.",
                worker.name, other.name
            );
            self.find(Rule::SameIdentity, &path, text, &[RemedyKind::OwnIdentity]);
        }
    }

    /// Checks `ttl >= loop_wait + 2 * retry_timeout` and the minimum (`patroni/config.py`), and that the watchdog can run.
    fn patroni(&mut self, client: &Client<'_>, retry_timeout: Span) {
        let (ttl, least, loop_wait) = (client.requested, client.ttl_min(), client.every);
        if ttl < least {
            let text = format!(
                "A ttl of {} is too short for a loop_wait of {} and a retry_timeout of {}, with a watchdog that resets the host {} before the end. It must be at least {}. Otherwise Patroni changes the settings: ttl is at least {}, and the other two are shortened to fit.",
                length(ttl),
                length(loop_wait),
                length(retry_timeout),
                length(PatroniTimeouts::WATCHDOG_MARGIN),
                length(least),
                length(PatroniTimeouts::LEAST.ttl),
            );
            let path = Path::lock(LockKey::TTL);
            self.find_with(Rule::PatroniTtl, &path, text, &[RemedyKind::LongerLease], Some(least));
        }
    }
}

/// The locks that a program has acquired and released so far.
#[derive(Default)]
struct Acquisitions<'s> {
    /// True if each acquisition of a lock needs its own release.
    are_counted: bool,
    held: Vec<&'s str>,
    released: Vec<&'s str>,
}

impl<'s> Acquisitions<'s> {
    fn acquire(&mut self, lock: &'s str) {
        self.released.retain(|released| *released != lock);
        self.held.push(lock);
    }

    fn release(&mut self, lock: &'s str) {
        if let Some(place) = self.held.iter().position(|held| *held == lock) {
            self.held.remove(place);
        }
        if !(self.are_counted && self.held.contains(&lock)) {
            self.released.push(lock);
        }
    }
}
