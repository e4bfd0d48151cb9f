//! Marks for the answers of a journal's further nodes, of which a majority decides.

use actors::types::Note;
use kernel::RecordKind;
use stores::journal;

use super::{MarkSubject, Marks};

impl Marks<'_> {
    /// Adds each node's first promise to a later writer, and its first rejection.
    pub(super) fn journals(&mut self) {
        let run = self.run;
        if run.topology.journals.is_empty() {
            return;
        }
        let records =
            run.trace.records().iter().filter(|record| (run.focus.from..=run.focus.to).contains(&record.at));
        for record in records {
            let RecordKind::Noted(Note::Store(stores::Note::Journal(note))) = &record.what else { continue };
            let subject = match **note {
                journal::Note::Promised(epoch @ 2..) => MarkSubject::Promise(epoch),
                journal::Note::Rejected { .. } => MarkSubject::NodeRejects,
                _ => continue,
            };
            let is_repeated = self.all.iter().any(|mark| {
                mark.process == record.process
                    && std::mem::discriminant(&mark.subject) == std::mem::discriminant(&subject)
            });
            // The first node has the lane of the whole journal.
            if run.topology.kind_of(record.process).is_none() && !is_repeated {
                self.add(record.at, record.process, subject);
            }
        }
    }
}
