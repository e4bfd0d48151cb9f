//! Notes of lock services and their clients: the service's record of each grant, and the holder's
//! belief.

use kernel::{EventName, Mono, Now, ProcessId, Span, Wall};

use crate::message_queue::MessageChange;
use crate::{GrantId, Key, LeaseId, Token};

/// Reading of one of a host's clocks.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum ClockReading {
    Mono(Mono),
    Wall(Wall),
}

impl ClockReading {
    /// Returns whether this reading is later than `other`. Both must be of the same clock.
    pub(crate) fn is_after(self, other: Self) -> bool {
        match (self, other) {
            (Self::Mono(this), Self::Mono(other)) => this > other,
            (Self::Wall(this), Self::Wall(other)) => this > other,
            (Self::Mono(_), Self::Wall(_)) | (Self::Wall(_), Self::Mono(_)) => {
                unreachable!("compared readings of two different clocks")
            }
        }
    }

    /// Returns the reading `by` after this one, if the clock is not set in between.
    pub(crate) fn plus(self, by: Span) -> Self {
        match self {
            Self::Mono(mono) => Self::Mono(mono + by),
            Self::Wall(wall) => Self::Wall(wall + by),
        }
    }

    /// Returns whether the clock has reached this reading.
    pub fn is_reached(self, now: Now) -> bool {
        match self {
            Self::Mono(mono) => now.mono >= mono,
            Self::Wall(wall) => now.wall >= wall,
        }
    }

    /// Returns the time at which to check [`Self::is_reached`]: when the clock reaches this reading,
    /// unless it is set before.
    pub(crate) fn due_at(self, now: Now) -> Mono {
        match self {
            Self::Mono(mono) => mono,
            Self::Wall(wall) => now.mono + wall.since(now.wall),
        }
    }
}

/// Reason why the service ended a grant.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Freed {
    /// The lease expired.
    Expired,
    /// The holder released the lock.
    Released,
    /// Another client took the lock over because it judged the lease expired.
    Replaced,
    /// The connection that the lock was bound to closed.
    Disconnected,
    /// This process deleted the lock, although it did not hold it. [`ProcessId::NONE`]: an operator.
    Deleted(ProcessId),
    /// The holder's host failed the health check that the lease was bound to.
    HostFailed,
}

/// Basis of a deadline that a new leader sets.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum DeadlineBasis {
    /// Full length of the lease: the leader does not know how much was left.
    Full,
    /// Remaining time according to a checkpoint.
    Remaining,
    /// Remaining time plus one heartbeat interval, because renewals that were sent while there was
    /// no leader may be lost.
    RemainingPlusHeartbeat,
    /// Wall-clock time, which a change of leader does not affect.
    Absolute,
}

/// Reason why a client no longer holds a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum EndReason {
    /// The client's stop time passed.
    StopTime,
    /// The service reported that the lease is gone.
    LeaseGone,
    /// A renewal failed, and the client's policy gives up on the first error.
    RenewalFailed,
    /// The client released the lock.
    Released,
    /// A store rejected the token of a write.
    WriteRefused,
    /// The lease has ended by the client's count, but the service may have extended it. The client
    /// does nothing until it knows. It then holds the lock again by the same grant, or loses it for
    /// good, with a second note.
    Jeopardy,
    /// The grace period after the jeopardy ended: the session counts as expired.
    GraceExpired,
    /// The worker stopped without a release.
    Abandoned,
    /// The connection to the server was closed.
    Disconnected,
}

