//! The event queue: a sorted list of 16-byte keys. Messages and other payloads are stored
//! elsewhere.

use crate::linear::keep_order;
use crate::{FaultId, ProcessId, SimTime};

/// Event that a key refers to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Due {
    /// The message in this slot arrives.
    Envelope(usize),
    /// The payload in this slot is due.
    Payload(usize),
    /// The process checks the timer in this slot.
    Timer(ProcessId, usize),
    /// The process handles the first input in its inbox.
    Inbox(ProcessId),
}

/// Order of events that are due at the same time. The lowest rank goes first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Rank {
    /// Begin or end of a fault.
    Fault = 0,
    /// Start of a process, or an input that waited in its inbox. Goes before events that become due
    /// only now.
    Inbox = 1,
    /// Every other event.
    Other = 2,
}

/// Tie-breaker for events that are due at the same time: first the rank, then the order of
/// scheduling.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Seq(u32);

impl Seq {
    const COUNTER_BITS: u32 = 30;
    /// Placeholder that no key in the queue uses.
    pub(crate) const NONE: Self = Self(u32::MAX);
    /// Number of tie-breakers that are reserved for faults with a fixed time. So a fault that is added during a run has
    /// the place that it would have had in the plan.
    const RESERVED: u32 = 2 << u16::BITS;

    /// Returns the tie-breaker of the backup that a fault restores.
    pub(crate) const fn of_backup(fault: FaultId) -> Self {
        Self(2 * fault.0 as u32)
    }

    /// Returns the tie-breaker of a fault's beginning at a fixed time.
    pub(crate) const fn of_beginning(fault: FaultId) -> Self {
        Self(Self::of_backup(fault).0 + 1)
    }
}

/// Sort key: 48 bits for the time, 32 for the tie-breaker, 32 for the event. The remaining 16 bits
/// are the slope of the time, which does not affect the order. A single number, so that a
/// comparison is a single operation. Ties are broken the same way on every platform.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Key(u128);

impl Key {
    #[inline]
    const fn new(at: SimTime, seq: Seq, what: u32) -> Self {
        let (micros, slope) = at.to_parts();
        Self((micros as u128) << 80 | (seq.0 as u128) << 48 | (what as u128) << 16 | slope as u128)
    }
    #[inline]
    const fn at(self) -> SimTime {
        SimTime::from_parts((self.0 >> 80) as u64, self.0 as u16)
    }
    #[inline]
    const fn seq(self) -> Seq {
        Seq((self.0 >> 48) as u32)
    }
    #[inline]
    const fn what(self) -> u32 {
        (self.0 >> 16) as u32
    }
}

const PAYLOAD: u32 = 1 << 30;
const PROCESS: u32 = 1 << 31;
const SLOT_BITS: u32 = 15;
/// Slot that stands for the inbox of a process instead of a timer.
const INBOX_SLOT: u32 = (1 << SLOT_BITS) - 1;

#[derive(Clone, Debug)]
pub(crate) struct Queue {
    /// Sorted in descending order, so that the next event is the last element. A list is faster
    /// than a heap here: the queue usually holds tens of events, seldom hundreds, and most new
    /// events are due among the next few.
    keys: Vec<Key>,
    next: u32,
}

impl Default for Queue {
    fn default() -> Self {
        Self { keys: Vec::new(), next: Seq::RESERVED }
    }
}

impl Queue {
    /// Number of keys above which a binary search finds the position of a new key. Below, keys are
    /// shifted one by one.
    const SHIFTED_MAX: usize = 64;

    /// Returns the next tie-breaker of this rank.
    #[inline]
    pub(crate) fn next_seq(&mut self, rank: Rank) -> Seq {
        let seq = self.next;
        assert!(seq < 1 << Seq::COUNTER_BITS, "too many events: more than a thousand million");
        self.next += 1;
        Seq((rank as u32) << Seq::COUNTER_BITS | seq)
    }

