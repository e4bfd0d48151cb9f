//! The lab runs the simulations of a search, and keeps its budget.
//!
//! A search is an `async` function that asks its [`Lab`] for runs. It waits before each one until the caller of its [`Task`]
//! allows it. So a page can show the progress, and cancels a search by dropping it. Independent [parts](Lab::all) get their
//! budgets before any of them begins, so that neither their order nor their threads can change a result.

mod cases;
mod task;

use std::sync::Arc;

use document::model::Scenario;
use document::{Document, Path};
use scenario::facts::Facts;
use scenario::{Judged, Run, Simulation, Trial};

pub(crate) use self::task::{Part, Shared, Task};
use super::bisect::Bisection;
use super::cover::Steps;
use super::search::{Search, Work};
use super::strip::{Interval, Strip, StripSearch, forget_snapshots, sample};
use super::sweep::{Hit, Query, Record, Survey, Sweep};

/// Property of the runs of a strip that a search looks for.
pub(crate) type IsSought = fn(&Interval) -> bool;

/// Takes a value and the open ones. Returns whether a condition holds for it, and the values with the same result.
type Test<'a> = dyn Fn(u64, Steps) -> Option<((bool, Steps), Work)> + Sync + 'a;

/// The settings that a lab passes on to its parts.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    /// Maximum steps of a run that settles.
    pub(crate) run_max: u64,
    /// Number of times that the budget of each sweep is quadrupled.
    pub(crate) extensions: u32,
    /// True if nothing runs [beside the budget](Lab::beside_budget).
    pub(crate) is_strict: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self { run_max: Simulation::STEPS_MAX, extensions: 0, is_strict: false }
    }
}

#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Account {
    pub(crate) limits: Limits,
    pub(crate) budget: Work,
    pub(crate) spent: Work,
    /// The part of `spent` that was [beside the budget](Lab::beside_budget).
    pub(crate) steps_beside_budget: u64,
    /// True if a request was refused for lack of budget.
    pub(crate) is_cut_short: bool,
}

/// The access of a search to simulations. Each request returns `None` once the budget is spent.
#[derive(Clone, Default)]
pub(crate) struct Lab {
    pub(crate) account: Shared<Account>,
    turn: Shared<task::Turn>,
}

impl Lab {
    pub(crate) fn new(budget: Work) -> Self {
        Self { account: Shared::new(Account { budget, ..Account::default() }), ..Self::default() }
    }

    pub(crate) fn spent(&self) -> Work {
        self.account.lock().spent
    }

    pub(crate) fn budget(&self) -> Work {
        self.account.lock().budget
    }

    pub(crate) fn is_spent(&self) -> bool {
        let Account { spent, budget, .. } = self.account.get();
        spent.reaches(budget)
    }

    pub(crate) fn count(&self, work: Work) {
        let mut account = self.account.lock();
        account.spent = account.spent.plus(work);
    }

    /// Returns one of `shares` of the remaining steps.
    pub(crate) fn share(&self, shares: u64) -> Work {
        let Account { spent, budget, .. } = self.account.get();
        Work::steps(budget.steps.saturating_sub(spent.steps) / shares)
    }

    /// Replaces the budget, and returns the one before.
    pub(crate) fn set_budget(&self, budget: Work) -> Work {
        std::mem::replace(&mut self.account.lock().budget, budget)
    }

    /// Lets the search go on whatever its budget. Returns the budget that it had.
    pub(crate) fn lift_budget(&self) -> Work {
        self.set_budget(Work::ANY)
    }

    /// Awaits sweeps that have their own budget. The lab's budget grows by their steps, unless it is strict.
    pub(crate) async fn beside_budget<T>(&self, sweeps: impl Future<Output = T>) -> T {
        if self.account.get().limits.is_strict {
            return sweeps.await;
        }
        let (budget, before) = (self.lift_budget(), self.spent().steps);
        let result = sweeps.await;
        let steps = self.spent().steps - before;
        self.set_budget(budget.plus(Work { runs: 0, steps }));
        self.account.lock().steps_beside_budget += steps;
        result
    }

    /// Lets all work of a part stand beside the budget of the lab that awaits it.
    pub(crate) fn count_beside_budget(&self) {
        let mut account = self.account.lock();
        account.steps_beside_budget = account.spent.steps;
    }

    /// Returns true if the budget allows a request, and notes a refusal.
    fn accepts(&self) -> bool {
        let is_spent = self.is_spent();
        self.account.lock().is_cut_short |= is_spent;
        !is_spent
    }

    /// Returns the result of a function that makes about one simulation.
    pub(crate) async fn ask<T>(&self, simulate: impl FnOnce() -> Option<(T, Work)>) -> Option<T> {
        if !self.accepts() {
            return None;
        }
        self.turn().await;
        let (answer, work) = simulate()?;
        self.count(work);
        Some(answer)
    }

    /// Runs another search to its end, in the turns of this one. It keeps its own budget.
    pub(crate) async fn finish(&self, search: &mut dyn Search) {
        while !search.advance(1) {
            self.turn().await;
        }
    }

    /// Runs a scenario to its duration.
    pub(crate) async fn judge(&self, scenario: Option<Scenario>) -> Option<Judged> {
        self.ask(|| Some(Trial::new(&scenario?).judge()).map(|run| (run, Work::of_run(run.steps)))).await
    }

