//! Finds a state of a run that helps to see why a fault changes nothing.

use document::LockKey;
use document::model::{FaultKind, StoreCheck};
use judge::assessment::Assessor;
use judge::facts::{Block, Ending, FaultTarget, Lease, hit_by};
use judge::verdict::Activity;
use judge::world::topology::{Group, Member};
use kernel::{FaultId, ProcessId, SimTime};

use super::deciding_clock::{ClockOwner, DecidingClock, stops_by_wall};

/// What was true of a fault's target for as long as the fault could have an effect.
#[derive(Clone, Copy)]
pub enum Circumstance {
    NotBegun,
    /// No process had the role that the fault targets.
    NoTarget,
    /// The process measures leases on its monotonic clock, and the fault is a jump of its wall clock.
    Monotonic(ProcessId),
    /// The clock of this server decides nothing, because that of the waiting worker does.
    WaiterDecides(ProcessId),
    StoreReadsNoClock(ProcessId),
    DoesNotLead(ProcessId),
    DoesNotHold(ProcessId),
    KeepsLock(ProcessId),
    IsDown(ProcessId),
    IsPaused(ProcessId),
    IsCutOff(ProcessId),
    /// The fault is on the way of this worker to the stores.
    SendsNoWrite(ProcessId),
    GetsNoWrite(ProcessId),
}

impl Circumstance {
    pub fn of(assessor: &Assessor<'_>, fault: FaultId) -> Option<Self> {
        let Activity { facts, topology, end, .. } = assessor.activity;
        let Some(block) = facts.block(fault) else {
            return Some(Self::NotBegun);
        };
        if block.target == FaultTarget::NotFound {
            return Some(Self::NoTarget);
        }
        // A worker stands for its sidecar.
        let mut hit: Vec<&Member> = hit_by(block, topology).collect();
        if !matches!(hit[..], [only] if topology.supervisors.contains(&only.process)) {
            hit.retain(|member| topology.lock_owner(member.process) == member.process);
        }
        let [member] = hit[..] else { return None };
        let planned = topology.fault(fault);
        // A clock stays wrong after a jump, and after a drift.
        let until = if planned.is_skew() { end } else { block.until.unwrap_or(end) };
        let target = Target { assessor, member, block, until };
        let of_clock =
            if planned.is_skew() { target.of_clock(planned.kind == FaultKind::ClockJump) } else { None };
        target.of_other_fault().or(of_clock).or_else(|| target.of_state(planned.is_skew()))
    }
}

/// The only process that a fault hits.
struct Target<'a> {
    assessor: &'a Assessor<'a>,
    member: &'a Member,
    block: &'a Block,
    /// End of the time in which the fault can have an effect.
    until: SimTime,
}

