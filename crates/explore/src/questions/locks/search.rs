//! Searches one cell of the table of locks: the [effect on the data](super::column), and the longest time without work.

use std::sync::Arc;

use kernel::{SimTime, Span};
use serde_json::Value;

use super::cell::{document_of, usual_size};
use super::column::{Column, own_retries, shorten, survey};
use super::found::{Badness, Found, Sample, rounded_up};
use super::{Cell, LockFault, LockRow};
use crate::kit::catalogue::{Entry, Role};
use crate::kit::cover::Steps;
use crate::kit::lab::{Lab, Shared, Task};
use crate::kit::own_retry::OwnRetry;
use crate::kit::search::{Search, Work};
use crate::kit::sweep::{Budget, Hit, Query, Record, SHORTEST, Sizes, Survey};
use crate::kit::timed_fault::steps;
use crate::kit::violation::{Harm, Sought};
use crate::kit::wait_after_work::{WaitAfterWork, wait_after_work};

/// Search for a [`Cell`], which can be interrupted after any run.
#[derive(Debug)]
pub struct CellSearch {
    row: Arc<LockRow>,
    fault: LockFault,
    task: Task,
    found: Shared<Option<Found>>,
}

impl CellSearch {
    pub(super) fn new(row: &LockRow, fault: LockFault) -> Self {
        let row = Arc::new(row.clone());
        let found = Shared::default();
        let (searched, result) = (Arc::clone(&row), found.clone());
        let mut task = Task::new(Work::ANY, |lab| async move {
            result.set(if fault == LockFault::Failover {
                let [one, all] = LockFault::OF_SERVERS;
                let (one, all) = (search(&lab, &searched, one).await, search(&lab, &searched, all).await);
                one.zip(all).map(|(one, all)| one.join(all))
            } else {
                search(&lab, &searched, fault).await
            });
        });
        if row.problem.is_some() {
            task.cancel();
        }
        Self { row, fault, task, found }
    }

    /// Quadruples the budget this number of times, for a cell that is [unknown](crate::Mark::Unknown) with the usual one.
    #[must_use]
    pub fn extended(self, times: u32) -> Self {
        self.task.lab.account.lock().limits.extensions = times;
        self
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the cell. `None` until the search is over, and if the lock has a [problem](LockRow::problem) or is
    /// not granted even without a fault.
    pub fn result(&self) -> Option<Cell> {
        Cell::new(&self.row, self.fault, self.found.get()?)
    }

    /// Returns the result of a search that is over as JSON, for [`CellSearch::restore`].
    pub fn save(&self) -> Value {
        self.found.lock().as_ref().map_or(Value::Null, Found::save)
    }

    /// Ends the search with the result that a search of the same cell has saved. Returns `None` if that is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        self.found.set(if state.is_null() { None } else { Some(Found::restore(state)?) });
        self.task.cancel();
        Some(())
    }
}

async fn search(lab: &Lab, row: &LockRow, fault: LockFault) -> Option<Found> {
    let found = search_as_stated(lab, row, fault).await?;
    let with_standby = if fault == LockFault::ServerFailure { row.with_standby() } else { None };
    let Some(row) = with_standby else { return Some(found) };
    Some(found.join(search_as_stated(lab, &row, fault).await?))
}

async fn search_as_stated(lab: &Lab, row: &LockRow, fault: LockFault) -> Option<Found> {
    let survey = lab.survey(|| survey(row)).await?;
    let starts = claimed_starts(&survey, fault);
    let idle = idle_times(lab, row, &survey, fault).await;
    let (Some(idlest), Some(least_available)) = (&idle.idlest, &idle.least_available) else {
        return None;
    };
    let column = Column::search(lab, (row, &survey), fault, Sought::WorstHarm, None).await;
    let badness = |hit: &Hit| hit.badness(&survey.scenario);
    // Of equally harmless runs, the one that costs the most availability shows most.
    let mut worst = match &column.worst {
        Some(worst) if badness(worst) > badness(least_available) || least_available.only_repeats_write() => {
            worst.clone()
        }
        Some(_) | None => least_available.clone(),
    };
    let mut is_other_fault = false;
    let is_common = |entry: &Entry| entry.fault.resized(SHORTEST) == worst.fault.resized(SHORTEST);
    if badness(&worst) > badness(least_available) && !fault.common(&survey).iter().any(is_common) {
        // The rows are easier to compare if the column's own fault does the same.
        let common = lab
            .sweep(&survey, Query::new(fault.common(&survey), Sought::WorstHarm, Budget::FIRST_ROUND))
            .await;
        match common.worst.as_ref().filter(|common| badness(common) >= badness(&worst)) {
            Some(common) => worst = common.clone(),
            None => is_other_fault = true,
        }
    }
    let has_goal = row.has_takeover_goal(fault);
    // The table gives the workers of a preset no retries, so any lost write would stop them, whatever the lock.
    if row.is_own()
        && let Some(stopped) = &column.stopped
        && badness(stopped) >= badness(&worst)
        && stopped.work(has_goal) > least_available.work(has_goal)
    {
        (worst, is_other_fault) = (stopped.clone(), true);
    }
    let mut repeat = column.repeat.clone();
    if let Some(document) = row.with_retries.as_ref().filter(|_| fault == LockFault::Pause)
        && let Some(retrying) =
            lab.survey(|| super::column::survey(&LockRow { document: document.clone(), ..row.clone() })).await
    {
        repeat = own_retries(lab, &retrying).await.found.clone();
        if let Some(hit) = &mut repeat {
            shorten(lab, &retrying, hit).await;
        }
    }
    let sample = |hit: &Hit| Sample {
        fault: hit.fault.clone(),
        role: hit.role,
        at: hit.at,
        is_other_fault: false,
        has_standby: row.standby.is_some(),
        end: steps(hit.judged.end.since(SimTime::ZERO)),
        badness: Badness::of(hit, &survey.scenario),
    };
    let mut found = Found {
        worst: Sample { is_other_fault, ..sample(&worst) },
        idlest: sample(idlest),
        availability: least_available
            .judged
            .assessment
            .availability
            .max(worst.judged.assessment.availability),
        needs_no_fault: survey.judged.assessment.is_unsafe,
        gets_work_done: survey.gets_work_done,
        starts,
        runs: idle.runs() + column.covered.runs,
        own_retry: repeat.as_ref().map(OwnRetry::of),
        covered: column.covered.clone(),
    };
    if worst.harm < Harm::Unjudged {
        found.worst.badness.data = column.data(&survey);
    }
    if row.is_own() {
        end_with_work(lab, row, &mut found).await;
    }
    Some(found)
}

