//! Runs a scenario: simulates its world, records the trace and derives facts, verdict and events.

use actors::Actor;
use actors::types::SimTypes;
use document::Document;
use document::model::{Recording, Scenario};
use explain::words::events::{self, Event, Headline};
use explain::words::terms::Terms;
use explain::words::verdict::headline;
use judge::assessment::{Assessment, Assessor, Data};
use judge::facts::{Facts, facts_of};
use judge::logs::{LazyLogs, ServerLogs};
use judge::trial::{self, step};
use judge::verdict::{Activity, Verdict, orphans};
use judge::world::recording::Reader;
use judge::world::topology::{Topology, plan, usual_delay};
use kernel::{Mono, ProcessId, SimTime, Span, Trace, Wall, World};
use sha2::{Digest, Sha256};

use crate::present::explanation::{Basis, Explanation};
use crate::present::focus::Focus;
use crate::present::listing::{self, Assumption, Program};
use crate::present::view::{ProcessView, process_view};

/// Result of a simulation.
#[derive(Clone, Debug)]
pub struct Run {
    pub scenario: Scenario,
    /// Processes, hosts and faults by name.
    pub topology: Topology,
    /// Every record of the simulation.
    pub trace: Trace<SimTypes>,
    /// Leases, beliefs, writes and faults, derived from the trace.
    pub facts: Facts,
    /// Numbers of the verdict.
    pub verdict: Verdict,
    /// Judgement of data and availability.
    pub assessment: Assessment,
    /// Verdict in words.
    pub headline: Headline,
    /// Verdict in two lines, and the steps that led to it.
    pub focus: Focus,
    /// Words of the lock service and the stores.
    pub terms: Terms,
    /// Events in words, in order.
    pub events: Vec<Event>,
    /// Time at which the simulation stopped because its budget was spent; `None` if it reached its
    /// horizon.
    pub stopped_at: Option<SimTime>,
    /// True if the run ends while a job is under way, and not in a wait that is too long for a takeover.
    pub ends_during_work: bool,
    /// Number of inputs that processes received.
    pub inputs_taken: u64,
    /// Listings of the workers. Empty until [`Run::describe`].
    pub programs: Vec<Program>,
    /// Assumptions without which the run would be unsafe. Empty until [`Run::describe`].
    pub assumptions: Vec<Assumption>,
    /// Causes behind `headline` and `focus`.
    pub(crate) basis: Basis,
    /// Snapshots from which any instant is reached quickly. `None` for a recording.
    snapshots: Option<Snapshots>,
    pub(crate) logs: LazyLogs,
}

/// State of every process at one instant.
#[derive(Clone, Debug, PartialEq)]
pub struct View {
    pub at: SimTime,
    /// Processes in order of their ids.
    pub processes: Vec<ProcessView>,
}

/// Simulates a scenario. The same scenario gives the same result on every platform. The causes are an estimate until
/// [`Run::explain`].
pub fn simulate(scenario: &Scenario) -> Run {
    let mut simulation = Simulation::new(scenario);
    simulation.advance(u64::MAX);
    simulation.finish()
}

/// A simulation in progress. [`simulate`] runs one to its end at once; the page advances it in slices,
/// to stay responsive.
#[derive(Debug)]
pub struct Simulation {
    scenario: Scenario,
    topology: Topology,
    world: World<Actor>,
    trace: Trace<SimTypes>,
    snapshots: Snapshots,
    /// Remaining steps.
    budget: u64,
    stopped_at: Option<SimTime>,
}

impl Simulation {
    /// Maximum number of steps of one simulation. Everything that is computed from a run takes time
    /// and memory in proportion to its steps: about one second natively and 500 MB at this limit.
    pub const STEPS_MAX: u64 = trial::STEPS_MAX;

    /// Creates a simulation that has not started.
    pub fn new(scenario: &Scenario) -> Self {
        Self::with_budget(scenario, Self::STEPS_MAX)
    }

    /// Creates a simulation that stops after `budget` steps.
    pub fn with_budget(scenario: &Scenario, budget: u64) -> Self {
        let (topology, plan) = plan(scenario);
        let world = World::new(plan);
        Self {
            scenario: scenario.clone(),
            topology,
            snapshots: Snapshots::new(&world),
            world,
            trace: Trace::recording(),
            budget,
            stopped_at: None,
        }
    }

