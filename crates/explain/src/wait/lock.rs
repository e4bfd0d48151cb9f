//! Finds the times of a wait in which the lock is taken.

use document::model::FaultKind;
use judge::assessment::{Assessor, Idle};
use judge::facts::{Clocks, Deadline, DeadlineBy, Ending, IncidentKind, Lease, Loss};
use judge::verdict::{Activity, Wait, waits};
use kernel::{SimTime, Span};

use super::service::are_connected;
use super::{
    Holder, MOMENT, Obstacle, Reason, Stop, Term, fault_edges, is_stretched, lock_delays, obstacles_in,
};

pub(super) fn obstacles<'a>(run: &'a Assessor<'a>, idle: Idle<'_>, clocks: &Clocks<'_>) -> Vec<Obstacle<'a>> {
    let facts = run.activity.facts;
    let blocking = waits(facts, idle.lock, run.activity.end);
    let since = &facts.leases[facts.newest_lease(idle.lock, idle.from).unwrap_or(0)..];
    let mut leases =
        since.iter().filter(|lease| *lease.lock == *idle.lock && lease.granted < idle.until).peekable();
    let mut obstacles = Vec::new();
    while let Some(lease) = leases.next() {
        let until = leases.peek().map_or(idle.until, |next| next.granted);
        let is_handover = lease.granted >= idle.from && idle.until.since(lease.granted) < MOMENT;
        if is_handover && lease.is_known_to_holder() {
            continue;
        }
        let from = lease.granted.max(idle.from);
        let is_of_holder =
            |wait: &&Wait<'_>| wait.worker == lease.worker && wait.from < until && from < wait.until;
        let grant =
            Grant { run, lease, from, waits: blocking.iter().filter(is_of_holder).copied().collect() };
        let delays = lock_delays(run, lease, clocks);
        let mut edges = grant.edges(clocks);
        edges.extend(delays.iter().flat_map(|delay| [delay.from, delay.until]));
        obstacles.extend(obstacles_in((from, until), edges, &|at| {
            let delay = delays.iter().find(|delay| (delay.from..delay.until).contains(&at));
            delay.map(|delay| delay.reason).or_else(|| grant.reason(at, clocks))
        }));
    }
    obstacles
}

/// Returns the owners of a store's row lock during a wait for it.
pub(super) fn row_locks<'a>(run: &Assessor<'_>, idle: Idle<'_>) -> Vec<Obstacle<'a>> {
    let mut awaited = Vec::new();
    for incident in &run.activity.facts.incidents {
        if let IncidentKind::RowAwaited { owner, .. } = incident.what {
            awaited.push((incident.at, owner));
        }
    }
    obstacles_in((idle.from, idle.until), awaited.iter().map(|(since, _)| *since).collect(), &|at| {
        let (_, owner) = awaited[..awaited.partition_point(|(since, _)| *since <= at)].last()?;
        Some(Reason::RowLocked(*owner))
    })
}

/// Returns the newest deadline of a lease at an instant.
pub(super) fn deadline_at(lease: &Lease, at: SimTime) -> Option<&Deadline> {
    lease.deadlines[..lease.deadlines.partition_point(|deadline| deadline.set <= at)].last()
}

/// A lease under which nobody works.
struct Grant<'a> {
    run: &'a Assessor<'a>,
    lease: &'a Lease,
    /// Start of the time without work under this lease.
    from: SimTime,
    /// Waits of the holder for other locks and for stores.
    waits: Vec<Wait<'a>>,
}

impl<'a> Grant<'a> {
    fn edges(&self, clocks: &Clocks<'_>) -> Vec<SimTime> {
        let Self { run, lease, .. } = *self;
        let mut edges = fault_edges(run);
        edges.extend(lease.deadlines.iter().flat_map(|deadline| [deadline.set, deadline.until]));
        edges.extend(lease.deadlines.iter().filter_map(|deadline| self.stretched_from(deadline, clocks)));
        edges.extend(lease.ended.map(|(at, _)| at));
        edges.extend(self.waits.iter().flat_map(|wait| [wait.from, wait.until]));
        for belief in lease.beliefs.iter().map(|index| &run.activity.facts.beliefs[*index]) {
            edges.push(belief.from);
            edges.extend(belief.ended.map(|(at, _)| at));
        }
        edges
    }

