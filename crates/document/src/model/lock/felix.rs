//! Settings of a Felix cache, whose keys with a TTL serve as leases.

use super::LockSection;
use super::kind::{Kind, MILLI, SECOND, Shape, WaitSupport};
use super::phrases::KEY;
use derive::Read;
use format::base::limits::NODES_MAX;
use format::values::duration::Dur;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::super::one;
use super::three;

/// The brokers of a Felix cache with one shard.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Felix {
    /// Names of the brokers, 1 to 9. With `consistency = "memory"`, exactly one. Default: ["n1",
    /// "n2", "n3"].
    #[serde(default = "three")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key. At least "1ms". Default: "30s".
    #[serde(default = "half_a_minute")]
    pub ttl: Dur,
    /// Condition for the acknowledgement of a write. Default: "quorum"; Felix' own default is
    /// "leader".
    #[serde(default)]
    pub consistency: Consistency,
    /// Time between the acknowledgement of a write and its transmission to the replicas. Only with
    /// `consistency = "leader"`. Default: "100ms".
    #[serde(default = "a_tenth")]
    pub lag: Dur,
    /// Makes the owner confirm its leadership with a majority before it answers a read. Only with
    /// `consistency = "quorum"`. Default: false, the owner relies on its lease and so on the
    /// brokers' clocks.
    #[serde(default)]
    pub lease_free_reads: bool,
    /// Name of the broker that owns the shard when the simulation starts, or "none": then the
    /// brokers elect one. Default: the first broker.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the owner when the simulation starts. Default: 1.
    #[serde(default = "one")]
    pub term: u64,
    /// Interval between heartbeats of the owner. Default: "100ms". At least "1ms".
    #[serde(default = "a_tenth")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats. The owner's lease is one heartbeat
    /// shorter.
    #[serde(default = "a_second")]
    pub election_timeout: Dur,
    /// Time that a broker's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

pub(super) static FELIX: Kind = Kind {
    name: "felix",
    about: "A cache key with a TTL, written with conditional puts. It expires by the wall clock of the broker that owns it. The token is the log offset of the last put and grows with each renewal.",
    shape: Shape::ReplicatedLog { stands_in_for: Some("Felix's control plane") },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: MILLI,
    ttl_max: None,
    wait_support: WaitSupport::Watch,
    revision_name: "offset",
    phrases: &KEY,
};
/// Felix with `consistency = "memory"`: one process without a log, and without watches.
pub(super) static FELIX_MEMORY: Kind = Kind {
    shape: Shape::SingleRecord,
    nodes_max: 1,
    wait_support: WaitSupport::Poll(SECOND),
    revision_name: "version",
    ..FELIX
};

impl LockSection for Felix {
    fn kind(&self) -> &'static Kind {
        if self.consistency == Consistency::Memory { &FELIX_MEMORY } else { &FELIX }
    }
    from_keys!(nodes, ttl, disk_latency);
}

/// Condition under which a Felix cache acknowledges a write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Consistency {
    /// A majority of the replicas has stored the write.
    #[default]
    Quorum,
    /// The key's owner has received the write. The replicas receive it later.
    Leader,
    /// A single process without a log has received the write. A restart loses all data, and
    /// versions start from the clock.
    Memory,
}

const fn a_tenth() -> Dur {
    Dur(Span::from_millis(100))
}
const fn a_second() -> Dur {
    Dur::secs(1)
}
const fn half_a_minute() -> Dur {
    Dur::secs(30)
}
