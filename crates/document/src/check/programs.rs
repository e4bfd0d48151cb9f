//! Checks that programs end and refer to existing stores and locks.

use super::Checker;
use super::names::lock_name_error;
use crate::model::{Feature, Step, nested_steps, visit};
use format::base::limits::{
    EFFECTS_MAX, LOCKS_PER_WORKER_MAX, NAME_CHARS_MAX, NESTING_MAX, REPEAT_MAX, STEPS_MAX,
};
use format::base::{Location, hint};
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
        let mut acquires = false;
        visit(steps, &mut |step| acquires |= matches!(step, Step::Acquire(_)));
        if acquires {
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
            if let Some(nested_steps) = nested_steps(step) {
                self.steps(&location.key("steps"), nested_steps, locks, depth + 1);
            }
        }
    }

    fn step(&mut self, location: &Location, step: &Step, locks: &[&str]) {
        match step {
            Step::Acquire(step) => {
                if let Some(why) = lock_name_error(&step.acquire) {
                    self.report(location.key("acquire"), why);
                }
            }
            Step::Release(step) => {
                if !locks.contains(&step.release.as_str()) {
                    let hint = hint(&step.release, locks.iter().copied());
                    self.report_with_hint(
                        location.key("release"),
                        format!("the program does not acquire the lock `{}`", step.release),
                        hint,
                    );
                }
            }
            Step::Claim(step) => {
                self.expect_process(location.key("claim"), &step.claim, ProcessKind::Store);
                let mut stores = self.raw.store.iter();
                if stores.any(|store| store.name == step.claim && store.is_claimed_without_token()) {
                    return;
                }
                self.needs_lock(location.key("claim"), "raises the fence to the token of", locks);
            }
            Step::Read(step) => self.expect_process(location.key("read"), &step.read, ProcessKind::Store),
            Step::Take(step) => {
                self.expect_process(location.key("take"), &step.take, ProcessKind::Store);
                self.interval(location.key("every"), Some(step.every));
            }
            Step::Work(_) | Step::Until(_) => {}
            Step::Check(_) => self.needs_lock(location.key("check"), "checks the stop time of", locks),
            Step::Write(step) => {
                self.expect_process(location.key("write"), &step.write, ProcessKind::Store);
                if step.effects > EFFECTS_MAX {
                    self.report(
                        location.key("effects"),
                        format!("{} effects are too many: the maximum is {EFFECTS_MAX}", step.effects),
                    );
                }
            }
            Step::Finish(step) => {
                self.expect_process(location.key("finish"), &step.finish, ProcessKind::Store)
            }
            Step::Put(step) => {
                let length = step.put.chars().count();
                if length == 0 || length > NAME_CHARS_MAX {
                    self.report(
                        location.key("put"),
                        format!("the key must have 1 to {NAME_CHARS_MAX} characters"),
                    );
                }
                if !self.raw.lock.has(Feature::PlainKeys) {
                    let kind = self.raw.lock.kind().name;
                    let hint = "remove this step, or set `lock.kind = \"etcd\"`".to_owned();
                    let message = format!("plain keys are supported for etcd only, not for {kind}");
                    self.report_with_hint(location.key("put"), message, Some(hint));
                }
            }
            Step::Repeat(step) => self.times(location.key("repeat"), step.repeat),
            Step::Items(step) => {
                self.times(location.key("items"), step.items);
                if step.stores().is_empty() {
                    self.report(
                        location.key("steps"),
                        "none of these steps writes an item, so the loop would never end",
                    );
                }
            }
        }
    }

    fn times(&mut self, location: Location, times: u32) {
        if times == 0 || times > REPEAT_MAX {
            self.report(location, format!("{times} is out of range: expected 1 to {REPEAT_MAX}"));
        }
    }

    fn needs_lock(&mut self, location: Location, what: &str, locks: &[&str]) {
        if locks.is_empty() {
            self.report(location, format!("this step {what} a lock, but the program acquires none"));
        }
    }
}
