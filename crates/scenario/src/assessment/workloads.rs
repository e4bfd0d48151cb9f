//! Summaries for two kinds of program whose harm has a name of its own: a lost update, and runs of a job that overlap.

use document::model::{Lock, Scenario, Step, Worker, items_in};
use document::text::{possessive, rounded_length};

use super::Assessor;
use crate::events::phrases::effect_words;
use crate::facts::{Facts, Write, WriteKind};
use crate::topology::Topology;

impl Assessor<'_> {
    /// Describes the first damage, if two workers have read the same value and each has written a new one.
    pub(super) fn lost_update(&self) -> Option<String> {
        let writes = &self.activity.facts.writes;
        let damaging = writes.iter().find(|write| write.does_damage())?;
        if !matches!(damaging.kind, WriteKind::Item { effects: 0 | 1, .. }) {
            return None;
        }
        let mut same = writes
            .iter()
            .filter(|write| write.accepted && (write.store, write.kind) == (damaging.store, damaging.kind));
        let (first, second) = (same.next()?, same.next()?);
        let updates = |write| is_by_updater(self.scenario, self.activity.topology, write);
        if first.worker == second.worker || !updates(first) || !updates(second) {
            return None;
        }
        let (winner, loser) = (self.name(second.worker), possessive(self.name(first.worker)));
        Some(format!("{winner} overwrote {loser} update of {}", self.name(first.store)))
    }

    /// Describes a stale write of a scheduled job, if the next holder's run has its effects, too.
    pub(super) fn overlapping_runs(&self, stale: &Write) -> Option<String> {
        let facts = self.activity.facts;
        self.worker(stale.worker)?.every?;
        let words = effect_words(self.scenario, self.activity.topology, stale.store);
        let next = self.newest_lease_at(stale).filter(|next| next.worker != stale.worker)?;
        let last_write = |grant| {
            let is_effect =
                |write: &&Write| write.accepted && matches!(write.kind, WriteKind::Item { effects: 1.., .. });
            facts
                .writes
                .iter()
                .filter(is_effect)
                .rfind(|write| (write.store, write.under) == (stale.store, grant))
        };
        let end = last_write(stale.under)?.sent.min(last_write(Some(next.grant))?.sent);
        if end <= next.granted {
            return None;
        }
        let (first, second, overlap) =
            (self.name(stale.worker), self.name(next.worker), rounded_length(end.since(next.granted)));
        Some(if words.are_given {
            format!(
                "Runs overlapped for {overlap}: {} were {} by {first} and {second}",
                words.many, words.done
            )
        } else {
            format!("The runs of {first} and {second} overlapped for {overlap}, and both wrote")
        })
    }
}

/// Returns true if a write replaces an update that another worker has made from the same value.
pub(crate) fn overwrites_update(
    scenario: &Scenario,
    topology: &Topology,
    facts: &Facts,
    write: &Write,
) -> bool {
    let earlier = facts.writes.iter().take_while(|other| other.record < write.record);
    let mut same =
        earlier.filter(|other| other.accepted && (other.store, other.kind) == (write.store, write.kind));
    matches!(write.kind, WriteKind::Item { effects: 1, .. })
        && write.duplicates > 0
        && is_by_updater(scenario, topology, write)
        && same.all(|other| other.worker != write.worker && is_by_updater(scenario, topology, other))
}

fn is_by_updater(scenario: &Scenario, topology: &Topology, write: &Write) -> bool {
    let worker = scenario.worker.iter().find(|worker| worker.name == topology.name(write.worker));
    worker.is_some_and(|worker| is_update(scenario, worker, topology.name(write.store)))
}

/// Returns true if a worker reads a store without nouns, and then writes to it once, whatever it has read.
pub(crate) fn is_update(scenario: &Scenario, worker: &Worker, store: &str) -> bool {
    let has_nouns = scenario.store.iter().any(|known| known.name == store && known.effect.is_some());
    if has_nouns || worker.every.is_some() || matches!(scenario.lock, Lock::MessageQueue(_)) {
        return false;
    }
    let steps = worker.program.as_deref().unwrap_or_default();
    let mut from_read =
        steps.iter().skip_while(|step| !matches!(step, Step::Read(step) if step.read == store));
    from_read.any(|step| matches!(step, Step::Write(step) if step.write == store))
        && items_in(steps, store) == 1
}
