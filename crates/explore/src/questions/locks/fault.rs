//! The columns of a table, and the faults that stand for each.

use document::model::{Fault, FaultKind, Scenario};
use document::product::{Evidence, FaultOn, Part};

use crate::kit::catalogue::{Entry, Role};
use crate::kit::claim::AddedFault;
use crate::kit::new_fault::Form;
use crate::kit::sweep::Survey;

/// A column of a [`LockTable`](crate::LockTable).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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
    /// SIGTERM for a worker, which then runs its shutdown steps.
    Shutdown,
}

impl LockFault {
    /// The columns that `fencepost compare` and the page show.
    pub const COLUMNS: &[Self] = &[
        Self::Pause,
        Self::DelayedWrite,
        Self::Partition,
        Self::ClockJump,
        Self::ServerFailure,
        Self::Restart,
        Self::Crash,
        Self::Shutdown,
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
            Self::Shutdown => "shutdown",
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
            Fault::Terminate(_) => Some(Self::Shutdown),
            Fault::Crash(crash) if scenario.lock.nodes().contains(&crash.on) => Some(Self::ServerFailure),
            Fault::Crash(crash) if scenario.worker.iter().any(|worker| worker.name == crash.on) => {
                Some(Self::Crash)
            }
            _ => None,
        }
    }

    /// Returns the evidence for a scenario's cell in this column.
    pub(crate) fn evidence(self, scenario: &Scenario) -> Evidence {
        const FAILOVER: FaultOn = FaultOn(FaultKind::Failover, Some(Part::Lock));
        const SERVER_CRASH: FaultOn = FaultOn(FaultKind::Crash, Some(Part::Lock));
        let faults: &[FaultOn] = match self {
            Self::Pause => &[FaultOn(FaultKind::Pause, None)],
            Self::DelayedWrite => &[FaultOn(FaultKind::Delay, None)],
            Self::Partition => &[FaultOn(FaultKind::Partition, None)],
            Self::ClockJump => &[FaultOn(FaultKind::ClockJump, None)],
            Self::Failover | Self::ServerFailure => &[FAILOVER, SERVER_CRASH],
            Self::Restart => &[SERVER_CRASH],
            Self::Crash => &[
                FaultOn(FaultKind::Crash, Some(Part::Worker)),
                FaultOn(FaultKind::PowerOff, Some(Part::Worker)),
                FaultOn(FaultKind::Crash, Some(Part::Store)),
            ],
            Self::Shutdown => &[FaultOn(FaultKind::Terminate, None)],
        };
        Evidence::of_cell(scenario, faults)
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
            Self::Shutdown => &[AddedFault::Stop],
        }
    }

    /// Returns the faults that every row has in this column, with their longest sizes.
    pub(super) fn common(self, survey: &Survey) -> Vec<Entry> {
        let lock = &survey.scenario.lock;
        let first_of =
            |role| survey.chosen(&|entry| entry.role == role).into_iter().next().map(|entry| entry.fault.on);
        let (rival, server) = (first_of(Role::Worker), first_of(Role::Server));
        let is_common = |Entry { fault, role, .. }: &Entry| match (self, role, fault.form) {
            (Self::Pause, Role::Holder, Form::Pause | Form::PauseBeforeSend)
            | (Self::DelayedWrite, Role::Holder, Form::Delay(..))
            | (Self::Partition, Role::Holder, Form::CUT_OFF)
            | (Self::Restart, Role::Servers, Form::Crash)
            | (Self::Shutdown, Role::Holder, Form::SIGTERM) => true,
            (Self::ClockJump, _, Form::Jump(_)) if fault.size() != Some(survey.lengths.long) => false,
            (Self::ClockJump, Role::Holder, Form::Jump(_)) => true,
            (Self::ClockJump, Role::Worker, Form::Jump(_)) => Some(&fault.on) == rival.as_ref(),
            (Self::ClockJump, Role::Servers, Form::Jump(_)) => server.is_some(),
            (Self::ServerFailure, Role::Server, Form::Failover) => lock.has_failover(),
            (Self::ServerFailure, Role::Server, Form::Crash) => {
                !lock.has_failover() && Some(&fault.on) == server.as_ref()
            }
            (Self::Crash, Role::Holder, Form::Crash | Form::HostFailure) => fault.length.is_none(),
            // Without servers, this entry has no target, and its run is that without a fault.
            (Self::Partition | Self::ServerFailure, Role::Servers, Form::Crash) => server.is_none(),
            _ => false,
        };
        survey.chosen(&is_common)
    }

    /// Returns the common faults, and then the others of this column's kind. A preset gets only those that a lock must
    /// withstand in any system: a single late write, a holder that is cut off from all hosts, and a fault of the holder
    /// together with a server.
    pub(crate) fn faults(self, survey: &Survey, is_own_lock: bool) -> Vec<Entry> {
        let common = self.common(survey);
        let failover = common.iter().find(|entry| entry.fault.form == Form::Failover);
        let others = survey.chosen(&|entry| {
            let is_leaders_crash =
                entry.fault.form == Form::Crash && failover.is_some_and(|one| one.fault.on == entry.fault.on);
            let is_common = is_leaders_crash || common.iter().any(|one| one.fault == entry.fault);
            let is_of_preset = match (entry.role, entry.fault.form) {
                (Role::Holder, Form::LateMessage(to, _)) => to == "stores",
                (Role::Holder, Form::Partition(_)) => true,
                (role, form) => form.is_joint() && role != Role::Worker,
            };
            self.includes(entry) && entry.target.is_some() && !is_common && (is_own_lock || is_of_preset)
        });
        [common, others].concat()
    }

    /// Returns true for any fault of this column's kind, whatever its target and its length.
    fn includes(self, entry: &Entry) -> bool {
        match (entry.fault.form.kind(), entry.role) {
            _ if entry.fault.form.counts_as(FaultKind::Pause) => self == Self::Pause,
            (FaultKind::Delay, _) => self == Self::DelayedWrite,
            (FaultKind::Partition, _) => self == Self::Partition,
            (FaultKind::ClockJump, _) => self == Self::ClockJump,
            (FaultKind::Crash, Role::Servers) => self == Self::Restart,
            (FaultKind::Crash, Role::Server) => self == Self::ServerFailure,
            (FaultKind::Crash, _) => self == Self::Crash,
            (FaultKind::Terminate, _) => self == Self::Shutdown,
            _ => false,
        }
    }
}
