//! Searches over many runs of a document.

use document::model::FaultKind;
use document::{Path, Problem, hint};
use explore::{FixSearch, OddsSearch, SearchOptions, Vary, report};
use scenario::link::Link;
use serde_json::{Map, Value};

use crate::options::{changed, known_options, object};
use crate::problems::{VariantProblems, problem};

const FAULTS_MAX: u64 = SearchOptions::FAULTS_MAX;

/// Returns the report of `fencepost odds --json`. `vary` is a JSON object with one or two paths and
/// ranges.
pub(crate) fn odds(document: &str, vary: &str, options: &str) -> Result<Value, VariantProblems> {
    let document = changed(document, &object(options)?)?;
    let vary = ranges(vary)?;
    let (first, second) = match vary.as_slice() {
        [first] => (first, None),
        [first, second] => (first, Some(second)),
        _ => return Err(wrong_count("one or two durations", &vary).into()),
    };
    let mut search = OddsSearch::new(&document, first, second)?;
    search.finish();
    Ok(report::odds_json(&search.odds()?, &document.scenario()?))
}

/// Returns the report of `fencepost fix --json`. `vary` is a JSON object with a path and a range, or an
/// empty one.
pub(crate) fn fix(document: &str, vary: &str, options: &str) -> Result<Value, VariantProblems> {
    let document = changed(document, &object(options)?)?;
    let vary = ranges(vary)?;
    let search = match vary.as_slice() {
        [] => FixSearch::of(&document)?,
        [vary] => FixSearch::new(&document, vary)?,
        _ => return Err(wrong_count("one duration", &vary).into()),
    };
    let mut search = search.for_every_cell();
    while !search.advance(u64::MAX) {}
    let assumptions = scenario::listing::assumptions(&document, &document.scenario()?);
    let fixes = search.result();
    let mut json = report::fixes_json(&fixes, &assumptions, fixes.warning(&document).as_ref());
    json["table"] = search.whole_table().json(&fixes, &document);
    Ok(json)
}

/// Returns the report of `fencepost search --json`.
pub(crate) fn search(document: &str, options: &str) -> Result<Value, VariantProblems> {
    let mut options = known_options(options, &["faults", "kinds", "budget"])?;
    let bounds = bounds(&mut options)?;
    let variant = options.get("variant").and_then(Value::as_str);
    let document = changed(document, &options)?;
    let mut search = bounds.start(&document)?;
    while !search.advance(u64::MAX) {}
    let answer = search.answer();
    let link = answer.result.found.as_ref().map(|found| {
        let fault = found.faults.first().map(String::as_str);
        format!("#{}", Link::to_run(&found.document, variant, fault).fragment())
    });
    Ok(report::search_answer_json(&answer, link.as_deref()))
}

/// Takes the bounds of a search out of the options.
fn bounds(options: &mut Map<String, Value>) -> Result<SearchOptions, Problem> {
    let mut bounds = SearchOptions::default();
    if let Some(faults) = options.shift_remove("faults") {
        let count = faults.as_u64().filter(|count| (1..=FAULTS_MAX).contains(count));
        let wrong = || problem("options.faults", format!("expected an integer from 1 to {FAULTS_MAX}"));
        bounds.faults = count.ok_or_else(wrong)? as usize;
    }
    if let Some(budget) = options.shift_remove("budget") {
        let count = budget.as_u64().filter(|count| *count > 0);
        bounds.budget = count.ok_or_else(|| problem("options.budget", "expected an integer above 0"))?;
    }
    if let Some(kinds) = options.shift_remove("kinds") {
        let kinds = kinds.as_array().ok_or_else(|| problem("options.kinds", "expected a list of kinds"))?;
        bounds.kinds = Some(kinds.iter().map(kind).collect::<Result<_, _>>()?);
    }
    Ok(bounds)
}

fn kind(name: &Value) -> Result<FaultKind, Problem> {
    let kind = FaultKind::ALL.into_iter().find(|kind| name.as_str() == Some(kind.name()));
    kind.ok_or_else(|| {
        let hint = hint(name.as_str().unwrap_or_default(), FaultKind::ALL.map(FaultKind::name));
        Problem { hint, ..problem("options.kinds", format!("unknown kind of fault {name}")) }
    })
}

fn ranges(text: &str) -> Result<Vec<Vary>, Problem> {
    let ranges: Map<String, Value> = serde_json::from_str(text)
        .map_err(|_| problem("vary", "expected an object such as { \"fault.a-pause.at\": \"0s..60s\" }"))?;
    let vary = ranges.iter().map(|(path, range)| {
        let range = range.as_str().ok_or("expected a range of durations such as \"0s..60s\"".to_owned());
        let vary = range.and_then(|range| Vary::new(Path::parse(path), range.parse()?));
        vary.map_err(|why| problem(&format!("vary.{path}"), why))
    });
    vary.collect()
}

fn wrong_count(expected: &str, vary: &[Vary]) -> Problem {
    problem("vary", format!("expected {expected}, found {}", vary.len()))
}
