//! The effect of each fault on a document with its own lock. These are the cells of the table of remedies.

use std::sync::Arc;

use document::model::{FaultKind, Store};
use document::{Document, ValueChange};
use kernel::Span;
use scenario::{Data, Judged};

use super::cell::never_damaged;
use super::column::{Column, own_retries, pauses_of_workers, shorten, survey};
use super::search::{claimed_starts, idle_times};
use super::{LockFault, LockRow, LockTable};
use crate::kit::catalogue::Entry;
use crate::kit::claim::Claim;
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::new_fault::Form;
use crate::kit::sweep::{Budget, Hit, Query, Record, Survey};
use crate::kit::trial::changed;
use crate::kit::violation::{Harm, Sought};

/// A document with its row in the table of locks.
#[derive(Debug)]
pub(crate) struct OwnLock {
    document: Document,
    row: LockRow,
    survey: Arc<Survey>,
    /// The change that adds a second worker, if the row has one.
    rival: Vec<ValueChange>,
    checks_lease: bool,
}

/// The result of one kind of fault, and the run that shows it.
#[derive(Clone, Debug)]
pub(crate) struct Shown {
    pub(crate) mark: Mark,
    pub(crate) judged: Judged,
    /// The worst result of all runs. It is open if one of them has not settled, or if the budget has run out.
    pub(crate) data: Data,
    pub(crate) is_at_risk: bool,
    /// True if a worker applies its own write twice in the run, or replaces its newer one.
    pub(crate) is_own_retry: bool,
    pub(crate) deviation: Deviation,
    /// Changes of the document that give the run.
    pub(crate) changes: Vec<ValueChange>,
    /// The fault with its start, unless it is one of the document's own.
    pub(crate) added: Option<Hit>,
    /// The changes that give the run without a fault, if that is unsafe already.
    pub(crate) without_fault: Option<Vec<ValueChange>>,
    pub(crate) has_added_rival: bool,
    /// True if the job is not done even without a fault.
    pub(crate) is_never_done: bool,
    /// True if the work stops with another fault than the usual one of the column.
    pub(crate) is_unusual: bool,
    /// The run in which the work stops, if `mark` is about the data.
    pub(crate) work: Option<Box<Self>>,
    /// Claims that no run has damage.
    pub(crate) claims: Vec<Claim>,
    pub(crate) covered: Covered,
}

