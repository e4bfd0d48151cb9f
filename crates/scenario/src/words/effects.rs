//! Counts how often the stores applied each effect, and says so in the nouns of the document.

use document::model::Scenario;
use document::text::{count, singular};
use kernel::ProcessId;

use super::phrases::{EffectWords, effect_words, plural, quantity};
use crate::judge::assessment::overwrites_update;
use crate::judge::facts::{Facts, Write, WriteKind};
use crate::world::topology::Topology;

/// Effects that some stores applied.
struct Tally {
    /// Number of different effects.
    all: u64,
    /// Number of those that were applied more than once.
    repeated: u64,
    /// Least and most times that one of those was applied.
    times_min: u64,
    times_max: u64,
    /// Number of all applications after the first.
    surplus: u64,
}

/// Start or end of the effects that one write applied to an item.
struct Edge {
    store: ProcessId,
    item: u32,
    effect: u32,
    is_start: bool,
}

impl Tally {
    fn of(writes: &[&Write]) -> Self {
        let mut edges = Vec::new();
        for write in writes {
            let WriteKind::Item { item, effects: effects @ 1.. } = write.kind else { continue };
            let (store, first) = (write.store, write.part.map_or(0, |part| part.first));
            edges.push(Edge { store, item, effect: first, is_start: true });
            edges.push(Edge { store, item, effect: first.saturating_add(effects), is_start: false });
        }
        kernel::order::by_key(&mut edges, |edge| (edge.store, edge.item, edge.effect, !edge.is_start));
        let mut tally = Self { all: 0, repeated: 0, times_min: u64::MAX, times_max: 0, surplus: 0 };
        let (mut times, mut from) = (0, 0);
        for edge in edges {
            if times > 0 && edge.effect > from {
                tally.add(u64::from(edge.effect - from), times);
            }
            times = if edge.is_start { times + 1 } else { times - 1 };
            from = edge.effect;
        }
        tally
    }

    fn add(&mut self, effects: u64, times: u64) {
        self.all += effects;
        if times > 1 {
            self.repeated += effects;
            self.surplus += effects * (times - 1);
            self.times_min = self.times_min.min(times);
            self.times_max = self.times_max.max(times);
        }
    }
}

/// Accepted writes of the stores that have the same words.
struct Applied<'a> {
    words: EffectWords<'a>,
    writes: Vec<&'a Write>,
}

fn applied<'a>(
    scenario: &'a Scenario,
    topology: &Topology,
    facts: &'a Facts,
    stores: &[ProcessId],
) -> Vec<Applied<'a>> {
    let mut all: Vec<Applied<'a>> = Vec::new();
    for &store in stores {
        let words = effect_words(scenario, topology, store);
        let writes = facts.writes.iter().filter(|write| write.store == store && write.accepted);
        match all.iter_mut().find(|known| (known.words.many, known.words.done) == (words.many, words.done)) {
            Some(known) => known.writes.extend(writes),
            None => all.push(Applied { words, writes: writes.collect() }),
        }
    }
    all
}

/// Returns the repeated effects of some stores, such as "1 email sent 6 times"; empty if there are none.
pub(crate) fn repeats(
    scenario: &Scenario,
    topology: &Topology,
    facts: &Facts,
    stores: &[ProcessId],
) -> String {
    let is_lost_update = |write: &Write| overwrites_update(scenario, topology, facts, write);
    let text = |applied: &Applied<'_>| applied.lost_updates(is_lost_update).or_else(|| applied.repeats());
    let texts: Vec<String> = applied(scenario, topology, facts, stores).iter().filter_map(text).collect();
    texts.join(", and ")
}

/// Says how many effects a run without duplicates has applied; `None` if the document has no noun for any of them.
pub(crate) fn applied_once(scenario: &Scenario, topology: &Topology, facts: &Facts) -> Option<String> {
    let stores: Vec<ProcessId> = topology.stores.iter().map(|(store, _)| *store).collect();
    let all = applied(scenario, topology, facts, &stores);
    all.iter().filter(|applied| applied.words.are_given).find_map(
        |Applied { words, writes }| match Tally::of(writes).all {
            0 => None,
            1 => Some(format!("The {} was {} once", singular(words.many), words.done)),
            several => Some(format!("{} {} were {}, each once", count(several), words.many, words.done)),
        },
    )
}

impl Applied<'_> {
    /// Counts the lost updates, if there are no other duplicates.
    fn lost_updates(&self, is_lost_update: impl Fn(&Write) -> bool) -> Option<String> {
        let repeats = || self.writes.iter().filter(|write| write.duplicates > 0);
        let count = repeats().count() as u64;
        if count == 0 || !repeats().all(|write| is_lost_update(write)) {
            return None;
        }
        Some(format!("{} lost", plural(count, "update", "updates")))
    }

    fn repeats(&self) -> Option<String> {
        let duplicates: u64 = self.writes.iter().map(|write| write.duplicates).sum();
        if duplicates == 0 {
            return None;
        }
        let has_several = |write: &&Write| matches!(write.kind, WriteKind::Item { effects: 2.., .. });
        let counts_writes = !self.words.are_given && !self.writes.iter().any(has_several);
        let (noun, verb) = (if counts_writes { "writes" } else { self.words.many }, self.words.done);
        let Tally { repeated, times_min, times_max, surplus, .. } = Tally::of(&self.writes);
        // An ID generator tells its effects apart by their timestamps, and not by their items.
        if surplus != duplicates {
            return Some(format!("{} {verb} again", quantity(duplicates, noun)));
        }
        let times = if times_max == 2 {
            "twice".to_owned()
        } else if times_min == times_max {
            format!("{} times", count(times_max))
        } else {
            format!("{} to {} times", count(times_min), count(times_max))
        };
        Some(format!("{} {verb} {times}", quantity(repeated, noun)))
    }
}
