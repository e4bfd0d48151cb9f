//! Finds the grants and writes that the findings count.

use document::model::any_step;
use kernel::{ProcessId, SimTime};

use super::Assessor;
use crate::facts::{Incident, IncidentKind, Lease, Write, WriteKind};

impl<'a> Assessor<'a> {
    /// Returns the first grant that the service lost after its holder had learned of it.
    pub fn forgotten_grant(&self) -> Option<&Lease> {
        self.activity.facts.forgotten_grants().next()
    }

    pub fn newest_lease_at(&self, write: &Write) -> Option<&Lease> {
        let (facts, lock) = (self.activity.facts, self.activity.topology.lock_of(write.store)?);
        Some(&facts.leases[facts.newest_lease(lock, write.at)?])
    }

    /// Returns the items that a store accepted after the end of their lease, and before the next grant.
    pub fn late_writes(&self) -> impl Iterator<Item = &'a Write> + use<'a> {
        let (facts, topology) = (self.activity.facts, self.activity.topology);
        facts.leases.iter().enumerate().flat_map(move |(index, lease)| {
            let end = lease.lapse().unwrap_or(SimTime::NEVER);
            let next = facts.leases[index + 1..].iter().find(|next| next.follows(lease));
            let until = next.map_or(SimTime::NEVER, |next| next.granted);
            let later = &facts.writes[facts.writes.partition_point(|write| write.at <= end)..];
            later.iter().take_while(move |write| write.at <= until).filter(move |write| {
                let is_under_lease = (write.worker, write.under) == (lease.worker, Some(lease.grant))
                    && topology.lock_of(write.store) == Some(&lease.lock);
                is_under_lease
                    && write.accepted
                    && !write.stale
                    && matches!(write.kind, WriteKind::Item { .. })
            })
        })
    }

    pub fn stale_replay(&self) -> Option<&Incident> {
        let incidents = &self.activity.facts.incidents;
        incidents.iter().find(|incident| matches!(incident.what, IncidentKind::Replayed { stale: true, .. }))
    }

    /// Returns the first read of a store by a worker whose leadership had passed to another one. No number counts it,
    /// because the model's store has the newest data, and a real leader answers from its own copy.
    pub fn read_of_deposed_leader(&self) -> Option<&Incident> {
        let (facts, end) = (self.activity.facts, self.activity.end);
        if !self.activity.topology.tokens_are_terms {
            return None;
        }
        self.losses().find_map(|hold| {
            let (worker, own) = (hold.belief.worker, facts.lease_of(hold.belief)?);
            let next = facts.leases.iter().find(|next| next.follows(own) && next.worker != worker)?;
            let deposed = next.granted..=hold.until.unwrap_or(end);
            facts.incidents.iter().find(|read| read.is_read_by(worker) && deposed.contains(&read.at))
        })
    }

    /// Returns true if no step of a worker's program asks a store what is done.
    pub fn never_reads(&self, worker: ProcessId, store: ProcessId) -> bool {
        let Some(program) = self.worker(worker).and_then(|worker| worker.program.as_deref()) else {
            return false;
        };
        !any_step(program, &|step| step.read_store() == Some(self.name(store)))
    }

    pub fn stale_writes(&self) -> impl Iterator<Item = &Write> {
        self.activity.facts.writes.iter().filter(|write| write.stale)
    }
}
