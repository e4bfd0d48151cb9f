//! Checks of grants by a store that is in the lock's own database.
//!
//! A write carries a digest of its grant as its version. If check and write are separate statements, the store answers
//! a passed check with its row, and the worker then sends the write again with the version [`CHECKED`].

use std::rc::Rc;

use kernel::{Input, MapOutbox, Now, Outbox, ProcessId, Rng};
use locks::{Key, database};
use stores::{Admission, Answer, Op, Precondition, Rejection, Store, StoreTypes, Version};

use crate::clients::first_request;
use crate::types::{Msg, SimTypes};

/// Version of a write whose grant an earlier statement has checked.
pub(crate) const CHECKED: Version = Version(u32::MAX);

/// A write with its sender and the sender's id for it.
type Write = (ProcessId, u32, Op);

#[derive(Clone, Debug)]
pub(super) struct DatabaseCheck {
    server: ProcessId,
    lock: Key,
    is_atomic: bool,
    next_transaction: u64,
    /// Writes that wait for the server's answer, by their transactions. There is no timeout, because the server
    /// fails only together with the store.
    waiting: Vec<(u64, Write)>,
}

impl DatabaseCheck {
    pub(super) const fn new(server: ProcessId, lock: Key, is_atomic: bool) -> Self {
        Self { server, lock, is_atomic, next_transaction: 0, waiting: Vec::new() }
    }

    pub(super) fn start(&self, mut rng: Rng) -> Self {
        Self { next_transaction: first_request(0, &mut rng), waiting: Vec::new(), ..self.clone() }
    }

    pub(super) const fn waiting(&self) -> usize {
        self.waiting.len()
    }

    pub(super) fn on<'a>(
        &mut self,
        store: &mut Store,
        input: Input<'a, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) -> Option<Input<'a, SimTypes>> {
        match input {
            Input::Message { from, msg: &Msg::Store(stores::Msg::Request { id, op }) } => {
                let Some(precondition) = op.precondition() else { return Some(input) };
                if let Some(digest) = grant_to_check(precondition, self.is_atomic) {
                    self.next_transaction += 1;
                    self.waiting.push((self.next_transaction, (from, id, op)));
                    out.send(self.server, database::begin(self.next_transaction, &self.lock, digest));
                } else {
                    let out = &mut MapOutbox::<SimTypes, _>::new(out);
                    store.reject_before_guard((from, id, op), Admission::ACCEPT, now, out);
                }
            }
            Input::Message { msg: Msg::Lock(msg), .. } => {
                let (transaction, has_grant) = database::answer(msg)?;
                if let Some(index) = self.waiting.iter().position(|(id, _)| *id == transaction) {
                    let (_, write) = self.waiting.remove(index);
                    on_checked(
                        store,
                        write,
                        has_grant,
                        self.is_atomic,
                        now,
                        &mut MapOutbox::<SimTypes, _>::new(out),
                    );
                }
                // A message waits for the disk, so the write is durable before the next grant.
                if has_grant {
                    out.send(self.server, database::commit(transaction, &self.lock));
                }
            }
            _ => return Some(input),
        }
        None
    }
}

/// Returns the digest of the grant that the database has to look up for a write. `None` if an earlier statement has done so.
pub(crate) fn grant_to_check(precondition: Precondition, is_atomic: bool) -> Option<u32> {
    let version @ Version(digest) = precondition.version();
    (is_atomic || version != CHECKED).then_some(digest)
}

/// Carries out a write whose grant the database has looked up, or answers the statement that only checks it.
pub(crate) fn on_checked(
    store: &mut Store,
    write: Write,
    has_grant: bool,
    is_atomic: bool,
    now: Now,
    out: &mut impl Outbox<StoreTypes>,
) {
    let (worker, id, op) = write;
    if !has_grant {
        let rejection = Rejection::no_grant(op.precondition().and_then(Precondition::token));
        store.reject_before_guard(write, Admission::Reject(rejection), now, out);
    } else if is_atomic {
        store.reject_before_guard(write, Admission::ACCEPT, now, out);
    } else {
        let answer = Rc::new(Answer::Row(*store.row()));
        out.send(worker, stores::Msg::Reply { id, version: None, answer });
    }
}