impl Shown {
    /// Returns the length of the fault, if it is a pause of a worker.
    pub(crate) fn pause_of_worker(&self) -> Option<Span> {
        let Hit { fault, role, .. } = self.added.as_ref()?;
        let is_pause = matches!(fault.form, Form::Pause | Form::PauseBeforeSend);
        if is_pause && role.is_worker() { fault.length } else { None }
    }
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
            rival,
            checks_lease: setup.checks_lease(),
        })
    }

    pub(crate) const fn survey(&self) -> &Arc<Survey> {
        &self.survey
    }

    pub(crate) const fn has_added_rival(&self) -> bool {
        self.row.has_added_rival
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
    ) -> Option<Shown> {
        let Self { row, survey, .. } = self;
        let column = Column::search(lab, (row, survey), fault, Sought::Damage, pauses).await;
        let mut shown = self.of_column(&column)?;
        let claims = never_damaged(row, fault, claimed_starts(survey, fault), column.covered.runs);
        shown.claims = claims.into_iter().map(|claim| claim.about(&self.rival)).collect();
        if matches!(shown.mark, Mark::Damage | Mark::NotDone) {
            return Some(shown);
        }
        Some(match self.stopped_work(lab, fault, &column).await {
            Some(work) if work.mark > shown.mark => Shown { data: shown.data, claims: shown.claims, ..work },
            work => Shown { work: work.map(Box::new), ..shown },
        })
    }

    /// Returns the worst run in which a fault of a column stops the work. Of equal ones, that with the usual fault is preferred.
    async fn stopped_work(&self, lab: &Lab, fault: LockFault, column: &Column) -> Option<Shown> {
        let has_goal = self.row.has_takeover_goal(fault);
        let stops_work = |hit: &Hit| hit.work(has_goal).stops_work();
        let mut usual = None;
        // The longest faults of the column can stop the work by their length alone.
        if column.least_available.iter().any(stops_work) {
            usual = idle_times(lab, &self.row, &self.survey, fault).await.least_available.clone();
        }
        let usual = usual.filter(|hit| stops_work(hit) && !hit.judged.assessment.is_unsafe);
        let worst = column.stopped.iter().chain(&usual).max_by_key(|hit| hit.work(has_goal));
        worst.map(|hit| Shown {
            mark: hit.work(has_goal),
            is_unusual: usual.as_ref().is_none_or(|usual| usual.work(has_goal) < hit.work(has_goal)),
            ..self.shown(hit, column.covered.clone())
        })
    }

    /// Searches the drifts of all clocks until a run has damage.
    pub(crate) async fn under_drift(&self, lab: &Lab) -> Option<Shown> {
        let survey = &self.survey;
        let drifts = survey.chosen(&|entry| matches!(entry.fault.form, Form::Drift(_)));
        let record = lab.sweep(survey, Query::new(drifts, Sought::Damage, Budget::FIRST_ROUND)).await;
        self.of_column(&Column::of(lab, survey, &[record]).await)
    }

    fn of_column(&self, column: &Column) -> Option<Shown> {
        let (worst, survey) = (column.worst.as_ref()?, &self.survey);
        let is_unguarded =
            worst.harm == Harm::LostGrant && survey.scenario.store.iter().any(Store::checks_nothing);
        let (data, is_at_risk) = (column.data(survey), worst.is_at_risk(&survey.scenario) || is_unguarded);
        let shown = self.shown(worst, column.covered.clone());
        Some(Shown {
            mark: shown.mark.max(Mark::of_data(worst.harm, is_at_risk, data)),
            data,
            is_at_risk,
            ..shown
        })
    }

    /// Keeps a store's answer from a worker until it sends its write again. Returns a run in which that does damage, or else
    /// the worst other one.
    pub(crate) async fn under_own_retry(&self, lab: &Lab) -> Option<Shown> {
        let survey = &self.survey;
        let record = own_retries(lab, survey).await;
        let mut hit = record.found.clone().or_else(|| record.worst.clone())?;
        shorten(lab, survey, &mut hit).await;
        let shown = self.shown(&hit, Record::covered_by(&[&record], &survey.scenario));
        Some(match &record.found {
            Some(_) => Shown { mark: Mark::Damage, is_own_retry: true, ..shown },
            None if record.has_found_none() || hit.judged.assessment.is_unsafe => shown,
            None => Shown { mark: Mark::Unknown, data: Data::Open, ..shown },
        })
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

    /// Returns a run whose mark has only its damage, and a job that is never done.
    fn shown(&self, hit: &Hit, covered: Covered) -> Shown {
        let (Hit { fault, role, at, judged, .. }, survey) = (hit, &self.survey);
        let deviation =
            if fault.form == Form::PauseBeforeSend && self.checks_lease && judged.assessment.is_unsafe {
                Deviation::AddedAfterCheck(fault.clone(), *role)
            } else {
                Deviation::Added(fault.clone(), *role)
            };
        let mark = if judged.assessment.is_unsafe {
            Mark::Damage
        } else if survey.gets_work_done {
            Mark::NoneFound
        } else {
            Mark::NotDone
        };
        let without_faults = || {
            let no_faults = ValueChange { path: "fault".to_owned(), value: "[]".to_owned() };
            [self.rival.clone(), survey.lengthening.clone(), vec![no_faults]].concat()
        };
        Shown {
            mark,
            judged: *judged,
            data: judged.assessment.data,
            is_at_risk: false,
            is_own_retry: false,
            deviation,
            changes: [self.rival.clone(), self.survey.changes(&self.document, fault, *at)].concat(),
            added: Some(hit.clone()),
            without_fault: survey.judged.assessment.is_unsafe.then(without_faults),
            has_added_rival: self.has_added_rival(),
            is_never_done: !survey.gets_work_done,
            is_unusual: false,
            work: None,
            claims: Vec::new(),
            covered,
        }
    }
}
