//! Results of sweepers, and other single events.

use std::rc::Rc;

use actors::{HeldBack, StopReason};
use kernel::{ProcessId, RecordId, SimTime};
use locks::EndReason;
use locks::message_queue::Removal;

use super::Belief;

/// Result of a sweeper's check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SweepKind {
    /// The sweeper found a claim whose lock is free, for the first time.
    OrphanSeen,
    /// The claim is still orphaned: the sweeper asks the store to re-queue the job.
    OrphanConfirmed,
    /// The lock of the claim is held.
    Skipped,
}

/// A sweeper's check of one claim.
#[derive(Clone, Debug, PartialEq)]
pub struct Sweep {
    pub at: SimTime,
    pub sweeper: ProcessId,
    pub store: ProcessId,
    /// Token of the claim, if it has one.
    pub owner: Option<u64>,
    pub kind: SweepKind,
    pub record: RecordId,
}

/// A single event that no other list contains.
#[derive(Clone, Debug, PartialEq)]
pub struct Incident {
    pub at: SimTime,
    pub process: ProcessId,
    pub what: IncidentKind,
    pub record: RecordId,
}

/// Reason for which a process stops or starts again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopCause {
    /// The reason that the worker has noted.
    Worker(StopReason),
    /// A scheduled job leaves out its run because the lock service does not answer.
    Unanswered,
    /// A server halts because its disk has lost data.
    DataLost,
}

impl StopCause {
    /// An operator has asked the worker to stop.
    pub const TERMINATED: Self = Self::Worker(StopReason::Terminated);
    /// The lease is over by the worker's own clock.
    pub const STOP_TIME: Self = Self::Worker(StopReason::LostLock(EndReason::StopTime));
    /// The worker has learned from the lock service that its grant is gone.
    pub const LOST: Self = Self::Worker(StopReason::LostLock(EndReason::LeaseGone));
    /// The message has had all of its deliveries.
    pub const DEAD_LETTERED: Self = Self::Worker(StopReason::Gone(Removal::DeadLettered));
}

#[derive(Clone, Debug, PartialEq)]
pub enum IncidentKind {
    /// A worker compared its clock with its stop time.
    Checked {
        /// True if the stop time had not passed.
        passed: bool,
        /// Reading of the clock at the stop time, in microseconds; `None` if the worker no longer
        /// holds a lock.
        stop: Option<i64>,
    },
    /// A renewal failed.
    RenewalFailed {
        server: ProcessId,
        /// Reason in words.
        why: String,
    },
    /// A holder passed its stop time. It works on until its attempt to release the lock has ended.
    GivesUp { lock: Rc<str> },
    /// A worker started its shutdown steps.
    ShutsDown { why: StopCause },
    /// A worker stopped before the end of its program, or a server halted.
    Stopped { why: StopCause },
    /// A worker restarted its program.
    Restarts { why: StopCause },
    /// A worker finished its program.
    Finished,
    /// A schedule started a worker's program.
    Starts {
        /// Number of starts that have passed during the worker's previous run.
        left_out: u32,
        /// Number of the period whose work the run does. A recording can lack it.
        period: Option<u64>,
    },
    /// A worker that waits for a lock found that another worker holds it.
    LockHeld {
        /// Index in [`Facts::lock_waits`](super::Facts::lock_waits).
        wait: usize,
        /// Worker that holds the lock according to the lock service.
        holder: ProcessId,
        /// True if the worker read a record, and measures the lease from the last change that it
        /// saw.
        is_record: bool,
    },
    /// A worker acquired a lock that it held.
    AcquiredAgain {
        lock: Rc<str>,
        /// Number of releases that it takes to free the lock.
        count: u32,
    },
    /// A worker asked for a lock that it held, and waits.
    AwaitsOwnLock { lock: Rc<str> },
    /// A worker released one of several acquisitions, and so kept its lock.
    KeptLock {
        lock: Rc<str>,
        /// Number of releases that it still takes to free the lock.
        count: u32,
    },
    /// A worker's renewal extended the lease of another worker.
    RenewedForOther { holder: ProcessId },
    /// A waiting worker learned that the lease with which it waits is gone.
    PlaceLost {
        /// True if the worker starts a new attempt, false if it waits on without a place.
        starts_again: bool,
    },
    /// A waiting worker was notified that the lock may be free.
    Woken { lock: Rc<str> },
    /// A read was answered.
    Read {
        /// Server or store that answered.
        from: ProcessId,
        /// True if an older value than one already acknowledged was returned.
        stale: bool,
    },
    /// A store answered a repeated write with the stored result and did nothing.
    Replayed {
        store: ProcessId,
        /// Index of the item.
        item: u32,
        /// True if a newer grant had been issued by then.
        stale: bool,
    },
    /// A store asked a worker to retry.
    PutOff { store: ProcessId, why: String },
    /// The worker's transaction acquired a store's row lock.
    RowLocked { store: ProcessId },
    /// The worker waits for a store's row lock.
    RowAwaited {
        store: ProcessId,
        /// Worker whose transaction has the row lock.
        owner: ProcessId,
    },
    /// The worker's transaction was rolled back.
    RolledBack {
        store: ProcessId,
        /// Number of discarded writes: items, or parts of items.
        items: u32,
        /// Reason in words.
        why: String,
    },
    /// The worker completed an entry that an earlier writer had left unfinished.
    RecoveredEntry {
        store: ProcessId,
        /// Earlier writer.
        writer: ProcessId,
        /// Index of the item; `None` if the entry was not an item.
        item: Option<u32>,
    },
    /// A journal node accepted an entry with an epoch that the majority no longer accepts.
    AcceptedAlone {
        writer: ProcessId,
        /// Epoch of the entry.
        epoch: u32,
        /// Newest epoch that a majority has promised.
        newest: u32,
    },
    /// A sweeper did not re-queue a job although it could have.
    HeldBack { why: HeldBack },
    /// The process restarted from an older backup.
    Restored,
    /// The process restarted after a crash.
    Restarted,
    /// The process resumed after a pause or suspension.
    Woke,
}

impl Incident {
    /// Returns true if the holder began to give up this belief here, before the belief ended.
    pub fn gives_up(&self, belief: &Belief) -> bool {
        matches!(&self.what, IncidentKind::GivesUp { lock } if *lock == belief.lock)
            && self.process == belief.worker
            && (belief.record..belief.end_record).contains(&self.record)
    }
}

impl IncidentKind {
    /// Returns true if the worker stops because it does not wait for a held lock.
    pub fn is_skip(&self) -> bool {
        matches!(self, Self::Stopped { why: StopCause::Worker(StopReason::Taken) })
    }

    /// Returns true if the worker begins its program again: after a failure, after a crash, or on its schedule.
    pub(crate) fn begins_pass(&self) -> bool {
        matches!(self, Self::Restarts { .. } | Self::Restarted | Self::Starts { .. })
    }

    /// Returns true if the worker leaves the current pass through its program.
    pub fn ends_pass(&self) -> bool {
        matches!(self, Self::Finished | Self::Stopped { .. } | Self::Restarts { .. } | Self::Restarted)
    }
}
