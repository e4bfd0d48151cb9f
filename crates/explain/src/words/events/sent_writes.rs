//! Events for writes that a store decides after their worker has stopped.

use document::model::EventKind;
use judge::facts::WriteKind;

use super::{EventWriter, Tone};

impl EventWriter<'_> {
    /// Reports the sending of a write if the list would otherwise show a worker that stops and then
    /// writes. Needs all other events.
    pub(super) fn sent_writes(&mut self) {
        use EventKind as K;
        let facts = self.facts;
        let (mut stops, mut writes) = (Vec::new(), Vec::new());
        for event in &self.events {
            match event.kind {
                K::GaveUp | K::Stopped | K::Restarted | K::Crashed | K::PoweredOff | K::Released => {
                    stops.push((event.process, event.record));
                }
                K::Claimed
                | K::WriteAccepted
                | K::StaleAccepted
                | K::Duplicated
                | K::WriteRejected
                | K::Finished => {
                    writes.extend(facts.writes.binary_search_by_key(&event.record, |write| write.record));
                }
                _ => {}
            }
        }
        kernel::order::by_key(&mut stops, |stop| *stop);
        let mut reported = Vec::new();
        for write in writes.into_iter().map(|index| &facts.writes[index]) {
            let first = facts.sent_writes.partition_point(|sent| sent.at < write.sent);
            let then = facts.sent_writes[first..]
                .iter()
                .take_while(|sent| sent.at == write.sent && sent.record < write.record);
            let Some(sent) =
                then.filter(|sent| (sent.worker, sent.store) == (write.worker, write.store)).last()
            else {
                continue;
            };
            let stop = stops.get(stops.partition_point(|stop| *stop < (write.worker, sent.record)));
            // The network can deliver a write twice.
            if stop.is_some_and(|stop| *stop < (write.worker, write.record))
                && !reported.contains(&sent.record)
            {
                reported.push(sent.record);
                let (name, store) = (self.name(write.worker), self.name(write.store));
                let article = if matches!(write.kind, WriteKind::Item { .. }) { "" } else { "its " };
                let text = format!("{name} sends {article}{} to {store}", self.write_name(write));
                self.add_event(sent.at, write.worker, K::Sent, Tone::Plain, sent.record, text);
            }
        }
    }
}
