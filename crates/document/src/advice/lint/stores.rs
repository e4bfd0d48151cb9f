//! Rules about stores, and about the tokens that they check.

use kernel::Span;

use super::{Linter, RemedyKind, Rule, requires_tokens};
use crate::advice::remedies::{can_have_fence, has_no_token};
use crate::model::{Client, FailureAction, FenceSwitch, Step, Store, StoreCheck, Worker, any_step, visit};
use crate::text::length;
use format::base::{LockKey, Owner, Path, StoreKey, WorkerKey};

impl<'a> Linter<'a> {
    pub(super) fn stores(&mut self) {
        let scenario = self.scenario;
        for store in &scenario.store {
            let holders = self.holders(store);
            if let [holder, _, ..] = holders.as_slice() {
                self.unchecked_writes(store, holder);
                if requires_tokens(store) {
                    self.tokens(store, &holders);
                }
                if !store.checks_nothing() {
                    self.rejections(store, &holders);
                }
                self.starts_over(store, &holders);
            }
            self.writes_without_lock(store, !holders.is_empty());
            self.find_risks(&Path::table(Owner::Store, &store.name), store.risks());
            if store.kind().has_key(StoreKey::IDEMPOTENCY) {
                self.idempotency(store);
            }
        }
    }

    fn unchecked_writes(&mut self, store: &Store, holder: &Worker) {
        let (name, worker) = (&store.name, &holder.name);
        let kind = Path::store(name, StoreKey::KIND);
        // Without tokens, only a version can tell the writers apart.
        let lacks_token = has_no_token(self.scenario) && !self.can_count();
        let needs_versions = lacks_token || !can_have_fence(self.scenario, store);
        let fence: &[_] =
            if needs_versions { &[RemedyKind::Versions] } else { &[RemedyKind::Fence, RemedyKind::Counter] };
        match store.properties().check {
            StoreCheck::Nothing if store.has_fence_switch(FenceSwitch::Off) => {
                let Client { ttl, free_after, .. } = Client::of(self.scenario, holder);
                let heartbeats = self.scenario.sweeper.iter().filter_map(|sweeper| sweeper.heartbeat);
                let dead_after = heartbeats.map(|heartbeat| heartbeat.dead_after.0).min();
                let event = match &self.scenario.lock {
                    lock if lock.is_none() => {
                        "Without a lock service, several workers write at the same time.".to_owned()
                    }
                    _ if let Some(dead_after) = dead_after.filter(|after| *after < free_after) => format!(
                        "If {worker} is paused, a sweeper can delete its lock {} after its last heartbeat, and {worker}'s next write is accepted as well.",
                        length(dead_after)
                    ),
                    lock if lock.never_expires() => format!(
                        "If the lock is unlocked by force while {worker} is alive, another worker takes over, and {worker}'s next write is accepted as well."
                    ),
                    _ if free_after > ttl => format!(
                        "If {worker} is paused, another worker takes over {} after {worker}'s last renewal, and {worker}'s next write is accepted as well.",
                        length(free_after)
                    ),
                    _ if ttl > Span::ZERO => format!(
                        "If {worker} is paused for longer than its lease ({}), another worker takes over, and {worker}'s next write is accepted as well.",
                        length(ttl)
                    ),
                    _ => format!(
                        "If {worker} loses its connection to the lock service, another worker takes over, and {worker}'s next write is accepted as well."
                    ),
                };
                let text = format!("{name} accepts every write. {event}");
                self.find(Rule::UncheckedWrites, &kind, text, fence);
            }
            StoreCheck::Grant if !self.scenario.lock.is_database() => {
                let text = format!(
                    "{name} asks the lock service if {worker} holds the lock, and writes afterwards. If {worker} loses the lock in between, the write is accepted."
                );
                self.find(Rule::CheckThenWrite, &kind, text, fence);
            }
            _ => {}
        }
    }

    /// Returns true if a counter can be added to the lock as its token.
    fn can_count(&self) -> bool {
        self.remedy(RemedyKind::Counter, None, None).is_some()
    }

