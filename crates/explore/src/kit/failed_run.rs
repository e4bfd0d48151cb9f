//! A run with a failure, and the changes that give it.

use document::ValueChange;
use document::model::Fault;
use kernel::Span;
use scenario::Judged;

use super::claim::{AddedFault, Claim, Varied};
use super::deviation::Deviation;
use super::outcome::Failure;

/// A run that went wrong.
#[derive(Clone, PartialEq, Debug)]
pub struct FailedRun {
    pub failure: Failure,
    pub(crate) deviation: Deviation,
    /// Changes of the document that give this run.
    pub changes: Vec<ValueChange>,
    pub judged: Judged,
    /// A fault, and a shorter length with which this run does not have the failure.
    pub tolerated: Option<(Fault, Span)>,
    pub origin: Origin,
    /// Claim whose witness this run is: the limit of a fault, or an example.
    pub claim: Claim,
}

/// Reason for which a run fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Origin {
    /// The fix creates the failure.
    New,
    /// The scenario has the failure without a fix, too.
    Remains,
    /// A worker gets no answer in time, and sends its own write again.
    RepeatedWrite,
}

impl FailedRun {
    pub(crate) fn example(
        failure: Failure,
        deviation: Deviation,
        changes: Vec<ValueChange>,
        judged: Judged,
        origin: Origin,
    ) -> Self {
        let claim = Claim::example(failure, changes.clone());
        Self { failure, deviation, changes, judged, tolerated: None, origin, claim }
    }

    pub(crate) const fn is_as_written(&self) -> bool {
        matches!(self.deviation, Deviation::AsWritten)
    }

    pub(crate) const fn varies_own_fault(&self) -> bool {
        matches!(self.claim.scope.varied, Varied::OwnFault { .. })
    }

    pub(crate) fn pauses_worker(&self) -> bool {
        self.claim.scope.varied == Varied::Added(AddedFault::Pause)
    }
}
