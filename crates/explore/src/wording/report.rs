//! Reports the results of searches as JSON and as CSV. Other programs read them: the names and
//! the order of the fields are stable, and `npm/core.d.ts` declares their types.

use std::fmt::Write as _;

use document::model::Scenario;
use document::product::{Evidence, Snippet};
use document::{Dur, Owner, Path};
use kernel::Span;
use scenario::listing::Assumption;
use scenario::{Amount, VerdictNumber};
use serde_json::{Map, Value, json};

use super::claims;
use crate::kit::failed_run::{FailedRun, Origin};
use crate::kit::outcome::Outcome;
use crate::kit::strip::{Interval, Strip};
use crate::questions::counterexample::{Coverage, SearchAnswer, SearchResult};
use crate::questions::fixes::{Cost, Fix, Fixes};
use crate::questions::longest_safe::LongestSafe;
use crate::questions::odds::Odds;
use crate::questions::safety::Safety;

/// Returns an object with the fields `runs`, `proven`, `harm`, `longest_safe_us` and `intervals`. If
/// two durations vary, `rows` replaces the last two: each row has the `value_us` of the second
/// duration, and `proven`, `harm` and `intervals` for this value. `unknown`, `claims` and `evidence` follow.
pub fn odds_json(odds: &Odds, scenario: &Scenario) -> Value {
    let mut out = Map::new();
    out.insert("runs".to_owned(), odds.runs().into());
    out.insert("proven".to_owned(), odds.proven().into());
    out.insert("harm".to_owned(), odds.share(Outcome::Harm).into());
    match odds.rows.as_slice() {
        [(None, strip)] => {
            let longest_safe = odds.longest_safe.as_ref().and_then(LongestSafe::length);
            out.insert("longest_safe_us".to_owned(), longest_safe.map(Span::as_micros).into());
            out.insert("intervals".to_owned(), intervals(strip));
        }
        rows => {
            let row = |(value, strip): &(Option<Span>, Strip)| {
                json!({
                    "value_us": value.map(Span::as_micros),
                    "proven": strip.proven(),
                    "harm": strip.share(Outcome::Harm),
                    "intervals": intervals(strip),
                })
            };
            out.insert("rows".to_owned(), rows.iter().map(row).collect());
        }
    }
    out.insert("unknown".to_owned(), odds.share(Outcome::Unknown).into());
    out.insert("claims".to_owned(), claims::json(&odds.claims()));
    out.insert("evidence".to_owned(), Evidence::of(scenario).json());
    Value::Object(out)
}

fn intervals(strip: &Strip) -> Value {
    let interval = |interval: &Interval| {
        json!({
            "from_us": interval.from().as_micros(),
            "to_us": interval.to().as_micros(),
            "outcome": interval.outcome.name(),
            "proven": interval.proven,
            "verdict": verdict(interval),
            "assessment": interval.assessment.map(|assessment| {
                json!({ "data": assessment.data.name(), "availability": assessment.availability.name() })
            }),
            "unsettled": interval.unsettled().map(scenario::unsettled_reason),
        })
    };
    strip.intervals().iter().map(interval).collect()
}

/// Returns the lowest and the highest value of each number, or null without a verdict.
fn verdict(interval: &Interval) -> Value {
    let number = |number: &VerdictNumber| {
        let value = match extremes(interval, *number) {
            (min, max) if min == max && matches!(number.of(&interval.least), Amount::Count(_)) => min.into(),
            (min, max) => json!({ "min": min, "max": max }),
        };
        (number.json_name().to_owned(), value)
    };
    match has_verdict(interval) {
        true => Value::Object(VerdictNumber::ALL.iter().map(number).collect()),
        false => Value::Null,
    }
}

