//! Undo, redo, and access to the edit history.

use document::Document;
use leptos::prelude::*;

use super::open::checked;
use super::{Session, ValidDocument};
use crate::state::history::{History, HistoryRow, RevisionSummary};
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

impl Session {
    /// Starts an undo step with the current document. Called once per gesture, before its first
    /// edit.
    pub(crate) fn save_undo_step(self) {
        let (text, summary) = (self.text(), self.summary());
        self.before_edit.set(self.current_run());
        self.with_history(|history| history.branch(&text, summary));
    }

    pub(super) fn text(self) -> String {
        self.document.with_untracked(|now| now.document.to_toml())
    }

    /// Describes the open revision: its change and its verdict.
    pub(crate) fn summary(self) -> RevisionSummary {
        let previous = self.history.with_value(|history| history.previous_text());
        let previous = previous.and_then(|text| Document::parse(&text).ok());
        let change = previous.map_or_else(
            || ORIGINAL.to_string(),
            |previous| self.document.with_untracked(|now| describe_changes(&previous, &now.document)),
        );
        self.run.with_untracked(|run| RevisionSummary::new(change, run))
    }

    /// Changes the history and notifies its readers.
    pub(super) fn with_history<R>(self, change: impl FnOnce(&mut History) -> R) -> R {
        let done = change(&mut self.history.write_value());
        self.history_version.set(self.history_version.get_untracked().wrapping_add(1));
        done
    }

    /// Returns a number that changes with every new revision, undo and redo.
    pub(crate) fn history_version(self) -> u32 {
        self.history_version.get_untracked()
    }

    fn read_history<R>(self, read: impl FnOnce(&History) -> R) -> R {
        self.history_version.track();
        self.history.with_value(read)
    }

    /// Returns the history's rows, at most `at_most`.
    pub(crate) fn history_rows(self, at_most: usize) -> Vec<HistoryRow> {
        self.read_history(|history| history.visible_rows(at_most))
    }

    /// Returns a saved revision and its description.
    pub(crate) fn saved_revision(self, nth: usize) -> Option<(RevisionSummary, Document)> {
        let (summary, text) = self.history.with_value(|history| history.snapshot(nth))?;
        Some((summary, Document::parse(&text).ok()?))
    }

    /// Opens another revision.
    pub(crate) fn open_revision(self, nth: usize) {
        self.apply_drag();
        let (text, summary) = (self.text(), self.summary());
        let Some(found) = self.with_history(|history| history.check_out(nth, &text, summary)) else { return };
        match checked(&found) {
            Ok(checked) => {
                self.before_edit.set(self.current_run());
                self.fit_to_revision(&checked);
                self.document.set(Shared::new(checked));
                self.rejection.set_if_changed(None);
            }
            // Unreachable in practice: only valid documents are saved.
            Err(problems) => self.rejection.set(Some(problems.to_string())),
        }
    }

    pub(crate) fn undo(self) {
        if let Some(previous) = self.history.with_value(|history| history.previous()) {
            self.open_revision(previous);
        }
    }

    pub(crate) fn redo(self) {
        if let Some(next_open) = self.history.with_value(|history| history.next_open()) {
            self.open_revision(next_open);
        }
    }

    pub(crate) fn can_undo(self) -> bool {
        self.read_history(|history| history.previous().is_some())
    }

    pub(crate) fn can_redo(self) -> bool {
        self.read_history(|history| history.next_open().is_some())
    }
}

/// Description of a document without edits.
const ORIGINAL: &str = "Original";

impl History {
    /// Opens a document, as a new revision unless it equals the original.
    pub(super) fn open_document(&mut self, original: &ValidDocument, document: &ValidDocument) {
        if self.is_new() {
            if document.document == original.document {
                return;
            }
            self.save_current(&original.document.to_toml(), summarize(original, ORIGINAL));
        }
        if self.rewind() != document.document.to_toml() {
            self.append();
        }
    }
}

fn summarize(checked: &ValidDocument, change: &str) -> RevisionSummary {
    RevisionSummary::new(change.into(), &scenario::simulate(&checked.scenario))
}

/// Describes the changes between two documents: the first one, and the number of others.
fn describe_changes(previous: &Document, now: &Document) -> String {
    let changes = previous.changes_to(now);
    let first = changes.first().map_or_else(|| "no change".to_string(), |change| previous.describe(change));
    match changes.len() {
        0 | 1 => first,
        2 => format!("{first}, and 1 more change"),
        more => format!("{first}, and {} more changes", more - 1),
    }
}
