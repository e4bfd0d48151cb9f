//! The documents in which the risks are sought.

use std::sync::Arc;

use document::model::{Scenario, Wait, Worker, any_step};
use document::{Document, Dur, LockKey, Path, Problem, Value, WorkerKey};
use kernel::Span;

use super::Configuration;
use super::edits::{remove, set, text};
use crate::kit::sweep::Survey;
use crate::kit::trial::add;
use crate::questions::locks::OwnLock;

/// Number of writes in one period of renewals, or in a job without renewals.
const WRITES: u64 = 8;
const WRITES_MAX: u64 = 200;
/// Attempts during one lease of a worker that would skip its run.
const POLLS: u64 = 200;

/// The surveys that all risks sweep.
#[derive(Debug)]
pub(super) struct Jobs {
    pub(super) all: Vec<Job>,
    /// True if the first job has no survey.
    pub(super) is_invalid: bool,
}

#[derive(Debug)]
pub(super) struct Job {
    pub(super) survey: Arc<Survey>,
    /// False for the user's programs and starts, which no search may change.
    pub(super) is_made_up: bool,
}

impl Jobs {
    /// Takes a few simulations for each job.
    pub(super) fn of(configuration: &Configuration, document: &Document) -> Self {
        let job = |(document, is_made_up): (Document, bool)| {
            Some(Job { survey: Arc::clone(OwnLock::of(&document)?.survey()), is_made_up })
        };
        let all: Vec<_> = configuration.jobs(document).into_iter().map(job).collect();
        Self { is_invalid: all[0].is_none(), all: all.into_iter().flatten().collect() }
    }
}

impl Configuration {
    /// Returns the user's document as it is written, and then those that can show more, each with whether it is made up. A
    /// preset has no job of its own.
    fn jobs(&self, document: &Document) -> Vec<(Document, bool)> {
        let mut all = Vec::new();
        if self.has_any_job || self.stores().is_empty() {
            let steady =
                self.starts_of_rivals().into_iter().filter_map(|start| self.with_steady_writes(start).ok());
            all.extend(steady.filter(|steady| steady.scenario().is_ok()).map(|steady| (steady, true)));
        }
        if !self.has_any_job || all.is_empty() {
            all.insert(0, (document.clone(), false));
        }
        // The check of a queue can come at the instant of the expiry, whatever its phase in the document.
        if self.scenario.lock.queue().is_some_and(|queue| queue.check_every.is_some()) {
            let mut at_once = all[all.len() - 1].clone();
            if at_once.0.set(&Path::lock(LockKey::CHECK_EVERY), "0s").is_ok() {
                all.push(at_once);
            }
        }
        all
    }

    /// Returns the stores to which the holder writes under its lock.
    pub(crate) fn stores(&self) -> Vec<String> {
        let jobs = self.holder.jobs();
        let used = self.scenario.store.iter().filter(|store| jobs.iter().any(|job| job.store == store.name));
        let guarded = used.filter(|store| store.lock.as_ref().is_none_or(|lock| *lock == self.lock_name));
        guarded.map(|store| store.name.clone()).collect()
    }

    /// Returns the store of a job that the sheet makes up: the preset's, or an assumed one.
    pub(crate) fn steady_store(&self) -> String {
        let assumed = if self.without_faults.is_name_taken("data") { "assumed-data" } else { "data" };
        self.stores().pop().unwrap_or_else(|| assumed.to_owned())
    }

    /// Returns a start just after the holder's. Rare polls also get the opposite phase, just before each renewal.
    fn starts_of_rivals(&self) -> Vec<Span> {
        let early = self.round_trip().times(10);
        match self.scenario.wait(&self.candidate) {
            Wait::Poll(every)
                if self.renews() && every.0 >= self.client().every.scaled(1, 2).max(early.times(2)) =>
            {
                vec![early, every.0.saturating_sub(early)]
            }
            _ => vec![early],
        }
    }

