//! Indexes the fact lists while they grow, so that each record takes constant time.

use std::collections::BTreeSet;

use kernel::{Map, ProcessId};
use locks::{GrantId, Key, LeaseId};

use crate::facts::{Belief, Facts, Lease};

/// Positions in the fact lists of leases, beliefs, waits and terms.
#[derive(Clone, Default)]
pub(super) struct FactIndex {
    /// Recorded grants. A new leader announces the grants in its log again.
    pub(super) announced: BTreeSet<(LeaseId, GrantId, Key)>,
    /// Server that has each lease: the last one that granted or renewed it, or became leader and knew it.
    pub(super) lease_servers: Vec<ProcessId>,
    /// Leases that have not ended.
    pub(super) open: Vec<usize>,
    /// Newest lease of each lock.
    pub(super) newest: Map<Key, usize>,
    /// Leases of each worker, in order.
    pub(super) granted_to: Map<ProcessId, Vec<usize>>,
    /// Beliefs of each worker, in order.
    pub(super) believed_by: Map<ProcessId, Vec<usize>>,
    /// Waits of each worker that have not ended.
    pub(super) waits: Map<ProcessId, Vec<usize>>,
    /// Copy of a grant that each region has for each lock.
    pub(super) region_copies: Map<(ProcessId, Key), usize>,
    /// Term in which each server leads.
    pub(super) leader_terms: Map<ProcessId, usize>,
    /// Open campaign of each server.
    pub(super) campaigns: Map<ProcessId, usize>,
}

impl FactIndex {
    /// Returns the worker's last lease with this grant id.
    pub(super) fn lease_of(&self, facts: &Facts, worker: ProcessId, lock: &str, grant: u64) -> Option<usize> {
        let of_worker = self.granted_to.get(&worker)?;
        let is_it =
            |&&index: &&usize| facts.leases[index].grant == grant && *facts.leases[index].lock == *lock;
        of_worker.iter().rev().find(is_it).copied()
    }

    /// Returns the worker's last belief in this grant id.
    pub(super) fn belief_of(
        &self,
        facts: &Facts,
        worker: ProcessId,
        lock: &str,
        grant: u64,
    ) -> Option<usize> {
        let of_worker = self.believed_by.get(&worker)?;
        let is_it =
            |&&index: &&usize| facts.beliefs[index].grant == grant && *facts.beliefs[index].lock == *lock;
        of_worker.iter().rev().find(is_it).copied()
    }
}

/// Removes what follows from the facts as a whole, so that the fold can go on.
pub(super) fn unlink(facts: &mut Facts) {
    for lease in &mut facts.leases {
        lease.beliefs.clear();
        lease.kept_since = None;
    }
    facts.beliefs.iter_mut().for_each(|belief| belief.lease = None);
}

/// Connects each belief with its lease: the last lease with the same grant id that was granted
/// before the belief began.
pub(super) fn link(facts: &mut Facts) {
    let Facts { leases, beliefs, .. } = facts;
    let of_lease = |lease: &Lease| (lease.worker, lease.grant);
    let of_belief = |belief: &Belief| (belief.worker, belief.grant);
    let mut sorted: Vec<usize> = (0..leases.len()).collect();
    kernel::order::by_key(&mut sorted, |&index| of_lease(&leases[index]));
    for (nth, belief) in beliefs.iter_mut().enumerate() {
        let from = sorted.partition_point(|&index| of_lease(&leases[index]) < of_belief(belief));
        let same =
            sorted[from..].iter().copied().take_while(|&index| of_lease(&leases[index]) == of_belief(belief));
        let same = same.filter(|&index| leases[index].lock == belief.lock);
        belief.lease = same.take_while(|&index| leases[index].granted <= belief.from).last();
        if let Some(index) = belief.lease {
            leases[index].beliefs.push(nth);
        }
    }
}
