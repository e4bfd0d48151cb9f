//! Skips [quiet rounds](QuietRounds): the timer that begins them is postponed by whole periods.
//!
//! The last round before any other event still runs, and renews everything that the skipped ones would have renewed. So
//! each other event meets the state of a run without skips. That state does not depend on the number of rounds, which is
//! why this module decides by plain numbers, and limits no [region](crate::Region).

use std::rc::Rc;

use super::World;
use crate::queue::Due;
use crate::{Health, Machine, ProcessId, QuietRounds, Rate, SimTime, Span};

impl<M: Machine> World<M> {
    /// If the next event begins quiet rounds, skips all but the last of those that end before another event and before
    /// `until`. Returns the number of records that they would have made, which is less than `records_max`.
    ///
    /// Call [`World::step_until`] until it returns false before you change the world. A trace lacks these records.
    #[inline]
    pub fn skip_quiet_rounds(&mut self, until: SimTime, records_max: u64) -> u64 {
        let Some((at, seq, Due::Timer(sender, slot))) = self.queue.peek() else { return 0 };
        let state = &self.processes[sender.index()];
        let Some(timer) = state.timers.get(slot).filter(|timer| timer.seq == seq) else { return 0 };
        let Some(due) = timer.due else { return 0 };
        let Some(rounds) = self.machines[sender.index()].quiet_rounds(timer.name, due) else { return 0 };
        if timer.queued.to_parts() != at.to_parts() {
            return 0;
        }
        let other = self.queue.second_at().unwrap_or(SimTime::NEVER);
        let room = other.display_micros().min(until.display_micros()) - at.display_micros();
        // Each peer takes an input and sends an answer, and the sender does both for each peer.
        let peers = rounds.members.len() as u64 - 1;
        let (inputs, records) = (1 + 2 * peers, 1 + 4 * peers);
        let count =
            self.skippable_rounds(sender, rounds, at, room).min((records_max / records).saturating_sub(1));
        if count == 0 {
            return 0;
        }
        let skipped = rounds.period.times(count);
        for &peer in rounds.members.iter().filter(|member| **member != sender) {
            let (here, there) = (state.host, self.processes[peer.index()].host);
            self.links.count_unsent(here, there, count);
            self.links.count_unsent(there, here, count);
        }
        Rc::make_mut(&mut self.machines[sender.index()]).skip_rounds(skipped);
        let timer = &mut self.processes[sender.index()].timers[slot];
        (timer.due, timer.queued) = (Some(due + skipped), at + skipped);
        self.queue.pop();
        self.queue.push(at + skipped, seq, Due::Timer(sender, slot));
        self.inputs_taken += count * inputs;
        count * records
    }

    /// Returns the number of rounds from `first` on after which one more ends within `room` microseconds.
    fn skippable_rounds(&self, sender: ProcessId, rounds: QuietRounds<'_>, first: SimTime, room: i64) -> u64 {
        let period = rounds.period.display_micros();
        if room <= period || rounds.period.is_varied() || !self.is_undisturbed(sender, first, period) {
            return 0;
        }
        let (here, mut longest_trip) = (self.host_of(sender), 0);
        for &peer in rounds.members.iter().filter(|member| **member != sender) {
            let there = self.host_of(peer);
            let ways =
                [(here, there), (there, here)].map(|(from, to)| self.links.reliable_delay(from, to, first));
            let [Some(out), Some(back)] = ways else { return 0 };
            if !self.is_undisturbed(peer, first, period)
                || !self.machine(peer).answers_quietly(self.machine(sender))
            {
                return 0;
            }
            longest_trip = Span::display_micros(out + back).max(longest_trip);
        }
        if longest_trip < period { ((room - 1 - longest_trip) / period) as u64 } else { 0 }
    }

    /// Returns true if a process takes each input at once, on the same exact clock as in the round before `first`. Its last
    /// event must have the slope of the rounds, or the first of them would limit the region.
    fn is_undisturbed(&self, process: ProcessId, first: SimTime, period: i64) -> bool {
        let state = &self.processes[process.index()];
        let segment = self.hosts[state.host.index()].clock.segment();
        state.health() == Health::Running
            && state.pauses_before_send.is_empty()
            && state.inbox.is_empty()
            && state.backlog.is_empty()
            && state.disk.in_flight.is_none()
            && state.last_event.moves_with(first)
            && segment.rate == Some(Rate::NOMINAL)
            && segment.from.display_micros() < first.display_micros() - period
    }
}
