//! The logs of the lock servers over time, from the trace: the entries, the instants at which each server stores them,
//! and their commits. A Redis primary has no log, so each of its grants stands for an entry.

mod grants;
mod of_copies;
mod of_raft;

use std::ops::Range;
use std::sync::OnceLock;

use actors::types::SimTypes;
use document::model::{Lock, Shape};
use kernel::{ProcessId, Record, RecordId, SimTime, Trace};
use locks::EntrySummary;
use raft::LogId;

pub use self::of_raft::{summary, worker_of};
use super::facts::Facts;
use super::peers::PeerMessage;
use crate::world::topology::Topology;

/// The history of all servers' logs. Its lists are in order of time.
#[derive(Clone, Debug, Default)]
pub struct ServerLogs {
    pub entries: Vec<Entry>,
    pub writes: Vec<LogWrite>,
    /// Empty for Redis, whose grants count at once.
    pub commits: Vec<Commit>,
}

/// An entry, whichever servers have it.
#[derive(Clone, Debug)]
pub struct Entry {
    /// Index in [`Facts::leases`] of the first grant that the entry has led to.
    pub lease: Option<usize>,
    /// Index in [`ServerLogs::commits`].
    pub commit: Option<usize>,
    /// Indices in [`ServerLogs::writes`]. The first is that of the leader.
    pub writes: Vec<usize>,
    /// The worker for which the entry was written.
    pub worker: Option<ProcessId>,
    /// `None` for a grant of Redis.
    pub id: Option<LogId>,
    /// `None` for a grant of Redis, and for the empty entry that begins a term.
    pub summary: Option<EntrySummary>,
}

impl Entry {
    /// Returns true for an entry of Raft that no leader commits in this run.
    pub fn never_commits(&self) -> bool {
        self.id.is_some() && self.commit.is_none()
    }

    /// Returns true if the entry asks for a lock, or is a grant of Redis.
    pub fn is_request(&self) -> bool {
        self.lease.is_some() || self.summary.as_ref().is_some_and(|summary| summary.claims.is_some())
    }

    /// Returns true if the entry grants a lock, or would have tried to if it had been committed.
    pub fn decides_grant(&self) -> bool {
        self.lease.is_some() || (self.is_request() && self.never_commits())
    }
}

/// A server stores entries, or a snapshot.
#[derive(Clone, Debug)]
pub struct LogWrite {
    pub at: SimTime,
    pub server: ProcessId,
    /// Indices in [`ServerLogs::entries`]; none for a snapshot.
    pub entries: Vec<usize>,
    /// The entries that the server drops for them.
    pub replaced: Vec<usize>,
    /// The record that sent the entries, or the request for them; [`RecordId::NONE`] if no message has brought them.
    pub message: RecordId,
    pub(crate) record: RecordId,
}

/// A leader advances its commit index.
#[derive(Clone, Debug)]
pub struct Commit {
    pub at: SimTime,
    pub leader: ProcessId,
    /// Indices in [`ServerLogs::entries`].
    pub entries: Vec<usize>,
    /// The record that sent the confirmation which completes the majority; [`RecordId::NONE`] if the leader is alone.
    pub confirmation: RecordId,
}

/// Logs that are read from the trace when they are first needed.
#[derive(Clone, Debug, Default)]
pub struct LazyLogs(OnceLock<ServerLogs>);

impl LazyLogs {
    pub fn get(
        &self,
        trace: &Trace<SimTypes>,
        facts: &Facts,
        topology: &Topology,
        lock: &Lock,
    ) -> &ServerLogs {
        self.0.get_or_init(|| ServerLogs::of(trace, facts, topology, lock))
    }
}

impl ServerLogs {
    fn of(trace: &Trace<SimTypes>, facts: &Facts, topology: &Topology, lock: &Lock) -> Self {
        match topology.shape {
            Shape::ReplicatedLog { .. } => {
                let mut logs = of_raft::logs(trace, topology);
                grants::assign(&mut logs, facts, topology, lock);
                logs
            }
            Shape::PrimaryWithReplicas => of_copies::logs(trace, facts),
            Shape::IndependentMajority | Shape::SingleRecord | Shape::NoService => Self::default(),
        }
    }

    /// Returns the index of the entry that has led to the grant with this index.
    pub fn entry_of(&self, lease: usize) -> Option<usize> {
        self.entries.iter().position(|entry| entry.lease == Some(lease))
    }

    /// Returns the instant at which a leader commits an entry.
    pub fn committed_at(&self, entry: usize) -> Option<SimTime> {
        Some(self.commits[self.entries[entry].commit?].at)
    }

    /// Returns true if an entry counts at an instant: from its commit on, and at once for a grant of Redis.
    pub fn counts_at(&self, entry: usize, at: SimTime) -> bool {
        self.entries[entry].id.is_none() || self.committed_at(entry).is_some_and(|committed| committed <= at)
    }

    /// Returns the write with which a server drops an entry.
    pub fn replacement_of(&self, entry: usize, server: ProcessId) -> Option<&LogWrite> {
        self.writes.iter().find(|write| write.server == server && write.replaced.contains(&entry))
    }

    /// Returns the indices of the writes between two instants.
    pub fn writes_between(&self, from: SimTime, to: SimTime) -> Range<usize> {
        self.writes.partition_point(|write| write.at < from)
            ..self.writes.partition_point(|write| write.at <= to)
    }

    /// Returns the indices of the commits between two instants.
    pub fn commits_between(&self, from: SimTime, to: SimTime) -> Range<usize> {
        self.commits.partition_point(|commit| commit.at < from)
            ..self.commits.partition_point(|commit| commit.at <= to)
    }

    /// Returns the servers that have stored an entry by an instant, in that order.
    pub fn servers_with(&self, entry: usize, at: SimTime) -> Vec<ProcessId> {
        let mut servers = Vec::new();
        for write in self.writes_of(entry).take_while(|write| write.at <= at) {
            if !servers.contains(&write.server) {
                servers.push(write.server);
            }
        }
        servers
    }

    pub fn writes_of(&self, entry: usize) -> impl Iterator<Item = &LogWrite> {
        self.entries[entry].writes.iter().map(|write| &self.writes[*write])
    }

    /// Returns the index of the entry that has this id at the time of a record. After a restore from a backup, a
    /// leader can use an id again.
    pub fn entry_with(&self, id: LogId, record: RecordId) -> Option<usize> {
        let created = self.entries.partition_point(|entry| self.writes[entry.writes[0]].record < record);
        self.entries[..created].iter().rposition(|entry| entry.id == Some(id))
    }

    /// Returns the last entry of a voter, if a record sends its refusal to a candidate whose log ends before that entry.
    pub fn entry_that_candidate_lacks(
        &self,
        trace: &Trace<SimTypes>,
        refusal: &Record<SimTypes>,
    ) -> Option<usize> {
        let Some(PeerMessage::Vote { is_granted: false, .. }) = PeerMessage::of(refusal) else { return None };
        let request = trace.get(trace.get(refusal.cause)?.cause)?;
        let PeerMessage::VoteRequest { last, .. } = PeerMessage::of(request)? else { return None };
        let earlier = &self.writes[..self.writes.partition_point(|write| write.record < refusal.cause)];
        let own = *earlier.iter().rfind(|write| write.server == refusal.process)?.entries.last()?;
        (self.entries[own].id? > last).then_some(own)
    }

    fn add_write(&mut self, write: LogWrite) {
        for entry in &write.entries {
            self.entries[*entry].writes.push(self.writes.len());
        }
        self.writes.push(write);
    }
}
