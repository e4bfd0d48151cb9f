//! The ends of the servers' logs, and the entries that became tokens.

use kernel::{ProcessId, RecordKind};
use locks::{EntrySummary, Logged, RequestPurpose, Token};
use raft::{Entry, Log, LogId, Payload};

use super::{LogEntry, Moment, ServerView};
use crate::judge::facts::Lease;
use crate::present::run::Run;
use crate::world::topology::Group;
use actors::types::Msg;
use document::model::Lock;

/// Number of entries at the end of a log that a view contains.
const TAIL: usize = 8;
/// Number of the latest grants whose entries are marked.
const GRANTS: usize = 3;
/// Number of records before a grant that are searched for the holder's claims.
const SEARCHED_RECORDS: usize = 50_000;
/// Number of the holder's last claims of which one is looked for in the log. The later ones may
/// have been lost.
const CLAIMS: usize = 4;

pub(super) struct ServerLog<'a, A: Logged> {
    /// Index among the servers.
    pub(super) server: usize,
    pub(super) log: &'a Log<A>,
    /// Commit index; `None` for a server that is down, because the index is not on its disk.
    pub(super) commit: Option<u64>,
}

pub(super) fn fill<A: Logged>(moment: Moment<'_>, logs: &[ServerLog<'_, A>], servers: &mut [ServerView]) {
    let Moment { run, at } = moment;
    let leases = &run.facts.leases[..run.facts.leases.partition_point(|lease| lease.granted <= at)];
    let with_entry = |lease: &Lease| Some((token_entry(run, logs, lease)?, lease.token?));
    let tokens: Vec<(LogId, u64)> = leases.iter().rev().take(GRANTS).filter_map(with_entry).collect();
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

fn summary<A: Logged>(entry: &Entry<A>) -> Option<EntrySummary> {
    match &entry.payload {
        Payload::Command(command) => Some(A::summary(command)),
        Payload::Empty => None,
    }
}

/// Returns the text of an entry, and the worker for which it was written.
pub(super) fn entry_text<A: Logged>(run: &Run, entry: &Entry<A>) -> (String, Option<ProcessId>) {
    let Some(summary) = summary(entry) else { return (format!("term {}", entry.id.term), None) };
    let name = summary.name.replace('-', " ");
    let client = run.topology.lock_owner(summary.client);
    match run.topology.members.get(client.index()) {
        Some(member) if member.group == Group::Workers => (format!("{name} {}", member.name), Some(client)),
        _ => (name, None),
    }
}

/// Returns the entry that led to a grant: the holder's last claim before it.
fn token_entry<A: Logged>(run: &Run, logs: &[ServerLog<'_, A>], lease: &Lease) -> Option<LogId> {
    let granting = run.trace.get(lease.record)?.process;
    let first = logs.iter().filter(|log| log.server == granting.index());
    let client = run.topology.sidecar_of(lease.worker).unwrap_or(lease.worker);
    let mut ids = None;
    first.chain(logs).find_map(|log| {
        let is_of_lock = |key: &str| {
            key.strip_prefix(&*lease.lock).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        let mut claims = log.log.entries().iter().rev().filter_map(|entry| {
            let summary = summary(entry).filter(|summary| summary.client == client)?;
            is_of_lock(summary.claims.as_ref()?).then_some((entry.id, summary))
        });
        if matches!(run.scenario.lock, Lock::Hazelcast(_)) {
            // A repeated request keeps the index of the first one, and that index is the token.
            return claims.map(|(id, _)| id).find(|id| Some(id.index) == lease.token);
        }
        let ids = ids.get_or_insert_with(|| claim_ids(run, client, lease));
        let (id, last) = claims.find(|(_, claim)| match claim.token {
            Some(Token(token)) => Some(token) == lease.token,
            None => ids.contains(&claim.id),
        })?;
        // In etcd's queue, each attempt has a key of its own, which its first claim creates.
        let is_queued = last.claims.as_ref() != Some(&lease.lock);
        let repeated = claims.take_while(|(_, claim)| is_queued && claim.claims == last.claims);
        Some(repeated.last().map_or(id, |(id, _)| id))
    })
}

/// Returns the ids of a client's last claims before a grant.
fn claim_ids(run: &Run, client: ProcessId, lease: &Lease) -> Vec<u64> {
    let before = run.trace.records()[..lease.record.index().unwrap_or(0)].iter().rev().take(SEARCHED_RECORDS);
    let ids = before.filter(|record| record.process == client).filter_map(|record| match &record.what {
        RecordKind::Sent { msg: Msg::Lock(msg), .. } if msg.purpose() == Some(RequestPurpose::Claim) => {
            msg.sent_request_id()
        }
        _ => None,
    });
    ids.take(CLAIMS).collect()
}
