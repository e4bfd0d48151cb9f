//! The effect of each fault on a document with its own lock. These are the cells of the table of remedies.

use std::sync::Arc;

use document::model::{FaultKind, Store};
use document::{Document, ValueChange};
use kernel::Span;
use scenario::Data;

use super::cell::never_damaged;
use super::column::{Column, own_retries, pauses_of_workers, shorten, survey};
use super::search::{claimed_starts, idle_times};
use super::{LockFault, LockRow, LockTable};
use crate::kit::catalogue::Entry;
use crate::kit::cell::FixCell;
use crate::kit::claim::{AddedFault, Claim, Scope, Varied};
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::failed_run::Origin;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::new_fault::Form;
use crate::kit::outcome::Failure;
use crate::kit::sweep::{Budget, Hit, Query, Record, Survey};
use crate::kit::trial::changed;
use crate::kit::violation::{Harm, Sought};

/// A document with its row in the table of locks.
#[derive(Debug)]
pub(crate) struct OwnLock {
    document: Document,
    row: LockRow,
    survey: Arc<Survey>,
    /// The changes that add a second worker and a standby, if the row has them.
    added: Vec<ValueChange>,
    checks_lease: bool,
}

impl OwnLock {
    /// Takes a few simulations. Returns `None` if the document has no job, or if its lock is never granted.
    pub(crate) fn of(document: &Document) -> Option<Self> {
        let LockTable { setup, mut rows } = LockTable::new(document, &[LockTable::OWN], None).ok()?;
        let row = rows.pop()?;
        let survey = Arc::new(survey(&row)?.0);
        let mut rival = Vec::new();
        if row.has_added_rival {
            rival.push(ValueChange { path: "worker".to_owned(), value: row.document.get("worker")? });
        }
        Some(Self {
            document: changed(document, &rival)?,
            row,
            survey,
            added: rival,
            checks_lease: setup.checks_lease(),
        })
    }

    /// Returns the same with the standby that the document leaves open. Takes a few simulations.
    fn with_standby(&self) -> Option<Self> {
        let row = self.row.with_standby()?;
        Some(Self {
            document: changed(&self.document, row.standby.as_slice())?,
            survey: Arc::new(survey(&row)?.0),
            added: [&self.added, row.standby.as_slice()].concat(),
            row,
            checks_lease: self.checks_lease,
        })
    }

    pub(crate) const fn survey(&self) -> &Arc<Survey> {
        &self.survey
    }

    pub(crate) const fn has_added_rival(&self) -> bool {
        self.row.has_added_rival
    }

    /// Returns the changes that give the run without a fault, if that is unsafe already.
    pub(crate) fn unsafe_without_fault(&self) -> Option<Vec<ValueChange>> {
        let no_faults = ValueChange { path: "fault".to_owned(), value: "[]".to_owned() };
        let changes = [self.added.clone(), self.survey.lengthening.clone(), vec![no_faults]];
        self.survey.judged.assessment.is_unsafe.then(|| changes.concat())
    }

    /// Searches the pauses of the workers, with which the column for pauses begins.
    pub(crate) async fn under_pauses_of_workers(&self, lab: &Lab) -> Arc<Record> {
        pauses_of_workers(lab, &self.row, &self.survey, Sought::Damage).await
    }

    /// Searches a column of the table of locks until a run has damage. `pauses` are those of the workers, if known.
    pub(crate) async fn under(
        &self,
        lab: &Lab,
        fault: LockFault,
        pauses: Option<&Arc<Record>>,
    ) -> Option<FixCell> {
        let cell = self.as_stated_under(lab, fault, pauses).await?;
        if fault != LockFault::ServerFailure || cell.fails() || !self.survey.scenario.leaves_standby_open() {
            return Some(cell);
        }
        Some(cell.join(self.with_standby()?.as_stated_under(lab, fault, None).await?))
    }

    async fn as_stated_under(
        &self,
        lab: &Lab,
        fault: LockFault,
        pauses: Option<&Arc<Record>>,
    ) -> Option<FixCell> {
        let Self { row, survey, .. } = self;
        let column = Column::search(lab, (row, survey), fault, Sought::Damage, pauses).await;
        let mut cell = self.of_column(&column)?;
        if !cell.fails() {
            let claims = never_damaged(row, fault, claimed_starts(survey, fault), column.covered.runs);
            cell.claims = claims.into_iter().map(|claim| claim.about(&self.added)).collect();
        }
        if matches!(cell.least_mark, Mark::Damage | Mark::NotDone) {
            return Some(cell);
        }
        Some(match self.stopped_work(lab, fault, &column).await {
            Some(work) if work.least_mark > cell.least_mark => {
                FixCell { data: cell.data, claims: cell.claims, ..work }
            }
            work => FixCell { work: work.map(Box::new), ..cell },
        })
    }

