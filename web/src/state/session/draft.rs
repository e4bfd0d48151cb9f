//! Edits of the document as text. An invalid text is a draft. It has the whole scenario, so once it is valid it would
//! replace any other edit. The scenario therefore takes none while it has a draft.

use document::{Document, Problem, Problems, Value};
use leptos::prelude::*;

use super::open::checked;
use super::{Session, ValidDocument};
use crate::state::history::History;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

pub(crate) const DRAFT_REJECTION: &str = "the text in Document has errors. Correct or revert it first.";

/// The document of a scenario whose text has never been valid. The page does not show its run.
const BLANK: &str = r#"title = "File with errors"
version = 1
duration = "1s"
lock = { kind = "none" }
worker = [{ name = "blank", program = [{ work = "1ms" }] }]
"#;

/// An invalid document that is being edited.
#[derive(Clone, PartialEq)]
pub(crate) struct Draft {
    pub(crate) text: String,
    pub(crate) problems: Vec<Problem>,
}

impl Draft {
    pub(super) fn of(text: String) -> Self {
        let problems = checked(&text).err().map(|Problems(problems)| problems).unwrap_or_default();
        Self { text, problems }
    }

    /// Returns the title, also if other lines are unreadable. It is empty if there is none.
    pub(crate) fn title(&self) -> String {
        let line = self.text.lines().find(|line| line.starts_with("title"));
        let document = Document::parse(&self.text).ok().or_else(|| Document::parse(line?).ok());
        document.and_then(|document| document.get("title")).unwrap_or_default()
    }
}

/// Returns the blank document, with this title if it is a valid one.
pub(super) fn blank(title: &str) -> String {
    let titled = || {
        let mut document = Document::parse(BLANK).ok().filter(|_| !title.is_empty())?;
        document.set_value("title", Value::String(title.to_owned())).ok()?;
        document.scenario().is_ok().then(|| document.to_toml())
    };
    titled().unwrap_or_else(|| BLANK.to_owned())
}

/// Returns true for the blank document with any title.
pub(crate) fn is_blank_text(text: &str) -> bool {
    BLANK.split_once('\n').is_some_and(|(_, after_title)| text.ends_with(after_title))
}

impl Session {
    /// Returns true if the open scenario has only a draft.
    pub(crate) fn is_blank(self) -> bool {
        self.draft.read().is_some() && is_blank_text(self.document.read().document.text())
    }

    /// Returns false while a draft is open, and shows that reason.
    pub(crate) fn accepts_edit(self) -> bool {
        let has_draft = self.draft.read_untracked().is_some();
        if has_draft {
            self.rejection.set(Some(DRAFT_REJECTION.to_owned()));
        }
        !has_draft
    }

    /// Replaces the document with `text`, as it is typed. Keeps an invalid text as a draft and
    /// returns false. `begins` starts a new undo step.
    pub(crate) fn edit_text(self, text: &str, begins: bool) -> bool {
        self.let_go();
        self.has_typed.set_value(true);
        let open = self.document.get_untracked();
        let typed = match Document::parse(text).and_then(|typed| open.followed_by(typed)) {
            Ok(typed) => Shared::new(typed),
            Err(Problems(problems)) => {
                self.draft.set(Some(Draft { text: text.to_string(), problems }));
                return false;
            }
        };
        if untrack(|| self.is_blank()) {
            self.original.set(typed.clone());
            self.with_history(|history| *history = History::new());
        } else if begins || self.history.read_value().is_open_saved() {
            self.add_undo_step(&open, self.current_run());
        }
        self.show_typed(typed);
        self.rejection.set_if_changed(None);
        self.draft.set_if_changed(None);
        true
    }

    /// Shows a document that can have quite another scale, such as a pasted one.
    pub(super) fn show_typed(self, typed: Shared<ValidDocument>) {
        let has_other_duration = typed.scenario.duration != self.document.read_untracked().scenario.duration;
        self.document.set(typed);
        if has_other_duration {
            self.fit();
        }
    }

    /// Makes a stored draft the document if this release finds no error in it.
    pub(super) fn apply_valid_draft(self) {
        if let Some(draft) = self.draft.get_untracked().filter(|draft| draft.problems.is_empty()) {
            self.edit_text(&draft.text, true);
        }
    }
}
