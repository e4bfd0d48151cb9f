//! The user's progress in each lesson, saved in the browser as one line per story.

use document::model::LessonStep;

/// First line if a lesson was open when the page was closed.
const OPEN: &str = "open";

/// End of the line of a lesson that was finished.
const FINISHED: &str = " finished";
/// Precedes the number of times that a lesson was started over.
const RESTARTS: &str = "restarts=";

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
pub(crate) struct LessonProgress {
    pub(super) story: String,
    /// Current step, counted from 0.
    pub(crate) step: usize,
    /// Answers by step.
    answers: Vec<Option<Answer>>,
    /// True once the user has been at the end.
    pub(super) was_finished: bool,
    /// Number of times that the answers were cleared. It tells a cleared answer from one that a tab has not seen yet.
    restarts: u32,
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
    pub(crate) fn answer_to(&self, step: usize) -> Option<Answer> {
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
    pub(crate) fn put_at(&mut self, step: usize, answer: Answer) {
        self.answers.resize(self.answers.len().max(step + 1), None);
        if let Some(place) = self.answers.get_mut(step) {
            *place = Some(answer);
        }
    }

    /// Goes to the first step and clears the answers.
    pub(crate) fn start_over(&mut self) {
        self.step = 0;
        self.answers.clear();
        self.restarts = self.restarts.saturating_add(1);
    }

    /// Adds what a tab has reached. Where both have a value, the tab's counts only if it differs from `before`.
    fn merge(&mut self, own: &Self, before: &Self) {
        if own.step != before.step {
            self.step = own.step;
        }
        self.was_finished |= own.was_finished;
        if own.restarts > self.restarts {
            (self.restarts, self.step) = (own.restarts, own.step);
            self.answers.clear();
        }
        for (step, answer) in own.answers.iter().enumerate() {
            let is_new = *answer != before.answer_to(step);
            if let Some(answer) = answer
                && (is_new || (own.restarts == self.restarts && self.answer_to(step).is_none()))
            {
                self.put_at(step, *answer);
            }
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
        let restarts =
            if self.restarts > 0 { format!(" {RESTARTS}{}", self.restarts) } else { String::new() };
        format!("{} {} {}{restarts}{finished}", self.story, self.step, answers.collect::<String>())
    }
    fn read(line: &str) -> Option<Self> {
        let mut words = line.split(' ');
        let (story, step) = (words.next()?.to_string(), words.next()?.parse().ok()?);
        let answers = words.next()?.chars().map(|mark| match mark {
            '?' => Some(Answer::Solution),
            '+' => Some(Answer::Done),
            mark => mark.to_digit(10).map(|nth| Answer::Chosen(nth as usize)),
        });
        let restarts = words.find_map(|word| word.strip_prefix(RESTARTS)?.parse().ok()).unwrap_or_default();
        Some(Self {
            story,
            step,
            answers: answers.collect(),
            restarts,
            was_finished: line.ends_with(FINISHED),
        })
    }
}

/// Progress in all lessons that were started, and whether the panel is open.
#[derive(Clone, PartialEq, Default, Debug)]
pub(crate) struct SavedProgress {
    pub(super) is_open: bool,
    saved_progress: Vec<LessonProgress>,
}

impl SavedProgress {
    /// Returns the progress in a story's lesson; the first step if the lesson was not started.
    pub(crate) fn of(&self, story: &str) -> LessonProgress {
        let progress = self.saved_progress.iter().find(|progress| progress.story == story).cloned();
        progress.unwrap_or_else(|| LessonProgress::at_first_step(story))
    }

    pub(crate) fn take(&mut self, progress: LessonProgress) {
        match self.saved_progress.iter_mut().find(|known| known.story == progress.story) {
            Some(known) => *known = progress,
            None => self.saved_progress.push(progress),
        }
    }

    pub(super) fn forget(&mut self, story: &str) {
        self.saved_progress.retain(|known| known.story != story);
    }

    /// Returns this stored progress together with that of a tab, which had `before` when it last saved.
    pub(super) fn merged(&self, own: &Self, before: &Self) -> Self {
        let mut merged = self.clone();
        if own.is_open != before.is_open {
            merged.is_open = own.is_open;
        }
        for own in &own.saved_progress {
            match merged.saved_progress.iter_mut().find(|stored| stored.story == own.story) {
                Some(stored) => stored.merge(own, &before.of(&own.story)),
                None => merged.saved_progress.push(own.clone()),
            }
        }
        merged
    }

    /// Returns this progress as a tab sees it that has a story open. It keeps its own panel, and its step in that story.
    pub(super) fn seen_from(&self, own: &Self, story: &str) -> Self {
        let mut seen = Self { is_open: own.is_open, ..self.clone() };
        if let Some(progress) = seen.saved_progress.iter_mut().find(|progress| progress.story == story) {
            progress.step = own.of(story).step;
        }
        seen
    }

    pub(super) fn has_lines_of(&self, other: &Self) -> bool {
        self.saved_progress == other.saved_progress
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
    fn a_tab_adds_its_changes_and_restores_what_was_overwritten() {
        for [stored, before, own, merged] in [
            ["\na 1 +", "", "open\nb 2 .1", "open\na 1 +\nb 2 .1"],
            ["open\na 3 +.?", "\na 1 +", "\na 1 +0", "open\na 3 +0?"],
            ["\nb 1 ", "\na 2 ++ finished", "\na 2 ++ finished", "\nb 1 \na 2 ++ finished"],
            ["\na 2 ++ finished", "\na 1 +", "\na 0  restarts=1", "\na 0  restarts=1 finished"],
            ["\na 0  restarts=1", "\na 1 +", "\na 1 +2", "\na 0 .2 restarts=1"],
        ] {
            let [stored, before, own] = [stored, before, own].map(SavedProgress::read);
            assert_eq!(stored.merged(&own, &before).text(), merged);
        }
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
