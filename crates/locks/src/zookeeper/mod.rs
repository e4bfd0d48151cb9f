//! ZooKeeper: sessions, ephemeral sequential nodes, and a watch on the node just ahead.
//!
//! The session timeout is negotiated: 2 to 20 ticks. Any server answers pings and reads, and both
//! keep the session alive. Every half tick a follower reports the active sessions to the leader.
//! Only the leader expires sessions, in buckets of one tick. Closing a session is one transaction,
//! which also deletes its nodes. A new leader restarts every session at full length. A partitioned
//! client does not learn that its session has expired until it reaches a server again.
//!
//! Two numbers can serve as a fencing token: the zxid of the node's creation (epoch and counter),
//! or the node's sequence number, which belongs to the parent node and restarts if the parent is
//! created again.
//!
//! Not modelled: the search by GUID with which a client finds a node whose creation was not
//! confirmed (here a careful client closes the session and starts again), moving sessions, and
//! observers.
//!
//! Sources: `server/{SessionTrackerImpl,ExpiryQueue,PrepRequestProcessor,DataTree}.java`,
//! `server/quorum/{Leader,Learner,LearnerSessionTracker}.java`, Curator's `LockInternals`.

mod client;
mod kind;
mod replica;

pub use client::Protocol;
pub use kind::{Settings, ZookeeperToken};
pub use replica::{Node, Session, ZooKeeper};

use crate::kinds::{HolderReply, HolderRequest, HolderState, RequestPurpose};
use kernel::Span;

use crate::Key;

/// A request of a client or of a follower.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Request {
    /// Opens a session. Goes through the log.
    Connect {
        /// Timeout that the client requests.
        timeout: Span,
    },
    /// Keeps the session alive.
    Ping { session: u64 },
    /// Resumes a session on a new connection. The leader decides whether the session still exists.
    Reconnect { session: u64 },
    /// Sent by a follower: reports the sessions that were active.
    Touch { sessions: Vec<u64> },
    /// Creates an ephemeral sequential node under the lock's node. Goes through the log.
    Create { lock: Key, session: u64 },
    /// Deletes a node. Goes through the log.
    Delete {
        lock: Key,
        sequence: u64,
        /// Creation of the node, if its name is unique. It stands for the GUID in the name.
        #[text(skip)]
        czxid: Option<u64>,
    },
    /// Sent by the leader: deletes the node of a free lock. Goes through the log.
    DeleteContainer { lock: Key },
    /// Closes a session and deletes its nodes. Goes through the log.
    Close {
        session: u64,
        /// True if the session expired, false if the client closed it.
        expired: bool,
    },
    /// `getChildren`, answered from the server's own state.
    Children {
        lock: Key,
        /// Session of the connection; any request keeps it alive.
        session: Option<u64>,
    },
    /// `exists` with a watch, answered from the server's own state.
    Watch {
        lock: Key,
        sequence: u64,
        /// Session of the connection.
        session: Option<u64>,
    },
}

impl Request {
    /// Returns the session of the connection, for requests that do not go through the log.
    fn session(&self) -> Option<u64> {
        match self {
            Self::Ping { session } | Self::Reconnect { session } => Some(*session),
            Self::Children { session, .. } | Self::Watch { session, .. } => *session,
            _ => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum Reply {
    /// The session is open.
    Connected {
        session: u64,
        /// Negotiated timeout.
        timeout: Span,
    },
    Pong,
    /// The session does not exist: it has expired.
    Expired,
    /// The node was created.
    Created {
        /// Sequence number under the lock's node.
        sequence: u64,
        /// Transaction that created the node.
        czxid: u64,
    },
    Deleted,
    Closed,
    /// Nodes under the lock's node: sequence number and czxid of each.
    Children(Vec<(u64, u64)>),
}

impl HolderRequest for Request {
    fn query(lock: crate::Key, _grant: Option<crate::Token>, _now: kernel::Now) -> Self {
        Self::Children { lock, session: None }
    }
    fn purpose(&self) -> RequestPurpose {
        match self {
            Self::Connect { .. } | Self::Create { .. } => RequestPurpose::Claim,
            Self::Ping { .. } | Self::Reconnect { .. } => RequestPurpose::Renewal,
            Self::Delete { .. } | Self::DeleteContainer { .. } | Self::Close { .. } => {
                RequestPurpose::Release
            }
            Self::Touch { .. } | Self::Children { .. } | Self::Watch { .. } => RequestPurpose::Query,
        }
    }
    fn opens_session(&self) -> bool {
        matches!(self, Self::Connect { .. })
    }
    fn claimed_key(&self) -> Option<&Key> {
        if let Self::Create { lock, .. } = self { Some(lock) } else { None }
    }
    fn summarize(&self, entry: &mut crate::EntrySummary) {
        if let Self::Close { expired, .. } = *self {
            entry.close(expired);
        }
    }
}

impl HolderReply for Reply {
    fn holder_state(&self) -> Option<HolderState> {
        match self {
            Self::Children(nodes) => Some(HolderState::held(!nodes.is_empty())),
            _ => None,
        }
    }
    fn has_grant(&self, grant: crate::Token) -> bool {
        match self {
            Self::Children(nodes) => {
                nodes.iter().any(|(sequence, czxid)| *sequence == grant.0 || *czxid == grant.0)
            }
            _ => false,
        }
    }
    fn is_taken(&self) -> bool {
        matches!(self, Self::Children(nodes) if nodes.len() > 1)
    }
}
