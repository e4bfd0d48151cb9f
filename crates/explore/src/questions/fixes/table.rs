//! The table of remedies against faults. Each cell is a run.

use document::model::{FaultKind, Scenario};
use document::{Document, ValueChange};
use kernel::{SimTime, Span};
use scenario::{Data, Judged};

use super::goal::Subject;
use super::own_fault::Reach;
use super::{FailedRun, Failure, Origin, Purpose};
use crate::kit::claim::{AddedFault, Claim, Scope, Varied};
use crate::kit::labels::coverage::Covered;
use crate::kit::runner::{Runner, Step};
use crate::kit::shown_run::{end_of_work, lasting_until};
use crate::questions::locks::{LockFault, Shown};

/// The remedies of a [`FixSearch`](super::FixSearch) against faults. It has no rows if there is nothing to repair.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct FixTable {
    pub columns: Vec<FixColumn>,
    /// The scenario as it is, and then at most six remedies. A search only adds rows at the end.
    pub rows: Vec<FixTableRow>,
    /// The failure of [`FixColumn::ThisRun`].
    pub(crate) failure: Option<Failure>,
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

/// A column of a [`FixTable`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum FixColumn {
    /// The first run that went wrong.
    ThisRun,
    /// Its faults at other starts and sizes, unless another column has that kind of fault and the same failure.
    OwnFault,
    /// The effect of a fault on the data, as in a [`LockTable`](crate::LockTable).
    Fault(LockFault),
    /// A holder gets no answer from a store in time, and sends its write again, or its late write replaces its newer one. The
    /// other columns leave that out.
    OwnRetry,
}

/// A row of a [`FixTable`].
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct FixTableRow {
    /// Index into [`Fixes::fixes`](super::Fixes::fixes) at the same state of the search; `None` for the scenario as it is.
    pub fix: Option<usize>,
    pub purpose: Option<Purpose>,
    /// One for each column; `None` until it is finished.
    pub cells: Vec<Option<FixCell>>,
    /// For a longer duration, the length of the scenario's own fault up to which the failure is gone.
    pub reach: Option<Span>,
}

/// The result of a cell, the worst one last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum CellResult {
    Holds,
    /// The cell was not tried, its budget has run out, or a run has not settled.
    Unknown,
    /// No run has damage, but two workers have the lock and the store would not stop either.
    AtRisk,
    /// The failure remains in part.
    Reduced,
    Fails,
}

/// One remedy against one fault.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct FixCell {
    pub result: CellResult,
    /// The failure that the cell is about.
    pub failure: Failure,
    pub data: Data,
    /// True if the result is worse than that of the scenario as it is.
    pub is_new: bool,
    /// The fault of the cell's run as a clause; empty for the scenario as written.
    pub condition: String,
    /// Changes of the examined document that give the run, with those of the remedy. `None` if no run was made.
    pub changes: Option<Vec<ValueChange>>,
    pub(super) judged: Option<Judged>,
    /// The end of the holder's work, if the run is shown only up to there.
    pub(super) end_of_work: Option<Span>,
    /// The entry for [`Fix::still_breaks`](super::Fix::still_breaks).
    pub(super) failed: Option<FailedRun>,
    pub(super) claims: Vec<Claim>,
    pub(super) reach: Option<Reach>,
    /// `None` for a cell that is a single run.
    pub(crate) covered: Option<Covered>,
}

impl FixCell {
    /// Returns the examined document with the [changes](FixCell::changes) of a cell, and without the parts that describe another
    /// run. Returns `None` if the changes were made for another document.
    pub fn run(document: &Document, changes: &[ValueChange]) -> Option<Document> {
        let mut run = document.clone();
        for key in ["about", "takeaway", "focus", "expect", "step", "variant", "recording"] {
            // The document need not have the key.
            let _ = run.remove(key);
        }
        run.edited(changes).ok()
    }
}

/// Until it is [finished](FixCell::finished), a cell has only the changes that follow those of its remedy.
impl FixCell {
    pub(super) const fn untried(failure: Failure) -> Self {
        Self {
            result: CellResult::Unknown,
            failure,
            data: Data::Open,
            is_new: false,
            condition: String::new(),
            changes: None,
            judged: None,
            end_of_work: None,
            failed: None,
            claims: Vec::new(),
            reach: None,
            covered: None,
        }
    }

    pub(crate) fn replaces_own_value(&self) -> bool {
        self.failed.as_ref().is_some_and(FailedRun::replaces_own_value)
    }

