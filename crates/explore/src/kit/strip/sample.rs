//! Runs a document with one value of the varied duration.

use document::{Document, Path, skip_invalid};
use kernel::{Span, observe};
use scenario::{Judged, Trial};

use super::Interval;
use crate::kit::cover::{Steps, within};
use crate::kit::outcome::Outcome;
use crate::kit::timed_fault::{steps, with_step};
use crate::kit::trial::{change, scenario_with};

/// Runs the document with a start between two steps, which stands for no other one. Also returns the number of simulation steps.
pub(super) fn sample_between_steps(document: &Document, path: &Path, start: Span) -> (Interval, u64) {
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
