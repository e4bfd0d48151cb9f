//! The table of locks against faults: its searches and its fence.

use explore::{LockFault, LockRow, LockTable, Mark};
use leptos::prelude::*;

use crate::state::search::{Cell, Column, Report, Row, Table, Task, Ticket, cell_search, reason, submit};
use crate::state::sentences::in_page_words;
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;

const COLUMNS: usize = LockFault::COLUMNS.len();

/// A table, with the cells that are finished.
pub(crate) struct Filled {
    fence: Option<bool>,
    pub(crate) table: LockTable,
    /// Results, row by row.
    pub(crate) cells: Vec<Option<explore::Cell>>,
    /// Places of the cells that are not finished.
    pub(crate) pending: Vec<usize>,
    /// Number of times that the budget of a cell was extended.
    extensions: u32,
    /// The indices of the rows in the order of `words`.
    order: Vec<usize>,
    pub(crate) words: Table,
}

impl Filled {
    fn new(table: LockTable, fence: Option<bool>) -> Self {
        let mut order: Vec<usize> = (0..table.rows.len()).collect();
        kernel::order::by_key(&mut order, |row| !table.rows[*row].is_own());
        let row = |row: &LockRow| Row {
            label: row.title(),
            caveat: in_page_words(&row.caveat()),
            ..Row::default()
        };
        let mut rows: Vec<Row> = order.iter().map(|index| row(&table.rows[*index])).collect();
        if let Some(first_other) = rows.get_mut(1) {
            first_other.heading = table
                .report(&[])
                .differences()
                .unwrap_or_else(|| "Other locks, all with the same job".to_owned());
        }
        let column =
            |fault: &LockFault| Column { name: fault.name().to_owned(), title: fault.title().to_owned() };
        let words =
            Table { columns: LockFault::COLUMNS.iter().map(column).collect(), rows, ..Table::default() };
        let pending = order.iter().flat_map(|row| row * COLUMNS..(row + 1) * COLUMNS).collect();
        Self { fence, cells: vec![None; order.len() * COLUMNS], table, pending, extensions: 0, order, words }
    }

    fn set(&mut self, place: usize, result: Option<explore::Cell>) {
        let (row, column) = (place / COLUMNS, LockFault::COLUMNS[place % COLUMNS].name());
        let cell = match &result {
            Some(cell) => Cell {
                idle: cell.idle_text(),
                idle_run: cell.idle_run.as_ref().map(document::Document::to_toml),
                ..Cell::new(column, &cell.cell_text(), Some(&cell.run))
            },
            None => Cell {
                column: column.to_owned(),
                mark: Mark::Unknown.name().to_owned(),
                sign: Mark::Unknown.sign().to_owned(),
                result: self.table.rows[row]
                    .needs()
                    .unwrap_or_else(|| "The lock is never granted.".to_owned()),
                ..Cell::default()
            },
        };
        self.cells[place] = result;
        self.pending.retain(|other| *other != place);
        if let Some(shown) = self.order.iter().position(|index| *index == row) {
            self.words.rows[shown].cells.retain(|old| old.column != column);
            self.words.rows[shown].cells.push(cell);
        }
        self.words.legend = self.table.report(&self.cells).legend();
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Locks {
    session: Session,
    /// The document whose job the table has.
    subject: StoredValue<Option<Shared<ValidDocument>>>,
    pub(crate) filled: RwSignal<Option<Filled>>,
    /// The table for the other position of the fence's switch.
    switched: StoredValue<Option<Filled>>,
    /// Reason for which there is no table, or for which its search has stopped.
    pub(crate) problem: RwSignal<Option<String>>,
    tickets: RwSignal<Vec<Ticket>>,
}

impl Locks {
    pub(crate) fn new(session: Session) -> Self {
        Self {
            session,
            subject: StoredValue::new(None),
            filled: RwSignal::new(None),
            switched: StoredValue::new(None),
            problem: RwSignal::new(None),
            tickets: RwSignal::new(Vec::new()),
        }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Begins or continues the table of the open document.
    pub(crate) fn show(self) {
        self.prepare();
        self.search();
    }

    fn prepare(self) {
        let open = self.session.document.get_untracked();
        if self.subject.read_value().as_ref().is_none_or(|of| of.document != open.document) {
            self.subject.set_value(Some(open));
            self.switched.set_value(None);
            self.filled.set(self.set_up(None));
        }
    }

    /// Makes the next [`Locks::show`] show the table with the fence's switch in this position.
    pub(crate) fn prepare_with_fence(self, is_fenced: bool) {
        self.prepare();
        if untrack(|| self.is_fenced()) != is_fenced {
            self.switch_fence();
            self.cancel();
        }
    }

    fn set_up(self, fence: Option<bool>) -> Option<Filled> {
        let table = LockTable::new(&self.subject.get_value()?.document, LockTable::ROWS, fence);
        Some(Filled::new(table.map_err(|problems| self.problem.set(Some(reason(&problems)))).ok()?, fence))
    }

    pub(crate) fn is_fenced(self) -> bool {
        self.filled.read().as_ref().is_some_and(|filled| filled.table.setup.is_fenced)
    }

    /// Turns the fence on or off in all rows.
    pub(crate) fn switch_fence(self) {
        let known = self.switched.write_value().take();
        if let Some(other) = known.or_else(|| self.set_up(Some(!untrack(|| self.is_fenced())))) {
            self.switched.set_value(self.filled.write().replace(other));
            self.search();
        }
    }

    /// Searches for the cells that are not finished.
    pub(crate) fn search(self) {
        self.cancel();
        let (subject, filled) = (self.subject.get_value(), self.filled.read_untracked());
        let (Some(subject), Some(Filled { fence, pending, extensions, .. })) = (subject, &*filled) else {
            return;
        };
        self.problem.set(None);
        let document = subject.document.to_toml();
        let begin = |&place| {
            let task =
                Task::LockCell { document: document.clone(), fence: *fence, place, extensions: *extensions };
            submit(task, move |status| status.report.into_iter().for_each(|report| self.fill(place, report)))
        };
        self.tickets.set(pending.iter().map(begin).collect());
    }

    /// Gives a larger budget to the cells that lacked it. The next [`Locks::show`] searches them.
    pub(crate) fn extend_budget(self) {
        let mut filled = self.filled.write();
        let Some(Filled { cells, pending, extensions, .. }) = &mut *filled else { return };
        *extensions += 1;
        for (place, cell) in cells.iter().enumerate() {
            if cell.as_ref().is_some_and(|cell| cell.cell_text().can_search_longer)
                && !pending.contains(&place)
            {
                pending.push(place);
            }
        }
    }

    fn fill(self, place: usize, report: Report) {
        let mut filled = self.filled.write();
        let Some(filled) = &mut *filled else { return };
        match report {
            Report::LockCell(saved) => {
                let mut search = cell_search(&filled.table, place);
                filled.set(place, search.restore(&saved).and_then(|()| search.result()));
            }
            Report::Failed(why) => self.problem.set(Some(why)),
            _ => {}
        }
        if filled.pending.is_empty() || self.problem.read_untracked().is_some() {
            self.cancel();
        }
    }

    pub(crate) fn is_running(self) -> bool {
        !self.tickets.read().is_empty()
    }

    pub(crate) fn cancel(self) {
        self.tickets.set(Vec::new());
    }
}
