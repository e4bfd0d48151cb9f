//! Parts of a round. No part depends on another one of its round.

use std::sync::Arc;

use document::{Document, Problems};
use kernel::Span;
use scenario::{Assessment, Judged, Simulation, Trial, Verdict};

use crate::kit::catalogue::{Entry, after_events};
use crate::kit::lab;
use crate::kit::new_fault::NewFault;
use crate::kit::outcome::Outcome;
use crate::kit::search::{Search, Work};
use crate::kit::sweep::{Survey, Sweep};
use crate::kit::violation::{Sought, Violation};

/// A fault, and its start.
pub(super) type Placed = (NewFault, Span);

/// A document with its own faults disabled, and the faults that can be added.
#[derive(Debug)]
pub(super) struct Space {
    pub(super) document: Document,
    pub(super) duration: Span,
    pub(super) survey: Arc<Survey>,
    /// The faults that combinations are made of.
    pub(super) choices: Vec<Entry>,
    pub(super) sought: Sought,
}

impl Space {
    /// Returns the document with these faults, and their ids.
    pub(super) fn with_faults(&self, faults: &[Placed]) -> Result<(Document, Vec<String>), Problems> {
        let mut document = self.document.clone();
        if faults.iter().any(|(_, start)| *start > self.duration) {
            document.set("duration", &self.survey.scenario.duration.to_string())?;
        }
        let mut ids = Vec::new();
        for (fault, start) in faults {
            ids.extend(fault.add_each_to(&mut document, *start)?);
        }
        Ok((document, ids))
    }
}

#[derive(Debug)]
pub(super) enum Task {
    /// Judges the run with these faults.
    Judge(Vec<Placed>),
    /// Finds the events of each choice's target in the run with these faults.
    Events(Vec<Placed>, Vec<Vec<Span>>),
    /// Continues the sweep with this index in the plan.
    Sweep(usize, Box<Sweep>),
    Shrink(lab::Task),
}

/// Result of a run that was continued to let it settle.
#[derive(Clone, Debug)]
pub(super) struct Tried {
    pub(super) faults: Vec<Placed>,
    pub(super) outcome: Outcome,
    pub(super) verdict: Verdict,
    pub(super) assessment: Assessment,
    pub(super) violation: Option<Violation>,
}

impl Tried {
    fn of(faults: Vec<Placed>, run: &Judged, violation: Option<Violation>) -> Self {
        Self {
            faults,
            outcome: Outcome::of_settled(run),
            verdict: run.verdict,
            assessment: run.assessment,
            violation,
        }
    }
}

/// A task with its share of the budget.
#[derive(Debug)]
pub(super) struct Part {
    space: Arc<Space>,
    pub(super) task: Task,
    budget: Work,
    pub(super) spent: Work,
    pub(super) tried: Vec<Tried>,
    pub(super) is_over: bool,
}

impl Part {
    /// Steps of a run with events, which is several times slower than one without.
    const EVENT_STEPS: u64 = Simulation::STEPS_MAX / 8;

    pub(super) fn new(space: Arc<Space>, task: Task, budget: Work) -> Self {
        Self { space, task, budget, spent: Work::default(), tried: Vec::new(), is_over: false }
    }

    /// Runs one simulation and returns its steps, or `None` if the task is complete.
    fn examine(&mut self) -> Option<u64> {
        // A fault can be impossible together with others.
        let scenario = |faults: &[Placed]| self.space.with_faults(faults).ok()?.0.scenario().ok();
        match &mut self.task {
            Task::Judge(faults) => {
                let Some(scenario) = scenario(faults) else { return Some(0) };
                let (judged, facts) = Trial::new(&scenario).settle_with_facts();
                let violation = self.space.sought.violation(&judged, &facts);
                self.tried.push(Tried::of(faults.clone(), &judged, violation));
                Some(judged.steps)
            }
            Task::Events(faults, events) => {
                let mut simulation = Simulation::with_budget(&scenario(faults)?, Self::EVENT_STEPS);
                simulation.advance(u64::MAX);
                let steps = Self::EVENT_STEPS - simulation.budget();
                let run = simulation.finish();
                for same in self.space.choices.chunk_by(|one, next| one.fault.on == next.fault.on) {
                    let starts = after_events(&run, run.topology.process(&same[0].fault.on[0])?);
                    events.extend(same.iter().map(|_| starts.clone()));
                }
                Some(steps)
            }
            Task::Sweep(_, sweep) => {
                let hit = sweep.next()?;
                self.tried.push(Tried::of(vec![(hit.fault, hit.at)], &hit.judged, hit.violation));
                Some(hit.judged.steps)
            }
            Task::Shrink(shrinking) if shrinking.is_over() => None,
            Task::Shrink(shrinking) => {
                let before = shrinking.spent().steps;
                shrinking.advance(1);
                Some(shrinking.spent().steps.saturating_sub(before))
            }
        }
    }
}

impl Search for Part {
    fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if self.is_over {
                break;
            }
            let steps = self.examine();
            self.spent.runs += u64::from(steps.is_some());
            self.spent.steps += steps.unwrap_or(0);
            self.is_over = steps.is_none()
                || self.spent.reaches(self.budget)
                || self.tried.last().is_some_and(|tried| tried.violation.is_some_and(Violation::is_flaw));
        }
        self.is_over
    }
}
