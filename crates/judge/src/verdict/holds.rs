//! Determines when workers work under their grants, whatever they believe, and when they lose them.

use kernel::{Map, ProcessId, SimTime};

use super::Activity;
use super::activity::{Absences, Period, covered, without};
use crate::facts::{Belief, Block, Ending, Facts, IncidentKind, Lease, Loss, StopCause, WriteKind};
use crate::world::topology::Topology;

/// Work of a worker under a grant. It outlasts the belief if the worker ignores the loss of its
/// lock, or runs shutdown steps.
pub struct Hold<'a> {
    pub belief: &'a Belief,
    /// Time at which the worker released the lock, crashed, left its program or asked for the lock
    /// again; `None` if it has done none of these.
    pub until: Option<SimTime>,
    /// First sign that the worker lost the lock while it had a use for it.
    pub lost: Option<(SimTime, LostBy<'a>)>,
}

/// Way in which a holder lost its lock.
#[derive(Clone, Copy)]
pub enum LostBy<'a> {
    /// The holder gave it up.
    Holder(Loss),
    /// The lock service ended the grant.
    Service(Ending),
    /// The lock service issued this grant, too.
    SecondGrant(&'a Lease),
}

/// Returns a hold for each belief, in the same order.
pub(crate) fn holds<'a>(
    facts: &'a Facts,
    topology: &Topology,
    absences: &Map<ProcessId, Absences>,
) -> Vec<Hold<'a>> {
    let mut ends_of_passes: Map<ProcessId, Vec<_>> = Map::new();
    for incident in facts.incidents.iter().filter(|incident| incident.what.ends_pass()) {
        ends_of_passes.entry(incident.process).or_default().push(incident);
    }
    let mut waits: Map<(ProcessId, &str), Vec<SimTime>> = Map::new();
    for wait in &facts.lock_waits {
        waits.entry((wait.worker, &wait.lock)).or_default().push(wait.from);
    }
    let gives_up: Vec<_> = facts
        .incidents
        .iter()
        .filter(|incident| matches!(incident.what, IncidentKind::GivesUp { .. }))
        .collect();
    let hold = |belief: &'a Belief| {
        let ends = ends_of_passes.get(&belief.worker).map_or(&[][..], Vec::as_slice);
        let next_end = |after| ends.get(ends.partition_point(|end| end.record < after));
        let absent = absences.get(&belief.worker);
        let is_released_early = || {
            topology.early_releases.contains(&(belief.worker, belief.lock.clone()))
                && facts.incidents.iter().any(|begin| {
                    matches!(begin.what, IncidentKind::ShutsDown { .. })
                        && begin.process == belief.worker
                        && (belief.record..belief.end_record).contains(&begin.record)
                })
        };
        let until = match belief.ended {
            Some((_, Loss::Released)) if is_released_early() => next_end(belief.end_record).map(|end| end.at),
            // A client in jeopardy blocks the worker's writes.
            Some((at, Loss::Released | Loss::Jeopardy | Loss::Expired)) => Some(at),
            Some((at, _)) if absent.is_some_and(|absent| absent.is_gone_at(at)) => Some(at),
            Some((at, _)) => {
                let waits = waits.get(&(belief.worker, &*belief.lock)).map_or(&[][..], Vec::as_slice);
                let asks_again = waits.get(waits.partition_point(|from| *from < at)).copied();
                next_end(belief.end_record).map(|end| end.at).into_iter().chain(asks_again).min()
            }
            None => None,
        };
        // A worker that stops because of the loss does so at the same instant.
        let had_use = |(at, by): &(SimTime, LostBy<'_>)| {
            let is_stopped_by_it = !matches!(by, LostBy::Holder(Loss::Crashed))
                && next_end(belief.record).is_some_and(|end| end.at == *at && is_failure(&end.what));
            is_stopped_by_it || !absent.is_some_and(|absent| absent.is_gone_at(*at))
        };
        let began = gives_up.iter().find(|incident| incident.gives_up(belief));
        let lost = first_loss(facts, belief).filter(had_use).map(|(at, by)| match began {
            Some(began) if began.at < at => (began.at, LostBy::Holder(Loss::StopTime)),
            Some(_) | None => (at, by),
        });
        Hold { belief, until, lost }
    };
    facts.beliefs.iter().map(hold).collect()
}

fn is_failure(end: &IncidentKind) -> bool {
    matches!(end, IncidentKind::Stopped { why } if *why != StopCause::TERMINATED)
}

fn first_loss<'a>(facts: &'a Facts, belief: &Belief) -> Option<(SimTime, LostBy<'a>)> {
    let ended = facts.lease_of(belief).and_then(|lease| lease.ended);
    let by_service =
        ended.filter(|(_, how)| *how != Ending::Released).map(|(at, how)| (at, LostBy::Service(how)));
    let next = belief
        .lease
        .and_then(|own| facts.leases[own + 1..].iter().find(|next| next.follows(&facts.leases[own])));
    let second = next
        .filter(|next| next.worker != belief.worker)
        .map(|next| (next.granted, LostBy::SecondGrant(next)));
    let is_believed = |(at, _): &(SimTime, LostBy<'_>)| match belief.ended {
        Some((until, Loss::Released | Loss::Jeopardy)) => *at < until,
        Some((until, _)) => *at <= until,
        None => true,
    };
    let unnoticed = by_service.into_iter().chain(second).filter(is_believed).min_by_key(|(at, _)| *at);
    let given_up =
        belief.ended.filter(|(_, why)| !matches!(why, Loss::Released | Loss::Jeopardy | Loss::Abandoned));
    unnoticed.or(given_up.map(|(at, why)| (at, LostBy::Holder(why))))
}

