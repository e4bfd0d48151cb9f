//! The button that removes the selected fault.

use leptos::prelude::*;

use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::buttons::IconButton;
use crate::ui::flow::Only;
use crate::ui::screen::Screen;

const TITLE: &str = "Remove the selected fault";
/// SVG path of a waste bin, 20 × 20 pixels.
const BIN: &str = "M8 2h4v2h4v2H4V4h4zM5 7h10l-1 11H6z";

fn remove(session: Session, ctx: TimelineContext) {
    if let Some(id) = untrack(|| session.removable_fault()) {
        session.remove_fault(&id);
        ctx.focus_playhead();
    }
}

#[component]
pub(super) fn RemoveButton() -> impl IntoView {
    let (session, ctx) = (Session::from_context(), TimelineContext::from_context());
    view! {
        <button id="remove-fault" type="button" class="chip" title=TITLE disabled=move || session.removable_fault().is_none()
            on:click=move |_| remove(session, ctx)>"Remove"</button>
    }
}

/// The button on a phone, whose toolbar covers the row of the selected fault.
#[component]
pub(crate) fn RemoveInToolbar() -> impl IntoView {
    let (session, ctx) = (Session::from_context(), TimelineContext::from_context());
    let is_phone = Screen::from_context().is_phone;
    view! {
        <Only when=move || is_phone.get() && session.removable_fault().is_some()>
            <IconButton id="remove-fault" label=TITLE icon=BIN on_press=move || remove(session, ctx) />
        </Only>
    }
}
