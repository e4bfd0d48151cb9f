//! The workers' program below a figure, with the line at which a pause holds a worker.

use std::fmt::Write as _;

use document::model::Scenario;
use document::text::join_words;
use document::{Document, hint};
use kernel::FaultId;
use scenario::Run;
use scenario::listing::{Position, Program, programs};
use timeline::svg::{ListingLine, escaped};

use crate::options::{names, with_hint};

/// The name for all workers.
const ALL: &str = "workers";
/// Two spaces that neither HTML nor SVG removes.
const INDENT: &str = "\u{a0}\u{a0}";

/// Returns the workers that the option `listing` names. An attribute without a value names all.
pub(crate) fn parse_workers(text: &str, scenario: &Scenario) -> Result<Vec<String>, String> {
    let all = || scenario.worker.iter().map(|worker| worker.name.as_str());
    let unknown = names(text).find(|name| all().all(|known| known != *name));
    match unknown {
        None if names(text).next().is_some() => Ok(names(text).map(str::to_owned).collect()),
        None | Some(ALL) => Ok(all().map(str::to_owned).collect()),
        Some(name) => Err(with_hint(format!("unknown worker `{name}`"), hint(name, all().chain([ALL])))),
    }
}

/// Returns the programs of these workers, each below its heading.
pub(crate) fn lines(workers: &[String], document: &Document, run: &Run) -> Vec<ListingLine> {
    let mut lines = Vec::new();
    if workers.is_empty() {
        return lines;
    }
    for program in programs(document, &run.scenario) {
        if program.workers.iter().any(|worker| workers.contains(worker)) {
            lines.push(ListingLine { text: program.heading(), is_marked: false });
            lines.extend(numbered(&program, run));
        }
    }
    lines
}

fn numbered(program: &Program, run: &Run) -> Vec<ListingLine> {
    let faults = (0..).map(FaultId).take(run.topology.faults.len());
    let pauses: Vec<Position> = faults.filter_map(|fault| program.interrupted_by(run, fault)).collect();
    let mut lines = Vec::new();
    for (index, line) in program.lines.iter().enumerate() {
        let mut text = format!("{}{}{}", index + 1, INDENT.repeat(line.depth + 1), line.text);
        let here = pauses.iter().filter(|pause| pause.line == index);
        let mut paused: Vec<&str> = here.map(|pause| run.name(pause.worker)).collect();
        kernel::order::by_key(&mut paused, |name| *name);
        paused.dedup();
        if !paused.is_empty() {
            let _ = write!(text, "{INDENT}← {} paused", join_words(&paused, "and"));
        }
        lines.push(ListingLine { text, is_marked: !paused.is_empty() });
    }
    lines
}

/// Returns the HTML of lines. Empty ones follow up to `least`, so that the figure keeps its height.
pub(crate) fn html(lines: &[ListingLine], least: usize) -> String {
    let mut html = String::new();
    for line in lines {
        let class = if line.is_marked { " class=\"fp-paused\"" } else { "" };
        let _ = writeln!(html, "<div{class}>{}</div>", escaped(&line.text));
    }
    html + &"<div></div>\n".repeat(least.saturating_sub(lines.len()))
}
