//! The user's progress in the chapters. It is saved like that of a lesson, with an answer for each chapter. The step is the
//! number of the chapter that has led to the playground, or 0.

use leptos::prelude::*;

use super::{Answer, Lesson};

/// Takes the place of a story's name.
const NAME: &str = "chapters";

impl Lesson {
    /// Returns true if the user has made the last move of the chapter with this index.
    pub(crate) fn has_seen_chapter(self, chapter: usize) -> bool {
        self.saved_progress.read().of(NAME).answer_to(chapter).is_some()
    }

    pub(crate) fn mark_chapter_as_seen(self, chapter: usize) {
        let mut progress = self.saved_progress.read_untracked().of(NAME);
        progress.put_at(chapter, Answer::Done);
        self.saved_progress.write().take(progress);
    }

    /// Returns the index of the chapter that has led to the playground.
    pub(crate) fn leading_chapter(self) -> Option<usize> {
        self.saved_progress.read().of(NAME).step.checked_sub(1)
    }

    pub(crate) fn set_leading_chapter(self, chapter: Option<usize>) {
        let mut progress = self.saved_progress.read_untracked().of(NAME);
        progress.step = chapter.map_or(0, |chapter| chapter + 1);
        self.saved_progress.write().take(progress);
    }
}
