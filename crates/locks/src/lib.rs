//! Lock services and their clients.
//!
//! Each service is a module, whose file `kind.rs` has its settings and answers all questions about it: [`Lock`].
//! It has two halves. The *server half* does what the real system does. The
//! *client half* is the library that a worker embeds: it renews the lease, computes the stop time,
//! decides when to give up, waits for the lock and releases it. Most real bugs are in the client
//! half, so its behavior is configurable: [`Policy`].
//!
//! All services report through the same [`Note`]s, which keep two things apart: the service's
//! record of each grant, and the holder's belief.

pub mod chubby;
pub mod claim;
mod client;
pub mod consul;
pub mod copies;
pub mod database;
pub mod dynamodb_item;
pub mod dynamodb_lock_client;
pub mod etcd;
pub mod felix;
mod global_table;
pub mod handover;
pub mod hazelcast;
mod kinds;
pub mod kubernetes;
pub mod lab;
pub mod message_queue;
mod names;
pub mod no_lock;
mod note;
mod policy;
pub mod postgres_advisory;
pub mod postgres_row;
pub mod raft_lock;
pub mod record;
pub mod redis;
pub mod redis_replicated;
pub mod redlock;
pub mod regions;
pub mod replicated;
pub mod service;
mod standbys;
pub mod zookeeper;

pub use client::{CLIENT_CONNECTION, Client, ClientConfig, ClientTimer, ClientTypes, majority};
pub use kinds::*;
pub use names::{EntrySummary, Logged};
pub use note::{Acquired, ClockReading, DeadlineBasis, EndReason, Freed, Granted, Note, ServerNote};
pub use policy::{
    Anchor, Backoff, ClientDefaults, ClockKind, GiveUp, LossAction, LostClaim, Policy, RenewalsEnd, Wait,
};

use std::fmt;
use std::rc::Rc;

/// Name of a lock, or of a key in a service that stores keys.
pub type Key = Rc<str>;

/// Fencing token. A later grant of the same lock must have a higher token; a service that breaks
/// this rule cannot be used for fencing. Some services issue no tokens.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Hash, kernel::TraceText)]
pub struct Token(pub u64);

impl fmt::Display for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Identifies a grant of a lock. It is not a fencing token and has no order, although a service
/// that numbers its grants may use the same number for both.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Hash, kernel::TraceText)]
pub struct GrantId(pub u64);

/// Id of a lease within its service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Hash, kernel::TraceText)]
pub struct LeaseId(pub u64);

/// Event that a client reports to the worker that embeds it.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum ClientEvent {
    /// The client holds the lock.
    Acquired {
        grant: GrantId,
        /// Fencing token, if the service issues tokens.
        token: Option<Token>,
    },
    /// The client still holds the lock, and the service has issued a newer token.
    TokenChanged(Token),
    /// The lock was in jeopardy, and the client still holds it.
    JeopardyEnded,
    /// Another client holds the lock, and this one does not wait for it.
    Taken,
    /// The client lost the lock.
    Lost(EndReason),
    /// The client released the lock, as far as it could reach the service.
    Released,
    /// A plain key was written.
    PutDone,
    /// The queue no longer has the message.
    Gone(message_queue::Removal),
}