    /// Advances by about `steps` steps. Returns true when the simulation is over: at its horizon,
    /// or when its budget is spent.
    pub fn advance(&mut self, steps: u64) -> bool {
        let left = self.budget.saturating_sub(steps);
        while self.budget > left {
            let Some(taken) = step(&mut self.world, SimTime::NEVER, &mut self.trace) else { return true };
            self.budget = self.budget.saturating_sub(taken);
            self.snapshots.take(&self.world);
        }
        if self.budget == 0 {
            self.stopped_at = Some(self.world.now());
        }
        self.stopped_at.is_some()
    }

    /// Returns the remaining steps.
    pub fn budget(&self) -> u64 {
        self.budget
    }

    /// Returns the simulated fraction of the scenario's time, from 0 to 1.
    pub fn progress(&self) -> f64 {
        self.world.now().as_micros() as f64 / (self.scenario.duration.as_micros().max(1)) as f64
    }

    /// Ends the simulation and derives the result from the records so far.
    pub fn finish(self) -> Run {
        let Self { scenario, topology, world, trace, snapshots, stopped_at, .. } = self;
        let run = Run::of(scenario, topology, trace, stopped_at);
        Run { inputs_taken: world.inputs_taken(), snapshots: Some(snapshots), ..run }.with_marks()
    }
}

impl Run {
    /// Returns what happened when the scenario ran on real servers.
    ///
    /// # Errors
    /// If a line of the recording is invalid, or names a process or a fault that the scenario does not
    /// have.
    pub fn recorded(scenario: &Scenario, recording: &Recording) -> Result<Self, String> {
        let (topology, _) = plan(scenario);
        let trace = Reader::new(&topology).read(&recording.events)?;
        let mut run = Self::of(scenario.clone(), topology, trace, None).with_marks();
        if let Some(rating) = run.basis.rating {
            run.focus.tone = run.colour(rating).tone();
        }
        if !recording.inconclusive.is_empty() {
            run.assessment = Assessment { data: Data::Open, is_unsafe: false, ..run.assessment };
            run.headline = Headline::inconclusive(&recording.inconclusive);
            run.basis = Basis::default();
            run.focus = Focus::without_steps(&run.headline, &run.topology, run.horizon());
        }
        Ok(run)
    }

    /// Replaces the estimated causes in the headline and the focus by tested ones, and gives each fault its
    /// [role](Focus::faults). Call it before a person sees the run.
    ///
    /// Simulates the scenario without each fault and each risky setting. All these runs together take no more steps than
    /// one simulation may; [`Focus::is_tested`] tells if that was enough. A recording and a stopped run stay as they are.
    pub fn explain(&mut self) {
        if let Some(Explanation { headline, focus, basis }) = Explanation::tested(self) {
            self.headline.because = headline.because;
            self.focus = focus;
            self.basis = basis;
            crate::present::focus::add_marks(self);
        }
    }

    /// Returns the result of [`Trial::settle`](crate::Trial::settle) for the scenario. Simulates nothing if
    /// [`Run::explain`] has needed it.
    pub fn settled(&self) -> judge::trial::Judged {
        self.basis.settled.unwrap_or_else(|| judge::trial::Trial::new(&self.scenario).settle())
    }

    /// Adds the listings and the tested assumptions for reports. They need the run's document, because only that tells
    /// a stated setting from a default.
    pub fn describe(&mut self, document: &Document) {
        self.programs = listing::programs(document, &self.scenario);
        if !self.assessment.is_unsafe && !self.is_recorded() && self.stopped_at.is_none() {
            self.assumptions = listing::assumptions(document, &self.scenario);
        }
    }

    /// Returns true if [`Run::explain`] has something left to test.
    pub fn can_explain(&self) -> bool {
        !self.is_recorded() && self.basis.is_estimate
    }

    /// Returns the run after [`Run::explain`].
    #[must_use]
    pub fn explained(mut self) -> Self {
        self.explain();
        self
    }

