//! Locks as a server without a replicated log has recorded them.

use kernel::ProcessId;
use locks::AnyService;

use super::{LockRecord, Moment};

const RECORDS_MAX: usize = 8;

pub(super) fn records(moment: Moment<'_>, server: ProcessId, service: &AnyService) -> Vec<LockRecord> {
    let mut records = Vec::new();
    service.holders(&mut |lock, holder, deadline| {
        if let Some(holder) = holder.filter(|_| records.len() < RECORDS_MAX) {
            let left = deadline.map(|deadline| moment.until_reading(server, deadline));
            records.push(LockRecord {
                lock: lock.to_string(),
                holder: moment.run.topology.lock_owner(holder),
                left,
            });
        }
    });
    records
}
