//! One thing that a client does, with its alternatives and the keys that each of them needs.

use document::text::stated_length;
use document::{Document, Owner, Path, Problem, ValueChange};
use kernel::Span;

/// Origin of a behaviour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    Document,
    /// The worker's client library.
    Preset,
    /// Neither says it, so Fencepost assumes it.
    Default,
}

impl Source {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Document => "document",
            Self::Preset => "preset",
            Self::Default => "default",
        }
    }

    /// Returns the mark in a listing.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Document => "yours",
            Self::Preset => "library",
            Self::Default => "assumed",
        }
    }
}

/// An alternative of a behaviour.
#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    /// Predicate for "the client": "renews the lease".
    pub text: &'static str,
    /// Keys of the worker, or paths in `lock`, with their values. An empty value removes the key.
    pub(super) keys: Vec<(&'static str, String)>,
}

/// One thing that a client does while the program runs.
#[derive(Clone, Debug, PartialEq)]
pub struct Behaviour {
    pub workers: Vec<String>,
    /// Key that decides it: one of a worker, or a path in `lock`.
    pub key: &'static str,
    pub source: Source,
    /// Has one entry if nothing else can be simulated.
    pub choices: Vec<Choice>,
    pub chosen: usize,
    /// True if the second of two choices is the absence of the first.
    pub is_switch: bool,
    /// Words that follow the chosen text, with their leading space or comma.
    pub detail: String,
    /// Duration at the end of the sentence, with its key.
    pub duration: Option<(&'static str, Span)>,
    /// The choice of a client that takes less care.
    pub(super) careless: Option<usize>,
}

impl Behaviour {
    /// Returns "renews the lease every 10 s".
    pub fn text(&self) -> String {
        format!("{}{} {}", self.choices[self.chosen].text, self.detail, self.duration_text())
            .trim_end()
            .to_owned()
    }

    /// Returns "10 s", or nothing.
    pub fn duration_text(&self) -> String {
        self.duration.map_or_else(String::new, |(_, span)| stated_length(span))
    }

    /// Returns the path of [`Self::key`] for the first worker.
    pub fn path(&self) -> String {
        if is_of_lock(self.key) {
            self.key.to_owned()
        } else {
            Path::new(Owner::Worker, &self.workers[0], self.key).into()
        }
    }

    /// Gives the workers the choice with this index. Other workers keep theirs, unless the lock decides it for all.
    pub fn choose(&self, document: &mut Document, choice: usize) -> Result<(), Problem> {
        let mut others = self.of_all_workers(document);
        others.retain(|other| other.workers.iter().all(|worker| !self.workers.contains(worker)));
        self.set_keys(document, choice)?;
        if self.choices.iter().flat_map(|choice| &choice.keys).any(|(key, _)| is_of_lock(key)) {
            return Ok(());
        }
        for other in others {
            let has_inherited = |now: &Self| {
                now.chosen != other.chosen && now.workers.iter().any(|worker| other.workers.contains(worker))
            };
            if self.of_all_workers(document).iter().any(has_inherited) {
                // A key cannot be taken from an heir, so it shares a new schedule.
                let _ = other.set_keys(document, other.chosen);
            }
        }
        Ok(())
    }

    /// Returns the behaviours with the same key in all listings.
    fn of_all_workers(&self, document: &Document) -> Vec<Self> {
        let all =
            document.scenario().map_or_else(|_| Vec::new(), |scenario| super::programs(document, &scenario));
        all.into_iter().flat_map(|program| program.behaviour).filter(|other| other.key == self.key).collect()
    }

    fn set_keys(&self, document: &mut Document, choice: usize) -> Result<(), Problem> {
        let mut keys = self.choices.get(choice).into_iter().flat_map(|choice| &choice.keys);
        keys.try_for_each(|(key, value)| self.set(document, key, value))
    }

    /// Sets the duration. An empty text restores its default.
    pub fn set_duration(&self, document: &mut Document, text: &str) -> Result<(), Problem> {
        self.duration.map_or(Ok(()), |(key, _)| self.set(document, key, text))
    }

    fn set(&self, document: &mut Document, key: &str, value: &str) -> Result<(), Problem> {
        if value.is_empty() {
            return document.remove_for(&self.workers, key);
        }
        self.paths(document, key).iter().try_for_each(|path| document.set(path, value))
    }

    fn paths(&self, document: &Document, key: &str) -> Vec<String> {
        if is_of_lock(key) { vec![key.to_owned()] } else { document.paths_for(&self.workers, key) }
    }

    /// Returns the changes that lead to the careless choice.
    pub(super) fn careless_changes(&self, document: &Document) -> Vec<ValueChange> {
        let mut changes = Vec::new();
        for (key, value) in self.careless.iter().flat_map(|choice| &self.choices[*choice].keys) {
            changes.extend(
                self.paths(document, key).into_iter().map(|path| ValueChange { path, value: value.clone() }),
            );
        }
        changes
    }

    /// Returns true if only the workers differ.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.key, self.source, self.chosen, self.duration)
            == (other.key, other.source, other.chosen, other.duration)
            && self.detail == other.detail
            && self.choices == other.choices
    }
}

pub(super) fn is_of_lock(key: &str) -> bool {
    Path::parse(key).owner() == Owner::Lock
}
