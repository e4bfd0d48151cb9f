//! Takes the time to a takeover from the data sheet, so that `fix` and `tolerances` give the same number.

use document::Document;
use document::model::{Crash, FailureMode, Fault, Scenario};

use super::Cost;
use crate::kit::claim::{Extent, LeftOut};
use crate::kit::lab::Lab;
use crate::questions::tolerances::{Effort, Figure, Limit, Tolerance, ToleranceSearch};

/// Searches the longest takeover after a crash; `None` if the document has no data sheet. Once it has a value, it ends with
/// the budget.
pub(super) async fn takeover(lab: Lab, document: Option<Document>) -> Option<Tolerance> {
    let document = document?;
    let start = |effort| ToleranceSearch::of_figures(&document, &[Figure::TakeoverCrash], effort).ok();
    let mut search = start(Effort::Quick)?;
    finish(&lab, &mut search).await;
    // More samples cannot change a proven value.
    if !lab.is_spent() && !search.result().figures.pop()?.proven {
        let quick = std::mem::replace(&mut search, start(Effort::Full)?);
        search.reuse(&quick);
        finish(&lab, &mut search).await;
    }
    search.result().figures.pop()
}

async fn finish(lab: &Lab, search: &mut ToleranceSearch) {
    while !(search.is_over() || (search.has_first_figures() && lab.is_spent())) {
        lab.turn().await;
        search.advance(1);
        lab.count(search.work().minus(lab.spent()));
    }
}

/// Returns a cost with the takeover of the sheet. Where the sheet has no value, the estimate stays.
pub(super) fn price(estimate: Cost, takeover: Option<&Tolerance>, loses_host: bool) -> Cost {
    let Some(figure) = takeover else { return estimate };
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

/// Returns true if a scenario has a crash that closes no connection.
pub(super) fn loses_host(scenario: &Scenario) -> bool {
    let mut faults = scenario.fault.iter().filter(|fault| fault.enabled());
    faults.any(|fault| {
        matches!(fault, Fault::PowerOff(_) | Fault::Crash(Crash { mode: FailureMode::Silent, .. }))
    })
}
