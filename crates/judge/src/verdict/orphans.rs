//! Counts abandoned claims: the deprecated number `orphans`.

use crate::facts::{Facts, FaultTarget, IncidentKind, RowState, RowStep, Write, WriteKind};
use crate::world::topology::Topology;
use document::model::FaultKind;

/// See `scenario::Run::orphans`.
pub fn orphans(facts: &Facts, topology: &Topology) -> u64 {
    let rows =
        topology.stores.iter().filter_map(|(store, _)| facts.rows.iter().rfind(|row| row.store == *store));
    rows.filter(|row| row.state == RowState::Running && is_orphan(facts, topology, row)).count() as u64
}

/// Returns true if the grant of a claim is over, and its worker neither believes that it holds the
/// lock nor has finished its program.
fn is_orphan(facts: &Facts, topology: &Topology, row: &RowStep) -> bool {
    let claim = facts.writes.iter().rfind(|write| {
        write.store == row.store && write.kind == WriteKind::Raise && write.accepted && write.at <= row.at
    });
    let has_grant = row.owner.is_some() || claim.is_some_and(|claim| claim.under.is_some());
    let Some(store_lock) = topology.lock_of(row.store).filter(|_| has_grant) else {
        return claim.is_some_and(|claim| has_left(facts, topology, claim));
    };
    let is_claimant = |lock: &str, token, worker, grant| {
        lock == &**store_lock
            && match row.owner {
                Some(_) => token == row.owner,
                None => claim.is_some_and(|claim| (claim.worker, claim.under) == (worker, Some(grant))),
            }
    };
    let is_believed = facts.beliefs.iter().any(|belief| {
        belief.ended.is_none() && is_claimant(&belief.lock, belief.token, belief.worker, belief.grant)
    });
    let mut grants =
        facts.leases.iter().filter(|lease| is_claimant(&lease.lock, lease.token, lease.worker, lease.grant));
    let finishes = || facts.incidents.iter().filter(|incident| incident.what == IncidentKind::Finished);
    !is_believed
        && grants.all(|lease| {
            lease.ended.is_some()
                && !finishes().any(|end| end.process == lease.worker && end.at >= lease.granted)
        })
}

/// Returns true if a worker crashed or stopped after a claim that it made without a lock.
fn has_left(facts: &Facts, topology: &Topology, claim: &Write) -> bool {
    let crashed = facts.blocks.iter().any(|block| {
        let kind = topology.fault(block.fault).kind;
        block.from >= claim.at
            && matches!(kind, FaultKind::Crash | FaultKind::PowerOff)
            && matches!(&block.target, FaultTarget::Processes(processes) if processes.contains(&claim.worker))
    });
    crashed
        || facts.incidents.iter().any(|incident| {
            incident.process == claim.worker
                && incident.at >= claim.at
                && matches!(incident.what, IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. })
        })
}
