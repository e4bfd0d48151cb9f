//! Takes the time to a takeover from the data sheet, so that `fix` and `tolerances` give the same number.

use document::Document;
use document::model::{Crash, FailureMode, Fault, Scenario};

use super::Cost;
use crate::kit::claim::{Extent, LeftOut};
use crate::kit::lab::Lab;
use crate::questions::tolerances::{Effort, Figure, Limit, Sheet, Tolerance};

/// Searches the longest takeover after a crash; `None` if the document has no data sheet. Once it has a value, it ends with
/// the budget.
pub(super) async fn takeover(lab: Lab, document: Option<Document>) -> Option<Tolerance> {
    let (sheet, figure) = (Sheet::of(&document?).ok()?, Figure::TakeoverCrash);
    sheet.search_one(&lab, figure, Effort::Quick).await;
    // More samples cannot change a proven value.
    if !lab.is_spent() && !sheet.result(&[figure]).figures.pop()?.proven {
        sheet.search_one(&lab, figure, Effort::Full).await;
    }
    sheet.result(&[figure]).figures.pop()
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
