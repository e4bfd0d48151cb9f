//! Stores and sweepers.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use super::{Lock, Names};
use format::base::limits::DURATION_MAX;
use format::values::chance::Chance;
use format::values::duration::Dur;

/// A store that a lock protects.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Store {
    /// Name of the store, unique among all processes.
    pub name: String,
    /// Kind of the store, which decides how the store checks writes.
    pub kind: StoreKind,
    /// Decision about a write whose token equals the fence. Default: "accepted". "rejected" is an
    /// off-by-one error that locks the holder out. For `fenced-row`, `sql` and `dynamodb`.
    #[serde(default)]
    pub equal_token: Option<Equal>,
    /// Time after the last accepted write at which the store deletes the fence, measured with the
    /// wall clock of its host. Default: never. For `fenced-row`; for `reservation` the time after the claim
    /// at which the reservation ends.
    #[serde(default)]
    pub fence_ttl: Option<Dur>,
    /// Lock that protects the store. A write is stale if a newer grant of this lock exists.
    /// Required if workers acquire several locks; otherwise the only lock is the default.
    #[serde(default)]
    pub lock: Option<String>,
    /// Time between the check of a write and the write itself. Default: "0s", one atomic step. For
    /// `fenced-row`, `versioned-row` and `session-checked`.
    #[serde(default)]
    pub check_gap: Option<Dur>,
    /// Names of the further journal nodes. The store itself is the first node. At most 8. Default:
    /// ["NAME-b", "NAME-c"], where NAME is the name of the store. For `journal`.
    #[serde(default)]
    pub nodes: Option<Vec<String>>,
    /// Method by which a worker claims the row. Default: "fence". For `sql`.
    #[serde(default)]
    pub claim: Option<ClaimMethod>,
    /// The setting idle_in_transaction_session_timeout: time for which a transaction may hold the row
    /// lock without a statement before the server ends its session. Default: no limit. For `sql` with `claim = "row-lock"`.
    #[serde(default)]
    pub idle_timeout: Option<Dur>,
    /// Duration of a transaction. Default: "5ms", or "0s" with `kafka`. For `sql`, `dynamodb` and
    /// `kafka`.
    #[serde(default)]
    pub transaction_time: Option<Dur>,
    /// Duration of an upload. Default: "0s". For `s3-manifest`.
    #[serde(default)]
    pub upload_time: Option<Dur>,
    /// Adds a unique value to each manifest, so that no two manifests have the same ETag. Default:
    /// true. For `s3-manifest`.
    #[serde(default)]
    pub nonce: Option<bool>,
    /// Idempotency keys of the API. Default: none, the API executes every request. For
    /// `external-api`.
    #[serde(default)]
    pub idempotency: Option<Idempotency>,
    /// Time between the effect of a call and its answer. Default: "0s". For `external-api`.
    #[serde(default)]
    pub response_delay: Option<Dur>,
    /// Condition of a put. Default: "overwrite". For `dynamodb`.
    #[serde(default)]
    pub put_condition: Option<PutCondition>,
    /// Stores the last used timestamp in the record of the machine number. Default: true. For
    /// `id-generator`.
    #[serde(default)]
    pub keep_last_timestamp: Option<bool>,
    /// Number of partitions, 1 to 100. Item n goes to partition n modulo this number. Default: 3.
    /// For `kafka`.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 100)))]
    pub partitions: Option<u32>,
    /// Makes a partition ask the coordinator before it accepts a new transaction (KIP-890).
    /// Default: false. For `kafka`.
    #[serde(default)]
    pub verify_transactions: Option<bool>,
    /// Time that the disk needs to persist a write. Default: "0s". At most "1h".
    #[serde(default)]
    pub disk_latency: Dur,
    /// Host on which the store runs. Default: a host with the store's name, or that of the lock's server if the store
    /// is in its database.
    #[serde(default)]
    pub host: Option<String>,
    /// Words for the effects of a write, used in descriptions of events. Default: "effects" that
    /// are "applied".
    #[serde(default)]
    pub effect: Option<EffectWords>,
}

