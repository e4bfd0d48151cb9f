//! The findings of a search for fixes, and their two views: the list and the table.

use std::sync::Arc;

use document::model::Fault;
use document::product::Evidence;

use crate::kit::catalogue::KINDS;
use crate::kit::search::Work;
use crate::kit::trial::{remedied, scenario_of};
use crate::questions::fixes::candidate::Tried;
use crate::questions::fixes::cells::{Cells, Columns};
use crate::questions::fixes::goal::{Goal, Subject};
use crate::questions::fixes::order::Order;
use crate::questions::fixes::purpose::damages_data;
use crate::questions::fixes::rows::Rows;
use crate::questions::fixes::tuned::is_outage;
use crate::questions::fixes::variations::{examined, harm};
use crate::questions::fixes::{Failure, Fix, FixColumn, FixTable, FixTableRow, Fixes, Remark};
use crate::questions::system::System;

#[derive(Clone, Debug)]
pub(super) struct Findings {
    pub(super) subject: Arc<Subject>,
    pub(super) goals: Vec<Arc<Goal>>,
    pub(super) tried: Vec<Tried>,
    /// Indices of the candidates to offer, once no other one is tried.
    pub(super) listed: Option<Vec<usize>>,
    pub(super) rows: Rows,
    /// The cells of the scenario as it is, and then those of the fixes.
    pub(super) cells: Vec<Arc<Cells>>,
    pub(super) is_cut_short: bool,
    pub(super) remark: Option<Remark>,
    /// The finished part of the search before and after the parts that run now.
    pub(super) progress: (f64, f64),
}

impl Findings {
    pub(super) fn new(subject: Arc<Subject>) -> Self {
        let (goals, tried, listed, rows, cells, is_cut_short, remark, progress) = Default::default();
        Self { subject, goals, tried, listed, rows, cells, is_cut_short, remark, progress }
    }

