//! Stale reads, and the writes that they decide.

use kernel::{ProcessId, SimTime};

use super::{Facts, Incident, IncidentKind, Write};

/// An answer with an older value than one that a client had received before the read was sent.
#[derive(Clone, Copy)]
pub struct StaleRead<'a> {
    /// Index in [`Facts::incidents`].
    pub index: usize,
    pub at: SimTime,
    pub reader: ProcessId,
    pub server: ProcessId,
    /// The stale write that the reader, a store, has accepted for it, or the valid one that it has rejected.
    pub misjudged: Option<&'a Write>,
}

impl Facts {
    pub fn stale_reads(&self) -> impl Iterator<Item = StaleRead<'_>> {
        self.incidents.iter().enumerate().filter_map(|(index, read)| {
            let IncidentKind::Read { from: server, stale: true } = read.what else { return None };
            let misjudged = self.decided_by(index).filter(|write| write.accepted == write.stale);
            Some(StaleRead { index, at: read.at, reader: read.process, server, misjudged })
        })
    }

    /// Returns the write that a store has decided after this read of the lock service, and before its next one.
    fn decided_by(&self, index: usize) -> Option<&Write> {
        let read = &self.incidents[index];
        let later = &self.writes[self.writes.partition_point(|write| write.record < read.record)..];
        let write = later.iter().find(|write| write.store == read.process)?;
        let mut between = self.incidents[index + 1..].iter().take_while(|next| next.record < write.record);
        let reads_again = between.any(|next| next.is_read_by(read.process));
        (write.sent <= read.at && !reads_again).then_some(write)
    }
}

impl Incident {
    pub(crate) fn is_read_by(&self, process: ProcessId) -> bool {
        self.process == process && matches!(self.what, IncidentKind::Read { .. })
    }
}
