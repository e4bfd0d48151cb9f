//! Requests that a worker repeats because its store has not answered them.

use kernel::{ProcessId, SimTime};

use super::Fold;
use crate::judge::facts::StoreWait;

/// A request without an answer.
pub(super) struct OpenRequest {
    from: SimTime,
    /// True if the trace has its message. A recording has neither requests nor answers as messages.
    is_sent: bool,
    /// Index in [`Facts::store_waits`](crate::Facts::store_waits), once the request has been repeated.
    wait: Option<usize>,
}

impl Fold<'_> {
    pub(super) fn request_begins(&mut self, worker: ProcessId, store: ProcessId, at: SimTime) {
        match self.open_requests.get_mut(&worker).filter(|open| open.is_sent) {
            Some(OpenRequest { wait: Some(_), .. }) => {}
            Some(open) => {
                open.wait = Some(self.facts.store_waits.len());
                self.facts.store_waits.push(StoreWait { worker, store, from: open.from, until: None });
            }
            None => {
                self.open_requests.insert(worker, OpenRequest { from: at, is_sent: false, wait: None });
            }
        }
    }

    pub(super) fn request_is_sent(&mut self, worker: ProcessId) {
        if let Some(open) = self.open_requests.get_mut(&worker) {
            open.is_sent = true;
        }
    }

    pub(super) fn request_ends(&mut self, worker: ProcessId, at: SimTime) {
        if let Some(wait) = self.open_requests.remove(&worker).and_then(|open| open.wait) {
            self.facts.store_waits[wait].until = Some(at);
        }
    }
}
