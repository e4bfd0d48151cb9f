//! A row in PostgreSQL as a kind of lock.

use kernel::{Machine, Plan, ProcessId};

use super::PostgresRow;
use crate::claim::RowClaim;
use crate::copies::Restart;
use crate::dynamodb_item::DynamodbItem;
use crate::kinds::prelude::*;
use crate::standbys::{Standbys, with_standbys};

/// A lease in a row of a PostgreSQL table.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 1 to 9: the primary, and then its standbys in the order of their promotion. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "seconds::<10>")]
    pub ttl: Dur,
    /// Clock from which the expiry times in the row come, and with which they are compared. Default:
    /// "server".
    #[serde(default)]
    pub timestamps: Timestamps,
    /// With "client", the time between the expiry of a lease and the first takeover by another worker. Default: "0s".
    #[serde(default)]
    pub clock_margin: Dur,
    /// Way in which a worker takes the lock. Default: "atomic".
    #[serde(default)]
    pub claim: RowClaim,
    /// The row's token when the simulation starts. Default: 0, which means that the row does not
    /// exist.
    #[serde(default)]
    pub token: u64,
    /// Effect of a release on the row. Default: "keep".
    #[serde(default)]
    pub release: RowRelease,
    /// Time that the disk needs for a commit. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
    /// Keeps the rows only in memory, like a bucket of NATS with MemoryStorage. A crash loses them, with their tokens.
    /// Default: false.
    #[serde(default)]
    pub in_memory: bool,
    /// Interval at which a server syncs its changes to the disk, like the sync_interval of NATS. A
    /// `power-off` loses those since. Default: "0s", it syncs each change before the answer, as PostgreSQL does.
    #[serde(default)]
    pub sync_every: Dur,
    /// Replication lag: time between a commit on the primary and its transmission to the standbys. Default: "100ms", an
    /// assumption: the real one depends on the load and the network.
    #[serde(default)]
    pub lag: Option<Dur>,
    /// Time after a check without an answer until the primary counts as down. A standby is promoted 0.3 to 1.3 s later.
    /// Default: "30s", the `ttl` of Patroni. PostgreSQL promotes no standby by itself.
    #[serde(default)]
    pub down_after: Option<Dur>,
    /// Number of standbys for which each commit waits, as in synchronous_standby_names = 'ANY 1 (*)'. Default: 0, as in
    /// PostgreSQL.
    #[serde(default)]
    pub synchronous_standbys: u32,
}

impl Settings {
    fn syncs_late(&self) -> bool {
        self.sync_every.0 > Span::ZERO
    }

    fn standbys(&self) -> Standbys {
        let count = self.nodes.len().saturating_sub(1);
        Standbys { count, lag: self.lag, down_after: self.down_after, synchronous: self.synchronous_standbys }
    }
}

/// Clock from which the expiry times in a row come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Timestamps {
    /// The clock of the server.
    #[default]
    Server,
    /// The wall clock of each worker. Leases overlap if the clocks differ.
    Client,
}

/// Effect of a release on the row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RowRelease {
    /// The row remains, with its token.
    #[default]
    Keep,
    /// The row is deleted, so that the next token is 1 again.
    Delete,
}

const KIND: Kind = Kind {
    name: "postgres-row",
    about: "A row with holder, expiry time and token. The lease expires by the server's wall clock. The token survives a release.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: millis::<1>(),
    ttl_max: None,
    wait_support: WaitSupport::Poll(Dur::secs(1)),
    revision_name: "",
    features: &[
        Feature::ChosenTtl,
        Feature::NoExpiry,
        Feature::Plain,
        Feature::Identity,
        Feature::GrantsToSameName,
        Feature::Database,
        Feature::ExpiresOnTime,
    ],
    known_defaults: &[],
    remedies: &[RemedyKind::ConnectionLock, RemedyKind::CheckLeaseRow],
    phrases: Phrases { service: "PostgreSQL", ..Phrases::KEY },
};

