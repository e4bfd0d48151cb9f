//! Runs faults of the catalogue in turn, each at its next start.
//!
//! After its listed starts, a fault begins in the largest gap between the [regions](kernel::observe) of its earlier runs.

use std::sync::Arc;

use document::Document;
use document::model::Scenario;
use kernel::{FaultId, Region, SimTime, Span, observe};
use scenario::{Judged, Trial};

use super::catalogue::Entry;
use super::cover::{Cover, Steps, within};
use super::runner::{Runner, Step, Work};
use super::timed_fault::{is_whole, span, steps};

/// One run of a tour.
#[derive(Clone, Copy)]
pub(crate) struct Visit {
    /// Index of the entry in its tour.
    index: usize,
    pub(crate) at: Span,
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
    left: Vec<Left>,
    turn: usize,
}

/// The starts that remain for one entry.
struct Left {
    range: Steps,
    /// Number of listed starts that are used.
    used: usize,
    /// Steps of the range that no run has covered.
    cover: Cover,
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
            During::Scenario => (0, steps(scenario.duration.0).max(1)),
        };
        let left = entries
            .iter()
            .map(range)
            .map(|range| Left { range, used: 0, cover: Cover::new(range) })
            .collect();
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
            let step = steps(at);
            let region = within(visit.region, step, gap.unwrap_or((step, step)));
            if gap.is_some() {
                self.left[index].cover.remove((step - region.before, step + region.after));
            }
            return Ok(Some(Visit { region, ..visit }));
        }
        Ok(None)
    }

    /// Runs the fault of a visit at another start.
    pub(crate) fn again(&self, runner: &mut Runner, visit: &Visit, at: Span) -> Step<Option<Visit>> {
        self.run(runner, visit.index, at)
    }

    /// Returns a start with the gap that it is in. One between two steps has none, because no other run can cover it.
    fn next_start(&mut self, index: usize) -> Option<(Span, Option<Steps>)> {
        let (Left { used, cover, range: (first, last) }, starts) =
            (&mut self.left[index], &self.entries[index].0.starts);
        for at in starts.all().skip(*used) {
            *used += 1;
            if is_whole(at) {
                if let Some(gap) = cover.gap_at(steps(at)) {
                    return Some((at, Some(gap)));
                }
            } else if (*first..=*last).contains(&steps(at))
                && starts.all().take(*used - 1).all(|tried| tried != at)
            {
                return Some((at, None));
            }
        }
        cover.next(&|_| true).map(|gap| (span(gap.0.midpoint(gap.1)), Some(gap)))
    }

    fn run(&self, runner: &mut Runner, index: usize, at: Span) -> Step<Option<Visit>> {
        let (scenario, run_max) = (&self.entries[index].1, runner.run_max);
        runner.ask(&|| {
            let mut trial = Trial::with_budget(scenario, run_max);
            let (judged, region) = observe(|| {
                for id in 0..scenario.fault.len() {
                    trial.move_fault(FaultId(id as u16), SimTime::ZERO + at.varied());
                }
                trial.settle()
            });
            Some((Visit { index, at, judged, region }, Work::of_run(judged.steps)))
        })
    }
}
