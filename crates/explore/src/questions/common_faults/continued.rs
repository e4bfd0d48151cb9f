//! Continues a run as far as its result needs. Drops, drags and their bands all use this rule, so they agree.

use document::limits::HORIZON_MAX;
use document::model::{At, Scenario, time_in};
use document::{Document, Dur, Problem, Value};
use kernel::Span;
use scenario::{Preview, Run, Trial};

use super::sizes;

/// A run that ends before its result is continued to these percentages of its duration.
const LONGER_PERCENT: [u64; 4] = [125, 175, 300, 600];
/// Number of steps that the search for a duration may take, about a tenth of a second in a browser.
const STEPS_MAX: u64 = 500_000;

/// The duration with which a scenario has its result.
#[derive(Clone, Debug)]
pub struct Continued {
    pub duration: Span,
    /// `None` if the run was not simulated, or is too long to simulate while someone waits.
    pub preview: Option<Preview>,
    is_longer: bool,
}

impl Continued {
    /// Lengthens a document that ends before one of its faults starts, and would be invalid for that.
    ///
    /// # Errors
    /// If the document refuses the duration.
    pub fn make_room(document: &mut Document) -> Result<(), Problem> {
        let time = |value: Option<&Value>| value?.as_str()?.parse::<Dur>().ok();
        let faults = document.at("fault").and_then(Value::as_array).unwrap_or_default();
        let enabled = faults.iter().filter(|fault| fault.get("enabled") != Some(&Value::Boolean(false)));
        let last_start = enabled.filter_map(|fault| time(fault.get("at"))).max();
        match (last_start, time(document.at("duration"))) {
            (Some(start), Some(duration)) if start > duration => document.set("duration", &start.to_string()),
            _ => Ok(()),
        }
    }

    /// Returns a duration in which the faults end. A fault that lasts many times as long as the run and a takeover stands
    /// for one without an end. Simulates nothing.
    pub fn past_faults(scenario: &Scenario) -> Self {
        let own = scenario.duration.0;
        let mut duration = own;
        for fault in scenario.fault.iter().filter(|fault| fault.enabled()) {
            let At::Instant(Dur(start)) = *fault.at() else { continue };
            let end = start + fault.span().unwrap_or_default().0;
            if own <= end && end <= limit(scenario) {
                duration = duration.max(sizes::rounded_up(end.scaled(11, 10)).min(HORIZON_MAX));
            }
        }
        Self { duration, preview: None, is_longer: duration > own }
    }

    /// Returns true if [`Self::to_result`] can be longer than this `run` of the scenario [past its faults](Self::past_faults).
    pub fn is_needed(scenario: &Scenario, run: &Run) -> bool {
        !run.assessment.is_complete(&run.verdict) || (run.ends_during_work && has_room_for_work(scenario))
    }

    /// Returns the first duration [past the faults](Self::past_faults) at which the run has its result, with all its
    /// duplicates unless they go on for ever, and with all its work if the scenario's duration has room for that without
    /// faults. A run that does not get a result ends just past its faults.
    pub fn to_result(scenario: &Scenario) -> Self {
        let least = Self::past_faults(scenario);
        let mut trial = Trial::with_budget(scenario, STEPS_MAX);
        trial.lengthen(least.duration);
        let mut best = Self { preview: Preview::of(&mut trial), ..least };
        let awaits_work = has_room_for_work(scenario);
        let is_over = |run: &Preview| run.is_complete && !(awaits_work && run.ends_during_work);
        for percent in LONGER_PERCENT {
            let Some(known) = best.preview.as_ref().filter(|known| !is_over(known)) else { break };
            let duration = sizes::rounded_up(least.duration.scaled(percent, 100)).min(HORIZON_MAX);
            trial.lengthen(duration);
            let Some(longer) = Preview::of(&mut trial) else { break };
            let is_first_result =
                (known.ends_early && !longer.ends_early) || (!known.is_complete && longer.is_complete);
            if is_first_result || is_over(&longer) {
                best = Self { duration, preview: Some(longer), is_longer: true };
            }
        }
        best
    }

    /// Gives the scenario's document this duration.
    ///
    /// # Errors
    /// If the document refuses it.
    pub fn apply_to(&self, document: &mut Document) -> Result<(), Problem> {
        if self.is_longer {
            document.set("duration", &Dur(self.duration).to_string())?;
        }
        Ok(())
    }
}

fn limit(scenario: &Scenario) -> Span {
    (scenario.duration.0 + sizes::takeover(scenario) + sizes::succession(&scenario.lock)).times(Trial::LONGER)
}

/// Returns false if the scenario is written to end during its work: a program takes longer than the duration, or a
/// schedule starts it again and again.
fn has_room_for_work(scenario: &Scenario) -> bool {
    scenario.worker.iter().all(|worker| {
        worker.every.is_none() && time_in(worker.program.as_deref().unwrap_or_default()) < scenario.duration.0
    })
}
