//! Undo, redo, and access to the edit history.

use document::Document;
use leptos::prelude::*;
use scenario::Run;

use super::open::checked;
use super::{Draft, Session, ValidDocument};
use crate::state::history::{History, HistoryRow, RevisionSummary};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

impl Session {
    /// Makes a revision the open document, as one undo step. Returns false while a draft is open.
    pub(crate) fn commit_valid(self, new: Shared<ValidDocument>) -> bool {
        self.let_go();
        if !self.accepts_edit() {
            return false;
        }
        self.add_undo_step(&self.document.get_untracked(), self.current_run());
        self.document.set(new);
        true
    }

    /// Adds a step whose undo leads to this document. `run` is its run, unless that is still being simulated.
    pub(super) fn add_undo_step(self, before: &ValidDocument, run: Option<Shared<Run>>) {
        let summary = run.as_deref().map_or_else(|| self.summary(), RevisionSummary::new);
        self.before_edit.set(run);
        self.with_history(|history| {
            history.set_written_duration(before.written_duration());
            history.branch(&before.document.to_toml(), summary);
        });
    }

    pub(super) fn text(self) -> String {
        self.document.with_untracked(|now| now.document.to_toml())
    }

    /// Returns the verdict of the open revision.
    pub(crate) fn summary(self) -> RevisionSummary {
        self.run.with_untracked(|run| RevisionSummary::new(run))
    }

    /// Describes the change that led to a revision.
    pub(crate) fn change_of(self, nth: usize) -> String {
        self.history.write_value().change_of(nth, &self.document.read_untracked().document)
    }

    /// Changes the history and notifies its readers.
    pub(super) fn with_history<R>(self, change: impl FnOnce(&mut History) -> R) -> R {
        let done = change(&mut self.history.write_value());
        self.history_version.set(self.history_version.get_untracked().wrapping_add(1));
        done
    }

    fn read_history<R>(self, read: impl FnOnce(&History) -> R) -> R {
        self.history_version.track();
        self.history.with_value(read)
    }

    /// Returns the history's rows, at most `at_most`.
    pub(crate) fn history_rows(self, at_most: usize) -> Vec<HistoryRow> {
        self.read_history(|history| history.visible_rows(at_most))
    }

    /// Returns a saved revision.
    pub(crate) fn saved_revision(self, nth: usize) -> Option<Document> {
        Document::parse(&self.history.with_value(|history| history.saved_text(nth))?).ok()
    }

    /// Opens another revision.
    pub(crate) fn open_revision(self, nth: usize) {
        self.move_in_history(&|history| history.check_out(nth));
    }

    /// Takes back the draft, or else the latest edit.
    pub(crate) fn undo(self) {
        self.let_go();
        if untrack(|| self.can_undo()) {
            self.move_in_history(&|history| history.previous().is_some_and(|to| history.check_out(to)));
        }
    }

    pub(crate) fn redo(self) {
        self.let_go();
        if untrack(|| self.can_redo()) {
            self.move_in_history(&|history| history.next_open().is_some_and(|to| history.check_out(to)));
        }
    }

    /// Returns from the draft to the last valid text, as one undo step.
    pub(crate) fn revert_draft(self) {
        if untrack(|| self.draft.read().is_some() && !self.is_blank()) {
            let text = self.text();
            let (summary, open) = (self.summary(), self.document.get_untracked());
            self.move_in_history(&|history| {
                history.append();
                history.set_written_duration(open.written_duration());
                history.save_current(&text, summary.clone());
                true
            });
        }
    }

    /// Saves the open revision, with the draft as its child. From there, `step` opens another one, or returns false.
    fn move_in_history(self, step: &dyn Fn(&mut History) -> bool) {
        self.let_go();
        let (text, summary, draft) = (self.text(), self.summary(), self.draft.get_untracked());
        let open = self.document.get_untracked();
        let found = self.with_history(|history| {
            history.set_written_duration(open.written_duration());
            history.save_current(&text, summary);
            draft.iter().for_each(|draft| history.open_draft(&draft.text));
            let has_moved = step(history);
            // The page shows a draft together with the valid revision from which it was made.
            let draft = history.close_draft();
            has_moved.then(|| (history.open_text(), draft))
        });
        let Some((found, draft)) = found else { return };
        match checked(&found) {
            Ok(mut checked) => {
                if let Some(written) = self.history.read_value().written_duration() {
                    checked = checked.continued_from(written);
                }
                self.before_edit.set(self.current_run());
                self.fit_to_revision(&checked);
                self.document.set(Shared::new(checked));
                self.draft.set_if_changed(draft.map(Draft::of));
                self.rejection.set_if_changed(None);
                self.apply_valid_draft();
            }
            // Unreachable in practice: only valid documents are saved.
            Err(problems) => self.rejection.set(Some(problems.to_string())),
        }
    }

    pub(crate) fn can_undo(self) -> bool {
        if self.draft.read().is_some() {
            return !self.is_blank();
        }
        self.gesture.has_changed_page() || self.read_history(|history| history.previous().is_some())
    }

    pub(crate) fn can_redo(self) -> bool {
        let draft = self.draft.read();
        let draft = draft.as_ref().map(|draft| draft.text.as_str());
        !self.gesture.has_changed_page() && self.read_history(|history| history.can_redo(draft))
    }
}

impl History {
    /// Opens a document, as a new revision unless it equals the original.
    pub(super) fn open_document(&mut self, original: &ValidDocument, document: &ValidDocument) {
        if self.is_new() {
            if document.document == original.document {
                return;
            }
            let summary = RevisionSummary::new(&scenario::simulate(&original.scenario));
            self.save_current(&original.document.to_toml(), summary);
        }
        if self.rewind() != document.document.to_toml() {
            self.append();
        }
    }
}
