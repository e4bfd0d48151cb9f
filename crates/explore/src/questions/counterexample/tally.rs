//! Sums up the runs of a search.

use kernel::Span;
use scenario::{Availability, Judged, Unsettled, Verdict};

use super::result::{Coverage, Disruption};
use super::shrink::Shrinking;
use super::space::{Placed, Space};
use crate::kit::outcome::violates_safety;
use crate::kit::violation::Violation;

/// A run that was continued to let it settle.
#[derive(Clone, Debug)]
pub(super) struct Tried {
    pub(super) faults: Vec<Placed>,
    pub(super) judged: Judged,
    pub(super) violation: Option<Violation>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Tally {
    /// Longest takeover without faults.
    takeover: Span,
    /// The faults with the greatest violation.
    pub(super) found: Option<Shrinking>,
    /// True until those have had their round.
    has_news: bool,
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
            self.other_violations += u64::from(violates_safety(&run.judged));
            return;
        };
        // A lost grant ranks above the damage of a retry in the same run.
        if run.judged.assessment.is_unsafe && violation != Violation::Unsafe {
            self.retry.get_or_insert(run.judged.verdict);
        }
        if self.found.as_ref().is_none_or(|known| known.goal < violation)
            && let Ok((document, ids)) = space.with_faults(&run.faults)
        {
            self.found = Some(Shrinking::new(violation, space.sought, document, ids));
            self.has_news = true;
        }
    }

    /// Returns the faults that were found, unless they have had their round.
    pub(super) fn take_news(&mut self) -> Option<Shrinking> {
        self.found.clone().filter(|_| std::mem::take(&mut self.has_news))
    }

    /// Counts what a run has reached.
    fn count(&mut self, Tried { faults, judged, .. }: &Tried, space: &Space) {
        let Judged { verdict, assessment, .. } = judged;
        if faults.is_empty() {
            self.takeover = verdict.longest_takeover;
        }
        self.covered.combinations += u64::from(faults.len() > 1);
        self.covered.takeovers += u64::from(verdict.longest_takeover > self.takeover);
        self.covered.late_writes += u64::from(verdict.stale_accepted + verdict.stale_rejected > 0);
        self.covered.rejected_tokens += u64::from(verdict.stale_rejected > 0);
        if let Some(why) = assessment.unsettled.filter(|_| !violates_safety(judged)) {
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
            let first = space.scenario(faults);
            let place = self.disruptions.partition_point(|worse| worse.availability > availability);
            self.disruptions.insert(place, Disruption { availability, runs: 1, first });
        }
    }
}
