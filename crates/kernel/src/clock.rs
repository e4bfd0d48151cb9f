//! The clocks of a host. Each is a sequence of linear segments over true time.

use crate::{Mono, SimTime, Span, Wall};

/// Rate of a clock in millionths of true time. The nominal rate is 1,000,000.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Rate(u32);

impl Rate {
    /// Same rate as true time.
    pub const NOMINAL: Self = Self(1_000_000);
    /// Highest allowed rate. Readings then stay in range until [`crate::HORIZON_MAX`].
    pub const FASTEST: Self = Self(100_000_000);

    /// Creates a rate from millionths of true time. Panics if `millionths` is 0 or above
    /// [`Rate::FASTEST`].
    pub const fn from_millionths(millionths: u32) -> Self {
        assert!(
            millionths > 0 && millionths <= Self::FASTEST.0,
            "a clock rate must be above 0 and at most 100"
        );
        Self(millionths)
    }
    /// Creates a rate that is `ppm` parts per million faster than true time; slower if negative.
    pub const fn from_ppm(ppm: i32) -> Self {
        Self::from_millionths((1_000_000 + ppm as i64) as u32)
    }
    /// Returns the rate in millionths of true time.
    pub const fn millionths(self) -> u32 {
        self.0
    }

    /// Returns the duration that a clock with this rate counts while `truth` passes in true time.
    #[inline]
    fn to_clock_time(self, truth: Span) -> Span {
        if self.0 == 1_000_000 { truth } else { truth.scaled(self.0.into(), 1_000_000) }
    }
    /// Returns the shortest true duration in which a clock with this rate counts `counted`.
    #[inline]
    fn to_true_time(self, counted: Span) -> Span {
        if self.0 == 1_000_000 { counted } else { counted.scaled_up(1_000_000, self.0.into()) }
    }
}

/// Period of true time in which a host's clocks run at a constant rate.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClockSegment {
    /// Start of the segment in true time.
    pub from: SimTime,
    /// Reading of the monotonic clock at the start.
    pub mono: Mono,
    /// Reading of the wall clock at the start.
    pub wall: Wall,
    /// Rate of both clocks; `None` while the host is suspended.
    pub rate: Option<Rate>,
}

impl ClockSegment {
    /// Returns the monotonic reading at `at`, which must lie in this segment.
    #[inline]
    pub fn mono_at(&self, at: SimTime) -> Mono {
        self.rate.map_or(self.mono, |rate| self.mono + rate.to_clock_time(at.since(self.from)))
    }
    /// Returns the wall reading at `at`, which must lie in this segment.
    #[inline]
    pub fn wall_at(&self, at: SimTime) -> Wall {
        self.rate.map_or(self.wall, |rate| self.wall + rate.to_clock_time(at.since(self.from)))
    }
    /// Returns the first true time at which the monotonic clock reads at least `reading`, if this
    /// segment does not end before.
    #[inline]
    pub fn when_mono(&self, reading: Mono) -> SimTime {
        match self.rate {
            Some(rate) => self.from + rate.to_true_time(reading.since(self.mono)),
            None if reading <= self.mono => self.from,
            None => SimTime::NEVER,
        }
    }
    /// Returns the first true time at which the wall clock reads at least `reading`, if this
    /// segment does not end before.
    pub fn when_wall(&self, reading: Wall) -> SimTime {
        match self.rate {
            Some(rate) => self.from + rate.to_true_time(reading.since(self.wall)),
            None if reading <= self.wall => self.from,
            None => SimTime::NEVER,
        }
    }
}

/// Current state of a host's clocks.
#[derive(Clone, Copy, Debug)]
pub struct Clock {
    segment: ClockSegment,
    /// Rate while the host is not suspended.
    rate: Rate,
    /// Start of the current suspension. At resume, the wall clock can jump ahead by the time since
    /// then.
    suspended_since: Option<SimTime>,
}

