//! The selected cell of a table, whose run takes the place of the document's.

use document::Document;
use leptos::prelude::*;
use scenario::link::Link;
use serde::{Deserialize, Serialize};

use crate::state::compare::Compare;
use crate::state::search::Cell;
use crate::state::session::{OpenRequest, Session, ValidDocument};
use crate::state::tab::OpenTab;
use crate::state::zoom::Zoom;
use crate::ui::focus::focus;
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum TableKind {
    Remedies,
    Locks,
}

/// A cell of a table, or the name of one of its rows.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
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

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct ShownCell {
    pub(crate) place: Place,
    /// The names of its column and its row.
    pub(crate) caption: String,
    pub(crate) cell: Cell,
}

/// The state of a run that has the page's timeline.
#[derive(Clone, Copy)]
pub(crate) struct RunOnScreen {
    pub(crate) session: Session,
    pub(crate) zoom: Zoom,
    pub(crate) compare: Compare,
    pub(crate) tabs: OpenTab,
}

impl RunOnScreen {
    /// Returns the state of a run without a side panel. Its links open the first tab.
    pub(crate) fn new(session: Session, zoom: Zoom, compare: Compare) -> Self {
        Self { session, zoom, compare, tabs: OpenTab::new(session.scope) }
    }

    pub(crate) fn from_context() -> Self {
        Self {
            session: Session::from_context(),
            zoom: Zoom::from_context(),
            compare: Compare::from_context(),
            tabs: OpenTab::from_context(),
        }
    }

    /// Makes this the run that the components below the calling one are about.
    pub(crate) fn provide(self) {
        provide_context(self.session);
        provide_context(self.zoom);
        provide_context(self.compare);
        provide_context(self.tabs);
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Selection {
    session: Session,
    pub(crate) shown: RwSignal<Option<ShownCell>>,
    /// The revision in whose table the cell was selected.
    revision: StoredValue<Shared<ValidDocument>>,
    /// The cell's run, while it is shown.
    pub(crate) run: RwSignal<Option<RunOnScreen>>,
}

impl Selection {
    pub(crate) fn new(session: Session) -> Self {
        let revision = StoredValue::new(session.document.get_untracked());
        let selection = Self { session, shown: session.scope.signal(), revision, run: RwSignal::new(None) };
        effect(move || {
            if session.document.get() != revision.get_value() {
                selection.clear();
            }
        });
        selection
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    pub(crate) fn place(self) -> Option<Place> {
        self.shown.read().as_ref().map(|shown| shown.place.clone())
    }

    /// Shows a cell until the next edit.
    pub(crate) fn show(self, cell: ShownCell) {
        self.revision.set_value(self.session.document.get_untracked());
        self.shown.set(Some(cell));
    }

    /// Returns to the cell's place in its table.
    pub(crate) fn go_back(self, tabs: OpenTab) {
        let Some(place) = untrack(|| self.place()) else { return };
        self.clear();
        tabs.shows_locks.set(place.table == TableKind::Locks);
        request_animation_frame(move || focus(document().get_element_by_id(&place.button_id())));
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
