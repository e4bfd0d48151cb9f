//! The rounds that give the fixes their rows and their cells.

use std::sync::Arc;

use document::model::Fault;

use super::{Body, FixSearch, Output, Round};
use crate::kit::runner::Runner;
use crate::questions::fixes::candidate::Candidate;
use crate::questions::fixes::cells::{Cells, Columns, Remedied, this_run};
use crate::questions::fixes::outage::blocked_run;
use crate::questions::fixes::purpose::damages_data;
use crate::questions::fixes::tuned::is_outage;
use crate::questions::fixes::variations::varied;
use crate::questions::fixes::{
    CellResult, FailedRun, Failure, Fix, FixCell, FixColumn, FixTable, FixTableRow, Purpose,
};
use crate::questions::locks::LockFault;

const PAUSE: FixColumn = FixColumn::Fault(LockFault::Pause);
/// Parts of a caller's budget that one cell may take.
const CELL_SHARES: u64 = 5;
/// Least and most runs of a cell before the next one has its turn. Its turns grow with its runs.
const TURN: (u64, u64) = (12, 200);

impl FixSearch {
    /// Returns the intermediate or final table. Its rows refer to the fixes of [`FixSearch::result`].
    pub fn table(&self) -> FixTable {
        let table = self.whole_table();
        if table.failure.is_some() { table } else { FixTable::default() }
    }

    /// Returns the same table, which has its first row also if there is nothing to repair.
    pub fn whole_table(&self) -> FixTable {
        let mut search = self.clone();
        search.collect();
        let (columns, goal) = (search.columns(), search.goals.first().cloned());
        let candidates: Vec<Option<usize>> =
            std::iter::once(None).chain(search.rows.0.iter().copied().map(Some)).collect();
        let shown: Vec<&Cells> = candidates.iter().filter_map(|tried| search.cells_of(*tried)).collect();
        let mut rows: Vec<FixTableRow> = shown.iter().map(|cells| search.row(cells, &columns)).collect();
        let has_added_rival = shown.iter().any(|cells| cells.remedied.has_added_rival());
        let scenarios = shown.iter().filter_map(|cells| cells.remedied.scenario()).collect();
        let listed = search.complete_fixes();
        for row in &mut rows {
            row.fix = row.fix.and_then(|tried| listed.iter().position(|index| *index == tried));
        }
        let own_fault = goal.as_ref().and_then(|goal| goal.fault.as_ref()).or(columns.own_faults.first());
        FixTable {
            rows,
            failure: goal.as_ref().map(|goal| goal.run.failure),
            is_about_other_run: goal.as_ref().is_some_and(|goal| !goal.run.changes.is_empty()),
            own_column: columns.own_column,
            is_outage: own_fault.is_some_and(|fault| is_outage(&self.subject.scenario, fault)),
            own_kind: own_fault.map(Fault::kind),
            own_faults: columns.own_faults.len(),
            protects_first: search.protects_first(),
            has_added_rival,
            scenarios,
            columns: columns.all,
        }
    }

    /// Returns a row whose `fix` is still the index of its candidate.
    fn row(&self, cells: &Cells, columns: &Columns) -> FixTableRow {
        let fix = self.fix_of(cells);
        let remedy = fix.map_or(&[][..], |fix| &fix.changes);
        let cell = |column: &FixColumn| {
            let cell = cells.cell(*column, columns, fix, &self.cells)?;
            Some(cell.finished(remedy, &self.subject.scenario))
        };
        FixTableRow {
            fix: cells.tried,
            purpose: fix.map(|fix| self.order().purpose(fix)),
            cells: columns.all.iter().map(cell).collect(),
            reach: cells.get(FixColumn::OwnFault).and_then(|cell| Some(cell.reach?.round)),
        }
    }

    /// Gives the fixes the limits of their cells, and returns the indices of their candidates in the order of the result. The
    /// search cannot go on afterwards.
    pub(super) fn complete_fixes(&mut self) -> Vec<usize> {
        let mut listed = if self.round < Round::Cells { self.chosen() } else { self.listed.clone() };
        let columns = self.columns();
        for cells in &self.cells {
            if let Some(fix) = cells.tried.and_then(|index| self.tried[index].fix.as_mut()) {
                cells.complete(fix, &columns, &self.cells);
            }
        }
        self.order().sort(&mut listed);
        listed
    }

    fn columns(&self) -> Columns {
        Columns::of(&self.subject, self.goals.first().map(|goal| &**goal))
    }

    fn cells_of(&self, tried: Option<usize>) -> Option<&Cells> {
        self.cells.iter().find(|cells| cells.tried == tried)
    }

    fn fix_of(&self, cells: &Cells) -> Option<&Fix> {
        self.tried[cells.tried?].fix.as_ref()
    }

