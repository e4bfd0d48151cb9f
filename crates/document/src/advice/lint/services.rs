//! Rules about the settings of lock services.

use kernel::Span;

use super::{Linter, Rule};
use crate::model::{
    AdvisoryScope, Behavior, ClockKind, Consistency, ConsulToken, Fault, Lock, LostClaim, Persistence,
    Pooler, PostgresAdvisory, Reads, RedisToken, RowRelease, ZookeeperToken,
};
use crate::text::length;
use crate::values::duration::Dur;

/// Time after which a lost host counts as noticed late.
const SLOW: Span = Span::from_secs(300);

/// Lease after which the lock of a crashed worker counts as forgotten.
const FORGOTTEN: Span = Span::from_secs(3_600);

impl Linter<'_> {
    pub(super) fn services(&mut self) {
        let ttl = self.scenario.lock.granted_ttl().0;
        if ttl > FORGOTTEN {
            let text = format!("If a worker crashes, its lock stays locked for up to {}.", length(ttl));
            self.find(Rule::SlowDetection, "lock.ttl", text, &[]);
        }
        match &self.scenario.lock {
            Lock::Etcd(etcd) => {
                let is_restored = self
                    .scenario
                    .fault
                    .iter()
                    .any(|fault| fault.enabled() && matches!(fault, Fault::Restore(_)));
                if is_restored && etcd.restore_bump == 0 {
                    let text = "After the restore from a backup, etcd issues the revisions since the backup again, as new tokens.";
                    self.restarts("lock.restore_bump", text, "1000000");
                }
                if !etcd.recheck_own_key {
                    let text = "A client whose lease expires in the queue still gets the lock, together with the next client.".to_owned();
                    let path = "lock.recheck_own_key";
                    self.find(Rule::QueueNotRechecked, path, text, &[(path, "true")]);
                }
                if !etcd.check_quorum {
                    let text = "A leader that the other members have replaced still renews leases, while they expire at the new leader.".to_owned();
                    let path = "lock.check_quorum";
                    self.find(Rule::NoQuorum, path, text, &[(path, "true")]);
                }
                self.service_clock(etcd.clock);
                self.reads(etcd.reads);
            }
            Lock::Raft(raft) => self.reads(raft.reads),
            Lock::Zookeeper(zookeeper) if zookeeper.delete_parent => {
                let path = "lock.delete_parent";
                let text = "Nodes get the names of deleted ones again. A worker whose session has expired can delete the node of the next holder.";
                self.find(Rule::UncheckedRelease, path, text.to_owned(), &[(path, "false")]);
            }
            Lock::Zookeeper(zookeeper) if zookeeper.token == ZookeeperToken::Sequence => {
                let text = "Sequence numbers start at 0 again when the parent node was deleted.";
                self.restarts("lock.token", text, ZookeeperToken::Czxid.name());
            }
            Lock::Consul(consul)
                if consul.behavior == Behavior::Delete && consul.token == ConsulToken::LockIndex =>
            {
                let text =
                    "The LockIndex starts at 1 again after Consul has deleted the key of an expired session.";
                self.restarts("lock.token", text, ConsulToken::ModifyIndex.name());
            }
            Lock::PostgresRow(row) if row.release == RowRelease::Delete => {
                let text = "A release deletes the row, and the next token is 1 again.";
                self.restarts("lock.release", text, RowRelease::Keep.name());
            }
            Lock::DynamodbItem(item) if item.deleted_after.is_some() => {
                let text = "After DynamoDB has deleted the expired item, the next epoch is 1 again. Remove this key.";
                self.find(Rule::TokenRestarts, "lock.deleted_after", text.to_owned(), &[]);
            }
            Lock::Redis(redis) => {
                self.service_clock(redis.clock);
                self.persistence(redis.persistence, redis.token);
            }
            Lock::RedisReplicated(redis) => {
                self.service_clock(redis.clock);
                let (lag, replicas) = (length(redis.lag.0), redis.nodes.len() - 1);
                if (redis.wait as usize) < replicas {
                    let text = format!(
                        "A replica that is promoted does not have the locks of the last {lag}, and grants them again."
                    );
                    let fix = [("lock.wait", replicas.to_string())];
                    let fix = fix.each_ref().map(|(path, value)| (*path, value.as_str()));
                    self.find(Rule::LockLostOnFailover, "lock.wait", text, &fix);
                }
            }
            Lock::Redlock(redlock) => {
                let (servers, majority) = (redlock.nodes.len(), redlock.nodes.len() / 2 + 1);
                if let Some(quorum) = redlock.quorum.filter(|quorum| *quorum < majority as u64) {
                    let text = format!(
                        "Two workers can have the key on {quorum} of {servers} servers each. A majority is {majority}."
                    );
                    let fix = [("lock.quorum", majority.to_string())];
                    let fix = fix.each_ref().map(|(path, value)| (*path, value.as_str()));
                    self.find(Rule::NoQuorum, "lock.quorum", text, &fix);
                }
                self.service_clock(redlock.clock);
                self.persistence(redlock.persistence, RedisToken::None);
            }
            Lock::Felix(felix) if felix.consistency == Consistency::Leader => {
                let text = format!(
                    "A broker that becomes the owner does not have the locks of the last {}, and grants them again.",
                    length(felix.lag.0)
                );
                let path = "lock.consistency";
                self.find(Rule::LockLostOnFailover, path, text, &[(path, Consistency::Quorum.name())]);
            }
            Lock::PostgresAdvisory(advisory) => self.advisory(advisory),
            Lock::Handover(handover) => {
                let (ttl, wait) = (handover.ttl.0, handover.wait.map(|wait| wait.0));
                if let Some(wait) = wait.filter(|wait| *wait <= ttl) {
                    let text = format!(
                        "The next writer starts after {}, but the previous one may continue for {}.",
                        length(wait),
                        length(ttl)
                    );
                    let longer = Dur(ttl.times(2)).to_string();
                    self.find(Rule::EarlyHandover, "lock.wait", text, &[("lock.wait", &longer)]);
                }
            }
            _ => {}
        }
    }

    fn restarts(&mut self, path: &str, text: &str, value: &str) {
        self.find(Rule::TokenRestarts, path, text.to_owned(), &[(path, value)]);
    }

    /// Finds leases that end when a wall clock is set. The only clock of Redis is such a clock, so there the
    /// finding is of use only if the store does not stop the previous holder.
    fn service_clock(&mut self, clock: ClockKind) {
        let kind = self.scenario.lock.kind().name;
        let is_unchecked = self.findings.iter().any(|finding| finding.rule == Rule::UncheckedWrites);
        if clock == ClockKind::Wall && (kind == "etcd" || is_unchecked) {
            let text = format!(
                "{kind} measures leases with its wall clock. If the clock is set ahead, all locks are free at once."
            );
            let fix = [("lock.clock", ClockKind::Monotonic.name())];
            self.find(Rule::WallClockExpiry, "lock.clock", text, if kind == "etcd" { &fix } else { &[] });
        }
    }

    fn reads(&mut self, reads: Reads) {
        if reads != Reads::ReadIndex {
            let path = "lock.reads";
            let text = match reads {
                Reads::CheckQuorum => {
                    "A deposed leader answers reads with old data until it notices that it has lost its quorum."
                }
                Reads::Lease | Reads::ReadIndex => {
                    "A deposed leader can answer reads with old data if the clocks of the members differ or it was paused."
                }
            };
            self.find(Rule::ClockedReads, path, text.to_owned(), &[(path, Reads::ReadIndex.name())]);
        }
    }

    fn persistence(&mut self, persistence: Persistence, token: RedisToken) {
        let path = "lock.persistence";
        let always = [(path, Persistence::Always.name())];
        if persistence == Persistence::Always {
            return;
        }
        if token == RedisToken::Counter {
            let text = "A restart loses the latest values of the token counter, and Redis issues them again.";
            self.restarts(path, text, Persistence::Always.name());
        }
        let text = "A restart loses the latest locks, and Redis grants them again.".to_owned();
        self.find(Rule::LockLostOnRestart, path, text, &always);
    }

    fn advisory(&mut self, lock: &PostgresAdvisory) {
        for worker in &self.scenario.worker {
            let name = &worker.name;
            if worker.on_lost_claim == Some(LostClaim::Leave) {
                let path = format!("worker.{name}.on_lost_claim");
                let text = format!(
                    "If {name} does not get the answer to its request, the lock stays locked as long as the connection is open."
                );
                self.find(Rule::SlowDetection, &path, text, &[(&path, LostClaim::Release.name())]);
            }
            if worker.renew.as_ref().is_some_and(|renew| renew.automatic == Some(false)) {
                let path = format!("worker.{name}.renew.automatic");
                let text = format!(
                    "The lock ends with the connection. {name} does not use the connection while it works, so it does not notice."
                );
                self.find(Rule::LossIgnored, &path, text, &[(&path, "true")]);
            }
        }
        if lock.pooler == Pooler::Transaction && lock.scope == AdvisoryScope::Session {
            let path = "lock.pooler";
            let text = "The pooler can run the unlock on another connection than the lock. The lock then stays locked, or two workers on the same connection hold it.";
            self.find(Rule::PooledSessionLock, path, text.to_owned(), &[(path, Pooler::Session.name())]);
        }
        let (idle, interval) = (lock.keepalives_idle.0, lock.keepalives_interval.0);
        let noticed = Span::from_micros(idle.as_micros() + interval.as_micros() * lock.keepalives_count);
        if noticed > SLOW {
            let path = "lock.keepalives_idle";
            let text = format!("If a worker's host is lost, its lock stays locked for {}.", length(noticed));
            let fix = [(path, "30s"), ("lock.keepalives_interval", "10s")];
            self.find(Rule::SlowDetection, path, text, &fix);
        }
    }
}
