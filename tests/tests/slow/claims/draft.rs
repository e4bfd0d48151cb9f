//! A document with the edits that lead to it, so that every run can be repeated on the command line.

use document::limits::HORIZON_MAX;
use document::model::Scenario;
use document::{Document, Dur, ValueChange};
use explore::{Basis, Claim, LeftOut};
use kernel::SimTime;
use scenario::{Run, simulate};

/// Time in microseconds.
pub(super) type Micros = u64;

pub(super) const MILLISECOND: Micros = 1_000;
pub(super) const SECOND: Micros = 1_000_000;

/// Number of inputs up to which a run is made longer. It keeps each run under a second.
const INPUTS_MAX: u64 = 400_000;

pub(super) fn text(time: Micros) -> String {
    Dur::from_micros(time).to_string()
}

pub(super) fn micros(time: SimTime) -> Micros {
    time.as_micros()
}

/// Returns the longest duration that a run like this one can be given.
pub(super) fn affordable(run: &Run) -> Micros {
    let by_inputs =
        u128::from(micros(run.end())) * u128::from(INPUTS_MAX) / u128::from(run.inputs_taken.max(1));
    (by_inputs.min(u128::from(HORIZON_MAX.as_micros())) as u64).max(run.scenario.duration.as_micros())
}

#[derive(Clone)]
pub(super) struct Draft {
    pub(super) document: Document,
    pub(super) edits: Vec<ValueChange>,
    /// Document to which the edits apply, if it is not the user's.
    pub(super) origin: Option<Document>,
}

impl Draft {
    pub(super) fn of(document: &Document) -> Self {
        Self { document: document.clone(), edits: Vec::new(), origin: None }
    }

    /// Returns a draft of a document that is not the user's.
    pub(super) fn of_other(document: &Document) -> Self {
        Self { origin: Some(document.clone()), ..Self::of(document) }
    }

    /// Returns the draft with one more edit, which can make it invalid. `None` if the path leads nowhere.
    pub(super) fn with(mut self, path: &str, value: &str) -> Option<Self> {
        self.document.set(path, value).ok()?;
        self.edits.pop_if(|last| last.path == path);
        self.edits.push(ValueChange { path: path.to_owned(), value: value.to_owned() });
        Some(self)
    }

    pub(super) fn with_all(self, changes: &[ValueChange]) -> Option<Self> {
        changes.iter().try_fold(self, |draft, change| draft.with(&change.path, &change.value))
    }

    /// Makes an edit if the document is valid with it. Returns true if it is.
    pub(super) fn try_set(&mut self, path: &str, value: &str) -> bool {
        let edited = self.clone().with(path, value).filter(|edited| edited.scenario().is_some());
        edited.map(|edited| *self = edited).is_some()
    }

    /// Returns the items of a list as TOML.
    pub(super) fn items(&self, path: &str) -> Vec<String> {
        let items = self.document.at(path).and_then(|list| list.as_array()).unwrap_or_default();
        items.iter().map(ToString::to_string).collect()
    }

    /// Returns the draft with further items at the end of a list.
    pub(super) fn with_items(self, path: &str, items: &[String]) -> Option<Self> {
        let all = [&self.items(path), items].concat().join(", ");
        self.with(path, &format!("[{all}]"))
    }

    /// Returns the draft with at least this duration. The goal for a takeover stays, although its default
    /// depends on the duration.
    pub(super) fn lasting(&self, duration: Micros) -> Self {
        let mut draft = self.clone();
        if let Some(scenario) = self.scenario().filter(|scenario| scenario.duration.as_micros() < duration) {
            draft.try_set("duration", &text(duration.min(HORIZON_MAX.as_micros())));
            if draft.scenario().is_some_and(|longer| longer.takeover_goal() != scenario.takeover_goal()) {
                draft.try_set("takeover_goal", &text(scenario.takeover_goal().as_micros()));
            }
        }
        draft
    }

    pub(super) fn scenario(&self) -> Option<Scenario> {
        self.document.scenario().ok()
    }

    /// Simulates the document. `None` if it is invalid.
    pub(super) fn run(&self) -> Option<Run> {
        self.scenario().map(|scenario| simulate(&scenario))
    }

    /// Takes out what a claim says that it does not cover. A proof must cover all parts of the document.
    pub(super) fn leave_out(&mut self, claim: &Claim) {
        let Some(scenario) = self.scenario() else { return };
        if claim.left_out.contains(&LeftOut::RepeatedWrites) && !scenario.store.is_empty() {
            for worker in &scenario.worker {
                self.try_set(&format!("worker.{}.store_timeout", worker.name), "168h");
            }
        }
        if claim.left_out.contains(&LeftOut::PacketLoss) {
            let links = (0..scenario.network.link.len()).map(|link| format!("network.link.{link}.loss"));
            for path in links.chain(["network.loss".to_owned()]) {
                if self.document.at(&path).is_some() {
                    self.try_set(&path, "0%");
                }
            }
        }
        // The last one first, because a removal changes the indices of later items.
        for left_out in claim.left_out.iter().rev().filter(|_| claim.basis != Basis::Proven) {
            match left_out {
                // This limit can come from the worker's preset.
                LeftOut::Part(path) if path.ends_with("max_duration") => _ = self.try_set(path, "168h"),
                LeftOut::Part(path) => self.try_remove(path),
                _ => {}
            }
        }
    }

    /// Removes a part by setting its parent, because `--set` cannot remove anything.
    fn try_remove(&mut self, path: &str) {
        let mut without = self.document.clone();
        if without.remove(path).is_err() {
            return;
        }
        match path.rsplit_once('.').and_then(|(parent, _)| Some((parent, without.get(parent)?))) {
            Some((parent, value)) => self.try_set(parent, &value),
            None => self.try_set(path, "[]") || self.try_set(path, "{}"),
        };
    }
}
