//! The remedies of a document.

use document::Document;
use explore::{FixSearch, Fixes};

/// Returns the fixes in their final order.
pub fn listed(document: &Document) -> Fixes {
    let mut search = FixSearch::of(document).unwrap();
    while !search.advance(u64::MAX) {}
    search.result()
}
