//! How a lock service with given settings works, in terms that hold for all kinds.

use format::LockKey;
use kernel::Span;

use super::Log;
use crate::ClockKind;

/// The answers by which other code tells lock services apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mechanism<'a> {
    pub hold: Hold,
    pub expiry: Expiry,
    pub replication: Replication<'a>,
    pub tokens: Tokens,
}

/// What the holder of a lock has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hold {
    Lease,
    /// The server beside it leads. Each worker needs a server of its own.
    Leadership,
    /// The lock lasts as long as a connection.
    Connection(Connection),
    /// A queue has lent it a message, which a release acknowledges.
    Message(Queue),
    /// There is no lock service.
    Nothing,
}

/// The connection to which a lock belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Connection {
    /// Time after which the server closes a connection whose other end does not answer.
    pub keepalive: Span,
    /// Time without a statement after which the server closes the connection.
    pub idle_timeout: Option<Span>,
    /// A pooler lends the server's connections for one transaction at a time.
    pub is_pooled: bool,
    /// The lock also ends with its transaction.
    pub ends_with_transaction: bool,
}

impl Connection {
    /// Returns true if a lock belongs to a session that the pooler also lends to other clients.
    pub const fn shares_sessions(self) -> bool {
        self.is_pooled && !self.ends_with_transaction
    }

    /// Returns the time after which the server closes the connection of a lost host, for either reason.
    pub fn longest_silence(self) -> Span {
        self.idle_timeout.map_or(self.keepalive, |idle| idle.min(self.keepalive))
    }
}

/// The queue that lends a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Queue {
    /// Interval of the check that puts an expired message back. `None`: it is back at once.
    pub check_every: Option<Span>,
    /// Number of checks of which only the last can put a message back.
    pub check_passes: u32,
    pub max_deliveries: Option<u32>,
    /// An acknowledgement can come too late.
    pub rejects_late_acks: bool,
}

impl Queue {
    /// Returns the longest time between the expiry of a lease and the check that puts the message back, while
    /// a consumer runs the checks.
    pub fn longest_check_delay(self, lease: Span) -> Span {
        let every = self.check_every.unwrap_or_default();
        every.times(self.check_passes.into()).saturating_sub(lease).max(every)
    }
}

/// Who decides that a lease is over, and by which clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    Server(ClockKind),
    /// A candidate, when it has seen no change of the record for a whole lease.
    Observed(ClockKind),
    /// A candidate, which compares the holder's timestamp with its own wall clock.
    Timestamp {
        /// Time for which it waits past that.
        margin: Span,
        /// A request cannot move the timestamp back.
        keeps_latest: bool,
        /// The setting at which lint reports a margin that is too short.
        key: LockKey,
    },
    /// The next holder gets the lock at once, and waits out the lease on its monotonic clock.
    WaitedOut,
    /// There are no leases.
    Never,
}

impl Expiry {
    /// Returns true if the workers judge when a lease is over, so that no server's clock has a part in it.
    pub const fn is_by_workers(self) -> bool {
        matches!(self, Self::Observed(_) | Self::Timestamp { .. } | Self::WaitedOut)
    }

    /// Returns true if a wall clock decides.
    pub const fn is_by_wall_clock(self) -> bool {
        matches!(
            self,
            Self::Server(ClockKind::Wall) | Self::Observed(ClockKind::Wall) | Self::Timestamp { .. }
        )
    }

    /// Returns the time for which a worker waits past the end of a lease; `None` if workers compare no timestamps.
    pub const fn clock_margin(self) -> Option<Span> {
        if let Self::Timestamp { margin, .. } = self { Some(margin) } else { None }
    }
}

/// How a grant reaches several servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replication<'a> {
    /// One server decides by itself.
    None,
    Log(Log<'a>),
    /// A primary answers, and copies its state afterwards.
    Primary(Replicas),
    /// A client asks the servers itself, and needs this many of them.
    Independent {
        quorum: usize,
    },
}

/// The replicas of a primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replicas {
    /// Time until the primary sends a change.
    pub lag: Span,
    /// Silence of the primary after which a replica is promoted.
    pub down_after: Span,
    /// Number of replicas for which a grant waits.
    pub wait: u32,
    /// Time after which such a grant fails; zero if it waits without a limit.
    pub wait_timeout: Span,
}

/// Source of the fencing tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tokens {
    None,
    /// The service numbers the grants, in no way that matters to other code.
    Numbers,
    /// The lock's key counts its grants, and starts again when it is deleted.
    InKey,
    /// The term of the leader.
    Terms,
    /// The index of the log entry with the claim. A repeated claim keeps that of the first one.
    EntryIndex,
    /// The log entry carries the token, because the leader can answer before the commit.
    InEntry,
}
