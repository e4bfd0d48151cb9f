//! Runs faults of the catalogue in turn, each at its next start.
//!
//! After its listed starts, a fault begins in the largest gap between the [regions](kernel::observe) of its earlier runs.

use std::sync::Arc;

use document::Document;
use document::model::Scenario;
use kernel::{FaultId, Region, SimTime, observe};
use scenario::{Judged, Trial};

use super::catalogue::Entry;
use super::cover::{Cover, Steps, within};
use super::runner::{Runner, Step, Work};
use super::timed_fault::{span, steps};

/// One run of a tour.
#[derive(Clone, Copy)]
pub(crate) struct Visit {
    /// Index of the entry in its tour.
    index: usize,
    pub(crate) at: u64,
    pub(crate) judged: Judged,
    /// Starts around `at` with the same decisions.
    pub(crate) region: Region,
}

/// Starts of a tour.
#[derive(Clone, Copy)]
pub(crate) enum During {
    /// The [hold](super::catalogue::Starts::hold) of each target.
    Hold,
    Scenario,
}

pub(crate) struct Tour {
    /// The entries that the document allows, each with a scenario in which its start can be moved.
    entries: Arc<Vec<(Entry, Scenario)>>,
    /// For each of them, the number of listed starts that are used, and the starts that no run has covered.
    left: Vec<(usize, Cover)>,
    turn: usize,
}

impl Tour {
    /// Prepares the chosen entries for a document without faults. The tour is empty without budget.
    pub(crate) fn new(
        runner: &mut Runner,
        calm: &Document,
        chosen: &dyn Fn() -> Vec<Entry>,
        during: During,
    ) -> Step<Self> {
        let prepared = |entry: Entry| {
            let scenario = entry.fault.alone_in(calm, span(1))?.0.scenario().ok()?;
            Some((entry, scenario))
        };
        let entries: Option<Arc<Vec<_>>> = runner.ask(&|| {
            Some((Arc::new(chosen().into_iter().filter_map(prepared).collect()), Work::default()))
        })?;
        let entries = entries.unwrap_or_default();
        let range = |(entry, scenario): &(Entry, Scenario)| match during {
            During::Hold => entry.starts.hold,
            During::Scenario => (1, steps(scenario.duration.0).max(1)),
        };
        let left = entries.iter().map(|entry| (0, Cover::new(range(entry)))).collect();
        Ok(Self { entries, left, turn: 0 })
    }

    pub(crate) fn count(&self) -> u64 {
        self.entries.len() as u64
    }

    pub(crate) fn entry(&self, visit: &Visit) -> &Entry {
        &self.entries[visit.index].0
    }

    /// Runs the next fault. Returns `None` if all starts are covered, or without budget.
    pub(crate) fn next(&mut self, runner: &mut Runner) -> Step<Option<Visit>> {
        for _ in 0..self.entries.len() {
            let index = self.turn;
            self.turn = (index + 1) % self.entries.len();
            let Some((at, gap)) = self.next_start(index) else { continue };
            let Some(visit) = self.run(runner, index, at)? else { break };
            let region = within(visit.region, at, gap);
            self.left[index].1.remove((at - region.before, at + region.after));
            return Ok(Some(Visit { region, ..visit }));
        }
        Ok(None)
    }

    /// Runs the fault of a visit at another start.
    pub(crate) fn again(&self, runner: &mut Runner, visit: &Visit, at: u64) -> Step<Option<Visit>> {
        self.run(runner, visit.index, at)
    }

    fn next_start(&mut self, index: usize) -> Option<(u64, Steps)> {
        let (used, cover) = &mut self.left[index];
        for at in self.entries[index].0.starts.all().skip(*used) {
            *used += 1;
            if let Some(gap) = cover.gap_at(at) {
                return Some((at, gap));
            }
        }
        cover.next(&|_| true).map(|gap| (gap.0.midpoint(gap.1), gap))
    }

    fn run(&self, runner: &mut Runner, index: usize, at: u64) -> Step<Option<Visit>> {
        let (scenario, run_max) = (&self.entries[index].1, runner.run_max);
        runner.ask(&|| {
            let mut trial = Trial::with_budget(scenario, run_max);
            let (judged, region) = observe(|| {
                for id in 0..scenario.fault.len() {
                    trial.move_fault(FaultId(id as u16), SimTime::ZERO + span(at).varied());
                }
                trial.settle()
            });
            Some((Visit { index, at, judged, region }, Work::of_run(judged.steps)))
        })
    }
}
