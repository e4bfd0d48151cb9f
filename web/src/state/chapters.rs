//! The way through the chapters to the playground: the open place, its answer and its next move. A chapter leads to
//! the goal that it names.

use document::Document;
use document::model::{Fault, FenceSwitch, Scenario};
use editor::{
    Lost, MadeMove, bring_back, has_only_written_fault, is_shown_by, next_move, replaced_fault, variant_of,
};
use explore::PlaygroundGoal;
use kernel::SimTime;
use leptos::prelude::*;
use scenario::{Chapter, ChapterMove, ChapterSequel, PAGE_CHAPTERS, Run, Variant};
use timeline::schedule::Schedule;

use crate::state::lesson::{Lesson, Playground};
use crate::state::playback::Playback;
use crate::state::session::{Choice, Session, ValidDocument, awaits_test};
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::theme::prefers_reduced_motion;

/// Index of the playground, which follows the chapters.
pub(crate) const LAST_PLACE: usize = PAGE_CHAPTERS.len();

/// Returns the name of a chapter or of the playground.
pub(crate) fn label_of(place: usize) -> &'static str {
    PAGE_CHAPTERS.get(place).map_or("Playground", |chapter| chapter.label)
}

/// Returns the index of the playground's goal to which a chapter leads.
pub(crate) fn goal_of(chapter: &Chapter) -> Option<usize> {
    PlaygroundGoal::index_of(chapter.goal?)
}

fn written(chapter: &Chapter) -> Option<Scenario> {
    Document::parse_built_in(scenario::story(chapter.story)?.text)?.scenario().ok()
}

