//! The columns of a table, and the faults that stand for each.

use document::model::{Fault, FaultKind, Scenario};

use crate::kit::catalogue::{Entry, Role};
use crate::kit::claim::AddedFault;
use crate::kit::new_fault::Form;
use crate::kit::survey::Survey;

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

    /// Returns the column that has faults of the same kind as this one of a scenario.
    pub(crate) fn of_fault(fault: &Fault, scenario: &Scenario) -> Option<Self> {
        match fault {
            Fault::Pause(_) => Some(Self::Pause),
            Fault::Delay(_) => Some(Self::DelayedWrite),
            Fault::Partition(_) => Some(Self::Partition),
            Fault::ClockJump(_) => Some(Self::ClockJump),
            Fault::Failover(_) => Some(Self::ServerFailure),
            Fault::Crash(crash) if scenario.lock.nodes().contains(&crash.on) => Some(Self::ServerFailure),
            Fault::Crash(crash) if scenario.worker.iter().any(|worker| worker.name == crash.on) => {
                Some(Self::Crash)
            }
            _ => None,
        }
    }

    /// Returns the faults that claims name.
    pub(super) const fn added(self) -> &'static [AddedFault] {
        match self {
            Self::Pause => &[AddedFault::Pause],
            Self::DelayedWrite => &[AddedFault::DelayedWrite],
            Self::Partition => &[AddedFault::Partition],
            Self::ClockJump => &[AddedFault::ClockJump],
            Self::Failover => &[AddedFault::Failover, AddedFault::Restart],
            Self::ServerFailure => &[AddedFault::Failover],
            Self::Restart => &[AddedFault::Restart],
            Self::Crash => &[AddedFault::Crash],
        }
    }

    /// Returns the faults that every row has in this column. Of two equally bad runs, a cell shows the earlier fault.
    pub(super) fn common(self, survey: &Survey, has_failover: bool) -> Vec<Entry> {
        let first_of =
            |role| survey.entries.iter().find(|entry| entry.role == role).map(|entry| &entry.fault.on);
        let (rival, server) = (first_of(Role::Worker), first_of(Role::Server));
        let is_common = |Entry { fault, role, .. }: &Entry| match (self, role, fault.form) {
            (Self::Pause, Role::Holder, Form::Pause | Form::PauseBeforeSend)
            | (Self::DelayedWrite, Role::Holder, Form::Delay(..))
            | (Self::Partition, Role::Holder, Form::CUT_OFF)
            | (Self::ClockJump, Role::Holder, Form::Jump(_))
            | (Self::Restart, Role::Servers, Form::Crash) => true,
            (Self::ClockJump, Role::Worker, Form::Jump(_)) => Some(&fault.on) == rival,
            (Self::ClockJump, Role::Servers, Form::Jump(_)) => server.is_some(),
            (Self::ServerFailure, Role::Server, Form::Failover) => has_failover,
            (Self::ServerFailure, Role::Server, Form::Crash) => !has_failover && Some(&fault.on) == server,
            (Self::Crash, Role::Holder, Form::Crash | Form::HostFailure) => fault.length.is_none(),
            // Without servers, this entry has no target, and its run is that without a fault.
            (Self::Partition | Self::ServerFailure, Role::Servers, Form::Crash) => server.is_none(),
            _ => false,
        };
        let mut entries = survey.chosen(&|entry| entry.is_long && is_common(entry));
        entries.reverse();
        entries
    }

    /// Returns true for any fault of this column's kind, whatever its target and its length.
    pub(super) fn includes(self, entry: &Entry) -> bool {
        match (entry.fault.form.kind(), entry.role) {
            _ if entry.fault.form.counts_as(FaultKind::Pause) => self == Self::Pause,
            (FaultKind::Delay, _) => self == Self::DelayedWrite,
            (FaultKind::Partition, _) => self == Self::Partition,
            (FaultKind::ClockJump, _) => self == Self::ClockJump,
            (FaultKind::Crash, Role::Servers) => false,
            (FaultKind::Crash, Role::Server) => self == Self::ServerFailure,
            (FaultKind::Crash, _) => self == Self::Crash,
            _ => false,
        }
    }
}

/// Returns a fault of the holder for each other worker that gets the lock within its starts, and so is a holder too.
pub(super) fn of_further_holders(own: &Entry, survey: &Survey) -> Vec<Entry> {
    if own.role != Role::Holder {
        return Vec::new();
    }
    let (first, last) = own.starts.hold;
    survey.chosen(&|other| {
        let (acquired, _) = other.starts.hold;
        let is_same_fault = (other.fault.form, other.fault.length) == (own.fault.form, own.fault.length);
        other.role == Role::Worker && is_same_fault && first < acquired && acquired <= last
    })
}
