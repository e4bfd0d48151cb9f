//! Microseconds that can depend on one varied duration.
//!
//! "What happens if the pause starts at another time?" has an answer for every start time, without
//! a simulation of each. Mark the start as varied, simulate once within [`observe`], and every time
//! in the simulation knows its slope: how far it moves when the start moves by one [`STEP`]. Two
//! times with different slopes change places at a certain start. So each comparison limits the
//! range of starts in which it has the same result, and in the intersection of all limits, the
//! [`Region`], every simulation makes the same decisions. (Alur and Dill, "A theory of timed
//! automata", 1994, call this a region, too.)
//!
//! All types in [`crate::time`] contain a [`Linear`], so no comparison can be forgotten. An
//! operation that is not linear, such as reading the microseconds as a number, limits the region to
//! the value itself.

use std::cell::Cell;
use std::cmp::Ordering;

use crate::{SimTime, Span};

/// Steps in which the varied duration moves. Values that are rounded to milliseconds, as in Redis,
/// then keep their remainder and stay linear.
pub const STEP_MICROS: u64 = 1_000;

/// Range around the varied duration in which every simulation makes the same decisions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Region {
    /// Number of [steps](STEP_MICROS) below the simulated value.
    pub before: u64,
    /// Number of steps above the simulated value.
    pub after: u64,
}

impl Region {
    const EVERYTHING: Self = Self { before: u64::MAX, after: u64::MAX };

    /// Returns the shortest and the longest value of a duration in this region, which must be
    /// limited on both sides.
    pub fn extremes(self, span: Span) -> (Span, Span) {
        let at = |steps: i128| {
            let (value, slope) = (i128::from(span.to_linear().value()), i128::from(span.to_linear().slope()));
            Span::from_micros((value + slope * steps).max(0) as u64)
        };
        let (first, last) = (at(-i128::from(self.before)), at(i128::from(self.after)));
        if first.as_micros() <= last.as_micros() { (first, last) } else { (last, first) }
    }
}

thread_local! {
    /// Region of the current [`observe`] on this thread.
    static REGION: Cell<Region> = const { Cell::new(Region::EVERYTHING) };
}

/// Calls `simulate` and returns its result with the region of the varied duration. Everything that
/// is compared within the call counts, so read the result there, too.
pub fn observe<T>(simulate: impl FnOnce() -> T) -> (T, Region) {
    REGION.set(Region::EVERYTHING);
    let result = simulate();
    (result, REGION.replace(Region::EVERYTHING))
}

/// Limits the region to the simulated value.
#[cold]
fn limit_to_value() {
    REGION.set(Region { before: 0, after: 0 });
}

/// Limits the region to the steps in which `distance`, which is not 0, keeps its sign while it
/// changes by `slope` per step.
#[cold]
fn limit(distance: i64, slope: i64) {
    let steps = (distance.unsigned_abs() - 1) / slope.unsigned_abs();
    let mut region = REGION.get();
    if (distance > 0) == (slope > 0) {
        region.before = region.before.min(steps);
    } else {
        region.after = region.after.min(steps);
    }
    REGION.set(region);
}

/// Limits the region to simulations in which these times have the same order.
#[inline]
pub(crate) fn keep_order<T: Ord>(one: T, other: T) {
    let _ = one.cmp(&other);
}

/// Time of the last event that used an object, such as a process or a link.
///
/// If the events of every object have the same order in two simulations, then both make the same
/// decisions, whatever the order between events of different objects. So the order is compared for
/// each object, and for nothing else.
#[derive(Clone, Default, Debug)]
pub struct LastEvent(Cell<SimTime>);

impl LastEvent {
    /// Records an event that uses the object.
    #[inline]
    pub fn happens(&self, now: SimTime) {
        self.0.set(self.0.get().max(now));
    }

    /// Returns true if the last event has the same slope as `time`, so that their order limits no region.
    pub(crate) fn moves_with(&self, time: SimTime) -> bool {
        self.0.get().to_parts().1 == time.to_parts().1
    }

    /// Keeps the order of the last event and one at `now` that does not use the object, but depends
    /// on its state.
    #[inline]
    pub fn precedes(&self, now: SimTime) {
        keep_order(self.0.get(), now);
    }
}

