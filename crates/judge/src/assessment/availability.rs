//! Finds lost locks, stuck locks and work without progress.

use document::model::{Availability, FaultKind, Scenario, ends_with_repeat};
use kernel::{Map, ProcessId, SimTime, Span};

use super::demands::demands;
use super::{Assessor, Finding};
use crate::facts::{Incident, IncidentKind, Loss, StopCause, Write, WriteKind};
use crate::verdict::{
    Activity, Hold, LostBy, Period, Wait, covered, instant_work, periods_of, waits, without, without_waits,
};

/// Period in which nobody works under a lock that a worker wants.
#[derive(Clone, Copy)]
pub struct Idle<'a> {
    /// Name of the lock; empty for the row lock of a store.
    pub lock: &'a str,
    pub from: SimTime,
    pub until: SimTime,
}

impl Idle<'_> {
    pub fn length(&self) -> Span {
        self.until.since(self.from)
    }

    pub fn middle(&self) -> SimTime {
        self.from + self.length().scaled(1, 2)
    }
}

pub(crate) fn idle<'a>(activity: &Activity<'_>, scenario: &'a Scenario) -> Vec<Idle<'a>> {
    // Programs stand for a leader with work that outlasts the run, and have no release after it. A
    // search that continues the run must not take the end of that work for a stuck lock.
    let duration = SimTime::ZERO + scenario.duration.0;
    let finishes = activity.facts.incidents.iter().filter(|end| end.what == IncidentKind::Finished);
    let late: Vec<SimTime> = finishes.map(|end| end.at).filter(|at| *at >= duration).collect();
    let mut idle = Vec::new();
    for lock in scenario.locks() {
        let wanted: Vec<Period> =
            demands(activity, scenario, lock).iter().map(|demand| demand.period).collect();
        let periods = without(&covered(&wanted, 1), &unblocked(activity, lock));
        let periods = without(&periods, &instant_work(activity.facts, lock));
        let counted =
            periods.into_iter().filter(|(from, until)| *until < activity.end || !late.contains(from));
        idle.extend(counted.map(|(from, until)| Idle { lock, from, until }));
    }
    idle.extend(behind_row_locks(activity));
    idle
}

/// Returns true if each program ends with work that repeats, and so never gives up its lock.
pub fn has_only_leaders(scenario: &Scenario) -> bool {
    scenario.worker.iter().all(|worker| worker.program.as_deref().is_some_and(ends_with_repeat))
}

/// Returns the periods in which somebody works under a lock and is not blocked.
pub fn unblocked(activity: &Activity<'_>, lock: &str) -> Vec<Period> {
    let waits = waits(activity.facts, lock, activity.end);
    if waits.is_empty() {
        return activity.working.get(&lock).map_or_else(Vec::new, |periods| covered(periods, 1));
    }
    let mut by_worker: Map<ProcessId, Vec<Period>> = Map::new();
    for hold in activity.holds.iter().filter(|hold| *hold.belief.lock == *lock) {
        by_worker.entry(hold.belief.worker).or_default().extend(periods_of(
            hold,
            &activity.absences,
            activity.end,
        ));
    }
    let mut all = Vec::new();
    for (worker, periods) in &by_worker {
        all.extend(without_waits(&covered(periods, 1), *worker, &waits));
    }
    covered(&all, 1)
}

/// Returns the periods in which a worker waits for a store's row lock whose owner is stopped or cut off.
fn behind_row_locks<'a>(activity: &Activity<'_>) -> Vec<Idle<'a>> {
    let Activity { facts, topology, end, .. } = activity;
    let mut periods = Vec::new();
    let mut over: Map<ProcessId, SimTime> = Map::new();
    for incident in facts.incidents.iter().rev() {
        if incident.what.ends_pass() || matches!(incident.what, IncidentKind::RowLocked { .. }) {
            over.insert(incident.process, incident.at);
        }
        let IncidentKind::RowAwaited { store, owner } = incident.what else { continue };
        let next = facts.writes.partition_point(|write| write.record < incident.record);
        let decided =
            facts.writes[next..].iter().find(|write| write.store == store).map_or(*end, |write| write.at);
        let until = over.get(&incident.process).map_or(decided, |at| decided.min(*at));
        let faults = facts.blocks.iter().filter(|block| {
            let kind = topology.fault(block.fault).kind;
            (kind.stops_processes() || kind == FaultKind::Partition)
                && block.affects(owner, topology.host_of(owner))
        });
        periods.extend(
            faults.map(|block| (block.from.max(incident.at), block.until.unwrap_or(*end).min(until))),
        );
    }
    covered(&periods, 1).into_iter().map(|(from, until)| Idle { lock: "", from, until }).collect()
}

