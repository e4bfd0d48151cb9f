//! Lesson of a story: its steps, the user's progress, and the results that stay hidden until a
//! question is answered.
//!
//! The steps describe the original story. After an edit the panel says so, and offers to restore
//! the original.

mod chapters;
mod playground;
pub(super) mod progress;
mod repair;
pub(super) mod stored;
mod unneeded;

use document::Document;
use document::model::LessonStep;
use kernel::SimTime;
use leptos::prelude::*;
use scenario::{LESSONS, Run};

use crate::state::cell::Selection;
use crate::state::playback::Playback;
use crate::state::session::{Choice, Session};
use crate::state::tab::{OpenTab, Tab};
use crate::state::zoom::Zoom;
use crate::ui::format::millis;
use crate::ui::shared::Shared;
use crate::ui::signal::effect;
pub(crate) use playground::Playground;
pub(crate) use progress::Answer;
use progress::{LessonProgress, SavedProgress};

/// The lesson of the open story.
#[derive(Clone, Copy)]
pub(crate) struct Lesson {
    session: Session,
    playback: Playback,
    tabs: OpenTab,
    selection: Selection,
    saved_progress: RwSignal<SavedProgress>,
    story: Memo<String>,
    steps: Memo<Shared<Vec<LessonStep>>>,
    pub(crate) is_open: Memo<bool>,
    /// True while the question of the current step is unanswered.
    pub(crate) awaits_answer: Memo<bool>,
    /// Instant after which everything is hidden: that of the next unanswered question about the same run.
    hidden_after: Memo<Option<SimTime>>,
}

