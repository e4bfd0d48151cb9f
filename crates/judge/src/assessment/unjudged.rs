//! Finds work of two workers under one lock that no store can judge, because they do not share one.

use kernel::{ProcessId, Span};

use super::Assessor;
use crate::facts::{IncidentKind, Write, WriteKind};
use crate::verdict::{Activity, covered};

impl Assessor<'_> {
    /// Returns true if a former holder went on beside a newer one, and no store could notice that.
    pub(super) fn has_unjudged_work(&self) -> bool {
        self.unjudged_write().is_some() || self.works_without_store()
    }

    /// Returns the first stale write that a store accepted while a newer holder worked elsewhere: that holder
    /// never uses the store, or has so far written its items only to others.
    pub fn unjudged_write(&self) -> Option<&Write> {
        let Activity { facts, topology, holds, end, .. } = &self.activity;
        let stale = |write: &&Write| write.stale && write.accepted && !write.corrupting;
        facts.writes.iter().filter(stale).find(|write| {
            let Some(lock) = topology.lock_of(write.store) else { return false };
            let newest = facts.newest_lease(lock, write.at).map(|newest| &facts.leases[newest]);
            let Some(hold) = newest.and_then(|lease| lease.beliefs.last()).map(|last| &holds[*last]) else {
                return false;
            };
            let (newer, from) = (hold.belief.worker, hold.belief.from);
            let works_elsewhere = || {
                let earlier = facts.writes_before(write);
                let own = || {
                    earlier.iter().rev().take_while(|own| own.at >= from).filter(|own| own.worker == newer)
                };
                own().all(|own| own.store != write.store)
                    && own().any(|own| {
                        own.accepted
                            && matches!(own.kind, WriteKind::Item { .. })
                            && topology.lock_of(own.store) == Some(lock)
                    })
            };
            newer != write.worker
                && (from..=hold.until.unwrap_or(*end)).contains(&write.at)
                && (!self.uses(newer, &|store| store == write.store) || works_elsewhere())
        })
    }

    /// Returns true if two workers worked at once under a lock whose holders use no store.
    fn works_without_store(&self) -> bool {
        let Activity { topology, holds, working, .. } = &self.activity;
        self.verdict.concurrent_work != Span::ZERO
            && working.iter().any(|(lock, periods)| {
                let is_of_lock = |store| topology.lock_of(store).is_some_and(|of| **of == **lock);
                let mut holders = holds.iter().filter(|hold| *hold.belief.lock == **lock);
                !covered(periods, 2).is_empty()
                    && !holders.any(|hold| self.uses(hold.belief.worker, &is_of_lock))
            })
    }

    /// Returns true if a worker's program writes to one of some stores, or the worker has read one.
    fn uses(&self, worker: ProcessId, is_one: &dyn Fn(ProcessId) -> bool) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        topology.jobs.iter().any(|job| job.worker == worker && is_one(job.store))
            || facts.incidents.iter().any(|read| {
                read.process == worker && matches!(read.what, IncidentKind::Read { from, .. } if is_one(from))
            })
    }
}
