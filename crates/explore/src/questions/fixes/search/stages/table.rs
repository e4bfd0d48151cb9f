//! The stages that give the fixes their rows and their cells: first the scenario as it is, then the first remedy, and then
//! all others in turns.

use std::sync::Arc;

use super::Stages;
use crate::kit::lab::{Lab, Part};
use crate::questions::fixes::cells::{Cells, PAUSE};
use crate::questions::fixes::{FixColumn, Purpose};

/// Parts of a caller's budget that one cell may take.
const CELL_SHARES: u64 = 5;

impl Stages {
    /// Makes room for the cells of a candidate, or of the scenario as it is.
    pub(super) fn add_row(&mut self, tried: Option<usize>) -> Arc<Cells> {
        let fix = tried.and_then(|index| self.found.tried[index].fix.as_ref());
        let cells = Arc::new(Cells::new(&self.found.subject, tried, fix));
        self.found.cells.push(Arc::clone(&cells));
        cells
    }

    fn search_of(&self, cells: &Arc<Cells>, column: FixColumn, lab: Lab) -> impl Future<Output = ()> + use<> {
        let (subject, goal) = (self.found.subject.clone(), self.found.goals.first().cloned());
        let (cells, fix) = (Arc::clone(cells), self.found.fix_of(cells).cloned());
        async move {
            cells.search(&lab, (&subject, goal.as_deref()), fix.as_ref(), column).await;
            lab.count_beside_budget();
        }
    }

    pub(super) fn cell(&self, cells: &Arc<Cells>, column: FixColumn, budget: u64) -> Part<()> {
        self.part(0, budget, |lab| self.search_of(cells, column, lab))
    }

    /// Returns the search of the pauses of the workers. If one of them fails, it goes on with the whole cell.
    pub(super) fn pauses(&self, cells: &Arc<Cells>) -> Part<()> {
        self.part(0, self.cell_budget(), |lab| {
            let (whole_cell, cells) = (self.search_of(cells, PAUSE, lab.clone()), Arc::clone(cells));
            async move {
                if let Some(system) = &cells.system
                    && system.fails_with_paused_worker(&lab).await
                {
                    whole_cell.await;
                }
                lab.count_beside_budget();
            }
        })
    }

    /// A sweep has a budget of its own. With less, a cell would be unknown that `compare` can decide.
    const fn cell_budget(&self) -> u64 {
        if self.options.is_strict { self.options.budget / CELL_SHARES } else { u64::MAX }
    }

    fn open_cells(&self, rows: &[Arc<Cells>]) -> Vec<(Arc<Cells>, FixColumn)> {
        let columns = self.found.columns().searched();
        let all = rows.iter().flat_map(|cells| columns.iter().map(|column| (Arc::clone(cells), *column)));
        all.filter(|(cells, column)| cells.get(*column).is_none()).collect()
    }

    /// Searches the open cells of some rows. A caller's budget is divided among the open cells of all rows.
    async fn fill(&mut self, rows: &[Arc<Cells>], progress: f64) {
        let open = self.open_cells(rows);
        let listed = self.found.chosen().into_iter().map(Some);
        let all: Vec<_> =
            listed.chain([None]).filter_map(|tried| self.found.cells_of(tried).cloned()).collect();
        let budget = self.cell_budget().min(self.share_of_rest(self.open_cells(&all).len()));
        let parts = open.iter().map(|(cells, column)| self.cell(cells, *column, budget.max(1))).collect();
        self.all(parts, progress).await;
    }

    /// Searches the first row. A caller's budget goes to the remedies first.
    pub(super) async fn begin_table(&mut self) {
        let cells = self.found.cells.first().cloned().unwrap_or_else(|| self.add_row(None));
        if !self.options.is_strict {
            self.fill(&[cells], 0.25).await;
        } else if !self.found.goals.is_empty() {
            let part = self.cell(&cells, FixColumn::ThisRun, u64::MAX);
            self.all(vec![part], 0.0).await;
        }
    }

    /// Adds the rows of the varied fixes with a purpose, and searches the first remedy's cells. A fix that does not improve
    /// the first cell needs its other ones before it gets a row.
    pub(super) async fn extend_rows(&mut self, purpose: Purpose, is_first: bool) {
        let (found, mut listed) = (&self.found, self.found.chosen());
        let has_purpose = |index: &&usize| {
            found.tried[**index].fix.as_ref().is_some_and(|fix| found.order().purpose(fix) == purpose)
        };
        let mut doubtful: Vec<_> =
            listed.iter().filter(has_purpose).filter_map(|index| found.cells_without_gain(*index)).collect();
        if !doubtful.is_empty() {
            doubtful.push(Arc::clone(&found.cells[0]));
            self.fill(&doubtful, 0.0).await;
        }
        let mut rows = self.found.rows.clone();
        listed.retain(|index| self.found.cells_without_gain(*index).is_none());
        rows.extend(&self.found.order(), &listed, purpose, is_first);
        self.found.rows = rows;
        if !self.options.is_strict
            && let Some(first) = self.found.shown().get(1..2)
        {
            self.fill(first, 0.45).await;
        }
    }

    /// Adds the other rows, and searches their cells. Those of the fixes without a row come last.
    pub(super) async fn complete_table(&mut self) {
        let listed = self.found.chosen();
        let mut purposes = Purpose::ALL.to_vec();
        if self.found.protects_first() {
            purposes.reverse();
        }
        for (place, purpose) in purposes.into_iter().enumerate() {
            self.extend_rows(purpose, place == 0).await;
        }
        let without_row = listed.iter().filter(|index| !self.found.rows.0.contains(index));
        let others: Vec<_> =
            without_row.filter_map(|index| self.found.cells_of(Some(*index)).cloned()).collect();
        self.found.listed = Some(listed);
        self.fill(&self.found.shown(), 0.9).await;
        self.fill(&others, 0.95).await;
    }
}
