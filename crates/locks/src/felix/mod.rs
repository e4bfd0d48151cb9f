//! Felix: a cache key with a TTL is the lease. Conditional puts write the key and return its
//! version.
//!
//! A client acquires the lock with a put on condition that the key is absent. It renews with a put,
//! and releases with a delete, on condition that the key still has the client's version.
//!
//! One broker owns the key. This owner checks the condition, writes, and assigns the version in one
//! step. The version is the log offset of the put and serves as the fencing token, so every renewal
//! yields a new token. An expired entry counts as absent. The owner compares the absolute expiry in
//! the entry with its wall clock, and once a second writes a delete for each expired entry.
//! Watchers of the key are notified of that record.
//!
//! The setting `consistency` has three values:
//!
//! - `quorum`: a put is answered when a majority holds its record.
//! - `leader`: the owner answers at once, and its replicas catch up. The owner serves only while
//!   its own lease is valid.
//! - `memory`: one process without a log. A restart loses everything, and versions start from the
//!   wall clock.
//!
//! A client never repeats a conditional write after a lost answer: if the first write succeeded,
//! the second would be rejected because of it. The client reads the key and decides by its content.
//!
//! The source leaves two points open. In this model:
//!
//! - The Raft group that keeps a shard's log also elects the shard's owner, in place of a control
//!   plane.
//! - A new owner knows everything in the log. It starts with a record of its own, which advances
//!   the offset by one.
//!
//! Not modelled:
//!
//! - more than one shard
//! - the answers `quorum_timeout` and `leadership_lost`: the client gets no answer instead, and the
//!   outcome is unknown in either case
//! - watches that deliver puts
//! - compaction
//!
//! `docs/models/locks/felix.md` states the behaviour that the model assumes.

mod broker;
mod cache;
mod client;
mod kind;
mod memory;

pub use broker::{Consistency, Felix};
pub use cache::{Cache, Entry, Record, Write};
pub use client::Protocol;
pub use kind::Acknowledgement;
pub use kind::Settings;
pub use memory::MemoryCache;

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use kernel::Span;

use crate::Key;

/// Condition of a conditional write.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Condition {
    /// The key has no entry, or an expired one.
    Absent,
    Version(u64),
}

/// A request of a client, or a record that the owner writes to the log.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// `cache_put_if`.
    PutIf {
        lock: Key,
        /// Unique id of the claim, by which a client recognizes its own entry.
        nonce: u64,
        ttl: Span,
        condition: Condition,
    },
    /// `cache_delete_if`, conditional on a version.
    DeleteIf { lock: Key, version: u64 },
    /// `cache_get_versioned`.
    Get { lock: Key },
    /// `watch_cache`: asks for a notification when the key is deleted.
    Watch { lock: Key },
    /// A log record, written by the owner.
    Record(Record),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Reply {
    /// Result of a put.
    Put {
        applied: bool,
        /// Version of this put if it was applied, otherwise of the existing entry.
        version: Option<u64>,
    },
    /// Result of a delete: true if it was applied.
    Deleted(bool),
    /// Claim id and version of the current entry.
    Got(Option<(u64, u64)>),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Get { lock }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::PutIf { condition: Condition::Absent, .. } => RequestPurpose::Claim,
            Self::PutIf { .. } => RequestPurpose::Renewal,
            Self::DeleteIf { .. } => RequestPurpose::Release,
            Self::Get { .. } | Self::Watch { .. } | Self::Record(_) => RequestPurpose::Query,
        }
    }
    fn summarize(&self, entry: &mut crate::EntrySummary) {
        let Self::Record(record) = self else { return };
        entry.name = kernel::TraceText::word(&record.write);
        if let Write::Put(key, put) = &record.write {
            (entry.client, entry.claims, entry.token) =
                (put.holder, Some(key.clone()), Some(crate::Token(put.version)));
        }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::Got(found) => Some(HolderState::held(found.is_some())),
            _ => None,
        }
    }
    fn is_taken(&self) -> bool {
        matches!(self, Self::Put { applied: false, .. } | Self::Got(Some(_)))
    }
    fn other_name(&self) -> Option<&'static str> {
        Some(match *self {
            Self::Put { applied: true, .. } | Self::Deleted(true) => "applied",
            Self::Put { applied: false, .. } | Self::Deleted(false) => "not-applied",
            Self::Got(_) => "result",
        })
    }
}
