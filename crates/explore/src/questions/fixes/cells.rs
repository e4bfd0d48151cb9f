//! Searches the cells of the table for each fix, and derives from them what still breaks it.

use std::sync::OnceLock;

use document::model::{Fault, Scenario};

use super::goal::{Goal, Subject};
use super::own_fault::Repaired;
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::cell::FixCell;
use crate::kit::claim::Basis;
use crate::kit::covered::Covered;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::trial::{remedied, scenario_of};
use crate::questions::locks::LockFault;
use crate::questions::system::{self, FixColumn, System};

pub(super) const PAUSE: FixColumn = FixColumn::Fault(LockFault::Pause);

/// The columns of a table, for the first run that went wrong.
#[derive(Clone, Debug)]
pub(super) struct Columns {
    pub(super) all: Vec<FixColumn>,
    pub(super) own_faults: Vec<Fault>,
    /// The column of the table of locks that also has the own fault at other starts and sizes.
    pub(super) merged: Option<FixColumn>,
    /// The column that has faults of the same kind as the own one, whatever its failure.
    pub(super) own_column: Option<FixColumn>,
}

impl Columns {
    /// Until there is a `goal`, the scenario as written stands for it.
    pub(super) fn of(subject: &Subject, goal: Option<&Goal>) -> Self {
        let (document, failure) = match goal {
            Some(goal) => (&goal.document, Some(goal.run.failure)),
            None => (&subject.document, subject.written.and_then(|run| Failure::of(run.assessment))),
        };
        if failure.is_none() {
            let all = system::columns(&subject.scenario);
            return Self { all, own_faults: Vec::new(), merged: None, own_column: None };
        }
        let common = system::common_columns(&subject.scenario);
        let mut own_faults = document.scenario().map(|scenario| scenario.fault).unwrap_or_default();
        own_faults.retain(Fault::enabled);
        let is_own_retry =
            goal.map(|goal| goal.run.judged).or(subject.written).is_some_and(|run| run.is_only_own_retry);
        let of_kind = match (subject.exposed_in, &own_faults[..]) {
            (Some(column), _) if common.contains(&column) => Some(column),
            (_, [_]) if is_own_retry && common.contains(&FixColumn::OwnRetry) => Some(FixColumn::OwnRetry),
            (_, [only]) => LockFault::of_fault(only, &subject.scenario).map(FixColumn::Fault),
            _ => None,
        };
        let has_one_damaging_fault = failure == Some(Failure::Damage) && own_faults.len() == 1;
        let merged = match of_kind {
            Some(FixColumn::Fault(_)) if has_one_damaging_fault => of_kind,
            _ => None,
        };
        // The column for crashes also has the failure of a worker's host.
        let is_worker = |name: &String| subject.scenario.worker.iter().any(|worker| worker.name == *name);
        let own_column = match &own_faults[..] {
            [Fault::PowerOff(only)] if is_worker(&only.on) => Some(FixColumn::Fault(LockFault::Crash)),
            _ => of_kind,
        };
        let mut all = vec![FixColumn::ThisRun];
        if !own_faults.is_empty() || subject.is_chosen {
            all.push(merged.unwrap_or(FixColumn::OwnFault));
        }
        all.extend(common.into_iter().filter(|column| Some(*column) != merged));
        Self { all, own_faults, merged, own_column }
    }

    /// Returns the columns that need a search of their own, in order.
    pub(super) fn searched(&self) -> Vec<FixColumn> {
        let mut searched = self.all.clone();
        if self.merged.is_some() {
            searched.insert(1, FixColumn::OwnFault);
        }
        searched
    }
}

/// The cells of one fix, or of the scenario as it is. Each is searched on demand, and only once.
#[derive(Debug)]
pub(super) struct Cells {
    /// Index of the candidate.
    pub(super) tried: Option<usize>,
    /// `None` if the fix fits only its own run.
    pub(super) system: Option<System>,
    searched: Vec<(FixColumn, OnceLock<Searched>)>,
}

/// The result of the search for one cell.
#[derive(Debug)]
struct Searched {
    cell: FixCell,
    runs: u64,
}

impl Cells {
    pub(super) fn new(subject: &Subject, tried: Option<usize>, fix: Option<&Fix>) -> Self {
        // The fault that stands for an operator has a fixed time, so it does not fit runs with other faults.
        let document = match fix {
            Some(fix) if fix.needs_operator() => None,
            Some(fix) => remedied(&subject.document, &fix.changes),
            None => Some(subject.document.clone()),
        };
        let columns =
            [FixColumn::ThisRun, FixColumn::OwnFault].into_iter().chain(system::columns(&subject.scenario));
        let searched = columns.map(|column| (column, OnceLock::new())).collect();
        Self { tried, system: document.map(System::new), searched }
    }

