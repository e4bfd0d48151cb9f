//! The colour and the headline of a banner, at the cost of a [`Trial`].

use explain::words::verdict::{Summary, label};
use judge::assessment::{Colour, Rating};
use judge::facts::FaultTarget;
use judge::trial::Trial;
use kernel::SimTime;

/// The result that the [`Banner`](crate::Banner) of a scenario would show.
#[derive(Clone, Debug, PartialEq, Eq)]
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

impl Preview {
    /// Runs a trial to the scenario's duration. Returns `None` if the budget is spent before.
    pub fn of(trial: &mut Trial) -> Option<Self> {
        trial.run_until(SimTime::NEVER);
        let run = trial.result()?;
        let assessor = run.assessor();
        let assessment = assessor.assessment();
        let findings = assessor.findings(assessment);
        let rating = Rating::of(&assessor, assessment, &findings);
        let missed = run.facts.blocks.iter().filter(|block| block.target == FaultTarget::NotFound);
        Some(Self {
            colour: super::banner::colour_of(rating, assessor.scenario),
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