const WITH_STANDBYS: Kind = with_standbys(&KIND);

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample::of(sample!("postgres-row.sql", Run, AtomicClaim, LastingToken, OneClock, Renew))];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        let expiry = match self.timestamps {
            Timestamps::Server => Expiry::Server(ClockKind::Wall),
            Timestamps::Client => Expiry::Timestamp {
                margin: self.clock_margin.0,
                keeps_latest: false,
                key: LockKey::TIMESTAMPS,
            },
        };
        Mechanism {
            hold: Hold::Lease,
            expiry,
            replication: self.standbys().replication(),
            tokens: Tokens::Numbers,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::CLOCK_MARGIN if self.timestamps == Timestamps::Client => Some(self.clock_margin.0),
            _ => self.standbys().timer(key),
        }
    }

    fn kind(&self) -> &'static Kind {
        if self.nodes.len() > 1 { &WITH_STANDBYS } else { &KIND }
    }

    fn is_on(&self, key: LockKey) -> bool {
        key == LockKey::SYNC_EVERY && self.syncs_late()
    }

    fn assumed_lag(&self) -> Option<Span> {
        self.standbys().assumed_lag()
    }

    fn check(&self, check: &mut Check<'_>) {
        self.standbys().check(check);
        check.delay("sync_every", self.sync_every);
        check.delay("clock_margin", self.clock_margin);
        if self.clock_margin.0 > Span::ZERO && self.timestamps == Timestamps::Server {
            check.report(
                "clock_margin",
                "only the workers' clocks need a margin: remove it, or set `timestamps = \"client\"`",
            );
        }
        check.counter("token", self.token, 0);
        if self.timestamps == Timestamps::Client && self.release == RowRelease::Delete {
            check.report("release", "a release deletes the row only with `timestamps = \"server\"`");
        }
    }

    fn risks(&self, _: Usage, all: &mut Risks) {
        self.claim.rule().risks(reset!(claim = RowClaim::Atomic), all);
        risk!(all, self.timestamps == Timestamps::Client => timestamps = Timestamps::Server;
            remedy(RemedyKind::OneClock, "server").cause(Sign::Always, "leases expire by the workers' clocks"));
        risk!(all, self.release == RowRelease::Delete => release = RowRelease::Keep;
            remedy(RemedyKind::LastingToken, "keep")
            .cause(Sign::TokenRegression, "releases delete the row with the token")
            .warning(Rule::TokenRestarts, "A release deletes the row, and the next token is 1 again."));
        risk!(all, self.in_memory => in_memory = false;
            remedy(RemedyKind::Persistence, "false").cause(Sign::ForgottenOrRegression, "the server keeps nothing on disk"));
        risk!(all, self.syncs_late() && !self.in_memory => sync_every = Dur::default();
            remedy(RemedyKind::SyncEachChange, "0s").cause(Sign::ForgottenInRestart, "the server does not sync each change to its disk"));
        if let Replication::Primary(Replicas { lag, wait: 0, .. }) = self.standbys().replication() {
            all.push_mut(Risk::new("synchronous_standbys", reset!(synchronous_standbys = 1)))
                .remedy(RemedyKind::SynchronousCommit, "1")
                .cause(Sign::ForgottenByReplica, IS_ASYNCHRONOUS)
                .warning(Rule::LockLostOnFailover, &lost_on_failover("A standby that is promoted", lag));
        }
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let service = match self.timestamps {
            Timestamps::Server => AnyService::PostgresRow(PostgresRow::new(Token(self.token), self.release)),
            // The row then works like an item in DynamoDB, which has no clock of its own.
            Timestamps::Client => {
                AnyService::DynamodbItem(DynamodbItem::new(Token(self.token), self.clock_margin.0, None))
            }
        };
        // A primary that can have lost its last changes must not lead again.
        let (durability, restart) = if self.in_memory {
            (Durability::Never, Restart::HandsOver)
        } else if self.syncs_late() {
            (Durability::SyncedEvery(self.sync_every.0), Restart::HandsOver)
        } else {
            (Durability::BeforeAnswer, Restart::Asks)
        };
        self.standbys().server(place, service, durability, restart)
    }

    fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        self.standbys().connect(servers, plan);
    }

    fn keys_beyond(&self, _sample: &str) -> Vec<(bool, &'static str)> {
        vec![(self.nodes.len() > 1, "nodes")]
    }

    fn client(&self) -> ClientKind {
        self.claim.client()
    }

    fn longest_takeover(&self, wait: Wait, lease: Option<Span>, trip: Span) -> Option<Span> {
        // A commit that waits for a standby takes longer than its round trip.
        let (Wait::Poll(every), 0) = (wait, self.synchronous_standbys) else { return None };
        Some(lease.unwrap_or_default() + every + trip.times(5))
    }
}
