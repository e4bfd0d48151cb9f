//! The stages of a search for fixes, and their budgets.

mod goals;
mod remedies;
mod table;

use std::sync::Arc;

use scenario::Simulation;

use super::findings::Findings;
use crate::kit::lab::{Account, Lab, Limits, Part, Shared};
use crate::kit::search::{OVERHEAD, Work};
use crate::kit::trial::remedied;
use crate::questions::fixes::price::{loses_host, price, takeover};

#[derive(Clone, Copy, Debug)]
pub(super) struct Options {
    /// Steps for the runs to repair and for their remedies.
    pub(super) budget: u64,
    /// True if the caller has set the budget, so that it includes the table and the prices.
    pub(super) is_strict: bool,
    /// See [`FixSearch::for_every_cell`](super::FixSearch::for_every_cell).
    pub(super) repairs_every_cell: bool,
    /// See [`FixSearch::extended`](super::FixSearch::extended).
    pub(super) extensions: u32,
}

impl Options {
    pub(super) const fn new(budget: u64) -> Self {
        Self { budget, is_strict: false, repairs_every_cell: false, extensions: 0 }
    }
}

pub(super) struct Stages {
    lab: Lab,
    options: Options,
    found: Findings,
    /// The findings as the caller sees them.
    shown: Shared<Findings>,
}

impl Stages {
    pub(super) fn new(lab: Lab, options: Options, shown: Shared<Findings>) -> Self {
        Self { lab, options, found: shown.get(), shown }
    }

    pub(super) async fn run(mut self) {
        self.run_as_written().await;
        self.vary().await;
        if self.can_look_for_exposure() {
            self.look_for_exposure().await;
        }
        self.choose_goals().await;
        self.begin_table().await;
        if !self.found.goals.is_empty() {
            self.try_remedies().await;
        }
        self.complete_table().await;
        self.take_prices().await;
        self.found.progress = (1.0, 1.0);
        self.shown.set(self.found);
    }

    /// Returns a part with a budget of steps.
    fn part<T, F>(&self, rank: usize, budget: u64, function: impl FnOnce(Lab) -> F) -> Part<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let Options { is_strict, extensions, .. } = self.options;
        let run_max = self.run_steps().saturating_mul(20).clamp(400_000, Simulation::STEPS_MAX);
        self.lab.account.lock().limits = Limits { run_max, extensions, is_strict };
        self.lab.part(rank, Work::steps(budget), function)
    }

    /// Shows the findings, and awaits parts after which this much of the search is finished.
    async fn all<T>(&mut self, parts: Vec<Part<T>>, progress: f64) -> Vec<T> {
        let (_, before) = self.found.progress;
        self.found.progress = (before, progress.max(before));
        self.shown.set(self.found.clone());
        self.lab.all(parts).await
    }

    /// Returns the steps of a typical run.
    fn run_steps(&self) -> u64 {
        let runs = self.found.goals.iter().map(|goal| goal.run.judged).chain(self.found.subject.written);
        runs.map(|run| run.steps + OVERHEAD).max().unwrap_or(self.options.budget)
    }

    /// Returns the steps that are left of the first `percent` of the budget. The table does not reduce them.
    fn left(&self, percent: u64) -> u64 {
        let Account { spent, steps_beside_budget, .. } = self.lab.account.get();
        (self.options.budget / 100 * percent).saturating_sub(spent.steps - steps_beside_budget)
    }

    /// Returns one of `shares` of the steps that are left of a caller's budget; without one, there is no limit.
    fn share_of_rest(&self, shares: usize) -> u64 {
        let left = self.left(100).saturating_sub(self.lab.account.get().steps_beside_budget);
        if self.options.is_strict { left / shares.max(1) as u64 } else { u64::MAX }
    }

    /// Replaces all estimates at once, so that no intermediate result compares one with the figure of a sheet.
    async fn take_prices(&mut self) {
        let Findings { subject, tried, listed, .. } = &self.found;
        let listed = listed.clone().unwrap_or_default();
        let fixed = |index: &usize| {
            // A data sheet leaves out the fault that stands for the operator.
            let fix = tried[*index].fix.as_ref().filter(|fix| !fix.needs_operator())?;
            remedied(&subject.document, &fix.changes)
        };
        let budget = self.share_of_rest(2 * (listed.len() + 1));
        let documents = std::iter::once(Some(subject.document.clone())).chain(listed.iter().map(fixed));
        let parts = documents.map(|document| self.part(0, budget, |lab| takeover(lab, document))).collect();
        let takeovers = self.all(parts, 1.0).await;
        let subject = Arc::make_mut(&mut self.found.subject);
        let loses_host = loses_host(&subject.scenario);
        subject.cost = price(subject.cost, takeovers[0].as_ref(), loses_host);
        for (index, takeover) in listed.into_iter().zip(&takeovers[1..]) {
            if let Some(fix) = &mut self.found.tried[index].fix {
                fix.cost = price(fix.cost, takeover.as_ref(), loses_host);
            }
        }
    }
}
