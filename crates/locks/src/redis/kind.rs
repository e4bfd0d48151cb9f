//! One Redis server as a kind of lock, and the settings that the other kinds with Redis share.

use super::Redis;
use crate::claim::{self, ClaimRule, ReleaseRule};
use crate::kinds::prelude::*;

/// A single Redis server.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the server, as a list with one name. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// TTL of the lock's key. At least "1ms", or "never". Default: "30s".
    #[serde(default = "seconds::<30>")]
    pub ttl: Dur,
    /// Clock by which the server expires keys. Default: "wall", the only one that Redis has.
    #[serde(default = "wall")]
    pub clock: ClockKind,
    /// Way in which a worker takes the lock. Default: "atomic".
    #[serde(default)]
    pub claim: ClaimRule,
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
    /// Runs the reaper of sidekiq-unique-jobs on a host of its own. It deletes the lock of a worker that has sent
    /// Redis no heartbeat for 60 s. Default: false; true with that `client`.
    #[serde(default)]
    pub reaper: bool,
    /// Interval between the runs of the reaper. Default: "10m".
    #[serde(default = "seconds::<600>")]
    pub reaper_interval: Dur,
    /// Time of the reaper's first run. Default: 21 s after the start of the first worker.
    #[serde(default)]
    pub first_check: Option<Dur>,
    /// Time that the disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

/// Way in which a worker releases a lock in Redis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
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

impl RedisRelease {
    pub(crate) fn client(self, claim: ClaimRule) -> ClientKind {
        let release = match self {
            Self::Atomic => ReleaseRule::Atomic,
            Self::CheckThenDelete => ReleaseRule::CheckThenDelete,
            Self::Delete => ReleaseRule::Delete,
        };
        ClientKind::Claim(claim::Protocol::in_steps(claim, release))
    }

    pub(crate) fn risks(self, reset: Reset, all: &mut Risks) {
        let cause = match self {
            Self::Atomic => return,
            Self::CheckThenDelete => "releases check and delete in two steps",
            Self::Delete => "releases do not check the owner",
        };
        all.push_mut(Risk::new("release", reset))
            .remedy(RemedyKind::AtomicRelease, "atomic")
            .cause(Sign::Deleted, cause)
            .warning(
                Rule::UncheckedRelease,
                "A worker whose lease has expired deletes the key of the next holder.",
            );
    }
}

/// Number that serves as the fencing token. Redis itself issues none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RedisToken {
    /// The lock has no token.
    #[default]
    None,
    /// A counter for each lock, incremented by the script that sets the key.
    Counter,
}

impl RedisToken {
    pub(crate) fn tokens(self) -> Tokens {
        if self == Self::Counter { Tokens::Numbers } else { Tokens::None }
    }
}

/// Data that survives the crash of a Redis server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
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

impl Persistence {
    pub(crate) const fn durability(self) -> Durability {
        match self {
            Self::None => Durability::Never,
            Self::Everysec => Durability::Every(Span::from_secs(1)),
            Self::Always => Durability::BeforeAnswer,
        }
    }

    /// Adds the risks of a restart. `cause` replaces the clause of a server without replicas.
    pub(crate) fn risks(self, token: RedisToken, cause: Option<(Sign, &str)>, reset: Reset, all: &mut Risks) {
        let own = match self {
            Self::Always => return,
            Self::None => "Redis keeps nothing on disk",
            Self::Everysec => "Redis syncs its disk only once a second",
        };
        if token == RedisToken::Counter {
            all.push_mut(Risk::new("persistence", reset)).remedy(RemedyKind::Persistence, "always").warning(
                Rule::TokenRestarts,
                "A restart loses the latest values of the token counter, and Redis issues them again.",
            );
        }
        let (sign, clause) = cause.unwrap_or((Sign::ForgottenOrRegression, own));
        all.push_mut(Risk::new("persistence", reset))
            .remedy(RemedyKind::Persistence, "always")
            .cause(sign, clause)
            .warning(
                Rule::LockLostOnRestart,
                "A restart loses the latest locks, and Redis grants them again.",
            );
    }
}

const KIND: Kind = Kind {
    name: "redis",
    about: "One server with SET NX PX. Keys expire by its wall clock. No token, unless you add a counter. A crash loses what was not on disk.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(millis::<200>()),
    revision_name: "",
    features: &[
        Feature::ChosenTtl,
        Feature::NoExpiry,
        Feature::Plain,
        Feature::Identity,
        Feature::OnlyWallClock,
        Feature::ReplicasInOtherKind,
        Feature::ExpiresOnTime,
    ],
    known_defaults: &[],
    remedies: &[RemedyKind::Counter, RemedyKind::Etcd],
    phrases: Phrases { service: "Redis", ..Phrases::KEY },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[
        LockSample {
            has_token: false,
            ..LockSample::of(sample!("redis.sh", Run, AtomicClaim, AtomicRelease, Renew))
        },
        LockSample::of(sample!("redis-token.sh", Run, AtomicClaim, AtomicRelease, Counter, Renew)),
        LockSample { waits: true, stops: false, ..LockSample::of(sample!("redisson.java", Read, Renew)) },
    ];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(self.clock),
            replication: Replication::None,
            tokens: self.token.tokens(),
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::REAPER_INTERVAL if self.reaper => Some(self.reaper_interval.0),
            LockKey::FIRST_CHECK if self.reaper => self.first_check.map(Span::from),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        check.counter("initial_counter", self.initial_counter, 0);
        check.interval("reaper_interval", self.reaper_interval);
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        self.claim.risks(reset!(claim = ClaimRule::Atomic), all);
        self.release.risks(reset!(release = RedisRelease::Atomic), all);
        self.persistence.risks(self.token, None, reset!(persistence = Persistence::Always), all);
        super::reaper::risks(self.reaper, reset!(reaper = false), all);
    }

    fn server(&self, _: Place<'_>) -> ServerConfig {
        let service = Redis::new(self.token == RedisToken::Counter, Token(self.initial_counter))
            .with_clock(self.clock)
            .with_reaper(self.reaper);
        single(AnyService::Redis(service), self.persistence.durability())
    }

    fn client(&self) -> ClientKind {
        self.release.client(self.claim)
    }

    fn release(&self) -> Option<RedisRelease> {
        Some(self.release)
    }

    fn sample(&self) -> Option<&'static LockSample> {
        Self::SAMPLES.get(usize::from(self.token == RedisToken::Counter))
    }

    fn longest_takeover(&self, wait: Wait, lease: Option<Span>, trip: Span) -> Option<Span> {
        let Wait::Poll(every) = wait else { return None };
        Some(lease.unwrap_or_default() + every + trip.times(5))
    }

    fn keys_beyond(&self, sample: &str) -> Vec<(bool, &'static str)> {
        vec![(sample == "node-redlock.js", "nodes")]
    }
}
