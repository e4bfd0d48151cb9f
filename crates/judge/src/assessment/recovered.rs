//! Decides whether a run has recovered: its faults are over, and its workers only go on with a routine that cannot change
//! the result. Each condition here excludes one way in which the rest of the run could differ from its recent past.

mod leader;
mod schedule;

use document::model::{Client, FaultKind, Scenario};
use kernel::{ProcessId, SimTime, Span};

pub(crate) use self::leader::leader_loop;
use super::Assessor;
use super::settled::{BACKLOG, usual_latency};
use crate::facts::{Block, IncidentKind, RowState, StoreWait, WriteKind, hit_by};
use crate::verdict::Activity;
use crate::world::topology::Group;

/// Occupation of all workers that have not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routine {
    /// There are none.
    Over,
    /// They poll rows for a job.
    Polls,
    /// This one is in its [last loop](leader_loop), and the others wait for a lock.
    Leader(ProcessId),
    /// They are between two runs of a schedule, and each has started one since the faults.
    Schedule,
}

/// Returns false if chance, a drifting clock or a sweeper can make a round of work differ from the one before.
pub(crate) fn can_repeat(scenario: &Scenario) -> bool {
    let network = &scenario.network;
    let mut chances = network.link.iter().flat_map(|link| [link.loss, link.duplicate]).flatten();
    let mut jitters = network.link.iter().filter_map(|link| link.jitter);
    (network.loss.0.times == 0 && network.duplicate.0.times == 0 && chances.all(|chance| chance.0.times == 0))
        && (network.jitter.0 == Span::ZERO && jitters.all(|jitter| jitter.0 == Span::ZERO))
        && scenario.host.iter().all(|host| host.drift_ppm == 0)
        && scenario.sweeper.is_empty()
}

/// Returns the time for which a routine usually lasts until [`Assessor::has_recovered`] accepts it.
pub(crate) fn time_to_prove(routine: Routine, scenario: &Scenario) -> Span {
    match routine {
        Routine::Over | Routine::Schedule => Span::ZERO,
        Routine::Polls => usual_latency(scenario),
        Routine::Leader(_) => leader::time_to_prove(scenario),
    }
}

/// Instant that limits no region. Evidence from after it is as good at any other start of the faults.
#[derive(Clone, Copy)]
struct Since(i64);

impl Since {
    fn plus(self, span: Span) -> Self {
        Self(self.0.saturating_add(span.display_micros()))
    }

    fn covers(self, at: SimTime) -> bool {
        at.display_micros() > self.0
    }
}

impl Assessor<'_> {
    /// Returns true if the rest of a settled run changes neither its assessment nor a count of its verdict. The faults and
    /// their late messages have ended at `faults_end`, in microseconds.
    pub(crate) fn has_recovered(&self, routine: Routine, faults_end: i64) -> bool {
        let calm = Since(faults_end);
        match routine {
            Routine::Over | Routine::Polls => self.has_no_work_left(calm),
            Routine::Leader(leader) => self.only_workers_stay_hit() && self.leads_steadily(leader, calm),
            Routine::Schedule => self.only_workers_stay_hit() && self.repeats_schedule(calm),
        }
    }

    /// Returns true if no write is left: not on its way, not of a sweeper, and not of a worker that polls.
    fn has_no_work_left(&self, calm: Since) -> bool {
        let Activity { facts, end, .. } = &self.activity;
        let decided = facts.writes.iter().filter(|write| write.kind != WriteKind::Requeue).count();
        let last_sent = facts.sent_writes.last().map_or(0, |write| write.at.display_micros());
        let rest_is_lost =
            || Since(calm.0.max(last_sent)).plus(BACKLOG + usual_latency(self.scenario)).covers(*end);
        // A queue delivers its message again when a lease expires.
        let can_deliver =
            self.scenario.lock.is_queue() && facts.leases.iter().any(|lease| lease.ended.is_none());
        (decided >= facts.sent_writes.len() || rest_is_lost())
            && !can_deliver
            && (self.scenario.sweeper.is_empty() || !self.has_claimed_row())
            && self
                .workers()
                .all(|(process, _)| self.activity.is_final(process) || self.polls_in_vain(process))
    }

    fn has_claimed_row(&self) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let mut rows = topology
            .stores
            .iter()
            .filter_map(|(store, _)| facts.rows.iter().rfind(|row| row.store == *store));
        rows.any(|row| row.state == RowState::Running)
    }

    /// Returns true if a worker that polls has no lock, and has had the answer that its row is done.
    fn polls_in_vain(&self, worker: ProcessId) -> bool {
        let Activity { facts, end, .. } = &self.activity;
        let last = facts.incidents.iter().rfind(|last| last.process == worker);
        let Some((read, &IncidentKind::Read { from, stale: false })) = last.map(|last| (last, &last.what))
        else {
            return false;
        };
        let Some(row) = facts.rows.iter().rfind(|row| row.store == from) else { return false };
        // An answer from before the row's last change could still be on its way.
        let is_known = Since(row.at.display_micros()).plus(usual_latency(self.scenario)).covers(*end);
        (row.state == RowState::Done && read.at > row.at && is_known)
            && self.worker(worker).is_some_and(|worker| worker.takes(self.name(from)))
            && facts.beliefs.iter().all(|belief| belief.worker != worker || belief.ended.is_some())
    }

    /// Returns true if each fault without an end has only stopped workers, or has asked them to stop.
    fn only_workers_stay_hit(&self) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let is_harmless = |block: &Block| {
            let kind = topology.fault(block.fault).kind;
            (kind.stops_processes() || kind == FaultKind::Terminate)
                && hit_by(block, topology).all(|member| member.group == Group::Workers)
        };
        facts.blocks.iter().filter(|block| block.until.is_none()).all(is_harmless)
    }

    /// Returns true if no worker has had to wait for a store or to ask it again, and no timeout is close to an answer.
    fn stores_answer_at_once(&self, since: Since) -> bool {
        let facts = self.activity.facts;
        let is_old = |wait: &StoreWait| {
            wait.until.map_or_else(|| self.activity.is_final(wait.worker), |until| !since.covers(until))
        };
        let spare = usual_latency(self.scenario);
        facts.store_waits.iter().all(is_old)
            && self.workers().all(|(_, worker)| spare < worker.store_timeout())
    }

    /// Returns true if a fault or a host's settings have moved one wall clock against the others.
    fn has_skewed_clocks(&self) -> bool {
        let Activity { facts, topology, .. } = &self.activity;
        let skews = |kind| matches!(kind, FaultKind::ClockJump | FaultKind::ClockDrift | FaultKind::Suspend);
        !facts.wrong_clocks.is_empty() || topology.faults.iter().any(|fault| skews(fault.kind))
    }
}

/// Returns the time after the faults in which servers can still elect a leader, and clients repeat an earlier request.
fn aftermath(scenario: &Scenario) -> Span {
    let of_client = |worker| {
        let client = Client::of(scenario, worker);
        client.timeout + client.retry + client.renew.backoff.map_or(Span::ZERO, |backoff| backoff.max.0)
    };
    let election = scenario.lock.log().map_or(Span::ZERO, |log| log.election_timeout.0.times(2));
    let failover = scenario.lock.replicas().map_or(Span::ZERO, |replicas| replicas.down_after + replicas.lag);
    scenario.worker.iter().map(of_client).max().unwrap_or_default() + election + failover
}
