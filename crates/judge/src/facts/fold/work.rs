//! Actions of workers and sweepers.

use kernel::{InputKind, ProcessId, Record, RecordId, RecordKind, SimTime};
use stores::Op;

use super::locks::micros;
use super::{Fold, SentRequest};
use crate::facts::{IncidentKind, LeftoverHold, SentWrite, StopCause, Sweep, SweepKind};
use actors::types::SimTypes;
use actors::{StopReason, SweeperNote, WorkerNote};

impl Fold<'_> {
    pub(super) fn work(&mut self, id: RecordId, record: &Record<SimTypes>, note: &WorkerNote) {
        let Record { at, process, .. } = *record;
        // A sidecar that hangs does not report the end.
        if let WorkerNote::Stopped { why: StopReason::Watchdog }
        | WorkerNote::Restarts { why: StopReason::Watchdog } = note
        {
            self.beliefs_end(id, at, process, crate::facts::Loss::StopTime);
        }
        match note {
            WorkerNote::Checked { passed, stop } => {
                let stop = stop.map(|stop| micros(stop).0);
                self.incident(id, at, process, IncidentKind::Checked { passed: *passed, stop });
            }
            WorkerNote::Requested { store, id: asked, op, under } => {
                let under = under.map(|grant| grant.0);
                self.request_begins(process, *store, at);
                self.state.asked.insert(process, u64::from(*asked), SentRequest { sent: at, under });
                if matches!(op, Op::Read) {
                    let acked = self.state.acked.get(store).copied().unwrap_or(0);
                    self.state.acked_when_sent.insert(process, u64::from(*asked), acked);
                } else {
                    self.state.facts.sent_writes.push(SentWrite {
                        at,
                        worker: process,
                        store: *store,
                        record: id,
                    });
                }
            }
            WorkerNote::ShutsDown { why } => {
                self.incident(id, at, process, IncidentKind::ShutsDown { why: StopCause::Worker(*why) });
            }
            WorkerNote::Stopped { why } => {
                self.lock_wait_ends(process, at);
                let is_unanswered = *why == StopReason::Taken && self.follows_no_answer(record);
                let why = if is_unanswered { StopCause::Unanswered } else { StopCause::Worker(*why) };
                self.incident(id, at, process, IncidentKind::Stopped { why });
            }
            WorkerNote::Restarts { why } => {
                self.forget_second_acquires(process, at);
                self.incident(id, at, process, IncidentKind::Restarts { why: StopCause::Worker(*why) });
            }
            &WorkerNote::Starts { left_out, period } => {
                self.incident(id, at, process, IncidentKind::Starts { left_out, period })
            }
            WorkerNote::Finished => self.incident(id, at, process, IncidentKind::Finished),
            &WorkerNote::AcquiredAgain { ref lock, count } => {
                if let Some(belief) = self.current_belief(process, lock) {
                    self.leftover_hold_ends(belief, at);
                }
                self.incident(id, at, process, IncidentKind::AcquiredAgain { lock: lock.clone(), count });
            }
            WorkerNote::AwaitsOwnLock { lock } => {
                self.lock_wait_begins(process, lock, at, true);
                self.incident(id, at, process, IncidentKind::AwaitsOwnLock { lock: lock.clone() });
            }
            &WorkerNote::KeptLock { ref lock, count, is_last } => {
                if let Some(belief) = self.current_belief(process, lock).filter(|_| is_last) {
                    self.leftover_hold_ends(belief, at);
                    self.state.facts.leftover_holds.push(LeftoverHold { belief, from: at, until: None });
                }
                self.incident(id, at, process, IncidentKind::KeptLock { lock: lock.clone(), count });
            }
        }
    }

    /// Returns the index of a worker's belief in a lock, unless that has ended.
    fn current_belief(&self, worker: ProcessId, lock: &str) -> Option<usize> {
        let beliefs = &self.state.facts.beliefs;
        let last = self
            .state
            .index
            .believed_by
            .get(&worker)?
            .iter()
            .rfind(|index| *beliefs[**index].lock == *lock)?;
        beliefs[*last].ended.is_none().then_some(*last)
    }

    fn leftover_hold_ends(&mut self, belief: usize, at: SimTime) {
        if let Some(hold) = self.state.facts.leftover_holds.iter_mut().rfind(|hold| hold.belief == belief) {
            hold.until.get_or_insert(at);
        }
    }

    /// A program that starts again relies on the locks that its worker has kept.
    fn forget_second_acquires(&mut self, worker: ProcessId, at: SimTime) {
        let mut waits = self
            .state
            .index
            .waits
            .get(&worker)
            .into_iter()
            .flatten()
            .map(|index| &self.state.facts.lock_waits[*index]);
        if waits.any(|wait| wait.is_for_own_lock && self.current_belief(worker, &wait.lock).is_some()) {
            self.lock_wait_ends(worker, at);
        }
        for hold in &mut self.state.facts.leftover_holds {
            if self.state.facts.beliefs[hold.belief].worker == worker {
                hold.until.get_or_insert(at);
            }
        }
    }

    /// Returns true for the note of a scheduled job that a timeout or a refused connection has caused.
    fn follows_no_answer(&self, note: &Record<SimTypes>) -> bool {
        let lacks_answer = match self.trace.get(note.cause).map(|cause| &cause.what) {
            Some(RecordKind::Input(input)) => !matches!(input, InputKind::Message),
            // The trace of a trial leaves out all inputs but messages. A recording does not say what has caused a note.
            _ => self.trace.count() > self.trace.records().len() as u64,
        };
        lacks_answer && self.topology.scheduled.contains(&note.process)
    }

    pub(super) fn sweep(&mut self, id: RecordId, record: &Record<SimTypes>, note: SweeperNote) {
        let Record { at, process: sweeper, .. } = *record;
        let (kind, store, owner) = match note {
            SweeperNote::HeldBack(why) => {
                return self.incident(id, at, sweeper, IncidentKind::HeldBack { why });
            }
            SweeperNote::OrphanSeen(store, owner) => (SweepKind::OrphanSeen, store, owner),
            SweeperNote::OrphanConfirmed(store, owner) => (SweepKind::OrphanConfirmed, store, owner),
            SweeperNote::Skipped(store, owner) => (SweepKind::Skipped, store, owner),
        };
        self.state.facts.sweeps.push(Sweep {
            at,
            sweeper,
            store,
            owner: owner.0.map(|token| token.0),
            kind,
            record: id,
        });
    }
}