    /// Returns the candidates to offer. One that has a row stays among them.
    fn chosen(&self) -> Vec<usize> {
        let mut chosen = self.order().chosen();
        let displaced: Vec<usize> =
            self.rows.0.iter().copied().filter(|index| !chosen.contains(index)).collect();
        chosen.extend(displaced);
        chosen
    }

    /// Returns true if a fault has damaged the data. Otherwise, the system has a mistake that is better corrected.
    fn protects_first(&self) -> bool {
        let needs_no_fault = self.subject.without_faults.is_some_and(|calm| Failure::Damage.occurs_in(&calm));
        !needs_no_fault && self.goals.first().is_some_and(|goal| damages_data(&goal.run))
    }

    /// Starts the checks at a store before the other remedies, if their rows come first. Long runs need their budget for the
    /// settings.
    pub(super) fn try_protections(&mut self) -> Round {
        if self.cells.is_empty() {
            self.add_row(None);
        }
        if self.goals.is_empty() {
            return self.fill_cells();
        }
        self.add_cell(0, FixColumn::ThisRun, u64::MAX);
        self.plan(1);
        let is_check =
            |one: &Candidate| one.goal == 0 && one.of_lint.is_none() && one.kinds[0].is_store_check();
        let count = self.untried.iter().filter(|one| is_check(one)).count() as u64;
        let budget = Self::RUNS_PER_CANDIDATE * self.run_steps();
        if !self.protects_first() || count * budget > self.left(85) {
            return Round::Remedies(1);
        }
        let checks: Vec<Candidate> = self.untried.extract_if(.., |one| is_check(one)).collect();
        for candidate in checks {
            self.attempt(candidate, self.left(85) / count);
        }
        Round::Protections
    }

    /// Gives a row to each check that was varied, and starts with the next one.
    pub(super) fn show_protections(&mut self) -> Round {
        self.judge_checks();
        self.listed = self.chosen();
        self.extend_rows(Purpose::Protect, true);
        let is_next = |(index, fix): &(usize, Fix)| {
            !self.tried[*index].is_varied && self.order().purpose(fix) == Purpose::Protect
        };
        let Some((index, fix)) = self.listed_fixes().into_iter().find(is_next) else {
            return Round::Remedies(1);
        };
        self.vary_with(index, fix);
        Round::Protections
    }

    /// Varies the faults with each listed fix. One that makes those runs worse is dropped, so that another one moves up.
    pub(super) fn vary_with_fixes(&mut self) -> Round {
        self.judge_checks();
        self.listed = self.chosen();
        for (index, fix) in self.listed_fixes() {
            if !self.tried[index].is_varied {
                self.vary_with(index, fix);
            }
        }
        if !self.parts.is_empty() {
            return Round::Shares;
        }
        let mut purposes = Purpose::ALL.to_vec();
        if self.protects_first() {
            purposes.reverse();
        }
        for (place, purpose) in purposes.into_iter().enumerate() {
            self.extend_rows(purpose, place == 0);
        }
        self.fill_cells()
    }

    fn extend_rows(&mut self, purpose: Purpose, is_first: bool) {
        let mut rows = self.rows.clone();
        rows.extend(&self.order(), &self.listed, purpose, is_first);
        self.rows = rows;
    }

    /// Starts the runs that decide whether a fix is offered, and with which purpose.
    fn vary_with(&mut self, index: usize, fix: Fix) {
        let row = self.add_row(Some(index));
        self.add_cell(row, FixColumn::ThisRun, u64::MAX);
        if self.order().purpose(&fix) == Purpose::Protect {
            let (remedied, cell) = (self.cells[row].remedied.clone(), self.cell_search(row, PAUSE));
            let part = move |runner: &mut Runner| {
                if remedied.fails_with_paused_worker(runner)? { cell(runner) } else { Ok(Output::CellBegun) }
            };
            self.add(self.cell_budget(), Arc::new(part));
        }
        let (subject, first, failure) =
            (self.subject.clone(), self.goals[0].clone(), self.goals[fix.repairs].run.failure);
        let part = move |runner: &mut Runner| {
            let blocked = blocked_run(runner, &subject, &fix)?;
            let holds = this_run(runner, &first, Some(&fix))?.result == CellResult::Holds;
            let mut fix = varied(runner, &subject, failure, holds.then_some(first.run.failure), &fix)?;
            fix.still_breaks.extend(blocked);
            Ok(Output::Varied(index, Box::new(fix)))
        };
        let budget = (self.left(100) / self.listed.len().max(1) as u64).min(self.budget / 8);
        self.add(budget / 2, Arc::new(part));
    }

