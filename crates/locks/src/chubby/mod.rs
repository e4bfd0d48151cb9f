//! Chubby: sessions kept alive by delayed answers, locks that are files, and lock generations as
//! tokens.
//!
//! One replica of the cell is the master and proves its mastership with a lease of its own.
//! Sessions and lock holders are in the log; the end of each session's lease is only in the
//! master's memory. A client always has one KeepAlive pending at the master. The master answers
//! shortly before the session's lease ends, and the answer extends the lease. The client assumes a
//! shorter lease: it counts from the instant at which it *sent* the KeepAlive, adds the time for
//! which the master held the KeepAlive back and the remaining lease, and subtracts a margin for
//! clock drift. When this local lease ends, the client is in *jeopardy*: it does not know whether
//! its session still exists. It stops acting under its locks and waits up to a grace period for a
//! master. Then either the session is safe again or it has expired.
//!
//! A new master does not know how much of each lease is left, so it extends every lease to the
//! longest that the old master can have promised. It starts a new epoch and rejects calls that
//! carry another epoch. Until every session has sent a KeepAlive in the new epoch or has ended, the
//! master only answers KeepAlives.
//!
//! A lock's generation counts how often the lock went from free to held. Lock name and generation
//! form the sequencer; the generation is the fencing token. When a holder's session *expires*, its
//! locks stay unavailable for the lock-delay that the holder asked for (at most one minute). A
//! released lock has no delay.
//!
//! Decisions made here, because the paper leaves them open:
//! - The master reports for how long it held a KeepAlive back.
//! - A KeepAlive names the last lease extension that its client knows, and is answered at once if
//!   that is not the current one.
//! - The log records that a lock is delayed, but not how much of the delay has passed: a new master
//!   restarts the delay.
//! - The rejection that names the new epoch is the fail-over event; the first KeepAlive that
//!   carries the new epoch acknowledges it.
//!
//! Not modelled: the shared mode, file contents and names, caches and their invalidation, events
//! that travel with KeepAlive answers (here they are separate messages), ephemeral files, proxies,
//! and longer leases under load. Another replica forwards a request to the master; the real one
//! answers with the master's name.
//!
//! Source: M. Burrows, "The Chubby lock service for loosely-coupled distributed systems", OSDI
//! 2006, sections 2.4, 2.8 and 2.9.

mod client;
mod kind;
mod master;
mod replica;

pub use client::Protocol;
pub use kind::Settings;
pub use master::Lease;
pub use master::LeaseState;
pub use replica::{Chubby, Config, Holder, Lock};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use kernel::{Mono, Span};

use crate::{GrantId, Key, Token};

/// A request of a client, or of the master to itself.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Opens a session. Goes through the log.
    OpenSession,
    /// Keeps the session alive. The master delays the answer until shortly before the lease ends.
    /// Never goes through the log.
    KeepAlive {
        session: u64,
        /// Master epoch that the client knows.
        epoch: u64,
        /// Last lease extension of this epoch that the client knows.
        last_extension: u64,
    },
    /// Sent by the master to itself: answers a KeepAlive after confirming that it is still the
    /// master. Never goes through the log.
    Extend {
        session: u64,
        /// Arrival of the KeepAlive on the master's clock.
        received: Mono,
    },
    /// Closes a session at its client's request. Goes through the log.
    CloseSession {
        session: u64,
        /// Master epoch that the client knows.
        epoch: u64,
    },
    /// Proposed by the master: ends a session whose lease has expired. Goes through the log.
    Expire { session: u64 },
    /// Acquires the lock in exclusive mode, if it is free. Goes through the log.
    Acquire {
        lock: Key,
        session: u64,
        /// Master epoch that the client knows.
        epoch: u64,
        /// Time for which the lock stays unavailable if the session expires.
        lock_delay: Span,
    },
    /// Releases the lock. Goes through the log.
    Release {
        lock: Key,
        session: u64,
        /// Master epoch that the client knows.
        epoch: u64,
    },
    /// Proposed by the master: ends a lock-delay. Goes through the log.
    EndDelay {
        lock: Key,
        /// Generation whose holder expired.
        generation: u64,
    },
    /// Checks a sequencer: is the lock held in this generation, or in any if `None`?
    CheckSequencer { lock: Key, generation: Option<u64> },
    /// Sent by the master to itself: checks a sequencer after confirming that it is still the
    /// master. Never goes through the log.
    Validate { lock: Key, generation: Option<u64> },
    /// Asks for a notification when the lock becomes available.
    Watch { lock: Key },
}

impl Request {
    /// Returns a copy of the request that carries the epoch `now`.
    fn in_epoch(&self, now: u64) -> Self {
        let mut same = self.clone();
        match &mut same {
            Self::KeepAlive { epoch, .. }
            | Self::CloseSession { epoch, .. }
            | Self::Acquire { epoch, .. }
            | Self::Release { epoch, .. } => *epoch = now,
            _ => {}
        }
        same
    }

    /// Returns the epoch that the request carries, if any.
    fn epoch(&self) -> Option<u64> {
        match self {
            Self::KeepAlive { epoch, .. }
            | Self::CloseSession { epoch, .. }
            | Self::Acquire { epoch, .. }
            | Self::Release { epoch, .. } => Some(*epoch),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, kernel::TraceText)]
pub enum Reply {
    /// The session is open.
    Opened {
        session: u64,
        epoch: u64,
        /// Length of the first lease.
        lease: Span,
    },
    /// Current state of the session's lease.
    Lease {
        /// Number of the latest extension in this epoch.
        extension: u64,
        /// Time for which the master held the KeepAlive back.
        held_back: Span,
        /// Remaining time of the lease.
        remaining: Span,
    },
    /// Rejected: the master's epoch is this one, not the epoch of the request.
    Epoch(u64),
    /// Rejected: the new master still waits for a KeepAlive of some sessions.
    Recovering,
    /// The session does not exist: it was closed or has expired.
    NoSession,
    /// The session is closed.
    Closed,
    /// The session holds the lock.
    Acquired {
        grant: GrantId,
        /// Generation of the lock, which is the fencing token.
        generation: Token,
    },
    /// Another session holds the lock, or the lock-delay has not passed.
    NotAcquired,
    /// The lock was released; false if the session did not hold it.
    Released(bool),
    /// Result of a sequencer check.
    Sequencer(bool),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::CheckSequencer { lock, generation: grant.map(|grant| grant.0) }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::OpenSession | Self::Acquire { .. } => RequestPurpose::Claim,
            Self::KeepAlive { .. } => RequestPurpose::Renewal,
            Self::Release { .. } | Self::CloseSession { .. } => RequestPurpose::Release,
            _ => RequestPurpose::Query,
        }
    }
    fn opens_session(&self) -> bool {
        matches!(self, Self::OpenSession)
    }
    fn claimed_key(&self) -> Option<&Key> {
        if let Self::Acquire { lock, .. } = self { Some(lock) } else { None }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::Sequencer(valid) => Some(HolderState::held(*valid)),
            _ => None,
        }
    }
    fn has_grant(&self, _grant: crate::Token) -> bool {
        *self == Self::Sequencer(true)
    }
    fn is_taken(&self) -> bool {
        *self == Self::NotAcquired
    }
    fn other_name(&self) -> Option<&'static str> {
        match *self {
            Self::Released(false) => Some("not-released"),
            Self::Sequencer(is_valid) => Some(if is_valid { "valid" } else { "invalid" }),
            _ => None,
        }
    }
}
