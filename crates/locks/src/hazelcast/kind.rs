//! Hazelcast as a kind of lock.

use super::{Hazelcast, Protocol};
use crate::kinds::prelude::*;

/// The members of a Hazelcast CP group.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the members, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// The setting session-time-to-live-seconds: duration of a session without heartbeats. At least "1s". Default: "300s".
    #[serde(default = "seconds::<300>")]
    pub ttl: Dur,
    /// The setting session-heartbeat-interval-seconds: interval between heartbeats of a session. Must be shorter than `ttl`. Default: "5s".
    #[serde(default = "seconds::<5>")]
    pub session_heartbeat: Dur,
    /// Name of the leader when the simulation starts, or "none": then the members elect one.
    /// Default: the first member.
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
    /// Time that a member's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Settings {
    fn log(&self) -> Log<'_> {
        Log {
            leader: self.leader.as_deref(),
            term: self.term,
            heartbeat: self.heartbeat,
            election_timeout: self.election_timeout,
            reads: Reads::ReadIndex,
            lag: None,
        }
    }
}

const KIND: Kind = Kind {
    name: "hazelcast",
    about: "Sessions and a FencedLock in a replicated log. Sessions expire by the leader's wall clock. The token is the log index of the owner's request.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: Dur::secs(1),
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "index",
    features: &[],
    known_defaults: &[],
    remedies: &[],
    phrases: Phrases {
        service: "Hazelcast",
        on_expiry: "the service closes its session",
        told: "the service has answered its request",
        old_default_ttl: Some(
            "A session lasts 300 s here, the default of Hazelcast until April 2024. Newer versions have 60 s. Set `ttl` to the value that you use.",
        ),
        ..Phrases::LOCK
    },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample { waits: true, stops: false, ..LockSample::of(sample!("hazelcast.java", Read)) }];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Wall),
            replication: Replication::Log(self.log()),
            tokens: Tokens::EntryIndex,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::SESSION_HEARTBEAT => Some(self.session_heartbeat.0),
            LockKey::ELECTION_TIMEOUT => Some(self.election_timeout.0),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check("term", &self.nodes, check);
        check_within_lease("session_heartbeat", self.session_heartbeat, self.ttl, check);
    }

    fn risks(&self, _: Usage, _: &mut Risks) {}

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let service = Hazelcast::new(self.ttl.0, self.session_heartbeat.0);
        self.log().member(place, AnyReplica::Hazelcast(service))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Hazelcast(Protocol::default())
    }

    fn timers_for(&self, lease: Span) -> Vec<(LockKey, Span)> {
        vec![(LockKey::SESSION_HEARTBEAT, self.session_heartbeat.0.min(lease.scaled(1, 3)))]
    }

    // The CP group sets the interval of the session heartbeats.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        ClientDefaults { renew_every: self.session_heartbeat.0, ..usual }
    }
}
