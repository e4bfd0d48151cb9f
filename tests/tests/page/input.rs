//! Mouse, touch and wheel input on the timeline, sent to the browser as real input. Each gesture waits until the picture
//! stands still.

use std::time::Duration;

use fantoccini::actions::{
    Actions, InputSource as _, KeyAction, KeyActions, MOUSE_BUTTON_LEFT, MouseActions, PointerAction,
    WheelAction, WheelActions,
};
use fantoccini::key::Key;
use serde_json::json;

use crate::appearance::wait_two_frames;
use crate::browser_commands::Touch;
use crate::page::{Page, Rect};

/// Selector of the slider over A's pause.
pub(crate) const PAUSE: &str = "[data-fault='a-pause']";
/// Time for each step of a mouse movement: about a frame.
const STEP: Duration = Duration::from_millis(12);
/// Time for which a finger rests after a movement. If it lifts sooner, Chromium starts a fling, and the next tap only ends that.
const FINGER_REST: Duration = Duration::from_millis(100);
/// Time and distance in pixels within which a second press can be part of a double click.
const DOUBLE_CLICK: (Duration, f64) = (Duration::from_millis(550), 40.0);

/// Type of pointer.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Pointer {
    Mouse,
    Finger,
}

impl Page {
    /// Presses the mouse button or touches the screen. Two presses never make a double click.
    pub(crate) async fn press(&self, pointer: Pointer, at: (f64, f64)) {
        self.stands_still().await;
        if let Some(last) = self.last_press.replace(Some(at))
            && (last.0 - at.0).hypot(last.1 - at.1) <= DOUBLE_CLICK.1
        {
            tokio::time::sleep(DOUBLE_CLICK.0).await;
        }
        match pointer {
            Pointer::Mouse => {
                self.mouse([move_to(at), PointerAction::Down { button: MOUSE_BUTTON_LEFT }]).await
            }
            Pointer::Finger => self.fingers(Touch::Down, &[at]).await,
        }
    }

    /// Moves the pointer in `steps` steps, and rests until the whole page has followed a drag.
    pub(crate) async fn move_pointer(&self, pointer: Pointer, from: (f64, f64), end: (f64, f64), steps: u32) {
        let part = |step: u32| f64::from(step) / f64::from(steps);
        let places = (1..=steps)
            .map(|step| (from.0 + (end.0 - from.0) * part(step), from.1 + (end.1 - from.1) * part(step)));
        match pointer {
            Pointer::Mouse => self.mouse(places.map(move_to)).await,
            Pointer::Finger => {
                for at in places {
                    self.fingers(Touch::Moves, &[at]).await;
                }
                tokio::time::sleep(FINGER_REST).await;
            }
        }
        self.has_no_stage(".moving").await;
    }

    /// Moves the mouse in `steps` steps of duration `each`.
    pub(crate) async fn pull_at(&self, from: (f64, f64), end: (f64, f64), steps: u32, each: Duration) {
        let part = |step: u32| f64::from(step) / f64::from(steps);
        let at = |step: u32| (from.0 + (end.0 - from.0) * part(step), from.1 + (end.1 - from.1) * part(step));
        self.mouse((1..=steps).map(|step| move_in(each, at(step)))).await;
    }

    /// Releases the mouse button or lifts the finger.
    pub(crate) async fn release(&self, pointer: Pointer) {
        match pointer {
            Pointer::Mouse => self.mouse([PointerAction::Up { button: MOUSE_BUTTON_LEFT }]).await,
            Pointer::Finger => self.fingers(Touch::Up, &[]).await,
        }
    }

    /// Double-clicks or double-taps an element in Chromium. The events have their own times, which no busy machine stretches.
    pub(crate) async fn press_twice(&self, pointer: Pointer, css: &str) {
        self.stands_still().await;
        let (x, y) = self.place(css).await.middle();
        let now = self.number("return Date.now() / 1000").await;
        for (count, start) in [(1, now), (2, now + 0.15)] {
            let events = match pointer {
                Pointer::Mouse => ["mousePressed", "mouseReleased"].map(|kind| {
                    let event =
                        json!({ "type": kind, "x": x, "y": y, "button": "left", "clickCount": count });
                    ("Input.dispatchMouseEvent", event)
                }),
                Pointer::Finger => [
                    json!({ "type": "touchStart", "touchPoints": [{ "x": x, "y": y }] }),
                    json!({ "type": "touchEnd", "touchPoints": [] }),
                ]
                .map(|event| ("Input.dispatchTouchEvent", event)),
            };
            for ((command, mut event), time) in events.into_iter().zip([start, start + 0.05]) {
                event["timestamp"] = time.into();
                self.devtools(command, event).await;
            }
            wait_two_frames(self).await;
        }
    }