    /// Takes the estimated causes out of the focus, which then says only what happened. Simulates nothing.
    pub fn withhold_estimate(&mut self) {
        if !self.focus.is_tested {
            self.focus.cause.clone_from(&self.focus.confirmed_cause);
            self.focus.settings.clear();
        }
    }

    pub(crate) fn assessor(&self) -> Assessor<'_> {
        Assessor::new(
            Activity::new(&self.facts, &self.topology, self.end()),
            &self.scenario,
            self.stopped_at.is_some(),
        )
    }

    /// Returns true for a recording.
    pub fn is_recorded(&self) -> bool {
        self.snapshots.is_none()
    }

    /// Derives the facts, the verdict and the events from a trace.
    fn of(
        scenario: Scenario,
        mut topology: Topology,
        trace: Trace<SimTypes>,
        stopped_at: Option<SimTime>,
    ) -> Self {
        for fault in topology.faults.iter_mut().filter(|_| !scenario.assumed.is_empty()) {
            fault.details.is_assumed = scenario.assumed_fault(&fault.id).is_some();
        }
        let end = stopped_at.unwrap_or(SimTime::ZERO + scenario.duration.0);
        let facts = facts_of(&trace, &topology, &scenario);
        let assessor = Assessor::new(Activity::new(&facts, &topology, end), &scenario, stopped_at.is_some());
        let (verdict, assessment) = (assessor.verdict, assessor.assessment());
        let events = events::events(&facts, &topology, &scenario, end);
        let logs = LazyLogs::default();
        let Explanation { headline, focus, basis } = match stopped_at {
            Some(at) => {
                let Headline { data, availability, .. } =
                    headline(&assessor, assessment, &assessor.findings(assessment), None);
                let headline =
                    Headline { data, availability, ..events::stopped_headline(&trace, &topology, at) };
                let focus = Focus::without_steps(&headline, &topology, SimTime::ZERO + scenario.duration.0);
                Explanation { headline, focus, basis: Basis::default() }
            }
            None => Explanation::estimated(&assessor, &trace, &logs),
        };
        Self {
            focus,
            basis,
            terms: Terms::of(&scenario, &topology, &facts).with_unfinished_jobs(&assessor),
            ends_during_work: assessor.ends_during_work(),
            scenario,
            topology,
            trace,
            facts,
            verdict,
            assessment,
            headline,
            events,
            stopped_at,
            inputs_taken: 0,
            programs: Vec::new(),
            assumptions: Vec::new(),
            snapshots: None,
            logs,
        }
    }

    fn with_marks(mut self) -> Self {
        crate::present::focus::add_marks(&mut self);
        self
    }
}

/// Snapshots of the world in order, at regular numbers of inputs. When the snapshots become too
/// many, or contain too many pending messages, every second one is dropped and the interval
/// doubles.
#[derive(Clone, Debug)]
struct Snapshots {
    worlds: Vec<World<Actor>>,
    snapshot_interval: u64,
    /// Pending messages, effects and inputs in all snapshots together.
    waiting: usize,
}

impl Snapshots {
    const FIRST_INTERVAL: u64 = 640;
    const WORLDS_MAX: usize = 64;
    const WAITING_MAX: usize = 200_000;

    fn new(world: &World<Actor>) -> Self {
        Self {
            worlds: vec![world.clone()],
            snapshot_interval: Self::FIRST_INTERVAL,
            waiting: world.pending_count(),
        }
    }

    fn last(&self) -> &World<Actor> {
        self.worlds.last().expect("the first snapshot is always kept")
    }

    /// Takes a snapshot if the interval has passed.
    fn take(&mut self, world: &World<Actor>) {
        if world.inputs_taken() < self.last().inputs_taken() + self.snapshot_interval {
            return;
        }
        self.worlds.push(world.clone());
        self.waiting += world.pending_count();
        while self.worlds.len() > Self::WORLDS_MAX
            || (self.waiting > Self::WAITING_MAX && self.worlds.len() > 1)
        {
            let mut keep = false;
            self.worlds.retain(|_| {
                keep = !keep;
                keep
            });
            self.waiting = self.worlds.iter().map(World::pending_count).sum();
            self.snapshot_interval *= 2;
        }
    }

