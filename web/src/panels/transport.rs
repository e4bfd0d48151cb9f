//! Buttons for the playback, the zoom and the edits.

use leptos::prelude::*;

use crate::state::playback::{Playback, SPEEDS};
use crate::state::session::Session;
use crate::state::zoom::Zoom;
use crate::ui::buttons::{IconButton, Toggle};
use crate::ui::flow::Only;
use crate::ui::options::Options;

// SVG paths of the icons, 20 × 20 pixels.
const PLAY: &str = "M6 3.5v13l11-6.5z";
const STOP: &str = "M6 4h3v12H6zM11 4h3v12h-3z";
pub(super) const STEP_BACK: &str = "M4 4h2v12H4zM16 4v12l-9-6z";
pub(super) const STEP_ON: &str = "M14 4h2v12h-2zM4 4v12l9-6z";
const UNDO: &str = "M8 4L3 8.5 8 13v-3h4a2.5 2.5 0 0 1 0 5H7v2h5a4.5 4.5 0 0 0 0-9H8z";
const CLOSER: &str = "M8.5 3a5.5 5.5 0 1 0 3.4 9.8l4 4 1.3-1.3-4-4A5.5 5.5 0 0 0 8.5 3zm0 2a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM7.7 6.2v1.5H6.2v1.6h1.5v1.5h1.6V9.3h1.5V7.7H9.3V6.2z";
const FARTHER: &str = "M8.5 3a5.5 5.5 0 1 0 3.4 9.8l4 4 1.3-1.3-4-4A5.5 5.5 0 0 0 8.5 3zm0 2a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM6.2 7.7v1.6h4.6V7.7z";
const REDO: &str = "M12 4l5 4.5-5 4.5v-3H8a2.5 2.5 0 0 0 0 5h5v2H8a4.5 4.5 0 0 1 0-9h4z";

/// The buttons Play, Previous step and Next step.
#[component]
pub(crate) fn PlaybackButtons() -> impl IntoView {
    let playback = Playback::from_context();
    let by_state =
        |playing, paused| Signal::derive(move || if playback.playing.get() { playing } else { paused });
    view! {
        <div class="transport" role="group" aria-label="Playback">
            <IconButton id="step-back" label="Previous step" icon=STEP_BACK repeats=true on_press=move || playback.step(false) />
            <IconButton id="play" label=by_state("Pause", "Play") icon=by_state(STOP, PLAY) on_press=move || playback.toggle() />
            <IconButton id="step-on" label="Next step" icon=STEP_ON repeats=true on_press=move || playback.step(true) />
        </div>
    }
}

/// The list of playback speeds.
#[component]
pub(crate) fn Speed() -> impl IntoView {
    const BY_STEPS: &str = "steps";
    let speed = Playback::from_context().speed;
    let mut options = vec![(BY_STEPS.to_owned(), "by steps".to_owned())];
    options.extend(SPEEDS.map(|speed| (speed.to_string(), format!("×{speed}"))));
    let chosen =
        Signal::derive(move || speed.get().map_or_else(|| BY_STEPS.to_owned(), |speed| speed.to_string()));
    view! {
        <label class="speed">
            <span>"Speed "</span>
            <Options id="speed" options chosen on_choose=move |value: String| speed.set(value.parse().ok()) />
        </label>
    }
}

/// Buttons for the zoom.
#[component]
pub(crate) fn ViewButtons() -> impl IntoView {
    let (session, zoom) = (Session::from_context(), Zoom::from_context());
    let (is_whole, fits) = (Memo::new(move |_| zoom.is_whole()), Memo::new(move |_| !zoom.can_fit()));
    view! {
        <div class="view" role="group" aria-label="View">
            <span class="zoomed" class:idle=fits>
                <Only when=move || zoom.is_zoomed_in()><Toggle id="follow" label="Follow" is_on=zoom.follows /></Only>
                <button id="whole" class="chip" type="button" title="Fit the timeline to the steps" on:click=move |_| session.fit()>"Fit"</button>
            </span>
            <IconButton id="farther" label="Zoom out" icon=FARTHER is_idle=is_whole repeats=true on_press=move || zoom.step(false) />
            <IconButton id="closer" label="Zoom in" icon=CLOSER repeats=true on_press=move || zoom.step(true) />
        </div>
    }
}

/// The buttons Undo and Redo.
#[component]
pub(crate) fn EditButtons() -> impl IntoView {
    let session = Session::from_context();
    let (is_first, is_last) =
        (Signal::derive(move || !session.can_undo()), Signal::derive(move || !session.can_redo()));
    view! {
        <div class="edits" role="group" aria-label="Edits">
            <IconButton id="undo" label="Undo" icon=UNDO is_idle=is_first repeats=true on_press=move || session.undo() />
            <IconButton id="redo" label="Redo" icon=REDO is_idle=is_last repeats=true on_press=move || session.redo() />
        </div>
    }
}

/// The button that restores the original document.
#[component]
pub(crate) fn Reset() -> impl IntoView {
    let session = Session::from_context();
    view! {
        <button id="reset" class="chip" type="button" title="Restore the original document"
            disabled=move || !session.can_reset() on:click=move |_| session.reset()>"Reset"</button>
    }
}
