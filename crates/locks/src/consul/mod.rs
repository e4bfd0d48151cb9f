//! Consul: sessions, and keys that a session can lock.
//!
//! A session's TTL is a promise to its holder: the leader's timer is twice as long, and a renewal
//! never goes through the log. When a session is destroyed, its locks are released or their keys
//! deleted, and the keys stay unavailable for the lock-delay (15 s). This gives a holder that lost
//! its lock time to finish what it is doing. A released lock has no such delay. The sequencer
//! consists of the key, its LockIndex and the session; deleting the key resets the LockIndex.
//!
//! By default, a session is also bound to the health check `serfHealth`: it ends when the agent on
//! its client's host no longer answers the probes of the gossip protocol. Here the leader probes the
//! host, and the other servers relay.
//!
//! Not modelled: other health checks, and default-consistency reads from a deposed leader that has
//! not yet noticed.
//!
//! Sources: `agent/consul/{session_ttl,session_endpoint,kvs_endpoint}.go`,
//! `agent/consul/state/{session,kvs,delay}.go`, `api/lock.go`; memberlist's `state.go` and `config.go`.

mod client;
mod kind;
mod replica;

pub use client::Protocol;
pub use kind::{Behavior, ConsulToken, Settings};
pub use replica::{Consul, Entry, Session};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use kernel::{Keepalive, Span};

use crate::{GrantId, Key, Token};

/// Numbers of the connections with which the leader probes hosts: the first number plus a session's id.
pub(crate) const HOST_CONNECTIONS: std::ops::Range<u64> = 1 << 62..1 << 63;

/// Failure detection of memberlist in a LAN of up to ten agents. An agent is probed about once a second
/// (`ProbeInterval`). One interval after a missed probe it is suspect, and after four more (`SuspicionMult`) failed.
const GOSSIP: Keepalive = Keepalive { idle: Span::from_secs(1), interval: Span::from_secs(1), count: 1 + 4 };

#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Creates a session. Goes through the log.
    CreateSession {
        ttl: Span,
        behavior: Behavior,
        /// Time for which the session's keys stay unavailable after its end.
        lock_delay: Span,
        /// True if the session ends when its client's host fails the health check.
        #[text(skip)]
        is_checked: bool,
    },
    /// Renews a session. Never goes through the log.
    Renew { session: u64 },
    /// Destroys a session. Goes through the log.
    DestroySession {
        session: u64,
        /// True if the TTL expired, false if the client ended the session.
        expired: bool,
    },
    /// Sent by the leader: destroys a session whose health check has failed. Goes through the log.
    FailCheck { session: u64 },
    /// `PUT /kv/key?acquire=session`.
    Acquire { key: Key, session: u64 },
    /// `PUT /kv/key?release=session`.
    Release { key: Key, session: u64 },
    /// Reads which grant holds the key.
    Get { key: Key },
    /// A blocking query: answered when the key changes.
    Watch { key: Key },
    /// Asks whether a session still holds the key.
    Compare { key: Key, session: u64 },
    /// Deletes the key with its LockIndex, unless a session holds it. Goes through the log.
    Delete { key: Key },
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Reply {
    Session {
        session: u64,
        ttl: Span,
    },
    /// The session was renewed for this TTL.
    Renewed(Span),
    NoSession,
    /// The session is gone.
    Destroyed,
    /// The session holds the key.
    Acquired {
        grant: GrantId,
        /// LockIndex or ModifyIndex, as configured.
        token: Token,
    },
    /// Another session holds the key, or the lock-delay has not passed.
    NotAcquired,
    /// The key was released; false if the session did not hold it.
    Released(bool),
    /// Token of the current holder; `None` if the key is free.
    Got(Option<Token>),
    /// Whether the session holds the key.
    IsHeld(bool),
    /// The key was deleted; false if it is held or does not exist.
    Deleted(bool),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Get { key: lock }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::CreateSession { .. } | Self::Acquire { .. } => RequestPurpose::Claim,
            Self::Renew { .. } => RequestPurpose::Renewal,
            Self::Release { .. }
            | Self::DestroySession { .. }
            | Self::FailCheck { .. }
            | Self::Delete { .. } => RequestPurpose::Release,
            Self::Get { .. } | Self::Watch { .. } | Self::Compare { .. } => RequestPurpose::Query,
        }
    }
    fn opens_session(&self) -> bool {
        matches!(self, Self::CreateSession { .. })
    }
    fn claimed_key(&self) -> Option<&Key> {
        if let Self::Acquire { key, .. } = self { Some(key) } else { None }
    }
    fn summarize(&self, entry: &mut crate::EntrySummary) {
        match *self {
            Self::DestroySession { expired, .. } => entry.close(expired),
            Self::FailCheck { .. } => entry.close(true),
            _ => {}
        }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::Got(holder) => Some(HolderState::held(holder.is_some())),
            _ => None,
        }
    }
    fn has_grant(&self, grant: crate::Token) -> bool {
        *self == Self::Got(Some(grant))
    }
    fn is_taken(&self) -> bool {
        *self == Self::NotAcquired
    }
    fn other_name(&self) -> Option<&'static str> {
        match *self {
            Self::Released(false) => Some("not-released"),
            Self::Got(_) => Some("result"),
            Self::IsHeld(is_held) => Some(HolderState::name(is_held)),
            Self::Deleted(false) => Some("not-deleted"),
            _ => None,
        }
    }
}
