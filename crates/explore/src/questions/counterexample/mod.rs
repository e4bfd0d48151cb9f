//! Faults that make a scenario do harm.
//!
//! [`CounterexampleSearch`] disables the faults of the document and adds those of the catalogue. Single faults
//! come first, from the [sweep](crate::kit::sweep).
//! Then come combinations: the same fault of several processes at once, and then further faults for the runs
//! that came closest to harm. The faults that are found are reduced to the fewest and shortest ones.
//!
//! A holder that repeats its own write does damage under any lock, so the search continues after such a run.
//!
//! The search proceeds in rounds of independent parts, whose results are collected in a fixed order.
//! So the answer is the same on any number of threads.
//!
//! ```
//! use document::Document;
//! use explore::{Bounds, CounterexampleSearch};
//!
//! let mut document = Document::parse(scenario::story("billing").ok_or("no such story")?.text)?;
//! document.set("store.billing.kind", "unfenced")?;
//! let mut search = CounterexampleSearch::new(&document, Bounds::default())?;
//! while !search.advance(100) {}
//! let found = search.result().found.ok_or("no harm")?;
//! assert_eq!(found.faults, ["a-pause-2"]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod part;
mod plan;
mod result;
mod shrink;
mod tally;

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, FaultKey, Path, Problems};
use kernel::Span;
use scenario::{Data, Trial};

use self::part::{Part, Space, Task};
use self::plan::Plan;
pub use self::result::Coverage;
pub(crate) use self::result::Disruption;
pub use self::result::SearchScope;
pub use self::result::{Counterexample, SearchAnswer, SearchEnd, SearchResult};
pub(crate) use self::shrink::rounded_up;
use self::tally::Tally;
use crate::kit::catalogue::{Entry, KINDS, RESTART, Role};
use crate::kit::new_fault::Form;
use crate::kit::search::{STEPS_MAX, Search, Work};
use crate::kit::sweep::{Budget, Query, Record, Survey, Sweep};
use crate::kit::violation::{Sought, Violation};

/// Limits of a search for counterexamples.
#[derive(Clone, PartialEq, Debug)]
pub struct Bounds {
    /// Maximum number of faults in one run.
    pub faults: usize,
    pub kinds: Vec<FaultKind>,
    /// Maximum number of simulations, including those that reduce the faults.
    pub budget: u64,
}

/// Two faults that every system has to expect, in 10,000 simulations.
impl Default for Bounds {
    fn default() -> Self {
        let kinds = vec![FaultKind::Pause, FaultKind::Crash, FaultKind::Partition, FaultKind::ClockJump];
        Self { faults: SearchOptions::FAULTS, kinds, budget: SearchOptions::BUDGET }
    }
}

/// Options of `fencepost search`, and of the function `search` of the npm package.
#[derive(Clone, PartialEq, Debug)]
pub struct SearchOptions {
    /// Maximum number of faults in one run.
    pub faults: usize,
    /// `None` for the [faults of the table](CounterexampleSearch::with_faults_of_table).
    pub kinds: Option<Vec<FaultKind>>,
    /// Maximum number of simulations, including those that reduce the faults.
    pub budget: u64,
}

impl Default for SearchOptions {
    fn default() -> Self {
        Self { faults: Self::FAULTS, kinds: None, budget: Self::BUDGET }
    }
}

impl SearchOptions {
    /// Default of `faults`.
    pub const FAULTS: usize = 2;
    /// Greatest value of `faults` that a user can choose.
    pub const FAULTS_MAX: u64 = 8;
    /// Default of `budget`.
    pub const BUDGET: u64 = 10_000;

    /// Starts the search.
    ///
    /// # Errors
    /// If the document is invalid, or if the options allow no fault.
    pub fn start(self, document: &Document) -> Result<CounterexampleSearch, Problems> {
        let Self { faults, kinds, budget } = self;
        match kinds {
            Some(kinds) => CounterexampleSearch::new(document, Bounds { faults, kinds, budget }),
            None => CounterexampleSearch::with_faults_of_table(document, faults, budget),
        }
    }
}

