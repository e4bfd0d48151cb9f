//! The state that a store persists: the row, and entries that depend on the kind of store.

use kernel::{DiskState, Map, Span, Wall};

use crate::{Row, Token};

/// Key of an entry.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, kernel::TraceText)]
pub enum Key {
    /// Marker of a fence with a TTL. When the marker expires, the fence is reset.
    Fence,
    /// Idempotency key of an item.
    Item(u32),
    /// Number of effects of an item that have been written.
    Puts(u32),
    /// Newest producer epoch issued by the coordinator.
    Epoch,
    /// State of the producer in a partition: its newest epoch and the last item appended with that
    /// epoch.
    EpochAt(u32),
    /// Tail of the stream: the offset of the next record.
    Tail,
    /// Last timestamp used for IDs.
    Timestamp,
    /// Address that has reserved the store.
    Reservation,
}

/// An entry to write, with an optional TTL.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Put {
    pub key: Key,
    pub value: u32,
    /// TTL, measured by the wall clock of the store's host; `None` if the entry does not expire.
    pub ttl: Option<Span>,
}

impl Put {
    /// Creates an entry that does not expire.
    pub(crate) fn permanent(key: Key, value: u32) -> Self {
        Self { key, value, ttl: None }
    }
}

/// A stored entry, with its expiry.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub struct StateEntry {
    pub key: Key,
    pub value: u32,
    /// Expiry, by the wall clock of the store's host.
    pub expires_at: Option<Wall>,
}

/// A write to a store's disk: the current row and at most one entry.
#[derive(Clone, Copy, PartialEq, Debug, kernel::TraceText)]
pub struct Change {
    pub row: Row,
    pub entry: Option<StateEntry>,
}

/// State of a store: the row, and entries that depend on the kind of store.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct StoreState {
    pub row: Row,
    entries: Map<Key, (u32, Option<Wall>)>,
    /// Earliest expiry of all entries.
    next_expiry: Option<Wall>,
}

impl StoreState {
    /// Creates a state without entries.
    pub fn new(row: Row) -> Self {
        Self { row, ..Self::default() }
    }
    /// Returns the value of a key.
    pub fn get(&self, key: Key) -> Option<u32> {
        self.entries.get(&key).map(|(value, _)| *value)
    }
    /// Returns all entries, ordered by key.
    pub fn entries(&self) -> impl Iterator<Item = StateEntry> {
        self.entries.iter().map(|(&key, &(value, expires_at))| StateEntry { key, value, expires_at })
    }
    /// Adds an entry, or replaces the entry with the same key.
    pub(crate) fn put(&mut self, entry: StateEntry) {
        self.entries.insert(entry.key, (entry.value, entry.expires_at));
        self.next_expiry = earlier(self.next_expiry, entry.expires_at);
    }
    /// Removes expired entries. If the fence's marker has expired, resets the fence to 0.
    pub(crate) fn expire(&mut self, now: Wall) {
        if self.next_expiry.is_none_or(|next| next > now) {
            return;
        }
        let had_fence = self.entries.contains_key(&Key::Fence);
        self.entries.retain(|_, (_, expires_at)| expires_at.is_none_or(|expires_at| expires_at > now));
        self.next_expiry =
            self.entries.values().fold(None, |next, (_, expires_at)| earlier(next, *expires_at));
        if had_fence && !self.entries.contains_key(&Key::Fence) {
            self.row.fence = Some(Token(0));
        }
    }
}

fn earlier(one: Option<Wall>, other: Option<Wall>) -> Option<Wall> {
    one.into_iter().chain(other).min()
}

/// Disk of a store; `None` before the first write.
impl DiskState<Change> for Option<StoreState> {
    fn apply_write(&mut self, change: &Change) {
        let state = self.get_or_insert_default();
        state.row = change.row;
        if let Some(entry) = change.entry {
            state.put(entry);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_a_lifetime_is_gone_when_the_clock_says_so() {
        let mut state = StoreState::new(Row { fence: Some(Token(12)), ..Row::default() });
        let at = |seconds: i64| Wall::from_micros(seconds * 1_000_000);
        state.put(StateEntry { key: Key::Fence, value: 0, expires_at: Some(at(10)) });
        state.put(StateEntry { key: Key::Item(3), value: 1, expires_at: None });
        state.expire(at(9));
        assert_eq!(state.row.fence, Some(Token(12)));
        state.expire(at(10));
        assert_eq!(state.row.fence, Some(Token(0)), "an expired fence is reset");
        assert_eq!(state.get(Key::Item(3)), Some(1));
    }
}
