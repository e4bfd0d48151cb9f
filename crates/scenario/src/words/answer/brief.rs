//! Answers a move in one sentence about this run. The result of the other run is a separate sentence.

use kernel::FaultId;

use super::{circumstance_phrase, evidence, idleness, mechanism, other_result, with_events};
use crate::explain::circumstance::Circumstance;
use crate::explain::clock_use::LeaseClock;
use crate::explain::comparison::{Comparison, ResultDifference};
use crate::explain::roles::{Evidence, FaultRole, FaultTest};
use crate::judge::assessment::Assessor;
use crate::words::phrases::fault_name;
use crate::words::sentence::Phrase;

const SAME_RESULT: &str = ", but the main result is the same.";

#[derive(Clone, Debug, Default)]
pub(crate) struct BriefAnswer {
    /// `None` if the cause of the run is the answer.
    pub(crate) sentence: Option<String>,
    /// The result of the other run, if it differs.
    pub(crate) other_result: Option<String>,
}

pub(crate) fn of_edit(run: &Assessor<'_>, before: &Assessor<'_>, comparison: &Comparison) -> BriefAnswer {
    let is_same = comparison.result == ResultDifference::None;
    let sentence = if is_same && !comparison.has_changes {
        Some("This edit changes no grant and no write.".to_owned())
    } else {
        with_events(run, "Now ", &comparison.deciding, if is_same { SAME_RESULT } else { "." })
    };
    BriefAnswer {
        sentence,
        other_result: other_result(comparison.result, before).map(|result| format!("Before{result}")),
    }
}

/// `is_in_cause` is true if the sentence of the run's cause names the fault.
pub(crate) fn of_fault(run: &Assessor<'_>, test: &FaultTest, is_in_cause: bool) -> BriefAnswer {
    let name = fault_name(run.activity.topology, run.activity.facts, test.fault).to_string();
    let has_other_result = match &test.evidence {
        Evidence::Without(without) => other_result(test.comparison.result, &without.run.assessor()).is_some(),
        Evidence::LongerWith(_) | Evidence::LongerWithout(_) => true,
    };
    let is_idle = test.role == FaultRole::None;
    let sentence = if let Some(succession) = mechanism::of_failover(run, test, is_in_cause) {
        Some(succession)
    } else if is_in_cause && !is_idle {
        None
    } else if let Some(reason) = mechanism::of_skew(run, test) {
        Some(reason)
    } else {
        let ending = ending(run, test, has_other_result);
        let events = with_events(run, &format!("With {name}, "), &test.comparison.deciding, &ending);
        events.or_else(|| is_idle.then(|| of_idle_fault(run, test.fault, test.comparison.is_same_picture)))
    };
    BriefAnswer { sentence, other_result: (has_other_result && !is_idle).then(|| evidence(test, &name)) }
}

/// Returns the end of the sentence about a fault's events, which says what the fault has not done.
fn ending(run: &Assessor<'_>, test: &FaultTest, has_other_result: bool) -> String {
    let is_same = test.comparison.result == ResultDifference::None && !has_other_result;
    let only_delays = test.comparison.deciding.iter().all(|contrast| !contrast.entry().is_upset());
    match (test.role, Circumstance::of(run, test.fault)) {
        (FaultRole::None, _) => ", but no grant and no write changes.".to_owned(),
        (FaultRole::Changes, Some(kept @ Circumstance::KeepsLock(_))) if only_delays => {
            format!(", but {}.", circumstance_phrase(run, kept))
        }
        (FaultRole::Changes, _) if is_same => SAME_RESULT.to_owned(),
        _ => ".".to_owned(),
    }
}

pub(crate) fn of_idle_fault(run: &Assessor<'_>, fault: FaultId, is_same_picture: bool) -> String {
    idle_phrase(run, fault, is_same_picture).sentence()
}

/// Says that a fault plays no part, and why. For a skew, names the clock that counts.
pub(crate) fn idle_phrase(run: &Assessor<'_>, fault: FaultId, is_same_picture: bool) -> Phrase {
    use Circumstance::{DoesNotLead, Monotonic, NoTarget, WaiterDecides};
    let lead = idleness(run, fault, is_same_picture);
    let reason = match (Circumstance::of(run, fault), LeaseClock::of(run, fault)) {
        (Some(own @ (NoTarget | Monotonic(_) | WaiterDecides(_))), _) | (Some(own), None) => {
            circumstance_phrase(run, own)
        }
        (Some(own @ DoesNotLead(_)), Some(clock)) => {
            circumstance_phrase(run, own).join(", and ", &mechanism::lease_clock(run, clock))
        }
        (_, Some(clock)) => mechanism::lease_clock(run, clock),
        (None, None) => return lead,
    };
    lead.join(": ", &reason)
}

pub(crate) fn of_disabled_fault() -> BriefAnswer {
    BriefAnswer { sentence: Some("This fault is turned off.".to_owned()), other_result: None }
}
