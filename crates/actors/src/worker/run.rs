//! Execution of a worker's program.

use kernel::{Mono, Now, Outbox, ProcessId};
use locks::ClientEvent;
use stores::Op as StoreOp;

use super::{FailureAction, Op, StopReason, Worker, WorkerNote, WorkerTimer};
use crate::types::{SimTypes, Timer};

/// Event that a worker waits for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Waiting {
    /// The start of the program.
    Start,
    /// The end of the delay of a restart.
    Restart,
    /// The next start of the schedule.
    Schedule,
    /// The end of a timed step.
    Time,
    /// The acquisition of the lock with this index.
    Lock(usize),
    /// The loss of a lock that the worker holds, and has asked for again.
    OwnLock,
    /// The release of the lock with this index.
    Release(usize),
    /// A store's answer to `ask`. If `is_verifying` is true, the worker reads the row instead, to
    /// find out whether `ask` was carried out.
    Store { store: ProcessId, id: u32, ask: StoreOp, sent: Mono, is_verifying: bool, attempts: u32 },
    /// The next attempt of a request, because the store was not ready or has only checked it.
    Retry { store: ProcessId, ask: StoreOp, is_verifying: bool, attempts: u32 },
    /// The next poll of a row that the worker cannot take yet, because it is not queued.
    Look,
    /// The next turn, after [`STEPS_PER_TURN`] steps that took no time.
    Turn,
    /// The write of a plain key.
    Put,
    /// The end of a jeopardy: the lock is safe again or lost.
    Jeopardy,
    /// Nothing: the program was stopped.
    Stopped,
    /// Nothing: the program has ended.
    Done,
}

/// Maximum number of steps in one turn. A program that loops without waiting then returns to the
/// event queue, where the budget of the run can stop it.
const STEPS_PER_TURN: u32 = 64;
/// Maximum depth of nested calls of `run`. Calls are nested when a journal's client library rejects
/// a request at once. A browser's stack has room for a few tens.
const NESTED_MAX: u32 = 4;

impl Waiting {
    /// Returns true if the program is about to start.
    pub(super) fn is_before_program(self) -> bool {
        matches!(self, Self::Start | Self::Restart | Self::Schedule)
    }

    pub(super) fn text(&self, op: Option<&Op>) -> String {
        match self {
            Self::Start => "has not begun".into(),
            Self::Restart => "waits for its restart".into(),
            Self::Schedule => "waits for its next start".into(),
            Self::Time => match op {
                Some(Op::Prepare(span)) => format!("works for {span}"),
                Some(_) | None => "waits".into(),
            },
            Self::Lock(_) => "waits for the lock".into(),
            Self::OwnLock => "waits for its own lock".into(),
            Self::Release(_) => "gives the lock back".into(),
            Self::Store { is_verifying: true, .. } => "looks whether its write was done".into(),
            Self::Store { ask, .. } | Self::Retry { ask, .. } => match ask {
                StoreOp::Raise(_) => "raises the fence".into(),
                StoreOp::Write(_, item) | StoreOp::Part(_, item) => {
                    format!("writes item {}", item.number + 1)
                }
                StoreOp::Finish(_) => "marks the work as done".into(),
                StoreOp::Read | StoreOp::Scan | StoreOp::Requeue(_) => "reads the row".into(),
            },
            Self::Look => "waits until the row is free".into(),
            Self::Turn => "runs".into(),
            Self::Put => "writes a key".into(),
            Self::Jeopardy => "waits to hear whether its lock is safe".into(),
            Self::Stopped => "has stopped".into(),
            Self::Done => "is done".into(),
        }
    }
}

impl Worker {
    /// Runs the program until a step has to wait.
    pub(super) fn run(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.nested == NESTED_MAX {
            return self.yield_turn(now, out);
        }
        self.nested += 1;
        self.run_steps(now, out);
        self.nested -= 1;
    }

    /// Continues the program at the same instant, after all other events of that instant.
    fn yield_turn(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        self.waiting = Waiting::Turn;
        out.arm(Timer::Worker(WorkerTimer::Step), now.mono);
    }

