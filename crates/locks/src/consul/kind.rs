//! Consul as a kind of lock.

use kernel::{Machine, Plan, ProcessId};

use super::{Consul, HOST_CONNECTIONS, Protocol};
use crate::kinds::prelude::*;

/// The servers of a Consul datacenter.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// The setting TTL: duration of a session, "10s" to "24h". Consul invalidates the session after twice this time.
    /// Default: "15s", as in `api/lock.go`.
    #[serde(default = "seconds::<15>")]
    pub ttl: Dur,
    /// The setting LockDelay: time after the invalidation of a session during which nobody can acquire
    /// its locks. At most
    /// "60s". Default: "15s".
    #[serde(default = "seconds::<15>")]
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
    #[serde(default = "number::<1>")]
    pub term: u64,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default = "millis::<100>")]
    pub heartbeat: Dur,
    /// Election timeout. Default: "1s". At least two heartbeats.
    #[serde(default = "seconds::<1>")]
    pub election_timeout: Dur,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

/// Effect of an invalidated session on its locks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read, kernel::TraceText)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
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
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ConsulToken {
    /// The LockIndex of the key.
    #[default]
    LockIndex,
    /// The ModifyIndex of the key when the lock was acquired.
    ModifyIndex,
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
    name: "consul",
    about: "Sessions that last up to twice their TTL. After a session ends, a lock-delay blocks its keys. The token is the LockIndex.",
    shape: Shape::ReplicatedLog { stands_in_for: None },
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: Dur::secs(10),
    ttl_max: Some(Dur::secs(86_400)),
    wait_support: WaitSupport::Watch,
    revision_name: "index",
    features: &[Feature::ChosenTtl, Feature::GrantQueries, Feature::ReusedLeases, Feature::Disconnects],
    known_defaults: &[WorkerKey::RENEW_RETRY],
    remedies: &[],
    phrases: Phrases {
        service: "Consul",
        on_expiry: "the service invalidates its session and releases its key",
        on_release: "its key is released",
        told: "the key that it watches has changed",
        ..Phrases::KEY
    },
};

/// Consul with `behavior = "delete"`.
const DELETING: Kind = Kind {
    phrases: Phrases { on_expiry: "the service invalidates its session and deletes its key", ..KIND.phrases },
    ..KIND
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[LockSample::of(sample!("consul.sh", Run))];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        let tokens = if self.token == ConsulToken::LockIndex { Tokens::InKey } else { Tokens::Numbers };
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Monotonic),
            replication: Replication::Log(self.log()),
            tokens,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::LOCK_DELAY => Some(self.lock_delay.0),
            LockKey::ELECTION_TIMEOUT => Some(self.election_timeout.0),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check("term", &self.nodes, check);
        check_lock_delay(KIND.name, self.lock_delay, check);
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        risk!(all, self.health_check => health_check = false; remedy(RemedyKind::NoHealthCheck, "false"));
        let deletes = self.behavior == Behavior::Delete;
        risk!(all, deletes => behavior = Behavior::Release;
            cause(Sign::TokenRegression, "an expiry deletes the key with its index"));
        risk!(all, deletes && self.token == ConsulToken::LockIndex => token = ConsulToken::ModifyIndex;
            remedy(RemedyKind::LastingToken, "modify-index")
            .warning(Rule::TokenRestarts, "The LockIndex starts at 1 again after Consul has deleted the key of an expired session."));
        risk!(all, !deletes && usage.deletes_free_key => token = ConsulToken::ModifyIndex;
            remedy(RemedyKind::LastingToken, "modify-index")
            .cause(Sign::TokenRegression, "the client deletes the key with its index")
            .warning(Rule::TokenRestarts, "The client deletes the key when it ends, and the LockIndex starts at 1 again."));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        self.log().member(place, AnyReplica::Consul(Consul::new(self.token)))
    }

    fn client(&self) -> ClientKind {
        ClientKind::Consul(
            Protocol::new(self.behavior, self.lock_delay.0).with_health_check(self.health_check),
        )
    }

    fn kind(&self) -> &'static Kind {
        if self.behavior == Behavior::Delete { &DELETING } else { &KIND }
    }

    fn expires_after(&self) -> Span {
        self.ttl.0.times(2)
    }

    fn is_on(&self, key: LockKey) -> bool {
        key == LockKey::HEALTH_CHECK && self.health_check
    }

    // `RenewPeriodic` renews after half the TTL, and one second after a failed renewal.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        ClientDefaults { renew_every: self.ttl.0.scaled(1, 2), retry: Span::from_secs(1), ..usual }
    }

    // A session ends after twice its TTL, so Patroni asks for half of its own.
    fn adapt_to_patroni(&mut self) {
        self.ttl = Dur(self.ttl.0.scaled(1, 2).max(Span::from_secs(10)));
        self.lock_delay = Dur::default();
    }

    fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        plan.probe_hosts(HOST_CONNECTIONS, servers.to_vec());
    }

    // Patroni turns the health check off, and the script leaves it on.
    fn keys_beyond(&self, sample: &str) -> Vec<(bool, &'static str)> {
        vec![
            (self.token != ConsulToken::LockIndex, "token"),
            (self.behavior != Behavior::Release, "behavior"),
            (self.health_check == (sample == "patroni.yml"), "health_check"),
        ]
    }
}