    /// Returns the worst run in which a fault of a column stops the work. Of equal ones, that with the usual fault is preferred.
    async fn stopped_work(&self, lab: &Lab, fault: LockFault, column: &Column) -> Option<FixCell> {
        let has_goal = self.row.has_takeover_goal(fault);
        let stops_work = |hit: &Hit| hit.work(has_goal).stops_work();
        let mut usual = None;
        // The longest faults of the column can stop the work by their length alone.
        if column.least_available.iter().any(stops_work) {
            usual = idle_times(lab, &self.row, &self.survey, fault).await.least_available.clone();
        }
        let usual = usual.filter(|hit| stops_work(hit) && !hit.judged.assessment.is_unsafe);
        let worst = column.stopped.iter().chain(&usual).max_by_key(|hit| hit.work(has_goal));
        worst.map(|hit| FixCell {
            least_mark: hit.work(has_goal),
            is_unusual: usual.as_ref().is_none_or(|usual| usual.work(has_goal) < hit.work(has_goal)),
            ..self.cell(hit, column.covered.clone())
        })
    }

    /// Searches the drifts of all clocks until a run has damage.
    pub(crate) async fn under_drift(&self, lab: &Lab) -> Option<FixCell> {
        let survey = &self.survey;
        let drifts = survey.chosen(&|entry| matches!(entry.fault.form, Form::Drift(_)));
        let record = lab.sweep(survey, Query::new(drifts, Sought::Damage, Budget::FIRST_ROUND)).await;
        self.of_column(&Column::of(lab, survey, &[record]).await)
    }

    fn of_column(&self, column: &Column) -> Option<FixCell> {
        let (worst, survey) = (column.worst.as_ref()?, &self.survey);
        let is_unguarded =
            worst.harm == Harm::LostGrant && survey.scenario.store.iter().any(Store::checks_nothing);
        let (data, is_at_risk) = (column.data(survey), worst.is_at_risk(&survey.scenario) || is_unguarded);
        let mark = Mark::of_data(worst.harm, is_at_risk, data);
        Some(self.cell(worst, column.covered.clone()).with_data(mark, data, is_at_risk))
    }

    /// Keeps a store's answer from a worker until it sends its write again. Returns a run in which that does damage, or else
    /// the worst other one.
    pub(crate) async fn under_own_retry(&self, lab: &Lab) -> Option<FixCell> {
        let survey = &self.survey;
        let record = own_retries(lab, survey).await;
        let mut hit = record.found.clone().or_else(|| record.worst.clone())?;
        shorten(lab, survey, &mut hit).await;
        let mut cell = self.cell(&hit, Record::covered_by(&[&record], &survey.scenario));
        match &mut cell.failed {
            Some(run) if record.found.is_some() => run.origin = Origin::RepeatedWrite,
            None if !record.has_found_none() => cell = cell.with_data(Mark::Unknown, Data::Open, false),
            Some(_) | None => {}
        }
        Some(cell)
    }

    /// Returns true if no pause or partition of a worker does damage up to this length. Other kinds are not tried.
    pub(crate) async fn survives(&self, lab: &Lab, kind: FaultKind, length: Span) -> bool {
        let is_chosen = |entry: &Entry| {
            let form = entry.fault.form;
            entry.role.is_worker()
                && form.kind() == kind
                && matches!(form, Form::Pause | Form::PauseBeforeSend | Form::CUT_OFF)
        };
        let faults = self.survey.chosen(&is_chosen).into_iter().map(|entry| entry.at_most(length)).collect();
        let record = lab.sweep(&self.survey, Query::new(faults, Sought::Damage, Budget::LIMIT)).await;
        record.is_complete() && record.found.is_none()
    }

    /// Returns the cell of a run. Its mark has only its damage, and a job that is never done.
    fn cell(&self, hit: &Hit, covered: Covered) -> FixCell {
        let (Hit { fault, role, at, judged, .. }, survey) = (hit, &self.survey);
        let deviation =
            if fault.form == Form::PauseBeforeSend && self.checks_lease && judged.assessment.is_unsafe {
                Deviation::AddedAfterCheck(fault.clone(), *role)
            } else {
                Deviation::Added(fault.clone(), *role)
            };
        let mark = if survey.gets_work_done { Mark::NoneFound } else { Mark::NotDone };
        let changes = [self.added.clone(), survey.changes(&self.document, fault, *at)].concat();
        let mut cell = FixCell::of_hit(hit, mark, deviation, changes);
        let is_pause = role.is_worker() && matches!(fault.form, Form::Pause | Form::PauseBeforeSend);
        if let Some(run) = cell.failed.as_mut().filter(|_| is_pause && fault.length.is_some()) {
            let scope = Scope::of(Varied::Added(AddedFault::Pause));
            run.claim = Claim::of_size(scope, Failure::Damage, fault.length).shown_by(run.changes.clone());
        }
        FixCell {
            added: Some(hit.clone()),
            is_never_done: !survey.gets_work_done,
            covered: Some(covered),
            ..cell
        }
    }
}
