//! Round lengths of faults, derived from the lease.

use document::model::{Lock, Scenario};
use kernel::{STEP_MICROS, Span};

use crate::kit::catalogue::{self, Lengths};

/// Returns the time for which a silent holder keeps its lock; without a limit, a quarter of the scenario's duration.
pub(super) fn lease(scenario: &Scenario) -> Span {
    Lengths::of(scenario).lease.max(scenario.longest_silence())
}

/// Returns a length in which a silent holder loses its lock and the next worker can use it. It is shorter than the
/// catalogue's, so that it fits a picture.
pub(super) fn takeover(scenario: &Scenario) -> Span {
    let lease = lease(scenario);
    rounded_up(Lengths::of(scenario).takeover.max(lease) + lease.scaled(1, 2))
}

/// Returns a round time within which another server replaces a crashed leader; zero for a single server.
pub(super) fn succession(lock: &Lock) -> Span {
    rounded_up(catalogue::succession(lock))
}

/// Returns the length, or a shorter one that leaves some of the run after the fault.
pub(super) fn fitted(scenario: &Scenario, at: Span, length: Span) -> Span {
    let room = scenario.duration.0.saturating_sub(at).scaled(9, 10);
    if length <= room { length } else { unit(room).times(room.div_floor(unit(room)).max(1)) }
}

/// Rounds a length up to one or two digits.
pub(super) fn rounded_up(length: Span) -> Span {
    length.rounded_up_to(unit(length))
}

fn unit(length: Span) -> Span {
    Span::from_micros(10_u64.pow((length.as_micros() / 5).max(STEP_MICROS).ilog10()))
}

/// Returns the longest of 1, 2, 5, 10, 20, … milliseconds that is at most `length`, or else the first.
pub(super) fn round_step(length: Span) -> Span {
    let micros = length.as_micros().max(STEP_MICROS);
    let power = 10_u64.pow(micros.ilog10());
    Span::from_micros([5, 2].into_iter().find(|digit| digit * power <= micros).unwrap_or(1) * power)
}
