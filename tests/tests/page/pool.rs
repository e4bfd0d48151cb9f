//! Passes browsers from test to test, because starting one takes longer than most tests.
//!
//! One browser runs for each core. The test harness has no hook for its end, so a browser stays open only if
//! another test already waits for it. That needs more test threads than cores.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::sync::mpsc::{self, Sender};
use std::thread;

use crate::session::Session;

struct Pool {
    used_slots: usize,
    waiting: VecDeque<Sender<Option<Session>>>,
}

static POOL: Mutex<Pool> = Mutex::new(Pool { used_slots: 0, waiting: VecDeque::new() });

/// Permission to run a browser. Goes to the next test when dropped.
pub(crate) struct Slot {
    /// The browser that the previous test left, or that the next test gets.
    pub(crate) session: Option<Session>,
}

impl Slot {
    /// Waits for a free slot.
    pub(crate) fn wait() -> Self {
        let mut pool = POOL.lock().expect("no test panics with the lock");
        if pool.used_slots < thread::available_parallelism().map_or(1, usize::from) {
            pool.used_slots += 1;
            return Self { session: None };
        }
        let (sender, receiver) = mpsc::channel();
        pool.waiting.push_back(sender);
        drop(pool);
        Self { session: receiver.recv().expect("each slot is passed on") }
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut pool = POOL.lock().expect("no test panics with the lock");
        match pool.waiting.pop_front() {
            Some(next) => next.send(self.session.take()).expect("the next test waits"),
            None => pool.used_slots -= 1,
        }
    }
}
