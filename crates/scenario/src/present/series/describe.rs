//! Chart data as text, for screen readers.

use std::fmt::Write as _;

use document::text::{instant, length, offset, possessive, reading, token};
use judge::world::topology::Topology;
use kernel::Span;

use super::{Disagreement, HostClocks, LeaseLimit, LeaseSeries, LeaseView, Point};

/// Shorter differences are only message delays: the chart shows them, but the text does not mention
/// them.
const SHORTEST: Span = Span::from_millis(10);

/// Says how far a host's clocks were off true time: "monotonic clock exact; wall clock −3 s off at
/// the end (range −3 s to 0 s)".
pub fn describe_clocks(clocks: &HostClocks) -> String {
    if clocks.are_exact() {
        return "both clocks exact".into();
    }
    format!("monotonic clock {}; wall clock {}", off(&clocks.mono), off(&clocks.wall))
}

fn off(readings: &[Point]) -> String {
    let offsets = || readings.iter().map(|corner| corner.off_true().micros);
    match (offsets().min(), offsets().max(), offsets().next_back()) {
        (Some(0), Some(0), _) => "exact".into(),
        (Some(least), Some(most), _) if least == most => format!("{} off throughout", offset(least)),
        (Some(least), Some(most), Some(last)) => {
            format!("{} off at the end (range {} to {})", offset(last), offset(least), offset(most))
        }
        (..) => "unknown".into(),
    }
}

/// Describes a lease as its holder and as the lock service saw it: "token 7; holder: 0 s to 19 s,
/// stop time 11 s on its monotonic clock; lock service: 0 s to 13 s, deadline 13 s on n1's monotonic
/// clock; valid for the holder only: 13 s to 19 s (6 s)".
pub fn describe_lease(lines: &LeaseSeries, topology: &Topology) -> String {
    let mut said = token(lines.token);
    said.push_str("; holder: ");
    if lines.beliefs.is_empty() {
        said.push_str("never");
    }
    for (nth, side) in lines.beliefs.iter().enumerate() {
        let again = if nth == 0 { "" } else { ", again " };
        let _ = write!(said, "{again}{}", stretch(side));
        if let Some(limit) = side.limits.last() {
            let LeaseLimit { reading: stop, on_wall, .. } = *limit;
            let _ = write!(said, ", stop time {} on its {}", reading(stop), clock(on_wall));
        }
    }
    match &lines.record {
        None => said.push_str("; lock service: never"),
        Some(side) => {
            let _ = write!(said, "; lock service: {}", stretch(side));
            if let Some(limit) = side.limits.last() {
                let host = topology.hosts.get(usize::from(limit.host.0)).map_or("the network", |name| name);
                let (deadline, clock) = (reading(limit.reading), clock(limit.on_wall));
                let _ = write!(said, ", deadline {deadline} on {} {clock}", possessive(host));
            }
        }
    }
    for Disagreement { from, until, believed } in &lines.disagreements {
        let span = until.since(*from);
        if span >= SHORTEST {
            let side = if *believed { "holder" } else { "lock service" };
            let (span, from, until) = (length(span), instant(*from), instant(*until));
            let _ = write!(said, "; valid for the {side} only: {from} to {until} ({span})");
        }
    }
    said
}

fn stretch(side: &LeaseView) -> String {
    let end = if side.ended { instant(side.until) } else { "the end".into() };
    format!("{} to {end}", instant(side.from))
}

fn clock(on_wall: bool) -> &'static str {
    if on_wall { "wall clock" } else { "monotonic clock" }
}
