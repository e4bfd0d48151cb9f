//! Requests that a worker repeats or that the network has lost, so that the worker waits for its store.

use kernel::{Delivery, ProcessId, SimTime};

use super::Fold;
use crate::judge::facts::StoreWait;

/// A request without an answer.
pub(super) struct OpenRequest {
    store: ProcessId,
    from: SimTime,
    /// True if the trace has its message. A recording has neither requests nor answers as messages.
    is_sent: bool,
    /// Index in [`Facts::store_waits`](crate::Facts::store_waits), once the request has been repeated or lost.
    wait: Option<usize>,
}

impl Fold<'_> {
    pub(super) fn request_begins(&mut self, worker: ProcessId, store: ProcessId, at: SimTime) {
        if self.open_requests.get(&worker).is_some_and(|open| open.is_sent) {
            self.wait_begins(worker);
        } else {
            self.open_requests.insert(worker, OpenRequest { store, from: at, is_sent: false, wait: None });
        }
    }

    /// Notes a message to or from a store. If a request or its answer is lost, the worker waits even if it never asks again.
    pub(super) fn store_message_is_sent(
        &mut self,
        from: ProcessId,
        to: ProcessId,
        msg: &::stores::Msg,
        delivery: Delivery,
    ) {
        if let Some(open) = self.open_requests.get_mut(&from) {
            open.is_sent = true;
        }
        if matches!(delivery, Delivery::Arrives(_) | Delivery::ArrivesTwice(..)) {
            return;
        }
        match msg {
            ::stores::Msg::Request { .. } => self.wait_begins(from),
            ::stores::Msg::Reply { .. } => self.wait_begins(to),
            // A journal needs only a majority, and nobody waits for a fence.
            ::stores::Msg::Journal(_) | ::stores::Msg::Fence(_) => {}
        }
    }

    fn wait_begins(&mut self, worker: ProcessId) {
        if let Some(open) = self.open_requests.get_mut(&worker)
            && open.wait.is_none()
        {
            open.wait = Some(self.facts.store_waits.len());
            self.facts.store_waits.push(StoreWait {
                worker,
                store: open.store,
                from: open.from,
                until: None,
            });
        }
    }

    pub(super) fn request_ends(&mut self, worker: ProcessId, at: SimTime) {
        if let Some(wait) = self.open_requests.remove(&worker).and_then(|open| open.wait) {
            self.facts.store_waits[wait].until = Some(at);
        }
    }
}