/// Returns a line for each interval. With a second duration, the first column has its value.
pub fn csv(odds: &Odds) -> String {
    let mut out = String::new();
    let _ =
        write!(out, "{}from_us,to_us,outcome,proven", if odds.second.is_some() { "value_us," } else { "" });
    for number in VerdictNumber::ALL {
        let _ = write!(out, ",{0}_min,{0}_max", number.json_name());
    }
    out.push_str(",data,availability\n");
    for (value, strip) in &odds.rows {
        for interval in strip.intervals() {
            if let Some(value) = value {
                let _ = write!(out, "{},", value.as_micros());
            }
            let (from, to) = (interval.from().as_micros(), interval.to().as_micros());
            let _ = write!(out, "{from},{to},{},{}", interval.outcome.name(), interval.proven);
            for number in VerdictNumber::ALL {
                let _ = match has_verdict(interval).then(|| extremes(interval, *number)) {
                    Some((min, max)) => write!(out, ",{min},{max}"),
                    None => write!(out, ",,"),
                };
            }
            let names = interval
                .assessment
                .map(|assessment| (assessment.data.name(), assessment.availability.name()));
            let (data, availability) = names.unwrap_or_default();
            let _ = writeln!(out, ",{data},{availability}");
        }
    }
    out
}

/// Returns an object with the fields `runs`, `harm` and `cost` without a change, `fixes`, and the
/// `failures` that they repair. Its `text` also has the assumptions of the scenario as written, and the
/// [warning](Fixes::warning) of a fault that would do damage.
pub fn fixes_json(fixes: &Fixes, assumptions: &[Assumption], warning: Option<&Safety>) -> Value {
    let warning = warning.map(Safety::text);
    let mut lines = vec![fixes.summary()];
    lines.extend(assumptions.iter().map(Assumption::text).chain(warning.clone()));
    let fix = |fix: &Fix| {
        let snippets = fix.snippets();
        let preconditions: Vec<&str> =
            fix.remedies.iter().filter_map(|remedy| remedy.kind.precondition()).collect();
        json!({
            "name": fix.name(),
            "set": set(&fix.changes),
            "harm": fix.harm,
            "proven": fix.proven,
            "limit": fix.limit.map(|limit| Dur(limit).to_string()),
            "cost": cost(&fix.cost),
            "sort": fix.sort().name(),
            "settings": fix.remedies.iter().filter_map(|remedy| remedy.setting).collect::<Vec<_>>(),
            "as": by_format(&snippets, |snippet| &snippet.text),
            "places": by_format(&snippets, |snippet| snippet.place),
            "repairs": fixes.failures.get(fix.repairs).map(|run| run.failure.name()),
            "purpose": fix.purpose(fixes).name(),
            "precondition": preconditions.join(" "),
            "removes": fix.removes,
            "text": fixes.effect_of(fix),
            "still_breaks": fix.still_breaks.iter().map(failed_run).collect::<Vec<_>>(),
            "action": fixes.lines_of(fix).heading,
            "lint_error": fix.lint_error.map(document::lint::Rule::name),
        })
    };
    json!({
        "runs": fixes.runs,
        "harm": fixes.before,
        "cost": cost(&fixes.cost),
        "fixes": fixes.fixes.iter().map(fix).collect::<Vec<_>>(),
        "failures": fixes.failures.iter().map(failed_run).collect::<Vec<_>>(),
        "nothing_to_fix": fixes.needs_no_fix(),
        "tried": fixes.tried_phrases(),
        "complete": fixes.is_over && !fixes.is_cut_short,
        "text": lines.join("\n"),
        "covers": fixes.coverage(),
        "evidence": fixes.evidence.json(),
        "claims": claims::json(&fixes.claims()),
        "assumptions": assumptions.iter().map(Assumption::json).collect::<Value>(),
        "warning": warning,
    })
}

/// Returns one part of each snippet, under the name of its format.
pub(crate) fn by_format(snippets: &[Snippet], part: fn(&Snippet) -> &str) -> Map<String, Value> {
    snippets.iter().map(|snippet| (snippet.format.to_owned(), part(snippet).into())).collect()
}

pub(crate) fn set(changes: &[document::ValueChange]) -> Map<String, Value> {
    changes.iter().map(|change| (change.path.clone(), change.value.as_str().into())).collect()
}

fn failed_run(run: &FailedRun) -> Value {
    let origin = match run.origin {
        Origin::New => "new",
        Origin::Remains => "remains",
        Origin::RepeatedWrite => "repeated-write",
    };
    json!({ "failure": run.failure.name(), "condition": run.condition(), "set": set(&run.changes), "origin": origin })
}

