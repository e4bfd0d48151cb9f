//! Actions of workers and sweepers.

use kernel::{InputKind, ProcessId, Record, RecordId, RecordKind, SimTime};
use locks::EndReason;
use locks::message_queue::Removal;
use stores::Op;

use super::locks::micros;
use super::{Fold, SentRequest};
use crate::judge::facts::{IncidentKind, LeftoverHold, SentWrite, Sweep, SweepKind};
use actors::types::SimTypes;
use actors::{HeldBack, StopReason, SweeperNote, WorkerNote};

impl Fold<'_> {
    pub(super) fn work(&mut self, id: RecordId, record: &Record<SimTypes>, note: &WorkerNote) {
        let Record { at, process, .. } = *record;
        match note {
            WorkerNote::Checked { passed, stop } => {
                let stop = stop.map(|stop| micros(stop).0);
                self.incident(id, at, process, IncidentKind::Checked { passed: *passed, stop });
            }
            WorkerNote::Requested { store, id: asked, op, under } => {
                let under = under.map(|grant| grant.0);
                self.request_begins(process, *store, at);
                self.asked.insert(process, u64::from(*asked), SentRequest { sent: at, under });
                if matches!(op, Op::Read) {
                    let acked = self.acked.get(store).copied().unwrap_or(0);
                    self.acked_when_sent.insert(process, u64::from(*asked), acked);
                } else {
                    self.facts.sent_writes.push(SentWrite { at, worker: process, store: *store, record: id });
                }
            }
            WorkerNote::ShutsDown { why } => {
                self.incident(id, at, process, IncidentKind::ShutsDown { why: stop_reason(why) });
            }
            WorkerNote::Stopped { why } => {
                self.lock_wait_ends(process, at);
                let is_unanswered = *why == StopReason::Taken && self.follows_no_answer(record);
                let why = if is_unanswered { IncidentKind::UNANSWERED.into() } else { stop_reason(why) };
                self.incident(id, at, process, IncidentKind::Stopped { why });
            }
            WorkerNote::Restarts { why } => {
                self.forget_second_acquires(process, at);
                self.incident(id, at, process, IncidentKind::Restarts { why: stop_reason(why) });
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
                    self.facts.leftover_holds.push(LeftoverHold { belief, from: at, until: None });
                }
                self.incident(id, at, process, IncidentKind::KeptLock { lock: lock.clone(), count });
            }
        }
    }

    /// Returns the index of a worker's belief in a lock, unless that has ended.
    fn current_belief(&self, worker: ProcessId, lock: &str) -> Option<usize> {
        let beliefs = &self.facts.beliefs;
        let last =
            self.index.believed_by.get(&worker)?.iter().rfind(|index| *beliefs[**index].lock == *lock)?;
        beliefs[*last].ended.is_none().then_some(*last)
    }

    fn leftover_hold_ends(&mut self, belief: usize, at: SimTime) {
        if let Some(hold) = self.facts.leftover_holds.iter_mut().rfind(|hold| hold.belief == belief) {
            hold.until.get_or_insert(at);
        }
    }

    /// A program that starts again relies on the locks that its worker has kept.
    fn forget_second_acquires(&mut self, worker: ProcessId, at: SimTime) {
        let mut waits =
            self.index.waits.get(&worker).into_iter().flatten().map(|index| &self.facts.lock_waits[*index]);
        if waits.any(|wait| wait.is_for_own_lock && self.current_belief(worker, &wait.lock).is_some()) {
            self.lock_wait_ends(worker, at);
        }
        for hold in &mut self.facts.leftover_holds {
            if self.facts.beliefs[hold.belief].worker == worker {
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
                return self.incident(id, at, sweeper, IncidentKind::HeldBack { why: postpone_reason(why) });
            }
            SweeperNote::OrphanSeen(store, owner) => (SweepKind::OrphanSeen, store, owner),
            SweeperNote::OrphanConfirmed(store, owner) => (SweepKind::OrphanConfirmed, store, owner),
            SweeperNote::Skipped(store, owner) => (SweepKind::Skipped, store, owner),
        };
        self.facts.sweeps.push(Sweep {
            at,
            sweeper,
            store,
            owner: owner.0.map(|token| token.0),
            kind,
            record: id,
        });
    }
}

fn postpone_reason(why: HeldBack) -> String {
    match why {
        HeldBack::Grace => "the lock service was unreachable until a moment ago".into(),
        HeldBack::Brake { orphans: 1, claims } => format!("1 of {claims} claims looks orphaned"),
        HeldBack::Brake { orphans, claims } => format!("{orphans} of {claims} claims look orphaned"),
        HeldBack::Limit { left } => {
            let jobs = if left == 1 { "job" } else { "jobs" };
            format!("it has reached its limit for one pass and leaves {left} {jobs}")
        }
    }
}

fn stop_reason(why: &StopReason) -> String {
    match why {
        StopReason::Terminated => IncidentKind::TERMINATED.into(),
        StopReason::Taken => IncidentKind::SKIPPED.into(),
        StopReason::Prefetched => IncidentKind::PREFETCHED.into(),
        StopReason::AlreadyHeld => IncidentKind::ALREADY_HELD.into(),
        StopReason::Gone(Removal::Acknowledged) => "the message has been acknowledged".into(),
        StopReason::Gone(Removal::DeadLettered) => IncidentKind::DEAD_LETTERED.into(),
        StopReason::LostLock(EndReason::Disconnected) => "its connection was closed".into(),
        StopReason::LostLock(EndReason::StopTime) => IncidentKind::STOP_TIME.into(),
        StopReason::LostLock(EndReason::LeaseGone) => IncidentKind::LOST.into(),
        StopReason::LostLock(EndReason::RenewalFailed) => "a renewal failed".into(),
        StopReason::LostLock(EndReason::GraceExpired) => {
            "its grace period is over and its session has expired".into()
        }
        StopReason::LostLock(
            EndReason::Released | EndReason::WriteRefused | EndReason::Jeopardy | EndReason::Abandoned,
        ) => "it gave up the lock".into(),
        StopReason::Rejected(_) => "its write was rejected".into(),
        StopReason::StopTime => "its stop time had passed when it checked".into(),
    }
}
