//! Kinds of events in a simulation.

use derive::Read;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

/// Kind of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum EventKind {
    /// A worker acquires a lock.
    Acquired,
    /// A worker assumes that it holds a lock that the service never granted to it.
    AssumedHeld,
    /// A worker finds that another worker holds the lock that it wants, or has claimed the row.
    LockHeld,
    /// A lease is renewed.
    Renewed,
    /// A renewal fails or times out.
    RenewalFailed,
    /// A holder postpones its stop time, because it starts a renewal late or notices that one has failed.
    LateRenewal,
    /// A lease expires at the lock service.
    Expired,
    /// A holder releases its lock.
    Released,
    /// A grant is replaced: another worker has taken over.
    Replaced,
    /// Another process deletes the lock of its holder.
    Deleted,
    /// The connection of a holder closes, which frees its lock.
    Disconnected,
    /// The lock service no longer knows a grant.
    Forgotten,
    /// A holder in jeopardy learns that it still holds its lock.
    Safe,
    /// A worker stops believing that it holds a lock.
    GaveUp,
    /// A waiting worker is notified that the lock may be free, or a busy consumer receives a message.
    Notified,
    /// A server becomes leader.
    Leader,
    /// A server stops being leader.
    LeaderLost,
    /// A worker claims the row and, if the store has a fence, raises it.
    Claimed,
    /// A store accepts a write.
    WriteAccepted,
    /// A store accepts a stale write.
    StaleAccepted,
    /// A write is applied a second time.
    Duplicated,
    /// A store rejects a write.
    WriteRejected,
    /// A store answers a retry with the stored result.
    Replayed,
    /// A store asks a worker to retry later.
    RetryLater,
    /// A fence or an idempotency key of a store expires, and the store then accepts a write that it
    /// should not accept.
    EntryExpired,
    /// A transaction locks the row.
    RowLocked,
    /// A transaction waits for the row lock.
    RowWait,
    /// A transaction is rolled back, or a failover loses a write.
    RolledBack,
    /// A new writer completes an entry of its predecessor.
    Recovered,
    /// A journal node accepts an entry of an older epoch, but no majority does.
    MinorityWrite,
    /// A read returns an older value than one already acknowledged.
    StaleRead,
    /// A worker marks its work as done.
    Finished,
    /// A worker checks its stop time.
    Checked,
    /// A worker stops its program.
    Stopped,
    /// A worker starts its program again.
    Restarted,
    /// A sweeper postpones re-queueing.
    Postponed,
    /// A sweeper finds an orphaned claim for the first time.
    OrphanFound,
    /// A sweeper puts an orphaned row back in the queue, or a check a message.
    Requeued,
    /// A process is paused.
    Paused,
    /// A host is suspended.
    Suspended,
    /// A paused process or a suspended host resumes.
    Resumed,
    /// A process crashes.
    Crashed,
    /// A host is powered off.
    PoweredOff,
    /// A process restarts.
    Started,
    /// A worker is asked to stop.
    Terminated,
    /// A worker starts its shutdown steps.
    ShutsDown,
    /// The clocks of a host are wrong from the start.
    ClockWrong,
    /// A wall clock jumps.
    ClockJumped,
    /// An operator promotes a server.
    Promoted,
    /// An operator restores a backup.
    Restored,
    /// An operator turns a store's fence off.
    FenceOff,
    /// Another fault begins.
    FaultStarted,
    /// A fault ends.
    FaultEnded,
    /// A fault has no effect: its event never occurred, or no process had the role that it targets.
    FaultSkipped,
    /// A worker sends a write that the store decides only after the worker has stopped or given up the lock.
    Sent,
}
