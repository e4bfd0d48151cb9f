//! The recovery of a leader: it keeps its lock and repeats its loop, and the others only wait.

use document::limits::HORIZON_MAX;
use document::model::{
    Client, Expiry, FaultKind, LockUse, Passes, RowChange, Scenario, Step, StepWait, Worker, time_in,
    writes_in,
};
use kernel::{ProcessId, SimTime, Span};

use super::{Since, aftermath};
use crate::assessment::Assessor;
use crate::assessment::settled::usual_latency;
use crate::facts::{DeadlineBy, IncidentKind, Write, WriteKind};
use crate::verdict::{Activity, Hold, last_claim};

/// Number of renewals that show the time between two of them. The first can be late because of a fault.
const RENEWALS: usize = 3;

/// Returns the passes and the steps of the loop that ends a program, if it only works, checks, reads and writes items. Its
/// worker keeps its lock after the last pass.
pub(crate) fn leader_loop(worker: &Worker) -> Option<(u32, &[Step])> {
    let (Passes::Times(times), steps) = worker.program.as_deref()?.last()?.effects().repeats? else {
        return None;
    };
    let is_routine = |step: &Step| {
        let effects = step.effects();
        matches!(effects.lock, None | Some(LockUse::ChecksLease))
            && matches!(effects.writes, None | Some((_, RowChange::Item { .. })))
            && matches!(effects.waits, None | Some(StepWait::Work(_)))
            && effects.repeats.is_none()
    };
    (worker.every.is_none() && steps.iter().all(is_routine)).then_some((times, steps))
}

pub(super) fn time_to_prove(scenario: &Scenario) -> Span {
    let of_worker = |worker| {
        let pass = leader_loop(worker).map_or(Span::ZERO, |(_, steps)| time_in(steps));
        pass.times(2).max(Client::of(scenario, worker).every.times(RENEWALS as u64))
    };
    let evidence = scenario.worker.iter().map(of_worker).max().unwrap_or_default();
    (aftermath(scenario) + evidence.max(expiring_lease(scenario)) + usual_latency(scenario)).min(HORIZON_MAX)
}

/// Returns the longest lease; zero if none expires.
fn expiring_lease(scenario: &Scenario) -> Span {
    let lease = scenario.longest_lease();
    if lease < HORIZON_MAX { lease } else { Span::ZERO }
}

