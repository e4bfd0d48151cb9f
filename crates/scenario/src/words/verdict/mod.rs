//! States the judgement of a run. The methods here are private to `words`, so that no judgement can depend on a sentence.

mod assumed;
mod availability;
mod data;
mod label;
mod longer;
mod summary;
mod workloads;

pub(crate) use self::assumed::assumed_text;
pub(crate) use self::label::label;
pub(crate) use self::longer::longer_run;
use super::events::Headline;
use crate::explain::wait::Wait;
use crate::judge::assessment::{Assessment, Assessor, Availability, Finding, Findings, Rating};

/// Returns the judgement in words, without its causes.
pub(crate) fn headline(
    assessor: &Assessor<'_>,
    assessment: Assessment,
    findings: &Findings,
    wait: Option<&Wait<'_>>,
) -> Headline {
    let rating = Rating::of(assessor, assessment, findings);
    let (data, availability) =
        (assessor.data_text(assessment, findings), assessor.availability_text(assessment, rating, wait));
    let is_takeover = findings.first() == Finding::Takeover && assessment.unsettled.is_none();
    let sentence =
        if is_takeover || findings.first().is_of_availability() { &availability } else { &data }.clone();
    let tone = rating.tone_before_search(assessor);
    let assumed = assumed_text(assessor.scenario, "with `fencepost tune --survive`");
    Headline { tone, sentence, data, availability, assumed, ..Headline::default() }
}

/// The judgement in short sentences.
pub(crate) struct Summary {
    /// The first finding.
    pub(crate) lead: String,
    pub(super) outage: Option<String>,
    /// Two workers that worked at once, if that gives the run its colour.
    pub(super) at_once: Option<String>,
    own_overwrite: Option<String>,
    unjudged_reads: Option<String>,
    early_end: Option<String>,
}

impl Summary {
    pub(crate) fn of(assessor: &Assessor<'_>) -> Self {
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        Self::with(assessor, assessment, &findings, Rating::of(assessor, assessment, &findings))
    }

    pub(crate) fn with(
        assessor: &Assessor<'_>,
        assessment: Assessment,
        findings: &Findings,
        rating: Rating,
    ) -> Self {
        Self {
            lead: assessor.summary(findings.first(), assessment),
            unjudged_reads: assessor.unjudged_reads(assessment),
            early_end: assessor.early_end(assessment),
            own_overwrite: assessor.further_overwrite(findings),
            outage: assessor.outage(findings),
            at_once: (rating == Rating::ConcurrentWork).then(|| assessor.concurrent_work() + "."),
        }
    }

    /// Returns the sentence that accounts for the run's colour.
    pub(crate) fn headline(&self) -> &str {
        self.at_once.as_ref().unwrap_or(&self.lead)
    }

    /// Returns the other sentences.
    pub(crate) fn besides(&self) -> Option<String> {
        let further =
            [&self.own_overwrite, &self.outage, &self.unjudged_reads, &self.early_end].into_iter().flatten();
        let all = self.at_once.iter().chain([&self.lead]).chain(further);
        all.skip(1).cloned().reduce(|first, second| format!("{first} {second}"))
    }
}

/// States the damage of a run, or else its loss of availability, which a summary can leave out.
pub(crate) fn setback(assessor: &Assessor<'_>) -> String {
    let Assessment { is_unsafe, availability, .. } = assessor.assessment();
    match assessor.lead(Finding::Lost) {
        Some(loss) if !is_unsafe && availability == Availability::Lost => loss + ".",
        Some(_) | None => Summary::of(assessor).lead,
    }
}

/// See [`Focus::risk`](crate::Focus::risk).
pub(crate) fn risk(assessor: &Assessor<'_>, finding: Finding) -> Option<String> {
    let store = assessor.unchecked_store()?;
    let is_shown_by_run = finding.is_unsafe() || assessor.verdict.stale_accepted > 0;
    (!is_shown_by_run).then(|| format!("No damage in this run, but {store} accepts every write."))
}
