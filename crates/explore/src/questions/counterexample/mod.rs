//! Faults that make a scenario do harm.
//!
//! [`CounterexampleSearch`] disables the faults of the document and adds those of the catalogue. The probes of the verdict
//! come first. Single faults follow, at their listed starts and then at the other times.
//! Last come combinations: the same fault of several processes at once, and then further faults for the runs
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
mod probing;
mod result;
mod shrink;

use std::sync::Arc;

use document::model::{At, Fault, FaultKind};
use document::text::{exact_time, join_words, rounded_length};
use document::{Document, FaultKey, Path, Problems};
use kernel::Span;
use scenario::{Availability, Data, Trial, Unsettled, simulate, topology};

use self::part::{Part, Placed, Space, Task, Tried};
use self::plan::Plan;
use self::probing::Flaw;
pub use self::result::{
    Counterexample, Coverage, Disruption, SearchAnswer, SearchEnd, SearchResult, SearchScope,
};
use self::shrink::Shrinking;
pub(crate) use self::shrink::{rounded_up, roundest};
use crate::kit::catalogue::{Entry, Role};
use crate::kit::labels::faults::limits;
use crate::kit::labels::instruction::instruction;
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::outcome::Outcome;
use crate::kit::runner::Work;
use crate::kit::search::{STEPS_MAX, Search};
use crate::kit::survey::Survey;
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
        Self { faults: 2, kinds, budget: 10_000 }
    }
}

/// Returns false for the faults that the probes and the combinations cover, and for a crash without a restart, after which
/// a worker can do no harm.
fn is_single(entry: &Entry) -> bool {
    let is_probed = matches!(entry.fault.form, Form::PauseBeforeSend | Form::CUT_OFF);
    let is_endless = entry.fault.length.is_none() && !entry.fault.form.kind().is_instant();
    !is_probed && !is_endless && entry.role != Role::Servers
}

/// Findings of a search with one fault.
pub(crate) struct SingleFault {
    /// The document with a violation that another lock or store could prevent.
    pub(crate) flaw: Option<Document>,
    /// The fault of that document, and its start; `None` if it needs none.
    pub(crate) fault: Option<(NewFault, Span)>,
    /// True if that violation is a lost grant without damage.
    pub(crate) loses_only_grant: bool,
    /// A fault after which a worker applies its own write twice.
    pub(crate) repeat: Option<NewFault>,
    /// True if the budget ended before each fault was tried.
    pub(crate) is_cut_short: bool,
    pub(crate) work: Work,
}

/// Search for a [`Counterexample`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct CounterexampleSearch {
    space: Arc<Space>,
    scope: SearchScope,
    plan: Plan,
    /// Parts of the current round.
    parts: Vec<Part>,
    budget: Work,
    /// Work of the earlier rounds.
    spent: Work,
    /// Longest takeover without faults.
    takeover: Span,
    /// Faults to reduce in the next round, and the latest ones that have had their round.
    to_reduce: Option<Shrinking>,
    reduced: Option<Shrinking>,
    /// The first of the latest faults, before it was reduced.
    first_fault: Option<NewFault>,
    /// True if a run has shown damage from a repeated write.
    repeats_write: bool,
    /// The first fault with which that was seen.
    repeat: Option<NewFault>,
    /// Number of runs with a violation that is not sought.
    other_violations: u64,
    /// True if the run without faults gets no work done.
    does_no_work: bool,
    covered: Coverage,
    judged: u64,
    unjudged: Vec<(Unsettled, u64)>,
    disruptions: Vec<Disruption>,
    end: Option<SearchEnd>,
}

impl CounterexampleSearch {
    /// Starts a search.
    ///
    /// # Errors
    /// If the document is invalid, or if the bounds allow no fault.
    pub fn new(document: &Document, bounds: Bounds) -> Result<Self, Problems> {
        Self::seeking(document, bounds, Sought::AnyViolation)
    }

    pub(crate) fn seeking(document: &Document, bounds: Bounds, sought: Sought) -> Result<Self, Problems> {
        Self::among(document, bounds, sought, &|_| true)
    }

