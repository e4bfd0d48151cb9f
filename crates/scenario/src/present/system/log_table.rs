//! The logs of all servers at one instant, as a table with a row for each server and a column for each index.

use document::model::Shape;
use explain::words::phrases::instant;
use judge::facts::{Ending, ServerRole};
use judge::world::topology::Group;
use kernel::{ProcessId, SimTime};

use super::named::entry_in_question;
use super::{Moment, Node, entry_name, servers};
use crate::present::run::Run;

/// Number of entries at the end of a log that a table contains, and on each side of the entry in question.
const TAIL: usize = 8;
const AROUND: u64 = 3;

/// The logs at one instant. A server of Redis has no log, so its row has the grants that it has stored.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogTable {
    pub at: SimTime,
    /// False for Redis, whose grants count without a commit.
    pub has_commits: bool,
    pub rows: Vec<LogRow>,
    /// Index of the entry in question, or else of the newest grant.
    pub marked: Option<u64>,
}

/// The log of a server. For one that is down, it is the log on its disk.
#[derive(Clone, Debug, PartialEq)]
pub struct LogRow {
    pub node: Node,
    pub role: Option<ServerRole>,
    /// The last entries, and those around the marked one, in order.
    pub cells: Vec<LogCell>,
    /// The entry in question, if this server has replaced it.
    pub replaced: Option<LogCell>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct LogCell {
    pub index: u64,
    /// The worker's name for a request, and otherwise the content, such as "term 2".
    pub name: String,
    /// The place among the workers of the one that asks for a lock with this entry.
    pub requester: Option<usize>,
    /// True from the commit on, whether this server knows of it or not.
    pub is_committed: bool,
    /// The token of a request that is committed, as a picture writes it.
    pub token: Option<String>,
}

/// Returns the logs after all inputs of an instant; `None` if the service has none, and for a recording.
pub fn log_table(run: &Run, at: SimTime) -> Option<LogTable> {
    let has_commits = match run.topology.shape {
        _ if run.is_recorded() => return None,
        Shape::ReplicatedLog { .. } => true,
        Shape::PrimaryWithReplicas => false,
        Shape::IndependentMajority | Shape::SingleRecord | Shape::NoService => return None,
    };
    let moment = Moment { run, at: at.min(run.end()) };
    let logs = run.logs();
    let is_stored = |entry: &usize| logs.writes_of(*entry).next().is_some_and(|first| first.at <= moment.at);
    let in_question = entry_in_question(run).map(|question| question.entry).filter(is_stored);
    let granted = run.facts.leases.partition_point(|lease| lease.granted <= moment.at);
    let marked = in_question.or_else(|| logs.entry_of(granted.checked_sub(1)?));

    let (stored, marked_index) = if has_commits {
        (servers::stored_entries(moment), marked.and_then(|entry| Some(logs.entries[entry].id?.index)))
    } else {
        let StoredGrants { of_servers, indices } = stored_grants(moment);
        (of_servers, marked.and_then(|entry| indices.get(entry).copied()))
    };
    let row = |(server, slots): (ProcessId, &Vec<Slot>)| {
        let is_near = |slot: &Slot| marked_index.is_some_and(|index| index.abs_diff(slot.index) <= AROUND);
        let (earlier, tail) = slots.split_at(slots.len().saturating_sub(TAIL));
        let shown = earlier.iter().filter(|slot| is_near(slot)).chain(tail);
        let is_replaced =
            |entry: &usize| logs.replacement_of(*entry, server).is_some_and(|write| write.at <= moment.at);
        let replaced = in_question.filter(is_replaced).zip(marked_index);
        LogRow {
            node: moment.node(server),
            role: servers::role(moment, server),
            cells: shown.map(|slot| cell(moment, *slot)).collect(),
            replaced: replaced.map(|(entry, index)| cell(moment, Slot { index, entry })),
        }
    };
    let servers = run.topology.group(Group::LockService).map(|server| server.process);
    Some(LogTable {
        at: moment.at,
        has_commits,
        rows: servers.zip(&stored).map(row).collect(),
        marked: marked_index,
    })
}

/// A place in a server's log.
#[derive(Clone, Copy)]
pub(super) struct Slot {
    pub(super) index: u64,
    /// Index among all entries of the run.
    pub(super) entry: usize,
}

fn cell(Moment { run, at }: Moment<'_>, Slot { index, entry }: Slot) -> LogCell {
    let is_committed = run.logs().counts_at(entry, at);
    let entry = &run.logs().entries[entry];
    let requester = entry.worker.filter(|_| entry.is_request());
    let token = entry.lease.and_then(|lease| run.facts.leases[lease].token).filter(|_| is_committed);
    LogCell {
        index,
        name: requester.map_or_else(|| entry_name(entry), |worker| run.name(worker).to_owned()),
        requester: run.topology.group(Group::Workers).position(|worker| Some(worker.process) == requester),
        is_committed,
        token: token.map(|token| run.terms.token(token)),
    }
}

/// The grants that the servers of Redis have stored.
struct StoredGrants {
    of_servers: Vec<Vec<Slot>>,
    /// The index of each entry. A grant follows the last one of the server that has issued it.
    indices: Vec<u64>,
}

fn stored_grants(Moment { run, at }: Moment<'_>) -> StoredGrants {
    let logs = run.logs();
    let servers: Vec<ProcessId> =
        run.topology.group(Group::LockService).map(|server| server.process).collect();
    let mut stored: Vec<Vec<Slot>> = vec![Vec::new(); servers.len()];
    let mut indices: Vec<u64> = Vec::new();
    let ends = run.facts.leases.iter().filter_map(|lease| lease.ended);
    let losses: Vec<SimTime> = ends.filter(|(_, how)| *how == Ending::Forgotten).map(|(at, _)| at).collect();
    let forgotten = |slot: &Slot, until: SimTime| {
        let lease = &run.facts.leases[logs.entries[slot.entry].lease?];
        matches!(lease.ended, Some((ended, Ending::Forgotten)) if ended <= until).then_some(lease.ended_by)
    };
    let is_forgotten_between =
        |from: SimTime, until: SimTime| losses.iter().any(|at| (from..=until).contains(at));
    let mut last_writes = vec![SimTime::ZERO; servers.len()];
    for write in &logs.writes[logs.writes_between(SimTime::ZERO, at)] {
        let Some(own) = servers.iter().position(|server| *server == write.server) else { continue };
        // A server that takes part again has the state of the one that has lost the grant.
        if is_forgotten_between(last_writes[own], write.at) {
            stored[own].retain(|slot| forgotten(slot, write.at).is_none());
        }
        last_writes[own] = write.at;
        for &entry in &write.entries {
            if entry == indices.len() {
                indices.push(stored[own].last().map_or(1, |last| last.index + 1));
            }
            let kept = stored[own].partition_point(|slot| slot.index < indices[entry]);
            stored[own].truncate(kept);
            stored[own].push(Slot { index: indices[entry], entry });
        }
    }
    for (server, slots) in servers.iter().zip(&mut stored) {
        slots.retain(|slot| forgotten(slot, at) != Some(*server));
    }
    StoredGrants { of_servers: stored, indices }
}

impl LogTable {
    /// Returns the heading, such as "The logs at 6.45 s".
    pub fn title(&self) -> String {
        format!("{} at {}", if self.has_commits { "The logs" } else { "The stored grants" }, instant(self.at))
    }

