//! The part of etcd's API that locks are built from.

use std::rc::Rc;

use kernel::{ProcessId, Span};

use super::App;
use crate::{Key, LeaseId, RequestPurpose};

/// Message between servers and clients.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Msg {
    /// Between servers: message of the replicated log.
    Peer(raft::Message<App>),
    /// Request of a client.
    Request {
        /// Client's id for the request, which it never uses twice.
        id: u64,
        request: Rc<Request>,
    },
    /// Answer of a server.
    Reply {
        /// Client's id for the request.
        id: u64,
        reply: Rc<Reply>,
    },
    /// From a follower to the leader: a request that only the leader can answer. etcd sends these
    /// keep-alives over the peers' HTTP connection.
    Forward {
        client: ProcessId,
        /// Client's id for the request.
        id: u64,
        request: Rc<Request>,
    },
    /// From the leader to the follower, which passes the answer on to its client.
    ForwardReply {
        client: ProcessId,
        /// Client's id for the request.
        id: u64,
        reply: Rc<Reply>,
    },
    /// A watched key was deleted.
    Deleted {
        /// Id of the watch request.
        id: u64,
        /// Revision of the deletion.
        revision: u64,
    },
}

impl Msg {
    /// Returns the id of the request that this message carries, answers or reports on, if a client
    /// sends or receives the message.
    pub fn request_id(&self) -> Option<u64> {
        match self {
            Self::Reply { id, .. } | Self::Deleted { id, .. } | Self::Request { id, .. } => Some(*id),
            Self::Peer(_) | Self::Forward { .. } | Self::ForwardReply { .. } => None,
        }
    }
}

/// Request of a client.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Grants a lease of this length. Goes through the log.
    Grant(Span),
    /// Renews a lease. Never goes through the log.
    KeepAlive(LeaseId),
    /// Revokes a lease and deletes the keys attached to it. Goes through the log.
    Revoke(LeaseId),
    /// Runs a transaction. Goes through the log.
    Txn(Txn),
    /// Reads one key: linearizably, after a round of the leader's heartbeats, or from the server's
    /// own state.
    Get {
        key: Key,
        /// Reads the server's own state, which may be stale.
        serializable: bool,
    },
    /// Reads the newest key with this prefix that was created at this revision or before: the one
    /// just ahead in a queue.
    LastCreatedBefore { prefix: Key, revision: u64 },
    /// Notifies the client when this key is deleted at revision `from` or later.
    WatchDelete { key: Key, from: u64 },
}

impl Request {
    /// Returns the key that a transaction attaches to a lease, with that lease.
    pub(crate) fn claim(&self) -> Option<(&Key, LeaseId)> {
        let Self::Txn(txn) = self else { return None };
        txn.then.iter().find_map(|op| match op {
            KvOp::Put { key, lease: Some(lease), .. } => Some((key, *lease)),
            _ => None,
        })
    }
}

impl crate::kinds::HolderRequest for Request {
    fn query(key: Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Get { key, serializable: false }
    }
    fn other_name(&self) -> Option<&'static str> {
        self.opens_session().then_some("lease-grant")
    }
    fn opens_session(&self) -> bool {
        matches!(self, Self::Grant(_))
    }
    fn claimed_key(&self) -> Option<&Key> {
        Some(self.claim()?.0)
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::Grant(_) | Self::Txn(_) => RequestPurpose::Claim,
            Self::KeepAlive(_) => RequestPurpose::Renewal,
            Self::Revoke(_) => RequestPurpose::Release,
            Self::Get { .. } | Self::LastCreatedBefore { .. } | Self::WatchDelete { .. } => {
                RequestPurpose::Query
            }
        }
    }
}

/// Transaction: compares, and then runs one of two lists of operations atomically, at a single
/// revision.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Txn {
    pub compare: Compare,
    /// Operations to run if the comparison holds.
    pub then: Vec<KvOp>,
    /// Operations to run if the comparison fails.
    pub otherwise: Vec<KvOp>,
}

/// Comparison with a key's current state. All fields of a missing key are 0, except its value: a
/// comparison with the value of a missing key always fails (`server/etcdserver/txn/txn.go`,
/// `applyCompare`).
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Compare {
    pub key: Key,
    pub field: Field,
    pub relation: Relation,
    /// Number to compare the field with.
    pub with: u64,
}

