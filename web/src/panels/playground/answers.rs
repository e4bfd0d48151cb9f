//! What the verdict says in the playground. At a repair it has the goal's criterion: nobody is charged twice.

use explore::Attempt;
use leptos::prelude::*;
use scenario::Colour;

use crate::panels::verdict::Lines;
use crate::state::lesson::Playground;
use crate::state::playback::Playback;
use crate::state::session::Session;

/// Completes the story's description for somebody who has never heard of a lease.
const LEASE: &str = "The lock is a lease: it expires after 5 s.";

/// Returns the verdict's lines for the current goal; outside the playground, the lines as they are.
pub(crate) fn revise(session: Session, playground: Playground, lines: Lines) -> Lines {
    if !playground.is_open.get() {
        return lines;
    }
    // Finding another fault is the task.
    let lines = Lines { asks_for_other_faults: false, ..lines };
    if playground.is_judged.get() {
        let lines = Lines { note: String::new(), ..lines };
        if playground.repair.is_defeated.get() {
            defeated(session, playground, lines)
        } else {
            withstood(session, playground, lines)
        }
    } else if playground.is_at_repair.get() {
        Lines {
            note: "This goal is about the payment provider. Any card brings it back.".to_owned(),
            ..lines
        }
    } else if !session.is_edited() {
        Lines { note: String::new(), ..answered(lines, format!("{} {LEASE}", session.about())) }
    } else {
        lines
    }
}

/// Returns the lines for a run that charges a customer twice.
fn defeated(session: Session, playground: Playground, mut lines: Lines) -> Lines {
    if playground.has_added_card.get() {
        lines.headline = format!("Your repair fails: {}", lines.headline);
    }
    match Attempt::why_defeated(&session.live_run.read()) {
        Some(why) => answered(lines, why),
        None => lines,
    }
}

/// Returns the lines for a run that charges nobody twice.
fn withstood(session: Session, playground: Playground, lines: Lines) -> Lines {
    let repair = playground.repair;
    let is_unsafe = session.live_run.read().assessment.is_unsafe;
    let Some(report) = repair.report() else {
        let others = if repair.search.is_running() {
            "The search is trying other attacks…"
        } else {
            "Other attacks have not been tried."
        };
        let colour = if is_unsafe { Colour::Amber } else { Colour::Neutral };
        return Lines { colour, ..answered(lines, format!("Nobody is charged twice in this run. {others}")) };
    };
    if report.is_charged_twice {
        return Lines {
            colour: Colour::Amber,
            note: "Another attack charges a customer twice.".to_owned(),
            ..lines
        };
    }
    if !report.is_repaired {
        return Lines {
            colour: Colour::Red,
            ..Lines::plain("Your repair fails.".to_owned(), &report.sentence)
        };
    }
    let colour = if is_unsafe { Colour::Amber } else { Colour::Green };
    let holds = Lines { colour, note: Attempt::NOT_TRIED.to_owned(), ..lines };
    if repair.has_moved() { holds } else { answered(holds, report.sentence) }
}

fn answered(lines: Lines, cause: String) -> Lines {
    Lines { cause, ..lines }
}

/// The verdict's buttons at a repair.
#[component]
pub(crate) fn AttackButtons() -> impl IntoView {
    let (playground, playback) = (Playground::from_context(), Playback::from_context());
    let (repair, search) = (playground.repair, playground.repair.search);
    let is_shown = move || playground.is_judged.get() && !playback.is_running.get();
    let can_replay = move || is_shown() && repair.is_defeated.get();
    let is_open = move || is_shown() && !repair.is_defeated.get();
    let has_other = move || is_open() && repair.report().is_some_and(|report| report.is_charged_twice);
    let lacks_result = move || is_open() && repair.report().is_none();
    let start_or_cancel =
        move |_| if untrack(|| search.is_running()) { search.cancel() } else { repair.attack() };
    view! {
        <button id="replay-attack" type="button" class="chip" hidden=move || !can_replay() on:click=move |_| playback.play_again()>"Replay the attack"</button>
        <button id="show-attack" type="button" class="chip" hidden=move || !has_other() on:click=move |_| repair.show_attack()>"Show the attack"</button>
        <span id="playground-progress" class="hint" hidden=move || !lacks_result()>{move || search.progress.get()}</span>
        <button id="playground-judge" type="button" class="chip" hidden=move || !lacks_result() on:click=start_or_cancel>
            {move || if search.is_running() { "Cancel" } else { "Break it" }}
        </button>
    }
}
