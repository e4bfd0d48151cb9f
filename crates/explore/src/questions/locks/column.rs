//! The effect of one column's faults on the data of one row. The tables of locks and of remedies both show this answer.

use std::sync::Arc;

use document::model::FaultKind;
use kernel::Span;
use scenario::{Data, Trial};

use super::{LockFault, LockRow};
use crate::kit::catalogue::{Entry, Lengths, Role};
use crate::kit::covered::Covered;
use crate::kit::lab::Lab;
use crate::kit::new_fault::Form;
use crate::kit::search::Work;
use crate::kit::sweep::{Budget, Hit, Query, Record, Survey};
use crate::kit::violation::{Harm, Sought, has_repeat};

/// Returns the survey of a row; `None` if its lock is not granted even without a fault.
pub(super) fn survey(row: &LockRow) -> Option<(Survey, Work)> {
    // The scenario of a preset is only as long as the table has made it.
    let of_row = |own: Lengths| {
        let mut lengths = own;
        lengths.long = row.fault;
        lengths.longest = if row.is_own() || own.has_stated { own.longest.max(row.fault) } else { row.fault };
        lengths
    };
    Survey::with_lengths(&row.document, &of_row).filter(|(survey, _)| survey.is_granted)
}

fn pauses_worker(entry: &Entry) -> bool {
    entry.role.is_worker() && entry.fault.form.kind() == FaultKind::Pause
}

/// Sweeps the first part of the column for pauses. It decides whether a check at a store makes an incident harmless.
pub(super) async fn pauses_of_workers(
    lab: &Lab,
    row: &LockRow,
    survey: &Arc<Survey>,
    sought: Sought,
) -> Arc<Record> {
    let faults = LockFault::Pause.faults(survey, row.is_own()).into_iter().filter(pauses_worker).collect();
    lab.sweep(survey, Query::new(faults, sought, Budget::FIRST_ROUND)).await
}

/// Keeps a store's answer from a worker until it sends its write again, until that does damage.
pub(super) async fn own_retries(lab: &Lab, survey: &Arc<Survey>) -> Arc<Record> {
    let delays_answer = |entry: &Entry| {
        matches!(
            (entry.role, entry.fault.form),
            (Role::Store, Form::Pause | Form::Partition(_) | Form::Crash)
                | (_, Form::LateMessage("stores", _))
        )
    };
    let mut faults = survey.chosen(&delays_answer);
    // A slow store is the usual cause.
    kernel::order::by_key(&mut faults, |entry| entry.role != Role::Store);
    lab.sweep(survey, Query::new(faults, Sought::OwnRetry, Budget::FIRST_ROUND)).await
}

/// The records of a column's sweeps.
pub(super) struct Column {
    /// The worst run, without those whose only damage is a repeated write.
    pub(super) worst: Option<Hit>,
    pub(super) repeat: Option<Hit>,
    /// The run that costs the most availability.
    pub(super) least_available: Option<Hit>,
    /// See [`Record::stopped`].
    pub(super) stopped: Option<Hit>,
    pub(super) covered: Covered,
    has_found_none: bool,
}

impl Column {
    /// Sweeps the faults of a column until a run is a sought one. `pauses` is the result of [`pauses_of_workers`], if known.
    pub(super) async fn search(
        lab: &Lab,
        (row, survey): (&LockRow, &Arc<Survey>),
        fault: LockFault,
        sought: Sought,
        pauses: Option<&Arc<Record>>,
    ) -> Self {
        let mut records = Vec::new();
        if fault == LockFault::Pause {
            records.push(match pauses {
                Some(pauses) => Arc::clone(pauses),
                None => pauses_of_workers(lab, row, survey, sought).await,
            });
        }
        if records.iter().all(|record| record.found.is_none()) {
            let mut others = fault.faults(survey, row.is_own());
            others.retain(|entry| !pauses_worker(entry));
            records.push(lab.sweep(survey, Query::new(others, sought, Budget::FIRST_ROUND)).await);
        }
        Self::of(lab, survey, &records).await
    }

    pub(super) async fn of(lab: &Lab, survey: &Survey, records: &[Arc<Record>]) -> Self {
        let records: Vec<&Record> = records.iter().map(|record| &**record).collect();
        let least_available = records.iter().filter_map(|record| record.least_available.as_ref());
        let stopped = records.iter().rev().filter_map(|record| record.stopped.as_ref());
        let candidates = records.iter().rev().filter_map(|record| record.worst.as_ref());
        let mut worst = candidates.max_by_key(|hit| hit.rank(&survey.scenario)).cloned();
        if let Some(worst) = &mut worst {
            shorten(lab, survey, worst).await;
        }
        Self {
            worst,
            repeat: records.iter().find_map(|record| record.repeat.clone()),
            least_available: least_available.max_by_key(|hit| hit.unavailability()).cloned(),
            stopped: stopped.max_by_key(|hit| hit.work(false)).cloned(),
            covered: Record::covered_by(&records, &survey.scenario),
            has_found_none: records.iter().all(|record| record.has_found_none()),
        }
    }

    /// Returns the result for the data. Without damage, it is open unless its sweeps have found none.
    pub(super) fn data(&self, survey: &Survey) -> Data {
        match &self.worst {
            Some(worst) if worst.harm >= Harm::Unjudged => worst.judged.assessment.data,
            _ if !self.has_found_none => Data::Open,
            _ if survey.scenario.store.is_empty() => Data::NotModelled,
            _ => Data::Intact,
        }
    }
}

/// Gives a run the usual length of a fault, if that shows the same. The longest one outlasts the whole scenario.
pub(super) async fn shorten(lab: &Lab, survey: &Survey, hit: &mut Hit) {
    let usual: Span = survey.lengths.long;
    if !hit.fault.has_ends() || hit.fault.size() <= Some(usual) {
        return;
    }
    let shorter = lab
        .ask(|| {
            let fault = hit.fault.resized(usual);
            let scenario = fault.alone_in(&survey.calm, hit.at)?.0.scenario().ok()?;
            let (judged, facts) = Trial::new(&scenario).settle_with_facts();
            let harm = Harm::of(&judged, &scenario.lock);
            Some((
                Hit { fault, judged, harm, has_repeat: has_repeat(&facts), ..hit.clone() },
                Work::of_run(judged.steps),
            ))
        })
        .await;
    let shows = |hit: &Hit| {
        let assessment = hit.judged.assessment;
        (hit.badness(&survey.scenario), assessment.is_unsafe, assessment.unsettled.is_some())
    };
    if let Some(shorter) = shorter.filter(|shorter| shows(shorter) == shows(hit)) {
        *hit = shorter;
    }
}
