//! An edit continues the run as far as its result needs. The next edit starts from the duration as it was written, and so
//! gives that time back.

use document::{Document, Dur};
use explore::Continued;
use leptos::prelude::*;

use super::{Session, ValidDocument};
use crate::ui::shared::Shared;

/// A duration to which an edit has continued a run.
pub(super) struct Continuation {
    duration: Dur,
    /// The text of the duration before.
    written: String,
}

impl ValidDocument {
    fn duration_text(&self) -> String {
        self.document.get("duration").unwrap_or_else(|| self.scenario.duration.to_string())
    }
}

impl Session {
    /// Returns the duration that the author or the user has given the open document.
    pub(crate) fn written_duration(self) -> String {
        let (open, all) = (self.document.get_untracked(), self.continuations.read_value());
        let is_authors = open.scenario.duration == untrack(|| self.before_own_edits()).scenario.duration;
        match all.iter().find(|known| known.duration == open.scenario.duration) {
            Some(known) if !is_authors => known.written.clone(),
            Some(_) | None => open.duration_text(),
        }
    }

    /// Gives a changed copy of the open document the [written duration](Self::written_duration).
    pub(crate) fn with_written_duration(self, mut document: Document) -> Document {
        let written = self.written_duration();
        if document.get("duration").is_some_and(|own| own != written) {
            // It was valid in this document before.
            let _ = document.set("duration", &written);
        }
        document
    }

    pub(super) fn mark_as_written(self, duration: Dur) {
        self.continuations.write_value().retain(|known| known.duration != duration);
    }

    /// Returns a document with the duration of a continued run.
    pub(super) fn lengthened(self, written: &Shared<ValidDocument>, to: &Continued) -> Shared<ValidDocument> {
        let duration = Dur(to.duration);
        if duration == written.scenario.duration {
            return written.clone();
        }
        let mut document = written.document.clone();
        let Ok(Ok(longer)) = to.apply_to(&mut document).map(|()| ValidDocument::new(document)) else {
            return written.clone();
        };
        self.mark_as_written(duration);
        self.continuations.write_value().push(Continuation { duration, written: written.duration_text() });
        Shared::new(longer)
    }

    /// Gives the open document the duration that its result needs, within the current undo step.
    pub(crate) fn continue_to_result(self) {
        let open = self.document.get_untracked();
        let continued = self.with_result(open.clone());
        if continued.scenario.duration != open.scenario.duration {
            self.document.set(continued);
        }
    }

    /// Returns a changed copy of the open document with the duration that its result needs.
    pub(super) fn with_result(self, changed: Shared<ValidDocument>) -> Shared<ValidDocument> {
        let written = ValidDocument::new(self.with_written_duration(changed.document.clone()));
        let written = written.map_or(changed, Shared::new);
        self.lengthened(&written, &Continued::to_result(&written.scenario))
    }
}
