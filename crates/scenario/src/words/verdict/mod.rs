//! States the judgement of a run. The methods here are private to `words`, so that no judgement can depend on a sentence.

mod assumed;
mod availability;
mod data;
mod obstacle;
mod summary;
mod workloads;

use kernel::Span;

pub(crate) use self::assumed::assumed_text;
use super::events::Headline;
use crate::judge::assessment::{Assessment, Assessor, Finding, Findings, Tone};

/// Returns the judgement in words, without its causes.
pub(crate) fn headline(assessor: &Assessor<'_>, assessment: Assessment, findings: &Findings) -> Headline {
    let (data, availability) =
        (assessor.data_text(assessment, findings), assessor.availability_text(assessment));
    let is_takeover = findings.first() == Finding::Takeover && assessment.unsettled.is_none();
    let sentence =
        if is_takeover || findings.first().is_of_availability() { &availability } else { &data }.clone();
    let is_at_risk = findings.iter().any(Finding::is_anomaly)
        || assessor.unchecked_store().is_some()
        || (assessor.verdict.concurrent_work > Span::ZERO
            && findings.tone(assessment, &assessor.verdict) != Tone::Good);
    let tone = match assessment.tone() {
        Tone::Plain if is_at_risk => Tone::Fault,
        tone => tone,
    };
    let assumed = assumed_text(assessor.scenario, "with `fencepost tune --survive`");
    Headline { tone, sentence, data, availability, assumed, ..Headline::default() }
}

/// The judgement in short sentences.
pub(crate) struct Summary {
    /// See [`Focus::summary`](crate::Focus::summary).
    pub(crate) lead: String,
    pub(super) outage: Option<String>,
    pub(super) at_once: Option<String>,
}

impl Summary {
    pub(crate) fn of(assessor: &Assessor<'_>) -> Self {
        let assessment = assessor.assessment();
        Self::with(assessor, assessment, &assessor.findings(assessment))
    }

    pub(crate) fn with(assessor: &Assessor<'_>, assessment: Assessment, findings: &Findings) -> Self {
        Self {
            lead: assessor.summary(findings.first(), assessment),
            outage: assessor.outage(findings),
            at_once: assessor.at_once(findings.first()),
        }
    }

    /// See [`Focus::availability`](crate::Focus::availability).
    pub(crate) fn besides(&self) -> Option<String> {
        self.outage.iter().chain(&self.at_once).cloned().reduce(|first, second| format!("{first} {second}"))
    }
}

/// See [`Focus::risk`](crate::Focus::risk).
pub(crate) fn risk(assessor: &Assessor<'_>, finding: Finding) -> Option<String> {
    let store = assessor.unchecked_store()?;
    let is_shown_by_run = finding.is_unsafe() || assessor.verdict.stale_accepted > 0;
    (!is_shown_by_run).then(|| format!("No damage in this run, but {store} accepts every write."))
}
