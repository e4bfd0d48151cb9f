//! The search for changes of the scenario that repair its run.

use document::{Document, ValueChange};
use explore::FixCell;
use leptos::prelude::*;
use scenario::link::Link;
use scenario::{Availability, Tone};

use crate::state::compare::Compare;
use crate::state::search::{OtherChange, Remedies, RemedyCell, Report, Task, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::{SetIfChanged as _, effect};
use crate::ui::timer::Debounce;

/// The search for fixes, its result, and the user's place in that table.
#[derive(Clone, Copy)]
pub(crate) struct FixFinder {
    session: Session,
    pub(crate) search: UserSearch,
    found: RwSignal<Option<(Shared<ValidDocument>, Shared<Remedies>)>>,
    /// Index of the row whose details are open.
    pub(crate) open_row: RwSignal<Option<usize>>,
    /// The cell whose run takes the place of the document's.
    pub(crate) shown: RwSignal<Option<ShownCell>>,
}

/// A cell of the table, and its run.
#[derive(Clone, PartialEq)]
pub(crate) struct ShownCell {
    pub(crate) place: Place,
    /// The names of its row and its column.
    pub(crate) caption: String,
    pub(crate) link: Shared<Link>,
}

/// Indices of a row and a column.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Place {
    pub(crate) row: usize,
    pub(crate) column: usize,
}

impl FixFinder {
    pub(crate) fn new(session: Session) -> Self {
        let finder = Self {
            session,
            search: UserSearch::new(session),
            found: RwSignal::new(None),
            open_row: RwSignal::new(None),
            shown: RwSignal::new(None),
        };
        Effect::watch(move || session.document.track(), move |(), _, _| finder.go_back(), false);
        finder
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns true if this run has a failure or a risk.
    pub(crate) fn is_needed(self) -> bool {
        let run = self.session.live_run.read();
        // A loss that ends with a rejected stale write is what a fence is for.
        run.headline.tone != Tone::Plain
            || (run.assessment.availability == Availability::Lost && run.verdict.stale_rejected == 0)
    }

    /// Searches for fixes.
    pub(crate) fn find(self) {
        let checked = self.session.document.get_untracked();
        let task = Task::Fixes { document: checked.document.to_toml() };
        self.forget();
        self.search.run(task, move |report| {
            let remedies = match report {
                Report::Remedies(remedies) => *remedies,
                Report::Failed(summary) => Remedies { summary, ..Remedies::default() },
                _ => return,
            };
            self.found.set(Some((checked.clone(), Shared::new(remedies))));
        });
    }

    pub(crate) fn forget(self) {
        self.search.cancel();
        self.found.set(None);
        self.open_row.set(None);
        self.go_back();
    }

    /// Shows the run of a cell, and opens its row. The document stays as it is.
    pub(crate) fn show(self, place: Place) {
        let Some(found) = untrack(|| self.found()) else { return };
        let row = &found.rows[place.row];
        let Some(RemedyCell { edits: Some(edits), .. }) = &row.cells[place.column] else { return };
        let changes: Vec<ValueChange> =
            edits.iter().cloned().map(|(path, value)| ValueChange { path, value }).collect();
        let Some(run) = FixCell::run(&self.session.document.read_untracked().document, &changes) else {
            return;
        };
        let caption = format!("{} · {}", found.titles[place.column], row.label);
        self.open_row.set_if_changed(Some(place.row));
        self.shown.set(Some(ShownCell { place, caption, link: Shared::new(Link::to_whole(&run)) }));
    }

    /// Shows the document's own run again.
    pub(crate) fn go_back(self) {
        self.shown.set_if_changed(None);
    }

    /// Replaces the document by a changed one. `result` says what that has done, until the next edit.
    pub(crate) fn apply(self, name: &str, changed: &str, result: &str, compare: Compare) {
        let Ok(fixed) = Document::parse(changed) else { return };
        let original = self.session.document.get_untracked();
        self.forget();
        self.session.commit_document(&fixed);
        compare.applied(name.to_owned(), &original.document);
        let applied = Remedies { summary: format!("Applied: {name}. {result}"), ..Remedies::default() };
        self.found.set(Some((self.session.document.get_untracked(), Shared::new(applied))));
    }

    /// Returns the remedies of the open document that are found so far.
    pub(crate) fn found(self) -> Option<Shared<Remedies>> {
        self.found.get().filter(|(of, _)| *of == self.session.document.get()).map(|(_, found)| found)
    }
}

/// Returns the changes that need no search for remedies; `None` while they are simulated.
pub(crate) fn other_changes(session: Session) -> ReadSignal<Option<Vec<OtherChange>>> {
    /// Time without a change of the document before they are simulated.
    const QUIET_MS: u32 = 250;
    let (rows, set_rows) = signal(None);
    let (search, quiet) = (UserSearch::new(session), Debounce::new(QUIET_MS));
    effect(move || {
        let checked = session.document.get();
        set_rows.set(None);
        quiet.call(move || {
            search.run(Task::OtherChanges { document: checked.document.to_toml() }, move |report| {
                set_rows.set(Some(if let Report::OtherChanges(rows) = report { rows } else { Vec::new() }));
            });
        });
    });
    rows
}
