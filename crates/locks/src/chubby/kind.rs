//! Chubby as a kind of lock.

use super::{Chubby, Config, Protocol};
use crate::kinds::prelude::*;

/// The replicas of a Chubby cell.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the replicas, 1 to 9. Default: ["n1", "n2", "n3", "n4", "n5"].
    #[serde(default = "nodes::<5>")]
    pub nodes: Vec<String>,
    /// Duration of a session's lease and of each extension, "1s" to "60s". Default: "12s". A master
    /// under load grants up to 60 s.
    #[serde(default = "seconds::<12>")]
    pub ttl: Dur,
    /// Time before the expiry of a lease at which the master answers a KeepAlive request that it
    /// has held back. Must be shorter than `ttl` and longer than the workers' `margin`. Default: a
    /// quarter of `ttl`.
    #[serde(default)]
    pub reply_before_expiry: Option<Dur>,
    /// Grace period: time for which a client with an expired lease waits for a master, in jeopardy,
    /// before it considers its session expired. Default: "45s".
    #[serde(default = "seconds::<45>")]
    pub grace: Dur,
    /// Time after the expiry of a session during which nobody can acquire its locks. At most "60s".
    /// Default: "60s".
    #[serde(default = "seconds::<60>")]
    pub lock_delay: Dur,
    /// Name of the master when the simulation starts, or "none": then the replicas elect one.
    /// Default: the first replica.
    #[serde(default)]
    pub leader: Option<String>,
    /// Epoch of the master when the simulation starts. Default: 1.
    #[serde(default = "number::<1>")]
    pub epoch: u64,
    /// Interval between heartbeats of the master. Default: "100ms". At least "1ms".
    #[serde(default = "millis::<100>")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats. The master's own lease is one
    /// heartbeat shorter.
    #[serde(default = "seconds::<1>")]
    pub election_timeout: Dur,
    /// Time that a replica's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

/// Grace period of the real Chubby.
const USUAL_GRACE: Dur = Dur::secs(45);

impl Settings {
    /// The master answers reads under its own lease.
    fn log(&self) -> Log<'_> {
        Log {
            leader: self.leader.as_deref(),
            term: self.epoch,
            heartbeat: self.heartbeat,
            election_timeout: self.election_timeout,
            reads: Reads::Lease,
            lag: None,
        }
    }

    fn answer_before(&self) -> Span {
        self.reply_before_expiry.map_or(self.ttl.0.scaled(1, 4), Span::from)
    }
}

const KIND: Kind = Kind {
    name: "chubby",
    about: "Sessions with delayed KeepAlive answers and a grace period for clients. The token is the lock's generation. After a holder fails, a lock-delay blocks the lock.",
    shape: Shape::ReplicatedLog { stands_in_for: Some("Paxos") },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: Dur::secs(1),
    ttl_max: Some(Dur::secs(60)),
    wait_support: WaitSupport::Watch,
    revision_name: "",
    features: &[Feature::GrantQueries, Feature::OwnRenewalRules, Feature::RestartedLockDelay],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases { service: "Chubby", leader: "master", term: "epoch", ..Phrases::LOCK },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Monotonic),
            replication: Replication::Log(self.log()),
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::LOCK_DELAY => Some(self.lock_delay.0),
            LockKey::GRACE => Some(self.grace.0),
            LockKey::REPLY_BEFORE_EXPIRY => Some(self.answer_before()),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check("epoch", &self.nodes, check);
        check_lock_delay(KIND.name, self.lock_delay, check);
        check.delay("grace", self.grace);
        if let Some(before) = self.reply_before_expiry {
            check_within_lease("reply_before_expiry", before, self.ttl, check);
        }
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        risk!(all, self.grace < USUAL_GRACE => grace = USUAL_GRACE; cause(Sign::Lost, "the grace period is too short"));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let config = Config { ttl: self.ttl.0, reply_before_expiry: self.answer_before() };
        self.log().member(place, AnyReplica::Chubby(Chubby::new(config)))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Chubby(Protocol::new(self.lock_delay.0, self.grace.0))
    }

    // Clients allow for a clock drift of 1 % over at most two leases: the current lease and the wait
    // for its extension.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        ClientDefaults { margin: self.ttl.0.scaled(1, 50), ..usual }
    }
}
