//! Messages, timers and disk contents of an etcd member.

use std::rc::Rc;

use kernel::{DiskState, MachineTypes};

use crate::ServerNote;
use crate::etcd::{Command, Msg, State};

/// etcd's state machine type for the replicated log.
#[derive(Clone, Debug)]
pub struct App;

impl raft::App for App {
    type Command = Rc<Command>;
    type Snapshot = Rc<State>;
}

/// Message, timer, disk and note types of a member.
#[derive(Clone, Debug)]
pub struct ServerTypes;

impl MachineTypes for ServerTypes {
    type Msg = Msg;
    type Timer = ServerTimer;
    type Write = ServerWrite;
    type Disk = ServerDisk;
    type Note = ServerNote;
    type Role = ();
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum ServerTimer {
    Raft(raft::Timer),
    /// Checks the leases.
    Lessor,
}

/// Write to a member's disk.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum ServerWrite {
    /// To the log or its snapshot.
    Log(raft::Write<App>),
    /// The member was restored from a backup: raise the revision when the entry with this index is
    /// applied.
    Bump(u64),
}

/// A member's disk: the log and its snapshot, from which the state machine is computed.
#[derive(Clone, Debug, Default)]
pub struct ServerDisk {
    pub(super) log: raft::Disk<App>,
    /// Index of the last entry of the backup from which the member was restored, until a snapshot
    /// includes the raised revision.
    pub(super) bump_at: Option<u64>,
}

impl ServerDisk {
    pub fn raft(&self) -> &raft::Disk<App> {
        &self.log
    }
}

impl DiskState<ServerWrite> for ServerDisk {
    fn apply_write(&mut self, write: &ServerWrite) {
        match write {
            ServerWrite::Log(write) => {
                self.log.apply_write(write);
                if let raft::Write::Compact { snapshot, .. } | raft::Write::Install { snapshot } = write {
                    self.bump_at = self.bump_at.filter(|index| *index > snapshot.last.index);
                }
            }
            ServerWrite::Bump(index) => self.bump_at = Some(*index),
        }
    }
}

impl From<raft::Message<App>> for Msg {
    fn from(message: raft::Message<App>) -> Self {
        Self::Peer(message)
    }
}
impl From<raft::Timer> for ServerTimer {
    fn from(timer: raft::Timer) -> Self {
        Self::Raft(timer)
    }
}
impl From<raft::Write<App>> for ServerWrite {
    fn from(write: raft::Write<App>) -> Self {
        Self::Log(write)
    }
}
