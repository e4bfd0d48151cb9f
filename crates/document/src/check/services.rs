//! Checks the keys that only one kind of lock service has.

use super::Checker;
use crate::model::{self, Consistency, Lock, RowRelease, Timestamps};
use format::base::Location;
use format::base::limits::{EPOCH_MAX, KEEPALIVES_MAX, POOL_SIZE_MAX, SYNC_LIMIT_MAX};
use format::values::duration::Dur;

impl Checker<'_> {
    pub(super) fn service(&mut self, at: &Location) {
        match &self.raw.lock {
            Lock::Redis(lock) => self.counter(at.key("initial_counter"), lock.initial_counter, 0),
            Lock::RedisReplicated(lock) => self.redis_replicated(at, lock),
            Lock::Redlock(lock) => self.redlock(at, lock),
            Lock::PostgresRow(lock) => self.postgres_row(at, lock),
            Lock::DynamodbItem(lock) => {
                self.delay(at.key("clock_margin"), Some(lock.clock_margin));
                self.delay(at.key("deleted_after"), lock.deleted_after);
                self.counter(at.key("epoch"), lock.epoch, 0);
            }
            Lock::Handover(lock) => {
                self.delay(at.key("wait"), lock.wait);
                self.counter(at.key("epoch"), lock.epoch, 0);
            }
            Lock::Lab(lock) => self.counter(at.key("token"), lock.token, 0),
            Lock::PostgresAdvisory(lock) => self.postgres_advisory(at, lock),
            Lock::Etcd(lock) => self.etcd(at, lock),
            Lock::Felix(lock) => self.felix(at, lock),
            Lock::MessageQueue(lock) => self.message_queue(at, lock),
            Lock::Kubernetes(lock) => self.kubernetes(at, lock),
            Lock::DynamodbLockClient(lock) => self.delay(at.key("clock_margin"), Some(lock.clock_margin)),
            Lock::Consul(lock) => {
                self.counter(at.key("term"), lock.term, 1);
                self.elections(at, Some(lock.heartbeat), Some(lock.election_timeout));
                self.leader(at, lock.leader.as_deref());
                self.lock_delay(at, lock.lock_delay);
            }
            Lock::Hazelcast(lock) => self.hazelcast(at, lock),
            Lock::Chubby(lock) => self.chubby(at, lock),
            Lock::Zookeeper(lock) => self.zookeeper(at, lock),
            Lock::Raft(lock) => {
                self.counter(at.key("term"), lock.term, 1);
                self.elections(at, Some(lock.heartbeat), Some(lock.election_timeout));
                self.leader(at, lock.leader.as_deref());
            }
            Lock::None(_) => {}
        }
    }

    fn redis_replicated(&mut self, at: &Location, lock: &model::RedisReplicated) {
        self.counter(at.key("initial_counter"), lock.initial_counter, 0);
        self.delay(at.key("lag"), Some(lock.lag));
        self.interval(at.key("down_after"), Some(lock.down_after));
        self.delay(at.key("demoted_after"), Some(lock.demoted_after));
        self.interval(at.key("max_lag"), Some(lock.max_lag));
        self.interval(at.key("wait_timeout"), Some(lock.wait_timeout));
        let replicas = lock.nodes.len().saturating_sub(1);
        for (key, wanted) in [("min_replicas", lock.min_replicas), ("wait", lock.wait)] {
            if wanted as usize > replicas {
                let message = format!("{wanted} replicas are required, but there are only {replicas}");
                self.report(at.key(key), message);
            }
        }
    }

    fn redlock(&mut self, at: &Location, lock: &model::Redlock) {
        let servers = lock.nodes.len() as u64;
        if let Some(quorum) = lock.quorum.filter(|quorum| !(1..=servers).contains(quorum)) {
            self.report(at.key("quorum"), format!("{quorum} is out of range: expected 1 to {servers}"));
        }
        self.delay(at.key("drift"), lock.drift);
        if let Some(drift) = lock.drift.filter(|drift| *drift >= lock.ttl) {
            let message = format!("a drift of {drift} is too long for a lease of {} (`lock.ttl`)", lock.ttl);
            self.report(at.key("drift"), message);
        }
    }

    fn postgres_row(&mut self, at: &Location, lock: &model::PostgresRow) {
        self.counter(at.key("token"), lock.token, 0);
        if lock.timestamps == Timestamps::Client && lock.release == RowRelease::Delete {
            let message = "a release deletes the row only with `timestamps = \"server\"`";
            self.report(at.key("release"), message);
        }
    }

    fn postgres_advisory(&mut self, at: &Location, lock: &model::PostgresAdvisory) {
        self.interval(at.key("server_lifetime"), Some(lock.server_lifetime));
        self.interval(at.key("server_idle_timeout"), Some(lock.server_idle_timeout));
        self.interval(at.key("idle_timeout"), lock.idle_timeout);
        self.interval(at.key("keepalives_idle"), Some(lock.keepalives_idle));
        self.interval(at.key("keepalives_interval"), Some(lock.keepalives_interval));
        for (key, count, most) in [
            ("pool_size", lock.pool_size, POOL_SIZE_MAX),
            ("keepalives_count", lock.keepalives_count, KEEPALIVES_MAX),
        ] {
            if !(1..=most).contains(&count) {
                self.report(at.key(key), format!("{count} is out of range: expected 1 to {most}"));
            }
        }
    }

    fn etcd(&mut self, at: &Location, lock: &model::Etcd) {
        self.leader(at, lock.leader.as_deref());
        self.elections(at, lock.heartbeat, lock.election_timeout);
        self.leases(at, lock);
        self.counter(at.key("term"), lock.term, 1);
        self.counter(at.key("revision"), lock.revision, 1);
        self.counter(at.key("snapshot_every"), lock.snapshot_every, 1);
        self.counter(at.key("restore_bump"), lock.restore_bump, 0);
    }

    fn felix(&mut self, at: &Location, lock: &model::Felix) {
        self.counter(at.key("term"), lock.term, 1);
        self.elections(at, Some(lock.heartbeat), Some(lock.election_timeout));
        self.leader(at, lock.leader.as_deref());
        self.delay(at.key("lag"), Some(lock.lag));
        if lock.lease_free_reads && lock.consistency != Consistency::Quorum {
            let message = "this key requires `consistency = \"quorum\"`".to_owned();
            self.report(at.key("lease_free_reads"), message);
        }
    }

    fn message_queue(&mut self, at: &Location, lock: &model::MessageQueue) {
        if lock.max_deliveries == Some(0) {
            self.report(at.key("max_deliveries"), "0 is out of range: expected at least 1");
        }
        if let Some(passes @ (0 | 101..)) = lock.check_passes {
            self.report(at.key("check_passes"), format!("{passes} is out of range: expected 1 to 100"));
        }
    }

    fn kubernetes(&mut self, at: &Location, lock: &model::Kubernetes) {
        self.interval(at.key("retry"), Some(lock.retry));
        self.counter(at.key("transitions"), lock.transitions, 0);
        if !lock.ttl.as_micros().is_multiple_of(1_000_000) {
            let message = format!(
                "{} is not a whole number of seconds, which `leaseDurationSeconds` requires",
                lock.ttl
            );
            self.report(at.key("ttl"), message);
            return;
        }
        self.delay(at.key("clock_margin"), Some(lock.clock_margin));
        // `NewLeaderElector` has the same two checks.
        let deadline = lock.effective_renew_deadline();
        if deadline >= lock.ttl.0 {
            let message = format!(
                "client-go requires a RenewDeadline of less than the LeaseDuration, {} (`lock.ttl`), but it is {}",
                lock.ttl,
                Dur(deadline)
            );
            self.report(at.key("renew_deadline"), message);
        }
        let least = lock.retry.0.scaled(6, 5);
        if deadline <= least {
            let message = format!(
                "client-go requires a RenewDeadline of more than {} (1.2 times RetryPeriod), but it is {}",
                Dur(least),
                Dur(deadline),
            );
            let hint = "use a longer `renew_deadline` or a shorter `retry`".to_owned();
            self.report_with_hint(at.key("retry"), message, Some(hint));
        }
    }

    fn hazelcast(&mut self, at: &Location, lock: &model::Hazelcast) {
        self.counter(at.key("term"), lock.term, 1);
        self.elections(at, Some(lock.heartbeat), Some(lock.election_timeout));
        self.leader(at, lock.leader.as_deref());
        let (every, ttl) = (lock.session_heartbeat, lock.ttl);
        self.interval(at.key("session_heartbeat"), Some(every));
        if every >= ttl {
            let message = format!("{every} is too long: it must be less than `lock.ttl`, {ttl}");
            self.report(at.key("session_heartbeat"), message);
        }
    }

    fn chubby(&mut self, at: &Location, lock: &model::Chubby) {
        self.counter(at.key("epoch"), lock.epoch, 1);
        self.elections(at, Some(lock.heartbeat), Some(lock.election_timeout));
        self.leader(at, lock.leader.as_deref());
        self.lock_delay(at, lock.lock_delay);
        self.delay(at.key("grace"), Some(lock.grace));
        let ttl = lock.ttl;
        self.interval(at.key("reply_before_expiry"), lock.reply_before_expiry);
        if let Some(before) = lock.reply_before_expiry.filter(|before| *before >= ttl) {
            let message = format!("{before} is too long: it must be less than `lock.ttl`, {ttl}");
            self.report(at.key("reply_before_expiry"), message);
        }
    }

    fn zookeeper(&mut self, at: &Location, lock: &model::Zookeeper) {
        self.interval(at.key("tick"), Some(lock.tick));
        self.delay(at.key("container_check"), Some(lock.container_check));
        if !(1..=SYNC_LIMIT_MAX).contains(&lock.sync_limit) {
            let message = format!("{} is out of range: expected 1 to {SYNC_LIMIT_MAX}", lock.sync_limit);
            self.report(at.key("sync_limit"), message);
        }
        self.counter(at.key("epoch"), lock.epoch, 1);
        let (heartbeat, election) = (lock.heartbeat, lock.election_timeout);
        self.elections(at, Some(heartbeat), Some(election));
        self.leader(at, lock.leader.as_deref());
        // The epoch must fit into the upper half of a czxid.
        if lock.epoch >= EPOCH_MAX {
            let message = format!("{} is out of range: it must be less than {EPOCH_MAX}", lock.epoch);
            self.report(at.key("epoch"), message);
        }
    }
}
