//! Expectations that must hold for every value of a duration.

use document::model::Expect;
use document::{Document, Problems};
use kernel::Span;
use scenario::expect::{Outcome as Checked, check_assessment, check_verdict};
use scenario::{Assessment, Data, Judged, Trial, Unsettled, Verdict};

use crate::kit::strip::{Interval, StripSearch, forget_snapshots};
use crate::kit::trial::with_time;
use crate::kit::vary::Vary;

/// Reason for which an expectation is not met for a range.
pub(crate) enum Contradiction {
    /// The duration cannot vary.
    Invalid(Problems),
    /// The search has reached its limit after this number of runs.
    Unfinished(u64),
    /// The document does not allow this value.
    InvalidValue(Span, Problems),
    /// The run with this value has another result. Its runs are the one up to the duration, and the settled one.
    Value(Span, Box<[Judged; 2]>),
    /// An interval has another result, but none of the values that were tried in it.
    Unconfirmed,
}

/// Compares a run with each part of an expectation. Also returns the reason for which a run that meets them all has not
/// settled, unless it has done damage already and no numbers are expected.
pub(crate) fn compare(
    verdict: &Verdict,
    assessment: Assessment,
    expected: &Expect,
) -> (Vec<Checked>, Option<Unsettled>) {
    let of_assessment =
        expected.assessment.iter().flat_map(|expected| check_assessment(assessment, expected));
    let parts: Vec<_> = of_assessment
        .chain(expected.verdict.iter().flat_map(|expected| check_verdict(verdict, expected)))
        .collect();
    let is_decided = assessment.data == Data::Damaged && expected.verdict.is_none();
    let is_open = !is_decided && parts.iter().all(|part| part.ok);
    (parts, if is_open { assessment.unsettled } else { None })
}

fn meets(verdict: &Verdict, assessment: Assessment, expected: &Expect) -> bool {
    let (parts, unsettled) = compare(verdict, assessment, expected);
    unsettled.is_none() && parts.iter().all(|part| part.ok)
}

/// Looks for a value with another result. If there is none, returns whether some values were only sampled.
pub(crate) fn examine(document: &Document, vary: &Vary, expected: &Expect) -> Result<bool, Contradiction> {
    let found = search(document, vary, expected);
    forget_snapshots();
    found
}

fn search(document: &Document, vary: &Vary, expected: &Expect) -> Result<bool, Contradiction> {
    let mut search = StripSearch::new(document, vary).map_err(Contradiction::Invalid)?;
    while let Some(interval) = search.examine_next() {
        let is_met =
            |verdict| interval.assessment.is_some_and(|assessment| meets(verdict, assessment, expected));
        if !(is_met(&interval.least) && is_met(&interval.most)) {
            return Err(counterexample(document, vary, &interval, expected));
        }
    }
    let strip = search.strip();
    if strip.examined() < 1.0 {
        return Err(Contradiction::Unfinished(strip.runs));
    }
    Ok(strip.proven() < 1.0)
}

/// Finds a value of an interval that contradicts the expectation. Times change within the interval, and are most extreme
/// at its ends.
fn counterexample(document: &Document, vary: &Vary, interval: &Interval, expected: &Expect) -> Contradiction {
    for value in [interval.middle(), interval.from(), interval.to()] {
        let changed = with_time(document, &vary.path, value).map_err(Problems::from);
        let scenario = match changed.and_then(|document| document.scenario()) {
            Ok(scenario) => scenario,
            Err(problems) => return Contradiction::InvalidValue(value, problems),
        };
        let settled = Trial::new(&scenario).settle();
        if !meets(&settled.verdict, settled.assessment, expected) {
            return Contradiction::Value(value, Box::new([Trial::new(&scenario).judge(), settled]));
        }
    }
    Contradiction::Unconfirmed
}
