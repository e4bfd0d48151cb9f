//! The processes of a simulation: servers, stores, and the workers, sidecars and sweepers that use
//! them.
//!
//! Servers and stores come from other crates. The applications here use their public interfaces and
//! know nothing about faults. [`types`] defines the types that all processes share, and [`Actor`]
//! is a process of any kind.

mod actor;
mod background_writer;
mod clients;
mod grant_checker;

mod reaper;
mod sidecar;
mod steps;
mod sweeper;
mod table;
pub mod types;
mod worker;

pub use actor::Actor;
pub use background_writer::BackgroundWriter;
pub use grant_checker::{GrantChecker, GrantCheckerConfig};
pub use reaper::Reaper;
pub use sidecar::LockStatus;
pub use sidecar::{Sidecar, SidecarConfig, SidecarMsg, SidecarRequest};
pub use steps::{run_until, skip_quiet_rounds, step};
pub use sweeper::{HeldBack, Sweeper, SweeperConfig, SweeperNote, WatchedWorkers};
pub use table::Table;
pub use worker::LockHandle;
pub use worker::SecondAcquire;
pub use worker::ViaSidecar;
pub use worker::WorkerTimer;
pub use worker::{
    FailureAction, Op, Restart, Schedule, StopReason, TimeoutAction, Worker, WorkerConfig, WorkerNote,
};

use kernel::EventName;

/// Returns the event name by which a fault can wait for a store's note.
pub(crate) fn store_topic(note: &stores::Note) -> Option<EventName> {
    match note {
        stores::Note::Decision(decision) => {
            Some(EventName(if decision.rejection.is_some() { "rejects" } else { "accepts" }))
        }
        stores::Note::Answered { .. }
        | stores::Note::Replayed { .. }
        | stores::Note::PutOff { .. }
        | stores::Note::Locked { .. }
        | stores::Note::Waits { .. }
        | stores::Note::RolledBack { .. }
        | stores::Note::Journal(_)
        | stores::Note::Opened(_) => None,
    }
}
