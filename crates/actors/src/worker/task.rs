//! SIGTERM, and the task that some libraries finish after it.
//!
//! A task begins with a grant. It lasts until the program ends or asks for the next grant, so it includes the work that
//! follows an early acknowledgement.

use kernel::{Now, Outbox};

use super::run::Waiting;
use super::{StopReason, Worker};
use crate::types::SimTypes;

/// State of a worker's current task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Task {
    None,
    Running,
    /// The worker was asked to stop, and takes no further task.
    Last,
}

impl Worker {
    pub(super) fn on_sigterm(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        let is_idle = self.task == Task::None
            || self.waiting.is_before_program()
            || matches!(self.waiting, Waiting::Lock(_) | Waiting::Stopped | Waiting::Done);
        if is_idle || !self.config.finishes_task_after_sigterm {
            return self.shut_down(StopReason::Terminated, now, out);
        }
        self.task = Task::Last;
        for (index, client) in self.clients.iter_mut().enumerate() {
            client.stop_prefetching(index as u8, out);
        }
    }

    pub(super) fn begin_task(&mut self) {
        if self.task == Task::None {
            self.task = Task::Running;
        }
    }

    pub(super) fn is_last_task(&self) -> bool {
        self.task == Task::Last
    }
}
