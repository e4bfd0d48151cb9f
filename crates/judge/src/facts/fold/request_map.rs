//! Requests by process and request id. Ids increase, so each request is appended to its process's
//! map: the cost stays constant in long runs.

use kernel::{Map, ProcessId};

/// Data of each request.
pub(super) struct RequestMap<T>(Map<ProcessId, Map<u64, T>>);

impl<T> RequestMap<T> {
    pub(super) fn new() -> Self {
        Self(Map::new())
    }

    pub(super) fn insert(&mut self, process: ProcessId, number: u64, known: T) {
        self.0.entry(process).or_default().insert(number, known);
    }

    pub(super) fn get(&self, process: ProcessId, number: u64) -> Option<&T> {
        self.0.get(&process)?.get(&number)
    }
}
