//! The user's progress in the chapters. Each has a line under its name, like a lesson: it is done once its last move was made,
//! and its step is 1 if it has led to the playground.

use leptos::prelude::*;
use scenario::{Chapter, PAGE_CHAPTERS};

use super::progress::{LessonProgress, SavedProgress};
use super::{Answer, Lesson};

/// The one line of earlier releases. It has an answer for each position in [`POSITIONS`], and its step is the number of the
/// chapter that has led to the playground, or 0.
const BY_POSITION: &str = "chapters";

/// Names of the chapters in the line [`BY_POSITION`]. Browsers hold this order.
const POSITIONS: [&str; 4] = ["pause", "clock-skew", "failover", "two-leaders"];

/// The step of the chapter that has led to the playground.
const LEADING: usize = 1;

fn line_of(chapter: &Chapter) -> String {
    format!("chapter:{}", chapter.name)
}

impl SavedProgress {
    /// Replaces the line of an earlier release with a line for each chapter.
    pub(super) fn with_named_chapters(mut self) -> Self {
        let earlier = self.of(BY_POSITION);
        self.forget(BY_POSITION);
        self.change_chapters(&|chapter, progress| {
            let Some(position) = POSITIONS.iter().position(|name| *name == chapter.name) else {
                return;
            };
            if let Some(answer) = earlier.answer_to(position) {
                progress.put_at(0, answer);
            }
            if earlier.step == position + 1 {
                progress.step = LEADING;
            }
        });
        self
    }

    fn of_chapter(&self, chapter: &Chapter) -> LessonProgress {
        self.of(&line_of(chapter))
    }

    /// Changes the progress of each chapter.
    fn change_chapters(&mut self, change: &dyn Fn(&Chapter, &mut LessonProgress)) {
        for chapter in PAGE_CHAPTERS.iter() {
            let mut progress = self.of_chapter(chapter);
            change(chapter, &mut progress);
            if progress != self.of_chapter(chapter) {
                self.take(progress);
            }
        }
    }
}

impl Lesson {
    /// Returns true if the user has made the chapter's last move.
    pub(crate) fn has_seen_chapter(self, chapter: &Chapter) -> bool {
        self.saved_progress.read().of_chapter(chapter).answer_to(0).is_some()
    }

    pub(crate) fn mark_chapter_as_seen(self, seen: &Chapter) {
        self.saved_progress.write().change_chapters(&|chapter, progress| {
            if chapter.name == seen.name {
                progress.put_at(0, Answer::Done);
            }
        });
    }

    /// Returns the index of the chapter that has led to the playground.
    pub(crate) fn leading_chapter(self) -> Option<usize> {
        let saved = self.saved_progress.read();
        PAGE_CHAPTERS.iter().position(|chapter| saved.of_chapter(chapter).step == LEADING)
    }

    pub(crate) fn set_leading_chapter(self, leading: Option<&Chapter>) {
        self.saved_progress.write().change_chapters(&|chapter, progress| {
            progress.step =
                if leading.is_some_and(|leading| leading.name == chapter.name) { LEADING } else { 0 };
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn progress_by_position_becomes_progress_by_name() {
        let mut saved = SavedProgress::read("\nchapters 2 ++\nplayground 1 ++").with_named_chapters();
        let state = |saved: &SavedProgress| -> Vec<(bool, usize)> {
            let all = PAGE_CHAPTERS.iter().map(|chapter| saved.of_chapter(chapter));
            all.map(|progress| (progress.answer_to(0).is_some(), progress.step)).collect()
        };
        assert_eq!(state(&saved), [(true, 0), (true, LEADING), (false, 0), (false, 0), (false, 0)]);

        saved.change_chapters(&|chapter, progress| {
            if chapter.name == "two-leaders" {
                progress.put_at(0, Answer::Done);
            }
        });
        let stored = saved.text();
        assert!(!stored.contains("chapters "), "{stored}");
        assert_eq!(
            state(&SavedProgress::read(&stored)),
            [(true, 0), (true, LEADING), (false, 0), (false, 0), (true, 0)]
        );
        assert_eq!(SavedProgress::read(&stored).of("playground").step, 1);
    }
}
