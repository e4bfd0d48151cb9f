//! The table of all kinds of remedy. Kinds and products name them, and `document` has their edits.

/// Effort that a remedy takes, in ascending order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Sort {
    Setting,
    Upgrade,
    CodeChange,
    OtherLock,
    /// An operator acts each time.
    Operation,
}

impl Sort {
    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Setting => "setting",
            Self::Upgrade => "upgrade",
            Self::CodeChange => "code-change",
            Self::OtherLock => "other-lock",
            Self::Operation => "operation",
        }
    }
}

/// Way in which a remedy works.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// Corrects a setting or a program that is known to fail.
    Correction,
    /// Changes a duration, and so the size of the faults that are tolerated.
    Duration,
    /// Adds behavior that sound systems can do without.
    Addition,
    /// Makes a store safe against stale writes, whatever their cause.
    Protection,
}

/// Result that a remedy is meant to have. Against any other failure, it could help only by moving events past the fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Aim {
    /// Any of the others.
    Any,
    /// The holder keeps its lock, and so has no rival.
    Keep,
    /// The holder keeps its lock, at the price of a later stop.
    KeepOnly,
    /// The next worker takes over sooner.
    Takeover,
    /// The work goes on, or resumes sooner.
    Uptime,
    /// The holder stops before the next worker starts.
    Exclusion,
    /// The store tells valid writes from stale ones.
    Data,
}

/// Defines the entries. Each has a name, a role, an aim, a topic, a noun phrase and an imperative.
macro_rules! catalogue {
    ($($Kind:ident $role:ident $aim:ident $topic:literal, $phrase:literal, $action:literal;)*) => {
        /// An entry of the catalogue. Those for a specific cause come before the general ones.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
                pub enum RemedyKind {
            $(#[doc = $phrase] $Kind,)*
        }

        impl RemedyKind {
            pub const ALL: &[Self] = &[$(Self::$Kind),*];

            pub const fn role(self) -> Role {
                match self { $(Self::$Kind => Role::$role),* }
            }

            pub const fn aim(self) -> Aim {
                match self { $(Self::$Kind => Aim::$aim),* }
            }

            /// Returns a word that variations of the same idea share.
            pub const fn topic(self) -> &'static str {
                match self { $(Self::$Kind => $topic),* }
            }

            pub const fn phrase(self) -> &'static str {
                match self { $(Self::$Kind => $phrase),* }
            }

            pub const fn action(self) -> &'static str {
                match self { $(Self::$Kind => $action),* }
            }
        }
    };
}

