//! Parts of a round. No part depends on another one of its round.

use std::sync::Arc;

use document::{Document, Problems};
use kernel::Span;
use scenario::{Assessment, Simulation, Trial, Verdict};

use super::probing::Probing;
use super::shrink::Shrinking;
use crate::kit::catalogue::{Entry, after_events};
use crate::kit::outcome::{Outcome, gets_work_done};
use crate::kit::runner::{self, Work};
use crate::kit::search::Search;
use crate::kit::snapshots;
use crate::kit::strip::{Interval, StripSearch};
use crate::kit::survey::Survey;
use crate::kit::violation::{Sought, Violation};

/// Index of a choice, and its start.
pub(super) type Placed = (usize, Span);

/// A document with its own faults disabled, and the faults that can be added.
#[derive(Debug)]
pub(super) struct Space {
    pub(super) document: Document,
    pub(super) survey: Survey,
    pub(super) choices: Vec<Entry>,
    pub(super) sought: Sought,
}

impl Space {
    /// Returns the document with these faults, and their ids.
    pub(super) fn with_faults(&self, faults: &[Placed]) -> Result<(Document, Vec<String>), Problems> {
        let mut document = self.document.clone();
        let add = |(choice, start): &Placed| self.choices[*choice].fault.add_to(&mut document, *start);
        let ids = faults.iter().map(add).collect::<Result<_, _>>()?;
        Ok((document, ids))
    }
}

/// A fault with an open start.
#[derive(Clone, Debug)]
pub(super) struct Single {
    pub(super) choice: usize,
    pub(super) search: StripSearch,
}

#[derive(Clone, Debug)]
pub(super) enum Task {
    /// Judges the run with these faults.
    Judge(Vec<Placed>),
    /// Finds the events of each choice's target in the run with these faults.
    Events(Vec<Placed>, Vec<Vec<Span>>),
    Single(Single),
    Probe(Box<runner::Task<Probing>>),
    Shrink(Box<Shrinking>),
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

/// A task with its share of the budget.
#[derive(Clone, Debug)]
pub(super) struct Part {
    space: Arc<Space>,
    pub(super) task: Task,
    budget: Work,
    pub(super) spent: Work,
    pub(super) tried: Vec<Tried>,
    /// True if the part has made the run without faults, and that run gets no work done.
    pub(super) does_no_work: bool,
    pub(super) is_over: bool,
}

impl Part {
    /// Steps of a run with events, which is several times slower than one without.
    const EVENT_STEPS: u64 = Simulation::STEPS_MAX / 8;

    pub(super) fn new(space: Arc<Space>, task: Task, budget: Work) -> Self {
        Self {
            space,
            task,
            budget,
            spent: Work::default(),
            tried: Vec::new(),
            does_no_work: false,
            is_over: false,
        }
    }

    /// Runs one simulation and returns its steps, or `None` if the task is complete.
    fn examine(&mut self) -> Option<u64> {
        // A fault can be impossible together with others.
        let scenario = |faults: &[Placed]| self.space.with_faults(faults).ok()?.0.scenario().ok();
        match &mut self.task {
            Task::Judge(faults) => {
                let Some(scenario) = scenario(faults) else { return Some(0) };
                let (judged, facts) = Trial::new(&scenario).settle_with_facts();
                self.does_no_work = faults.is_empty() && !gets_work_done(&scenario, &judged, &facts);
                let violation = self.space.sought.violation(&judged, &facts);
                let (outcome, verdict, assessment) =
                    (Outcome::of_settled(&judged), judged.verdict, judged.assessment);
                self.tried.push(Tried { faults: faults.clone(), outcome, verdict, assessment, violation });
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
            Task::Single(Single { choice, search }) => {
                let before = search.cost();
                let interval = search.examine_next()?;
                // The first start is next to one with other decisions, unless the simulation begins with it.
                let start = if interval.steps.0 == 0 { interval.middle() } else { interval.from() };
                let mut steps = search.cost() - before;
                if let Some(assessment) = interval.assessment {
                    let faults = vec![(*choice, start)];
                    let mut violation = violation_in(&interval, self.space.sought);
                    if violation == Some(Violation::RepeatedWrite) {
                        let (run, found) = self.space.sought.settle(&scenario(&faults)?);
                        steps += run.steps;
                        violation = found;
                    }
                    self.tried.push(Tried {
                        faults,
                        outcome: interval.outcome,
                        verdict: interval.most,
                        assessment,
                        violation,
                    });
                }
                Some(steps)
            }
            Task::Probe(probing) => advance(probing),
            Task::Shrink(shrinking) => advance(&mut shrinking.task),
        }
    }
}

/// Runs one simulation of a task and returns its steps, or `None` if the task is complete.
fn advance<S: Clone + Send>(task: &mut runner::Task<S>) -> Option<u64> {
    if task.is_over {
        return None;
    }
    let before = task.runner.spent.steps;
    task.advance(1);
    Some(task.runner.spent.steps.saturating_sub(before))
}

/// Returns the least violation that the numbers of some runs allow. Only the facts of a run tell who caused its duplicates.
fn violation_in(runs: &Interval, sought: Sought) -> Option<Violation> {
    let Verdict { duplicates, corrupting, unlocked_accepted, .. } = runs.most;
    if sought == Sought::Duplicates {
        (duplicates > 0).then_some(Violation::RepeatedWrite)
    } else if runs.outcome != Outcome::Harm {
        None
    } else if !runs.is_unsafe() {
        (sought == Sought::AnyViolation).then_some(Violation::LostGrant)
    } else if duplicates > 0 && corrupting == 0 && unlocked_accepted == 0 {
        Some(Violation::RepeatedWrite)
    } else {
        Some(Violation::Unsafe)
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
        if self.is_over {
            // The next part must not depend on the thread that runs it.
            snapshots::forget();
        }
        self.is_over
    }
}
