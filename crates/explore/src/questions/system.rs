//! The cells of a document that need no failure to repair. Each row of the table of remedies has them, and they are all of the
//! search for other faults.

use std::sync::{Arc, OnceLock};

use document::model::{At, Fault, FaultKind, Scenario};
use document::product::{Evidence, FaultOn};
use document::{Document, FaultKey, LockKey, Path, ValueChange};
use scenario::Data;

use crate::kit::cell::FixCell;
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::outcome::Failure;
use crate::kit::sweep::{Budget, Hit, Query, Record, Sizes, Survey};
use crate::kit::trial::change;
use crate::kit::violation::Sought;
use crate::questions::locks::{LockFault, OwnLock};

/// A column of a [`FixTable`](crate::FixTable).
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

impl FixColumn {
    /// Returns the evidence for a cell of this column. The first two columns need the scenario of the run to repair.
    pub(crate) fn evidence(self, scenario: &Scenario) -> Evidence {
        match self {
            Self::Fault(fault) => fault.evidence(scenario),
            Self::OwnRetry => Evidence::default(),
            Self::Drift => Evidence::of_cell(scenario, &[FaultOn(FaultKind::ClockDrift, None)]),
            Self::ThisRun | Self::OwnFault | Self::OtherStarts => Evidence::of(scenario),
        }
    }
}

/// Returns the columns that every row has.
pub(crate) fn common_columns(scenario: &Scenario) -> Vec<FixColumn> {
    let mut all: Vec<FixColumn> = LockFault::COLUMNS.iter().copied().map(FixColumn::Fault).collect();
    if scenario.worker.iter().any(|worker| !worker.jobs().is_empty() && worker.repeats_writes()) {
        all.push(FixColumn::OwnRetry);
    }
    all
}

/// Returns the columns of a scenario whose own run has no failure.
pub(crate) fn columns(scenario: &Scenario) -> Vec<FixColumn> {
    let mut all = common_columns(scenario);
    all.push(FixColumn::Drift);
    if scenario.fault.iter().any(is_movable) {
        all.push(FixColumn::OtherStarts);
    }
    all
}

/// Returns the change with which the run of a cell has got a standby.
pub(crate) fn standby_among(changes: &[ValueChange]) -> Option<&ValueChange> {
    changes.iter().find(|change| change.target().is(LockKey::NODES))
}

pub(crate) fn is_movable(fault: &Fault) -> bool {
    fault.enabled() && matches!(fault.at(), At::Instant(_))
}

/// A document, and the runs that its cells share.
#[derive(Debug)]
pub(crate) struct System {
    pub(crate) document: Document,
    /// The first cell that needs it computes it.
    lock: OnceLock<Option<OwnLock>>,
    /// The pauses of the workers, if they were swept before their column.
    pauses: OnceLock<Arc<Record>>,
}

impl System {
    pub(crate) const fn new(document: Document) -> Self {
        Self { document, lock: OnceLock::new(), pauses: OnceLock::new() }
    }

    pub(crate) fn lock(&self) -> Option<&OwnLock> {
        self.lock.get_or_init(|| OwnLock::of(&self.document)).as_ref()
    }

    /// Returns true if a cell has added a second worker.
    pub(crate) fn has_added_rival(&self) -> bool {
        self.lock.get().and_then(Option::as_ref).is_some_and(OwnLock::has_added_rival)
    }

    /// Returns the changes that give the run without a fault, if a cell has added its fault to a run that is unsafe already.
    pub(crate) fn unsafe_without_fault(&self, cell: &FixCell) -> Option<Vec<ValueChange>> {
        cell.added.as_ref().and_then(|_| self.lock()?.unsafe_without_fault())
    }

    /// Returns true if a pause of a worker does damage, or can leave the job undone. The column for pauses continues from these runs.
    pub(crate) async fn fails_with_paused_worker(&self, lab: &Lab) -> bool {
        let Some(lock) = self.lock() else { return false };
        let record = lock.under_pauses_of_workers(lab).await;
        let record = self.pauses.get_or_init(|| record);
        let is_undone = |hit: &Hit| Failure::NoProgress.occurs_in(&hit.judged);
        record.found.is_some() || record.least_available.as_ref().is_some_and(is_undone)
    }

    /// Searches a cell. Returns `None` if no run was made.
    pub(crate) async fn cell(&self, lab: &Lab, column: FixColumn) -> Option<FixCell> {
        match column {
            FixColumn::Fault(fault) => self.lock()?.under(lab, fault, self.pauses.get()).await,
            FixColumn::OwnRetry => self.lock()?.under_own_retry(lab).await,
            FixColumn::Drift => self.lock()?.under_drift(lab).await,
            FixColumn::OtherStarts => other_starts(lab, &self.document).await,
            FixColumn::ThisRun | FixColumn::OwnFault => None,
        }
    }
}

/// Returns the query for a fault of the document with its own size, at all starts.
pub(crate) fn at_other_starts(survey: &Survey, sought: Sought, budget: Budget) -> Query {
    let as_written = survey.entries.iter().take(1).map(|entry| entry.clone().with_own_length()).collect();
    Query { sizes: Sizes::Longest, ..Query::new(as_written, sought, budget) }
}

/// Moves each fault of a document while the others stay, until a run has damage.
async fn other_starts(lab: &Lab, document: &Document) -> Option<FixCell> {
    let faults = document.scenario().map(|scenario| scenario.fault).unwrap_or_default();
    let (mut worst, mut covered, mut is_known): (Option<FixCell>, Vec<Covered>, bool) =
        (None, Vec::new(), true);
    for fault in faults.iter().filter(|fault| is_movable(fault)) {
        let Some(survey) = lab.survey(|| Survey::of_own_fault(document, fault)).await else {
            is_known = false;
            continue;
        };
        let record = lab.sweep(&survey, at_other_starts(&survey, Sought::Damage, Budget::LIMIT)).await;
        covered.push(Record::covered_by(&[&record], &survey.scenario));
        is_known &= record.has_found_none();
        // The scenario's own fault is to blame also if it only makes a holder repeat its write.
        let Some(hit) = record.found.as_ref().or(record.repeat.as_ref()).or(record.worst.as_ref()) else {
            continue;
        };
        let (is_at_risk, data) = (hit.is_at_risk(&survey.scenario), hit.judged.assessment.data);
        let start = change(&Path::fault(fault.id(), FaultKey::AT), hit.at);
        let changes = [survey.lengthening.clone(), vec![start]].concat();
        let cell =
            FixCell::of_hit(hit, Mark::NoneFound, Deviation::Start(Box::new(fault.clone()), hit.at), changes);
        let cell = cell.with_data(Mark::of_data(hit.harm, is_at_risk, data), data, is_at_risk);
        if cell.fails() {
            return Some(FixCell { covered: Covered::together(&covered), ..cell });
        }
        if worst.as_ref().is_none_or(|known| known.least_mark < cell.least_mark) {
            worst = Some(cell);
        }
    }
    let worst = FixCell { covered: Covered::together(&covered), ..worst? };
    let is_at_risk = worst.is_at_risk();
    Some(if is_known { worst } else { worst.with_data(Mark::Unknown, Data::Open, is_at_risk) })
}
