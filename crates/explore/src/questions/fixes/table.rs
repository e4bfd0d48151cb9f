//! The table of remedies against faults. Each cell is a run.

use document::model::{FaultKind, Scenario};
use kernel::Span;

use super::{Failure, FixColumn, Purpose};
use crate::kit::cell::FixCell;
use crate::kit::mark::Mark;
use crate::questions::locks::LockFault;

/// The remedies of a [`FixSearch`](super::FixSearch) against faults. That of [`FixSearch::table`](super::FixSearch::table)
/// has no rows if there is nothing to repair.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct FixTable {
    pub columns: Vec<FixColumn>,
    /// The scenario as it is, and then at most six remedies. A search only adds rows at the end.
    pub rows: Vec<FixTableRow>,
    /// The failure of [`FixColumn::ThisRun`].
    pub(crate) failure: Option<Failure>,
    /// True if that run is not the scenario as written.
    pub(crate) is_about_other_run: bool,
    /// The column that shows [`FixColumn::OwnFault`] too, because it has faults of that kind.
    pub(crate) own_column: Option<FixColumn>,
    /// Number of faults in that run.
    pub(crate) own_faults: usize,
    /// Kind of the one whose length decides about the failure, or else of the first one.
    pub(crate) own_kind: Option<FaultKind>,
    /// True if it keeps workers from the lock service.
    pub(crate) is_outage: bool,
    /// True if a fault has damaged the data.
    pub(crate) protects_first: bool,
    pub(crate) has_added_rival: bool,
    /// The scenarios of the rows.
    pub(crate) scenarios: Vec<Scenario>,
}

/// A row of a [`FixTable`].
#[derive(Clone, PartialEq, Debug)]
pub struct FixTableRow {
    /// Index into [`Fixes::fixes`](super::Fixes::fixes) at the same state of the search; `None` for the scenario as it is.
    pub fix: Option<usize>,
    pub purpose: Option<Purpose>,
    /// One for each column; `None` until it is finished.
    pub cells: Vec<Option<FixCell>>,
    /// For a longer duration, the length of the scenario's own fault up to which the failure is gone.
    pub reach: Option<Span>,
}

impl FixTable {
    /// Returns the cell that a reader sees in a column, given by its index; `None` until that is finished. The column with
    /// the kind of the scenario's own fault has the worse of its cell and that of [`FixColumn::OwnFault`].
    pub fn shown_cell<'a>(&self, row: &'a FixTableRow, column: usize) -> Option<&'a FixCell> {
        let cell = row.cells[column].as_ref()?;
        let own_fault = self.columns.iter().position(|column| *column == FixColumn::OwnFault);
        match own_fault {
            Some(own_fault)
                if self.own_column == Some(self.columns[column]) && cell.mark() != Mark::Damage =>
            {
                let own = row.cells[own_fault].as_ref()?;
                Some(if own.mark() > cell.mark() { own } else { cell })
            }
            Some(_) | None => Some(cell),
        }
    }

    /// Returns the result for the work that stands beside the mark of a [shown cell](Self::shown_cell), if that is about the data.
    pub fn shown_work<'a>(&self, row: &'a FixTableRow, column: usize) -> Option<&'a FixCell> {
        if !self.shown_cell(row, column)?.mark().can_hide_work() {
            return None;
        }
        let is_own = self.own_column == Some(self.columns[column]);
        let is_shown = |nth: &usize| *nth == column || (is_own && self.columns[*nth] == FixColumn::OwnFault);
        let cells = (0..self.columns.len()).filter(is_shown).filter_map(|nth| row.cells[nth].as_ref());
        let of_work = cells.map(|cell| cell.work.as_deref().unwrap_or(cell));
        of_work.filter(|cell| cell.mark().stops_work()).max_by_key(|cell| cell.mark())
    }

    /// Returns true for a column that is named below the table, because none was found in any of its cells. That makes room
    /// for the remedies of the scenario's own run, so other tables show their usual columns in any case.
    pub(crate) fn is_folded(&self, column: usize) -> bool {
        let marks = || self.rows.iter().map(|row| self.shown_cell(row, column).map(FixCell::mark));
        match self.columns[column] {
            FixColumn::ThisRun | FixColumn::OwnFault => false,
            FixColumn::Drift | FixColumn::OtherStarts => {
                marks().flatten().all(|mark| mark == Mark::NoneFound)
            }
            shown => {
                let needs_room = self.rows.len() > 1 && !self.is_about_other_run;
                let can_fold = needs_room && self.is_filled() && self.own_column != Some(shown);
                can_fold && marks().all(|mark| mark == Some(Mark::NoneFound))
            }
        }
    }

    /// Returns the indices of the columns to show. [`FixTable::notes`] names those in which none was found.
    pub fn shown_columns(&self) -> Vec<usize> {
        let is_shown = |column: &usize| match self.columns[*column] {
            FixColumn::ThisRun => !self.is_about_other_run,
            FixColumn::OwnFault => self.own_column.is_none(),
            _ => !self.is_folded(*column),
        };
        let mut shown: Vec<usize> = (0..self.columns.len()).filter(is_shown).collect();
        if self.is_about_other_run {
            // The first row was in view before that run was chosen, so its columns keep their order.
            let place = |column: FixColumn| {
                LockFault::COLUMNS.iter().position(|fault| FixColumn::Fault(*fault) == column)
            };
            kernel::order::by_key(&mut shown, |column| place(self.columns[*column]).unwrap_or(usize::MAX));
        }
        shown
    }

    /// Returns true if all cells are finished.
    pub fn is_filled(&self) -> bool {
        self.rows.iter().all(|row| row.cells.iter().all(Option::is_some))
    }
}
