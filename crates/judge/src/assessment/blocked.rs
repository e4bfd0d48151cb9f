//! Finds what blocked holders wait for, and deadlocks among them.

use super::Assessor;
use super::availability::Idle;
use crate::verdict::{Awaited, Wait, waits};

/// Holders that wait for one another.
#[derive(Default)]
pub struct Blocked<'a> {
    /// Locks with the waits of their holders. Each holder but the last waits for the next lock.
    pub chain: Vec<(&'a str, Wait<'a>)>,
    /// Index of the lock for which the last holder waits, if that closes a cycle.
    pub cycle: Option<usize>,
}

impl Blocked<'_> {
    pub fn is_deadlock(&self) -> bool {
        self.cycle.is_some()
    }
}

impl<'a> Assessor<'a> {
    /// Follows the waits from the holder of an idle lock, in the middle of that period.
    pub fn blocked(&self, idle: &Idle<'a>) -> Blocked<'a> {
        let (at, activity) = (idle.middle(), &self.activity);
        let wait_of_holder = |lock: &str| {
            let hold = activity.holds.iter().rfind(|hold| {
                *hold.belief.lock == *lock
                    && (hold.belief.from..hold.until.unwrap_or(activity.end)).contains(&at)
            });
            let holder = hold?.belief.worker;
            let is_absent = activity.absences.get(&holder).is_some_and(|absent| absent.is_inactive_at(at));
            let is_it = |wait: &Wait<'_>| wait.worker == holder && (wait.from..wait.until).contains(&at);
            waits(activity.facts, lock, activity.end).into_iter().find(is_it).filter(|_| !is_absent)
        };
        let (mut blocked, mut lock) = (Blocked::default(), idle.lock);
        while blocked.cycle.is_none()
            && let Some(wait) = wait_of_holder(lock)
        {
            blocked.chain.push((lock, wait));
            let next = match wait.awaited {
                Awaited::Lock(next) => next,
                Awaited::OwnLock => lock,
                Awaited::Store(_) | Awaited::Release => break,
            };
            blocked.cycle = blocked.chain.iter().position(|(held, _)| *held == next);
            lock = next;
        }
        blocked
    }

    /// Returns the holders that were blocked in the longest time without work.
    pub fn longest_blocked(&self) -> Blocked<'a> {
        self.longest().map_or_else(Blocked::default, |idle| self.blocked(idle))
    }
}