impl Clock {
    /// Creates clocks with these initial readings.
    pub(crate) fn new(mono: Mono, wall: Wall, rate: Rate) -> Self {
        let segment = ClockSegment { from: SimTime::ZERO, mono, wall, rate: Some(rate) };
        Self { segment, rate, suspended_since: None }
    }

    /// Returns the current segment.
    #[inline]
    pub fn segment(&self) -> &ClockSegment {
        &self.segment
    }

    fn start_segment(&mut self, at: SimTime) {
        let (mono, wall) = (self.segment.mono_at(at), self.segment.wall_at(at));
        self.segment.from = at;
        self.segment.mono = mono;
        self.segment.wall = wall;
    }

    pub(crate) fn set_rate(&mut self, at: SimTime, rate: Rate) {
        self.start_segment(at);
        self.rate = rate;
        if self.suspended_since.is_none() {
            self.segment.rate = Some(rate);
        }
    }

    pub(crate) fn step_wall(&mut self, at: SimTime, micros: i64) {
        self.start_segment(at);
        self.segment.wall = self.segment.wall.shifted_by(micros);
    }

    pub(crate) fn suspend(&mut self, at: SimTime) {
        self.start_segment(at);
        self.segment.rate = None;
        self.suspended_since = Some(at);
    }

    /// Resumes after a suspension. If `catches_up`, the wall clock jumps ahead by the true time
    /// that passed.
    pub(crate) fn resume(&mut self, at: SimTime, catches_up: bool) {
        self.start_segment(at);
        self.segment.rate = Some(self.rate);
        if let (Some(since), true) = (self.suspended_since.take(), catches_up) {
            self.segment.wall = self.segment.wall + at.since(since);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn s(secs: u64) -> SimTime {
        SimTime::from_secs(secs)
    }

    #[test]
    fn a_step_moves_the_wall_clock_alone() {
        let mut clock = Clock::new(Mono::default(), Wall::default(), Rate::NOMINAL);
        clock.step_wall(s(16), -3_000_000);
        assert_eq!(clock.segment().mono_at(s(20)), Mono::from_micros(20_000_000));
        assert_eq!(clock.segment().wall_at(s(20)), Wall::from_micros(17_000_000));
        assert_eq!(clock.segment().when_wall(Wall::from_micros(21_500_000)), SimTime::from_millis(24_500));
        assert_eq!(clock.segment().when_mono(Mono::from_micros(21_500_000)), SimTime::from_millis(21_500));
    }

    #[test]
    fn a_rate_bends_both_clocks_and_its_inverse_rounds_up() {
        let mut clock = Clock::new(Mono::default(), Wall::default(), Rate::NOMINAL);
        clock.set_rate(s(10), Rate::from_millionths(1_500_000));
        assert_eq!(clock.segment().mono_at(s(12)), Mono::from_micros(13_000_000));
        for reading in 10_000_000..10_000_100 {
            let due = clock.segment().when_mono(Mono::from_micros(reading));
            assert!(
                clock.segment().mono_at(due) >= Mono::from_micros(reading),
                "due at or after the reading"
            );
            let before = SimTime::from_micros(due.as_micros() - 1);
            assert!(
                due == s(10) || clock.segment().mono_at(before) < Mono::from_micros(reading),
                "and not later than needed"
            );
        }
    }

    #[test]
    fn suspension_freezes_the_monotonic_clock_and_the_wall_may_catch_up() {
        for (catches_up, wall) in [(true, 10_000_000), (false, 6_000_000)] {
            let mut clock = Clock::new(Mono::default(), Wall::default(), Rate::NOMINAL);
            clock.suspend(s(4));
            assert_eq!(clock.segment().mono_at(s(7)), Mono::from_micros(4_000_000));
            assert_eq!(clock.segment().when_mono(Mono::from_micros(5_000_000)), SimTime::NEVER);
            clock.resume(s(8), catches_up);
            assert_eq!(clock.segment().mono_at(s(10)), Mono::from_micros(6_000_000));
            assert_eq!(clock.segment().wall_at(s(10)), Wall::from_micros(wall));
        }
    }
}
