//! The run that shows what a search for other faults has found.

use document::model::Fault;
use document::{Document, FaultKey, Path, ValueChange};
use kernel::Span;
use scenario::Trial;

use crate::kit::added_fault::HarmfulFault;
use crate::kit::strip::Interval;
use crate::kit::timed_fault::{span, steps};
use crate::kit::trial::{change, changed};
use crate::questions::counterexample::{Counterexample, rounded_up, roundest};
use crate::questions::safety::Safety;
use crate::questions::safety_example::SafetyExample;

/// A changed document whose plain run violates safety.
#[derive(Clone, Debug)]
pub struct BreakingRun {
    pub document: Document,
    pub(crate) difference: Difference,
    /// False if the lock service loses a grant, but the data stays intact.
    pub(crate) is_unsafe: bool,
}

/// Difference between a breaking run and the document's own.
#[derive(Clone, Debug)]
pub(crate) enum Difference {
    /// This fault replaces all others.
    OnlyFault(Fault),
    /// The same for one kind of fault that hits several servers at once.
    AllServers(Vec<Fault>),
    /// This fault of the document has another start.
    Start(Fault, Span),
    NoFault,
    Duration,
}

impl BreakingRun {
    /// Returns the id of the fault that was added or moved.
    pub fn fault(&self) -> Option<&str> {
        match &self.difference {
            Difference::OnlyFault(fault) | Difference::Start(fault, _) => Some(fault.id()),
            Difference::AllServers(faults) => faults.first().map(Fault::id),
            Difference::NoFault | Difference::Duration => None,
        }
    }

    /// The fault gets a round length if that does damage, too, as in the search for counterexamples.
    pub(super) fn of_safety(document: &Document, safety: &Safety) -> Option<Self> {
        let Safety::Exposed { kind, worker, fault } = safety else { return None };
        let round = HarmfulFault { length: span(rounded_up(steps(fault.length))), ..*fault };
        let with = |fault| damaged(document, kind.as_only_fault(document, worker, fault));
        Self::with_one_fault_at_most(with(round).or_else(|| with(*fault))?)
    }

    pub(super) fn of_counterexample(found: Counterexample) -> Option<Self> {
        Self::with_one_fault_at_most(found.document)
    }

    pub(super) fn longer(document: &Document) -> Option<Self> {
        Some(Self {
            document: damaged(document, Vec::new())?,
            difference: Difference::Duration,
            is_unsafe: true,
        })
    }

    /// Moves a fault to one of its harmful `starts`.
    pub(super) fn moved(document: &Document, fault: &Fault, starts: &Interval) -> Option<Self> {
        let (first, last) = starts.steps;
        let at = if starts.is_between_steps() { starts.from() } else { span(roundest(first, last)) };
        let document = damaged(document, vec![change(&Path::fault(fault.id(), FaultKey::AT), at)])?;
        Some(Self { document, difference: Difference::Start(fault.clone(), at), is_unsafe: true })
    }

    fn with_one_fault_at_most(document: Document) -> Option<Self> {
        let scenario = document.scenario().ok()?;
        let is_unsafe = Trial::new(&scenario).judge().assessment.is_unsafe;
        let mut faults = scenario.fault;
        faults.retain(Fault::enabled);
        let difference = match faults.as_slice() {
            [] => Difference::NoFault,
            [only] => Difference::OnlyFault(only.clone()),
            _ => Difference::AllServers(faults),
        };
        Some(Self { document, difference, is_unsafe })
    }
}

/// Returns the changed document, with a duration that shows its damage; `None` if it does none.
fn damaged(document: &Document, changes: Vec<ValueChange>) -> Option<Document> {
    changed(document, &SafetyExample::of(document, changes)?.changes)
}
