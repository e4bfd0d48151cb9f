//! The rounds of a search for fixes, and their budgets.

use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use document::model::Store;
use document::product::Evidence;
use document::{Document, Problems};
use scenario::Judged;

use super::assumed;
use super::breaks::Fixed;
use super::candidate::{Candidate, Tried, try_out};
use super::cost::{cost, without_faults};
use super::goal::{Goal, Subject, failures, goal};
use super::runner::{OVERHEAD, Runner, Step};
use super::variations::{Range, described, harm, shares};
use super::{Cost, Failure, Fix, Fixes, choice, order};
use crate::{Search, Strip, Vary};

/// Search for [`Fixes`], which can be interrupted at any time.
///
/// It proceeds in rounds of independent parts. Each part gets its budget before the round begins, so
/// the result does not depend on the order in which the parts run.
#[derive(Clone, Debug)]
pub struct FixSearch {
    subject: Arc<Subject>,
    round: Round,
    parts: Vec<Part>,
    goals: Vec<Arc<Goal>>,
    untried: Vec<Candidate>,
    tried: Vec<Tried>,
    /// Results of the finished rounds.
    found: Fixes,
    budget: u64,
}

#[derive(Clone, Copy, PartialEq, PartialOrd, Debug)]
enum Round {
    New,
    /// Runs the scenario as written.
    Written,
    /// Varies its faults.
    Varied,
    /// Chooses the runs to repair.
    Goals,
    /// Tries sets of this number of remedies.
    Remedies(usize),
    /// Looks for the limits of the fixes.
    Limits,
    Over,
}

type Task = dyn Fn(&mut Runner) -> Step<Output> + Send + Sync + RefUnwindSafe;

#[derive(Clone)]
struct Part {
    task: Arc<Task>,
    runner: Runner,
    output: Option<Output>,
}

#[derive(Clone)]
enum Output {
    AtDuration(Option<Failure>),
    Written(Option<Box<Judged>>),
    WithoutFaults(Option<Box<Judged>>),
    Cost(Option<Cost>),
    Strip(usize, Option<Arc<Strip>>),
    Goal(Option<Arc<Goal>>),
    Tried(Box<Tried>),
    Fix(usize, Box<Fix>),
}

impl fmt::Debug for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.runner.fmt(f)
    }
}

impl Search for Part {
    fn advance(&mut self, runs: u64) -> bool {
        let end = self.runner.runs.saturating_add(runs);
        while self.output.is_none() && self.runner.runs < end {
            self.output = self.runner.resume().and_then(|()| (self.task)(&mut self.runner)).ok();
        }
        self.output.is_some()
    }
}

impl FixSearch {
    /// Default budget in simulation steps. A search with chosen values has five times as much.
    pub const STEPS_MAX: u64 = 16_000_000;
    /// Maximum number of candidates in one round.
    const PARTS_MAX: u64 = 32;