/// Returns the schedule of the page's playback. A chapter as it is written has its own narration.
pub(crate) fn schedule(run: &Run, from: SimTime, until: SimTime) -> Schedule {
    let is_played = |chapter: &&Chapter| written(chapter).is_some_and(|written| written == run.scenario);
    match PAGE_CHAPTERS.iter().filter(|chapter| !chapter.narration.is_empty()).find(is_played) {
        Some(chapter) => Schedule::narrated(run, from, until, chapter.narration),
        None => Schedule::with_failovers(run, from, until),
    }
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
    /// The faults of the guiding chapter, if one of the user can replace them.
    replaceable: Memo<Vec<Fault>>,
    has_played: StoredValue<[bool; PAGE_CHAPTERS.len()]>,
    /// The playback that begins once the causes of the run are tested.
    next_playback: RwSignal<Option<fn(Playback)>>,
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
            stage(session, PAGE_CHAPTERS.get(place.get()?)?, &variants.read())
        });
        let is_guiding = Memo::new(move |_| stage.get().is_some());
        effect(move || {
            if let Some(Stage { chapter, next: None, .. }) = stage.get() {
                lesson.mark_chapter_as_seen(chapter);
            }
        });
        let replaceable = Memo::new(move |_| {
            let chapter = place.get().and_then(|place| PAGE_CHAPTERS.get(place));
            match chapter {
                Some(chapter) if chapter.replaces_fault && is_guiding.get() => {
                    written(chapter).map(|written| written.fault).unwrap_or_default()
                }
                _ => Vec::new(),
            }
        });
        effect(move || {
            let replaces = has_only_written_fault(&session.document.read(), &replaceable.read());
            session.replaces_fault.set_if_changed(replaces);
        });
        let next_playback = RwSignal::new(None::<fn(Playback)>);
        // A new document or new steps end a playback, so it begins after both.
        effect(move || {
            if let Some(play) = next_playback.get()
                && !awaits_test(&session.run.read())
            {
                next_playback.set(None);
                request_animation_frame(move || play(playback));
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
            replaceable,
            has_played,
            next_playback,
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn chapter(self) -> Option<&'static Chapter> {
        PAGE_CHAPTERS.get(self.place.get()?)
    }

    /// Opens the playground, or a chapter as it is written. A chapter plays the first time. The open one keeps its edits.
    pub(crate) fn open(self, place: usize) {
        if self.place.get_untracked() == Some(place) && !self.lesson.is_open.get_untracked() {
            if self.playback.is_running.get_untracked() {
                self.playback.show_result();
            }
            return;
        }
        self.lesson.open(false);
        self.playback.stop();
        let Some(chapter) = PAGE_CHAPTERS.get(place) else { return self.playground.open() };
        self.session.choose(&Choice { story: chapter.story.to_owned(), variant: None });
        let has_played = std::mem::replace(&mut self.has_played.write_value()[place], true);
        let plays = !has_played && !prefers_reduced_motion();
        self.next_playback.set(plays.then_some(Playback::play_again));
    }

    pub(crate) fn open_sequel(self, sequel: ChapterSequel) {
        self.playback.stop();
        self.session.choose(&Choice { story: sequel.story.to_owned(), variant: None });
    }

    /// Makes the move that the bar offers, as one undo step. It takes back the edits that would hide its point.
    pub(crate) fn make_next_move(self, next: &ChapterMove) {
        self.session.let_go();
        if !self.session.accepts_edit() {
            return;
        }
        let (open, run) = (self.session.document.get_untracked(), self.session.run.get_untracked());
        let variants = self.variants.get_untracked();
        let target = variants.iter().find(|each| each.name.as_deref() == Some(next.variant));
        if let Some(MadeMove { document, lost, .. }) =
            target.and_then(|target| next_move(&variants, &open, &run, target))
        {
            self.open_move(document, &lost);
            self.next_playback.set(Some(Playback::play_to_decision));
        }
    }

    /// Gives the document the settings of a variant, as one undo step. The user's own edits stay.
    pub(crate) fn make_move(self, variant: Option<&str>) {
        self.session.let_go();
        let (open, variants) = (self.session.document.get_untracked(), self.variants.get_untracked());
        let target = variants.iter().find(|each| each.name.as_deref() == variant);
        let (Some(current), Some(target)) = (Variant::nearest(&variants, &open.document), target) else {
            return;
        };
        let moved = current.move_to(target, &open.document);
        if moved.document != open.document
            && let Ok(document) = open.followed_by(moved.document)
        {
            self.open_move(document.with_result(), &Lost::Values(moved.replaced));
        }
    }

    fn open_move(self, moved: ValidDocument, lost: &Lost) {
        let (session, open) = (self.session, self.session.document.get_untracked());
        // The fence changes only the outcome, which is easier to see in a picture that holds still.
        let has_other_events =
            moved.scenario.lock != open.scenario.lock || moved.scenario.fault != open.scenario.fault;
        if !session.commit_valid(Shared::new(moved)) {
            return;
        }
        // The bar says what the move has changed.
        session.before_edit.set(None);
        let notice = match lost {
            Lost::Values(paths) if paths.is_empty() => None,
            Lost::Values(paths) => {
                Some(format!("This move replaces your change of {}. Undo brings it back.", paths.join(", ")))
            }
            Lost::Faults => {
                Some("This move needs the chapter's own fault. Undo brings yours back.".to_owned())
            }
            Lost::All => Some(
                "This move needs the chapter as it is written. Undo brings your changes back.".to_owned(),
            ),
        };
        if notice.is_some() {
            session.notice.set(notice);
        }
        if has_other_events {
            session.fit();
        }
        self.playback.replay_write();
    }

    /// Returns true if the user's fault has replaced the chapter's.
    pub(crate) fn has_replaced_fault(self) -> bool {
        replaced_fault(&self.session.document.read(), &self.replaceable.read()).is_some()
    }

    /// Brings that fault back, as one undo step.
    pub(crate) fn keep_both(self) {
        let open = self.session.document.get_untracked();
        let mut both = open.document.clone();
        let replaced = replaced_fault(&open, &self.replaceable.read_untracked());
        if replaced.is_some_and(|replaced| bring_back(&mut both, replaced).is_ok()) {
            self.session.commit_with_result(&both);
        }
    }

    /// Shows the current move without the user's edits. They stay in the list of scenarios, and one undo step away.
    pub(crate) fn return_to_written(self) {
        let (session, variants) = (self.session, self.variants.get_untracked());
        let open = session.document.get_untracked();
        if let Some(current) = Variant::nearest(&variants, &open.document) {
            session.demonstrate(&|| {
                session.revert_draft();
                session.replace(&current.without_edits(&open.document), None);
            });
            session.fit();
        }
    }

    /// Opens the goal of the open chapter. One without a goal leads to the next chapter.
    pub(crate) fn open_goal(self) {
        let Some(place) = self.place.get_untracked() else { return };
        let chapter = PAGE_CHAPTERS.get(place);
        let Some(goal) = chapter.and_then(goal_of) else { return self.open(place + 1) };
        self.lesson.set_leading_chapter(chapter);
        self.playground.open_at(goal);
    }

    /// Returns the chapter that follows the playground's current goal, if the user came from the one before it.
    pub(crate) fn after_goal(self) -> Option<usize> {
        let leading = self.lesson.leading_chapter()?;
        let is_at_its_goal = goal_of(&PAGE_CHAPTERS[leading]) == Some(self.playground.place.get());
        (is_at_its_goal && leading + 1 < LAST_PLACE).then_some(leading + 1)
    }

    /// Returns true if the user has made a chapter's last move and done its damage, or has reached all goals of the playground.
    pub(crate) fn is_done(self, place: usize) -> bool {
        let was_reached = |goal| self.playground.was_reached(goal);
        let Some(chapter) = PAGE_CHAPTERS.get(place) else {
            return (0..PlaygroundGoal::ALL.len()).all(was_reached);
        };
        let attack = goal_of(chapter).filter(|goal| !PlaygroundGoal::ALL[*goal].is_repair());
        self.lesson.has_seen_chapter(chapter) && attack.is_none_or(was_reached)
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
    let run = session.run.get();
    let variant = variant_of(variants, &open, &run)?;
    let name = variant.name.as_deref();
    let is_confirmed = session.progress.read().is_none() && is_shown_by(variant, &open, &run);
    // The expectations of a variant without faults say nothing about the question.
    let answer =
        if variant.has_faults() { chapter.answer_of(name) } else { "Drag a fault onto a lane to find out." };
    let is_fence_on =
        open.scenario.store.first().is_some_and(|store| !store.has_fence_switch(FenceSwitch::Off));
    Some(Stage {
        chapter,
        answer: is_confirmed.then_some(answer),
        next: chapter.next_move(name, is_fence_on),
    })
}
