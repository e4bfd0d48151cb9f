//! Writes as the stores decided them, and the state of the rows.

use kernel::{ProcessId, RecordId, SimTime, Span};
use stores::{Concurrency, Item, RowState};

use super::Facts;
use crate::world::topology::Topology;

/// Request to a store.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WriteKind {
    /// Claims the row, and raises the fence if the store has one.
    Raise,
    /// Writes one item.
    Item {
        /// Index of the item.
        item: u32,
        /// Number of effects, for example invoices charged.
        effects: u32,
    },
    /// Marks the job done.
    Finish,
    /// Re-queues an orphaned job if its claim has not changed (sweepers).
    Requeue,
}

/// Position of a write within an item that is written in several parts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Part {
    /// Number of the item's effects in earlier parts.
    pub first: u32,
    pub is_last: bool,
}

/// A write with the store's decision.
#[derive(Clone, Debug, PartialEq)]
pub struct Write {
    /// Time of the decision.
    pub at: SimTime,
    /// Time at which the worker sent the write.
    pub sent: SimTime,
    pub store: ProcessId,
    pub worker: ProcessId,
    pub kind: WriteKind,
    /// `None` if the item is written in one request.
    pub part: Option<Part>,
    pub token: Option<u64>,
    /// Value that the store compares, in words: "token 7" or "version 3". Empty if there is none.
    pub carried: String,
    /// ID of the grant under which the worker acted, even if the write has no token.
    pub under: Option<u64>,
    pub accepted: bool,
    /// True if a newer grant of the lock had been issued by then.
    pub stale: bool,
    /// True if the write was stale and accepted, and the newer holder had accessed the store
    /// before. False if an idempotency key made sure that the effect happened only once.
    pub corrupting: bool,
    /// True if the worker had no grant of the store's lock while another worker had one. A write
    /// under an older grant is stale instead.
    pub unlocked: bool,
    /// Number of effects that had been applied before.
    pub duplicates: u64,
    /// Fence at the time of the decision, if the store has one.
    pub fence: Option<u64>,
    /// Reason for the decision, in words.
    pub reason: String,
    /// `None` unless the newest primary of the store's database lacks the accepted write.
    pub lost: Option<WriteLoss>,
    pub record: RecordId,
}

/// Loss of a write in a failover.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WriteLoss {
    /// Start of the primary that lacks the write, or the time of a write that a replaced primary has accepted.
    pub at: SimTime,
    /// The primary that lacks the write.
    pub primary: ProcessId,
    /// True if the writer was told that it had succeeded.
    pub is_acknowledged: bool,
    pub record: RecordId,
}

/// A write as a worker sent it. The store may never decide it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SentWrite {
    pub at: SimTime,
    pub worker: ProcessId,
    pub store: ProcessId,
    pub record: RecordId,
}

/// Time in which a worker repeated a request, because its store did not answer or was not ready, or waited for a lost message or
/// for a store that is paused or down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct StoreWait {
    pub worker: ProcessId,
    pub store: ProcessId,
    /// Time of the first attempt.
    pub from: SimTime,
    /// End of the wait; `None` if it lasts until the end of the simulation.
    pub until: Option<SimTime>,
    /// True if the worker has sent its request again.
    pub(crate) is_repeated: bool,
}

/// Entry of a store that had expired when a write needed it.
#[derive(Clone, Debug, PartialEq)]
pub struct ExpiredEntry {
    /// Time of the expiry.
    pub at: SimTime,
    pub store: ProcessId,
    pub kind: EntryKind,
    /// Time at which a write replaced the entry, or passed because of its expiry.
    pub replaced: SimTime,
    /// Record in which the entry was stored.
    pub record: RecordId,
}

/// Kind of an entry with a lifetime.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EntryKind {
    /// A fence, with its token.
    Fence(u64),
    /// The idempotency key of the item with this index.
    IdempotencyKey(u32),
    /// The reservation of a disk.
    Reservation,
}

/// State of a store's row after a change.
#[derive(Clone, Debug, PartialEq)]
pub struct RowStep {
    pub at: SimTime,
    pub store: ProcessId,
    pub fence: Option<u64>,
    pub state: RowState,
    /// Token of the claim.
    pub owner: Option<u64>,
    /// Number of items written.
    pub done: u32,
}

impl Write {
    /// Returns the partition to which the write goes, if its store has partitions.
    pub fn partition(&self, topology: &Topology) -> Option<u32> {
        let WriteKind::Item { item: number, effects } = self.kind else { return None };
        topology.kind_of(self.store)?.guard().partition(Item { number, effects, first: 0 })
    }

    /// Returns true if the write did damage: it corrupted data, repeated effects, was accepted without the lock, or was
    /// acknowledged and lost.
    ///
    /// This looks at the write alone. A version check can make such a write harmless, and another one can
    /// [replace its worker's newer value](Facts::overwrites_own_value). So only
    /// [`Assessment::is_unsafe`](crate::assessment::Assessment::is_unsafe) tells if the run has damage.
    pub fn does_damage(&self) -> bool {
        self.accepted && (self.corrupting || self.unlocked || self.duplicates > 0 || self.is_lost_ack())
    }

    /// Returns true if a failover has lost the write although it was acknowledged.
    pub fn is_lost_ack(&self) -> bool {
        self.lost.is_some_and(|loss| loss.is_acknowledged)
    }
}

impl Facts {
    /// Returns the writes that a store has accepted without the lock.
    pub(crate) fn unlocked_writes(&self) -> impl Iterator<Item = &Write> {
        self.writes
            .iter()
            .filter(|write| write.unlocked && write.accepted && write.kind != WriteKind::Requeue)
    }

    /// Returns the index of the last accepted write of an item before an instant.
    pub fn write_of_item(&self, store: ProcessId, item: u32, before: SimTime) -> Option<usize> {
        self.writes.iter().rposition(|write| {
            let is_item = matches!(write.kind, WriteKind::Item { item: own, .. } if own == item);
            is_item && write.store == store && write.accepted && write.at < before
        })
    }

    pub fn entry_noun(&self, entry: &ExpiredEntry, topology: &Topology) -> &'static str {
        match entry.kind {
            EntryKind::Fence(_) => "fence",
            EntryKind::IdempotencyKey(_) if self.is_marker(entry, topology) => "in-progress marker",
            EntryKind::IdempotencyKey(_) => "idempotency key",
            EntryKind::Reservation => "reservation",
        }
    }

    /// Returns true if an entry was the marker of a call in progress, and not its result. An API whose calls take time
    /// stores the marker just before it accepts the call.
    pub fn is_marker(&self, entry: &ExpiredEntry, topology: &Topology) -> bool {
        let (EntryKind::IdempotencyKey(item), Some(Concurrency::Call(time))) =
            (entry.kind, topology.kind_of(entry.store).and_then(|kind| kind.guard().concurrency()))
        else {
            return false;
        };
        let call = self.write_of_item(entry.store, item, entry.replaced);
        time > Span::ZERO && call.is_some_and(|call| self.writes[call].record > entry.record)
    }
}

impl WriteKind {
    /// Returns a noun for a write of this kind. `item` is the store's noun for an item.
    pub fn noun(self, item: &str) -> &str {
        match self {
            Self::Item { .. } if item == "item" => "write",
            Self::Item { .. } => item,
            Self::Raise => "claim",
            Self::Finish => "completion",
            Self::Requeue => "re-queue",
        }
    }
}
