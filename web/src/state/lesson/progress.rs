//! The user's progress in each lesson, saved in the browser as one line per story.

use document::model::LessonStep;
use leptos::prelude::window;

/// The page saves this entry at every start. `index.html` recognizes a first visit by its absence.
const KEY: &str = "fencepost-lessons";
/// First line if a lesson was open when the page was closed.
const OPEN: &str = "open";

/// End of the line of a lesson that was finished.
const FINISHED: &str = " finished";

/// Answer to a question.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Answer {
    /// Number of the chosen option, counted from 0.
    Chosen(usize),
    /// The user asked for the solution.
    Solution,
    /// The task is complete.
    Done,
}

/// Progress in a story's lesson.
#[derive(Clone, PartialEq, Default, Debug)]
pub(super) struct LessonProgress {
    pub(super) story: String,
    /// Current step, counted from 0.
    pub(super) step: usize,
    /// Answers by step.
    answers: Vec<Option<Answer>>,
    /// True once the user has been at the end.
    pub(super) was_finished: bool,
}

impl LessonProgress {
    /// Returns the first step without answers.
    pub(super) fn at_first_step(story: &str) -> Self {
        Self { story: story.to_string(), ..Self::default() }
    }
    /// Returns the answer to the current step.
    pub(super) fn answer(&self) -> Option<Answer> {
        self.answer_to(self.step)
    }
    pub(super) fn answer_to(&self, step: usize) -> Option<Answer> {
        self.answers.get(step).copied().flatten()
    }
    /// Returns true if the user is or has been at the last step, and has answered its question.
    pub(super) fn is_finished(&self, steps: &[LessonStep]) -> bool {
        let is_answered = |last: &LessonStep| last.ask.is_none() || self.answer().is_some();
        self.was_finished || (self.step + 1 == steps.len() && steps.last().is_some_and(is_answered))
    }
    pub(super) fn put(&mut self, answer: Answer) {
        self.put_at(self.step, answer);
    }
    pub(super) fn put_at(&mut self, step: usize, answer: Answer) {
        self.answers.resize(self.answers.len().max(step + 1), None);
        if let Some(place) = self.answers.get_mut(step) {
            *place = Some(answer);
        }
    }

    fn line(&self) -> String {
        let answers = self.answers.iter().map(|answer| match answer {
            None => '.',
            Some(Answer::Solution) => '?',
            Some(Answer::Done) => '+',
            Some(Answer::Chosen(nth)) => char::from_digit(*nth as u32, 10).unwrap_or('?'),
        });
        let finished = if self.was_finished { FINISHED } else { "" };
        format!("{} {} {}{finished}", self.story, self.step, answers.collect::<String>())
    }
    fn read(line: &str) -> Option<Self> {
        let mut words = line.split(' ');
        let (story, step) = (words.next()?.to_string(), words.next()?.parse().ok()?);
        let answers = words.next()?.chars().map(|mark| match mark {
            '?' => Some(Answer::Solution),
            '+' => Some(Answer::Done),
            mark => mark.to_digit(10).map(|nth| Answer::Chosen(nth as usize)),
        });
        Some(Self { story, step, answers: answers.collect(), was_finished: line.ends_with(FINISHED) })
    }
}

/// Progress in all lessons that were started, and whether the panel is open.
#[derive(Clone, PartialEq, Default, Debug)]
pub(super) struct SavedProgress {
    pub(super) is_open: bool,
    saved_progress: Vec<LessonProgress>,
}

impl SavedProgress {
    /// Loads the saved progress.
    pub(super) fn kept() -> Self {
        let storage = window().local_storage().ok().flatten();
        let text = storage.and_then(|storage| storage.get_item(KEY).ok().flatten());
        text.map_or_else(Self::default, |text| Self::read(&text))
    }

    pub(super) fn keep(&self) {
        if let Ok(Some(storage)) = window().local_storage() {
            // The lesson works without storage.
            let _ = storage.set_item(KEY, &self.text());
        }
    }

    /// Returns the progress in a story's lesson; the first step if the lesson was not started.
    pub(super) fn of(&self, story: &str) -> LessonProgress {
        let progress = self.saved_progress.iter().find(|progress| progress.story == story).cloned();
        progress.unwrap_or_else(|| LessonProgress::at_first_step(story))
    }

    pub(super) fn take(&mut self, progress: LessonProgress) {
        match self.saved_progress.iter_mut().find(|known| known.story == progress.story) {
            Some(known) => *known = progress,
            None => self.saved_progress.push(progress),
        }
    }

    pub(super) fn forget(&mut self, story: &str) {
        self.saved_progress.retain(|known| known.story != story);
    }

    pub(super) fn text(&self) -> String {
        let open = if self.is_open { OPEN } else { "" };
        self.saved_progress.iter().fold(open.to_string(), |text, progress| text + "\n" + &progress.line())
    }

    /// Parses saved progress. Skips invalid lines; their lessons start over.
    pub(super) fn read(text: &str) -> Self {
        let mut lines = text.lines();
        Self {
            is_open: lines.next() == Some(OPEN),
            saved_progress: lines.filter_map(LessonProgress::read).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn seats_are_kept_as_text_and_read_again() {
        let mut saved_progress = SavedProgress { is_open: true, ..SavedProgress::default() };
        let mut progress = saved_progress.of("billing");
        assert_eq!((progress.step, progress.answer()), (0, None));
        progress.step = 1;
        progress.put(Answer::Chosen(2));
        progress.step = 3;
        progress.put(Answer::Solution);
        progress.step = 4;
        progress.put(Answer::Done);
        progress.step = 3;
        saved_progress.take(progress);
        saved_progress.take(LessonProgress {
            story: "redis".to_string(),
            step: 2,
            ..LessonProgress::default()
        });
        assert_eq!(saved_progress.text(), "open\nbilling 3 .2.?+\nredis 2 ");
        assert_eq!(SavedProgress::read(&saved_progress.text()), saved_progress);
        saved_progress.is_open = false;
        assert_eq!(SavedProgress::read(&saved_progress.text()), saved_progress);
        let mut again = saved_progress.of("billing");
        assert_eq!(again.answer(), Some(Answer::Solution));
        again.step = 1;
        assert_eq!(again.answer(), Some(Answer::Chosen(2)));
        again.step = 9;
        assert_eq!(again.answer(), None);
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn what_cannot_be_read_is_left_out() {
        for text in ["", "open", "open\n\nbilling\nbilling x .\n\u{0} 1"] {
            assert_eq!(
                SavedProgress::read(text),
                SavedProgress { is_open: text.starts_with("open"), saved_progress: Vec::new() }
            );
        }
    }
}
