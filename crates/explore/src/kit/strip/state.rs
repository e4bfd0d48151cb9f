//! Intervals as plain values, which a search saves as JSON.

use scenario::{Assessment, Availability, Data, Unsettled, Verdict};
use serde_json::Value;

use super::Interval;
use crate::kit::outcome::Outcome;

/// Steps, outcome, `proven`, the lowest and highest numbers of the verdict, and the assessment.
pub(super) type IntervalState = ((u64, u64), String, bool, Vec<u64>, Vec<u64>, Option<AssessmentState>);
/// Fields of an assessment, with the indices of their values.
type AssessmentState = (usize, usize, bool, Option<usize>);

fn saved_assessment(Assessment { data, availability, is_unsafe, unsettled }: Assessment) -> AssessmentState {
    (data as usize, availability as usize, is_unsafe, unsettled.map(|why| why as usize))
}

fn restored_assessment((data, availability, is_unsafe, unsettled): AssessmentState) -> Option<Assessment> {
    let unsettled = match unsettled {
        Some(why) => Some(*Unsettled::ALL.get(why)?),
        None => None,
    };
    Some(Assessment {
        data: *Data::ALL.get(data)?,
        availability: *Availability::ALL.get(availability)?,
        is_unsafe,
        unsettled,
    })
}

pub(super) fn saved(interval: &Interval) -> IntervalState {
    let Interval { steps, outcome, proven, least, most, assessment, .. } = interval;
    let assessment = assessment.map(saved_assessment);
    (*steps, outcome.name().to_owned(), *proven, least.to_integers(), most.to_integers(), assessment)
}

pub(super) fn all_restored(saved: &Value) -> Option<Vec<Interval>> {
    let states: Vec<IntervalState> = serde_json::from_value(saved.clone()).ok()?;
    states.into_iter().map(restored).collect()
}

/// Returns `None` if the values contradict each other.
fn restored((steps, outcome, proven, least, most, assessment): IntervalState) -> Option<Interval> {
    let outcome = Outcome::ALL.into_iter().find(|known| known.name() == outcome)?;
    let (least, most) = (Verdict::from_integers(&least)?, Verdict::from_integers(&most)?);
    let assessment = match assessment {
        Some(state) => Some(restored_assessment(state)?),
        None => None,
    };
    // Releases up to `0bcccf22` saved another outcome for two workers that work at once without a common store.
    let is_concurrent = assessment.is_some_and(|runs| runs.is_unsafe && runs.data == Data::NotModelled);
    let outcome = if is_concurrent { Outcome::Harm } else { outcome };
    let fits_verdict = match assessment {
        Some(assessment) => outcome == Outcome::of_assessed(&most, assessment),
        None => matches!(outcome, Outcome::Invalid | Outcome::Unknown),
    };
    let interval = Interval { steps, offsets: (0, 0), outcome, proven, least, most, assessment };
    (steps.0 <= steps.1 && least.max(most) == most && fits_verdict).then_some(interval)
}
