//! Settings of an etcd cluster.

use super::LockSection;
use super::kind::{Kind, MILLI, Shape, WaitSupport};
use super::phrases::KEY;
use derive::Read;
use format::base::limits::NODES_MAX;
use format::values::duration::Dur;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::super::{ClockKind, one, yes};
use super::three;

/// The members of an etcd cluster.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Etcd {
    /// Names of the members, 1 to 9, usually an odd number. Clients try them in this order.
    /// Default: ["n1", "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// TTL of a lease. At least "1ms", and longer than the `margin` of each worker. Default: "60s",
    /// as in a session of etcd's client.
    #[serde(default = "session")]
    pub ttl: Dur,
    /// Name of the leader when the simulation starts, or "none": then the members elect one, which
    /// takes about one election timeout. Default: the first member.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub term: u64,
    /// Revision of the store when the simulation starts. The next key is created at the next
    /// revision. Default: 1, an empty store.
    #[serde(default = "one")]
    pub revision: u64,
    /// The setting heartbeat-interval: interval between heartbeats of the leader. At least "1ms". Default: "100ms", as in etcd.
    #[serde(default)]
    pub heartbeat: Option<Dur>,
    /// The setting election-timeout: time without a heartbeat until an election. A member waits for one to almost two election timeouts, drawn in steps of
    /// the heartbeat interval. At least two heartbeats. Default: "1s", as in etcd.
    #[serde(default)]
    pub election_timeout: Option<Dur>,
    /// Makes members run a pre-vote before they campaign. Default: true, as in etcd since 3.5.
    #[serde(default = "yes")]
    pub pre_vote: bool,
    /// Makes a leader step down when it has not heard from a majority for one election timeout.
    /// Default: true, as in etcd.
    #[serde(default = "yes")]
    pub check_quorum: bool,
    /// Method by which the leader answers linearizable reads. Default: "read-index", as in etcd.
    #[serde(default)]
    pub reads: Reads,
    /// Clock by which leases expire. Default: "monotonic", as in etcd since 3.1.
    #[serde(default = "monotonic")]
    pub clock: ClockKind,
    /// Interval at which the leader looks for expired leases. "0s" revokes a lease at the instant
    /// of its expiry. Default: "500ms", as in etcd.
    #[serde(default)]
    pub expiry_check: Option<Dur>,
    /// Time that a new leader adds to the full TTL of every lease. Default: one election timeout,
    /// as in etcd.
    #[serde(default)]
    pub promote_extend: Option<Dur>,
    /// Minimum TTL. Shorter leases are extended to it. Default: 1.5 election timeouts in whole
    /// heartbeats, rounded up to whole seconds, as in etcd.
    #[serde(default)]
    pub min_ttl: Option<Dur>,
    /// Lease checkpoints. Default: none, as in etcd.
    #[serde(default)]
    pub checkpoint: Option<Checkpoint>,
    /// Number that a restore from a backup adds to the revision, as `etcdutl snapshot restore
    /// --bump-revision --mark-compacted`. It must exceed the number of revisions since the backup;
    /// otherwise the cluster issues tokens a second time. Default: 0.
    #[serde(default)]
    pub restore_bump: u64,
    /// Makes a client that has waited in the queue verify that its own key still exists. Default:
    /// true, as in `Mutex` since 3.5. `Election.Campaign` and older versions of `Mutex` do not
    /// verify it: they assume that they hold the lock even if their lease has expired in the queue.
    #[serde(default = "yes")]
    pub recheck_own_key: bool,
    /// Time that a member's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
    /// The setting snapshot-count: number of log entries between two snapshots of a member. Default:
    /// 10000, as in etcd.
    #[serde(default = "ten_thousand")]
    pub snapshot_every: u64,
    /// Instants at which other clients of the cluster write a key. Each write uses one revision. At
    /// most 1,000.
    #[serde(default)]
    pub background_writes: Vec<Dur>,
}

impl Etcd {
    /// Returns the minimum TTL: 1.5 election timeouts in whole heartbeats, rounded up to whole
    /// seconds, unless the document sets `min_ttl`.
    pub fn effective_min_ttl(&self) -> Dur {
        self.min_ttl.unwrap_or_else(|| {
            let heartbeat = self.heartbeat.map_or(Span::from_millis(100), |heartbeat| heartbeat.0);
            let election_timeout = self.election_timeout.unwrap_or(Dur::secs(1));
            let ticks = election_timeout.0.div_floor(heartbeat) * 3 / 2;
            Dur(heartbeat.times(ticks).rounded_up_to(Span::from_secs(1)))
        })
    }
}

pub(super) static ETCD: Kind = Kind {
    name: "etcd",
    about: "Leases and keys in a replicated log. Leases expire by the leader's monotonic clock. The token is the key's create revision.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "revision",
    phrases: &KEY,
};

impl LockSection for Etcd {
    fn kind(&self) -> &'static Kind {
        &ETCD
    }
    from_keys!(nodes, ttl, disk_latency);
    fn granted_ttl(&self) -> Dur {
        self.ttl.max(self.effective_min_ttl())
    }
    fn background_writes(&self) -> &[Dur] {
        &self.background_writes
    }
    fn can_query_grants(&self) -> bool {
        true
    }
}

const fn session() -> Dur {
    Dur::secs(60)
}
const fn monotonic() -> ClockKind {
    ClockKind::Monotonic
}
const fn ten_thousand() -> u64 {
    10_000
}

/// Method by which a leader answers linearizable reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// After a round of heartbeats that confirms its leadership.
    #[default]
    ReadIndex,
    /// Under a leader lease, one heartbeat shorter than an election timeout. Faster, but only as
    /// reliable as the members' clocks.
    Lease,
    /// Immediately. Relies on check-quorum to depose an old leader in time (`ReadOnlyLeaseBased` in
    /// etcd-io/raft).
    CheckQuorum,
}

/// Lease checkpoints: the leader writes the remaining TTL of each lease to the log.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Checkpoint {
    /// Interval between checkpoints. etcd uses "5m".
    pub every: Dur,
    /// Unit to which the remaining TTL is rounded up. Default: "1s", as in etcd.
    #[serde(default)]
    pub unit: Option<Dur>,
}
