//! The remedies of a document.

use document::Document;
use explore::{FixSearch, Fixes};

/// Returns the fixes in their final order, without the search for their limits.
pub fn listed(document: &Document) -> Fixes {
    let mut search = FixSearch::of(document).unwrap();
    while !search.advance(1) && !search.has_all_fixes() {}
    search.result()
}
