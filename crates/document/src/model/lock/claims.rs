//! Lock services that acquire, renew or release a lock with a single request.

use super::LockSection;
use super::kind::{Kind, MILLI, SECOND, Shape, WaitSupport};
use super::phrases::KEY;
use derive::Read;
use format::base::limits::NODES_MAX;
use format::values::duration::Dur;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::super::ClockKind;
use super::{alone, five, three};

/// A single Redis server.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Redis {
    /// Name of the server, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key. At least "1ms", or "never". Default: "30s".
    #[serde(default = "half_a_minute")]
    pub ttl: Dur,
    /// Clock by which the server expires keys. Default: "wall", the only one that Redis has.
    #[serde(default = "wall")]
    pub clock: ClockKind,
    /// Way in which a worker takes the lock. Default: "atomic".
    #[serde(default)]
    pub claim: RedisClaim,
    /// Way in which a worker releases the lock. Default: "atomic".
    #[serde(default)]
    pub release: RedisRelease,
    /// Number that serves as the fencing token. Default: "none".
    #[serde(default)]
    pub token: RedisToken,
    /// Value of the token counter when the simulation starts. Default: 0.
    #[serde(default)]
    pub initial_counter: u64,
    /// Data that survives a crash. Default: "none".
    #[serde(default)]
    pub persistence: Persistence,
    /// Time that the disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static REDIS: Kind = Kind {
    name: "redis",
    about: "One server with SET NX PX. Keys expire by its wall clock. No token, unless you add a counter. A crash loses what was not on disk.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur(Span::from_millis(200))),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for Redis {
    fn kind(&self) -> &'static Kind {
        &REDIS
    }
    from_keys!(nodes, ttl, disk_latency);
}

/// A Redis primary with asynchronous replicas.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RedisReplicated {
    /// Names of the servers, 2 to 9, with the primary first. A failover promotes the next server in
    /// the list. Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key. At least "1ms", or "never". Default: "30s".
    #[serde(default = "half_a_minute")]
    pub ttl: Dur,
    /// Clock by which the server expires keys. Default: "wall", the only one that Redis has.
    #[serde(default = "wall")]
    pub clock: ClockKind,
    /// Way in which a worker takes the lock. Default: "atomic".
    #[serde(default)]
    pub claim: RedisClaim,
    /// Way in which a worker releases the lock. Default: "atomic".
    #[serde(default)]
    pub release: RedisRelease,
    /// Number that serves as the fencing token. Default: "none".
    #[serde(default)]
    pub token: RedisToken,
    /// Value of the token counter when the simulation starts. Default: 0.
    #[serde(default)]
    pub initial_counter: u64,
    /// Replication lag: time between a change on the primary and its transmission to the replicas.
    /// Default: "0s"; a busy primary or network adds to it.
    #[serde(default)]
    pub lag: Dur,
    /// The setting down-after-milliseconds of Sentinel: time after a ping without an answer until the
    /// primary counts as down. A replica is promoted 0.3 to 1.3 s later. Default: "30s".
    #[serde(default = "half_a_minute")]
    pub down_after: Dur,
    /// Time after which an old primary becomes a replica once it learns of a newer primary.
    /// Default: "0s". Sentinel needs at least "8s", but its clients ask it for the current primary.
    #[serde(default)]
    pub demoted_after: Dur,
    /// The setting min-replicas-to-write: number of replicas that the primary must have heard from
    /// recently to accept writes. Default: 0, as in Redis.
    #[serde(default)]
    pub min_replicas: u32,
    /// The setting min-replicas-max-lag: maximum time since the last contact with a replica that counts
    /// for `min_replicas`. Default: "10s", as in Redis.
    #[serde(default = "ten_seconds")]
    pub max_lag: Dur,
    /// Number of replicas that must have received a grant before the client gets it (the WAIT command).
    /// Default: 0.
    #[serde(default)]
    pub wait: u32,
    /// Timeout of `wait`. Must be shorter than the `renew.timeout` of the workers; otherwise they
    /// give up first. After a timeout, the key remains until the worker that set it deletes it.
    /// Default: "1s".
    #[serde(default = "a_second")]
    pub wait_timeout: Dur,
    /// Data that survives a crash. Default: "none".
    #[serde(default)]
    pub persistence: Persistence,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static REDIS_REPLICATED: Kind = Kind {
    name: "redis-replicated",
    about: "A primary that answers before its replicas have the data. A failover loses all changes that had not reached the promoted replica.",
    shape: Shape::PrimaryWithReplicas,
    nodes_min: 2,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur(Span::from_millis(200))),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for RedisReplicated {
    fn kind(&self) -> &'static Kind {
        &REDIS_REPLICATED
    }
    from_keys!(nodes, ttl, disk_latency);
}

