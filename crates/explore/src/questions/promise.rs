//! Expectations that must hold for every value of a duration.

use document::model::Expect;
use document::text::{join_words, length};
use document::{Dur, DurRange, ValueChange};
use kernel::{SimTime, Span};
use scenario::check::Case;
use scenario::expect::{Outcome as Checked, check_assessment, check_verdict};
use scenario::{Assessment, Availability, Data, Judged, Trial, Verdict};

use crate::kit::snapshots;
use crate::kit::strip::{Interval, StripSearch};
use crate::kit::trial::with_time;
use crate::kit::vary::Vary;
use crate::questions::tolerances::check_tolerances;

/// Returns the result of every expectation of a document: those for its own run, then those for a
/// range of values, then its tolerances. A range is sampled where its values cannot be proven.
pub fn check_expectations(case: &Case) -> Vec<Checked> {
    let mut of_one_run = case.clone();
    let tolerances: Vec<_> =
        of_one_run.scenario.expect.iter_mut().filter_map(|expect| expect.tolerances.take()).collect();
    let mut outcomes = of_one_run.check_expectations();
    for expect in &case.scenario.expect {
        let Some(ranges) = &expect.for_every else { continue };
        outcomes.extend(ranges.iter().map(|(path, range)| check_range(case, path, *range, expect)));
    }
    outcomes.extend(check_tolerances(&case.document, &tolerances));
    outcomes
}

fn check_range(case: &Case, path: &str, range: DurRange, expected: &Expect) -> Checked {
    let any =
        Assessment { data: Data::Intact, availability: Availability::Ok, is_unsafe: false, unsettled: None };
    let numbers = check(&Verdict::default(), any, expected).into_iter().map(|number| number.what);
    let what = format!(
        "{} for every {path} from {} to {}",
        join_words(&numbers.collect::<Vec<_>>(), "and"),
        length(range.from.0),
        length(range.to.0)
    );
    let found = contradiction(case, path, range, expected);
    snapshots::forget();
    match found {
        Ok(is_sampled) => Checked { what, ok: true, is_sampled, ..Checked::default() },
        Err((got, counterexample)) => Checked { what, got, counterexample, ..Checked::default() },
    }
}

/// Compares a run with an expectation. A run that has not settled meets none, unless it has done damage
/// already and no numbers are expected.
fn check(verdict: &Verdict, assessment: Assessment, expected: &Expect) -> Vec<Checked> {
    let of_assessment =
        expected.assessment.iter().flat_map(|expected| check_assessment(assessment, expected));
    let mut all: Vec<_> = of_assessment
        .chain(expected.verdict.iter().flat_map(|expected| check_verdict(verdict, expected)))
        .collect();
    let is_decided = assessment.data == Data::Damaged && expected.verdict.is_none();
    if let Some(why) = assessment.unsettled.filter(|_| !is_decided && all.iter().all(|part| part.ok)) {
        all.push(Checked {
            got: format!("an unknown outcome ({})", scenario::unsettled_reason(why)),
            ..Checked::default()
        });
    }
    all
}

/// Looks for a value with another verdict. Returns its verdict and the value. If there is none,
/// returns whether some values were not proven.
fn contradiction(
    case: &Case,
    path: &str,
    range: DurRange,
    expected: &Expect,
) -> Result<bool, (String, Option<ValueChange>)> {
    let vary = Vary::new(path, range).map_err(|why| (why, None))?;
    let search = StripSearch::new(&case.document, &vary);
    let mut search = search.map_err(|problems| (problems.to_string(), None))?;
    while let Some(interval) = search.examine_next() {
        let is_met = |verdict| {
            interval
                .assessment
                .is_some_and(|assessment| check(verdict, assessment, expected).iter().all(|part| part.ok))
        };
        if !(is_met(&interval.least) && is_met(&interval.most)) {
            return Err(counterexample(case, path, &interval, expected));
        }
    }
    let strip = search.strip();
    if strip.examined() < 1.0 {
        return Err((
            format!("an unknown outcome: the search reached its limit after {} runs", strip.runs),
            None,
        ));
    }
    Ok(strip.proven() < 1.0)
}

/// Returns the verdict for a value of an interval that contradicts the expectation, and the value.
/// Times change within the interval, and are most extreme at its ends.
fn counterexample(
    case: &Case,
    path: &str,
    interval: &Interval,
    expected: &Expect,
) -> (String, Option<ValueChange>) {
    let contradicts = |value: Span| {
        let (got, longer) = match with_time(&case.document, path, value)
            .map_err(document::Problems::from)
            .and_then(|document| document.scenario())
        {
            Ok(scenario) => {
                let wrong = |judged: Judged| {
                    let parts = check(&judged.verdict, judged.assessment, expected).into_iter();
                    join_words(&parts.filter(|part| !part.ok).map(|part| part.got).collect::<Vec<_>>(), "and")
                };
                let (plain, settled) = (Trial::new(&scenario).judge(), Trial::new(&scenario).settle());
                (wrong(settled), (wrong(plain) != wrong(settled)).then_some(settled.end))
            }
            Err(problems) => (problems.to_string(), None),
        };
        let value = Dur(value).to_string();
        let longer = longer
            .map_or_else(String::new, |end| format!(" and duration = {}", Dur(end.since(SimTime::ZERO))));
        (!got.is_empty()).then(|| {
            (
                format!("{got} with {path} = {value}{longer}"),
                Some(ValueChange { path: path.to_owned(), value }),
            )
        })
    };
    [interval.middle(), interval.from(), interval.to()].into_iter().find_map(contradicts).unwrap_or_default()
}
