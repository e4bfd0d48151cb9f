//! The events that a step can state.

use actors::HeldBack;
use judge::facts::{
    Block, Candidates, Ending, ExpiredEntry, Incident, IncidentKind, Lease, LockDelay, StaleRead, StopCause,
    Write, WriteLoss,
};
use judge::verdict::{Hold, Wait};
use kernel::{ProcessId, SimTime, Span};

use crate::candidates::Cause;
use crate::leaders::NewLeader;

/// An event of a run, with its time and the process that acts or is affected.
#[derive(Clone)]
pub struct Fact<'a> {
    pub at: SimTime,
    pub process: ProcessId,
    pub event: Event<'a>,
}

#[derive(Clone)]
pub enum Event<'a> {
    WrongClock(Cause),
    /// Equal faults at one instant.
    Faults(Vec<&'a Block>),
    NewLeader(NewLeader<'a>),
    /// The process is a deposed leader whose leader lease had not run out.
    LeaderLeaseValid,
    /// The process is a leader that stored this worker's request for a lock, which only `copies` servers ever had.
    NeverCommitted {
        worker: ProcessId,
        copies: usize,
    },
    /// The process dropped this worker's request for the entries of a newer leader.
    EntryReplaced(ProcessId),
    /// The process has an entry that the candidate lacks. It was written for this worker.
    RefusedVote {
        candidate: ProcessId,
        worker: Option<ProcessId>,
    },

    /// The process asked for votes, but a partition let it reach only this many servers, itself included.
    VotesMissing {
        reached: usize,
    },
    /// The workers use no lock.
    NoLock,
    /// The lock gives no token, and the process is a store that needs one.
    NoToken,
    Acquired(&'a Lease),
    /// The worker took the lock for its own without a grant.
    AssumedLock,
    /// The grant `next` followed the grant `before`.
    Succeeded {
        before: &'a Lease,
        next: &'a Lease,
    },
    /// The next grant came only after a late write.
    LateGrant,
    /// The worker asked for this lock, and got none in this run.
    NeverGranted {
        lock: &'a str,
        still_waits: bool,
    },
    LeaseEnded(Ending),
    /// The lock stayed taken for its minimum time, after the worker's release at this instant.
    MinimumOver {
        released: SimTime,
    },
    /// This worker replaced the lease of the process. `was_valid` is true if that was running and in time.
    Replaced {
        by: ProcessId,
        was_valid: bool,
    },
    LockDelay(Ending, LockDelay),
    /// The connection that had the lock was closed only after a long time without work.
    ConnectionClosedLate,
    /// The worker released the lock, and sent a write at this later time.
    ReleasedEarly {
        write: Option<SimTime>,
    },
    /// The worker's release did not end its lease. `was_down` is true if the only server was down then.
    ReleaseFailed {
        was_down: bool,
    },
    /// The holder's renewals kept its lease from expiring.
    Renewed,
    /// The service renewed the lease until this time, after its holder had given up.
    RenewedLate(SimTime),
    /// The holder had no confirmation of its lease for this long.
    Unconfirmed(Span),

    Lost(&'a Hold<'a>),
    GaveUp(&'a str),
    GaveUpWork,
    WorkedOn,
    /// The holder of this lock waited for another lock or for a store.
    Blocked(&'a str, Wait<'a>),
    /// The worker asked for a lock that it held. It waited, stopped, or lost the lock by its next release.
    SecondAcquire(&'a IncidentKind),
    Waited,
    SkippedRuns(u64),
    /// The worker's program ended. `rejected` is its last write, if the store did not accept that.
    ProgramEnded {
        end: &'a Incident,
        rejected: Option<&'a Write>,
    },
    /// The holder stopped for this reason before it wrote again.
    StoppedInTime(StopCause),
    /// No store decided the last write of a holder that had lost its lock.
    WriteUndecided(ProcessId),
    CheckFailed,
    /// The check before a late write. `was_lost` is true if the lock was lost by then.
    Checked {
        passed: bool,
        was_lost: bool,
    },
    Read(ProcessId),
    /// The process is the server that answered.
    StaleRead(StaleRead<'a>),
    /// The worker never asks this store what is done.
    NeverReads(ProcessId),
    ReadFinishedWork(ProcessId),
    /// This store knew the idempotency key of the worker's write.
    KeyKnown(ProcessId),
    StaleReplayed,
    /// The worker waited for the row lock of this one.
    RowAwaited(ProcessId),
    AcknowledgedInVain,
    DeadLettered,

    Wrote(&'a Write),
    /// The last write of a holder that lost its lock only afterwards.
    WroteInTime(&'a Write),
    /// The claim with which a newer holder meant to keep a stale write out.
    Claimed(&'a Write),
    /// The process is a store that accepted a stale write because it checks nothing.
    ChecksNothing,
    /// The process is a store that had not yet seen this token of the next holder.
    TokenUnseen(u64),
    Stale {
        write: &'a Write,
        sending: Sending,
    },
    Late(&'a Write),
    /// The write replaced the value of this `newer` one, which its worker had sent later.
    OverwroteOwn {
        write: &'a Write,
        newer: &'a Write,
    },
    Unlocked,
    /// The write was acknowledged, but the newest primary lacks it.
    LostWrite(&'a Write, WriteLoss),
    Rejected(&'a Write),
    Repeated {
        first: Option<&'a Write>,
        second: &'a Write,
    },
    /// The write replaced an update of this worker, which the final value lacks.
    Overwrote(ProcessId),
    /// The sweeper re-queued the subject's job, and this many others.
    Requeued {
        others: usize,
    },
    /// The end of the process's lease woke some of the candidates.
    Woke(Candidates),
    EntryExpired(&'a ExpiredEntry),
    /// A node of a journal accepted a write of this worker, which the majority no longer accepts.
    AcceptedAlone(ProcessId),
    /// The worker completed a write that this one had left unfinished.
    Recovered(ProcessId),
    /// The worker's transaction was rolled back for this reason.
    RolledBack(&'a str),
    /// The sweeper did not re-queue a job for this reason.
    HeldBack(HeldBack),
}

/// Way in which a write came to be stale.
#[derive(Clone, Copy)]
pub enum Sending {
    /// It was sent in time, and delayed on its way.
    InTime,
    AfterLoss,
    /// It was sent after a pause that is a step.
    AfterPause,
}