    pub(super) fn scenario(&self) -> Option<Scenario> {
        self.system.as_ref()?.document.scenario().ok()
    }

    pub(super) async fn search(
        &self,
        lab: &Lab,
        (subject, goal): (&Subject, Option<&Goal>),
        fix: Option<&Fix>,
        column: FixColumn,
    ) {
        let cell = match (column, goal, &self.system) {
            (FixColumn::ThisRun, Some(goal), _) => Some(this_run(lab, goal, fix).await),
            (FixColumn::OwnFault, Some(goal), _) => Some(self.own_fault(lab, goal, fix).await),
            (_, _, Some(system)) => system.cell(lab, column).await,
            (_, _, None) => None,
        };
        let mut cell = cell.unwrap_or(FixCell::untried(Failure::Damage));
        cell.end_with_work(lab, (&subject.document, &subject.scenario), fix.map_or(&[], |fix| &fix.changes))
            .await;
        if let Some((_, searched)) = self.searched.iter().find(|(own, _)| *own == column) {
            searched.get_or_init(|| Searched { cell, runs: lab.spent().runs });
        }
    }

    async fn own_fault(&self, lab: &Lab, goal: &Goal, fix: Option<&Fix>) -> FixCell {
        let this_run = this_run(lab, goal, fix).await;
        // The first column has this failure, so it is no limit of the fix.
        if !this_run.holds() {
            return FixCell { failed: None, ..this_run };
        }
        let Some(fix) = fix else { return this_run };
        match Repaired::new(goal, fix) {
            Some(repaired) if !fix.needs_operator() => {
                repaired.cell(lab, &this_run, self.system.as_ref().and_then(System::lock)).await
            }
            _ => FixCell::untried(goal.run.failure),
        }
    }
}

/// Returns the cell for the run that went wrong. It needs a simulation only if the fix was made for another run.
pub(super) async fn this_run(lab: &Lab, goal: &Goal, fix: Option<&Fix>) -> FixCell {
    let run = &goal.run;
    let Some(fix) = fix else { return FixCell::of_failed(run.clone()) };
    let after = if fix.repairs == 0 {
        Some(fix.after)
    } else {
        let budget = lab.lift_budget();
        let after = lab.settle(scenario_of(remedied(&goal.document, &fix.changes))).await;
        lab.set_budget(budget);
        after
    };
    let Some(after) = after else { return FixCell::untried(run.failure) };
    let mut cell = FixCell::of_run(run.failure, run.deviation.clone(), run.changes.clone(), after);
    if fix.repairs == 0 && !fix.removes {
        (cell.result, cell.is_reduced) = (Mark::of_failure(cell.failure), true);
    }
    cell.with_work_of_run()
}

impl Cells {
    fn searched(&self, column: FixColumn) -> Option<&Searched> {
        self.searched.iter().find(|(own, _)| *own == column)?.1.get()
    }

    pub(super) fn get(&self, column: FixColumn) -> Option<&FixCell> {
        Some(&self.searched(column)?.cell)
    }

    /// Returns the cells of those columns that have had a run, in their order.
    pub(super) fn with_runs(&self, columns: &[FixColumn]) -> Vec<(FixColumn, &FixCell)> {
        let cells = columns.iter().filter_map(|column| Some((*column, self.get(*column)?)));
        cells.filter(|(_, cell)| cell.judged.is_some()).collect()
    }

    /// Returns the cell of a column with all that is known about it, or `None` until that is complete.
    pub(super) fn cell(
        &self,
        column: FixColumn,
        columns: &Columns,
        fix: Option<&Fix>,
        as_it_is: &Self,
    ) -> Option<FixCell> {
        let mut cell = self.get(column)?.clone();
        let mut others: Vec<FixCell> = Vec::new();
        if columns.merged == Some(column) {
            let own = match self.get(FixColumn::OwnFault) {
                Some(own) => own,
                None if cell.fails() => &cell.clone(),
                None => return None,
            };
            // The scenario's own fault tells more than another one of its kind.
            if own.failed.as_ref().is_some_and(FailedRun::varies_own_fault) || fix.is_none() {
                cell = FixCell { data: own.data.max(cell.data), ..own.clone() };
            }
            others.push(own.clone());
        }
        if let Some(fix) = fix.filter(|_| column == FixColumn::Fault(LockFault::ServerFailure)) {
            let blocked = fix.still_breaks.iter().filter(|run| run.origin == Origin::New);
            others.extend(blocked.cloned().map(FixCell::of_failed));
        }
        let covered = Covered::together(
            self.get(column).into_iter().chain(&others).filter_map(|cell| cell.covered.as_ref()),
        );
        let is_unknown = self.get(column).into_iter().chain(&others).any(|cell| cell.mark() == Mark::Unknown);
        let badness = |cell: &FixCell| (cell.severity(), cell.mark());
        let mut cell = others
            .into_iter()
            .fold(cell, |worst, other| if badness(&other) > badness(&worst) { other } else { worst });
        cell.covered = covered;
        if is_unknown {
            cell.least_mark = cell.least_mark.max(Mark::Unknown);
        }
        // The first row's own fault is not varied, and a fix that makes those runs worse is not listed.
        if fix.is_some() && column != FixColumn::OwnFault {
            let before = as_it_is.cell(column, columns, None, as_it_is)?;
            let has_worse_failure = before.fails() && cell.failure < before.failure;
            cell.has_new_mark =
                before.mark() == Mark::NoneFound && !matches!(cell.mark(), Mark::NoneFound | Mark::Unknown);
            cell.is_new = (cell.fails() && (before.holds() || before.is_at_risk() || has_worse_failure))
                || (cell.is_at_risk() && before.holds());
        }
        Some(cell)
    }