    pub(super) fn order(&self) -> Order<'_> {
        let Self { subject, goals, tried, .. } = self;
        Order { subject, goals, tried, shares: subject.shares() }
    }

    pub(super) fn columns(&self) -> Columns {
        Columns::of(&self.subject, self.goals.first().map(|goal| &**goal))
    }

    /// Returns the cells of a candidate, or of the scenario as it is.
    pub(super) fn cells_of(&self, tried: Option<usize>) -> Option<&Arc<Cells>> {
        self.cells.iter().find(|cells| cells.tried == tried)
    }

    /// Returns the cells of the table's rows.
    pub(super) fn shown(&self) -> Vec<Arc<Cells>> {
        let candidates = std::iter::once(None).chain(self.rows.0.iter().copied().map(Some));
        candidates.filter_map(|tried| self.cells_of(tried).cloned()).collect()
    }

    pub(super) fn fix_of(&self, cells: &Cells) -> Option<&Fix> {
        self.tried[cells.tried?].fix.as_ref()
    }

    /// Returns the cells of a varied candidate, unless one of them is known to improve.
    pub(super) fn cells_without_gain(&self, tried: usize) -> Option<Arc<Cells>> {
        let (cells, fix) = (self.cells_of(Some(tried))?, self.tried[tried].fix.as_ref()?);
        (!cells.improve(&self.columns(), fix, &self.cells[0])).then(|| Arc::clone(cells))
    }

    /// Returns the candidates to offer. One that has a row stays among them.
    pub(super) fn chosen(&self) -> Vec<usize> {
        let mut chosen = self.order().chosen();
        let displaced: Vec<usize> =
            self.rows.0.iter().copied().filter(|index| !chosen.contains(index)).collect();
        chosen.extend(displaced);
        chosen
    }

    /// Returns true if a fault has damaged the data. Otherwise, the system has a mistake that is better corrected.
    pub(super) fn protects_first(&self) -> bool {
        let needs_no_fault = self.subject.without_faults.is_some_and(|calm| Failure::Damage.occurs_in(&calm));
        !needs_no_fault && self.goals.first().is_some_and(|goal| damages_data(&goal.run))
    }

    /// Gives the fixes the limits of their cells, and returns the indices of their candidates in the order of the result.
    fn complete_fixes(&mut self) -> Vec<usize> {
        let (mut listed, columns) = (self.listed.clone().unwrap_or_else(|| self.chosen()), self.columns());
        for cells in &self.cells {
            if let Some(fix) = cells.tried.and_then(|index| self.tried[index].fix.as_mut()) {
                cells.complete(fix, &columns, &self.cells[0]);
            }
        }
        self.order().sort(&mut listed);
        listed
    }

    pub(super) fn fixes(mut self, spent: Work, is_over: bool) -> Fixes {
        let listed = self.complete_fixes();
        let columns = self.columns();
        let first_row = self.cells.first().map(|cells| self.row(cells, &columns).cells).unwrap_or_default();
        let is_left_open = first_row.iter().flatten().any(|cell| cell.left_out.is_some());
        let Self { subject, goals, tried, is_cut_short, remark, .. } = self;
        let shares = subject.shares();
        // A fix for one failure of a run can remove its other ones, too.
        let is_repaired = |goal: &usize| {
            let run = &goals[*goal].run;
            tried.iter().filter_map(|one| one.fix.as_ref().filter(|fix| fix.removes)).any(|fix| {
                fix.repairs == *goal
                    || (goals[fix.repairs].run.changes == run.changes && !run.failure.occurs_in(&fix.after))
            })
        };
        let unrepaired: Vec<usize> = (0..goals.len()).filter(|goal| !is_repaired(goal)).collect();
        let first = unrepaired.first().copied().unwrap_or(0);
        let is_single = |Tried { candidate, fix, .. }: &Tried| {
            fix.is_none()
                && candidate.goal == first
                && candidate.kinds.len() == 1
                && candidate.of_lint.is_none()
        };
        let unchecked = subject.scenario.store.iter().find(|store| store.checks_nothing());
        Fixes {
            fixes: listed.iter().filter_map(|index| tried[*index].fix.clone()).collect(),
            at_duration: subject.at_duration.and_then(Failure::of),
            cost: subject.cost,
            before: subject.written.map_or(0.0, |written| harm(shares, &written)),
            written: subject.written,
            failures: goals.iter().map(|goal| goal.run.clone()).collect(),
            varied: examined(&subject.ranges),
            shares,
            tried: tried.into_iter().filter(is_single).filter_map(|one| one.remedies).collect(),
            unrepaired,
            unchecked: unchecked.map(|store| store.name.clone()),
            is_over,
            evidence: Evidence::of_table(&subject.scenario, &KINDS),
            scenario: subject.scenario.clone(),
            is_open_ended: subject.is_open_ended()
                || (goals.is_empty() && subject.scenario.warning_of_import().is_some()),
            runs: spent.runs,
            steps: spent.steps,
            is_cut_short,
            is_left_open,
            remark,
        }
    }

    pub(super) fn table(mut self) -> FixTable {
        let (columns, shown) = (self.columns(), self.shown());
        let mut rows: Vec<FixTableRow> = shown.iter().map(|cells| self.row(cells, &columns)).collect();
        let listed = self.complete_fixes();
        for row in &mut rows {
            row.fix = row.fix.and_then(|tried| listed.iter().position(|index| *index == tried));
        }
        let goal = self.goals.first();
        let own_fault = goal.and_then(|goal| goal.fault.as_ref()).or(columns.own_faults.first());
        FixTable {
            rows,
            failure: goal.map(|goal| goal.run.failure),
            is_about_other_run: goal.is_some_and(|goal| !goal.run.changes.is_empty()),
            own_column: columns.own_column,
            is_outage: own_fault.is_some_and(|fault| is_outage(&self.subject.scenario, fault)),
            own_kind: own_fault.map(Fault::kind),
            own_faults: columns.own_faults.len(),
            protects_first: self.protects_first(),
            has_added_rival: shown
                .iter()
                .filter_map(|cells| cells.system.as_ref())
                .any(System::has_added_rival),
            scenarios: shown.iter().filter_map(|cells| cells.scenario()).collect(),
            columns: columns.all,
        }
    }

    /// Returns a row whose `fix` is still the index of its candidate.
    fn row(&self, cells: &Cells, columns: &Columns) -> FixTableRow {
        let fix = self.fix_of(cells);
        let remedy = fix.map_or(&[][..], |fix| &fix.changes);
        let scenario = cells.scenario();
        // The run to repair can have other servers than the row.
        let repaired = self.goals.first().and_then(|goal| scenario_of(remedied(&goal.document, remedy)));
        let cell = |column: &FixColumn| {
            let is_of_goal = matches!(column, FixColumn::ThisRun | FixColumn::OwnFault);
            let scenario = if is_of_goal { &repaired } else { &scenario };
            let evidence = scenario.as_ref().map(|scenario| column.evidence(scenario)).unwrap_or_default();
            let cell = cells.cell(*column, columns, fix, &self.cells[0])?.with_evidence(&evidence);
            Some(cell.finished(remedy, &self.subject.scenario))
        };
        FixTableRow {
            fix: cells.tried,
            purpose: fix.map(|fix| self.order().purpose(fix)),
            cells: columns.all.iter().map(cell).collect(),
            reach: cells.get(FixColumn::OwnFault).and_then(|cell| Some(cell.reach?.round)),
        }
    }
}
