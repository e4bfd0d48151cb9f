//! Groups writes: the event list has one event for a series of similar writes, and one for an item
//! that is written in several requests.

use judge::facts::{Facts, Write, WriteKind};
use judge::world::topology::Topology;
use kernel::{Map, ProcessId};

/// Returns true if a write did harm.
pub(super) fn is_bad(write: &Write) -> bool {
    write.stale || write.duplicates > 0
}

/// Accepted writes of whole items by one worker to one store under one grant, none of them bad.
pub(super) struct WriteRun {
    /// Number of writes.
    pub(super) count: u32,
    /// Index of the first write.
    pub(super) first: usize,
    /// Index of the last write.
    pub(super) last: usize,
    /// Index of the write before the last.
    pub(super) before_last: usize,
    /// Item of the second write.
    pub(super) second_item: u32,
}

/// Accepted writes of one item by one worker under one grant.
pub(super) struct ItemParts {
    /// Number of writes.
    pub(super) count: u32,
    /// Effects that were applied twice.
    pub(super) duplicates: u64,
    /// Index of the first bad write.
    pub(super) first_bad: Option<usize>,
}

/// Groups by worker and store, then by grant. The grants have their own map because they increase
/// over time: appending to a [`Map`] is fast.
type ByGrant<T> = Map<(ProcessId, ProcessId), Map<Option<u64>, T>>;

/// All groups of a run's writes.
pub(super) struct WriteGroups {
    runs: ByGrant<WriteRun>,
    parts: ByGrant<Map<u32, ItemParts>>,
}

impl WriteGroups {
    /// Groups writes in one pass.
    pub(super) fn of(facts: &Facts, topology: &Topology) -> Self {
        let (mut runs, mut parts): (ByGrant<WriteRun>, ByGrant<Map<u32, ItemParts>>) =
            (Map::new(), Map::new());
        for (index, write) in facts.writes.iter().enumerate().filter(|(_, write)| write.accepted) {
            let WriteKind::Item { item, .. } = write.kind else { continue };
            let between = (write.worker, write.store);
            if write.part.is_some() {
                let items = parts.entry(between).or_default().entry(write.under).or_default();
                let of_item = items.entry(item).or_insert_with(|| ItemParts {
                    count: 0,
                    duplicates: 0,
                    first_bad: None,
                });
                of_item.count += 1;
                of_item.duplicates += write.duplicates;
                of_item.first_bad = of_item.first_bad.or(is_bad(write).then_some(index));
            }
            let is_ordinary = !is_bad(write) && !facts.overwrites_own_value(write, topology);
            if is_ordinary && write.part.is_none_or(|part| part.is_last) {
                let run = runs.entry(between).or_default().entry(write.under).or_insert_with(|| WriteRun {
                    count: 0,
                    first: index,
                    last: index,
                    before_last: index,
                    second_item: item,
                });
                run.count += 1;
                if run.count == 2 {
                    run.second_item = item;
                }
                (run.before_last, run.last) = (run.last, index);
            }
        }
        Self { runs, parts }
    }

    /// Returns the group of a write.
    pub(super) fn run(&self, write: &Write) -> Option<&WriteRun> {
        self.runs.get(&(write.worker, write.store))?.get(&write.under)
    }

    /// Returns the parts of a write's item; `None` if the item was written in one request.
    pub(super) fn parts(&self, write: &Write) -> Option<&ItemParts> {
        let WriteKind::Item { item, .. } = write.kind else { return None };
        self.parts.get(&(write.worker, write.store))?.get(&write.under)?.get(&item)
    }
}
