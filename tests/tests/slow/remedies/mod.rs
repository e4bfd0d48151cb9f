//! The answers of `fencepost fix` and `fencepost lint`.

mod answers;
mod deployable;
mod honesty;
mod incidents;
mod laws;
mod lint;
mod new_systems;
mod printed;
mod products;
mod purposes;
mod soundness;
mod table;

use document::{Document, ValueChange};
use explore::{Effort, Figure, FixSearch, Fixes, ToleranceSearch};
use fencepost_tests::documents::document;
use fencepost_tests::remedies::listed;
use kernel::Span;
use scenario::{Judged, Trial};

fn finished(mut search: FixSearch) -> Fixes {
    while !search.advance(u64::MAX) {}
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
