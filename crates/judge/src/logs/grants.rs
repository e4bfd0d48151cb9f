//! Finds the entry of Raft that has led to each grant.

use document::model::Lock;
use kernel::{Map, ProcessId};
use locks::Tokens;

use super::{Entry, ServerLogs};
use crate::facts::{Facts, Lease};
use crate::world::topology::Topology;

pub(super) fn assign(logs: &mut ServerLogs, facts: &Facts, topology: &Topology, lock: &Lock) {
    let mut claims_by_worker: Map<ProcessId, Vec<usize>> = Map::new();
    for (index, entry) in logs.entries.iter().enumerate() {
        if let (Some(summary), Some(_)) = (&entry.summary, claimed_key(entry)) {
            claims_by_worker.entry(topology.lock_owner(summary.client)).or_default().push(index);
        }
    }
    for (index, lease) in facts.leases.iter().enumerate() {
        let claims = claims_by_worker.get(&lease.worker).map_or(&[][..], Vec::as_slice);
        let of_lock = claims.iter().copied().filter(|claim| claims_lock(&logs.entries[*claim], lease));
        let entry = match lock.mechanism().tokens {
            Tokens::EntryIndex => {
                of_lock.into_iter().find(|claim| logs.entries[*claim].id.map(|id| id.index) == lease.token)
            }
            Tokens::InEntry => {
                of_lock.into_iter().find(|claim| carried_token(&logs.entries[*claim]) == lease.token)
            }
            _ => last_committed_claim(logs, claims, lease),
        };
        if let Some(entry) = entry {
            logs.entries[entry].lease.get_or_insert(index);
        }
    }
}

fn claimed_key(entry: &Entry) -> Option<&str> {
    entry.summary.as_ref()?.claims.as_deref()
}

fn carried_token(entry: &Entry) -> Option<u64> {
    Some(entry.summary.as_ref()?.token?.0)
}

/// Returns true if an entry claims the lock of a lease, or a key in its queue. A worker can have several keys there, each
/// with its own lease.
fn claims_lock(entry: &Entry, lease: &Lease) -> bool {
    let rest = claimed_key(entry).and_then(|key| key.strip_prefix(&*lease.lock));
    let attached_to = entry.summary.as_ref().and_then(|summary| summary.lease);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        && attached_to.is_none_or(|id| id == lease.id)
}

fn last_committed_claim(logs: &ServerLogs, claims: &[usize], lease: &Lease) -> Option<usize> {
    let entry = |claim: &usize| &logs.entries[*claim];
    let written = claims.partition_point(|claim| logs.writes[entry(claim).writes[0]].at <= lease.granted);
    let mut committed = claims[..written].iter().rev().filter(|claim| {
        let commit = entry(claim).commit.map(|commit| logs.commits[commit].at);
        commit.is_some_and(|at| at <= lease.granted) && claims_lock(entry(claim), lease)
    });
    let last = committed.next()?;
    let key = claimed_key(entry(last));
    // In etcd's queue, each attempt has a key of its own, which its first claim creates.
    let is_queued = key != Some(&*lease.lock);
    let repeated = committed.take_while(|claim| is_queued && claimed_key(entry(claim)) == key);
    Some(*repeated.last().unwrap_or(last))
}
