//! Reasons for which a store rejects a request, asks for a retry or rolls back a transaction.

use std::fmt;

use crate::api::NO_TOKEN;
use crate::s3_manifest::Etag;
use crate::{Token, Version};

/// Reason for which a store rejected a request. The client library does not retry it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Rejection {
    /// The token is below the fence, or equal to it in a store that also rejects equal tokens.
    Fenced {
        /// Token of the write.
        token: Token,
        /// Fence at the time of the check.
        fence: Token,
    },
    /// The store requires a token, and the request has none.
    NoToken,
    /// The lock service does not have the grant.
    NoGrant {
        /// Token of the grant; `u64::MAX` if it has none.
        token: Token,
    },
    /// The claim on the row has changed since it was read.
    ClaimChanged,
    /// The row is not queued: the conditional update matched no row.
    NotQueued,
    /// A claim with this key exists.
    DuplicateKey,
    /// The writer has not claimed the row.
    NotClaimant,
    /// The writer's connection has no open transaction: none was begun, or it was rolled back.
    NoTransaction,
    /// The row's version is not the expected one.
    VersionChanged {
        /// Version that the write expects.
        sent: Version,
        /// Version of the row.
        is: Version,
    },
    /// The object's ETag is not the expected one (412), or the object does not exist (404).
    EtagChanged {
        /// ETag that the write expects; [`Version::NONE`] if the write must create the object.
        sent: Version,
        /// ETag of the object; [`Version::NONE`] if the object does not exist.
        is: Version,
    },
    /// The expected offset is not the tail of the stream.
    Offset {
        /// Offset that the write expects.
        expected: u32,
        /// Tail of the stream.
        tail: u32,
    },
    /// The worker's clock is behind the last timestamp that was used for IDs.
    ClockBehind {
        /// Timestamp of the write, in milliseconds.
        timestamp: i32,
        /// Last timestamp used, in milliseconds.
        last: i32,
    },
    /// A partition or the coordinator knows a newer epoch of the producer.
    ProducerFenced {
        /// Epoch of the producer that writes.
        epoch: u32,
        /// Newest epoch known to the partition or the coordinator.
        newest: u32,
        /// Partition that rejected the write; `None` if the coordinator rejected it.
        partition: Option<u32>,
    },
    /// A majority of the journal's nodes has promised a newer epoch.
    Epoch {
        /// Epoch of the writer.
        epoch: u32,
        /// Epoch that the nodes have promised.
        promised: u32,
    },
    /// A node of the journal has missed earlier entries.
    OutOfSync {
        /// Transaction ID of the entry.
        txid: u32,
        /// Transaction ID of the node's last entry.
        tail: u32,
    },
    /// The writer of the journal has no epoch.
    NoEpoch,
    /// Another address has reserved the store.
    Reserved,
    /// The producer's transaction was aborted because another producer took over the transactional
    /// ID.
    Aborted,
    /// Another transaction uses the fence item, and the worker does not repeat its request.
    Conflict,
}

