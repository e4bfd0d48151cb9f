//! Faults that a search adds to a document.

use document::limits::DURATION_MAX;
use document::model::{FaultKind, Scenario};
use document::{Document, Dur, Value, ValueChange};
use kernel::Span;

use super::trial::change;
use crate::AddedFault;

/// Fault that a [`SafetySearch`](crate::SafetySearch) tries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HolderFault {
    Pause,
    /// A pause between the last check of the lease and the write.
    PauseBeforeSend,
    /// A partition between the worker and the lock service.
    Partition,
}

impl HolderFault {
    pub(crate) const ALL: [Self; 3] = [Self::Pause, Self::PauseBeforeSend, Self::Partition];

    pub(crate) const fn added(self) -> AddedFault {
        if let Self::Partition = self { AddedFault::Partition } else { AddedFault::Pause }
    }

    /// Returns the keys of the fault as TOML, without `id` and `at`.
    pub(crate) fn keys(self, worker: &str, length: Span) -> String {
        let (kind, target, rest) = match self {
            Self::Pause => (FaultKind::Pause, "on", "point = \"before-input\""),
            Self::PauseBeforeSend => (FaultKind::Pause, "on", "point = \"before-send\""),
            Self::Partition => (FaultKind::Partition, "from", "to = \"lock\""),
        };
        format!("kind = \"{}\", {target} = \"{worker}\", {rest}, for = \"{}\"", kind.name(), Dur(length))
    }
}

/// Returns the changes that add faults with these keys, and that disable the others unless they are kept. `at` is TOML.
pub(crate) fn add_faults(
    document: &Document,
    parts: &[String],
    at: &str,
    keeps_others: bool,
) -> Vec<ValueChange> {
    let own = document.at("fault").and_then(Value::as_array).unwrap_or_default();
    let kept = own.iter().cloned().map(|mut fault| {
        if let (Value::Table(keys), false) = (&mut fault, keeps_others) {
            keys.insert("enabled", Value::Boolean(false));
        }
        fault.to_string()
    });
    let part = |(nth, keys)| format!("{{ id = \"other-{}\", at = {at}, {keys} }}", own.len() + nth);
    let all: Vec<String> = kept.chain(parts.iter().enumerate().map(part)).collect();
    vec![ValueChange { path: "fault".to_owned(), value: format!("[{}]", all.join(", ")) }]
}

/// Returns the changes with which no worker sends a write again for lack of an answer.
pub(crate) fn without_repeats(scenario: &Scenario) -> Vec<ValueChange> {
    let writers = scenario.worker.iter().filter(|worker| !worker.jobs().is_empty());
    writers.map(|worker| change(&format!("worker.{}.store_timeout", worker.name), DURATION_MAX)).collect()
}