    /// Starts a search with only some of the faults that the bounds allow.
    pub(crate) fn among(
        document: &Document,
        bounds: Bounds,
        sought: Sought,
        is_wanted: &dyn Fn(Form) -> bool,
    ) -> Result<Self, Problems> {
        let Bounds { faults, mut kinds, budget } = bounds;
        let mut document = document.clone();
        for fault in document.scenario()?.fault.iter().filter(|fault| fault.enabled()) {
            document.set(&Path::fault(fault.id(), FaultKey::ENABLED), "false")?;
        }
        let scenario = document.scenario()?;
        let problem = |message, hint: &str| document.problem_at("fault", message, Some(hint.to_owned()));
        let no_fault = || problem("there is no fault to try", "allow at least one fault of one kind");
        let (survey, _) = Survey::of(&document, None).ok_or_else(no_fault)?;
        let is_chosen = |entry: &Entry| {
            let form = entry.fault.form;
            form.is_among(&kinds)
                && is_wanted(form)
                && is_single(entry)
                && document.accepts_fault(form.kind(), &entry.fault.on[0])
        };
        let choices = survey.chosen(&is_chosen);
        if choices.is_empty() || faults == 0 {
            return Err(no_fault().into());
        }
        if budget == 0 {
            return Err(problem("the search has no budget", "allow at least one simulation").into());
        }
        kinds.retain(|kind| choices.iter().any(|choice| choice.fault.form.kind() == *kind));
        let mut lengths = survey.lengths.all();
        lengths.retain(|length| choices.iter().any(|choice| choice.fault.size() == Some(*length)));
        let (last_start, has_store) = (scenario.duration.0, !scenario.store.is_empty());
        let space = Arc::new(Space { document, survey, choices, sought });
        let without_faults =
            Part::new(space.clone(), Task::Judge(Vec::new()), Work { runs: 1, steps: STEPS_MAX });
        Ok(Self {
            scope: SearchScope { kinds, lengths, last_start, faults, has_store },
            plan: Plan::new(space.clone(), faults, last_start),
            space,
            parts: vec![without_faults],
            budget: Work { runs: budget, steps: STEPS_MAX },
            spent: Work::default(),
            takeover: Span::ZERO,
            to_reduce: None,
            reduced: None,
            first_fault: None,
            repeats_write: false,
            repeat: None,
            other_violations: 0,
            does_no_work: false,
            covered: Coverage::default(),
            judged: 0,
            unjudged: Vec::new(),
            disruptions: Vec::new(),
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
        self.spent.steps + self.parts.iter().map(|part| part.spent.steps).sum::<u64>()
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
        let runs = self.spent.runs + self.parts.iter().map(|part| part.spent.runs).sum::<u64>();
        let used = (runs as f64 / self.budget.runs as f64).max(self.cost() as f64 / self.budget.steps as f64);
        if self.end.is_some() { 1.0 } else { used.min(1.0) }
    }

    pub(crate) fn survey(&self) -> &Survey {
        &self.space.survey
    }

    /// Returns the number of runs with a violation that is not sought.
    pub(crate) const fn other_violations(&self) -> u64 {
        self.other_violations
    }

    /// Returns the findings of a search with one fault.
    pub(crate) fn single_fault(self) -> SingleFault {
        let (result, search) = self.collected();
        let has_flaw = search.found().is_some_and(|found| found.goal.is_flaw());
        let flaw = if has_flaw { result.found.map(|found| found.document) } else { None };
        let scenario = flaw.as_ref().and_then(|document| document.scenario().ok());
        let loses_only_grant =
            scenario.is_some_and(|scenario| !Trial::new(&scenario).settle().assessment.is_unsafe);
        let reduced = |document: &Document| {
            let fault = document.scenario().ok()?.fault.into_iter().find(Fault::enabled)?;
            let At::Instant(at) = fault.at() else { return None };
            Some((NewFault { length: fault.span().map(Span::from), ..search.first_fault.clone()? }, at.0))
        };
        SingleFault {
            fault: flaw.as_ref().and_then(reduced),
            flaw,
            loses_only_grant,
            repeat: search.repeat.clone(),
            is_cut_short: !has_flaw && result.covered.untried_faults > 0,
            work: Work { runs: search.spent.runs, steps: search.spent.steps },
        }
    }

    /// Returns the intermediate or final result.
    pub fn result(&self) -> SearchResult {
        self.clone().collected().0
    }

    /// Returns the result with its meaning for the workers' program. Simulates the run that was found once more.
    pub fn answer(&self) -> SearchAnswer {
        let (result, search) = self.clone().collected();
        let shown =
            result.found.as_ref().and_then(|found| Some((&found.document, found.document.scenario().ok()?)));
        SearchAnswer {
            instruction: shown.and_then(|(document, scenario)| instruction(document, &simulate(&scenario))),
            has_flaw: search.found().is_some_and(|found| found.goal.is_flaw()),
            repeats_write: search.repeats_write,
            gets_work_done: !search.does_no_work,
            limits: self
                .space
                .document
                .scenario()
                .ok()
                .and_then(|scenario| limits(&scenario, &result.scope.kinds)),
            result,
        }
    }

    /// Returns the result, and the search with the results of its current round.
    fn collected(mut self) -> (SearchResult, Self) {
        self.collect();
        let (single_faults, starts) = self.plan.examined_singles();
        let untried_faults = self.space.choices.len() - single_faults;
        let found = self.found().and_then(Shrinking::result);
        let is_concurrent = |found: &Counterexample| {
            let run = found.document.scenario().map(|scenario| Trial::new(&scenario).judge());
            run.is_ok_and(|run| run.assessment.is_unsafe && run.assessment.data == Data::NotModelled)
        };
        let result = SearchResult {
            concurrent: found.clone().filter(is_concurrent),
            judged: if self.does_no_work && found.is_none() { 0 } else { self.judged },
            found,
            runs: self.spent.runs,
            covered: Coverage { single_faults, starts, untried_faults, ..self.covered },
            unjudged: self.unjudged.clone(),
            disruptions: self.disruptions.clone(),
            scope: self.scope.clone(),
            end: self.end.unwrap_or(SearchEnd::Interrupted),
        };
        (result, self)
    }

    /// Returns the faults with the greatest violation.
    fn found(&self) -> Option<&Shrinking> {
        self.to_reduce.as_ref().or(self.reduced.as_ref())
    }

    /// Divides the rest of the budget among the next tasks.
    fn begin_round(&mut self) -> Result<(), SearchEnd> {
        let runs = self.budget.runs - self.spent.runs;
        let steps = self.budget.steps.saturating_sub(self.spent.steps);
        let tasks = if runs == 0 {
            return Err(SearchEnd::Runs);
        } else if steps == 0 {
            return Err(SearchEnd::Steps);
        } else if let Some(found) = self.to_reduce.take() {
            vec![(Task::Shrink(Box::new(found)), runs)]
        } else if self.found().is_some_and(|found| found.goal.is_flaw()) {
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
        for Part { task, spent, tried, does_no_work, .. } in std::mem::take(&mut self.parts) {
            self.does_no_work |= does_no_work;
            self.spent = self.spent.plus(spent);
            match task {
                Task::Judge(_) => {}
                Task::Events(faults, events) => self.plan.add_faults(&faults, events),
                Task::Single(single) => self.plan.take_back(single),
                Task::Probe(probing) => {
                    self.repeats_write |= probing.found.repeat.is_some();
                    self.repeat = self.repeat.take().or(probing.found.repeat);
                    if let Some(Flaw { fault, document, id, violation }) = probing.found.flaw {
                        self.first_fault = Some(fault);
                        self.to_reduce =
                            Some(Shrinking::new(violation, self.space.sought, document, vec![id]));
                    }
                }
                Task::Shrink(found) => self.reduced = Some(*found),
            }
            for run in tried {
                self.count(&run);
                let Some(violation) = run.violation else {
                    self.other_violations += u64::from(run.outcome == Outcome::Harm);
                    self.plan.consider(run.faults, &run.verdict);
                    continue;
                };
                let fault = run.faults.first().map(|(choice, _)| self.space.choices[*choice].fault.clone());
                if violation == Violation::RepeatedWrite {
                    self.repeats_write = true;
                    self.repeat = self.repeat.take().or_else(|| fault.clone());
                }
                if self.found().is_none_or(|known| known.goal < violation)
                    && let Ok((document, ids)) = self.space.with_faults(&run.faults)
                {
                    self.first_fault = fault;
                    self.to_reduce = Some(Shrinking::new(violation, self.space.sought, document, ids));
                }
            }
        }
    }

    /// Counts what a run has reached.
    fn count(&mut self, Tried { faults, outcome, verdict, assessment, .. }: &Tried) {
        if faults.is_empty() {
            self.takeover = verdict.longest_takeover;
        }
        self.covered.combinations += u64::from(faults.len() > 1);
        self.covered.takeovers += u64::from(verdict.longest_takeover > self.takeover);
        self.covered.late_writes += u64::from(verdict.stale_accepted + verdict.stale_rejected > 0);
        self.covered.rejected_tokens += u64::from(verdict.stale_rejected > 0);
        if let Some(why) =
            assessment.unsettled.filter(|_| *outcome == Outcome::Unknown && !assessment.is_unsafe)
        {
            match self.unjudged.iter_mut().find(|(known, _)| *known == why) {
                Some((_, runs)) => *runs += 1,
                None => self.unjudged.push((why, 1)),
            }
            return;
        }
        self.judged += 1;
        let availability = assessment.availability;
        if let Some(known) = self.disruptions.iter_mut().find(|known| known.availability == availability) {
            known.runs += 1;
        } else if availability != Availability::Ok {
            let first = self.describe(faults).unwrap_or_else(|| "no fault".to_owned());
            let place = self.disruptions.partition_point(|worse| worse.availability > availability);
            self.disruptions.insert(place, Disruption { availability, runs: 1, first });
        }
    }

    /// Returns faults in words, if there are any.
    fn describe(&self, faults: &[Placed]) -> Option<String> {
        let (topology, _) = topology::plan(&self.space.with_faults(faults).ok()?.0.scenario().ok()?);
        let named = topology.faults.iter().zip(faults);
        let texts: Vec<String> = named
            .map(|(fault, (_, start))| {
                let lasts =
                    fault.span.map_or_else(String::new, |span| format!(" for {}", rounded_length(span)));
                format!("{} at {}{lasts}", fault.noun(), exact_time(*start))
            })
            .collect();
        (!texts.is_empty()).then(|| join_words(&texts, "and"))
    }
}
