//! The one explanation of a run. The headline, the focus and the chains of events are views of it.
//!
//! 1. The assessment ranks the findings, and `outcome` finds the first case of the first one.
//! 2. `candidates` lists the faults, wrong clocks and settings that may be its causes. The trace gives an estimate.
//! 3. Runs without them decide: `reduce` finds the causes, and `roles` says what each fault did.
//! 4. `steps` collects the events from the causes and protections to the finding.

mod candidates;
mod cause_line;
mod clauses;
pub(crate) mod clocks;
pub(crate) mod deciding_clock;
mod framing;
mod outcome;
pub(crate) mod overlaps;
mod reduce;
mod roles;
mod steps;
mod trials;

use document::model::{Scenario, Shape};
use kernel::{ProcessId, RecordId, SimTime};

use self::candidates::Candidate;
use self::outcome::{Outcome, Subject};
pub use self::roles::skew_reason;
use self::steps::Step;
use self::trials::Trials;
use crate::judge::assessment::{Assessment, Assessor, Finding, Findings, assumed_text};
use crate::judge::facts::Facts;
use crate::judge::trial::Judged;
use crate::judge::verdict::Activity;
use crate::judge::verdict::verdict_number::VerdictNumber;
use crate::present::focus::{FaultEffect, Focus};
use crate::present::run::Run;
use crate::words::events::Headline;
use crate::words::sentence::Phrase;
use crate::world::topology::Topology;

/// Returns the text that [`Run::explain`] gives to [`Headline::because`]. It names the faults and settings without which
/// the first sentence of the headline would be false.
pub fn causes(run: &Run) -> String {
    Explanation::tested(run).map_or_else(|| run.headline.because.clone(), |tested| tested.headline.because)
}

/// The views of an explanation.
pub(crate) struct Explanation {
    pub(crate) headline: Headline,
    pub(crate) focus: Focus,
    pub(crate) basis: Basis,
}

/// The part of an explanation that a run keeps for later views.
#[derive(Clone, Debug, Default)]
pub(crate) struct Basis {
    /// Numbers of the verdict that are explained.
    pub(crate) numbers: &'static [VerdictNumber],
    /// Records of the faults and wrong clocks that are causes, and of the others.
    pub(crate) named: Vec<RecordId>,
    pub(crate) others: Vec<RecordId>,
    /// [`Focus::cause`] without any cause, while the causes are an estimate.
    pub(crate) line_without_causes: Option<String>,
    /// [`Headline::because`], if it is an estimate that no test has tried to replace.
    pub(crate) estimate: Option<String>,
    /// Result of the run after it has settled, if a test has needed it.
    pub(crate) settled: Option<Judged>,
}

impl Basis {
    /// Returns the basis of a run's headline, to which a program may have given the result of [`causes`].
    pub(crate) fn of_headline(run: &Run) -> Self {
        let is_replaced =
            run.basis.estimate.as_ref().is_some_and(|estimate| *estimate != run.headline.because);
        let tested = if is_replaced { Explanation::tested(run) } else { None };
        tested.map_or_else(|| run.basis.clone(), |tested| tested.basis)
    }
}

impl Explanation {
    /// Returns the explanation that the trace alone suggests.
    pub(crate) fn estimated(assessor: &Assessor<'_>, scenario: &Scenario) -> Self {
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        let explainer = Explainer::new(assessor, scenario, assessment, &findings);
        let mut explanation = explainer.views(Attribution::of(&explainer.candidates(), explainer.topology));
        explanation.basis.estimate = Some(explanation.headline.because.clone());
        explanation
    }

    /// Returns `None` if the run is a recording, was stopped, or is explained already.
    pub(crate) fn tested(run: &Run) -> Option<Self> {
        if !run.can_explain() {
            return None;
        }
        let assessor =
            Assessor::new(Activity::new(&run.facts, &run.topology, run.end()), &run.scenario, false);
        let findings = assessor.findings(run.assessment);
        let explainer = Explainer::new(&assessor, &run.scenario, run.assessment, &findings);
        let mut candidates = explainer.candidates();
        let mut trials = Trials::new(&explainer, &candidates);
        let is_tested = reduce::decide(&mut trials, &mut candidates).is_some();
        let mut attribution = Attribution::of(&candidates, &run.topology);
        if is_tested {
            attribution.is_tested = true;
            roles::assign(run, &mut trials, &candidates, &mut attribution);
        }
        let mut explanation = explainer.views(attribution);
        explanation.basis.settled = trials.settled;
        if !is_tested && !explanation.focus.cause.is_empty() {
            explanation.focus.cause.push_str(" This is an estimate: the run is too long to test it.");
        }
        Some(explanation)
    }
}

