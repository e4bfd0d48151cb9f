//! Lock services with a replicated log and client sessions, and leadership in Raft.

use super::kind::{Kind, MILLI, SECOND, Shape, WaitSupport};
use super::phrases::{LINE, LOCK, NODE, SESSIONS_DELETED_KEY, SESSIONS_KEY};
use super::{ClientDefaults, LockSection, default_client};
use derive::Read;
use format::base::limits::NODES_MAX;
use format::values::duration::Dur;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::super::{Anchor, one, yes};
use super::{Reads, five, three};

/// The servers of a Consul datacenter.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Consul {
    /// Names of the servers, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// The setting TTL: duration of a session, "10s" to "24h". Consul invalidates the session after twice this time.
    /// Default: "15s", as in `api/lock.go`.
    #[serde(default = "fifteen_seconds")]
    pub ttl: Dur,
    /// The setting LockDelay: time after the invalidation of a session during which nobody can acquire
    /// its locks. At most
    /// "60s". Default: "15s".
    #[serde(default = "fifteen_seconds")]
    pub lock_delay: Dur,
    /// Binds sessions to the check `serfHealth`: a session ends 5 to 6 s after its client's host has become
    /// unreachable, whatever its TTL. Default: true; false with the client "patroni".
    #[serde(default = "yes")]
    pub health_check: bool,
    /// Effect of an invalidated session on its locks. Default: "release".
    #[serde(default)]
    pub behavior: Behavior,
    /// Number that serves as the fencing token. Default: "lock-index", as in the sequencer.
    #[serde(default)]
    pub token: ConsulToken,
    /// Name of the leader when the simulation starts, or "none": then the servers elect one.
    /// Default: the first server.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub term: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "a_tenth")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats.
    #[serde(default = "a_second")]
    pub election_timeout: Dur,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static CONSUL: Kind = Kind {
    name: "consul",
    about: "Sessions that last up to twice their TTL. After a session ends, a lock-delay blocks its keys. The token is the LockIndex.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: Dur(Span::from_secs(10)),
    ttl_max: Some(Dur(Span::from_secs(86_400))),
    wait_support: WaitSupport::Watch,
    revision_name: "index",
    phrases: &SESSIONS_KEY,
};
/// Consul with `behavior = "delete"`.
pub(super) static CONSUL_DELETING: Kind = Kind { phrases: &SESSIONS_DELETED_KEY, ..CONSUL };

impl LockSection for Consul {
    fn kind(&self) -> &'static Kind {
        if self.behavior == Behavior::Delete { &CONSUL_DELETING } else { &CONSUL }
    }
    from_keys!(nodes, ttl, disk_latency, lock_delay);
    fn can_query_grants(&self) -> bool {
        true
    }
    // `RenewPeriodic` renews after half the TTL, and one second after a failed renewal.
    fn client_defaults(&self) -> ClientDefaults {
        let renew_every = self.ttl.0.scaled(1, 2);
        ClientDefaults { renew_every, retry: Span::from_secs(1), ..default_client(self) }
    }
}

/// The members of a Hazelcast CP group.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Hazelcast {
    /// Names of the members, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// The setting session-time-to-live-seconds: duration of a session without heartbeats. At least "1s". Default: "300s".
    #[serde(default = "three_hundred_seconds")]
    pub ttl: Dur,
    /// The setting session-heartbeat-interval-seconds: interval between heartbeats of a session. Must be shorter than `ttl`. Default: "5s".
    #[serde(default = "five_seconds")]
    pub session_heartbeat: Dur,
    /// Name of the leader when the simulation starts, or "none": then the members elect one.
    /// Default: the first member.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub term: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "a_tenth")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats.
    #[serde(default = "a_second")]
    pub election_timeout: Dur,
    /// Time that a member's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static HAZELCAST: Kind = Kind {
    name: "hazelcast",
    about: "Sessions and a FencedLock in a replicated log. Sessions expire by the leader's wall clock. The token is the log index of the owner's request.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: SECOND,
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "index",
    phrases: &LINE,
};

impl LockSection for Hazelcast {
    fn kind(&self) -> &'static Kind {
        &HAZELCAST
    }
    from_keys!(nodes, ttl, disk_latency);
    fn clients_choose_ttl(&self) -> bool {
        false
    }
    // The CP group sets the interval of the session heartbeats.
    fn client_defaults(&self) -> ClientDefaults {
        ClientDefaults { renew_every: self.session_heartbeat.0, ..default_client(self) }
    }
}

