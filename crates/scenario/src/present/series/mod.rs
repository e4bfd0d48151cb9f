//! Data for charts of clocks and leases over true time, as polylines.
//!
//! The holder's and the lock service's view of a lease are measured on the clocks on which they
//! were set, and stay separate.

mod clocks;
mod describe;
mod leases;

use kernel::{ClockSegment, SimTime};

pub use self::clocks::{HostClocks, clocks};
pub use self::describe::{describe_clocks, describe_lease};
pub use self::leases::Disagreement;
pub use self::leases::{LeaseLimit, LeaseSeries, LeaseView, leases};

/// A point of a polyline. Two points at the same instant are a jump.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Point {
    /// True time.
    pub at: SimTime,
    /// Value in microseconds.
    pub micros: i64,
}

impl Point {
    /// Converts a clock reading to its offset from true time. Positive if the clock is ahead.
    pub fn off_true(self) -> Self {
        Self { at: self.at, micros: self.micros - self.at.as_micros() as i64 }
    }
}

/// Returns the readings of a host's clock between two instants.
fn readings(lines: &[&ClockSegment], on_wall: bool, from: SimTime, to: SimTime) -> Vec<Point> {
    let mut corners: Vec<Point> = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        if line.from >= to && line.from > from {
            break;
        }
        let next = lines.get(index + 1).map_or(SimTime::NEVER, |next| next.from);
        let (begin, end) = (line.from.max(from), next.min(to));
        if next <= begin {
            continue;
        }
        for at in [begin, end] {
            let micros = match on_wall {
                true => line.wall_at(at).as_micros(),
                false => line.mono_at(at).as_micros() as i64,
            };
            let corner = Point { at, micros };
            if corners.last() != Some(&corner) {
                corners.push(corner);
            }
        }
    }
    corners
}