    /// A check that a paused worker gets past does not make the incident harmless. A correction and a fence on the user's own
    /// lock then have the other purpose, and any other new check is dropped. A check with which a pause leaves the job undone
    /// keeps its purpose, but follows those that no fault defeats.
    fn judge_checks(&mut self) {
        for cells in &self.cells {
            if let Some(undone) = cells.get(PAUSE).and_then(FixCell::undone)
                && let Some(fix) = cells.tried.and_then(|index| self.tried[index].fix.as_mut())
                && !fix.still_breaks.contains(&undone)
            {
                fix.still_breaks.push(undone);
            }
            let pause =
                cells.get(PAUSE).and_then(|cell| cell.failed.clone()).filter(FailedRun::pauses_worker);
            let (Some(index), Some(pause)) = (cells.tried, pause) else { continue };
            let one = &mut self.tried[index];
            match &mut one.fix {
                Some(fix) if fix.still_breaks.contains(&pause) => {}
                Some(fix) if fix.only_corrects() || fix.is_own_fence() => fix.still_breaks.push(pause),
                // It has helped in its run, so it is not among those that were tried without success.
                _ => (one.fix, one.remedies) = (None, None),
            }
        }
    }

    /// Makes room for the cells of a candidate, or of the scenario as it is. Returns their index.
    pub(super) fn add_row(&mut self, tried: Option<usize>) -> usize {
        let fix = tried.and_then(|index| self.tried[index].fix.as_ref());
        self.cells.push(Cells {
            tried,
            remedied: Arc::new(Remedied::new(&self.subject, fix)),
            searched: Vec::new(),
        });
        self.cells.len() - 1
    }

    pub(super) fn add_cell(&mut self, row: usize, column: FixColumn, budget: u64) {
        self.add(budget, self.cell_search(row, column));
    }

    fn cell_search(&self, row: usize, column: FixColumn) -> Arc<Body> {
        let (subject, goal) = (self.subject.clone(), self.goals.first().cloned());
        let (remedied, fix) = (self.cells[row].remedied.clone(), self.fix_of(&self.cells[row]).cloned());
        let part = move |runner: &mut Runner| {
            Ok(Output::Cell(
                row,
                Box::new(remedied.search(runner, (&subject, goal.as_deref()), fix.as_ref(), column)?),
            ))
        };
        Arc::new(part)
    }

    /// Returns the cells that are still needed, each with the index of its row: those of the table, and then those of the fixes
    /// without a row.
    fn open_cells(&self) -> [Vec<(usize, FixColumn)>; 2] {
        let columns = self.columns().searched();
        let place = |tried: Option<usize>| self.cells.iter().position(|cells| cells.tried == tried);
        let shown: Vec<usize> = place(None)
            .into_iter()
            .chain(self.rows.0.iter().filter_map(|index| place(Some(*index))))
            .collect();
        let others =
            self.listed.iter().filter_map(|index| place(Some(*index))).filter(|row| !shown.contains(row));
        [shown.clone(), others.collect()].map(|rows| {
            let all = rows.into_iter().flat_map(|row| columns.iter().map(move |column| (row, *column)));
            all.filter(|(row, column)| self.cells[*row].get(*column).is_none()).collect()
        })
    }

    /// A sweep has a budget of its own. With less, a cell would be unknown that `compare` can decide.
    const fn cell_budget(&self) -> u64 {
        if self.is_budget_strict { self.budget / CELL_SHARES } else { u64::MAX }
    }

    pub(super) fn left_with_table(&self) -> u64 {
        self.left(100).saturating_sub(self.table_steps)
    }

    /// Starts the open cells, or continues them.
    pub(super) fn fill_cells(&mut self) -> Round {
        if self.parts.is_empty() {
            let groups = self.open_cells();
            let mut budget = self.cell_budget();
            if self.is_budget_strict {
                let count = groups.iter().map(Vec::len).sum::<usize>() as u64;
                budget = budget.min(self.left_with_table() / count.max(1)).max(1);
            }
            let Some(next) = groups.into_iter().find(|open| !open.is_empty()) else {
                return self.start_prices();
            };
            for (row, column) in next {
                self.add_cell(row, column, budget);
            }
        }
        self.next_turn(Round::Cells)
    }

    /// Gives each open cell its next turn, so that all have their first runs before any has many.
    pub(super) fn next_turn(&mut self, round: Round) -> Round {
        for part in &mut self.parts {
            part.runs_left = part.task.runner.spent.runs.clamp(TURN.0, TURN.1);
        }
        round
    }

    /// Returns the finished part of all cells, from 0 to 1.
    pub(super) fn share_of_cells(&self) -> f64 {
        let done: usize = self.cells.iter().map(|cells| cells.searched.len()).sum();
        done as f64 / (done + self.open_cells().concat().len()) as f64
    }
}