    fn run_steps(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        let program = self.program().clone();
        loop {
            self.steps_in_turn += 1;
            if self.steps_in_turn > STEPS_PER_TURN {
                return self.yield_turn(now, out);
            }
            let Some(op) = program.get(self.current_step) else {
                if let Some(why) = self.shutdown {
                    return self.stop(why, now, out);
                }
                if !self.is_last_task() && self.clients.iter().any(|client| client.has_prefetched()) {
                    return self.run_prefetched(now, out);
                }
                self.waiting = Waiting::Done;
                out.note(WorkerNote::Finished);
                if self.is_last_task() {
                    return self.stop(StopReason::Terminated, now, out);
                }
                self.close_connections(out);
                return self.await_schedule(now, out);
            };
            let reached =
                if self.shutdown.is_some() { &mut self.shutdown_reached } else { &mut self.program_reached };
            *reached = (*reached).max(self.current_step + 1);
            if self.must_wait_for_lock(op, now, out) {
                self.waiting = Waiting::Jeopardy;
                return;
            }
            match op {
                Op::BeginLoop { counter } => self.loop_counts[*counter] = 0,
                Op::EndLoop { counter, times, to } => {
                    self.loop_counts[*counter] += 1;
                    if self.loop_counts[*counter] < *times {
                        self.current_step = *to;
                        continue;
                    }
                }
                Op::WhileItems { store, items, exit }
                    if self.next_item(*store) - self.first_item(*store) >= *items =>
                {
                    self.current_step = *exit;
                    continue;
                }
                Op::WhileItems { .. } => {}
                Op::Jump(to) => {
                    self.current_step = *to;
                    continue;
                }
                Op::Check => {
                    if !self.check(now, out) {
                        return self.on_failure(self.config.on_lock_loss, StopReason::StopTime, now, out);
                    }
                }
                Op::Acquire(index) => {
                    if self.is_last_task() {
                        return self.stop(StopReason::Terminated, now, out);
                    }
                    let has_lock = match self.holds(*index) {
                        true => self.acquire_again(*index, now, out),
                        false => self.acquire(*index, now, out),
                    };
                    if !has_lock {
                        return;
                    }
                }
                Op::Release(index) => {
                    if !self.release_one_of_several(*index, out) && !self.release(*index, now, out) {
                        return;
                    }
                }
                Op::Prepare(span) => return self.wait_until(now.mono + *span, out),
                Op::Until(span) => {
                    let due = Mono::default() + *span;
                    if now.mono < due {
                        return self.wait_until(due, out);
                    }
                }
                Op::Raise(store) => {
                    return self.ask(*store, StoreOp::Raise(self.precondition(*store, now)), now, out);
                }
                Op::Finish(store) => {
                    return self.ask(*store, StoreOp::Finish(self.precondition(*store, now)), now, out);
                }
                Op::Read(store) | Op::Take(store, _) => return self.ask(*store, StoreOp::Read, now, out),
                Op::Write(store, effects) => return self.write(*store, *effects, now, out),
                Op::Put(index, key) => {
                    self.waiting = Waiting::Put;
                    let value = u64::from(self.next_id);
                    self.clients[*index].put(*index as u8, key.clone(), value, now, out);
                    return;
                }
            }
            self.current_step += 1;
        }
    }

    /// Returns true if a lock needed for this step is in jeopardy. Only a check reads the clock.
    /// Other steps wait only if the client has already noticed the jeopardy.
    fn must_wait_for_lock(&mut self, op: &Op, now: Now, out: &mut impl Outbox<SimTypes>) -> bool {
        let is_in_jeopardy = |index: usize| self.clients[index].is_in_jeopardy();
        match *op {
            Op::Check => {
                let mut must_wait = false;
                for (index, client) in self.clients.iter_mut().enumerate() {
                    must_wait |= client.must_wait(index as u8, now, out);
                }
                must_wait
            }
            Op::Acquire(index) | Op::Release(index) => is_in_jeopardy(index),
            Op::Raise(store) | Op::Finish(store) | Op::Write(store, _) => self.is_lock_in_jeopardy(store),
            Op::Read(_)
            | Op::Take(..)
            | Op::Prepare(_)
            | Op::Until(_)
            | Op::Put(..)
            | Op::BeginLoop { .. }
            | Op::EndLoop { .. }
            | Op::WhileItems { .. }
            | Op::Jump(_) => false,
        }
    }

