//! The rounds of a search for fixes, and their budgets.

mod table;

use std::panic::RefUnwindSafe;
use std::sync::Arc;

use document::product::Evidence;
use document::{Document, Problems};
use scenario::{Assessment, Judged, Simulation, simulate, why};

use super::candidate::{Attempt, Candidate, Tried};
use super::cells::{Cells, Searched};
use super::cost::cost;
use super::exposure::Exposure;
use super::goal::{Goal, Subject, calm_run, endless_wait, exposed, failures, goal};
use super::order::Order;
use super::price::{Price, loses_host};
use super::rows::Rows;
use super::variations::{Range, examined, harm};
use super::{Cost, Failure, Fix, FixColumn, Fixes, Remark, choice, system};
use crate::kit::catalogue::KINDS;
use crate::kit::mark::Mark;
use crate::kit::protection::protections;
use crate::kit::runner::{OVERHEAD, Runner, Step, Task, Work};
use crate::kit::search::Search;
use crate::kit::strip::Strip;
use crate::kit::trial::remedied;
use crate::kit::vary::Vary;

/// Search for [`Fixes`], which can be interrupted at any time.
///
/// It proceeds in rounds of independent parts. Each part gets its budget before the round begins, so
/// the result does not depend on the order in which the parts run.
#[derive(Clone, Debug)]
pub struct FixSearch {
    subject: Arc<Subject>,
    round: Round,
    parts: Vec<Part>,
    /// Searches for the takeover without a fix, and then with each listed one.
    prices: Vec<Price>,
    goals: Vec<Arc<Goal>>,
    untried: Vec<Candidate>,
    tried: Vec<Tried>,
    /// Indices of the candidates to offer, in order.
    listed: Vec<usize>,
    rows: Rows,
    /// The cells of the scenario as it is, and then those of the fixes.
    cells: Vec<Cells>,
    /// Steps for the table and for other sweeps. They do not reduce those that are left for remedies.
    table_steps: u64,
    found: Found,
    budget: u64,
    /// True if the caller has set the budget, so that it includes the prices.
    is_budget_strict: bool,
    /// See [`FixSearch::for_every_cell`].
    repairs_every_cell: bool,
    /// See [`FixSearch::extended`].
    extensions: u32,
}

/// Fields of [`Fixes`] that the finished rounds have filled.
#[derive(Clone, Debug, Default)]
struct Found {
    runs: u64,
    steps: u64,
    is_cut_short: bool,
    remark: Option<Remark>,
}

#[derive(Clone, Copy, PartialEq, PartialOrd, Debug)]
enum Round {
    New,
    /// Runs the scenario as written.
    Written,
    /// Varies its faults.
    Varied,
    /// Searches the first row for another fault that does damage, and varies that one.
    Exposure,
    Exposed,
    /// Chooses the runs to repair.
    Goals,
    /// Tries the checks at a store, and gives them their rows one by one.
    Protections,
    /// Tries sets of this number of remedies.
    Remedies(usize),
    /// Varies the faults with each fix.
    Shares,
    /// Searches the cells of the fixes, which decide their final order.
    Cells,
    /// Searches the takeovers.
    Prices,
    Over,
}

/// A task with the number of runs after which its turn ends. It then continues in the next round.
#[derive(Clone, Debug)]
struct Part {
    task: Task<Option<Output>>,
    runs_left: u64,
}

impl Part {
    const fn is_over(&self) -> bool {
        self.task.is_over || self.runs_left == 0
    }
}

impl Search for Part {
    fn advance(&mut self, runs: u64) -> bool {
        let runs = runs.min(self.runs_left);
        self.task.advance(runs);
        self.runs_left -= runs;
        self.is_over()
    }
}

type Body = dyn Fn(&mut Runner) -> Step<Output> + Send + Sync + RefUnwindSafe;

#[derive(Clone, Debug)]
enum Output {
    Written(Box<Written>),
    Strip(usize, Option<Arc<Strip>>),
    Goal(Option<Arc<Goal>>),
    Tried(Box<Tried>),
    /// With the index of the candidate.
    Varied(usize, Box<Fix>),
    /// With an index into [`FixSearch::cells`].
    Cell(usize, Box<Searched>),
    /// The first part of a cell has no failure.
    CellBegun,
}

