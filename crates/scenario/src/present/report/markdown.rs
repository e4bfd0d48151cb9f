//! Reports a run as Markdown, for issues and post-mortems.

use std::fmt::Write as _;

use document::text::{count, length};
use judge::verdict::verdict_number::numbers;

use super::column;
use crate::present::run::Run;
use crate::present::why::{Counterfactual, Difference, why};

/// Returns a document with the title, the verdict, its explanations, the alternatives and the
/// events.
pub fn markdown(run: &Run, otherwise: &[Counterfactual]) -> String {
    let mut out = format!("# {}\n\n", escaped(&run.scenario.title));
    let headline = &run.headline;
    let _ = writeln!(out, "**{}**", escaped(&headline.sentence));
    for line in super::verdict_lines(run).skip(1) {
        let _ = writeln!(out, "\n{}", escaped(&line));
    }
    let _ = writeln!(out, "\nSeed {}, {}.", run.scenario.seed, length(run.scenario.duration.0));
    if !run.programs.is_empty() {
        // No line of a listing begins with a noun of the document, so none can end the block.
        let _ = writeln!(out, "\n## Program\n\n```text\n{}```", crate::present::listing::text(&run.programs));
    }
    out.push_str("\n## Verdict\n\n| number | value |\n|---|---:|\n");
    for (number, amount) in numbers(&run.verdict) {
        let _ = writeln!(out, "| `{}` | {} |", number.name(), amount.text());
    }
    out.push_str("\n## Load\n\n| number | value |\n|---|---:|\n");
    for (name, value) in super::load(run).rows() {
        let _ = writeln!(out, "| `{name}` | {value} |");
    }
    explanations(&mut out, run);
    alternatives(&mut out, otherwise);
    out.push_str("\n## Events\n\n| # | at (s) | process | event |\n|---:|---:|---|---|\n");
    for event in &run.events {
        let who = escaped(run.name(event.process));
        let _ = writeln!(out, "| {} | {} | {who} | {} |", event.n, column(event.at), escaped(&event.text));
    }
    out
}

/// Writes an explanation for each nonzero number of the verdict.
fn explanations(out: &mut String, run: &Run) {
    for (nth, why) in why(run).iter().enumerate() {
        if nth == 0 {
            out.push_str("\n## Why\n");
        }
        let others = match why.more_cases {
            0 => String::new(),
            others => format!(" (the first of {})", count(others + 1)),
        };
        let numbers: Vec<&str> = why.numbers.iter().map(|number| number.name()).collect();
        let _ = writeln!(out, "\nWhy {}{others} (`{}`):\n", why.question(), numbers.join("`, `"));
        let own = why.chain.iter().rfind(|link| link.observable.is_none());
        let actor = own.and_then(|link| link.event_in(run)).map(|event| run.name(event.process));
        for link in &why.chain {
            let Some(event) = link.event_in(run) else { continue };
            let unknown = match actor.filter(|_| link.observable == Some(false)) {
                Some(actor) => format!(" *({} could not know this)*", escaped(actor)),
                None => String::new(),
            };
            let _ = writeln!(out, "1. {} s: {}{unknown}", column(event.at), escaped(&event.text));
        }
    }
}

fn alternatives(out: &mut String, otherwise: &[Counterfactual]) {
    for (nth, other) in otherwise.iter().enumerate() {
        if nth == 0 {
            out.push_str("\n## What if?\n\n| change | outcome | difference |\n|---|---|---|\n");
        }
        let tell = |differs: &Difference| {
            format!("`{}` {} → {}", differs.number.name(), differs.now.text(), differs.then.text())
        };
        let differs = match other.differs.as_deref() {
            None => "unknown".to_owned(),
            Some([]) => "none".to_owned(),
            Some(differs) => differs.iter().map(tell).collect::<Vec<_>>().join("; "),
        };
        let _ =
            writeln!(out, "| {} | {} | {differs} |", escaped(&other.what), escaped(&other.headline.sentence));
    }
}

/// Escapes Markdown syntax, so that the text can stand in a table.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '|' | '\\' | '*' | '_' | '`' | '<' | '#' | '[' => out.extend(['\\', c]),
            '\n' | '\r' => out.push(' '),
            _ => out.push(c),
        }
    }
    out
}
