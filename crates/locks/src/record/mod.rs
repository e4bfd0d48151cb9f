//! Protocol of services that store one record for each lock and do not judge expiry.
//!
//! A client reads the record and writes it on the condition that it has not changed since. Each
//! client decides for itself whether a lease has expired: by how long the record has not changed,
//! measured on the client's own monotonic clock.

mod client;
mod server;
mod takeover;

pub use client::ExpiryRule;
pub use client::Protocol;
pub use client::RecordRules;
pub use server::Records;
pub use server::TokenSource;
pub use takeover::Takeover;

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use kernel::{ProcessId, Span, Wall};

use crate::{GrantId, Key, Token};

/// Record of a lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct Record {
    /// Holder of the lock. `None`: the lock was released.
    pub holder: Option<ProcessId>,
    /// Length of the lease: how long the record must not change before another client may take
    /// over.
    pub duration: Span,
    /// Time of the write, by the wall clock of its client.
    pub renewed: Wall,
}

/// Record with the data that the service adds.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct StoredRecord {
    pub record: Record,
    /// Version, which each write changes. Versions are unique unless the service is restored from a
    /// backup.
    pub version: u64,
    /// Grant that the record belongs to. Renewals do not change it.
    pub grant: GrantId,
    /// Number of times that the lock has changed hands.
    pub transitions: u64,
}

/// Request of a client.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Reads the record.
    Get { lock: Key },
    /// Writes the record.
    Put(Put),
    /// Deletes the record, if it still has this version.
    Delete { lock: Key, version: u64 },
}

/// Conditional write of a record.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Put {
    pub lock: Key,
    /// Version that the record must have. `None`: there must be no record.
    pub version: Option<u64>,
    pub record: Record,
    /// True if the write is a new grant even when the record already names its writer. Otherwise
    /// such a write is a renewal.
    pub new_grant: bool,
    /// True if the write releases the grant of another client.
    #[text(skip)]
    pub frees_other: bool,
}

/// Answer of the service.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Reply {
    /// The record, if there is one.
    Got(Option<StoredRecord>),
    /// The record was written.
    Written {
        /// New version of the record.
        version: u64,
        /// Grant that the record belongs to.
        grant: GrantId,
        /// Fencing token, if one can be derived from the record.
        token: Option<Token>,
    },
    /// The record was deleted.
    Deleted,
    /// The record does not have the expected version.
    Conflict,
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Get { lock }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::Put(Put { record: Record { holder: None, .. }, .. }) | Self::Delete { .. } => {
                RequestPurpose::Release
            }
            Self::Put(Put { new_grant: true, .. }) => RequestPurpose::Claim,
            Self::Put(_) => RequestPurpose::Renewal,
            Self::Get { .. } => RequestPurpose::Query,
        }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::Got(Some(kept)) if kept.record.holder.is_some() => {
                Some(HolderState::Recorded { version: kept.version, duration: kept.record.duration })
            }
            Self::Got(_) => Some(HolderState::Free),
            _ => None,
        }
    }
    fn is_taken(&self) -> bool {
        matches!(self, Self::Got(Some(kept)) if kept.record.holder.is_some())
    }
    fn other_name(&self) -> Option<&'static str> {
        matches!(*self, Self::Got(_)).then_some("result")
    }
}