/// Signed number of microseconds, and its slope: the change per step of the varied duration.
///
/// The number is `value + slope * 2^48`. Sums and differences of such numbers have the right value
/// and the right slope. A constant is its own value, so simulations without a varied duration only
/// pay for checking that.
#[derive(Clone, Copy, Default)]
pub(crate) struct Linear(i64);

const VALUE_BITS: u32 = 48;
/// Half of the range of values.
const HALF: i64 = 1 << (VALUE_BITS - 1);

impl Linear {
    pub(crate) const ZERO: Self = Self(0);
    /// Highest value, about four years. Stands for "forever".
    pub(crate) const MAX: Self = Self(HALF - 1);

    /// Creates a constant. Values that are out of range become the nearest valid value.
    #[inline]
    pub(crate) const fn constant(micros: i64) -> Self {
        if micros >= HALF {
            Self::MAX
        } else if micros <= -HALF {
            Self(1 - HALF)
        } else {
            Self(micros)
        }
    }

    /// Creates a constant from an unsigned number.
    #[inline]
    pub(crate) const fn unsigned(micros: u64) -> Self {
        if micros >= HALF as u64 { Self::MAX } else { Self(micros as i64) }
    }

    /// Returns the same value as the varied duration itself.
    pub(crate) fn varied(self) -> Self {
        self.value_with_slope(self.value(), STEP_MICROS as i64)
    }

    /// Returns the value for the simulated case.
    #[inline]
    pub(crate) const fn value(self) -> i64 {
        self.0 << (64 - VALUE_BITS) >> (64 - VALUE_BITS)
    }

    #[inline]
    const fn slope(self) -> i64 {
        self.0.wrapping_sub(self.value()) >> VALUE_BITS
    }

    /// Returns the slope, for storage apart from the value.
    #[inline]
    pub(crate) const fn slope_bits(self) -> u16 {
        self.slope() as u16
    }

    /// Reverses [`Linear::slope_bits`].
    #[inline]
    pub(crate) const fn from_parts(value: i64, slope_bits: u16) -> Self {
        Self(value.wrapping_add((slope_bits as i16 as i64) << VALUE_BITS))
    }

    #[inline]
    const fn is_constant(self) -> bool {
        self.0.wrapping_add(HALF) as u64 >> VALUE_BITS == 0
    }

    /// Returns the value as a plain number. This limits the region, because the number no longer
    /// knows its slope.
    #[inline]
    pub(crate) fn number(self) -> i64 {
        if !self.is_constant() {
            limit_to_value();
        }
        self.value()
    }

    /// Combines a new value and a new slope.
    #[cold]
    fn value_with_slope(self, value: i64, slope: i64) -> Self {
        let constant = Self::constant(value);
        if slope == 0 || constant.0.abs() == Self::MAX.0 {
            return constant;
        }
        match i16::try_from(slope) {
            Ok(slope) => Self::from_parts(value, slope as u16),
            Err(_) => {
                limit_to_value();
                constant
            }
        }
    }

    #[inline]
    pub(crate) fn plus(self, other: Self) -> Self {
        let sum = self.0.wrapping_add(other.0);
        if self.is_constant() & other.is_constant() {
            Self::constant(sum)
        } else {
            self.value_with_slope(self.value() + other.value(), self.slope() + other.slope())
        }
    }

    /// Subtracts `other`. The result can be negative.
    #[inline]
    pub(crate) fn minus(self, other: Self) -> Self {
        let difference = self.0.wrapping_sub(other.0);
        if self.is_constant() & other.is_constant() {
            Self::constant(difference)
        } else {
            self.value_with_slope(self.value() - other.value(), self.slope() - other.slope())
        }
    }

    /// Multiplies by `factor`, and then divides by `divisor` with the rounding of `divide`.
    pub(crate) fn scaled(self, factor: u64, divisor: u64, divide: impl Fn(i128, i128) -> i128) -> Self {
        let (factor, divisor) = (i128::from(factor), i128::from(divisor));
        let value = divide(i128::from(self.value()) * factor, divisor);
        let value = value.clamp(i128::from(-HALF), i128::from(HALF)) as i64;
        if self.is_constant() {
            return Self::constant(value);
        }
        // The rounding is the same for every step if a step changes the exact result by a whole
        // number.
        let slope = i128::from(self.slope()) * factor;
        if slope % divisor != 0 {
            limit_to_value();
        }
        self.value_with_slope(value, (slope / divisor).clamp(-i128::from(HALF), i128::from(HALF)) as i64)
    }

