//! Redlock as a kind of lock.

use super::{Protocol, default_drift};
use crate::kinds::prelude::*;
use crate::majority;
use crate::redis::{Persistence, Redis, RedisToken};

/// Independent Redis servers with the Redlock algorithm.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 1 to 9. Default: ["n1", "n2", "n3", "n4", "n5"].
    #[serde(default = "nodes::<5>")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key on each server. At least "1ms". Default: "30s".
    #[serde(default = "seconds::<30>")]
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

impl Settings {
    fn effective_quorum(&self) -> usize {
        self.quorum.map_or(majority(self.nodes.len()), |quorum| quorum as usize)
    }

    fn effective_drift(&self) -> Span {
        self.drift.map_or_else(|| default_drift(self.ttl.0), Span::from)
    }
}

const KIND: Kind = Kind {
    name: "redlock",
    about: "Several independent Redis servers. A client with the key on a majority holds the lock. Keys expire by each server's wall clock. No token.",
    shape: Shape::IndependentMajority,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(millis::<200>()),
    revision_name: "",
    features: &[
        Feature::ChosenTtl,
        Feature::OnlyWallClock,
        Feature::ReplicasInOtherKind,
        Feature::AsksAllAtOnce,
        Feature::ExpiresOnTime,
    ],
    known_defaults: &[WorkerKey::WAIT],
    remedies: &[],
    phrases: Phrases { service: "Redlock", ..Phrases::KEY },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample { has_token: false, ..LockSample::of(sample!("node-redlock.js", Run, Redlock)) }];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(self.clock),
            replication: Replication::Independent { quorum: self.effective_quorum() },
            tokens: Tokens::None,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        (key == LockKey::DRIFT).then_some(self.effective_drift())
    }

    fn check(&self, check: &mut Check<'_>) {
        if let Some(quorum) = self.quorum {
            check.up_to("quorum", quorum, self.nodes.len() as u64);
        }
        check.delay("drift", self.drift);
        if let Some(drift) = self.drift.filter(|drift| *drift >= self.ttl) {
            check.report(
                "drift",
                format!("a drift of {drift} is too long for a lease of {} (`lock.ttl`)", self.ttl),
            );
        }
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        self.persistence.risks(RedisToken::None, None, reset!(persistence = Persistence::Always), all);
        let (quorum, servers) = (self.effective_quorum(), self.nodes.len());
        let majority = majority(servers);
        let quorum_is = |what: &str| format!("the quorum, {quorum} of {servers} servers, is {what} majority");
        risk!(all, quorum < majority => quorum = None;
            remedy(RemedyKind::Majority, &majority.to_string())
            .cause(Sign::EarlyGrant, &quorum_is("no"))
            .warning(Rule::NoQuorum, &format!("Two workers can have the key on {quorum} of {servers} servers each. A majority is {majority}.")));
        risk!(all, quorum > majority => quorum = None;
            remedy(RemedyKind::Majority, &majority.to_string()).cause(Sign::NoEarlyGrant, &quorum_is("more than a")));
    }

    fn server(&self, _: Place<'_>) -> ServerConfig {
        let service = Redis::new(false, Token(0)).with_clock(self.clock);
        single(AnyService::Redis(service), self.persistence.durability())
    }

    fn client(&self) -> ClientKind {
        ClientKind::Redlock(Protocol::new(self.nodes.len(), self.effective_quorum(), self.effective_drift()))
    }

    fn keys_beyond(&self, _sample: &str) -> Vec<(bool, &'static str)> {
        vec![(self.nodes.len() != 5, "nodes"), (self.drift.is_some(), "drift")]
    }
}