/// The replicas of a Chubby cell.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Chubby {
    /// Names of the replicas, 1 to 9. Default: ["n1", "n2", "n3", "n4", "n5"].
    #[serde(default = "five")]
    pub nodes: Vec<String>,
    /// Duration of a session's lease and of each extension, "1s" to "60s". Default: "12s". A master
    /// under load grants up to 60 s.
    #[serde(default = "twelve_seconds")]
    pub ttl: Dur,
    /// Time before the expiry of a lease at which the master answers a KeepAlive request that it
    /// has held back. Must be shorter than `ttl` and longer than the workers' `margin`. Default: a
    /// quarter of `ttl`.
    #[serde(default)]
    pub reply_before_expiry: Option<Dur>,
    /// Grace period: time for which a client with an expired lease waits for a master, in jeopardy,
    /// before it considers its session expired. Default: "45s".
    #[serde(default = "forty_five_seconds")]
    pub grace: Dur,
    /// Time after the expiry of a session during which nobody can acquire its locks. At most "60s".
    /// Default: "60s".
    #[serde(default = "a_minute")]
    pub lock_delay: Dur,
    /// Name of the master when the simulation starts, or "none": then the replicas elect one.
    /// Default: the first replica.
    #[serde(default)]
    pub leader: Option<String>,
    /// Epoch of the master when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub epoch: u64,
    /// Interval between heartbeats of the master. Default: "100ms". At least "1ms".
    #[serde(default = "a_tenth")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats. The master's own lease is one
    /// heartbeat shorter.
    #[serde(default = "a_second")]
    pub election_timeout: Dur,
    /// Time that a replica's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Chubby {
    /// Returns `reply_before_expiry`, or its default.
    pub fn effective_answer_before(&self) -> Dur {
        self.reply_before_expiry.unwrap_or(Dur(self.ttl.0.scaled(1, 4)))
    }
}

pub(super) static CHUBBY: Kind = Kind {
    name: "chubby",
    about: "Sessions with delayed KeepAlive answers and a grace period for clients. The token is the lock's generation. After a holder fails, a lock-delay blocks the lock.",
    shape: Shape::ReplicatedLog { stands_in_for: Some("Paxos") },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: SECOND,
    ttl_max: Some(Dur(Span::from_secs(60))),
    wait_support: WaitSupport::Watch,
    revision_name: "",
    phrases: &LOCK,
};

impl LockSection for Chubby {
    fn kind(&self) -> &'static Kind {
        &CHUBBY
    }
    from_keys!(nodes, ttl, disk_latency, lock_delay);
    fn can_query_grants(&self) -> bool {
        true
    }
    fn clients_choose_ttl(&self) -> bool {
        false
    }
    // Clients allow for a clock drift of 1 % over at most two leases: the current lease and the wait
    // for its extension.
    fn client_defaults(&self) -> ClientDefaults {
        ClientDefaults { margin: self.ttl.0.scaled(1, 50), ..default_client(self) }
    }
}

/// Effect of an invalidated session on its locks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Behavior {
    /// The locks are released.
    #[default]
    Release,
    /// The keys of the locks are deleted, so that the LockIndex starts at 1 again.
    Delete,
}

/// Number that serves as the fencing token in Consul.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ConsulToken {
    /// The LockIndex of the key.
    #[default]
    LockIndex,
    /// The ModifyIndex of the key when the lock was acquired.
    ModifyIndex,
}

