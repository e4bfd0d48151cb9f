//! Computes for how long workers held the same lock at once, and for how long no worker that held a
//! wanted lock could act.

use kernel::{Map, ProcessId, SimTime, Span};

use super::activity::{Absences, Period, covered, total, without};
use super::{waits, without_waits};
use crate::facts::{Belief, Facts};

/// Durations of the verdict.
#[derive(Default)]
pub(super) struct Times {
    pub(super) overlap: Span,
    pub(super) concurrent_holders: Span,
    pub(super) gap: Span,
    pub(super) longest_takeover: Span,
}

/// Periods of one lock.
#[derive(Default)]
struct LockPeriods {
    /// Periods in which a worker believes that it holds the lock and has a use for it; for each
    /// worker without overlaps.
    held: Vec<Period>,
    /// Parts of `held` in which the worker runs.
    acting: Vec<Period>,
    /// Parts of `acting` in which the worker waits for no other lock and for no store.
    unblocked: Vec<Period>,
    /// Periods in which a worker waits for the lock.
    wanted: Vec<Period>,
}

/// Returns an empty period for each instant at which a worker got a lock, and a store accepted its write. In a network
/// without delay, that can be all of its work. It takes no time, but it divides a time without work.
pub(crate) fn instant_work(facts: &Facts, lock: &str) -> Vec<Period> {
    let writes_at_once = |belief: &&Belief| {
        let later = &facts.writes[facts.writes.partition_point(|write| write.record < belief.record)..];
        let mut at_once = later.iter().take_while(|write| write.at == belief.from);
        at_once.any(|write| write.worker == belief.worker && write.accepted)
    };
    let beliefs = facts.beliefs.iter().filter(|belief| *belief.lock == *lock);
    beliefs.filter(writes_at_once).map(|belief| (belief.from, belief.from)).collect()
}

/// Computes the durations of the verdict.
pub(super) fn times(facts: &Facts, absences: &Map<ProcessId, Absences>, end: SimTime) -> Times {
    let gone = |worker: ProcessId| absences.get(&worker).map_or(&[][..], |absences| &absences.gone);
    let inactive = |worker: ProcessId| absences.get(&worker).map_or(&[][..], |absences| &absences.inactive);
    let mut beliefs: Map<(&str, ProcessId), Vec<Period>> = Map::new();
    for belief in &facts.beliefs {
        let until = belief.ended.map_or(end, |(at, _)| at);
        beliefs.entry((&*belief.lock, belief.worker)).or_default().push((belief.from, until));
    }
    let mut locks: Map<&str, LockPeriods> = Map::new();
    let mut blocking = Map::new();
    for ((name, worker), periods) in &beliefs {
        let believed = covered(periods, 1);
        let lock = locks.entry(*name).or_default();
        lock.held.extend(without(&believed, gone(*worker)));
        let acting = without(&believed, inactive(*worker));
        let waits = blocking.entry(*name).or_insert_with(|| waits(facts, name, end));
        lock.unblocked.extend(without_waits(&acting, *worker, waits));
        lock.acting.extend(acting);
    }
    for wait in &facts.lock_waits {
        let waited = (wait.from, wait.until.unwrap_or(end));
        locks.entry(&*wait.lock).or_default().wanted.extend(without(&[waited], gone(wait.worker)));
    }
    let mut times = Times::default();
    for (name, lock) in &locks {
        times.overlap += total(&covered(&lock.held, 2));
        times.concurrent_holders += total(&covered(&lock.acting, 2));
        let gaps = without(&covered(&lock.wanted, 1), &covered(&lock.unblocked, 1));
        let gaps = without(&gaps, &instant_work(facts, name));
        times.gap += total(&gaps);
        let longest = gaps.iter().map(|(from, until)| until.since(*from)).max();
        times.longest_takeover = times.longest_takeover.max(longest.unwrap_or_default());
    }
    times
}
