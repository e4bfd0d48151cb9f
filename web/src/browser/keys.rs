//! Keyboard shortcuts of the page.

use editor::Input;
use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::state::zoom::Zoom;

/// Runs the shortcut of a key, unless the focused element uses the key itself.
pub(crate) fn pressed(
    event: &ev::KeyboardEvent,
    session: Session,
    playback: Playback,
    zoom: Zoom,
    tabs: Option<OpenTab>,
) {
    // Dialogs have their own keys.
    if is_within(event, "dialog") {
        return;
    }
    let taken = is_within(event, "input, select, textarea, button, summary, a, [contenteditable]");
    // Some keyboards need AltGr for brackets. Browsers report AltGr as Ctrl and Alt.
    let control = (event.ctrl_key() || event.meta_key()) && !event.get_modifier_state("AltGraph");
    match event.key().as_str() {
        // Caps Lock changes the case, too.
        "z" | "Z" if control && !event.shift_key() && !in_field(event) => session.undo(),
        "z" | "Z" | "y" | "Y" if control && !in_field(event) => session.redo(),
        // A held key would switch back and forth.
        " " if event.repeat() && !taken => {}
        "?" if event.repeat() && !in_field(event) => {}
        " " if !taken && !control => playback.toggle(),
        "?" if let Some(tabs) = tabs.filter(|_| !in_field(event)) => tabs.toggle(Tab::Legend),
        "," if !taken => session.step(false),
        "." if !taken => session.step(true),
        "Escape" if untrack(|| session.is_held()) => session.send(Input::Cancel),
        "Escape" if playback.is_running.get_untracked() => playback.show_result(),
        "Escape" if session.focused_event.with_untracked(Option::is_some) => session.focus_on(None),
        "Escape" if session.selected_fault.with_untracked(Option::is_some) => {
            session.select_fault(None);
        }
        "Delete" | "Backspace"
            if !is_within(event, "input, select, textarea, [contenteditable]")
                && !control
                && !untrack(|| session.is_held())
                && let Some(id) = untrack(|| session.removable_fault()) =>
        {
            session.remove_fault(&id);
        }
        "+" | "=" if !in_field(event) && !control => zoom.step(true),
        "-" if !in_field(event) && !control => zoom.step(false),
        "0" if !in_field(event) && !control => session.fit(),
        "[" if !in_field(event) && !control => zoom.pan_by(-0.5),
        "]" if !in_field(event) && !control => zoom.pan_by(0.5),
        _ => return,
    }
    event.prevent_default();
}

/// Returns true if the key went to a text field, which has its own undo.
pub(crate) fn in_field(event: &ev::KeyboardEvent) -> bool {
    is_within(event, "input:not([type=range], [type=checkbox], [type=radio]), textarea, [contenteditable]")
}

/// Returns true if the target of an event, or an element around it, matches a selector.
pub(super) fn is_within(event: &web_sys::Event, selector: &str) -> bool {
    event
        .target()
        .and_then(|target| target.dyn_into::<web_sys::Element>().ok())
        .is_some_and(|element| element.closest(selector).ok().flatten().is_some())
}
