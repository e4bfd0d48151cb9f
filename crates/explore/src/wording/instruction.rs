//! Faults as instructions that name lines of the workers' listing.

use crate::kit::covered::Action;
use document::Document;
use document::model::{Fault, FaultKind, PausePoint, Step};
use document::text::{exact_instant, length, rounded_length};
use kernel::{ProcessId, Span};
use scenario::Run;
use scenario::facts::{Block, SentWrite};
use scenario::listing::{Position, Program, programs};

/// Returns a sentence for each fault of a document's run, with the line of the program at which it hits; `None` without faults.
pub fn fault_instructions(document: &Document, run: &Run) -> Option<String> {
    let programs = programs(document, &run.scenario);
    let sentences: Vec<String> =
        run.facts.blocks.iter().map(|block| sentence(&programs, run, block)).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

fn sentence(programs: &[Program], run: &Run, block: &Block) -> String {
    let fault = &run.topology.faults[usize::from(block.fault.0)];
    let lasts = fault.span.map_or_else(String::new, |span| format!(" for {}", length(span)));
    let paused =
        programs.iter().find_map(|program| Some((program, program.interrupted_by(run, block.fault)?)));
    if fault.kind == FaultKind::Pause
        && let Some((program, position)) = paused
    {
        let place = place(program, position, holds_write_back(run, block, position.worker));
        let standstill = fault.span.map(|span| (block.planned_start(&run.topology) + span).since(block.from));
        let lasts = standstill.map_or_else(String::new, |span| format!(" for {}", rounded_length(span)));
        return format!("Pause {} {place}{lasts}.", run.name(position.worker));
    }
    let holder = run.facts.beliefs.iter().rfind(|belief| {
        belief.from <= block.from && belief.ended.is_none_or(|(ended, _)| ended >= block.from)
    });
    // A signal takes its worker to the shutdown steps at once.
    let lead = if fault.kind == FaultKind::Terminate { Span::from_micros(1) } else { Span::ZERO };
    let meanwhile = programs.iter().find_map(|program| {
        let positions = program.positions(run, block.from.saturating_sub(lead));
        let position =
            positions.into_iter().find(|position| Some(position.worker) == holder.map(|it| it.worker))?;
        Some(format!(", while {} is {}", run.name(position.worker), place(program, position, false)))
    });
    format!(
        "Add {} at {}{lasts}{}.",
        fault.noun(),
        exact_instant(block.planned_start(&run.topology)),
        meanwhile.unwrap_or_default()
    )
}

/// Returns true if a pause has stopped a worker between the decision to write and the sending of that write.
fn holds_write_back(run: &Run, block: &Block, worker: ProcessId) -> bool {
    let pause = run.scenario.fault.iter().filter(|fault| fault.enabled()).nth(usize::from(block.fault.0));
    let is_before_send = matches!(pause, Some(Fault::Pause(pause)) if pause.point == PausePoint::BeforeSend);
    let is_sent_on_resuming = |write: &SentWrite| write.worker == worker && Some(write.at) == block.until;
    is_before_send && run.facts.sent_writes.iter().any(is_sent_on_resuming)
}

/// Returns "between the check (line 5) and the write (line 6)". With `is_held_back`, the request of the worker's line
/// has not left yet.
fn place(program: &Program, position: Position, is_held_back: bool) -> String {
    let named =
        |index: usize| Some(format!("{} (line {})", noun(program.lines[index].step.as_ref()?)?, index + 1));
    let own = named(position.line);
    if !is_held_back && let Some(own) = own {
        return format!("at {own}");
    }
    // The shutdown steps do not follow the last line of the program.
    let (count, line) = (program.lines.len(), position.line);
    let heading = program.lines.iter().position(|line| line.step.is_none()).unwrap_or(count);
    let (first, end) = if line < heading { (0, heading) } else { (heading, count) };
    match ((first..line).rev().find_map(named), (line..end).find_map(named)) {
        (Some(before), Some(after)) => format!("between {before} and {after}"),
        (Some(before), None) => format!("after {before}"),
        (None, Some(after)) => format!("before {after}"),
        (None, None) => format!("at line {}", line + 1),
    }
}

/// Returns the name of a step that concerns the lock or a store.
fn noun(step: &Step) -> Option<&'static str> {
    match Action::of(step).0 {
        Action::Acquire => Some("the acquisition"),
        Action::Release => Some("the release"),
        Action::Claim => Some("the claim"),
        Action::Read | Action::Take => Some("the read"),
        Action::Check => Some("the check"),
        Action::Write | Action::Finish | Action::Put => Some("the write"),
        Action::Work => None,
    }
}
