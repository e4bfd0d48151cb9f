//! Simulations of which only the verdict is wanted.

mod recovery;

use std::rc::Rc;

use actors::Actor;
use actors::types::{Note, SimTypes};
use document::Dur;
use document::limits::HORIZON_MAX;
use document::model::{Fault, Scenario, time_in};
use kernel::{FaultId, Plan, Record, RecordKind, SimTime, Span, Trace, World};

use self::recovery::Watch;
use super::cancel;
use super::reruns::Rerun;
use crate::assessment::{Assessment, Assessor, Routine, Unsettled};
use crate::facts::{Facts, FoldState, IncidentKind, needed_for_verdict};
use crate::verdict::{Activity, Verdict, verdict_of};
use crate::world::topology::{Group, Member, Topology, plan_fault, plan_until};

/// See `scenario::Simulation::STEPS_MAX`.
pub const STEPS_MAX: u64 = 2_000_000;

/// Result of a [`Trial`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Judged {
    /// Counts and `concurrent_work` at `end`, and the other times at the scenario's duration.
    pub verdict: Verdict,
    /// Judgement at `end`.
    pub assessment: Assessment,
    /// Longest time in which nobody worked under a wanted lock.
    pub longest_idle: Span,
    /// True if nobody works under a wanted lock at `end`, so that `longest_idle` can still grow.
    pub ends_idle: bool,
    /// Number of locks that holders lost or gave up.
    pub losses: u64,
    /// Number of writes that [replaced a newer value of their own worker](Facts::overwrites_own_value).
    pub own_overwrites: u64,
    /// True if the run has damage, and all of it comes from [writes that were sent again](Facts::is_own_retry). No lock
    /// prevents that.
    pub is_only_own_retry: bool,
    /// Number of periods of a schedule in which no worker completed the job.
    pub missed_periods: u64,
    /// True if there are such periods, and `longest_idle` also exceeds the `takeover_goal`.
    pub is_stuck_with_missed_periods: bool,
    /// Number of items that all stores have.
    pub items_done: u64,
    /// Number of programs that reached their end.
    pub programs_finished: u64,
    /// Time at which a worker sent the last write.
    pub last_write: Option<SimTime>,
    /// Time at which the simulation ended.
    pub end: SimTime,
    /// Number of steps since the start of the simulation.
    pub steps: u64,
}

/// How far a worker has come since its process started. Steps count in the order in which they are written, without the loops
/// around them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StepsReached {
    /// Number of the first steps of its program, up to the furthest one that it has begun.
    pub program: usize,
    /// The same for its shutdown steps.
    pub shutdown: usize,
    /// Index of the step that it runs now. The shutdown steps follow those of the program.
    pub current: Option<usize>,
}

/// Simulation without events and snapshots, which records only what the verdict needs.
///
/// A fault can be added or moved before it begins, and ended early. So simulations that differ only in a fault
/// can continue copies of the same trial.
#[derive(Clone, Debug)]
pub struct Trial {
    scenario: Rc<Scenario>,
    topology: Rc<Topology>,
    world: World<Actor>,
    trace: Trace<SimTypes>,
    /// Facts of the trace up to its latest fold. Copies of a trial share them until they go on.
    folded: Rc<FoldState>,
    /// False if each fold starts with the first record.
    continues_folds: bool,
    horizon: SimTime,
    /// Steps so far, and their maximum.
    steps: u64,
    budget: u64,
    /// True if heartbeats between servers that change nothing are only counted.
    skips_rounds: bool,
}

impl Trial {
    /// Factor by which a run that can still do damage is continued, at least.
    pub const LONGER: u64 = 10;

    /// Creates a trial that has not started.
    pub fn new(scenario: &Scenario) -> Self {
        Self::with_budget(scenario, STEPS_MAX)
    }

    /// Creates a trial that stops after `budget` steps.
    pub fn with_budget(scenario: &Scenario, budget: u64) -> Self {
        let (topology, plan) = plan_until(scenario, Plan::<Actor>::HORIZON_MAX);
        Self {
            scenario: Rc::new(scenario.clone()),
            topology: Rc::new(topology),
            world: World::new(plan),
            trace: Trace::filtered(needed_for_verdict),
            folded: Rc::default(),
            continues_folds: true,
            horizon: SimTime::ZERO + scenario.duration.0,
            steps: 0,
            budget,
            skips_rounds: scenario.lock.log().is_some(),
        }
    }

    /// Returns a trial that simulates every heartbeat. It has the same results, and tests compare them.
    #[must_use]
    pub fn without_skips(self) -> Self {
        Self { skips_rounds: false, ..self }
    }

    /// Returns a trial that derives its facts from the whole trace each time. It has the same results, and tests compare them.
    #[must_use]
    pub fn with_whole_folds(self) -> Self {
        Self { continues_folds: false, ..self }
    }

