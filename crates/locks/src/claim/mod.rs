//! Protocol of services whose locks are claimed, renewed and released in one request each:
//! requests, answers and the client. The services differ in how their servers decide on a claim.

mod client;
mod settings;
mod table;

pub use client::Protocol;
pub use client::ReleaseRule;
pub use settings::ClaimRule;
pub use settings::RowClaim;
pub(crate) use table::next_token;
pub use table::{Claim, ClaimTable};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use crate::message_queue::Removal;
use std::rc::Rc;

use kernel::{ProcessId, Span, Wall};

use crate::{GrantId, Key, Token};

/// Processes that sign their claims with one name, but do not take over each other's. Workers have low ids, so each is
/// one bit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Namesakes(u64);

impl Namesakes {
    pub const NONE: Self = Self(0);

    #[must_use]
    pub fn with(self, process: ProcessId) -> Self {
        Self(self.0 | 1_u64.unbounded_shl(process.0.into()))
    }

    fn contains(self, process: ProcessId) -> bool {
        self.0.unbounded_shr(process.0.into()) & 1 == 1
    }
}

/// Request of a client.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Takes the lock if it is free.
    Claim {
        lock: Key,
        /// Random number that identifies the claim.
        nonce: u64,
        /// Name of the client, if the claim is not identified by its number.
        owner: Option<ProcessId>,
        /// Takes the lock even if it is not free.
        unconditional: bool,
        /// Token that the client has computed itself. `None`: the service counts.
        #[text(skip)]
        token: Option<Token>,
        /// Length of the lease. Zero: the lock does not expire.
        ttl: Span,
        /// Reading of the client's wall clock when it sent the request, for services that judge
        /// expiry by it.
        at: Wall,
    },
    /// Extends the lease, if the claim is still valid.
    Renew {
        lock: Key,
        /// Number of the claim.
        nonce: u64,
        /// Name of the client, if the claim is not identified by its number.
        owner: Option<ProcessId>,
        /// Processes whose claims the request takes for its own.
        #[text(skip)]
        namesakes: Namesakes,
        /// Extends the lease of any claim.
        #[text(skip)]
        unconditional: bool,
        /// Writes a new claim if the sender has none.
        #[text(skip)]
        overwrites: bool,
        /// Number of renewals that the claim must have had, if the client names the revision that it knows.
        #[text(skip)]
        revision: Option<u32>,
        /// Length of the new lease.
        ttl: Span,
        /// Reading of the client's wall clock when it sent the request.
        at: Wall,
    },
    /// Releases the lock, if the claim is still valid.
    Release {
        lock: Key,
        /// Number of the claim.
        nonce: u64,
        /// Name of the client, if the claim is not identified by its number.
        owner: Option<ProcessId>,
        /// Processes whose claims the request takes for its own.
        #[text(skip)]
        namesakes: Namesakes,
    },
    /// Removes the message of a queue for good.
    Acknowledge {
        lock: Key,
        /// Number of the claim.
        nonce: u64,
    },
    /// Asks a queue for its message while the consumer is busy. Only a delivery is answered.
    Prefetch {
        lock: Key,
        /// Number of the claim.
        nonce: u64,
        /// Length of the lease.
        ttl: Span,
        /// Reading of the client's wall clock when it sent the request.
        #[text(skip)]
        at: Wall,
    },
    /// Deletes the lock.
    Delete {
        lock: Key,
        /// Process that must hold it. `None`: any.
        holder: Option<ProcessId>,
    },
    /// Asks whether the claim is still valid.
    Compare {
        lock: Key,
        /// Number of the claim.
        nonce: u64,
    },
    /// Asks whether the lock is held.
    Query {
        lock: Key,
        /// Reading of the client's wall clock when it sent the request.
        at: Wall,
    },
}

impl Request {
    pub fn lock(&self) -> &Key {
        match self {
            Self::Claim { lock, .. }
            | Self::Renew { lock, .. }
            | Self::Release { lock, .. }
            | Self::Acknowledge { lock, .. }
            | Self::Prefetch { lock, .. }
            | Self::Delete { lock, .. }
            | Self::Compare { lock, .. }
            | Self::Query { lock, .. } => lock,
        }
    }

