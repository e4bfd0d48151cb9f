//! The table of remedies against faults. Each cell is a run.

use document::model::{FaultKind, Scenario};
use document::{Document, ValueChange};
use kernel::{SimTime, Span};
use scenario::{Data, Judged};

use super::goal::Subject;
use super::own_fault::Reach;
use super::{FailedRun, Failure, Origin, Purpose};
use crate::kit::claim::{AddedFault, Claim, Scope, Varied};
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::shown_run::lasting_until;
use crate::kit::wait_after_work::wait_after_work;
use crate::questions::locks::{LockFault, Shown};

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

/// A column of a [`FixTable`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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
    /// A clock that runs fast or slow. Only a table without a run to repair has this column and the next one.
    Drift,
    /// The scenario's own faults at other starts.
    OtherStarts,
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

/// The result of a cell, the worst one last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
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
pub struct FixCell {
    pub result: CellResult,
    /// The failure that the cell is about.
    pub failure: Failure,
    pub data: Data,
    /// True if the result is worse than that of the scenario as it is.
    pub is_new: bool,
    pub(crate) deviation: Deviation,
    /// Changes of the examined document that give the run, with those of the remedy. `None` if no run was made.
    pub changes: Option<Vec<ValueChange>>,
    /// The mark that the cell has unless its result gives a worse one.
    pub(super) least_mark: Mark,
    /// The result for the work, with its own run, if the work stops and the mark is about the data.
    pub work: Option<Box<Self>>,
    /// True if it has a mark other than "none found" only with the remedy.
    pub(crate) has_new_mark: bool,
    /// True if the job is not done even without a fault.
    pub(crate) is_never_done: bool,
    /// See [`Shown::is_unusual`].
    pub(crate) is_unusual: bool,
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
    /// Returns the result in one word. Unlike `result`, it is not only about the cell's `failure`.
    pub fn mark(&self) -> Mark {
        let of_result = match self.result {
            CellResult::Holds => Mark::NoneFound,
            CellResult::Unknown => Mark::Unknown,
            CellResult::AtRisk => Mark::GrantedTwice,
            CellResult::Reduced | CellResult::Fails => Mark::of_failure(self.failure),
        };
        of_result.max(self.least_mark)
    }

    /// Returns the cell's run if the column's usual fault does no damage, but leaves the job undone.
    pub(super) fn undone(&self) -> Option<FailedRun> {
        let (judged, failure) = (self.judged?, Failure::NoProgress);
        if self.mark() != Mark::NotDone
            || self.is_never_done
            || self.is_unusual
            || !failure.occurs_in(&judged)
        {
            return None;
        }
        Some(FailedRun::example(
            failure,
            self.deviation.clone(),
            self.changes.clone()?,
            judged,
            Origin::Remains,
        ))
    }

