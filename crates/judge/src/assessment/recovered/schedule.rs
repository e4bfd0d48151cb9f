//! The recovery of a schedule: its last round of runs has repeated the one before without a loss, and has left no lock.

use actors::StopReason;
use document::model::{Step, StepWait, Worker, any_step};
use kernel::{ProcessId, SimTime, Span};

use super::{Since, aftermath};
use crate::assessment::Assessor;
use crate::assessment::settled::usual_latency;
use crate::facts::{Ending, IncidentKind, Lease, StopCause};
use crate::verdict::{Activity, Period, covered};

/// A run of a worker's program that has finished, or has given way to another one.
struct Turn {
    worker: ProcessId,
    period: u64,
    from: SimTime,
    until: SimTime,
    is_skipped: bool,
}

impl Assessor<'_> {
    /// The first of the two rounds can lie before the faults. It shows how each run meets what the run before it has left
    /// in a store, and what the worker remembers of its own last run.
    pub(super) fn repeats_schedule(&self, calm: Since) -> bool {
        let Activity { facts, holds, .. } = &self.activity;
        let active = || self.workers().filter(|(process, _)| !self.activity.is_final(*process));
        let Some(every) = active().find_map(|(_, worker)| worker.every) else { return false };
        if self.has_skewed_clocks()
            || !active().all(|(_, worker)| worker.every == Some(every) && has_equal_runs(worker))
        {
            return false;
        }
        let (turns, count) = (self.turns_since_failure(), active().count());
        let Some(first) = turns.len().checked_sub(2 * count) else { return false };
        let (before, last) = turns[first..].split_at(count);
        let is_repeated = |(one, next): (&Turn, &Turn)| {
            (one.worker, one.period + 1, one.is_skipped) == (next.worker, next.period, next.is_skipped)
        };
        let Some(begin) = last.iter().map(|turn| turn.from).min() else { return false };
        let since = Since(before.iter().map(|turn| turn.from.display_micros()).min().unwrap_or(0) - 1);
        let mut writes = facts.writes.iter().rev().take_while(|write| since.covers(write.at));
        let mut recent_holds = holds.iter().rev().take_while(|hold| since.covers(hold.belief.from));
        calm.plus(aftermath(self.scenario)).covers(begin)
            && before.iter().zip(last).all(is_repeated)
            && active().all(|(process, _)| last.iter().any(|turn| turn.worker == process))
            && last.iter().any(|turn| !turn.is_skipped)
            && before.iter().all(|turn| turn.until < begin)
            && self.activity.end < begin + every.0
            && writes.all(|write| write.accepted && !write.stale && !write.does_damage())
            && recent_holds.all(|hold| hold.lost.is_none())
            && !self.has_race_for_lock()
            && self.stores_answer_at_once(Since(begin.display_micros() - 1))
            && facts.leases.iter().all(|lease| self.is_free_for_next_round(lease, begin, every.0))
    }

    /// Returns true if two workers have waited for a lock together in the last two periods, not just asked for it at once.
    /// The phases of their polls decide such a race, so a later period can have another order.
    pub(crate) fn has_race_for_lock(&self) -> bool {
        let Activity { facts, end, .. } = &self.activity;
        let period = self.workers().filter_map(|(_, worker)| worker.every).map(Span::from).max();
        let since = Since(end.display_micros() - period.unwrap_or_default().times(2).display_micros());
        let waits = facts.lock_waits.iter().filter(|wait| !self.activity.is_final(wait.worker));
        let mut recent: Vec<Period> = waits.map(|wait| (wait.from, wait.until.unwrap_or(*end))).collect();
        recent.retain(|(_, until)| since.covers(*until));
        let answer = usual_latency(self.scenario);
        covered(&recent, 2).iter().any(|(from, until)| until.since(*from) > answer)
    }

    /// Returns the runs in the order of their ends, from the last one that has failed.
    fn turns_since_failure(&self) -> Vec<Turn> {
        let (mut turns, mut started) = (Vec::new(), kernel::Map::new());
        for incident in &self.activity.facts.incidents {
            let (worker, until) = (incident.process, incident.at);
            let is_skipped = match incident.what {
                IncidentKind::Starts { period: Some(period), .. } => {
                    started.insert(worker, (period, incident.at));
                    continue;
                }
                IncidentKind::Finished => false,
                IncidentKind::Stopped { why: StopCause::Worker(StopReason::Taken) } => true,
                IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. } | IncidentKind::Restarted => {
                    if self.worker(worker).is_some() {
                        turns.clear();
                    }
                    continue;
                }
                _ => continue,
            };
            match started.remove(&worker) {
                Some((period, from)) => turns.push(Turn { worker, period, from, until, is_skipped }),
                None => turns.clear(),
            }
        }
        turns
    }

    /// Returns true if a lease is over when the first round after its grant starts. The last round has started at `begin`.
    fn is_free_for_next_round(&self, lease: &Lease, begin: SimTime, every: Span) -> bool {
        let next = if lease.granted < begin { begin } else { begin + every };
        let lock = &self.scenario.lock;
        match lease.end(next) {
            Some((_, Ending::Released)) => true,
            Some((at, _)) => {
                at + lock.longest_check_delay(self.scenario.longest_lease()) + lock.delay().0 < next
            }
            None => false,
        }
    }
}

/// Returns false if a run depends on the time or on an earlier run: it waits for an instant or a row, or marks a row as done.
fn has_equal_runs(worker: &Worker) -> bool {
    let differs = |step: &Step| {
        step.finishes() || matches!(step.effects().waits, Some(StepWait::Until(_) | StepWait::FreeRow(_)))
    };
    !any_step(worker.program.as_deref().unwrap_or_default(), &differs)
}
