//! Monitors: programs beside a group of processes, which outlive a crash or a pause of these processes.
//!
//! The host of each process of [`Plan::monitor`](crate::Plan::monitor) pings all of them. Only a fault changes who
//! answers, so the pings are not simulated: the world stores since when each monitor has had no answer.

use super::World;
use crate::{Health, Machine, ProcessId, SimTime, Span};

/// The monitors of a world. By default, there are none.
#[derive(Clone, Debug, Default)]
pub(crate) struct Monitors {
    pings: Vec<Pings>,
    /// Time without an answer after which a process counts as down.
    down_after: Span,
}

/// Pings of one monitor to one process.
#[derive(Clone, Copy, Debug)]
struct Pings {
    /// Process on whose host the monitor runs.
    beside: ProcessId,
    to: ProcessId,
    /// Number of the connection that asks about these pings.
    number: u64,
    unanswered_since: Option<SimTime>,
}

impl Monitors {
    pub(crate) fn new(processes: &[ProcessId], first_number: u64, down_after: Span) -> Self {
        let mut pings = Vec::new();
        for &beside in processes {
            for (number, &to) in (first_number..).zip(processes) {
                pings.push(Pings { beside, to, number, unanswered_since: None });
            }
        }
        Self { pings, down_after }
    }

    fn asked_by(&self, connection: (ProcessId, u64)) -> Option<&Pings> {
        self.pings.iter().find(|pings| (pings.beside, pings.number) == connection)
    }

    /// Returns true if the connection with this peer and number is a question to a monitor.
    pub(super) fn is_question(&self, connection: (ProcessId, u64)) -> bool {
        self.asked_by(connection).is_some()
    }
}

impl<M: Machine> World<M> {
    /// Notes which pings are answered from now on. A monitor whose host fails starts to count again.
    pub(super) fn update_monitors(&mut self) {
        for place in 0..self.monitors.pings.len() {
            self.monitors_used.happens(self.now);
            let Pings { beside, to, unanswered_since, .. } = self.monitors.pings[place];
            let state = &self.processes[to.index()];
            let can_send = state.health() == Health::Running
                && state.pauses_before_send.is_empty()
                && !state.disk.write_is_late;
            let is_unanswered = self.host_is_up(beside) && !(can_send && self.has_round_trip(beside, to));
            self.monitors.pings[place].unanswered_since =
                is_unanswered.then(|| unanswered_since.unwrap_or(self.now));
        }
    }

    /// Returns true if `owner` reaches the monitor of this connection, and that finds its process down.
    pub(super) fn monitor_confirms(&self, owner: ProcessId, connection: (ProcessId, u64)) -> bool {
        self.monitors_used.happens(self.now);
        self.monitors.asked_by(connection).is_some_and(|pings| {
            self.has_round_trip(owner, pings.beside)
                && pings.unanswered_since.is_some_and(|since| since + self.monitors.down_after <= self.now)
        })
    }

    /// Returns true if the network carries a ping and its answer in time.
    fn has_round_trip(&self, from: ProcessId, to: ProcessId) -> bool {
        let (here, there, links) = (self.host_of(from), self.host_of(to), &self.links);
        links.can_deliver(here, there)
            && links.can_deliver(there, here)
            && links.flush_time(here, there) + links.flush_time(there, here) <= self.monitors.down_after
    }
}
