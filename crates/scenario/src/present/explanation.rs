//! Makes the views of a run's account: its headline and its focus. The banner shows a part of the focus.

use actors::types::SimTypes;
use explain::account::Account;
use explain::candidates::Candidate;
use explain::comparison::{Comparison, RunResult};
use explain::explainer::{Attribution, Explainer};
use explain::readings::Reading;
use explain::steps::{Event, Step, listed};
use explain::words::answer;
use explain::words::events::Headline;
use explain::words::explanation::Narrator;
use explain::words::verdict::{Summary, assumed_text, risk};
use judge::assessment::{Assessor, Rating};
use judge::facts::Clocks;
use judge::logs::LazyLogs;
use judge::trial::Judged;
use judge::verdict::verdict_number::VerdictNumber;
use kernel::{RecordId, SimTime, Span, Trace};

use super::focus::{FaultEffect, Focus, FocusStep, WaitPart};
use super::run::Run;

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
        let (own, other) = (self.assessor(), before.assessor());
        let mut earlier = RunResult::of(&other);
        earlier.translate(&before.topology, &self.topology);
        let comparison = Comparison::of(&RunResult::of(&own), &earlier, SimTime::ZERO, &self.scenario);
        Some(answer::of_edit(&own, &other, &comparison))
    }
}

pub(crate) struct Explanation {
    pub(crate) headline: Headline,
    pub(crate) focus: Focus,
    pub(crate) basis: Basis,
}

/// The part of an account that a run keeps for later views.
#[derive(Clone, Debug, Default)]
pub(crate) struct Basis {
    /// Numbers of the verdict that are explained.
    pub(crate) numbers: &'static [VerdictNumber],
    /// Records of the faults and wrong clocks that are causes, and of the others.
    pub(crate) named: Vec<RecordId>,
    pub(crate) others: Vec<RecordId>,
    /// True if the causes come from the trace alone, and no test has tried to replace them.
    pub(crate) is_estimate: bool,
    /// Result of the run after it has settled, if a test has needed it.
    pub(crate) settled: Option<Judged>,
    /// `None` if the run has no verdict.
    pub(crate) rating: Option<Rating>,
    /// The readings of clocks that decide the steps, in order of time.
    pub(crate) readings: Vec<Reading>,
    /// The grant of a lease that a server's clock has cut short, and the time that it lost.
    pub(crate) expired_early: Option<(RecordId, Span)>,
}

impl Basis {
    fn of(Account { run, rating, attribution, .. }: &Account<'_>, listed: &[&Step<'_>]) -> Self {
        let records = |candidates: &[Candidate]| {
            candidates.iter().filter(|candidate| candidate.is_fault()).map(|fault| fault.record).collect()
        };
        Self {
            rating: Some(*rating),
            readings: listed.iter().filter_map(|step| step.reading).collect(),
            expired_early: run.subject.lease.map(|lease| lease.record).zip(run.expired_early()),
            numbers: run.numbers(),
            named: records(&attribution.causes),
            others: records(&attribution.others),
            is_estimate: false,
            settled: attribution.settled,
        }
    }
}

impl Explanation {
    /// Returns the explanation that the trace alone suggests.
    pub(crate) fn estimated(assessor: &Assessor<'_>, trace: &Trace<SimTypes>, logs: &LazyLogs) -> Self {
        let mut explanation = Self::of(assessor, trace, logs, |explainer| explainer.estimate());
        explanation.basis.is_estimate = true;
        explanation
    }

    /// Returns `None` if the run is a recording, was stopped, or is explained already.
    pub(crate) fn tested(run: &Run) -> Option<Self> {
        if !run.can_explain() {
            return None;
        }
        let mut explanation = Self::of(&run.assessor(), &run.trace, &run.logs, |explainer| explainer.test());
        if !explanation.focus.is_tested && !explanation.focus.cause.is_empty() {
            explanation.focus.cause.push_str(" This is an estimate: the run is too long to test it.");
        }
        Some(explanation)
    }

    fn of(
        assessor: &Assessor<'_>,
        trace: &Trace<SimTypes>,
        logs: &LazyLogs,
        attribute: fn(&Explainer<'_>) -> Attribution,
    ) -> Self {
        let assessment = assessor.assessment();
        let (findings, clocks) = (assessor.findings(assessment), Clocks::new(trace));
        let explainer = Explainer::new(assessor, Some(trace), &clocks, assessment, &findings).with_logs(logs);
        let account = Account::new(&explainer, attribute(&explainer));
        let steps = listed(&account.steps);
        Self {
            headline: Narrator::new(&explainer).headline(&account),
            focus: focus(&account, &steps),
            basis: Basis::of(&account, &steps),
        }
    }
}

fn focus(account: &Account<'_>, listed: &[&Step<'_>]) -> Focus {
    let Account { run, rating, attribution, .. } = account;
    let narrator = Narrator::new(run);
    let summary = Summary::with(run.assessor, run.assessment, run.findings, *rating);
    let cause = narrator.cause_line(account, attribution);
    let confirmed_cause = if attribution.is_tested {
        cause.sentence
    } else {
        narrator.cause_line(account, &Attribution::default()).sentence
    };
    let mut settings: Vec<_> = attribution
        .causes
        .iter()
        .filter_map(|cause| Some((cause.group()?, narrator.setting(cause))))
        .collect();
    settings.dedup_by_key(|(group, _)| *group);
    let shown = |step: &&Step<'_>| FocusStep {
        at: step.fact.at,
        process: step.fact.process,
        text: narrator.step(step),
        subject: step.subject,
        writes: step.group.as_ref().map(|group| group.writes.clone()).unwrap_or_default(),
        decision: step.decision(run.facts),
        log_event: step.log_event,
        missing_majority: match step.fact.event {
            Event::VotesMissing { reached } => Some(reached),
            _ => None,
        },
    };
    let mut focus = Focus {
        summary: summary.headline().to_owned(),
        cause: cause.text,
        confirmed_cause,
        availability: summary.besides(),
        assumed: assumed_text(run.scenario, "in Tune"),
        risk: risk(run.assessor, run.finding).unwrap_or_default(),
        tone: super::banner::colour_of(*rating, run.scenario).tone(),
        steps: listed.iter().map(shown).collect(),
        wait: WaitPart::all(account),
        settings,
        is_caused_by_fault: attribution.causes.iter().any(|cause| cause.is_fault()),
        processes: run.deciding_servers(),
        decisive: run.decisive(),
        faults: FaultEffect::all(account),
        is_tested: attribution.is_tested,
        ..Focus::default()
    };
    focus.frame(run.activity, run.scenario);
    focus
}
