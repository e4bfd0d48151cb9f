//! Queries about the holder of a lock, from processes that do not want the lock themselves.

use kernel::{Now, Span};

use super::{Msg, Request};
use crate::{EntrySummary, Key, Token, etcd};

/// Query whether a lock is held, for example by a sweeper.
#[derive(Clone, Debug)]
pub struct HolderQuery {
    lock: Key,
    /// Grant that the query is about; `None`: any grant.
    grant: Option<Token>,
    request: fn(&Key, Option<Token>, Now) -> Request,
}

/// Answer to a [`HolderQuery`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum HolderState {
    /// A client holds the lock or waits for it.
    Held,
    /// No client holds the lock.
    Free,
    /// A record names a holder. Only a client that has watched the record can tell whether the
    /// lease has expired: the record must not have changed for `duration`.
    Recorded {
        /// Version of the record.
        version: u64,
        /// Length of the lease.
        duration: Span,
    },
    /// The server does not know.
    Unknown,
}

impl HolderState {
    pub(crate) fn held(held: bool) -> Self {
        if held { Self::Held } else { Self::Free }
    }

    /// Returns the name of an answer that says only whether a lock is held.
    pub(crate) const fn name(held: bool) -> &'static str {
        if held { "held" } else { "free" }
    }
}

/// Requests of a service, of which one asks for the holder of a lock.
pub(crate) trait HolderRequest {
    /// Creates the request that asks for the holder. A service that can tell grants apart asks about
    /// `grant`, if there is one.
    fn query(lock: Key, grant: Option<Token>, now: Now) -> Self
    where
        Self: Sized;
    /// Returns the purpose of the request, by which a fault can select it.
    fn purpose(&self) -> RequestPurpose;
    /// Returns the name for pictures, if it is not the word in the trace.
    fn other_name(&self) -> Option<&'static str> {
        None
    }
    /// Returns true if the request opens a session, or asks for a lease.
    fn opens_session(&self) -> bool {
        false
    }
    /// Returns the key that the request tries to take, if it goes through a replicated log.
    fn claimed_key(&self) -> Option<&Key> {
        None
    }
    /// Completes the summary of the log entry with this request.
    fn summarize(&self, _entry: &mut EntrySummary) {}
}

/// Purpose of a client's request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestPurpose {
    /// Takes a lock, or opens the session for it.
    Claim,
    /// Renews a lease.
    Renewal,
    /// Releases a lock.
    Release,
    /// Reads or watches.
    Query,
}

/// Replies of a service, of which one names the holder of a lock.
pub(crate) trait HolderReply {
    /// Returns the state of the lock; `None` for replies to other requests.
    fn holder_state(&self) -> Option<HolderState>;
    /// Returns the name for pictures, if it is not the word in the trace.
    fn other_name(&self) -> Option<&'static str> {
        None
    }
    /// Returns true if the reply tells a client that wants the lock that another client has it.
    fn is_taken(&self) -> bool {
        false
    }
    /// Returns whether the grant that the query was about still exists. Always false for services
    /// that cannot tell grants apart.
    fn has_grant(&self, _grant: Token) -> bool {
        false
    }
}

impl HolderQuery {
    pub(super) fn new<R: HolderRequest + Into<Request>>(lock: &Key) -> Self {
        let request = |lock: &Key, grant, now| R::query(lock.clone(), grant, now).into();
        Self { lock: lock.clone(), grant: None, request }
    }

    /// Asks about the newest key of a queue in etcd, in which each grant has a key of its own.
    pub(super) fn of_etcd_queue(lock: &Key) -> Self {
        let request = |lock: &Key, grant: Option<Token>, _: Now| {
            let (prefix, revision) = (format!("{lock}/").into(), grant.map_or(u64::MAX, |grant| grant.0));
            etcd::Request::LastCreatedBefore { prefix, revision }.into()
        };
        Self { lock: lock.clone(), grant: None, request }
    }

    /// Returns the query for one grant: whether the grant with `token` still exists.
    #[must_use]
    pub fn for_grant(&self, token: Token) -> Self {
        Self { grant: Some(token), ..self.clone() }
    }

    /// Returns the message that carries the query. `id` is the sender's id for it, `now` the
    /// reading of the sender's clocks.
    pub fn msg(&self, id: u64, now: Now) -> Msg {
        (self.request)(&self.lock, self.grant, now).msg(id)
    }
}

impl Msg {
    /// Returns the answer to the [`HolderQuery`] with the id `query`, if this message is one.
    pub fn holder_state(&self, query: u64) -> Option<HolderState> {
        match self {
            Self::Etcd(etcd::Msg::Reply { id, reply }) if *id == query => match &**reply {
                etcd::Reply::Got(found) => Some(HolderState::held(found.key.is_some())),
                etcd::Reply::Failed(_) => Some(HolderState::Unknown),
                _ => None,
            },
            Self::Reply { id, reply } if *id == query => reply.holder_state(),
            _ => None,
        }
    }

    /// Returns true if this message tells a client that wants the lock that another client has it.
    pub fn is_taken(&self) -> bool {
        match self {
            Self::Etcd(etcd::Msg::Reply { reply, .. }) => match &**reply {
                etcd::Reply::Got(found) => found.key.is_some(),
                etcd::Reply::Txn(done) => !done.succeeded,
                _ => false,
            },
            Self::Reply { reply, .. } => reply.is_taken(),
            _ => false,
        }
    }

    /// Returns whether the grant with `token` still exists, if this message answers the
    /// [`HolderQuery`] with the id `query`. For services that cannot tell grants apart, the
    /// result is never [`HolderState::Held`].
    pub fn grant_state(&self, query: u64, token: Token) -> Option<HolderState> {
        let held = match self {
            Self::Etcd(etcd::Msg::Reply { reply, .. }) => match &**reply {
                etcd::Reply::Got(found) => {
                    found.key.as_ref().is_some_and(|(_, value)| value.create_revision == token.0)
                }
                _ => false,
            },
            Self::Reply { reply, .. } => reply.has_grant(token),
            _ => false,
        };
        match self.holder_state(query)? {
            HolderState::Unknown => Some(HolderState::Unknown),
            _ => Some(HolderState::held(held)),
        }
    }
}