/// Way in which a worker takes a lock in Redis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RedisClaim {
    /// `SET key value NX PX ttl`.
    #[default]
    Atomic,
    /// `SETNX`, then `EXPIRE`. A crash in between leaves a key that never expires.
    SetThenExpire,
    /// `GET`, then `SET` if there was no key. Two workers can do both at the same time.
    CheckThenSet,
}

/// Way in which a worker releases a lock in Redis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RedisRelease {
    /// A script deletes the key if it still has the worker's value.
    #[default]
    Atomic,
    /// The worker reads the key, and deletes it with a second request if the value is its own.
    CheckThenDelete,
    /// The worker deletes the key, whatever its value is.
    Delete,
}

/// Number that serves as the fencing token. Redis itself issues none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RedisToken {
    /// The lock has no token.
    #[default]
    None,
    /// A counter for each lock, incremented by the script that sets the key.
    Counter,
}

/// Data that survives the crash of a Redis server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Persistence {
    /// No recent data. Corresponds to Redis' default of occasional snapshots.
    #[default]
    None,
    /// All writes older than one second (`appendfsync everysec`, when the whole host crashes).
    Everysec,
    /// All acknowledged writes (`appendfsync always`).
    Always,
}

/// Independent Redis servers with the Redlock algorithm.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Redlock {
    /// Names of the servers, 1 to 9. Default: ["n1", "n2", "n3", "n4", "n5"].
    #[serde(default = "five")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key on each server. At least "1ms". Default: "30s".
    #[serde(default = "half_a_minute")]
    pub ttl: Dur,
    /// Clock by which the server expires keys. Default: "wall", the only one that Redis has.
    #[serde(default = "wall")]
    pub clock: ClockKind,
    /// Number of servers on which a client must have set the key. Two clients can hold the lock at once
    /// unless this is a majority. Default: a majority.
    #[serde(default)]
    pub quorum: Option<u64>,
    /// Allowance for clock drift, which clients subtract from the lease. Must be shorter than
    /// `ttl`. Default: 1 % of `ttl` plus "2ms", as the algorithm specifies.
    #[serde(default)]
    pub drift: Option<Dur>,
    /// Data that survives a crash. Default: "none".
    #[serde(default)]
    pub persistence: Persistence,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static REDLOCK: Kind = Kind {
    name: "redlock",
    about: "Several independent Redis servers. A client with the key on a majority holds the lock. Keys expire by each server's wall clock. No token.",
    shape: Shape::IndependentMajority,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur(Span::from_millis(200))),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for Redlock {
    fn kind(&self) -> &'static Kind {
        &REDLOCK
    }
    from_keys!(nodes, ttl, disk_latency);
    fn grant_quorum(&self) -> usize {
        self.quorum.map_or(self.nodes.len() / 2 + 1, |quorum| quorum as usize)
    }
}

/// A lease in a row of a PostgreSQL table.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PostgresRow {
    /// Name of the server, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "ten_seconds")]
    pub ttl: Dur,
    /// Clock from which the expiry times in the row come, and with which they are compared. Default:
    /// "server".
    #[serde(default)]
    pub timestamps: Timestamps,
    /// Way in which a worker takes the lock. Default: "atomic".
    #[serde(default)]
    pub claim: RowClaim,
    /// The row's token when the simulation starts. Default: 0, which means that the row does not
    /// exist.
    #[serde(default)]
    pub token: u64,
    /// Effect of a release on the row. Default: "keep".
    #[serde(default)]
    pub release: RowRelease,
    /// Time that the disk needs for a commit. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static POSTGRES_ROW: Kind = Kind {
    name: "postgres-row",
    about: "A row with holder, expiry time and token. The lease expires by the server's wall clock. The token survives a release.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for PostgresRow {
    fn kind(&self) -> &'static Kind {
        &POSTGRES_ROW
    }
    from_keys!(nodes, ttl, disk_latency);
}

/// Way in which a worker takes a lock that is stored in a row or an item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RowClaim {
    /// One conditional write.
    #[default]
    Atomic,
    /// A read, and a write without a condition if the lock was free. Two workers can do both at the same
    /// time.
    CheckThenWrite,
}

