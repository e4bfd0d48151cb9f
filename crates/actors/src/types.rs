//! The types that all processes of a simulation share: messages, timers, disks and notes.

use std::rc::Rc;

use kernel::{DiskState, EventName, MachineTypes};
use locks::RequestPurpose;
use locks::redis::reaper::Command;

use crate::{SidecarMsg, SweeperNote, WorkerNote, WorkerTimer};

/// Types that the processes exchange with the simulation.
#[derive(Clone, Debug)]
pub struct SimTypes;

impl MachineTypes for SimTypes {
    type Msg = Msg;
    type Timer = Timer;
    type Write = Write;
    type Disk = Disk;
    type Note = Note;
    type Role = Role;

    fn message_kind(msg: &Msg) -> Option<&'static str> {
        Some(match msg {
            Msg::Lock(locks::Msg::Reaper(Command::Heartbeat(_))) | Msg::Heartbeat => "heartbeats",
            Msg::Lock(msg) => match msg.purpose()? {
                RequestPurpose::Claim => "claims",
                RequestPurpose::Renewal => "renewals",
                RequestPurpose::Release => "releases",
                RequestPurpose::Query => return None,
            },
            Msg::Store(stores::Msg::Request { op, .. }) if op.precondition().is_some() => "writes",
            Msg::Store(stores::Msg::Request { op: stores::Op::Read, .. }) => "reads",
            Msg::Store(_) | Msg::Sidecar(_) | Msg::Terminate => return None,
        })
    }

    fn event_name(note: &Note) -> Option<EventName> {
        match note {
            Note::Raft(note) => note.event_name(),
            Note::Lock(note) => note.event_name(),
            Note::Store(note) => crate::store_topic(note),
            Note::Worker(note) => note.event_name(),
            Note::Sweep(note) => note.event_name(),
        }
    }
}

/// Message between processes. Large contents are shared, because every message takes the space of
/// the largest variant.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Msg {
    /// To or from the lock service.
    Lock(locks::Msg),
    /// To or from a store.
    Store(stores::Msg),
    /// Between a worker and its sidecar.
    Sidecar(Rc<SidecarMsg>),
    /// From a worker to a sweeper: the worker is alive.
    Heartbeat,
    /// To a worker, from an operator: stop (SIGTERM).
    Terminate,
}

/// Timer of a process.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Timer {
    /// Timer of a server of the lock service.
    Lock(locks::ServerTimer),
    /// Timer of a lock client, with the client's index in its process.
    Client(u8, locks::ClientTimer),
    /// Timer of a store.
    Store(stores::Timer),
    /// Timer of a worker's program.
    Worker(WorkerTimer),
    /// A sweeper or a reaper starts its next sweep.
    Sweep,
    /// The lock service has not answered a [`crate::GrantChecker`] in time.
    GrantCheckTimeout,
}

/// Write to a disk. Large contents are boxed, because every trace record takes the space of the
/// largest variant.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Write {
    /// Write of a server of the lock service.
    Lock(locks::Write),
    /// Write of a store.
    Store(Box<stores::Change>),
    /// Write of a journal's node.
    Journal(Box<stores::journal::NodeState>),
}

/// Contents of a disk.
#[derive(Clone, Debug, Default)]
pub enum Disk {
    /// The process has not written yet.
    #[default]
    Empty,
    /// Disk of a server of the lock service.
    Lock(locks::Disk),
    /// Disk of a store.
    Store(Option<stores::StoreState>),
    /// Disk of a journal's node.
    Journal(Option<stores::journal::NodeState>),
}

impl DiskState<Write> for Disk {
    fn apply_write(&mut self, write: &Write) {
        match (&mut *self, write) {
            (Self::Lock(disk), Write::Lock(write)) => disk.apply_write(write),
            (Self::Store(disk), Write::Store(change)) => disk.apply_write(&**change),
            (Self::Journal(disk), Write::Journal(state)) => disk.apply_write(&**state),
            (Self::Empty, Write::Journal(state)) => *self = Self::Journal(Some(**state)),
            (Self::Empty, Write::Lock(write)) => {
                let mut disk = locks::Disk::default();
                disk.apply_write(write);
                *self = Self::Lock(disk);
            }
            (Self::Empty, Write::Store(change)) => {
                let mut disk = None;
                disk.apply_write(&**change);
                *self = Self::Store(disk);
            }
            (Self::Lock(_), Write::Store(_) | Write::Journal(_))
            | (Self::Store(_), Write::Lock(_) | Write::Journal(_))
            | (Self::Journal(_), Write::Lock(_) | Write::Store(_)) => {
                unreachable!("a disk belongs to one process")
            }
        }
    }
}

/// Event that a process records in the trace.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Note {
    /// Changes of leadership.
    Raft(raft::Note),
    /// Grants of the lock service, and what the holders believe.
    Lock(locks::Note),
    /// Decisions of a store.
    Store(stores::Note),
    /// Steps of a worker.
    Worker(WorkerNote),
    /// Claims that a sweeper finds.
    Sweep(SweeperNote),
}

/// Role of a process, by which a fault can select its target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// Leader of the lock service.
    Leader,
    /// Member of the lock service that does not lead.
    Follower,
    /// Worker that believes it holds a lock.
    Holder,
    /// The same, or the supervisor of that worker if it has one.
    HolderOrSupervisor,
}

macro_rules! impl_from {
    ($($from:ty => $to:ident :: $variant:ident),* $(,)?) => {$(
        impl From<$from> for $to {
            fn from(inner: $from) -> Self { Self::$variant(inner.into()) }
        }
    )*};
}

impl_from! {
    locks::Msg => Msg::Lock,
    stores::Msg => Msg::Store,
    SidecarMsg => Msg::Sidecar,
    locks::ServerTimer => Timer::Lock,
    stores::Timer => Timer::Store,
    WorkerTimer => Timer::Worker,
    locks::Write => Write::Lock,
    stores::Change => Write::Store,
    stores::journal::NodeState => Write::Journal,
    locks::Note => Note::Lock,
    stores::Note => Note::Store,
    WorkerNote => Note::Worker,
    SweeperNote => Note::Sweep,
}

impl From<locks::ServerNote> for Note {
    fn from(note: locks::ServerNote) -> Self {
        match note {
            locks::ServerNote::Raft(note) => Self::Raft(note),
            locks::ServerNote::Lock(note) => Self::Lock(note),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Limits the sizes, because every message and every record takes the space of the largest
    /// variant.
    #[test]
    fn messages_and_records_are_small_whatever_they_carry() {
        assert!(size_of::<Msg>() <= 40, "{}", size_of::<Msg>());
        assert!(size_of::<kernel::Record<SimTypes>>() <= 96, "{}", size_of::<kernel::Record<SimTypes>>());
    }
}
