//! The user's scenario without its faults, as it is and with other seeds, other starts of the workers and more items.

use document::model::{Client, Scenario};
use document::{Document, Path, ScenarioKey, Value, WorkerKey, skip_invalid};
use kernel::{RecordKind, Rng, SimTime, Span, Stream};
use scenario::facts::{Belief, Loss};
use scenario::{Group, Judged, Run, Simulation, Trial};

use super::Configuration;
use super::edits::lift_limit;
use crate::kit::search::OVERHEAD;

/// Steps of a run without a fault, and of its part in which faults begin.
const STEPS_MAX: u64 = 500_000;
const STEPS_OF_STARTS: u64 = 30_000;
/// Number of variants. Those after the second one are made only until their runs have taken `COST` steps.
const COUNT: u64 = 16;
const COST: u64 = 100_000;
/// Factor for the rounds of the programs' loops.
const MORE_ITEMS: i64 = 10;

/// The scenario as it is written comes first. In the second variant, all workers start at once.
#[derive(Debug)]
pub(super) struct Variants {
    pub(super) all: Vec<Variant>,
}

/// A document without faults, and its run.
#[derive(Debug)]
pub(super) struct Variant {
    pub(super) document: Document,
    pub(super) faultless: Judged,
    pub(super) last_start: Span,
    /// In the order of their grants.
    pub(super) holds: Vec<Hold>,
}

/// One grant of the lock. Times are microseconds.
#[derive(Debug)]
pub(super) struct Hold {
    pub(super) worker: usize,
    pub(super) acquired: u64,
    pub(super) until: u64,
    /// True if it ends without a release.
    pub(super) is_lost: bool,
    /// Messages of the worker, from the request that gets the lock until the end.
    pub(super) sends: Vec<u64>,
    pub(super) renewals: Vec<u64>,
    /// Messages of the other workers in the same time.
    pub(super) rivals: Vec<u64>,
}

impl Variants {
    pub(super) fn of(configuration: &Configuration) -> Option<Self> {
        let written = configuration.without_faults.scenario().ok()?;
        let (mut all, mut cost) = (Vec::new(), 0);
        for nth in 0..if is_scheduled(&written) { 2 } else { COUNT } {
            let variant =
                varied(configuration, nth).and_then(|document| Variant::of(configuration, document));
            cost += variant.as_ref().map_or(0, |variant| variant.faultless.steps) + OVERHEAD;
            all.extend(variant);
            if nth > 0 && cost > COST {
                break;
            }
        }
        Some(Self { all })
    }

    /// Returns true if some variant does damage without a fault. Near its starts, any small fault can do damage, too.
    pub(super) fn is_any_unsafe(&self) -> bool {
        self.all.iter().any(|variant| variant.faultless.assessment.is_unsafe)
    }
}

/// Returns the time at which the last worker starts.
pub(super) fn last_start(scenario: &Scenario) -> Span {
    scenario.worker.iter().filter_map(|worker| Some(worker.start?.0)).max().unwrap_or_default()
}

/// Returns true if the distance between the workers' starts is a setting.
fn is_scheduled(scenario: &Scenario) -> bool {
    scenario.worker.iter().any(|worker| worker.every.is_some())
}

