//! Registry of the kinds of lock service: one line for each.
//!
//! A line has the kind's name and its module, whose `Settings` are a [`LockKind`]. Then follow the parts that the module
//! does not share with another kind:
//!
//! - `protocol NAME`: it has `Request`, `Reply` and `Protocol`, the client's half. The name appears in traces.
//! - `client NAME`: it has only `Protocol`, and sends the requests of [`claim`].
//! - `replica TYPE`: its server is this [`Replica`] on a replicated log.
//! - `service TYPE`: its server is this [`Service`], without a log.

use std::rc::Rc;

use format::Read;
use format::read::Keys as _;
use kernel::TraceText as _;

use super::prelude::{Kind, LockKind, LockSample};
use super::query::{HolderReply, HolderRequest};
use super::view::{Describe as _, StateView};
use super::{HolderQuery, HolderState};
use crate::client::ClientProtocol;
use crate::replicated::Replica;
use crate::service::Service;
use crate::{Key, claim, etcd, record};

macro_rules! locks {
    ($d:tt $(
        $(#[$doc:meta])* $Kind:ident = $module:ident
        $(, protocol $Protocol:ident)? $(, client $Client:ident)? $(, replica $Replica:ident)? $(, service $Service:ident)?;
    )*) => {
        /// The lock service.
        #[derive(Clone, Debug, PartialEq, Read)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(tag = "kind"))]
        #[serde(rename_all = "kebab-case")]
        #[read(kind = "a lock service")]
        pub enum Lock {
            $($(#[$doc])* $Kind(crate::$module::Settings),)*
        }

        /// All kinds, in display order.
        pub const KINDS: &[&Kind] = &[$(crate::$module::Settings::KIND,)*];
        /// The keys of each kind.
        pub const KEYS: &[&[&str]] = &[$(crate::$module::Settings::NAMES,)*];
        pub(super) const SAMPLES: &[&[LockSample]] = &[$(crate::$module::Settings::SAMPLES,)*];

        /// Evaluates `$value` with the settings inside a [`Lock`]. Unlike a trait object, this leaves the methods that a
        /// program does not call out of its download.
        macro_rules! each {
            ($d lock:expr, $d settings:ident => $d value:expr) => {
                match $d lock {
                    $(Lock::$Kind($d settings) => $d value,)*
                }
            };
        }
        pub(super) use each;

        protocols! {
            { $($($Protocol = $module,)?)* Claim = claim, Record = record, }
            { $($($Client = $module,)?)* }
        }
        servers! {
            /// Lock service on a replicated log.
            AnyReplica: Replica { $($($Kind = crate::$module::$Replica,)?)* Logged = crate::replicated::Logged, }
        }
        servers! {
            /// Lock service that a single server keeps.
            AnyService: Service { $($($Kind = crate::$module::$Service,)?)* Records = record::Records, Copies = crate::copies::Copies, }
        }
    };
}

macro_rules! servers {
    ($(#[$doc:meta])* $Any:ident: $Trait:ident { $($Kind:ident = $Server:ty,)* }) => {
        $(#[$doc])*
        #[derive(Clone, Debug)]
        pub enum $Any {
            $($Kind($Server),)*
        }

        impl $Any {
            pub(crate) fn get(&self) -> &dyn $Trait {
                match self { $(Self::$Kind(server) => server,)* }
            }
            pub(crate) fn get_mut(&mut self) -> &mut dyn $Trait {
                match self { $(Self::$Kind(server) => server,)* }
            }
            pub(crate) fn describe(&self, view: &mut StateView<'_>) {
                match self { $(Self::$Kind(server) => server.describe(view),)* }
            }
        }
    };
}

macro_rules! protocols {
    ({ $($Protocol:ident = $module:ident,)* } { $($Client:ident = $client:ident,)* }) => {
        /// Request of a client.
        #[derive(Clone, Debug, PartialEq, kernel::TraceText)]
        pub enum Request {
            Etcd(Rc<etcd::Request>),
            $($Protocol(Rc<crate::$module::Request>),)*
        }

        /// Answer of a server, of every kind but etcd.
        #[derive(Clone, Debug, PartialEq, kernel::TraceText)]
        pub enum Reply {
            $($Protocol(Rc<crate::$module::Reply>),)*
            /// The server knows no leader. The request was not carried out.
            NoLeader,
        }

        /// Kind of lock service that a client talks to, with the state of its attempt.
        #[derive(Clone, Debug)]
        pub enum ClientKind {
            Etcd(etcd::Protocol),
            $($Protocol(crate::$module::Protocol),)*
            $($Client(crate::$client::Protocol),)*
        }

        $(
            impl From<crate::$module::Request> for Request {
                fn from(request: crate::$module::Request) -> Self {
                    Self::$Protocol(Rc::new(request))
                }
            }
            impl From<crate::$module::Reply> for Reply {
                fn from(reply: crate::$module::Reply) -> Self {
                    Self::$Protocol(Rc::new(reply))
                }
            }
        )*

        impl Request {
            pub(crate) fn inner(&self) -> &dyn HolderRequest {
                match self {
                    Self::Etcd(request) => &**request,
                    $(Self::$Protocol(request) => &**request,)*
                }
            }

            /// Returns the name of the request, such as "keep-alive".
            pub fn name(&self) -> &'static str {
                self.inner().other_name().unwrap_or(match self {
                    Self::Etcd(request) => (**request).word(),
                    $(Self::$Protocol(request) => (**request).word(),)*
                })
            }
        }

        impl Reply {
            pub(crate) fn inner(&self) -> Option<&dyn HolderReply> {
                Some(match self {
                    $(Self::$Protocol(reply) => &**reply,)*
                    Self::NoLeader => return None,
                })
            }

            /// Returns the name of the answer, such as "granted". A refusal has a name of its own.
            pub fn name(&self) -> &'static str {
                match self {
                    $(Self::$Protocol(reply) => reply.other_name().unwrap_or((**reply).word()),)*
                    Self::NoLeader => self.word(),
                }
            }
        }

        impl ClientKind {
            pub(crate) fn protocol(&mut self) -> &mut dyn ClientProtocol {
                match self {
                    Self::Etcd(protocol) => protocol,
                    $(Self::$Protocol(protocol) => protocol,)*
                    $(Self::$Client(protocol) => protocol,)*
                }
            }

            /// Returns a query for the holder of a lock, for processes that do not want the lock.
            /// `has_queue`: the clients of this lock queue for it.
            pub fn holder_query(&self, lock: &Key, has_queue: bool) -> HolderQuery {
                match self {
                    Self::Etcd(_) if has_queue => HolderQuery::of_etcd_queue(lock),
                    Self::Etcd(_) => HolderQuery::new::<etcd::Request>(lock),
                    $(Self::$Protocol(_) => HolderQuery::new::<crate::$module::Request>(lock),)*
                    $(Self::$Client(_))|* => HolderQuery::new::<claim::Request>(lock),
                }
            }
        }
    };
}

locks! { $
    /// etcd: leases and keys in a replicated log. The fencing token is the key's create revision.
    Etcd = etcd;
    /// ZooKeeper: sessions and ephemeral sequential nodes. Each client watches the node just ahead
    /// of its own.
    Zookeeper = zookeeper, protocol ZooKeeper, replica ZooKeeper;
    /// Consul: sessions and keys. After a session is invalidated, its locks cannot be acquired for
    /// the lock-delay.
    Consul = consul, protocol Consul, replica Consul;
    /// Hazelcast: a FencedLock. Its sessions expire by the wall clock of the leading member. Only the CP Subsystem
    /// keeps them in a replicated log.
    Hazelcast = hazelcast, protocol Hazelcast, replica Hazelcast, service Partition;
    /// Chubby: sessions with a grace period. The fencing token is the lock's generation. After a
    /// holder's session has expired, its lock cannot be acquired for the lock-delay.
    Chubby = chubby, protocol Chubby, replica Chubby;
    /// Raft leadership: the leader holds the lock, and its term is the fencing token.
    Raft = raft_lock, replica RaftLock;
    /// Redis: a key with a random value that expires by the server's wall clock. There is no
    /// fencing token.
    Redis = redis, service Redis;
    /// Redis with asynchronous replicas. When the primary fails, a replica is promoted.
    RedisReplicated = redis_replicated;
    /// Redlock: the same key on several independent Redis servers. A client that has set the key on
    /// a majority of them holds the lock.
    Redlock = redlock, client Redlock;
    /// A Kubernetes Lease with client-go's leader election. A candidate takes over when the record
    /// has not changed for a full lease duration on the candidate's monotonic clock.
    Kubernetes = kubernetes;
    /// An item in DynamoDB with an expiry time and an epoch. Each client compares the expiry time
    /// with its own wall clock.
    DynamodbItem = dynamodb_item, service DynamodbItem;
    /// Amazon's DynamoDB Lock Client. A waiting client takes over when the record's version has not
    /// changed for a full lease duration on the client's monotonic clock.
    DynamodbLockClient = dynamodb_lock_client;
    /// A row in PostgreSQL with holder, expiry time and token. It expires by the server's wall
    /// clock.
    PostgresRow = postgres_row, service PostgresRow;
    /// Felix: a cache key with a TTL, written with conditional puts. The fencing token is the log
    /// offset of the last put.
    Felix = felix, protocol Felix, replica Felix, service MemoryCache;
    /// PostgreSQL advisory locks. They last as long as a connection and have neither a lease nor a
    /// fencing token.
    PostgresAdvisory = postgres_advisory, protocol Advisory, service Postgres;
    /// A flag that names the single writer, stored in several copies. The next writer waits for the
    /// length of the lease plus a margin before it starts.
    Handover = handover, protocol Handover, service FlagServer;
    /// A lock in the memory of one process: holder, expiry time and token, with a single clock.
    Lab = lab, service Lab;
    /// A queue that lends a message to one consumer at a time, as SQS, Service Bus and Kafka do. `acquire`
    /// receives the message, and `release` acknowledges it. There is no fencing token.
    MessageQueue = message_queue, service MessageQueue;
    /// No lock service: all workers run at the same time, and only the store can protect the data.
    None = no_lock, client NoLock;
}

impl Reply {
    /// Returns the answer to a [`HolderQuery`], if this reply is one.
    pub(super) fn holder_state(&self) -> Option<HolderState> {
        self.inner().map_or(Some(HolderState::Unknown), HolderReply::holder_state)
    }

    /// Returns true if the reply tells a client that wants the lock that another client has it.
    pub(super) fn is_taken(&self) -> bool {
        self.inner().is_some_and(HolderReply::is_taken)
    }

    /// Returns whether the grant still exists. Only for replies to a query about this grant.
    pub(super) fn has_grant(&self, token: crate::Token) -> bool {
        self.inner().is_some_and(|reply| reply.has_grant(token))
    }
}
