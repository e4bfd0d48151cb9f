//! Lets a double click, a double tap and a held Enter act once. After the first click, a button can have another meaning,
//! and another control can have its place.
//!
//! A button that is meant to be pressed in quick succession, such as Undo, has the attribute `data-repeats`.

use std::cell::Cell;
use std::rc::Rc;

use leptos::prelude::request_animation_frame;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, Event, EventTarget, KeyboardEvent, MouseEvent, PointerEvent};

use crate::ui::pointer::pressed_element;
use crate::ui::timer::now;

/// Elements that act on a click.
const CONTROLS: &str = "button, a, summary, .row-button, [type=checkbox], [type=radio], [type=file]";
const REPEATS: &str = "data-repeats";
/// Maximum time from the result of a tap to the second of a double tap.
const INTERVAL_MS: f64 = 500.0;
/// Maximum distance between the two in pixels.
const SLACK: i32 = 24;

/// An event of a pointer.
#[derive(Clone, Copy)]
struct Press {
    x: i32,
    y: i32,
    at_ms: f64,
    is_touch: bool,
    /// Position in a series of clicks, as the system counts it. It is 0 for a key, and for `pointerdown`.
    count: i32,
}

impl Press {
    fn is_near(self, other: Self) -> bool {
        self.is_touch == other.is_touch && (self.x - other.x).abs().max((self.y - other.y).abs()) <= SLACK
    }

    fn is_soon_after(self, first: Self) -> bool {
        self.at_ms - first.at_ms <= INTERVAL_MS
    }

    /// Returns true if this click belongs to the one that has acted last. A user who keeps clicking still gets on.
    fn repeats(self, first: Self) -> bool {
        if self.count == 0 || !self.is_near(first) {
            return false;
        }
        // Not all browsers count taps.
        if self.is_touch {
            return self.is_soon_after(first);
        }
        self.count == 2 || (self.count > 2 && self.is_soon_after(first))
    }
}

#[derive(Default)]
struct Clicks {
    is_touch: bool,
    /// The latest click that has acted, if it was on a control.
    first: Option<(Element, Press)>,
    /// The time at which the page has shown its result. Nobody can have meant a new control before that.
    shown_ms: Rc<Cell<f64>>,
}

impl Clicks {
    /// Returns true if an event of a pointer must have no effect.
    fn ignores(&mut self, event: &MouseEvent) -> bool {
        let kind = event.type_();
        if kind == "pointerdown" {
            self.is_touch = event.unchecked_ref::<PointerEvent>().pointer_type() == "touch";
        }
        let press = Press {
            x: event.client_x(),
            y: event.client_y(),
            at_ms: event.time_stamp(),
            is_touch: self.is_touch,
            count: event.detail(),
        };
        let control = pressed_element(event).and_then(control_at);
        self.first.take_if(|(_, first)| !press.is_near(*first));
        if let Some((clicked, first)) = &self.first {
            let first = Press { at_ms: first.at_ms.max(self.shown_ms.get()), ..*first };
            let is_same = control.as_ref() == Some(clicked);
            if kind == "pointerdown" {
                // On the same control, it can begin a drag.
                return !is_same && press.is_soon_after(first);
            }
            if press.repeats(first) && !(is_same && clicked.has_attribute(REPEATS)) {
                return true;
            }
        }
        if kind == "click" {
            self.first = control.filter(|_| press.count > 0).map(|control| (control, press));
            let shown_ms = Rc::clone(&self.shown_ms);
            request_animation_frame(move || shown_ms.set(now()));
        }
        false
    }
}

/// Returns the control of which an element is a part. A click on a dialog itself is one on its backdrop.
fn control_at(element: Element) -> Option<Element> {
    if element.tag_name() == "DIALOG" { Some(element) } else { element.closest(CONTROLS).ok()? }
}

fn is_held_enter(event: &KeyboardEvent) -> bool {
    let is_for_single_press =
        |target: Element| control_at(target).is_some_and(|control| !control.has_attribute(REPEATS));
    event.repeat()
        && event.key() == "Enter"
        && event.target().and_then(|target| target.dyn_into().ok()).is_some_and(is_for_single_press)
}

/// Stops the repetitions before they reach any element in `root`.
pub(crate) fn act_once(root: &EventTarget) {
    let mut clicks = Clicks::default();
    let listener = move |event: Event| {
        let is_ignored = match event.dyn_ref::<MouseEvent>() {
            Some(event) => clicks.ignores(event),
            None => event.dyn_ref().is_some_and(is_held_enter),
        };
        if is_ignored {
            event.stop_immediate_propagation();
            // Without its `mousedown`, the browser would move the focus unasked.
            if event.type_() != "pointerdown" {
                event.prevent_default();
            }
        }
    };
    let listener = Closure::<dyn FnMut(Event)>::new(listener).into_js_value();
    for kind in ["pointerdown", "mousedown", "click", "keydown"] {
        let _ = root.add_event_listener_with_callback_and_bool(kind, listener.unchecked_ref(), true);
    }
}

#[cfg(test)]
mod tests {
    use super::Press;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn only_a_quick_click_at_the_same_place_is_a_repetition() {
        let click = Press { x: 100, y: 100, at_ms: 0.0, is_touch: false, count: 1 };
        let tap = Press { is_touch: true, ..click };
        for (name, first, second, is_repetition) in [
            ("a double click", click, Press { at_ms: 150.0, count: 2, ..click }, true),
            ("one with a slow setting of the system", click, Press { at_ms: 900.0, count: 2, ..click }, true),
            ("a triple click", click, Press { at_ms: 300.0, count: 3, ..click }, true),
            ("a long series", click, Press { at_ms: 600.0, count: 3, ..click }, false),
            ("two single clicks", click, Press { at_ms: 150.0, ..click }, false),
            ("a double tap", tap, Press { x: 110, at_ms: 250.0, ..tap }, true),
            ("a later tap", tap, Press { at_ms: 700.0, ..tap }, false),
            ("a tap elsewhere", tap, Press { y: 150, at_ms: 250.0, count: 2, ..tap }, false),
            ("a tap after a click", click, Press { at_ms: 250.0, ..tap }, false),
            ("a key after a tap", tap, Press { at_ms: 250.0, count: 0, ..tap }, false),
        ] {
            assert_eq!(second.repeats(first), is_repetition, "{name}");
        }
    }
}
