//! Dragging a clock jump, a clock drift or the offset of a host up and down: translates the movement to its size.

use document::limits::{DURATION_MAX, PPM_MAX, PPM_MIN};
use document::model::Fault;
use document::{FaultKey, HostKey, Path};
use kernel::{FaultId, HostId, Span};
use scenario::Run;

use crate::model::round_step;
use crate::pointer::{Edit, duration};

/// A drag of a skew's size, with the size from before the drag.
#[derive(Clone, PartialEq, Debug)]
pub struct SkewDrag {
    /// Path of the size in the document.
    path: Path,
    /// True for the offset of a host, which would lose its handle at 0.
    skips_zero: bool,
    size: Size,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Size {
    /// Jump in microseconds, and the [`reference()`].
    Jump(i64, Span),
    /// Drift in parts per million.
    Drift(i64),
}

/// Distance that changes a jump by the reference.
const REFERENCE_PIXELS: f64 = 24.0;
/// A drag by `p` pixels from a correct clock makes it `1 + LINEAR * p + SQUARE * p²` times as fast
/// or as slow: ten times at 150 pixels.
const LINEAR: f64 = 1.0 / 100.0;
const SQUARE: f64 = 1.0 / 3_000.0;
/// One percent in parts per million.
const PERCENT: i64 = 10_000;

impl SkewDrag {
    /// Starts a drag. Returns `None` if the fault is neither a clock jump nor a clock drift.
    pub fn of(run: &Run, fault: FaultId) -> Option<Self> {
        let id = &*run.topology.faults.get(usize::from(fault.0))?.id;
        let (key, size) = match run.scenario.fault.iter().find(|fault| fault.id() == id)? {
            Fault::ClockJump(jump) => (FaultKey::BY, Size::Jump(jump.by.0, reference(run))),
            Fault::ClockDrift(drift) => (FaultKey::PPM, Size::Drift(drift.ppm.into())),
            _ => return None,
        };
        Some(Self { path: Path::fault(id, key), skips_zero: false, size })
    }

    /// Starts a drag of the offset that a host's wall clock has from the start. Returns `None` if the document has no
    /// entry for the host.
    pub fn of_offset(run: &Run, host: HostId) -> Option<Self> {
        let name = &**run.topology.hosts.get(usize::from(host.0))?;
        let offset = run.scenario.host.iter().find(|host| host.name == name)?.wall_offset.0;
        let size = Size::Jump(offset, reference(run));
        Some(Self { path: Path::host(name, HostKey::WALL_OFFSET), skips_zero: true, size })
    }

    /// Returns the edit for a pointer that is `pixels_up` above the start of the drag. The size is
    /// rounded, unless the pointer is at the height at which it began.
    pub fn moved(&self, pixels_up: f64) -> Vec<Edit> {
        self.edit(match self.size {
            Size::Jump(size, _) | Size::Drift(size) if pixels_up.abs() < 1.0 => size,
            Size::Jump(by, reference) => {
                let per_pixel = reference.as_micros() as f64 / REFERENCE_PIXELS;
                rounded(by as f64 + pixels_up * per_pixel, jump_step(per_pixel / 2.0))
            }
            Size::Drift(ppm) => {
                let ppm = drift_at(pixels_of(ppm) + pixels_up);
                let percent = match ppm.abs() as i64 / PERCENT {
                    ..10 => 1,
                    10..100 => 5,
                    100..300 => 10,
                    _ => 50,
                };
                rounded(ppm, percent * PERCENT)
            }
        })
    }

    /// Returns the edit for presses of the arrow keys; positive `steps` go up.
    pub fn stepped(&self, steps: i32) -> Vec<Edit> {
        let (size, step) = match self.size {
            Size::Jump(by, reference) => (by, jump_step(reference.as_micros() as f64 / 10.0)),
            Size::Drift(ppm) if ppm + i64::from(steps.signum()) > 100 * PERCENT => (ppm, 50 * PERCENT),
            Size::Drift(ppm) => (ppm, 5 * PERCENT),
        };
        // From a size between two multiples of the step, the first press goes to one of them.
        let is_between = size.rem_euclid(step) != 0;
        let nth = size.div_euclid(step) + i64::from(is_between && steps < 0) + i64::from(steps);
        self.edit(if steps == 0 { size } else { nth.saturating_mul(step) })
    }

