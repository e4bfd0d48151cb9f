//! Finds the times of a wait in which no worker that wants the lock can ask for it.

use document::model::{Client, Fault, Shape};
use judge::assessment::{Assessor, DemandKind, Idle, demands};
use judge::facts::RowState;
use judge::verdict::{Period, covered};
use judge::world::topology::Group;
use kernel::{Map, ProcessId, SimTime, Span};

use super::service::{self, are_connected, faults_of_round_trip};
use super::{Obstacle, Reason, Stop, contains, obstacles_in};

pub(super) struct Waiters<'a> {
    run: &'a Assessor<'a>,
    idle: Idle<'a>,
    /// The worker that gets the lock next comes first.
    all: Vec<Waiter>,
}

struct Waiter {
    worker: ProcessId,
    kind: DemandKind,
    periods: Vec<Period>,
    /// Time for which its client waits for an answer.
    timeout: Span,
}

impl<'a> Waiters<'a> {
    pub(super) fn of(run: &'a Assessor<'a>, idle: Idle<'a>) -> Self {
        let mut by_worker: Map<(ProcessId, DemandKind), Vec<Period>> = Map::new();
        for demand in demands(&run.activity, run.scenario, idle.lock) {
            by_worker.entry((demand.worker, demand.kind)).or_default().push(demand.period);
        }
        let waiters = by_worker.iter().filter_map(|(&(worker, kind), periods)| {
            let timeout = Client::of(run.scenario, run.worker(worker)?).timeout;
            Some(Waiter { worker, kind, periods: covered(periods, 1), timeout })
        });
        let mut holds = run.activity.facts.beliefs.iter();
        let next =
            holds.find(|hold| *hold.lock == *idle.lock && hold.from >= idle.until).map(|hold| hold.worker);
        let (mut all, others): (Vec<_>, Vec<_>) = waiters.partition(|waiter| Some(waiter.worker) == next);
        all.extend(others);
        Self { run, idle, all }
    }

    pub(super) fn obstacles(&self) -> Vec<Obstacle<'a>> {
        obstacles_in((self.idle.from, self.idle.until), self.edges(), &|at| {
            let reasons: Option<Vec<_>> = self.at(at).map(|waiter| self.hindrance(waiter, at)).collect();
            Some(reasons?.first().copied().unwrap_or(Reason::NoWaiter))
        })
    }

    /// Cuts a period without obstacles into those in which the same worker is the first that can ask.
    pub(super) fn turns(&self, period: Period) -> Vec<(ProcessId, Period)> {
        let mut turns: Vec<(ProcessId, Period)> = Vec::new();
        for (from, until) in super::cut(period, self.edges()) {
            let Some(waiter) = self.at(from).find(|waiter| self.hindrance(waiter, from).is_none()) else {
                continue;
            };
            match turns.last_mut() {
                Some((worker, (_, end))) if *worker == waiter.worker => *end = until,
                Some(_) | None => turns.push((waiter.worker, (from, until))),
            }
        }
        turns
    }

    fn edges(&self) -> Vec<SimTime> {
        let mut edges = service::edges(self.run);
        let rows = self.run.activity.facts.rows.iter();
        edges.extend(rows.filter(|row| row.state == RowState::Queued).map(|row| row.at));
        edges.extend(
            self.all.iter().flat_map(|waiter| &waiter.periods).flat_map(|(from, until)| [*from, *until]),
        );
        edges
    }

    fn at(&self, at: SimTime) -> impl Iterator<Item = &Waiter> {
        self.all.iter().filter(move |waiter| contains(&waiter.periods, at))
    }

    fn hindrance(&self, waiter: &Waiter, at: SimTime) -> Option<Reason<'a>> {
        let (run, worker) = (self.run, waiter.worker);
        if waiter.kind == DemandKind::Skipped {
            return None;
        }
        if let Some(reason) = self.other_leader(worker, at) {
            return Some(reason);
        }
        // Without a job, the worker would not ask even if it ran.
        if let DemandKind::AwaitsJob(store) = waiter.kind
            && let Some(row) = run.activity.facts.rows.iter().rfind(|row| row.store == store && row.at <= at)
            && row.state != RowState::Queued
        {
            return Some(Reason::AwaitsJob { worker, store });
        }
        let client = run.activity.topology.sidecar_of(worker).unwrap_or(worker);
        for process in [worker, client] {
            if let Some(stop) = Stop::of(run, process, at) {
                return Some(Reason::WaiterStopped(process, stop));
            }
        }
        match waiter.kind {
            DemandKind::Restarts => Some(Reason::Restarts(worker)),
            DemandKind::AwaitsJob(store) => Some(Reason::AwaitsJob { worker, store }),
            DemandKind::Asks | DemandKind::Skipped => self.network_fault(waiter, client, at),
        }
    }

    /// If leadership is the lock, the workers use the servers in turn, and only the leader's can get it.
    fn other_leader(&self, worker: ProcessId, at: SimTime) -> Option<Reason<'a>> {
        let topology = self.run.activity.topology;
        if !topology.tokens_are_terms {
            return None;
        }
        let leader = service::leader(self.run, at)?;
        let servers: Vec<ProcessId> =
            topology.group(Group::LockService).map(|server| server.process).collect();
        let pairs = topology.group(Group::Workers).zip(servers.into_iter().cycle());
        let own: Vec<ProcessId> =
            pairs.filter(|(_, server)| *server == leader).map(|(own, _)| own.process).collect();
        if own.contains(&worker) {
            return None;
        }
        let first = own.first().copied();
        Some(Reason::IdleLeader(first, first.and_then(|first| Stop::of(self.run, first, at))))
    }

    /// `client` is the process that talks to the service for the waiter.
    fn network_fault(&self, waiter: &Waiter, client: ProcessId, at: SimTime) -> Option<Reason<'a>> {
        let (run, topology) = (self.run, self.run.activity.topology);
        let mut servers: Vec<ProcessId> = service::running(run, at).collect();
        if let Some(leader) = service::leader(run, at) {
            // A follower forwards requests, and a replica does not.
            let forwards = topology.shape != Shape::PrimaryWithReplicas && !topology.tokens_are_terms;
            servers
                .retain(|server| *server == leader || (forwards && are_connected(run, *server, leader, at)));
        }
        if servers.len() < topology.grant_quorum {
            return None;
        }
        servers.retain(|server| are_connected(run, client, *server, at));
        if servers.len() < topology.grant_quorum {
            return Some(Reason::CutOff(waiter.worker));
        }
        servers.retain(|server| self.added_delay(client, *server, at) < waiter.timeout);
        (servers.len() < topology.grant_quorum)
            .then_some(Reason::AnswersTooSlow(waiter.worker, waiter.timeout))
    }

    /// Returns the time that faults add to a request and its answer.
    fn added_delay(&self, client: ProcessId, server: ProcessId, at: SimTime) -> Span {
        let mut total = Span::ZERO;
        for block in faults_of_round_trip(self.run, client, server, at) {
            let id = &*self.run.activity.topology.fault(block.fault).id;
            if let Some(Fault::Delay(delay)) = self.run.scenario.fault.iter().find(|fault| fault.id() == id) {
                total += delay.extra.0;
            }
        }
        total
    }
}
