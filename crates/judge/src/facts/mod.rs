//! Facts about a run, derived from the trace alone.
//!
//! Beliefs (the holders' view), leases (the lock service's view) and writes (the stores' decisions)
//! are kept separate here and on the page.

mod beliefs;
mod clocks;
mod failovers;
mod faults;
mod fold;
mod incidents;
mod intervals;
mod leases;
mod own_overwrites;
mod reads;
mod roles;
mod writes;

use kernel::{FaultId, HostId, ProcessId, RecordId, SimTime};
use locks::message_queue::MessageChange;

use crate::world::topology::Job;

pub use ::stores::RowState;
pub use beliefs::Candidates;
pub use beliefs::LeftoverHold;
pub use beliefs::{Belief, LockWait, Loss, Stop};
pub use clocks::{Clocks, WrongClock};
pub use failovers::{Failover, LeaseFate, Succession, failovers};
pub use faults::hit_by;
pub use faults::{Block, FaultTarget};
pub use fold::facts_of;
pub(crate) use fold::{FoldState, needed_for_verdict};
pub use incidents::{Incident, IncidentKind, StopCause, Sweep, SweepKind};
pub use intervals::FaultInterval;
pub use leases::LockDelay;
pub use leases::{Deadline, DeadlineBy, Ending, GrantCopy, LeaderTerm, Lease, MessageStep};
pub use reads::StaleRead;
pub use roles::{Campaign, ServerRole};
pub use writes::{EntryKind, ExpiredEntry, Part, RowStep, SentWrite, StoreWait, Write, WriteKind, WriteLoss};

/// All facts from which the verdict, the events and the timeline are made.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Facts {
    /// Terms of the lock service's leaders.
    pub leader_terms: Vec<LeaderTerm>,
    /// Times during which servers were candidates, in the order in which they began.
    pub campaigns: Vec<Campaign>,
    /// Leases as the lock service recorded them, in the order in which they were granted.
    pub leases: Vec<Lease>,
    /// Copies of grants on independent servers, in the order in which they were made.
    pub grant_copies: Vec<GrantCopy>,
    /// Checks, prefetched deliveries and late acknowledgements of a queue, in order.
    pub messages: Vec<MessageStep>,
    /// Holders' beliefs, in the order in which they began.
    pub beliefs: Vec<Belief>,
    /// Times during which workers waited for a lock.
    pub lock_waits: Vec<LockWait>,
    /// Times during which workers kept a lock after their last release.
    pub leftover_holds: Vec<LeftoverHold>,
    /// Writes in the order in which the stores decided them.
    pub writes: Vec<Write>,
    /// Writes in the order in which the workers sent them.
    pub sent_writes: Vec<SentWrite>,
    /// Times during which workers waited for a store for longer than one attempt.
    pub store_waits: Vec<StoreWait>,
    /// Every change of a store's fence or row.
    pub rows: Vec<RowStep>,
    /// Fences and idempotency keys that had expired when a write needed them, in order.
    pub expired_entries: Vec<ExpiredEntry>,
    /// Hosts whose clocks are wrong from the start.
    pub wrong_clocks: Vec<WrongClock>,
    /// Faults that took effect or found no target.
    pub blocks: Vec<Block>,
    pub sweeps: Vec<Sweep>,
    /// Other events, in order.
    pub incidents: Vec<Incident>,
    /// Acknowledged writes that a store has lost in a restart or a failover.
    pub lost_writes: u64,
}

impl Facts {
    /// Returns true if the lock service has granted leases, and none of them has a token.
    pub fn lacks_tokens(&self) -> bool {
        !self.leases.is_empty() && self.leases.iter().all(|lease| lease.token.is_none())
    }

    /// Returns the lease of a belief; `None` if the service never granted it.
    pub fn lease_of(&self, belief: &Belief) -> Option<&Lease> {
        self.leases.get(belief.lease?)
    }

    /// Returns the time from which the lock service does not back a belief, if that comes by `until`. Returns `None` if the
    /// service grants no leases.
    pub fn record_end(&self, belief: &Belief, until: SimTime) -> Option<SimTime> {
        match self.lease_of(belief) {
            Some(lease) => lease.end(until).map(|(at, _)| at),
            // The lock service granted the lock to others, but never to this worker.
            None => self.newest_lease(&belief.lock, belief.from).map(|_| belief.from),
        }
    }

    /// Returns the block of a fault; `None` if the fault did not begin.
    pub fn block(&self, fault: FaultId) -> Option<&Block> {
        self.blocks.iter().find(|block| block.fault == fault)
    }

    /// Returns true if a queue has granted this lease to a busy consumer.
    pub fn is_prefetched(&self, lease: &Lease) -> bool {
        self.messages.iter().any(|step| step.change == MessageChange::Prefetched(locks::GrantId(lease.grant)))
    }

    /// Returns the record in which a late acknowledgement has removed a message.
    pub fn acknowledged_late(&self, lock: &str) -> Option<RecordId> {
        let is_it = |step: &&MessageStep| {
            *step.lock == *lock && matches!(step.change, MessageChange::AcknowledgedLate(_))
        };
        self.messages.iter().find(is_it).map(|step| step.record)
    }

    /// Returns the expired entry because of which a store accepted a stale write, or applied a write
    /// twice.
    pub fn expired_before(&self, write: &Write) -> Option<&ExpiredEntry> {
        let is_harmful = write.accepted && (write.stale || write.duplicates > 0);
        let is_of_write = |entry: &&ExpiredEntry| entry.store == write.store && entry.replaced == write.at;
        is_harmful.then(|| self.expired_entries.iter().rfind(is_of_write)).flatten()
    }

