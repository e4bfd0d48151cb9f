//! Runs a task with many simulations in steps, within a budget.
//!
//! A task is a deterministic function that asks a [`Runner`] for simulations. The runner interrupts it when its
//! caller's runs are used up. Called again, the task gets the recorded answers at once, and so reaches its next request.
//! Unlike a thread or a future, such a task can be cloned. To cancel it, the caller stops advancing it.

use std::any::Any;
use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use document::model::Scenario;
use document::{Document, Path};
use scenario::{Judged, Simulation, Trial};

use super::bisect::bisect;
use super::snapshots;
use super::sweep::{Query, Record, Survey, Sweep};
use super::trial::sample;
use crate::kit::search::Search;
use crate::kit::strip::{Interval, Strip, StripSearch};

/// Signal that a task must be called again.
pub(crate) struct Paused;

pub(crate) type Step<T> = Result<T, Paused>;

/// Property of the runs that a search looks for.
pub(crate) type Sought = fn(&Interval) -> bool;

/// Steps that each run counts for reading its document and judging its trace.
pub(crate) const OVERHEAD: u64 = 500;

/// Numbers of simulations and of their steps.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Work {
    pub(crate) runs: u64,
    pub(crate) steps: u64,
}

impl Work {
    pub(crate) const fn runs(runs: u64) -> Self {
        Self { runs, steps: u64::MAX }
    }

    pub(crate) const fn steps(steps: u64) -> Self {
        Self { runs: u64::MAX, steps }
    }

    /// Returns the work of one simulation.
    pub(crate) const fn of_run(steps: u64) -> Self {
        Self { runs: 1, steps: steps + OVERHEAD }
    }

    pub(crate) const fn plus(self, other: Self) -> Self {
        Self { runs: self.runs.saturating_add(other.runs), steps: self.steps.saturating_add(other.steps) }
    }

    pub(crate) const fn reaches(self, limit: Self) -> bool {
        self.runs >= limit.runs || self.steps >= limit.steps
    }
}

type Body<S> = dyn Fn(&mut Runner, &mut S) -> Step<()> + Send + Sync + RefUnwindSafe;

/// A function that writes its findings into an `S` as it goes, with its runner.
#[derive(Clone)]
pub(crate) struct Task<S> {
    body: Arc<Body<S>>,
    first: S,
    pub(crate) found: S,
    pub(crate) runner: Runner,
    pub(crate) budget: Work,
    pub(crate) is_over: bool,
}

impl<S: Clone> Task<S> {
    pub(crate) fn new(budget: Work, first: S, body: Arc<Body<S>>) -> Self {
        let runner = Runner { run_max: Simulation::STEPS_MAX, ..Runner::default() };
        Self { body, found: first.clone(), first, runner, budget, is_over: false }
    }
}

impl<S: Clone + Send> Search for Task<S> {
    fn advance(&mut self, runs: u64) -> bool {
        self.runner.allowed = runs;
        if !self.is_over && self.runner.continue_pending().is_ok() {
            let runner = &mut self.runner;
            (runner.next, runner.spent, runner.limit, runner.is_cut_short) =
                (0, Work::default(), self.budget, false);
            runner.steps_beside_budget = 0;
            self.found = self.first.clone();
            self.is_over = (self.body)(runner, &mut self.found).is_ok();
        }
        self.is_over
    }
}

impl<S: fmt::Debug> fmt::Debug for Task<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.found.fmt(f)
    }
}

#[derive(Clone, Default)]
pub(crate) struct Runner {
    /// Each answer is an `Option`, and has the work up to it.
    answers: Vec<(Arc<dyn Any + Send + Sync + RefUnwindSafe>, Work)>,
    /// Index of the answer to the task's next request.
    next: usize,
    /// A search that the task waits for. Its runs are too many to replay.
    pending: Option<Pending>,
    /// Number of simulations until the next interruption.
    allowed: u64,
    /// Work up to the task's current request, and its limit there.
    pub(crate) spent: Work,
    pub(crate) limit: Work,
    /// The part of `spent` that was [beside the budget](Runner::beside_budget).
    pub(crate) steps_beside_budget: u64,
    pub(crate) is_limit_strict: bool,
    /// Maximum steps of a run that settles.
    pub(crate) run_max: u64,
    /// Number of times that the budget of each sweep is quadrupled.
    pub(crate) extensions: u32,
    /// True if a request was refused for lack of budget.
    pub(crate) is_cut_short: bool,
}

