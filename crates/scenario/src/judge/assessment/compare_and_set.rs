//! Tells the stale writes that damage data from those that a compare-and-set has put in order.
//!
//! Such a store accepts the first of two writes, and rejects the second. If the old holder's is the first, nothing
//! is lost or repeated, as long as somebody finishes the job.

use document::model::{Availability, Store, StoreKind};
use kernel::Span;

use super::Assessor;
use crate::judge::facts::Write;

impl<'a> Assessor<'a> {
    /// Returns the corrupting writes that count as damage in a run with this availability.
    pub(crate) fn corruptions(&self, availability: Availability) -> impl Iterator<Item = &'a Write> {
        let is_abandoned = availability == Availability::NoProgress;
        let writes = self.activity.facts.writes.iter();
        writes.filter(move |write| write.corrupting && (is_abandoned || !self.is_in_order(write)))
    }

    /// Returns true if an atomic compare-and-set has accepted a write that replaces and repeats nothing.
    fn is_in_order(&self, write: &Write) -> bool {
        let is_atomic = |store: &Store| {
            matches!(store.kind, StoreKind::VersionedRow | StoreKind::S3Manifest | StoreKind::Stream)
                && store.check_gap.is_none_or(|gap| gap.0 == Span::ZERO)
        };
        let store = self.scenario.store.iter().find(|store| store.name == self.name(write.store));
        store.is_some_and(is_atomic)
            && write.duplicates == 0
            && self.activity.facts.overwritten_by(write).is_none()
    }

    /// Returns the write that the store has rejected because it had accepted this stale one.
    pub(crate) fn rejected_instead(&self, stale: &Write) -> Option<&'a Write> {
        if !stale.corrupting || !self.is_in_order(stale) {
            return None;
        }
        let is_next = |other: &&Write| {
            other.record > stale.record && other.store == stale.store && other.worker != stale.worker
        };
        self.activity.facts.writes.iter().find(is_next).filter(|next| !next.accepted)
    }
}