    /// Returns the sender's clock reading, if the request has one.
    pub(crate) fn at(&self) -> Option<Wall> {
        self.clone().at_mut().copied()
    }

    fn at_mut(&mut self) -> Option<&mut Wall> {
        match self {
            Self::Claim { at, .. }
            | Self::Renew { at, .. }
            | Self::Query { at, .. }
            | Self::Prefetch { at, .. } => Some(at),
            Self::Release { .. } | Self::Acknowledge { .. } | Self::Delete { .. } | Self::Compare { .. } => {
                None
            }
        }
    }

    /// Returns the request with `now` as its time of sending, for a retry: a lease counts from the
    /// request that is answered.
    pub(crate) fn sent_at(self: Rc<Self>, now: Wall) -> Rc<Self> {
        let mut again = Self::clone(&self);
        match again.at_mut() {
            Some(at) if *at != now => {
                *at = now;
                Rc::new(again)
            }
            Some(_) | None => self,
        }
    }
}

/// Answer of a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Reply {
    /// The client holds the lock.
    Granted {
        grant: GrantId,
        /// Fencing token, if the service issues tokens.
        token: Option<Token>,
    },
    /// The same for a service that tells the end of the lease by its own wall clock.
    GrantedUntil(GrantId, Wall),
    /// The claim was renewed, and such a service tells the end of the new lease.
    RenewedUntil(Wall),
    /// The claim or its renewal was stored, but too few replicas have confirmed it (`WAIT`). The server does not
    /// undo it.
    NotEnoughReplicas,
    /// Another client holds the lock.
    Taken,
    /// The claim was renewed. `false`: the claim was no longer valid.
    Renewed(bool),
    /// The claim was released. `false`: the claim was no longer valid.
    Released(bool),
    /// The message was acknowledged. `false`: the acknowledgement came too late.
    Acknowledged(bool),
    /// The queue no longer has the message.
    Gone(Removal),
    /// Answer to [`Request::Query`]: `true` if the lock is held. Answer to [`Request::Compare`]:
    /// `true` if it is held by this claim.
    IsHeld(bool),
    /// Answer to [`Request::Query`] for an item that is free, with its last token.
    Free(Token),
    /// The request was not carried out.
    Failed(&'static str),
}

impl Reply {
    /// Returns the answer of a service that also tells the end of a granted or renewed lease.
    pub(crate) fn until(self, end: Wall) -> Self {
        match self {
            Self::Granted { grant, .. } => Self::GrantedUntil(grant, end),
            Self::Renewed(true) => Self::RenewedUntil(end),
            other => other,
        }
    }

    /// Returns the end of the lease, if the answer tells it.
    pub(crate) fn end_of_lease(self) -> Option<Wall> {
        if let Self::GrantedUntil(_, end) | Self::RenewedUntil(end) = self { Some(end) } else { None }
    }
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, now: kernel::Now) -> Self {
        Self::Query { lock, at: now.wall }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::Claim { .. } | Self::Prefetch { .. } => RequestPurpose::Claim,
            Self::Renew { .. } => RequestPurpose::Renewal,
            Self::Release { .. } | Self::Acknowledge { .. } | Self::Delete { .. } | Self::Compare { .. } => {
                RequestPurpose::Release
            }
            Self::Query { .. } => RequestPurpose::Query,
        }
    }
    fn claimed_key(&self) -> Option<&Key> {
        if let Self::Claim { lock, .. } = self { Some(lock) } else { None }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::IsHeld(held) => Some(HolderState::held(*held)),
            Self::Free(_) => Some(HolderState::held(false)),
            Self::Failed(_) => Some(HolderState::Unknown),
            _ => None,
        }
    }
    fn is_taken(&self) -> bool {
        *self == Self::Taken
    }
    fn other_name(&self) -> Option<&'static str> {
        match *self {
            Self::GrantedUntil(..) => Some("granted"),
            Self::RenewedUntil(_) => Some("renewed"),
            Self::Free(_) => Some(HolderState::name(false)),
            Self::Renewed(false) => Some("not-renewed"),
            Self::Released(false) => Some("not-released"),
            Self::IsHeld(is_held) => Some(HolderState::name(is_held)),
            _ => None,
        }
    }
}