    /// Runs a scenario until it has settled. A run that reaches its own limit of steps is returned as it is.
    pub(crate) async fn settle(&self, scenario: Option<Scenario>) -> Option<Judged> {
        Some(self.settle_and_read(scenario, |_, _| ()).await?.0)
    }

    /// Does the same, and also reads the facts of the run.
    pub(crate) async fn settle_and_read<T>(
        &self,
        scenario: Option<Scenario>,
        read: impl FnOnce(&Judged, &Facts) -> T,
    ) -> Option<(Judged, T)> {
        let run_max = self.account.get().limits.run_max;
        self.ask(|| {
            let (run, facts) = Trial::with_budget(&scenario?, run_max).settle_with_facts();
            Some(((run, read(&run, &facts)), Work::of_run(run.steps)))
        })
        .await
    }

    /// Does the same as [`Lab::settle`], but returns `None` for a run that has not settled, or that a simulation of its own
    /// would have continued.
    pub(crate) async fn settled(&self, scenario: Option<Scenario>) -> Option<Judged> {
        let run = self.settle(scenario).await?;
        let mut account = self.account.lock();
        let is_cut_short = (account.limits.run_max..Simulation::STEPS_MAX).contains(&run.steps);
        account.is_cut_short |= is_cut_short && !run.assessment.is_unsafe && !run.ends_idle;
        let is_known = run.assessment.unsettled.is_none() || run.assessment.is_unsafe;
        (is_known && !is_cut_short).then_some(run)
    }

    /// Reads the complete trace of a run, or of its first `steps_max` steps.
    pub(crate) async fn record<T>(
        &self,
        scenario: Option<Scenario>,
        steps_max: u64,
        read: impl FnOnce(&Run) -> T,
    ) -> Option<T> {
        self.ask(|| {
            let mut simulation = Simulation::with_budget(&scenario?, steps_max);
            simulation.advance(u64::MAX);
            let work = Work::of_run(steps_max - simulation.budget());
            Some((read(&simulation.finish()), work))
        })
        .await
    }

    /// Runs a document with the duration at `path` set to `step`, and returns the values within `limits` that have the
    /// same result.
    pub(crate) async fn sample(
        &self,
        document: Option<&Document>,
        path: &Path,
        step: u64,
        limits: (u64, u64),
    ) -> Option<Interval> {
        self.ask(|| {
            Some(sample(document?, path, step, limits)).map(|(runs, steps)| (runs, Work::of_run(steps)))
        })
        .await
    }

    /// Returns the value of a duration from which the runs are sought ones, as that with `known` steps is.
    pub(crate) async fn shortest(
        &self,
        document: Option<&Document>,
        path: &Path,
        known: u64,
        is_sought: IsSought,
    ) -> u64 {
        let test = |step, open| {
            let (runs, steps) = sample(document?, path, step, open);
            Some(((is_sought(&runs), runs.steps), Work::of_run(steps)))
        };
        self.bisect((1, known), &test).await
    }

    /// Runs a [`Bisection`] with one simulation for each value. Without an answer, the condition counts as false for all open values.
    pub(crate) async fn bisect(&self, range: Steps, test: &Test<'_>) -> u64 {
        let mut bisection = Bisection::new(range, None);
        while let Some((step, open)) = bisection.next() {
            bisection.note(self.ask(|| test(step, open)).await.unwrap_or((false, open)));
        }
        bisection.first()
    }

    /// Examines a strip until it is complete, has a sought run, or has taken `most`.
    pub(crate) async fn strip(
        &self,
        search: Option<StripSearch>,
        most: Work,
        until: IsSought,
    ) -> Option<Arc<Strip>> {
        let end = self.spent().plus(most);
        let is_spent = || self.is_spent() || self.spent().reaches(end);
        if is_spent() {
            return None;
        }
        let mut search = search?;
        loop {
            self.turn().await;
            let before = search.cost();
            let interval = search.examine_next();
            self.count(Work::of_run(search.cost() - before));
            if interval.as_ref().is_none_or(until) || search.is_over() || is_spent() {
                forget_snapshots();
                return Some(Arc::new(search.strip()));
            }
        }
    }

    /// Runs a sweep until it is over or has spent the budget, and returns its record.
    pub(crate) async fn sweep(&self, survey: &Arc<Survey>, mut query: Query) -> Arc<Record> {
        if !self.accepts() {
            return Arc::default();
        }
        let factor = 4_u64.saturating_pow(self.account.get().limits.extensions);
        query.budget.most.steps = query.budget.most.steps.saturating_mul(factor);
        let mut sweep = Sweep::new(survey, query);
        while !sweep.is_over() && !self.is_spent() {
            self.next_of(&mut sweep).await;
        }
        Arc::new(sweep.record)
    }

    /// Runs the next case of a sweep.
    pub(crate) async fn next_of(&self, sweep: &mut Sweep) -> Option<Hit> {
        self.ask(|| {
            let hit = sweep.next()?;
            let work = Work::of_run(hit.judged.steps);
            Some((hit, work))
        })
        .await
    }

    pub(crate) async fn survey(
        &self,
        survey: impl FnOnce() -> Option<(Survey, Work)>,
    ) -> Option<Arc<Survey>> {
        self.ask(survey).await.map(Arc::new)
    }
}
