//! Asks `search` for one fault that does damage to a scenario whose own faults do none.

use document::ValueChange;
use document::model::FaultKind;

use super::goal::{Subject, failures};
use super::labels::NO_FAULT;
use super::variations::Range;
use crate::kit::new_fault::faults_of;
use crate::kit::violation::Sought;
use crate::questions::counterexample::{Bounds, CounterexampleSearch, SingleFault};

/// Number of runs for a scenario without any failure.
const RUNS: u64 = 2_000;
/// Number of runs for one with a failure. They suffice for the probes with a pause.
const PAUSE_RUNS: u64 = 200;

/// Starts the search. Beside a failure, it tries only pauses. Returns `None` if the document allows no fault.
pub(super) fn search(subject: &Subject, sought: Sought, steps: u64) -> Option<CounterexampleSearch> {
    let has_failure = !failures(subject, &subject.written?).is_empty();
    let bounds = if has_failure {
        Bounds { faults: 1, kinds: vec![FaultKind::Pause], budget: PAUSE_RUNS }
    } else {
        Bounds { faults: 1, budget: RUNS, ..Bounds::default() }
    };
    Some(CounterexampleSearch::seeking(&subject.document, bounds, sought).ok()?.with_budget(steps))
}

/// A run that does damage with other faults than those of the document.
#[derive(Clone, Debug)]
pub(super) struct Exposure {
    pub(super) condition: String,
    pub(super) changes: Vec<ValueChange>,
    /// All starts of its fault; `None` if it has none.
    pub(super) range: Option<Range>,
}

impl Exposure {
    pub(super) fn of(subject: &Subject, found: &SingleFault) -> Option<Self> {
        let document = found.flaw.as_ref()?;
        let Some((fault, at)) = &found.fault else {
            return Some(Self { condition: NO_FAULT.to_owned(), changes: faults_of(document), range: None });
        };
        let range = Range::of_added(subject, fault, *at)?;
        let start = range.added_start()?;
        Some(Self { condition: range.condition(start), changes: range.changes(start), range: Some(range) })
    }
}