    /// Returns the writes that were decided before this one.
    pub fn writes_before(&self, write: &Write) -> &[Write] {
        &self.writes[..self.writes.partition_point(|other| other.record < write.record)]
    }

    /// Returns the writes that were decided after this one.
    pub(crate) fn writes_after(&self, write: &Write) -> &[Write] {
        &self.writes[self.writes.partition_point(|other| other.record <= write.record)..]
    }

    /// Returns true if a worker began its program again between two writes.
    pub(crate) fn begins_pass_between(&self, first: &Write, second: &Write) -> bool {
        self.incidents.iter().any(|end| {
            end.process == first.worker
                && end.what.ends_pass()
                && (first.sent..=second.sent).contains(&end.at)
        })
    }

    /// Returns true if a worker has sent a write again for lack of an answer, although its store had accepted the first.
    pub fn follows_timeout(&self, write: &Write) -> bool {
        self.store_waits.iter().filter(|wait| wait.is_repeated).any(|wait| {
            let is_in_wait = |sent: &Write| {
                (sent.worker, sent.store) == (wait.worker, wait.store)
                    && wait.from <= sent.sent
                    && wait.until.is_none_or(|until| sent.sent < until)
            };
            let is_first_attempt = |first: &Write| {
                first.accepted && (first.kind, first.part) == (write.kind, write.part) && is_in_wait(first)
            };
            is_in_wait(write) && self.writes_before(write).iter().any(is_first_attempt)
        })
    }

    /// Returns the write of another worker whose data a corrupting write replaced, unless it repeated effects.
    pub fn overwritten_by(&self, write: &Write) -> Option<&Write> {
        if !write.corrupting || write.duplicates > 0 {
            return None;
        }
        self.same_item_by_other(write)
    }

    /// Returns the last accepted write of the same item before this one, if another worker has sent it.
    pub(crate) fn same_item_by_other(&self, write: &Write) -> Option<&Write> {
        let WriteKind::Item { item, .. } = write.kind else { return None };
        let earlier = self.writes_before(write);
        let is_of_item =
            |other: &&Write| matches!(other.kind, WriteKind::Item { item: same, .. } if same == item);
        let last =
            earlier.iter().filter(is_of_item).rfind(|other| other.store == write.store && other.accepted);
        last.filter(|last| last.worker != write.worker)
    }

    /// Returns the record in which a worker acquired a lock. If it never learned of the grant, returns
    /// the record of the grant.
    pub fn acquired_in(&self, lease: &Lease) -> RecordId {
        lease.beliefs.first().map_or(lease.record, |&first| self.beliefs[first].record)
    }

    /// Returns the read from which a worker measured the lease of its predecessor, if the worker
    /// took over because it judged that lease expired. `acquired` is the index of the worker's own
    /// lease.
    pub fn measured_from(&self, acquired: usize) -> Option<&Incident> {
        let lease = &self.leases[acquired];
        let before = self.leases[..acquired].iter().rfind(|before| before.lock == lease.lock)?;
        before.ended.filter(|ended| *ended == (lease.granted, Ending::Replaced))?;
        let from = self.incidents.partition_point(|incident| incident.record < lease.record);
        self.incidents[..from].iter().rev().take_while(|incident| incident.at >= before.granted).find(
            |incident| {
                incident.process == lease.worker
                    && matches!(incident.what, IncidentKind::LockHeld { is_record: true, .. })
            },
        )
    }

    /// Returns the index of the read in which a worker that wrote no item found its job done.
    pub fn read_of_finished_work(&self, job: &Job) -> Option<usize> {
        let is_own_item =
            |write: &Write| write.worker == job.worker && matches!(write.kind, WriteKind::Item { .. });
        if job.items == 0 || self.writes.iter().any(is_own_item) {
            return None;
        }
        let done = self.rows.iter().find(|row| row.store == job.store && row.done >= job.items)?;
        let read = IncidentKind::Read { from: job.store, stale: false };
        self.incidents
            .iter()
            .position(|one| one.process == job.worker && one.at >= done.at && one.what == read)
    }

    /// Returns the index of the failed check or the end of the program that first stopped a holder from an instant on.
    pub fn stop_of(&self, belief: &Belief, from: SimTime) -> Option<usize> {
        self.incidents.iter().position(|incident| {
            let is_stop = matches!(incident.what, IncidentKind::Checked { passed: false, .. })
                || incident.what.ends_pass();
            is_stop
                && incident.process == belief.worker
                && incident.record > belief.record
                && incident.at >= from
        })
    }

    /// Returns the faults that affected a process, its host or its links between two instants.
    pub fn blocks_at(
        &self,
        process: ProcessId,
        host: HostId,
        from: SimTime,
        until: SimTime,
    ) -> impl Iterator<Item = &Block> {
        self.blocks.iter().filter(move |block| block.affects(process, host) && block.overlaps(from, until))
    }

    /// Returns the index of the newest lease of a lock at an instant.
    pub fn newest_lease(&self, lock: &str, at: SimTime) -> Option<usize> {
        // Leases are sorted by the time of their grant.
        let by_then = self.leases.partition_point(|lease| lease.granted <= at);
        self.leases[..by_then].iter().rposition(|lease| *lease.lock == *lock)
    }
}
