//! Zooming and scrolling the timeline with the mouse wheel and with two fingers.

use kernel::SimTime;
use leptos::prelude::*;
use timeline::Scale;
use web_sys::{PointerEvent, WheelEvent};

use super::TimelineContext;
use crate::state::zoom::Zoom;
use crate::ui::pointer::position;

/// Pixels that browsers report for one notch of the wheel.
const NOTCH: f64 = 100.0;

/// Zooms on Ctrl + wheel (browsers report a trackpad pinch in the same way). Scrolls the timeline
/// on Shift + wheel and on horizontal movement. Everything else scrolls the page.
pub(super) fn wheel(ctx: TimelineContext, zoom: Zoom, event: &WheelEvent) {
    let scale = ctx.layout.with_untracked(|layout| layout.scale);
    // Some devices report lines or pages.
    let unit = match event.delta_mode() {
        WheelEvent::DOM_DELTA_LINE => NOTCH / 3.0,
        WheelEvent::DOM_DELTA_PAGE => NOTCH * 8.0,
        _ => 1.0,
    };
    let (dx, dy) = (event.delta_x() * unit, event.delta_y() * unit);
    if event.ctrl_key() || event.meta_key() {
        let Some(root) = ctx.root.get_untracked() else { return };
        zoom.wheel(scale.at(position(event, &root).x), (-dy / NOTCH).clamp(-8.0, 8.0));
    } else if dx.abs() > dy.abs() || event.shift_key() {
        let along = if dx.abs() > dy.abs() { dx } else { dy };
        zoom.pan(scale.micros_of(along));
    } else {
        return;
    }
    event.prevent_default();
}

/// Touches on the timeline: pointer ids and positions.
#[derive(Default)]
pub(super) struct Touches {
    down: Vec<(i32, f64)>,
    pinch: Option<Pinch>,
}

/// A two-finger gesture: the instants under the fingers at its start, and the time scale then.
struct Pinch {
    held: (SimTime, SimTime),
    scale: Scale,
}

impl Touches {
    /// Adds a touch. Returns true if there are two now.
    pub(super) fn down(&mut self, event: &PointerEvent, x: f64, scale: Scale) -> bool {
        self.up(event);
        if event.is_primary() {
            self.down.clear(); // The first touch: older entries missed their end event.
        }
        self.down.push((event.pointer_id(), x));
        self.pinch = match self.down[..] {
            [(_, a), (_, b)] => Some(Pinch { held: (scale.at(a), scale.at(b)), scale }),
            _ => None,
        };
        self.pinch.is_some()
    }

    /// Moves a touch. Returns true if it is part of a two-finger gesture.
    pub(super) fn moved(&mut self, event: &PointerEvent, x: f64, zoom: Zoom) -> bool {
        let finger = self.down.iter_mut().find(|(id, _)| *id == event.pointer_id());
        if let Some((_, at)) = finger {
            *at = x;
        }
        let (Some(pinch), [(_, a), (_, b)]) = (&self.pinch, &self.down[..]) else { return false };
        zoom.pinch(pinch.held, &pinch.scale, (*a, *b));
        true
    }

    /// Removes a touch.
    pub(super) fn up(&mut self, event: &PointerEvent) {
        self.down.retain(|(id, _)| *id != event.pointer_id());
        self.pinch = None;
    }
}