impl Lesson {
    pub(crate) fn new(session: Session, playback: Playback, tabs: OpenTab, selection: Selection) -> Self {
        let saved_progress = stored::progress(session);
        let story = Memo::new(move |_| session.choice.with(|choice| choice.story.clone()));
        let steps = Memo::new(move |_| Shared::new(story.with(|story| steps(story))));
        let is_open = Memo::new(move |_| session.wants_lesson.get() && steps.with(|steps| !steps.is_empty()));
        let progress = Memo::new(move |_| {
            saved_progress.with(|saved_progress| story.with(|story| saved_progress.of(story)))
        });
        let awaits_answer = Memo::new(move |_| {
            let (steps, progress) = (steps.get(), progress.get());
            let step = steps.get(progress.step).filter(|step| step.ask.is_some());
            is_open.get()
                && progress.answer().is_none()
                && step.is_some_and(|step| !is_scenario_changed(session, step))
        });
        let hidden_after = Memo::new(move |_| {
            let (steps, progress) = (steps.get(), progress.get());
            let step = steps
                .get(progress.step)
                .filter(|step| is_open.get() && !is_scenario_changed(session, step))?;
            let is_open_question = |(nth, later): &(usize, &LessonStep)| {
                later.ask.is_some() && later.variant == step.variant && progress.answer_to(*nth).is_none()
            };
            let question = steps.iter().enumerate().skip(progress.step).find(is_open_question)?.1;
            session.run.with(|run| step_end(run, step).max(step_end(run, question)))
        });
        let lesson = Self {
            session,
            playback,
            tabs,
            selection,
            saved_progress,
            story,
            steps,
            is_open,
            awaits_answer,
            hidden_after,
        };
        effect(move || session.hide_after(hidden_after.get()));
        lesson
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Lets the timeline frame and highlight the current step.
    pub(crate) fn guide(self, zoom: Zoom) {
        let session = self.session;
        let step = Memo::new(move |_| {
            let step = self
                .step()
                .1
                .filter(|step| self.is_open.get() && session.choice.read().variant == step.variant)?;
            Some((step, self.hidden_after.get(), session.openings.get()))
        });
        effect(move || {
            let (step, run) = (step.get(), session.run.get_untracked());
            zoom.fit_lesson(
                step.as_ref().map(|(step, hidden, _)| scenario::lesson::focus(&run, step, *hidden)),
            );
            session.lesson_subject.set(step.and_then(|(step, ..)| scenario::lesson::subject(&run, &step)));
        });
    }

    /// Returns true if the story has a lesson.
    pub(crate) fn exists(self) -> bool {
        self.steps.with(|steps| !steps.is_empty())
    }

    /// Returns true if the lesson is only text. That fits into a bar above the verdict; questions and tasks need a column.
    pub(crate) fn is_brief(self) -> bool {
        self.steps.with(|steps| steps.iter().all(|step| step.ask.is_none() && step.task.is_none()))
    }

    /// Returns true if the user has finished the lesson of a story.
    pub(crate) fn is_finished(self, story: &str) -> bool {
        let progress = self.saved_progress.read().of(story);
        // Reading the story takes time.
        progress.was_finished || (progress.step > 0 && progress.is_finished(&steps(story)))
    }

    /// Opens a story with its lesson. Keeps the edits if the story is already open.
    pub(crate) fn start(self, story: &str) {
        self.session.choose_story(story);
        self.open(true);
    }

    /// Opens the panel at the saved step, or closes it. Keeps the progress.
    pub(crate) fn open(self, is_open: bool) {
        self.session.wants_lesson.set(is_open);
        if self.is_open.get_untracked() {
            self.show_step();
        }
    }

    /// Opens the panel at the saved step, and keeps the open variant.
    pub(crate) fn resume(self) {
        self.session.wants_lesson.set(true);
        if let Some(step) = self.step_to_show() {
            self.point_to(step);
        }
    }

    /// Returns true if a lesson was open when the user last left the page.
    pub(crate) fn was_left_open(self) -> bool {
        self.saved_progress.read_untracked().is_open
    }

    /// Saves whether the lesson is open, for the next start of the page without a link.
    pub(crate) fn save_whether_open(self) {
        let is_open = self.is_open.get();
        self.saved_progress.update(|saved_progress| saved_progress.is_open = is_open);
    }

    fn progress(self) -> LessonProgress {
        self.saved_progress.with(|saved_progress| self.story.with(|story| saved_progress.of(story)))
    }

    /// Returns the answer to the current step.
    pub(crate) fn given_answer(self) -> Option<Answer> {
        self.progress().answer()
    }

    fn progress_untracked(self) -> LessonProgress {
        self.saved_progress
            .with_untracked(|saved_progress| self.story.with_untracked(|story| saved_progress.of(story)))
    }

    fn change(self, change: impl FnOnce(&mut LessonProgress)) {
        let mut progress = self.progress_untracked();
        progress.was_finished = progress.is_finished(&self.steps.read_untracked());
        change(&mut progress);
        self.saved_progress.update(|saved_progress| saved_progress.take(progress));
    }

    /// Returns the current step and its number, counted from 0.
    pub(crate) fn step(self) -> (usize, Option<LessonStep>) {
        let nth = self.progress().step;
        (nth, self.steps.with(|steps| steps.get(nth).cloned()))
    }

    pub(crate) fn count(self) -> usize {
        self.steps.with(|steps| steps.len())
    }

    /// Returns true if the page shows another scenario than the step describes.
    pub(crate) fn is_scenario_changed(self) -> bool {
        self.step().1.is_some_and(|step| is_scenario_changed(self.session, &step))
    }

    pub(crate) fn go(self, step: usize) {
        self.undo_task();
        self.change(|progress| progress.step = step);
        self.show_step();
    }

    /// Restores the original scenario after a task: the other steps describe it.
    fn undo_task(self) {
        if self.current_step().is_some_and(|step| step.task.is_some()) {
            self.session.demonstrate(&|| self.session.reset());
        }
    }

    fn current_step(self) -> Option<LessonStep> {
        let nth = self.progress_untracked().step;
        self.steps.with_untracked(|steps| steps.get(nth).cloned())
    }

    /// Returns the place of the open story in the course, counted from 0.
    pub(crate) fn place_in_course(self) -> Option<usize> {
        self.story.with(|story| LESSONS.iter().position(|lesson| lesson.story == story))
    }

    /// Opens the next lesson of the course, at its saved step.
    pub(crate) fn open_next(self) {
        let next = self.place_in_course().and_then(|place| LESSONS.get(place + 1));
        if let Some(next) = next {
            self.session.choose(&Choice { story: next.story.to_owned(), variant: None });
            self.open(true);
        }
    }

    /// Returns true if the run completes the current task.
    pub(crate) fn is_task_complete(self) -> bool {
        let Some(step) = self.step().1 else { return false };
        let is_shown = self.session.choice.with(|choice| choice.variant == step.variant);
        step.task.is_some_and(|task| {
            is_shown && self.session.run.with(|run| scenario::lesson::is_complete(run, &task))
        })
    }

    /// Makes the changes that complete the current task.
    pub(crate) fn solve(self) {
        if let Some(task) = self.current_step().and_then(|step| step.task) {
            self.restore_original();
            self.session.demonstrate(&|| {
                self.session.commit_change(&|document| scenario::lesson::solve(document, &task));
            });
        }
    }

    pub(crate) fn answer(self, answer: Answer) {
        self.change(|progress| progress.put(answer));
    }

    /// Goes to the first step and clears the answers.
    pub(crate) fn start_over(self) {
        self.undo_task();
        self.change(LessonProgress::start_over);
        self.show_step();
    }

    /// Returns the current step. Starts over if the saved one is from an older version of the story, with more steps.
    fn step_to_show(self) -> Option<LessonStep> {
        let step = self.current_step();
        if step.is_none() && untrack(|| self.exists()) {
            self.start_over();
        }
        step
    }

    /// Shows the step's variant, instant and fault. Keeps an edited document.
    fn show_step(self) {
        let Some(step) = self.step_to_show() else { return };
        let untouched =
            !self.session.is_edited_untracked() && self.session.draft.with_untracked(Option::is_none);
        if untouched {
            self.show_variant(&step);
        }
        self.point_to(step);
    }

    /// Shows the step's instant and fault.
    fn point_to(self, step: LessonStep) {
        self.selection.clear();
        self.playback.stop();
        self.session.hidden_after.set(None);
        if let Some(at) = self.session.run.with_untracked(|run| step_end(run, &step)) {
            self.session.seek(at);
        }
        self.session.hidden_after.set(self.hidden_after.get_untracked());
        if step.now {
            self.tabs.tab.set(Tab::Now);
        }
        self.session.select_fault(step.fault);
    }

    /// Opens the step's variant.
    fn show_variant(self, step: &LessonStep) {
        if self.session.choice.with_untracked(|choice| choice.variant != step.variant) {
            self.session.open_variant(step.variant.clone());
        }
    }

    /// Restores the original story at the current step.
    pub(crate) fn restore_original(self) {
        if let Some(step) = self.current_step() {
            self.show_variant(&step);
        }
        self.session.demonstrate(&|| {
            self.session.revert_draft();
            self.session.reset();
        });
        self.show_step();
    }
}

/// Returns true if the page does not show the scenario that the step describes. A task asks for changes.
fn is_scenario_changed(session: Session, step: &LessonStep) -> bool {
    session.choice.with(|choice| choice.variant != step.variant) || step.task.is_none() && session.is_edited()
}

/// Returns the instant at which a step stops. The page rounds instants to milliseconds, so this includes every
/// event that it shows at the same one.
fn step_end(run: &Run, step: &LessonStep) -> Option<SimTime> {
    let at = scenario::lesson::instant(run, &step.at)?;
    Some(SimTime::from_micros(millis(at) * 1_000 + 499))
}

/// Returns the lesson steps of a story. All variants share them.
fn steps(story: &str) -> Vec<LessonStep> {
    let document = scenario::story(story).and_then(|story| Document::parse(story.text).ok());
    document.and_then(|document| document.scenario().ok()).map_or_else(Vec::new, |scenario| scenario.step)
}
