//! Stores and sweepers.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use stores::{Durations, Properties};
pub use stores::{FenceSwitch, Idempotency, Settings as StoreSettings, StoreCheck, StoreKind};

use super::{Lock, Names};
use format::StoreKey;
use format::advice::Risk;
use format::values::chance::Chance;
use format::values::duration::Dur;

/// A store that a lock protects.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Store {
    /// Name of the store, unique among all processes.
    pub name: String,
    #[serde(flatten)]
    pub settings: StoreSettings,
    /// Lock that protects the store. A write is stale if a newer grant of this lock exists.
    /// Required if workers acquire several locks; otherwise the only lock is the default.
    #[serde(default)]
    pub lock: Option<String>,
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

impl Store {
    pub const fn kind(&self) -> StoreKind {
        self.settings.kind()
    }

    /// Returns what the store can do.
    pub fn properties(&self) -> &'static Properties {
        self.settings.build().properties()
    }

    /// Returns the durations that the document states for the store's kind.
    pub fn durations(&self) -> Durations {
        self.settings.durations()
    }

    /// Returns the risky settings of the store.
    pub fn risks(&self) -> Vec<Risk<StoreSettings>> {
        self.settings.risks(&self.name)
    }

    /// Returns true if the store carries out every write, whoever sends it and however often.
    pub fn checks_nothing(&self) -> bool {
        self.properties().checks_nothing()
    }

    /// Returns true if the store is a table in the database that keeps the lock.
    pub fn is_in_database_of(&self, lock: &Lock) -> bool {
        self.properties().check == StoreCheck::Grant && lock.is_database()
    }

    /// Returns whether workers claim the row without a token.
    pub fn is_claimed_without_token(&self) -> bool {
        self.properties().check == StoreCheck::Claim
    }

    /// Returns true if a claim lasts as long as the worker's connection.
    pub fn is_bound_to_connection(&self) -> bool {
        self.settings.build().guard().is_bound_to_connection()
    }

    /// Returns true if the store is a plain row whose fence is in this position.
    pub fn has_fence_switch(&self, position: FenceSwitch) -> bool {
        self.properties().fence_switch == Some(position)
    }

    /// Returns true if a key lets the store recognise repeated writes, and the document does not use it.
    pub(crate) fn could_replay_with(&self, key: StoreKey) -> bool {
        self.kind().has_key(key) && self.properties().replays.is_none()
    }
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
    store.properties().check == StoreCheck::Token
}
