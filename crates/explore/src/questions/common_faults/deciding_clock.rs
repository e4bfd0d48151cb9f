//! The clock by which a lease is over.

use document::model::{ClockKind, Lock, Takeover, Timestamps};
use kernel::{ProcessId, SimTime};
use scenario::{Group, Run};

/// Process whose clock ends a lease.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Owner {
    Server,
    /// The worker that waits for the lock.
    Waiter,
    /// The lock has no lease.
    Nobody,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct DecidingClock {
    pub(super) owner: Owner,
    pub(super) is_wall: bool,
}

impl DecidingClock {
    pub(super) fn of(run: &Run) -> Self {
        let mut deadlines = run.facts.leases.iter().flat_map(|lease| &lease.deadlines);
        let (owner, is_wall) = match &run.scenario.lock {
            Lock::PostgresAdvisory(_) | Lock::None(_) => (Owner::Nobody, false),
            lock if lock.never_expires() => (Owner::Nobody, false),
            // The deadlines of these services do not tell whose clock counts, or which.
            Lock::Kubernetes(lock) => (Owner::Waiter, lock.takeover != Takeover::Unchanged),
            Lock::DynamodbLockClient(lock) => (Owner::Waiter, lock.takeover != Takeover::Unchanged),
            Lock::DynamodbItem(_) => (Owner::Waiter, true),
            Lock::PostgresRow(row) if row.timestamps == Timestamps::Client => (Owner::Waiter, true),
            Lock::Handover(_) => (Owner::Waiter, false),
            Lock::Etcd(lock) => (Owner::Server, lock.clock == ClockKind::Wall),
            _ => (Owner::Server, deadlines.any(|deadline| deadline.on_wall)),
        };
        Self { owner, is_wall }
    }

    /// Returns the process whose clock would end the lease of `holder` at an instant.
    pub(super) fn process(self, run: &Run, holder: ProcessId, at: SimTime) -> Option<ProcessId> {
        let members = |group| run.topology.group(group).map(|member| member.process);
        match self.owner {
            Owner::Server => {
                let leader = run.facts.leader_terms.iter().rfind(|term| term.from <= at);
                leader.map(|term| term.process).or_else(|| members(Group::LockService).next())
            }
            Owner::Waiter => {
                let waits = run.facts.lock_waits.iter().filter(|wait| wait.until.is_none_or(|end| end > at));
                waits.map(|wait| wait.worker).chain(members(Group::Workers)).find(|next| *next != holder)
            }
            Owner::Nobody => None,
        }
    }
}

/// Returns true if a worker measures its own lease on the wall clock.
pub(super) fn stops_by_wall(run: &Run, worker: ProcessId) -> bool {
    let holds = run.facts.beliefs.iter().filter(|belief| belief.worker == worker);
    holds.flat_map(|belief| &belief.stops).any(|stop| stop.on_wall)
}
