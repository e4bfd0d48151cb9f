//! Single-writer handover: a flag names the current writer. Several independent copies of the flag
//! exist.
//!
//! The writer renews its lease by reading a majority of the copies. If it cannot, it stops by its
//! own monotonic clock. The next writer sets the flag, waits for the length of a lease plus a
//! margin on its own monotonic clock, and checks that the flag still names it. Only then does it
//! start, with an epoch above the old one, which it raises in the store before its first write. Two
//! writers never overlap; the price is a gap between them.

mod client;
mod kind;
mod server;

pub use client::Protocol;
pub use kind::Settings;
pub use server::{Flag, FlagServer};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use crate::{Key, Token};

/// A request that a client sends to every copy.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Reads the flag.
    Query { lock: Key },
    /// Makes the client the writer, if its epoch is above the current one.
    Set {
        lock: Key,
        /// Unique id of the claim.
        nonce: u64,
        epoch: Token,
    },
    /// Checks that the flag still names the client, and starts or renews its lease.
    Confirm {
        lock: Key,
        nonce: u64,
        /// Length of the lease on the client's clock.
        lease: kernel::Span,
    },
    /// Clears the flag if it still names the client. The epoch stays.
    Clear { lock: Key, nonce: u64 },
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Reply {
    /// State of the flag.
    FlagState {
        epoch: Token,
        /// True if the flag names a writer, or a replaced writer's lease has not expired.
        taken: bool,
    },
    /// True if the request was carried out.
    Done(bool),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Query { lock }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::Set { .. } => RequestPurpose::Claim,
            Self::Confirm { .. } => RequestPurpose::Renewal,
            Self::Clear { .. } => RequestPurpose::Release,
            Self::Query { .. } => RequestPurpose::Query,
        }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::FlagState { taken, .. } => Some(HolderState::held(*taken)),
            Self::Done(_) => None,
        }
    }
    fn is_taken(&self) -> bool {
        matches!(self, Self::FlagState { taken: true, .. })
    }
    fn other_name(&self) -> Option<&'static str> {
        matches!(*self, Self::Done(false)).then_some("refused")
    }
}