impl<'a> Assessor<'a> {
    pub fn availability(&self) -> Availability {
        if self.verdict.unfinished > 0
            || self.failed_attempts().is_some()
            || self.abandoned_store().is_some()
            || self.is_dead_lettered()
        {
            Availability::NoProgress
        } else if self.longest_idle() > self.scenario.takeover_goal() {
            Availability::Stuck
        } else if self.losses().next().is_some() {
            Availability::Lost
        } else {
            Availability::Ok
        }
    }

    /// Returns the longest time in which nobody worked under a wanted lock.
    pub fn longest_idle(&self) -> Span {
        self.idle.iter().map(Idle::length).max().unwrap_or_default()
    }

    /// Returns true if, whenever two workers were at work under one lock, one of them waited for a store or another lock.
    pub fn only_waited_beside_holder(&self) -> bool {
        let Activity { facts, working, end, .. } = &self.activity;
        working.iter().all(|(lock, periods)| {
            let blocked: Vec<Period> =
                waits(facts, lock, *end).iter().flat_map(|wait| self.parts_in_holds(wait, lock)).collect();
            covered(periods, 3).is_empty() && without(&covered(periods, 2), &covered(&blocked, 1)).is_empty()
        })
    }

    /// Returns the parts of a wait in which its worker is at work under a lock.
    fn parts_in_holds(&self, wait: &Wait<'_>, lock: &str) -> Vec<Period> {
        let Activity { holds, absences, end, .. } = &self.activity;
        let own = holds.iter().filter(|hold| hold.belief.worker == wait.worker && *hold.belief.lock == *lock);
        let periods = own.flat_map(|hold| periods_of(hold, absences, *end));
        periods.map(|(from, until)| (from.max(wait.from), until.min(wait.until))).collect()
    }

    /// Returns the number of items that the stores have accepted well within a time without work.
    pub fn writes_during(&self, idle: &Idle<'_>) -> u64 {
        let Activity { facts, topology, .. } = self.activity;
        let edge = idle.length().scaled(1, 50);
        let within = idle.from + edge..idle.until.saturating_sub(edge);
        let is_of_lock =
            |write: &Write| topology.lock_of(write.store).is_some_and(|lock| **lock == *idle.lock);
        let is_item = |write: &Write| write.accepted && matches!(write.kind, WriteKind::Item { .. });
        facts
            .writes
            .iter()
            .filter(|write| is_item(write) && is_of_lock(write) && within.contains(&write.at))
            .count() as u64
    }

