//! Risky settings of lock services.

use kernel::Span;

use super::{Risk, Sign};
use crate::advice::lint::Rule;
use crate::advice::remedies::RemedyKind as Remedy;
use crate::model::{
    AdvisoryScope, At, Behavior, Client, ClockKind, Consistency, ConsulToken, DurationOf, Fault, FaultKind,
    Lock, Persistence, Pooler, Reads, RedisClaim, RedisRelease, RedisToken, RowClaim, RowRelease, Scenario,
    Takeover, Timestamps, ZookeeperToken,
};
use crate::product::FixedBehavior;
use crate::text::fault_text::FaultDetails;
use crate::text::{length, rounded_length};
use format::values::duration::Dur;

/// Grace period of the real Chubby.
const USUAL_GRACE: Dur = Dur(Span::from_secs(45));
/// Revisions that a restore of etcd skips, so that no token is issued again. etcd's guide has this number, for a
/// week of 1,500 writes per second.
const RESTORE_BUMP: u64 = 1_000_000_000;

/// ZooKeeper's servers grant at most 20 ticks.
fn grant_whole_session(lock: &mut Lock) {
    if let Lock::Zookeeper(servers) = lock {
        servers.tick = Dur(servers.ttl.0.scaled(1, 20));
    }
}

/// Returns false only if a fault certainly does not refer to a server. A restore and an anchor can name any.
fn may_name(fault: &Fault, server: &str) -> bool {
    let FaultDetails { on, from, to, .. } = FaultDetails::of(fault);
    let has_time = matches!(fault.at(), At::Instant(_));
    !has_time
        || fault.kind() == FaultKind::Restore
        || [on, from, to].iter().any(|names| names.contains(server))
}

fn keep_first_region(lock: &mut Lock) {
    match lock {
        Lock::DynamodbItem(table) => table.nodes.truncate(1),
        Lock::DynamodbLockClient(table) => table.nodes.truncate(1),
        _ => {}
    }
}

