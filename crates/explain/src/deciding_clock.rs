//! The clock by which a lease is over.

use document::model::{Client, Expiry, Lock, Scenario};
use document::product::FixedBehavior;
use judge::facts::Facts;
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
pub struct DecidingClock {
    pub owner: ClockOwner,
    pub is_wall: bool,
}

impl DecidingClock {
    pub fn of(lock: &Lock) -> Self {
        let expiry = if lock.never_expires() { Expiry::Never } else { lock.expiry() };
        let owner = match expiry {
            Expiry::Never => ClockOwner::Nobody,
            Expiry::Server(_) => ClockOwner::Server,
            Expiry::Observed(_) | Expiry::Timestamp { .. } | Expiry::WaitedOut => ClockOwner::Waiter,
        };
        Self { owner, is_wall: expiry.is_by_wall_clock() }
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