impl Assessor<'_> {
    pub(super) fn leads_steadily(&self, leader: ProcessId, calm: Since) -> bool {
        let Activity { holds, end, .. } = &self.activity;
        let (Some(hold), Some(worker)) = (holds.last(), self.worker(leader)) else { return false };
        let Some((times, steps)) = leader_loop(worker) else { return false };
        let earliest = calm.plus(aftermath(self.scenario)).0.max(hold.belief.from.display_micros());
        // Only the recent past counts, because a former holder can have done damage long after the faults.
        let since = Since(
            earliest.max(end.display_micros() - time_to_prove(self.scenario).times(2).display_micros()),
        );
        // The deadlines from the time of the faults have passed.
        calm.plus(expiring_lease(self.scenario)).covers(*end)
            && hold.belief.worker == leader
            && self.is_only_holder(hold)
            && self.lets_nobody_take_over()
            && self.renews_steadily(hold, worker, since)
            && self.writes_steadily(hold, steps, since)
            && self.works_past_duration(leader, time_in(steps).times(times.into()))
    }

    fn is_only_holder(&self, hold: &Hold<'_>) -> bool {
        let Activity { facts, holds, .. } = &self.activity;
        let has_ended = |other: &Hold<'_>| {
            self.activity.is_final(other.belief.worker)
                || (other.until.is_some() && other.belief.ended.is_some())
        };
        let is_newest = hold.belief.lease.is_some_and(|lease| lease + 1 == facts.leases.len());
        (is_newest && hold.until.is_none() && hold.lost.is_none() && hold.belief.ended.is_none())
            && holds[..holds.len() - 1].iter().all(has_ended)
            && self.scenario.locks().len() == 1
            && self.failed_attempts().is_none()
    }

    /// Returns false if a worker that waits could get a lock that is renewed in time, or if the service limits renewals.
    fn lets_nobody_take_over(&self) -> bool {
        let judges_rightly = match self.scenario.lock.expiry() {
            Expiry::Server(_) | Expiry::Observed(_) | Expiry::Never => true,
            Expiry::Timestamp { .. } => !self.has_skewed_clocks(),
            Expiry::WaitedOut => false,
        };
        judges_rightly
            && !self.scenario.lock.is_queue()
            && self.scenario.worker.iter().all(|worker| worker.identity.is_none())
    }

    /// Returns true if the last renewals have come with time to spare, so that no later one can be late.
    fn renews_steadily(&self, hold: &Hold<'_>, worker: &Worker, since: Since) -> bool {
        let (facts, spare) = (self.activity.facts, usual_latency(self.scenario));
        let (client, Some(lease)) = (Client::of(self.scenario, worker), facts.lease_of(hold.belief)) else {
            return false;
        };
        let stops = &hold.belief.stops[hold.belief.stops.partition_point(|stop| !since.covers(stop.set))..];
        let deadlines = &lease.deadlines[lease.deadlines.partition_point(|one| !since.covers(one.set))..];
        // A worker that judges the lease itself can use its own length for it.
        let shortest = self.scenario.worker.iter().map(|worker| Client::of(self.scenario, worker).ttl).min();
        let is_seen_in_time = |gap: Span| {
            !self.scenario.lock.expiry().is_by_workers() || shortest.is_some_and(|ttl| gap.times(2) <= ttl)
        };
        let has_failed =
            facts.incidents.iter().rev().take_while(|failed| since.covers(failed.at)).any(|failed| {
                failed.process == hold.belief.worker
                    && matches!(failed.what, IncidentKind::RenewalFailed { .. })
            });
        let has_same_servers =
            facts.campaigns.iter().all(|one| one.until.is_some_and(|at| !since.covers(at)))
                && facts.leader_terms.iter().all(|term| !since.covers(term.until.unwrap_or(term.from)));
        let renewals = deadlines.iter().filter(|one| one.by == DeadlineBy::Renewal).count();
        // A lock that lasts as long as a connection has no renewals. Its client only checks the connection.
        let has_evidence = match self.scenario.lock.connection() {
            Some(connection) => {
                (connection.idle_timeout.is_none() && !connection.is_pooled)
                    && since.plus(client.every + client.timeout).covers(self.activity.end)
            }
            None => stops.len() >= RENEWALS && (renewals >= RENEWALS || lease.deadlines.is_empty()),
        };
        (client.renew.max_duration.is_none() && spare < client.timeout && self.is_renewed(hold))
            && (!has_failed && has_same_servers)
            && (has_evidence && stops.iter().all(|stop| stop.put_off.is_none()))
            && stops.array_windows().all(|[one, next]| next.set + spare < one.at)
            && deadlines
                .array_windows()
                .all(|[one, next]| next.set + spare < one.until && is_seen_in_time(next.set.since(one.set)))
    }

    /// Returns true if the loop has come round with new items only, and no other job could be left undone at its end.
    fn writes_steadily(&self, hold: &Hold<'_>, steps: &[Step], since: Since) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let is_own =
            |write: &Write| (write.worker, write.under) == (hold.belief.worker, Some(hold.belief.grant));
        let recent = &facts.writes[facts.writes.partition_point(|write| !since.covers(write.at))..];
        let item_of = |write: &Write| match write.kind {
            WriteKind::Item { item, .. } if write.part.is_none_or(|part| part.is_last) => Some(item),
            _ => None,
        };
        let is_ahead_at = |store: ProcessId| {
            let accepted = facts.writes.iter().filter(|write| write.store == store && write.accepted);
            let last = recent.iter().rev().filter(|write| write.store == store).find_map(item_of);
            last.is_some()
                && last == accepted.filter_map(item_of).max()
                && steps.iter().any(|step| step.item_store() == Some(self.name(store)))
                && last_claim(facts, store).is_none_or(is_own)
        };
        let is_clean =
            |write: &Write| is_own(write) && write.accepted && !write.stale && !write.does_damage();
        // One more write than a pass has shows the time between two passes.
        let has_come_round =
            writes_in(steps) == 0 || recent.iter().filter_map(item_of).count() as u64 > writes_in(steps);
        (has_come_round && recent.iter().all(is_clean))
            && topology.jobs.iter().all(|job| job.items == 0 && !job.finishes && is_ahead_at(job.store))
            && self.stores_answer_at_once(since)
    }

    /// Returns true if a leader cannot end its `work` within the scenario's duration, which would leave its lock stuck.
    fn works_past_duration(&self, leader: ProcessId, work: Span) -> bool {
        let Activity { facts, topology, end, .. } = &self.activity;
        let duration = SimTime::ZERO + self.scenario.duration.0;
        let has_true_rate = topology.faults.iter().all(|fault| fault.kind != FaultKind::ClockDrift);
        let granted = facts.lock_waits.iter().rfind(|wait| wait.worker == leader).and_then(|wait| wait.until);
        (has_true_rate && granted.is_some_and(|granted| granted + work > duration)) || *end > duration
    }
}
