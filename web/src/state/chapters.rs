//! The way through the chapters to the playground: the open place, its answer and its next move. Each chapter leads to
//! the playground's goal with the same index.

use document::Document;
use document::model::StoreKind;
use explore::PlaygroundGoal;
use leptos::prelude::*;
use scenario::{CHAPTERS, Chapter, ChapterMove, ChapterSequel, Variant};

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

/// The user's position in the open chapter. It follows from the document, so undo and links need nothing else.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Stage {
    pub(crate) chapter: &'static Chapter,
    /// `None` if the run has another kind of result than the variant that the document is nearest to.
    pub(crate) answer: Option<&'static str>,
    /// `None` after the last move.
    pub(crate) next: Option<&'static ChapterMove>,
}

#[derive(Clone, Copy)]
pub(crate) struct Chapters {
    session: Session,
    playback: Playback,
    lesson: Lesson,
    playground: Playground,
    /// Index of the open chapter or of the playground. A scenario that the user has renamed is neither.
    pub(crate) place: Memo<Option<usize>>,
    /// The open scenario as written, followed by its variants.
    pub(crate) variants: Memo<Vec<Variant>>,
    /// True while a chapter is open without its lesson.
    pub(crate) is_guiding: Memo<bool>,
    /// `None` unless a chapter is guiding.
    pub(crate) stage: Memo<Option<Stage>>,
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
            session.chapter()
        });
        let variants = Memo::new(move |_| session.variants());
        let stage = Memo::new(move |_| {
            if lesson.is_open.get() {
                return None;
            }
            stage(session, CHAPTERS.get(place.get()?)?, &variants.read())
        });
        let is_guiding = Memo::new(move |_| stage.get().is_some());
        Effect::new(move || {
            if let (Some(Stage { next: None, .. }), Some(place)) = (stage.get(), place.get()) {
                lesson.mark_chapter_as_seen(place);
            }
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
        Self {
            session,
            playback,
            lesson,
            playground,
            place,
            variants,
            is_guiding,
            stage,
            has_played,
            is_about_to_play,
        }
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

    pub(crate) fn open_sequel(self, sequel: ChapterSequel) {
        self.playback.stop();
        self.session.choose(&Choice { story: sequel.story.to_owned(), variant: None });
    }

    /// Makes the move that the bar offers. That of the fence brings back no fault that the open variant lacks.
    pub(crate) fn make_next_move(self, next: &ChapterMove) {
        match self.session.document.get_untracked().document.fence_switch() {
            Some(fence) if next.is_fence() => {
                self.session.switch(&fence.path, &fence.value);
                self.playback.replay_write();
            }
            _ => self.make_move(Some(next.variant)),
        }
    }

    /// Gives the document the settings of a variant, as one undo step. The user's own edits stay.
    pub(crate) fn make_move(self, variant: Option<&str>) {
        let (session, variants) = (self.session, self.variants.get_untracked());
        let open = session.document.get_untracked();
        let target = variants.iter().find(|each| each.name.as_deref() == variant);
        let (Some(current), Some(target)) = (Variant::nearest(&variants, &open.document), target) else {
            return;
        };
        let moved = current.move_to(target, &open.document);
        let replace = |document: &mut Document| {
            document.clone_from(&moved.document);
            Ok(())
        };
        if moved.document == open.document || !session.commit_change(&replace) {
            return;
        }
        // The bar says what the move has changed.
        session.before_edit.set(None);
        if !moved.replaced.is_empty() {
            let paths = moved.replaced.join(", ");
            session
                .notice
                .set(Some(format!("This move replaces your change of {paths}. Undo brings it back.")));
        }
        // The fence changes only the outcome, which is easier to see in a picture that holds still.
        let now = session.document.get_untracked();
        if now.scenario.lock != open.scenario.lock || now.scenario.fault != open.scenario.fault {
            session.fit();
        }
        self.playback.replay_write();
    }

    /// Shows the current move without the user's edits. They stay in the list of scenarios, and one undo step away.
    pub(crate) fn return_to_written(self) {
        let (session, variants) = (self.session, self.variants.get_untracked());
        let open = session.document.get_untracked();
        if let Some(current) = Variant::nearest(&variants, &open.document) {
            session.demonstrate(&|| session.replace(&current.without_edits(&open.document), None));
            session.fit();
        }
    }

    /// Opens the goal of the open chapter.
    pub(crate) fn open_goal(self) {
        let Some(place) = self.place.get_untracked() else { return };
        self.lesson.set_leading_chapter(Some(place));
        self.playground.open_at(place);
    }

    /// Returns the chapter that follows the playground's current goal, if the user came from the one before it.
    pub(crate) fn after_goal(self) -> Option<usize> {
        let goal = self.playground.place.get();
        (self.lesson.leading_chapter() == Some(goal) && goal + 1 < LAST_PLACE).then_some(goal + 1)
    }

    /// Returns true if the user has made a chapter's last move and done its damage, or has reached all goals of the playground.
    pub(crate) fn is_done(self, place: usize) -> bool {
        let was_reached = |goal| self.playground.was_reached(goal);
        if place == LAST_PLACE {
            return (0..PlaygroundGoal::ALL.len()).all(was_reached);
        }
        self.lesson.has_seen_chapter(place) && (PlaygroundGoal::ALL[place].is_repair() || was_reached(place))
    }

    /// Continues the first chapter, which `index.html` has played since this time, in milliseconds.
    pub(crate) fn continue_preview(self, started: Option<f64>) {
        if self.place.get_untracked() == Some(0) && !self.session.is_edited_untracked() {
            self.has_played.write_value()[0] = true;
            self.playback.introduce(started);
        }
    }
}

fn stage(session: Session, chapter: &'static Chapter, variants: &[Variant]) -> Option<Stage> {
    let open = session.document.get();
    let variant = Variant::nearest(variants, &open.document)?;
    let name = variant.name.as_deref();
    let run = session.run.get();
    let is_confirmed = session.progress.read().is_none()
        && (variant.is_confirmed_by(&run) || variant.has_result_like(&open.document, &run));
    // The expectations of a variant without faults say nothing about the question.
    let answer =
        if variant.has_faults() { chapter.answer_of(name) } else { "Drag a fault onto a lane to find out." };
    let is_fence_on = open.scenario.store.first().is_some_and(|store| store.kind != StoreKind::Unfenced);
    Some(Stage {
        chapter,
        answer: is_confirmed.then_some(answer),
        next: chapter.next_move(name, is_fence_on),
    })
}
