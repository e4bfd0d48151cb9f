//! Registry of the services: one line for each.
//!
//! A service on a replicated log has a module with these types: the service itself, which is a
//! [`Replica`](crate::replicated::Replica), `Request`, `Reply`, and `Protocol`, the client's half. If
//! its clients use the protocol of another service, it needs only the first.

use std::rc::Rc;

use kernel::TraceText as _;

use crate::client::ClientProtocol;
use crate::replicated::Replica;
use crate::{Key, claim, etcd, handover, no_lock, postgres_advisory, record, redlock};

use super::RequestPurpose;
use super::query::{HolderReply, HolderRequest as _};
use super::{HolderQuery, HolderState};

macro_rules! services {
    (
        replicated: { $($Replicated:ident = $replicated:ident,)* }
        replicated_with_other_protocol: { $($(#[$replica_doc:meta])* $Replica:ident = $replica:ty,)* }
        other: { $($(#[$doc:meta])* $Other:ident = $other:ident,)* }
    ) => {
        /// Request of a client.
        #[derive(Clone, Debug, PartialEq, kernel::TraceText)]
        pub enum Request {
            Etcd(Rc<etcd::Request>),
            $($Replicated(Rc<crate::$replicated::Request>),)*
            $($(#[$doc])* $Other(Rc<$other::Request>),)*
        }

        /// Answer of a server, of every kind but etcd.
        #[derive(Clone, Debug, PartialEq, kernel::TraceText)]
        pub enum Reply {
            $($Replicated(Rc<crate::$replicated::Reply>),)*
            $($(#[$doc])* $Other(Rc<$other::Reply>),)*
            /// The server knows no leader. The request was not carried out.
            NoLeader,
        }

        /// Kind of lock service that a client talks to, with the state of its attempt.
        #[derive(Clone, Debug)]
        pub enum ClientKind {
            Etcd(etcd::Protocol),
            $($Replicated(crate::$replicated::Protocol),)*
            $($(#[$doc])* $Other($other::Protocol),)*
            /// Several independent servers, decided by majority.
            Redlock(redlock::Protocol),
            /// No lock service.
            NoLock(no_lock::Protocol),
        }

        /// Lock service on a replicated log.
        #[derive(Clone, Debug)]
        pub enum AnyReplica {
            $($Replicated(crate::$replicated::$Replicated),)*
            $($(#[$replica_doc])* $Replica($replica),)*
        }

        $(
            impl From<crate::$replicated::Request> for Request {
                fn from(request: crate::$replicated::Request) -> Self {
                    Self::$Replicated(Rc::new(request))
                }
            }
            impl From<crate::$replicated::Reply> for Reply {
                fn from(reply: crate::$replicated::Reply) -> Self {
                    Self::$Replicated(Rc::new(reply))
                }
            }
        )*
        $(
            impl From<$other::Request> for Request {
                fn from(request: $other::Request) -> Self {
                    Self::$Other(Rc::new(request))
                }
            }
            impl From<$other::Reply> for Reply {
                fn from(reply: $other::Reply) -> Self {
                    Self::$Other(Rc::new(reply))
                }
            }
        )*

        impl Request {
            /// Returns the purpose of the request.
            pub(super) fn purpose(&self) -> RequestPurpose {
                match self {
                    Self::Etcd(request) => request.purpose(),
                    $(Self::$Replicated(request) => request.purpose(),)*
                    $(Self::$Other(request) => request.purpose(),)*
                }
            }
        }

        impl Request {
            /// Returns the word for the request in the trace.
            pub(crate) fn inner_word(&self) -> &'static str {
                match self {
                    Self::Etcd(request) => (**request).word(),
                    $(Self::$Replicated(request) => (**request).word(),)*
                    $(Self::$Other(request) => (**request).word(),)*
                }
            }
        }

        impl Reply {
            /// Returns the word for the answer in the trace.
            pub(crate) fn inner_word(&self) -> &'static str {
                match self {
                    $(Self::$Replicated(reply) => (**reply).word(),)*
                    $(Self::$Other(reply) => (**reply).word(),)*
                    Self::NoLeader => self.word(),
                }
            }

            fn holder_reply(&self) -> Option<&dyn HolderReply> {
                Some(match self {
                    $(Self::$Replicated(reply) => &**reply,)*
                    $(Self::$Other(reply) => &**reply,)*
                    Self::NoLeader => return None,
                })
            }
        }

        impl ClientKind {
            pub(crate) fn protocol(&mut self) -> &mut dyn ClientProtocol {
                match self {
                    Self::Etcd(protocol) => protocol,
                    $(Self::$Replicated(protocol) => protocol,)*
                    $(Self::$Other(protocol) => protocol,)*
                    Self::Redlock(protocol) => protocol,
                    Self::NoLock(protocol) => protocol,
                }
            }

            /// Returns a query for the holder of a lock, for processes that do not want the lock.
            /// `has_queue`: the clients of this lock queue for it.
            pub fn holder_query(&self, lock: &Key, has_queue: bool) -> HolderQuery {
                match self {
                    Self::Etcd(_) => HolderQuery::etcd(lock, has_queue),
                    $(Self::$Replicated(_) => HolderQuery::new::<crate::$replicated::Request>(lock),)*
                    $(Self::$Other(_) => HolderQuery::new::<$other::Request>(lock),)*
                    Self::Redlock(_) | Self::NoLock(_) => HolderQuery::new::<claim::Request>(lock),
                }
            }
        }

        impl AnyReplica {
            pub(crate) fn get(&self) -> &dyn Replica {
                match self {
                    $(Self::$Replicated(service) => service,)*
                    $(Self::$Replica(service) => service,)*
                }
            }
            pub(crate) fn get_mut(&mut self) -> &mut dyn Replica {
                match self {
                    $(Self::$Replicated(service) => service,)*
                    $(Self::$Replica(service) => service,)*
                }
            }
        }
    };
}

services! {
    replicated: {
        Consul = consul,
        ZooKeeper = zookeeper,
        Hazelcast = hazelcast,
        Chubby = chubby,
        Felix = felix,
    }
    replicated_with_other_protocol: {
        /// Raft leadership as the lock.
        Raft = crate::raft_lock::RaftLock,
    }
    other: {
        /// Service whose locks are claimed, renewed and released in one request each.
        Claim = claim,
        /// PostgreSQL advisory locks.
        Advisory = postgres_advisory,
        /// Service that stores records, whose expiry the clients judge.
        Record = record,
        /// Single writer's flag on several servers.
        Handover = handover,
    }
}

impl Reply {
    /// Returns the answer to a [`HolderQuery`], if this reply is one.
    pub(super) fn holder_state(&self) -> Option<HolderState> {
        self.holder_reply().map_or(Some(HolderState::Unknown), HolderReply::holder_state)
    }

    /// Returns true if the reply tells a client that wants the lock that another client has it.
    pub(super) fn is_taken(&self) -> bool {
        self.holder_reply().is_some_and(HolderReply::is_taken)
    }

    /// Returns whether the grant still exists. Only for replies to a query about this grant.
    pub(super) fn has_grant(&self, token: crate::Token) -> bool {
        self.holder_reply().is_some_and(|reply| reply.has_grant(token))
    }
}