    /// Returns the first such time.
    pub fn longest(&self) -> Option<&Idle<'a>> {
        // `max_by_key` returns the last one of several.
        self.idle.iter().rev().max_by_key(|idle| idle.length())
    }

    /// Returns the time after the last holder has failed, if nobody follows it, and no time without work is longer.
    pub fn vacancy(&self) -> Option<Idle<'a>> {
        let Activity { facts, holds, working, end, .. } = &self.activity;
        let last = holds.last()?;
        let has_failed = last.lost.is_some() || matches!(last.belief.ended, Some((_, Loss::Crashed)));
        let lock = &*last.belief.lock;
        let from = working.get(&lock)?.iter().map(|(_, until)| *until).max()?;
        let is_done = facts.incidents.iter().any(|end| end.what == IncidentKind::Finished && end.at >= from);
        let idle = Idle { lock, from, until: *end };
        (has_failed && !is_done && idle.length() > self.longest_idle()).then_some(idle)
    }

    /// Returns the time without work by which a finding is reported, if it is reported by one.
    pub fn wait_of(&self, finding: Finding) -> Option<Idle<'a>> {
        if matches!(finding, Finding::Stuck | Finding::Takeover) {
            return self.longest().copied();
        }
        // A leader has no job that it could finish.
        let lacks_leader = finding == Finding::NoProgress
            && has_only_leaders(self.scenario)
            && self.activity.missed.is_empty()
            && self.verdict.valid_rejected == 0
            && self.failed_attempts().is_none();
        if lacks_leader { self.vacancy() } else { None }
    }

    /// Returns the lock of the longest such time, its start and its end.
    pub fn longest_idle_period(&self) -> Option<(&str, SimTime, SimTime)> {
        self.longest().map(|idle| (idle.lock, idle.from, idle.until))
    }

    /// Returns true if nobody works under a wanted lock at the end of the run.
    pub fn ends_idle(&self) -> bool {
        self.idle.iter().any(|idle| idle.until == self.activity.end)
    }

    /// Returns true if a queue has given up on a message.
    pub fn is_dead_lettered(&self) -> bool {
        self.dead_letter().is_some()
    }

    /// Returns the first stop of a consumer because the queue has given up on its message.
    pub fn dead_letter(&self) -> Option<&'a Incident> {
        let mut incidents = self.activity.facts.incidents.iter();
        incidents.find(|end| matches!(&end.what, IncidentKind::Stopped { why: StopCause::DEAD_LETTERED }))
    }

    pub fn losses(&self) -> impl Iterator<Item = &Hold<'a>> {
        self.activity.holds.iter().filter(|hold| hold.lost.is_some())
    }

    /// Returns the holder of a run's only loss and the end of its work, if it gave up before another worker got the lock.
    pub fn timely_stop(&self) -> Option<(ProcessId, SimTime)> {
        let mut losses = self.losses();
        let (hold, None) = (losses.next()?, losses.next()) else { return None };
        let (belief, stop) = (hold.belief, hold.until?);
        let own = self.activity.facts.lease_of(belief)?;
        let next = self.activity.facts.leases[belief.lease? + 1..].iter().find(|next| next.follows(own))?;
        let has_given_up = matches!(hold.lost, Some((_, LostBy::Holder(_))));
        let is_in_time = next.worker != belief.worker && stop <= next.granted;
        let is_harmless = self.verdict.concurrent_work == Span::ZERO && self.stale_writes().next().is_none();
        (has_given_up && is_in_time && is_harmless).then_some((belief.worker, stop))
    }

    /// Returns the loss of a hold. If the service has ended it, the lease can have run out before that was recorded.
    pub fn earliest_loss<'h>(&self, hold: &Hold<'h>) -> Option<(SimTime, LostBy<'h>)> {
        let (at, by) = hold.lost?;
        let end = self.activity.facts.lease_of(hold.belief).and_then(|lease| lease.end(at));
        if let (Some((end, ending)), LostBy::Service(_) | LostBy::SecondGrant(_)) = (end, by)
            && end < at
        {
            return Some((end, LostBy::Service(ending)));
        }
        Some((at, by))
    }

    /// Returns a lock that is granted and lost again and again, and how often.
    pub fn failed_attempts(&self) -> Option<(&str, u64)> {
        self.activity.working.iter().find_map(|(lock, _)| Some((*lock, self.activity.failed_attempts(lock)?)))
    }

    /// Returns a store whose work is abandoned, although no program says how many items it has: the
    /// store rejects every item, or all of its workers have ended with writes left.
    pub fn abandoned_store(&self) -> Option<ProcessId> {
        let Activity { facts, topology, .. } = &self.activity;
        topology.jobs.iter().map(|job| job.store).find(|store| {
            let mut jobs = topology.jobs.iter().filter(|job| job.store == *store);
            let has_finished = |worker| {
                facts.incidents.iter().any(|end| end.process == worker && end.what == IncidentKind::Finished)
            };
            self.rejects_everything(*store)
                || jobs.all(|job| {
                    self.activity.is_final(job.worker)
                        && job.items == 0
                        && !has_finished(job.worker)
                        && self.has_writes_left(job.worker)
                })
        })
    }
}