/// Returns a fault with the sizes that it has in a combination. Those that aim at one message have none, and neither has a
/// crash without a restart, after which a worker can do no harm.
fn in_combinations(entry: &Entry, survey: &Survey) -> Vec<Entry> {
    let fault = &entry.fault;
    let is_aimed = matches!(fault.form, Form::PauseBeforeSend | Form::CUT_OFF | Form::LateMessage(..));
    let is_endless = fault.length.is_none() && !fault.form.kind().is_instant();
    if is_aimed || is_endless || entry.role == Role::Servers {
        return Vec::new();
    }
    if !fault.has_ends() {
        return vec![entry.clone()];
    }
    let restart = (entry.role == Role::Server && fault.form.kind().is_crash()).then_some(RESTART);
    survey.lengths.all().into_iter().chain(restart).map(|size| entry.clone().at_most(size)).collect()
}

/// Returns a sweep for each kind of fault: those of the holder, then those of the other processes, and then those of the
/// stores, which show a repeated write at once.
fn sweeps(survey: &Arc<Survey>, faults: Vec<Entry>, sought: Sought, budget: Budget) -> Vec<Sweep> {
    let group = |entry: &Entry| {
        (entry.role != Role::Holder, entry.role == Role::Store, entry.fault.form.kind() as usize)
    };
    let mut faults = faults;
    kernel::order::by_key(&mut faults, group);
    let of_group = |same: &[Entry]| Sweep::new(survey, Query::new(same.to_vec(), sought, budget));
    faults.chunk_by(|one, next| group(one) == group(next)).map(of_group).collect()
}

/// Search for a [`Counterexample`], which can be interrupted at any time.
#[derive(Debug)]
pub struct CounterexampleSearch {
    space: Arc<Space>,
    scope: SearchScope,
    plan: Plan,
    /// Parts of the current round.
    parts: Vec<Part>,
    budget: Work,
    /// Work of the earlier rounds.
    spent: Work,
    /// The runs of the earlier rounds.
    tally: Tally,
    end: Option<SearchEnd>,
}

