//! Tolerances of a document's settings, and settings that meet goals.

use document::{Problem, hint};
use explore::{Goals, Tolerances, TuneSearch};
use serde_json::{Map, Value};

use crate::options::{changed, object};
use crate::problems::{VariantProblems, problem};

/// Returns the report of `fencepost tolerances --json`.
pub(crate) fn tolerances(document: &str, options: &str) -> Result<Value, VariantProblems> {
    Ok(Tolerances::of(&changed(document, &object(options)?)?)?.json())
}

/// Returns the report of `fencepost tune --json`.
pub(crate) fn tune(document: &str, goals: &str, options: &str) -> Result<Value, VariantProblems> {
    let mut search = TuneSearch::new(&changed(document, &object(options)?)?, &read_goals(goals)?)?;
    search.advance(u64::MAX);
    Ok(search.result().ok_or_else(|| problem("lock", "the scenario has no tolerances"))?.json())
}

fn read_goals(text: &str) -> Result<Goals, Problem> {
    let object: Map<String, Value> = serde_json::from_str(text).map_err(|_| {
        problem("goals", "expected an object such as { \"survive\": { \"outage\": \"30s\" } }")
    })?;
    let mut goals = Goals::default();
    for (key, value) in &object {
        let path = format!("goals.{key}");
        match key.as_str() {
            "survive" => {
                let faults = value
                    .as_object()
                    .ok_or_else(|| problem(&path, "expected an object with faults as keys"))?;
                for (name, time) in faults {
                    let added = duration(time).and_then(|time| goals.add_survival(&format!("{name}={time}")));
                    added.map_err(|why| problem(&format!("{path}.{name}"), why))?;
                }
            }
            "takeover" => {
                goals.takeover =
                    Some(duration(value).and_then(Goals::duration).map_err(|why| problem(&path, why))?);
            }
            _ => {
                return Err(Problem {
                    hint: hint(key, ["survive", "takeover"]),
                    ..problem(&path, "unknown goal")
                });
            }
        }
    }
    Ok(goals)
}

fn duration(value: &Value) -> Result<&str, String> {
    value.as_str().ok_or_else(|| format!("expected a duration such as \"30s\", found {value}"))
}
