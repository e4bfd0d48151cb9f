//! Counts abandoned claims: the deprecated number `orphans`.

use crate::judge::facts::{FaultTarget, IncidentKind, RowState, RowStep, Write, WriteKind};
use crate::present::run::Run;
use document::model::FaultKind;

impl Run {
    /// Returns the number of claims that are left on a store with no worker to finish them. Release
    /// b2d82aa had this number in place of [`Verdict::unfinished`](crate::Verdict::unfinished), which
    /// counts items.
    pub fn orphans(&self) -> u64 {
        let stores = self.topology.stores.iter();
        let rows = stores.filter_map(|(store, _)| self.facts.rows.iter().rfind(|row| row.store == *store));
        rows.filter(|row| row.state == RowState::Running && is_orphan(self, row)).count() as u64
    }
}

/// Returns true if the grant of a claim is over, and its worker neither believes that it holds the
/// lock nor has finished its program.
fn is_orphan(run: &Run, row: &RowStep) -> bool {
    let facts = &run.facts;
    let claim = facts.writes.iter().rfind(|write| {
        write.store == row.store && write.kind == WriteKind::Raise && write.accepted && write.at <= row.at
    });
    let has_grant = row.owner.is_some() || claim.is_some_and(|claim| claim.under.is_some());
    let Some(store_lock) = run.topology.lock_of(row.store).filter(|_| has_grant) else {
        return claim.is_some_and(|claim| has_left(run, claim));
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
fn has_left(run: &Run, claim: &Write) -> bool {
    let crashed = run.facts.blocks.iter().any(|block| {
        let kind = run.topology.faults[usize::from(block.fault.0)].kind;
        block.from >= claim.at
            && matches!(kind, FaultKind::Crash | FaultKind::PowerOff)
            && matches!(&block.target, FaultTarget::Processes(processes) if processes.contains(&claim.worker))
    });
    crashed
        || run.facts.incidents.iter().any(|incident| {
            incident.process == claim.worker
                && incident.at >= claim.at
                && matches!(incident.what, IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. })
        })
}
