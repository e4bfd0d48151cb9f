//! Requests by process and request id. Ids increase, so each request is appended to its process's
//! map: the cost stays constant in long runs.

use kernel::{Map, ProcessId};

/// Data of each request.
#[derive(Clone)]
pub(super) struct RequestMap<T>(Map<ProcessId, Map<u64, T>>);

impl<T> Default for RequestMap<T> {
    fn default() -> Self {
        Self(Map::new())
    }
}

impl<T> RequestMap<T> {
    pub(super) fn insert(&mut self, process: ProcessId, number: u64, known: T) {
        self.0.entry(process).or_default().insert(number, known);
    }

    pub(super) fn get(&self, process: ProcessId, number: u64) -> Option<&T> {
        self.0.get(&process)?.get(&number)
    }
}