/// Clock from which the expiry times in a row come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Timestamps {
    /// The wall clock of the database server.
    #[default]
    Server,
    /// The wall clock of each worker. Leases overlap if the clocks differ.
    Client,
}

/// Effect of a release on the row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RowRelease {
    /// The row remains, with its token.
    #[default]
    Keep,
    /// The row is deleted, so that the next token is 1 again.
    Delete,
}

/// A lease in a DynamoDB item with an expiry time.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct DynamodbItem {
    /// Name of the table, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "ten_seconds")]
    pub ttl: Dur,
    /// Time between the expiry of a lease and the first takeover by another client, measured with
    /// that client's wall clock. Leases overlap unless this exceeds the maximum clock offset
    /// between two hosts. Default: "0s".
    #[serde(default)]
    pub clock_margin: Dur,
    /// The item's epoch when the simulation starts. Default: 0, which means that the item does not
    /// exist.
    #[serde(default)]
    pub epoch: u64,
    /// Way in which a worker takes the lock. Default: "atomic".
    #[serde(default)]
    pub claim: RowClaim,
    /// Rejects acquire requests and renewals that would move the expiry time back. Default: false.
    #[serde(default)]
    pub keep_latest_expiry: bool,
    /// Time between the expiry of the item and its deletion by DynamoDB's TTL feature. The next
    /// epoch after a deletion is 1. Default: no deletion; the real service takes up to two days.
    #[serde(default)]
    pub deleted_after: Option<Dur>,
    /// Time that the service needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static DYNAMODB_ITEM: Kind = Kind {
    name: "dynamodb-item",
    about: "An item with an expiry time and an epoch. Each client uses its own wall clock, so leases overlap if the clocks differ by more than the margin.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 3,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for DynamodbItem {
    fn kind(&self) -> &'static Kind {
        &DYNAMODB_ITEM
    }
    from_keys!(nodes, ttl, disk_latency);
}

/// A flag that names the single writer, stored in several copies.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Handover {
    /// Names of the copies, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// Time for which a writer may continue after a majority of the copies has named it. At least
    /// "1ms". Default: "10s".
    #[serde(default = "ten_seconds")]
    pub ttl: Dur,
    /// Time that the next writer waits before it starts. Writers overlap unless this is longer than
    /// `ttl`. Default: `ttl` plus "5s".
    #[serde(default)]
    pub wait: Option<Dur>,
    /// Last epoch before the simulation starts. Default: 0.
    #[serde(default)]
    pub epoch: u64,
    /// Time that a copy's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static HANDOVER: Kind = Kind {
    name: "handover",
    about: "A flag in several copies names the single writer. The next writer waits for the length of the lease plus a margin, on its own monotonic clock. The token is the epoch.",
    shape: Shape::IndependentMajority,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for Handover {
    fn kind(&self) -> &'static Kind {
        &HANDOVER
    }
    from_keys!(nodes, ttl, disk_latency);
    fn grant_quorum(&self) -> usize {
        self.nodes.len() / 2 + 1
    }
}

/// A lock in the memory of a single process.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Lab {
    /// Name of the process, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "ten_seconds")]
    pub ttl: Dur,
    /// Last token before the simulation starts. Default: 0.
    #[serde(default)]
    pub token: u64,
}

pub(super) static LAB: Kind = Kind {
    name: "lab",
    about: "Holder, expiry time and token in the memory of one process, with one clock. A restart loses all of them.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for Lab {
    fn kind(&self) -> &'static Kind {
        &LAB
    }
    from_keys!(nodes, ttl);
}

/// No lock service. Every worker acquires the lock at once.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NoLock {}

pub(super) static NONE: Kind = Kind {
    name: "none",
    about: "No lock service: all workers run at the same time. Only the store can protect the data, with a version, a unique key or an idempotency key.",
    shape: Shape::NoService,
    nodes_min: 0,
    nodes_max: 0,
    ttl_min: Dur(Span::ZERO),
    ttl_max: None,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "",
    phrases: &KEY,
};

impl LockSection for NoLock {
    fn kind(&self) -> &'static Kind {
        &NONE
    }
}

const fn wall() -> ClockKind {
    ClockKind::Wall
}
const fn a_second() -> Dur {
    Dur::secs(1)
}
pub(super) const fn half_a_minute() -> Dur {
    Dur::secs(30)
}
pub(super) const fn ten_seconds() -> Dur {
    Dur::secs(10)
}