impl Rejection {
    /// Returns [`Self::NoGrant`] for a write that may have no token.
    pub fn no_grant(token: Option<Token>) -> Self {
        Self::NoGrant { token: token.unwrap_or(Token(NO_TOKEN)) }
    }
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Fenced { token, fence } if token < fence => {
                write!(f, "token {token} is below the fence {fence}")
            }
            Self::Fenced { token, fence } => {
                write!(f, "token {token} is not above the fence {fence}, and this store rejects equal tokens")
            }
            Self::NoToken => f.write_str("no token was sent"),
            Self::NoGrant { token: Token(NO_TOKEN) } => {
                f.write_str("the lock service has no grant for the write")
            }
            Self::NoGrant { token } => write!(f, "the lock service has no grant with token {token} any more"),
            Self::ClaimChanged => f.write_str("the claim has changed since it was read"),
            Self::NotQueued => f.write_str("the row is no longer queued: 0 rows were updated"),
            Self::DuplicateKey => {
                f.write_str("a claim with this key exists: duplicate key value violates unique constraint")
            }
            Self::NotClaimant => f.write_str("the writer has not claimed the row: 0 rows were updated"),
            Self::NoTransaction => f.write_str("its connection has no open transaction"),
            Self::VersionChanged { sent: Version::NONE, is: Version(is) } => {
                write!(f, "the write expects a new row, but the row has version {is}")
            }
            Self::VersionChanged { sent: Version(sent), is: Version(is) } => {
                write!(f, "the write expects version {sent}, but the row has version {is}")
            }
            Self::EtagChanged { sent: Version::NONE, is } => {
                write!(f, "If-None-Match *, but the object exists with ETag {}: 412", Etag(is))
            }
            Self::EtagChanged { sent, is: Version::NONE } => {
                write!(f, "If-Match {}, but the object does not exist: 404", Etag(sent))
            }
            Self::EtagChanged { sent, is } => {
                write!(f, "If-Match {}, but the ETag is {}: 412", Etag(sent), Etag(is))
            }
            Self::Offset { expected, tail } => {
                write!(f, "the write expects offset {expected}, but the tail is {tail}")
            }
            Self::ClockBehind { timestamp, last } => {
                write!(f, "timestamp {timestamp} ms is behind the last timestamp used, {last} ms")
            }
            Self::ProducerFenced { epoch, newest, partition: Some(partition) } => {
                write!(f, "epoch {epoch} is below {newest}, the newest epoch in partition {partition}")
            }
            Self::ProducerFenced { epoch, newest, partition: None } => {
                write!(f, "epoch {epoch} is below {newest}, the coordinator's epoch")
            }
            Self::Epoch { epoch, promised } => {
                write!(f, "epoch {epoch} is below {promised}, which a majority has promised")
            }
            Self::OutOfSync { txid, tail } => {
                write!(f, "entry {txid} does not follow {tail}, the node's last entry")
            }
            Self::Conflict => RetryReason::Transaction.fmt(f),
            Self::NoEpoch => f.write_str("the writer has no epoch"),
            Self::Reserved => f.write_str("another address has reserved the disk (reservation conflict)"),
            Self::Aborted => {
                f.write_str("its transaction was aborted: another producer took over its transactional ID")
            }
        }
    }
}

/// Reason for which an unfinished transaction was rolled back.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum RollbackReason {
    /// The connection was closed.
    ConnectionClosed,
    /// The transaction waited too long for its next statement.
    IdleInTransaction,
}

impl fmt::Display for RollbackReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ConnectionClosed => "its connection was closed",
            Self::IdleInTransaction => "it was idle for too long (idle_in_transaction_session_timeout)",
        })
    }
}

/// Reason for which the client library must retry a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum RetryReason {
    /// Another transaction uses an item of this transaction.
    Transaction,
    /// Another upload finished during this upload (409).
    Upload,
    /// A request with the same idempotency key is in progress (409).
    InProgress,
    /// IDs with this timestamp exist already.
    SameMillisecond,
    /// The transactional ID has an open transaction, which is aborted first.
    ConcurrentTransactions,
    /// The lock service did not answer.
    LockService,
    /// Another writer is establishing its epoch.
    Epoch,
    /// The server is not the primary.
    Standby,
}

impl fmt::Display for RetryReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Transaction => "another transaction is using the fence item (TransactionConflict)",
            Self::Upload => "another upload finished meanwhile (409 ConditionalRequestConflict)",
            Self::LockService => "the lock service did not confirm the grant",
            Self::Epoch => "another writer is establishing its epoch",
            Self::Standby => "the server is not the primary",
            Self::InProgress => "a request with the same key is in progress (409)",
            Self::SameMillisecond => "IDs with this timestamp exist already",
            Self::ConcurrentTransactions => {
                "an open transaction with this ID is being aborted (CONCURRENT_TRANSACTIONS)"
            }
        })
    }
}
