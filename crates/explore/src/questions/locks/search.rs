//! Searches one cell of the table of locks: the [effect on the data](super::column), and the longest time without work.

use std::sync::Arc;

use kernel::SimTime;
use scenario::Availability;
use serde_json::Value;

use super::cell::{document_of, usual_size};
use super::column::{Column, survey};
use super::found::{Badness, Found, Sample};
use super::{Cell, LockFault, LockRow};
use crate::kit::cover::Steps;
use crate::kit::labels::faults;
use crate::kit::runner::{Runner, Step, Task, Work};
use crate::kit::search::Search;
use crate::kit::shown_run::end_of_work;
use crate::kit::sweep::{Budget, Hit, Query, Sizes, Survey};
use crate::kit::timed_fault::steps;
use crate::kit::violation::{Harm, Sought};

/// Search for a [`Cell`], which can be interrupted after any run.
#[derive(Clone, Debug)]
pub struct CellSearch {
    row: Arc<LockRow>,
    fault: LockFault,
    task: Task<Option<Found>>,
}

impl CellSearch {
    pub(super) fn new(row: &LockRow, fault: LockFault) -> Self {
        let row = Arc::new(row.clone());
        let searched = Arc::clone(&row);
        let body = move |runner: &mut Runner, found: &mut Option<Found>| {
            *found = if fault == LockFault::Failover {
                let [one, all] = LockFault::OF_SERVERS;
                let (one, all) = (search(runner, &searched, one)?, search(runner, &searched, all)?);
                one.zip(all).map(|(one, all)| one.join(all))
            } else {
                search(runner, &searched, fault)?
            };
            Ok(())
        };
        let mut task = Task::new(Work::steps(u64::MAX), None, Arc::new(body));
        task.is_over = row.problem.is_some();
        Self { row, fault, task }
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the cell. `None` until the search is over, and if the lock has a [problem](LockRow::problem) or is
    /// not granted even without a fault.
    pub fn result(&self) -> Option<Cell> {
        Cell::new(&self.row, self.fault, self.task.found.clone()?)
    }

    /// Returns the result of a search that is over as JSON, for [`CellSearch::restore`].
    pub fn save(&self) -> Value {
        self.task.found.as_ref().map_or(Value::Null, Found::save)
    }

    /// Ends the search with the result that a search of the same cell has saved. Returns `None` if that is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        self.task.found = if state.is_null() { None } else { Some(Found::restore(state)?) };
        self.task.is_over = true;
        Some(())
    }
}

fn search(runner: &mut Runner, row: &LockRow, fault: LockFault) -> Step<Option<Found>> {
    let Some(survey) = runner.survey(&|| survey(row))? else { return Ok(None) };
    let starts = claimed_starts(&survey, fault);
    let idle = runner.sweep(&survey, &|| {
        let faults = fault.common(&survey).into_iter().map(|entry| entry.at_most(usual_size(row, fault)));
        let query = Query::new(faults.collect(), Sought::LongestIdle, Budget::LIMIT);
        Query { sizes: Sizes::Longest, starts: Some(starts), ..query }
    })?;
    let Some(idlest) = &idle.idlest else { return Ok(None) };
    let column = Column::search(runner, row, &survey, fault, Sought::WorstHarm)?;
    let badness = |hit: &Hit| (hit.harm, hit.is_at_risk(&survey.scenario));
    // Of equally harmless runs, the one with the idle time shows most.
    let worst = match &column.worst {
        Some(worst) if badness(worst) > badness(idlest) || idlest.only_repeats_write() => worst,
        Some(_) | None => idlest,
    };
    let sample = |hit: &Hit| Sample {
        fault: hit.fault.clone(),
        role: hit.role,
        at: hit.at,
        repeats_writes: true,
        is_other_fault: false,
        end: steps(hit.judged.end.since(SimTime::ZERO)),
        badness: Badness::of(hit, &survey.scenario),
    };
    let mut found = Found {
        worst: Sample {
            is_other_fault: column.is_other_fault && badness(worst) > badness(idlest),
            ..sample(worst)
        },
        idlest: sample(idlest),
        availability: idle.availability.unwrap_or(Availability::Ok),
        needs_no_fault: survey.judged.assessment.is_unsafe,
        starts,
        runs: idle.runs() + column.covered.runs,
        repeated_write: column.repeat.as_ref().map(|hit| faults::repeated_write(&hit.fault)),
        covered: Some(column.covered.clone()),
    };
    if worst.harm < Harm::Unjudged {
        found.worst.badness.data = column.data(&survey);
    }
    if row.is_own() {
        end_with_work(runner, row, &mut found.worst)?;
        end_with_work(runner, row, &mut found.idlest)?;
    }
    Ok(Some(found))
}

/// A claim does not name its holder, so it is about the first one. A server can also fail while it passes the lock on.
pub(super) fn claimed_starts(survey: &Survey, fault: LockFault) -> Steps {
    let (first, last) = survey.first_hold;
    if LockFault::OF_SERVERS.contains(&fault) {
        (first, steps(survey.scenario.duration.0).max(last))
    } else {
        (first, last)
    }
}

/// Ends the document of a harmless run with the holder's work, if a longer one would look stuck.
fn end_with_work(runner: &mut Runner, row: &LockRow, sample: &mut Sample) -> Step<()> {
    if sample.badness.harm == Harm::None {
        let shown = || document_of(row, sample)?.scenario().ok();
        if let Some(end) = end_of_work(runner, &shown, sample.badness.idle.length)? {
            sample.end = steps(end);
        }
    }
    Ok(())
}
