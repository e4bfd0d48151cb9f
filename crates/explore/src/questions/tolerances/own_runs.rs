//! Runs of the user's scenario, with all its programs and processes, and with one fault instead of its own.

use kernel::{RecordKind, Rng, SimTime, Stream};
use scenario::{Judged, Run, Simulation, Trial};

use super::experiment::{Experiment, Probe};
use super::steady::millis;
use super::{Configuration, Figure, FigureGroup};
use crate::kit::runner::OVERHEAD;

/// Steps of the run without a fault, and of its part in which faults begin.
const STEPS_MAX: u64 = 500_000;
const STEPS_OF_STARTS: u64 = 30_000;
/// Steps for the runs of one figure, and for a single one of them.
const COST: u64 = 60_000;
const RUN_COST_MAX: u64 = 150_000;
/// Number of messages at either end of a hold next to which faults begin.
const SENDS: u64 = 5;

/// The run of the scenario without its faults.
#[derive(Debug)]
pub(super) struct OwnRuns {
    pub(super) faultless: Judged,
    /// Each worker that gets the lock, with the microseconds of its messages until it asks again, and of its acquisition.
    holds: Vec<(usize, Vec<u64>, u64)>,
}

impl OwnRuns {
    pub(super) fn of(configuration: &Configuration) -> Option<Self> {
        let scenario = configuration.without_faults.scenario().ok()?;
        let mut simulation = Simulation::with_budget(&scenario, STEPS_OF_STARTS);
        simulation.advance(u64::MAX);
        let run = simulation.finish();
        let hold = |worker| hold(&run, worker, &configuration.lock_name);
        let holds = (0..scenario.worker.len()).filter_map(hold).collect();
        Some(Self { faultless: Trial::with_budget(&scenario, STEPS_MAX).judge(), holds })
    }
}

fn hold(run: &Run, worker: usize, lock: &str) -> Option<(usize, Vec<u64>, u64)> {
    let process = run.topology.process(&run.scenario.worker[worker].name)?;
    let held = run.facts.beliefs.iter().find(|belief| belief.worker == process && *belief.lock == *lock)?;
    let next = run.facts.lock_waits.iter().find(|wait| wait.worker == process && wait.from > held.from);
    let records = run.trace.records().iter().filter(|record| record.process == process);
    let sent =
        records.filter(|record| matches!(record.what, RecordKind::Sent { .. })).map(|record| record.at);
    let sent = sent.take_while(|at| next.is_none_or(|next| *at < next.from));
    let mut sends: Vec<u64> = sent.map(|at| at.since(SimTime::ZERO).as_micros()).collect();
    sends.dedup();
    (!sends.is_empty()).then(|| (worker, sends, held.from.since(SimTime::ZERO).as_micros()))
}

impl Experiment {
    /// Returns the run of a round; `None` after the last one, or if such runs cannot tell or take too long. Faults
    /// begin next to the first messages of a hold, then also next to its last ones, or at any time.
    pub(super) fn own_probe(&self, round: u64, size: u64) -> Option<Probe> {
        let OwnRuns { faultless, holds } = self.own.as_deref()?;
        let longest = Probe { own: Some((0, holds.first()?.1[0])), size: self.size_max(), ..Probe::FIRST };
        let per_mille = self.duration(&longest, false).as_micros() / (faultless.end.as_micros() / 1_000 + 1);
        let cost = OVERHEAD + faultless.steps * per_mille / 1_000;
        let is_lost_anyway = self.figure.group() == FigureGroup::Survival && faultless.losses > 0;
        if is_lost_anyway || cost > RUN_COST_MAX || round >= (COST / cost).max(12) {
            return None;
        }
        let targets = if self.figure == Figure::TakeoverStop { 2 } else { self.targets() };
        let (target, nth) = (round % targets, round / targets);
        let mut rng = Rng::new(Stream::new(round, self.figure as u64, 1));
        let is_first = nth < SENDS || self.starts_at_once(&Probe { target, ..Probe::FIRST });
        let (worker, sends, acquired) = &holds[if is_first { 0 } else { (nth / 2) as usize % holds.len() }];
        let (send, count) = (|place: u64| sends[place as usize % sends.len()], sends.len() as u64);
        let at = match nth {
            0 => send(0).saturating_sub(1),
            1..SENDS => send(nth - 1) + 1,
            _ if nth % 2 == 1 => send(0) + rng.below(send(count - 1) - send(0) + self.steady.period * 1_000),
            _ => (send((count - 1) * SENDS + rng.below(2 * SENDS)) + rng.below(3)).saturating_sub(1),
        };
        // Only a worker that knows of its lock can release it.
        let at = if self.figure == Figure::TakeoverStop { at.max(acquired + 1) } else { at };
        // Damage need not grow with the size of the fault.
        let size = match rng.below(2) {
            _ if nth < 2 => size,
            0 => size.min(1 + rng.below(size.max(1))),
            // Some stores accept a stale write only between the takeover and the next holder's first write.
            _ if self.figure == Figure::RiskPause && size == self.size_max() => {
                let period = self.steady.period;
                size.min(
                    millis(self.configuration.free_after()).saturating_sub(period / 2)
                        + 1
                        + rng.below(period + 1_000),
                )
            }
            _ => size,
        };
        Some(Probe { seed: round + 1, own: Some((*worker, at)), size, target, ..Probe::FIRST })
    }
}
