//! Converts readings of host clocks to true time, and finds clocks that are wrong from the start.

use kernel::{ClockSegment, HostId, Map, Rate, RecordId, SimTime, Trace};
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
#[derive(Clone, Debug)]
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
