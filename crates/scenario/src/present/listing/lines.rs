//! Writes the steps of a worker as lines of pseudocode.

use document::model::{FailureAction, Items, Scenario, Step, Store, Worker, Write, requires_tokens};
use document::text::{count, length, rounded_length};
use explain::words::phrases::quantity;
use kernel::Span;

/// A line of a listing.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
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
        !matches!(self.step, None | Some(Step::Repeat(_) | Step::Items(_)))
    }

    pub(super) fn is_check(&self) -> bool {
        matches!(self.step, Some(Step::Check(_)))
    }

    /// Returns the store from which the step learns how much is done.
    pub(super) fn read_store(&self) -> Option<&str> {
        match self.step.as_ref()? {
            Step::Read(step) => Some(&step.read),
            Step::Claim(step) => Some(&step.claim),
            Step::Take(step) => Some(&step.take),
            _ => None,
        }
    }

    pub(super) fn written_store(&self) -> Option<&str> {
        match self.step.as_ref()? {
            Step::Claim(step) => Some(&step.claim),
            Step::Write(step) => Some(&step.write),
            Step::Finish(step) => Some(&step.finish),
            _ => None,
        }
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

/// Formats a duration as people state it: "3 min", "90 s".
pub(super) fn duration(span: Span) -> String {
    const MINUTE: Span = Span::from_secs(60);
    let minutes = span.div_floor(MINUTE);
    match minutes {
        2..60 if MINUTE.times(minutes) == span => format!("{minutes} min"),
        5.. => rounded_length(span),
        _ => length(span),
    }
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
            let text = self.text(step, is_in_items);
            self.lines.push(Line { depth, text, step: Some(step.clone()), list: self.list });
            match step {
                Step::Repeat(step) => self.steps(&step.steps, depth + 1, is_in_items),
                Step::Items(step) => self.steps(&step.steps, depth + 1, true),
                _ => {}
            }
        }
    }

    fn text(&self, step: &Step, is_in_items: bool) -> String {
        let [acquire, release] =
            if self.is_consumer() { ["receive", "acknowledge"] } else { ["acquire", "release"] };
        match step {
            Step::Acquire(step) => format!("{acquire} {}", step.acquire),
            Step::Release(step) => format!("{release} {}", step.release),
            Step::Claim(step) => self.claim(&step.claim),
            Step::Read(step) => format!("read {}", step.read),
            Step::Take(step) => {
                format!("read {} every {}, until it is free", step.take, duration(step.every.0))
            }
            Step::Work(step) => format!("work {}", duration(step.work.0)),
            Step::Until(step) => format!("wait until {}", duration(step.until.0)),
            Step::Check(_) => self.check(),
            Step::Write(step) => self.write(step, is_in_items),
            Step::Finish(step) => format!("mark {} as done", step.finish),
            Step::Put(step) => format!("put the key {}", step.put),
            Step::Repeat(step) => format!("repeat {}:", quantity(step.repeat.into(), "times")),
            Step::Items(step) => self.items(step),
        }
    }

    fn is_consumer(&self) -> bool {
        self.scenario.lock.is_queue()
    }

    fn has_read(&self, store: &str) -> bool {
        self.lines.iter().any(|line| line.read_store() == Some(store))
    }

    fn claim(&self, name: &str) -> String {
        if store(self.scenario, name).is_some_and(requires_tokens) {
            format!("raise the fence of {name}, and read it")
        } else {
            format!("claim {name}, and read it")
        }
    }

    fn check(&self) -> String {
        let is_hidden =
            self.worker.renew.as_ref().is_some_and(|renew| renew.exposes_stop_time == Some(false));
        let has_lease = self.scenario.lock.ttl().0 > Span::ZERO;
        let subject = if has_lease && !is_hidden { "the lease" } else { "that no loss was reported" };
        let otherwise = match self.worker.on_lock_loss {
            None | Some(FailureAction::Stop) => "or stop",
            Some(FailureAction::Restart) => "or start again",
            Some(FailureAction::ShutDown) => "or shut down",
            Some(FailureAction::Ignore) => "and go on anyway",
        };
        format!("check {subject}, {otherwise}")
    }

    fn write(&self, Write { write: name, effects }: &Write, is_in_items: bool) -> String {
        let words = store(self.scenario, name).and_then(|store| store.effect.as_ref());
        let effect = match (u64::from(*effects), words) {
            (0, _) | (1, None) => String::new(),
            (effects, None) => format!(": {} effects", count(effects)),
            (effects, Some(words)) => format!(": {} {}", quantity(effects, &words.noun), words.verb),
        };
        // The work for one message or one period has a fixed number of items.
        let is_bounded = self.is_consumer() || self.worker.every.is_some();
        let condition =
            if is_bounded && !is_in_items && self.has_read(name) { ", unless read as done" } else { "" };
        format!("write to {name}{effect}{condition}")
    }

    fn items(&self, step: &Items) -> String {
        let stores = step.stores();
        let item_of = |name: &&str| store(self.scenario, name)?.effect.as_ref()?.item.as_deref();
        let item = stores.iter().find_map(item_of).unwrap_or("item");
        let skips_done = stores.iter().all(|store| self.has_read(store));
        let last = count(step.items.into());
        match (step.items, skips_done) {
            (1, true) => format!("unless the {item} is there:"),
            (1, false) => format!("for one {item}:"),
            (_, true) => format!("for each missing {item} of {last}:"),
            (_, false) => format!("for {item} 1 to {last}:"),
        }
    }
}
