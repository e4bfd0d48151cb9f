//! The run of a cell of the table, in the place of the document's. It has a session of its own, so nothing is edited or saved.

use leptos::context::Provider;
use leptos::prelude::*;
use leptos::{ev, html};
use scenario::Move;
use timeline::colour_style;
use timeline::schedule::Schedule;

use super::table::button_id;
use crate::panels::verdict::ColourIcon;
use crate::state::compare::Compare;
use crate::state::fixes::{FixFinder, ShownCell};
use crate::state::playback::Playback;
use crate::state::session::{OpenRequest, Session};
use crate::state::zoom::Zoom;
use crate::timeline::{Timeline, TimelineContext, TimelineSource};
use crate::ui::canvas::height_of;
use crate::ui::focus::focus;
use crate::ui::screen::Screen;
use crate::ui::scroll::{Edge, scroll_to};
use crate::ui::unbroken::unbroken;

#[component]
pub(crate) fn CellRun() -> impl IntoView {
    let (finder, playback) = (FixFinder::from_context(), Playback::from_context());
    move || {
        let shown = finder.shown.get()?;
        untrack(|| playback.stop());
        let session = untrack(|| OpenRequest::of(&shown.link).map(Session::of)).ok()?;
        Some(view! { <Provider value=session><Shown shown /></Provider> })
    }
}

#[component]
fn Shown(shown: ShownCell) -> impl IntoView {
    let (finder, session) = (FixFinder::from_context(), Session::from_context());
    let zoom = Zoom::new(session, None.into());
    provide_context(zoom);
    provide_context(Playback::new(session, Schedule::between));
    provide_context(Compare::new(session));
    let room = NodeRef::<html::Div>::new();
    let source = TimelineSource::of(session, Memo::new(|_| Vec::new()), height_of(room).into());
    let source = TimelineSource { is_main: false, ..source };
    provide_context(TimelineContext::new(source, session, zoom));
    let banner = Memo::new(move |_| session.run.read().banner(Move::Opened));
    let colour = Memo::new(move |_| banner.read().colour);

    let ShownCell { place, caption, .. } = shown;
    let go_back = move || {
        finder.go_back();
        request_animation_frame(move || {
            focus(document().get_element_by_id(&button_id(place.row, Some(place.column))))
        });
    };
    let escape = window_event_listener(ev::keydown, move |event| {
        if event.key() == "Escape" {
            go_back();
        }
    });
    on_cleanup(move || escape.remove());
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
                <p class="verdict-because">{move || banner.get().cause}</p>
            </div>
        </div>
        <section id="cell-run" aria-label="The run of a cell">
            <div class="cell-bar">
                <p><b>{unbroken(&caption)}</b></p>
                <button id="cell-back" type="button" class="chip" on:click=move |_| go_back()>"Back to your scenario"</button>
            </div>
            <div class="cell-timeline">
                <div class="room" node_ref=room></div>
                <Timeline main=false />
            </div>
        </section>
    }
}
