//! The searches of the tab "Is it safe?": its table, and two faults at once.

use document::Document;
use leptos::prelude::*;
use scenario::{Availability, Tone};

use crate::state::cell::{Place, Selection, ShownCell, TableKind};
use crate::state::compare::Compare;
use crate::state::search::{Cell, Report, Table, Task, UserSearch};
use crate::state::sentences::in_page_words;
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::effect;

/// Number of finished tables that are kept, so that undo needs no search.
const KEPT: usize = 4;

/// A value that holds for one revision of the document.
type OfRevision<T> = (Shared<ValidDocument>, T);

#[derive(Clone, Copy)]
pub(crate) struct FixFinder {
    session: Session,
    selection: Selection,
    pub(crate) search: UserSearch,
    pub(crate) two_faults: UserSearch,
    /// The latest report.
    found: RwSignal<Option<OfRevision<Shared<Table>>>>,
    /// The oldest first.
    finished: StoredValue<Vec<OfRevision<Shared<Table>>>>,
    /// Number of times that the budget for the open revision was extended; `None` until its search has begun.
    extensions: StoredValue<Option<u32>>,
    /// The names of a column and a mark. That cell of the first row is selected as soon as it is finished.
    wanted: RwSignal<Option<(String, String)>>,
    applied: RwSignal<Option<OfRevision<String>>>,
    two_faults_said: RwSignal<Option<OfRevision<String>>>,
}

impl FixFinder {
    pub(crate) fn new(session: Session, selection: Selection) -> Self {
        let finder = Self {
            session,
            selection,
            search: UserSearch::new(session),
            two_faults: UserSearch::new(session),
            found: RwSignal::new(None),
            finished: StoredValue::new(Vec::new()),
            extensions: StoredValue::new(None),
            wanted: RwSignal::new(None),
            applied: RwSignal::new(None),
            two_faults_said: RwSignal::new(None),
        };
        let forget = move |(): &(), _: Option<&()>, _: Option<()>| {
            finder.extensions.set_value(None);
            finder.wanted.set(None);
        };
        Effect::watch(move || session.document.track(), forget, false);
        effect(move || finder.select_wanted());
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

    /// Returns the table to show. While it is searched, it has the old cells of the same scenario.
    pub(crate) fn table(self) -> Memo<Shared<Table>> {
        let with_opening = Memo::new(move |before: Option<&(u32, Shared<Table>)>| {
            let opening = self.session.openings.get();
            let before = before.filter(|(of, _)| *of == opening).map(|(_, table)| table);
            let table = match (self.current(self.found), before) {
                (Some(found), Some(before)) => Shared::new(found.filled_from(before)),
                (Some(found), None) => found,
                (None, before) => Shared::new(before.map(|before| before.aged()).unwrap_or_default()),
            };
            (opening, table)
        });
        Memo::new(move |_| with_opening.read().1.clone())
    }

    /// Gets the table of the open revision, unless its search has begun already.
    pub(crate) fn follow(self) {
        if self.extensions.get_value().is_some() {
            return;
        }
        let open = self.session.document.get_untracked();
        let kept = self.finished.read_value().iter().rfind(|(of, _)| of.document == open.document).cloned();
        match kept {
            Some((_, table)) => self.found.set(Some((open, table))),
            None => self.find(),
        }
    }

    /// Searches the table from the start.
    pub(crate) fn find(self) {
        let open = self.session.document.get_untracked();
        let extensions = *self.extensions.write_value().get_or_insert(0);
        self.found.set(None);
        self.search.run(Task::Fixes { document: open.document.to_toml(), extensions }, move |report| {
            let table = Shared::new(match report {
                Report::Table(table) => *table,
                Report::Failed(lead) => Table { lead, is_finished: true, ..Table::default() },
                _ => return,
            });
            if table.is_finished {
                let mut finished = self.finished.write_value();
                if finished.len() == KEPT {
                    finished.remove(0);
                }
                finished.push((open.clone(), table.clone()));
            }
            self.found.set(Some((open.clone(), table)));
        });
    }

    /// Searches again with a larger budget.
    pub(crate) fn search_longer(self) {
        *self.extensions.write_value().get_or_insert(0) += 1;
        self.find();
    }

    /// Selects a cell of the first row as soon as it is finished.
    pub(crate) fn select_when_finished(self, column_and_mark: (String, String)) {
        self.wanted.set(Some(column_and_mark));
    }

    /// Ends the selection when the tab is closed, also one that waits for its cell.
    pub(crate) fn leave(self) {
        self.wanted.try_set(None);
        self.selection.shown.try_set(None);
    }

    /// The scenario's own fault can have another column than the wanted one, so another cell with the mark does too.
    fn select_wanted(self) {
        let Some((column, mark)) = self.wanted.get() else { return };
        let Some(table) = self.current(self.found) else { return };
        let Some(row) = table.rows.first() else { return };
        let mut marked = row.cells.iter().filter(|cell| cell.mark == mark);
        let mut cell = marked.clone().find(|cell| cell.column == column);
        if cell.is_none() && !table.answer.is_empty() {
            cell = marked.next();
        }
        let Some(cell) = cell.cloned() else { return };
        let title =
            table.columns.iter().find(|column| column.name == cell.column).map(|column| &column.title);
        let caption = format!("{} · {}", title.cloned().unwrap_or_default(), row.label);
        let place = Place { table: TableKind::Remedies, row: 0, column: Some(cell.column.clone()) };
        self.wanted.set(None);
        self.selection.show(ShownCell { place, caption, cell });
    }

    /// Searches for up to two faults that do damage together, and shows their run.
    pub(crate) fn find_two_faults(self) {
        let open = self.session.document.get_untracked();
        self.two_faults_said.set(None);
        self.two_faults.run(Task::TwoFaults { document: open.document.to_toml() }, move |report| {
            let (result, run) = match report {
                Report::TwoFaults { text, run } => (in_page_words(&text), run),
                Report::Failed(text) => (text, None),
                _ => return,
            };
            self.two_faults_said.set(Some((open.clone(), result.clone())));
            if run.is_some() {
                let place = Place { table: TableKind::Remedies, row: 0, column: None };
                let (caption, cell) =
                    ("Two faults at once".to_owned(), Cell { result, run, ..Cell::default() });
                self.selection.show(ShownCell { place, caption, cell });
            }
        });
    }

    /// Returns the progress of that search, or its result for the open revision.
    pub(crate) fn two_faults_status(self) -> Option<String> {
        self.two_faults.progress.get().or_else(|| self.current(self.two_faults_said))
    }

    /// Replaces the document by a changed one. `result` says what that has done, until the next edit.
    pub(crate) fn apply(self, name: &str, changed: &str, result: &str, compare: Compare) {
        let Ok(fixed) = Document::parse(changed) else { return };
        let original = self.session.document.get_untracked();
        if !self.session.commit_document(&fixed) {
            return;
        }
        compare.applied(name.to_owned(), &original.document);
        self.applied.set(Some((self.session.document.get_untracked(), format!("Applied: {name}. {result}"))));
    }

    pub(crate) fn applied(self) -> Option<String> {
        self.current(self.applied)
    }

    fn current<T: Clone + Send + Sync + 'static>(self, value: RwSignal<Option<OfRevision<T>>>) -> Option<T> {
        let open = self.session.document.get();
        value.get().filter(|(of, _)| *of == open).map(|(_, value)| value)
    }
}
