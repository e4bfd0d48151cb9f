//! Decides whether a stale or unlocked write is harmless because the store checks versions.
//!
//! Of two writes that are based on the same version, such a store accepts the first and rejects the second, whichever worker
//! has the lock. Nothing is lost or repeated, provided that both workers have read that version before their work.

use document::model::{Step, Store, StoreCheck};
use kernel::{RecordId, SimTime, Span};

use super::Assessor;
use super::updates::is_by_updater;
use crate::facts::{IncidentKind, Write, WriteKind};
use crate::verdict::Activity;

impl<'a> Assessor<'a> {
    /// Returns the corrupting writes that count as damage.
    pub fn corruptions(&self) -> impl Iterator<Item = &'a Write> {
        self.activity.facts.writes.iter().filter(|write| write.corrupting && !self.is_in_order(write))
    }

    /// Returns the writes that a store has accepted without the lock.
    pub fn unlocked_writes(&self) -> impl Iterator<Item = &'a Write> + use<'a> {
        self.activity.facts.unlocked_writes()
    }

    /// Returns the first of them that counts as damage.
    pub fn unlocked_damage(&self) -> Option<&'a Write> {
        self.unlocked_writes().find(|write| !self.is_in_order(write) || !self.holder_writes_there(write))
    }

    /// Returns true if the worker that had the lock during an unlocked write uses the same store for its own writes.
    /// Otherwise, no version check comes between the two workers.
    fn holder_writes_there(&self, write: &Write) -> bool {
        let Activity { facts, topology, .. } = self.activity;
        let lock = topology.lock_of(write.store);
        let earlier = &facts.leases[..facts.leases.partition_point(|lease| lease.granted <= write.at)];
        let holder = earlier.iter().rfind(|lease| Some(&lease.lock) == lock && lease.worker != write.worker);
        holder.is_some_and(|holder| {
            topology.jobs.iter().any(|job| (job.worker, job.store) == (holder.worker, write.store))
        })
    }

    /// Returns true if an atomic check has accepted a write that replaces and repeats nothing, that was prepared for
    /// the data as it is, and that the next writer does not overlook.
    fn is_in_order(&self, write: &Write) -> bool {
        let store = self.scenario.store.iter().find(|store| store.name == self.name(write.store));
        if !store.is_some_and(checks_version_atomically) {
            return false;
        }
        // A claim changes no data.
        if write.kind == WriteKind::Raise {
            return true;
        }
        // Kafka compares nothing for a producer without an epoch.
        let is_checked = !write.carried.is_empty();
        is_checked
            && write.duplicates == 0
            && self.change_by_other(write).is_none_or(|change| self.is_seen_before_work(write, change))
            && !self.is_overlooked(write)
            && self.activity.facts.same_item_by_other(write).is_none()
    }

    /// Returns true if the next item that the store accepts is from another worker, whose work began without this write.
    fn is_overlooked(&self, write: &Write) -> bool {
        let is_next_item = |next: &&Write| {
            next.accepted && next.store == write.store && matches!(next.kind, WriteKind::Item { .. })
        };
        self.activity.facts.writes_after(write).iter().find(is_next_item).is_some_and(|next| {
            next.worker != write.worker
                && self.granted(next) <= write.at
                && !self.is_seen_before_work(next, write.record)
        })
    }

    /// Returns the time of the grant under which a write was sent; the start of the run if there is none.
    fn granted(&self, write: &Write) -> SimTime {
        let mut leases = self.activity.facts.leases.iter();
        let lease = leases.rfind(|lease| lease.worker == write.worker && Some(lease.grant) == write.under);
        lease.map_or(SimTime::ZERO, |lease| lease.granted)
    }

    /// Returns the last change of the store by another worker since the writer's grant and its previous write.
    fn change_by_other(&self, write: &Write) -> Option<RecordId> {
        let (facts, granted) = (self.activity.facts, self.granted(write));
        let earlier = facts.writes_before(write).iter().rev().take_while(|other| other.at >= granted);
        let mut changes = earlier.filter(|other| other.store == write.store && other.accepted);
        let last = changes.find(|other| other.worker != write.worker || other.kind != WriteKind::Raise)?;
        (last.worker != write.worker).then_some(last.record)
    }

    /// Returns true if the writer has read or claimed the store after a change, and has done its work only then.
    fn is_seen_before_work(&self, write: &Write, change: RecordId) -> bool {
        let facts = self.activity.facts;
        let is_between = |record: RecordId| change < record && record < write.record;
        let has_read = facts.incidents.iter().any(|read| {
            let is_of_store = matches!(read.what, IncidentKind::Read { from, .. } if from == write.store);
            is_of_store && read.process == write.worker && is_between(read.record) && read.at <= write.sent
        });
        let has_claimed = facts.writes.iter().any(|claim| {
            claim.accepted
                && (claim.worker, claim.store) == (write.worker, write.store)
                && is_between(claim.record)
        });
        let worker = self.scenario.worker.iter().find(|worker| worker.name == self.name(write.worker));
        let mut walk = Walk::default();
        for steps in worker.iter().flat_map(|worker| [&worker.program, &worker.shutdown]).flatten() {
            walk.follow(steps, self.name(write.store));
        }
        let resends_old_work = walk.rereads_without_work && self.follows_rejection(write);
        (has_read || has_claimed) && !walk.writes_old_work && !resends_old_work
    }

    /// Returns true if the store has rejected the writer's previous item, and the writer has just gone on.
    fn follows_rejection(&self, write: &Write) -> bool {
        let facts = self.activity.facts;
        let previous = facts.writes_before(write).iter().rfind(|own| {
            (own.worker, own.store) == (write.worker, write.store)
                && matches!(own.kind, WriteKind::Item { .. })
        });
        previous.is_some_and(|previous| !previous.accepted && !facts.begins_pass_between(previous, write))
    }

    /// Returns the write that the store has rejected because it had accepted this stale or unlocked one.
    pub fn rejected_instead(&self, first: &Write) -> Option<&'a Write> {
        let meets_holder = first.corrupting || (first.unlocked && first.accepted);
        if !meets_holder || !self.is_in_order(first) {
            return None;
        }
        let mut later = self.activity.facts.writes_after(first).iter();
        let next = later.find(|other| other.store == first.store && other.worker != first.worker);
        next.filter(|next| !next.accepted)
    }

    /// Returns the first such rejected write, if it was an update that its worker does not try again.
    pub fn dropped_update(&self) -> Option<&'a Write> {
        let (facts, topology) = (self.activity.facts, self.activity.topology);
        let of_stale = self.stale_writes().find_map(|stale| self.rejected_instead(stale));
        let rejected =
            of_stale.or_else(|| self.unlocked_writes().find_map(|first| self.rejected_instead(first)))?;
        let is_retried = facts.writes.iter().any(|later| {
            later.record > rejected.record && (later.worker, later.store) == (rejected.worker, rejected.store)
        });
        let is_dropped = !is_retried && self.activity.is_final(rejected.worker);
        (is_dropped && is_by_updater(self.scenario, topology, rejected)).then_some(rejected)
    }
}

