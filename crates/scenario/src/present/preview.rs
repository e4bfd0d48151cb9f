//! The colour and the headline of a banner, at the cost of a [`Trial`].

use kernel::SimTime;

use crate::judge::assessment::{Assessment, Colour, Rating, Unsettled};
use crate::judge::facts::FaultTarget;
use crate::judge::trial::Trial;
use crate::judge::verdict::Verdict;
use crate::words::verdict::{Summary, label};

/// The result that the [`Banner`](crate::Banner) of a scenario would show.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Preview {
    pub colour: Colour,
    pub headline: String,
    /// The result in a few words, such as "charged twice".
    pub label: String,
    /// True if the run ends before its result, and a longer one may have that.
    pub ends_early: bool,
    /// False if it ends early, or while a worker without the lock can add to its duplicates.
    pub is_complete: bool,
    /// See [`Run::ends_during_work`](crate::Run::ends_during_work).
    pub ends_during_work: bool,
    /// True if a store has applied an effect more than once.
    pub has_duplicates: bool,
    /// Ids of the faults that have found no target.
    pub missed_faults: Vec<String>,
}

impl Assessment {
    /// See [`Preview::ends_early`].
    pub fn ends_early(&self) -> bool {
        !self.is_unsafe && self.unsettled.is_some_and(|why| !why.is_lasting())
    }

    /// See [`Preview::is_complete`].
    pub fn is_complete(&self, verdict: &Verdict) -> bool {
        let can_repeat_more = verdict.duplicates > 0 && self.unsettled == Some(Unsettled::StaleHolder);
        !self.ends_early() && !can_repeat_more
    }
}

impl Trial {
    /// Runs to the scenario's duration. Returns `None` if the budget is spent before.
    pub fn preview(&mut self) -> Option<Preview> {
        self.run_until(SimTime::NEVER);
        let run = self.result()?;
        let assessor = run.assessor();
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        let rating = Rating::of(&assessor, assessment, &findings);
        let missed = run.facts.blocks.iter().filter(|block| block.target == FaultTarget::NotFound);
        Some(Preview {
            colour: rating.colour(),
            headline: Summary::with(&assessor, assessment, &findings, rating).headline().to_owned(),
            label: label(&assessor, rating, findings.first()),
            ends_early: assessment.ends_early(),
            is_complete: assessment.is_complete(&assessor.verdict),
            ends_during_work: assessor.ends_during_work(),
            has_duplicates: assessor.verdict.duplicates > 0,
            missed_faults: missed.map(|block| run.topology.fault(block.fault).id.to_string()).collect(),
        })
    }
}