/// Returns the document of a variant. It has a copy of the holder if no other worker uses the lock.
fn varied(configuration: &Configuration, nth: u64) -> Option<Document> {
    let Configuration { scenario, holder, candidate, .. } = configuration;
    let (mut document, mut rng) = (configuration.without_faults.clone(), Rng::new(Stream::new(nth, 0, 2)));
    let first = holder.start.unwrap_or_default().0;
    let spread = configuration.free_after().min(scenario.duration.0.scaled(1, 2)).as_micros() / 1_000;
    let keeps_starts = nth == 0 || is_scheduled(scenario);
    let copy = Some(candidate).filter(|candidate| configuration.is_copy(candidate));
    for worker in scenario.worker.iter().filter(|_| !keeps_starts).chain(copy) {
        let start = match nth {
            _ if keeps_starts => first + configuration.round_trip().times(10),
            _ if nth % 4 == 1 => Span::ZERO,
            _ if nth % 4 == 2 && worker.name == holder.name => Span::ZERO,
            _ => Span::from_millis(rng.below(spread + 1)),
        };
        configuration.start(&mut document, worker, start).ok()?;
    }
    if nth > 1 {
        skip_invalid(document.edit(&Path::scenario(ScenarioKey::SEED), &nth.to_string()))?;
    }
    // A claim leaves a limit on renewals out. Otherwise the length of the job is a setting, as is a schedule.
    let mut has_any_job = !keeps_starts;
    for worker in &scenario.worker {
        let client = Client::of(scenario, worker);
        if client.renew.max_duration.is_some() && nth % 2 == 1 {
            lift_limit(&mut document, worker).ok()?;
        }
        has_any_job &= client.renews && (client.renew.max_duration.is_none() || nth % 2 == 1);
    }
    if !nth.is_multiple_of(3) && has_any_job {
        let mut longer = document.clone();
        scenario.worker.iter().for_each(|worker| add_items(&mut longer, &worker.name));
        document = if longer.scenario().is_ok() { longer } else { document };
    }
    Some(document)
}

/// Gives the outer loops of a worker's program more rounds.
fn add_items(document: &mut Document, worker: &str) {
    let program = Path::worker(worker, WorkerKey::PROGRAM);
    for step in 0..document.at(&program).and_then(Value::as_array).map_or(0, <[_]>::len) {
        for path in ["items", "repeat"].map(|key| program.join(&step.to_string()).join(key)) {
            if let Some(&Value::Integer(rounds)) = document.at(&path) {
                // The path exists.
                let _ = document.set_value(&path, Value::Integer(rounds.saturating_mul(MORE_ITEMS)));
            }
        }
    }
}

impl Variant {
    fn of(configuration: &Configuration, document: Document) -> Option<Self> {
        let scenario = document.scenario().ok()?;
        let mut simulation = Simulation::with_budget(&scenario, STEPS_OF_STARTS);
        simulation.advance(u64::MAX);
        let run = simulation.finish();
        let beliefs = run.facts.beliefs.iter().filter(|belief| *belief.lock == *configuration.lock_name);
        let holds = beliefs.filter_map(|belief| Hold::of(configuration, &run, belief)).collect();
        let faultless = Trial::with_budget(&scenario, STEPS_MAX).judge();
        Some(Self { document, faultless, last_start: last_start(&scenario), holds })
    }
}

impl Hold {
    /// Returns `None` for a copy of the holder.
    fn of(configuration: &Configuration, run: &Run, belief: &Belief) -> Option<Self> {
        let micros = |at: SimTime| at.since(SimTime::ZERO).as_micros();
        let worker =
            configuration.scenario.worker.iter().position(|one| one.name == run.name(belief.worker))?;
        let (acquired, until) = (micros(belief.from), micros(belief.ended.map_or(run.end(), |(at, _)| at)));
        let asked = acquired.saturating_sub(configuration.round_trip().times(4).as_micros());
        let records = run.trace.records();
        let records = records[records.partition_point(|record| micros(record.at) < asked)..].iter();
        let (mut sends, mut rivals) = (Vec::new(), Vec::new());
        let workers: Vec<_> = run.topology.group(Group::Workers).map(|member| member.process).collect();
        for record in records.take_while(|record| micros(record.at) <= until) {
            if matches!(record.what, RecordKind::Sent { .. }) && workers.contains(&record.process) {
                if record.process == belief.worker { &mut sends } else { &mut rivals }
                    .push(micros(record.at));
            }
        }
        sends.dedup();
        let renewals = belief.stops.iter().skip(1).map(|stop| micros(stop.sent)).collect();
        let is_lost = belief.ended.is_some_and(|(_, why)| why != Loss::Released);
        (!sends.is_empty()).then_some(Self { worker, acquired, until, is_lost, sends, renewals, rivals })
    }
}
