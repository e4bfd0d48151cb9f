//! The columns of a table, and the faults that stand for each.

use document::model::Lock;
use document::{Dur, SignedDur};
use kernel::Span;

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
    /// Returns the keys of the faults as TOML, without `id` and `at`.
    pub(super) fn keys(self, lock: &Lock, size: Span) -> Vec<String> {
        let servers = lock.nodes().iter().map(String::as_str);
        let crash = |on: &str, time| format!("kind = \"crash\", on = \"{on}\", for = \"{}\"", Dur(time));
        match self {
            Self::Holder(fault) => vec![fault.keys("A", size)],
            Self::Jump { worker, is_back } => {
                let by = SignedDur(size.display_micros() * if is_back { -1 } else { 1 });
                let jump = |on| format!("kind = \"clock-jump\", on = \"{on}\", by = \"{by}\"");
                worker.map_or_else(|| servers.map(jump).collect(), |worker| vec![jump(worker)])
            }
            Self::Failover if lock.has_failover() => {
                vec![format!("kind = \"failover\", for = \"{}\"", Dur(size))]
            }
            Self::Failover => servers.take(1).map(|on| crash(on, size)).collect(),
            Self::Restart => servers.map(|on| crash(on, RESTART)).collect(),
            Self::Crash { is_silent } => {
                vec![format!(
                    "kind = \"crash\", on = \"A\", mode = \"{}\"",
                    if is_silent { "silent" } else { "refused" }
                )]
            }
            Self::Nothing => Vec::new(),
        }
    }
}
