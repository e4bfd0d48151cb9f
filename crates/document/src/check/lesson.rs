//! Checks the focus, and the lesson: its instants, its references and its questions.

use super::Checker;
use super::processes::ROLES;
use crate::model::{Ask, At, Expect, Focus, LessonStep, Task};
use format::base::limits::OPTIONS_MAX;
use format::base::{Location, hint};
use format::values::anchor;

impl Checker<'_> {
    pub(super) fn lesson(&mut self) {
        let raw = self.raw;
        self.focus(&Location::root(), raw.focus.as_ref());
        for (index, step) in raw.step.iter().enumerate() {
            let location = Location::root().key("step").item(index, None);
            self.stop(&location.key("at"), &step.at);
            self.references(&location, step);
            self.focus(&location, step.focus.as_ref());
            if let Some(ask) = &step.ask {
                self.ask(&location.key("ask"), ask);
            }
            if let Some(task) = &step.task {
                self.task(&location.key("task"), task);
                if step.ask.is_some() {
                    self.report(location.key("task"), "a step has either a question or a task");
                }
            }
        }
    }

    fn focus(&mut self, parent: &Location, focus: Option<&Focus>) {
        let Some(Focus { from, to, on, follow }) = focus else { return };
        let location = parent.key("focus");
        if let Some((from, to)) = from.zip(*to).filter(|(from, to)| from >= to) {
            self.report(location.key("to"), format!("{to} is not after `from`, {from}"));
        }
        for (key, names) in [("on", on), ("follow", follow)] {
            for (index, name) in names.iter().enumerate() {
                if self.processes.get(name).is_none() {
                    let (message, hint) =
                        (format!("unknown process `{name}`"), hint(name, self.processes.names()));
                    self.report_with_hint(location.key(key).item(index, None), message, hint);
                }
            }
        }
    }

    fn stop(&mut self, location: &Location, at: &At) {
        let horizon = self.raw.duration;
        match at {
            At::Instant(at) if *at > horizon => {
                self.report(
                    location.clone(),
                    format!("{at} is after the end of the simulation at {horizon}"),
                );
            }
            At::Instant(_) => {}
            At::After(after) => {
                self.anchor(location, after);
                if let Ok(pattern) = anchor::parse(&after.after)
                    && ROLES.contains(&pattern.subject)
                {
                    let hint = Some("name a process, or use \"anyone\"".to_owned());
                    let message = format!("a lesson cannot wait for the role \"{}\"", pattern.subject);
                    self.report_with_hint(location.key("after"), message, hint);
                }
            }
        }
    }

    fn references(&mut self, location: &Location, step: &LessonStep) {
        let raw = self.raw;
        if let Some(name) = &step.variant
            && !raw.variant.contains_key(name)
        {
            let hint = hint(name, raw.variant.keys().map(String::as_str));
            self.report_with_hint(location.key("variant"), format!("unknown variant `{name}`"), hint);
        }
        if let Some(id) = &step.fault
            && !raw.fault.iter().any(|fault| fault.id() == id)
        {
            let hint = hint(id, raw.fault.iter().map(|fault| fault.id()));
            self.report_with_hint(location.key("fault"), format!("unknown fault `{id}`"), hint);
        }
    }

    fn ask(&mut self, location: &Location, ask: &Ask) {
        let Ask { question: _, options, answer, explanation: _, expect } = ask;
        match options.len() {
            0 | 1 => self.report(location.key("options"), "expected at least two options"),
            count => self.count(location.key("options"), count, OPTIONS_MAX),
        }
        for (index, option) in options.iter().enumerate() {
            if options.iter().take(index).any(|other| other == option) {
                let location = location.key("options").item(index, None);
                self.report(location, format!("duplicate option {option:?}"));
            }
        }
        if !options.contains(answer) {
            let hint = hint(answer, options.iter().map(String::as_str));
            self.report_with_hint(location.key("answer"), "the answer is not one of the options", hint);
        }
        self.results(location, expect, "that makes the answer correct", "the answer to a question");
    }

    fn task(&mut self, location: &Location, task: &Task) {
        self.results(location, &task.expect, "that completes the task", "a task");
        if task.solution.keys().next().is_none() {
            self.report(location.key("solution"), "expected at least one change");
        }
    }

    /// Checks the expected results of a question or a task.
    fn results(&mut self, location: &Location, expect: &[Expect], purpose: &str, what: &str) {
        if expect.is_empty() {
            self.report(location.key("expect"), format!("expected at least one result {purpose}"));
        }
        for (index, expect) in expect.iter().enumerate() {
            let location = location.key("expect").item(index, None);
            if expect.for_every.is_some() {
                self.report(location.key("for_every"), format!("{what} is about a single run"));
            }
            self.expectation(&location, expect);
        }
    }
}
