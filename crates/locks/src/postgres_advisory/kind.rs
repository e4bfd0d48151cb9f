//! PostgreSQL's advisory locks as a kind of lock.

use format::base::limits::{KEEPALIVES_MAX, POOL_SIZE_MAX};
use format::base::text::rounded_length;
use kernel::{Keepalive, Machine, Plan, ProcessId};

use super::{Config, Pool, Postgres, Protocol};
use crate::copies::Restart;
use crate::kinds::prelude::*;
use crate::standbys::{Standbys, with_standbys};

/// PostgreSQL advisory locks. They have no `ttl`: a lock lasts as long as its connection.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Names of the servers, 1 to 9: the primary, and then its standbys in the order of their promotion. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// Scope of a lock. Default: "session".
    #[serde(default)]
    pub scope: AdvisoryScope,
    /// Connection pooler between clients and server. Default: "none".
    #[serde(default)]
    pub pooler: Pooler,
    /// The setting default_pool_size of PgBouncer: number of server connections of a pooler in
    /// transaction mode, 1 to 100. Default: 2; PgBouncer's default is 20.
    #[serde(default = "number::<2>")]
    pub pool_size: u64,
    /// The setting server_lifetime of PgBouncer: age at which the pooler closes an unused server
    /// connection. Default: "1h".
    #[serde(default = "seconds::<3_600>")]
    pub server_lifetime: Dur,
    /// The setting server_idle_timeout of PgBouncer: time without use after which the pooler closes a
    /// server connection. Default: "10m".
    #[serde(default = "seconds::<600>")]
    pub server_idle_timeout: Dur,
    /// The setting server_round_robin of PgBouncer: makes the pooler lend the connection that has been
    /// unused for the longest time. Default: false, the pooler lends the connection that was used last.
    #[serde(default)]
    pub round_robin: bool,
    /// PostgreSQL's idle_session_timeout, or MySQL's wait_timeout: time without a statement after which the server
    /// closes a connection. For a transaction's lock, it is idle_in_transaction_session_timeout.
    /// It does not end a session's lock behind a pooler in transaction mode. Default: no limit; MySQL's is "8h".
    #[serde(default)]
    pub idle_timeout: Option<Dur>,
    /// The setting tcp_keepalives_idle: idle time after which the server sends a TCP keepalive probe.
    /// Default: "2h".
    #[serde(default = "seconds::<7_200>")]
    pub keepalives_idle: Dur,
    /// The setting tcp_keepalives_interval: interval between unanswered keepalive probes. Default: "75s".
    #[serde(default = "seconds::<75>")]
    pub keepalives_interval: Dur,
    /// The setting tcp_keepalives_count: number of unanswered keepalive probes after which the server
    /// closes the connection, 1 to 100. Default: 9.
    #[serde(default = "number::<9>")]
    pub keepalives_count: u64,
    /// Replication lag of the writes to a `session-checked` store; no advisory lock is copied. Default: "100ms", an assumption:
    /// the real one depends on the load and the network.
    #[serde(default)]
    pub lag: Option<Dur>,
    /// Time after a check without an answer until the primary counts as down. A standby is promoted 0.3 to 1.3 s later.
    /// Default: "30s", the `ttl` of Patroni. PostgreSQL promotes no standby by itself.
    #[serde(default)]
    pub down_after: Option<Dur>,
    /// Number of standbys for which each of those writes waits, as in synchronous_standby_names = 'ANY 1 (*)'. Default: 0, as
    /// in PostgreSQL.
    #[serde(default)]
    pub synchronous_standbys: u32,
}

/// Scope of an advisory lock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum AdvisoryScope {
    /// The session: the lock lasts until the client unlocks it or its connection closes.
    #[default]
    Session,
    /// The transaction: the lock lasts until the transaction ends or the connection closes.
    Transaction,
}

/// Connection pooler in front of a PostgreSQL server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Pooler {
    /// No pooler: each client has a server connection of its own.
    #[default]
    None,
    /// A pooler in session mode: a client keeps a server connection until it disconnects, and the
    /// pooler then resets the connection.
    Session,
    /// A pooler in transaction mode: a client gets a server connection for one transaction.
    Transaction,
}

/// Time for which Linux retransmits data, such as the statement that unlocks an advisory lock (`tcp_retries2`).
const TCP_RETRANSMISSION: Span = Span::from_secs(924);

impl Settings {
    fn standbys(&self) -> Standbys {
        let count = self.nodes.len().saturating_sub(1);
        Standbys { count, lag: self.lag, down_after: self.down_after, synchronous: self.synchronous_standbys }
    }

    fn connection(&self) -> Connection {
        let connection = Connection {
            keepalive: self.keepalives_idle.0 + self.keepalives_interval.0.times(self.keepalives_count),
            idle_timeout: None,
            is_pooled: self.pooler == Pooler::Transaction,
            ends_with_transaction: self.scope == AdvisoryScope::Transaction,
        };
        let idle_timeout = self.idle_timeout.filter(|_| !connection.shares_sessions()).map(Span::from);
        Connection { idle_timeout, ..connection }
    }
}

const KIND: Kind = Kind {
    name: "postgres-advisory",
    about: "A lock that lasts as long as a connection: no lease, no token. The server notices a lost holder when TCP does. A restart frees all locks.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: NODES_MAX,
    ttl_min: Dur(Span::ZERO),
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "",
    features: &[Feature::ChosenTtl, Feature::Database],
    known_defaults: &[],
    remedies: &[RemedyKind::WriteOnLockConnection],
    phrases: Phrases { service: "PostgreSQL", ..Phrases::KEY },
};