/// Note of a server or a client. Clock readings are of the host that emits the note.
///
/// The notes of a service are in the order of its log. Each appears at least once: a new leader
/// that learns late of a committed entry may repeat its note, and an old leader may emit a note
/// late. A higher token marks a new grant.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Note {
    // --- the service's record ---
    /// The service issued a grant, which is now the lock's newest.
    Granted(Box<Granted>),
    /// The service renewed a lease.
    Renewed {
        lease: LeaseId,
        /// End of the lease on the server's clock.
        deadline: ClockReading,
    },
    /// A new leader took over the leases that it knows, and set a new deadline for each. Leases
    /// that are not listed are gone.
    TookOver {
        term: u64,
        /// Leases with their new deadlines and the basis of each.
        leases: Vec<(LeaseId, ClockReading, DeadlineBasis)>,
    },
    /// A server without a replicated log restarted. It knows the grants under the listed leases,
    /// and no others.
    Restarted { leases: Vec<LeaseId> },
    /// A grant ended.
    Freed {
        lock: Key,
        grant: GrantId,
        how: Freed,
        /// Revision of the change, if the service numbers its changes.
        revision: Option<u64>,
    },
    /// A queue changed the state of its message.
    Message { lock: Key, change: MessageChange },
    /// The next renewal is that of a client that does not hold the lock.
    RenewedForOther { client: ProcessId, holder: ProcessId },
    /// The item of a lock in one region of a global table now has this grant, or none.
    InRegion { lock: Key, grant: Option<GrantId> },
    /// A client wrote a plain key. Such writes advance the service's revision between grants.
    KeyWritten { client: ProcessId, revision: u64 },
    /// A server answered a read.
    ReadServed {
        /// Client that asked.
        to: ProcessId,
        /// Client's id for the request.
        id: u64,
        /// Revision of the state that the client read.
        revision: u64,
    },

    // --- the holder's belief ---
    /// A client started to acquire the lock.
    AcquireStarted { lock: Key },
    /// A client stopped trying to acquire the lock.
    AcquireCanceled { lock: Key },
    /// A client believes that it holds the lock.
    Acquired(Box<Acquired>),
    /// A holder learned that its lease was renewed.
    LeaseExtended {
        lock: Key,
        grant: GrantId,
        /// Send time of the request from which the lease counts.
        sent: Mono,
        /// New stop time.
        stop: ClockReading,
    },
    /// A holder started a renewal late, and its renew deadline counts from that start: its stop
    /// time moves.
    StopTimeExtended {
        lock: Key,
        grant: GrantId,
        /// Send time of the last successful renewal.
        sent: Mono,
        /// New stop time.
        stop: ClockReading,
        /// Delay of the renewal, on the holder's monotonic clock.
        late: Span,
    },
    /// A renewal failed. The client's policy decides whether it tries again.
    RenewalFailed {
        lock: Key,
        /// Server that was asked.
        server: ProcessId,
        why: &'static str,
    },
    /// A holder has passed its stop time, and tries to release the lock before it tells the worker.
    GivesUp { lock: Key },
    /// A client no longer believes that it holds the lock.
    HoldEnded {
        lock: Key,
        /// Grant by which the client held the lock.
        grant: GrantId,
        why: EndReason,
    },
    /// A waiting client learned that the lease with which it waits is gone.
    PlaceLost {
        lock: Key,
        /// True if the client starts a new attempt, false if it waits on without a place.
        starts_again: bool,
    },
    /// A waiting client was notified that the key it watches is gone.
    Woken {
        /// Lock that the client waits for.
        lock: Key,
    },
}

/// Grant as the service recorded it.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Granted {
    pub lock: Key,
    pub holder: ProcessId,
    pub grant: GrantId,
    /// Lease whose renewals extend the grant.
    pub lease: LeaseId,
    /// Fencing token, if the service issues tokens.
    pub token: Option<Token>,
    /// End of the lease on the server's clock. `None`: the grant does not expire.
    pub deadline: Option<ClockReading>,
}

/// Grant as its holder knows it.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Acquired {
    pub lock: Key,
    pub grant: GrantId,
    /// Fencing token, if the service issues tokens.
    pub token: Option<Token>,
    /// Send time of the request from which the lease counts.
    pub sent: Mono,
    /// Stop time. `None`: the grant does not expire.
    pub stop: Option<ClockReading>,
}

impl Note {
    /// Returns the event name by which a fault can wait for this note.
    pub fn event_name(&self) -> Option<EventName> {
        let word = match self {
            Self::Granted(_) => "grants",
            Self::TookOver { .. } => "takes over",
            Self::Freed {
                how:
                    Freed::Expired | Freed::Replaced | Freed::Disconnected | Freed::Deleted(_) | Freed::HostFailed,
                ..
            } => "expires",
            Self::Freed { how: Freed::Released, .. } => "frees",
            Self::AcquireStarted { .. } => "requests",
            Self::Acquired(_) => "acquires",
            Self::LeaseExtended { .. } => "renews",
            Self::RenewalFailed { .. } => "fails to renew",
            Self::HoldEnded { why: EndReason::Released, .. } => "releases",
            Self::HoldEnded { .. } => "loses",
            Self::Woken { .. } => "wakes",
            _ => return None,
        };
        Some(EventName(word))
    }
}

/// Note of a server: about the replicated log or about locks.
#[derive(Clone, Debug, PartialEq)]
pub enum ServerNote {
    Raft(raft::Note),
    Lock(Note),
}

impl ServerNote {
    /// Returns the event name by which a fault can wait for this note.
    pub fn event_name(&self) -> Option<EventName> {
        match self {
            Self::Raft(note) => note.event_name(),
            Self::Lock(note) => note.event_name(),
        }
    }
}

impl From<raft::Note> for ServerNote {
    fn from(note: raft::Note) -> Self {
        Self::Raft(note)
    }
}
impl From<Note> for ServerNote {
    fn from(note: Note) -> Self {
        Self::Lock(note)
    }
}
