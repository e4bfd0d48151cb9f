//! Faults: what goes wrong, when, and for whom. Machines do not know about them.

use crate::{EventName, HostId, MachineTypes, ProcessId, Rate, Ratio, SimTime, Span};

/// Index of a fault in the plan.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct FaultId(pub u16);

/// One planned fault.
#[derive(Clone, Debug)]
pub struct Fault<D: MachineTypes> {
    /// Time or event at which the fault begins.
    pub at: Trigger<D::Role>,
    /// Duration. `None`: until the end of the run. Instantaneous faults, such as a jump of the wall
    /// clock, ignore it.
    pub span: Option<Span>,
    /// Kind of fault, with its targets.
    pub kind: FaultAction<D::Role>,
    /// Kind of message that a link fault affects, as [`MachineTypes::message_kind`] returns it. `None`:
    /// all messages.
    pub messages: Option<&'static str>,
}

/// Condition at which a fault begins.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Trigger<Role> {
    /// At a fixed true time.
    At(SimTime),
    /// After an event.
    After(Anchor<Role>),
}

/// Event after which a fault begins: the nth note with a given event name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Anchor<Role> {
    /// Process that makes the note, given directly, by its host, or by the role it has when it
    /// makes the note. `None`: any process.
    pub subject: Option<Target<Role>>,
    /// Event name of the note.
    pub event_name: EventName,
    /// Number of the occurrence, counted from 1.
    pub nth: u32,
    /// Delay between the note and the fault.
    pub plus: Span,
}

/// Target of a fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Target<Role> {
    /// This process.
    Process(ProcessId),
    /// This host. A fault of a single process affects the first process on the host.
    Host(HostId),
    /// The process that has this role when the fault begins. If none has it, the fault has no
    /// effect.
    Role(Role),
}

/// One side of a link fault.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Side<Role> {
    /// The hosts of these targets.
    Targets(Vec<Target<Role>>),
    /// All hosts that are not on the other side.
    Others,
}

/// Point at which a pause stops a process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PausePoint {
    /// Before the next input is handled.
    BeforeInput,
    /// After the next input is handled, but before the resulting messages are sent. No check that
    /// the process makes can close this gap. Further timers and messages of the same instant are handled too.
    BeforeSend,
}

/// Way in which a partitioned link or a dead process fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailureMode {
    /// Messages are dropped, and the sender is not told.
    Silent,
    /// The sender gets an error, as after a TCP reset.
    Refused,
}

/// Reading of the wall clock after a suspended host resumes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WallOnResume {
    /// The wall clock jumps ahead by the true time that passed.
    Corrected,
    /// The wall clock continues from its reading at the suspension.
    Behind,
}

/// Kind of fault.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultAction<Role> {
    /// Pauses a process. Its memory, timers, inbox and unsent messages survive, and its host's
    /// clocks keep running. The pause lasts for the whole duration, even if the process crashes
    /// meanwhile.
    Pause {
        /// Process to pause.
        target: Target<Role>,
        /// Point at which the process stops.
        point: PausePoint,
    },
    /// Suspends a host with all its processes. The monotonic clock stands still.
    Suspend {
        /// Host to suspend.
        target: Target<Role>,
        /// Behavior of the wall clock at resume.
        wall_clock: WallOnResume,
    },
    /// Cuts the power of a host. All its processes crash, and connections to them time out. They
    /// restart when the fault ends.
    PowerOff {
        /// Host that loses power.
        target: Target<Role>,
    },
    /// Delivers an operator's command to a process. The message has no sender and uses no link. A
    /// paused process receives the command when it resumes; a crashed process never does.
    Command {
        /// Process that receives the command.
        target: Target<Role>,
        /// Index of the command in the plan.
        command: usize,
        /// Index of another command, delivered when the fault ends.
        command_at_end: Option<usize>,
    },
    /// Crashes a process. It loses its memory and all writes that its disk has not completed, and
    /// restarts when the fault ends. Messages that arrive before the restart are dropped. Messages
    /// that arrive later reach the restarted process.
    Crash {
        /// Process to crash.
        target: Target<Role>,
        /// `Refused`: the host survives and refuses connections. `Silent`: the host is down as
        /// well.
        mode: FailureMode,
    },
    /// Makes a host's wall clock jump.
    ClockJump {
        /// Host whose clock jumps.
        target: Target<Role>,
        /// Size of the jump in microseconds; negative for a jump back.
        by_micros: i64,
    },
    /// Makes a host's clocks run at another rate. If several such faults overlap, the latest one
    /// counts.
    ClockDrift {
        /// Host whose clocks drift.
        target: Target<Role>,
        /// New rate of both clocks.
        rate: Rate,
    },
    /// Partitions hosts: drops every message sent during the fault. Messages already in transit
    /// arrive. If several partitions overlap, the first one determines the answer.
    Partition {
        /// Hosts that send.
        from: Side<Role>,
        /// Hosts that receive.
        to: Side<Role>,
        /// Affects the opposite direction as well.
        both_ways: bool,
        /// Determines whether the sender gets an error.
        mode: FailureMode,
    },
    /// Loses some messages. If several such faults overlap, the highest probability counts.
    PacketLoss {
        /// Hosts that send.
        from: Side<Role>,
        /// Hosts that receive.
        to: Side<Role>,
        /// Affects the opposite direction as well.
        both_ways: bool,
        /// Probability that a message is lost.
        ratio: Ratio,
    },
    /// Slows links down. Overlapping delays add up.
    Delay {
        /// Hosts that send.
        from: Side<Role>,
        /// Hosts that receive.
        to: Side<Role>,
        /// Affects the opposite direction as well.
        both_ways: bool,
        /// Additional delay of each message.
        extra: Span,
    },
    /// Duplicates some messages.
    Duplicate {
        /// Hosts that send.
        from: Side<Role>,
        /// Hosts that receive.
        to: Side<Role>,
        /// Affects the opposite direction as well.
        both_ways: bool,
        /// Probability that a message is duplicated.
        ratio: Ratio,
    },
    /// Closes the connections between hosts. Both ends are notified.
    Disconnect {
        /// Hosts at one end.
        from: Side<Role>,
        /// Hosts at the other end.
        to: Side<Role>,
    },
    /// Stalls a disk: writes complete only after the fault ends.
    DiskStall {
        /// Process whose disk stalls.
        target: Target<Role>,
    },
    /// Makes a disk acknowledge writes that it does not persist. A crash during the fault loses all
    /// writes made since the fault began.
    LostWrites {
        /// Process whose disk loses writes.
        target: Target<Role>,
    },
    /// Replaces the disks of processes with an older backup and starts the processes from it. They
    /// are down during the fault; without a duration they restart immediately. Processes that
    /// crashed for good restart as well.
    Restore {
        /// Processes to restore.
        targets: Vec<Target<Role>>,
        /// Time at which the backup was taken. If that is later than the end of the fault, no
        /// backup exists yet, and the processes start from their own disks.
        backup_at: SimTime,
        /// Process whose backup all targets receive. `None`: each receives its own.
        from: Option<Target<Role>>,
    },
}
