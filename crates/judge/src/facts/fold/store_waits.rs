//! Requests that a worker repeats, that the network has lost or whose store has stopped, so that the worker waits for its store.

use actors::types::SimTypes;
use kernel::{Delivery, ProcessId, Record, SimTime};

use super::Fold;
use crate::facts::StoreWait;

/// A request without an answer.
#[derive(Clone)]
pub(super) struct OpenRequest {
    store: ProcessId,
    /// Process that the request was sent to.
    server: ProcessId,
    from: SimTime,
    /// True if the trace has its message. A recording has neither requests nor answers as messages.
    is_sent: bool,
    /// True while the store owes the reply.
    is_due: bool,
    /// Index in [`Facts::store_waits`](crate::facts::Facts::store_waits), once the worker is known to wait.
    wait: Option<usize>,
}

impl Fold<'_> {
    pub(super) fn request_begins(&mut self, worker: ProcessId, store: ProcessId, at: SimTime) {
        if self.state.open_requests.get(&worker).is_some_and(|open| open.is_sent) {
            self.wait_begins(worker);
            if let Some(wait) = self.state.open_requests.get(&worker).and_then(|open| open.wait) {
                self.state.facts.store_waits[wait].is_repeated = true;
            }
        } else {
            let open =
                OpenRequest { store, server: store, from: at, is_sent: false, is_due: false, wait: None };
            self.state.open_requests.insert(worker, open);
        }
    }

    /// Notes a message to or from a store. If a request or its answer is lost, the worker waits even if it never asks again.
    pub(super) fn store_message_is_sent(
        &mut self,
        record: &Record<SimTypes>,
        to: ProcessId,
        msg: &::stores::Msg,
        delivery: Delivery,
    ) {
        if let Some(open) = self.state.open_requests.get_mut(&record.process) {
            open.is_sent = true;
        }
        let (worker, is_due) = match msg {
            ::stores::Msg::Request { .. } => (record.process, true),
            ::stores::Msg::Reply { .. } => (to, false),
            // A journal needs only a majority, and nobody waits for a fence.
            ::stores::Msg::Journal(_) | ::stores::Msg::Fence(_) => return,
        };
        let Some(open) = self.state.open_requests.get_mut(&worker) else { return };
        open.is_due = is_due;
        if is_due {
            open.server = to;
        }
        let is_lost = !matches!(delivery, Delivery::Arrives(_) | Delivery::ArrivesTwice(..));
        if is_lost || (is_due && self.is_stopped(to, record.at)) {
            self.wait_begins(worker);
        }
    }

    /// Begins the waits of the workers to which a store that is paused or down owes a reply.
    pub(super) fn wait_for_stopped_stores(&mut self, at: SimTime) {
        let is_held_up = |open: &OpenRequest| open.is_due && self.is_stopped(open.server, at);
        let waiting: Vec<ProcessId> = self
            .state
            .open_requests
            .iter()
            .filter(|(_, open)| is_held_up(open))
            .map(|(worker, _)| *worker)
            .collect();
        for worker in waiting {
            self.wait_begins(worker);
        }
    }

    fn is_stopped(&self, store: ProcessId, at: SimTime) -> bool {
        self.state.facts.in_force(store, at, self.topology).any(|fault| fault.kind.stops_processes())
    }

    fn wait_begins(&mut self, worker: ProcessId) {
        if let Some(open) = self.state.open_requests.get_mut(&worker)
            && open.wait.is_none()
        {
            open.wait = Some(self.state.facts.store_waits.len());
            self.state.facts.store_waits.push(StoreWait {
                worker,
                store: open.store,
                from: open.from,
                until: None,
                is_repeated: false,
            });
        }
    }

    pub(super) fn request_ends(&mut self, worker: ProcessId, at: SimTime) {
        if let Some(wait) = self.state.open_requests.remove(&worker).and_then(|open| open.wait) {
            self.state.facts.store_waits[wait].until = Some(at);
        }
    }
}
