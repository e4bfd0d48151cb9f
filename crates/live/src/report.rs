//! Reports a recording next to the simulation of the same document.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow};
use document::model::{Recording, Scenario};
use document::text::count;
use document::{Document, Value};
use explore::Outcome;
use scenario::compare::divergence;
use scenario::report::{Columns, json_text, markdown};
use scenario::{Run, numbers, simulate};
use timeline::svg::{SvgOptions, svg};

use crate::run::Recorded;

/// Prints the comparison, writes the files, and returns the outcome of the recording.
pub(crate) fn report(
    mut document: Document,
    scenario: &Scenario,
    recorded: Recorded,
    files: &[PathBuf],
) -> Result<Outcome> {
    let Recorded { on, events, duplicates } = recorded;
    let recording = Recording { on, events };
    let mut run = Run::recorded(scenario, &recording).map_err(|why| anyhow!("{why}"))?;
    let mut simulated = simulate(scenario);
    simulated.headline.because = scenario::why::causes(&simulated);
    print!("{}", comparison(&run, &simulated, &recording.on));
    run.scenario.title.push_str(&format!(" (recorded on {})", recording.on));
    for (store, rows) in duplicates.iter().filter(|(_, rows)| *rows > 0) {
        println!("\nThe table \"{store}\" has {} duplicate rows.", count(*rows as u64));
    }
    let list = |lines: Vec<String>| Value::Array(lines.into_iter().map(Value::String).collect());
    for (key, value) in [("on", Value::String(recording.on)), ("events", list(recording.events))] {
        let path = format!("recording.{key}");
        document.set_value(&path, value).map_err(|problem| anyhow!("{problem}"))?;
    }
    files.iter().try_for_each(|file| write(file, &document, &run))?;
    Ok(Outcome::of(&run.verdict))
}

fn comparison(recorded: &Run, simulated: &Run, on: &str) -> String {
    let mut out = format!("{}\n", recorded.scenario.title);
    for (what, run) in [(format!("Recorded on {on}"), recorded), ("Simulated".to_owned(), simulated)] {
        out.push_str(&format!("\n{what}\n"));
        out.extend(run.headline.lines().map(|line| format!("  {line}\n")));
    }
    let mut verdict = Columns::new("Verdict", &["", "recorded", "simulated"]);
    for ((number, one), (_, other)) in numbers(&recorded.verdict).zip(numbers(&simulated.verdict)) {
        if !one.is_zero() || !other.is_zero() {
            verdict.row([number.name().to_owned(), one.text(), other.text()]);
        }
    }
    verdict.write(&mut out);
    let differences = divergence(recorded, simulated);
    let sides =
        [("Only recorded", recorded, differences.one), ("Only simulated", simulated, differences.other)];
    for (title, run, events) in sides {
        let mut columns = Columns::new(title, &["at", "process", "event"]);
        for event in events.iter().filter_map(|index| run.events.get(*index)) {
            let at = document::text::seconds(event.at.as_micros() as i64, 3);
            columns.row([at, run.name(event.process).to_owned(), event.text.clone()]);
        }
        columns.write(&mut out);
    }
    out
}

/// Writes a file in the format of its extension.
fn write(file: &Path, document: &Document, run: &Run) -> Result<()> {
    let text = match file.extension().and_then(|extension| extension.to_str()) {
        Some("toml") => document.to_toml(),
        Some("svg") => svg(run, &SvgOptions::default()),
        Some("json") => json_text(run, &[], false),
        _ => markdown(run, &[]),
    };
    std::fs::write(file, text).with_context(|| format!("cannot write {}", file.display()))
}