    /// Checks that tokens are issued, sent and obeyed.
    fn tokens(&mut self, store: &Store, holders: &[&Worker]) {
        let name = &store.name;
        if has_no_token(self.scenario) {
            let lock = &self.scenario.lock;
            let library = self
                .scenario
                .worker
                .iter()
                .find(|worker| worker.lacks_token())
                .and_then(|worker| worker.client);
            let why = match library {
                Some(library) => format!("`{}` gives the work none", library.name()),
                None if lock.is_none() => "there is no lock service".to_owned(),
                None => format!("{} issues none", lock.kind().name),
            };
            let remedy = match lock {
                _ if self.can_count() => RemedyKind::Counter,
                _ if lock.is_queue() || library.is_some() => RemedyKind::Versions,
                _ => RemedyKind::Etcd,
            };
            let text = format!("{name} requires tokens and rejects every write, because {why}.");
            self.find(Rule::NoToken, &Path::lock(LockKey::KIND), text, &[remedy]);
        }
        for worker in holders {
            let worker_name = &worker.name;
            if worker.send_token == Some(false) && !worker.lacks_token() {
                let path = Path::worker(worker_name, WorkerKey::SEND_TOKEN);
                let text = format!("{name} rejects every write of {worker_name}, which sends no token.");
                self.find(Rule::TokenNotSent, &path, text, &[RemedyKind::SendToken]);
            }
            if reads_before_claim(worker, name) {
                let path = Path::worker(worker_name, WorkerKey::PROGRAM);
                let text = format!(
                    "{worker_name} reads {name} before it raises the fence. The previous holder can still write after the read. Use `claim` instead of `read`."
                );
                self.find(Rule::ReadBeforeClaim, &path, text, &[RemedyKind::ClaimFirst]);
            }
        }
    }

    fn rejections(&mut self, store: &Store, holders: &[&Worker]) {
        let ignore = |worker: &&&Worker| worker.on_rejected_write == Some(FailureAction::Ignore);
        for worker in holders.iter().filter(ignore) {
            let path = Path::worker(&worker.name, WorkerKey::ON_REJECTED_WRITE);
            let text = format!(
                "{0} continues after {1} has rejected its write, although another worker can hold the lock.",
                worker.name, store.name
            );
            self.find(Rule::RejectionIgnored, &path, text, &[RemedyKind::StopOnRejection]);
        }
    }

    /// Finds workers that write without the lock that others acquire.
    fn writes_without_lock(&mut self, store: &'a Store, has_holders: bool) {
        let Some(lock) = self.lock_of(store).filter(|_| has_holders) else { return };
        let others: Vec<&Worker> =
            self.writers(store).filter(|worker| !worker.locks().contains(&lock)).collect();
        for worker in others {
            let text = format!(
                "{0} writes to {1} without the lock `{lock}`, which other workers acquire for it.",
                worker.name, store.name
            );
            self.find(
                Rule::WritesWithoutLock,
                &Path::worker(&worker.name, WorkerKey::PROGRAM),
                text,
                &[RemedyKind::AcquireFirst],
            );
        }
    }

    /// Finds a worker that does not learn from the store how many items are done.
    fn starts_over(&mut self, store: &Store, holders: &[&Worker]) {
        let name = &store.name;
        let starts_over = |worker: &&&Worker| {
            let program = worker.program.as_deref().unwrap_or_default();
            let writes = |steps| any_step(steps, &|step| step.written_store() == Some(name));
            let learns = any_step(program, &|step| step.read_store() == Some(name));
            program.iter().filter_map(Step::nested).any(writes) && !learns
        };
        if let Some(worker) = holders.iter().find(starts_over).filter(|_| holders.len() > 1) {
            let text = format!(
                "{0} writes to {name} without reading or claiming it first. After a takeover, {0} starts with item 1 and repeats what others have done.",
                worker.name
            );
            self.find(
                Rule::StartsOver,
                &Path::worker(&worker.name, WorkerKey::PROGRAM),
                text,
                &[RemedyKind::ReadProgress],
            );
        }
    }

    fn idempotency(&mut self, store: &Store) {
        let (name, path) = (&store.name, Path::store(&store.name, StoreKey::IDEMPOTENCY));
        let Some(keys) = store.durations().idempotency else {
            let text = format!(
                "{name} executes every request, so a repeated request and a request of an old holder take effect twice."
            );
            return self.find(Rule::NoIdempotencyKey, &path, text, &[RemedyKind::IdempotencyKeys]);
        };
        let in_progress = keys.in_progress();
        let delay = store.durations().response_delay.map_or(Span::ZERO, |delay| delay.0);
        if delay >= in_progress {
            let path = Path::store(name, StoreKey::IDEMPOTENCY_IN_PROGRESS_TIMEOUT);
            let text = format!(
                "A call takes {}, but counts as in progress for {}. {name} executes a retry after that again.",
                length(delay),
                length(in_progress)
            );
            self.find_with(
                Rule::NoIdempotencyKey,
                &path,
                text,
                &[RemedyKind::LongerInProgress],
                Some(delay.times(2)),
            );
        }
    }
}

/// Reports if the first access of a worker to a store is a read that does not raise the fence.
fn reads_before_claim(worker: &Worker, store: &str) -> bool {
    let mut first = None;
    visit(worker.program.as_deref().unwrap_or_default(), &mut |step| {
        if step.read_at_once() == Some(store) {
            first.get_or_insert(step.plain_read().is_some());
        }
    });
    first == Some(true)
}
