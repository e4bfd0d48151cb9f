//! Reports a recording next to the simulation of the same document.

use std::io::Write as _;
use std::path::Path;

use anyhow::{Result, anyhow};
use document::model::Recording;
use document::text::{count, join_words, seconds};
use document::{Document, Dur, Value};
use files::{OutputFile, Protected};
use kernel::Span;
use scenario::compare::divergence;
use scenario::report::{Columns, json_text, markdown};
use scenario::{Event, Run, numbers, simulate};
use timeline::Frame;
use timeline::svg::{SvgOptions, framed_svg};

use super::args::Args;
use super::load;
use crate::machine::secrets::tell;
use crate::recording::{Evidence, lines};
use crate::run::Recorded;

/// Checks the files of `--output` before the run. A new recording replaces an earlier one of the same text.
pub(super) fn output_files(args: &Args, document: &Document) -> Result<Vec<OutputFile>> {
    let is_earlier_recording = |text: &str| {
        let Ok(mut earlier) = Document::parse(text) else { return false };
        earlier.at("recording").is_some()
            && earlier.remove("recording").is_ok()
            && earlier == *document
            && earlier.to_toml().split_whitespace().eq(document.to_toml().split_whitespace())
    };
    let inputs = [&args.cacert, &args.cert, &args.key].into_iter().filter_map(Option::as_deref);
    let inputs = inputs.chain([Path::new(&args.scenario)]).collect();
    let protected = Protected::unless(args.force, inputs).except(&is_earlier_recording);
    args.output.iter().map(|path| OutputFile::new(path, &protected)).collect()
}

/// Prints the comparison, writes the files, and returns the exit code.
pub(super) fn report(
    mut document: Document,
    recorded: Recorded,
    had_faults: bool,
    files: &[OutputFile],
) -> Result<u8> {
    let Recorded { on, entries, context, duplicates, interrupted_at } = recorded;
    if let Some(at) = interrupted_at {
        let at = Dur(Span::from_micros(at));
        tell(format!("Interrupted at {at}"));
        load::end_at(&mut document, at)?;
    }
    let scenario = document.scenario()?;
    let mut recording = Recording { on, inconclusive: Vec::new(), events: lines(&entries, &context) };
    let read = |recording: &Recording| Run::recorded(&scenario, recording).map_err(|why| anyhow!("{why}"));
    let (simulated, unjudged) = (simulate(&scenario).explained(), read(&recording)?);
    let is_interrupted = interrupted_at.is_some();
    let evidence = Evidence {
        entries: &entries,
        context: &context,
        recorded: &unjudged,
        simulated: &simulated,
        had_faults,
        is_interrupted,
    };
    recording.inconclusive = evidence.reasons();
    let mut run = read(&recording)?;
    let code = match is_interrupted || !recording.inconclusive.is_empty() {
        true => 2,
        false => u8::from(run.assessment.violates_safety(&run.verdict)),
    };

    let mut text = comparison(&run, &simulated, &recording.on);
    for (store, rows) in duplicates.iter().filter(|(_, rows)| *rows > 0) {
        text.push_str(&format!("\nThe table \"{store}\" has {} duplicate rows.\n", count(*rows as u64)));
    }
    let untested = evidence.untested();
    if code == 0 && !untested.is_empty() && untested.len() == context.works.len() {
        let workers = join_words(&untested, "or");
        text.push_str(&format!(
            "\nNo fault hit {workers} as the holder, so the run does not show what happens then.\n"
        ));
    }
    // The files are written even if Ctrl-C has ended the reader of a pipe.
    let _ = std::io::stdout().write_all(text.as_bytes());
    run.scenario.title.push_str(&format!(" (recorded on {})", recording.on));
    add_recording(&mut document, recording)?;
    files.iter().try_for_each(|file| write(file, &document, &run))?;
    Ok(code)
}

fn add_recording(document: &mut Document, recording: Recording) -> Result<()> {
    let Recording { on, inconclusive, events } = recording;
    let list = |lines: Vec<String>| Value::Array(lines.into_iter().map(Value::String).collect());
    let reasons = (!inconclusive.is_empty()).then(|| ("inconclusive", list(inconclusive)));
    for (key, value) in
        [("on", Value::String(on))].into_iter().chain(reasons).chain([("events", list(events))])
    {
        document.set_value(&format!("recording.{key}"), value)?;
    }
    Ok(())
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
    differences(recorded, simulated, &mut out);
    out
}

/// Lists the events that the runs have at different times, and those that only one of them has.
fn differences(recorded: &Run, simulated: &Run, out: &mut String) {
    let found = divergence(recorded, simulated);
    let mut only_recorded: Vec<&Event> = found.one.iter().map(|index| &recorded.events[*index]).collect();
    let mut only_simulated: Vec<&Event> = found.other.iter().map(|index| &simulated.events[*index]).collect();
    let at = |event: &Event| seconds(event.at.as_micros() as i64, 3);
    let mut moved = Columns::new("At other times", &["recorded", "simulated", "process", "event"]);
    only_recorded.retain(|event| {
        let is_same = |other: &&Event| {
            (other.process, other.kind, other.tone) == (event.process, event.kind, event.tone)
        };
        let Some(other) = only_simulated.iter().position(is_same).map(|index| only_simulated.remove(index))
        else {
            return true;
        };
        moved.row([at(event), at(other), recorded.name(event.process).to_owned(), event.text.clone()]);
        false
    });
    moved.write(out);
    for (title, events) in [("Only recorded", only_recorded), ("Only simulated", only_simulated)] {
        let mut columns = Columns::new(title, &["at", "process", "event"]);
        for event in events {
            columns.row([at(event), recorded.name(event.process).to_owned(), event.text.clone()]);
        }
        columns.write(out);
    }
}

/// Writes a file in the format of its extension.
fn write(file: &OutputFile, document: &Document, run: &Run) -> Result<()> {
    let text = match file.path().extension().and_then(|extension| extension.to_str()) {
        Some("toml") => document.to_toml(),
        Some("svg") => framed_svg(run, &SvgOptions::default(), &Frame::of(&run.focus)),
        Some("json") => json_text(run, &[], false),
        _ => markdown(run, &[]),
    };
    file.write(text.as_bytes())
}
