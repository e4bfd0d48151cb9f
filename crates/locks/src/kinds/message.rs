//! Messages between servers and clients of every kind.

use std::rc::Rc;

use kernel::{ProcessId, Wall};

use super::{HolderRequest as _, Reply, Request, RequestPurpose};
use crate::{Key, claim, copies, etcd, regions, replicated};

/// Message between servers and clients.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Msg {
    /// Message from or to an etcd server.
    Etcd(etcd::Msg),
    /// Message between servers that keep their service without a replicated log.
    Peer(Rc<Peer>),
    /// Message between members of a replicated log.
    Member(replicated::PackedMsg),
    /// From a server: the watch that this request asked for is active.
    WatchStarted {
        /// Id that the client gave to the request.
        id: u64,
    },
    /// To a server: request of a client.
    Request {
        /// Id that the client gave to the request.
        id: u64,
        request: Request,
    },
    /// From a server: answer to a request.
    Reply {
        /// Id that the client gave to the request.
        id: u64,
        reply: Reply,
    },
    /// From a server: the event that this request waits for has happened.
    WatchTriggered {
        /// Id that the client gave to the request.
        id: u64,
    },
    /// To Redis: a heartbeat of a job, or a run of the reaper.
    Reaper(crate::redis::reaper::Command),
}

/// Message between the servers of one service, without a replicated log.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Peer {
    /// Between a primary and its replicas.
    Copies(copies::Peer),
    /// Between the regions of a global table.
    Region(regions::Peer),
}

impl Request {
    /// Returns the message that carries this request. `id` is the client's id for it.
    pub fn msg(&self, id: u64) -> Msg {
        match self {
            Self::Etcd(request) => Msg::Etcd(etcd::Msg::Request { id, request: request.clone() }),
            _ => Msg::Request { id, request: self.clone() },
        }
    }

    /// Returns the request with `now`, the sender's wall clock, as its time of sending, if the
    /// service uses that time.
    pub(crate) fn sent_at(self, now: Wall) -> Self {
        match self {
            Self::Claim(request) => Self::Claim(request.sent_at(now)),
            _ => self,
        }
    }
}

/// Meaning of a message for the client that receives it. The number is the id of the request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ClientMessage {
    /// Answer to the request.
    Reply(u64),
    /// The watch is active.
    WatchStarted(u64),
    /// The event that the request waits for has happened.
    WatchTriggered(u64),
    /// Not a message for clients.
    Nothing,
}

impl Msg {
    /// Returns the message with which an operator promotes a replica to primary.
    pub fn promote() -> Self {
        Self::Peer(Rc::new(Peer::Copies(copies::Peer::Promote)))
    }

    /// Returns the message with which an operator deletes a lock, if `holder` has it or is `None`.
    pub fn force_unlock(lock: Key, holder: Option<ProcessId>) -> Self {
        Request::from(claim::Request::Delete { lock, holder }).msg(0)
    }

    /// Returns the id of the request that this message carries, answers or reports on, if a client
    /// sends or receives the message.
    pub fn request_id(&self) -> Option<u64> {
        match self {
            Self::Etcd(msg) => msg.request_id(),
            Self::Request { id, .. } | Self::Reply { id, .. } | Self::WatchTriggered { id } => Some(*id),
            Self::WatchStarted { id } => Some(*id),
            Self::Peer(_) | Self::Member(_) | Self::Reaper(_) => None,
        }
    }

    /// Returns the id of the request that this message carries, if a client sends the message.
    pub fn sent_request_id(&self) -> Option<u64> {
        match self {
            Self::Etcd(etcd::Msg::Request { id, .. }) | Self::Request { id, .. } => Some(*id),
            _ => None,
        }
    }

    /// Returns the purpose of the request that a client sends with this message.
    pub fn purpose(&self) -> Option<RequestPurpose> {
        match self {
            Self::Etcd(etcd::Msg::Request { request, .. }) => Some(request.purpose()),
            Self::Request { request, .. } => Some(request.inner().purpose()),
            _ => None,
        }
    }

    /// Reports if a server sent the message to another one.
    pub fn is_between_servers(&self) -> bool {
        match self {
            Self::Etcd(msg) => msg.request_id().is_none(),
            Self::Peer(_) | Self::Member(_) => true,
            Self::WatchStarted { .. }
            | Self::Request { .. }
            | Self::Reply { .. }
            | Self::WatchTriggered { .. }
            | Self::Reaper(_) => false,
        }
    }

    /// Returns the meaning of the message for a client.
    pub(crate) fn for_client(&self) -> ClientMessage {
        match self {
            Self::Etcd(etcd::Msg::Reply { id, reply }) if **reply == etcd::Reply::Watching => {
                ClientMessage::WatchStarted(*id)
            }
            Self::Etcd(etcd::Msg::Reply { id, .. }) => ClientMessage::Reply(*id),
            Self::Etcd(etcd::Msg::Deleted { id, .. }) | Self::WatchTriggered { id } => {
                ClientMessage::WatchTriggered(*id)
            }
            Self::Reply { id, .. } => ClientMessage::Reply(*id),
            Self::WatchStarted { id } => ClientMessage::WatchStarted(*id),
            _ => ClientMessage::Nothing,
        }
    }

    /// Returns the revision that this message shows to a client. The service must never fall back behind
    /// an acknowledged revision.
    pub fn acked_revision(&self) -> Option<u64> {
        match self {
            Self::Etcd(etcd::Msg::Reply { reply, .. }) => match &**reply {
                etcd::Reply::Txn(done) => Some(done.revision),
                etcd::Reply::Got(found) => Some(found.revision),
                _ => None,
            },
            Self::Etcd(etcd::Msg::Deleted { revision, .. }) => Some(*revision),
            _ => None,
        }
    }
}

impl From<etcd::Request> for Request {
    fn from(request: etcd::Request) -> Self {
        Self::Etcd(Rc::new(request))
    }
}

impl From<etcd::Msg> for Msg {
    fn from(msg: etcd::Msg) -> Self {
        Self::Etcd(msg)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Messages are moved and stored often. Variants with larger bodies keep them in an `Rc`.
    #[test]
    fn messages_of_all_kinds_are_small() {
        assert_eq!(size_of::<Msg>(), 32);
    }
}
