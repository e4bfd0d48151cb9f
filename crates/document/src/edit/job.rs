//! The duration of a worker's job: the time for which its steps work under one grant.

use kernel::Span;

use crate::document::Document;
use crate::model::{Scenario, Step, longest_hold};
use format::base::{Path, Problem, WorkerKey};
use format::read::read_constant;
use format::syntax::value::Value;
use format::values::duration::Dur;

impl Document {
    /// Returns the duration of a worker's job; `None` if it inherits its program, or does no work under a lock.
    pub fn job(&self, scenario: &Scenario, worker: &str) -> Option<Span> {
        self.at(&Path::worker(worker, WorkerKey::PROGRAM))?;
        let program = scenario.worker.iter().find(|other| other.name == worker)?.program.as_deref()?;
        Some(longest_hold(program)).filter(|job| *job > Span::ZERO)
    }

    /// Changes the work in all steps of a worker by the same factor, so that its job takes this long.
    pub fn set_job(&mut self, worker: &str, job: Span) -> Result<(), Problem> {
        let path = Path::worker(worker, WorkerKey::PROGRAM);
        let now = self.scenario().ok().and_then(|scenario| self.job(&scenario, worker));
        let (Some(now), Some(program)) = (now, self.at(&path)) else {
            return Err(Problem::of_path(&path, "the worker has no work of its own under a lock", None));
        };
        if job == Span::ZERO {
            return Err(Problem::of_path(&path, "a job must take some time", None));
        }
        self.set_value(&path, scaled(program, job, now))
    }
}

/// Returns steps whose work takes `to / from` of its time.
fn scaled(steps: &Value, to: Span, from: Span) -> Value {
    let Some(steps) = steps.as_array() else { return steps.clone() };
    let step = |step: &Value| {
        let Some(mut table) = step.as_table().cloned() else { return step.clone() };
        let typed: Step = read_constant(step);
        if typed.work().is_some()
            && let Some(Ok(Dur(work))) = table.get(typed.key()).and_then(Value::as_str).map(str::parse)
        {
            let work = work.scaled(to.as_micros(), from.as_micros()).max(Span::from_micros(1));
            table.insert(typed.key(), Value::String(Dur(work).to_string()));
        }
        if let Some(nested) = step.get("steps") {
            table.insert("steps", scaled(nested, to, from));
        }
        Value::Table(table)
    };
    Value::Array(steps.iter().map(step).collect())
}
