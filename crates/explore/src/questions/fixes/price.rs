//! Takes the time to a takeover from the data sheet, so that `fix` and `tolerances` give the same number.

use document::Document;
use document::model::{Crash, FailureMode, Fault, Scenario};

use super::Cost;
use crate::kit::claim::{Extent, LeftOut};
use crate::kit::runner::Work;
use crate::kit::search::Search;
use crate::questions::tolerances::{Effort, Figure, Limit, Tolerance, ToleranceSearch};

/// Search for the longest takeover after a crash.
#[derive(Clone, Debug)]
pub(super) struct Price {
    /// `None` if the document has no data sheet.
    search: Option<ToleranceSearch>,
    effort: Effort,
    /// Steps after which the search ends with the longest takeover so far, once it has one.
    budget: u64,
}

impl Price {
    pub(super) fn new(document: Option<&Document>, budget: u64) -> Self {
        let search = document.and_then(|document| start(document, Effort::Quick));
        Self { search, effort: Effort::Quick, budget }
    }

    pub(super) fn is_over(&self) -> bool {
        let Some(search) = &self.search else { return true };
        if search.has_first_figures() && search.work().steps >= self.budget {
            return true;
        }
        // More samples cannot change a proven value.
        search.is_over() && (self.effort == Effort::Full || self.figure().is_some_and(|figure| figure.proven))
    }

    pub(super) fn work(&self) -> Work {
        self.search.as_ref().map(ToleranceSearch::work).unwrap_or_default()
    }

    fn figure(&self) -> Option<Tolerance> {
        self.search.as_ref()?.result().figures.pop()
    }

    /// Returns a cost with the takeover of the sheet. Where the sheet has no value, the estimate stays.
    pub(super) fn applied_to(&self, estimate: Cost, loses_host: bool) -> Cost {
        let Some(figure) = self.figure() else { return estimate };
        let mut left_out = figure.claim.iter().flat_map(|claim| &claim.left_out);
        let without_host = left_out.find_map(|part| match part {
            LeftOut::LostHost(time) if loses_host => Some(*time),
            _ => None,
        });
        match figure.limit {
            Limit::At(Extent::Time(time)) => {
                Cost { takeover: without_host.unwrap_or(time), takes_over: true, ..estimate }
            }
            Limit::Beyond(Extent::Time(time)) => {
                Cost { takeover: time.max(estimate.takeover), takes_over: false, ..estimate }
            }
            _ => estimate,
        }
    }
}

impl Search for Price {
    fn advance(&mut self, runs: u64) -> bool {
        let until = self.work().runs.saturating_add(runs);
        while !self.is_over() && self.work().runs < until {
            let Some(search) = &mut self.search else { break };
            if search.is_over() {
                let mut full = start(search.document(), Effort::Full);
                full.iter_mut().for_each(|full| full.reuse(search));
                (self.search, self.effort) = (full, Effort::Full);
            } else {
                search.advance(1);
            }
        }
        self.is_over()
    }
}

fn start(document: &Document, effort: Effort) -> Option<ToleranceSearch> {
    ToleranceSearch::of_figures(document, &[Figure::TakeoverCrash], effort).ok()
}

/// Returns true if a scenario has a crash that closes no connection.
pub(super) fn loses_host(scenario: &Scenario) -> bool {
    let mut faults = scenario.fault.iter().filter(|fault| fault.enabled());
    faults.any(|fault| {
        matches!(fault, Fault::PowerOff(_) | Fault::Crash(Crash { mode: FailureMode::Silent, .. }))
    })
}
