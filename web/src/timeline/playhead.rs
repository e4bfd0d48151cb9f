//! The playhead: a line over the canvas with a handle on the axis. Moving it does not repaint the
//! canvas.

use kernel::{SimTime, Span};
use leptos::ev;
use leptos::prelude::*;

use super::TimelineContext;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::format::{fixed_seconds, millis, px};

/// The line and its handle, which is a slider.
#[component]
pub(super) fn Playhead() -> impl IntoView {
    let session = Session::from_context();
    let ctx = TimelineContext::from_context();
    let zoom = Zoom::from_context();
    let is_running = Playback::from_context().is_running;
    let at = Memo::new(move |_| session.at());
    let x = move || ctx.layout.with(|layout| px(layout.scale.x(at.get())));
    let out_of_view = move || {
        let at = at.get();
        ctx.layout.with(|layout| at < layout.scale.from() || at > layout.scale.to())
    };
    let shown = move || {
        let starts = ctx.run.with(|run| run.scenario.local_start());
        starts.map_or_else(|| fixed_seconds(at.get()), |starts| starts.time_of_day(at.get()))
    };
    // Centred, unless that would cut its text off at an edge.
    let shift = move || {
        let right = ctx.layout.with(|layout| px(layout.options.width - layout.scale.x(at.get())));
        format!("translateX(clamp(-1 * {}, -50%, {right} - 100%))", x())
    };
    let horizon = move || ctx.run.with(|run| run.horizon());
    let key = move |event: ev::KeyboardEvent| {
        let step = Span::from_millis(if event.shift_key() { 1_000 } else { 100 });
        let now = at.get_untracked();
        match event.key().as_str() {
            "ArrowRight" | "ArrowUp" => session.seek(now + step),
            "ArrowLeft" | "ArrowDown" => session.seek(now.saturating_sub(step)),
            "PageUp" => session.step(true),
            "PageDown" => session.step(false),
            "Home" => session.seek(SimTime::ZERO),
            "End" => session.seek(SimTime::NEVER),
            _ => return,
        }
        // Out of view the playhead is hidden and would lose the focus, so scroll even if "Follow"
        // is off.
        zoom.show(at.get_untracked());
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <div class="playhead" class:running=is_running class:resting=move || !session.shows_playhead.get() hidden=out_of_view style:transform=move || format!("translateX({})", x())>
            <div
                id=ctx.is_main.then_some("playhead")
                class="playhead-handle"
                style:transform=shift
                role="slider"
                tabindex="0"
                aria-label="Playhead"
                aria-valuemin="0"
                aria-valuemax=move || millis(horizon()).to_string()
                aria-valuenow=move || millis(at.get()).to_string()
                aria-valuetext=move || fixed_seconds(at.get())
                on:keydown=key
                on:focus=move |_| session.shows_playhead.set(true)
            >
                {shown}
            </div>
        </div>
    }
}
