//! "Now": a picture of the system at the playhead, with steps from message to message.

mod details;
mod logs;
mod picture;

use leptos::prelude::*;
use scenario::system;
use timeline::now;

pub(crate) use self::logs::Logs;
use self::picture::Picture;

use crate::panels::transport::{STEP_BACK, STEP_ON};
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::buttons::IconButton;

use crate::ui::flow::Only;

use crate::ui::measure::measure;

use crate::ui::screen::Screen;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::theme::prefers_reduced_motion;

#[component]
pub(crate) fn Now(
    shows_details: RwSignal<bool>,
    #[prop(optional)] heartbeats: RwSignal<bool>,
) -> impl IntoView {
    let session = Session::from_context();
    session.needs_playhead();
    let playback = Playback::from_context();
    let at = Memo::new(move |_| {
        let at = session.at();
        if !(playback.playing.get() && prefers_reduced_motion()) {
            return at;
        }
        // The picture changes from event to event, without movement in between.
        session.run.read().events.iter().map(|event| event.at).rfind(|event| *event <= at).unwrap_or_default()
    });
    let system = Memo::new(move |_| {
        Shared::new(measure("now", || system::view(&session.run.read(), at.get(), heartbeats.get())))
    });
    let step = move |forward: bool| {
        playback.stop();
        let next = system::step(
            &session.run.read_untracked(),
            at.get_untracked(),
            forward,
            heartbeats.get_untracked(),
        );
        next.into_iter().for_each(|at| session.seek(at));
    };
    let is_moving = move || playback.is_running.get() || session.is_dragging();
    view! {
        <div class="now-steps">
            <IconButton id="message-back" label="Previous message" icon=STEP_BACK repeats=true on_press=move || step(false) />
            <IconButton id="message-on" label="Next message" icon=STEP_ON repeats=true on_press=move || step(true) />
            <p id="now-sentence" hidden=playback.shows_servers aria-live=move || if is_moving() { "off" } else { "polite" }>{move || system.read().sentence.clone()}</p>
        </div>
        <SystemPicture system />
        <p id="now-text" class="visually-hidden">{move || system.read().lines().join(" ")}</p>
        <details id="state" class="more" prop:open=shows_details
            on:toggle=move |event| shows_details.set_if_changed(event_target::<web_sys::HtmlDetailsElement>(&event).open())>
            <summary>"Details and heartbeats"</summary>
            <Only when=move || shows_details.get()>
                <label class="check">
                    <input id="heartbeats" type="checkbox" prop:checked=heartbeats
                        on:change=move |event| heartbeats.set(event_target_checked(&event)) />
                    "Show heartbeats"
                </label>
                <details::ProcessCards />
            </Only>
        </details>
    }
}

/// The picture alone, over the timeline, while a playback on a narrow screen is at a failover.
#[component]
pub(crate) fn NowInPlaceOfTimeline() -> impl IntoView {
    let (session, playback, screen) =
        (Session::from_context(), Playback::from_context(), Screen::from_context());
    let picture = move || {
        let system = Memo::new(move |_| Shared::new(system::view(&session.run.read(), session.at(), false)));
        view! { <div id="now-in-place" aria-hidden="true"><SystemPicture system /></div> }
    };
    view! { <Only when=move || playback.shows_servers.get() && !screen.is_wide.get()>{picture}</Only> }
}

#[component]
fn SystemPicture(system: Memo<Shared<system::SystemView>>) -> impl IntoView {
    let session = Session::from_context();
    let logs = Memo::new(move |_| system::log_table(&session.run.read(), system.read().at));
    let layout = move |options| now::layout_with_logs(&system.read(), logs.read().as_ref(), &options);
    view! { <Picture layout label="The system at the playhead" text_id="now-text" /> }
}