    /// Returns true if a finished cell is known to be better than that of the scenario as it is.
    pub(super) fn improve(&self, columns: &Columns, fix: &Fix, as_it_is: &Self) -> bool {
        let grade = |cells: &Self, column, fix| {
            let cell =
                cells.cell(column, columns, fix, as_it_is).filter(|cell| cell.mark() != Mark::Unknown)?;
            Some((cell.mark(), cell.severity(), cell.work.map(|work| work.mark())))
        };
        let is_better = |column: &FixColumn| {
            let grades = grade(self, *column, Some(fix)).zip(grade(as_it_is, *column, None));
            grades.is_some_and(|(after, before)| after < before)
        };
        columns.all.iter().any(is_better)
    }

    /// Returns a run in which the job stays undone: after a pause, or after another fault with which that is new.
    fn undone(&self, as_it_is: &Self) -> Option<FailedRun> {
        let undone_in = |cells: &Self, fault| cells.get(FixColumn::Fault(fault)).and_then(FixCell::undone);
        let is_new = |fault: &LockFault| undone_in(as_it_is, *fault).is_none();
        let mut others = LockFault::COLUMNS.iter().copied().filter(is_new);
        undone_in(self, LockFault::Pause).or_else(|| others.find_map(|fault| undone_in(self, fault)))
    }

    /// Gives a fix the limits that its cells show, once all are finished.
    pub(super) fn complete(&self, fix: &mut Fix, columns: &Columns, as_it_is: &Self) {
        if columns.searched().into_iter().any(|column| self.get(column).is_none()) {
            return;
        }
        let cells = columns.all[1..].iter().map(|column| self.cell(*column, columns, Some(fix), as_it_is));
        let Some(cells) = cells.collect::<Option<Vec<FixCell>>>() else { return };
        let undone = self.undone(as_it_is);
        // A cell has only one run. That can hide that the fix needs every server, or the pause that decides its purpose.
        let is_kept = |run: &FailedRun| {
            run.origin == Origin::New || run.pauses_worker() || Some(run) == undone.as_ref()
        };
        let mut kept: Vec<_> = fix.still_breaks.drain(..).filter(is_kept).collect();
        // A check that leaves the job undone follows those that do not.
        let is_check =
            fix.remedies.iter().any(|remedy| remedy.kind.role() == document::remedies::Role::Protection);
        kept.extend(undone.filter(|_| is_check));
        // Samples of the varied values can be few. They make a claim only if the sweep of those faults agrees.
        if self.get(FixColumn::OwnFault).is_none_or(|swept| !swept.holds()) {
            fix.claims.retain(|claim| !matches!(claim.basis, Basis::Sampled(_)));
        }
        for cell in &cells {
            if let Some(mut run) = cell.failed.clone() {
                if cell.is_new && run.origin == Origin::Remains {
                    run.origin = Origin::New;
                }
                fix.still_breaks.push(run);
            } else if cell.holds() {
                fix.claims.extend(cell.claims.iter().cloned());
            }
            if cell.failure == Failure::Damage {
                fix.limit = fix.limit.or(cell.reach.map(|reach| reach.length));
            }
        }
        for run in kept {
            if fix.still_breaks.iter().all(|shown| shown.changes != run.changes) {
                fix.still_breaks.push(run);
            }
        }
        if fix.is_defeated() || cells.iter().all(|cell| cell.result != Mark::Unknown) {
            let others = columns
                .all
                .iter()
                .filter(|column| matches!(column, FixColumn::Fault(_) | FixColumn::OwnRetry));
            fix.other_faults = others.filter_map(|column| Some(self.searched(*column)?.runs)).sum();
        }
    }
}