    /// Returns the length of a job that the sheet makes up.
    pub(crate) fn steady_job(&self) -> Span {
        if !self.renews() {
            return self.job();
        }
        // The holder still writes when a lease that began with the fault has expired.
        let leases = self.free_after().times(2);
        // No renewal corrects the difference between two wall clocks, so a drift adds up for as long as the scenario lasts.
        let compares_clocks = self.scenario.lock.expiry().clock_margin().is_some();
        if compares_clocks { leases.max(self.scenario.duration.0) } else { leases }
    }

    /// Returns the document in which the users of the lock wait for it, and write steadily. An assumed store checks nothing.
    fn with_steady_writes(&self, rivals_start: Span) -> Result<Document, Problem> {
        let (mut document, lock) = (self.without_faults.clone(), &*self.lock_name);
        if self.stores().is_empty() {
            add(
                &mut document,
                "store",
                &[("name", &self.steady_store()), ("kind", "unfenced"), ("lock", lock)],
            )?;
        }
        for party in self.parties() {
            let is_holder = party.name == self.holder.name;
            self.start(&mut document, party, if is_holder { Span::ZERO } else { rivals_start })?;
        }
        let started: Scenario = document.scenario().map_err(|mut problems| problems.0.remove(0))?;
        for worker in self.users(&started) {
            remove(&mut document, &Path::worker(&worker.name, WorkerKey::EVERY));
            if started.wait(worker) == Wait::Skip {
                let every = self.free_after().scaled(1, POLLS).rounded_up_to(Span::from_millis(1));
                set(&mut document, worker, WorkerKey::WAIT, &step("poll", &text(every)))?;
            }
        }
        let job = self.steady_job();
        let period = if self.renews() { self.client().every } else { job };
        let writes = (WRITES * job.as_micros() / period.as_micros().max(1)).clamp(WRITES, WRITES_MAX);
        let duration = self.write_steadily(&mut document, &started, writes)?;
        document.set("duration", &text(duration.rounded_up_to(Span::from_secs(1))))?;
        self.renew_for_ever(&mut document)?;
        Ok(document)
    }

    /// Returns the workers that acquire the lock.
    pub(super) fn users<'a>(&self, scenario: &'a Scenario) -> impl Iterator<Item = &'a Worker> {
        scenario.worker.iter().filter(|worker| worker.locks().contains(&&*self.lock_name))
    }

    /// Gives the users of the lock a job with this number of writes. Returns about the time that it takes.
    pub(super) fn write_steadily(
        &self,
        document: &mut Document,
        scenario: &Scenario,
        writes: u64,
    ) -> Result<Span, Problem> {
        let (store, lock) = (&*self.steady_store(), &*self.lock_name);
        let work = self.steady_job().scaled(1, writes).rounded_up_to(Span::from_millis(1));
        let steps = self.work_steps(writes, work, Some(store));
        let program = format!(
            "[{}, {}, {steps}, {}]",
            step("acquire", lock),
            step("claim", store),
            step("release", lock)
        );
        self.users(scenario).try_for_each(|worker| set(document, worker, WorkerKey::PROGRAM, &program))?;
        Ok((work + self.round_trip()).times(writes))
    }

    /// Returns steps, as items of a TOML list, that work `times` times. After each piece of `work`, they check the lease if the
    /// holder's program does, and write to the `store`.
    pub(super) fn work_steps(&self, times: u64, work: Span, store: Option<&str>) -> String {
        let check = checks_lease(&self.holder).then(|| step("check", "stop-time"));
        let after: Vec<String> = check.into_iter().chain(store.map(|store| step("write", store))).collect();
        if after.is_empty() {
            return work_step(work.times(times));
        }
        format!("{{ repeat = {times}, steps = [{}, {}] }}", work_step(work), after.join(", "))
    }
}

fn checks_lease(worker: &Worker) -> bool {
    any_step(worker.program.as_deref().unwrap_or_default(), &|step| step.checks_lease())
}

pub(super) fn work_step(time: Span) -> String {
    step("work", &Dur(time).to_string())
}

/// Returns a step as TOML.
pub(super) fn step(verb: &str, name: &str) -> String {
    format!("{{ {verb} = {} }}", Value::String(name.to_owned()))
}
