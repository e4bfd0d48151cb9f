//! The selected cell in the place of the document's run: what its result rests on, and its run. That has a session of its own,
//! so nothing is edited or saved.

use document::Document;
use leptos::context::Provider;
use leptos::prelude::*;
use leptos::{ev, html};
use scenario::link::Link;
use scenario::{Colour, Move};
use timeline::colour_style;
use timeline::schedule::Schedule;

use crate::panels::verdict::ColourIcon;
use crate::state::cell::{RunOnScreen, Selection, ShownCell, TableKind};
use crate::state::compare::Compare;
use crate::state::fixes::FixFinder;
use crate::state::locks::Locks;
use crate::state::playback::Playback;
use crate::state::session::{OpenRequest, Session};
use crate::state::tab::OpenTab;
use crate::state::zoom::Zoom;
use crate::timeline::{Timeline, TimelineContext, TimelineSource};
use crate::ui::canvas::height_of;
use crate::ui::focus::focus;
use crate::ui::screen::Screen;
use crate::ui::scroll::{Edge, scroll_to};
use crate::ui::unbroken::unbroken;

#[component]
pub(crate) fn CellRun() -> impl IntoView {
    let (selection, playback) = (Selection::from_context(), Playback::from_context());
    let own = Session::from_context();
    move || {
        let shown = selection.shown.get()?;
        untrack(|| playback.stop());
        let open = |run: &String| {
            OpenRequest::of(&Link::to_whole(&Document::parse(run).ok()?))
                .ok()
                .map(|run| own.for_other_run(run))
        };
        Some(match untrack(|| shown.cell.run.as_ref().and_then(open)) {
            Some(session) => view! { <Provider value=session><WithRun shown /></Provider> }.into_any(),
            None => view! { <section id="cell-run" aria-label="A cell"><Bar shown run=None /></section> }
                .into_any(),
        })
    }
}

#[component]
fn WithRun(shown: ShownCell) -> impl IntoView {
    let session = Session::from_context();
    let zoom = Zoom::new(session, None.into());
    provide_context(zoom);
    provide_context(Playback::new(session, Schedule::between));
    let compare = Compare::new(session);
    provide_context(compare);
    let selection = Selection::from_context();
    selection.run.set(Some(RunOnScreen::new(session, zoom, compare)));
    on_cleanup(move || _ = selection.run.try_set(None));
    let room = NodeRef::<html::Div>::new();
    let source = TimelineSource::of(session, Memo::new(|_| Vec::new()), height_of(room).into());
    let source = TimelineSource { is_main: false, ..source };
    provide_context(TimelineContext::new(source, session, zoom));
    let banner = Memo::new(move |_| session.run.read().banner(Move::Opened));
    let colour = Memo::new(move |_| banner.read().colour);
    // Without damage, the cause of the banner can be another event than the cell's fault.
    let cause = move || {
        let run = session.run.read();
        let of_fault = match &run.topology.faults[..] {
            [only] if colour.get() != Colour::Red => run.answer_about(&only.id),
            _ => None,
        };
        of_fault.map_or_else(|| banner.get().cause, str::to_owned)
    };
    // On a narrow screen, the table is below the run.
    let (top, screen) = (NodeRef::<html::Div>::new(), Screen::from_context());
    if !screen.is_wide.get_untracked() {
        top.on_load(|top| request_animation_frame(move || scroll_to(&top, Edge::Top)));
    }
    view! {
        <div id="cell-verdict" node_ref=top class=move || format!("verdict {}", colour_style(colour.get()).class)>
            <ColourIcon colour />
            <div class="verdict-lines">
                <h2 class="verdict-sentence">{move || banner.get().headline}</h2>" "
                <p class="verdict-because">{cause}</p>
            </div>
        </div>
        <section id="cell-run" aria-label="The run of a cell">
            <Bar shown run=Some(session) />
            <div class="cell-timeline">
                <div class="room" node_ref=room></div>
                <Timeline />
            </div>
        </section>
    }
}

/// The cell in words, and the ways on from it. `run` is the session of its run.
#[component]
fn Bar(shown: ShownCell, run: Option<Session>) -> impl IntoView {
    let (selection, tabs) = (Selection::from_context(), OpenTab::from_context());
    let (finder, locks) = (FixFinder::from_context(), Locks::from_context());
    let ShownCell { place, caption, cell } = shown.clone();
    let is_of_locks = place.table == TableKind::Locks;
    let go_back = move || selection.go_back(tabs);
    let escape = window_event_listener(ev::keydown, move |event| {
        let closes_dialog = || document().query_selector("dialog[open]").is_ok_and(|open| open.is_some());
        if event.key() == "Escape" && !closes_dialog() {
            // The key would also close the dialog that opens now.
            event.prevent_default();
            go_back();
        }
    });
    on_cleanup(move || escape.remove());
    let search_longer = move |_| {
        if is_of_locks {
            locks.extend_budget()
        } else {
            finder.search_longer()
        }
        go_back();
    };
    let show_idle_run = move |_| {
        let mut other = shown.clone();
        other.cell.run = other.cell.idle_run.take();
        other.cell.result =
            format!("This run has the longest time in which nobody works ({}).", other.cell.idle);
        selection.show(other);
    };
    let document = run.map(|run| run.document.get_untracked());
    let faults = run
        .zip(document.as_ref())
        .and_then(|(run, open)| explore::fault_instructions(&open.document, &run.run.read_untracked()));
    let has_no_run = document.is_none();
    let open = move |_| document.iter().for_each(|open| selection.open(&open.document));
    // The dialog has closed, and taken the focus with it.
    let words = NodeRef::<html::Div>::new();
    if is_of_locks || has_no_run {
        words.on_load(|words| request_animation_frame(move || focus(Some(words.into()))));
    }
    view! {
        <div class="cell-bar" class:of-locks=is_of_locks>
            <div id="cell-said" node_ref=words tabindex="-1">
                <p><b>{unbroken(&caption)}</b></p>
                <p>{unbroken(&cell.result)}</p>
                <p class="hint">{faults.map(|faults| unbroken(&format!("To repeat this run: {faults}")))}</p>
                <p id="cell-basis" class="hint">{unbroken(&cell.basis)}</p>
            </div>
            <div class="chips">
                <button id="cell-back" type="button" class="chip" on:click=move |_| go_back()>
                    {if is_of_locks { "Back to the table" } else { "Back to your scenario" }}
                </button>
                <button id="cell-longer" type="button" class="chip" hidden=!cell.can_search_longer on:click=search_longer>"Search longer"</button>
                <button id="cell-idle" type="button" class="chip" hidden=cell.idle_run.is_none() on:click=show_idle_run>"Show the longest wait"</button>
                <button id="cell-open" type="button" class="chip" hidden=has_no_run on:click=open>"Open as a scenario"</button>
            </div>
        </div>
    }
}
