//! Explains the first sentence of the headline.
//!
//! An explanation has causes (faults, wrong clocks and settings) and the consequences that lead from
//! them to the outcome. The trace suggests which candidates are causes; runs without them decide.

mod account;
mod cause_line;
mod consequences;
mod faults;
mod outcome;
mod reduce;
mod signs;
mod steps;
mod store_settings;
mod worker_settings;

use document::model::{Lock, Scenario, Store, Worker};
use kernel::{ProcessId, RecordId, SimTime};

pub(crate) use self::account::{Account, account};
use self::outcome::{Outcome, Subject};
use crate::VerdictNumber;
use crate::assessment::Assessor;
use crate::events::Phrase;
use crate::facts::Facts;
use crate::run::Run;
use crate::topology::Topology;
use crate::verdict::Activity;

/// Returns the final text for [`Headline::because`](crate::Headline::because). It names the faults and settings without which the
/// first sentence of the headline would be false.
///
/// Simulates the scenario without each of them. All these runs together take no more steps than one
/// simulation may. A recording and a stopped run keep their explanation.
pub fn causes(run: &Run) -> String {
    let decide = |explainer: &Explainer<'_>| explainer.text(&explainer.decided(run));
    let decided = if run.is_recorded() { None } else { with_explainer(run, decide) };
    decided.unwrap_or_else(|| run.headline.because.clone())
}

/// Returns the explanation that the trace alone suggests.
pub(crate) fn provisional(assessor: &Assessor<'_>, scenario: &Scenario) -> String {
    match Explainer::new(assessor, scenario) {
        Some(explainer) => explainer.text(&explainer.candidates()),
        None => consequences::stop_in_time(assessor).unwrap_or_default(),
    }
}

/// Records of faults and wrong clocks, divided by whether the headline of a run names them.
#[derive(Default)]
pub(super) struct HeadlineFaults {
    /// Numbers of the verdict that the headline explains.
    pub(super) numbers: &'static [VerdictNumber],
    pub(super) named: Vec<RecordId>,
    pub(super) others: Vec<RecordId>,
}

impl HeadlineFaults {
    /// Follows the explanation that the run has. Simulates only if that is a final one, and differs from the estimate.
    pub(super) fn of(run: &Run) -> Self {
        let divide = |explainer: &Explainer<'_>| {
            let mut faults = Self { numbers: explainer.numbers(), ..Self::default() };
            let mut candidates = explainer.candidates();
            if !run.is_recorded() && run.headline.because != explainer.text(&candidates) {
                candidates = explainer.decided(run);
            }
            for fault in candidates.iter().filter(|candidate| candidate.is_fault()) {
                if fault.is_cause { &mut faults.named } else { &mut faults.others }.push(fault.record);
            }
            faults
        };
        with_explainer(run, divide).unwrap_or_default()
    }
}