/// Sweeps the column's own faults for their effect on the work.
pub(super) async fn idle_times(
    lab: &Lab,
    row: &LockRow,
    survey: &Arc<Survey>,
    fault: LockFault,
) -> Arc<Record> {
    lab.sweep(
        survey,
        Query {
            sizes: Sizes::Longest,
            ..Query::new(idle_faults(row, survey, fault), Sought::LongestIdle, Budget::LIMIT)
        },
    )
    .await
}

/// Returns the faults for which a cell has the idle time: the column's own, with their usual size, during the first hold. Workers
/// that get the lock meanwhile are holders too. A server can also fail while it passes the lock on.
fn idle_faults(row: &LockRow, survey: &Survey, fault: LockFault) -> Vec<Entry> {
    let mut all = Vec::new();
    for common in fault.common(survey) {
        let (Some((first, further)), Some(_)) = (survey.first_holds.split_first(), common.target) else {
            all.push(common);
            continue;
        };
        let until =
            if LockFault::OF_SERVERS.contains(&fault) { survey.scenario.duration.0 } else { first.until };
        let mut during = |mut entry: Entry, from: Span, until: Span| {
            entry.starts = Some((from, until));
            all.push(entry);
        };
        during(common.clone(), first.from, until);
        if common.role != Role::Holder || !row.is_own() {
            continue;
        }
        for hold in further {
            let is_same = |entry: &Entry| {
                entry.target == Some(hold.worker)
                    && (entry.fault.form, entry.fault.length) == (common.fault.form, common.fault.length)
            };
            survey.chosen(&is_same).into_iter().for_each(|entry| during(entry, hold.from, hold.until));
        }
    }
    all.into_iter().map(|entry| entry.at_most(usual_size(row, fault))).collect()
}

/// A claim does not name its holder, so its starts end where there can be two.
pub(super) fn claimed_starts(survey: &Survey, fault: LockFault) -> Steps {
    let duration = survey.scenario.duration.0;
    let Some((first, further)) = survey.first_holds.split_first() else { return (0, steps(duration)) };
    let from = steps(first.from) + 1;
    let next = further.iter().map(|hold| hold.from).find(|next| steps(*next) > from);
    let until = if LockFault::OF_SERVERS.contains(&fault) { duration } else { next.unwrap_or(first.until) };
    (from, steps(until).saturating_sub(1).max(from))
}

async fn wait_in(lab: &Lab, row: &LockRow, sample: &Sample) -> Option<WaitAfterWork> {
    let ending_at = |end: Option<Span>| {
        let sample = Sample { end: end.map_or(sample.end, steps), ..sample.clone() };
        document_of(row, &sample)?.scenario().ok()
    };
    wait_after_work(lab, &ending_at, sample.badness.idle.length).await
}

/// Ends the runs of a cell with the holder's work, if longer ones would look stuck. The worst run must still show its harm.
async fn end_with_work(lab: &Lab, row: &LockRow, found: &mut Found) {
    match wait_in(lab, row, &found.worst).await {
        Some(wait) if wait.has_harm => found.worst.badness.idle.length = rounded_up(wait.length),
        Some(wait) => found.worst.end = steps(wait.from),
        None => {}
    }
    if let Some(wait) = wait_in(lab, row, &found.idlest).await {
        found.idlest.end = steps(wait.from);
    }
}
