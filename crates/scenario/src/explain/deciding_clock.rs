//! The clock by which a lease is over.

use document::model::{ClockKind, Lock, Takeover, Timestamps};
use kernel::{ProcessId, SimTime};

use crate::present::run::Run;
use crate::world::topology::Group;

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
    pub fn of(run: &Run) -> Self {
        let mut deadlines = run.facts.leases.iter().flat_map(|lease| &lease.deadlines);
        let (owner, is_wall) = match &run.scenario.lock {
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

    /// Returns the process whose clock would end the lease of `holder` at an instant.
    pub fn process(self, run: &Run, holder: ProcessId, at: SimTime) -> Option<ProcessId> {
        let members = |group| run.topology.group(group).map(|member| member.process);
        match self.owner {
            ClockOwner::Server => {
                let leader = run.facts.leader_terms.iter().rfind(|term| term.from <= at);
                leader.map(|term| term.process).or_else(|| members(Group::LockService).next())
            }
            ClockOwner::Waiter => {
                let waits = run.facts.lock_waits.iter().filter(|wait| wait.until.is_none_or(|end| end > at));
                waits.map(|wait| wait.worker).chain(members(Group::Workers)).find(|next| *next != holder)
            }
            ClockOwner::Nobody => None,
        }
    }
}

/// Returns true if a worker measures its own lease on the wall clock.
pub fn stops_by_wall(run: &Run, worker: ProcessId) -> bool {
    let holds = run.facts.beliefs.iter().filter(|belief| belief.worker == worker);
    holds.flat_map(|belief| &belief.stops).any(|stop| stop.on_wall)
}
