//! The reasons for which a process stops, and for which a sweeper holds back.

use std::fmt;

use actors::{HeldBack, StopReason};
use locks::EndReason;
use locks::message_queue::Removal;

use crate::judge::facts::StopCause;

/// A clause, such as "it lost the lock".
impl fmt::Display for StopCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match *self {
            Self::Worker(reason) => stop_reason(reason),
            Self::Unanswered => "its request for the lock failed, so it skips this run",
            Self::DataLost => "its disk has lost data that it had promised to keep",
        })
    }
}

const fn stop_reason(why: StopReason) -> &'static str {
    match why {
        StopReason::Terminated => "it was asked to stop",
        StopReason::Taken => "another worker holds the lock",
        StopReason::Prefetched => "it has received the message again during its work",
        StopReason::AlreadyHeld => "it already held the lock, so its second request failed",
        StopReason::Gone(Removal::Acknowledged) => "the message has been acknowledged",
        StopReason::Gone(Removal::DeadLettered) => "the message is in the dead-letter queue",
        StopReason::LostLock(EndReason::Disconnected) => "its connection was closed",
        StopReason::LostLock(EndReason::StopTime) => "stop time reached",
        StopReason::LostLock(EndReason::LeaseGone) => "it lost the lock",
        StopReason::LostLock(EndReason::RenewalFailed) => "a renewal failed",
        StopReason::LostLock(EndReason::GraceExpired) => {
            "its grace period is over and its session has expired"
        }
        StopReason::LostLock(
            EndReason::Released | EndReason::WriteRefused | EndReason::Jeopardy | EndReason::Abandoned,
        ) => "it gave up the lock",
        StopReason::Rejected(_) => "its write was rejected",
        StopReason::StopTime => "its stop time had passed when it checked",
    }
}

/// Returns a clause that says why a sweeper does not re-queue a job.
pub fn postpone_reason(why: HeldBack) -> String {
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