    /// Divides by `unit` and rounds down. A result that depends on the varied duration limits the
    /// region to the values with the same quotient.
    pub(crate) fn quotient(self, unit: i64) -> i64 {
        let quotient = self.value().div_euclid(unit);
        if !self.is_constant() {
            let _ = self.compare(Self::constant(quotient * unit - 1));
            let _ = self.compare(Self::constant((quotient + 1) * unit));
        }
        quotient
    }

    #[inline]
    pub(crate) fn compare(self, other: Self) -> Ordering {
        if self.is_constant() & other.is_constant() {
            return self.0.cmp(&other.0);
        }
        self.compare_varied(other)
    }

    #[cold]
    fn compare_varied(self, other: Self) -> Ordering {
        let distance = self.value() - other.value();
        let slope = self.slope() - other.slope();
        if slope != 0 {
            if distance == 0 { limit_to_value() } else { limit(distance, slope) }
        }
        distance.cmp(&0)
    }
}

impl PartialEq for Linear {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        self.compare(*other).is_eq()
    }
}
impl Eq for Linear {}
impl PartialOrd for Linear {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
impl Ord for Linear {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        self.compare(*other)
    }
}
impl std::fmt::Debug for Linear {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.value().fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns `start + slope * steps` with its slope.
    fn line(start: i64, slope: i64) -> Linear {
        Linear::constant(start).value_with_slope(start, slope)
    }

    #[test]
    fn a_comparison_limits_the_region_to_the_steps_with_the_same_result() {
        for (a, b, slopes) in [(5_000, 9_000, (1_000, 0)), (9_500, 5_000, (0, 1_000)), (1, 7, (-3, 2))] {
            let (order, region) = observe(|| line(a, slopes.0).cmp(&line(b, slopes.1)));
            let at = |steps: i64| (a + slopes.0 * steps).cmp(&(b + slopes.1 * steps));
            let (before, after) = (region.before.min(100) as i64, region.after.min(100) as i64);
            assert!((-before..=after).all(|steps| at(steps) == order));
            assert!(region.before == u64::MAX || at(-before - 1) != order, "{region:?}");
            assert!(region.after == u64::MAX || at(after + 1) != order, "{region:?}");
        }
    }

    #[test]
    fn arithmetic_keeps_value_and_slope() {
        let (a, b) = (line(-70, 1_000), line(90, -40));
        assert_eq!((a.plus(b).value(), a.plus(b).slope()), (20, 960));
        assert_eq!((a.minus(b).value(), a.minus(b).slope()), (-160, 1_040));
        assert_eq!(Linear::from_parts(a.value(), a.slope_bits()).0, a.0);
        assert_eq!(Linear::MAX.plus(line(70, 1)).0, Linear::MAX.0, "forever has no slope");
        assert_eq!(Linear::constant(i64::MIN).plus(Linear::constant(-5)).value(), 1 - HALF);
    }

    #[test]
    fn rounding_is_linear_only_if_a_step_is_a_multiple_of_the_unit() {
        let down = |a: i128, b: i128| a.div_euclid(b);
        let milliseconds = |time: Linear| time.scaled(1, 1_000, down).scaled(1_000, 1, down);
        let (rounded, region) = observe(|| milliseconds(line(1_234_567, 1_000)));
        assert_eq!((rounded.value(), rounded.slope(), region), (1_234_000, 1_000, Region::EVERYTHING));
        let (_, region) = observe(|| line(1_234_567, 1_000).scaled(2, 3, down));
        assert_eq!(region, Region { before: 0, after: 0 });
        let (quotient, region) = observe(|| line(2_500, 1_000).quotient(10_000));
        assert_eq!((quotient, region), (0, Region { before: 2, after: 7 }));
    }

    #[test]
    fn a_plain_number_has_no_region() {
        assert_eq!(observe(|| line(7, 1).number()), (7, Region { before: 0, after: 0 }));
        assert_eq!(observe(|| line(7, 0).number()), (7, Region::EVERYTHING));
    }
}
