//! Places the fault of a new document where it has an effect.

use std::sync::Arc;

use document::model::Fault;
use document::{Document, FaultKey, Path};
use scenario::Trial;

use super::system::{at_other_starts, is_movable};
use crate::kit::outcome::Failure;
use crate::kit::search::Work;
use crate::kit::sweep::{Budget, Survey, Sweep};
use crate::kit::trial::{change, changed};
use crate::kit::violation::Sought;

/// Small enough for a form that answers each key.
const BUDGET: Budget = Budget { most: Work::steps(1_000_000), ..Budget::LIMIT };

/// If a document's only fault passes without any failure, moves it to a start at which it costs a holder its lock, such as
/// that of a renewal. Without such a start, returns the document as it is.
pub fn with_placed_fault(document: Document) -> Document {
    moved(&document).unwrap_or(document)
}

fn moved(document: &Document) -> Option<Document> {
    let scenario = document.scenario().ok()?;
    let [fault]: &[Fault; 1] = scenario.fault.as_slice().try_into().ok()?;
    if !is_movable(fault) || fault.span().is_none() {
        return None;
    }
    let written = Trial::with_budget(&scenario, BUDGET.most.steps).settle().assessment;
    if written.unsettled.is_some() || Failure::of(written).is_some() {
        return None;
    }
    let survey = Arc::new(Survey::of_own_fault(document, fault)?.0);
    let mut sweep = Sweep::new(&survey, at_other_starts(&survey, Sought::Failure(Failure::Lost), BUDGET));
    while sweep.next().is_some() {}
    let start = change(&Path::fault(fault.id(), FaultKey::AT), sweep.record.found?.at);
    let placed = changed(document, &[survey.lengthening.clone(), vec![start]].concat())?;
    // A new document is printed and stored by its text.
    Document::parse(&placed.to_toml()).ok()
}
