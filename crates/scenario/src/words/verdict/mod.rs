//! States the judgement of a run. The methods here are private to `words`, so that no judgement can depend on a sentence.

mod assumed;
mod availability;
mod data;
mod obstacle;
mod summary;
mod workloads;

pub(crate) use self::assumed::assumed_text;
use super::events::Headline;
use crate::judge::assessment::{Assessment, Assessor, Finding, Findings, Rating};

/// Returns the judgement in words, without its causes.
pub(crate) fn headline(assessor: &Assessor<'_>, assessment: Assessment, findings: &Findings) -> Headline {
    let (data, availability) =
        (assessor.data_text(assessment, findings), assessor.availability_text(assessment));
    let is_takeover = findings.first() == Finding::Takeover && assessment.unsettled.is_none();
    let sentence =
        if is_takeover || findings.first().is_of_availability() { &availability } else { &data }.clone();
    let tone = Rating::of(assessor, assessment, findings).tone_before_search();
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

    /// Returns the sentence that accounts for the run's colour, and the other sentences.
    pub(crate) fn headline_and_details(&self, rating: Rating) -> (String, Vec<String>) {
        match &self.at_once {
            Some(at_once) if rating.has_only_concurrent_work() => {
                (at_once.clone(), std::iter::once(&self.lead).chain(&self.outage).cloned().collect())
            }
            Some(_) | None => (self.lead.clone(), Vec::from_iter(self.besides())),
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
