//! Finds the periods in which workers want a lock.

use document::model::Scenario;
use kernel::{ProcessId, SimTime};

use crate::facts::{Incident, IncidentKind, Lease, RowState};
use crate::verdict::{Activity, Period, without};
use crate::world::topology::Group;

pub struct Demand {
    pub worker: ProcessId,
    pub kind: DemandKind,
    pub period: Period,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DemandKind {
    Asks,
    /// The worker has skipped its turn because of the current grant.
    Skipped,
    /// The worker will ask after its restart.
    Restarts,
    /// The worker will ask when this store offers the job.
    AwaitsJob(ProcessId),
}

pub fn demands(activity: &Activity<'_>, scenario: &Scenario, lock: &str) -> Vec<Demand> {
    let Activity { facts, topology, absences, end, .. } = activity;
    let present = |worker: ProcessId, kind: DemandKind, period: Period| {
        let gone = absences.get(&worker).map_or(&[][..], |absences| &absences.gone);
        without(&[period], gone).into_iter().map(move |period| Demand { worker, kind, period })
    };
    let mut wanted = Vec::new();
    let waits = || facts.lock_waits.iter().filter(|wait| *wait.lock == *lock);
    for wait in waits() {
        wanted.extend(present(wait.worker, DemandKind::Asks, (wait.from, wait.until.unwrap_or(*end))));
    }
    let mut ends: Vec<_> = waits().filter_map(|wait| Some((wait.until?, wait.worker))).collect();
    kernel::order::by_key(&mut ends, |end| *end);
    for skip in facts.incidents.iter().filter(|incident| incident.what.is_skip()) {
        if ends.binary_search(&(skip.at, skip.process)).is_ok()
            && let Some(lease) = facts.newest_lease(lock, skip.at).map(|newest| &facts.leases[newest])
        {
            // Some services record an expiry only when the next worker asks.
            let expiry = lease.deadlines.last().map_or(*end, |deadline| deadline.until);
            let from = minimum_hold(lease).map_or(skip.at, |until| until.max(skip.at));
            let period = (from, lease.ended.map_or(*end, |(at, _)| at).min(expiry));
            let free_at = lease.ended.map_or(expiry, |(at, _)| at.min(expiry));
            if misses_run(activity, scenario, lock, skip, free_at) {
                wanted.push(Demand { worker: skip.process, kind: DemandKind::Skipped, period });
            }
        }
    }
    for (member, worker) in topology.group(Group::Workers).zip(&scenario.worker) {
        if worker.restart.is_some() && worker.locks().contains(&lock) {
            let restarts = facts.incidents.iter().filter(|restart| {
                restart.process == member.process && matches!(restart.what, IncidentKind::Restarts { .. })
            });
            for restart in restarts {
                let asks = waits().find(|wait| wait.worker == member.process && wait.from >= restart.at);
                let period = (restart.at, asks.map_or(*end, |wait| wait.from));
                wanted.extend(present(member.process, DemandKind::Restarts, period));
            }
        }
        let taken = topology
            .protects
            .iter()
            .filter(|(store, of)| **of == *lock && worker.takes(topology.name(*store)));
        for (store, _) in taken {
            let first_read = facts.incidents.iter().find(|read| {
                read.process == member.process
                    && matches!(read.what, IncidentKind::Read { from, .. } if from == *store)
            });
            let asks = waits().find(|wait| wait.worker == member.process).map_or(*end, |wait| wait.from);
            let done = facts.rows.iter().find(|row| row.store == *store && row.state == RowState::Done);
            let until = done.map_or(asks, |done| done.at.min(asks));
            if let Some(read) = first_read {
                wanted.extend(present(member.process, DemandKind::AwaitsJob(*store), (read.at, until)));
            }
        }
    }
    wanted
}

/// Returns false if a scheduled job skips a run that another worker is doing, and the lock is free before its next one.
fn misses_run(
    activity: &Activity<'_>,
    scenario: &Scenario,
    lock: &str,
    skip: &Incident,
    free_at: SimTime,
) -> bool {
    let worker = scenario.worker.iter().find(|worker| worker.name == activity.topology.name(skip.process));
    let Some(every) = worker.and_then(|worker| worker.every) else { return true };
    let mut work = activity.working.get(&lock).into_iter().flatten();
    // A stuck lock has many skips, and the first condition spares each of them the search.
    skip.at + every.0 <= free_at || !work.any(|(from, until)| (*from..=*until).contains(&skip.at))
}

/// Returns the time until which a holder that has finished keeps its lock on purpose.
fn minimum_hold(lease: &Lease) -> Option<SimTime> {
    let deadline = lease.kept_since.and(lease.deadlines.last())?;
    Some(lease.ended.map_or(deadline.until, |(at, _)| at))
}
