//! The keys in Redis from which the reaper of sidekiq-unique-jobs tells a running job from a dead one.
//!
//! Each Sidekiq process lists its jobs in a key that expires. The reaper deletes the locks that no such key lists.
//!
//! Sources: `orphans/ruby_reaper.rb` of sidekiq-unique-jobs 8.1.0; `launcher.rb` of Sidekiq.

use kernel::{Map, ProcessId, Span};

use crate::claim::ClaimTable;
use crate::kinds::prelude::{RemedyKind, Reset, Risk, Risks, Sign};
use crate::service::ServiceOutput;
use crate::{ClockReading, Key};

/// Interval between the heartbeats of a process (`BEAT_PAUSE`).
pub const HEARTBEAT_EVERY: Span = Span::from_secs(10);
/// TTL of the key that a heartbeat writes.
pub(crate) const HEARTBEAT_TTL: Span = Span::from_secs(60);
/// Age below which the reaper leaves a lock alone: `reaper_timeout` plus one heartbeat.
pub const AGE_MIN: Span = Span::from_secs(20);

/// Command for Redis, to whose answer its sender does not react.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Command {
    /// A worker runs a job with this lock.
    Heartbeat(Key),
    /// The reaper deletes the locks of dead jobs.
    Reap,
}

/// Adds the risk of a reaper.
pub(crate) fn risks(has_reaper: bool, reset: Reset, all: &mut Risks) {
    if has_reaper {
        all.push_mut(Risk::new("reaper", reset))
            .remedy(RemedyKind::NoReaper, "false")
            .cause(Sign::Deleted, "the reaper takes a silent worker for dead");
    }
}

/// Time until which the job of each lock counts as alive.
#[derive(Clone, Debug, Default)]
pub(super) struct Jobs(Map<Key, ClockReading>);

impl Jobs {
    pub(super) fn on_grant(&mut self, lock: &Key, now: ClockReading) {
        self.0.insert(lock.clone(), now.plus(AGE_MIN));
    }

    pub(super) fn on_command(
        &mut self,
        (from, command): (ProcessId, &Command),
        locks: &mut ClaimTable,
        now: ClockReading,
        out: &mut ServiceOutput,
    ) {
        if let Command::Heartbeat(lock) = command {
            self.0.insert(lock.clone(), now.plus(HEARTBEAT_TTL));
            out.must_persist = true;
            return;
        }
        for held in locks.grants() {
            if self.0.get(&held.lock).is_none_or(|until| now.is_after(*until)) {
                locks.release(&held.lock, from, &|_| true, out);
            }
        }
    }
}
