//! Settings of the lock service, for each kind of service.

/// Implements methods of [`LockSection`] that return the keys of the same names.
macro_rules! from_keys {
    (nodes, ttl $(, $key:ident)*) => {
        fn nodes(&self) -> &[String] {
            &self.nodes
        }
        fn ttl(&self) -> Dur {
            if self.never_expires() { Dur::default() } else { self.ttl }
        }
        fn never_expires(&self) -> bool {
            self.ttl == Dur::NEVER
        }
        fn ttl_mut(&mut self) -> Option<&mut Dur> {
            Some(&mut self.ttl)
        }
        $(fn $key(&self) -> Dur {
            self.$key
        })*
    };
}

mod claims;
mod connections;
mod etcd;
mod felix;
mod kind;
mod phrases;
mod queue;
mod records;
mod sessions;

use std::borrow::Cow;

use derive::Read;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

pub use self::claims::*;
pub use self::connections::*;
pub use self::etcd::*;
pub use self::felix::*;
pub use self::kind::*;
pub use self::phrases::LockPhrases;
pub use self::queue::*;
pub use self::records::*;
pub use self::sessions::*;
use super::{Anchor, GiveUp, LossAction, Worker};
use crate::product::Preset;
use format::read::Keys;
use format::values::duration::Dur;

