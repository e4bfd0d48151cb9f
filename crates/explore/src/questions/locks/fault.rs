//! The columns of a table, and the faults that stand for each.

use document::limits::DELAY_MAX;
use document::model::{FailureMode, Lock};
use kernel::Span;

use crate::kit::new_fault::{NewFault, RESTART};
use crate::{AddedFault, HolderFault};

/// A column of a [`LockTable`](crate::LockTable).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum LockFault {
    Pause,
    Partition,
    ClockJump,
    /// The worse of [`LockFault::ServerFailure`] and [`LockFault::Restart`].
    Failover,
    /// A crash of the holder.
    Crash,
    /// A delay of the holder's messages, so that a write arrives after the lease has expired.
    DelayedWrite,
    /// A crash of the leader, or else of the first server of the lock service.
    ServerFailure,
    /// A restart of all servers of the lock service at once.
    Restart,
}

/// One of the ways in which the fault of a column occurs. A is the holder, and B waits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Form {
    Holder(HolderFault),
    Delay,
    /// A jump of the wall clock of a worker, or without one, of all servers.
    Jump {
        worker: Option<&'static str>,
        is_back: bool,
    },
    Failover,
    Restart,
    Crash {
        is_silent: bool,
    },
    /// The fault has no target.
    Nothing,
}

impl LockFault {
    /// The faults of [`LockTable::searches`](crate::LockTable::searches).
    pub const ALL: [Self; 5] = [Self::Pause, Self::Partition, Self::ClockJump, Self::Failover, Self::Crash];

    /// The columns that `fencepost compare` and the page show.
    pub const COLUMNS: &[Self] = &[
        Self::Pause,
        Self::DelayedWrite,
        Self::Partition,
        Self::ClockJump,
        Self::ServerFailure,
        Self::Restart,
        Self::Crash,
    ];

    /// The columns for which [`LockFault::Failover`] stands.
    pub(crate) const OF_SERVERS: [Self; 2] = [Self::ServerFailure, Self::Restart];

    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Partition => "partition",
            Self::ClockJump => "clock-jump",
            Self::Failover => "failover",
            Self::Crash => "crash",
            Self::DelayedWrite => "delayed-write",
            Self::ServerFailure => "server-failure",
            Self::Restart => "restart",
        }
    }

    /// Returns the forms that the fault has with a lock. Of two equally bad runs, a cell shows the earlier form.
    pub(super) fn forms(self, lock: &Lock) -> Vec<Form> {
        let has_servers = !lock.nodes().is_empty();
        match self {
            Self::Pause => [HolderFault::PauseBeforeSend, HolderFault::Pause].map(Form::Holder).to_vec(),
            Self::DelayedWrite => vec![Form::Delay],
            Self::Partition | Self::Failover | Self::ServerFailure | Self::Restart if !has_servers => {
                vec![Form::Nothing]
            }
            Self::Partition => vec![Form::Holder(HolderFault::Partition)],
            Self::ClockJump => {
                let clocks = [None, Some("B"), Some("A")].into_iter().skip(usize::from(!has_servers));
                clocks
                    .flat_map(|worker| [false, true].map(|is_back| Form::Jump { worker, is_back }))
                    .collect()
            }
            Self::Failover => vec![Form::Failover, Form::Restart],
            Self::ServerFailure => vec![Form::Failover],
            Self::Restart => vec![Form::Restart],
            Self::Crash => [false, true].map(|is_silent| Form::Crash { is_silent }).to_vec(),
        }
    }
}

impl Form {
    /// Returns the fault that claims name.
    pub(super) const fn added(self) -> Option<AddedFault> {
        Some(match self {
            Self::Holder(fault) => fault.added(),
            Self::Delay => AddedFault::DelayedWrite,
            Self::Jump { .. } => AddedFault::ClockJump,
            Self::Failover => AddedFault::Failover,
            Self::Restart => AddedFault::Restart,
            Self::Crash { .. } => AddedFault::Crash,
            Self::Nothing => return None,
        })
    }

    /// Returns true if the size of the fault decides when a stale write arrives.
    pub(super) const fn holds_writes_back(self) -> bool {
        matches!(self, Self::Holder(HolderFault::Pause | HolderFault::PauseBeforeSend) | Self::Delay)
    }

    /// Returns the size of the fault in a row whose faults have the size `usual`.
    pub(super) fn size(self, usual: Span) -> Span {
        match self {
            Self::Restart => RESTART,
            Self::Delay => usual.min(DELAY_MAX),
            _ => usual,
        }
    }

    pub(super) fn faults(self, lock: &Lock, size: Span) -> Vec<NewFault> {
        let servers = lock.nodes().iter();
        match self {
            Self::Holder(fault) => vec![fault.of("A", size)],
            // A holder whose renewals still arrive keeps its lock while it waits for the store.
            Self::Delay => {
                let (from, to) = ("A".to_owned(), "others".to_owned());
                vec![NewFault::Delay { from, to, extra: size, length: Some(size) }]
            }
            Self::Jump { worker: Some(on), is_back } => vec![NewFault::clock_jump(on, size, is_back)],
            Self::Jump { worker: None, is_back } => {
                servers.map(|on| NewFault::clock_jump(on, size, is_back)).collect()
            }
            Self::Failover if lock.has_failover() => vec![NewFault::Failover { length: size }],
            Self::Failover => servers.take(1).map(|on| NewFault::crash(on, Some(size))).collect(),
            Self::Restart => servers.map(|on| NewFault::crash(on, Some(size))).collect(),
            Self::Crash { is_silent } => {
                let mode = if is_silent { FailureMode::Silent } else { FailureMode::Refused };
                vec![NewFault::Crash { on: "A".to_owned(), mode: Some(mode), length: None }]
            }
            Self::Nothing => Vec::new(),
        }
    }
}
