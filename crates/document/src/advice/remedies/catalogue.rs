//! Assigns its edits to each kind of remedy.

use super::RemedyKind::{self, *};
use super::{Edits, durations, operations, programs, regions, settings, stores};

pub(super) fn edit(kind: RemedyKind, edits: &mut Edits<'_>) {
    let edit = match kind {
        Margin | LongerTimeout | RetrySooner | RenewSooner | SmallerMargin | ShorterTimeout | CheckSooner
        | LongerStoreTimeout | PollSooner => durations::client,
        LongerDeadline | LongerLease | ShorterLease | ShorterDeadline | GrantedLease => durations::lease,
        RenewLonger | LongerIdleTimeout | Expiry | LimitRenewals => durations::limits,
        Keepalives | LongerHandover | ClockMargin | LongerLockDelay | ShorterLockDelay | LongerGrace
        | LaterFailover | SoonerFailover | DriftAllowance | ReapSooner => durations::lock,
        IdleTimeout | LongerRetention | LongerInProgress | LongerHeartbeatWait | HeartbeatSooner
        | SweeperGrace | SweeperRecheck | SweepSooner => durations::store,
        ForceUnlock => operations::force_unlock,
        WaitForHolder => operations::wait_for_holder,
        AcquireFirst | ReleaseLast | SkipShutdownWrites | ClaimFirst | ClaimAtStart | ReadProgress
        | CheckBeforeWrite | HoldLonger | ReleaseAfterWork => programs::edit,
        WaitForReplicas | SynchronousCommit => settings::all_replicas,
        SynchronizedClocks => settings::hosts,
        OneClock => settings::one_clock,
        OneRegion => regions::one_region,
        StrongConsistency => regions::strong_consistency,
        WaitForReplica | Checkpoints | Counter | ConnectionLock | Etcd => settings::lock,
        Redlock => settings::redlock,
        AtomicClaim | KeepParent | AtomicRelease | Majority | RecheckKey | RestoreBump | LastingToken
        | HolderDuration | RememberRecord | MonotonicServer | ConfirmedReads | PreVote | SessionPooler
        | TransactionScope | Persistence | ReleaseLostClaim | MonotonicLease | MonotonicSchedule
        | CountSuspension | CountFromRequest | NonBlocking | KeepRenewing | RepeatRenewal
        | RenewInShutdown | RenewOwnLease | TolerateErrors | TolerateDisconnects | ReconnectLonger
        | StopAtOnce | Watchdog | StopOnRejection | SendToken | AtomicWrite | KeepFence
        | AcceptEqualToken | UniqueEtags | KeepTimestamp | VerifyTransactions | RetryConflicts
        | ConsistentRead | KeepLatestExpiry | StableIdentity | NoHealthCheck | NoReaper | CpSubsystem
        | KeepLog | SyncEachChange | MinReplicas => settings::risks,
        TrustLease | AddSweeper | SweeperLimit => settings::sweeper,
        OwnIdentity | OwnAddress | Renew | ReleaseOnExit | StopOnLoss | NoSidecar | AcquireAgain
        | ReadBeforeRetry | WaitForLock | StopAtFirstError | FixedLease | GiveUpLater => settings::worker,
        IdempotencyKeys
        | Fence
        | PutIfAbsent
        | Versions
        | UniqueKey
        | CheckLeaseRow
        | WriteOnLockConnection => stores::edit,
    };
    edit(kind, edits);
}
