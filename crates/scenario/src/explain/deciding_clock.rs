//! The clock by which a lease is over.

use document::model::{ClockKind, Lock, Takeover, Timestamps};
use kernel::ProcessId;

use crate::judge::facts::Facts;

/// Process whose clock ends a lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ClockOwner {
    Server,
    /// The worker that waits for the lock.
    Waiter,
    /// The lock has no lease.
    Nobody,
}

/// Clock by which the leases of a run are over.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct DecidingClock {
    pub owner: ClockOwner,
    pub is_wall: bool,
}

impl DecidingClock {
    pub(crate) fn in_facts(lock: &Lock, facts: &Facts) -> Self {
        let mut deadlines = facts.leases.iter().flat_map(|lease| &lease.deadlines);
        let (owner, is_wall) = match lock {
            Lock::PostgresAdvisory(_) | Lock::None(_) => (ClockOwner::Nobody, false),
            lock if lock.never_expires() => (ClockOwner::Nobody, false),
            // The deadlines of these services do not tell whose clock counts, or which.
            Lock::Kubernetes(lock) => (ClockOwner::Waiter, lock.takeover != Takeover::Unchanged),
            Lock::DynamodbLockClient(lock) => (ClockOwner::Waiter, lock.takeover != Takeover::Unchanged),
            Lock::DynamodbItem(_) => (ClockOwner::Waiter, true),
            Lock::PostgresRow(row) if row.timestamps == Timestamps::Client => (ClockOwner::Waiter, true),
            Lock::Handover(_) => (ClockOwner::Waiter, false),
            Lock::Etcd(lock) => (ClockOwner::Server, lock.clock == ClockKind::Wall),
            _ => (ClockOwner::Server, deadlines.any(|deadline| deadline.on_wall)),
        };
        Self { owner, is_wall }
    }
}

/// See [`stops_by_wall`](crate::why::stops_by_wall).
pub(crate) fn stops_by_wall(facts: &Facts, worker: ProcessId) -> bool {
    let holds = facts.beliefs.iter().filter(|belief| belief.worker == worker);
    holds.flat_map(|belief| &belief.stops).any(|stop| stop.on_wall)
}
