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

mod plan;
mod result;
mod rounds;
mod shrink;
mod space;
mod tally;

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, FaultKey, Path, Problems};
use kernel::Span;
use scenario::{Data, Trial};

use self::plan::Plan;
pub use self::result::Coverage;
pub(crate) use self::result::Disruption;
pub use self::result::SearchScope;
pub use self::result::{Counterexample, SearchAnswer, SearchEnd, SearchResult};
use self::rounds::{Findings, Rounds};
pub(crate) use self::shrink::rounded_up;
use self::space::Space;
use crate::kit::catalogue::{Entry, KINDS, RESTART, Role};
use crate::kit::lab::{Shared, Task};
use crate::kit::new_fault::Form;
use crate::kit::search::{STEPS_MAX, Search, Work};
use crate::kit::sweep::{Budget, Query, Record, Survey, Sweep};
use crate::kit::violation::Sought;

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
    found: Shared<Findings>,
    task: Task,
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
        let found = Shared::new(Findings::new(&sweeps));
        let plan = Plan::new(Arc::clone(&space), faults, sweeps);
        let task = Task::new(Work { runs: budget, steps: STEPS_MAX }, |lab| {
            Rounds { lab, space: Arc::clone(&space), plan, found: found.clone() }.run()
        });
        Ok(Self { space, scope: SearchScope { kinds, lengths, last_start, faults, has_store }, found, task })
    }

    /// Ends the search when its runs have taken this number of simulation steps. Each part of the last
    /// round completes the run that it has begun.
    #[must_use]
    pub fn with_budget(self, steps: u64) -> Self {
        self.task.lab.set_budget(Work { steps, ..self.task.lab.budget() });
        self
    }

    /// Returns the number of simulation steps of all runs so far.
    pub fn cost(&self) -> u64 {
        self.task.spent().steps
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns independent parts, which can run on different threads. When they are over, the next call
    /// returns further ones. The search is over when there are none.
    pub fn round(&mut self) -> Vec<&mut dyn Search> {
        self.task.parts()
    }

    /// Returns the used part of the budget, from 0 to 1.
    pub fn progress(&self) -> f64 {
        if self.task.is_over() { 1.0 } else { self.task.spent().share_of(self.task.lab.budget()) }
    }

    pub(crate) fn survey(&self) -> &Survey {
        &self.space.survey
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> SearchResult {
        self.answer().result
    }

    /// Returns the result with its meaning for the workers' program.
    pub fn answer(&self) -> SearchAnswer {
        let mut findings = self.found.get();
        findings.collect(&self.space);
        let (Findings { tally, swept, .. }, survey) = (&findings, self.survey());
        let records: Vec<&Record> = swept.iter().map(|(record, _)| record).collect();
        SearchAnswer {
            has_flaw: tally.found.as_ref().is_some_and(|found| found.goal.is_flaw()),
            repeats_write: tally.retry.is_some(),
            retry: tally.retry,
            other_violations: tally.other_violations,
            gets_work_done: survey.gets_work_done,
            covered: Record::covered_by(&records, &survey.scenario),
            scenario: self.space.document.scenario().ok(),
            result: self.result_of(findings),
        }
    }

    fn result_of(&self, Findings { tally, swept, end, .. }: Findings) -> SearchResult {
        let (mut single_faults, mut untried_faults, mut proven) = (0, 0, 0.0);
        for (record, proven_starts) in swept {
            let (tried, untried) = record.tried_and_untried();
            (single_faults, untried_faults) = (single_faults + tried, untried_faults + untried);
            proven += proven_starts;
        }
        let starts = proven / single_faults.max(1) as f64;
        let found = tally.found.and_then(|found| found.result());
        let is_concurrent = |found: &Counterexample| {
            let run = found.document.scenario().map(|scenario| Trial::new(&scenario).judge());
            run.is_ok_and(|run| run.assessment.is_unsafe && run.assessment.data == Data::NotModelled)
        };
        SearchResult {
            is_concurrent: found.as_ref().is_some_and(is_concurrent),
            judged: if !self.survey().gets_work_done && found.is_none() { 0 } else { tally.judged },
            found,
            runs: self.task.spent().runs,
            covered: Coverage { single_faults, starts, untried_faults, ..tally.covered },
            unjudged: tally.unjudged,
            disruptions: tally.disruptions,
            scope: self.scope.clone(),
            end,
        }
    }
}