impl Target<'_> {
    /// Looks for another fault that already stops the target or cuts its links for the whole time.
    fn of_other_fault(&self) -> Option<Circumstance> {
        let Activity { facts, topology, .. } = self.assessor.activity;
        let Self { block, member, until, .. } = *self;
        let earlier = facts
            .blocks_at(member.process, member.host, block.from, block.from)
            .filter(|other| other.from < block.from);
        let mut around = earlier.filter(|other| other.until.is_none_or(|end| until < end));
        around.find_map(|other| match (topology.fault(other.fault).kind, &other.target, &block.target) {
            (kind, ..)
                if kind.is_crash() && facts.interval(other, topology).until.is_none_or(|end| until < end) =>
            {
                Some(Circumstance::IsDown(member.process))
            }
            (FaultKind::Pause, ..) if topology.fault(block.fault).kind == FaultKind::Pause => {
                Some(Circumstance::IsPaused(member.process))
            }
            (FaultKind::Partition, FaultTarget::Links(cut), FaultTarget::Links(own)) => {
                own.iter().all(|link| cut.contains(link)).then_some(Circumstance::IsCutOff(member.process))
            }
            _ => None,
        })
    }

    fn of_clock(&self, is_jump: bool) -> Option<Circumstance> {
        let (scenario, facts, process) =
            (self.assessor.scenario, self.assessor.activity.facts, self.member.process);
        let clock = DecidingClock::of(&scenario.lock);
        let has_deadlines = facts.leases.iter().any(|lease| !lease.deadlines.is_empty());
        match self.member.group {
            Group::Stores => {
                let store = scenario.store.iter().find(|store| *store.name == *self.member.name)?;
                let durations = store.durations();
                let has_timeouts = durations.fence_ttl.is_some()
                    || durations.idempotency.is_some()
                    || durations.idle_timeout.is_some()
                    || store.properties().check == StoreCheck::Reservation;
                (!has_timeouts).then_some(Circumstance::StoreReadsNoClock(process))
            }
            Group::LockService if clock.owner == ClockOwner::Waiter => {
                let deletes = scenario.lock.timer(LockKey::DELETED_AFTER).is_some();
                (!deletes).then_some(Circumstance::WaiterDecides(process))
            }
            Group::LockService => {
                (is_jump && has_deadlines && !clock.is_wall).then_some(Circumstance::Monotonic(process))
            }
            Group::Workers => {
                let is_waiter = clock.owner == ClockOwner::Waiter;
                let has_stop_time =
                    facts.beliefs.iter().any(|hold| hold.worker == process && !hold.stops.is_empty());
                let reads_wall = stops_by_wall(scenario, self.assessor.activity.topology, facts, process)
                    || (is_waiter && clock.is_wall);
                (is_jump && (has_stop_time || is_waiter) && !reads_wall)
                    .then_some(Circumstance::Monotonic(process))
            }
            Group::Sweepers | Group::Others => None,
        }
    }

    fn of_state(&self, is_skew: bool) -> Option<Circumstance> {
        let Activity { facts, topology, .. } = self.assessor.activity;
        let is_supervisor = topology.supervisors.contains(&self.member.process);
        let (process, group) = if is_supervisor {
            (topology.lock_owner(self.member.process), Group::Workers)
        } else {
            (self.member.process, self.member.group)
        };
        let from = self.block.from;
        let overlaps =
            |start: SimTime, end: Option<SimTime>| start <= self.until && end.is_none_or(|end| end >= from);
        let affects =
            |group| topology.group(group).any(|other| self.block.affects(other.process, other.host));
        let is_on_way_to_store = matches!(self.block.target, FaultTarget::Links(_))
            && affects(Group::Stores)
            && !affects(Group::LockService);
        match group {
            Group::Workers if is_on_way_to_store => {
                let sends = facts
                    .sent_writes
                    .iter()
                    .any(|sent| sent.worker == process && (from..self.until).contains(&sent.at));
                (!sends).then_some(Circumstance::SendsNoWrite(process))
            }
            Group::Workers if topology.group(Group::LockService).next().is_some() => {
                let is_own = |lease: &&Lease| {
                    lease.worker == process
                        && overlaps(lease.granted, lease.end(self.until).map(|(at, _)| at))
                };
                let mut holds = facts.beliefs.iter().filter(|hold| hold.worker == process);
                let believes = holds.any(|hold| overlaps(hold.from, hold.ended.map(|(at, _)| at)));
                let Some(lease) = facts.leases.iter().find(is_own) else {
                    return (!believes).then_some(Circumstance::DoesNotHold(process));
                };
                let mut losses = self.assessor.losses().filter(|hold| hold.belief.worker == process);
                let has_lost = losses
                    .any(|hold| hold.lost.is_some_and(|(at, _)| (lease.granted..=self.until).contains(&at)));
                let is_kept = lease.end(self.until).is_none_or(|(_, ending)| ending == Ending::Released);
                (believes && is_kept && !has_lost).then_some(Circumstance::KeepsLock(process))
            }
            Group::LockService if topology.shape.has_leader() && topology.only_server().is_none() => {
                let mut terms = facts.leader_terms.iter().filter(|term| term.process == process);
                let leads = terms.any(|term| overlaps(term.from, term.until));
                // No server talks to a store, whether it leads or not.
                let is_only_of_stores = affects(Group::Stores) && !affects(Group::Workers);
                (!leads && !is_only_of_stores).then_some(Circumstance::DoesNotLead(process))
            }
            Group::Stores if !is_skew && topology.journal_of(process).is_none() => {
                let mut writes = facts.writes.iter().filter(|write| write.store == process);
                let is_used = writes.any(|write| overlaps(write.sent, Some(write.at)));
                (!is_used).then_some(Circumstance::GetsNoWrite(process))
            }
            _ => None,
        }
    }
}