    /// Starts a search with the scenario as written, and with samples of other starts of its faults.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn of(document: &Document) -> Result<Self, Problems> {
        Self::start(document, None)
    }

    /// Starts a search with chosen values. If the start of a fault varies, several lengths of the fault
    /// are examined; if the length varies, all starts.
    ///
    /// # Errors
    /// If the document is invalid, or has no duration with an effect at the path.
    pub fn new(document: &Document, vary: &Vary) -> Result<Self, Problems> {
        document.check_varied(&vary.path)?;
        Ok(Self::start(document, Some(vary))?.with_budget(5 * Self::STEPS_MAX))
    }

    fn start(document: &Document, vary: Option<&Vary>) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let ranges = vary
            .map_or_else(|| Range::of_faults(&scenario), |vary| Range::of_choice(document, &scenario, vary));
        let (document, is_chosen) = (document.clone(), vary.is_some());
        let subject =
            Arc::new(Subject { document, scenario, ranges, is_chosen, written: None, without_faults: None });
        let (parts, goals, untried, tried, found) = Default::default();
        Ok(Self { subject, round: Round::New, parts, goals, untried, tried, found, budget: Self::STEPS_MAX })
    }

    /// Limits the simulation steps of all runs together. Runs that have begun, and those for the cost of a
    /// fix that was found, still finish.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        Self { budget, ..self }
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            let Some(part) = self.parts().into_iter().next() else { break };
            part.advance(1);
        }
        self.parts().is_empty()
    }

    /// Returns the unfinished parts of the current round, which can run in any order and on any thread.
    /// Returns none if the search is over.
    pub fn parts(&mut self) -> Vec<&mut dyn Search> {
        while self.round != Round::Over && self.parts.iter().all(|part| part.output.is_some()) {
            self.collect();
            self.start_round();
        }
        self.parts
            .iter_mut()
            .filter(|part| part.output.is_none())
            .map(|part| part as &mut dyn Search)
            .collect()
    }

    /// Returns the finished part of the search, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let done = self.parts.iter().filter(|part| part.output.is_some()).count() as f64
            / self.parts.len().max(1) as f64;
        match self.round {
            Round::New | Round::Written => 0.0,
            Round::Varied => 0.05 + done / 10.0,
            Round::Goals => 0.2,
            Round::Remedies(size) => 0.15 + size as f64 / 10.0,
            Round::Limits => 0.5 + done / 2.0,
            Round::Over => 1.0,
        }
    }

    /// Returns true if the fixes and their order are final, although their limits can be unknown.
    pub fn has_all_fixes(&self) -> bool {
        self.round >= Round::Limits
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> Fixes {
        let mut search = self.clone();
        search.collect();
        if !search.has_all_fixes() {
            search.rank();
        }
        let Self { subject, goals, tried, found, .. } = search;
        let shares = shares(&subject.ranges.iter().map(|range| range.before.clone()).collect::<Vec<_>>());
        // A fix for one failure of a run can remove its other ones, too.
        let is_repaired = |goal: &usize| {
            let run = &goals[*goal].run;
            tried.iter().filter_map(|one| one.fix.as_ref().filter(|fix| fix.removes)).any(|fix| {
                fix.repairs == *goal
                    || (goals[fix.repairs].run.changes == run.changes && !run.failure.occurs_in(&fix.after))
            })
        };
        let unrepaired: Vec<usize> = (0..goals.len()).filter(|goal| !is_repaired(goal)).collect();
        let first = unrepaired.first().copied().unwrap_or(0);
        let is_single = |Tried { candidate, .. }: &Tried| {
            candidate.goal == first && candidate.kinds.len() == 1 && candidate.of_lint.is_none()
        };
        Fixes {
            before: subject.written.map_or(0.0, |written| harm(shares, &written)),
            written: subject.written,
            failures: goals.iter().map(|goal| goal.run.clone()).collect(),
            varied: described(&subject.ranges),
            shares,
            tried: tried.into_iter().filter(is_single).filter_map(|one| one.phrase).collect(),
            unrepaired,
            unchecked: subject
                .scenario
                .store
                .iter()
                .find(|store| store.checks_nothing())
                .map(|store| store.name.clone()),
            is_over: self.round == Round::Over,
            evidence: Evidence::of(&subject.scenario),
            assumed: assumed::sentences(&subject.scenario),
            is_open_ended: assumed::is_open_ended(&subject.scenario),
            ..found
        }
    }

    /// Takes over the results of the parts.
    fn collect(&mut self) {
        let parts = std::mem::take(&mut self.parts).into_iter();
        let results: Vec<_> = parts.map(|part| (part.runner, part.output)).collect();
        let subject = Arc::make_mut(&mut self.subject);
        for (runner, output) in results {
            self.found.runs += runner.runs;
            self.found.steps += runner.steps;
            self.found.is_cut_short |= runner.is_cut_short && matches!(self.round, Round::Remedies(_));
            match output {
                Some(Output::AtDuration(failure)) => self.found.at_duration = failure,
                Some(Output::Written(run)) => subject.written = run.map(|run| *run),
                Some(Output::WithoutFaults(run)) => subject.without_faults = run.map(|run| *run),
                Some(Output::Cost(cost)) => self.found.cost = cost.unwrap_or_default(),
                Some(Output::Strip(index, strip)) => subject.ranges[index].before = strip,
                Some(Output::Goal(goal)) => self.goals.extend(goal),
                Some(Output::Tried(tried)) => self.tried.push(*tried),
                Some(Output::Fix(index, fix)) => self.found.fixes[index] = *fix,
                None => {}
            }
        }
    }

    fn rank(&mut self) {
        self.found.fixes = order::ranked(&self.subject, &self.goals, &self.tried);
    }

    /// Returns the steps of a typical run.
    fn run_steps(&self) -> u64 {
        let runs = self.goals.iter().map(|goal| goal.run.judged).chain(self.subject.written);
        runs.map(|run| run.steps + OVERHEAD).max().unwrap_or(self.budget)
    }

    /// Returns the steps that are left of the first `percent` of the budget.
    fn left(&self, percent: u64) -> u64 {
        (self.budget / 100 * percent).saturating_sub(self.found.steps)
    }

    fn add(&mut self, budget: u64, task: Arc<Task>) {
        let runner = Runner::new(budget, self.run_steps().saturating_mul(20).max(400_000));
        self.parts.push(Part { task, runner, output: None });
    }

    fn start_round(&mut self) {
        self.round = match self.round {
            Round::New => self.run_as_written(),
            Round::Written => self.vary(0),
            Round::Varied => self.choose_goals(),
            Round::Goals => self.plan(1),
            Round::Remedies(size) if !self.untried.is_empty() => self.try_remedies(size),
            Round::Remedies(size @ (1 | 2)) => self.plan(size + 1),
            Round::Remedies(_) => self.examine_fixes(),
            Round::Limits | Round::Over => Round::Over,
        };
    }

    fn run_as_written(&mut self) -> Round {
        let tasks: [fn(&mut Runner, &Subject) -> Step<Output>; 4] = [
            |runner, subject| Ok(Output::AtDuration(runner.judge(&subject.scenario)?.and_then(Failure::of))),
            |runner, subject| {
                Ok(Output::Written(runner.settle(&|| Some(subject.scenario.clone()))?.map(Box::new)))
            },
            |runner, subject| {
                let run = runner.settle(&|| Some(without_faults(subject.scenario.clone())))?;
                Ok(Output::WithoutFaults(run.map(Box::new)))
            },
            |runner, subject| Ok(Output::Cost(cost(runner, &|| Some(subject.scenario.clone()))?)),
        ];
        for task in tasks {
            let subject = self.subject.clone();
            self.add(self.budget / 4, Arc::new(move |runner| task(runner, &subject)));
        }
        Round::Written
    }

    /// Examines the ranges from index `first` on.
    fn vary(&mut self, first: usize) -> Round {
        let count = self.subject.ranges.len();
        // Other runs would stop at the same limit of steps.
        if self.subject.written.is_some_and(|run| run.steps < scenario::Simulation::STEPS_MAX) {
            for index in first..count {
                let subject = self.subject.clone();
                let task = move |runner: &mut Runner| {
                    let search = || Some((subject.ranges[index].search(&subject.document)?, Vec::new()));
                    Ok(Output::Strip(index, runner.strip(&search, subject.runs_per_range(false), 1)?))
                };
                self.add(self.left(if first == 0 { 15 } else { 30 }) / count as u64, Arc::new(task));
            }
        }
        Round::Varied
    }

    fn choose_goals(&mut self) -> Round {
        let Subject { scenario, ranges, written, is_chosen, .. } = &*self.subject;
        let failures = written.map(|run| failures(&self.subject, &run)).unwrap_or_default();
        // On a store that checks nothing, a short fault without damage is luck.
        if failures.is_empty()
            && !is_chosen
            && scenario.store.iter().any(Store::checks_nothing)
            && ranges.iter().all(|range| range.length.is_none())
            && let Some(longer) = ranges.iter().find_map(|range| range.lengthened(scenario))
        {
            Arc::make_mut(&mut self.subject).ranges.push(longer);
            return self.vary(self.subject.ranges.len() - 1);
        }
        for failure in failures {
            let subject = self.subject.clone();
            let task =
                move |runner: &mut Runner| Ok(Output::Goal(goal(runner, &subject, failure)?.map(Arc::new)));
            self.add(self.left(100) / 20, Arc::new(task));
        }
        Round::Goals
    }

    fn plan(&mut self, size: usize) -> Round {
        for (index, goal) in self.goals.iter().enumerate() {
            self.untried.extend(match size {
                1 => choice::singles(index, goal),
                _ => choice::combinations(index, goal, &self.tried, size),
            });
        }
        Round::Remedies(size)
    }

    /// Starts as many candidates as the budget allows. What they leave over goes to the next ones.
    fn try_remedies(&mut self, size: usize) -> Round {
        let left = self.left(if size == 1 { 85 } else { 60 });
        if left == 0 {
            self.untried.clear();
            self.found.is_cut_short = true;
        }
        let count = (left / (60 * self.run_steps())).clamp(1, Self::PARTS_MAX).min(self.untried.len() as u64);
        let rest = self.untried.split_off(count as usize);
        for candidate in std::mem::replace(&mut self.untried, rest) {
            let (subject, goal) = (self.subject.clone(), self.goals[candidate.goal].clone());
            let durations = candidate.durations(&subject, &goal);
            let task = move |runner: &mut Runner| {
                Ok(Output::Tried(Box::new(try_out(runner, &subject, &goal, &candidate, &durations)?)))
            };
            // One candidate must leave something for those that wait.
            self.add(left.div_ceil(count + u64::from(!self.untried.is_empty())), Arc::new(task));
        }
        Round::Remedies(size)
    }

    fn examine_fixes(&mut self) -> Round {
        self.rank();
        let count = self.found.fixes.len();
        for index in 0..count {
            let fix = &self.found.fixes[index];
            let (subject, goal) = (self.subject.clone(), self.goals[fix.repairs].clone());
            let Some(fixed) = Fixed::new(&subject, &goal, fix) else { continue };
            let task = move |runner: &mut Runner| {
                Ok(Output::Fix(index, Box::new(fixed.examine(runner, &subject, &goal)?)))
            };
            self.add((self.left(100) / count as u64).min(self.budget / 8), Arc::new(task));
        }
        Round::Limits
    }
}