fn checks_version_atomically(store: &Store) -> bool {
    let check = store.properties().check;
    (check.is_read_first() || check == StoreCheck::Epoch)
        && store.durations().check_gap.is_none_or(|gap| gap.0 == Span::ZERO)
}

/// Follows a program from one write to a store to the next, to see if it takes the version before or after the work.
#[derive(Default)]
struct Walk {
    has_read: bool,
    worked_before_read: bool,
    worked_after_read: bool,
    /// True if a second read has replaced the version with which the work began.
    has_read_again: bool,
    /// True if some write has a version that is newer than its work.
    writes_old_work: bool,
    /// True if some write has followed work.
    has_written_work: bool,
    /// True if a later write takes a new version without new work. After a rejection, it has the old result.
    rereads_without_work: bool,
}

impl Walk {
    fn follow(&mut self, steps: &[Step], store: &str) {
        for step in steps {
            if step.acquired_lock().is_some() {
                self.begin();
            }
            if step.passes_time() {
                self.worked_after_read |= self.has_read;
                self.worked_before_read |= !self.has_read;
            }
            if step.read_at_once() == Some(store) {
                self.read();
            }
            if step.item_store() == Some(store) {
                self.write();
            }
            if let Some(steps) = step.nested() {
                self.follow_loop(steps, store);
            }
        }
    }

    /// The second pass continues where the first one has ended, as all later ones do.
    fn follow_loop(&mut self, steps: &[Step], store: &str) {
        self.follow(steps, store);
        self.follow(steps, store);
    }

    fn begin(&mut self) {
        let Self { writes_old_work, has_written_work, rereads_without_work, .. } = *self;
        *self = Self { writes_old_work, has_written_work, rereads_without_work, ..Self::default() };
    }

    fn read(&mut self) {
        self.has_read_again |= self.worked_after_read;
        self.has_read = true;
    }

    /// Work before the read is only a start-up or a rest if more work follows the read.
    fn write(&mut self) {
        let reads_last = self.has_read && self.worked_before_read && !self.worked_after_read;
        self.writes_old_work |= reads_last || self.has_read_again;
        let has_worked = self.worked_before_read || self.worked_after_read;
        self.rereads_without_work |= self.has_written_work && self.has_read && !has_worked;
        self.has_written_work |= has_worked;
        self.begin();
    }
}
