//! What the verdict says in the playground. At a repair it has the goal's criterion: nobody is charged twice.

use explore::{Attempt, RepairCard};
use leptos::prelude::*;
use scenario::{Colour, Run};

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
    } else if let Some(why) = why_fence_fails(&session.live_run.read()) {
        Lines { note: String::new(), ..answered(lines, why) }
    } else if !session.is_edited() && !session.is_trying_fault() {
        Lines { note: String::new(), ..answered(lines, format!("{} {LEASE}", session.about())) }
    } else {
        lines
    }
}

/// Says how an attack gets past the fence.
fn why_fence_fails(run: &Run) -> Option<String> {
    if RepairCard::Fence.is_on(&run.scenario) { Attempt::why_defeated(run) } else { None }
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
            "Press Attack again to try other faults."
        };
        let colour = if is_unsafe { Colour::Amber } else { Colour::Neutral };
        return Lines { colour, note: others.to_owned(), ..lines };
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

/// The next move at a repair.
#[derive(Clone, Copy, PartialEq)]
enum Action {
    Attack,
    Cancel,
    Replay,
}

/// The verdict's button at a repair, and the progress of its search. One button has all actions, and so keeps the focus.
#[component]
pub(crate) fn AttackButtons() -> impl IntoView {
    let (playground, playback) = (Playground::from_context(), Playback::from_context());
    let (session, repair) = (Session::from_context(), playground.repair);
    let action = move || {
        if !playground.is_judged.get() || playback.is_running.get() {
            return None;
        }
        if repair.search.is_running() {
            return Some(Action::Cancel);
        }
        let run = session.run.get();
        if run.verdict.duplicates == 0 && repair.report().is_none_or(|report| report.is_charged_twice) {
            return Some(Action::Attack);
        }
        (!run.topology.faults.is_empty()).then_some(Action::Replay)
    };
    let press = move |_| match untrack(action) {
        Some(Action::Attack) => repair.attack(),
        Some(Action::Cancel) => repair.search.cancel(),
        Some(Action::Replay) => playback.play_again(),
        None => {}
    };
    let label = move || match action() {
        Some(Action::Attack) | None => "Attack again",
        Some(Action::Cancel) => "Cancel",
        Some(Action::Replay) => "Replay the attack",
    };
    view! {
        <span id="playground-progress" class="hint" hidden=move || action() != Some(Action::Cancel)>{move || repair.search.progress.get()}</span>
        <button id="attack" type="button" class="chip" class:main=move || action() == Some(Action::Attack) hidden=move || action().is_none()
            on:click=press>{label}</button>
    }
}
