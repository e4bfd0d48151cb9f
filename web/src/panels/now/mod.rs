//! "Now": a picture of the system at the playhead, with steps from message to message.

mod details;

use leptos::html;
use leptos::prelude::*;
use scenario::system;
use timeline::now::{self, NowOptions};

use crate::panels::transport::{STEP_BACK, STEP_ON};
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::buttons::IconButton;
use crate::ui::canvas::{cleared_context, paint_on_change, width_of};
use crate::ui::canvas_pen::CanvasPen;
use crate::ui::flow::Only;
use crate::ui::format::px;
use crate::ui::measure::measure;
use crate::ui::palette::{self, Palette};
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
            <IconButton id="message-back" label="Previous message" icon=STEP_BACK on_press=move || step(false) />
            <IconButton id="message-on" label="Next message" icon=STEP_ON on_press=move || step(true) />
            <p id="now-sentence" hidden=playback.shows_servers aria-live=move || if is_moving() { "off" } else { "polite" }>{move || system.read().sentence.clone()}</p>
        </div>
        <Picture system />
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
        view! { <div id="now-in-place" aria-hidden="true"><Picture system /></div> }
    };
    view! { <Only when=move || playback.shows_servers.get() && !screen.is_wide.get()>{picture}</Only> }
}

#[component]
fn Picture(system: Memo<Shared<system::SystemView>>) -> impl IntoView {
    let root = NodeRef::<html::Div>::new();
    let (width, type_scale, palette) = (width_of(root), palette::type_scale(), Palette::current());
    let layout =
        Memo::new(move |_| now::layout(&system.read(), &NowOptions { width: width.get(), type_scale }));
    let track = move || {
        layout.track();
        palette.track();
        root.track();
    };
    let repaint = paint_on_change(track, move || {
        let layout = layout.read_untracked();
        let context = root
            .get_untracked()
            .and_then(|root| cleared_context(&root, "canvas", (layout.width, layout.height)));
        if let Some(context) = context {
            measure("paint now", || {
                now::paint(&mut CanvasPen::new(&context, &palette.read_untracked()), &layout)
            });
        }
    });
    view! {
        <div class="now-picture" node_ref=root style:height=move || px(layout.read().height)>
            <canvas role="img" aria-label="The system at the playhead" aria-describedby="now-text" on:contextrestored=repaint></canvas>
        </div>
    }
}
