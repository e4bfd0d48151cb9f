//! A Felix cache as a kind of lock: its keys with a TTL serve as leases.

use super::{Felix, MemoryCache, Protocol};
use crate::kinds::prelude::*;

/// The brokers of a Felix cache with one shard.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the brokers, 1 to 9. With `consistency = "memory"`, exactly one. Default: ["n1",
    /// "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key. At least "1ms". Default: "30s".
    #[serde(default = "seconds::<30>")]
    pub ttl: Dur,
    /// Condition for the acknowledgement of a write. Default: "leader", as in Felix; with `lease_free_reads`, "quorum".
    #[serde(default)]
    pub consistency: Option<Acknowledgement>,
    /// Time between the acknowledgement of a write and its transmission to the replicas. Only with
    /// `consistency = "leader"`. Default: "100ms".
    #[serde(default = "millis::<100>")]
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
    #[serde(default = "number::<1>")]
    pub term: u64,
    /// Interval between heartbeats of the owner. Default: "100ms". At least "1ms".
    #[serde(default = "millis::<100>")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats. The owner's lease is one heartbeat
    /// shorter.
    #[serde(default = "seconds::<1>")]
    pub election_timeout: Dur,
    /// Time that a broker's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

/// Condition under which a Felix cache acknowledges a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Consistency"))]
#[serde(rename_all = "kebab-case")]
pub enum Acknowledgement {
    /// A majority of the replicas has stored the write.
    Quorum,
    /// The key's owner has received the write. The replicas receive it later.
    Leader,
    /// A single process without a log has received the write. A restart loses all data, and
    /// versions start from the clock.
    Memory,
}

impl Settings {
    fn consistency(&self) -> Acknowledgement {
        self.consistency.unwrap_or(if self.lease_free_reads {
            Acknowledgement::Quorum
        } else {
            Acknowledgement::Leader
        })
    }

    fn log(&self) -> Log<'_> {
        let asks_majority = self.consistency() == Acknowledgement::Quorum && self.lease_free_reads;
        Log {
            leader: self.leader.as_deref(),
            term: self.term,
            heartbeat: self.heartbeat,
            election_timeout: self.election_timeout,
            reads: if asks_majority { Reads::ReadIndex } else { Reads::Lease },
            lag: (self.consistency() == Acknowledgement::Leader).then_some(self.lag.0),
        }
    }
}

const KIND: Kind = Kind {
    name: "felix",
    about: "A cache key with a TTL, written with conditional puts. It expires by the wall clock of the broker that owns it. The token is the log offset of the last put and grows with each renewal.",
    shape: Shape::ReplicatedLog { stands_in_for: Some("Felix's control plane") },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Watch,
    revision_name: "offset",
    features: &[Feature::ChosenTtl, Feature::AnswersAlone],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases { service: "Felix", ..Phrases::KEY },
};

/// Felix with `consistency = "memory"`: one process without a log, and without watches.
const IN_MEMORY: Kind = Kind {
    shape: Shape::SingleRecord,
    nodes_max: 1,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "version",
    ..KIND
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Wall),
            replication: Replication::Log(self.log()),
            tokens: Tokens::InEntry,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        (key == LockKey::ELECTION_TIMEOUT).then_some(self.election_timeout.0)
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check("term", &self.nodes, check);
        check.delay("lag", self.lag);
        if self.lease_free_reads && self.consistency() != Acknowledgement::Quorum {
            check.report("lease_free_reads", "this key requires `consistency = \"quorum\"`");
        }
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        use Acknowledgement::{Leader, Memory, Quorum};
        risk!(all, self.consistency() == Leader => consistency = Some(Quorum);
            remedy(RemedyKind::WaitForReplicas, "quorum")
            .cause(Sign::ForgottenByReplica, IS_ASYNCHRONOUS)
            .warning(Rule::LockLostOnFailover, &lost_on_failover("A broker that becomes the owner", self.lag.0)));
        risk!(all, self.consistency() == Memory => consistency = Some(Quorum);
            remedy(RemedyKind::WaitForReplicas, "quorum").cause(Sign::Forgotten, "Felix keeps nothing on disk"));
        risk!(all, self.consistency() == Quorum && !self.lease_free_reads => lease_free_reads = true;
            remedy(RemedyKind::ConfirmedReads, "true"));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let consistency = match self.consistency() {
            Acknowledgement::Memory => {
                return single(AnyService::Felix(MemoryCache::default()), Durability::Never);
            }
            Acknowledgement::Leader => super::Consistency::Leader { lag: self.lag.0 },
            Acknowledgement::Quorum => super::Consistency::Quorum,
        };
        self.log().member(place, AnyReplica::Felix(Felix::new(consistency)))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Felix(Protocol::default())
    }

    fn kind(&self) -> &'static Kind {
        if self.consistency() == Acknowledgement::Memory { &IN_MEMORY } else { &KIND }
    }
}
