//! Hazelcast's CP subsystem: `FencedLock`, with sessions that live in the log.
//!
//! Lock owners, the wait queue, the sessions and each session's version are replicated: creation,
//! heartbeats, closing and expiry all go through the log. The expiry *time* of a session is not
//! replicated. Each member that applies a heartbeat sets it to `max(old, its own wall clock +
//! TTL)`, so members can disagree. Every second the leader compares its own expiry times with its
//! own wall clock and proposes to close the expired sessions, each with the version that it saw. A
//! heartbeat that commits first changes the version, and the proposal then has no effect. So all
//! members agree on every answer, whatever their clocks read. A new leader extends every session by
//! one heartbeat interval.
//!
//! The fence is the log index of the request that owns the lock. A request that waited keeps its
//! *own* index: below that of the unlock that let it in, above that of the previous owner. A
//! repeated request has the same uid and changes nothing. A session that acquires its lock again
//! keeps the fence and increments the lock count.
//!
//! Not modelled: threads (a session is one owner), `tryLock` with a timeout, the reentrancy limit,
//! members that lose their memory (CP persistence is off by default; here it is on), AP locks and
//! merging. Only the new leader extends the sessions; in the real system every member does. A
//! client closes its session when it releases the lock; the real client keeps the session for the
//! next lock.
//!
//! Sources: `cp/internal/datastructures/lock/Lock.java`,
//! `cp/internal/session/{CPSessionInfo,RaftSessionRegistry,RaftSessionService}.java`,
//! `cp/internal/session/AbstractProxySessionManager.java`, `config/cp/CPSubsystemConfig.java`.

mod client;
mod kind;
mod partition;
mod replica;

pub use client::Protocol;
pub use kind::Settings;
pub use partition::Partition;
pub use replica::LockRequest;
pub use replica::{FencedLock, Hazelcast, Session};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use kernel::Span;

use crate::{Key, Token};

/// A request of a client or of the leader.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Creates a session. Goes through the log.
    CreateSession,
    /// Keeps a session alive. Goes through the log.
    Heartbeat { session: u64 },
    /// Closes a session, releases its locks and cancels its waiting requests. Goes through the log.
    CloseSession { session: u64 },
    /// Proposed by the leader: closes the expired sessions whose version has not changed. Goes
    /// through the log.
    Expire {
        /// Session ids and versions.
        sessions: Vec<(u64, u64)>,
    },
    /// Acquires the lock or joins its queue. Goes through the log.
    Lock {
        lock: Key,
        session: u64,
        /// Id of the request; a retry has the same.
        uid: u64,
    },
    /// Releases the lock. Goes through the log.
    Unlock {
        lock: Key,
        session: u64,
        /// Id of the request; a retry has the same.
        uid: u64,
    },
    /// Asks for a notification when the session's request has left the queue.
    Await { lock: Key, session: u64 },
    /// Reads whether the lock is held.
    IsLocked { lock: Key },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, kernel::TraceText)]
pub enum Reply {
    Session {
        session: u64,
        ttl: Span,
    },
    /// The session was extended by this TTL.
    Alive(Span),
    /// The session does not exist: it was closed or has expired.
    NoSession,
    /// The session is closed.
    Closed,
    /// The session holds the lock.
    Locked {
        fence: Token,
    },
    /// The request is in the queue.
    Queued,
    /// The lock was released; false if the session did not hold it.
    Unlocked(bool),
    /// Reads whether the lock is held.
    IsLocked(bool),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::IsLocked { lock }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::CreateSession | Self::Lock { .. } => RequestPurpose::Claim,
            Self::Heartbeat { .. } => RequestPurpose::Renewal,
            Self::Unlock { .. } | Self::CloseSession { .. } => RequestPurpose::Release,
            _ => RequestPurpose::Query,
        }
    }
    fn opens_session(&self) -> bool {
        matches!(self, Self::CreateSession)
    }
    fn claimed_key(&self) -> Option<&Key> {
        if let Self::Lock { lock, .. } = self { Some(lock) } else { None }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::IsLocked(held) => Some(HolderState::held(*held)),
            _ => None,
        }
    }
    fn is_taken(&self) -> bool {
        *self == Self::Queued
    }
    fn other_name(&self) -> Option<&'static str> {
        match *self {
            Self::Unlocked(false) => Some("not-unlocked"),
            Self::IsLocked(is_held) => Some(HolderState::name(is_held)),
            _ => None,
        }
    }
}
