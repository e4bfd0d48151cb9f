//! What a step reads, writes and waits for. Other code asks for these effects, never for the kind of step.

use kernel::Span;

use super::{Items, Repeat, Step};

/// What a step does. A loop does not have the effects of its steps.
#[derive(Clone, Copy, Debug)]
pub struct Effects<'a> {
    pub lock: Option<LockUse<'a>>,
    /// The store from which the worker learns how much is done.
    pub reads: Option<&'a str>,
    /// The store whose row the step changes.
    pub writes: Option<(&'a str, RowChange)>,
    /// What the step waits for, other than the answer to its request.
    pub waits: Option<StepWait<'a>>,
    /// The passes and the steps of a loop.
    pub repeats: Option<(Passes, &'a [Step])>,
}

/// What a step does with a lock or with its service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockUse<'a> {
    Acquires(&'a str),
    Releases(&'a str),
    /// It compares the clock with the stop times of the held locks.
    ChecksLease,
    /// It writes a key that is no lock.
    PutsKey(&'a str),
}

/// Change of a store's row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowChange {
    Claim,
    Item { effects: u32 },
    Finish,
}

/// What a step waits for.
#[derive(Clone, Copy, Debug)]
pub enum StepWait<'a> {
    /// The end of its own work, which takes this time. It must be proportional to the duration that is the value of the
    /// step's action, because a change of the job scales that value.
    Work(Span),
    /// This reading of the monotonic clock.
    Until(Span),
    Grant,
    /// The row of this store to have no owner.
    FreeRow(&'a str),
}

/// Number of passes of a loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Passes {
    Times(u32),
    /// As many as are needed for this number of items at each store that the loop writes to.
    Items(u32),
}

impl Passes {
    /// Returns passes of the same kind, with another number.
    pub fn map(self, change: impl FnOnce(u32) -> u32) -> Self {
        match self {
            Self::Times(times) => Self::Times(change(times)),
            Self::Items(items) => Self::Items(change(items)),
        }
    }
}

impl Step {
    /// Creates a loop.
    pub const fn repeated(passes: Passes, steps: Vec<Self>) -> Self {
        match passes {
            Passes::Times(repeat) => Self::Repeat(Repeat { repeat, steps }),
            Passes::Items(items) => Self::Items(Items { items, steps }),
        }
    }

    /// Returns the lock that the step acquires.
    pub fn acquired_lock(&self) -> Option<&str> {
        let Some(LockUse::Acquires(lock)) = self.effects().lock else { return None };
        Some(lock)
    }

    /// Returns the lock that the step releases.
    pub fn released_lock(&self) -> Option<&str> {
        let Some(LockUse::Releases(lock)) = self.effects().lock else { return None };
        Some(lock)
    }

    /// Returns true if the step compares the clock with the stop times.
    pub fn checks_lease(&self) -> bool {
        self.effects().lock == Some(LockUse::ChecksLease)
    }

    /// Returns the store from which the worker learns how much is done.
    pub fn read_store(&self) -> Option<&str> {
        self.effects().reads
    }

    /// Returns the store that the step reads or claims without polling.
    pub fn read_at_once(&self) -> Option<&str> {
        if self.polled_store().is_some() { None } else { self.read_store() }
    }

    /// Returns the store that the step reads once, and does not change.
    pub fn plain_read(&self) -> Option<&str> {
        if self.written_store().is_some() { None } else { self.read_at_once() }
    }

    /// Returns the store that the step polls until no worker owns its row.
    pub fn polled_store(&self) -> Option<&str> {
        let Some(StepWait::FreeRow(store)) = self.effects().waits else { return None };
        Some(store)
    }

    /// Returns the store whose row the step claims, writes or marks as done.
    pub fn written_store(&self) -> Option<&str> {
        Some(self.effects().writes?.0)
    }

    /// Returns the store whose row the step claims.
    pub fn claimed_store(&self) -> Option<&str> {
        let Some((store, RowChange::Claim)) = self.effects().writes else { return None };
        Some(store)
    }

    /// Returns the store to which the step writes an item.
    pub fn item_store(&self) -> Option<&str> {
        let Some((store, RowChange::Item { .. })) = self.effects().writes else { return None };
        Some(store)
    }

    /// Returns the number of effects of the item that the step writes.
    pub fn item_effects(&self) -> Option<u32> {
        let Some((_, RowChange::Item { effects })) = self.effects().writes else { return None };
        Some(effects)
    }

    /// Returns true if the step marks the work as done.
    pub fn finishes(&self) -> bool {
        matches!(self.effects().writes, Some((_, RowChange::Finish)))
    }

    /// Returns true if the step writes an item, or marks the work as done.
    pub fn writes_result(&self) -> bool {
        self.effects().writes.is_some_and(|(_, change)| change != RowChange::Claim)
    }

    /// Returns the time for which the step works.
    pub fn work(&self) -> Option<Span> {
        let Some(StepWait::Work(time)) = self.effects().waits else { return None };
        Some(time)
    }

    /// Returns true if the step works, or waits for an instant.
    pub fn passes_time(&self) -> bool {
        matches!(self.effects().waits, Some(StepWait::Work(_) | StepWait::Until(_)))
    }

    /// Returns the steps of a loop.
    pub fn nested(&self) -> Option<&[Self]> {
        Some(self.effects().repeats?.1)
    }
}
