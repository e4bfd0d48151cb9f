//! Messages to the user: why an edit was rejected, and short notices.

use leptos::ev;
use leptos::prelude::*;

use crate::state::session::Session;
use crate::ui::timer::Debounce;

/// Time for which a notice is shown.
const NOTICE_MS: u32 = 4_000;

/// The reason why the last edit was rejected, and the current notice.
#[component]
pub(crate) fn Rejection() -> impl IntoView {
    let session = Session::from_context();
    let close = move |_: ev::MouseEvent| session.rejection.set(None);
    let hide = Debounce::new(NOTICE_MS);
    Effect::new(move || {
        if session.notice.with(Option::is_some) {
            hide.call(move || session.notice.set(None));
        }
    });
    view! {
        <div id="refusal" role="status" aria-live="polite">
            <p class="refusal" hidden=move || session.rejection.with(Option::is_none)>
                <span>{move || session.rejection.get().map_or_else(String::new, |why| format!("Not applied: {why}"))}</span>
                <button type="button" class="chip" on:click=close>"Dismiss"</button>
            </p>
            <p class="notice" hidden=move || session.notice.with(Option::is_none)>
                {move || session.notice.get().unwrap_or_default()}
            </p>
        </div>
    }
}
