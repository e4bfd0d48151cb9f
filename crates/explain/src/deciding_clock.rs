//! The clock by which a lease is over.

use document::model::{Client, ClockKind, Lock, Scenario, Takeover};
use document::product::FixedBehavior;
use judge::facts::{Facts, is_timed_by_workers};
use judge::world::topology::{Group, Topology};
use kernel::{ProcessId, SimTime};

/// Process whose clock ends a lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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
    pub fn in_facts(lock: &Lock, facts: &Facts) -> Self {
        if matches!(lock, Lock::PostgresAdvisory(_) | Lock::None(_)) || lock.never_expires() {
            return Self { owner: ClockOwner::Nobody, is_wall: false };
        }
        let owner = if is_timed_by_workers(lock) { ClockOwner::Waiter } else { ClockOwner::Server };
        let is_wall = match lock {
            // The deadlines of these services do not tell which clock counts.
            Lock::Kubernetes(lock) => lock.takeover != Takeover::Unchanged,
            Lock::DynamodbLockClient(lock) => lock.takeover != Takeover::Unchanged,
            Lock::Etcd(lock) => lock.clock == ClockKind::Wall,
            Lock::DynamodbItem(_) | Lock::PostgresRow(_) => true,
            _ => facts.leases.iter().flat_map(|lease| &lease.deadlines).any(|deadline| deadline.on_wall),
        };
        Self { owner, is_wall }
    }
}

/// Returns the newest leader at an instant, or else the first server.
pub fn server_at(facts: &Facts, topology: &Topology, at: SimTime) -> Option<ProcessId> {
    let leader = facts.leader_terms.iter().rfind(|term| term.from <= at);
    leader.map(|term| term.process).or_else(|| Some(topology.group(Group::LockService).next()?.process))
}

/// See `scenario::why::stops_by_wall`.
pub fn stops_by_wall(scenario: &Scenario, topology: &Topology, facts: &Facts, worker: ProcessId) -> bool {
    let mut settings = scenario.worker.iter().filter(|known| known.name == topology.name(worker));
    let holds = facts.beliefs.iter().filter(|belief| belief.worker == worker);
    holds.flat_map(|belief| &belief.stops).any(|stop| stop.on_wall)
        || settings
            .any(|known| Client::of(scenario, known).has(FixedBehavior::NeverRenewsLeaseExpiredByWallClock))
}
