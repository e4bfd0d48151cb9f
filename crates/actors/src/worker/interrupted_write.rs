//! The write that is under way when a shutdown begins. The shutdown steps begin at once, but the worker still takes the
//! answer, so that they do not write the same item again.

use kernel::{Now, Outbox, ProcessId};
use stores::{Answer, Op as StoreOp, Version};

use super::run::Waiting;
use super::{Worker, WorkerTimer};
use crate::types::{SimTypes, Timer};

#[derive(Clone, Copy, Debug)]
pub(super) struct InterruptedWrite {
    store: ProcessId,
    /// Number of the item's effects that the store has accepted.
    effects_written: u32,
    /// The wait for the answer, until that has come.
    request: Option<Waiting>,
}

impl Worker {
    /// Returns the write of the current step, if it is not complete.
    pub(super) fn write_under_way(&self) -> Option<InterruptedWrite> {
        let (store, ask, request) = match self.waiting {
            Waiting::Store { store, ask, .. } => (store, ask, Some(self.waiting)),
            Waiting::Retry { store, ask, .. } => (store, ask, None),
            _ => return None,
        };
        let (StoreOp::Write(_, item) | StoreOp::Part(_, item)) = ask else { return None };
        Some(InterruptedWrite { store, effects_written: item.first, request })
    }

    /// Notes what the store has accepted, if this is the answer to the interrupted write.
    pub(super) fn interrupted_write_answered(&mut self, id: u32, version: Option<Version>, answer: &Answer) {
        let Some(mut write) = self.interrupted_write else { return };
        let Some(Waiting::Store { store, id: asked, ask, is_verifying, .. }) = write.request else { return };
        if asked != id {
            return;
        }
        let is_new = match answer {
            Answer::Accepted(_) => true,
            Answer::Row(row) => is_verifying && self.is_applied(row, store, ask),
            _ => false,
        };
        if is_new {
            self.set_version(store, version);
        }
        if is_new || matches!(answer, Answer::Replayed(_)) {
            if let StoreOp::Write(_, item) = ask {
                self.set_progress(store, item.number + 1);
                write.effects_written = 0;
            } else if let StoreOp::Part(_, item) = ask {
                write.effects_written = item.first + item.effects;
            }
        }
        self.interrupted_write = Some(InterruptedWrite { request: None, ..write });
    }

    /// Lets a write to a store continue the interrupted one. Returns true if the worker now waits for its answer.
    pub(super) fn resume_write(
        &mut self,
        store: ProcessId,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) -> bool {
        let Some(write) = self.take_interrupted_write(store) else { return false };
        self.effects_written = write.effects_written;
        let Some(request @ Waiting::Store { sent, .. }) = write.request else { return false };
        self.waiting = request;
        out.arm(Timer::Worker(WorkerTimer::StoreTimeout), (sent + self.config.store_timeout).max(now.mono));
        true
    }

    pub(super) fn take_interrupted_write(&mut self, store: ProcessId) -> Option<InterruptedWrite> {
        self.interrupted_write.take_if(|write| write.store == store)
    }
}
