//! Readings of the clocks that decide. The steps and the marks of a picture both take them from here.

use judge::facts::{Ending, Stop};
use kernel::{ProcessId, SimTime, Span};

use super::deciding_clock::{ClockOwner, DecidingClock};
use super::explainer::Explainer;
use super::wait;

/// Least error of a clock that the rounded times of a sentence show.
const ERROR_MIN: Span = Span::from_millis(20);

/// The clock of a process at an instant.
#[derive(Clone, Copy, Debug)]
pub struct Reading {
    pub process: ProcessId,
    pub at: SimTime,
    pub is_wall: bool,
    /// Equal to `at` on a correct clock: a monotonic clock counts from the start of the run.
    pub(crate) micros: i64,
}

impl Reading {
    /// Returns the microseconds by which the clock is ahead.
    pub(crate) fn error(self) -> i64 {
        self.micros - self.at.as_micros() as i64
    }

    pub fn is_wrong(self) -> bool {
        self.error().unsigned_abs() >= ERROR_MIN.as_micros()
    }
}

impl<'a> Explainer<'a> {
    pub(crate) fn reading(&self, process: ProcessId, at: SimTime, is_wall: bool) -> Option<Reading> {
        let host = self.topology.host_of(process);
        Some(Reading { process, at, is_wall, micros: self.clocks.micros_at(host, at, is_wall)? })
    }

    /// Returns the time that a process's clock still has to count from an instant until it shows `limit`.
    fn time_until(&self, process: ProcessId, at: SimTime, is_wall: bool, limit: i64) -> Option<Span> {
        let now = self.clocks.micros_at(self.topology.host_of(process), at, is_wall)?;
        u64::try_from(limit.checked_sub(now)?).ok().map(Span::from_micros)
    }

    /// Returns true if a process's monotonic clock lost time between two instants.
    pub(crate) fn ran_slow(&self, process: ProcessId, from: SimTime, until: SimTime) -> bool {
        let error = |at| self.reading(process, at, false).map_or(0, Reading::error);
        error(from) - error(until) >= ERROR_MIN.as_micros() as i64
    }

    /// Returns the reading by which a server ended the subject's lease, or a waiting worker took it over.
    pub(crate) fn reading_at_end(&self) -> Option<Reading> {
        let lease = self.subject.lease?;
        let clock = DecidingClock::of(&self.scenario.lock);
        let (at, ending) = lease.end(self.activity.end)?;
        let process = match (clock.owner, ending) {
            (ClockOwner::Server, Ending::Expired) if self.topology.has_grant_copies => {
                let mut copies = self.facts.grant_copies.iter();
                copies.find(|copy| copy.grant == lease.grant && copy.until == at)?.server
            }
            (ClockOwner::Server, Ending::Expired) => lease.expiring_server()?,
            (ClockOwner::Waiter, Ending::Replaced) => self.next_lease()?.worker,
            _ => return None,
        };
        let is_down = wait::Stop::of(self.assessor, process, at) == Some(wait::Stop::Down);
        self.reading(process, at, clock.is_wall).filter(|_| !is_down)
    }

    /// Returns the time by which a server's clock has cut the subject's lease short.
    pub fn expired_early(&self) -> Option<Span> {
        let lease = self.subject.lease?;
        let (at, Ending::Expired) = lease.end(self.activity.end)? else { return None };
        let reading = self.reading_at_end()?;
        // The facts of a grant with copies lack the renewals that a jump has undone.
        if self.topology.has_grant_copies || !reading.is_wrong() {
            return None;
        }
        let mut deadlines = lease.deadlines.iter();
        let last = deadlines.rfind(|deadline| deadline.set < at && deadline.server == reading.process)?;
        let length = self.time_until(last.server, last.set, last.on_wall, last.reading)?;
        let early = (last.set + length).since(at);
        (early >= ERROR_MIN).then_some(early)
    }

    fn stop_time(&self, at: SimTime) -> Option<&'a Stop> {
        self.subject.hold?.belief.stops.iter().rfind(|stop| stop.set <= at)
    }

    /// Returns the reading that the subject compared with its stop time.
    pub(crate) fn reading_of_holder(&self, at: SimTime) -> Option<Reading> {
        self.reading(self.subject.worker?, at, self.stop_time(at)?.on_wall)
    }

    /// Returns the time until the subject's stop time, by its own clock.
    pub(crate) fn time_left(&self, at: SimTime) -> Option<Span> {
        let stop = self.stop_time(at)?;
        if stop.at == SimTime::NEVER {
            return None;
        }
        self.time_until(self.subject.worker?, at, stop.on_wall, stop.reading)
    }
}
