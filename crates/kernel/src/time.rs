//! One type for each kind of time, so that readings of different clocks cannot be mixed, and a type
//! for durations.

use std::fmt;
use std::ops::{Add, AddAssign, Sub};

use crate::linear::Linear;

/// True time, in microseconds since the start of the simulation. Machines never see it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct SimTime(Linear);

/// Reading of a host's monotonic clock, in microseconds since that clock started. The clock can
/// drift, but never jumps.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Mono(Linear);

/// Reading of a host's wall clock, in microseconds. The clock can drift and jump, and can be
/// negative.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Wall(Linear);

/// Duration in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Span(Linear);

/// Defines what all types without negative values have in common.
macro_rules! unsigned {
    ($($type:ident)*) => {$(
        impl $type {
            /// Creates a value from microseconds. Values of four years or more mean "never" or
            /// "forever".
            pub const fn from_micros(micros: u64) -> Self {
                Self(Linear::unsigned(micros))
            }
            /// Creates a value from milliseconds.
            pub const fn from_millis(millis: u64) -> Self {
                Self::from_micros(millis * 1_000)
            }
            /// Creates a value from seconds.
            pub const fn from_secs(secs: u64) -> Self {
                Self::from_micros(secs * 1_000_000)
            }
            /// Returns the microseconds; [`u64::MAX`] for "never" and "forever". The number does not
            /// depend on a varied duration any more, which limits the [region](crate::Region).
            #[inline]
            pub fn as_micros(self) -> u64 {
                match self.0.number() {
                    micros if micros == Linear::MAX.value() => u64::MAX,
                    micros => micros as u64,
                }
            }
        }
    )*};
}
unsigned!(SimTime Mono Span);

/// Defines what all types have in common.
macro_rules! all {
    ($($type:ident)*) => {$(
        impl $type {
            /// Returns the microseconds for texts and pictures, which do not decide anything.
            #[inline]
            pub const fn display_micros(self) -> i64 {
                self.0.value()
            }
        }
    )*};
}
all!(SimTime Mono Wall Span);

/// Returns `later - earlier`, or zero if that is negative.
#[inline]
fn since(later: Linear, earlier: Linear) -> Span {
    Span(if later > earlier { later.minus(earlier) } else { Linear::ZERO })
}

impl SimTime {
    /// Start of the simulation.
    pub const ZERO: Self = Self(Linear::ZERO);
    /// Later than every other time.
    pub const NEVER: Self = Self(Linear::MAX);

    /// Returns the duration since `earlier`, or zero if `earlier` is later.
    #[inline]
    pub fn since(self, earlier: Self) -> Span {
        since(self.0, earlier.0)
    }
    /// Returns the instant `span` earlier, or the start.
    pub fn saturating_sub(self, span: Span) -> Self {
        Self::ZERO + self.since(Self::ZERO).saturating_sub(span)
    }
    /// Returns the value and the slope as separate numbers.
    #[inline]
    pub(crate) const fn to_parts(self) -> (u64, u16) {
        (self.0.value() as u64, self.0.slope_bits())
    }
    /// Reverses [`SimTime::to_parts`].
    #[inline]
    pub(crate) const fn from_parts(micros: u64, slope_bits: u16) -> Self {
        Self(Linear::from_parts(micros as i64, slope_bits))
    }
}

impl Mono {
    /// Returns the duration since `earlier`, or zero if `earlier` is later.
    #[inline]
    pub fn since(self, earlier: Self) -> Span {
        since(self.0, earlier.0)
    }
    /// Returns the reading `span` earlier, or zero.
    pub fn saturating_sub(self, span: Span) -> Self {
        Self(since(self.0, span.0).0)
    }
    /// Divides the reading by `unit` and rounds down.
    pub fn div_floor(self, unit: Span) -> u64 {
        self.0.quotient(unit.as_micros().max(1) as i64) as u64
    }
}

