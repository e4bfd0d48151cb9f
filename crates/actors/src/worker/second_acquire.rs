//! Requests for a lock that the worker holds, and the releases of a lock that counts them.

use kernel::{Now, Outbox};

use super::run::Waiting;
use super::{Op, StopReason, Worker, WorkerNote};
use crate::types::SimTypes;

/// Result of a request for a lock that the worker holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SecondAcquire {
    /// It succeeds, and one release frees the lock.
    #[default]
    Returns,
    /// It succeeds, and needs a release of its own.
    Counts,
    /// It fails, and the worker stops.
    Fails,
    /// It waits for the end of the worker's own grant.
    Waits,
}

impl Worker {
    /// Returns true if this pass through the program has acquired a lock, and the client still has it.
    pub(super) fn holds(&self, index: usize) -> bool {
        self.grants[index].is_some() && self.clients[index].grant().is_some()
    }

    /// Asks for a held lock. Returns true if the program goes on.
    pub(super) fn acquire_again(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) -> bool {
        let lock = self.clients[index].lock().clone();
        match self.config.second_acquire {
            result @ (SecondAcquire::Returns | SecondAcquire::Counts) => {
                if let Some(grant) = &mut self.grants[index] {
                    grant.count = grant.count.saturating_add(u32::from(result == SecondAcquire::Counts));
                    out.note(WorkerNote::AcquiredAgain { lock, count: grant.count });
                }
                true
            }
            SecondAcquire::Fails => {
                self.stop(StopReason::AlreadyHeld, now, out);
                false
            }
            // Nothing renews or releases the first grant, so the worker competes with the others for the next one.
            SecondAcquire::Waits if !self.config.clients[index].policy.renews => {
                out.note(WorkerNote::AwaitsOwnLock { lock });
                self.clients[index].abandon(index as u8, out);
                self.acquire(index, now, out)
            }
            SecondAcquire::Waits => {
                out.note(WorkerNote::AwaitsOwnLock { lock });
                self.waiting = Waiting::OwnLock;
                false
            }
        }
    }

    /// Counts a release. Returns false if it is the one that frees the lock.
    pub(super) fn release_one_of_several(&mut self, index: usize, out: &mut impl Outbox<SimTypes>) -> bool {
        let Some(grant) = self.grants[index].as_mut().filter(|grant| grant.count > 1) else { return false };
        grant.count -= 1;
        let count = grant.count;
        if self.holds(index) {
            let is_last = !self.program()[self.current_step + 1..].contains(&Op::Release(index));
            out.note(WorkerNote::KeptLock { lock: self.clients[index].lock().clone(), count, is_last });
        }
        true
    }
}
