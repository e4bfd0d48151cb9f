//! The way through the chapters to the playground: the open place, and the one move that the banner offers.

use document::model::StoreKind;
use leptos::prelude::*;
use scenario::{CHAPTERS, Chapter, ChapterMove};

use crate::state::lesson::{Lesson, Playground};
use crate::state::playback::Playback;
use crate::state::session::{Choice, Session, awaits_test};
use crate::ui::theme::prefers_reduced_motion;

/// Index of the playground, which follows the chapters.
pub(crate) const LAST_PLACE: usize = CHAPTERS.len();

/// Returns the name of a chapter or of the playground.
pub(crate) fn label_of(place: usize) -> &'static str {
    CHAPTERS.get(place).map_or("Playground", |chapter| chapter.label)
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum NextMove {
    /// The fence's switch, which keeps the user's edits on the screen.
    Switch,
    Variant(&'static ChapterMove),
    Place(usize),
}

#[derive(Clone, Copy)]
pub(crate) struct Chapters {
    session: Session,
    playback: Playback,
    lesson: Lesson,
    playground: Playground,
    /// Index of the open chapter or of the playground. A scenario that the user has renamed is neither.
    pub(crate) place: Memo<Option<usize>>,
    /// `None` outside the chapters, and during a lesson or a playback.
    pub(crate) next: Memo<Option<NextMove>>,
    has_played: StoredValue<[bool; CHAPTERS.len()]>,
    /// True from the opening of a chapter until its playback is requested.
    is_about_to_play: RwSignal<bool>,
}

impl Chapters {
    pub(crate) fn new(session: Session, playback: Playback, lesson: Lesson, playground: Playground) -> Self {
        let place = Memo::new(move |_| {
            if !session.has_original_title() {
                return None;
            }
            if playground.is_open.get() {
                return Some(LAST_PLACE);
            }
            CHAPTERS.iter().position(|chapter| chapter.story == session.choice.read().story)
        });
        let next = Memo::new(move |_| {
            if lesson.is_open.get() || playback.is_running.get() {
                return None;
            }
            next_move(session, place.get()?)
        });
        let is_about_to_play = RwSignal::new(false);
        // A new document or new steps end a playback, so it begins after both.
        Effect::new(move || {
            if is_about_to_play.get() && !awaits_test(&session.run.read()) {
                is_about_to_play.set(false);
                request_animation_frame(move || playback.play_again());
            }
        });
        let has_played = StoredValue::default();
        Self { session, playback, lesson, playground, place, next, has_played, is_about_to_play }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn chapter(self) -> Option<&'static Chapter> {
        CHAPTERS.get(self.place.get()?)
    }

    /// Opens the playground, or a chapter as it is written. A chapter plays the first time.
    pub(crate) fn open(self, place: usize) {
        self.lesson.open(false);
        self.playback.stop();
        let Some(chapter) = CHAPTERS.get(place) else { return self.playground.open() };
        self.session.choose(&Choice { story: chapter.story.to_owned(), variant: None });
        let has_played = std::mem::replace(&mut self.has_played.write_value()[place], true);
        self.is_about_to_play.set(!has_played && !prefers_reduced_motion());
    }

    /// Continues the first chapter, which `index.html` has played since this time, in milliseconds.
    pub(crate) fn continue_preview(self, started: Option<f64>) {
        if self.place.get_untracked() == Some(0) && !self.session.is_edited_untracked() {
            self.has_played.write_value()[0] = true;
            self.playback.introduce(started);
        }
    }
}

fn next_move(session: Session, place: usize) -> Option<NextMove> {
    let chapter = CHAPTERS.get(place)?;
    let run = session.run.get();
    let is_fence_on = run.scenario.store.first().is_some_and(|store| store.kind != StoreKind::Unfenced);
    let Some(next) = chapter.next_move(session.choice.read().variant.as_deref(), is_fence_on) else {
        return Some(NextMove::Place(place + 1));
    };
    // If the user has dragged the damage away, the switch would show nothing. The variant brings the write back.
    let has_write_to_reject = run.verdict.corrupting > 0;
    Some(if next.is_fence() && has_write_to_reject { NextMove::Switch } else { NextMove::Variant(next) })
}
