//! Messages to the user: why an edit or a link was rejected, and short notices.

use leptos::ev;
use leptos::prelude::*;

use crate::state::session::{DRAFT_REJECTION, Session};
use crate::state::tab::{OpenTab, Tab};
use crate::ui::pointer::pressed_element;
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::timer::Debounce;

/// Time for which a notice is shown.
const NOTICE_MS: u32 = 4_000;

/// The reason why the last edit was rejected, and the current notice.
#[component]
pub(crate) fn Rejection() -> impl IntoView {
    let session = Session::from_context();
    let close = move |_: ev::MouseEvent| {
        session.rejection.set(None);
        session.link_problem.set(None);
    };
    let text = Memo::new(move |_| {
        let of_link = |why: String| {
            format!("The link did not open: {}. The page shows another scenario.", why.trim_end_matches('.'))
        };
        session
            .rejection
            .get()
            .map(|why| format!("Not applied: {why}"))
            .or_else(|| session.link_problem.get().map(of_link))
    });
    // The message covers the header, so it goes when the user turns to something else.
    let elsewhere = window_event_listener(ev::pointerdown, move |event| {
        let target = pressed_element(&event);
        let is_on_message = target.is_some_and(|target| target.closest("#refusal").ok().flatten().is_some());
        if !is_on_message {
            session.rejection.set_if_changed(None);
        }
    });
    on_cleanup(move || elsewhere.remove());
    let hide = Debounce::new(NOTICE_MS);
    effect(move || {
        if session.notice.with(Option::is_some) {
            hide.call(move || session.notice.set(None));
        }
    });
    // A figure has no tabs, and no draft.
    let tabs = use_context::<OpenTab>();
    let way_to_errors = move || {
        let tabs = tabs.filter(|_| session.rejection.read().as_deref() == Some(DRAFT_REJECTION))?;
        let show = move |_| {
            session.rejection.set(None);
            tabs.show(Tab::Editor);
        };
        Some(
            view! { <button id="show-errors" type="button" class="chip" on:click=show>"Show errors"</button> },
        )
    };
    view! {
        <div id="refusal" role="status" aria-live="polite">
            <p class="refusal" hidden=move || text.read().is_none()>
                <span>{move || text.get().unwrap_or_default()}</span>
                {way_to_errors}
                <button type="button" class="chip" on:click=close>"Dismiss"</button>
            </p>
            <p class="notice" hidden=move || session.notice.with(Option::is_none)>
                {move || session.notice.get().unwrap_or_default()}
            </p>
        </div>
    }
}
