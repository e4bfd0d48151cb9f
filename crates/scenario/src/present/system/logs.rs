//! The ends of the servers' logs, and the words for their entries.

use judge::logs;
use kernel::ProcessId;
use locks::{EntrySummary, Logged};
use raft::{Entry, Log, LogId};

use super::{LogEntry, Moment, ServerView};
use crate::present::run::Run;

/// Number of entries at the end of a log that a view contains.
const TAIL: usize = 8;
/// Number of the latest grants whose entries are marked.
const GRANTS: usize = 3;

pub(super) struct ServerLog<'a, A: Logged> {
    /// Index among the servers.
    pub(super) server: usize,
    pub(super) log: &'a Log<A>,
    /// Commit index; `None` for a server that is down, because the index is not on its disk.
    pub(super) commit: Option<u64>,
}

pub(super) fn fill<A: Logged>(moment: Moment<'_>, logs: &[ServerLog<'_, A>], servers: &mut [ServerView]) {
    let Moment { run, at } = moment;
    if logs.is_empty() {
        return;
    }
    let granted = run.facts.leases.partition_point(|lease| lease.granted <= at);
    let with_entry = |lease: usize| {
        let entry = &run.logs().entries[run.logs().entry_of(lease)?];
        Some((entry.id?, run.facts.leases[lease].token?))
    };
    let tokens: Vec<(LogId, u64)> = (0..granted).rev().take(GRANTS).filter_map(with_entry).collect();
    for own in logs {
        let entries = own.log.entries();
        let tail = &entries[entries.len().saturating_sub(TAIL)..];
        let newest = tokens.first().and_then(|(id, _)| own.log.get(id.index));
        let earlier =
            newest.filter(|entry| tail.first().is_some_and(|first| entry.id.index < first.id.index));
        let shown = |entry: &Entry<A>| {
            let LogId { term, index } = entry.id;
            let knows = |log: &ServerLog<'_, A>| log.commit >= Some(index) && log.log.holds(entry.id);
            let (text, worker) = entry_text(run, entry);
            LogEntry {
                index,
                term,
                text,
                worker,
                is_committed: if own.commit.is_some() { knows(own) } else { logs.iter().any(knows) },
                token: tokens.iter().find(|(id, _)| *id == entry.id).map(|(_, token)| *token),
            }
        };
        servers[own.server].log = earlier.into_iter().chain(tail).map(shown).collect();
    }
}

/// Returns the text of an entry, and the worker for which it was written.
pub(super) fn entry_text<A: Logged>(run: &Run, entry: &Entry<A>) -> (String, Option<ProcessId>) {
    let summary = logs::summary(entry);
    let worker = summary.as_ref().and_then(|summary| logs::worker_of(summary, &run.topology));
    (with_worker(run, name(Some(entry.id), summary.as_ref()), worker), worker)
}

/// Returns the content of an entry in a word or two, such as "lease" or "term 2".
pub fn entry_name(entry: &logs::Entry) -> String {
    name(entry.id, entry.summary.as_ref())
}

/// Returns the name of an entry with its worker, such as "lease A".
pub fn entry_title(run: &Run, entry: &logs::Entry) -> String {
    with_worker(run, entry_name(entry), entry.worker)
}

fn name(id: Option<LogId>, summary: Option<&EntrySummary>) -> String {
    match (summary, id) {
        (Some(summary), _) => summary.name.replace('-', " "),
        (None, Some(id)) => format!("term {}", id.term),
        (None, None) => "grant".to_owned(),
    }
}

fn with_worker(run: &Run, name: String, worker: Option<ProcessId>) -> String {
    match worker {
        Some(worker) => format!("{name} {}", run.name(worker)),
        None => name,
    }
}
