//! Playback: moves the playhead with time, and slows down at the decisive event. Requests frames only while
//! it plays.

use kernel::{SimTime, Span};
use leptos::prelude::*;

use crate::state::session::{Session, decisive_instant};
use crate::ui::signal::SetIfChanged as _;
use crate::ui::timer::now;

/// Playback speeds, as multiples of real time.
pub(crate) const SPEEDS: [u32; 6] = [1, 2, 4, 8, 30, 120];

/// Real time around the decisive event in which the playback is slower.
const SLOW: Span = Span::from_millis(600);

/// State of the playback.
#[derive(Clone, Copy)]
pub(crate) struct Playback {
    pub(crate) playing: RwSignal<bool>,
    pub(crate) speed: RwSignal<u32>,
    session: Session,
    /// Time of the previous frame, in microseconds of the browser's clock.
    before: RwSignal<Option<u64>>,
    /// True while a frame is requested.
    asked: RwSignal<bool>,
}

impl Playback {
    pub(crate) fn new(session: Session) -> Self {
        Self {
            playing: RwSignal::new(false),
            speed: RwSignal::new(4),
            session,
            before: RwSignal::new(None),
            asked: RwSignal::new(false),
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Starts or pauses playback. At the end, and at the decisive event where a document opens, starts
    /// shortly before the first step.
    pub(crate) fn toggle(self) {
        let starts = !self.playing.get_untracked();
        let at = self.session.playhead.get_untracked();
        let begin =
            self.session.run.with_untracked(|run| (at == decisive_instant(run)).then_some(run.focus.from));
        if starts && (at >= self.session.end() || begin.is_some()) {
            self.session.seek(begin.unwrap_or(SimTime::ZERO));
        }
        self.before.set(None);
        self.playing.set_if_changed(starts);
        if starts {
            self.request_frame();
        }
    }

    pub(crate) fn stop(self) {
        self.playing.set_if_changed(false);
    }

    /// Returns the time of the run that passes in this real time.
    fn advance(self, at: SimTime, passed: Span) -> Span {
        let speed = u64::from(self.speed.get_untracked());
        let decisive = self.session.run.with_untracked(|run| decisive_instant(run));
        let distance = if at < decisive { decisive.since(at) } else { at.since(decisive) };
        let is_near = decisive > SimTime::ZERO && distance < SLOW.times(speed);
        if is_near { passed.times(speed).scaled(1, 4) } else { passed.times(speed) }
    }

    fn request_frame(self) {
        if !self.asked.get_untracked() {
            self.asked.set(true);
            request_animation_frame(move || self.frame());
        }
    }

    fn frame(self) {
        self.asked.set_if_changed(false);
        // A figure can be removed from its page while it plays.
        if self.playing.is_disposed() || !self.playing.get_untracked() {
            return;
        }
        let now = (now() * 1_000.0) as u64;
        let passed = self.before.get_untracked().map_or(0, |before| now.saturating_sub(before));
        self.before.set(Some(now));
        // A hidden tab gets no frames. Do not catch up on the time that passed meanwhile.
        let passed = Span::from_micros(passed.min(250_000));
        let at = self.session.playhead.get_untracked();
        self.session.seek(at + self.advance(at, passed));
        if self.session.playhead.get_untracked() >= self.session.end() {
            self.playing.set_if_changed(false);
        } else {
            self.request_frame();
        }
    }
}
