//! Decisions of journals with several nodes. An entry is written when a majority has accepted it,
//! and rejected when no majority is possible any more.

use kernel::{Map, ProcessId, Record, RecordId};
use stores::journal::{Entry, Note, Tail, majority};
use stores::{Decision, Precondition, Rejection, Row, Version};

use super::Fold;
use crate::facts::IncidentKind;
use actors::types::SimTypes;

type Nodes = Map<ProcessId, ()>;

/// Answers of a journal's nodes.
#[derive(Clone, Default)]
pub(super) struct Journal {
    /// Nodes that promised each epoch.
    promised: Map<u32, Nodes>,
    /// Nodes that accepted each entry, by epoch and transaction id.
    taken: Map<(u32, u32), Nodes>,
    /// Nodes that accepted the recovered tail, by epoch.
    recovered: Map<u32, Nodes>,
    /// Nodes that rejected each request, by writer and request id.
    refused: Map<(ProcessId, u32), Nodes>,
    /// Entries accepted by a majority: transaction id, and the epoch of the first write.
    written: Map<(u32, u32), ()>,
}

impl Journal {
    /// Returns the newest epoch that a majority has promised.
    fn epoch(&self, quorum: usize) -> u32 {
        let raised = self.promised.iter().filter(|(_, nodes)| nodes.len() >= quorum);
        raised.map(|(epoch, _)| *epoch).max().unwrap_or(0)
    }
}

impl Fold<'_> {
    pub(super) fn journal(&mut self, id: RecordId, record: &Record<SimTypes>, note: &Note) {
        let Some((store, nodes)) = self.topology.journal_of(record.process) else { return };
        let (node, quorum) = (record.process, majority(nodes.len()));
        let spare = nodes.len() - quorum;
        let journal = self.state.journals.entry(store).or_default();
        match *note {
            Note::Promised(epoch) => {
                journal.promised.entry(epoch).or_default().insert(node, ());
            }
            Note::Appended { epoch, txid, entry, row } => {
                let newest = journal.epoch(quorum);
                let taken = journal.taken.entry((epoch, txid)).or_default();
                if taken.insert(node, ()).is_none()
                    && taken.len() == quorum
                    && journal.written.insert((txid, epoch), ()).is_none()
                {
                    self.entry(id, record, store, (entry, row, None));
                } else if epoch < newest {
                    let what = IncidentKind::AcceptedAlone { writer: entry.writer, epoch, newest };
                    self.incident(id, record.at, node, what);
                }
            }
            Note::Recovered { by, request_id, epoch, tail } => {
                let recovered = journal.recovered.entry(epoch).or_default();
                if recovered.insert(node, ()).is_none() && recovered.len() == quorum {
                    self.recovered(id, record, store, (by, request_id), &Tail { epoch, ..tail });
                }
            }
            Note::Rejected { entry, why } => {
                let refused = journal.refused.entry((entry.writer, entry.request_id)).or_default();
                if refused.insert(node, ()).is_none() && refused.len() == spare + 1 {
                    self.entry(id, record, store, (entry, Row::default(), Some(why)));
                }
            }
        }
    }

    /// Processes a recovery that a majority has accepted. An entry that an earlier writer left
    /// unfinished counts as written now, by the recovering writer.
    fn recovered(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        store: ProcessId,
        (by, request_id): (ProcessId, u32),
        tail: &Tail,
    ) {
        let journal = self.state.journals.entry(store).or_default();
        let before = journal.written.last().map_or(0, |((txid, _), ())| *txid);
        self.state.facts.lost_writes += u64::from(before.saturating_sub(tail.txid));
        journal.written.retain(|(txid, _), ()| *txid <= tail.txid);
        let Some(last) =
            tail.last.filter(|_| journal.written.insert((tail.txid, tail.written), ()).is_none())
        else {
            return;
        };
        let what = IncidentKind::RecoveredEntry {
            store,
            writer: last.writer,
            item: last.op.item().map(|item| item.number),
        };
        self.incident(id, record.at, by, what);
        let token = last.op.precondition().and_then(Precondition::token);
        let op = last.op.with_precondition(Precondition::new(token, Version(tail.epoch)));
        let entry = Entry { writer: by, request_id, op };
        self.entry(id, record, store, (entry, tail.row, None));
    }

    fn entry(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        store: ProcessId,
        (entry, row, rejection): (Entry, Row, Option<Rejection>),
    ) {
        let Entry { writer: from, request_id, op } = entry;
        self.record_decision(
            id,
            record.at,
            store,
            &Decision { from, id: request_id, op, fence: None, rejection, row },
        );
    }
}
