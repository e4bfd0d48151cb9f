//! Sums up the runs of a search.

use kernel::Span;
use scenario::{Availability, Unsettled, Verdict};

use super::part::{Space, Tried};
use super::result::{Coverage, Disruption};
use super::shrink::Shrinking;
use crate::kit::outcome::Outcome;
use crate::kit::violation::Violation;

#[derive(Clone, Debug, Default)]
pub(super) struct Tally {
    /// Longest takeover without faults.
    takeover: Span,
    /// The faults with the greatest violation.
    pub(super) found: Option<Shrinking>,
    /// True until those have had their round.
    pub(super) has_news: bool,
    /// Verdict of the first run that has shown damage from a repeated write.
    pub(super) retry: Option<Verdict>,
    /// Number of runs with a violation that is not sought.
    pub(super) other_violations: u64,
    pub(super) covered: Coverage,
    pub(super) judged: u64,
    pub(super) unjudged: Vec<(Unsettled, u64)>,
    pub(super) disruptions: Vec<Disruption>,
}

impl Tally {
    pub(super) fn add(&mut self, run: &Tried, space: &Space) {
        self.count(run, space);
        let Some(violation) = run.violation else {
            self.other_violations += u64::from(run.outcome == Outcome::Harm);
            return;
        };
        // A lost grant ranks above the damage of a retry in the same run.
        if run.assessment.is_unsafe && violation != Violation::Unsafe {
            self.retry.get_or_insert(run.verdict);
        }
        if self.found.as_ref().is_none_or(|known| known.goal < violation)
            && let Ok((document, ids)) = space.with_faults(&run.faults)
        {
            self.found = Some(Shrinking::new(violation, space.sought, document, ids));
            self.has_news = true;
        }
    }

    /// Counts what a run has reached.
    fn count(&mut self, Tried { faults, outcome, verdict, assessment, .. }: &Tried, space: &Space) {
        if faults.is_empty() {
            self.takeover = verdict.longest_takeover;
        }
        self.covered.combinations += u64::from(faults.len() > 1);
        self.covered.takeovers += u64::from(verdict.longest_takeover > self.takeover);
        self.covered.late_writes += u64::from(verdict.stale_accepted + verdict.stale_rejected > 0);
        self.covered.rejected_tokens += u64::from(verdict.stale_rejected > 0);
        if let Some(why) =
            assessment.unsettled.filter(|_| *outcome == Outcome::Unknown && !assessment.is_unsafe)
        {
            match self.unjudged.iter_mut().find(|(known, _)| *known == why) {
                Some((_, runs)) => *runs += 1,
                None => self.unjudged.push((why, 1)),
            }
            return;
        }
        self.judged += 1;
        let availability = assessment.availability;
        if let Some(known) = self.disruptions.iter_mut().find(|known| known.availability == availability) {
            known.runs += 1;
        } else if availability != Availability::Ok {
            let first = space.with_faults(faults).ok().and_then(|(document, _)| document.scenario().ok());
            let place = self.disruptions.partition_point(|worse| worse.availability > availability);
            self.disruptions.insert(place, Disruption { availability, runs: 1, first });
        }
    }
}