impl Wall {
    /// Creates a reading from microseconds.
    pub const fn from_micros(micros: i64) -> Self {
        Self(Linear::constant(micros))
    }
    /// Returns the reading in microseconds. The number does not depend on a varied duration any
    /// more, which limits the [region](crate::Region).
    pub fn as_micros(self) -> i64 {
        self.0.number()
    }
    /// Returns the duration since `earlier`, or zero if `earlier` is later.
    #[inline]
    pub fn since(self, earlier: Self) -> Span {
        since(self.0, earlier.0)
    }
    /// Returns this reading moved by `micros`, which can be negative.
    pub fn shifted_by(self, micros: i64) -> Self {
        Self(self.0.plus(Linear::constant(micros)))
    }
    /// Returns the reading in whole milliseconds, rounded down.
    pub fn to_whole_millis(self) -> Self {
        Self(self.0.scaled(1, 1_000, i128::div_euclid).scaled(1_000, 1, i128::div_euclid))
    }
}

impl Span {
    /// Returns true if the duration depends on the varied one.
    pub(crate) const fn is_varied(self) -> bool {
        self.0.slope_bits() != 0
    }
    /// Zero duration.
    pub const ZERO: Self = Self(Linear::ZERO);
    /// Longer than every other duration.
    pub const FOREVER: Self = Self(Linear::MAX);

    pub(crate) const fn to_linear(self) -> Linear {
        self.0
    }
    /// Returns the same duration, marked as the varied one: see [`crate::observe`].
    #[must_use]
    pub fn varied(self) -> Self {
        Self(self.0.varied())
    }
    /// Subtracts `other`. Returns zero if `other` is longer.
    #[inline]
    pub fn saturating_sub(self, other: Self) -> Self {
        since(self.0, other.0)
    }
    /// Multiplies the duration by `count`.
    pub fn times(self, count: u64) -> Self {
        self.scaled(count, 1)
    }
    /// Returns `factor / divisor` of the duration, rounded down.
    pub fn scaled(self, factor: u64, divisor: u64) -> Self {
        Self(self.0.scaled(factor, divisor, i128::div_euclid))
    }
    /// Returns `factor / divisor` of the duration, rounded up.
    pub(crate) fn scaled_up(self, factor: u64, divisor: u64) -> Self {
        Self(self.0.scaled(factor, divisor, |a, b| (a + b - 1).div_euclid(b)))
    }
    /// Divides the duration by `unit` and rounds down.
    pub fn div_floor(self, unit: Self) -> u64 {
        self.0.quotient(unit.as_micros().max(1) as i64) as u64
    }
    /// Rounds up to a multiple of `unit`. A `unit` of zero changes nothing.
    pub fn rounded_up_to(self, unit: Self) -> Self {
        let unit = unit.as_micros();
        if unit == 0 { self } else { self.scaled_up(1, unit).times(unit) }
    }
}

impl Add<Span> for SimTime {
    type Output = Self;
    #[inline]
    fn add(self, span: Span) -> Self {
        Self(self.0.plus(span.0))
    }
}
impl Add<Span> for Mono {
    type Output = Self;
    #[inline]
    fn add(self, span: Span) -> Self {
        Self(self.0.plus(span.0))
    }
}
impl Add<Span> for Wall {
    type Output = Self;
    #[inline]
    fn add(self, span: Span) -> Self {
        Self(self.0.plus(span.0))
    }
}
impl Add for Span {
    type Output = Self;
    #[inline]
    fn add(self, other: Self) -> Self {
        Self(self.0.plus(other.0))
    }
}
impl AddAssign for Span {
    #[inline]
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}
impl Sub<SimTime> for SimTime {
    type Output = Span;
    #[inline]
    fn sub(self, earlier: SimTime) -> Span {
        self.since(earlier)
    }
}

/// Formats seconds with as many decimals as necessary.
fn seconds(micros: u64) -> String {
    let text = format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_string()
}

impl fmt::Display for SimTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} s", seconds(self.display_micros() as u64))
    }
}
impl fmt::Display for Mono {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} s", seconds(self.display_micros() as u64))
    }
}
impl fmt::Display for Wall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let micros = self.display_micros();
        write!(f, "{}{} s", if micros < 0 { "−" } else { "" }, seconds(micros.unsigned_abs()))
    }
}
impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.display_micros() as u64 {
            micros if micros >= 1_000_000 || micros == 0 => write!(f, "{} s", seconds(micros)),
            micros if micros >= 1_000 => {
                write!(f, "{} ms", seconds(micros * 1_000))
            }
            micros => write!(f, "{micros} µs"),
        }
    }
}
