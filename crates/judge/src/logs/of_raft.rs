//! Follows the logs of Raft: entries from what the servers persist, and commits from the index that a leader sends.

use actors::types::{self, SimTypes};
use kernel::{ProcessId, Record, RecordId, RecordKind, Trace};
use locks::{EntrySummary, Logged, etcd};
use raft::{LogId, Payload};

use super::{Commit, Entry, LogWrite, ServerLogs};
use crate::peers::{PeerMessage, message_behind};
use crate::world::topology::{Group, Topology};

/// An entry as it is written.
struct Written {
    id: LogId,
    summary: Option<EntrySummary>,
}

/// Returns the entries that a write appends, and none for a snapshot that replaces the log. Other writes give `None`.
fn written<A: Logged>(write: &raft::Write<A>) -> Option<Vec<Written>> {
    let of = |entry: &raft::Entry<A>| Written { id: entry.id, summary: summary(entry) };
    match write {
        raft::Write::Append { entries } => Some(entries.iter().map(of).collect()),
        raft::Write::Install { .. } => Some(Vec::new()),
        raft::Write::HardState { .. } | raft::Write::Compact { .. } => None,
    }
}

pub fn summary<A: Logged>(entry: &raft::Entry<A>) -> Option<EntrySummary> {
    match &entry.payload {
        Payload::Command(command) => Some(A::summary(command)),
        Payload::Empty => None,
    }
}

/// Returns the worker for which an entry was written.
pub fn worker_of(summary: &EntrySummary, topology: &Topology) -> Option<ProcessId> {
    let client = topology.members.get(topology.lock_owner(summary.client).index())?;
    (client.group == Group::Workers).then_some(client.process)
}

/// A place in a server's log.
#[derive(Clone, Copy)]
struct Slot {
    log_index: u64,
    entry: usize,
}

struct Reader<'a> {
    trace: &'a Trace<SimTypes>,
    topology: &'a Topology,
    logs: ServerLogs,
    /// The log of each server, by process id.
    of_server: Vec<Vec<Slot>>,
}

pub(super) fn logs(trace: &Trace<SimTypes>, topology: &Topology) -> ServerLogs {
    let of_server = vec![Vec::new(); topology.members.len()];
    let mut reader = Reader { trace, topology, logs: ServerLogs::default(), of_server };
    for (id, record) in (0..).map(RecordId).zip(trace.records()) {
        let written = match &record.what {
            RecordKind::Persisted(types::Write::Lock(locks::Write::Etcd(etcd::ServerWrite::Log(write)))) => {
                written(write)
            }
            RecordKind::Persisted(types::Write::Lock(locks::Write::Member(write))) => written(write.raft()),
            _ => None,
        };
        if let Some(written) = written {
            reader.write(id, record, written);
        } else if let Some(PeerMessage::Append { commit, .. }) = PeerMessage::of(record) {
            reader.commit(record, commit, message_behind(trace, id).unwrap_or(RecordId::NONE));
        }
    }
    reader.logs
}

impl Reader<'_> {
    fn write(&mut self, id: RecordId, record: &Record<SimTypes>, written: Vec<Written>) {
        let message = message_behind(self.trace, id).unwrap_or(RecordId::NONE);
        let is_copy =
            matches!(self.trace.get(message).and_then(PeerMessage::of), Some(PeerMessage::Append { .. }));
        // A server begins with a snapshot that no other one has sent.
        if written.is_empty() && message == RecordId::NONE {
            return;
        }
        let first_index = written.first().map_or(0, |first| first.id.index);
        // The lookup needs the entries that exist before this write.
        let known: Vec<Option<usize>> =
            written.iter().map(|one| if is_copy { self.logs.entry_with(one.id, id) } else { None }).collect();
        let mut slots = Vec::new();
        for (Written { id, summary }, known) in written.into_iter().zip(known) {
            slots
                .push(Slot { log_index: id.index, entry: known.unwrap_or_else(|| self.create(id, summary)) });
        }
        let entries: Vec<usize> = slots.iter().map(|slot| slot.entry).collect();

        let log = &mut self.of_server[record.process.index()];
        let dropped = log.split_off(log.partition_point(|slot| slot.log_index < first_index));
        log.extend(slots);
        let mut replaced: Vec<usize> = dropped.iter().map(|slot| slot.entry).collect();
        replaced.retain(|entry| self.logs.entries[*entry].commit.is_none() && !entries.contains(entry));
        let (at, server) = (record.at, record.process);
        self.logs.add_write(LogWrite { at, server, entries, replaced, message, record: id });
        if self.topology.only_server().is_some() {
            self.commit(record, u64::MAX, RecordId::NONE);
        }
    }

    fn create(&mut self, id: LogId, summary: Option<EntrySummary>) -> usize {
        let worker = summary.as_ref().and_then(|summary| worker_of(summary, self.topology));
        let entries = &mut self.logs.entries;
        entries.push(Entry { lease: None, commit: None, writes: Vec::new(), worker, id: Some(id), summary });
        entries.len() - 1
    }

    /// Commits the entries up to `commit_index` that the leader of a record has, unless a leader has done that before.
    fn commit(&mut self, record: &Record<SimTypes>, commit_index: u64, confirmation: RecordId) {
        let leader = record.process;
        let log = &self.of_server[leader.index()];
        let covered = log[..log.partition_point(|slot| slot.log_index <= commit_index)].iter().rev();
        let mut entries: Vec<usize> = covered
            .map(|slot| slot.entry)
            .take_while(|entry| self.logs.entries[*entry].commit.is_none())
            .collect();
        if entries.is_empty() {
            return;
        }
        entries.reverse();
        for entry in &entries {
            self.logs.entries[*entry].commit = Some(self.logs.commits.len());
        }
        self.logs.commits.push(Commit { at: record.at, leader, entries, confirmation });
    }
}