    /// Continues the program after a jeopardy has ended.
    pub(super) fn on_jeopardy_ended(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.waiting == Waiting::Jeopardy {
            self.run(now, out);
        }
    }

    pub(super) fn done_with_step(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        self.current_step += 1;
        self.run(now, out);
    }

    fn wait_until(&mut self, due: Mono, out: &mut impl Outbox<SimTypes>) {
        self.waiting = Waiting::Time;
        out.arm(Timer::Worker(WorkerTimer::Step), due);
    }

    pub(super) fn on_step_timer(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        match self.waiting {
            Waiting::Start | Waiting::Restart | Waiting::Look | Waiting::Turn => self.run(now, out),
            Waiting::Schedule => self.start_on_schedule(now, out),
            Waiting::Time => self.done_with_step(now, out),
            Waiting::Retry { store, ask, is_verifying, attempts } => {
                self.ask_again(store, ask, is_verifying, attempts, now, out)
            }
            Waiting::Lock(_)
            | Waiting::OwnLock
            | Waiting::Release(_)
            | Waiting::Store { .. }
            | Waiting::Put
            | Waiting::Jeopardy
            | Waiting::Stopped
            | Waiting::Done => {}
        }
    }

    /// Compares the clock with the stop time of every acquired lock. The result can be outdated at
    /// once if the process is paused right after the check.
    fn check(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) -> bool {
        let mut passed = true;
        let mut stop = None;
        for (client, grant) in self.clients.iter().zip(&self.grants) {
            if grant.is_some() {
                passed &= client.may_act(now);
                stop = stop.or(client.stop());
            }
        }
        out.note(WorkerNote::Checked { passed, stop });
        if !passed {
            for (index, client) in self.clients.iter_mut().enumerate() {
                if client.grant().is_some() && !client.may_act(now) {
                    client.stop_time_reached(index as u8, out);
                }
            }
        }
        passed
    }

    /// Starts to acquire a lock. Returns true if the worker has the lock at once: it has kept the lock
    /// through a restart, or no lock service has to be asked.
    pub(super) fn acquire(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) -> bool {
        let client = &mut self.clients[index];
        if let Some(grant) = client.grant() {
            // A restarted program relies on its locks again.
            let token = client.token();
            self.save_grant(index, grant, token);
            return true;
        }
        self.waiting = Waiting::Lock(index);
        client.acquire(index as u8, now, out);
        match client.next_event() {
            Some(ClientEvent::Acquired { grant, token }) => {
                self.save_grant(index, grant, token);
                true
            }
            Some(
                ClientEvent::TokenChanged(_)
                | ClientEvent::Released
                | ClientEvent::JeopardyEnded
                | ClientEvent::Taken
                | ClientEvent::Gone(_)
                | ClientEvent::Lost(_)
                | ClientEvent::PutDone,
            )
            | None => false,
        }
    }

    pub(super) fn on_acquired(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.waiting == Waiting::Lock(index) {
            self.done_with_step(now, out);
        }
    }

    /// Starts to release a lock. Returns true if the release completes at once, because the lock
    /// was not held.
    fn release(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) -> bool {
        self.waiting = Waiting::Release(index);
        let client = &mut self.clients[index];
        client.complete(index as u8, now, out);
        match client.next_event() {
            Some(ClientEvent::Released) => {
                self.grants[index] = None;
                true
            }
            Some(
                ClientEvent::Acquired { .. }
                | ClientEvent::TokenChanged(_)
                | ClientEvent::JeopardyEnded
                | ClientEvent::Taken
                | ClientEvent::Gone(_)
                | ClientEvent::Lost(_)
                | ClientEvent::PutDone,
            )
            | None => false,
        }
    }