#[derive(Clone)]
enum Pending {
    Strip(Box<StripSearch>, Sought),
    Sweep(Box<Sweep>),
}

impl Runner {
    pub(crate) const fn is_spent(&self) -> bool {
        self.spent.reaches(self.limit)
    }

    /// Returns one of `shares` of the remaining steps.
    pub(crate) const fn share(&self, shares: u64) -> Work {
        Work::steps(self.limit.steps.saturating_sub(self.spent.steps) / shares)
    }

    /// Lets the task go on whatever its budget. Returns the limit that it had.
    pub(crate) const fn lift_limit(&mut self) -> Work {
        std::mem::replace(&mut self.limit, Work::steps(u64::MAX))
    }

    /// Runs a part of a task with at most this much of the budget.
    pub(crate) fn within<T>(&mut self, most: Work, part: impl FnOnce(&mut Self) -> Step<T>) -> Step<T> {
        let (limit, is_cut_short, end) = (self.limit, self.is_cut_short, self.spent.plus(most));
        self.limit = Work { runs: limit.runs.min(end.runs), steps: limit.steps.min(end.steps) };
        let result = part(self)?;
        (self.limit, self.is_cut_short) = (limit, is_cut_short);
        Ok(result)
    }

    /// Runs a part of a task whose sweeps have their own budget. The task's limit grows by its steps, unless it is strict.
    pub(crate) fn beside_budget<T>(&mut self, part: impl FnOnce(&mut Self) -> Step<T>) -> Step<T> {
        if self.is_limit_strict {
            return part(self);
        }
        let (limit, before) = (self.lift_limit(), self.spent.steps);
        let result = part(self)?;
        let steps = self.spent.steps - before;
        self.limit = limit.plus(Work { runs: 0, steps });
        self.steps_beside_budget += steps;
        Ok(result)
    }

    /// Returns the result of `simulate`, which is called only once; `None` without budget.
    pub(crate) fn ask<T>(&mut self, simulate: &dyn Fn() -> Option<(T, Work)>) -> Step<Option<T>>
    where
        T: Any + Clone + Send + Sync + RefUnwindSafe,
    {
        if self.is_spent() {
            self.is_cut_short = true;
            return Ok(None);
        }
        if self.next == self.answers.len() {
            self.allowed = self.allowed.checked_sub(1).ok_or(Paused)?;
            let (answer, work) = simulate().unzip();
            self.answers.push((Arc::new(answer), self.spent.plus(work.unwrap_or_default())));
        }
        let (answer, spent) = &self.answers[self.next];
        (self.next, self.spent) = (self.next + 1, *spent);
        Ok((&**answer as &dyn Any).downcast_ref::<Option<T>>().cloned().flatten())
    }

    /// Runs a scenario to its duration.
    pub(crate) fn judge(&mut self, scenario: &dyn Fn() -> Option<Scenario>) -> Step<Option<Judged>> {
        self.ask(&|| {
            Some(Trial::new(&scenario()?).judge()).map(|judged| (judged, Work::of_run(judged.steps)))
        })
    }

    /// Runs a scenario until it has settled. A run that reaches its own limit of steps is returned as it is.
    pub(crate) fn settle(&mut self, scenario: &dyn Fn() -> Option<Scenario>) -> Step<Option<Judged>> {
        let run_max = self.run_max;
        self.ask(&|| {
            let judged = Trial::with_budget(&scenario()?, run_max).settle();
            Some((judged, Work::of_run(judged.steps)))
        })
    }

    /// Does the same as [`Runner::settle`], but returns `None` for a run that has not settled, or that a
    /// simulation of its own would have continued.
    pub(crate) fn settled(&mut self, scenario: &dyn Fn() -> Option<Scenario>) -> Step<Option<Judged>> {
        let Some(judged) = self.settle(scenario)? else { return Ok(None) };
        let is_cut_short = (self.run_max..Simulation::STEPS_MAX).contains(&judged.steps);
        self.is_cut_short |= is_cut_short && !judged.assessment.is_unsafe && !judged.ends_idle;
        let is_known = judged.assessment.unsettled.is_none() || judged.assessment.is_unsafe;
        Ok((is_known && !is_cut_short).then_some(judged))
    }

