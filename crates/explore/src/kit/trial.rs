//! Runs a document with one value of the varied duration.

use document::{Document, Dur, Problems, Value, ValueChange};
use kernel::{Region, STEP_MICROS, Span, observe};
use scenario::{Assessment, Judged, Trial, Verdict};

use crate::Outcome;

/// Result of a run, which holds for a range of values.
#[derive(Clone, Debug)]
pub(crate) struct Sample {
    /// First and last step with this result.
    pub(crate) steps: (u64, u64),
    pub(crate) outcome: Outcome,
    /// Numbers of the verdict: the lowest values in the range, and the highest.
    pub(crate) verdicts: (Verdict, Verdict),
    /// `None` if the document is invalid.
    pub(crate) assessment: Option<Assessment>,
    /// Number of simulation steps.
    pub(crate) cost: u64,
}

impl Sample {
    pub(crate) fn is_unsafe(&self) -> bool {
        is_unsafe(self.outcome, self.assessment)
    }
}

/// Returns true for harm, and for two workers that work at once in a scenario without a store.
pub(crate) fn is_unsafe(outcome: Outcome, assessment: Option<Assessment>) -> bool {
    outcome == Outcome::Harm || assessment.is_some_and(|assessment| assessment.is_unsafe)
}

pub(crate) fn change(path: &str, value: Span) -> ValueChange {
    ValueChange { path: path.to_owned(), value: Dur(value).to_string() }
}

/// Returns a document with a duration set to a number of steps.
pub(crate) fn with_step(document: &Document, path: &str, step: u64) -> Result<Document, Problems> {
    let mut changed = document.clone();
    let value = Value::String(Dur(Span::from_micros(step * STEP_MICROS)).to_string());
    changed.set_value(path, value).map_err(|problem| Problems(vec![problem]))?;
    Ok(changed)
}

/// Runs the document with the duration at `path` set to a number of steps. The result holds for
/// the whole range of steps in which the run makes the same decisions, but at most for `limits`.
pub(crate) fn sample(document: &Document, path: &str, step: u64, limits: (u64, u64)) -> Sample {
    let judged = || {
        let scenario = with_step(document, path, step)?.scenario_varying(path)?;
        Ok::<_, Problems>(Trial::new(&scenario).settle())
    };
    observed(step, limits, || judged().ok())
}

/// Returns the sample of a simulation in which the duration of `step` steps varies. `simulate`
/// returns `None` if the document is invalid.
pub(crate) fn observed(step: u64, limits: (u64, u64), simulate: impl FnOnce() -> Option<Judged>) -> Sample {
    let (judged, region) = observe(simulate);
    let region =
        Region { before: region.before.min(step - limits.0), after: region.after.min(limits.1 - step) };
    let steps = (step - region.before, step + region.after);
    let Some(judged @ Judged { verdict, assessment, steps: cost, .. }) = judged else {
        return Sample {
            steps,
            outcome: Outcome::Invalid,
            verdicts: Default::default(),
            assessment: None,
            cost: 0,
        };
    };
    let least = verdict.map_times(|time| region.extremes(time).0);
    let most = verdict.map_times(|time| region.extremes(time).1);
    Sample {
        steps,
        outcome: Outcome::of_settled(&judged),
        verdicts: (least, most),
        assessment: Some(assessment),
        cost,
    }
}

/// Runs the document as it is, until it has settled.
pub(crate) fn outcome(document: &Document) -> Result<Outcome, Problems> {
    Ok(Outcome::of_settled(&Trial::new(&document.scenario()?).settle()))
}
