//! Lock services whose locks last as long as a connection.

use super::kind::{Kind, Shape, WaitSupport};
use super::phrases::KEY;
use super::{ClientDefaults, LockSection, default_client};
use derive::Read;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::alone;
use format::values::duration::Dur;

/// PostgreSQL advisory locks. They have no `ttl`: a lock lasts as long as its connection.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct PostgresAdvisory {
    /// Name of the server, as a list with one name. Default: ["n1"].
    #[serde(default = "alone")]
    pub nodes: Vec<String>,
    /// Scope of a lock. Default: "session".
    #[serde(default)]
    pub scope: AdvisoryScope,
    /// Connection pooler between clients and server. Default: "none".
    #[serde(default)]
    pub pooler: Pooler,
    /// The setting default_pool_size of PgBouncer: number of server connections of a pooler in
    /// transaction mode, 1 to 100. Default: 2; PgBouncer's default is 20.
    #[serde(default = "two")]
    pub pool_size: u64,
    /// The setting server_lifetime of PgBouncer: age at which the pooler closes an unused server
    /// connection. Default: "1h".
    #[serde(default = "an_hour")]
    pub server_lifetime: Dur,
    /// The setting server_idle_timeout of PgBouncer: time without use after which the pooler closes a
    /// server connection. Default: "10m".
    #[serde(default = "ten_minutes")]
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
    #[serde(default = "two_hours")]
    pub keepalives_idle: Dur,
    /// The setting tcp_keepalives_interval: interval between unanswered keepalive probes. Default: "75s".
    #[serde(default = "seventy_five_seconds")]
    pub keepalives_interval: Dur,
    /// The setting tcp_keepalives_count: number of unanswered keepalive probes after which the server
    /// closes the connection, 1 to 100. Default: 9.
    #[serde(default = "nine")]
    pub keepalives_count: u64,
}

pub(super) static POSTGRES_ADVISORY: Kind = Kind {
    name: "postgres-advisory",
    about: "A lock that lasts as long as a connection: no lease, no token. The server notices a lost holder when TCP does. A restart frees all locks.",
    shape: Shape::SingleRecord,
    nodes_min: 1,
    nodes_max: 1,
    ttl_min: Dur(Span::ZERO),
    ttl_max: None,
    wait_support: WaitSupport::Queue,
    revision_name: "",
    phrases: &KEY,
};

impl PostgresAdvisory {
    /// Returns the time after which the server closes a connection whose other end does not answer.
    pub(crate) fn keepalive_time(&self) -> Span {
        let (idle, interval) = (self.keepalives_idle.0, self.keepalives_interval.0);
        Span::from_micros(idle.as_micros() + interval.as_micros() * self.keepalives_count)
    }

    /// Returns true if a lock belongs to a session that the pooler also lends to other clients.
    pub(crate) fn shares_sessions(&self) -> bool {
        self.pooler == Pooler::Transaction && self.scope == AdvisoryScope::Session
    }

    /// Returns `idle_timeout` if it has an effect.
    pub fn effective_idle_timeout(&self) -> Option<Span> {
        if self.shares_sessions() { None } else { self.idle_timeout.map(|timeout| timeout.0) }
    }

    /// Returns the time after which the server closes the connection of a lost host, for either reason.
    pub(crate) fn longest_silence(&self) -> Span {
        self.effective_idle_timeout().map_or(self.keepalive_time(), |idle| idle.min(self.keepalive_time()))
    }
}

impl LockSection for PostgresAdvisory {
    fn kind(&self) -> &'static Kind {
        &POSTGRES_ADVISORY
    }
    fn nodes(&self) -> &[String] {
        &self.nodes
    }
    // There is no lease to renew: the client checks its connection.
    fn client_defaults(&self) -> ClientDefaults {
        ClientDefaults { renew_every: Span::from_secs(10), ..default_client(self) }
    }
}

/// Scope of an advisory lock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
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
#[cfg_attr(feature = "schema", derive(JsonSchema))]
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

const fn two() -> u64 {
    2
}
const fn nine() -> u64 {
    9
}
const fn ten_minutes() -> Dur {
    Dur::secs(600)
}
const fn an_hour() -> Dur {
    Dur::secs(3_600)
}
const fn two_hours() -> Dur {
    Dur::secs(7_200)
}
const fn seventy_five_seconds() -> Dur {
    Dur::secs(75)
}