/// The part that each candidate plays.
#[derive(Default)]
struct Attribution {
    causes: Vec<Candidate>,
    others: Vec<Candidate>,
    /// Those of the others that the steps need, such as a fault without which the run is worse.
    influences: Vec<Candidate>,
    /// Those of the causes and influences through which the subject lost its lock.
    behind_loss: Vec<Candidate>,
    /// Those of the causes without which the run has less of its finding.
    aggravating: Vec<Candidate>,
    /// Those of the causes without which the run has as much of its finding, in another way.
    dispensable: Vec<Candidate>,
    /// Clause about the first fault that kept the run from being worse.
    prevention: Option<Phrase>,
    faults: Vec<FaultEffect>,
    is_tested: bool,
}

impl Attribution {
    fn of(candidates: &[Candidate], topology: &Topology) -> Self {
        let (causes, others): (Vec<_>, Vec<_>) =
            candidates.iter().cloned().partition(|candidate| candidate.is_cause);
        let faults = FaultEffect::all_untested(topology);
        Self { behind_loss: causes.clone(), causes, others, faults, ..Self::default() }
    }
}

/// Part of an explanation.
#[derive(Clone)]
struct Clause {
    /// Time of the event, or at which the setting took effect.
    at: SimTime,
    text: Phrase,
}

/// A run with its first finding and the first case of that.
#[derive(Clone, Copy)]
struct Explainer<'a> {
    assessor: &'a Assessor<'a>,
    activity: &'a Activity<'a>,
    facts: &'a Facts,
    topology: &'a Topology,
    scenario: &'a Scenario,
    assessment: Assessment,
    findings: &'a Findings,
    finding: Finding,
    outcome: Outcome,
    subject: Subject<'a>,
}

impl<'a> Explainer<'a> {
    fn new(
        assessor: &'a Assessor<'a>,
        scenario: &'a Scenario,
        assessment: Assessment,
        findings: &'a Findings,
    ) -> Self {
        let (activity, finding) = (&assessor.activity, findings.first());
        let Activity { facts, topology, .. } = *activity;
        let (outcome, subject) = outcome::of(assessor, finding);
        Self {
            assessor,
            activity,
            facts,
            topology,
            scenario,
            assessment,
            findings,
            finding,
            outcome,
            subject,
        }
    }

    fn name(&self, process: ProcessId) -> &'a str {
        self.topology.name(process)
    }

    fn has_lock(&self) -> bool {
        self.topology.shape != Shape::NoService
    }

    fn views(&self, attribution: Attribution) -> Explanation {
        let Self { assessor, assessment, findings, finding, .. } = *self;
        let steps = steps::of(*self, &attribution);
        let because = self.because(&attribution.causes, &steps);
        let records = |candidates: &[Candidate]| {
            candidates.iter().filter(|candidate| candidate.is_fault()).map(|fault| fault.record).collect()
        };
        let basis = Basis {
            numbers: self.numbers(),
            named: records(&attribution.causes),
            others: records(&attribution.others),
            line_without_causes: (!attribution.is_tested)
                .then(|| self.cause_line(&Attribution::default(), &steps)),
            estimate: None,
            settled: None,
        };
        let mut focus = Focus {
            summary: assessor.summary(finding, assessment),
            cause: self.cause_line(&attribution, &steps),
            availability: assessor.outage(findings).or_else(|| assessor.change_of_leader(findings)),
            assumed: assumed_text(self.scenario, "in Tune"),
            risk: self.risk().unwrap_or_default(),
            tone: findings.tone(assessment),
            steps: steps::listed(steps),
            settings: framing::settings(&attribution.causes),
            processes: self.deciding_servers(),
            decisive: self.decisive(),
            faults: attribution.faults,
            is_tested: attribution.is_tested,
            ..Focus::default()
        };
        focus.frame(self.activity, self.scenario);
        Explanation {
            headline: Headline { because, ..assessor.headline(assessment, findings) },
            focus,
            basis,
        }
    }

    /// See [`Focus::risk`].
    fn risk(&self) -> Option<String> {
        let store = self.assessor.unchecked_store()?;
        let is_shown_by_run = self.finding.is_unsafe() || self.assessor.verdict.stale_accepted > 0;
        (!is_shown_by_run).then(|| format!("No damage in this run, but {store} accepts every write."))
    }

    /// Joins the causes and the steps that link them to the finding, in order of time.
    fn because(&self, causes: &[Candidate], steps: &[Step]) -> String {
        let causes = if self.finding == Finding::Nothing { &[] } else { causes };
        let causes = causes.iter().map(|cause| (&cause.clause, cause.is_fault()));
        let links = steps.iter().filter_map(|step| Some((step.link.as_ref()?, false)));
        let mut clauses: Vec<_> = causes.chain(links).enumerate().collect();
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
        parts.reduce(|all, next| all.join("; ", &next)).map_or_else(String::new, |all| all.sentence())
    }
}
