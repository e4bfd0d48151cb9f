//! Runs a document with one value of the varied duration.

use document::model::Scenario;
use document::{Document, Dur, EditError, Owner, Path, ValueChange, skip_invalid};
use kernel::{Span, observe};
use scenario::{Judged, Trial};

use super::cover::{Steps, within};
use super::timed_fault::{span, steps};
use crate::kit::outcome::Outcome;
use crate::kit::strip::Interval;

pub(crate) fn change(path: &Path, value: Span) -> ValueChange {
    ValueChange::new(path.clone(), &Dur(value).to_string())
}

pub(crate) fn changed(document: &Document, changes: &[ValueChange]) -> Option<Document> {
    skip_invalid(document.edited(changes))
}

/// Returns a document with remedies that were made for another run; `None` if they edit a fault that only that run has.
pub(crate) fn remedied(document: &Document, changes: &[ValueChange]) -> Option<Document> {
    let is_missing = |path: Path| path.owner() == Owner::Fault && !document.has_owner(&path);
    if changes.iter().map(ValueChange::target).any(is_missing) { None } else { changed(document, changes) }
}

/// Returns the scenario of a changed document.
pub(crate) fn scenario_with(document: &Document, changes: &[ValueChange]) -> Option<Scenario> {
    skip_invalid(document.scenario_with(changes))
}

/// Returns a document with a duration set to a number of steps.
pub(crate) fn with_step(document: &Document, path: &Path, step: u64) -> Result<Document, EditError> {
    with_time(document, path, span(step))
}

pub(crate) fn with_time(document: &Document, path: &Path, time: Span) -> Result<Document, EditError> {
    document.edited(&[change(path, time)])
}

/// Runs the document with a start between two steps, which stands for no other one. Also returns the number of simulation steps.
pub(crate) fn sample_between_steps(document: &Document, path: &Path, start: Span) -> (Interval, u64) {
    let step = steps(start);
    let (interval, cost) = observed(step, (step, step), || {
        Some(Trial::new(&scenario_with(document, &[change(path, start)])?).settle())
    });
    (interval.only_at(start), cost)
}

/// Runs the document with the duration at `path` set to a number of steps. Returns the range of steps within `limits` in
/// which the run makes the same decisions, and the number of simulation steps.
pub(crate) fn sample(document: &Document, path: &Path, step: u64, limits: Steps) -> (Interval, u64) {
    observed(step, limits, || {
        let scenario = skip_invalid(with_step(document, path, step))?.scenario_varying(path).ok()?;
        Some(Trial::new(&scenario).settle())
    })
}

/// Returns the sample of a simulation in which the duration of `step` steps varies. `simulate`
/// returns `None` if the document is invalid.
pub(crate) fn observed(
    step: u64,
    limits: Steps,
    simulate: impl FnOnce() -> Option<Judged>,
) -> (Interval, u64) {
    let (judged, region) = observe(simulate);
    let region = within(region, step, limits);
    let steps = (step - region.before, step + region.after);
    let Some(judged) = judged else {
        return (Interval { outcome: Outcome::Invalid, proven: true, ..Interval::unknown(steps) }, 0);
    };
    let least = judged.verdict.map_times(|time| region.extremes(time).0);
    let most = judged.verdict.map_times(|time| region.extremes(time).1);
    let (outcome, assessment) = (Outcome::of_settled(&judged), Some(judged.assessment));
    (
        Interval {
            steps,
            offsets: (0, 0),
            outcome,
            proven: outcome != Outcome::Unknown,
            least,
            most,
            assessment,
        },
        judged.steps,
    )
}
