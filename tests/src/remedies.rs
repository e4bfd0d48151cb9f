//! The remedies of a document.

use document::Document;
use document::remedies::RemedyKind;
use explore::{Fix, FixSearch, Fixes, Purpose};

/// Returns the fixes in their final order.
pub fn listed(document: &Document) -> Fixes {
    let mut search = FixSearch::of(document).unwrap();
    while !search.advance(u64::MAX) {}
    search.result()
}

/// Returns the first remedy of each fix with this purpose, in their order.
pub fn kinds_for(purpose: Purpose, fixes: &Fixes) -> Vec<RemedyKind> {
    fixes.with_purpose(purpose).map(|fix| fix.remedies[0].kind).collect()
}

pub fn best_protection(fixes: &Fixes) -> &Fix {
    fixes.with_purpose(Purpose::Protect).next().unwrap_or_else(|| panic!("{}", fixes.summary()))
}