const WITH_STANDBYS: Kind = with_standbys(&KIND);

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] = &[
        LockSample {
            has_token: false,
            ends_at_sigterm: true,
            ..LockSample::of(sample!("postgres-advisory.sql", Run, ConnectionLock))
        },
        LockSample {
            has_token: false,
            ends_at_sigterm: true,
            ..LockSample::of(sample!("postgres-transaction.sql", Run, TransactionScope))
        },
    ];

    common_keys!(nodes);

    fn mechanism(&self) -> Mechanism<'_> {
        Mechanism {
            hold: Hold::Connection(self.connection()),
            expiry: Expiry::Never,
            replication: self.standbys().replication(),
            tokens: Tokens::None,
        }
    }

    fn timer(&self, key: LockKey) -> Option<Span> {
        match key {
            LockKey::KEEPALIVES_IDLE => Some(self.keepalives_idle.0),
            LockKey::KEEPALIVES_INTERVAL => Some(self.keepalives_interval.0),
            LockKey::IDLE_TIMEOUT => self.connection().idle_timeout,
            _ => self.standbys().timer(key),
        }
    }

    fn kind(&self) -> &'static Kind {
        if self.nodes.len() > 1 { &WITH_STANDBYS } else { &KIND }
    }

    fn assumed_lag(&self) -> Option<Span> {
        self.standbys().assumed_lag()
    }

    fn check(&self, check: &mut Check<'_>) {
        self.standbys().check(check);
        check.interval("server_lifetime", self.server_lifetime);
        check.interval("server_idle_timeout", self.server_idle_timeout);
        check.interval("idle_timeout", self.idle_timeout);
        check.interval("keepalives_idle", self.keepalives_idle);
        check.interval("keepalives_interval", self.keepalives_interval);
        check.up_to("pool_size", self.pool_size, POOL_SIZE_MAX);
        check.up_to("keepalives_count", self.keepalives_count, KEEPALIVES_MAX);
    }

    fn risks(&self, usage: Usage, all: &mut Risks) {
        let connection = self.connection();
        risk!(all, connection.is_pooled => pooler = Pooler::None;
            cause(Sign::Always, "the pooler shares server connections between workers"));
        risk!(all, connection.shares_sessions() => pooler = Pooler::Session;
            remedy(RemedyKind::SessionPooler, "session")
            .warning(Rule::PooledSessionLock, "The pooler can run the unlock on another connection than the lock. The lock then stays locked, or two workers on the same connection hold it."));
        risk!(all, connection.shares_sessions() => scope = AdvisoryScope::Transaction;
            remedy(RemedyKind::TransactionScope, "transaction"));
        if self.nodes.len() > 1 {
            let reset: Reset = |lock| lock.change(|server: &mut Self| server.nodes.truncate(1));
            all.push_mut(Risk::new("nodes", reset)).warning(
                Rule::LockLostOnFailover,
                "A standby has no advisory locks, even if it is synchronous. Once it is promoted, it grants them again.",
            );
        }
        risk!(all, usage.has_store && self.nodes.len() > 1 && self.synchronous_standbys == 0 => synchronous_standbys = 1;
            remedy(RemedyKind::SynchronousCommit, "1"));
        if let Some(idle) = connection.idle_timeout {
            let clause = format!("the server closes connections that are idle for {}", rounded_length(idle));
            all.push_mut(Risk::new("idle_timeout", reset!(idle_timeout = None)))
                .cause(Sign::ConnectionClosed, &clause);
        }
    }

    fn server(&self, place: Place<'_>) -> ServerConfig {
        let keepalive = Keepalive {
            idle: self.keepalives_idle.0,
            interval: self.keepalives_interval.0,
            count: self.keepalives_count as u32,
        };
        let Connection { is_pooled, idle_timeout, .. } = self.connection();
        // With session pooling, each client has its own backend, as without a pooler.
        let pool = is_pooled.then(|| {
            Pool::new(self.pool_size, self.server_lifetime.0, self.server_idle_timeout.0, self.round_robin)
        });
        let service =
            Postgres::new(Config { scope: self.scope, keepalive }, pool).close_idle_after(idle_timeout);
        // A server remembers its role, and no advisory lock.
        let durability = if self.nodes.len() > 1 { Durability::BeforeAnswer } else { Durability::Never };
        self.standbys().server(place, AnyService::PostgresAdvisory(service), durability, Restart::Asks)
    }

    fn client(&self) -> ClientKind {
        ClientKind::Advisory(Protocol::default())
    }

    fn is_on(&self, key: LockKey) -> bool {
        key == LockKey::POOLER && self.pooler != Pooler::None
    }

    // There is no lease to renew: only the user's own code tests the connection.
    fn client_defaults(&self, usual: ClientDefaults) -> ClientDefaults {
        ClientDefaults { renews: false, renew_every: Span::from_secs(10), ..usual }
    }

    // A client that gets no answer to its release closes its connection, and that is retransmitted instead.
    fn connect<M: Machine>(&self, servers: &[ProcessId], plan: &mut Plan<M>) {
        self.standbys().connect(servers, plan);
        plan.retransmit_closes(TCP_RETRANSMISSION);
    }

    fn sample(&self) -> Option<&'static LockSample> {
        Self::SAMPLES.get(usize::from(self.scope == AdvisoryScope::Transaction))
    }

    fn keys_beyond(&self, _sample: &str) -> Vec<(bool, &'static str)> {
        vec![(self.nodes.len() > 1, "nodes"), (self.keepalives_idle != Dur::secs(30), "keepalives_idle")]
    }
}
