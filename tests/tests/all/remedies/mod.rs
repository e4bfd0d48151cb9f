//! The answers of `fencepost fix` and `fencepost lint`.

mod answers;
mod deployable;
mod honesty;
mod incidents;
mod laws;
mod lint;
mod products;

use document::{Document, ValueChange};
use explore::{Effort, Figure, FixSearch, Fixes, ToleranceSearch};
use kernel::Span;
use scenario::{Judged, Trial};

use crate::assessment::document;

fn finished(mut search: FixSearch) -> Fixes {
    while !search.advance(u64::MAX) {}
    search.result()
}

/// Returns the fixes in their final order, without the search for their limits.
pub(crate) fn listed(document: &Document) -> Fixes {
    let mut search = FixSearch::of(document).unwrap();
    while !search.advance(1) && !search.has_all_fixes() {}
    search.result()
}

fn changed(document: &Document, changes: &[ValueChange]) -> Document {
    let mut document = document.clone();
    changes.iter().for_each(|change| document.set(&change.path, &change.value).unwrap());
    document
}

fn settled(document: &Document) -> Judged {
    Trial::new(&document.scenario().unwrap()).settle()
}

/// Returns the takeover after a crash that `tolerances` gives.
fn sheet_takeover(document: &Document) -> Option<Span> {
    let search = ToleranceSearch::of_figures(document, &[Figure::TakeoverCrash], Effort::Full);
    search.ok()?.finish().time(Figure::TakeoverCrash)
}

fn options(changes: &[ValueChange]) -> Vec<String> {
    changes.iter().map(|change| format!("{}={}", change.path, change.value)).collect()
}
