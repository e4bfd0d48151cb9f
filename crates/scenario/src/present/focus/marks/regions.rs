//! The messages that copy a grant to the other regions of a global table.

use judge::facts::Lease;
use judge::peers::PeerMessage;
use judge::world::topology::Group;
use kernel::{ProcessId, Record, RecordId, RecordKind};
use locks::GrantId;

use super::{EXAMPLES, Marks};
use crate::present::system::Message;

impl Marks<'_> {
    /// Adds the copies of the first grants in the focus. Each waits in its region for the lag.
    pub(super) fn regions(&mut self) {
        let run = self.run;
        if !run.topology.has_regions() {
            return;
        }
        let is_in_focus = |lease: &&Lease| (run.focus.from..=run.focus.to).contains(&lease.granted);
        for lease in run.facts.leases.iter().filter(is_in_focus).take(EXAMPLES) {
            let Some(from) = run.trace.get(lease.record).map(|record| record.process) else { continue };
            for other in run.topology.group(Group::LockService).filter(|other| other.process != from) {
                self.messages.extend(self.copy_to_region(lease, from, other.process));
            }
        }
    }

    /// Returns the first message with a grant, or its absence if the region fails during the lag.
    fn copy_to_region(&self, lease: &Lease, from: ProcessId, to: ProcessId) -> Option<Message> {
        let run = self.run;
        let is_copy = |record: &Record<_>| {
            let is_on_link = record.process == from
                && matches!(record.what, RecordKind::Sent { to: own, .. } if own == to);
            is_on_link
                && matches!(PeerMessage::of(record), Some(PeerMessage::ItemCopy(grant)) if grant == Some(GrantId(lease.grant)))
        };
        let later = run.trace.records().get(lease.record.0 as usize..)?.iter().position(is_copy);
        let sent = later.and_then(|later| Message::deciding(run, RecordId(lease.record.0 + later as u32)));
        let until = sent.map_or(run.end(), |sent| sent.sent);
        let mut faults = run.facts.blocks_at(from, run.topology.host_of(from), lease.granted, until);
        match faults
            .find(|block| block.from >= lease.granted && run.topology.fault(block.fault).kind.is_crash())
        {
            Some(crash) => Some(Message::lost_copy(lease.worker, from, to, lease.granted..crash.from)),
            None => Some(Message { sent: lease.granted, worker: Some(lease.worker), ..sent? }),
        }
    }
}
