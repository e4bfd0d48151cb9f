//! The process that runs the reaper of sidekiq-unique-jobs.

use std::rc::Rc;

use kernel::{Input, Mono, Now, Outbox, ProcessId, Span};
use locks::redis::reaper::Command;

use crate::types::{SimTypes, Timer};

/// Deletes the locks of dead jobs at an interval.
#[derive(Clone, Debug)]
pub struct Reaper {
    /// Only a primary among them carries out a command.
    pub servers: Rc<[ProcessId]>,
    /// Time of the first run, on the monotonic clock.
    pub first: Span,
    pub every: Span,
}

impl Reaper {
    pub(crate) fn on(&self, input: Input<'_, SimTypes>, now: Now, out: &mut impl Outbox<SimTypes>) {
        match input {
            Input::Boot => out.arm(Timer::Sweep, now.mono.max(Mono::default() + self.first)),
            Input::Timer(_) => {
                for server in &*self.servers {
                    out.send(*server, locks::Msg::Reaper(Command::Reap));
                }
                out.arm(Timer::Sweep, now.mono + self.every);
            }
            Input::Message { .. } | Input::Refused { .. } | Input::Closed { .. } => {}
        }
    }
}
