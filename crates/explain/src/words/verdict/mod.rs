//! States the judgement of a run.

mod assumed;
mod availability;
mod data;
mod label;
mod longer;
mod summary;
mod workloads;

use std::ops::Deref;

use judge::assessment::{Assessment, Assessor, Availability, Finding, Findings, Rating};

pub use self::assumed::assumed_text;
pub use self::label::label;
pub use self::longer::longer_run;
use super::events::Headline;
use crate::wait::Wait;

/// Puts the results of an assessor into words.
pub(super) struct VerdictWords<'r, 'a>(pub(super) &'r Assessor<'a>);

impl<'a> Deref for VerdictWords<'_, 'a> {
    type Target = Assessor<'a>;

    fn deref(&self) -> &Self::Target {
        self.0
    }
}

/// Returns the judgement in words, without its causes.
pub fn headline(
    assessor: &Assessor<'_>,
    assessment: Assessment,
    findings: &Findings,
    wait: Option<&Wait<'_>>,
) -> Headline {
    let rating = Rating::of(assessor, assessment, findings);
    let words = VerdictWords(assessor);
    let (data, availability) =
        (words.data_text(assessment, findings), words.availability_text(assessment, rating, wait));
    let is_takeover = findings.first() == Finding::Takeover && assessment.unsettled.is_none();
    let sentence =
        if is_takeover || findings.first().is_of_availability() { &availability } else { &data }.clone();
    let tone = rating.tone_before_search(assessor);
    let assumed = assumed_text(assessor.scenario, "with `fencepost tune --survive`");
    Headline { tone, sentence, data, availability, assumed, ..Headline::default() }
}

/// The judgement in short sentences.
pub struct Summary {
    /// The first finding.
    pub lead: String,
    pub(super) outage: Option<String>,
    /// Two workers that worked at once, if that gives the run its colour.
    pub(super) at_once: Option<String>,
    own_overwrite: Option<String>,
    unjudged_reads: Option<String>,
    early_end: Option<String>,
}

impl Summary {
    pub fn of(assessor: &Assessor<'_>) -> Self {
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        Self::with(assessor, assessment, &findings, Rating::of(assessor, assessment, &findings))
    }

    pub fn with(
        assessor: &Assessor<'_>,
        assessment: Assessment,
        findings: &Findings,
        rating: Rating,
    ) -> Self {
        let words = VerdictWords(assessor);
        Self {
            lead: words.summary(findings.first(), assessment),
            unjudged_reads: words.unjudged_reads(assessment),
            early_end: words.early_end(assessment),
            own_overwrite: words.further_overwrite(findings),
            outage: words.outage(findings),
            at_once: (rating == Rating::ConcurrentWork).then(|| words.concurrent_work() + "."),
        }
    }

    /// Returns the sentence that accounts for the run's colour.
    pub fn headline(&self) -> &str {
        self.at_once.as_ref().unwrap_or(&self.lead)
    }

    /// Returns the other sentences.
    pub fn besides(&self) -> Option<String> {
        let further =
            [&self.own_overwrite, &self.outage, &self.unjudged_reads, &self.early_end].into_iter().flatten();
        let all = self.at_once.iter().chain([&self.lead]).chain(further);
        all.skip(1).cloned().reduce(|first, second| format!("{first} {second}"))
    }
}

/// States the damage of a run, or else its loss of availability, which a summary can leave out.
pub fn setback(assessor: &Assessor<'_>) -> String {
    let Assessment { is_unsafe, availability, .. } = assessor.assessment();
    match VerdictWords(assessor).lead(Finding::Lost) {
        Some(loss) if !is_unsafe && availability == Availability::Lost => loss + ".",
        Some(_) | None => Summary::of(assessor).lead,
    }
}

/// See `scenario::Focus::risk`.
pub fn risk(assessor: &Assessor<'_>, finding: Finding) -> Option<String> {
    let store = assessor.unchecked_store()?;
    let is_shown_by_run = finding.is_unsafe() || assessor.verdict.stale_accepted > 0;
    (!is_shown_by_run).then(|| format!("No damage in this run, but {store} accepts every write."))
}
