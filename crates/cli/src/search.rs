//! `fencepost search`: searches for faults that do harm.

use std::fmt::Write as _;

use anyhow::Result;
use document::text::length;
use explore::{Bounds, CounterexampleSearch, report};
use scenario::simulate;

use crate::CommandOutcome;
use crate::all_cores::finish_round;
use crate::args::SearchArgs;
use crate::link::link;
use crate::output::{print, write_output};
use crate::scenarios::{NamedDocument, load_changed, problems_error};

pub(crate) fn search(args: &SearchArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    let wrong = |problems| problems_error(&name, &problems);
    let scenario = document.scenario().map_err(wrong)?;
    let kinds = if args.kinds.is_empty() { Bounds::default().kinds } else { args.kinds.clone() };
    let bounds = Bounds { faults: usize::from(args.faults), kinds, budget: args.budget };
    let mut search = CounterexampleSearch::new(&document, bounds).map_err(wrong)?;
    while finish_round(search.round())? {}
    let answer = search.answer();
    let result = &answer.result;
    let variant = args.scenario.variant.as_deref();
    let found = result.found.as_ref();
    let link = found.map(|found| link(&found.document, variant, found.faults.first().map(String::as_str)));
    if args.json {
        let json = report::search_answer_json(&answer, link.as_deref());
        write_output(format!("{json:#}\n").as_bytes(), None)?;
    } else {
        let mut out = format!("{}\n\n{}\n", scenario.title, answer.sentence());
        if let Some(found) = found {
            out.push('\n');
            if let Some(instruction) = &answer.instruction {
                let _ = writeln!(out, "{instruction}\n");
            }
            for fault in found.faults.iter().filter_map(|id| found.document.at(&format!("fault.{id}"))) {
                let _ = writeln!(out, "  {fault}\n");
            }
            let shown = found.document.scenario().map_err(wrong)?;
            let headline = explore::examined(&simulate(&shown));
            let other = if headline.sentence == headline.availability {
                headline.data
            } else {
                headline.availability
            };
            for sentence in
                [headline.sentence, headline.because, other].iter().filter(|text| !text.is_empty())
            {
                let _ = writeln!(out, "{sentence}");
            }
            if shown.duration != scenario.duration {
                let [needed, given] = [shown.duration.0, scenario.duration.0].map(length);
                let _ = writeln!(
                    out,
                    "This run lasts {needed}: the scenario's {given} are too short to show it."
                );
            }
        }
        let notes = answer.notes();
        if !notes.is_empty() {
            let _ = writeln!(out, "\n{}", notes.join("\n"));
        }
        if let Some(link) = link {
            let _ = writeln!(out, "\nTo open this run, append this to the address of the page:\n{link}");
        }
        print(&out)?;
    }
    Ok(match result.found {
        Some(_) => CommandOutcome::Failed,
        None if result.judged == 0 => CommandOutcome::Unknown,
        None => CommandOutcome::Done,
    })
}
