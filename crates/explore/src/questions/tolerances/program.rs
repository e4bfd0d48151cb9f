//! The program of a worker that writes steadily, in the way in which the holder of a document writes.

use document::model::{Effects, RowChange, Scenario, Step, Worker};
use document::{Document, Dur, Value};
use kernel::Span;

/// The stores under a lock, and the steps with which the holder uses them.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Writes {
    pub(crate) stores: Vec<String>,
    /// True if the holder writes to no store, so that one was added.
    pub(crate) is_assumed: bool,
    /// Steps after the lock is acquired, as TOML.
    once: Vec<String>,
    /// Steps after each piece of work.
    repeated: Vec<String>,
}

const CHECK: &str = "{ check = \"stop-time\" }";

impl Writes {
    pub(super) fn of(document: &Document, scenario: &Scenario, holder: &Worker, lock: &str) -> Self {
        let jobs = holder.jobs();
        let is_used = |name: &str| jobs.iter().any(|job| job.store == name);
        let used = scenario.store.iter().filter(|store| is_used(&store.name));
        let stores = used.filter(|store| store.lock.as_deref().is_none_or(|of| of == lock));
        let mut writes = Self { stores: stores.map(|store| store.name.clone()).collect(), ..Self::default() };
        writes.add(holder.program.as_deref().unwrap_or_default(), false);
        if writes.stores.is_empty() {
            let name = if document.is_name_taken("data") { "assumed-data" } else { "data" };
            writes.stores.push(name.to_owned());
            writes.once.push(step("claim", name));
            writes.is_assumed = true;
        }
        let is_job = holder.renew.as_ref().is_some_and(|renew| renew.automatic == Some(false));
        for name in writes.stores.clone() {
            // The next job continues where the first one has ended, instead of repeating it.
            if is_job && !writes.once.contains(&step("claim", &name)) {
                add_once(&mut writes.once, step("read", &name));
            }
            add_once(&mut writes.repeated, step("write", &name));
        }
        writes
    }

    /// Returns the same program without its stores.
    pub(super) fn checks(&self) -> Self {
        let repeated = self.repeated.iter().filter(|step| *step == CHECK).cloned().collect();
        Self { repeated, ..Self::default() }
    }

    /// Returns the steps, as items of a TOML list, that write `times` times, each after `work`.
    pub(super) fn steps(&self, times: u64, work: Span) -> String {
        let once: String = self.once.iter().flat_map(|step| [step, ", "]).collect();
        let work = |times| step("work", &Dur(work.times(times)).to_string());
        match &self.repeated.join(", ")[..] {
            "" => work(times),
            steps => format!("{once}{{ repeat = {times}, steps = [{}, {steps}] }}", work(1)),
        }
    }

    fn add(&mut self, steps: &[Step], is_in_loop: bool) {
        // A loop that acquires the lock is a series of jobs.
        let is_in_loop = is_in_loop && !steps.iter().any(|step| step.acquired_lock().is_some());
        for next in steps {
            if next.checks_lease() {
                add_once(&mut self.repeated, CHECK.to_owned());
            }
            if let Some(steps) = next.nested() {
                self.add(steps, true);
            }
            let (verb, store) = match next.effects() {
                Effects { writes: Some((store, RowChange::Claim)), .. } => ("claim", store),
                Effects { writes: Some((store, RowChange::Item { .. })), .. } => ("write", store),
                Effects { reads: Some(store), .. } => ("read", store),
                _ => continue,
            };
            if self.stores.iter().any(|known| known == store) {
                let list = if is_in_loop || verb == "write" { &mut self.repeated } else { &mut self.once };
                add_once(list, step(verb, store));
            }
        }
    }
}

fn add_once(steps: &mut Vec<String>, step: String) {
    if !steps.contains(&step) {
        steps.push(step);
    }
}

/// Returns a step as TOML.
pub(super) fn step(verb: &str, name: &str) -> String {
    format!("{{ {verb} = {} }}", Value::String(name.to_owned()))
}