    /// Returns the simulated time.
    pub fn now(&self) -> SimTime {
        self.world.now()
    }

    /// Returns the number of steps so far.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// Handles all events up to and including `until`, but none after the scenario's duration.
    pub fn run_until(&mut self, until: SimTime) {
        self.advance(until.min(self.horizon));
        self.fold();
    }

    fn advance(&mut self, until: SimTime) {
        while !self.is_spent() && self.step(until, until).is_some() {}
    }

    /// Handles the next event that is due up to and including `until`, after quiet rounds before `skip_until`.
    fn step(&mut self, until: SimTime, skip_until: SimTime) -> Option<()> {
        if self.skips_rounds {
            self.steps += actors::skip_quiet_rounds(&mut self.world, skip_until, self.budget - self.steps);
        }
        self.steps += step(&mut self.world, until, &mut self.trace)?;
        Some(())
    }

    /// Sets the budget to this number of further steps.
    pub(super) fn allow_steps(&mut self, steps: u64) {
        self.budget = self.steps + steps;
    }

    fn is_spent(&self) -> bool {
        self.steps >= self.budget
    }

    /// Finds an enabled fault by its name in the document.
    pub fn fault(&self, id: &str) -> Option<FaultId> {
        let index = self.topology.faults.iter().position(|fault| *fault.id == *id);
        index.map(|index| FaultId(index as u16))
    }

    /// Moves the start of a fault. The start must be a fixed time, and both the old and the new one
    /// must lie after [`Trial::now`].
    pub fn move_fault(&mut self, fault: FaultId, at: SimTime) {
        self.world.move_fault(fault, at);
    }

    /// Adds an enabled fault as the last one of the scenario, which must allow it. Unless the trial has not started, its fixed
    /// times must lie after [`Trial::now`].
    pub fn add_fault(&mut self, fault: &Fault) -> FaultId {
        let mut add_command = |command| self.world.add_command(command);
        let (planned, of_kernel) = plan_fault(fault, &self.scenario, &self.topology, &mut add_command);
        Rc::make_mut(&mut self.topology).faults.push(planned);
        Rc::make_mut(&mut self.scenario).fault.push(fault.clone());
        self.world.add_fault(of_kernel)
    }

    /// Gives another length to an active fault with a fixed start. Returns false and changes nothing if the trial cannot
    /// [continue](World::move_end_of_fault) as one that had this length from the start.
    #[must_use]
    pub fn end_fault_after(&mut self, fault: FaultId, length: Span) -> bool {
        let Some(start) = self.topology.fault(fault).at else { return false };
        if !self.world.move_end_of_fault(fault, start + length) {
            return false;
        }
        let index = usize::from(fault.0);
        Rc::make_mut(&mut self.topology).faults[index].span = Some(length);
        let mut enabled = Rc::make_mut(&mut self.scenario).fault.iter_mut().filter(|fault| fault.enabled());
        if let Some(stated) = enabled.nth(index) {
            stated.set_times(stated.at().clone(), Some(Dur(length)));
        }
        true
    }

    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Returns how far each worker has come so far, in the order of the scenario.
    pub fn steps_reached(&self) -> Vec<StepsReached> {
        let of_worker = |member: &Member| match self.world.machine(member.process) {
            Actor::Worker(worker) => {
                let [program, shutdown] = worker.actions_reached();
                StepsReached { program, shutdown, current: worker.current_action() }
            }
            _ => StepsReached::default(),
        };
        self.topology.group(Group::Workers).map(of_worker).collect()
    }

    /// Runs to the end and returns the verdict. It is the same as that of
    /// `scenario::simulate`.
    pub fn verdict(mut self) -> Verdict {
        self.run_until(SimTime::NEVER);
        verdict_of(
            &Activity::new(self.folded.facts(), &self.topology, self.now()).with_programs_of(&self.scenario),
        )
    }

    /// Runs to the scenario's duration. Verdict and assessment are the same as those of
    /// `scenario::simulate`.
    pub fn judge(mut self) -> Judged {
        self.run_until(SimTime::NEVER);
        self.judge_now(self.is_spent(), false).0
    }

    /// Continues past the scenario's duration until the run has settled, no worker can write or change a lock
    /// any more, and no worker waits for a lock under which nobody works. Ends at the latest after
    /// [`Trial::LONGER`] times the duration, or after four times the leases and faults if that is later. If a
    /// fault or a request for a lock is still to come, the time of the programs is added.
    pub fn settle(mut self) -> Judged {
        self.settle_in_place()
    }

    /// Does the same as [`Trial::settle`], and also returns the facts. They lack those that only pictures and events
    /// need, such as the messages between servers.
    pub fn settle_with_facts(mut self) -> (Judged, Facts) {
        (self.settle_in_place(), self.take_facts())
    }

