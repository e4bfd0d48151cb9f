//! Short names of requests, answers and log entries, for pictures of the system.

use kernel::{ProcessId, TraceText as _};

use crate::{Key, LeaseId, Request, Token, etcd, replicated};

impl Request {
    /// Returns true if the request opens a session, or asks etcd for a lease.
    pub fn opens_session(&self) -> bool {
        self.inner().opens_session()
    }

    /// Returns the key that the request tries to take, if it goes through a replicated log.
    pub fn claimed_key(&self) -> Option<&Key> {
        self.inner().claimed_key()
    }
}

impl etcd::Reply {
    /// Returns the name of the answer, such as "kept-alive".
    pub fn name(&self) -> &'static str {
        match self {
            Self::Granted { .. } => "lease-granted",
            Self::KeptAlive(None) | Self::Revoked(false) => "no-such-lease",
            Self::Txn(txn) if txn.succeeded => "txn-succeeded",
            Self::Txn(_) => "compare-failed",
            Self::Got(_) => "result",
            Self::Failed(error) => error.word(),
            Self::KeptAlive(Some(_)) | Self::Revoked(true) | Self::Watching => self.word(),
        }
    }
}

/// Content of a log entry in brief.
#[derive(Clone, Debug, PartialEq)]
pub struct EntrySummary {
    /// Name in one word, such as "session".
    pub name: &'static str,
    /// Process for which the entry was written: a client, or the server that proposed it.
    pub client: ProcessId,
    /// Client's id for its request.
    pub id: u64,
    /// Key that the entry tries to take.
    pub claims: Option<Key>,
    /// Lease to which the entry attaches that key, if the entry names it.
    pub lease: Option<LeaseId>,
    /// Token that the entry carries itself.
    pub token: Option<Token>,
}

impl EntrySummary {
    const fn new(name: &'static str, client: ProcessId, id: u64) -> Self {
        Self { name, client, id, claims: None, lease: None, token: None }
    }

    /// Names an entry that ends a session.
    pub(crate) const fn close(&mut self, has_expired: bool) {
        self.name = if has_expired { "expire" } else { "close" };
    }
}

/// State machine whose log entries can be shown.
pub trait Logged: raft::App {
    fn summary(command: &Self::Command) -> EntrySummary;
}

impl Logged for etcd::App {
    fn summary(command: &Self::Command) -> EntrySummary {
        let entry = |name| EntrySummary::new(name, command.client, command.id);
        let etcd::Action::Client(request) = &command.action else {
            return entry(command.action.word());
        };
        let (claims, lease) = request.claim().unzip();
        let name = match **request {
            etcd::Request::Grant(_) => "lease",
            etcd::Request::Txn(_) if claims.is_some() => "claim",
            _ => (**request).word(),
        };
        EntrySummary { claims: claims.cloned(), lease, ..entry(name) }
    }
}

impl Logged for replicated::App {
    fn summary(command: &Self::Command) -> EntrySummary {
        let (request, caller) = (&command.request, command.caller);
        let claims = request.claimed_key().cloned();
        let name = if request.opens_session() { "session" } else { request.name() };
        let mut entry = EntrySummary { claims, ..EntrySummary::new(name, caller.client, caller.id) };
        request.inner().summarize(&mut entry);
        entry
    }
}
