//! Compiles nested steps into a flat list of operations with jumps.

use actors::Op;
use kernel::ProcessId;

use super::Step;
use crate::model::items_in;

/// Compiles the program and the shutdown of one worker.
pub struct Compiler<'a> {
    process: &'a dyn Fn(&str) -> Option<ProcessId>,
    locks: &'a mut Vec<String>,
    bounded: Option<&'a [Step]>,
    pub(super) ops: Vec<Op>,
    /// Number of loop counters so far.
    pub(super) counters: usize,
    /// Number of items that the innermost `items` loop writes to each store.
    pub(super) items: Option<u32>,
}

impl<'a> Compiler<'a> {
    /// `process` finds a process by its name, and `locks` has the lock of each client. `bounded` is the program, if it
    /// does the work for one message or one period. That work has a fixed number of items, so a worker that has read
    /// them as done must not write further ones.
    pub fn new(
        process: &'a dyn Fn(&str) -> Option<ProcessId>,
        locks: &'a mut Vec<String>,
        bounded: Option<&'a [Step]>,
    ) -> Self {
        Self { process, locks, bounded, ops: Vec::new(), counters: 0, items: None }
    }

    /// Returns the operations of a list of steps.
    pub fn compile(&mut self, steps: &[Step]) -> Vec<Op> {
        self.steps(steps);
        std::mem::take(&mut self.ops)
    }

    pub(super) fn steps(&mut self, steps: &[Step]) {
        for step in steps {
            step.compile(self);
        }
    }

    pub(super) fn push(&mut self, op: Op) {
        self.ops.push(op);
    }

    /// Returns the index of a lock's client.
    pub(super) fn client(&self, lock: &str) -> usize {
        let mut locks = self.locks.iter();
        locks.position(|name| name == lock).expect("a valid document releases only locks that it acquires")
    }

    /// Returns a client that can write plain keys. Any client can; a worker without locks gets one.
    pub(super) fn any_client(&mut self) -> usize {
        if self.locks.is_empty() {
            self.locks.push(String::from("none"));
        }
        0
    }

    pub(super) fn store(&self, name: &str) -> ProcessId {
        (self.process)(name).expect("a valid document names existing stores")
    }

    /// Returns the number of items at which writes to a store end, if there is one.
    pub(super) fn items_of(&self, store: &str) -> Option<u32> {
        self.items.or_else(|| Some(items_in(self.bounded?, store)).filter(|items| *items > 0))
    }
}