impl CounterexampleSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// If the document is invalid, or if the bounds allow no fault.
    pub fn new(document: &Document, bounds: Bounds) -> Result<Self, Problems> {
        Self::start(
            document,
            bounds,
            Sought::AnyViolation,
            &|entry| entry.role != Role::Servers,
            Budget::ENDLESS,
        )
    }

    /// Starts a search with the faults of a [`LockTable`](crate::LockTable): at most this number in a run, in `budget`
    /// simulations. As there, a restart or a clock jump of all servers counts as one.
    ///
    /// # Errors
    /// If the document is invalid, or if one of the numbers is zero.
    pub fn with_faults_of_table(document: &Document, faults: usize, budget: u64) -> Result<Self, Problems> {
        let bounds = Bounds { faults, kinds: KINDS.to_vec(), budget };
        Self::start(document, bounds, Sought::AnyViolation, &|_| true, Budget::ENDLESS)
    }

    /// Starts a search for one fault that ends when it has an answer: after round 0 of its sweeps.
    pub(crate) fn for_one_fault(
        document: &Document,
        kinds: &[FaultKind],
        sought: Sought,
        is_wanted: &dyn Fn(&Entry) -> bool,
    ) -> Result<Self, Problems> {
        let bounds = Bounds { faults: 1, kinds: kinds.to_vec(), budget: u64::MAX };
        Self::start(document, bounds, sought, is_wanted, Budget::FIRST_ROUND)
    }

    fn start(
        document: &Document,
        bounds: Bounds,
        sought: Sought,
        is_wanted: &dyn Fn(&Entry) -> bool,
        of_sweeps: Budget,
    ) -> Result<Self, Problems> {
        let Bounds { faults, mut kinds, budget } = bounds;
        let mut document = document.clone();
        for fault in document.scenario()?.fault.iter().filter(|fault| fault.enabled()) {
            document.set(&Path::fault(fault.id(), FaultKey::ENABLED), "false")?;
        }
        let scenario = document.scenario()?;
        let problem = |message, hint: &str| document.problem_at("fault", message, Some(hint.to_owned()));
        let no_fault = || problem("there is no fault to try", "allow at least one fault of one kind");
        let survey = Arc::new(Survey::of(&document).ok_or_else(no_fault)?.0);
        let is_chosen = |entry: &Entry| {
            let fault = &entry.fault;
            // With one server, a crash of all is a crash of that one.
            let is_new = entry.role != Role::Servers || fault.on.len() > 1;
            is_new
                && fault.form.is_among(&kinds)
                && is_wanted(entry)
                && document.accepts_fault(fault.form.kind(), &fault.on[0])
        };
        let singles = survey.chosen(&is_chosen);
        if singles.is_empty() || faults == 0 {
            return Err(no_fault().into());
        }
        if budget == 0 {
            return Err(problem("the search has no budget", "allow at least one simulation").into());
        }
        let mut lengths: Vec<Span> = singles.iter().filter_map(|single| single.fault.size()).collect();
        kernel::order::by_key(&mut lengths, |length| std::cmp::Reverse(*length));
        lengths.dedup();
        let combined = survey.entries.iter().filter(|entry| faults > 1 && is_chosen(entry));
        let choices = combined.flat_map(|entry| in_combinations(entry, &survey)).collect();
        kinds.retain(|kind| singles.iter().any(|single| single.fault.form.kind() == *kind));
        let (last_start, has_store) = (survey.scenario.duration.0, !scenario.store.is_empty());
        let sweeps = sweeps(&survey, singles, sought, of_sweeps);
        let space = Arc::new(Space { document, duration: scenario.duration.0, survey, choices, sought });
        let without_faults =
            Part::new(space.clone(), Task::Judge(Vec::new()), Work { runs: 1, steps: STEPS_MAX });
        Ok(Self {
            scope: SearchScope { kinds, lengths, last_start, faults, has_store },
            plan: Plan::new(space.clone(), faults, sweeps),
            space,
            parts: vec![without_faults],
            budget: Work { runs: budget, steps: STEPS_MAX },
            spent: Work::default(),
            tally: Tally::default(),
            end: None,
        })
    }

    /// Ends the search when its runs have taken this number of simulation steps. Each part of the last
    /// round completes the run that it has begun.
    #[must_use]
    pub fn with_budget(mut self, steps: u64) -> Self {
        self.budget.steps = steps;
        self
    }

    /// Returns the number of simulation steps of all runs so far.
    pub fn cost(&self) -> u64 {
        self.spent_so_far().steps
    }

    fn spent_so_far(&self) -> Work {
        self.parts.iter().fold(self.spent, |sum, part| sum.plus(part.spent))
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            let Some(part) = self.round().into_iter().next() else { break };
            part.advance(1);
        }
        self.round().is_empty()
    }

    /// Returns independent parts, which can run on different threads. When they are over, the next call
    /// returns further ones. The search is over when there are none.
    pub fn round(&mut self) -> Vec<&mut dyn Search> {
        if self.end.is_none() && self.parts.iter().all(|part| part.is_over) {
            self.collect();
            self.end = self.begin_round().err();
        }
        self.parts.iter_mut().filter(|part| !part.is_over).map(|part| part as &mut dyn Search).collect()
    }

    /// Returns the used part of the budget, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let runs = self.spent_so_far().runs;
        let used = (runs as f64 / self.budget.runs as f64).max(self.cost() as f64 / self.budget.steps as f64);
        if self.end.is_some() { 1.0 } else { used.min(1.0) }
    }

    pub(crate) fn survey(&self) -> &Survey {
        &self.space.survey
    }

    /// Returns the number of runs with a violation that is not sought.
    pub(crate) fn other_violations(&self) -> u64 {
        self.tally.other_violations
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> SearchResult {
        self.result_of(&self.tally_so_far())
    }

    /// Returns the result with its meaning for the workers' program.
    pub fn answer(&self) -> SearchAnswer {
        let tally = self.tally_so_far();
        let records: Vec<&Record> = self.sweeps().map(|sweep| &sweep.record).collect();
        SearchAnswer {
            has_flaw: tally.found.as_ref().is_some_and(|found| found.goal.is_flaw()),
            repeats_write: tally.retry.is_some(),
            retry: tally.retry,
            gets_work_done: self.space.survey.gets_work_done,
            covered: Record::covered_by(&records, &self.space.survey.scenario),
            scenario: self.space.document.scenario().ok(),
            result: self.result_of(&tally),
        }
    }

    /// Returns the tally with the runs of the current round.
    fn tally_so_far(&self) -> Tally {
        let mut tally = self.tally.clone();
        self.parts.iter().flat_map(|part| &part.tried).for_each(|run| tally.add(run, &self.space));
        tally
    }

    /// Returns all sweeps, also those that have their turn.
    fn sweeps(&self) -> impl Iterator<Item = &Sweep> {
        let running = self
            .parts
            .iter()
            .filter_map(|part| if let Task::Sweep(_, sweep) = &part.task { Some(&**sweep) } else { None });
        self.plan.sweeps().chain(running)
    }

    fn result_of(&self, tally: &Tally) -> SearchResult {
        let (mut single_faults, mut untried_faults, mut proven) = (0, 0, 0.0);
        for sweep in self.sweeps() {
            let (tried, untried) = sweep.record.tried_and_untried();
            (single_faults, untried_faults) = (single_faults + tried, untried_faults + untried);
            proven += sweep.proven_starts();
        }
        let starts = proven / single_faults.max(1) as f64;
        let found = tally.found.as_ref().and_then(|found| found.result());
        let is_concurrent = |found: &Counterexample| {
            let run = found.document.scenario().map(|scenario| Trial::new(&scenario).judge());
            run.is_ok_and(|run| run.assessment.is_unsafe && run.assessment.data == Data::NotModelled)
        };
        SearchResult {
            is_concurrent: found.as_ref().is_some_and(is_concurrent),
            judged: if !self.space.survey.gets_work_done && found.is_none() { 0 } else { tally.judged },
            found,
            runs: self.spent_so_far().runs,
            covered: Coverage { single_faults, starts, untried_faults, ..tally.covered },
            unjudged: tally.unjudged.clone(),
            disruptions: tally.disruptions.clone(),
            scope: self.scope.clone(),
            end: self.end.unwrap_or(SearchEnd::Interrupted),
        }
    }

    /// After a lost grant, the sweeps complete round 0, in which a fault can also do damage.
    fn has_greatest_violation(&self) -> bool {
        match self.tally.found.as_ref().map(|found| found.goal) {
            Some(Violation::Unsafe) => true,
            Some(Violation::LostGrant) => !self.plan.awaits_first_round(),
            Some(Violation::RepeatedWrite) | None => false,
        }
    }

    /// Divides the rest of the budget among the next tasks.
    fn begin_round(&mut self) -> Result<(), SearchEnd> {
        let runs = self.budget.runs - self.spent.runs;
        let steps = self.budget.steps.saturating_sub(self.spent.steps);
        let tasks = if runs == 0 {
            return Err(SearchEnd::Runs);
        } else if steps == 0 {
            return Err(SearchEnd::Steps);
        } else if std::mem::take(&mut self.tally.has_news)
            && let Some(found) = &self.tally.found
        {
            vec![(Task::Shrink(found.start()), runs)]
        } else if self.has_greatest_violation() {
            Vec::new()
        } else {
            let affordable = steps.div_ceil((self.spent.steps / self.spent.runs.max(1)).max(1));
            // Rounds leave runs with which to reduce what they find, and combinations get half of the budget.
            self.plan.tasks(runs.min(affordable).div_ceil(4), self.progress() >= 0.5)
        };
        let all: u64 = tasks.iter().map(|(_, runs)| runs).sum();
        let part = |(task, runs)| {
            let steps = if runs == all { steps } else { steps / all * runs };
            Part::new(self.space.clone(), task, Work { runs, steps })
        };
        self.parts = tasks.into_iter().map(part).collect();
        if self.parts.is_empty() { Err(SearchEnd::Complete) } else { Ok(()) }
    }

    /// Takes the results of the current round.
    fn collect(&mut self) {
        for Part { task, spent, tried, .. } in std::mem::take(&mut self.parts) {
            self.spent = self.spent.plus(spent);
            match task {
                Task::Judge(_) | Task::Shrink(_) => {}
                Task::Events(faults, events) => self.plan.add_faults(&faults, events),
                Task::Sweep(index, sweep) => self.plan.take_back(index, *sweep),
            }
            for run in tried {
                self.tally.add(&run, &self.space);
                if run.violation.is_none() {
                    self.plan.consider(run.faults, &run.verdict);
                }
            }
        }
    }
}
