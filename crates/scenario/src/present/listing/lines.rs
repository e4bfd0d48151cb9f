//! Writes the steps of a worker as lines of pseudocode.

use document::model::{Listing, Passes, Scenario, Step, Store, Worker};

/// A line of a listing.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// Number of loops and headings around the line.
    pub depth: usize,
    pub text: String,
    /// `None` for the heading of the shutdown.
    pub step: Option<Step>,
    /// Key of the worker that has the step: "program" or "shutdown".
    pub(super) list: &'static str,
}

impl Line {
    /// Returns true if a worker can be at this line: it is neither a loop nor a heading.
    pub fn is_action(&self) -> bool {
        self.step.as_ref().is_some_and(|step| step.nested().is_none())
    }

    pub(super) fn is_check(&self) -> bool {
        self.step.as_ref().is_some_and(Step::checks_lease)
    }

    /// Returns the store from which the step learns how much is done.
    pub(super) fn read_store(&self) -> Option<&str> {
        self.step.as_ref()?.read_store()
    }

    pub(super) fn written_store(&self) -> Option<&str> {
        self.step.as_ref()?.written_store()
    }
}

pub(super) fn of(scenario: &Scenario, worker: &Worker) -> Vec<Line> {
    let mut writer = Writer { scenario, worker, list: "program", lines: Vec::new() };
    writer.steps(worker.program.as_deref().unwrap_or_default(), 0, false);
    if let Some(steps @ [_, ..]) = worker.shutdown.as_deref() {
        writer.list = "shutdown";
        writer.lines.push(Line { depth: 0, text: "on shutdown:".to_owned(), step: None, list: writer.list });
        writer.steps(steps, 1, false);
    }
    writer.lines
}

pub(super) fn store<'a>(scenario: &'a Scenario, name: &str) -> Option<&'a Store> {
    scenario.store.iter().find(|store| store.name == name)
}

struct Writer<'a> {
    scenario: &'a Scenario,
    worker: &'a Worker,
    list: &'static str,
    lines: Vec<Line>,
}

impl Writer<'_> {
    fn steps(&mut self, steps: &[Step], depth: usize, is_in_items: bool) {
        for step in steps {
            let has_read = &|store: &str| self.lines.iter().any(|line| line.read_store() == Some(store));
            let is_consumer = self.scenario.lock.is_queue();
            let text = step.text(&Listing {
                scenario: self.scenario,
                worker: self.worker,
                is_consumer,
                is_in_items,
                has_read,
            });
            self.lines.push(Line { depth, text, step: Some(step.clone()), list: self.list });
            if let Some((passes, steps)) = step.effects().repeats {
                self.steps(steps, depth + 1, is_in_items || matches!(passes, Passes::Items(_)));
            }
        }
    }
}