catalogue! {
    AtomicClaim Correction Any "claim",
        "a lock that is taken in one atomic request", "take the lock in one atomic request";
    KeepParent Correction Any "release",
        "a parent node that is not deleted", "keep the parent node";
    AtomicRelease Correction Any "release",
        "a release that checks the owner in the same request", "check the owner in the same request as the release";
    WaitForHolder Correction Any "unlock",
        "no forced unlock while the holder is alive", "do not force an unlock while the holder is alive";
    OwnIdentity Correction Any "identity",
        "a different identity for each worker", "give each worker its own identity";
    OwnAddress Correction Any "identity",
        "a different address for each worker", "give each worker its own address";
    Majority Correction Any "quorum",
        "locks that need a majority of the servers", "require a majority of the servers";
    RecheckKey Correction Any "queue",
        "waiters that check their own key before they start", "let waiters check their own key before they start";
    RestoreBump Correction Any "token",
        "a restore that bumps the revision", "bump the revision in a restore";
    LastingToken Correction Any "token",
        "tokens that never start again", "use tokens that never start again";
    OneClock Correction Any "clocks",
        "leases that expire without a comparison of two hosts' clocks", "measure leases on one clock";
    HolderDuration Correction Any "expiry",
        "candidates that use the holder's lease duration", "let candidates use the holder's lease duration";
    RememberRecord Correction Any "expiry",
        "waiters that remember since when the record is unchanged",
        "let waiters remember since when the record is unchanged";
    MonotonicServer Correction Any "clocks",
        "a lock service that measures leases with the monotonic clock", "let the lock service use the monotonic clock";
    ConfirmedReads Correction Any "reads",
        "reads that a majority confirms", "confirm reads with a majority";
    PreVote Correction Any "election",
        "a pre-vote before each election", "turn on pre-votes";
    SessionPooler Correction Any "pooler",
        "a pooler in session mode", "run the pooler in session mode";
    TransactionScope Correction Any "scope",
        "a lock that ends with its transaction", "tie the lock to its transaction";
    WaitForReplicas Correction Any "replicas",
        "grants that wait for the replicas", "let grants wait for the replicas";
    SynchronousCommit Correction Any "replicas",
        "commits that wait for a standby", "let commits wait for a standby";
    WaitForReplica Addition Any "replicas",
        "grants that wait for one replica", "let grants wait for one replica";
    CpSubsystem Correction Any "replicas",
        "a lock in the CP Subsystem", "turn the CP Subsystem on";
    KeepLog Correction Any "persistence",
        "members that keep their log on disk", "let the members keep their log on disk";
    SyncEachChange Correction Any "persistence",
        "a server that syncs each change before it answers", "sync each change before the answer";
    Persistence Correction Any "persistence",
        "locks that are on disk before they are granted", "write locks to disk before they are granted";
    ReleaseLostClaim Correction Any "release",
        "a release after a request for the lock that got no answer",
        "release after a request for the lock that got no answer";
    MonotonicLease Correction Any "clocks",
        "leases measured with the monotonic clock", "measure leases with the monotonic clock";
    MonotonicSchedule Correction Any "clocks",
        "renewals scheduled with the monotonic clock", "schedule renewals with the monotonic clock";
    CountSuspension Correction Any "clocks",
        "leases measured with a clock that runs while the host is suspended",
        "measure leases with a clock that runs during a suspension";
    CountFromRequest Correction Any "anchor",
        "leases counted from the request", "count the lease from the request";
    NonBlocking Correction Any "blocking",
        "a stop that does not wait for a pending renewal", "stop without waiting for a pending renewal";
    KeepRenewing Correction Any "renew",
        "renewals that continue after failures", "keep renewing after failures";
    RepeatRenewal Correction Any "renew",
        "further attempts after a failed renewal", "repeat a failed renewal";
    RenewInShutdown Correction Any "renew",
        "renewals until the work has ended, also after a signal to stop", "keep renewing during the shutdown";
    RenewOwnLease Correction Any "owner",
        "renewals that check the owner in the same request", "check the owner in each renewal";
    TolerateErrors Correction Any "deadline",
        "workers that keep the lock after one failed renewal", "keep the lock after one failed renewal";
    TolerateDisconnects Addition Uptime "deadline",
        "workers that keep the lock until their session has expired", "keep the lock until the session has expired";
    ReconnectLonger Addition Uptime "deadline",
        "60 attempts to reconnect before a worker gives up", "try 60 times to reconnect";
    Renew Correction Any "renew",
        "renewals while the work lasts", "renew while the work lasts";
    AcquireFirst Correction Any "acquire",
        "workers that acquire the lock before they use the store", "acquire the lock before using the store";
    ReleaseLast Correction Any "release",
        "a release only after the work has ended", "release only after the work has ended";
    ReleaseOnExit Correction Any "release",
        "a release when the worker exits", "release the lock on exit";
    StopOnLoss Correction Any "stop",
        "workers that stop when they lose the lock", "stop when the lock is lost";
    StopAtOnce Correction Any "shutdown",
        "workers that skip their shutdown steps when they lose the lock",
        "skip the shutdown steps when the lock is lost";
    SkipShutdownWrites Correction Exclusion "shutdown",
        "shutdown steps without writes", "do not write during the shutdown";
    StopOnRejection Correction Any "rejection",
        "workers that stop after a rejected write", "stop after a rejected write";
    SendToken Correction Any "token",
        "writes that carry the token", "send the token with each write";
    AtomicWrite Correction Any "check",
        "check and write in one step at {stores}", "check and write in one step at {stores}";
    KeepFence Correction Any "check",
        "a fence at {stores} that lasts a day", "keep the fence at {stores} for a day";
    AcceptEqualToken Correction Any "check",
        "a fence at {stores} that accepts the current token", "accept the current token at {stores}";
    UniqueEtags Correction Any "check",
        "a unique value in each version of {stores}", "put a unique value into each version of {stores}";
    KeepTimestamp Correction Any "check",
        "a stored last timestamp at {stores}", "store the last timestamp at {stores}";
    VerifyTransactions Correction Any "check",
        "verified transactions at {stores}", "verify transactions at {stores}";
    RetryConflicts Correction Any "conflict",
        "a retry after a TransactionConflict at {stores}", "retry after a TransactionConflict at {stores}";
    ConsistentRead Correction Any "reads",
        "reads with ConsistentRead at {stores}", "read with ConsistentRead at {stores}";
    ClaimFirst Correction Any "progress",
        "workers that claim the store before they read", "claim the store before reading";
    ClaimAtStart Correction Any "progress",
        "workers that claim the store before they work", "claim the store before working";
    ReadProgress Correction Any "progress",
        "workers that read what is done before they write", "read what is done before writing";
    Watchdog Addition Exclusion "watchdog",
        "a watchdog that resets the host before the lease ends", "let a watchdog reset the host before the lease ends";
    NoSidecar Correction Any "sidecar",
        "renewals by the worker itself, without a sidecar", "renew in the worker, not in a sidecar";
    TrustLease Correction Exclusion "heartbeat",
        "a sweeper that leaves valid leases alone", "let the sweeper leave valid leases alone";
    AddSweeper Correction Any "sweep",
        "a sweeper that re-queues the work of lost workers", "add a sweeper for the work of lost workers";
    RenewLonger Duration Any "renew",
        "renewals for up to {duration}", "renew for up to {duration}";
    LongerIdleTimeout Duration Any "idle",
        "a limit of {duration} for idle connections", "allow idle connections for {duration}";
    Expiry Duration Takeover "lease",
        "a lock that expires after {duration}", "let the lock expire after {duration}";
    ForceUnlock Addition Takeover "unlock",
        "a forced unlock, once the holder is known to be dead", "force an unlock once the holder is known to be dead";
    Keepalives Duration Takeover "keepalive",
        "TCP keepalives after {duration}", "send TCP keepalives after {duration}";
    IdleTimeout Duration Takeover "idle",
        "a limit of {duration} for idle transactions at {stores}",
        "end idle transactions at {stores} after {duration}";
    LongerRetention Duration Any "keys",
        "idempotency keys that {stores} keeps for {duration}", "keep idempotency keys at {stores} for {duration}";
    LongerInProgress Duration Any "keys",
        "calls that count as in progress at {stores} for {duration}",
        "count calls at {stores} as in progress for {duration}";
    LongerHandover Duration Any "delay",
        "a wait of {duration} before the next writer starts", "wait {duration} before the next writer starts";
    ClockMargin Duration Any "margin",
        "an allowance of {duration} for clock offsets", "allow {duration} for clock offsets";
    SynchronizedClocks Addition Any "clocks",
        "synchronized clocks", "synchronize the clocks";
    KeepLatestExpiry Addition Any "expiry",
        "expiry times that never move back", "never move an expiry time back";
    LongerHeartbeatWait Duration Any "heartbeat",
        "a sweeper that waits {duration} for a heartbeat", "let the sweeper wait {duration} for a heartbeat";
    HeartbeatSooner Duration Any "interval",
        "a heartbeat to the sweeper every {duration}", "send the sweeper a heartbeat every {duration}";
    LongerDeadline Duration KeepOnly "lease",
        "a renew deadline of {duration}", "raise the renew deadline to {duration}";
    LongerLease Duration Keep "lease",
        "a lease of {duration}", "raise the lease to {duration}";
    ShorterLease Duration Takeover "lease",
        "a lease of {duration}", "lower the lease to {duration}";
    ShorterDeadline Duration Exclusion "margin",
        "a renew deadline of {duration}", "lower the renew deadline to {duration}";
    Margin Duration Exclusion "margin",
        "a safety margin of {duration}", "stop {duration} before the lease ends";
    LongerTimeout Duration Keep "timeout",
        "a timeout of {duration} for requests to the lock service", "wait {duration} for the lock service's answers";
    AcquireAgain Addition Uptime "again",
        "workers that acquire the lock again after a loss", "acquire the lock again after a loss";
    StableIdentity Addition Uptime "identity",
        "an identity that survives a restart", "keep the identity across restarts";
    ReadBeforeRetry Addition Any "retry",
        "a read before a write is sent again", "read before sending a write again";
    NoHealthCheck Addition Any "health",
        "sessions without a health check", "turn off the session's health check";
    NoReaper Addition Any "reaper",
        "no reaper", "turn the reaper off";
    Checkpoints Addition Takeover "checkpoint",
        "lease checkpoints", "turn on lease checkpoints";
    IdempotencyKeys Protection Any "store",
        "idempotency keys at {stores}", "use idempotency keys at {stores}";
    Fence Protection Data "store",
        "a fence at {stores}", "add a fence at {stores}";
    Counter Protection Any "store",
        "a counter that serves as the token", "use a counter as the token";
    PutIfAbsent Protection Any "store",
        "puts at {stores} that require a new item", "put only new items at {stores}";
    Versions Protection Data "store",
        "a version check at {stores}", "check versions at {stores}";
    RetrySooner Duration Keep "interval",
        "a retry {duration} after a failed renewal", "retry a failed renewal after {duration}";
    RenewSooner Duration Keep "interval",
        "a renewal every {duration}", "renew every {duration}";
    CheckBeforeWrite Addition Exclusion "own check",
        "a check of the lease before each write", "check the lease before each write";
    SmallerMargin Duration KeepOnly "margin",
        "a safety margin of {duration}", "lower the safety margin to {duration}";
    ShorterTimeout Duration Any "timeout",
        "a timeout of {duration} for requests to the lock service",
        "wait only {duration} for the lock service's answers";
    CheckSooner Duration Exclusion "stop",
        "a check of the lease every {duration}", "check the lease every {duration}";
    LongerStoreTimeout Duration Any "retry",
        "a timeout of {duration} for requests to a store", "wait {duration} for a store's answers";
    LongerLockDelay Duration Exclusion "delay",
        "a lock-delay of {duration}", "raise the lock-delay to {duration}";
    ShorterLockDelay Duration Takeover "delay",
        "a lock-delay of {duration}", "lower the lock-delay to {duration}";
    LongerGrace Duration Any "grace",
        "a grace period of {duration} after a failure of the lock service", "raise the grace period to {duration}";
    MinReplicas Addition Any "replicas",
        "a primary that rejects writes without a replica", "reject writes at a primary without a replica";
    SweeperLimit Addition Any "limit",
        "a sweeper that waits if most claims look orphaned", "let the sweeper wait if most claims look orphaned";
    SweeperGrace Duration Any "grace",
        "a sweeper that waits {duration} after an outage", "let the sweeper wait {duration} after an outage";
    SweeperRecheck Duration Any "grace",
        "a sweeper that checks again after {duration}", "let the sweeper check again after {duration}";
    SweepSooner Duration Takeover "sweep",
        "a sweep every {duration}", "sweep every {duration}";
    ReapSooner Duration Takeover "reaper",
        "a run of the reaper every {duration}", "run the reaper every {duration}";
    WaitForLock Addition Any "wait",
        "workers that wait for the lock instead of skipping their turn",
        "wait for the lock instead of skipping the turn";
    PollSooner Duration Takeover "wait",
        "an attempt to acquire the lock every {duration}", "ask for the lock every {duration}";
    HoldLonger Duration Exclusion "hold",
        "a lock that is kept for {duration} after the work", "keep the lock for {duration} after the work";
    StopAtFirstError Addition Exclusion "stop",
        "workers that stop at the first failed renewal", "stop at the first failed renewal";
    LaterFailover Duration Keep "election",
        "a failover of the lock service after {duration}", "fail over only after {duration}";
    SoonerFailover Duration Uptime "election",
        "a failover of the lock service after {duration}", "fail over after {duration}";
    DriftAllowance Duration Exclusion "margin",
        "an allowance of {duration} for clock drift", "allow {duration} for clock drift";
    GrantedLease Addition Any "lease",
        "a request for the lease of {duration} that is granted", "request the lease of {duration} that is granted";
    ConnectionLock Addition Takeover "service",
        "an advisory lock, which ends with its connection", "switch to an advisory lock";
    Etcd Protection Any "service",
        "etcd as the lock service, which issues tokens", "switch to etcd";
    ReleaseAfterWork Correction Any "release",
        "a release whenever the work ends", "release the lock whenever the work ends";
    LimitRenewals Duration Takeover "renew",
        "a maximum run time of {duration}", "set a maximum run time of {duration}";
    FixedLease Addition Takeover "renew",
        "a lease that is not renewed", "do not renew the lease";
    UniqueKey Protection Any "store",
        "a unique key for each item at {stores}", "give each item a unique key at {stores}";
    Redlock Addition Any "quorum",
        "Redlock on independent servers", "switch to Redlock on independent servers";
    CheckLeaseRow Protection Data "store",
        "a check of the lease row in each write's transaction, if {stores} is in the lock's database",
        "if {stores} is in the lock's database, check the lease row in each write's transaction";
    WriteOnLockConnection Protection Data "store",
        "writes on the lock's own connection, if {stores} is in the lock's database",
        "if {stores} is in the lock's database, write on the lock's own connection";
    GiveUpLater Correction KeepOnly "deadline",
        "workers that try to renew until their lease ends", "try to renew until the lease ends";
    StrongConsistency Correction Any "quorum",
        "a global table with strong consistency", "use a global table with strong consistency";
    OneRegion Correction Any "quorum",
        "one region for all requests to the lock", "send all requests to the lock to one region";
}

