//! The table of all remedies.

use super::{Aim, Edits, Role, durations, operations, programs, settings, stores};

/// Defines the entries. Each has a name, a role, an aim, a topic, the function with its edits, a noun phrase and an
/// imperative.
macro_rules! catalogue {
    ($($Kind:ident $role:ident $aim:ident $topic:literal $edit:path, $phrase:literal, $action:literal;)*) => {
        /// An entry of the catalogue. Those for a specific cause come before the general ones.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        #[non_exhaustive]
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

            pub(super) const fn phrase(self) -> &'static str {
                match self { $(Self::$Kind => $phrase),* }
            }

            pub(super) const fn action(self) -> &'static str {
                match self { $(Self::$Kind => $action),* }
            }

            pub(super) fn edit(self, edits: &mut Edits<'_>) {
                let edit: fn(Self, &mut Edits<'_>) -> Option<()> = match self { $(Self::$Kind => $edit),* };
                edit(self, edits);
            }
        }
    };
}

catalogue! {
    AtomicClaim Correction Any "claim" settings::risks,
        "a lock that is taken in one atomic request", "take the lock in one atomic request";
    KeepParent Correction Any "release" settings::risks,
        "a parent node that is not deleted", "keep the parent node";
    AtomicRelease Correction Any "release" settings::risks,
        "a release that checks the owner in the same request", "check the owner in the same request as the release";
    WaitForHolder Correction Any "unlock" operations::wait_for_holder,
        "no forced unlock while the holder is alive", "do not force an unlock while the holder is alive";
    OwnIdentity Correction Any "identity" settings::worker,
        "a different identity for each worker", "give each worker its own identity";
    OwnAddress Correction Any "identity" settings::worker,
        "a different address for each worker", "give each worker its own address";
    Majority Correction Any "quorum" settings::risks,
        "locks that need a majority of the servers", "require a majority of the servers";
    RecheckKey Correction Any "queue" settings::risks,
        "waiters that check their own key before they start", "let waiters check their own key before they start";
    RestoreBump Correction Any "token" settings::risks,
        "a restore that bumps the revision", "bump the revision in a restore";
    LastingToken Correction Any "token" settings::risks,
        "tokens that never start again", "use tokens that never start again";
    OneClock Correction Any "clocks" settings::risks,
        "leases that expire without a comparison of two hosts' clocks", "measure leases on one clock";
    HolderDuration Correction Any "expiry" settings::risks,
        "candidates that use the holder's lease duration", "let candidates use the holder's lease duration";
    RememberRecord Correction Any "expiry" settings::risks,
        "waiters that remember since when the record is unchanged",
        "let waiters remember since when the record is unchanged";
    MonotonicServer Correction Any "clocks" settings::risks,
        "a lock service that measures leases with the monotonic clock", "let the lock service use the monotonic clock";
    ConfirmedReads Correction Any "reads" settings::risks,
        "reads that a majority confirms", "confirm reads with a majority";
    PreVote Correction Any "election" settings::risks,
        "a pre-vote before each election", "turn on pre-votes";
    SessionPooler Correction Any "pooler" settings::risks,
        "a pooler in session mode", "run the pooler in session mode";
    TransactionScope Correction Any "scope" settings::risks,
        "a lock that ends with its transaction", "tie the lock to its transaction";
    WaitForReplicas Correction Any "replicas" settings::all_replicas,
        "grants that wait for the replicas", "let grants wait for the replicas";
    WaitForReplica Addition Any "replicas" settings::lock,
        "grants that wait for one replica", "let grants wait for one replica";
    Persistence Correction Any "persistence" settings::risks,
        "locks that are on disk before they are granted", "write locks to disk before they are granted";
    ReleaseLostClaim Correction Any "release" settings::risks,
        "a release after a request for the lock that got no answer",
        "release after a request for the lock that got no answer";
    MonotonicLease Correction Any "clocks" settings::risks,
        "leases measured with the monotonic clock", "measure leases with the monotonic clock";
    MonotonicSchedule Correction Any "clocks" settings::risks,
        "renewals scheduled with the monotonic clock", "schedule renewals with the monotonic clock";
    CountSuspension Correction Any "clocks" settings::risks,
        "leases measured with a clock that runs while the host is suspended",
        "measure leases with a clock that runs during a suspension";
    CountFromRequest Correction Any "anchor" settings::risks,
        "leases counted from the request", "count the lease from the request";
    NonBlocking Correction Any "blocking" settings::risks,
        "a stop that does not wait for a pending renewal", "stop without waiting for a pending renewal";
    KeepRenewing Correction Any "renew" settings::risks,
        "renewals that continue after failures", "keep renewing after failures";
    RenewInShutdown Correction Any "renew" settings::risks,
        "renewals until the work has ended, also after a signal to stop", "keep renewing during the shutdown";
    RenewOwnLease Correction Any "owner" settings::risks,
        "renewals that check the owner in the same request", "check the owner in each renewal";
    TolerateErrors Correction Any "deadline" settings::risks,
        "workers that keep the lock after one failed renewal", "keep the lock after one failed renewal";
    TolerateDisconnects Addition Uptime "deadline" settings::risks,
        "workers that keep the lock until their session has expired", "keep the lock until the session has expired";
    ReconnectLonger Addition Uptime "deadline" settings::risks,
        "60 attempts to reconnect before a worker gives up", "try 60 times to reconnect";
    Renew Correction Any "renew" settings::worker,
        "renewals while the work lasts", "renew while the work lasts";
    AcquireFirst Correction Any "acquire" programs::edit,
        "workers that acquire the lock before they use the store", "acquire the lock before using the store";
    ReleaseLast Correction Any "release" programs::edit,
        "a release only after the work has ended", "release only after the work has ended";
    ReleaseOnExit Correction Any "release" settings::worker,
        "a release when the worker exits", "release the lock on exit";
    StopOnLoss Correction Any "stop" settings::worker,
        "workers that stop when they lose the lock", "stop when the lock is lost";
    StopAtOnce Correction Any "shutdown" settings::risks,
        "workers that skip their shutdown steps when they lose the lock",
        "skip the shutdown steps when the lock is lost";
    SkipShutdownWrites Correction Exclusion "shutdown" programs::edit,
        "shutdown steps without writes", "do not write during the shutdown";
    StopOnRejection Correction Any "rejection" settings::risks,
        "workers that stop after a rejected write", "stop after a rejected write";
    SendToken Correction Any "token" settings::risks,
        "writes that carry the token", "send the token with each write";
    AtomicWrite Correction Any "check" settings::risks,
        "check and write in one step at {stores}", "check and write in one step at {stores}";
    KeepFence Correction Any "check" settings::risks,
        "a fence at {stores} that lasts a day", "keep the fence at {stores} for a day";
    AcceptEqualToken Correction Any "check" settings::risks,
        "a fence at {stores} that accepts the current token", "accept the current token at {stores}";
    UniqueEtags Correction Any "check" settings::risks,
        "a unique value in each version of {stores}", "put a unique value into each version of {stores}";
    KeepTimestamp Correction Any "check" settings::risks,
        "a stored last timestamp at {stores}", "store the last timestamp at {stores}";
    VerifyTransactions Correction Any "check" settings::risks,
        "verified transactions at {stores}", "verify transactions at {stores}";
    ClaimFirst Correction Any "progress" programs::edit,
        "workers that claim the store before they read", "claim the store before reading";
    ClaimAtStart Correction Any "progress" programs::edit,
        "workers that claim the store before they work", "claim the store before working";
    ReadProgress Correction Any "progress" programs::edit,
        "workers that read what is done before they write", "read what is done before writing";
    NoSidecar Correction Any "sidecar" settings::worker,
        "renewals by the worker itself, without a sidecar", "renew in the worker, not in a sidecar";
    TrustLease Correction Exclusion "heartbeat" settings::sweeper,
        "a sweeper that leaves valid leases alone", "let the sweeper leave valid leases alone";
    AddSweeper Correction Any "sweep" settings::sweeper,
        "a sweeper that re-queues the work of lost workers", "add a sweeper for the work of lost workers";
    RenewLonger Duration Any "renew" durations::limits,
        "renewals for up to {duration}", "renew for up to {duration}";
    LongerIdleTimeout Duration Any "idle" durations::limits,
        "a limit of {duration} for idle connections", "allow idle connections for {duration}";
    Expiry Duration Takeover "lease" durations::limits,
        "a lock that expires after {duration}", "let the lock expire after {duration}";
    ForceUnlock Addition Takeover "unlock" operations::force_unlock,
        "a forced unlock, once the holder is known to be dead", "force an unlock once the holder is known to be dead";
    Keepalives Duration Takeover "keepalive" durations::lock,
        "TCP keepalives after {duration}", "send TCP keepalives after {duration}";
    IdleTimeout Duration Takeover "idle" durations::store,
        "a limit of {duration} for idle transactions at {stores}",
        "end idle transactions at {stores} after {duration}";
    LongerRetention Duration Any "keys" durations::store,
        "idempotency keys that {stores} keeps for {duration}", "keep idempotency keys at {stores} for {duration}";
    LongerInProgress Duration Any "keys" durations::store,
        "calls that count as in progress at {stores} for {duration}",
        "count calls at {stores} as in progress for {duration}";
    LongerHandover Duration Any "delay" durations::lock,
        "a wait of {duration} before the next writer starts", "wait {duration} before the next writer starts";
    ClockMargin Duration Any "margin" durations::lock,
        "an allowance of {duration} for clock offsets", "allow {duration} for clock offsets";
    SynchronizedClocks Addition Any "clocks" settings::hosts,
        "synchronized clocks", "synchronize the clocks";
    KeepLatestExpiry Addition Any "expiry" settings::risks,
        "expiry times that never move back", "never move an expiry time back";
    LongerHeartbeatWait Duration Any "heartbeat" durations::store,
        "a sweeper that waits {duration} for a heartbeat", "let the sweeper wait {duration} for a heartbeat";
    HeartbeatSooner Duration Any "interval" durations::store,
        "a heartbeat to the sweeper every {duration}", "send the sweeper a heartbeat every {duration}";
    LongerDeadline Duration KeepOnly "lease" durations::lease,
        "a renew deadline of {duration}", "raise the renew deadline to {duration}";
    LongerLease Duration Keep "lease" durations::lease,
        "a lease of {duration}", "raise the lease to {duration}";
    ShorterLease Duration Takeover "lease" durations::lease,
        "a lease of {duration}", "lower the lease to {duration}";
    ShorterDeadline Duration Exclusion "margin" durations::lease,
        "a renew deadline of {duration}", "lower the renew deadline to {duration}";
    Margin Duration Exclusion "margin" durations::client,
        "a safety margin of {duration}", "stop {duration} before the lease ends";
    LongerTimeout Duration Keep "timeout" durations::client,
        "a timeout of {duration} for requests to the lock service", "wait {duration} for the lock service's answers";
    AcquireAgain Addition Uptime "again" settings::worker,
        "workers that acquire the lock again after a loss", "acquire the lock again after a loss";
    StableIdentity Addition Uptime "identity" settings::risks,
        "an identity that survives a restart", "keep the identity across restarts";
    ReadBeforeRetry Addition Any "retry" settings::worker,
        "a read before a write is sent again", "read before sending a write again";
    NoHealthCheck Addition Any "health" settings::risks,
        "sessions without a health check", "turn off the session's health check";
    Checkpoints Addition Takeover "checkpoint" settings::lock,
        "lease checkpoints", "turn on lease checkpoints";
    IdempotencyKeys Protection Any "store" stores::edit,
        "idempotency keys at {stores}", "use idempotency keys at {stores}";
    Fence Protection Data "store" stores::edit,
        "a fence at {stores}", "add a fence at {stores}";
    Counter Protection Any "store" settings::lock,
        "a counter that serves as the token", "use a counter as the token";
    PutIfAbsent Protection Any "store" stores::edit,
        "puts at {stores} that require a new item", "put only new items at {stores}";
    Versions Protection Data "store" stores::edit,
        "a version check at {stores}", "check versions at {stores}";
    RetrySooner Duration Keep "interval" durations::client,
        "a retry {duration} after a failed renewal", "retry a failed renewal after {duration}";
    RenewSooner Duration Keep "interval" durations::client,
        "a renewal every {duration}", "renew every {duration}";
    CheckBeforeWrite Addition Exclusion "own check" programs::edit,
        "a check of the lease before each write", "check the lease before each write";
    SmallerMargin Duration KeepOnly "margin" durations::client,
        "a safety margin of {duration}", "lower the safety margin to {duration}";
    ShorterTimeout Duration Any "timeout" durations::client,
        "a timeout of {duration} for requests to the lock service",
        "wait only {duration} for the lock service's answers";
    CheckSooner Duration Exclusion "stop" durations::client,
        "a check of the lease every {duration}", "check the lease every {duration}";
    LongerStoreTimeout Duration Any "retry" durations::client,
        "a timeout of {duration} for requests to a store", "wait {duration} for a store's answers";
    LongerLockDelay Duration Exclusion "delay" durations::lock,
        "a lock-delay of {duration}", "raise the lock-delay to {duration}";
    ShorterLockDelay Duration Takeover "delay" durations::lock,
        "a lock-delay of {duration}", "lower the lock-delay to {duration}";
    LongerGrace Duration Any "grace" durations::lock,
        "a grace period of {duration} after a failure of the lock service", "raise the grace period to {duration}";
    MinReplicas Addition Any "replicas" settings::risks,
        "a primary that rejects writes without a replica", "reject writes at a primary without a replica";
    SweeperLimit Addition Any "limit" settings::sweeper,
        "a sweeper that waits if most claims look orphaned", "let the sweeper wait if most claims look orphaned";
    SweeperGrace Duration Any "grace" durations::store,
        "a sweeper that waits {duration} after an outage", "let the sweeper wait {duration} after an outage";
    SweeperRecheck Duration Any "grace" durations::store,
        "a sweeper that checks again after {duration}", "let the sweeper check again after {duration}";
    SweepSooner Duration Takeover "sweep" durations::store,
        "a sweep every {duration}", "sweep every {duration}";
    WaitForLock Addition Any "wait" settings::worker,
        "workers that wait for the lock instead of skipping their turn",
        "wait for the lock instead of skipping the turn";
    PollSooner Duration Takeover "wait" durations::client,
        "an attempt to acquire the lock every {duration}", "ask for the lock every {duration}";
    HoldLonger Duration Exclusion "hold" programs::edit,
        "a lock that is kept for {duration} after the work", "keep the lock for {duration} after the work";
    StopAtFirstError Addition Exclusion "stop" settings::worker,
        "workers that stop at the first failed renewal", "stop at the first failed renewal";
    LaterFailover Duration Keep "election" durations::lock,
        "a failover of the lock service after {duration}", "fail over only after {duration}";
    SoonerFailover Duration Uptime "election" durations::lock,
        "a failover of the lock service after {duration}", "fail over after {duration}";
    DriftAllowance Duration Exclusion "margin" durations::lock,
        "an allowance of {duration} for clock drift", "allow {duration} for clock drift";
    GrantedLease Addition Any "lease" durations::lease,
        "a request for the lease of {duration} that is granted", "request the lease of {duration} that is granted";
    ConnectionLock Addition Takeover "service" settings::lock,
        "an advisory lock, which ends with its connection", "switch to an advisory lock";
    Etcd Protection Any "service" settings::lock,
        "etcd as the lock service, which issues tokens", "switch to etcd";
    ReleaseAfterWork Correction Any "release" programs::edit,
        "a release whenever the work ends", "release the lock whenever the work ends";
    LimitRenewals Duration Takeover "renew" durations::limits,
        "renewals that end after {duration}", "stop renewing after {duration}";
    FixedLease Addition Takeover "renew" settings::worker,
        "a lease that is not renewed", "do not renew the lease";
    UniqueKey Protection Any "store" stores::edit,
        "a unique key for each item at {stores}", "give each item a unique key at {stores}";
    Redlock Addition Any "quorum" settings::redlock,
        "Redlock on independent servers", "switch to Redlock on independent servers";
    CheckLeaseRow Protection Data "store" stores::edit,
        "a check of the lease row in each write's transaction, if {stores} is in the lock's database",
        "if {stores} is in the lock's database, check the lease row in each write's transaction";
    WriteOnLockConnection Protection Data "store" stores::edit,
        "writes on the lock's own connection, if {stores} is in the lock's database",
        "if {stores} is in the lock's database, write on the lock's own connection";
}

impl RemedyKind {
    /// Returns the entries without which this one does not work, where they apply after it.
    pub const fn needs(self) -> &'static [Self] {
        match self {
            Self::Fence => &[Self::ClaimFirst, Self::SendToken, Self::Counter],
            Self::Versions | Self::CheckLeaseRow | Self::WriteOnLockConnection => &[Self::ReadProgress],
            // A late release would delete the next holder's lock, however long that lasts.
            Self::Renew | Self::LongerLease => &[Self::AtomicRelease],
            _ => &[],
        }
    }
}
