//! Checks that programs end and refer to existing stores and locks.

use super::Checker;
use super::names::lock_name_error;
use crate::model::{Entry, EntryValue, Step, StepCheck, any_step, visit};
use format::base::Location;
use format::base::limits::{LOCKS_PER_WORKER_MAX, NESTING_MAX, STEPS_MAX};
use format::check::Check;
use format::values::anchor::ProcessKind;

impl Checker<'_> {
    pub(super) fn programs(&mut self) {
        // The worker that defines a program reports its problems, not those that inherit it.
        let raw = self.raw;
        for (index, (worker, resolved)) in raw.worker.iter().zip(&self.resolved.worker).enumerate() {
            if let Some(shutdown) = worker.shutdown.as_deref() {
                let location = Location::root().key("worker").item(index, Some(&worker.name)).key("shutdown");
                self.shutdown(&location, shutdown, &resolved.locks());
            }
            let Some(program) = worker.program.as_deref() else { continue };
            let location = Location::root().key("worker").item(index, Some(&worker.name)).key("program");
            let locks = worker.locks();
            let mut count = 0;
            visit(program, &mut |_| count += 1);
            if count > STEPS_MAX {
                self.report(
                    location.clone(),
                    format!("{count} steps are too many: the maximum is {STEPS_MAX}"),
                );
            }
            if locks.len() > LOCKS_PER_WORKER_MAX {
                let message =
                    format!("{} locks are too many: the maximum is {LOCKS_PER_WORKER_MAX}", locks.len());
                self.report(location.clone(), message);
            }
            self.steps(&location, program, &locks, 0);
        }
    }

    fn shutdown(&mut self, location: &Location, steps: &[Step], locks: &[&str]) {
        if steps.is_empty() {
            return; // The worker stops at once.
        }
        if any_step(steps, &|step| step.acquired_lock().is_some()) {
            self.report(location.clone(), "a worker that shuts down cannot acquire a lock");
        }
        self.steps(location, steps, locks, 0);
    }

    fn steps(&mut self, location: &Location, steps: &[Step], locks: &[&str], depth: usize) {
        if steps.is_empty() {
            self.report(location.clone(), "expected at least one step");
        }
        if depth > NESTING_MAX {
            return self
                .report(location.clone(), format!("loops are nested more than {NESTING_MAX} levels deep"));
        }
        for (index, step) in steps.iter().enumerate() {
            let location = location.item(index, None);
            self.step(&location, step, locks);
            if let Some(nested_steps) = step.nested() {
                self.steps(&location.key("steps"), nested_steps, locks, depth + 1);
            }
        }
    }

    fn step(&mut self, location: &Location, step: &Step, locks: &[&str]) {
        for Entry { key, value, .. } in step.entries() {
            if let EntryValue::Store(name) = value {
                self.expect_process(location.key(key), name, ProcessKind::Store);
            }
        }
        if let Some(why) = step.acquired_lock().and_then(lock_name_error) {
            self.report(location.key(step.key()), why);
        }
        step.check(&mut StepCheck {
            keys: Check::new(location, &mut self.findings),
            scenario: self.raw,
            locks,
        });
    }
}
