//! The rules of `fencepost lint`.

/// Severity of a finding.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Level {
    /// Common faults, such as a long pause, damage data; or the document is invalid.
    Error,
    /// The setting is risky, slow or without effect.
    Warning,
}

impl Level {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::Warning => "warning",
        }
    }
}

macro_rules! rules {
    ($($(#[$doc:meta])* $Rule:ident $name:literal $level:ident,)*) => {
        /// A rule. `docs/commands/lint.md` has a section for each.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Rule {
            $($(#[$doc])* $Rule,)*
        }

        impl Rule {
            pub const ALL: &[Self] = &[$(Self::$Rule),*];

            /// Returns the name in reports.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$Rule => $name),* }
            }

            pub const fn level(self) -> Level {
                match self { $(Self::$Rule => Level::$level),* }
            }
        }
    };
}

rules! {
    /// The document cannot run.
    Invalid "invalid" Error,
    /// A store accepts writes of a worker that has lost its lock.
    UncheckedWrites "unchecked-writes" Error,
    /// A store checks a write, and executes it later.
    CheckThenWrite "check-then-write" Error,
    /// A worker writes to a store without the lock that protects it.
    WritesWithoutLock "writes-without-lock" Error,
    /// A worker sends no token to a store that requires one.
    TokenNotSent "token-not-sent" Error,
    /// A store requires tokens, but the lock service issues none.
    NoToken "no-token" Error,
    /// The lock service can issue a token that is not higher than all earlier ones.
    TokenRestarts "token-restarts" Error,
    /// A store deletes its fence.
    FenceExpires "fence-expires" Error,
    /// A store rejects the token of the current holder.
    EqualTokenRejected "equal-token-rejected" Error,
    /// An external API executes a repeated request again.
    NoIdempotencyKey "no-idempotency-key" Error,
    /// Two versions of an S3 object can have the same ETag.
    EqualEtags "equal-etags" Error,
    /// An ID generator forgets its last timestamp.
    ForgottenTimestamp "forgotten-timestamp" Error,
    /// A worker measures its lease with a clock that can jump.
    WallClockLease "wall-clock-lease" Error,
    /// Workers compare timestamps of different clocks, and the allowance for their offset is too short.
    ClockMargin "clock-margin" Error,
    /// The clock of a worker is so slow that the worker outlives its lease.
    SlowClock "slow-clock" Error,
    /// A failover of the lock service can lose a lock.
    LockLostOnFailover "lock-lost-on-failover" Error,
    /// A client can get a lock although its lease has expired in the queue.
    QueueNotRechecked "queue-not-rechecked" Error,
    /// A pooler can run the statements of a session on different connections.
    PooledSessionLock "pooled-session-lock" Error,
    /// The next writer starts before the previous one must have stopped.
    EarlyHandover "early-handover" Error,
    /// A worker that cannot renew its lease stops only after another one can have taken over.
    LateStop "late-stop" Error,
    /// A worker writes to a store after it has released the lock.
    EarlyRelease "early-release" Error,
    /// A worker can release the lock of another one.
    UncheckedRelease "unchecked-release" Error,
    /// The lock service cannot tell two workers apart.
    SameIdentity "same-identity" Error,
    /// A worker takes a lock with two requests, and something can happen in between.
    ClaimInSteps "claim-in-steps" Error,
    /// A minority of the lock service's servers can grant a lock.
    NoQuorum "no-quorum" Error,
    /// Patroni does not accept the settings, and runs with others.
    PatroniTtl "patroni-ttl" Error,
    /// Setting a clock of the lock service frees its locks.
    WallClockExpiry "wall-clock-expiry" Warning,
    /// A worker without a connection to the sweeper loses its lock.
    HeartbeatLock "heartbeat-lock" Warning,
    /// A restart of the lock service loses its locks.
    LockLostOnRestart "lock-lost-on-restart" Warning,
    /// A worker reads the data before it stops the previous holder from writing.
    ReadBeforeClaim "read-before-claim" Warning,
    /// A worker that takes over repeats the work from the beginning.
    StartsOver "starts-over" Warning,
    /// Partitions accept a late request of an aborted transaction.
    UnverifiedTransactions "unverified-transactions" Warning,
    /// A worker counts its lease from the answer, which arrives after the lease has begun.
    LateAnchor "late-anchor" Warning,
    /// One lost renewal is enough to lose the lock.
    RareRenewals "rare-renewals" Warning,
    /// The lock service grants another lease than the requested one.
    AdjustedLease "adjusted-lease" Warning,
    /// A worker continues although it cannot renew its lease, or knows that it has lost the lock.
    LossIgnored "loss-ignored" Warning,
    /// A worker continues after a store has rejected its token.
    RejectionIgnored "rejection-ignored" Warning,
    /// Another process renews the lease, even if the worker hangs.
    RenewedBySidecar "renewed-by-sidecar" Warning,
    /// Reads rely on the clocks of the lock service's members.
    ClockedReads "clocked-reads" Warning,
    /// The lock of a lost host stays locked for a long time.
    SlowDetection "slow-detection" Warning,
    /// The work of a crashed worker stays claimed.
    NoSweeper "no-sweeper" Warning,
    /// After an outage of the lock service, a sweeper re-queues all work at once.
    SweeperWithoutLimit "sweeper-without-limit" Warning,
    /// A key has no effect in combination with the others.
    NoEffect "no-effect" Warning,
    /// A fault does nothing in this scenario.
    IdleFault "idle-fault" Warning,
    /// The work takes longer than its lock can last.
    WorkOutlastsLease "work-outlasts-lease" Warning,
    /// A preset or a default describes an older version of the product.
    OlderVersion "older-version" Warning,
}