    /// Returns the table as text, for screen readers.
    pub fn text(&self) -> String {
        let row = |row: &LogRow| {
            let cells: Vec<String> =
                row.cells.iter().map(|cell| cell.description(self.has_commits)).collect();
            let cells = if cells.is_empty() { "nothing".to_owned() } else { cells.join("; ") };
            let state = row.state().map(|state| format!(", {state}")).unwrap_or_default();
            let replaced =
                row.replaced.as_ref().map(|old| format!(" It has replaced the request of {}.", old.name));
            format!("{}{state}: {cells}.{}", row.node.name, replaced.unwrap_or_default())
        };
        format!("{}. {}", self.title(), self.rows.iter().map(row).collect::<Vec<_>>().join(" "))
    }
}

impl LogRow {
    /// Returns "down" or "paused", or else the role.
    pub fn state(&self) -> Option<&'static str> {
        self.node.trouble().or(self.role.map(ServerRole::word))
    }
}

impl LogCell {
    /// Returns the name with the token, such as "A: 33".
    pub fn text(&self) -> String {
        self.token.as_ref().map_or_else(|| self.name.clone(), |token| format!("{}: {token}", self.name))
    }

    fn description(&self, has_commits: bool) -> String {
        let content =
            if self.requester.is_some() { format!("request of {}", self.name) } else { self.name.clone() };
        let token = self.token.as_ref().map(|token| format!(", token {token}")).unwrap_or_default();
        let state = match (has_commits, self.is_committed) {
            (false, _) => "",
            (true, true) => ", committed",
            (true, false) => ", only stored",
        };
        format!("entry {}, {content}{token}{state}", self.index)
    }
}