fn with_explainer<T>(run: &Run, explain: impl FnOnce(&Explainer<'_>) -> T) -> Option<T> {
    if run.stopped_at.is_some() {
        return None;
    }
    let assessor = Assessor::new(Activity::new(&run.facts, &run.topology, run.end()), &run.scenario, false);
    Explainer::new(&assessor, &run.scenario).as_ref().map(explain)
}

/// Part of an explanation.
#[derive(Clone)]
struct Clause {
    /// Time of the event, or at which the setting took effect.
    at: SimTime,
    text: Phrase,
}

/// A fault, a wrong clock or a setting that may be a cause.
#[derive(Clone)]
struct Candidate {
    clause: Clause,
    removal: Removal,
    /// Estimate from the trace, until [`reduce::decide`] replaces it.
    is_cause: bool,
    /// Record of the event of a fault or a wrong clock; [`RecordId::NONE`] for a setting.
    record: RecordId,
}

impl Candidate {
    fn setting(at: SimTime, text: Phrase, is_cause: bool, removal: Removal) -> Self {
        Self { clause: Clause { at, text }, removal, is_cause, record: RecordId::NONE }
    }

    /// Returns true for a fault or a wrong clock.
    fn is_fault(&self) -> bool {
        self.record != RecordId::NONE
    }
}

fn text_if(is_set: bool, text: &str) -> Option<String> {
    is_set.then(|| text.to_owned())
}

/// Change that takes a candidate out of a scenario.
#[derive(Clone, Copy)]
enum Removal {
    /// Removes the fault with this index in [`Topology::faults`].
    Fault(usize),
    /// Corrects the wall clock of the host with this index in [`Topology::hosts`].
    Offset(usize),
    /// Corrects the rate of that host's clocks.
    Drift(usize),
    /// Changes the worker with this index, or all workers.
    Worker(Option<usize>, fn(&mut Worker)),
    Store(usize, fn(&mut Store)),
    Lock(fn(&mut Lock)),
    Scenario(fn(&mut Scenario)),
}

#[derive(Clone, Copy)]
struct Explainer<'a> {
    assessor: &'a Assessor<'a>,
    activity: &'a Activity<'a>,
    facts: &'a Facts,
    topology: &'a Topology,
    scenario: &'a Scenario,
    outcome: Outcome,
    subject: Subject<'a>,
}

impl<'a> Explainer<'a> {
    /// Returns `None` if the first sentence reports nothing that has a cause.
    fn new(assessor: &'a Assessor<'a>, scenario: &'a Scenario) -> Option<Self> {
        let (outcome, subject) = outcome::of(assessor)?;
        Some(Self::about(assessor, scenario, outcome, subject))
    }

    fn about(
        assessor: &'a Assessor<'a>,
        scenario: &'a Scenario,
        outcome: Outcome,
        subject: Subject<'a>,
    ) -> Self {
        let activity = &assessor.activity;
        Self {
            assessor,
            activity,
            facts: activity.facts,
            topology: activity.topology,
            scenario,
            outcome,
            subject,
        }
    }

    fn candidates(&self) -> Vec<Candidate> {
        let mut all = self.faults();
        self.lock_settings(&mut all);
        self.worker_settings(&mut all);
        self.store_settings(&mut all);
        self.network_settings(&mut all);
        all
    }

    /// Returns the candidates after runs without them.
    fn decided(&self, run: &Run) -> Vec<Candidate> {
        let mut candidates = self.candidates();
        reduce::decide(run, self, &mut candidates);
        candidates
    }

    fn name(&self, process: ProcessId) -> &'a str {
        self.topology.name(process)
    }

    /// Joins the causes and their consequences in order of time.
    fn text(&self, candidates: &[Candidate]) -> String {
        let causes: Vec<_> = candidates.iter().filter(|candidate| candidate.is_cause).cloned().collect();
        let consequences = self.consequences(&causes);
        let causes = causes.iter().map(|cause| (&cause.clause, cause.is_fault()));
        let mut clauses: Vec<_> =
            causes.chain(consequences.iter().map(|clause| (clause, false))).enumerate().collect();
        kernel::order::by_key(&mut clauses, |(place, (clause, _))| (clause.at, *place));
        clauses.dedup_by_key(|(_, (clause, _))| &clause.text);

        let name = self.subject.worker.map_or("", |worker| self.name(worker));
        // "it" is clear only after a clause whose subject is the same worker.
        let mut follows_worker = false;
        let parts = clauses.into_iter().map(|(_, (Clause { text, .. }, is_fault))| {
            let part = if follows_worker && !is_fault { text.with_pronoun(name) } else { text.clone() };
            follows_worker = text.is_by(name);
            part
        });
        sentence(parts, "; ")
    }
}

/// Joins phrases to one sentence; empty without any.
fn sentence(parts: impl Iterator<Item = Phrase>, separator: &str) -> String {
    parts.reduce(|all, next| all.join(separator, &next)).map_or_else(String::new, |all| all.sentence())
}
