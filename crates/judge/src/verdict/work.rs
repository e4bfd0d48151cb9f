//! Finds work that is left at the end and that no worker will do.

use document::model::items_in;
use kernel::{Map, ProcessId};

use super::Activity;
use crate::facts::{Belief, DeadlineBy, Facts, IncidentKind, Lease, Loss, RowState, Write, WriteKind};

/// Work at a store that no worker will finish.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnfinishedJob {
    pub store: ProcessId,
    /// Number of items written.
    pub done: u32,
    /// Number of items that the store has when the job is done; 0 if no program says.
    pub items: u32,
}

impl UnfinishedJob {
    /// Returns the number of missing items; 1 if only the completion of the job is missing.
    pub(crate) fn missing(self) -> u64 {
        u64::from(self.items.saturating_sub(self.done).max(1))
    }

    /// Returns the indices of the items of which the store has accepted no part.
    pub fn missing_items(self, facts: &Facts) -> Vec<u32> {
        let mut is_written = vec![false; self.items as usize];
        for write in facts
            .writes
            .iter()
            .filter(|write| write.store == self.store && write.accepted && write.lost.is_none())
        {
            if let WriteKind::Item { item, .. } = write.kind
                && let Some(is_written) = is_written.get_mut(item as usize)
            {
                *is_written = true;
            }
        }
        (0..self.items).filter(|item| !is_written[*item as usize]).collect()
    }
}

/// Returns the jobs that are not done and that no worker will finish, in the order of their stores.
pub fn unfinished_jobs<'a>(activity: &'a Activity<'a>) -> impl Iterator<Item = UnfinishedJob> + 'a {
    let Activity { facts, topology, .. } = activity;
    topology.stores.iter().filter_map(move |&(store, _)| {
        let fails_again =
            topology.lock_of(store).is_some_and(|lock| activity.failed_attempts(lock).is_some());
        let jobs = || topology.jobs.iter().filter(move |job| job.store == store);
        let may_continue =
            |worker| !fails_again && !activity.is_final(worker) && !waits_forever(activity, worker);
        if jobs().any(|job| !job.needs_queued_row && may_continue(job.worker)) {
            return None;
        }
        let row = facts.rows.iter().rfind(|row| row.store == store);
        let (state, done) = row.map_or((RowState::Queued, 0), |row| (row.state, row.done));
        let is_abandoned = state == RowState::Running && is_claim_abandoned(activity, store);
        if !is_abandoned && jobs().any(|job| may_continue(job.worker)) {
            return None;
        }
        let items = jobs().map(|job| job.items).max()?;
        let is_done = done >= items && (state == RowState::Done || jobs().all(|job| !job.finishes));
        // Without a number of items, only the claim shows that work is left.
        let is_left = is_abandoned && items == 0 && !is_written_and_released(activity, store);
        (is_left || !is_done || (fails_again && done == 0)).then_some(UnfinishedJob { store, done, items })
    })
}

/// Returns true if a worker waits for a lock whose holder does nothing more, but whose lease has no expiry or is
/// still renewed: by the holder's process after the end of its program, or by a sidecar.
pub(crate) fn waits_forever(activity: &Activity<'_>, worker: ProcessId) -> bool {
    let Activity { facts, topology, absences, .. } = activity;
    let is_kept = |lease: &Lease| {
        let client = topology.sidecar_of(lease.worker).unwrap_or(lease.worker);
        let is_believed = lease.beliefs.last().is_some_and(|last| facts.beliefs[*last].ended.is_none());
        let is_renewed = is_believed && lease.deadlines.iter().any(|one| one.by == DeadlineBy::Renewal);
        (is_renewed || (lease.never_expires() && topology.reaper().is_none()))
            && activity.is_final(lease.worker)
            && absences.get(&client).is_none_or(|client| client.halted.is_none())
    };
    let mut waits = facts.lock_waits.iter().filter(|wait| wait.worker == worker && wait.until.is_none());
    waits.any(|wait| {
        let mut open = facts.leases.iter().filter(|lease| lease.ended.is_none());
        open.any(|lease| lease.lock == wait.lock && is_kept(lease))
    })
}

/// Returns true if the worker that last claimed a store's row left its program before the end.
fn is_claim_abandoned(activity: &Activity<'_>, store: ProcessId) -> bool {
    let facts = activity.facts;
    let Some(claim) = last_claim(facts, store) else { return false };
    let next = facts.incidents.iter().find(|incident| {
        // A late copy of a claim can arrive after its worker has finished.
        let has_overtaken = incident.what == IncidentKind::Finished && incident.at > claim.sent;
        let follows = incident.record > claim.record && incident.what.ends_pass();
        incident.process == claim.worker && (follows || has_overtaken)
    });
    next.map_or_else(|| activity.is_final(claim.worker), |next| next.what != IncidentKind::Finished)
}

/// Returns true if the newest holder that has claimed a store's row has released the lock, and since its grant the store has
/// accepted all of its program's writes. Returns false if the programs are unknown.
fn is_written_and_released(activity: &Activity<'_>, store: ProcessId) -> bool {
    let Activity { facts, topology, .. } = activity;
    let Some(lock) = topology.lock_of(store) else { return false };
    let accepted_from = |worker| {
        facts
            .writes
            .iter()
            .filter(move |write| write.accepted && (write.store, write.worker) == (store, worker))
    };
    let has_claimed = |belief: &&Belief| {
        accepted_from(belief.worker)
            .any(|write| write.kind == WriteKind::Raise && write.under == Some(belief.grant))
    };
    let Some(newest) = facts.beliefs.iter().filter(|belief| belief.lock == *lock).rfind(has_claimed) else {
        return false;
    };
    let Some(program) = activity.worker(newest.worker).and_then(|worker| worker.program.as_deref()) else {
        return false;
    };

    let mut written: Map<u32, ()> = Map::new();
    for write in accepted_from(newest.worker) {
        if let WriteKind::Item { item, .. } = write.kind
            && write.part.is_none_or(|part| part.is_last)
            && write.sent >= newest.from
        {
            written.insert(item, ());
        }
    }
    let has_written_all =
        !written.is_empty() && written.len() >= items_in(program, topology.name(store)) as usize;
    has_written_all && matches!(newest.ended, Some((_, Loss::Released)))
}

/// Returns the last accepted claim of a store's row.
pub fn last_claim(facts: &Facts, store: ProcessId) -> Option<&Write> {
    facts
        .writes
        .iter()
        .rfind(|write| write.store == store && write.kind == WriteKind::Raise && write.accepted)
}
