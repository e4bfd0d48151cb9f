//! The views of a run's explanation: the causes in its headline, and its focus.

use kernel::{FaultId, RecordId, SimTime, Span};

use super::banner::Banner;
use super::focus::{FaultDifference, FaultEffect, Focus, FocusStep};
use super::run::Run;
use crate::explain::candidates::Candidate;
use crate::explain::comparison::{Comparison, RunResult};
use crate::explain::readings::Reading;
use crate::explain::roles::FaultRole;
use crate::explain::steps::{Step, listed};
use crate::explain::{Attribution, Explainer};
use crate::judge::assessment::{Assessor, Rating};
use crate::judge::facts::{Clocks, FaultTarget};
use crate::judge::trial::Judged;
use crate::judge::verdict::verdict_number::VerdictNumber;
use crate::words::answer;
use crate::words::answer::brief::{self, BriefAnswer};
use crate::words::events::Headline;
use crate::words::explanation::Narrator;
use crate::words::verdict::{Summary, assumed_text, risk};

/// Returns the text that [`Run::explain`] gives to [`Headline::because`]. It names the faults and settings without which
/// the first sentence of the headline would be false.
pub fn causes(run: &Run) -> String {
    Explanation::tested(run).map_or_else(|| run.headline.because.clone(), |tested| tested.headline.because)
}

impl Run {
    /// Says what has changed since the run `before` an edit, in one or two sentences with at most 30 words: the first
    /// deciding event that differs, and the earlier result. Simulates nothing. Returns `None` if one of the simulations
    /// was stopped.
    pub fn answer_since(&self, before: &Self) -> Option<String> {
        if self.stopped_at.is_some() || before.stopped_at.is_some() {
            return None;
        }
        Some(self.compared_with(before, answer::of_edit))
    }

    /// Gives `tell` this run, the one `before` an edit, and their differences.
    pub(super) fn compared_with<T>(
        &self,
        before: &Self,
        tell: fn(&Assessor<'_>, &Assessor<'_>, &Comparison) -> T,
    ) -> T {
        let (own, other) = (self.assessor(), before.assessor());
        let mut earlier = RunResult::of(&other);
        earlier.translate(&before.topology, &self.topology);
        let comparison = Comparison::of(&RunResult::of(&own), &earlier, SimTime::ZERO, &self.scenario);
        tell(&own, &other, &comparison)
    }
}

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
    /// The banner before any move; `None` if the run has no verdict.
    pub(crate) banner: Option<Banner>,
    /// The answer about each fault, in the order of [`Focus::faults`].
    pub(crate) answers: Vec<BriefAnswer>,
    /// True if the banner's sentence says why a fault did no harm.
    pub(crate) names_safeguard: bool,
    /// The readings of clocks that decide the steps, in order of time.
    pub(crate) readings: Vec<Reading>,
    /// The grant of a lease that a server's clock has cut short, and the time that it lost.
    pub(crate) expired_early: Option<(RecordId, Span)>,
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
    pub(crate) fn estimated(assessor: &Assessor<'_>, clocks: &Clocks<'_>) -> Self {
        let mut explanation = Self::of(assessor, clocks, |explainer| explainer.estimate());
        explanation.basis.estimate = Some(explanation.headline.because.clone());
        explanation
    }

    /// Returns `None` if the run is a recording, was stopped, or is explained already.
    pub(crate) fn tested(run: &Run) -> Option<Self> {
        if !run.can_explain() {
            return None;
        }
        let mut explanation =
            Self::of(&run.assessor(), &Clocks::new(&run.trace), |explainer| explainer.test());
        if !explanation.focus.is_tested && !explanation.focus.cause.is_empty() {
            explanation.focus.cause.push_str(" This is an estimate: the run is too long to test it.");
        }
        Some(explanation)
    }

    fn of(
        assessor: &Assessor<'_>,
        clocks: &Clocks<'_>,
        attribute: fn(&Explainer<'_>) -> Attribution,
    ) -> Self {
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        let explainer = Explainer::new(assessor, clocks, assessment, &findings);
        let (attribution, narrator) = (attribute(&explainer), Narrator::new(&explainer));
        let steps = explainer.steps(&attribution);
        let records = |candidates: &[Candidate]| {
            candidates.iter().filter(|candidate| candidate.is_fault()).map(|fault| fault.record).collect()
        };
        let summary = Summary::with(assessor, assessment, &findings);
        let rating = Rating::of(assessor, assessment, &findings);
        let cause = narrator.cause_line(&attribution, &steps);
        let without_causes =
            (!attribution.is_tested).then(|| narrator.cause_line(&Attribution::default(), &steps));
        let confirmed = without_causes.as_ref().unwrap_or(&cause);
        let (headline, details) = summary.headline_and_details(rating);
        let verdict = narrator.headline(&attribution.causes, &steps);
        let steps = listed(steps);
        let basis = Basis {
            banner: Some(Banner {
                colour: rating.colour(),
                headline,
                cause: confirmed.sentence.clone(),
                details,
            }),
            answers: answers(assessor, &attribution, &confirmed.faults),
            names_safeguard: confirmed.names_safeguard,
            readings: steps.iter().filter_map(|step| step.reading).collect(),
            expired_early: explainer.subject.lease.map(|lease| lease.record).zip(explainer.expired_early()),
            numbers: explainer.numbers(),
            named: records(&attribution.causes),
            others: records(&attribution.others),
            line_without_causes: without_causes.map(|line| line.text),
            estimate: None,
            settled: attribution.settled,
        };
        let mut settings: Vec<_> = attribution
            .causes
            .iter()
            .filter_map(|cause| Some((cause.group()?, narrator.setting(cause))))
            .collect();
        settings.dedup_by_key(|(group, _)| *group);
        let shown = |step: Step<'_>| FocusStep {
            at: step.fact.at,
            process: step.fact.process,
            text: narrator.step(&step),
            subject: step.subject,
            writes: step.group.map(|group| group.writes).unwrap_or_default(),
        };
        let mut focus = Focus {
            cause: cause.text,
            availability: summary.besides(),
            summary: summary.lead,
            assumed: assumed_text(assessor.scenario, "in Tune"),
            risk: risk(assessor, explainer.finding).unwrap_or_default(),
            tone: rating.tone(),
            steps: steps.into_iter().map(shown).collect(),
            settings,
            processes: explainer.deciding_servers(),
            decisive: explainer.decisive(),
            faults: effects(assessor, &attribution),
            is_tested: attribution.is_tested,
            ..Focus::default()
        };
        focus.frame(explainer.activity, assessor.scenario);
        Self { headline: verdict, focus, basis }
    }
}