/// The first runs of the scenario.
#[derive(Clone, Debug)]
struct Written {
    at_duration: Option<Assessment>,
    settled: Option<Judged>,
    /// The run without faults, and the number of stores that get work in it.
    calm: Option<(Judged, usize)>,
    cost: Option<Cost>,
    flaw: Option<String>,
}

impl FixSearch {
    /// Default budget in simulation steps, without the data sheets. A search with chosen values has five times as much.
    pub const STEPS_MAX: u64 = 16_000_000;
    /// Maximum number of candidates in one round.
    const PARTS_MAX: u64 = 32;
    /// Number of runs that the budget of a candidate should allow.
    const RUNS_PER_CANDIDATE: u64 = 60;
    /// Number of runs that the search for a harmful fault takes whatever its budget.
    const EXPOSURE_RUNS_MIN: u64 = 10;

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
        Ok(Self { budget: 5 * Self::STEPS_MAX, ..Self::start(document, Some(vary))? })
    }

    fn start(document: &Document, vary: Option<&Vary>) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let ranges = vary
            .map_or_else(|| Range::of_faults(&scenario), |vary| Range::of_choice(document, &scenario, vary));
        let protections = protections(document);
        let (document, is_chosen) = (document.clone(), vary.is_some());
        let (at_duration, written, without_faults, cost) = Default::default();
        let subject = Arc::new(Subject {
            document,
            scenario,
            ranges,
            is_chosen,
            has_added_fault: false,
            exposure: None,
            exposed_in: None,
            is_by_design: false,
            protections,
            at_duration,
            written,
            without_faults,
            served: 0,
            cost,
        });
        let (parts, prices, goals, untried, tried, listed, found) = Default::default();
        Ok(Self {
            subject,
            round: Round::New,
            parts,
            prices,
            goals,
            untried,
            tried,
            listed,
            rows: Rows::default(),
            cells: Vec::new(),
            table_steps: 0,
            found,
            budget: Self::STEPS_MAX,
            is_budget_strict: false,
            repairs_every_cell: false,
            extensions: 0,
        })
    }

    /// Limits the simulation steps of all runs together. Runs that have begun, and those for the cost of a
    /// fix that was found, still finish. With a small budget, a takeover has fewer samples than that of the data sheet.
    /// It can also leave cells of the [table](FixSearch::table) unknown. The pause that decides the purpose of a check at a
    /// store can take up to a fifth of the budget for each fix.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        Self { budget, is_budget_strict: true, ..self }
    }

    /// Also seeks remedies if the scenario fails only by a holder's own retry, or by another fault after which the lock is
    /// stuck or the job is not done. Otherwise, such a scenario [needs no fix](Fixes::needs_no_fix).
    #[must_use]
    pub fn for_every_cell(self) -> Self {
        Self { repairs_every_cell: true, ..self }
    }

    /// Quadruples the budget of each cell this number of times, for cells that are [unknown](Mark::Unknown) with the usual one.
    #[must_use]
    pub fn extended(self, times: u32) -> Self {
        Self { extensions: times, ..self }
    }

    /// Runs about `runs` simulations. Returns true if the search is over.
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
        while self.round != Round::Over
            && self.parts.iter().all(Part::is_over)
            && self.prices.iter().all(Price::is_over)
        {
            self.collect();
            self.start_round();
        }
        let tasks = self.parts.iter_mut().filter(|part| !part.is_over()).map(|part| part as &mut dyn Search);
        let prices = self.prices.iter_mut().filter(|price| !price.is_over());
        tasks.chain(prices.map(|price| price as &mut dyn Search)).collect()
    }

    /// Returns the finished part of the search, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let done =
            self.parts.iter().filter(|part| part.is_over()).count() as f64 / self.parts.len().max(1) as f64;
        match self.round {
            Round::New | Round::Written => 0.0,
            Round::Varied => 0.05 + done / 10.0,
            Round::Exposure => 0.15 + self.share_of_cells() / 10.0,
            Round::Exposed | Round::Goals | Round::Protections => 0.25,
            Round::Remedies(size) => 0.25 + size as f64 / 20.0,
            Round::Shares => 0.45,
            Round::Cells => 0.5 + self.share_of_cells() * 0.45,
            Round::Prices => 0.95,
            Round::Over => 1.0,
        }
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> Fixes {
        let mut search = self.clone();
        search.collect();
        let listed = search.complete_fixes();
        let unfinished =
            search.parts.iter().fold(Work::default(), |sum, part| sum.plus(part.task.runner.spent));
        search.found.steps += search.table_steps + unfinished.steps;
        search.found.runs += unfinished.runs;
        search.found.runs += search.prices.iter().map(|price| price.work().runs).sum::<u64>();
        let Self { subject, goals, tried, found, .. } = search;
        let shares = subject.shares();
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
        let is_single = |Tried { candidate, fix, .. }: &Tried| {
            fix.is_none()
                && candidate.goal == first
                && candidate.kinds.len() == 1
                && candidate.of_lint.is_none()
        };
        Fixes {
            fixes: listed.iter().filter_map(|index| tried[*index].fix.clone()).collect(),
            at_duration: subject.at_duration.and_then(Failure::of),
            cost: subject.cost,
            before: subject.written.map_or(0.0, |written| harm(shares, &written)),
            written: subject.written,
            failures: goals.iter().map(|goal| goal.run.clone()).collect(),
            varied: examined(&subject.ranges),
            shares,
            tried: tried.into_iter().filter(is_single).filter_map(|one| one.remedies).collect(),
            unrepaired,
            unchecked: subject
                .scenario
                .store
                .iter()
                .find(|store| store.checks_nothing())
                .map(|store| store.name.clone()),
            is_over: self.round == Round::Over,
            evidence: Evidence::with_faults(&subject.scenario, &KINDS),
            scenario: subject.scenario.clone(),
            is_open_ended: subject.is_open_ended()
                || (goals.is_empty() && subject.scenario.warning_of_import().is_some()),
            runs: found.runs,
            steps: found.steps,
            is_cut_short: found.is_cut_short,
            remark: found.remark,
        }
    }

    /// Takes over the results of the parts.
    fn collect(&mut self) {
        let finished = self.parts.extract_if(.., |part| part.task.is_over);
        let results: Vec<_> = finished.map(|part| (part.task.runner, part.task.found)).collect();
        let subject = Arc::make_mut(&mut self.subject);
        for (runner, output) in results {
            self.found.runs += runner.spent.runs;
            let is_for_table = match output {
                Some(Output::Varied(..)) => self.round == Round::Protections,
                Some(Output::Cell(..) | Output::CellBegun) => true,
                _ => false,
            };
            let of_sweeps = if is_for_table { runner.spent.steps } else { runner.steps_beside_budget };
            self.table_steps += of_sweeps;
            self.found.steps += runner.spent.steps - of_sweeps;
            self.found.is_cut_short |= runner.is_cut_short && matches!(output, Some(Output::Tried(_)));
            match output {
                Some(Output::Written(written)) => {
                    let Written { at_duration, settled, calm, cost, flaw } = *written;
                    (subject.at_duration, subject.written) = (at_duration, settled);
                    self.found.remark = flaw.map(Remark::Flaw);
                    subject.without_faults = calm.map(|(run, _)| run);
                    subject.served = calm.map_or(0, |(_, served)| served);
                    subject.cost = cost.unwrap_or_default();
                }
                Some(Output::Strip(index, strip)) => subject.ranges[index].before = strip,
                Some(Output::Goal(goal)) => self.goals.extend(goal),
                Some(Output::Tried(mut tried)) => {
                    if runner.is_cut_short {
                        tried.remedies = None;
                    }
                    self.tried.push(*tried);
                }
                Some(Output::Varied(index, mut fix)) => {
                    let (goal, shares) = (&self.goals[fix.repairs], fix.shares.zip(subject.shares()));
                    let is_worse =
                        shares.is_some_and(|(after, before)| after.is_worse_than(&before, goal.run.failure));
                    let is_as_frequent =
                        shares.is_some_and(|(after, before)| after.is_like(&before, goal.run.failure));
                    fix.is_luck |=
                        fix.removes && is_as_frequent && self.tried[index].candidate.can_be_luck(goal);
                    let is_kept = !is_worse || fix.is_own_fence();
                    (self.tried[index].fix, self.tried[index].is_varied) = (is_kept.then_some(*fix), true);
                }
                Some(Output::Cell(row, searched)) => self.cells[row].searched.push(*searched),
                Some(Output::CellBegun) | None => {}
            }
        }
    }

    /// Takes over the fault that does damage. If nothing else goes wrong, its starts vary instead of the document's faults.
    fn take_exposure(&mut self) -> Round {
        let columns = self.exposing_columns();
        let mut row = self.cells[0].shown(&columns);
        let subject = Arc::make_mut(&mut self.subject);
        let Some(written) = subject.written else { return self.choose_goals() };
        let has_failed = !failures(subject, &written).is_empty();
        let damage = Exposure::of_damage(subject, &row);
        let has_harmful_fault = damage.as_ref().is_some_and(|(_, exposure)| exposure.has_fault);
        subject.is_by_design =
            has_harmful_fault && !subject.scenario.store.is_empty() && subject.has_only_takeovers();
        let other = if self.repairs_every_cell { Exposure::of_other_failure(&row) } else { None };
        if has_failed && !subject.is_by_design {
            // The scenario's own failure has the remedies for the lock and the work already.
            let exposure = damage.or(other).map(|(_, exposure)| exposure);
            subject.exposure = exposure.filter(|exposure| exposure.failure == Failure::Damage);
            return self.choose_goals();
        }
        (subject.exposed_in, subject.exposure) = damage.or(other).unzip();
        if subject.exposure.is_some() {
            row.clear();
        } else {
            self.found.is_cut_short |=
                row.len() < columns.len() || row.iter().any(|(_, shown)| shown.mark == Mark::Unknown);
        }
        self.found.remark = Some(Remark::harmless(subject, &row));
        if let Some(range) = subject.exposure.as_ref().and_then(|exposure| exposure.range.clone()) {
            (subject.ranges, subject.has_added_fault, subject.exposure) = (vec![range], true, None);
        } else if subject.is_by_design {
            // The waits at other starts of the crash are by design too.
            subject.ranges.clear();
        }
        self.vary(Round::Exposed)
    }

    /// Returns the columns of the first row that precede the choice of the runs to repair.
    fn exposing_columns(&self) -> Vec<FixColumn> {
        let subject = &self.subject;
        let has_failed = subject.written.is_some_and(|run| !failures(subject, &run).is_empty());
        if has_failed {
            system::common_columns(&subject.scenario)
        } else {
            system::columns(&subject.scenario)
        }
    }

    fn order(&self) -> Order<'_> {
        Order {
            subject: &self.subject,
            goals: &self.goals,
            tried: &self.tried,
            shares: self.subject.shares(),
        }
    }

    /// Returns the listed fixes, each with the index of its candidate.
    fn listed_fixes(&self) -> Vec<(usize, Fix)> {
        self.listed.iter().filter_map(|index| Some((*index, self.tried[*index].fix.clone()?))).collect()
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

    fn add(&mut self, budget: u64, part: Arc<Body>) {
        let body = move |runner: &mut Runner, output: &mut Option<Output>| {
            part(runner).map(|done| *output = Some(done))
        };
        let mut task = Task::new(Work::steps(budget), None, Arc::new(body));
        task.runner.run_max = self.run_steps().saturating_mul(20).clamp(400_000, Simulation::STEPS_MAX);
        task.runner.is_limit_strict = self.is_budget_strict;
        task.runner.extensions = self.extensions;
        self.parts.push(Part { task, runs_left: u64::MAX });
    }

    fn start_round(&mut self) {
        self.round = match self.round {
            Round::New => self.run_as_written(),
            Round::Written => self.vary(Round::Varied),
            Round::Varied => self.look_for_exposure(),
            Round::Exposure if !self.parts.is_empty() => self.next_turn(Round::Exposure),
            Round::Exposure => self.take_exposure(),
            Round::Exposed => self.choose_goals(),
            Round::Goals => self.try_protections(),
            Round::Protections => self.show_protections(),
            Round::Remedies(size) if !self.untried.is_empty() => self.try_remedies(size),
            Round::Remedies(size @ (1 | 2)) => self.plan(size + 1),
            Round::Remedies(_) | Round::Shares => self.vary_with_fixes(),
            Round::Cells => self.fill_cells(),
            Round::Prices => self.take_prices(),
            Round::Over => Round::Over,
        };
    }

    fn run_as_written(&mut self) -> Round {
        let subject = self.subject.clone();
        let part = move |runner: &mut Runner| {
            let scenario = || Some(subject.scenario.clone());
            let at_duration = runner.judge(&scenario)?.map(|run| run.assessment);
            let (settled, calm) = (runner.settle(&scenario)?, calm_run(runner, &scenario)?);
            let flaw = runner.ask(&|| {
                let run = at_duration.filter(|own| own.is_unsafe).map(|_| simulate(&subject.scenario))?;
                Some((why::flaw(&run)?, Work::of_run(run.inputs_taken)))
            })?;
            let cost = cost(runner, &scenario)?;
            Ok(Output::Written(Box::new(Written { at_duration, settled, calm, cost, flaw })))
        };
        self.add(u64::MAX, Arc::new(part));
        Round::Written
    }

    /// Examines the ranges that have no outcomes yet.
    fn vary(&mut self, round: Round) -> Round {
        let (count, is_added) = (self.subject.ranges.len(), round == Round::Exposed);
        // Other runs would stop at the same limit of steps.
        if self.subject.written.is_none_or(|run| run.steps >= Simulation::STEPS_MAX) {
            return round;
        }
        // Each range takes at least one run, whatever its budget. A known failure needs those steps for its remedies.
        let has_failed = self.subject.written.is_some_and(|run| Failure::of(run.assessment).is_some());
        let is_optional = has_failed && !self.subject.has_added_fault && !self.subject.is_chosen;
        if is_optional && count as u64 * self.run_steps() > self.left(100) / 2 {
            self.found.is_cut_short = true;
            return round;
        }
        for index in 0..count {
            let subject = self.subject.clone();
            let task = move |runner: &mut Runner| {
                let range = &subject.ranges[index];
                let search = || range.search(&subject.document, range.failing(Failure::Damage, 1));
                let strip = runner
                    .within(subject.runs_per_range(is_added), |runner| runner.strip(&search, |_| false))?;
                Ok(Output::Strip(index, strip))
            };
            if self.subject.ranges[index].before.is_none() {
                self.add((self.budget / 100 * 15).min(self.left(100)) / count as u64, Arc::new(task));
            }
        }
        round
    }

    /// Starts the first row of the table if all runs so far have settled without damage.
    fn look_for_exposure(&mut self) -> Round {
        let subject = &self.subject;
        let Some(written) = subject.written.filter(|run| run.assessment.unsettled.is_none()) else {
            return self.choose_goals();
        };
        let is_wanted = match failures(subject, &written)[..] {
            // The scenario can stand for a worse incident.
            [] => !subject.is_open_ended() && subject.scenario.warning_of_import().is_none(),
            ref own => !own.contains(&Failure::Damage) && !subject.scenario.store.is_empty(),
        };
        // The scenario's own failure needs most of the budget.
        let has_failed = Failure::of(written.assessment).is_some();
        let percent = if has_failed { 25 } else { 50 };
        let is_too_long = has_failed && Self::EXPOSURE_RUNS_MIN * self.run_steps() > self.left(percent);
        self.found.is_cut_short |= is_wanted && is_too_long;
        if !is_wanted || is_too_long {
            return self.choose_goals();
        }
        let (row, columns) = (self.add_row(None), self.exposing_columns());
        let share = (self.left(percent) / columns.len() as u64).max(1);
        for column in columns {
            self.add_cell(row, column, if self.is_budget_strict { share } else { u64::MAX });
        }
        self.next_turn(Round::Exposure)
    }

    fn choose_goals(&mut self) -> Round {
        let written = self.subject.written;
        let failures = written.map(|run| failures(&self.subject, &run)).unwrap_or_default();
        let is_stuck_for_a_while = failures == [Failure::Stuck]
            && written.is_some_and(|run| Failure::Stuck.is_in(run.assessment) && !run.ends_idle);
        for failure in failures {
            let subject = self.subject.clone();
            let task =
                move |runner: &mut Runner| Ok(Output::Goal(goal(runner, &subject, failure)?.map(Arc::new)));
            self.add(self.left(100) / 20, Arc::new(task));
        }
        if is_stuck_for_a_while {
            let subject = self.subject.clone();
            let task =
                move |runner: &mut Runner| Ok(Output::Goal(endless_wait(runner, &subject)?.map(Arc::new)));
            self.add(self.left(100) / 20, Arc::new(task));
        }
        if let Some(exposure) = self.subject.exposure.clone() {
            let subject = self.subject.clone();
            let task = move |runner: &mut Runner| {
                Ok(Output::Goal(exposed(runner, &subject, &exposure)?.map(Arc::new)))
            };
            self.add(self.left(100) / 20, Arc::new(task));
        }
        Round::Goals
    }

    fn plan(&mut self, size: usize) -> Round {
        for (index, goal) in self.goals.iter().enumerate() {
            self.untried.extend(match size {
                1 => choice::singles(index, goal, &self.subject.protections),
                _ => choice::combinations(index, goal, &self.tried, size),
            });
        }
        Round::Remedies(size)
    }

    /// Starts as many candidates as the budget allows. What they leave over goes to the next ones.
    fn try_remedies(&mut self, size: usize) -> Round {
        let left = self.left(if size == 1 { 85 } else { 60 });
        if left == 0 {
            // A known mistake gets its one run in any case.
            self.untried.retain(|candidate| candidate.of_lint.is_some());
            self.found.is_cut_short = true;
        }
        // A fix of lint runs alone. It can get a scenario to work at all, whose runs are then too long for a small share.
        let first_of_lint = self.untried.iter().position(|candidate| candidate.of_lint.is_some());
        let together = first_of_lint.map_or(self.untried.len(), |place| place.max(1));
        let count = (left / (Self::RUNS_PER_CANDIDATE * self.run_steps()))
            .clamp(1, Self::PARTS_MAX)
            .min(together as u64);
        let rest = self.untried.split_off(count as usize);
        for candidate in std::mem::replace(&mut self.untried, rest) {
            // One candidate must leave something for those that wait.
            self.attempt(candidate, left.div_ceil(count + u64::from(!self.untried.is_empty())).max(1));
        }
        Round::Remedies(size)
    }

    fn attempt(&mut self, candidate: Candidate, budget: u64) {
        let (subject, goal) = (self.subject.clone(), self.goals[candidate.goal].clone());
        let durations = candidate.durations(&subject, &goal);
        let task = move |runner: &mut Runner| {
            let attempt = Attempt { subject: &subject, goal: &goal, candidate: &candidate };
            Ok(Output::Tried(Box::new(attempt.run(runner, &durations)?)))
        };
        self.add(budget, Arc::new(task));
    }

    fn start_prices(&mut self) -> Round {
        let document = &self.subject.document;
        let share = self.left_with_table() / 2 / (self.listed.len() as u64 + 1);
        let budget = if self.is_budget_strict { share } else { u64::MAX };
        self.prices.push(Price::new(Some(document), budget));
        for (_, fix) in self.listed_fixes() {
            // A data sheet leaves out the fault that stands for the operator.
            let fixed = if fix.needs_operator() { None } else { remedied(document, &fix.changes) };
            self.prices.push(Price::new(fixed.as_ref(), budget));
        }
        Round::Prices
    }

    /// Replaces all estimates at once, so that no intermediate result compares one with the figure of a sheet.
    fn take_prices(&mut self) -> Round {
        let subject = Arc::make_mut(&mut self.subject);
        let loses_host = loses_host(&subject.scenario);
        let prices = std::mem::take(&mut self.prices);
        subject.cost = prices[0].applied_to(subject.cost, loses_host);
        for (index, price) in self.listed.iter().zip(&prices[1..]) {
            if let Some(fix) = &mut self.tried[*index].fix {
                fix.cost = price.applied_to(fix.cost, loses_host);
            }
        }
        for price in prices {
            self.found.runs += price.work().runs;
            self.found.steps += price.work().steps;
        }
        Round::Over
    }
}
