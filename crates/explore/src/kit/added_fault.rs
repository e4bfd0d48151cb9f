//! Faults of a holder that a search adds to a document.

use document::limits::DURATION_MAX;
use document::model::Scenario;
use document::{Document, FaultKey, Path, ValueChange, WorkerKey};
use kernel::{SimTime, Span};

use super::least_length::Placed;
use super::new_fault::{Form, NewFault};
use super::shown_run::lasting_for_start;
use super::timed_fault::span;
use super::trial::change;
use crate::kit::claim::AddedFault;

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

    /// Returns `None` for the other faults of the catalogue.
    pub(crate) fn of(form: Form) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.form() == form)
    }

    pub(crate) const fn form(self) -> Form {
        match self {
            Self::Pause => Form::Pause,
            Self::PauseBeforeSend => Form::PauseBeforeSend,
            Self::Partition => Form::CUT_OFF,
        }
    }

    /// Returns the changes that replace the faults of a document by this one.
    pub(crate) fn as_only_fault(
        self,
        document: &Document,
        worker: &str,
        fault: HarmfulFault,
    ) -> Vec<ValueChange> {
        let at = fault.at.since(SimTime::ZERO);
        let mut changes = NewFault::new(self.form(), worker, Some(fault.length)).changes(document, at);
        if let Ok(scenario) = document.scenario() {
            changes.extend(lasting_for_start(&scenario, at));
        }
        changes
    }
}

/// Returns the changes with which no worker sends a write again for lack of an answer.
pub(crate) fn without_repeats(scenario: &Scenario) -> Vec<ValueChange> {
    let writers = scenario.worker.iter().filter(|worker| !worker.jobs().is_empty());
    let timeouts = writers.map(|worker| Path::worker(&worker.name, WorkerKey::STORE_TIMEOUT));
    timeouts.map(|path| change(&path, DURATION_MAX)).collect()
}

/// Start and length of a fault that does harm.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HarmfulFault {
    pub at: SimTime,
    pub length: Span,
}

impl HarmfulFault {
    pub(crate) fn of((start, length): Placed) -> Self {
        Self { at: SimTime::ZERO + start, length: span(length) }
    }

    /// Returns the changes that give these values to the fault with an id.
    pub(crate) fn changes(self, id: &str) -> Vec<ValueChange> {
        let keys = [(FaultKey::AT, self.at.since(SimTime::ZERO)), (FaultKey::FOR, self.length)];
        keys.map(|(key, time)| change(&Path::fault(id, key), time)).into()
    }
}
