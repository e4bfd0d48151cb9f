//! Lease in a DynamoDB item with a holder, an expiry and an epoch.
//!
//! DynamoDB's conditions cannot refer to the server's time. The claimer puts the reading of its own
//! wall clock into the condition, and the expiry comes from the holder's wall clock. If the two
//! clocks differ by more than the margin, two clients hold the lock at once. The item stores the
//! epoch: if the item is deleted, for example by its TTL, the epoch starts again at 1.
//!
//! Sources: DynamoDB's documentation of condition expressions and of TTL.

mod kind;

pub use kind::Settings;

use kernel::{Map, Mono, Now, ProcessId, Span, StartReason, Wall};

use crate::claim::{ClaimTable, Reply, Request, next_token};
use crate::kinds::{Describe, Peer, StateView};
use crate::regions::{Arrived, Item, Region};
use crate::service::{AddHolder, Caller, HeldGrant, Service, ServiceOutput};
use crate::{ClockReading, Key, Note, Token};

/// Table of leases.
#[derive(Clone, Debug)]
pub struct DynamodbItem {
    held: ClaimTable,
    epochs: Map<Key, Token>,
    first: Token,
    /// Time by which the claimer's clock must be past the expiry.
    clock_margin: Span,
    /// Time between an item's expiry and its deletion. `None`: items are not deleted.
    deleted_after: Option<Span>,
    /// Rejects claims and renewals that would move the expiry back.
    keeps_latest_expiry: bool,
    /// True if a worker that reads the item before it claims it computes the next epoch itself.
    workers_count: bool,
    region: Option<Region>,
}

impl DynamodbItem {
    /// Creates items that are not held. Their last epoch is `first`; 0 means that there is no item.
    pub fn new(first: Token, clock_margin: Span, deleted_after: Option<Span>) -> Self {
        Self {
            held: ClaimTable::default(),
            epochs: Map::new(),
            first,
            clock_margin,
            deleted_after,
            keeps_latest_expiry: false,
            workers_count: false,
            region: None,
        }
    }

    /// Returns the same items, which reject claims and renewals that would move the expiry back.
    #[must_use]
    pub(crate) fn keep_latest_expiry(self, keeps_latest_expiry: bool) -> Self {
        Self { keeps_latest_expiry, ..self }
    }

    /// Returns the same items as one region of a global table, if there is a `region`.
    #[must_use]
    pub(crate) fn in_region(self, region: Option<Region>) -> Self {
        Self { region, ..self }
    }

    fn item(&self, lock: &Key) -> Item {
        let epoch = self.epochs.get(lock).copied().unwrap_or(self.first);
        Item::Lease { claim: self.held.get(lock).copied(), epoch }
    }

    /// Returns the items that are held, including those that expired without a release.
    pub fn held(&self) -> &ClaimTable {
        &self.held
    }

    /// Returns whether a client whose wall clock reads `at` considers the item held.
    fn is_held(&self, lock: &Key, at: Wall) -> bool {
        let at = ClockReading::Wall(at);
        self.held.get(lock).is_some_and(|claim| {
            let ClockReading::Wall(until) = claim.deadline else {
                unreachable!("deadlines of items are wall-clock times")
            };
            !at.is_after(ClockReading::Wall(until + self.clock_margin))
        })
    }

    /// Deletes items whose TTL has passed. DynamoDB itself does so within two days.
    fn delete(&mut self, now: Now, out: &mut ServiceOutput) {
        let Some(after) = self.deleted_after else { return };
        let is_over = |deadline| matches!(deadline, ClockReading::Wall(until) if now.wall >= until + after);
        for lock in self.held.expire(is_over, out) {
            if let Some(region) = &mut self.region {
                region.note_grant(&lock, None, out);
            }
            self.epochs.insert(lock, Token(0));
        }
    }
}

impl Service for DynamodbItem {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            self.delete(now, out);
            out.note(Note::Restarted { leases: self.held.leases() });
            if let Some(region) = &mut self.region {
                region.resend(now, out);
            }
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(request) = request else { return };
        self.delete(now, out);
        let lock = request.lock();
        let before = self.item(lock);
        let until = |ttl, at: Wall| ClockReading::Wall(at + ttl);
        let expiry = self.held.get(lock).map(|claim| claim.deadline).filter(|_| self.keeps_latest_expiry);
        let moves_back = |ttl, at| expiry.is_some_and(|expiry| expiry.is_after(until(ttl, at)));
        let taken = match **request {
            Request::Claim { at, ttl, owner, .. } => {
                // A client that claims under its own name finds itself as the holder after a restart.
                let is_own = self.held.get(lock).is_some_and(|claim| owner.is_some() && claim.owner == owner);
                if is_own { moves_back(ttl, at) } else { self.is_held(lock, at) }
            }
            Request::Query { at, .. } => self.is_held(lock, at),
            Request::Renew { at, ttl, .. } if moves_back(ttl, at) => {
                return out.reply(caller, Reply::Renewed(false));
            }
            Request::Renew { .. }
            | Request::Release { .. }
            | Request::Acknowledge { .. }
            | Request::Prefetch { .. }
            | Request::Delete { .. }
            | Request::Compare { .. } => true,
        };
        let (first, epochs) = (self.first, &mut self.epochs);
        let mut epoch = || Some(next_token(epochs, lock, first));
        let reply = self.held.answer((caller.client, request), taken, &until, &mut epoch, out);
        let reply = match (&**request, reply) {
            (Request::Query { .. }, Reply::IsHeld(false)) if self.workers_count => {
                Reply::Free(self.epochs.get(lock).copied().unwrap_or(first))
            }
            (&Request::Claim { token: Some(epoch), .. }, Reply::Granted { .. }) => {
                self.epochs.insert(lock.clone(), epoch);
                reply
            }
            _ => reply,
        };
        out.reply(caller, reply);
        let item = self.item(lock);
        if let Some(region) = self.region.as_mut().filter(|_| item != before) {
            region.on_write(lock, item, now, out);
        }
    }

    fn on_peer_message(&mut self, from: ProcessId, peer: &Peer, _now: Now, out: &mut ServiceOutput) {
        let arrived = self.region.as_mut().and_then(|region| region.on_message(from, peer, out));
        if let Some(Arrived { lock, item: Item::Lease { claim, epoch }, replaces_own }) = arrived {
            self.held.adopt(&lock, claim, replaces_own, out);
            self.epochs.insert(lock, epoch);
        }
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        let deletion =
            self.deleted_after.and_then(|after| Some(self.held.first_deadline()?.due_at(now) + after));
        deletion.into_iter().chain(self.region.as_ref().and_then(Region::next_deadline)).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        self.delete(now, out);
        if let Some(region) = &mut self.region {
            region.on_deadline(now, out);
        }
    }

    fn grants(&self) -> Vec<HeldGrant> {
        self.held.grants()
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.held().holders(add);
    }
}

impl Describe for DynamodbItem {
    fn describe(&self, view: &mut StateView<'_>) {
        view.claims(self.held());
    }
}
