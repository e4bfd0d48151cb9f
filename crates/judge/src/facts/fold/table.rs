//! The commits to a table in a database with standbys, and those that a failover loses.
//!
//! The table of the newest primary is the true one. A replaced primary drops its own when it hears from that.

use std::cmp::Reverse;

use kernel::{ProcessId, RecordId, SimTime};
use stores::{Op, Row};

use super::Fold;
use super::request_map::RequestMap;
use crate::facts::WriteLoss;

/// An accepted write that the newest primary has.
#[derive(Clone)]
struct Commit {
    /// Index in the facts.
    write: usize,
    op: Op,
    /// Version of the row after it.
    version: u32,
    is_acknowledged: bool,
}

#[derive(Clone, Default)]
pub(super) struct Commits {
    kept: Vec<Commit>,
    /// Index of the latest accepted write of each request.
    writes: RequestMap<usize>,
}

impl Fold<'_> {
    /// Returns the primary that has replaced this server of a table.
    pub(super) fn newer_primary(&self, server: ProcessId) -> Option<ProcessId> {
        // Of two servers that were promoted at once, the first one wins.
        let newest =
            self.state.facts.leader_terms.iter().max_by_key(|term| (term.term, Reverse(term.process)));
        newest.map(|term| term.process).filter(|newest| *newest != server)
    }

    /// Records the last write of the facts as a commit.
    pub(super) fn commit(&mut self, decision: &stores::Decision) {
        let write = self.state.facts.writes.len() - 1;
        self.state.commits.writes.insert(decision.from, decision.id.into(), write);
        if self.state.facts.writes[write].lost.is_none() {
            let (op, version) = (decision.op, decision.row.version);
            self.state.commits.kept.push(Commit { write, op, version, is_acknowledged: false });
        }
    }

    /// Records that a client has learned of the success of its request.
    pub(super) fn commit_acknowledged(&mut self, client: ProcessId, request: u32) {
        let Some(&write) = self.state.commits.writes.get(client, request.into()) else { return };
        if let Some(loss) = &mut self.state.facts.writes[write].lost {
            self.state.facts.lost_writes += u64::from(!std::mem::replace(&mut loss.is_acknowledged, true));
        } else if let Some(commit) = self.state.commits.kept.iter_mut().rfind(|commit| commit.write == write)
        {
            commit.is_acknowledged = true;
        }
    }

    /// Takes back the commits that a server lacks when it becomes the primary with this row.
    pub(super) fn table_opened(&mut self, record: RecordId, at: SimTime, primary: ProcessId, row: &Row) {
        if self.newer_primary(primary).is_some() {
            return;
        }
        let table = self.topology.store_at(primary);
        let kept = &mut self.state.commits.kept;
        for commit in kept.split_off(kept.partition_point(|commit| commit.version <= row.version)) {
            let Commit { write, is_acknowledged, .. } = commit;
            self.state.facts.writes[write].lost = Some(WriteLoss { at, primary, is_acknowledged, record });
            self.state.facts.lost_writes += u64::from(is_acknowledged);
        }
        self.state.applied.retain(|(store, _), _| *store != table);
        for index in 0..self.state.commits.kept.len() {
            self.apply(table, self.state.commits.kept[index].op);
        }
        self.row(at, table, row);
    }
}
