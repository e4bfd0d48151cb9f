//! Finds the use of a clock through which a skew changes a run, or the reason why it ends no lease.

use document::model::{Client, FaultKind};
use judge::assessment::Assessor;
use judge::facts::{Block, Ending, hit_by};
use judge::verdict::Activity;
use judge::world::topology::{Group, Member};
use kernel::{FaultId, ProcessId};

use super::course::{Entry, What};
use super::deciding_clock::{ClockOwner, DecidingClock, server_at};
use super::roles::FaultTest;

/// Something that a process times on its host's clock.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClockUse {
    Leases,
    Elections,
    StopTime,
    Renewals,
    /// The attempts to get a lock.
    Attempts,
    Work,
}

impl ClockUse {
    /// Returns the process and the use that fit the first difference that a skew makes.
    pub(crate) fn of(run: &Assessor<'_>, test: &FaultTest) -> Option<(ProcessId, Self)> {
        let mut hit = hit_by(skew(run, test.fault)?, run.activity.topology);
        hit.find_map(|member| Some((member.process, Self::by(run, test, member)?)))
    }

    fn by(run: &Assessor<'_>, test: &FaultTest, member: &Member) -> Option<Self> {
        let Activity { facts, topology, .. } = run.activity;
        let clock = DecidingClock::of(&run.scenario.lock);
        let is_drift = topology.fault(test.fault).kind == FaultKind::ClockDrift;
        let first = test.comparison.changes.first()?.earlier();
        let is_lapse = |entry: Entry| {
            matches!(entry.what, What::LeaseEnded(Ending::Expired | Ending::Replaced) | What::MinimumOver)
        };
        let is_handover = is_lapse(first) || first.what == What::Granted;
        if member.group == Group::LockService {
            if is_drift && matches!(first.what, What::Led { .. }) {
                return Some(Self::Elections);
            }
            let ends_leases = clock.owner == ClockOwner::Server && !topology.tokens_are_terms;
            return (is_handover && ends_leases).then_some(Self::Leases);
        }
        if member.group != Group::Workers {
            return None;
        }
        let deciding = test.comparison.deciding.first()?.entry();
        let has_lapsed = deciding.process == member.process && is_lapse(deciding);
        if is_drift && has_lapsed && renews(run, member.process) {
            return Some(Self::Renewals);
        }
        let moves_lapse = test.comparison.changes.iter().any(|change| is_lapse(change.earlier()));
        let has_lapse =
            moves_lapse || facts.leases.iter().any(|lease| lease.lapse().is_some_and(|at| at <= first.at));
        if is_handover && has_lapse && clock.owner == ClockOwner::Waiter {
            return Some(Self::Leases);
        }
        if first.process != member.process {
            return None;
        }
        match first.what {
            What::HoldEnded(_) | What::CheckFailed => Some(Self::StopTime),
            What::Granted if is_drift => Some(Self::Attempts),
            What::Wrote { .. } | What::LeaseEnded(Ending::Released) if is_drift => Some(Self::Work),
            _ => None,
        }
    }
}

/// Returns true if a worker's client renews its lease on a timer.
pub(crate) fn renews(run: &Assessor<'_>, worker: ProcessId) -> bool {
    run.worker(worker).is_some_and(|worker| Client::of(run.scenario, worker).renews)
}

fn skew<'a>(run: &'a Assessor<'_>, fault: FaultId) -> Option<&'a Block> {
    if run.activity.topology.fault(fault).is_skew() { run.activity.facts.block(fault) } else { None }
}

/// The clock that ends leases, seen from the host of a skew.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LeaseClock {
    /// The lock has no lease.
    None,
    /// The clock of the leader or of the only server, on another host.
    Server,
    /// The skewed clock, but only after the skew, when this server leads.
    Later(ProcessId),
    /// Leadership is the lock, and the skew is on no server.
    Term,
    /// The clocks of a majority of independent servers.
    Majority,
    Waiter,
    /// The skewed clock, but no lease is open during the skew.
    Unused,
    /// The skewed clock, but no lease that is open during the skew runs out.
    InTime,
}

impl LeaseClock {
    pub(crate) fn of(run: &Assessor<'_>, fault: FaultId) -> Option<Self> {
        let Activity { facts, topology, end, .. } = run.activity;
        let block = skew(run, fault)?;
        let is_hit = |process| block.affects(process, topology.host_of(process));
        if topology.tokens_are_terms {
            let is_on_server = topology.group(Group::LockService).any(|server| is_hit(server.process));
            return (!is_on_server).then_some(Self::Term);
        }
        let clock = DecidingClock::of(&run.scenario.lock);
        // A waiter compares its wall clock with that of another host, so an error counts for good.
        let is_lasting = clock.is_wall && clock.owner == ClockOwner::Waiter;
        let is_during =
            |from, until| if is_lasting { block.from <= until } else { block.overlaps(from, until) };
        match clock.owner {
            ClockOwner::Nobody => return Some(Self::None),
            ClockOwner::Server if topology.has_grant_copies => return Some(Self::Majority),
            ClockOwner::Server => {
                let server = server_at(facts, topology, block.from)?;
                let mut later = facts.leader_terms.iter().filter(|term| term.from > block.from);
                let hits_successor =
                    later.clone().any(|term| is_hit(term.process) && is_during(term.from, end));
                let is_down = facts.in_force(server, block.from, topology).any(|fault| fault.kind.is_crash());
                let is_replaced = is_down && later.clone().next().is_some();
                if (!is_hit(server) || is_replaced) && !hits_successor {
                    let own_term = later.find(|term| is_hit(term.process));
                    return Some(own_term.map_or(Self::Server, |term| Self::Later(term.process)));
                }
            }
            ClockOwner::Waiter => {
                let mut waits = facts.lock_waits.iter().filter(|wait| is_hit(wait.worker));
                if !waits.any(|wait| is_during(wait.from, wait.until.unwrap_or(end))) {
                    // A holder's wall clock can set the expiry that the waiters read.
                    let holds = facts.leases.iter().any(|lease| is_hit(lease.worker));
                    return if is_lasting && holds { None } else { Some(Self::Waiter) };
                }
            }
        }
        let leases = facts.leases.iter();
        let mut open =
            leases.filter(|lease| is_during(lease.granted, lease.end(end).map_or(end, |(at, _)| at)));
        if open.clone().next().is_none() {
            return Some(Self::Unused);
        }
        open.all(|lease| lease.lapse().is_none_or(|at| at > end)).then_some(Self::InTime)
    }
}
