//! Counts how often the stores applied each effect.

use kernel::ProcessId;

use crate::facts::{Write, WriteKind};

/// Effects that some stores applied.
pub struct Tally {
    /// Number of different effects.
    pub all: u64,
    /// Number of those that were applied more than once.
    pub repeated: u64,
    /// Least and most times that one of those was applied.
    pub times_min: u64,
    pub times_max: u64,
    /// Number of all applications after the first.
    pub surplus: u64,
}

/// Start or end of the effects that one write applied to an item.
struct Edge {
    store: ProcessId,
    item: u32,
    effect: u32,
    is_start: bool,
}

impl Tally {
    pub fn of(writes: &[&Write]) -> Self {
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