fn has_target(assessor: &Assessor<'_>, fault: FaultId) -> bool {
    let mut blocks = assessor.activity.facts.blocks.iter();
    blocks.any(|block| block.fault == fault && block.target != FaultTarget::NotFound)
}

/// `in_cause` are the faults that the banner's own sentence is about.
fn answers(assessor: &Assessor<'_>, attribution: &Attribution, in_cause: &[FaultId]) -> Vec<BriefAnswer> {
    let answer = |fault: FaultId| match attribution.faults.iter().find(|test| test.fault == fault) {
        Some(test) => brief::of_fault(assessor, test, in_cause.contains(&fault)),
        None if has_target(assessor, fault) => BriefAnswer::default(),
        None => {
            BriefAnswer { sentence: Some(brief::of_idle_fault(assessor, fault, true)), other_result: None }
        }
    };
    (0..).map(FaultId).take(assessor.activity.topology.faults.len()).map(answer).collect()
}

fn effects(assessor: &Assessor<'_>, attribution: &Attribution) -> Vec<FaultEffect> {
    let mut effects = FaultEffect::all_untested(assessor.activity.topology);
    for effect in
        effects.iter_mut().filter(|effect| attribution.is_tested && !has_target(assessor, effect.fault))
    {
        (effect.role, effect.text) = (FaultRole::None, answer::of_idle_fault(assessor, effect.fault, true));
    }
    for test in &attribution.faults {
        let difference = test.comparison.parting.map(|parting| {
            let [text, short_text] = answer::parting_labels(assessor, test.fault, parting);
            FaultDifference { at: parting.entry.at, process: parting.entry.process, text, short_text }
        });
        effects[usize::from(test.fault.0)] = FaultEffect {
            fault: test.fault,
            role: test.role,
            text: answer::of_fault(assessor, test),
            difference,
        };
    }
    effects
}
