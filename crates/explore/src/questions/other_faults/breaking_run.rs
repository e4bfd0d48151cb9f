//! The run that shows what a search for other faults has found.

use document::model::{At, Fault};
use document::{Document, ValueChange};
use kernel::{SimTime, Span};
use scenario::Trial;

use crate::kit::added_fault::HarmfulFault;
use crate::kit::cell::FixCell;
use crate::kit::shown_run::lasting_until;
use crate::kit::sweep::calm;
use crate::kit::timed_fault::{span, steps};
use crate::kit::trial::changed;
use crate::questions::counterexample::rounded_up;
use crate::questions::locks::LockFault;
use crate::questions::safety::Safety;
use crate::questions::safety_example::SafetyExample;
use crate::questions::system::{FixColumn, System};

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

    /// Also returns the column of the fault. That gets a round length if it does damage too, as in the search for
    /// counterexamples.
    pub(super) fn of_safety(document: &Document, safety: &Safety) -> Option<(FixColumn, Self)> {
        let Safety::Exposed { kind, worker, fault } = safety else { return None };
        let round = HarmfulFault { length: span(rounded_up(steps(fault.length))), ..*fault };
        let with = |fault| damaged(document, kind.as_only_fault(document, worker, fault));
        let run = Self::with_one_fault_at_most(with(round).or_else(|| with(*fault))?)?;
        let is_pause = matches!(run.difference, Difference::OnlyFault(Fault::Pause(_)));
        Some((FixColumn::Fault(if is_pause { LockFault::Pause } else { LockFault::Partition }), run))
    }

    /// Returns the run of a cell, which lasts until it has settled.
    pub(super) fn of_cell(system: &System, cell: &FixCell) -> Option<Self> {
        let (document, judged) = (&system.document, cell.judged?);
        let own = document.scenario().ok()?;
        if let Some(without_fault) = system.unsafe_without_fault(cell) {
            return Self::with_one_fault_at_most(damaged(&calm(document), without_fault)?);
        }
        let end = judged.end.since(SimTime::ZERO).rounded_up_to(Span::from_secs(1));
        let run = changed(document, &[cell.changes.clone()?, lasting_until(&own, end, false)].concat())?;
        if cell.added.is_some() {
            return Self::with_one_fault_at_most(run);
        }
        let faults = own.fault.into_iter().zip(run.scenario().ok()?.fault);
        let moved = faults.filter(|(before, now)| before != now).find_map(|(before, now)| match now.at() {
            At::Instant(at) => Some(Difference::Start(before, at.0)),
            At::After(_) => None,
        });
        let difference = moved.unwrap_or(Difference::Duration);
        Some(Self { document: run, difference, is_unsafe: judged.assessment.is_unsafe })
    }

    pub(super) fn longer(document: &Document) -> Option<Self> {
        Some(Self {
            document: damaged(document, Vec::new())?,
            difference: Difference::Duration,
            is_unsafe: true,
        })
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
