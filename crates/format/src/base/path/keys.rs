//! The keys of each owner. A test compares them with the JSON Schema.

use super::Owner;

/// A key of one kind of owner, such as [`WorkerKey::MARGIN`].
pub trait Key: Copy {
    const OWNER: Owner;

    /// Returns the key as a document has it: "renew.every".
    fn name(self) -> &'static str;
}

macro_rules! keys {
    ($($(#[$doc:meta])* $Key:ident of $Owner:ident { $($KEY:ident $name:literal,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
            pub struct $Key(pub &'static str);

            impl $Key {
                $(pub const $KEY: Self = Self($name);)*
            }

            impl Key for $Key {
                const OWNER: Owner = Owner::$Owner;

                fn name(self) -> &'static str {
                    self.0
                }
            }
        )*

        impl Owner {
            /// Returns all keys. Except for the scenario, they include those of nested tables, but not those of lists.
            pub const fn keys(self) -> &'static [&'static str] {
                match self { $(Self::$Owner => &[$($name),*],)* }
            }
        }
    };
}

keys! {
    /// A key at the top of a document, other than that of an [`Owner`].
    ScenarioKey of Scenario {
        ABOUT "about", ASSUMED "assumed", DEPLOYMENT "deployment", DURATION "duration", EXPECT "expect", FOCUS "focus",
        KEYWORDS "keywords", RECORDING "recording", SEED "seed", SOURCE "source", SPELLING "spelling",
        STARTS "starts", STEP "step", SUBJECT "subject", TAKEAWAY "takeaway", TAKEOVER_GOAL "takeover_goal",
        TITLE "title", VARIANT "variant", VERSION "version",
    }
    /// A key of some kind of lock service. Only nested keys, lists, and keys that code names need a constant.
    LockKey of Lock {
        BACKGROUND_WRITES "background_writes", CHECK_EVERY "check_every", CHECKPOINT "checkpoint",
        CHECKPOINT_EVERY "checkpoint.every", CHECKPOINT_UNIT "checkpoint.unit", CLOCK "clock",
        CLOCK_MARGIN "clock_margin", CONSISTENCY "consistency", DELETED_AFTER "deleted_after", DOWN_AFTER "down_after", DRIFT "drift",
        ELECTION_TIMEOUT "election_timeout", FIRST_CHECK "first_check", GRACE "grace",
        HEALTH_CHECK "health_check", IDLE_TIMEOUT "idle_timeout", KEEPALIVES_IDLE "keepalives_idle",
        KEEPALIVES_INTERVAL "keepalives_interval", KIND "kind", LAG "lag", LEADER "leader",
        LOCK_DELAY "lock_delay", NODES "nodes", PERSISTENCE "persistence", POOLER "pooler",
        PROMOTE_EXTEND "promote_extend", READS "reads", REAPER_INTERVAL "reaper_interval",
        RENEW_DEADLINE "renew_deadline",
        REPLY_BEFORE_EXPIRY "reply_before_expiry", RESTORE_BUMP "restore_bump", RETRY "retry",
        SERVER_IDLE_TIMEOUT "server_idle_timeout", SESSION_HEARTBEAT "session_heartbeat", SWITCH_REGION "switch_region",
        SYNC_EVERY "sync_every", TAKEOVER "takeover", TICK "tick", TIMESTAMPS "timestamps", TOKEN "token", TTL "ttl", WAIT "wait",
        WAIT_ON_RENEWAL "wait_on_renewal", WAIT_ONLY_CONNECTED "wait_only_connected", WAIT_TIMEOUT "wait_timeout",
    }
    /// A key of the network.
    NetworkKey of Network {
        DELAY "delay", DUPLICATE "duplicate", JITTER "jitter", LINK "link", LOSS "loss",
    }
    /// A key of a host.
    HostKey of Host {
        DRIFT_PPM "drift_ppm", NAME "name", WALL_OFFSET "wall_offset",
    }
    /// A key of some kind of store.
    StoreKey of Store {
        CHECK_GAP "check_gap", CLAIM "claim", CONSISTENT_READ "consistent_read",
        DISK_LATENCY "disk_latency", EFFECT "effect",
        EFFECT_ITEM "effect.item", EFFECT_NOUN "effect.noun", EFFECT_VERB "effect.verb",
        EQUAL_TOKEN "equal_token", FENCE_TTL "fence_ttl", HOST "host", IDEMPOTENCY "idempotency",
        IDEMPOTENCY_IN_PROGRESS_TIMEOUT "idempotency.in_progress_timeout",
        IDEMPOTENCY_RETENTION "idempotency.retention", IDLE_TIMEOUT "idle_timeout",
        KEEP_LAST_TIMESTAMP "keep_last_timestamp", KIND "kind", LOCK "lock", NAME "name", NODES "nodes",
        NONCE "nonce", PARTITIONS "partitions", PUT_CONDITION "put_condition", READ_LAG "read_lag",
        RESPONSE_DELAY "response_delay", RETRY_CONFLICTS "retry_conflicts",
        TRANSACTION_TIME "transaction_time", UPLOAD_TIME "upload_time",
        VERIFY_TRANSACTIONS "verify_transactions",
    }
    /// A key of a worker.
    WorkerKey of Worker {
        ADDRESS "address", CLIENT "client", EVERY "every", EXTENDS "extends", HOLD_AT_LEAST "hold_at_least",
        HOST "host", IDENTITY "identity", MARGIN "margin", NAME "name", ON_LOCK_LOSS "on_lock_loss",
        ON_LOST_CLAIM "on_lost_claim", ON_REJECTED_WRITE "on_rejected_write",
        ON_STORE_TIMEOUT "on_store_timeout", PROGRAM "program", RELEASE_CHECKS_OWNER "release_checks_owner",
        RELEASE_ON_TERMINATE "release_on_terminate", RENEW "renew", RENEW_ANCHOR "renew.anchor",
        RENEW_ATTEMPTS "renew.attempts", RENEW_AUTOMATIC "renew.automatic", RENEW_BACKOFF "renew.backoff",
        RENEW_BACKOFF_INITIAL "renew.backoff.initial", RENEW_BACKOFF_MAX "renew.backoff.max",
        RENEW_BACKOFF_PERCENT "renew.backoff.percent", RENEW_BLOCKING "renew.blocking",
        RENEW_CHECK_EVERY "renew.check_every", RENEW_CHECKS_OWNER "renew.checks_owner",
        RENEW_CLOCK "renew.clock", RENEW_DURING_SHUTDOWN "renew.during_shutdown",
        RENEW_END_AT_MAX_DURATION "renew.end_at_max_duration", RENEW_EVERY "renew.every",
        RENEW_EXPOSES_STOP_TIME "renew.exposes_stop_time", RENEW_FIRST "renew.first",
        RENEW_GIVE_UP "renew.give_up", RENEW_GIVE_UP_AFTER "renew.give_up.after",
        RENEW_MAX_DURATION "renew.max_duration", RENEW_MAX_FAILURES "renew.max_failures",
        RENEW_ON_DISCONNECT "renew.on_disconnect", RENEW_ON_LOSS "renew.on_loss",
        RENEW_RECONNECTS "renew.reconnects", RENEW_RELEASE_ON_GIVE_UP "renew.release_on_give_up",
        RENEW_RETRANSMIT "renew.retransmit", RENEW_RETRY "renew.retry",
        RENEW_RETRY_PERCENT "renew.retry_percent", RENEW_REUSE_LEASE "renew.reuse_lease",
        RENEW_SCHEDULE "renew.schedule", RENEW_TIMEOUT "renew.timeout", RESTART "restart",
        RESTART_BACKOFF "restart.backoff", RESTART_DELAY "restart.delay",
        RESTART_MAX_BACKOFF "restart.max_backoff", RESTART_NEW_IDENTITY "restart.new_identity",
        SEND_TOKEN "send_token", SHUTDOWN "shutdown", SIDECAR "sidecar", START "start", STOP_DELAY "stop_delay",
        STORE_TIMEOUT "store_timeout", TTL "ttl", WAIT "wait", WAIT_POLL "wait.poll", WATCHDOG "watchdog",
        WORK_OUTLIVES_CLIENT "work_outlives_client",
    }
    /// A key of a sweeper.
    SweeperKey of Sweeper {
        EVERY "every", GRACE "grace", HEARTBEAT "heartbeat", HEARTBEAT_DEAD_AFTER "heartbeat.dead_after",
        HEARTBEAT_EVERY "heartbeat.every", HOST "host", LOCK "lock", MAX_ORPHAN_SHARE "max_orphan_share",
        MAX_REQUEUES "max_requeues", NAME "name", RECHECK_AFTER "recheck_after", STORE "store",
    }
    /// A key of some kind of fault.
    FaultKey of Fault {
        AT "at", AT_AFTER "at.after", AT_NTH "at.nth", AT_PLUS "at.plus", BACKUP_AT "backup_at",
        BACKUP_OF "backup_of", BOTH_WAYS "both_ways", BY "by", CHANCE "chance", ENABLED "enabled",
        EXTRA "extra", FOR "for", FROM "from", ID "id", KIND "kind", LOCK "lock", MESSAGES "messages",
        MODE "mode", ON "on", POINT "point", PPM "ppm", TO "to", WALL_CLOCK "wall_clock",
    }
}
