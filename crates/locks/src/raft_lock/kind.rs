//! Raft leadership as a kind of lock.

use std::rc::Rc;

use super::RaftLock;
use crate::claim;
use crate::kinds::prelude::*;

/// Raft leadership as the lock. Each worker asks a node of its own: the first worker the first
/// node, and so on.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the nodes, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// Time for which a worker continues after its node has confirmed that it leads. At least
    /// "1ms". Default: "1s", one election timeout.
    #[serde(default = "seconds::<1>")]
    pub ttl: Dur,
    /// Method by which a node verifies that it leads. Default: "read-index".
    #[serde(default)]
    pub reads: Reads,
    /// Makes a leader step down when it has not heard from a majority for one election timeout. Default: false, as in
    /// etcd-io/raft; true with `reads = "lease"`, because a leader's lease relies on it.
    #[serde(default)]
    pub check_quorum: Option<bool>,
    /// Name of the leader when the simulation starts, or "none": then the nodes elect one. Default:
    /// the first node.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default = "number::<1>")]
    pub term: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "millis::<100>")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats.
    #[serde(default = "seconds::<1>")]
    pub election_timeout: Dur,
    /// Time that a node's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Settings {
    fn checks_quorum(&self) -> bool {
        self.check_quorum.unwrap_or(self.reads == Reads::Lease)
    }

    fn log(&self) -> Log<'_> {
        Log {
            leader: self.leader.as_deref(),
            term: self.term,
            heartbeat: self.heartbeat,
            election_timeout: self.election_timeout,
            reads: self.reads,
            lag: None,
        }
    }
}

const KIND: Kind = Kind {
    name: "raft",
    about: "Raft leadership as the lock. Each worker asks its own node whether that node is the leader. The token is the term.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(millis::<500>()),
    revision_name: "index",
    features: &[Feature::ChosenTtl, Feature::OwnRenewalRules],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases { service: "Raft", grant: Some("leadership"), ..Phrases::LOCK },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Leadership,
            expiry: Expiry::Server(ClockKind::Monotonic),
            replication: Replication::Log(self.log()),
            tokens: Tokens::Terms,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        (key == LockKey::ELECTION_TIMEOUT).then_some(self.election_timeout.0)
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check("term", &self.nodes, check);
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        self.reads.risks(reset!(reads = Reads::ReadIndex), all);
        risk!(all, !self.checks_quorum() && self.reads != Reads::ReadIndex => check_quorum = Some(true);
            remedy(RemedyKind::Majority, "true")
            .cause(Sign::LateWork, "leaders without a quorum do not step down")
            .warning(Rule::NoQuorum, "A leader that is cut off leads until the partition ends, beside its successor."));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let mut member = self.log().member_config(place, AnyReplica::Raft(RaftLock::default()));
        member.raft.check_quorum = self.checks_quorum();
        ServerConfig::Member(Rc::new(member))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Claim(claim::Protocol::default())
    }
}