    pub(super) fn on_released(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.waiting == Waiting::Release(index) {
            self.done_with_step(now, out);
        }
    }

    pub(super) fn on_put_done(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.waiting == Waiting::Put {
            self.done_with_step(now, out);
        }
    }

    /// Reacts to a lost lock, a rejected write or a failed check.
    pub(super) fn on_failure(
        &mut self,
        then: FailureAction,
        why: StopReason,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        if matches!(self.waiting, Waiting::Stopped | Waiting::Done) || self.waiting.is_before_program() {
            return;
        }
        match then {
            FailureAction::Stop => self.stop(why, now, out),
            FailureAction::ShutDown => self.shut_down(why, now, out),
            FailureAction::Restart => self.restart(why, now, out),
            // The program ignores the loss, but a step may wait for the end of a jeopardy.
            FailureAction::Ignore => match why {
                StopReason::LostLock(_) if self.waiting == Waiting::OwnLock => self.run(now, out),
                StopReason::LostLock(_) => self.on_jeopardy_ended(now, out),
                StopReason::Rejected(_)
                | StopReason::StopTime
                | StopReason::Terminated
                | StopReason::Taken
                | StopReason::Prefetched
                | StopReason::AlreadyHeld
                | StopReason::Watchdog
                | StopReason::Gone(_) => {
                    self.effects_written = 0;
                    self.done_with_step(now, out);
                }
            },
        }
    }

    pub(super) fn stop(&mut self, why: StopReason, now: Now, out: &mut impl Outbox<SimTypes>) {
        out.note(WorkerNote::Stopped { why });
        self.leave_program(out);
        self.waiting = Waiting::Stopped;
        self.close_sessions(why, now, out);
        if why != StopReason::Terminated {
            self.await_schedule(now, out);
        }
    }

    /// Cancels the current step, and closes the connections to the stores.
    pub(super) fn leave_program(&mut self, out: &mut impl Outbox<SimTypes>) {
        out.disarm(Timer::Worker(WorkerTimer::Step));
        out.disarm(Timer::Worker(WorkerTimer::StoreTimeout));
        self.interrupted_write = None;
        self.close_connections(out);
    }

    /// Runs the shutdown steps instead of the rest of the program. Without such steps, stops at once.
    pub(super) fn shut_down(&mut self, why: StopReason, now: Now, out: &mut impl Outbox<SimTypes>) {
        // After the end of its program, a worker lives on for the locks that it has not released.
        let holds_on =
            self.waiting == Waiting::Done && self.clients.iter().any(|client| client.grant().is_some());
        if holds_on && why == StopReason::Terminated {
            return self.stop(why, now, out);
        }
        if self.shutdown.is_some() || matches!(self.waiting, Waiting::Stopped | Waiting::Done) {
            return;
        }
        if self.config.shutdown.is_empty() || self.waiting.is_before_program() {
            return self.stop(why, now, out);
        }
        out.note(WorkerNote::ShutsDown { why });
        out.disarm(Timer::Worker(WorkerTimer::Step));
        out.disarm(Timer::Worker(WorkerTimer::StoreTimeout));
        if why == StopReason::Terminated {
            for (index, client) in self.clients.iter_mut().enumerate() {
                client.shutdown_begins(index as u8, out);
            }
        }
        self.shutdown = Some(why);
        self.interrupted_write = self.write_under_way();
        self.current_step = 0;
        self.effects_written = 0;
        self.run(now, out);
    }

    /// Closes the sessions of a stopped program, which releases the locks that it still holds, unless it
    /// leaves them to expire.
    fn close_sessions(&mut self, why: StopReason, now: Now, out: &mut impl Outbox<SimTypes>) {
        let abandons = why == StopReason::Terminated && !self.config.release_on_terminate;
        for (index, client) in self.clients.iter_mut().enumerate() {
            if client.grant().is_none() && !client.is_acquiring() {
                continue;
            }
            if abandons {
                client.abandon(index as u8, out);
            } else {
                client.release(index as u8, now, out);
            }
        }
    }
}