    /// Presses a key, and leaves the focus where it is.
    pub(crate) async fn press_key(&self, key: Key) {
        self.perform(held(Some(key), 0)).await;
    }

    /// Returns the position of A's pause, and the pixels per second: the pause lasts 15 s.
    pub(crate) async fn pause_block(&self) -> (Rect, f64) {
        let block = self.place(PAUSE).await;
        (block, block.w / 15.0)
    }

    /// Returns the horizontal position of an instant, computed from A's pause, which begins at 4 s.
    pub(crate) async fn x_of(&self, seconds: f64) -> f64 {
        let (block, second) = self.pause_block().await;
        block.x + (seconds - 4.0) * second
    }

    /// Turns the wheel while a key is pressed.
    pub(crate) async fn wheel(&self, (x, y): (f64, f64), by: (i64, i64), key: Option<Key>) {
        self.stands_still().await;
        let turn = WheelAction::Scroll {
            duration: None,
            x: x.round() as i64,
            y: y.round() as i64,
            delta_x: by.0,
            delta_y: by.1,
        };
        let wheel = WheelActions::new("wheel".into()).pause(Duration::ZERO).then(turn).pause(Duration::ZERO);
        self.perform(held(key, 1).and(wheel)).await;
    }

    /// Drags with the mouse while a key is pressed.
    pub(crate) async fn drag_with(&self, key: Key, from: (f64, f64), to: (f64, f64)) {
        self.stands_still().await;
        let half = ((from.0 + to.0) / 2.0, to.1);
        let steps = [
            move_to(from),
            PointerAction::Down { button: MOUSE_BUTTON_LEFT },
            move_to(half),
            move_to(to),
            PointerAction::Up { button: MOUSE_BUTTON_LEFT },
        ];
        let keys = held(Some(key), steps.len());
        let mouse = MouseActions::new("mouse".into()).pause(Duration::ZERO);
        self.perform(keys.and(steps.into_iter().fold(mouse, MouseActions::then))).await;
    }

    /// Touches the screen with two fingers and moves them apart by `factor`, around their middle.
    pub(crate) async fn pinch(&self, one: (f64, f64), other: (f64, f64), factor: f64) {
        self.stands_still().await;
        let middle = ((one.0 + other.0) / 2.0, (one.1 + other.1) / 2.0);
        let disagreements = |by: f64| [one, other].map(|(x, y)| (middle.0 + (x - middle.0) * by, y));
        self.fingers(Touch::Down, &disagreements(1.0)[..1]).await;
        self.fingers(Touch::Down, &disagreements(1.0)).await;
        for step in 1..=6 {
            self.fingers(Touch::Moves, &disagreements(1.0 + (factor - 1.0) * f64::from(step) / 6.0)).await;
        }
        self.fingers(Touch::Up, &[]).await;
    }

    async fn mouse(&self, actions: impl IntoIterator<Item = PointerAction>) {
        let mouse = actions.into_iter().fold(MouseActions::new("mouse".into()), MouseActions::then);
        self.perform(mouse).await;
    }

    async fn perform(&self, actions: impl Into<Actions>) {
        self.client.perform_actions(actions).await.expect("the browser accepts the input");
    }
}

/// Returns actions that hold a key for `steps` steps of other input. Without a key, returns none.
fn held(key: Option<Key>, steps: usize) -> Actions {
    let keys = KeyActions::new("keys".into());
    let Some(value) = key.map(char::from) else { return Actions::default() };
    let keys = (0..steps).fold(keys.then(KeyAction::Down { value }), |keys, _| keys.pause(Duration::ZERO));
    keys.then(KeyAction::Up { value }).into()
}

fn move_to(at: (f64, f64)) -> PointerAction {
    move_in(STEP, at)
}

fn move_in(step: Duration, (x, y): (f64, f64)) -> PointerAction {
    PointerAction::MoveTo { duration: Some(step), x: x.round(), y: y.round() }
}