/// Returns the periods in which a holder runs and works under its grant.
pub fn periods_of(hold: &Hold<'_>, absences: &Map<ProcessId, Absences>, end: SimTime) -> Vec<Period> {
    let inactive = absences.get(&hold.belief.worker).map_or(&[][..], |absences| &absences.inactive);
    without(&[(hold.belief.from, hold.until.unwrap_or(end))], inactive)
}

/// Returns for each lock the periods in which running workers work under it: in their holds, and in the `unlocked`
/// periods. Those of one worker do not overlap.
pub(crate) fn working<'a>(
    holds: &[Hold<'a>],
    unlocked: Vec<(&'a str, ProcessId, Period)>,
    absences: &Map<ProcessId, Absences>,
    end: SimTime,
) -> Map<&'a str, Vec<Period>> {
    let held = holds.iter().map(|Hold { belief, until, .. }| {
        (&*belief.lock, belief.worker, (belief.from, until.unwrap_or(end)))
    });
    let mut by_worker: Map<(&str, ProcessId), Vec<Period>> = Map::new();
    for (lock, worker, period) in held.chain(unlocked) {
        by_worker.entry((lock, worker)).or_default().push(period);
    }
    let mut by_lock: Map<&str, Vec<Period>> = Map::new();
    for ((lock, worker), periods) in &by_worker {
        let inactive = absences.get(worker).map_or(&[][..], |absences| &absences.inactive);
        by_lock.entry(*lock).or_default().extend(without(&covered(periods, 1), inactive));
    }
    by_lock
}

/// Returns the periods of work that lead to accepted writes without the lock, each with the lock and the worker. They
/// begin with the worker's shutdown or start, at the end of its last hold, or else with its first write.
pub(super) fn unlocked_work<'a>(
    facts: &Facts,
    topology: &'a Topology,
    holds: &[Hold<'_>],
) -> Vec<(&'a str, ProcessId, Period)> {
    let mut last_sent: Map<ProcessId, SimTime> = Map::new();
    let periods = facts.unlocked_writes().filter_map(|write| {
        let (lock, worker) = (topology.lock_of(write.store)?, write.worker);
        let previous = last_sent.insert(worker, write.sent);
        let is_recent = |at: SimTime| previous.is_none_or(|previous| previous < at);
        let incidents = &facts.incidents[..facts.incidents.partition_point(|one| one.at <= write.sent)];
        let begun = incidents.iter().rev().take_while(|one| is_recent(one.at)).find(|one| {
            use IncidentKind::{Restarted, Restarts, ShutsDown, Starts};
            one.process == worker
                && matches!(one.what, ShutsDown { .. } | Starts { .. } | Restarts { .. } | Restarted)
        });
        let held = holds.iter().rfind(|hold| {
            hold.belief.worker == worker && hold.belief.lock == *lock && hold.belief.from <= write.sent
        });
        let held = held.map(|hold| hold.until.map_or(write.sent, |until| until.min(write.sent)));
        let from = previous.max(begun.map(|one| one.at)).max(held);
        Some((&**lock, worker, (from.unwrap_or(write.sent), write.at)))
    });
    periods.collect()
}

impl Activity<'_> {
    /// Returns how many holders in a row have lost a lock without completing anything, if that goes on at
    /// the end of the run: at least three of them, and the last one after all faults with an end.
    pub(crate) fn failed_attempts(&self, lock: &str) -> Option<u64> {
        let Self { facts, topology, holds, end, .. } = self;
        let holds = || holds.iter().rev().filter(|hold| *hold.belief.lock == *lock);
        let current = holds().next().filter(|hold| hold.lost.is_none() && hold.until.is_none());
        let lost = || {
            holds()
                .skip(usize::from(current.is_some()))
                .map_while(|hold| Some((hold.belief.from, hold.lost?.0)))
        };
        lost().nth(2)?;
        let (from, until) = lost().next()?;
        let lasts_longer = current.is_some_and(|hold| {
            lost().all(|(from, until)| end.since(hold.belief.from) > until.since(from).times(2))
        });
        let is_temporary = |block: &Block| match block.until {
            Some(ended) => block.from <= until && ended >= from,
            None => block.from <= until && topology.fault(block.fault).span.is_some(),
        };
        let is_disturbed = facts.blocks.iter().any(|block| block.has_target() && is_temporary(block));
        let progress = last_progress(facts, topology, lock);
        let count = lost().take_while(|(from, _)| progress.is_none_or(|at| at < *from)).count() as u64;
        (count >= 3 && !lasts_longer && !is_disturbed).then_some(count)
    }
}

/// Returns the last time at which a holder finished its program, or a store of the lock got a new item.
fn last_progress(facts: &Facts, topology: &Topology, lock: &str) -> Option<SimTime> {
    let written = facts.writes.iter().rfind(|write| {
        matches!(write.kind, WriteKind::Item { .. } | WriteKind::Finish)
            && write.accepted
            && write.duplicates == 0
            && topology.lock_of(write.store).is_some_and(|of| **of == *lock)
    });
    let has_held =
        |worker| facts.beliefs.iter().any(|belief| belief.worker == worker && *belief.lock == *lock);
    let finished =
        facts.incidents.iter().rfind(|end| end.what == IncidentKind::Finished && has_held(end.process));
    written.map(|write| write.at).max(finished.map(|end| end.at))
}
