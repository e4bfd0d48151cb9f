//! The regions of a DynamoDB global table with eventual consistency.
//!
//! Each region decides the conditions of a write by its own copy of the item, and sends the result to the others
//! after a lag. Of two versions of an item, the one that was written later wins. So two regions can both grant a lock.
//!
//! Source: Amazon DynamoDB Developer Guide, "How DynamoDB global tables work".

use std::rc::Rc;

use kernel::{Map, Mono, Now, ProcessId, Span, Wall};

use crate::claim::Claim;
use crate::copies::Backlog;
use crate::record::StoredRecord;
use crate::service::ServiceOutput;
use crate::{GrantId, Key, Note, Token, kinds};

/// Interval at which a region repeats the copies that another one has not confirmed.
const RESEND_EVERY: Span = Span::from_secs(1);

/// Content of an item.
#[derive(Clone, Copy, PartialEq, Debug, kernel::TraceText)]
pub(crate) enum Item {
    Lease { claim: Option<Claim>, epoch: Token },
    Record(Option<StoredRecord>),
}

impl Item {
    fn grant(self) -> Option<GrantId> {
        match self {
            Self::Lease { claim, .. } => claim.map(|claim| GrantId(claim.nonce)),
            Self::Record(kept) => kept.filter(|kept| kept.record.holder.is_some()).map(|kept| kept.grant),
        }
    }
}

/// Time and region of a write. The region decides a tie.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, kernel::TraceText)]
struct Stamp {
    at: Wall,
    region: ProcessId,
}

/// Message between regions.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Peer {
    Copy(Rc<ItemCopy>),
    /// The sender has received the copy with this number.
    Ack {
        number: u64,
    },
}

/// A version of an item on its way to another region.
#[derive(Clone, Debug, kernel::TraceText)]
pub struct ItemCopy {
    /// Counts the writes of the sender.
    number: u64,
    lock: Key,
    stamp: Stamp,
    item: Item,
}

impl ItemCopy {
    /// Returns the grant that this version has.
    pub fn grant(&self) -> Option<GrantId> {
        self.item.grant()
    }
}

/// A version of an item that has won against the region's own.
pub(crate) struct Arrived {
    pub(crate) lock: Key,
    pub(crate) item: Item,
    /// True if this region had written the version that it replaces.
    pub(crate) replaces_own: bool,
}

/// One region's part in the replication.
#[derive(Clone, Debug)]
pub struct Region {
    me: ProcessId,
    all: Rc<[ProcessId]>,
    stamps: Map<Key, Stamp>,
    /// The grant that each item has here.
    grants: Map<Key, GrantId>,
    writes: u64,
    lag: Span,
    backlog: Backlog<Rc<ItemCopy>>,
    /// The latest own version of each item, for each region that has not confirmed it.
    unconfirmed: Map<(ProcessId, Key), Rc<ItemCopy>>,
    next_send: Option<Mono>,
}

impl Region {
    /// Returns `None` if `me` is the only region.
    pub fn among(all: &Rc<[ProcessId]>, me: ProcessId, lag: Span) -> Option<Self> {
        (all.len() > 1).then(|| Self {
            me,
            all: Rc::clone(all),
            stamps: Map::new(),
            grants: Map::new(),
            writes: 0,
            lag,
            backlog: Backlog::default(),
            unconfirmed: Map::new(),
            next_send: None,
        })
    }

    pub(crate) fn position(&self) -> usize {
        self.all.iter().position(|region| *region == self.me).unwrap_or_default()
    }

    /// Sends an item that a client has changed here to the other regions, after the lag.
    pub(crate) fn on_write(&mut self, lock: &Key, item: Item, now: Now, out: &mut ServiceOutput) {
        // A write follows the version that it has replaced, whatever the region's clock reads.
        let after_last = self.stamps.get(lock).map(|last| last.at + Span::from_micros(1));
        let stamp = Stamp { at: after_last.map_or(now.wall, |after| after.max(now.wall)), region: self.me };
        self.stamps.insert(lock.clone(), stamp);
        self.note_grant(lock, item.grant(), out);
        self.writes += 1;
        let copy = Rc::new(ItemCopy { number: self.writes, lock: lock.clone(), stamp, item });
        self.backlog.hold_back(copy, now.mono + self.lag);
        self.send_due(now, out);
    }

    /// Notes the grant that an item has here, if that has changed.
    pub(crate) fn note_grant(&mut self, lock: &Key, grant: Option<GrantId>, out: &mut ServiceOutput) {
        let before = match grant {
            Some(grant) => self.grants.insert(lock.clone(), grant),
            None => self.grants.remove(lock),
        };
        if before != grant {
            out.note(Note::InRegion { lock: lock.clone(), grant });
        }
    }

    fn send_due(&mut self, now: Now, out: &mut ServiceOutput) {
        for copy in self.backlog.take_due(now.mono) {
            for &other in self.all.iter().filter(|region| **region != self.me) {
                self.unconfirmed.insert((other, copy.lock.clone()), Rc::clone(&copy));
                send(other, &copy, out);
            }
            self.next_send = Some(now.mono + RESEND_EVERY);
        }
    }

    /// Handles a copy or its confirmation.
    pub(crate) fn on_message(
        &mut self,
        from: ProcessId,
        peer: &kinds::Peer,
        out: &mut ServiceOutput,
    ) -> Option<Arrived> {
        let kinds::Peer::Region(peer) = peer else { return None };
        let copy = match peer {
            Peer::Copy(copy) => copy,
            Peer::Ack { number } => {
                self.unconfirmed.retain(|(region, _), copy| (*region, copy.number) != (from, *number));
                return None;
            }
        };
        out.to_peers.push((from, kinds::Peer::Region(Peer::Ack { number: copy.number })));
        let own = self.stamps.get(&copy.lock).copied();
        if own.is_some_and(|own| own >= copy.stamp) {
            return None;
        }
        self.stamps.insert(copy.lock.clone(), copy.stamp);
        self.note_grant(&copy.lock, copy.grant(), out);
        out.must_persist = true;
        let replaces_own = own.is_some_and(|own| own.region == self.me);
        Some(Arrived { lock: copy.lock.clone(), item: copy.item, replaces_own })
    }

    fn next_resend(&self) -> Option<Mono> {
        self.next_send.filter(|_| !self.unconfirmed.is_empty())
    }

    pub(crate) fn next_deadline(&self) -> Option<Mono> {
        self.next_resend().into_iter().chain(self.backlog.next_due()).min()
    }

    pub(crate) fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        if self.next_resend().is_some_and(|due| due <= now.mono) {
            self.resend(now, out);
        }
        self.send_due(now, out);
    }

    /// Repeats the copies that are not confirmed.
    pub(crate) fn resend(&mut self, now: Now, out: &mut ServiceOutput) {
        for ((region, _), copy) in self.unconfirmed.iter() {
            send(*region, copy, out);
        }
        self.next_send = Some(now.mono + RESEND_EVERY);
    }
}

fn send(region: ProcessId, copy: &Rc<ItemCopy>, out: &mut ServiceOutput) {
    out.to_peers.push((region, kinds::Peer::Region(Peer::Copy(Rc::clone(copy)))));
}
