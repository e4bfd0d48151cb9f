//! The rounds of a search. No part depends on another one of its round.

use std::sync::Arc;

use kernel::Span;
use scenario::{Run, Simulation};

use super::SearchEnd;
use super::plan::Plan;
use super::space::{Placed, Space};
use super::tally::{Tally, Tried};
use crate::kit::catalogue::after_events;
use crate::kit::lab::{Lab, Part, Shared};
use crate::kit::search::Work;
use crate::kit::sweep::{Record, Sweep};
use crate::kit::violation::Violation;

/// Steps of a run with events, which is several times slower than one without.
const EVENT_STEPS: u64 = Simulation::STEPS_MAX / 8;

/// The state of a search as its caller sees it.
#[derive(Clone, Debug)]
pub(super) struct Findings {
    pub(super) tally: Tally,
    /// The runs that the tally does not have yet, each with the place of its part in the round.
    round: Vec<(usize, Tried)>,
    /// The record of each sweep, and its [proven starts](Sweep::proven_starts).
    pub(super) swept: Vec<(Record, f64)>,
    pub(super) end: SearchEnd,
}

impl Findings {
    pub(super) fn new(sweeps: &[Sweep]) -> Self {
        let swept = sweeps.iter().map(state_of).collect();
        Self { tally: Tally::default(), round: Vec::new(), swept, end: SearchEnd::Interrupted }
    }

    /// Adds the runs of the round to the tally in the order of its parts, and returns them.
    pub(super) fn collect(&mut self, space: &Space) -> Vec<Tried> {
        kernel::order::by_key(&mut self.round, |(place, _)| *place);
        let runs: Vec<Tried> = self.round.drain(..).map(|(_, run)| run).collect();
        runs.iter().for_each(|run| self.tally.add(run, space));
        runs
    }
}

fn state_of(sweep: &Sweep) -> (Record, f64) {
    (sweep.record.clone(), sweep.proven_starts())
}

pub(super) struct Rounds {
    pub(super) lab: Lab,
    pub(super) space: Arc<Space>,
    pub(super) plan: Plan,
    pub(super) found: Shared<Findings>,
}

impl Rounds {
    pub(super) async fn run(mut self) {
        self.judge(vec![Vec::new()]).await;
        let end = loop {
            let left = self.lab.budget().minus(self.lab.spent());
            if left.runs == 0 {
                break SearchEnd::Runs;
            } else if left.steps == 0 {
                break SearchEnd::Steps;
            }
            let news = self.found.lock().tally.take_news();
            if let Some(news) = news {
                let part = self.lab.part(0, left, |lab| async move { news.shrink(&lab).await });
                self.lab.all(vec![part]).await;
            } else if self.has_greatest_violation() || !self.try_faults(left).await {
                break SearchEnd::Complete;
            }
        };
        self.found.lock().end = end;
    }

    /// After a lost grant, the sweeps complete round 0, in which a fault can also do damage.
    fn has_greatest_violation(&self) -> bool {
        match self.found.lock().tally.found.as_ref().map(|found| found.goal) {
            Some(Violation::Unsafe) => true,
            Some(Violation::LostGrant) => !self.plan.awaits_first_round(),
            Some(Violation::RepeatedWrite) | None => false,
        }
    }

    /// Runs one round. Returns false if nothing is left to try.
    async fn try_faults(&mut self, left: Work) -> bool {
        let spent = self.lab.spent();
        let affordable = left.steps.div_ceil((spent.steps / spent.runs.max(1)).max(1));
        // Rounds leave runs with which to reduce what they find, and combinations get half of the budget.
        let runs = left.runs.min(affordable).div_ceil(4);
        if spent.share_of(self.lab.budget()) >= 0.5 || self.plan.sweeps.iter().all(Sweep::is_over) {
            let combinations = self.plan.next_combinations(runs);
            if !combinations.is_empty() {
                self.judge(combinations).await;
                return true;
            }
            if let Some(faults) = self.plan.next_candidate() {
                self.plan_combinations(faults).await;
                return true;
            }
        }
        let turns = self.plan.next_turns(runs);
        let all: u64 = turns.iter().map(|(_, runs)| runs).sum();
        let part = |&(index, runs): &(usize, u64)| {
            let steps = if runs == all { left.steps } else { (left.steps / all * runs).max(1) };
            self.turn(index, Work { runs, steps })
        };
        let sweeps = self.lab.all(turns.iter().map(part).collect()).await;
        for ((index, _), sweep) in turns.iter().zip(sweeps) {
            self.plan.sweeps[*index] = sweep;
        }
        self.collect();
        !turns.is_empty()
    }

    /// Returns the part that continues a sweep until it finds a flaw.
    fn turn(&self, index: usize, budget: Work) -> Part<Sweep> {
        let (mut sweep, found) = (self.plan.sweeps[index].clone(), self.found.clone());
        self.lab.part(index, budget, move |lab| async move {
            while !sweep.is_over()
                && let Some(hit) = lab.next_of(&mut sweep).await
            {
                let run =
                    Tried { faults: vec![(hit.fault, hit.at)], judged: hit.judged, violation: hit.violation };
                let mut found = found.lock();
                found.round.push((index, run));
                found.swept[index] = state_of(&sweep);
                if hit.violation.is_some_and(Violation::is_flaw) {
                    break;
                }
            }
            sweep
        })
    }

    /// Makes one run for each set of faults. An impossible set counts as a run too.
    async fn judge(&mut self, combinations: Vec<Vec<Placed>>) {
        let mut parts = Vec::new();
        for (place, faults) in combinations.into_iter().enumerate() {
            let (space, found) = (Arc::clone(&self.space), self.found.clone());
            parts.push(self.lab.part(place, Work::ANY, move |lab| async move {
                let run = lab.settle_and_read(space.scenario(&faults), |run, facts| {
                    space.sought.violation(run, facts)
                });
                match run.await {
                    Some((judged, violation)) => {
                        found.lock().round.push((place, Tried { faults, judged, violation }))
                    }
                    None => lab.count(Work::of_run(0)),
                }
            }));
        }
        self.lab.all(parts).await;
        self.collect();
    }

    /// Plans to add each choice to these faults.
    async fn plan_combinations(&mut self, faults: Vec<Placed>) {
        let (space, scenario) = (Arc::clone(&self.space), self.space.scenario(&faults));
        let part = self.lab.part(0, Work::ANY, |lab| async move {
            lab.record(scenario, EVENT_STEPS, |run| events(&space, run)).await.unwrap_or_default()
        });
        for events in self.lab.all(vec![part]).await {
            self.plan.add_faults(&faults, events);
        }
    }

    fn collect(&mut self) {
        for run in self.found.lock().collect(&self.space).into_iter().filter(|run| run.violation.is_none()) {
            self.plan.consider(run.faults, &run.judged.verdict);
        }
    }
}

/// Returns the events of each choice's target in a run.
fn events(space: &Space, run: &Run) -> Vec<Vec<Span>> {
    let mut events = Vec::new();
    for same in space.choices.chunk_by(|one, next| one.fault.on == next.fault.on) {
        let Some(target) = run.topology.process(&same[0].fault.on[0]) else { break };
        events.extend(std::iter::repeat_n(after_events(run, target), same.len()));
    }
    events
}