pub(super) fn risks(scenario: &Scenario) -> Vec<Risk<Lock>> {
    let (lock, mut all) = (&scenario.lock, Vec::new());
    /// Adds an entry if the lock is one of these services and its section meets the condition.
    macro_rules! risk {
        ($($Service:ident)|+ as $section:ident if $is_set:expr => $key:ident = $safe:expr; $($part:tt)+) => {
            if match lock { $(Lock::$Service($section) => $is_set,)+ _ => false } {
                let reset = |lock: &mut Lock| {
                    $(if let Lock::$Service(section) = lock {
                        section.$key = $safe;
                    })+
                };
                all.push_mut(Risk::new(stringify!($key), reset)).$($part)+;
            }
        };
    }

    // Requests in several steps
    let (in_steps, both_take) = (
        "claims read and write in two steps",
        "Two workers can find the lock free at the same time, and both take it.",
    );
    let deletes_next = "A worker whose lease has expired deletes the key of the next holder.";
    risk!(Redis | RedisReplicated as _s if lock.checks_then_claims() => claim = RedisClaim::Atomic;
        remedy(Remedy::AtomicClaim, "atomic").cause(Sign::EarlyGrant, in_steps).warning(Rule::ClaimInSteps, both_take));
    risk!(PostgresRow | DynamodbItem as _s if lock.checks_then_claims() => claim = RowClaim::Atomic;
        remedy(Remedy::AtomicClaim, "atomic").cause(Sign::EarlyGrant, in_steps).warning(Rule::ClaimInSteps, both_take));
    risk!(Redis | RedisReplicated as s if s.claim == RedisClaim::SetThenExpire => claim = RedisClaim::Atomic;
        remedy(Remedy::AtomicClaim, "atomic")
        .cause(Sign::NoHolder, "claims set the key and its expiry in two steps")
        .warning(Rule::ClaimInSteps, "A worker that crashes between the two requests leaves a key that never expires."));
    risk!(Redis | RedisReplicated as s if s.release == RedisRelease::CheckThenDelete => release = RedisRelease::Atomic;
        remedy(Remedy::AtomicRelease, "atomic")
        .cause(Sign::Deleted, "releases check and delete in two steps")
        .warning(Rule::UncheckedRelease, deletes_next));
    risk!(Redis | RedisReplicated as s if s.release == RedisRelease::Delete => release = RedisRelease::Atomic;
        remedy(Remedy::AtomicRelease, "atomic")
        .cause(Sign::Deleted, "releases do not check the owner")
        .warning(Rule::UncheckedRelease, deletes_next));

    if lock.has_regions() {
        let risk = all.push_mut(Risk::new("nodes", keep_first_region)).warning(
            Rule::NoQuorum,
            "Each region grants the lock by itself. Two workers can hold it at once, unless all use the same region.",
        );
        // The runs without this setting have only the first region.
        let needs_other_region = |fault| lock.nodes()[1..].iter().any(|region| may_name(fault, region));
        if !scenario.fault.iter().any(needs_other_region) {
            risk.cause(Sign::Always, "each region grants the lock by itself");
        }
    }

    // Grants that the service can lose
    let (lag, replicas) = match lock {
        Lock::RedisReplicated(redis) => (redis.lag.0, redis.nodes.len() - 1),
        Lock::Felix(felix) => (felix.lag.0, 0),
        _ => (Span::ZERO, 0),
    };
    let latest = || match lag == Span::ZERO {
        true => "the latest locks".to_owned(),
        false => format!("the locks of the last {}", length(lag)),
    };
    let (is_asynchronous, restart_loses) =
        ("replication is asynchronous", "A restart loses the latest locks, and Redis grants them again.");
    risk!(RedisReplicated as s if (s.wait as usize) < replicas => wait = 1;
        remedy(Remedy::WaitForReplicas, &replicas.to_string())
        .warning(Rule::LockLostOnFailover, &format!("A replica that is promoted does not have {}, and grants them again.", latest())));
    risk!(Redis | RedisReplicated as s if s.persistence != Persistence::Always && s.token == RedisToken::Counter
        => persistence = Persistence::Always;
        remedy(Remedy::Persistence, "always")
        .warning(Rule::TokenRestarts, "A restart loses the latest values of the token counter, and Redis issues them again."));
    risk!(Redis | Redlock as s if s.persistence == Persistence::None => persistence = Persistence::Always;
        remedy(Remedy::Persistence, "always")
        .cause(Sign::ForgottenOrRegression, "Redis keeps nothing on disk")
        .warning(Rule::LockLostOnRestart, restart_loses));
    risk!(Redis | Redlock as s if s.persistence == Persistence::Everysec => persistence = Persistence::Always;
        remedy(Remedy::Persistence, "always")
        .cause(Sign::ForgottenOrRegression, "Redis syncs its disk only once a second")
        .warning(Rule::LockLostOnRestart, restart_loses));
    risk!(RedisReplicated as s if s.persistence != Persistence::Always => persistence = Persistence::Always;
        remedy(Remedy::Persistence, "always")
        .cause(Sign::ForgottenInRestart, "Redis does not sync each change to its disk")
        .warning(Rule::LockLostOnRestart, restart_loses));
    risk!(RedisReplicated as s if s.wait == 0 => wait = 1; cause(Sign::ForgottenByReplica, is_asynchronous));
    risk!(RedisReplicated as s if s.min_replicas == 0 => min_replicas = 1; remedy(Remedy::MinReplicas, "1"));
    risk!(Felix as s if s.consistency == Consistency::Leader => consistency = Consistency::Quorum;
        remedy(Remedy::WaitForReplicas, "quorum")
        .cause(Sign::ForgottenByReplica, is_asynchronous)
        .warning(Rule::LockLostOnFailover, &format!("A broker that becomes the owner does not have {}, and grants them again.", latest())));
    risk!(Felix as s if s.consistency == Consistency::Memory => consistency = Consistency::Quorum;
        remedy(Remedy::WaitForReplicas, "quorum").cause(Sign::Forgotten, "Felix keeps nothing on disk"));

    // Expiry
    risk!(PostgresRow as s if s.timestamps == Timestamps::Client => timestamps = Timestamps::Server;
        remedy(Remedy::OneClock, "server").cause(Sign::Always, "leases expire by the workers' clocks"));
    risk!(Kubernetes | DynamodbLockClient as s if s.takeover == Takeover::Timestamp => takeover = Takeover::Unchanged;
        remedy(Remedy::OneClock, "unchanged").cause(Sign::EarlyGrant, "leases expire by the workers' wall clocks"));
    risk!(Kubernetes as s if s.duration_of == DurationOf::Candidate => duration_of = DurationOf::Holder;
        remedy(Remedy::HolderDuration, "holder").cause(Sign::EarlyGrant, "candidates apply their own lease duration"));
    risk!(DynamodbLockClient as s if !s.remember => remember = true;
        remedy(Remedy::RememberRecord, "true").cause(Sign::NoLateWork, "each attempt measures the lease anew"));
    risk!(DynamodbItem as s if !s.keep_latest_expiry && !lock.never_expires() => keep_latest_expiry = true;
        remedy(Remedy::KeepLatestExpiry, "true").cause(Sign::Never, "renewals can shorten the lease"));
    risk!(Etcd as s if s.clock == ClockKind::Wall => clock = ClockKind::Monotonic;
        remedy(Remedy::MonotonicServer, "monotonic")
        .warning(Rule::WallClockExpiry, "etcd measures leases with its wall clock. If the clock is set ahead, all locks are free at once."));

    if matches!(lock, Lock::Zookeeper(_)) && lock.granted_ttl() < lock.ttl() {
        let (granted, requested) = (length(lock.granted_ttl().0), length(lock.ttl().0));
        all.push_mut(Risk::new("tick", grant_whole_session))
            .cause(Sign::Always, &format!("the servers shorten the session from {requested} to {granted}"));
    }

    risk!(Consul as s if s.health_check => health_check = false; remedy(Remedy::NoHealthCheck, "false"));
    risk!(Kubernetes | DynamodbLockClient as s if s.takeover == Takeover::UnchangedOnWall => takeover = Takeover::Unchanged;
        remedy(Remedy::MonotonicLease, "unchanged").cause(Sign::EarlyGrant, "candidates measure leases with their wall clocks"));

    // Tokens that start again
    let is_restored =
        scenario.fault.iter().any(|fault| fault.enabled() && fault.kind() == FaultKind::Restore);
    risk!(Etcd as s if is_restored && s.restore_bump == 0 => restore_bump = RESTORE_BUMP;
        remedy(Remedy::RestoreBump, &RESTORE_BUMP.to_string())
        .warning(Rule::TokenRestarts, "After the restore from a backup, etcd issues the revisions since the backup again, as new tokens."));
    risk!(Etcd as s if is_restored && (1..RESTORE_BUMP).contains(&s.restore_bump) => restore_bump = RESTORE_BUMP;
        remedy(Remedy::RestoreBump, &RESTORE_BUMP.to_string()));
    risk!(DynamodbItem as s if s.deleted_after.is_some() => deleted_after = None;
        remedy(Remedy::LastingToken, "")
        .cause(Sign::TokenRegression, "DynamoDB's TTL deletes the epoch")
        .warning(Rule::TokenRestarts, "After DynamoDB has deleted the expired item, the next epoch is 1 again. Remove this key."));
    risk!(PostgresRow as s if s.release == RowRelease::Delete => release = RowRelease::Keep;
        remedy(Remedy::LastingToken, "keep")
        .cause(Sign::TokenRegression, "releases delete the row with the token")
        .warning(Rule::TokenRestarts, "A release deletes the row, and the next token is 1 again."));
    risk!(Consul as s if s.behavior == Behavior::Delete => behavior = Behavior::Release;
        cause(Sign::TokenRegression, "an expiry deletes the key with its index"));
    risk!(Consul as s if s.behavior == Behavior::Delete && s.token == ConsulToken::LockIndex
        => token = ConsulToken::ModifyIndex;
        remedy(Remedy::LastingToken, "modify-index")
        .warning(Rule::TokenRestarts, "The LockIndex starts at 1 again after Consul has deleted the key of an expired session."));
    let deletes_key = |worker| Client::of(scenario, worker).has(FixedBehavior::DeletesFreeKey);
    risk!(Consul as s if s.behavior == Behavior::Release && scenario.worker.iter().any(deletes_key)
        => token = ConsulToken::ModifyIndex;
        remedy(Remedy::LastingToken, "modify-index")
        .cause(Sign::TokenRegression, "the client deletes the key with its index")
        .warning(Rule::TokenRestarts, "The client deletes the key when it ends, and the LockIndex starts at 1 again."));
    risk!(Zookeeper as s if s.delete_parent => delete_parent = false;
        remedy(Remedy::KeepParent, "false")
        .cause(Sign::TokenRegression, "the empty parent node is deleted"));
    let has_plain_names = scenario.worker.iter().any(|worker| worker.release_checks_owner != Some(true));
    risk!(Zookeeper as s if s.delete_parent && has_plain_names => delete_parent = false;
        remedy(Remedy::KeepParent, "false")
        .warning(Rule::UncheckedRelease, "Nodes get the names of deleted ones again. A worker whose session has expired can delete the node of the next holder."));
    risk!(Zookeeper as s if s.token == ZookeeperToken::Sequence => token = ZookeeperToken::Czxid;
        remedy(Remedy::LastingToken, "czxid")
        .warning(Rule::TokenRestarts, "Sequence numbers start at 0 again when the parent node was deleted."));

    // Connections
    risk!(PostgresAdvisory as s if s.pooler == Pooler::Transaction => pooler = Pooler::None;
        cause(Sign::Always, "the pooler shares server connections between workers"));
    risk!(PostgresAdvisory as s if s.shares_sessions()
        => pooler = Pooler::Session;
        remedy(Remedy::SessionPooler, "session")
        .warning(Rule::PooledSessionLock, "The pooler can run the unlock on another connection than the lock. The lock then stays locked, or two workers on the same connection hold it."));
    risk!(PostgresAdvisory as s if s.shares_sessions()
        => scope = AdvisoryScope::Transaction;
        remedy(Remedy::TransactionScope, "transaction"));
    let idle = if let Lock::PostgresAdvisory(server) = lock { server.effective_idle_timeout() } else { None };
    risk!(PostgresAdvisory as s if idle.and(s.idle_timeout).is_some() => idle_timeout = None;
        cause(Sign::ConnectionClosed, &format!("the server closes connections that are idle for {}", rounded_length(idle.unwrap_or_default()))));

    // Majorities and handovers
    risk!(Etcd as s if !s.check_quorum => check_quorum = true;
        remedy(Remedy::Majority, "true")
        .cause(Sign::LateWork, "leaders without a quorum do not step down")
        .warning(Rule::NoQuorum, "A leader that the other members have replaced still renews leases, while they expire at the new leader."));
    risk!(Etcd as s if !s.recheck_own_key => recheck_own_key = true;
        remedy(Remedy::RecheckKey, "true")
        .cause(Sign::NoGrant, "waiting workers do not recheck their key")
        .warning(Rule::QueueNotRechecked, "A client whose lease expires in the queue still gets the lock, together with the next client."));
    risk!(Etcd as s if !s.pre_vote => pre_vote = true; remedy(Remedy::PreVote, "true"));
    let alone = "the leader answers without asking a majority";
    risk!(Etcd | Raft as s if s.reads == Reads::CheckQuorum => reads = Reads::ReadIndex;
        remedy(Remedy::ConfirmedReads, "read-index").cause(Sign::LateWork, alone)
        .warning(Rule::ClockedReads, "A deposed leader answers reads with old data until it notices that it has lost its quorum."));
    risk!(Etcd | Raft as s if s.reads == Reads::Lease => reads = Reads::ReadIndex;
        remedy(Remedy::ConfirmedReads, "read-index").cause(Sign::LateWork, alone)
        .warning(Rule::ClockedReads, "A deposed leader can answer reads with old data if the clocks of the members differ or it was paused."));
    risk!(Felix as s if s.consistency == Consistency::Quorum && !s.lease_free_reads => lease_free_reads = true;
        remedy(Remedy::ConfirmedReads, "true"));
    risk!(Handover as s if s.wait.is_some_and(|wait| wait <= s.ttl) => wait = None;
        cause(Sign::LateWork, "the next writer does not wait out the lease"));
    risk!(Chubby as s if s.grace < USUAL_GRACE => grace = USUAL_GRACE; cause(Sign::Lost, "the grace period is too short"));
    let (quorum, servers) = (lock.grant_quorum(), lock.nodes().len());
    let majority = servers / 2 + 1;
    let quorum_is = |what: &str| format!("the quorum, {quorum} of {servers} servers, is {what} majority");
    risk!(Redlock as s if s.quorum.is_some() && quorum < majority => quorum = None;
        remedy(Remedy::Majority, &majority.to_string())
        .cause(Sign::EarlyGrant, &quorum_is("no"))
        .warning(Rule::NoQuorum, &format!("Two workers can have the key on {quorum} of {servers} servers each. A majority is {majority}.")));
    risk!(Redlock as s if s.quorum.is_some() && quorum > majority => quorum = None;
        remedy(Remedy::Majority, &majority.to_string()).cause(Sign::NoEarlyGrant, &quorum_is("more than a")));
    all
}
