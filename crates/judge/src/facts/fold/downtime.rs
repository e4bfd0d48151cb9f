//! Deadlines of a server that is down. It reads no clock, so its leases last as long as by a correct one.

use actors::types::SimTypes;
use kernel::{ProcessId, Record, RecordId, SimTime, Span, Wall};
use locks::ClockReading;

use super::Fold;
use crate::facts::{Deadline, DeadlineBy};

impl Fold<'_> {
    /// Takes the clock of a server that crashes out of the deadlines that it has not reached.
    pub(super) fn unwatch_deadlines(&mut self, server: ProcessId, crash: SimTime) {
        if self.expiry.is_by_workers() || self.clocks.keeps_time(self.host(server)) {
            return;
        }
        if self.topology.has_grant_copies {
            return self.move_copies(server, &mut |fold, deadline| fold.unwatch(deadline, crash));
        }
        for place in self.state.index.open.clone() {
            let Some(mut last) = self.state.facts.leases[place].deadlines.pop() else { continue };
            if last.server == server {
                last.until = self.unwatch(&last, crash);
            }
            self.state.facts.leases[place].deadlines.push(last);
        }
    }

    /// Returns the instant at which a correct clock reaches a deadline, but none before the `crash`.
    fn unwatch(&mut self, deadline: &Deadline, crash: SimTime) -> SimTime {
        let start = self.clocks.micros_at(self.host(deadline.server), deadline.set, deadline.on_wall);
        let length = start.and_then(|start| u64::try_from(deadline.reading.checked_sub(start)?).ok());
        let Some(length) = length.filter(|_| crash < deadline.until && !deadline.is_out_of_reach()) else {
            return deadline.until;
        };
        self.state.unwatched.entry(deadline.record).or_insert_with(|| deadline.until);
        (deadline.set + Span::from_micros(length)).max(crash)
    }

    /// Returns the end of a deadline whose server reads its clock again from `now` on.
    pub(super) fn watched_again(&self, deadline: &Deadline, now: SimTime) -> SimTime {
        match self.state.unwatched.get(&deadline.record) {
            Some(&by_clock) if now < by_clock => by_clock,
            Some(_) => deadline.until.min(now),
            None => deadline.until,
        }
    }

    /// Lets the server of a record, which has come back or taken over with a lease, time that lease.
    pub(super) fn resume_deadline(&mut self, place: usize, id: RecordId, record: &Record<SimTypes>) {
        let Some(mut last) = self.state.facts.leases[place].deadlines.pop() else { return };
        let mut inherited = None;
        if last.server == record.process {
            last.until = self.watched_again(&last, record.at);
        } else if last.on_wall && self.state.unwatched.get(&last.record).is_some() {
            let date = ClockReading::Wall(Wall::from_micros(last.reading));
            let own = self.deadline(id, record, date, DeadlineBy::Date);
            inherited = (own.until != last.until).then_some(own);
        }
        self.state.facts.leases[place].deadlines.extend([last].into_iter().chain(inherited));
    }
}
