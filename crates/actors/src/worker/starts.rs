//! Further starts of a worker's program: after a failure, and on a schedule.

use kernel::{Mono, Now, Outbox, ProcessId, Span, Wall};

use super::run::Waiting;
use super::{StopReason, Worker, WorkerNote, WorkerTimer};
use crate::types::{SimTypes, Timer};

/// Way in which a worker starts again after a failure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Restart {
    /// Time that every restart takes.
    pub delay: Span,
    /// Additional time before the second restart in a row. It doubles with each further one.
    pub backoff: Span,
    /// Maximum back-off. A program that has run for twice as long restarts without one.
    pub backoff_max: Span,
    /// True if the lock clients lose their names and their memory.
    pub has_new_identity: bool,
}

/// Starts of a program at fixed times of the wall clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    pub every: Span,
    /// Number of items that one run writes to each store. Each period has items of its own.
    pub items: Vec<(ProcessId, u32)>,
}

impl Schedule {
    /// Returns the number of the first item of a period, at a store that gets this many in each.
    pub fn first_item(period: u64, items: u32) -> u32 {
        // Half of the range leaves room for the items of the run.
        period.saturating_mul(items.into()).min(u64::from(u32::MAX / 2)) as u32
    }
}

/// State of the starts.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Starts {
    /// Time of the last restart.
    restarted: Mono,
    /// Back-off before the next restart.
    backoff: Span,
    /// Number of the current or next start of the schedule.
    number: Option<u64>,
    /// Number of starts before that one which have passed during the previous run.
    left_out: u32,
}

impl Worker {
    /// Starts the program again after a failure.
    pub(super) fn restart(&mut self, why: StopReason, now: Now, out: &mut impl Outbox<SimTypes>) {
        let Restart { delay, backoff, backoff_max, has_new_identity } = self.config.restart;
        out.note(WorkerNote::Restarts { why });
        self.leave_program(out);
        self.rewind();
        if has_new_identity {
            for (index, client) in self.clients.iter_mut().enumerate() {
                client.restart(index as u8, out);
            }
        }
        let mut wait = delay;
        if backoff > Span::ZERO {
            let is_in_a_row = now.mono.since(self.starts.restarted) <= backoff_max.times(2);
            let current = if is_in_a_row { self.starts.backoff } else { Span::ZERO };
            wait += current;
            self.starts.backoff = current.times(2).max(backoff).min(backoff_max);
            self.starts.restarted = now.mono + wait;
        }
        if wait == Span::ZERO {
            return self.run(now, out);
        }
        self.waiting = Waiting::Restart;
        out.arm(Timer::Worker(WorkerTimer::Step), now.mono + wait);
    }

    /// Starts the program again at its end, for a delivery that has arrived in the meantime.
    pub(super) fn run_prefetched(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        out.note(WorkerNote::Restarts { why: StopReason::Prefetched });
        self.leave_program(out);
        self.rewind();
        self.run(now, out);
    }

    fn rewind(&mut self) {
        self.grants.fill(None);
        self.shutdown = None;
        self.pending_loss = None;
        self.current_step = 0;
        self.progress.clear();
        self.effects_written = 0;
    }

    /// Waits for the next start, if the worker has a schedule. Locks that it has not released are left to
    /// expire.
    pub(super) fn await_schedule(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        let Some(Schedule { every, .. }) = self.config.schedule else { return };
        for (index, client) in self.clients.iter_mut().enumerate() {
            client.abandon(index as u8, out);
        }
        let first = Wall::default() + self.config.start;
        let by_clock = now.wall.since(first).rounded_up_to(every).div_floor(every);
        // A clock that was set back does not repeat a start.
        let next = self.starts.number.map_or(by_clock, |last| last + 1);
        let number = by_clock.max(next);
        (self.starts.number, self.starts.left_out) = (Some(number), (number - next) as u32);
        self.waiting = Waiting::Schedule;
        out.arm(Timer::Worker(WorkerTimer::Step), now.mono + (first + every.times(number)).since(now.wall));
    }

    pub(super) fn start_on_schedule(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        out.note(WorkerNote::Starts { left_out: self.starts.left_out, period: self.period() });
        self.rewind();
        self.run(now, out);
    }

    /// Returns the number of the current period; `None` without a schedule.
    fn period(&self) -> Option<u64> {
        let every = self.config.schedule.as_ref()?.every;
        Some(self.config.start.div_floor(every) + self.starts.number.unwrap_or(0))
    }

    /// Returns the number of the first item of the current period; 0 without a schedule.
    pub(super) fn first_item(&self, store: ProcessId) -> u32 {
        let (Some(schedule), Some(period)) = (&self.config.schedule, self.period()) else { return 0 };
        let items = schedule.items.iter().find(|(of, _)| *of == store).map_or(0, |(_, items)| *items);
        Schedule::first_item(period, items)
    }
}
