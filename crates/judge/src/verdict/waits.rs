//! Determines when holders cannot work because they wait for a lock or for a store, or have no work left under theirs.

use kernel::{ProcessId, SimTime, Span};

use super::{Period, covered, without};
use crate::facts::Facts;

/// Longest wait for another lock that is not counted, because messages and polls take time.
const ACQUISITION: Span = Span::from_secs(1);

/// Period in which a worker cannot go on with its program.
#[derive(Clone, Copy)]
pub struct Wait<'a> {
    pub worker: ProcessId,
    pub awaited: Awaited<'a>,
    pub from: SimTime,
    pub until: SimTime,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Awaited<'a> {
    Lock(&'a str),
    Store(ProcessId),
    /// The lock that the worker holds, and has asked for again.
    OwnLock,
    /// A release that the program lacks: it has acquired its lock more often than it releases it.
    Release,
}

/// Returns the waits that keep a holder of `lock` from working.
pub fn waits<'a>(facts: &'a Facts, lock: &str, end: SimTime) -> Vec<Wait<'a>> {
    let wait =
        |worker, awaited, from, until: Option<_>| Wait { worker, awaited, from, until: until.unwrap_or(end) };
    let others = facts.lock_waits.iter().filter(|other| *other.lock != *lock);
    let others = others.map(|other| wait(other.worker, Awaited::Lock(&other.lock), other.from, other.until));
    let stores =
        facts.store_waits.iter().map(|one| wait(one.worker, Awaited::Store(one.store), one.from, one.until));
    let own = facts.lock_waits.iter().filter(|own| own.is_for_own_lock && *own.lock == *lock);
    let own = own.map(|own| wait(own.worker, Awaited::OwnLock, own.from, own.until));
    let leftovers = facts.leftover_holds.iter().filter_map(|hold| {
        let belief = &facts.beliefs[hold.belief];
        let until = hold.until.into_iter().chain(belief.ended.map(|(at, _)| at)).min();
        (*belief.lock == *lock).then(|| wait(belief.worker, Awaited::Release, hold.from, until))
    });
    let others = others.filter(|other| other.until.since(other.from) > ACQUISITION);
    others.chain(stores).chain(own).chain(leftovers).collect()
}

/// Returns the parts of a worker's periods in which it has none of the waits.
pub(crate) fn without_waits(periods: &[Period], worker: ProcessId, waits: &[Wait<'_>]) -> Vec<Period> {
    let own: Vec<_> =
        waits.iter().filter(|wait| wait.worker == worker).map(|wait| (wait.from, wait.until)).collect();
    without(periods, &covered(&own, 1))
}
