//! The columns of a table, and the faults that stand for each.

use document::model::{FailureMode, Lock};
use kernel::Span;

use crate::kit::new_fault::NewFault;
use crate::{AddedFault, HolderFault};

/// Time for which the servers are down in a restart. A restart that outlasts the lease would hide a lost lock.
pub(crate) const RESTART: Span = Span::from_millis(100);

/// A column of a [`LockTable`](crate::LockTable).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum LockFault {
    Pause,
    Partition,
    ClockJump,
    /// A failover or a restart of the lock service.
    Failover,
    /// A crash of the holder.
    Crash,
}

/// One of the ways in which the fault of a column occurs. A is the holder, and B waits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Form {
    Holder(HolderFault),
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
    pub const ALL: [Self; 5] = [Self::Pause, Self::Partition, Self::ClockJump, Self::Failover, Self::Crash];

    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        self.added().name()
    }

    pub(super) const fn added(self) -> AddedFault {
        match self {
            Self::Pause => AddedFault::Pause,
            Self::Partition => AddedFault::Partition,
            Self::ClockJump => AddedFault::ClockJump,
            Self::Failover => AddedFault::Failover,
            Self::Crash => AddedFault::Crash,
        }
    }

    /// Returns the forms that the fault has with a lock. Of two equally bad runs, a cell shows the earlier form.
    pub(super) fn forms(self, lock: &Lock) -> Vec<Form> {
        let has_servers = !lock.nodes().is_empty();
        match self {
            Self::Pause => [HolderFault::PauseBeforeSend, HolderFault::Pause].map(Form::Holder).to_vec(),
            Self::Partition | Self::Failover if !has_servers => vec![Form::Nothing],
            Self::Partition => vec![Form::Holder(HolderFault::Partition)],
            Self::ClockJump => {
                let clocks = [None, Some("B"), Some("A")].into_iter().skip(usize::from(!has_servers));
                clocks
                    .flat_map(|worker| [false, true].map(|is_back| Form::Jump { worker, is_back }))
                    .collect()
            }
            Self::Failover => vec![Form::Failover, Form::Restart],
            Self::Crash => [false, true].map(|is_silent| Form::Crash { is_silent }).to_vec(),
        }
    }
}

impl Form {
    pub(super) fn faults(self, lock: &Lock, size: Span) -> Vec<NewFault> {
        let servers = lock.nodes().iter();
        match self {
            Self::Holder(fault) => vec![fault.of("A", size)],
            Self::Jump { worker: Some(on), is_back } => vec![NewFault::clock_jump(on, size, is_back)],
            Self::Jump { worker: None, is_back } => {
                servers.map(|on| NewFault::clock_jump(on, size, is_back)).collect()
            }
            Self::Failover if lock.has_failover() => vec![NewFault::Failover { length: size }],
            Self::Failover => servers.take(1).map(|on| NewFault::crash(on, Some(size))).collect(),
            Self::Restart => servers.map(|on| NewFault::crash(on, Some(RESTART))).collect(),
            Self::Crash { is_silent } => {
                let mode = if is_silent { FailureMode::Silent } else { FailureMode::Refused };
                vec![NewFault::Crash { on: "A".to_owned(), mode: Some(mode), length: None }]
            }
            Self::Nothing => Vec::new(),
        }
    }
}
