//! Runs a task with many simulations in steps of one simulation, within a budget.
//!
//! A task is a deterministic function that asks a [`Runner`] for simulations. The runner interrupts it
//! after each new one. Called again, the task gets the recorded results at once, and so reaches its next
//! request. Unlike a thread or a future, such a task can be cloned.

use std::sync::Arc;

use document::Document;
use document::model::Scenario;
use kernel::Span;
use scenario::{Assessment, Judged, Run, Simulation, Trial};

use crate::kit::snapshots;
use crate::{LongestSafe, LongestSafeSearch, Safety, SafetySearch, Strip, StripSearch};

/// Signal that a task must be called again.
pub(super) struct Paused;

pub(super) type Step<T> = Result<T, Paused>;

/// Steps that each run counts for reading its document and judging its trace.
pub(super) const OVERHEAD: u64 = 500;
/// Maximum steps of a run with a complete trace, which needs much memory.
const RECORDED_MAX: u64 = 100_000;

#[derive(Clone, Debug)]
enum Record {
    /// The document is invalid, or the budget is spent.
    Nothing,
    Judged(Box<Judged>),
    Numbers(Vec<u64>),
    Strip(Arc<Strip>),
    Limit(LongestSafe),
    Safety(Safety),
}

/// Search that a task waits for.
#[derive(Clone, Debug)]
enum Pending {
    /// Has the values to examine first, and the maximum number of runs.
    Strip(Box<StripSearch>, Vec<u64>, u64),
    Limit(Box<LongestSafeSearch>),
    /// Has the number of runs that are left.
    Safety(Box<SafetySearch>, u64),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Runner {
    records: Vec<Record>,
    /// Index of the record for the task's next request.
    next: usize,
    /// A search, and the value of `steps` at which it ends.
    pending: Option<(Pending, u64)>,
    budget: u64,
    /// Maximum steps of one run.
    run_max: u64,
    pub(super) steps: u64,
    pub(super) runs: u64,
    /// True if the remaining requests of this call are served even without budget.
    pub(super) may_overdraw: bool,
    /// True if a request was refused for lack of budget.
    pub(super) is_cut_short: bool,
}

impl Runner {
    pub(super) fn new(budget: u64, run_max: u64) -> Self {
        Self { budget, run_max: run_max.min(Simulation::STEPS_MAX), ..Self::default() }
    }

    /// Prepares a call of the task. Runs one simulation instead if the task waits for a search.
    pub(super) fn resume(&mut self) -> Step<()> {
        (self.next, self.may_overdraw) = (0, false);
        let Some((mut pending, end)) = self.pending.take() else { return Ok(()) };
        let record = match &mut pending {
            Pending::Strip(search, first, runs_max) => {
                let before = search.cost();
                if first.pop().and_then(|step| search.examine_at(step)).is_none() {
                    search.examine_next();
                }
                self.count(search.cost() - before);
                let is_over = search.is_over() || search.runs() >= *runs_max || self.steps >= end;
                is_over.then(|| Record::Strip(Arc::new(search.strip())))
            }
            Pending::Limit(search) => {
                let before = search.cost();
                let is_over = search.advance(1);
                self.count(search.cost() - before);
                (is_over || self.steps >= end).then(|| Record::Limit(search.result()))
            }
            Pending::Safety(search, runs_left) => {
                let before = search.cost();
                *runs_left -= 1;
                let is_over = search.advance(1) || *runs_left == 0;
                self.count(search.cost() - before);
                (is_over || self.steps >= end).then(|| Record::Safety(search.result().clone()))
            }
        };
        match record {
            Some(record) => {
                snapshots::forget();
                self.records.push(record);
            }
            None => self.pending = Some((pending, end)),
        }
        Err(Paused)
    }

    fn count(&mut self, steps: u64) {
        self.runs += 1;
        self.steps += steps + OVERHEAD;
    }

    /// Returns the number of runs that the task has received in this call.
    pub(super) fn simulated(&self) -> usize {
        self.records[..self.next].iter().filter(|record| matches!(record, Record::Judged(_))).count()
    }

    const fn left(&self) -> u64 {
        self.budget.saturating_sub(self.steps)
    }

    /// Returns the next record. If there is none, `make` returns it or starts a search for it.
    fn request(&mut self, make: &dyn Fn(&mut Self) -> Option<Record>) -> Step<&Record> {
        if self.next < self.records.len() {
            self.next += 1;
            return Ok(&self.records[self.next - 1]);
        }
        if self.left() == 0 && !self.may_overdraw {
            self.is_cut_short = true;
            self.records.push(Record::Nothing);
            self.next += 1;
            return Ok(&Record::Nothing);
        }
        let record = make(self).unwrap_or(Record::Nothing);
        if self.pending.is_none() {
            self.records.push(record);
        }
        Err(Paused)
    }

