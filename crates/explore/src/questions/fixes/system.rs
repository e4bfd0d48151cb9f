//! The cells that need no failure to repair. They are the first row of the table, and all of the search for other faults.

use std::sync::Arc;

use document::model::{At, Fault, Scenario};
use document::{Document, FaultKey, Path};
use scenario::Data;

use super::FixColumn;
use crate::kit::covered::Covered;
use crate::kit::deviation::Deviation;
use crate::kit::lab::Lab;
use crate::kit::mark::Mark;
use crate::kit::sweep::{Budget, Query, Record, Sizes, Survey};
use crate::kit::trial::change;
use crate::kit::violation::Sought;
use crate::questions::locks::{LockFault, OwnLock, Shown};

/// Returns the columns that every row has.
pub(super) fn common_columns(scenario: &Scenario) -> Vec<FixColumn> {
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

pub(crate) fn is_movable(fault: &Fault) -> bool {
    fault.enabled() && matches!(fault.at(), At::Instant(_))
}

/// Searches a cell. `lock` is that of the document, and `pauses` are those of its workers, if known. Returns `None` if no
/// run was made.
pub(crate) async fn search(
    lab: &Lab,
    document: &Document,
    lock: Option<&OwnLock>,
    column: FixColumn,
    pauses: Option<&Arc<Record>>,
) -> Option<Shown> {
    match (column, lock) {
        (FixColumn::OtherStarts, _) => other_starts(lab, document).await,
        (FixColumn::Fault(fault), Some(lock)) => lock.under(lab, fault, pauses).await,
        (FixColumn::OwnRetry, Some(lock)) => lock.under_own_retry(lab).await,
        (FixColumn::Drift, Some(lock)) => lock.under_drift(lab).await,
        (FixColumn::ThisRun | FixColumn::OwnFault, _) | (_, None) => None,
    }
}

/// Returns the query for a fault of the document with its own size, at all starts.
pub(crate) fn at_other_starts(survey: &Survey, sought: Sought, budget: Budget) -> Query {
    let as_written = survey.entries.iter().take(1).map(|entry| entry.clone().with_own_length()).collect();
    Query { sizes: Sizes::Longest, ..Query::new(as_written, sought, budget) }
}

/// Moves each fault of a document while the others stay, until a run has damage.
async fn other_starts(lab: &Lab, document: &Document) -> Option<Shown> {
    let faults = document.scenario().map(|scenario| scenario.fault).unwrap_or_default();
    let (mut worst, mut covered, mut is_known): (Option<Shown>, Vec<Covered>, bool) =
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
        let (is_at_risk, assessment) = (hit.is_at_risk(&survey.scenario), hit.judged.assessment);
        let mark = if assessment.is_unsafe {
            Mark::Damage
        } else {
            Mark::of_data(hit.harm, is_at_risk, assessment.data)
        };
        if worst.as_ref().is_none_or(|known| known.mark < mark) {
            let start = change(&Path::fault(fault.id(), FaultKey::AT), hit.at);
            worst = Some(Shown {
                mark,
                judged: hit.judged,
                data: assessment.data,
                is_at_risk,
                is_own_retry: false,
                deviation: Deviation::Start(Box::new(fault.clone()), hit.at),
                changes: [survey.lengthening.clone(), vec![start]].concat(),
                added: None,
                without_fault: None,
                has_added_rival: false,
                is_never_done: false,
                is_unusual: false,
                work: None,
                claims: Vec::new(),
                covered: Covered::default(),
            });
        }
        if mark == Mark::Damage {
            break;
        }
    }
    let mut worst = worst?;
    worst.covered = Covered::together(&covered).unwrap_or_default();
    if !is_known && worst.mark != Mark::Damage {
        (worst.mark, worst.data) = (Mark::Unknown, Data::Open);
    }
    Some(worst)
}