    fn reason(&self, at: SimTime, clocks: &Clocks<'_>) -> Option<Reason<'a>> {
        let Self { run, lease, .. } = *self;
        let deadline = deadline_at(lease, at);
        // A service needs a moment to record an expiry.
        let is_over = |deadline: &Deadline| {
            deadline.until <= at && lease.ended.is_none_or(|(end, _)| end.since(deadline.until) >= MOMENT)
        };
        if lease.ended.is_some_and(|(end, _)| end <= at) || deadline.is_some_and(is_over) {
            return None;
        }
        let holder = self.holder(at);
        if holder != Holder::Paused
            && let Some(wait) = self.waits.iter().find(|wait| (wait.from..wait.until).contains(&at))
        {
            return Some(Reason::Blocked(lease.worker, wait.awaited));
        }
        let is_given_back = !lease.is_known_to_holder() && matches!(lease.ended, Some((_, Ending::Released)));
        if holder == Holder::Unaware && is_given_back {
            return Some(Reason::Unconfirmed);
        }
        let held = |term| Some(Reason::Held(lease.worker, holder, term));
        if let Some(connection) = run.scenario.lock.connection() {
            let is_silent = !connection.is_pooled && self.is_host_silent(at);
            return held(if is_silent { Term::SilentConnection } else { Term::Connection });
        }
        let Some(deadline) = deadline.filter(|deadline| !deadline.is_out_of_reach()) else {
            return held(Term::NoExpiry);
        };
        let is_renewed_meanwhile = deadline.by == DeadlineBy::Renewal
            && deadline.set > self.from + MOMENT
            && self.holder(deadline.set) == holder;
        let stretched_from = self.stretched_from(deadline, clocks);
        let due = stretched_from.unwrap_or(deadline.until);
        if deadline.by == DeadlineBy::NewLeader {
            Some(Reason::Restarted { holder: lease.worker, leader: deadline.server })
        } else if stretched_from.is_some_and(|from| from <= at) {
            held(Term::Stretched)
        } else if lease.kept_since.is_some() && lease.deadlines.last() == Some(deadline) {
            held(Term::Minimum)
        } else if run.activity.facts.late_renewal(lease) == Some(deadline)
            || (is_renewed_meanwhile && !self.can_renew(deadline.set))
        {
            held(Term::RenewedLate)
        } else if is_renewed_meanwhile {
            held(Term::Renewed)
        } else if lease.ended.is_none() && due > run.activity.end {
            held(Term::OutlastsRun(due.since(deadline.set)))
        } else {
            held(Term::Runs)
        }
    }

    /// Returns false if the holder's client sends no renewal at an instant. One that takes effect then was sent earlier.
    fn can_renew(&self, at: SimTime) -> bool {
        let (Activity { facts, topology, .. }, lease) = (&self.run.activity, self.lease);
        let client = topology.sidecar_of(lease.worker).unwrap_or(lease.worker);
        let belief =
            lease.beliefs.iter().map(|index| &facts.beliefs[*index]).rfind(|belief| belief.from <= at);
        let has_left = matches!(
            belief.and_then(|belief| belief.ended),
            Some((end, Loss::Crashed | Loss::Abandoned | Loss::Released)) if end <= at
        );
        !has_left && Stop::of(self.run, client, at).is_none()
    }

    /// Returns the instant at which a correct clock would have reached a deadline, if the server's is clearly later.
    fn stretched_from(&self, deadline: &Deadline, clocks: &Clocks<'_>) -> Option<SimTime> {
        let host = self.run.activity.topology.host_of(deadline.server);
        let start = clocks.micros_at(host, deadline.set, deadline.on_wall)?;
        let measured = Span::from_micros(deadline.reading.abs_diff(start));
        let is_late = !self.run.scenario.lock.expiry().is_by_workers()
            && is_stretched(measured, deadline.until.since(deadline.set));
        is_late.then(|| deadline.set + measured)
    }

    fn is_host_silent(&self, at: SimTime) -> bool {
        let (Activity { facts, topology, .. }, worker) = (&self.run.activity, self.lease.worker);
        // A crash that closes the connection frees the lock at once.
        let is_off = facts
            .in_force(worker, at, topology)
            .any(|fault| fault.kind.is_crash() || fault.kind == FaultKind::Suspend);
        is_off || topology.only_server().is_some_and(|server| !are_connected(self.run, worker, server, at))
    }

    fn holder(&self, at: SimTime) -> Holder {
        let Self { run, lease, .. } = *self;
        let Activity { facts, topology, .. } = run.activity;
        let mut faults = facts.blocks_at(lease.worker, topology.host_of(lease.worker), lease.granted, at);
        if faults
            .any(|block| topology.fault(block.fault).kind.is_crash() && block.until != Some(lease.granted))
        {
            return Holder::Crashed;
        }
        let mut beliefs = lease.beliefs.iter().map(|index| &facts.beliefs[*index]);
        let belief = beliefs.rfind(|belief| belief.from <= at);
        let ended = belief.and_then(|belief| belief.ended).filter(|(end, _)| *end <= at);
        match ended {
            Some((_, Loss::Released)) => Holder::Released,
            Some((_, Loss::Jeopardy | Loss::Expired)) => Holder::InJeopardy,
            Some((_, Loss::Abandoned)) => Holder::Ended,
            Some(_) => Holder::GaveUp,
            None if Stop::of(run, lease.worker, at).is_some() => Holder::Paused,
            None if belief.is_none() => Holder::Unaware,
            None => Holder::Ended,
        }
    }
}
