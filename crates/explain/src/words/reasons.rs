//! The reasons for which a process stops, a sweeper holds back, or a run has not settled.

use actors::{HeldBack, StopReason};
use judge::assessment::Unsettled;
use judge::facts::StopCause;
use locks::EndReason;
use locks::message_queue::Removal;

/// Returns a clause that says why a process stops, such as "it lost the lock".
pub const fn stop_reason(why: StopCause) -> &'static str {
    match why {
        StopCause::Worker(reason) => worker_reason(reason),
        StopCause::Unanswered => "its request for the lock failed, so it skips this run",
        StopCause::DataLost => "its disk has lost data that it had promised to keep",
    }
}

const fn worker_reason(why: StopReason) -> &'static str {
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
        StopReason::Watchdog => "its watchdog has reset the host",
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

/// Returns the reason for which a run has not settled, as a clause: "a fault is not over".
pub fn unsettled_reason(why: Unsettled) -> String {
    let subject = match why {
        Unsettled::TooManyEvents => "the simulation",
        Unsettled::FaultLasts | Unsettled::FaultWaits => "a fault",
        Unsettled::WorkerWaits
        | Unsettled::WriteUnderway
        | Unsettled::StaleHolder
        | Unsettled::LeaseRunsOut
        | Unsettled::LockNotRequested
        | Unsettled::StartLeftOut
        | Unsettled::OnlyConsumer
        | Unsettled::DeliveryWaits
        | Unsettled::BetweenChecks => "a worker",
    };
    format!("{subject} {}", unsettled_predicate(why))
}

pub(super) const fn unsettled_predicate(why: Unsettled) -> &'static str {
    match why {
        Unsettled::TooManyEvents => "has too many events",
        Unsettled::FaultLasts => "is not over",
        Unsettled::WorkerWaits => "has not started",
        Unsettled::WriteUnderway => "has a write on its way",
        Unsettled::StaleHolder => "still works without the lock",
        Unsettled::LeaseRunsOut => "can still lose the lock while it works",
        Unsettled::FaultWaits => "has not begun",
        Unsettled::LockNotRequested => "has not asked for its lock yet",
        Unsettled::StartLeftOut => "has no second worker that could start while it still runs",
        Unsettled::OnlyConsumer => {
            "has no second worker that could receive the message after its lease has expired"
        }
        Unsettled::DeliveryWaits => "has left a message on which a worker can start again",
        Unsettled::BetweenChecks => {
            "has outlasted its lease, and a check at another instant would have delivered the message again"
        }
    }
}
