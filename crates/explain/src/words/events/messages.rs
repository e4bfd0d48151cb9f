//! Events of a queue about its messages: deliveries, expiries, checks and late acknowledgements.

use document::model::EventKind;
use document::text::possessive;
use judge::facts::{Lease, MessageStep};
use locks::message_queue::MessageChange;

use super::{EventWriter, Tone};
use crate::words::phrases::instant;

impl EventWriter<'_> {
    /// Returns the number of a delivery, from 1.
    pub(super) fn delivery(&self, lease: &Lease) -> usize {
        let earlier = self.facts.leases.iter().take_while(|other| other.record < lease.record);
        earlier.filter(|other| other.lock == lease.lock).count() + 1
    }

    pub(super) fn timeout_text(&self, lease: &Lease) -> String {
        let fate = match self.scenario.lock.queue() {
            _ if self
                .facts
                .acknowledged_late(&lease.lock)
                .is_some_and(|record| record < lease.end_record) =>
            {
                "is already acknowledged"
            }
            Some(queue) if queue.check_every.is_some() => "stays out of the queue until a check finds it",
            _ => "is back in the queue",
        };
        format!(
            "{} lease expires: {} {fate}",
            possessive(self.name(lease.worker)),
            self.lock_name(&lease.lock)
        )
    }

    /// Reports the arrival of a prefetched delivery, and the start of the work on it.
    pub(super) fn prefetched(&mut self, lease: &Lease) {
        let (worker, lock) = (self.name(lease.worker).to_owned(), self.lock_name(&lease.lock));
        let (delivery, until) =
            (self.delivery(lease), lease.deadlines.first().map_or(self.end, |first| first.until));
        let text = format!(
            "{worker} receives {lock} (delivery {delivery}) during its work, and keeps it for later; lease until {}",
            instant(until)
        );
        self.add_event(lease.granted, lease.worker, EventKind::Notified, Tone::Plain, lease.record, text);
        if let Some(belief) = lease.beliefs.first().map(|first| &self.facts.beliefs[*first]) {
            let text = format!("{worker} starts to work on delivery {delivery} of {lock}");
            self.add_event(belief.from, lease.worker, EventKind::Acquired, Tone::Plain, belief.record, text);
        }
    }

    pub(super) fn messages(&mut self) {
        for &MessageStep { at, queue, ref lock, change, record } in &self.facts.messages {
            let lock = self.lock_name(lock);
            let late = |by, result| {
                let text =
                    format!("{} acknowledges {lock} after the end of its lease: {result}", self.name(by));
                (by, EventKind::Released, text)
            };
            let (process, kind, text) = match change {
                MessageChange::Requeued => {
                    (queue, EventKind::Requeued, format!("a check puts {lock} back in the queue"))
                }
                MessageChange::AcknowledgedLate(by) => late(by, "the queue removes it"),
                MessageChange::AcknowledgedInVain(by) => late(by, "it is back in the queue, and stays there"),
                _ => continue,
            };
            self.add_event(at, process, kind, Tone::Plain, record, text);
        }
    }
}