/// Registers the lock services. Each line names the variant, its section in a document and its
/// [`Kind`].
macro_rules! lock_services {
    ($d:tt $($(#[$doc:meta])* $Service:ident($Section:ident) = $kind:path,)*) => {
        /// The lock service.
        #[derive(Clone, Debug, PartialEq, Read)]
        #[cfg_attr(feature = "schema", derive(JsonSchema), schemars(tag = "kind"))]
        #[serde(rename_all = "kebab-case")]
        #[read(kind = "a lock service")]
        pub enum Lock {
            $($(#[$doc])* $Service($Section),)*
        }

        /// All kinds, in display order.
        pub const KINDS: &[&Kind] = &[$(&$kind,)*];

        /// Binds `$section` to the settings inside a [`Lock`], whatever its kind, and evaluates
        /// `$value`.
        #[macro_export]
        macro_rules! with_lock_section {
            ($d lock:expr, $d section:ident => $d value:expr) => {
                match $d lock {
                    $($d crate::model::Lock::$Service($d section) => $d value,)*
                }
            };
        }
    };
}

lock_services! { $
    /// etcd: leases and keys in a replicated log. The fencing token is the key's create revision.
    Etcd(Etcd) = etcd::ETCD,
    /// ZooKeeper: sessions and ephemeral sequential nodes. Each client watches the node just ahead
    /// of its own.
    Zookeeper(Zookeeper) = sessions::ZOOKEEPER,
    /// Consul: sessions and keys. After a session is invalidated, its locks cannot be acquired for
    /// the lock-delay.
    Consul(Consul) = sessions::CONSUL,
    /// Hazelcast: a FencedLock. Its sessions are stored in a replicated log and expire by the
    /// leader's wall clock.
    Hazelcast(Hazelcast) = sessions::HAZELCAST,
    /// Chubby: sessions with a grace period. The fencing token is the lock's generation. After a
    /// holder's session has expired, its lock cannot be acquired for the lock-delay.
    Chubby(Chubby) = sessions::CHUBBY,
    /// Raft leadership: the leader holds the lock, and its term is the fencing token.
    Raft(RaftLock) = sessions::RAFT,
    /// Redis: a key with a random value that expires by the server's wall clock. There is no
    /// fencing token.
    Redis(Redis) = claims::REDIS,
    /// Redis with asynchronous replicas. When the primary fails, a replica is promoted.
    RedisReplicated(RedisReplicated) = claims::REDIS_REPLICATED,
    /// Redlock: the same key on several independent Redis servers. A client that has set the key on
    /// a majority of them holds the lock.
    Redlock(Redlock) = claims::REDLOCK,
    /// A Kubernetes Lease with client-go's leader election. A candidate takes over when the record
    /// has not changed for a full lease duration on the candidate's monotonic clock.
    Kubernetes(Kubernetes) = records::KUBERNETES,
    /// An item in DynamoDB with an expiry time and an epoch. Each client compares the expiry time
    /// with its own wall clock.
    DynamodbItem(DynamodbItem) = claims::DYNAMODB_ITEM,
    /// Amazon's DynamoDB Lock Client. A waiting client takes over when the record's version has not
    /// changed for a full lease duration on the client's monotonic clock.
    DynamodbLockClient(DynamodbLockClient) = records::DYNAMODB_LOCK_CLIENT,
    /// A row in PostgreSQL with holder, expiry time and token. It expires by the server's wall
    /// clock.
    PostgresRow(PostgresRow) = claims::POSTGRES_ROW,
    /// Felix: a cache key with a TTL, written with conditional puts. The fencing token is the log
    /// offset of the last put.
    Felix(Felix) = felix::FELIX,
    /// PostgreSQL advisory locks. They last as long as a connection and have neither a lease nor a
    /// fencing token.
    PostgresAdvisory(PostgresAdvisory) = connections::POSTGRES_ADVISORY,
    /// A flag that names the single writer, stored in several copies. The next writer waits for the
    /// length of the lease plus a margin before it starts.
    Handover(Handover) = claims::HANDOVER,
    /// A lock in the memory of one process: holder, expiry time and token, with a single clock.
    Lab(Lab) = claims::LAB,
    /// A queue that lends a message to one consumer at a time, as SQS, Service Bus and Kafka do. `acquire`
    /// receives the message, and `release` acknowledges it. There is no fencing token.
    MessageQueue(MessageQueue) = queue::MESSAGE_QUEUE,
    /// No lock service: all workers run at the same time, and only the store can protect the data.
    None(NoLock) = claims::NONE,
}

/// Kinds whose lock is a plain key or row. Others can shorten or delete it.
pub(crate) const PLAIN_KINDS: [&str; 4] = ["redis", "postgres-row", "dynamodb-item", "lab"];
/// Kinds whose `ttl` can be "never".
pub(crate) const KINDS_WITHOUT_EXPIRY: [&str; 5] =
    ["redis", "redis-replicated", "postgres-row", "dynamodb-item", "lab"];

/// Section of a document that configures one kind of lock service.
pub(crate) trait LockSection {
    fn kind(&self) -> &'static Kind;
    /// Returns the names of the servers.
    fn nodes(&self) -> &[String] {
        &[]
    }
    /// Returns the configured duration of a lease; zero if the service has no leases.
    fn ttl(&self) -> Dur {
        Dur::default()
    }
    /// Returns true for `ttl = "never"`.
    fn never_expires(&self) -> bool {
        false
    }
    /// Returns the key with the duration of a lease, if the service has leases.
    fn ttl_mut(&mut self) -> Option<&mut Dur> {
        None
    }
    /// Returns whether each client chooses the duration of its own leases.
    fn clients_choose_ttl(&self) -> bool {
        true
    }
    /// Returns the duration of a lease as granted: some services adjust the requested duration.
    fn granted_ttl(&self) -> Dur {
        self.ttl()
    }
    fn disk_latency(&self) -> Dur {
        Dur::default()
    }
    /// Returns the instants at which other clients of the service write a key.
    fn background_writes(&self) -> &[Dur] {
        &[]
    }
    /// Returns the time for which a lock cannot be acquired after its lease has expired.
    fn lock_delay(&self) -> Dur {
        Dur::default()
    }
    /// Returns the number of servers that must have a grant for it to be valid.
    fn grant_quorum(&self) -> usize {
        1
    }
    /// Returns true if a store can ask the service whether the grant of a token still exists.
    fn can_query_grants(&self) -> bool {
        false
    }
    fn client_defaults(&self) -> ClientDefaults {
        default_client(self)
    }
}

/// Returns the defaults of most client libraries: they renew after a third of the lease.
fn default_client(section: &(impl LockSection + ?Sized)) -> ClientDefaults {
    let renew_every = Span::from_micros(section.granted_ttl().as_micros() / 3);
    ClientDefaults {
        margin: Span::ZERO,
        renew_every,
        timeout: Span::from_secs(1),
        retry: Span::from_millis(500),
        anchor: Anchor::Sent,
        give_up: GiveUp::StopTime,
        on_loss: LossAction::Report,
        retransmit: false,
    }
}

impl Lock {
    /// Returns the keys of this kind of service with their comments.
    pub(crate) fn keys(&self) -> &'static [(&'static str, &'static str)] {
        fn of<T: Keys>(_: &T) -> &'static [(&'static str, &'static str)] {
            T::KEYS
        }
        with_lock_section!(self, section => of(section))
    }
    pub(crate) fn section(&self) -> &dyn LockSection {
        with_lock_section!(self, section => section)
    }
    /// Returns the service with the lease that a worker requests.
    pub fn for_worker(&self, worker: &Worker) -> Cow<'_, Self> {
        let mut lock = Cow::Borrowed(self);
        if let Some(ttl) = worker.ttl {
            lock.to_mut().set_ttl(ttl);
        }
        if worker.client == Some(Preset::Patroni) {
            match lock.to_mut() {
                // Consul ends a session after twice its TTL, so Patroni asks for half of its own.
                Self::Consul(session) => {
                    session.ttl = Dur(session.ttl.0.scaled(1, 2).max(Span::from_secs(10)));
                    session.lock_delay = Dur::default();
                }
                Self::Kubernetes(record) => record.jitter = false,
                _ => {}
            }
        }
        lock
    }
    pub(crate) fn set_ttl(&mut self, ttl: Dur) {
        with_lock_section!(self, section => section.ttl_mut()).into_iter().for_each(|key| *key = ttl);
    }
    /// Returns true for `ttl = "never"`. Such a lock has no lease, so its `ttl` is zero.
    pub fn never_expires(&self) -> bool {
        self.section().never_expires()
    }
    /// Returns true if a client checks that the lock is free, and takes it with a second request.
    pub fn checks_then_claims(&self) -> bool {
        match self {
            Self::Redis(Redis { claim, .. }) | Self::RedisReplicated(RedisReplicated { claim, .. }) => {
                *claim == RedisClaim::CheckThenSet
            }
            Self::PostgresRow(PostgresRow { claim, .. }) | Self::DynamodbItem(DynamodbItem { claim, .. }) => {
                *claim == RowClaim::CheckThenWrite
            }
            _ => false,
        }
    }
    /// Returns true if each grant has a fencing token.
    pub fn issues_tokens(&self) -> bool {
        match self {
            Self::Redis(Redis { token, .. }) | Self::RedisReplicated(RedisReplicated { token, .. }) => {
                *token != RedisToken::None
            }
            Self::Redlock(_)
            | Self::PostgresAdvisory(_)
            | Self::DynamodbLockClient(_)
            | Self::MessageQueue(_)
            | Self::None(_) => false,
            _ => true,
        }
    }

    /// Returns true if the lock is a plain key or row, which an operator can delete.
    pub fn is_plain(&self) -> bool {
        PLAIN_KINDS.contains(&self.kind().name)
    }
    /// Returns whether each client chooses the duration of its own leases.
    pub fn clients_choose_ttl(&self) -> bool {
        self.section().clients_choose_ttl()
    }
    /// Returns the fixed properties of this kind of service.
    pub fn kind(&self) -> &'static Kind {
        self.section().kind()
    }
    /// Returns true if a `failover` has a target: a leader, a primary, or the only server.
    pub fn has_failover(&self) -> bool {
        self.kind().shape.has_leader() || self.nodes().len() == 1
    }
    /// Returns true if the nodes are the regions of a global table, each of which grants the lock by itself.
    pub fn has_regions(&self) -> bool {
        self.kind().shape == Shape::SingleRecord && self.nodes().len() > 1
    }
    /// Returns true if grants do not wait for the replicas, and these get each one at once. Real replicas can lag.
    pub fn has_replicas_without_lag(&self) -> bool {
        let lacks_lag = match self {
            Self::RedisReplicated(redis) => redis.lag.0 == Span::ZERO && redis.wait == 0,
            Self::Felix(felix) => felix.lag.0 == Span::ZERO && felix.consistency == Consistency::Leader,
            _ => false,
        };
        lacks_lag && self.nodes().len() > 1
    }
    /// Returns the names of the servers.
    pub fn nodes(&self) -> &[String] {
        self.section().nodes()
    }
    /// Returns the configured duration of a lease; zero if the service has no leases.
    pub fn ttl(&self) -> Dur {
        self.section().ttl()
    }
    /// Returns the duration of a lease as granted: some services adjust the requested duration.
    pub fn granted_ttl(&self) -> Dur {
        self.section().granted_ttl()
    }
    /// Returns the time that a server's disk needs to persist a write.
    pub fn disk_latency(&self) -> Dur {
        self.section().disk_latency()
    }
    /// Returns the instants at which other clients of the service write a key.
    pub fn background_writes(&self) -> &[Dur] {
        self.section().background_writes()
    }
    /// Returns the lock-delay: how long a lock cannot be acquired after its lease has expired.
    pub fn delay(&self) -> Dur {
        self.section().lock_delay()
    }
    /// Returns the number of servers that must have a grant for it to be valid.
    pub fn grant_quorum(&self) -> usize {
        self.section().grant_quorum()
    }
    /// Returns true if a store can ask the service whether the grant of a token still exists.
    pub fn can_query_grants(&self) -> bool {
        self.section().can_query_grants()
    }
    /// Returns true if the service is a database that can also hold a store's data.
    pub const fn is_database(&self) -> bool {
        matches!(self, Self::PostgresRow(_) | Self::PostgresAdvisory(_))
    }
    /// Returns the defaults of the service's client library.
    pub fn client_defaults(&self) -> ClientDefaults {
        self.section().client_defaults()
    }
}

/// Defaults of a client library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientDefaults {
    /// Time between the stop time of a holder and the expiry of its lease.
    pub margin: Span,
    /// Interval between renewals.
    pub renew_every: Span,
    /// Time to wait for an answer.
    pub timeout: Span,
    /// Pause after a request that no server has answered.
    pub retry: Span,
    pub anchor: Anchor,
    pub give_up: GiveUp,
    pub on_loss: LossAction,
    pub retransmit: bool,
}

fn named(count: usize) -> Vec<String> {
    (1..=count).map(|number| format!("n{number}")).collect()
}
fn alone() -> Vec<String> {
    named(1)
}
fn three() -> Vec<String> {
    named(3)
}
fn five() -> Vec<String> {
    named(5)
}