/// The servers of a ZooKeeper ensemble.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Zookeeper {
    /// Names of the servers, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// Session timeout that clients request. The servers grant 2 to 20 ticks. Default: "10s".
    #[serde(default = "ten_seconds")]
    pub ttl: Dur,
    /// The setting tickTime: unit of the session timeouts. At least "1ms". Default: "2s", as in the sample configuration.
    #[serde(default = "two_seconds")]
    pub tick: Dur,
    /// Number that serves as the fencing token. Default: "czxid".
    #[serde(default)]
    pub token: ZookeeperToken,
    /// Deletes the parent node of a lock together with its last child, as some clients do. The next
    /// sequence number is 0 again. Default: false.
    #[serde(default)]
    pub delete_parent: bool,
    /// The setting znode.container.checkIntervalMs: interval at which the leader deletes the parent nodes
    /// of free locks. Curator creates them as container nodes. The next sequence number is 0 again.
    /// "0s": they are no container nodes. Default: "1m".
    #[serde(default = "a_minute")]
    pub container_check: Dur,
    /// Name of the leader when the simulation starts, or "none": then the servers elect one.
    /// Default: the first server.
    #[serde(default)]
    pub leader: Option<String>,
    /// Epoch of the leader when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub epoch: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "a_tenth")]
    pub heartbeat: Dur,
    /// The setting syncLimit: number of ticks after which servers give up a silent leader, and a leader
    /// gives up without a majority. Default: 5, as in the sample configuration.
    #[serde(default = "five_ticks")]
    pub sync_limit: u64,
    /// Time that servers without a leader need to elect one. Default: "300ms". At least two heartbeats.
    #[serde(default = "three_tenths")]
    pub election_timeout: Dur,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static ZOOKEEPER: Kind = Kind {
    name: "zookeeper",
    about: "Sessions and ephemeral sequential nodes in a replicated log. The leader expires sessions once per tick. The token is the node's czxid.",
    shape: Shape::ReplicatedLog { stands_in_for: Some("Zab") },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "zxid",
    phrases: &NODE,
};

impl LockSection for Zookeeper {
    fn kind(&self) -> &'static Kind {
        &ZOOKEEPER
    }
    from_keys!(nodes, ttl, disk_latency);
    fn granted_ttl(&self) -> Dur {
        Dur(self.ttl.0.clamp(self.tick.0.times(2), self.tick.0.times(20)))
    }
    fn can_query_grants(&self) -> bool {
        true
    }
    // The client pings after a third of the granted timeout, and at least every 10 s
    // (`MAX_SEND_PING_INTERVAL`). It notices a silent connection after two thirds of the timeout.
    // Curator then waits for another whole timeout before it reports `LOST`.
    fn client_defaults(&self) -> ClientDefaults {
        let defaults = default_client(self);
        ClientDefaults {
            renew_every: defaults.renew_every.min(Span::from_secs(10)),
            timeout: defaults.renew_every,
            anchor: Anchor::Failure,
            ..defaults
        }
    }
}

/// Raft leadership as the lock. Each worker asks a node of its own: the first worker the first
/// node, and so on.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RaftLock {
    /// Names of the nodes, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// Time for which a worker continues after its node has confirmed that it leads. At least
    /// "1ms". Default: "1s", one election timeout.
    #[serde(default = "a_second")]
    pub ttl: Dur,
    /// Method by which a node verifies that it leads. Default: "read-index".
    #[serde(default)]
    pub reads: Reads,
    /// Name of the leader when the simulation starts, or "none": then the nodes elect one. Default:
    /// the first node.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub term: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "a_tenth")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats.
    #[serde(default = "a_second")]
    pub election_timeout: Dur,
    /// Time that a node's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static RAFT: Kind = Kind {
    name: "raft",
    about: "Raft leadership as the lock. Each worker asks its own node whether that node is the leader. The token is the term.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur(Span::from_millis(500))),
    revision_name: "index",
    phrases: &LOCK,
};

impl LockSection for RaftLock {
    fn kind(&self) -> &'static Kind {
        &RAFT
    }
    from_keys!(nodes, ttl, disk_latency);
}

/// Number that serves as the fencing token in ZooKeeper.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ZookeeperToken {
    /// The id of the transaction that created the node: epoch and counter.
    #[default]
    Czxid,
    /// The node's sequence number, which starts at 0.
    Sequence,
}

const fn a_tenth() -> Dur {
    Dur(Span::from_millis(100))
}
const fn a_second() -> Dur {
    Dur::secs(1)
}
const fn two_seconds() -> Dur {
    Dur::secs(2)
}
const fn twelve_seconds() -> Dur {
    Dur::secs(12)
}
const fn forty_five_seconds() -> Dur {
    Dur::secs(45)
}
const fn a_minute() -> Dur {
    Dur::secs(60)
}
const fn five_seconds() -> Dur {
    Dur::secs(5)
}
const fn three_hundred_seconds() -> Dur {
    Dur::secs(300)
}
const fn ten_seconds() -> Dur {
    Dur::secs(10)
}
const fn fifteen_seconds() -> Dur {
    Dur::secs(15)
}
const fn five_ticks() -> u64 {
    5
}
const fn three_tenths() -> Dur {
    Dur(Span::from_millis(300))
}
