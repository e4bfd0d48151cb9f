//! Documents that were open before, with their edit history. The user can reopen them.

use leptos::prelude::*;
use scenario::Headline;

use super::{Draft, OpenRequest, Session};
use crate::state::history::History;

/// A document that was open before: a story, or the target of a link.
pub(super) struct ClosedDocument {
    pub(super) opened: OpenRequest,
    pub(super) history: History,
    pub(super) draft: Option<Draft>,
    headline: Headline,
}

/// Description of a closed document for the History tab.
pub(crate) struct ClosedDocumentInfo {
    pub(crate) title: String,
    pub(crate) variant: Option<String>,
    pub(crate) headline: Headline,
}

impl Session {
    /// Stores the open document, unless it is a story without edits.
    pub(super) fn save_current(self) {
        self.left.write_value().get_or_insert_with(|| self.link());
        let (text, summary) = (self.text(), self.summary());
        let mut history = self.with_history(|history| std::mem::replace(history, History::new()));
        let opened = OpenRequest {
            choice: self.choice.get_untracked(),
            original: self.original.get_untracked(),
            document: self.document.get_untracked(),
            at: Some(self.playhead.get_untracked()),
            fault: self.selected_fault.get_untracked(),
            view: self.view.get_untracked(),
            shows_all: None,
            comparison: self.comparison.get_untracked(),
        };
        let draft = self.draft.get_untracked();
        if history.is_new() && draft.is_none() && !opened.choice.story.is_empty() {
            return;
        }
        history.save_current(&text, summary);
        let headline = self.run.with_untracked(|run| run.headline.clone());
        self.with_closed(|closed| closed.push(ClosedDocument { opened, history, draft, headline }));
    }

    /// Removes a closed document from the list: the same story, or a document of the user that had this text.
    pub(super) fn take_closed(self, wanted: &OpenRequest) -> Option<ClosedDocument> {
        let is_same = |each: &ClosedDocument| {
            let OpenRequest { choice, original, document, .. } = &each.opened;
            let had_text = || {
                original.document == wanted.original.document || document.document == wanted.document.document
            };
            *choice == wanted.choice && (!choice.story.is_empty() || had_text())
        };
        self.with_closed(|closed| closed.iter().rposition(is_same).map(|nth| closed.remove(nth)))
    }

    /// Lists the closed documents, most recent first.
    pub(crate) fn closed_documents(self) -> Vec<ClosedDocumentInfo> {
        self.history_version.track();
        let listed = |each: &ClosedDocument| ClosedDocumentInfo {
            title: each.opened.document.scenario.title.clone(),
            variant: each.opened.choice.variant.clone(),
            headline: each.headline.clone(),
        };
        self.with_closed(|closed| closed.iter().rev().map(listed).collect())
    }

    /// Reopens a closed document, with its history and draft. `nth` counts from the most recent
    /// one.
    pub(crate) fn reopen(self, nth: usize) {
        let Some(to) = self.with_closed(|closed| {
            let at = closed.len().checked_sub(nth + 1)?;
            Some(closed.remove(at))
        }) else {
            return;
        };
        self.save_current();
        self.with_history(|now| *now = to.history);
        self.show(to.opened, to.draft);
    }

    fn with_closed<R>(self, read: impl FnOnce(&mut Vec<ClosedDocument>) -> R) -> R {
        read(&mut self.closed.write_value())
    }
}
