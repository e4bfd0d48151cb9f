//! Watches the workers of a trial after its faults, and tells when a check of its recovery is worth a judgement.
//!
//! The instant of a check decides no result. So all times here are plain microseconds, which limit no region.

use actors::Actor;
use document::limits::HORIZON_MAX;
use document::model::{Fault, Scenario, Step, StepWait, Worker, visit};
use kernel::{Health, ProcessId, SimTime, Span, World};

use crate::assessment::{Routine, can_repeat, leader_loop, time_to_prove};
use crate::world::topology::{Group, PlannedFault, Topology};

/// Time after a failed check until the next one. It doubles, so that a long run has few checks, also if its routine
/// begins again in each period.
const RETRY_MICROS: i64 = 2_000_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The worker has finished or stopped, or is down.
    Over,
    /// It polls a row until that is queued.
    Polls,
    AwaitsLock,
    /// It is in the [loop of a leader](leader_loop).
    Loops,
    /// It waits for the next start of its schedule.
    Rests,
    Busy,
}

struct Watched {
    process: ProcessId,
    /// Role at each step of its program, without the loops around them.
    roles: Vec<Role>,
    is_scheduled: bool,
    role: Role,
    /// True if it has left a rest since the faults have ended.
    has_started: bool,
}

impl Watched {
    fn new(process: ProcessId, worker: &Worker) -> Self {
        let (program, is_scheduled) = (worker.program.as_deref().unwrap_or_default(), worker.every.is_some());
        let mut roles = Vec::new();
        visit(program, &mut |step: &Step| {
            if step.nested().is_none() {
                roles.push(match step.effects().waits {
                    _ if is_scheduled => Role::Busy,
                    Some(StepWait::Grant) => Role::AwaitsLock,
                    Some(StepWait::FreeRow(_)) => Role::Polls,
                    Some(StepWait::Work(_) | StepWait::Until(_)) | None => Role::Busy,
                });
            }
        });
        if let Some((_, steps)) = leader_loop(worker) {
            let first = roles.len() - steps.len();
            roles[first..].fill(Role::Loops);
        }
        Self { process, roles, is_scheduled, role: Role::Busy, has_started: false }
    }

    fn update(&mut self, world: &World<Actor>) {
        let role = match world.machine(self.process) {
            Actor::Worker(worker) if worker.is_over() || world.health(self.process) == Health::Down => {
                Role::Over
            }
            Actor::Worker(worker) => match worker.current_action() {
                Some(step) => self.roles.get(step).copied().unwrap_or(Role::Busy),
                None if self.is_scheduled => Role::Rests,
                None => Role::Busy,
            },
            _ => Role::Busy,
        };
        self.has_started |= self.role == Role::Rests && role != Role::Rests;
        self.role = role;
    }
}

pub(super) struct Watch {
    /// Time by which all faults have ended, and all messages that they delay have arrived.
    pub(super) faults_end: i64,
    /// True once the trial has handled an event after that.
    pub(super) has_begun: bool,
    workers: Vec<Watched>,
    /// True if a leader or a schedule can be shown to repeat itself.
    can_repeat: bool,
    routine: Option<Routine>,
    next_check: i64,
    retry: i64,
}

impl Watch {
    pub(super) fn new(scenario: &Scenario, topology: &Topology) -> Self {
        let end_of = |(fault, planned): (&Fault, &PlannedFault)| {
            let delay = if let Fault::Delay(delay) = fault { delay.extra.0 } else { Span::ZERO };
            planned.at.map_or(i64::MAX, |at| (at + planned.span.unwrap_or_default() + delay).display_micros())
        };
        let faults = scenario.fault.iter().filter(|fault| fault.enabled()).zip(&topology.faults);
        let workers = topology.group(Group::Workers).zip(&scenario.worker);
        Self {
            faults_end: faults.map(end_of).max().unwrap_or(0),
            has_begun: false,
            workers: workers.map(|(member, worker)| Watched::new(member.process, worker)).collect(),
            can_repeat: can_repeat(scenario),
            routine: None,
            next_check: 0,
            retry: RETRY_MICROS,
        }
    }

    /// Follows an event. Returns the routine of the workers if its check is due.
    ///
    /// Only the first event after the faults and events with a record lead to a check, so skipped heartbeats move none.
    pub(super) fn after_event(
        &mut self,
        world: &World<Actor>,
        scenario: &Scenario,
        is_recorded: bool,
    ) -> Option<Routine> {
        let now = world.now().display_micros();
        if now <= self.faults_end {
            return None;
        }
        let is_first = !std::mem::replace(&mut self.has_begun, true);
        let mut has_changed = is_first;
        for worker in &mut self.workers {
            if is_first || worker.process == world.latest_taker() {
                let before = worker.role;
                worker.update(world);
                has_changed |= worker.role != before;
            }
        }
        if has_changed
            && let routine = self.current_routine()
            && routine != self.routine
        {
            let wait = routine.map_or(Span::ZERO, |routine| time_to_prove(routine, scenario));
            // Workers end only once.
            let earliest = if routine == Some(Routine::Over) { now } else { self.next_check };
            (self.routine, self.next_check) = (routine, earliest.max(now + wait.display_micros()));
        }
        if self.routine.is_none() || now < self.next_check || !(is_recorded || has_changed) {
            return None;
        }
        self.next_check = now.saturating_add(self.retry);
        self.retry = self.retry.saturating_mul(2);
        self.routine
    }

    fn current_routine(&self) -> Option<Routine> {
        let active = || self.workers.iter().filter(|worker| worker.role != Role::Over);
        if active().next().is_none() {
            return Some(Routine::Over);
        }
        if active().all(|worker| worker.role == Role::Polls) {
            return Some(Routine::Polls);
        }
        if !self.can_repeat {
            return None;
        }
        if active().all(|worker| worker.role == Role::Rests && worker.has_started) {
            return Some(Routine::Schedule);
        }
        let mut at_work = active().filter(|worker| worker.role != Role::AwaitsLock);
        let (leader, None) = (at_work.next()?, at_work.next()) else { return None };
        (leader.role == Role::Loops).then_some(Routine::Leader(leader.process))
    }

    /// Returns the time from which workers that all run on a schedule only repeat themselves, also if each period has a
    /// loss or a clock is wrong. After a jump, one clock reaches the periods of another within the size of the jump.
    pub(super) fn repeats_from(&self, scenario: &Scenario) -> Option<SimTime> {
        /// The one in which the faults end, and two whole ones.
        const PERIODS: u64 = 3;
        let Scenario { worker, fault, host, .. } = scenario;
        let mut period = Span::ZERO;
        for worker in worker {
            period = period.max(worker.every?.0);
        }
        let mut further = period.times(PERIODS) + scenario.longest_lease();
        for fault in fault.iter().filter(|fault| fault.enabled()) {
            match fault {
                Fault::ClockJump(jump) => further += Span::from_micros(jump.by.0.unsigned_abs()),
                Fault::ClockDrift(_) => return None,
                // Chance makes each period different.
                Fault::PacketLoss(_) | Fault::Duplicate(_) if fault.span().is_none() => return None,
                _ => {}
            }
        }
        // Two clocks can be wrong in opposite directions.
        let offset = host.iter().map(|host| host.wall_offset.0.unsigned_abs()).max().unwrap_or(0);
        further += Span::from_micros(offset).times(2);
        let faults_end = Span::from_micros(self.faults_end.unsigned_abs());
        (self.can_repeat && faults_end < HORIZON_MAX).then(|| SimTime::ZERO + faults_end + further)
    }
}