    /// Runs a document with the duration at `path` set to `step`, and returns the values within `limits` that have the
    /// same result.
    pub(crate) fn sample(
        &mut self,
        document: &dyn Fn() -> Option<Document>,
        path: &Path,
        step: u64,
        limits: (u64, u64),
    ) -> Step<Option<Interval>> {
        self.ask(&|| {
            let (interval, steps) = sample(&document()?, path, step, limits);
            Some((interval, Work::of_run(steps)))
        })
    }

    /// Returns the value of a duration from which the runs are sought ones, as that with `known` steps is.
    pub(crate) fn shortest(
        &mut self,
        document: &dyn Fn() -> Option<Document>,
        path: &Path,
        known: u64,
        is_sought: Sought,
    ) -> Step<u64> {
        bisect((1, known), None, &mut |step, open| {
            let interval = self.sample(document, path, step, open)?;
            Ok(interval.map_or((false, open), |interval| (is_sought(&interval), interval.steps)))
        })
    }

    /// Examines a strip until it is complete, has a sought run, or has spent the budget.
    pub(crate) fn strip(
        &mut self,
        search: &dyn Fn() -> Option<StripSearch>,
        until: Sought,
    ) -> Step<Option<Arc<Strip>>> {
        self.wait_for(&|| Some(Pending::Strip(Box::new(search()?), until)))
    }

    /// Runs a sweep until it is over or has spent the budget, and returns its record.
    pub(crate) fn sweep(&mut self, survey: &Arc<Survey>, query: &dyn Fn() -> Query) -> Step<Arc<Record>> {
        let factor = 4_u64.saturating_pow(self.extensions);
        let start = || {
            let mut query = query();
            query.budget.most.steps = query.budget.most.steps.saturating_mul(factor);
            Some(Pending::Sweep(Box::new(Sweep::new(survey, query))))
        };
        Ok(self.wait_for(&start)?.unwrap_or_default())
    }

    /// Returns a survey that is made only once; `None` without budget.
    pub(crate) fn survey(
        &mut self,
        survey: &dyn Fn() -> Option<(Survey, Work)>,
    ) -> Step<Option<Arc<Survey>>> {
        self.ask(&|| survey().map(|(survey, work)| (Arc::new(survey), work)))
    }

    fn wait_for<T>(&mut self, search: &dyn Fn() -> Option<Pending>) -> Step<Option<Arc<T>>>
    where
        T: Any + Send + Sync + RefUnwindSafe,
    {
        if self.next == self.answers.len() && !self.is_spent() {
            let before = self.spent;
            self.pending = search();
            self.continue_pending()?;
            self.spent = before;
        }
        self.ask(&|| None)
    }

    fn continue_pending(&mut self) -> Step<()> {
        while let Some(pending) = &mut self.pending {
            self.allowed = self.allowed.checked_sub(1).ok_or(Paused)?;
            let answer: Arc<dyn Any + Send + Sync + RefUnwindSafe> = match pending {
                Pending::Strip(search, until) => {
                    let before = search.cost();
                    let interval = search.examine_next();
                    self.spent = self.spent.plus(Work::of_run(search.cost() - before));
                    if !(interval.as_ref().is_none_or(*until)
                        || search.is_over()
                        || self.spent.reaches(self.limit))
                    {
                        continue;
                    }
                    snapshots::forget();
                    Arc::new(Some(Arc::new(search.strip())))
                }
                Pending::Sweep(sweep) => {
                    if let Some(hit) = sweep.next() {
                        self.spent = self.spent.plus(Work::of_run(hit.judged.steps));
                    }
                    if !(sweep.is_over() || self.spent.reaches(self.limit)) {
                        continue;
                    }
                    Arc::new(Some(Arc::new(sweep.record.clone())))
                }
            };
            self.answers.push((answer, self.spent));
            self.pending = None;
        }
        Ok(())
    }
}