fn cost(cost: &Cost) -> Value {
    json!({
        "takeover_us": cost.takeover.as_micros(),
        "renewals_per_second": cost.renewals_per_second,
        "renewals_per_held_second": cost.renewals_per_held_second,
        "takes_over": cost.takes_over,
    })
}

/// Returns an object with the fields `found`, `runs`, `faults`, `verdict`, `link` and `covered`.
/// Without a counterexample, `faults` is empty, and `verdict` and `link` are null.
pub fn search_json(result: &SearchResult, link: Option<&str>) -> Value {
    let found = result.found.as_ref();
    let faults = |found: &crate::questions::counterexample::Counterexample| -> Vec<Value> {
        let paths = found.faults.iter().map(|id| Path::table(Owner::Fault, id));
        let mut faults: Vec<Value> = paths.filter_map(|path| found.document.at(&path).map(plain)).collect();
        // A pause always names its point, also the default.
        for pause in faults.iter_mut().filter(|fault| fault["kind"] == "pause" && fault["point"].is_null()) {
            pause["point"] = "before-input".into();
        }
        faults
    };
    let runs_with = |availability| {
        result.disruptions.iter().find(|seen| seen.availability == availability).map_or(0, |seen| seen.runs)
    };
    let numbers = found.map(|found| {
        let number = |number: &VerdictNumber| {
            (number.json_name().to_owned(), number.of(&found.verdict).integer().into())
        };
        VerdictNumber::ALL.iter().map(number).collect::<Map<_, _>>()
    });
    let Coverage {
        single_faults,
        starts,
        combinations,
        takeovers,
        late_writes,
        rejected_tokens,
        untried_faults,
    } = result.covered;
    json!({
        "found": found.is_some(),
        "runs": result.runs,
        "faults": found.map(faults).unwrap_or_default(),
        "verdict": numbers,
        "link": link,
        "covered": {
            "single_faults": single_faults,
            "starts": starts,
            "combinations": combinations,
            "takeovers": takeovers,
            "late_writes": late_writes,
            "rejected_tokens": rejected_tokens,
            "untried_faults": untried_faults,
            "judged": result.judged,
            "unjudged": result.unjudged.iter().map(|(_, runs)| runs).sum::<u64>(),
            "lost": runs_with(scenario::Availability::Lost),
            "stuck": runs_with(scenario::Availability::Stuck),
            "no_progress": runs_with(scenario::Availability::NoProgress),
        },
        "concurrent_faults": result.concurrent().map(faults),
        "duration_us": found.and_then(|found| Some(found.document.scenario().ok()?.duration.as_micros())),
        "end": result.end.name(),
        "sentence": result.sentence(),
        "notes": result.notes(),
        "claims": claims::json(&result.claims()),
    })
}

/// Returns the object of [`search_json`], with the words of the answer and the further fields `instruction`, `flaw` and
/// `repeated_write`.
pub fn search_answer_json(answer: &SearchAnswer, link: Option<&str>) -> Value {
    let mut report = search_json(&answer.result, link);
    report["sentence"] = answer.sentence().into();
    report["notes"] = answer.notes().into();
    report["instruction"] = answer.instruction().into();
    report["flaw"] = answer.has_flaw.into();
    report["coverage"] = answer.covered.json();
    report["repeated_write"] = answer.repeats_write.into();
    report
}

/// Converts a value of a document.
fn plain(value: &document::Value) -> Value {
    match value {
        document::Value::String(text) | document::Value::Float(text) | document::Value::Datetime(text) => {
            text.as_str().into()
        }
        document::Value::Integer(number) => (*number).into(),
        document::Value::Boolean(yes) => (*yes).into(),
        document::Value::Array(items) => items.iter().map(plain).collect(),
        document::Value::Table(table) => {
            Value::Object(table.iter().map(|(key, value)| (key.to_owned(), plain(value))).collect())
        }
    }
}

fn has_verdict(interval: &Interval) -> bool {
    !matches!(interval.outcome, Outcome::Invalid | Outcome::Unknown)
}

/// Returns the lowest and the highest value of a number, times in microseconds.
fn extremes(interval: &Interval, number: VerdictNumber) -> (u64, u64) {
    (number.of(&interval.least).integer(), number.of(&interval.most).integer())
}