/// Words for the effects of a write.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EffectWords {
    /// Plural noun for the effects, such as "invoices". At most 64 characters.
    pub noun: String,
    /// Past participle for a completed effect, such as "charged". At most 64 characters.
    pub verb: String,
    /// Singular noun for one item of the work, such as "chunk". Default: "item". At most 64
    /// characters.
    #[serde(default)]
    pub item: Option<String>,
}

/// Kind of a store: how the store checks writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum StoreKind {
    /// Checks nothing. The keys of `fenced-row` are allowed but have no effect, so that the fence
    /// can be switched off.
    Unfenced,
    /// A row with a fence: the store rejects writes with a lower token.
    FencedRow,
    /// A row with a version: the store rejects a write if the row has changed since the worker read
    /// it.
    VersionedRow,
    /// An SQL database. Each transaction locks the fence row before it checks the token, and other
    /// transactions wait.
    Sql,
    /// DynamoDB items and a fence item. Each transaction contains a condition check of the fence
    /// and at most 99 puts.
    Dynamodb,
    /// An S3 object that lists the finished items. S3 rejects a write if the ETag has changed since
    /// the worker read it.
    S3Manifest,
    /// An append-only log. Each batch names its expected offset, which must be the end of the log.
    Stream,
    /// Kafka partitions. Each partition checks the producer's epoch against the highest epoch that
    /// this partition has seen.
    Kafka,
    /// A replicated journal. Each node checks the writer's epoch, and an entry is accepted when a
    /// majority has it.
    Journal,
    /// A store without a check of its own. It asks the lock service whether the writer's grant
    /// still exists, then writes. With a PostgreSQL lock, it is a table in the lock's own database, and check and
    /// write are one transaction.
    SessionChecked,
    /// A third-party API, with or without idempotency keys. Each item has its own key, and the API
    /// answers a retry with the stored result.
    ExternalApi,
    /// A disk that is reserved for the address of the worker that claimed it last (SCSI-3 persistent
    /// reservations). Rejects writes from other addresses.
    Reservation,
    /// A generator of unique IDs. Each timestamp must be higher than the last one used with the
    /// same machine number.
    IdGenerator,
}

impl StoreKind {
    /// Returns a description in one line.
    pub const fn about(self) -> &'static str {
        match self {
            Self::Unfenced => "Accepts every write.",
            Self::FencedRow => "A row that stores the highest token it has seen and rejects lower ones.",
            Self::VersionedRow => "A row with a version. Rejects a write based on an older version.",
            Self::S3Manifest => {
                "An S3 object, written with If-Match. S3 answers 412 if its ETag has changed."
            }
            Self::ExternalApi => "A third-party API without a fence, with or without idempotency keys.",
            Self::Dynamodb => "DynamoDB items. Each transaction of at most 100 actions checks the fence.",
            Self::Stream => "An append-only log. Each write names the offset that it expects.",
            Self::IdGenerator => "Unique IDs from a leased machine number. The last timestamp is the fence.",
            Self::Kafka => "Kafka partitions. Each one rejects epochs older than the newest it has seen.",
            Self::Journal => {
                "A replicated journal. An entry counts when a majority of the nodes has accepted it."
            }
            Self::Sql => "An SQL database. Each transaction locks the fence row first; others wait.",
            Self::Reservation => "A disk that is reserved for one address. Rejects writes from others.",
            Self::SessionChecked => {
                "Asks the lock service whether the writer's grant still exists, then writes."
            }
        }
    }
}

impl Store {
    /// Returns true if the store carries out every write, whoever sends it and however often.
    pub fn checks_nothing(&self) -> bool {
        self.kind == StoreKind::Unfenced
            || (self.kind == StoreKind::ExternalApi && self.idempotency.is_none())
    }

    /// Returns true if the store is a table in the database that keeps the lock.
    pub fn is_in_database_of(&self, lock: &Lock) -> bool {
        self.kind == StoreKind::SessionChecked && lock.is_database()
    }

    /// Returns the further nodes of a journal. The list is empty for other kinds, and for documents
    /// whose defaults are not resolved yet.
    pub fn journal_nodes(&self) -> &[String] {
        let nodes = self.nodes.as_deref().unwrap_or_default();
        if self.kind == StoreKind::Journal { nodes } else { &[] }
    }

