//! Zoom: the part of the run that the timeline shows.

use kernel::SimTime;
use leptos::prelude::*;
use timeline::{Scale, View};

use crate::state::session::Session;
use crate::ui::signal::SetIfChanged as _;

/// Zoom factors of a click or key press, and of a notch of the mouse wheel.
const STEP: f64 = 0.5;
const NOTCH: f64 = 0.85;

#[derive(Clone, Copy)]
pub(crate) struct Zoom {
    session: Session,
    /// `None` shows the whole run, whatever its length.
    view: RwSignal<Option<View>>,
    /// Keep the playhead in view.
    pub(crate) follows: RwSignal<bool>,
    /// Draw messages as lines.
    pub(crate) messages: RwSignal<bool>,
}

impl Zoom {
    pub(crate) fn new(session: Session) -> Self {
        let zoom = Self {
            session,
            view: RwSignal::new(None),
            follows: RwSignal::new(true),
            messages: RwSignal::new(false),
        };
        Effect::new(move || {
            let at = session.playhead.get();
            if zoom.follows.get_untracked() {
                zoom.show(at);
            }
        });
        zoom
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    fn horizon(self) -> SimTime {
        self.session.run.with_untracked(|run| run.horizon())
    }

    /// Returns the visible part of a run that ends at `horizon`; `None` if all of it is visible.
    pub(crate) fn of(self, horizon: SimTime) -> Option<View> {
        let view = self.view.get().map(|view| view.within(horizon));
        view.filter(|view| !view.is_whole(horizon))
    }

    pub(crate) fn is_zoomed_in(self) -> bool {
        let horizon = self.session.run.with(|run| run.horizon());
        self.of(horizon).is_some()
    }

    /// Scrolls an instant into view.
    pub(crate) fn show(self, at: SimTime) {
        self.change(|view, horizon| view.scrolled_to(horizon, at));
    }

    fn change(self, change: impl FnOnce(View, SimTime) -> View) {
        let horizon = self.horizon();
        let now = self.view.get_untracked().map_or(View::whole(horizon), |view| view.within(horizon));
        let new = change(now, horizon);
        self.view.set_if_changed(Some(new).filter(|view| !view.is_whole(horizon)));
    }

    /// Zooms in or out at the playhead.
    pub(crate) fn step(self, closer: bool) {
        let at = self.session.playhead.get_untracked();
        self.change(|view, horizon| {
            let factor = if closer { STEP } else { 1.0 / STEP };
            view.scrolled_to(horizon, at).zoomed(horizon, at, factor)
        });
    }

    /// Zooms in at an instant by a number of wheel notches. Negative numbers zoom out.
    pub(crate) fn wheel(self, around: SimTime, notches: f64) {
        self.change(|view, horizon| view.zoomed(horizon, around, NOTCH.powf(notches)));
    }

    /// Moves the view by `micros` microseconds.
    pub(crate) fn pan(self, micros: i64) {
        self.change(|view, horizon| view.panned(horizon, micros));
    }

    /// Moves the view by a share of its length.
    pub(crate) fn pan_by(self, share: f64) {
        self.change(|view, horizon| {
            view.panned(horizon, (view.to.since(view.from).as_micros() as f64 * share) as i64)
        });
    }

    /// Zooms and moves the view with two fingers. `held` are the instants under the fingers at the
    /// start, and `now` the positions of the fingers.
    pub(crate) fn pinch(self, held: (SimTime, SimTime), scale: &Scale, now: (f64, f64)) {
        self.change(|view, horizon| view.pinched(horizon, held, scale, now));
    }

    pub(crate) fn whole(self) {
        self.view.set_if_changed(None);
    }
}
