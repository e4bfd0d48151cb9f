//! Transactions in which a store checks a grant at the server whose database it shares.
//!
//! The store sends [`begin`], and the server answers whether the grant exists. After a yes, the server holds back
//! everything that could end or replace a grant, until the store sends [`commit`]. In PostgreSQL, `FOR UPDATE` on the
//! lease row has this effect, and a backend keeps its advisory locks until its statement has ended.

use std::rc::Rc;

use kernel::{Input, ProcessId};

use crate::claim::{Reply, Request};
use crate::service::{Caller, ServerTimer, ServerTypes};
use crate::{GrantId, Key, Msg};

/// Returns a digest of a grant's id, which is short enough for the precondition of a write.
pub const fn digest(grant: GrantId) -> u32 {
    (grant.0 ^ (grant.0 >> 32)) as u32
}

/// Returns the request that begins the transaction `id`, if the lock has a grant with this [`digest`].
pub fn begin(id: u64, lock: &Key, digest: u32) -> Msg {
    crate::Request::Claim(Rc::new(Request::Compare { lock: lock.clone(), nonce: digest.into() })).msg(id)
}

/// Returns the request that ends the transaction `id`.
pub fn commit(id: u64, lock: &Key) -> Msg {
    crate::Request::Claim(Rc::new(Request::Acknowledge { lock: lock.clone(), nonce: id })).msg(id)
}

/// Returns the id of a transaction and whether it has begun, if the message answers [`begin`].
pub fn answer(msg: &Msg) -> Option<(u64, bool)> {
    let Msg::Reply { id, reply: crate::Reply::Claim(reply) } = msg else { return None };
    let Reply::IsHeld(has_begun) = **reply else { return None };
    Some((*id, has_begun))
}

/// A server's open transactions, and the inputs that wait for their end.
#[derive(Clone, Debug, Default)]
pub(crate) struct Transactions {
    open: Vec<Caller>,
    waiting: Vec<WaitingInput>,
}

/// An input that owns its message.
#[derive(Clone, Debug)]
pub(crate) enum WaitingInput {
    Message { from: ProcessId, msg: Msg },
    Timer(ServerTimer),
    Closed { peer: ProcessId, number: u64 },
}

impl WaitingInput {
    pub(crate) const fn input(&self) -> Input<'_, ServerTypes> {
        match *self {
            Self::Message { from, ref msg } => Input::Message { from, msg },
            Self::Timer(timer) => Input::Timer(timer),
            Self::Closed { peer, number } => Input::Closed { peer, number },
        }
    }
}

impl Transactions {
    pub(crate) fn begin(&mut self, store: Caller) {
        self.open.push(store);
    }

    pub(crate) fn is_open(&self, store: Caller) -> bool {
        self.open.contains(&store)
    }

    /// Ends a transaction, and returns the inputs that have waited.
    pub(crate) fn commit(&mut self, store: Caller) -> Vec<WaitingInput> {
        self.open.retain(|open| *open != store);
        std::mem::take(&mut self.waiting)
    }

    /// Keeps an input for later and returns true, if a transaction is open.
    pub(crate) fn hold_back(&mut self, input: Input<'_, ServerTypes>) -> bool {
        if self.open.is_empty() {
            return false;
        }
        self.waiting.push(match input {
            Input::Message { from, msg } => WaitingInput::Message { from, msg: msg.clone() },
            Input::Timer(timer) => WaitingInput::Timer(timer),
            Input::Closed { peer, number } => WaitingInput::Closed { peer, number },
            Input::Boot | Input::Refused { .. } => return false,
        });
        true
    }
}
