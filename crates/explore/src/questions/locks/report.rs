//! A table with its cells, and how its locks stand against each other.

use scenario::Data;

use super::{Cell, LockFault, LockRow, LockTable, Token};
use crate::kit::mark::Mark;
use crate::kit::own_retry::OwnRetry;
use crate::kit::protection::{Protection, best_against};
use crate::kit::violation::Harm;

/// A table with the results of its searches.
#[derive(Clone, Copy, Debug)]
pub struct LockReport<'a> {
    pub(crate) table: &'a LockTable,
    pub(crate) cells: &'a [Option<Cell>],
}

/// The rows with a lock, by their results.
#[derive(Default)]
pub(crate) struct Standing<'a> {
    /// Faults under which all rows that can do the job are unsafe.
    pub(crate) common: Vec<LockFault>,
    /// True if these faults damage the effects of the job in all those rows.
    pub(crate) is_damage_common: bool,
    /// Rows that are intact under the other faults, and do the job under all.
    pub(crate) best: Vec<&'a LockRow>,
    /// Rows that are not, each with those faults.
    pub(crate) weaker: Vec<(&'a LockRow, Vec<LockFault>)>,
    /// Rows that are intact under them too, but leave the job undone under some faults; each with those faults.
    pub(crate) stalled: Vec<(&'a LockRow, Vec<LockFault>)>,
    /// Rows whose runs do not settle under some faults, each with those faults.
    pub(crate) unjudged: Vec<(&'a LockRow, Vec<LockFault>)>,
    /// Rows that are unsafe even without a fault.
    pub(crate) broken: Vec<&'a LockRow>,
    /// Rows that cannot do the job.
    pub(crate) unfit: Vec<&'a LockRow>,
    /// Rows whose search was interrupted.
    pub(crate) unfinished: Vec<&'a LockRow>,
}

impl Standing<'_> {
    /// Returns true if no row is known to be safe, and none to be unsafe.
    pub(crate) const fn is_open(&self) -> bool {
        let has_unsafe_row = !self.common.is_empty() || !self.weaker.is_empty() || !self.broken.is_empty();
        !has_unsafe_row && self.best.is_empty() && self.stalled.is_empty()
    }
}

impl<'a> LockReport<'a> {
    /// Returns each row with its cells.
    pub fn rows(self) -> impl Iterator<Item = (&'a LockRow, &'a [Option<Cell>])> {
        self.table.rows.iter().zip(self.cells.chunks(LockFault::COLUMNS.len()))
    }

    /// Returns the same in the order for a reader: the user's own row, and then those that run the table's job.
    pub fn shown_rows(self) -> impl Iterator<Item = (&'a LockRow, &'a [Option<Cell>])> {
        self.rows().filter(|(row, _)| row.is_own()).chain(self.rows().filter(|(row, _)| !row.is_own()))
    }

    /// Returns the damage that a holder's own retry does with any lock.
    pub(crate) fn own_retry(self) -> Option<&'a OwnRetry> {
        self.shown_rows().flat_map(|(_, cells)| cells).flatten().find_map(Cell::own_retry)
    }

    /// Returns the row that the advice is about, and its cells. That is the user's own row if it has a store.
    fn advised(self) -> Option<(&'a LockRow, &'a [Option<Cell>])> {
        let own = self.rows().find(|(row, _)| row.is_own() && !row.preset.store.is_empty());
        own.or_else(|| self.rows().next())
    }

    /// Returns the check that the fewest unsafe runs of that row defeat.
    pub(crate) fn protection(self) -> Option<Protection> {
        let (row, cells) = self.advised()?;
        let has_effect =
            |cell: &&Cell| cell.is_unsafe() && (cell.harm() > Harm::LostGrant || !row.checks_writes());
        let runs: Vec<_> = cells.iter().flatten().filter(has_effect).map(|cell| &cell.run).collect();
        best_against(&row.document, &runs)
    }

    /// Returns true if the stores of that row check their writes already.
    pub(crate) fn checks_writes(self) -> bool {
        self.advised().is_some_and(|(row, _)| row.checks_writes())
    }

    /// Returns the faults after which the work of that row has this mark.
    pub(crate) fn faults_with(self, of_work: Mark) -> Vec<LockFault> {
        let cells = self.advised().into_iter().flat_map(|(_, cells)| cells.iter().flatten());
        cells.filter(|cell| cell.of_work == of_work).map(|cell| cell.fault).collect()
    }

    /// Returns true if that row loses a grant, but its checks keep the data intact in every cell.
    pub(crate) fn loses_only_grants(self) -> bool {
        let Some((row, cells)) = self.advised() else { return false };
        let keeps_data = |cell: &Cell| cell.data == Data::Intact && cell.harm() <= Harm::LostGrant;
        row.checks_writes()
            && cells.iter().all(|cell| cell.as_ref().is_some_and(keeps_data))
            && cells.iter().flatten().any(|cell| cell.harm() == Harm::LostGrant)
    }

    pub(crate) fn standing(self) -> Standing<'a> {
        let (mut standing, mut fit) = (Standing::default(), Vec::new());
        for (row, cells) in self.rows().filter(|(row, _)| !row.has_no_lock()) {
            let cells: Vec<&Cell> = cells.iter().flatten().collect();
            let does_job = |cell: &&Cell| cell.gets_work_done() || cell.mark() == Mark::Damage;
            if cells.len() == LockFault::COLUMNS.len()
                && row.token != Token::Missing
                && cells.iter().any(does_job)
            {
                fit.push((row, cells));
            } else if cells.len() < LockFault::COLUMNS.len()
                && row.token != Token::Missing
                && row.is_granted()
            {
                standing.unfinished.push(row);
            } else {
                standing.unfit.push(row);
            }
        }
        standing.is_damage_common = true;
        for (column, fault) in LockFault::COLUMNS.iter().enumerate() {
            let least = fit.iter().map(|(_, cells)| cells[column].harm()).min().unwrap_or(Harm::None);
            if least != Harm::None {
                standing.common.push(*fault);
                standing.is_damage_common &= least == Harm::Effects;
            }
        }
        for (row, cells) in fit {
            let has_failed = |cell: &Cell| cell.is_unsafe() || cell.is_at_risk;
            let failed = cells.iter().filter(|cell| has_failed(cell)).map(|cell| cell.fault);
            let open =
                cells.iter().filter(|cell| (!cell.is_intact() || cell.is_left_open()) && !has_failed(cell));
            let open: Vec<_> = open.map(|cell| cell.fault).collect();
            let further: Vec<_> = failed.filter(|fault| !standing.common.contains(fault)).collect();
            let undone = cells.iter().filter(|cell| cell.of_work == Mark::NotDone && !has_failed(cell));
            let undone: Vec<_> = undone.map(|cell| cell.fault).collect();
            if cells.iter().all(|cell| cell.needs_no_fault) {
                standing.broken.push(row);
            } else if !further.is_empty() {
                standing.weaker.push((row, further));
            } else if !undone.is_empty() {
                standing.stalled.push((row, undone));
            } else if open.is_empty() {
                standing.best.push(row);
            }
            if !open.is_empty() {
                standing.unjudged.push((row, open));
            }
        }
        standing
    }
}
