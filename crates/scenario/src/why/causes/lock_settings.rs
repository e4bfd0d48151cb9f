//! Settings of the lock service as candidates for causes.

use document::Dur;
use document::model::{
    Behavior, Consistency, DurationOf, Lock, Persistence, Pooler, Reads, RedisClaim, RedisRelease, RowClaim,
    RowRelease, Takeover, Timestamps,
};
use document::text::rounded_length;
use kernel::{SimTime, Span};

use super::{Candidate, Explainer, Removal};
use crate::facts::Ending;

/// Grace period of the real Chubby.
const USUAL_GRACE: Dur = Dur(Span::from_secs(45));

impl Explainer<'_> {
    pub(super) fn lock_settings(&self, all: &mut Vec<Candidate>) {
        let (lock, subject) = (&self.scenario.lock, &self.subject);
        let mut add = |text: &str, is_suspect, reset| {
            all.push(Candidate::setting(
                SimTime::ZERO,
                text.to_owned(),
                is_suspect,
                Removal::Scenario(reset),
            ));
        };
        /// Adds a candidate if the key of one of these services has a value that matches the pattern.
        macro_rules! setting {
            ($($service:ident)|+, $key:ident: $risky:pat => $safe:expr, $is_suspect:expr, $text:expr) => {$(
                if let Lock::$service(section) = lock && let ($risky,) = (&section.$key,) {
                    add($text, $is_suspect, |scenario| {
                        if let Lock::$service(section) = &mut scenario.lock {
                            section.$key = $safe;
                        }
                    });
                }
            )+};
        }
        // Signs in the trace that suggest a setting.
        let ending = subject.ended().map(|(_, how)| how);
        let deadline = subject.lease.and_then(|lease| lease.deadlines.last());
        let early =
            self.successor().is_some_and(|next| deadline.is_none_or(|last| next.granted < last.until));
        let (forgotten, deleted) =
            (ending == Some(Ending::Forgotten), matches!(ending, Some(Ending::Deleted(_))));
        let (regressed, late) = (self.has_regression(), self.is_late_work() && !self.was_stopped());
        let ungranted = subject.hold.is_some() && subject.lease.is_none();

        let in_steps = "claims read and write in two steps";
        setting!(Redis | RedisReplicated, claim: RedisClaim::CheckThenSet => RedisClaim::Atomic, early, in_steps);
        setting!(PostgresRow | DynamodbItem, claim: RowClaim::CheckThenWrite => RowClaim::Atomic, early, in_steps);
        setting!(Redis | RedisReplicated, claim: RedisClaim::SetThenExpire => RedisClaim::Atomic,
            subject.hold.is_none(), "claims set the key and its expiry in two steps");
        setting!(Redis | RedisReplicated, release: RedisRelease::CheckThenDelete => RedisRelease::Atomic,
            deleted, "releases check and delete in two steps");
        setting!(Redis | RedisReplicated, release: RedisRelease::Delete => RedisRelease::Atomic,
            deleted, "releases do not check the owner");
        setting!(Redis | Redlock, persistence: Persistence::None => Persistence::Always,
            forgotten || regressed, "Redis keeps nothing on disk");
        setting!(Redis | Redlock, persistence: Persistence::Everysec => Persistence::Always,
            forgotten || regressed, "Redis syncs its disk only once a second");
        setting!(RedisReplicated, wait: 0 => 1, forgotten, "replication is asynchronous");
        setting!(Felix, consistency: Consistency::Leader | Consistency::Memory => Consistency::Quorum,
            forgotten, "replication is asynchronous");
        setting!(PostgresRow, timestamps: Timestamps::Client => Timestamps::Server,
            true, "leases expire by the workers' clocks");
        setting!(Kubernetes | DynamodbLockClient, takeover: Takeover::Timestamp => Takeover::Unchanged,
            early, "leases expire by the workers' wall clocks");
        setting!(Kubernetes, duration_of: DurationOf::Candidate => DurationOf::Holder,
            early, "candidates apply their own lease duration");
        setting!(DynamodbLockClient, remember: false => true, !late, "each attempt measures the lease anew");
        setting!(DynamodbItem, keep_latest_expiry: false => true, false, "renewals can shorten the lease");
        setting!(DynamodbItem, deleted_after: Some(_) => None, regressed, "DynamoDB's TTL deletes the epoch");
        setting!(PostgresRow, release: RowRelease::Delete => RowRelease::Keep,
            regressed, "releases delete the row with the token");
        setting!(Consul, behavior: Behavior::Delete => Behavior::Release,
            regressed, "an expiry deletes the key with its index");
        setting!(Zookeeper, delete_parent: true => false, regressed, "the empty parent node is deleted");
        setting!(PostgresAdvisory, pooler: Pooler::Transaction => Pooler::None,
            true, "the pooler shares server connections between workers");
        if let Lock::PostgresAdvisory(server) = lock
            && let Some(idle) = server.effective_idle_timeout()
        {
            setting!(PostgresAdvisory, idle_timeout: Some(_) => None, ending == Some(Ending::Disconnected),
                &format!("the server closes connections that are idle for {}", rounded_length(idle)));
        }
        setting!(Etcd, check_quorum: false => true, late, "leaders without a quorum do not step down");
        setting!(Etcd, recheck_own_key: false => true, ungranted, "waiting workers do not recheck their key");
        setting!(Etcd | Raft, reads: Reads::CheckQuorum | Reads::Lease => Reads::ReadIndex,
            late, "the leader answers without asking a majority");
        if matches!(lock, Lock::Handover(flag) if flag.wait.is_some_and(|wait| wait <= flag.ttl)) {
            setting!(Handover, wait: Some(_) => None, late, "the next writer does not wait out the lease");
        }
        if matches!(lock, Lock::Chubby(chubby) if chubby.grace < USUAL_GRACE) {
            setting!(Chubby, grace: Dur(_) => USUAL_GRACE, subject.lost().is_some(), "the grace period is too short");
        }
        let (quorum, servers) = (lock.grant_quorum(), lock.nodes().len());
        if quorum != servers / 2 + 1 {
            let is_minority = quorum <= servers / 2;
            let how = if is_minority { "no" } else { "more than a" };
            setting!(Redlock, quorum: Some(_) => None, is_minority == early,
                &format!("the quorum, {quorum} of {servers} servers, is {how} majority"));
        }
    }
}
