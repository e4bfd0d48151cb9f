//! Locks as a server without a replicated log has recorded them.

use kernel::ProcessId;
use locks::{AnyService, ClockReading, Key};

use super::{LockRecord, Moment};

const RECORDS_MAX: usize = 8;

pub(super) fn records(moment: Moment<'_>, server: ProcessId, service: &AnyService) -> Vec<LockRecord> {
    let mut records = Vec::new();
    let mut add = |lock: &Key, holder: Option<ProcessId>, deadline: Option<ClockReading>| {
        if let Some(holder) = holder.filter(|_| records.len() < RECORDS_MAX) {
            let left = deadline.map(|deadline| moment.until_reading(server, deadline));
            records.push(LockRecord {
                lock: lock.to_string(),
                holder: moment.run.topology.lock_owner(holder),
                left,
            });
        }
    };
    let mut claims = |claims: &locks::claim::ClaimTable| {
        claims
            .iter()
            .for_each(|(lock, claim)| add(lock, Some(claim.holder), claim.expires.then_some(claim.deadline)));
    };
    match service {
        AnyService::Redis(redis) => claims(redis.keys()),
        AnyService::RedisReplicated(redis) => claims(redis.redis().keys()),
        AnyService::PostgresRow(rows) => claims(rows.held()),
        AnyService::DynamodbItem(items) => claims(items.held()),
        AnyService::MessageQueue(queue) => claims(queue.held()),
        AnyService::Lab(lab) => claims(lab.held()),
        AnyService::PostgresAdvisory(postgres) => {
            for (lock, _, holds, _) in postgres.locks() {
                holds.iter().for_each(|hold| add(lock, Some(hold.client), None));
            }
        }
        AnyService::Records(kept) => kept.iter().for_each(|(lock, kept)| add(lock, kept.record.holder, None)),
        AnyService::Handover(copy) => {
            for (lock, flag) in copy.flags() {
                add(lock, flag.writer.map(|(_, writer)| writer), flag.until.map(ClockReading::Mono));
            }
        }
        AnyService::Felix(memory) => {
            for (lock, entry) in memory.cache().iter() {
                add(lock, Some(entry.holder), Some(ClockReading::Wall(entry.expiry)));
            }
        }
    }
    records
}
