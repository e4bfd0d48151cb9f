//! Finds a store that gets none of its work.

use document::lint::requires_tokens;
use document::text::singular;
use kernel::ProcessId;

use super::Assessor;
use crate::judge::facts::{Write, WriteKind};
use crate::judge::verdict::valid_rejections;
use crate::words::phrases::effect_words;

impl Assessor<'_> {
    fn items_at(&self, store: ProcessId) -> impl Iterator<Item = &Write> {
        let writes = self.activity.facts.writes.iter();
        writes.filter(move |write| write.store == store && matches!(write.kind, WriteKind::Item { .. }))
    }

    fn has_items(&self, store: ProcessId) -> bool {
        self.items_at(store).any(|write| write.accepted)
    }

    /// Returns true if a store has accepted no item, and has rejected a write that was valid or that lacked a token.
    pub(crate) fn rejects_everything(&self, store: ProcessId) -> bool {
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

    /// Returns the first part of a sentence about a store without any item, and its continuation. Returns `None` if all
    /// stores lack their work only because the workers have stopped.
    pub(super) fn starved_text(&self, store: ProcessId) -> Option<(String, String)> {
        if self.has_items(store) {
            return None;
        }
        let topology = self.activity.topology;
        let rejection =
            self.rejects_everything(store).then(|| format!("{} rejected every write", self.name(store)));
        let Some(served) = topology.jobs.iter().map(|job| job.store).find(|other| self.has_items(*other))
        else {
            return Some((format!("No write took effect: {}", rejection?), String::new()));
        };
        let [done, missed] = [served, store].map(|store| effect_words(self.scenario, topology, store));
        let lead = if done.are_given && missed.are_given {
            let [first, second] = [&done, &missed].map(|words| singular(words.many));
            format!("The {first} was {}, but the {second} was never {}", done.done, missed.done)
        } else {
            format!("The job wrote to {}, but never to {}", self.name(served), self.name(store))
        };
        Some((lead, rejection.map_or_else(String::new, |rejection| format!(": {rejection}"))))
    }
}