    fn edit(&self, size: i64) -> Vec<Edit> {
        let value = match self.size {
            Size::Jump(before, reference) => {
                let beyond_zero = -before.signum() * jump_step(reference.as_micros() as f64 / 10.0);
                let size = if size == 0 && self.skips_zero { beyond_zero } else { size };
                let length = duration(size.unsigned_abs().min(DURATION_MAX.as_micros()));
                if size < 0 { format!("-{length}") } else { length }
            }
            Size::Drift(_) => size.clamp(PPM_MIN.into(), PPM_MAX.into()).to_string(),
        };
        vec![(self.path.clone(), value)]
    }
}

/// Returns the offset of a clock that counts as large: the duration of a lease, or a quarter of the run if the service
/// has no leases.
fn reference(run: &Run) -> Span {
    let lease = run.scenario.lock.granted_ttl().0;
    if lease > Span::ZERO { lease } else { Span::from_micros(run.horizon().as_micros() / 4) }
}

/// Returns a round number of microseconds that is at least `least`, and at least a millisecond.
fn jump_step(least: f64) -> i64 {
    round_step(least.max(1_000.0)) as i64
}

fn rounded(size: f64, step: i64) -> i64 {
    ((size / step as f64).round() as i64).saturating_mul(step)
}

/// Returns the drift in parts per million at a height above that of a correct clock.
fn drift_at(pixels: f64) -> f64 {
    let factor = 1.0 + LINEAR * pixels.abs() + SQUARE * pixels * pixels;
    (if pixels < 0.0 { 1.0 / factor } else { factor } - 1.0) * 1e6
}

/// Inverse of [`drift_at`].
fn pixels_of(ppm: i64) -> f64 {
    let rate = 1.0 + ppm as f64 / 1e6;
    let factor = rate.max(1.0 / rate);
    let pixels = ((LINEAR * LINEAR + 4.0 * SQUARE * (factor - 1.0)).sqrt() - LINEAR) / (2.0 * SQUARE);
    pixels.copysign(ppm as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn jump(millis: i64) -> SkewDrag {
        SkewDrag {
            path: Path::default(),
            skips_zero: false,
            size: Size::Jump(millis * 1_000, Span::from_secs(10)),
        }
    }
    fn drift(ppm: i64) -> SkewDrag {
        SkewDrag { path: Path::default(), skips_zero: false, size: Size::Drift(ppm) }
    }
    fn value(mut edits: Vec<Edit>) -> String {
        edits.remove(0).1
    }

    #[test]
    fn a_jump_changes_by_the_reference_in_24_pixels() {
        let moved = [0.0, 24.0, 3.0, -24.0, 1e30].map(|pixels| value(jump(3_210).moved(pixels)));
        assert_eq!(moved, ["3.21s", "13s", "4.5s", "-7s", "36000000s"]);
    }

    #[test]
    fn a_drift_is_fine_nearby_and_reaches_far() {
        let moved = [2.0, 24.0, 150.0, -150.0, -1e4, 1e4].map(|pixels| value(drift(0).moved(pixels)));
        assert_eq!(moved, ["20000", "450000", "9000000", "-900000", "-900000", "99000000"]);
        assert_eq!(value(drift(9_000_000).moved(-300.0)), "-900000");
        assert_eq!(value(drift(-900_000).moved(150.0)), "0");
        assert_eq!(value(drift(200).moved(0.0)), "200");
    }

    #[test]
    fn keys_step_to_round_sizes() {
        assert_eq!([1, -1, -5].map(|steps| value(jump(3_210).stepped(steps))), ["4s", "3s", "-1s"]);
        assert_eq!([1, -1].map(|steps| value(drift(1_000_000).stepped(steps))), ["1500000", "950000"]);
        assert_eq!(value(drift(-900_000).stepped(-1)), "-900000");
    }

    #[test]
    fn only_skews_are_dragged_and_the_document_accepts_the_edit() {
        let story = scenario::story("billing").expect("the scenario is built in");
        let mut document = document::Document::parse(story.text).expect("the text is valid");
        let run = scenario::simulate(&document.scenario().expect("the scenario is valid"));
        let faults = 0..run.topology.faults.len() as u16;
        let drags: Vec<SkewDrag> = faults.filter_map(|nth| SkewDrag::of(&run, FaultId(nth))).collect();
        assert_eq!(drags.len(), 1);
        let (path, value) = drags[0].moved(-24.0).remove(0);
        document.set(&path, &value).expect("the path exists");
        let faults = document.scenario().expect("the scenario is valid").fault;
        assert!(
            faults.iter().any(|fault| matches!(fault, Fault::ClockJump(jump) if jump.by.0 == -13_000_000))
        );
    }
}