impl RemedyKind {
    /// The entries with which a store decides whether a write counts, so that an incident becomes harmless. The repairs of a
    /// check that a store has come first, and then the new checks from the most usual one.
    pub const STORE_CHECKS: &[Self] = &[
        Self::ClaimFirst,
        Self::ClaimAtStart,
        Self::KeepFence,
        Self::AtomicWrite,
        Self::SendToken,
        Self::LastingToken,
        Self::RestoreBump,
        Self::UniqueEtags,
        Self::KeepTimestamp,
        Self::VerifyTransactions,
        Self::IdempotencyKeys,
        Self::LongerRetention,
        Self::Fence,
        Self::PutIfAbsent,
        Self::Versions,
        Self::UniqueKey,
        Self::CheckLeaseRow,
        Self::WriteOnLockConnection,
        Self::Counter,
    ];

    /// Returns true for one of the [`STORE_CHECKS`](Self::STORE_CHECKS).
    pub fn is_store_check(self) -> bool {
        Self::STORE_CHECKS.contains(&self)
    }

    /// Returns the entries without which this one does not work, where they apply after it.
    pub const fn needs(self) -> &'static [Self] {
        match self {
            Self::Fence => &[Self::ClaimFirst, Self::ClaimAtStart, Self::SendToken, Self::Counter],
            Self::Versions | Self::CheckLeaseRow | Self::WriteOnLockConnection => &[Self::ReadProgress],
            // A late release would delete the next holder's lock, however long that lasts.
            Self::Renew | Self::LongerLease => &[Self::AtomicRelease],
            _ => &[],
        }
    }
}
