//! Converts readings of host clocks to true time, and finds clocks that are wrong from the start.

use kernel::{ClockSegment, HostId, Map, Mono, Rate, RecordId, SimTime, Span, Trace, Wall};
use locks::ClockReading;

use actors::types::SimTypes;

/// Clocks of a host that are wrong from the start, without a fault.
#[derive(Clone, Debug, PartialEq)]
pub struct WrongClock {
    pub host: HostId,
    /// Offset of the wall clock, in microseconds.
    pub offset: i64,
    /// Drift of both clocks, in parts per million. Negative for slow clocks.
    pub drift_ppm: i32,
    /// First record of a process on the host.
    pub record: RecordId,
}

/// Clocks of all hosts during a run.
#[derive(Clone, Debug, Default)]
pub struct Clocks<'a> {
    lines: Map<HostId, Vec<&'a ClockSegment>>,
}

impl<'a> Clocks<'a> {
    pub fn new(trace: &'a Trace<SimTypes>) -> Self {
        let mut lines: Map<HostId, Vec<&ClockSegment>> = Map::new();
        for (host, line) in trace.clocks() {
            lines.entry(*host).or_default().push(line);
        }
        Self { lines }
    }

    /// Returns the segments of a host's clocks, in order. Each segment has a constant rate.
    pub fn lines(&self, host: HostId) -> &[&'a ClockSegment] {
        self.lines.get(&host).map(Vec::as_slice).unwrap_or_default()
    }

    /// Returns the offset of each wall clock and the drift of each host's clocks at the start, if one
    /// of them is not zero.
    pub fn wrong(&self) -> impl Iterator<Item = (HostId, i64, i32)> {
        self.lines.iter().filter_map(|(host, lines)| {
            let first = lines.first()?;
            let rate = first.rate.unwrap_or(Rate::NOMINAL).millionths();
            let drift_ppm = rate as i32 - Rate::NOMINAL.millionths() as i32;
            let offset = first.wall.as_micros();
            (offset != 0 || drift_ppm != 0).then_some((*host, offset, drift_ppm))
        })
    }

    /// Returns true if a host's clocks measure every length of time correctly.
    pub(super) fn keeps_time(&self, host: HostId) -> bool {
        match self.lines(host) {
            [] => true,
            [only] => only.rate == Some(Rate::NOMINAL),
            _ => false,
        }
    }

    fn mono_at(&self, host: HostId, at: SimTime) -> Mono {
        let line = self.lines(host).iter().rfind(|line| line.from <= at);
        line.expect("a host has clocks from the start").mono_at(at)
    }

    /// Converts a reading to the wall clock, as a host's clocks stand at an instant.
    pub(super) fn on_wall(&self, host: HostId, at: SimTime, reading: ClockReading) -> ClockReading {
        let line = self.lines(host).iter().rfind(|line| line.from <= at);
        let (ClockReading::Mono(mono), Some(line)) = (reading, line) else { return reading };
        ClockReading::Wall(line.wall_at(at) + mono.since(line.mono_at(at)))
    }

    /// Returns the reading of a host's wall clock or monotonic clock in microseconds, as in a deadline or a stop time.
    pub fn micros_at(&self, host: HostId, at: SimTime, is_wall: bool) -> Option<i64> {
        let line = self.lines(host).iter().rfind(|line| line.from <= at)?;
        Some(if is_wall { line.wall_at(at).as_micros() } else { line.mono_at(at).as_micros() as i64 })
    }

    /// Returns the instant at which a host has measured `length` since `from`. Unknown clocks count as correct.
    pub fn after(&self, host: HostId, from: SimTime, length: Span) -> SimTime {
        if self.lines(host).is_empty() {
            return from + length;
        }
        self.when(host, from, ClockReading::Mono(self.mono_at(host, from) + length))
    }

    /// Returns the end of a lease that a `server` has only stored, and that the workers judge. Their clocks can
    /// disagree, so a correct clock counts. If all of their wall clocks err to one side, the nearest one does.
    pub(super) fn when_for_workers(
        &self,
        server: HostId,
        workers: impl Iterator<Item = HostId>,
        set: SimTime,
        reading: ClockReading,
    ) -> SimTime {
        let wall = match reading {
            ClockReading::Mono(mono) => return set + mono.since(self.mono_at(server, set)),
            ClockReading::Wall(wall) => wall,
        };
        let correct = set.max(SimTime::ZERO + wall.since(Wall::from_micros(0)));
        let ends = workers.map(|host| self.when(host, set, reading)).map(|end| (end, end));
        let range = ends.reduce(|(first, last), (end, _)| (first.min(end), last.max(end)));
        range.map_or(correct, |(first, last)| correct.max(first).min(last))
    }

    /// Returns the first instant at or after `from` at which a host's clock reads at least
    /// `reading`. After the end of the simulation, the clock is assumed to keep its rate.
    pub fn when(&self, host: HostId, from: SimTime, reading: ClockReading) -> SimTime {
        let lines = self.lines(host);
        for (index, line) in lines.iter().enumerate() {
            let end = lines.get(index + 1).map_or(SimTime::NEVER, |next| next.from);
            if end <= from {
                continue;
            }
            let at = match reading {
                ClockReading::Mono(mono) => line.when_mono(mono),
                ClockReading::Wall(wall) => line.when_wall(wall),
            };
            let at = at.max(from).max(line.from);
            if at < end {
                return at;
            }
        }
        SimTime::NEVER
    }
}