    /// Returns whether workers claim the row without a token.
    pub fn is_claimed_without_token(&self) -> bool {
        match self.claim {
            Some(ClaimMethod::RowLock | ClaimMethod::ConditionalUpdate | ClaimMethod::UniqueKey) => true,
            Some(ClaimMethod::Fence) | None => false,
        }
    }
}

/// Method by which a worker claims a row in an SQL database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ClaimMethod {
    /// The worker raises the fence to its token.
    Fence,
    /// A transaction locks the row (SELECT … FOR UPDATE) until the work is finished. Other workers
    /// wait, and no write is visible before the commit.
    RowLock,
    /// An update succeeds only while the row is queued, which is true for one worker. Later writes
    /// require that the row still names the worker as its owner.
    ConditionalUpdate,
    /// An insert into a table with a unique key fails for the second worker. Later writes are not
    /// checked.
    UniqueKey,
}

/// Idempotency keys of an external API, measured with the API's own wall clock.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Idempotency {
    /// Time for which the API stores a result. At most "10000h", which stands for a unique key that never expires.
    pub retention: Dur,
    /// Time for which a call counts as in progress. If it has no result by then, the API executes a
    /// retry again. Default: "60s".
    #[serde(default)]
    pub in_progress_timeout: Option<Dur>,
}

impl Idempotency {
    /// Returns true for the longest retention, which stands for a unique key in a table.
    pub fn never_expires(&self) -> bool {
        self.retention.0 >= DURATION_MAX
    }
}

/// Condition of a put.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PutCondition {
    /// None: the put replaces an existing item.
    Overwrite,
    /// The item must not exist yet.
    IfAbsent,
}

/// Decision about a write whose token equals the fence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Equal {
    /// The store accepts the write.
    Accepted,
    /// The store rejects the write.
    Rejected,
}

/// A process that looks for claims whose lock has no holder and puts their rows back in the queue.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Sweeper {
    /// Name of the sweeper, unique among all processes.
    pub name: String,
    /// The store, or several stores, whose claims it checks.
    pub store: Names,
    /// Lock whose holder it looks up. Default: each store's own lock.
    #[serde(default)]
    pub lock: Option<String>,
    /// Interval between two sweeps. At least "1ms".
    pub every: Dur,
    /// Minimum time between the first sighting of an orphaned claim and the sighting that re-queues
    /// its row. Default: "0s", the next sweep.
    #[serde(default)]
    pub recheck_after: Dur,
    /// Time without re-queueing after the lock service answers again, if it had not answered before
    /// the next sweep. Holders can reconnect in this time. Default: "0s".
    #[serde(default)]
    pub grace: Dur,
    /// Maximum number of rows to re-queue in one sweep, 1 to 1,000. Default: no limit.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1000)))]
    pub max_requeues: Option<u32>,
    /// Share of claims, such as "50%". If a larger share of several claims looks orphaned, the
    /// sweeper re-queues nothing. Default: no limit.
    #[serde(default)]
    pub max_orphan_share: Option<Chance>,
    /// Heartbeats of the workers, which are independent of their leases. The sweeper deletes the lock of a
    /// worker whose heartbeats are missing, even if its lease is valid. Default: none. For "redis",
    /// "postgres-row", "dynamodb-item" and "lab".
    #[serde(default)]
    pub heartbeat: Option<Heartbeat>,
    /// Host on which the sweeper runs. Default: a host with the sweeper's name.
    #[serde(default)]
    pub host: Option<String>,
}

/// Heartbeats that workers send to a sweeper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Heartbeat {
    /// Interval between the heartbeats of a worker. At least "1ms".
    pub every: Dur,
    /// Time without a heartbeat after which a worker counts as dead.
    pub dead_after: Dur,
}

/// Returns whether a store requires tokens of the lock service. Kafka and journals issue their own.
pub fn requires_tokens(store: &Store) -> bool {
    match store.kind {
        StoreKind::FencedRow | StoreKind::Dynamodb => true,
        StoreKind::Sql => !store.is_claimed_without_token(),
        _ => false,
    }
}
