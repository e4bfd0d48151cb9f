//! Tells the stale writes that damage data from those that a compare-and-set has put in order.
//!
//! Such a store accepts the first of two writes, and rejects the second. If the old holder's is the first, and its version
//! or epoch is from before its work, nothing is lost or repeated.

use document::model::{Step, Store, StoreKind};
use kernel::{RecordId, Span};

use super::Assessor;
use super::updates::is_by_updater;
use crate::judge::facts::{IncidentKind, Write, WriteKind};

impl<'a> Assessor<'a> {
    /// Returns the corrupting writes that count as damage.
    pub(crate) fn corruptions(&self) -> impl Iterator<Item = &'a Write> {
        self.activity.facts.writes.iter().filter(|write| write.corrupting && !self.is_in_order(write))
    }

    /// Returns true if an atomic check has accepted a write that replaces and repeats nothing, and that was prepared for
    /// the data as it is.
    fn is_in_order(&self, write: &Write) -> bool {
        let store = self.scenario.store.iter().find(|store| store.name == self.name(write.store));
        if !store.is_some_and(checks_version_atomically) {
            return false;
        }
        // A claim changes no data.
        if write.kind == WriteKind::Raise {
            return true;
        }
        write.duplicates == 0
            && self.activity.facts.overwritten_by(write).is_none()
            && self.change_by_other(write).is_none_or(|change| self.is_seen_before_work(write, change))
    }

    /// Returns the last change of the store by another worker since the writer's grant and its previous write.
    fn change_by_other(&self, write: &Write) -> Option<RecordId> {
        let facts = self.activity.facts;
        let lease = facts
            .leases
            .iter()
            .rfind(|lease| lease.worker == write.worker && Some(lease.grant) == write.under);
        let granted = lease.map(|lease| lease.granted).unwrap_or_default();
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
            is_of_store && read.process == write.worker && is_between(read.record)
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
        (has_read || has_claimed) && !walk.writes_old_work
    }

    /// Returns the write that the store has rejected because it had accepted this stale one.
    pub(crate) fn rejected_instead(&self, stale: &Write) -> Option<&'a Write> {
        if !stale.corrupting || !self.is_in_order(stale) {
            return None;
        }
        let is_next = |other: &&Write| {
            other.record > stale.record && other.store == stale.store && other.worker != stale.worker
        };
        self.activity.facts.writes.iter().find(is_next).filter(|next| !next.accepted)
    }

    /// Returns the first such rejected write, if it was an update that its worker does not try again.
    pub(crate) fn dropped_update(&self) -> Option<&'a Write> {
        let (facts, topology) = (self.activity.facts, self.activity.topology);
        let rejected = self.stale_writes().find_map(|stale| self.rejected_instead(stale))?;
        let is_retried = facts.writes.iter().any(|later| {
            later.record > rejected.record && (later.worker, later.store) == (rejected.worker, rejected.store)
        });
        let is_dropped = !is_retried && self.activity.is_final(rejected.worker);
        (is_dropped && is_by_updater(self.scenario, topology, rejected)).then_some(rejected)
    }
}

fn checks_version_atomically(store: &Store) -> bool {
    use StoreKind::{Journal, Kafka, S3Manifest, Stream, VersionedRow};
    matches!(store.kind, VersionedRow | S3Manifest | Stream | Journal | Kafka)
        && store.check_gap.is_none_or(|gap| gap.0 == Span::ZERO)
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
}

impl Walk {
    fn follow(&mut self, steps: &[Step], store: &str) {
        for step in steps {
            match step {
                Step::Acquire(_) => self.begin(),
                Step::Work(_) | Step::Until(_) if self.has_read => self.worked_after_read = true,
                Step::Work(_) | Step::Until(_) => self.worked_before_read = true,
                Step::Read(step) if step.read == store => self.read(),
                Step::Claim(step) if step.claim == store => self.read(),
                Step::Write(step) if step.write == store => self.write(),
                Step::Repeat(repeat) => self.follow_loop(&repeat.steps, store),
                Step::Items(items) => self.follow_loop(&items.steps, store),
                _ => {}
            }
        }
    }

    /// The second pass continues where the first one has ended, as all later ones do.
    fn follow_loop(&mut self, steps: &[Step], store: &str) {
        self.follow(steps, store);
        self.follow(steps, store);
    }

    fn begin(&mut self) {
        *self = Self { writes_old_work: self.writes_old_work, ..Self::default() };
    }

    fn read(&mut self) {
        self.has_read_again |= self.worked_after_read;
        self.has_read = true;
    }

    /// Work before the read is only a start-up or a rest if more work follows the read.
    fn write(&mut self) {
        let reads_last = self.has_read && self.worked_before_read && !self.worked_after_read;
        self.writes_old_work |= reads_last || self.has_read_again;
        self.begin();
    }
}