    /// Returns the last snapshot at or before an instant.
    fn before(&self, at: SimTime) -> &World<Actor> {
        let index = self.worlds.partition_point(|world| world.now() <= at);
        &self.worlds[index.saturating_sub(1)]
    }
}

impl Run {
    /// Returns the end of the scenario's simulated time.
    pub fn horizon(&self) -> SimTime {
        SimTime::ZERO + self.scenario.duration.0
    }

    /// Returns the time at which the simulation ended: the horizon, or earlier if its budget was
    /// spent.
    pub fn end(&self) -> SimTime {
        self.stopped_at.unwrap_or_else(|| self.horizon())
    }

    /// Returns the number of claims that are left on a store with no worker to finish them. Release
    /// b2d82aa had this number in place of [`Verdict::unfinished`](crate::Verdict::unfinished), which
    /// counts items.
    pub fn orphans(&self) -> u64 {
        orphans(&self.facts, &self.topology)
    }

    /// Returns the number of writes that [replaced a newer value of their own worker](Facts::overwrites_own_value).
    /// Neither the verdict nor the assessment counts them.
    pub fn own_overwrites(&self) -> u64 {
        self.facts.own_overwrites(&self.topology).count() as u64
    }

    pub fn name(&self, process: ProcessId) -> &str {
        self.topology.name(process)
    }

    /// Returns the history of the servers' logs. The first call reads it from the trace.
    pub fn logs(&self) -> &ServerLogs {
        self.logs.get(&self.trace, &self.facts, &self.topology, &self.scenario.lock)
    }

    /// Returns the mean time that a message between two processes on different hosts takes, without faults.
    pub fn usual_delay(&self, from: ProcessId, to: ProcessId) -> Span {
        let topology = &self.topology;
        usual_delay(&self.scenario.network, topology, topology.host_of(from), topology.host_of(to))
    }

    /// Returns the world at an instant, after all inputs of that instant. Returns `None` for a
    /// recording, which has events but no states.
    pub fn world_at(&self, at: SimTime) -> Option<World<Actor>> {
        let at = at.min(self.end());
        let mut world = self.snapshots.as_ref()?.before(at).clone();
        // If the budget was spent, the last instant may have endlessly many inputs.
        let inputs = self.stopped_at.map_or(u64::MAX, |_| self.inputs_taken);
        actors::run_until(&mut world, at, inputs);
        Some(world)
    }

    /// Returns the state of every process at an instant.
    pub fn view(&self, at: SimTime) -> View {
        let world = self.world_at(at);
        let view = |world| {
            self.topology.members.iter().map(|member| process_view(world, member, &self.topology)).collect()
        };
        View { at, processes: world.as_ref().map_or_else(Vec::new, view) }
    }

    /// Returns the readings of a host's clocks at an instant.
    pub fn clocks_at(&self, host: kernel::HostId, at: SimTime) -> (Mono, Wall) {
        self.trace
            .clock(host, at)
            .map_or((Mono::default(), Wall::default()), |line| (line.mono_at(at), line.wall_at(at)))
    }

    /// Returns the trace as text, one line per record. The text is the same on every platform.
    pub fn trace_lines(&self) -> impl Iterator<Item = String> {
        self.trace.records().iter().enumerate().map(|(index, record)| {
            let mut line = format!("{index} ");
            record.write_line(self.name(record.process), &mut line);
            line
        })
    }

    /// Returns the SHA-256 digest of the trace's text, in hexadecimal.
    pub fn digest(&self) -> String {
        let mut hash = Sha256::new();
        for line in self.trace_lines() {
            hash.update(line.as_bytes());
            hash.update(b"\n");
        }
        hash.finalize().iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// Returns the approximate memory of the run, in bytes: records and snapshots.
    pub fn bytes(&self) -> usize {
        let world = size_of::<World<Actor>>() + self.topology.members.len() * (size_of::<Actor>() + 512);
        self.trace.record_bytes()
            + self.snapshots.as_ref().map_or(0, |snapshots| snapshots.worlds.len()) * world
    }
}
