//! The introduction on a first visit: plays the first story once with captions, and then points to the fence.

use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::{FIRST_STORY, Focus};

use crate::state::playback::{Caption, Playback};
use crate::state::session::{Session, decisive_instant};
use crate::ui::signal::SetIfChanged as _;
use crate::ui::timer::FrameClock;

/// The caption before the first step of the story's focus and after each step but the last, with its time on the
/// screen in milliseconds. `index.html` shows the first line while the program loads.
const SCENES: [(Caption, u64); 4] = [
    (
        (
            "Fencepost shows how distributed locks fail, and how fencing tokens protect the data.",
            "Two workers share a store. W1 holds a lease: a lock that expires.",
        ),
        4_500,
    ),
    (("W1 freezes, for example in garbage collection.", "It cannot renew its lease."), 3_000),
    (
        (
            "The lease expires, and W2 gets the lock.",
            "Each new holder gets a higher number: its fencing token.",
        ),
        3_500,
    ),
    (("W2 writes its data.", "W1 will wake up, and still think that it holds the lock."), 3_000),
];

/// The line below the verdict after the introduction.
const INVITATION: &str = "Fencepost shows how distributed locks fail. Now turn the fence on.";

/// Kind of visit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Visit {
    /// The first one, without a link.
    First,
    /// The same, with a preference for reduced motion.
    FirstWithoutMotion,
    Other,
}

#[derive(Clone, Copy)]
pub(crate) struct Intro {
    session: Session,
    playback: Playback,
    visit: Visit,
    /// True while the page shows the finished picture of the first story, without edits.
    pub(crate) invites: Memo<bool>,
}

impl Intro {
    /// Starts the introduction if this is a first visit.
    pub(crate) fn new(session: Session, playback: Playback, visit: Visit) -> Self {
        let is_first_story = move || {
            session.choice.with(|choice| choice.story == FIRST_STORY.name && choice.variant.is_none())
                && !session.is_edited()
        };
        let invites = Memo::new(move |_| {
            is_first_story() && playback.caption.read().is_none() && !session.hides_result()
        });
        let intro = Self { session, playback, visit, invites };
        if visit == Visit::First && untrack(is_first_story) {
            intro.frame(FrameClock::new(), Span::ZERO);
        }
        intro
    }

    /// Returns the line that tells a new user what to do next.
    pub(crate) fn invitation(self) -> Option<&'static str> {
        (self.visit != Visit::Other && self.invites.get()).then_some(INVITATION)
    }

    /// Ends the introduction, and shows the finished picture.
    pub(crate) fn stop(self) {
        if self.playback.caption.get_untracked().is_some() {
            self.playback.caption.set(None);
            self.session.seek(decisive_instant(&self.session.run.get_untracked()));
        }
    }

    fn frame(self, clock: FrameClock, elapsed: Span) {
        let Some((caption, at)) = scene(&self.session.run.get_untracked().focus, elapsed) else {
            return self.stop();
        };
        self.playback.caption.set_if_changed(Some(caption));
        self.session.seek(at);
        request_animation_frame(move || {
            if self.playback.caption.get_untracked().is_some() {
                self.frame(clock, elapsed + Span::from_micros(clock.tick()));
            }
        });
    }
}

/// Returns the caption and the playhead after this much real time; `None` at the end.
fn scene(focus: &Focus, mut elapsed: Span) -> Option<(Caption, SimTime)> {
    let mut from = focus.from;
    for ((caption, millis), step) in SCENES.into_iter().zip(&focus.steps) {
        let length = Span::from_millis(millis);
        if elapsed < length {
            return Some((
                caption,
                from + step.at.since(from).scaled(elapsed.as_micros(), length.as_micros()),
            ));
        }
        (from, elapsed) = (step.at, elapsed.saturating_sub(length));
    }
    None
}

#[cfg(test)]
mod tests {
    use document::Document;
    use scenario::StepSubject::{Fault, Lease, Write};

    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn each_caption_begins_at_its_step_and_all_end_within_15_seconds() {
        let run = scenario::simulate(&Document::parse(FIRST_STORY.text).unwrap().scenario().unwrap());
        let steps = &run.focus.steps;
        let subjects: Vec<_> = steps.iter().map(|step| step.subject).collect();
        assert!(matches!(subjects[..], [Fault(_), Lease(_), Write(_), Write(_)]), "{subjects:?}");
        let mut elapsed = Span::ZERO;
        for (nth, (caption, millis)) in SCENES.into_iter().enumerate() {
            let begins = nth.checked_sub(1).map_or(SimTime::ZERO, |step| steps[step].at);
            assert_eq!(scene(&run.focus, elapsed), Some((caption, begins)));
            elapsed += Span::from_millis(millis);
        }
        assert_eq!(scene(&run.focus, elapsed), None);
        assert!(elapsed < Span::from_secs(15));
        assert!(include_str!("../../../index.html").contains(SCENES[0].0.0));
    }
}
