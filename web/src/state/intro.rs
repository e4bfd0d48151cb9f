//! The way of a new user: the first story plays once, then the page points to the fence, and then to the playground.

use leptos::prelude::*;
use scenario::FIRST_STORY;

use crate::state::playback::Playback;
use crate::state::session::Session;

/// The line below the verdict after the introduction.
const INVITATION: &str = "Fencepost shows how distributed locks fail. Now turn the fence on.";

/// Kind of visit.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Visit {
    /// The first one, without a link. `index.html` has played the introduction since this time, in milliseconds.
    First(Option<f64>),
    /// The same, with a preference for reduced motion.
    FirstWithoutMotion,
    Other,
}

#[derive(Clone, Copy)]
pub(crate) struct Intro {
    playback: Playback,
    visit: Visit,
    /// True while the page shows the finished picture of the first story, without edits.
    pub(crate) invites: Memo<bool>,
    /// True while the page shows how the fence of the first story rejects the stale write.
    pub(crate) leads_on: Memo<bool>,
}

impl Intro {
    /// Continues the introduction if this is a first visit.
    pub(crate) fn new(session: Session, playback: Playback, visit: Visit) -> Self {
        let is_first_story = move || session.choice.read().story == FIRST_STORY.name;
        let is_original =
            move || is_first_story() && session.choice.read().variant.is_none() && !session.is_edited();
        let invites =
            Memo::new(move |_| is_original() && !playback.is_running.get() && !session.hides_result());
        let leads_on = Memo::new(move |_| {
            let verdict = session.live_run.read().verdict;
            is_first_story() && verdict.stale_rejected > 0 && verdict.stale_accepted == 0
        });
        if let Visit::First(started) = visit
            && untrack(is_original)
        {
            playback.introduce(started);
        }
        Self { playback, visit, invites, leads_on }
    }

    /// Returns the line that tells a new user what to do next.
    pub(crate) fn invitation(self) -> Option<&'static str> {
        (self.visit != Visit::Other && self.invites.get()).then_some(INVITATION)
    }

    /// Ends the introduction, and shows the finished picture.
    pub(crate) fn stop(self) {
        if self.playback.is_introduction.get_untracked() {
            self.playback.show_result();
        }
    }
}
