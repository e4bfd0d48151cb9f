//! Tests of `fencepost-import`.

#[path = "../common/mod.rs"]
mod common;

mod candidates;
mod differences;
mod evidence;
mod formats;
mod implied;
mod incidents;
mod lines;
mod quoted;
mod recorded;
mod settings;
mod silences;
mod warnings;

use document::Document;
use import::Import;

use crate::common::{one, read};

/// Returns a value of the document.
fn value(import: &Import, path: &str) -> String {
    let value = Document::parse(&import.document).unwrap().get(path);
    value.unwrap_or_else(|| panic!("no {path} in {}", import.document)).trim_matches('"').to_owned()
}

/// Imports lines, each with its time in seconds after 8 o'clock.
fn timed(lines: &[(f64, &str)]) -> Import {
    let line = |(at, text): &(f64, &str)| {
        format!("2026-05-06T08:{:02}:{:06.3}Z {text}\n", (at / 60.0).floor(), at % 60.0)
    };
    one(&lines.iter().map(line).collect::<String>())
}

/// Returns the worker of each term in the simulation.
fn holders(import: &Import) -> Vec<String> {
    let run = scenario::simulate(&Document::parse(&import.document).unwrap().scenario().unwrap());
    run.facts.beliefs.iter().map(|belief| run.topology.name(belief.worker).to_owned()).collect()
}

fn is_assumed(import: &Import, key: &str) -> bool {
    import.assumed.iter().any(|assumed| assumed.key == key)
}

/// Returns the events as "time party kind".
fn events(import: &Import) -> Vec<String> {
    import
        .observed
        .iter()
        .map(|event| format!("{} {} {}", event.at, event.party, event.kind.name()))
        .collect()
}

/// Returns the time of day at which the first holder stops in the simulation, in milliseconds.
fn simulated_stop(import: &Import) -> Option<i64> {
    let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
    let run = scenario::simulate(&scenario);
    // The work of Patroni outlives the program whose log it is.
    let crash = run.facts.blocks.iter().find(|block| run.topology.fault(block.fault).kind.is_crash());
    let at = run.facts.beliefs[0].ended.map(|(at, _)| at).or(crash.map(|crash| crash.from))?;
    Some(millis(&scenario.local_start().unwrap().time_of_day(at)))
}

/// Returns the time of day of the first event `gave-up` in the simulation, in milliseconds.
fn simulated_loss(import: &Import) -> Option<i64> {
    let scenario = Document::parse(&import.document).unwrap().scenario().unwrap();
    let run = scenario::simulate(&scenario);
    let event = run.events.iter().find(|event| event.kind == document::model::EventKind::GaveUp)?;
    Some(millis(&scenario.local_start().unwrap().time_of_day(event.at)))
}

fn millis(time_of_day: &str) -> i64 {
    format!("1970-01-01 {time_of_day}").parse::<document::ClockTime>().unwrap().0 / 1_000
}
