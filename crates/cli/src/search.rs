//! `fencepost search`: searches for faults that do harm.

use anyhow::Result;
use document::model::Scenario;
use document::text::length;
use document::{Owner, Path, Problems};
use explore::{Counterexample, SearchAnswer, SearchOptions, report};
use scenario::link::Link;
use scenario::{Tone, simulate};

use crate::CommandOutcome;
use crate::all_cores::finish_round;
use crate::args::{Format, SearchArgs};
use crate::fail_on::{Finding, Findings};
use crate::output::{Styled, write_output};
use crate::scenarios::{NamedDocument, load_changed, problems_error};
use crate::wrap::paragraph;

pub(crate) fn search(args: &SearchArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    let wrong = |problems| problems_error(&name, &problems);
    let scenario = document.scenario().map_err(wrong)?;
    let options = SearchOptions { faults: args.faults, kinds: args.kinds.clone(), budget: args.budget };
    let mut search = options.start(&document).map_err(wrong)?;
    while finish_round(search.round())? {}
    let answer = search.answer();
    let variant = args.scenario.variant.as_deref();
    let found = answer.result.found.as_ref();
    let link =
        found.map(|found| Link::to_run(&found.document, variant, found.faults.first().map(String::as_str)));
    let link = link.map(|link| format!("#{}", link.fragment()));
    let findings = Findings::of_search(&answer);
    match args.format {
        Format::Json => {
            let json = report::search_answer_json(&answer, link.as_deref());
            write_output(format!("{json:#}\n").as_bytes(), None)?;
        }
        Format::Text => text(&scenario, &answer, findings.violation, link).map_err(wrong)?.print()?,
    }
    // Without the option, the exit code depends only on the reported answer.
    Ok(match args.fail_on {
        Some(fail_on) => fail_on.outcome(|| findings),
        None if found.is_some() => CommandOutcome::Failed,
        None if answer.is_unknown() => CommandOutcome::Unknown,
        None => CommandOutcome::Done,
    })
}

fn text(
    scenario: &Scenario,
    answer: &SearchAnswer,
    violation: Finding,
    link: Option<String>,
) -> Result<Styled, Problems> {
    let mut out = Styled::default();
    out.push(&(paragraph(&scenario.title) + "\n"));
    // A search is a sample, so it is not green if it finds nothing.
    let tone = match violation {
        Finding::Present if answer.has_flaw => Tone::Bad,
        Finding::Present | Finding::Unknown(_) => Tone::Fault,
        Finding::Absent => Tone::Plain,
    };
    out.paint(tone, &paragraph(&answer.sentence()));
    if let Some(found) = &answer.result.found {
        out.push("\n");
        if let Some(instruction) = answer.instruction() {
            out.push(&(paragraph(&instruction) + "\n"));
        }
        describe(&mut out, scenario, found)?;
    }
    let notes = answer.notes();
    if !notes.is_empty() {
        out.push(&format!("\n{}", paragraph(&notes.join("\n"))));
    }
    if let Some(link) = link {
        let advice = paragraph("To open this run, append this to the address of the page:");
        out.push(&format!("\n{advice}{link}\n"));
    }
    Ok(out)
}

/// Adds the faults that were found, and the verdict of their run.
fn describe(out: &mut Styled, scenario: &Scenario, found: &Counterexample) -> Result<(), Problems> {
    for fault in found.faults.iter().filter_map(|id| found.document.at(&Path::table(Owner::Fault, id))) {
        out.push(&format!("  {fault}\n\n"));
    }
    let shown = found.document.scenario()?;
    let headline = explore::examined(&simulate(&shown));
    out.paint(headline.tone, &paragraph(&headline.sentence));
    for sentence in [&headline.because, headline.second()].into_iter().filter(|text| !text.is_empty()) {
        out.push(&paragraph(sentence));
    }
    if shown.duration != scenario.duration {
        let [needed, given] = [shown.duration.0, scenario.duration.0].map(length);
        out.push(&paragraph(&format!(
            "This run lasts {needed}: the scenario's {given} are too short to show it."
        )));
    }
    Ok(())
}
