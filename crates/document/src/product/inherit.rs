//! Resolves inherited settings of workers, and defaults that depend on other values.

use crate::model::{Renew, Restart, Scenario, Worker};
use crate::product::defaults;
use format::base::{Finding, Location, WorkerKey, hint};

/// Fills in the settings that workers inherit, the default names of a journal's nodes, and the host of a store in the
/// lock's database.
pub(crate) fn resolve(stated: Scenario) -> Result<Scenario, Vec<Finding>> {
    let mut findings = Vec::new();
    let mut workers = Vec::new();
    for index in 0..stated.worker.len() {
        match resolved(&stated.worker, index) {
            Ok(worker) => workers.push(worker),
            Err(finding) => findings.push(finding),
        }
    }
    if !findings.is_empty() {
        return Err(findings);
    }
    let mut scenario = Scenario { worker: Vec::new(), ..stated };
    for mut worker in workers {
        if let Some(preset) = worker.client {
            defaults::fill(&mut worker, preset, &scenario.lock);
        }
        scenario.worker.push(worker);
    }
    for store in &mut scenario.store {
        store.settings.resolve(&store.name);
        if store.is_in_database_of(&scenario.lock)
            && scenario.lock.replicas().is_none()
            && store.host.is_none()
        {
            store.host = scenario.lock.nodes().first().cloned();
        }
    }
    Ok(scenario)
}

/// Returns a worker with the keys of those that it extends.
fn resolved(workers: &[Worker], index: usize) -> Result<Worker, Finding> {
    let mut worker = workers[index].clone();
    let location = Location::root().key("worker").item(index, Some(&worker.name)).key("extends");
    let mut seen = vec![worker.name.clone()];
    let mut next = worker.extends.clone();
    while let Some(name) = next.take() {
        let Some(place) = workers.iter().position(|other| other.name == name) else {
            let names = workers
                .iter()
                .map(|other| other.name.as_str())
                .filter(|other| !seen.iter().any(|s| s == other));
            return Err(location.finding(format!("unknown worker `{name}`")).hint(hint(&name, names)));
        };
        if seen.contains(&name) {
            let way = seen.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(" -> ");
            return Err(location.finding(format!("circular inheritance: {way} -> `{name}`")));
        }
        fill(&mut worker, &workers[place]);
        next = workers[place].extends.clone();
        seen.push(name);
    }
    Ok(worker)
}

/// Keys that a worker does not inherit.
pub(crate) const OWN_KEYS: [WorkerKey; 6] = [
    WorkerKey::NAME,
    WorkerKey::EXTENDS,
    WorkerKey::HOST,
    WorkerKey::SIDECAR,
    WorkerKey::IDENTITY,
    WorkerKey::ADDRESS,
];

/// Copies the settings that `worker` lacks from `model`, except for [`OWN_KEYS`].
pub(crate) fn fill(worker: &mut Worker, model: &Worker) {
    let Worker {
        name: _,
        extends: _,
        host: _,
        sidecar: _,
        identity: _,
        address: _,
        renew,
        shutdown,
        program,
        ..
    } = model;
    /// Copies the keys that are missing.
    macro_rules! fill {
        ($($key:ident),*) => {$( worker.$key = worker.$key.or(model.$key); )*};
    }
    fill!(start, client, ttl, margin, wait, send_token, store_timeout, on_store_timeout);
    fill!(on_rejected_write, on_lock_loss, on_lost_claim, release_on_terminate, release_checks_owner);
    fill!(every, hold_at_least, watchdog, stop_delay, work_outlives_client);
    if let Some(restart) = model.restart {
        worker.restart = Some(worker.restart.unwrap_or_default().or(restart));
    }
    worker.renew = match (worker.renew.take(), renew) {
        (Some(own), Some(model)) => Some(own.or(model)),
        (own, model) => own.or_else(|| model.clone()),
    };
    if worker.shutdown.is_none() {
        worker.shutdown.clone_from(shutdown);
    }
    if worker.program.is_none() {
        worker.program.clone_from(program);
    }
}

impl Renew {
    /// Returns these settings, with the missing ones from `others`.
    pub(crate) fn or(self, others: &Self) -> Self {
        Self {
            every: self.every.or(others.every),
            first: self.first.or(others.first),
            backoff: self.backoff.or(others.backoff),
            timeout: self.timeout.or(others.timeout),
            retry: self.retry.or(others.retry),
            retry_percent: self.retry_percent.or(others.retry_percent),
            anchor: self.anchor.or(others.anchor),
            clock: self.clock.or(others.clock),
            give_up: self.give_up.or(others.give_up),
            automatic: self.automatic.or(others.automatic),
            schedule: self.schedule.or(others.schedule),
            blocking: self.blocking.or(others.blocking),
            max_failures: self.max_failures.or(others.max_failures),
            check_every: self.check_every.or(others.check_every),
            on_loss: self.on_loss.or(others.on_loss),
            exposes_stop_time: self.exposes_stop_time.or(others.exposes_stop_time),
            release_on_give_up: self.release_on_give_up.or(others.release_on_give_up),
            reuse_lease: self.reuse_lease.or(others.reuse_lease),
            retransmit: self.retransmit.or(others.retransmit),
            max_duration: self.max_duration.or(others.max_duration),
            end_at_max_duration: self.end_at_max_duration.or(others.end_at_max_duration),
            attempts: self.attempts.or(others.attempts),
            reconnects: self.reconnects.or(others.reconnects),
            checks_owner: self.checks_owner.or(others.checks_owner),
            during_shutdown: self.during_shutdown.or(others.during_shutdown),
            on_disconnect: self.on_disconnect.or(others.on_disconnect),
        }
    }
}

impl Restart {
    /// Returns these settings, with the missing ones from `others`.
    pub(crate) fn or(self, others: Self) -> Self {
        Self {
            delay: self.delay.or(others.delay),
            backoff: self.backoff.or(others.backoff),
            max_backoff: self.max_backoff.or(others.max_backoff),
            new_identity: self.new_identity.or(others.new_identity),
        }
    }
}
