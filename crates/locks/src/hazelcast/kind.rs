//! Hazelcast as a kind of lock.

use std::rc::Rc;

use kernel::{Machine, Plan, ProcessId};

use super::{Hazelcast, Partition, Protocol};
use crate::copies::{self, Copies, Restart};
use crate::kinds::prelude::*;
use crate::replicated::MemberConfig;

/// Silence after which a member is removed, and its backups take over: `hazelcast.max.no.heartbeat.seconds`.
const DOWN_AFTER: Span = Span::from_secs(60);

/// The members of a Hazelcast cluster.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the members, 1 to 9. Default: ["n1", "n2", "n3"].
    #[serde(default = "nodes::<3>")]
    pub nodes: Vec<String>,
    /// The setting session-time-to-live-seconds: duration of a session without heartbeats. At least "1s". Default: "60s".
    #[serde(default = "seconds::<60>")]
    pub ttl: Dur,
    /// The setting session-heartbeat-interval-seconds: interval between heartbeats of a session. Must be shorter than `ttl`. Default: "5s".
    #[serde(default = "seconds::<5>")]
    pub session_heartbeat: Dur,
    /// Makes the members a CP group, as a cp-member-count above 0 does. Without it, Hazelcast runs in its unsafe mode: the
    /// first member answers by itself, and its backups follow. Default: false, as in Hazelcast, unless a key of the group is set.
    #[serde(default)]
    pub cp_subsystem: Option<bool>,
    /// The setting persistence-enabled of a CP group: its members keep their logs on disk. Default: false, as in Hazelcast.
    #[serde(default)]
    pub persistence: bool,
    /// In unsafe mode, the time between a change and its transmission to the backups. Default: "100ms", an assumption.
    #[serde(default)]
    pub lag: Option<Dur>,
    /// Name of the leader when the simulation starts, or "none": then the members elect one.
    /// Default: the first member.
    #[serde(default)]
    pub leader: Option<String>,
    /// Term of the leader when the simulation starts. Default: 1.
    #[serde(default)]
    pub term: Option<u64>,
    /// Interval between heartbeats of the leader. Default: "100ms". At least "1ms".
    #[serde(default)]
    pub heartbeat: Option<Dur>,
    /// Election timeout. Default: "1s". At least two heartbeats.
    #[serde(default)]
    pub election_timeout: Option<Dur>,
    /// Time that a member's disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
}

impl Settings {
    /// Returns the first key that is set, of those that only a CP group has.
    fn key_of_group(&self) -> Option<&'static str> {
        let keys = [
            ("persistence", self.persistence),
            ("leader", self.leader.is_some()),
            ("term", self.term.is_some()),
            ("heartbeat", self.heartbeat.is_some()),
            ("election_timeout", self.election_timeout.is_some()),
            ("disk_latency", self.disk_latency.0 > Span::ZERO),
        ];
        keys.into_iter().find(|(_, is_set)| *is_set).map(|(key, _)| key)
    }

    fn has_group(&self) -> bool {
        self.cp_subsystem.unwrap_or_else(|| self.key_of_group().is_some())
    }

    fn backups(&self) -> Option<Replicas> {
        let lag = self.lag.map_or(copies::ASSUMED_LAG, Span::from);
        (!self.has_group() && self.nodes.len() > 1).then_some(Replicas {
            lag,
            down_after: DOWN_AFTER,
            wait: 0,
            wait_timeout: Span::ZERO,
        })
    }

    fn log(&self) -> Log<'_> {
        Log {
            leader: self.leader.as_deref(),
            term: self.term.unwrap_or(1),
            heartbeat: self.heartbeat.unwrap_or(millis::<100>()),
            election_timeout: self.election_timeout.unwrap_or(seconds::<1>()),
            reads: Reads::ReadIndex,
            lag: None,
        }
    }
}

const KIND: Kind = Kind {
    name: "hazelcast",
    about: "Sessions and a FencedLock. Only the CP Subsystem keeps them in a replicated log. Sessions expire by the leader's wall clock. The token is the log index of the owner's request.",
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
        ..Phrases::LOCK
    },
};

/// The unsafe mode.
const WITH_BACKUPS: Kind = Kind {
    shape: Shape::PrimaryWithReplicas,
    phrases: Phrases { leader: "primary", promoter: "the cluster", ..KIND.phrases },
    ..KIND
};
const ALONE: Kind = Kind { shape: Shape::SingleRecord, ..KIND };

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample { waits: true, stops: false, ..LockSample::of(sample!("hazelcast.java", Read)) }];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Lease,
            expiry: Expiry::Server(ClockKind::Wall),
            replication: if self.has_group() {
                Replication::Log(self.log())
            } else {
                self.backups().map_or(Replication::None, Replication::Primary)
            },
            tokens: Tokens::EntryIndex,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::SESSION_HEARTBEAT => Some(self.session_heartbeat.0),
            LockKey::ELECTION_TIMEOUT => self.has_group().then(|| self.log().election_timeout.0),
            _ => None,
        }
    }

    fn check(&self, check: &mut Check<'_>) {
        self.log().check("term", &self.nodes, check);
        check.delay("lag", self.lag);
        if self.lag.is_some() && self.backups().is_none() {
            check.report("lag", "only the backups of the unsafe mode lag");
        }
        if let Some(key) = self.key_of_group().filter(|_| !self.has_group()) {
            check.report(key, "this key requires `cp_subsystem = true`");
        }
        check_within_lease("session_heartbeat", self.session_heartbeat, self.ttl, check);
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        if let Some(Replicas { lag, .. }) = self.backups() {
            all.push_mut(Risk::new("cp_subsystem", reset!(cp_subsystem = Some(true))))
                .remedy(RemedyKind::CpSubsystem, "true")
                .cause(Sign::ForgottenByReplica, "the CP Subsystem is off")
                .warning(
                    Rule::LockLostOnFailover,
                    &lost_on_failover("Without the CP Subsystem, a backup that takes over", lag),
                );
        }
        // The key also turns the CP Subsystem on.
        risk!(all, !self.persistence && self.cp_subsystem != Some(false) && self.lag.is_none() => persistence = true;
            remedy(RemedyKind::KeepLog, "true").cause(Sign::Forgotten, "the members keep nothing on disk"));
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let state = Hazelcast::new(self.ttl.0, self.session_heartbeat.0);
        if self.has_group() {
            let member = self.log().member_config(place, AnyReplica::Hazelcast(state));
            return ServerConfig::Member(Rc::new(MemberConfig { keeps_log: self.persistence, ..member }));
        }
        let mut service = AnyService::Hazelcast(Partition::new(state));
        if let Some(backups) = self.backups() {
            let config = copies::Config::new(place, backups, Restart::HandsOver);
            service = AnyService::Copies(Copies::new(Rc::new(config), service));
        }
        single(service, Durability::Never)
    }

    fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        if self.backups().is_some() {
            copies::connect(servers, DOWN_AFTER, plan);
        }
    }

    fn kind(&self) -> &'static Kind {
        match (self.has_group(), self.nodes.len()) {
            (true, _) => &KIND,
            (false, 1) => &ALONE,
            (false, _) => &WITH_BACKUPS,
        }
    }

    fn assumed_lag(&self) -> Option<Span> {
        self.backups().filter(|_| self.lag.is_none()).map(|backups| backups.lag)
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
