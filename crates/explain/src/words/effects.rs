//! Says how often the stores applied each effect, in the nouns of the document.

use document::model::Scenario;
use document::text::{count, singular};
use judge::assessment::{Tally, lost_updates, overwrites_update};
use judge::facts::{Facts, Write, WriteKind};
use judge::world::topology::Topology;
use kernel::ProcessId;

use super::phrases::{EffectWords, effect_words, plural, quantity};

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
    let text = |applied: &Applied<'_>| {
        if !applied.repeats_only(is_lost_update) {
            return applied.repeats();
        }
        let count: usize =
            stores.iter().map(|store| lost_updates(scenario, topology, facts, *store).len()).sum();
        if count == 0 {
            return applied.repeats();
        }
        Some(format!("{} lost", plural(count as u64, "update", "updates")))
    };
    let texts: Vec<String> = applied(scenario, topology, facts, stores).iter().filter_map(text).collect();
    texts.join(", and ")
}

/// Says how many effects a run without duplicates has applied; `None` if the document has no noun for any of them.
pub(crate) fn applied_once(
    scenario: &Scenario,
    topology: &Topology,
    facts: &Facts,
    is_unfinished: bool,
) -> Option<String> {
    let one = if is_unfinished { "1" } else { "The" };
    let stores: Vec<ProcessId> = topology.stores.iter().map(|(store, _)| *store).collect();
    let all = applied(scenario, topology, facts, &stores);
    all.iter().filter(|applied| applied.words.are_given).find_map(
        |Applied { words, writes }| match Tally::of(writes).all {
            0 => None,
            1 => Some(format!("{one} {} was {} once", singular(words.many), words.done)),
            several => Some(format!("{} {} were {}, each once", count(several), words.many, words.done)),
        },
    )
}

impl Applied<'_> {
    /// Returns true if there are duplicates, and all of them are of one kind.
    fn repeats_only(&self, is_of_kind: impl Fn(&Write) -> bool) -> bool {
        let mut repeats = self.writes.iter().filter(|write| write.duplicates > 0).peekable();
        repeats.peek().is_some() && repeats.all(|write| is_of_kind(write))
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