    /// Does the same as [`Trial::settle_with_facts`], but ends as soon as the run has recovered: its faults are over, and its
    /// workers have ended, poll for a job that is done, or repeat a leader's loop or a schedule. The rest of the run would not
    /// change the assessment.
    pub fn settle_early(&mut self) -> (Judged, Facts) {
        (self.settle_or_end(Some(Watch::new(&self.scenario, &self.topology))), self.take_facts())
    }

    /// Does the same as [`Trial::settle`], and keeps the trial.
    pub(super) fn settle_in_place(&mut self) -> Judged {
        self.settle_or_end(None)
    }

    /// Gives the scenario a longer duration, up to which the trial can then run.
    pub fn lengthen(&mut self, duration: Span) {
        self.horizon = self.horizon.max(SimTime::ZERO + duration);
        Rc::make_mut(&mut self.scenario).duration.0 = self.horizon.since(SimTime::ZERO);
    }

    /// Returns the facts of the run so far; `None` if the budget is spent.
    pub fn result(&self) -> Option<Rerun> {
        if self.is_spent() {
            return None;
        }
        let (scenario, topology) = (self.scenario.clone(), self.topology.clone());
        let mut folded = FoldState::clone(&self.folded);
        folded.update(&self.trace, &topology, &scenario);
        Some(Rerun { scenario, topology, facts: folded.into_facts(), end: self.now() })
    }

    /// Advances to `until`, unless the run recovers before. Returns the result in that case.
    fn advance_or_end(&mut self, until: SimTime, watch: Option<&mut Watch>) -> Option<Judged> {
        let Some(watch) = watch else {
            self.advance(until);
            return None;
        };
        while !self.is_spent() {
            // The run can end with the first event after the faults, which may be a heartbeat.
            let is_limited = !watch.has_begun && watch.faults_end < until.display_micros();
            let skip_until =
                if is_limited { SimTime::from_micros(watch.faults_end.unsigned_abs()) } else { until };
            let records = self.trace.records().len();
            self.step(until, skip_until)?;
            let is_recorded = self.trace.records().len() > records;
            if let Some(routine) = watch.after_event(&self.world, &self.scenario, is_recorded)
                && let Some(result) = self.result_if_recovered(routine, watch.faults_end)
            {
                return Some(result);
            }
        }
        None
    }

    fn result_if_recovered(&mut self, routine: Routine, faults_end: i64) -> Option<Judged> {
        self.fold();
        let assessor = self.assessor(false);
        if !assessor.has_recovered(routine, faults_end) || assessor.ends_idle() {
            return None;
        }
        let judged = self.judged(&assessor, assessor.assessment());
        judged.assessment.unsettled.is_none().then_some(judged)
    }

    fn settle_or_end(&mut self, mut watch: Option<Watch>) -> Judged {
        let repeats_from = watch.as_ref().and_then(|watch| watch.repeats_from(&self.scenario));
        if let Some(early) = self.advance_or_end(self.horizon, watch.as_mut()) {
            return early;
        }
        self.fold();
        let (first, mut is_over) = self.judge_now(self.is_spent(), false);
        let (mut last, mut further) =
            (first, self.scenario.duration.0.scaled(1, 2).max(Span::from_millis(1)));
        let mut awaits_programs = false;
        while !is_over && !self.is_spent() {
            // Times that do not depend on a varied duration keep the regions of `kernel::observe` large.
            let longer = self.longer();
            let steady_from = repeats_from.map_or(longer, |from| from.min(longer));
            let latest =
                [steady_from, longer].into_iter().find(|at| self.now() < *at).unwrap_or(SimTime::NEVER);
            let until = (self.horizon + further).min(latest).min(Plan::<Actor>::HORIZON_MAX);
            if let Some(early) = self.advance_or_end(until, watch.as_mut()) {
                last = early;
                break;
            }
            self.fold();
            (last, is_over) = self.judge_now(false, false);
            let why = last.assessment.unsettled;
            awaits_programs |= matches!(why, Some(Unsettled::FaultWaits | Unsettled::LockNotRequested));
            let is_at_limit = until == Plan::<Actor>::HORIZON_MAX
                || (until >= longer && until >= self.limit(awaits_programs));
            if is_at_limit && why == Some(Unsettled::FaultWaits) && !self.is_spent() {
                last = self.judge_now(false, true).0;
            }
            // A lease of a week or more stands for one without expiry.
            let awaits_takeover = || last.ends_idle && self.scenario.longest_lease() < HORIZON_MAX;
            let is_repeated = || until >= longer || !self.assessor(false).has_race_for_lock();
            let is_steady = until >= steady_from && why.is_none() && !awaits_takeover() && is_repeated();
            is_over |= is_at_limit || is_steady;
            further = further.times(3);
        }
        let concurrent_work = last.verdict.concurrent_work;
        let verdict = Verdict { concurrent_work, ..last.verdict.with_times_of(first.verdict) };
        Judged { verdict, ..last }
    }

