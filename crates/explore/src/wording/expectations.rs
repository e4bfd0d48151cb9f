//! The expectations of a document, each with what it requires and what was found.

use document::model::{Expect, ExpectTolerances};
use document::text::{join_words, length};
use document::{Document, Dur, DurRange, Path, ValueChange};
use kernel::SimTime;
use scenario::check::Case;
use scenario::expect::Outcome;
use scenario::{Assessment, Availability, Data, Judged, Verdict};

use crate::kit::claim::Extent;
use crate::kit::vary::Vary;
use crate::questions::promise::{Contradiction, compare, examine};
use crate::questions::tolerances::{Effort, Figure, FigureGroup, ToleranceSearch};

/// Returns the result of every expectation of a document: those for its own run, then those for a
/// range of values, then its tolerances. A range is sampled where its values cannot be proven.
pub fn check_expectations(case: &Case) -> Vec<Outcome> {
    let mut of_one_run = case.clone();
    let tolerances: Vec<_> =
        of_one_run.scenario.expect.iter_mut().filter_map(|expect| expect.tolerances.take()).collect();
    let mut outcomes = of_one_run.check_expectations();
    for expect in &case.scenario.expect {
        let Some(ranges) = &expect.for_every else { continue };
        outcomes
            .extend(ranges.iter().map(|(path, range)| check_range(case, &Path::parse(path), *range, expect)));
    }
    outcomes.extend(check_tolerances(&case.document, &tolerances));
    outcomes
}

fn check_range(case: &Case, path: &Path, range: DurRange, expected: &Expect) -> Outcome {
    let any =
        Assessment { data: Data::Intact, availability: Availability::Ok, is_unsafe: false, unsettled: None };
    let numbers = compare(&Verdict::default(), any, expected).0.into_iter().map(|number| number.what);
    let what = format!(
        "{} for every {path} from {} to {}",
        join_words(&numbers.collect::<Vec<_>>(), "and"),
        length(range.from.0),
        length(range.to.0)
    );
    let (got, value) =
        match Vary::new(path.clone(), range).map(|vary| examine(&case.document, &vary, expected)) {
            Ok(Ok(is_sampled)) => return Outcome { what, ok: true, is_sampled, ..Outcome::default() },
            Ok(Err(contradiction)) => found(&contradiction, path, expected),
            Err(why) => (why, None),
        };
    let counterexample = value.map(|value| ValueChange::new(path.clone(), &value.to_string()));
    Outcome { what, got, counterexample, ..Outcome::default() }
}

/// Says what was found instead of the expected result, and returns the value that has it.
fn found(contradiction: &Contradiction, path: &Path, expected: &Expect) -> (String, Option<Dur>) {
    match contradiction {
        Contradiction::Invalid(problems) => (problems.to_string(), None),
        Contradiction::Unfinished(runs) => {
            (format!("an unknown outcome: the search reached its limit after {runs} runs"), None)
        }
        Contradiction::InvalidValue(value, problems) => {
            (format!("{problems} with {path} = {}", Dur(*value)), Some(Dur(*value)))
        }
        Contradiction::Value(value, runs) => {
            let [plain, settled] = runs.each_ref().map(|run| wrong_parts(run, expected));
            let mut got = format!("{settled} with {path} = {}", Dur(*value));
            if plain != settled {
                got += &format!(" and duration = {}", Dur(runs[1].end.since(SimTime::ZERO)));
            }
            (got, Some(Dur(*value)))
        }
        Contradiction::Unconfirmed => (String::new(), None),
    }
}

fn wrong_parts(run: &Judged, expected: &Expect) -> String {
    let (parts, unsettled) = compare(&run.verdict, run.assessment, expected);
    let mut wrong: Vec<String> = parts.into_iter().filter(|part| !part.ok).map(|part| part.got).collect();
    wrong.extend(unsettled.map(|why| format!("an unknown outcome ({})", scenario::unsettled_reason(why))));
    join_words(&wrong, "and")
}

/// Returns one result for each required figure. A figure without a value fails.
fn check_tolerances(document: &Document, expected: &[ExpectTolerances]) -> Vec<Outcome> {
    let required: Vec<_> = expected.iter().flat_map(ExpectTolerances::required).collect();
    if required.is_empty() {
        return Vec::new();
    }
    let figures: Vec<Figure> = required.iter().filter_map(|(name, _)| Figure::named(name)).collect();
    let sheet = ToleranceSearch::of_figures(document, &figures, Effort::Full).map(ToleranceSearch::finish);
    let check = |(name, wanted): (&str, Dur)| {
        let (figure, wanted) = (Figure::named(name), Extent::Time(wanted.0));
        let what = match figure.map(Figure::group) {
            Some(FigureGroup::Takeover | FigureGroup::Overlap) => format!("{name} = {wanted} or less"),
            Some(FigureGroup::Risk) => format!("{name} = more than {wanted}"),
            Some(FigureGroup::Survival) | None => format!("{name} = {wanted} or more"),
        };
        match sheet.as_ref().map(|sheet| sheet.get(figure?)) {
            Ok(Some(found)) if found.meets(wanted) => {
                Outcome { what, ok: true, is_sampled: !found.proven, ..Outcome::default() }
            }
            Ok(Some(found)) => {
                let got = format!("{name}: {}", found.value_text());
                Outcome { what, got, link: found.link(), ..Outcome::default() }
            }
            Ok(None) => Outcome { what, got: "no such tolerance".to_owned(), ..Outcome::default() },
            Err(problems) => Outcome { what, got: problems.to_string(), ..Outcome::default() },
        }
    };
    required.into_iter().map(check).collect()
}
