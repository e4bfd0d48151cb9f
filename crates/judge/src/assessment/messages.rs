//! Finds deliveries of a queue's message that a run has not shown.

use kernel::ProcessId;

use super::{Assessor, Unsettled};
use crate::facts::{Ending, IncidentKind, Lease};
use crate::verdict::Activity;

impl Assessor<'_> {
    /// Returns the reason for which a message could be handled once more than in this run, and its consumer.
    pub(super) fn unsettled_message(&self) -> Option<(Unsettled, ProcessId)> {
        let queue = self.scenario.lock.queue()?;
        let Activity { facts, holds, .. } = &self.activity;
        let has_expired = |lease: &Lease| matches!(lease.ended, Some((_, Ending::Expired)));
        let was_outlasted = |lease: &Lease| {
            has_expired(lease)
                && holds.iter().any(|hold| hold.belief.grant == lease.grant && hold.lost.is_some())
        };
        self.scenario.locks().into_iter().find_map(|lock| {
            let all: Vec<&Lease> = facts.leases.iter().filter(|lease| *lease.lock == *lock).collect();
            let (&last, earlier) = all.split_last()?;
            let is_kept = |lease: &&&Lease| {
                lease.beliefs.is_empty()
                    && facts.is_prefetched(lease)
                    && !self.writes_no_more(lease.worker)
                    && !facts.incidents.iter().any(|start| {
                        start.process == lease.worker
                            && start.what == IncidentKind::Restarted
                            && start.record > lease.record
                    })
            };
            if let Some(kept) = all.iter().find(is_kept) {
                return Some((Unsettled::DeliveryWaits, kept.worker));
            }
            let is_left =
                has_expired(last) && queue.max_deliveries.is_none_or(|most| all.len() < most as usize);
            // The run shows what happens when the message is delivered while its consumer works.
            let is_repeated = earlier.iter().any(|lease| was_outlasted(lease));
            let consumers = self.workers().filter(|(_, worker)| worker.locks().contains(&lock)).count();
            let why = match facts.acknowledged_late(lock) {
                _ if consumers == 1 && (is_left || is_repeated) => Unsettled::OnlyConsumer,
                _ if !is_left || queue.check_every.is_none() => return None,
                None => Unsettled::DeliveryWaits,
                Some(_) if is_repeated => return None,
                Some(_) => Unsettled::BetweenChecks,
            };
            Some((why, last.worker))
        })
    }
}
