//! Redis with replicas as a kind of lock.

use std::rc::Rc;

use kernel::{Machine, Plan, ProcessId};

use crate::claim::ClaimRule;
use crate::copies::{self, Acknowledgement, Config, Copies, Restart};
use crate::kinds::prelude::*;
use crate::redis::{self, Persistence, Redis, RedisRelease, RedisToken};

/// A Redis primary with asynchronous replicas.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 2 to 9, with the primary first. A failover promotes the next server in
    /// the list. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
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
    /// Replication lag: time between a change on the primary and its transmission to the replicas.
    /// Default: "100ms", an assumption: the real one depends on the load and the network.
    #[serde(default)]
    pub lag: Option<Dur>,
    /// The setting down-after-milliseconds of Sentinel: time after a ping without an answer until the
    /// primary counts as down. A replica is promoted 0.3 to 1.3 s later. Default: "30s".
    #[serde(default = "seconds::<30>")]
    pub down_after: Dur,
    /// Time after which an old primary becomes a replica once it learns of a newer primary.
    /// Default: "0s". Sentinel needs at least "8s", but its clients ask it for the current primary.
    #[serde(default)]
    pub demoted_after: Dur,
    /// The setting min-replicas-to-write: number of replicas that the primary must have heard from
    /// recently to accept writes. Default: 0, as in Redis.
    #[serde(default)]
    pub min_replicas: u32,
    /// The setting min-replicas-max-lag: maximum time since the last contact with a replica that counts
    /// for `min_replicas`. Default: "10s", as in Redis.
    #[serde(default = "seconds::<10>")]
    pub max_lag: Dur,
    /// Number of replicas that must have received a grant before the client gets it (the WAIT command).
    /// Default: 0.
    #[serde(default)]
    pub wait: u32,
    /// Makes a grant wait for no more replicas than are connected, so that a primary without any grants at once. Default:
    /// false; true with Redisson.
    #[serde(default)]
    pub wait_only_connected: bool,
    /// Makes each renewal wait for one replica, if any is connected. A worker with `renew.max_failures` stops renewing
    /// after the first one that no replica confirms. Default: false; true with the `client` "redisson".
    #[serde(default)]
    pub wait_on_renewal: bool,
    /// Timeout of `wait`. Must be shorter than the `renew.timeout` of the workers; otherwise they
    /// give up first. After a timeout, the key remains until the worker that set it deletes it.
    /// Default: "1s".
    #[serde(default = "seconds::<1>")]
    pub wait_timeout: Dur,
    /// Data that survives a crash. Default: "none".
    #[serde(default)]
    pub persistence: Persistence,
    /// Runs the reaper of sidekiq-unique-jobs, as with the kind "redis". Default: false; true with that `client`.
    #[serde(default)]
    pub reaper: bool,
    /// Interval between the runs of the reaper. Default: "10m".
    #[serde(default = "seconds::<600>")]
    pub reaper_interval: Dur,
    /// Time of the reaper's first run. Default: 21 s after the start of the first worker.
    #[serde(default)]
    pub first_check: Option<Dur>,
    /// Time that a server's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Settings {
    fn lag(&self) -> Span {
        self.lag.map_or(copies::ASSUMED_LAG, Span::from)
    }
}

const KIND: Kind = Kind {
    name: "redis-replicated",
    about: "A primary that answers before its replicas have the data. A failover loses all changes that had not reached the promoted replica.",
    shape: Shape::PrimaryWithReplicas,
    nodes_min: 2,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(millis::<200>()),
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::NoExpiry, Feature::Identity, Feature::OnlyWallClock],
    known_defaults: &[],
    remedies: &[RemedyKind::Counter, RemedyKind::Etcd, RemedyKind::Redlock],
    phrases: Phrases {
        service: "Redis",
        leader: "primary",
        term: "epoch",
        promoter: "Sentinel",
        ..Phrases::KEY
    },
};

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = redis::Settings::SAMPLES;

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        let replicas = Replicas {
            lag: self.lag(),
            down_after: self.down_after.0,
            wait: self.wait,
            wait_timeout: self.wait_timeout.0,
        };
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(self.clock),
            replication: Replication::Primary(replicas),
            tokens: self.token.tokens(),
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::DOWN_AFTER => Some(self.down_after.0),
            LockKey::REAPER_INTERVAL if self.reaper => Some(self.reaper_interval.0),
            LockKey::FIRST_CHECK if self.reaper => self.first_check.map(Span::from),
            _ => None,
        }
    }

    fn is_on(&self, key: LockKey) -> bool {
        key == LockKey::WAIT_ON_RENEWAL && self.wait_on_renewal
            || key == LockKey::WAIT_ONLY_CONNECTED && self.wait_only_connected
    }

    fn assumed_lag(&self) -> Option<Span> {
        self.lag.is_none().then_some(copies::ASSUMED_LAG)
    }

    fn check(&self, check: &mut Check<'_>) {
        check.counter("initial_counter", self.initial_counter, 0);
        check.delay("lag", self.lag);
        check.interval("down_after", self.down_after);
        check.delay("demoted_after", self.demoted_after);
        check.interval("max_lag", self.max_lag);
        check.interval("wait_timeout", self.wait_timeout);
        check.interval("reaper_interval", self.reaper_interval);
        let replicas = self.nodes.len().saturating_sub(1);
        for (key, wanted) in [("min_replicas", self.min_replicas), ("wait", self.wait)] {
            if wanted as usize > replicas {
                check.report(key, format!("{wanted} replicas are required, but there are only {replicas}"));
            }
        }
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        self.claim.risks(reset!(claim = ClaimRule::Atomic), all);
        self.release.risks(reset!(release = RedisRelease::Atomic), all);
        let replicas = self.nodes.len() - 1;
        risk!(all, (self.wait as usize) < replicas => wait = 1;
            remedy(RemedyKind::WaitForReplicas, &replicas.to_string())
            .warning(Rule::LockLostOnFailover, &lost_on_failover("A replica that is promoted", self.lag())));
        let cause = (Sign::ForgottenInRestart, "Redis does not sync each change to its disk");
        self.persistence.risks(self.token, Some(cause), reset!(persistence = Persistence::Always), all);
        risk!(all, self.wait == 0 => wait = 1; cause(Sign::ForgottenByReplica, IS_ASYNCHRONOUS));
        risk!(all, self.min_replicas == 0 => min_replicas = 1; remedy(RemedyKind::MinReplicas, "1"));
        redis::reaper::risks(self.reaper, reset!(reaper = false), all);
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let config = Config {
            me: place.me,
            servers: place.servers.clone(),
            lag: self.lag(),
            down_after: self.down_after.0,
            min_replicas: self.min_replicas as usize,
            max_lag: self.max_lag.0,
            acknowledgement: Acknowledgement::OnRequest(copies::Wait {
                of_grant: self.wait as usize,
                only_connected: self.wait_only_connected,
                on_renewal: self.wait_on_renewal,
                timeout: self.wait_timeout.0,
            }),
            demoted_after: self.demoted_after.0,
            restart: Restart::Resumes,
        };
        let keys = Redis::new(self.token == RedisToken::Counter, Token(self.initial_counter))
            .with_clock(self.clock)
            .with_reaper(self.reaper);
        let service = Copies::new(Rc::new(config), AnyService::Redis(keys));
        single(AnyService::Copies(service), self.persistence.durability())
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

    fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        copies::connect(servers, self.down_after.0, plan);
    }

    fn keys_beyond(&self, _sample: &str) -> Vec<(bool, &'static str)> {
        vec![(true, "nodes"), (self.wait > 0, "wait")]
    }
}
