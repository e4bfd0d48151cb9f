//! A row in PostgreSQL as a kind of lock.

use super::PostgresRow;
use crate::claim::RowClaim;
use crate::dynamodb_item::DynamodbItem;
use crate::kinds::prelude::*;

/// A lease in a row of a PostgreSQL table.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// Name of the server, as a list with one name. Default: ["n1"].
    #[serde(default = "nodes::<1>")]
    pub nodes: Vec<String>,
    /// Duration of a lease. At least "1ms", or "never". Default: "10s".
    #[serde(default = "seconds::<10>")]
    pub ttl: Dur,
    /// Clock from which the expiry times in the row come, and with which they are compared. Default:
    /// "server".
    #[serde(default)]
    pub timestamps: Timestamps,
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
}

/// Clock from which the expiry times in a row come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Timestamps {
    /// The wall clock of the database server.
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
    nodes_max: 1,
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

impl LockKind for Settings {
    const KIND: &Kind = &KIND;
    const SAMPLES: &[LockSample] =
        &[LockSample::of(sample!("postgres-row.sql", Run, AtomicClaim, LastingToken, OneClock, Renew))];

    common_keys!(nodes, ttl, disk_latency);

    fn mechanism(&self) -> Mechanism<'_> {
        let expiry = match self.timestamps {
            Timestamps::Server => Expiry::Server(ClockKind::Wall),
            Timestamps::Client => {
                Expiry::Timestamp { margin: Span::ZERO, keeps_latest: false, key: LockKey::TIMESTAMPS }
            }
        };
        Mechanism { hold: Hold::Lease, expiry, replication: Replication::None, tokens: Tokens::Numbers }
    }

    fn timer(&self, _: LockKey) -> Option<Span> {
        None
    }

    fn check(&self, check: &mut Check<'_>) {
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
    }

    fn server(&self, _: Place<'_>) -> ServerConfig {
        let service = match self.timestamps {
            Timestamps::Server => AnyService::PostgresRow(PostgresRow::new(Token(self.token), self.release)),
            // The row then works like an item in DynamoDB, which has no clock of its own.
            Timestamps::Client => {
                AnyService::DynamodbItem(DynamodbItem::new(Token(self.token), Span::ZERO, None))
            }
        };
        single(service, Durability::BeforeAnswer)
    }

    fn client(&self) -> ClientKind {
        self.claim.client()
    }

    fn longest_takeover(&self, wait: Wait, lease: Option<Span>, trip: Span) -> Option<Span> {
        let Wait::Poll(every) = wait else { return None };
        Some(lease.unwrap_or_default() + every + trip.times(5))
    }
}