/// Field of a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Field {
    /// Revision at which the key was created.
    CreateRevision,
    /// Revision at which the key was last changed.
    ModRevision,
    /// Number of changes since the key was created, including its creation.
    Version,
    Value,
}

/// Relation that must hold between the field and the given number.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Relation {
    Equal,
    NotEqual,
    Greater,
    Less,
}

/// Operation of a transaction.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum KvOp {
    /// Writes a key.
    Put {
        key: Key,
        value: u64,
        /// Lease to attach the key to.
        lease: Option<LeaseId>,
    },
    Delete(Key),
    Get(Key),
    /// Reads the oldest key with a prefix.
    GetFirstCreated(Key),
}

/// Answer of a server.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Reply {
    /// The lease was granted.
    Granted {
        lease: LeaseId,
        /// Length of the lease, which is longer than requested if the request was below the
        /// minimum.
        ttl: Span,
    },
    /// The lease was renewed for this long, counted from the answer. `None`: there is no such
    /// lease.
    KeptAlive(Option<Span>),
    /// The lease was revoked. `false`: there was no such lease.
    Revoked(bool),
    /// Result of a transaction.
    Txn(TxnReply),
    /// Result of a read.
    Got(Found),
    /// The watch is active.
    Watching,
    /// The request failed, or its outcome is unknown.
    Failed(EtcdError),
}

/// Result of a transaction.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct TxnReply {
    /// Result of the comparison.
    pub succeeded: bool,
    /// Revision of the store after the transaction.
    pub revision: u64,
    /// Results of the transaction's reads, in order.
    pub found: Vec<Option<(Key, super::KeyValue)>>,
}

/// Result of a read.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub struct Found {
    /// Revision of the store at the time of the read.
    pub revision: u64,
    /// The key, if it exists.
    pub key: Option<(Key, super::KeyValue)>,
}

/// Reason why a request failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum EtcdError {
    /// The server knows no leader.
    NoLeader,
    /// The server leads, but has not taken over the leases yet.
    NotPrimary,
    /// The transaction attaches a key to a lease that does not exist.
    LeaseNotFound,
    /// A lease with this id exists already, because the grant was applied before (gRPC code 9).
    LeaseExists,
    /// The transaction changes a key twice (gRPC code 3).
    DuplicateKey,
}

impl Txn {
    /// Returns whether one of the lists puts a key that it also puts or deletes in another
    /// operation (`server/etcdserver/api/v3rpc/key.go`, `checkTxnRequest`). Deleting a key twice is
    /// allowed.
    pub fn changes_a_key_twice(&self) -> bool {
        [&self.then, &self.otherwise].into_iter().any(|ops| {
            ops.iter().enumerate().any(|(index, op)| {
                let KvOp::Put { key, .. } = op else { return false };
                ops.iter().enumerate().any(|(other, op)| other != index && op.changes() == Some(key))
            })
        })
    }
}

impl KvOp {
    /// Returns the key that the operation changes.
    fn changes(&self) -> Option<&Key> {
        match self {
            Self::Put { key, .. } | Self::Delete(key) => Some(key),
            Self::Get(_) | Self::GetFirstCreated(_) => None,
        }
    }
}

impl EtcdError {
    /// Describes the error.
    pub fn text(self) -> &'static str {
        match self {
            Self::NoLeader => "no leader",
            Self::NotPrimary => "the leader has not taken over the leases yet",
            Self::LeaseNotFound => "no such lease",
            Self::LeaseExists => "there is such a lease already",
            Self::DuplicateKey => "a key is changed twice in one transaction",
        }
    }
}

/// Entry of the log.
#[derive(Clone, Debug, kernel::TraceText)]
pub struct Command {
    /// Server that proposed the entry, and that answers the client once the entry is applied.
    pub origin: ProcessId,
    /// Client that sent the request. For an expiry or a checkpoint, the server itself.
    pub client: ProcessId,
    /// Client's id for the request.
    pub id: u64,
    pub action: super::Action,
}
