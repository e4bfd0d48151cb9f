//! The effect of each fault on the data, for a document with its own lock. These are the cells of the table of remedies.

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, ValueChange};
use kernel::Span;
use scenario::{Data, Judged};

use super::search::{Column, Surveys, Wanted};
use super::{Cell, LockFault, LockRow, LockTable};
use crate::kit::added_fault::{HolderFault, without_repeats};
use crate::kit::catalogue::Role;
use crate::kit::claim::{Claim, Statement};
use crate::kit::labels::faults;
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::probe::Depth;
use crate::kit::runner::{Runner, Step, Work};
use crate::kit::survey::Hit;
use crate::kit::timed_fault::steps;
use crate::kit::trial::changed;

/// Steps of a run above which a cell gets only a few runs, and so cannot hold.
const RUN_STEPS_MAX: u64 = 50_000;
const FEW_RUNS: u64 = 2;

/// A document with its row in the table of locks.
#[derive(Debug)]
pub(crate) struct OwnLock {
    document: Document,
    row: LockRow,
    surveys: Surveys,
    /// Most work for a cell. If the runs are too long for a sample, a few still show the usual damage.
    budget: Work,
    /// The change that adds a second worker, if the row has one.
    rival: Vec<ValueChange>,
    checks_lease: bool,
}

/// The result of one kind of fault, and the run that shows it.
#[derive(Clone, Debug)]
pub(crate) struct Shown {
    pub(crate) judged: Judged,
    /// The worst result of all runs. It is open if one of the column's own faults has not settled, or if the budget has run out.
    pub(crate) data: Data,
    pub(crate) is_at_risk: bool,
    /// The fault as a clause, without its size.
    pub(crate) condition: String,
    /// Changes of the document that give the run.
    pub(crate) changes: Vec<ValueChange>,
    /// The length of the fault, if it is a pause of a worker.
    pub(crate) pause_of_worker: Option<Span>,
    /// Claims that no run has damage.
    pub(crate) claims: Vec<Claim>,
    /// A run with such a fault in which a holder applies its own write twice.
    pub(crate) repeat: Option<Arc<Self>>,
}

impl OwnLock {
    /// Takes two simulations. Returns `None` if the document has no job, or if its lock is never granted.
    pub(crate) fn of(document: &Document) -> Option<Self> {
        let LockTable { setup, mut rows } = LockTable::new(document, &[LockTable::OWN], None).ok()?;
        let row = rows.pop()?;
        let (surveys, _) = Surveys::of(&row)?;
        let budget = if surveys.settled_steps() > RUN_STEPS_MAX {
            Work::runs(FEW_RUNS)
        } else {
            Work::steps(u64::MAX)
        };
        let mut rival = Vec::new();
        if row.has_added_rival {
            rival.push(ValueChange { path: "worker".to_owned(), value: row.document.get("worker")? });
        }
        Some(Self {
            document: changed(document, &rival)?,
            row,
            surveys,
            budget,
            rival,
            checks_lease: setup.checks_lease(),
        })
    }

    pub(crate) const fn has_added_rival(&self) -> bool {
        self.row.has_added_rival
    }

    /// Searches a column of the table of locks until a run has damage.
    pub(crate) fn under(&self, runner: &mut Runner, fault: LockFault) -> Step<Option<Shown>> {
        let mut column = Column::new(&self.row, &self.surveys, fault, Wanted::FirstDamage);
        runner.within(self.budget, |runner| column.search(runner))?;
        let Some((found, judged)) = column.found.zip(column.worst_run) else { return Ok(None) };
        let worst = found.worst.clone();
        let mut changes = self.rival.clone();
        if !worst.repeats_writes {
            changes.extend(without_repeats(&self.surveys.scenario));
        }
        changes.extend(worst.fault.changes(&self.document, worst.at));
        let claims = Cell::new(&self.row, fault, found).map(|cell| cell.claims()).unwrap_or_default();
        let claims = claims.into_iter().filter(|claim| matches!(claim.statement, Statement::Never(_)));
        Ok(Some(Shown {
            data: worst.badness.data,
            is_at_risk: worst.badness.is_at_risk,
            claims: claims.map(|claim| claim.about(&self.rival)).collect(),
            repeat: column.repeat.map(|hit| Arc::new(self.of_hit(&hit))),
            ..self.shown(&worst.fault, worst.role, changes, judged)
        }))
    }

    /// Keeps a store's answer from the holder until it sends its write again. Returns a run in which it applies that write
    /// twice, or else the worst other one.
    pub(crate) fn under_own_retry(&self, runner: &mut Runner) -> Step<Option<Shown>> {
        /// Number of starts of each fault.
        const STARTS: usize = 4;
        let Some(survey) = self.surveys.as_it_is(&self.row) else { return Ok(None) };
        let entries = runner.ask(&|| Some((Arc::new(survey.late_answers()), Work::default())))?;
        let (mut worst, mut data) = (None::<Hit>, Data::Intact);
        for entry in entries.iter().flat_map(|entries| entries.iter()) {
            for at in entry.starts.all().take(STARTS) {
                let scenario = || entry.fault.alone_in(&survey.calm, at)?.0.scenario().ok();
                let Some(judged) = runner.settle(&scenario)? else { continue };
                let hit = Hit::of(entry, at, judged);
                if judged.assessment.is_unsafe && survey.is_repeated_write(runner, &hit)? {
                    let shown = self.of_hit(&hit);
                    return Ok(Some(Shown { repeat: Some(Arc::new(shown.clone())), ..shown }));
                }
                if judged.assessment.unsettled.is_some() {
                    data = Data::Open;
                }
                if worst
                    .as_ref()
                    .is_none_or(|worst| judged.assessment.is_unsafe && !worst.judged.assessment.is_unsafe)
                {
                    worst = Some(hit);
                }
            }
        }
        if runner.is_spent() {
            data = Data::Open;
        }
        Ok(worst.map(|hit| {
            let shown = self.of_hit(&hit);
            if hit.judged.assessment.is_unsafe {
                shown
            } else {
                Shown { data: data.max(shown.data), ..shown }
            }
        }))
    }

    /// Returns false if a pause or a partition of a worker with this length does damage. Other kinds are not tried.
    pub(crate) fn survives(&self, runner: &mut Runner, kind: FaultKind, length: Span) -> Step<bool> {
        let Some(survey) = self.surveys.as_it_is(&self.row) else { return Ok(true) };
        let mut faults = HolderFault::ALL.to_vec();
        faults.retain(|fault| fault.form().kind() == kind);
        for probe in survey.ask_probes(runner, &faults)?.iter() {
            if probe.run(runner, steps(length), Depth::QUICK)?.is_none_or(|probed| probed.failing.is_some()) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn of_hit(&self, Hit { fault, role, at, judged }: &Hit) -> Shown {
        let changes = [self.rival.clone(), fault.changes(&self.document, *at)].concat();
        self.shown(fault, *role, changes, *judged)
    }

    fn shown(&self, fault: &NewFault, role: Role, changes: Vec<ValueChange>, judged: Judged) -> Shown {
        let mut condition = faults::clause(fault, role);
        if fault.form == Form::PauseBeforeSend && self.checks_lease && judged.assessment.is_unsafe {
            condition += " between the check and the write";
        }
        let pauses_worker = role.is_worker() && matches!(fault.form, Form::Pause | Form::PauseBeforeSend);
        Shown {
            judged,
            data: judged.assessment.data,
            is_at_risk: false,
            condition,
            changes,
            pause_of_worker: if pauses_worker { fault.length } else { None },
            claims: Vec::new(),
            repeat: None,
        }
    }
}