    #[inline(always)]
    pub(crate) fn push(&mut self, at: SimTime, seq: Seq, due: Due) {
        let what = match due {
            Due::Envelope(slot) => {
                assert!(slot < PAYLOAD as usize, "too many messages in flight");
                slot as u32
            }
            Due::Payload(slot) => {
                assert!(slot < PAYLOAD as usize, "too many pending faults and writes");
                PAYLOAD | slot as u32
            }
            Due::Timer(process, slot) => {
                assert!(slot < INBOX_SLOT as usize, "a process has at most 32,767 timers");
                PROCESS | u32::from(process.0) << SLOT_BITS | slot as u32
            }
            Due::Inbox(process) => PROCESS | u32::from(process.0) << SLOT_BITS | INBOX_SLOT,
        };
        self.insert(Key::new(at, seq, what));
    }

    fn insert(&mut self, key: Key) {
        let mut index = self.keys.len();
        if index > Self::SHIFTED_MAX {
            return self.insert_among_many(key);
        }
        self.keys.push(key);
        while index > 0 && self.keys[index - 1] < key {
            self.keys[index] = self.keys[index - 1];
            index -= 1;
        }
        self.keys[index] = key;
    }

    #[cold]
    fn insert_among_many(&mut self, key: Key) {
        let index = self.keys.partition_point(|other| *other > key);
        self.keys.insert(index, key);
    }

    /// Moves the event of a payload to another time. Its tie-breaker stays the same.
    pub(crate) fn move_payload(&mut self, slot: usize, at: SimTime) {
        let what = PAYLOAD | slot as u32;
        let index = self.keys.iter().position(|key| key.what() == what).expect("the payload is pending");
        let seq = self.keys.remove(index).seq();
        self.insert(Key::new(at, seq, what));
    }

    pub(crate) fn len(&self) -> usize {
        self.keys.len()
    }

    /// Limits the [region](crate::Region) to simulations that end before the same events.
    pub(crate) fn keep_after(&self, end: SimTime) {
        self.keys.iter().for_each(|key| keep_order(key.at(), end));
    }

    #[inline]
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        self.keys.last().map(|key| key.at())
    }

    /// Returns the time of the entry after the next one.
    pub(crate) fn second_at(&self) -> Option<SimTime> {
        self.keys.iter().nth_back(1).map(|key| key.at())
    }

    #[inline]
    pub(crate) fn pop(&mut self) -> Option<(SimTime, Seq, Due)> {
        let next = self.peek();
        self.keys.pop();
        next
    }

    #[inline]
    pub(crate) fn peek(&self) -> Option<(SimTime, Seq, Due)> {
        let key = *self.keys.last()?;
        let what = key.what();
        let process = ProcessId((what >> SLOT_BITS) as u16);
        let due = match what & INBOX_SLOT {
            _ if what < PAYLOAD => Due::Envelope(what as usize),
            _ if what < PROCESS => Due::Payload((what - PAYLOAD) as usize),
            INBOX_SLOT => Due::Inbox(process),
            slot => Due::Timer(process, slot as usize),
        };
        Some((key.at(), key.seq(), due))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Covers both ways of insertion: shifting for few keys, and binary search for many.
    #[test]
    fn what_is_put_in_comes_out_in_order() {
        for count in [3, Queue::SHIFTED_MAX, 5 * Queue::SHIFTED_MAX] {
            let mut queue = Queue::default();
            for slot in 0..count {
                let at = SimTime::from_micros((slot as u64 * 7919) % 101);
                let rank = if slot % 3 == 0 { Rank::Inbox } else { Rank::Other };
                let seq = queue.next_seq(rank);
                queue.push(at, seq, Due::Envelope(slot));
            }
            let popped: Vec<_> = std::iter::from_fn(|| queue.pop()).map(|(at, seq, _)| (at, seq)).collect();
            assert_eq!(popped.len(), count);
            assert!(popped.is_sorted(), "{count} keys");
        }
    }
}