    /// Runs a scenario until it has settled. Returns `None` without a scenario or without budget. A run that
    /// reaches its own limit of steps is returned as it is.
    pub(super) fn settle(&mut self, scenario: &dyn Fn() -> Option<Scenario>) -> Step<Option<Judged>> {
        let record = self.request(&|runner| {
            let judged = Trial::with_budget(&scenario()?, runner.run_max).settle();
            runner.count(judged.steps);
            Some(Record::Judged(Box::new(judged)))
        })?;
        Ok(if let Record::Judged(judged) = record { Some(**judged) } else { None })
    }

    /// Runs a scenario to its duration.
    pub(super) fn judge(&mut self, scenario: &Scenario) -> Step<Option<Assessment>> {
        let record = self.request(&|runner| {
            let judged = Trial::with_budget(scenario, runner.run_max).judge();
            runner.count(judged.steps);
            Some(Record::Judged(Box::new(judged)))
        })?;
        Ok(if let Record::Judged(judged) = record { Some(judged.assessment) } else { None })
    }

    /// Does the same as [`Runner::settle`], but returns `None` for a run that has not settled, or that a
    /// simulation of its own would have continued.
    pub(super) fn settled(&mut self, scenario: &dyn Fn() -> Option<Scenario>) -> Step<Option<Judged>> {
        let Some(judged) = self.settle(scenario)? else { return Ok(None) };
        let is_cut_short = (self.run_max..Simulation::STEPS_MAX).contains(&judged.steps);
        self.is_cut_short |= is_cut_short && !judged.assessment.is_unsafe && !judged.ends_idle;
        let is_known = judged.assessment.unsettled.is_none() || judged.assessment.is_unsafe;
        Ok((is_known && !is_cut_short).then_some(judged))
    }

    /// Returns numbers from the complete trace of a run, or of its beginning if it is long.
    pub(super) fn measure<const N: usize>(
        &mut self,
        scenario: &dyn Fn() -> Option<Scenario>,
        of: fn(&Run) -> [u64; N],
    ) -> Step<Option<[u64; N]>> {
        let record = self.request(&|runner| {
            let mut simulation = Simulation::with_budget(&scenario()?, RECORDED_MAX);
            simulation.advance(u64::MAX);
            runner.count(RECORDED_MAX - simulation.budget());
            Some(Record::Numbers(of(&simulation.finish()).to_vec()))
        })?;
        Ok(if let Record::Numbers(numbers) = record { numbers.as_slice().try_into().ok() } else { None })
    }

    /// Returns the result of a search for a duration, which counts as one run.
    pub(super) fn duration(&mut self, search: &dyn Fn() -> Option<Span>) -> Step<Option<Span>> {
        let record = self.request(&|runner| {
            runner.count(0);
            Some(Record::Numbers(vec![search()?.as_micros()]))
        })?;
        Ok(if let Record::Numbers(micros) = record {
            micros.first().copied().map(Span::from_micros)
        } else {
            None
        })
    }

    /// Examines a strip with at most `runs` simulations and one of `shares` of the remaining budget. `search`
    /// also returns the values to begin with.
    pub(super) fn strip(
        &mut self,
        search: &dyn Fn() -> Option<(StripSearch, Vec<u64>)>,
        runs: u64,
        shares: u64,
    ) -> Step<Option<Arc<Strip>>> {
        let record = self.request(&|runner| {
            let (search, first) = search()?;
            let end = runner.steps + runner.left() / shares;
            runner.pending = Some((Pending::Strip(Box::new(search), first, runs), end));
            None
        })?;
        Ok(if let Record::Strip(strip) = record { Some(strip.clone()) } else { None })
    }

    /// Searches a pause or a partition of a holder that does damage, with a third of the remaining budget.
    pub(super) fn safety(&mut self, document: &Document) -> Step<Option<Safety>> {
        const RUNS_MAX: u64 = 150;
        let record = self.request(&|runner| {
            let budget = runner.left() / 3;
            let search = Box::new(SafetySearch::new(document, budget).ok()?);
            runner.pending = Some((Pending::Safety(search, RUNS_MAX), runner.steps + budget));
            None
        })?;
        Ok(if let Record::Safety(safety) = record { Some(safety.clone()) } else { None })
    }

    /// Searches the longest safe length of a fault with the remaining budget.
    pub(super) fn limit(
        &mut self,
        search: &dyn Fn() -> Option<LongestSafeSearch>,
    ) -> Step<Option<LongestSafe>> {
        let record = self.request(&|runner| {
            let search = search()?;
            runner.count(search.cost());
            runner.pending = Some((Pending::Limit(Box::new(search)), runner.budget));
            None
        })?;
        Ok(if let Record::Limit(limit) = record { Some(limit.clone()) } else { None })
    }
}
