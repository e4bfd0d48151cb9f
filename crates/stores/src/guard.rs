//! The check that each kind of store performs before it accepts a write.

use kernel::Span;

use crate::{Concurrency, Item, Op, Properties, Put, Rejection, RetryReason, StoreState, Token, Version};

/// Decision of a guard about a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Admission {
    /// The write is accepted.
    Accept {
        /// Fence after the write; `None` if the store has no fence.
        fence: Option<Token>,
        /// Entry to store with the row.
        put: Option<Put>,
    },
    /// The write was carried out before: the store answers with the stored result.
    Replay,
    /// The store cannot decide now: the client library must retry.
    Retry(RetryReason),
    /// The write is rejected.
    Reject(Rejection),
}

impl Admission {
    /// Accepts the write without changing the fence or storing an entry.
    pub const ACCEPT: Self = Self::Accept { fence: None, put: None };
}

/// Range of effects of a write. Two writes with overlapping ranges of the same item apply those
/// effects twice.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Effects {
    /// Item that the effects belong to. For generated IDs, their timestamp.
    pub of: u32,
    /// Index of the first effect.
    pub first: u32,
    /// Number of effects.
    pub count: u32,
}

/// Decides whether a store accepts a write. A guard reads no clock: the store removes expired
/// entries before it calls the guard.
pub trait Guard {
    /// Returns what the store can do.
    fn properties(&self) -> &'static Properties;

    /// Decides whether to accept a raise, a write or a finish.
    fn admit(&self, state: &StoreState, op: Op) -> Admission;

    /// Returns the fence of a new store; `None` if this kind has no fence.
    fn initial_fence(&self) -> Option<Token> {
        None
    }

    /// Returns the version to send with the answer, if this kind compares versions.
    fn version(&self, _shelf: &StoreState, _op: Op) -> Option<Version> {
        None
    }

    /// Returns how requests take time and what happens when they overlap; `None` if requests take
    /// no time.
    fn concurrency(&self) -> Option<Concurrency> {
        None
    }

    /// Returns true if a claim belongs to the worker's connection. A worker closes its connections
    /// when it stops.
    fn is_bound_to_connection(&self) -> bool {
        matches!(self.concurrency(), Some(Concurrency::Session { .. }))
    }

    /// Returns the time after which a write reaches the copy that answers reads.
    fn read_lag(&self) -> Span {
        Span::ZERO
    }

    /// Returns the maximum number of effects in one request; `None` means no limit.
    fn batch_limit(&self) -> Option<u32> {
        None
    }

    /// Returns true if a write carries a timestamp from the worker's wall clock, not a version that
    /// the worker has read.
    fn uses_client_clock(&self) -> bool {
        false
    }

    /// Returns true if a write carries the worker's address, not a version that the worker has read.
    fn uses_address(&self) -> bool {
        false
    }

    /// Returns the range of effects of a write.
    fn effects(&self, op: Op) -> Option<Effects> {
        op.item().map(|item| Effects { of: item.number, first: item.first, count: item.effects })
    }

    /// Returns the entry to store when a call has completed.
    fn result(&self, _item: Item) -> Option<Put> {
        None
    }

    /// Returns the partition that an item is written to.
    fn partition(&self, _item: Item) -> Option<u32> {
        None
    }

    /// Describes the part of a write that the store compares, for example "token 7".
    fn describe_precondition(&self, op: Op) -> Option<String> {
        Some(format!("token {}", op.precondition()?.token()?))
    }

    /// Returns the entry that the store writes when it restarts.
    fn on_restart(&self, _shelf: &StoreState) -> Option<Put> {
        None
    }

    /// Describes why a write was accepted. `fence` is the fence at the time of the check.
    fn reason(&self, op: Op, fence: Option<Token>) -> String;

    /// Describes the entries stored with the row, as names and values.
    fn shows(&self, _shelf: &StoreState) -> Vec<(String, String)> {
        Vec::new()
    }
}

/// Describes why a fence accepted a write.
pub(crate) fn fence_reason(op: Op, fence: Option<Token>) -> String {
    match (op.precondition().and_then(|precondition| precondition.token()), fence) {
        (Some(token), Some(fence)) if token > fence => format!("token {token} is above the fence {fence}"),
        (Some(token), Some(fence)) if token == fence => format!("token {token} equals the fence"),
        (Some(_), Some(_)) => "the store checked the token before the fence was raised".into(),
        (None, Some(_)) => "the claim has not changed since it was read".into(),
        (_, None) => "the store does not check tokens".into(),
    }
}
