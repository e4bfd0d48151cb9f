//! Finds the work that is still under way when a run ends.

use document::model::{Worker, ends_with_repeat};
use kernel::ProcessId;

use super::Assessor;
use crate::facts::RowState;
use crate::verdict::{unfinished_jobs, waits_forever};
use crate::world::topology::Job;

/// Work at a store that a worker would go on with in a longer run.
#[derive(Clone, Copy)]
pub struct WorkLeft {
    pub store: ProcessId,
    /// Number of items written.
    pub done: u32,
    /// Number of items that the store has when the job is done; 0 if the program does not say.
    pub items: u32,
}

impl Assessor<'_> {
    /// Returns such work for each store that has some. The program of a leader, which ends with work that repeats, has
    /// no result to reach.
    pub fn work_left(&self) -> Vec<WorkLeft> {
        let mut all: Vec<WorkLeft> = Vec::new();
        for job in &self.activity.topology.jobs {
            if all.iter().all(|known| known.store != job.store) {
                all.extend(self.rest_of(job));
            }
        }
        if !all.is_empty() {
            for abandoned in unfinished_jobs(&self.activity) {
                all.retain(|work| work.store != abandoned.store);
            }
        }
        all
    }

    /// Returns true if the run ends while its work goes on, or in a wait that is no longer than a takeover may be.
    pub fn ends_during_work(&self) -> bool {
        let goal = self.scenario.takeover_goal();
        let is_stuck = self.idle.iter().any(|idle| idle.until == self.activity.end && idle.length() > goal);
        !is_stuck && !self.work_left().is_empty()
    }

    fn rest_of(&self, job: &Job) -> Option<WorkLeft> {
        let worker = self.worker(job.worker)?;
        let row = self.activity.facts.rows.iter().rfind(|row| row.store == job.store);
        let (done, is_finished) = row.map_or((0, false), |row| (row.done, row.state == RowState::Done));
        let is_left = match job.items {
            0 => !is_finished && self.is_on_way_to_write(job, worker),
            items => done < items || (job.finishes && !is_finished),
        };
        let goes_on = || !self.is_over(job.worker, worker) && !waits_forever(&self.activity, job.worker);
        (is_left && goes_on()).then_some(WorkLeft { store: job.store, done, items: job.items })
    }

    /// Returns true if a program without a number of items has writes left in a pass that is under way or still to come.
    fn is_on_way_to_write(&self, job: &Job, worker: &Worker) -> bool {
        let activity = &self.activity;
        let is_leader = worker.program.as_deref().is_some_and(ends_with_repeat);
        let is_between_runs = worker.every.is_some()
            && activity.holds.iter().all(|hold| hold.belief.worker != job.worker || hold.until.is_some());
        !is_leader && !is_between_runs && self.has_undecided_steps(job.worker, &[&worker.program])
    }
}
