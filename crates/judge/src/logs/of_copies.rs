//! Follows the grants of a primary to its replicas.

use actors::types::SimTypes;
use kernel::{RecordId, Trace};

use super::{Entry, LogWrite, ServerLogs};
use crate::facts::Facts;
use crate::peers::{PeerMessage, message_behind};

/// The entries have the indices of their leases.
pub(super) fn logs(trace: &Trace<SimTypes>, facts: &Facts) -> ServerLogs {
    let mut logs = ServerLogs::default();
    for (id, record) in (0..).map(RecordId).zip(trace.records()) {
        let granted = logs.entries.len();
        let entries = match facts.leases.get(granted) {
            Some(lease) if lease.record == id => {
                let (lease, worker) = (Some(granted), Some(lease.worker));
                logs.entries.push(Entry {
                    lease,
                    commit: None,
                    writes: Vec::new(),
                    worker,
                    id: None,
                    summary: None,
                });
                vec![granted]
            }
            // A replica confirms each state that it has adopted.
            _ if matches!(PeerMessage::of(record), Some(PeerMessage::Confirmation)) => {
                let mut adopted = grants_in(trace, facts, granted, id);
                adopted.retain(|entry| logs.writes_of(*entry).all(|write| write.server != record.process));
                adopted
            }
            _ => continue,
        };
        if !entries.is_empty() {
            let (at, server, message) =
                (record.at, record.process, message_behind(trace, id).unwrap_or(RecordId::NONE));
            logs.add_write(LogWrite { at, server, entries, replaced: Vec::new(), message, record: id });
        }
    }
    logs
}

/// Returns those of the first `granted` leases that are in the state which a replica confirms.
fn grants_in(trace: &Trace<SimTypes>, facts: &Facts, granted: usize, confirmation: RecordId) -> Vec<usize> {
    let sent = message_behind(trace, confirmation).and_then(|sent| trace.get(sent));
    let Some(PeerMessage::State(state)) = sent.and_then(PeerMessage::of) else { return Vec::new() };
    let earlier = &facts.leases[..granted];
    let leases = state.grants().into_iter().filter_map(|held| {
        earlier.iter().rposition(|lease| lease.grant == held.grant.0 && *lease.lock == *held.lock)
    });
    leases.collect()
}
