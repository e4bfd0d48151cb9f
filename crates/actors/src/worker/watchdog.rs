//! The watchdog of a worker's host. Each grant and each renewal feeds it, and it ends the work when they stay away.
//!
//! Sources: `docs/watchdog.rst` and `patroni/watchdog/base.py` of Patroni.

use kernel::{Input, Now, Outbox};
use locks::ClockReading;

use super::{FailureAction, StopReason, Worker, WorkerTimer};
use crate::types::{SimTypes, Timer};

/// Returns true if an input that has moved a client's stop time was a grant or a renewal. A timer can only postpone it.
pub(crate) fn is_renewal(
    input: Input<'_, SimTypes>,
    before: Option<ClockReading>,
    after: Option<ClockReading>,
) -> bool {
    matches!(input, Input::Message { .. }) && after.is_some() && after != before
}

impl Worker {
    pub(super) fn feed_watchdog(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        let Some(timeout) = self.config.watchdog else { return };
        self.watchdog_due = Some(now.mono + timeout);
        out.arm(Timer::Worker(WorkerTimer::Watchdog), now.mono + timeout);
    }

    /// Ends the work under a lock if the watchdog has run out.
    pub(super) fn check_watchdog(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.watchdog_due.take_if(|due| *due <= now.mono).is_none()
            || self.grants.iter().all(Option::is_none)
        {
            return;
        }
        for (index, client) in self.clients.iter_mut().enumerate() {
            if client.grant().is_some() {
                client.stop_time_reached(index as u8, out);
            }
        }
        let restarts = self.config.on_lock_loss == FailureAction::Restart;
        let then = if restarts { FailureAction::Restart } else { FailureAction::Stop };
        self.on_failure(then, StopReason::Watchdog, now, out);
    }
}