    /// Brings the facts up to the end of the trace. Each judgement needs that first.
    fn fold(&mut self) {
        // This also saves the copy of shared facts that cannot be used.
        if !self.continues_folds || !self.folded.can_continue(&self.trace) {
            self.folded = Rc::default();
        }
        Rc::make_mut(&mut self.folded).update(&self.trace, &self.topology, &self.scenario);
    }

    /// Returns the facts of the latest fold without a copy. The next fold starts anew.
    fn take_facts(&mut self) -> Facts {
        Rc::unwrap_or_clone(std::mem::take(&mut self.folded)).into_facts()
    }

    fn longer(&self) -> SimTime {
        SimTime::ZERO + self.scenario.duration.0.times(Self::LONGER)
    }

    /// Returns a time by which all faults have ended and all leases have been taken over, and by which
    /// the programs have run one after the other if `with_programs`.
    fn limit(&self, with_programs: bool) -> SimTime {
        let (Scenario { lock, fault, worker, .. }, lease) = (&*self.scenario, self.scenario.longest_lease());
        let delays = fault.iter().filter_map(|fault| match fault {
            Fault::Delay(delay) if delay.enabled => Some(delay.extra.0),
            _ => None,
        });
        let lengths = self
            .topology
            .faults
            .iter()
            .flat_map(|fault| [fault.span, fault.after.as_ref().map(|(_, plus)| *plus)]);
        let lease = lease + lock.longest_check_delay(lease);
        let all = lengths.flatten().chain(delays).fold(lease + lock.delay().0, |sum, length| sum + length);
        let programs = worker.iter().filter(|_| with_programs).filter_map(|worker| worker.program.as_deref());
        programs.fold(self.horizon + all.times(4), |limit, steps| limit + time_in(steps))
    }

    fn assessor(&self, is_cut_short: bool) -> Assessor<'_> {
        Assessor::new(
            Activity::new(self.folded.facts(), &self.topology, self.now()),
            &self.scenario,
            is_cut_short,
        )
    }

    /// Returns the result so far, and whether a longer run would have the same.
    fn judge_now(&self, is_cut_short: bool, is_at_limit: bool) -> (Judged, bool) {
        let assessor = self.assessor(is_cut_short);
        let assessment = if is_at_limit { assessor.assessment_at_limit() } else { assessor.assessment() };
        let judged = self.judged(&assessor, assessment);
        let is_final = || match judged.ends_idle {
            true => judged.longest_idle > self.scenario.takeover_goal() && assessor.is_blocked_for_ever(),
            false => !assessor.may_act(self.longer()) || assessor.is_blocked_for_ever(),
        };
        (judged, judged.assessment.unsettled.is_none() && is_final())
    }

    fn judged(&self, assessor: &Assessor<'_>, assessment: Assessment) -> Judged {
        let facts = assessor.activity.facts;
        let rows = self
            .topology
            .stores
            .iter()
            .filter_map(|(store, _)| facts.rows.iter().rfind(|row| row.store == *store));
        Judged {
            verdict: assessor.verdict,
            assessment,
            own_overwrites: facts.own_overwrites(&self.topology).count() as u64,
            is_only_own_retry: assessment.is_unsafe && assessor.is_only_own_retry(),
            missed_periods: assessor.activity.missed_periods(),
            is_stuck_with_missed_periods: !assessor.activity.missed.is_empty()
                && assessor.longest_idle() > self.scenario.takeover_goal(),
            longest_idle: assessor.longest_idle(),
            ends_idle: assessor.ends_idle(),
            losses: assessor.losses().count() as u64,
            items_done: rows.map(|row| u64::from(row.done)).sum(),
            programs_finished: facts.incidents.iter().filter(|end| end.what == IncidentKind::Finished).count()
                as u64,
            last_write: facts.sent_writes.last().map(|write| write.at),
            end: self.now(),
            steps: self.steps,
        }
    }
}

/// Handles the next event that is due up to and including `until`. Returns its cost in steps, or
/// `None` if there is no such event.
pub fn step(world: &mut World<Actor>, until: SimTime, trace: &mut Trace<SimTypes>) -> Option<u64> {
    cancel::check();
    let (kept, count) = (trace.records().len(), trace.count());
    if !actors::step(world, until, trace) {
        return None;
    }
    // Notes other than Raft's become facts, events and marks, so they cost eight steps.
    let is_costly = |record: &&Record<SimTypes>| matches!(&record.what, RecordKind::Noted(note) if !matches!(note, Note::Raft(_)));
    let costly = trace.records()[kept..].iter().filter(is_costly).count() as u64;
    Some(trace.count() - count + 7 * costly + world.machine(world.latest_taker()).extra_steps())
}