    pub(super) fn of_failed(run: FailedRun) -> Self {
        Self {
            result: CellResult::Fails,
            data: run.judged.assessment.data,
            condition: run.condition.clone(),
            changes: Some(run.changes.clone()),
            judged: Some(run.judged),
            failed: Some(run.clone()),
            ..Self::untried(run.failure)
        }
    }

    /// Returns the cell of one run. Damage counts whatever the failure.
    pub(super) fn of_run(
        failure: Failure,
        condition: String,
        changes: Vec<ValueChange>,
        judged: Judged,
    ) -> Self {
        if let Some(failure) = [Failure::Damage, failure].into_iter().find(|one| one.occurs_in(&judged)) {
            return Self::of_failed(FailedRun::example(failure, condition, changes, judged, Origin::Remains));
        }
        let result =
            if judged.assessment.unsettled.is_some() { CellResult::Unknown } else { CellResult::Holds };
        let (data, changes, judged) = (judged.assessment.data, Some(changes), Some(judged));
        Self { result, data, condition, changes, judged, ..Self::untried(failure) }
    }

    pub(super) fn of_shown(shown: Shown) -> Self {
        if shown.is_own_retry {
            let run = FailedRun::example(
                Failure::Damage,
                shown.condition,
                shown.changes,
                shown.judged,
                Origin::RepeatedWrite,
            );
            return Self { covered: Some(shown.covered), ..Self::of_failed(run) };
        }
        let mut cell = Self::of_run(Failure::Damage, shown.condition, shown.changes, shown.judged);
        cell.covered = Some(shown.covered);
        if let Some(run) = &mut cell.failed {
            if shown.pause_of_worker.is_some() {
                let scope = Scope::of(Varied::Added(AddedFault::Pause));
                run.claim = Claim::of_size(scope, Failure::Damage, shown.pause_of_worker)
                    .shown_by(run.changes.clone());
            }
            return cell;
        }
        if shown.is_at_risk {
            cell.result = CellResult::AtRisk;
        } else if shown.data > Data::NotModelled {
            cell.result = CellResult::Unknown;
        }
        Self { data: shown.data, claims: shown.claims, ..cell }
    }

    /// Ends a run that does not fail with the holder's work, if a longer one would look stuck.
    pub(super) fn end_with_work(
        &mut self,
        runner: &mut Runner,
        subject: &Subject,
        remedy: &[ValueChange],
    ) -> Step<()> {
        if let Some(judged) = self.judged
            && self.result != CellResult::Fails
            && !judged.ends_idle
            && judged.end > SimTime::ZERO + subject.scenario.duration.0
        {
            let shown = || {
                let changes = self.clone().finished(remedy, &subject.scenario).changes?;
                Self::run(&subject.document, &changes)?.scenario().ok()
            };
            self.end_of_work = end_of_work(runner, &shown, judged.longest_idle)?;
        }
        Ok(())
    }

    /// Puts the changes of the remedy first, and lets the run last until it has its result.
    pub(super) fn finished(mut self, remedy: &[ValueChange], scenario: &Scenario) -> Self {
        if let Some((changes, judged)) = self.changes.as_mut().zip(self.judged) {
            changes.splice(..0, remedy.iter().cloned());
            let settled = judged.end.since(SimTime::ZERO).rounded_up_to(Span::from_millis(1));
            let end = self.end_of_work.unwrap_or(settled);
            changes.extend(lasting_until(scenario, end, self.failure == Failure::Stuck));
        }
        self
    }
}

impl FixTable {
    /// Returns the result of a column that tells nothing: all rows hold, or no remedy changes an effect on the data that
    /// is not the failure to repair.
    pub(crate) fn common_result(&self, column: usize) -> Option<CellResult> {
        if matches!(self.columns[column], FixColumn::ThisRun | FixColumn::OwnFault) {
            return None;
        }
        let result = |cell: &FixCell| (cell.failure == Failure::Damage).then_some(cell.result);
        let results = self.rows.iter().map(|row| result(row.cells[column].as_ref()?));
        let results: Vec<CellResult> = results.collect::<Option<_>>()?;
        let first = *results.first()?;
        let can_fold = first == CellResult::Holds || self.failure != Some(Failure::Damage);
        (can_fold && results.iter().all(|result| *result == first)).then_some(first)
    }

    /// Returns the indices of the columns to show. [`FixTable::notes`] names the others.
    pub fn shown_columns(&self) -> Vec<usize> {
        (0..self.columns.len()).filter(|column| self.common_result(*column).is_none()).collect()
    }

    /// Returns true if all cells are finished.
    pub fn is_filled(&self) -> bool {
        self.rows.iter().all(|row| row.cells.iter().all(Option::is_some))
    }
}
