//! The things that can keep the next worker out.

use judge::assessment::Assessor;
use judge::verdict::Awaited;
use kernel::{ProcessId, SimTime, Span};

#[derive(Clone, Copy, PartialEq)]
pub enum Reason<'a> {
    /// This worker has the lock, and does not work.
    Held(ProcessId, Holder, Term),
    /// This new leader has given the holder's lease more time.
    Restarted {
        holder: ProcessId,
        leader: ProcessId,
    },
    /// This holder waits for a lock or for a store, or lacks a release.
    Blocked(ProcessId, Awaited<'a>),
    /// The transaction of this worker has the row lock.
    RowLocked(ProcessId),
    /// The lock-delay after the lease of this worker.
    LockDelay(ProcessId),
    /// A lock-delay that a slow clock makes longer than this length.
    LockDelayStretched(Span),
    /// This new leader has begun the lock-delay again.
    LockDelayRestarted(ProcessId),
    /// A worker has a grant that it will take for a failure, and release.
    Unconfirmed,
    /// Leadership is the lock, and only this worker, which does not take it, uses the leading server.
    IdleLeader(Option<ProcessId>, Option<Stop>),

    /// With the last leader and the time of its crash, unless it has stepped down.
    NoLeader(Option<(ProcessId, SimTime)>),
    NoMajority,
    /// The leader, or the only server.
    ServerStopped(ProcessId, Stop),
    DiskStalled(ProcessId),

    /// A waiter, or its sidecar.
    WaiterStopped(ProcessId, Stop),
    CutOff(ProcessId),
    /// Each answer takes longer than this timeout of the waiter.
    AnswersTooSlow(ProcessId, Span),
    Restarts(ProcessId),
    AwaitsJob {
        worker: ProcessId,
        store: ProcessId,
    },
    /// No worker wants the lock.
    NoWaiter,

    /// The lease of this worker is past its deadline, and still on record.
    Overdue(ProcessId),
    /// The waiter times the lease of the holder itself, and has not reached its end.
    WaitsOut {
        worker: ProcessId,
        holder: ProcessId,
    },
    /// Keys of other workers or of earlier attempts leave this waiter no majority of independent servers.
    KeysLeft(ProcessId),
    /// From this waiter's last answer until its next attempt has a result.
    Poll(ProcessId),
    /// The same after a refused or closed connection.
    Reconnect(ProcessId),
    Answer(ProcessId),
    Unknown,
}

impl Reason<'_> {
    /// Returns the worker whose running lease this is about.
    pub(crate) const fn holder(self) -> Option<ProcessId> {
        match self {
            Self::Held(holder, ..) | Self::Restarted { holder, .. } => Some(holder),
            _ => None,
        }
    }

    /// Returns true if the reason is a fault, or the state into which a fault has put its target.
    pub(crate) const fn shows_fault(self) -> bool {
        matches!(
            self,
            Self::Held(_, Holder::Paused | Holder::Crashed, _)
                | Self::Held(_, _, Term::Stretched)
                | Self::LockDelayStretched(_)
                | Self::IdleLeader(_, Some(_))
                | Self::NoLeader(Some(_))
                | Self::ServerStopped(..)
                | Self::DiskStalled(_)
                | Self::WaiterStopped(..)
                | Self::CutOff(_)
                | Self::AnswersTooSlow(..)
        )
    }
}

/// State of a worker that has a lease and does not work.
#[derive(Clone, Copy, PartialEq)]
pub enum Holder {
    Paused,
    Crashed,
    /// It has not learned of its grant.
    Unaware,
    /// It has suspended its work until the service confirms its session.
    InJeopardy,
    GaveUp,
    /// It has asked for a release, which has not ended the lease.
    Released,
    /// Its program has ended without a release.
    Ended,
}

/// Reason for which a lease goes on.
#[derive(Clone, Copy, PartialEq)]
pub enum Term {
    Runs,
    /// The same until after the end of the run, for a lease of this length.
    OutlastsRun(Span),
    /// It would be over, but the server's clock is slow, or has jumped back.
    Stretched,
    /// Its last renewal took effect after its client had given up or stopped.
    RenewedLate,
    /// It was renewed after its holder had stopped working.
    Renewed,
    /// It was released, and lasts for the rest of its minimum time.
    Minimum,
    NoExpiry,
    /// It lasts as long as a connection.
    Connection,
    /// The same, and the holder's host does not answer on it.
    SilentConnection,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stop {
    Paused,
    Down,
}

impl Stop {
    /// Returns how a fault stops a process just after an instant.
    pub(crate) fn of(run: &Assessor<'_>, process: ProcessId, at: SimTime) -> Option<Self> {
        let faults = run.activity.facts.in_force(process, at, run.activity.topology);
        let stops = faults.filter(|fault| fault.kind.stops_processes());
        stops.map(|fault| if fault.kind.is_crash() { Self::Down } else { Self::Paused }).max()
    }
}
