//! The selected cell of a table, whose run takes the place of the document's.

use document::Document;
use leptos::prelude::*;
use scenario::link::Link;

use crate::state::search::Cell;
use crate::state::session::{OpenRequest, Session};
use crate::ui::signal::SetIfChanged as _;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TableKind {
    Remedies,
    Locks,
}

/// A cell of a table, or the name of one of its rows.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Place {
    pub(crate) table: TableKind,
    pub(crate) row: usize,
    /// The name of the column.
    pub(crate) column: Option<String>,
}

impl Place {
    pub(crate) fn button_id(&self) -> String {
        let table = match self.table {
            TableKind::Remedies => "remedy",
            TableKind::Locks => "lock",
        };
        let column = self.column.as_ref().map(|column| format!("-{column}"));
        format!("{table}-{}{}", self.row, column.unwrap_or_default())
    }
}

#[derive(Clone, PartialEq)]
pub(crate) struct ShownCell {
    pub(crate) place: Place,
    /// The names of its column and its row.
    pub(crate) caption: String,
    pub(crate) cell: Cell,
}

#[derive(Clone, Copy)]
pub(crate) struct Selection {
    session: Session,
    pub(crate) shown: RwSignal<Option<ShownCell>>,
}

impl Selection {
    pub(crate) fn new(session: Session) -> Self {
        let selection = Self { session, shown: RwSignal::new(None) };
        Effect::watch(move || session.document.track(), move |(), _, _| selection.clear(), false);
        selection
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn place(self) -> Option<Place> {
        self.shown.read().as_ref().map(|shown| shown.place.clone())
    }

    /// Shows the document's own run again.
    pub(crate) fn clear(self) {
        self.shown.set_if_changed(None);
    }

    /// Opens the run of a cell as a scenario of its own.
    pub(crate) fn open(self, run: &Document) {
        match OpenRequest::of(&Link::to_whole(run)) {
            Ok(opened) => self.session.switch_to(opened, None),
            Err(why) => self.session.rejection.set(Some(why)),
        }
    }
}
