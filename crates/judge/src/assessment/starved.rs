//! Finds a store that gets none of its work.

use document::model::requires_tokens;
use kernel::ProcessId;

use super::Assessor;
use crate::facts::{Write, WriteKind};
use crate::verdict::valid_rejections;

impl Assessor<'_> {
    fn items_at(&self, store: ProcessId) -> impl Iterator<Item = &Write> {
        let writes = self.activity.facts.writes.iter();
        writes.filter(move |write| write.store == store && matches!(write.kind, WriteKind::Item { .. }))
    }

    pub fn has_items(&self, store: ProcessId) -> bool {
        self.items_at(store).any(|write| write.accepted)
    }

    /// Returns true if a store has accepted no item, and has rejected a write that was valid or that lacked a token.
    pub fn rejects_everything(&self, store: ProcessId) -> bool {
        let (facts, topology) = (self.activity.facts, self.activity.topology);
        if self.has_items(store) {
            return false;
        }
        let mut stores = self.scenario.store.iter();
        let needs_token = stores.any(|known| known.name == self.name(store) && requires_tokens(known));
        let lacks_token = needs_token && self.items_at(store).any(|write| write.token.is_none());
        let was_valid = valid_rejections(facts, topology).any(|write| write.store == store);
        lacks_token || (was_valid && self.has_no_other_chance(store))
    }

    /// Returns false after a single rejection, if a worker that writes to the store can try again.
    fn has_no_other_chance(&self, store: ProcessId) -> bool {
        let mut jobs = self.activity.topology.jobs.iter().filter(|job| job.store == store);
        self.items_at(store).nth(1).is_some() || jobs.all(|job| self.activity.is_final(job.worker))
    }
}
