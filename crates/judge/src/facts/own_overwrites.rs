//! Writes that repeat one of their own worker, or that replace its newer value.
//!
//! No lock and no fence stops such a write, because both writes can have the same grant and the same token.

use super::{Facts, Write, WriteKind};
use crate::world::topology::Topology;

impl Facts {
    /// Returns true if a write only repeats an accepted one that its worker sent in the same pass of its program.
    pub fn is_own_retry(&self, write: &Write) -> bool {
        let is_same_request = |other: &&Write| {
            other.accepted && (other.store, other.kind, other.part) == (write.store, write.kind, write.part)
        };
        let Some(earlier) = self.writes_before(write).iter().rfind(is_same_request) else { return false };
        let between = earlier.sent.min(write.sent)..=earlier.sent.max(write.sent);
        let has_begun_again = || {
            self.incidents.iter().any(|incident| {
                incident.what.begins_pass()
                    && incident.process == write.worker
                    && between.contains(&incident.at)
            })
        };
        (earlier.worker, earlier.under) == (write.worker, write.under) && !has_begun_again()
    }

    /// Returns true if a store has accepted this write, and so replaced a newer value that the same worker had sent later.
    ///
    /// Only a write without effects replaces a value, and only in a store that is no log. A second copy of the value that
    /// the store has replaces nothing. The write can also be stale or unlocked. It damages the data, but no number of the
    /// verdict counts it.
    pub fn overwrites_own_value(&self, write: &Write, topology: &Topology) -> bool {
        self.newer_own_value(write, topology).is_some()
    }

    /// Returns the writes that [overwrite their worker's own value](Self::overwrites_own_value).
    pub fn own_overwrites<'a>(&'a self, topology: &'a Topology) -> impl Iterator<Item = &'a Write> {
        self.writes.iter().filter(|write| self.overwrites_own_value(write, topology))
    }

    /// Returns the later write of the same worker whose value this one has replaced.
    pub fn newer_own_value(&self, write: &Write, topology: &Topology) -> Option<&Write> {
        let item = write.stored_value()?;
        let is_journal = topology.properties_of(write.store).is_some_and(|store| store.is_replicated);
        if is_journal || topology.only_appends(write.store) {
            return None;
        }
        let mut earlier = self.writes_before(write).iter().rev().filter(|other| other.store == write.store);
        let (replaced, replaced_item) = earlier.find_map(|other| Some((other, other.stored_value()?)))?;
        // The items of one instant are sent in the order of their numbers.
        let is_sent_later = (replaced.sent, replaced_item) > (write.sent, item);
        // A new pass of the program computes a new value for the same item.
        let is_newer = replaced.worker == write.worker
            && is_sent_later
            && (replaced_item != item || self.begins_pass_between(write, replaced));
        is_newer.then_some(replaced)
    }
}

impl Write {
    /// Returns the number of the item, if the store has accepted it as its value. An item with effects adds them instead.
    fn stored_value(&self) -> Option<u32> {
        let WriteKind::Item { item, effects: 0 } = self.kind else { return None };
        (self.accepted && self.lost.is_none() && self.part.is_none()).then_some(item)
    }
}