    /// Returns true if the lock service loses a grant in the cell's run.
    pub(crate) fn loses_grant(&self) -> bool {
        self.judged.is_some_and(|run| run.verdict.lost_acks > 0)
    }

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
            deviation: Deviation::AsWritten,
            changes: None,
            least_mark: Mark::NoneFound,
            work: None,
            has_new_mark: false,
            is_never_done: false,
            is_unusual: false,
            judged: None,
            end_of_work: None,
            failed: None,
            claims: Vec::new(),
            reach: None,
            covered: None,
        }
    }

    /// Returns true if all damage in the cell's run is a late write that replaces its worker's newer one.
    pub(crate) fn replaces_own_value(&self) -> bool {
        self.judged.is_some_and(|run| run.is_only_own_retry && run.verdict.duplicates == 0)
    }

    pub(super) fn of_failed(run: FailedRun) -> Self {
        Self {
            result: CellResult::Fails,
            data: run.judged.assessment.data,
            deviation: run.deviation.clone(),
            changes: Some(run.changes.clone()),
            judged: Some(run.judged),
            failed: Some(run.clone()),
            least_mark: if run.judged.missed_periods > 0 { Mark::NotDone } else { Mark::NoneFound },
            ..Self::untried(run.failure)
        }
    }

    /// Returns the cell of one run. Damage counts whatever the failure.
    pub(super) fn of_run(
        failure: Failure,
        deviation: Deviation,
        changes: Vec<ValueChange>,
        judged: Judged,
    ) -> Self {
        if let Some(failure) = [Failure::Damage, failure].into_iter().find(|one| one.occurs_in(&judged)) {
            return Self::of_failed(FailedRun::example(failure, deviation, changes, judged, Origin::Remains));
        }
        let result =
            if judged.assessment.unsettled.is_some() { CellResult::Unknown } else { CellResult::Holds };
        let least_mark = Mark::of_undamaged(&judged);
        let (data, changes, judged) = (judged.assessment.data, Some(changes), Some(judged));
        Self { result, data, deviation, changes, least_mark, judged, ..Self::untried(failure) }
    }

    /// Returns the cell with the result that its single run has for the work, as `fencepost run` judges it.
    pub(super) fn with_work_of_run(self) -> Self {
        let of_run = |run: Judged| Mark::of_work(run.assessment.availability, run.ends_idle, true);
        let least_mark = self.judged.map_or(Mark::NoneFound, of_run);
        match self.mark() {
            mark if mark < least_mark => Self { least_mark, ..self },
            mark if mark.can_hide_work() && least_mark.stops_work() => {
                let of_work = Self { result: CellResult::Holds, failed: None, least_mark, ..self.clone() };
                Self { work: Some(Box::new(of_work)), ..self }
            }
            _ => self,
        }
    }

    pub(super) fn of_shown(shown: Shown) -> Self {
        if shown.is_own_retry {
            let run = FailedRun::example(
                Failure::Damage,
                shown.deviation,
                shown.changes,
                shown.judged,
                Origin::RepeatedWrite,
            );
            return Self { covered: Some(shown.covered), ..Self::of_failed(run) };
        }
        let pause = shown.pause_of_worker();
        let mut cell = Self::of_run(Failure::Damage, shown.deviation, shown.changes, shown.judged);
        (cell.is_never_done, cell.is_unusual) = (shown.is_never_done, shown.is_unusual);
        (cell.least_mark, cell.covered) = (shown.mark, Some(shown.covered));
        cell.work = shown.work.map(|work| Box::new(Self::of_shown(*work)));
        if let Some(run) = &mut cell.failed {
            if pause.is_some() {
                let scope = Scope::of(Varied::Added(AddedFault::Pause));
                run.claim = Claim::of_size(scope, Failure::Damage, pause).shown_by(run.changes.clone());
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

    /// Ends a run with the holder's work, if a longer one would look stuck although the cell is not about that.
    pub(super) async fn end_with_work(&mut self, lab: &Lab, subject: &Subject, remedy: &[ValueChange]) {
        if let Some(judged) = self.judged
            && !self.mark().stops_work()
            && !judged.ends_idle
            && judged.end > SimTime::ZERO + subject.scenario.duration.0
        {
            let ending_at = |end_of_work| {
                let cell = Self { end_of_work, ..self.clone() };
                let changes = cell.finished(remedy, &subject.scenario).changes?;
                Self::run(&subject.document, &changes)?.scenario().ok()
            };
            let wait = wait_after_work(lab, &ending_at, judged.longest_idle).await;
            self.end_of_work = wait.filter(|wait| !wait.has_harm).map(|wait| wait.from);
        }
    }

    /// Adds the changes of the remedy, and lets the run last until it has its result.
    pub(super) fn finished(mut self, remedy: &[ValueChange], scenario: &Scenario) -> Self {
        let is_stuck = self.failure == Failure::Stuck || self.mark() == Mark::StuckLock;
        if let Some((changes, judged)) = self.changes.as_mut().zip(self.judged) {
            // The change that adds a second worker replaces all workers, so it must not follow the remedy.
            let place =
                changes.iter().position(|change| change.path == "worker").map_or(0, |rival| rival + 1);
            changes.splice(place..place, remedy.iter().cloned());
            let settled = judged.end.since(SimTime::ZERO).rounded_up_to(Span::from_millis(1));
            let end = self.end_of_work.unwrap_or(settled);
            changes.extend(lasting_until(scenario, end, is_stuck));
        }
        self.work = self.work.map(|work| Box::new(work.finished(remedy, scenario)));
        self
    }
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
