//! The numbers of a verdict: their names, values, expectations and questions.

use document::Expected;
use document::model::ExpectVerdict;
use document::text::{count, length};
use kernel::Span;

use crate::verdict::Verdict;

/// Value of a number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Amount {
    Count(u64),
    Time(Span),
}

impl Amount {
    /// Formats the amount: "5,000" or "15 s".
    pub fn text(self) -> String {
        match self {
            Self::Count(number) => count(number),
            Self::Time(span) => length(span),
        }
    }

    /// Returns the amount as an integer, times in microseconds.
    pub fn integer(self) -> u64 {
        match self {
            Self::Count(number) => number,
            Self::Time(span) => span.as_micros(),
        }
    }

    /// Returns true for an amount of zero.
    pub fn is_zero(self) -> bool {
        self == Self::Count(0) || self == Self::Time(Span::ZERO)
    }
}

/// Applies a function to a time, and returns a count as it is.
macro_rules! changed_time {
    (Time $value:expr, $change:ident) => {
        $change($value)
    };
    (Count $value:expr, $change:ident) => {
        $value
    };
}

/// Converts an integer to the type of a number.
macro_rules! from_integer {
    (Time $value:expr) => {
        Span::from_micros($value)
    };
    (Count $value:expr) => {
        $value
    };
}

/// Returns the end of a number's name in JSON.
macro_rules! unit {
    (Time) => {
        "_us"
    };
    (Count) => {
        ""
    };
}

macro_rules! numbers {
    ($($number:ident $name:ident $unit:ident $label:literal $question:literal,)*) => {
        /// A number of the verdict, in the order of reports. [`Verdict`] has their meanings.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum VerdictNumber {
            $($number),*
        }

        impl VerdictNumber {
            pub const ALL: &[Self] = &[$(Self::$number),*];

            /// Returns the name that documents use.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$number => stringify!($name)),* }
            }

            /// Returns the name in JSON: names of times end with their unit.
            pub const fn json_name(self) -> &'static str {
                match self { $(Self::$number => concat!(stringify!($name), unit!($unit))),* }
            }

            /// Returns the name for people.
            pub const fn label(self) -> &'static str {
                match self { $(Self::$number => $label),* }
            }

            /// Completes the question "Why …?".
            pub const fn question(self) -> &'static str {
                match self { $(Self::$number => $question),* }
            }

            /// Returns the value in a verdict.
            pub const fn of(self, verdict: &Verdict) -> Amount {
                match self { $(Self::$number => Amount::$unit(verdict.$name)),* }
            }

            /// Returns the values that a document accepts, if it expects any.
            pub fn expected(self, expect: &ExpectVerdict) -> Option<Expected<Amount>> {
                match self { $(Self::$number => Some(expect.$name?.map(|value| Amount::$unit(value.into())))),* }
            }
        }

        impl Verdict {
            /// Returns all numbers as integers, in the order of [`VerdictNumber::ALL`]. Times are in
            /// microseconds.
            pub fn to_integers(self) -> Vec<u64> {
                VerdictNumber::ALL.iter().map(|number| number.of(&self).integer()).collect()
            }

            /// Returns the verdict with these numbers, or `None` if their count is wrong.
            pub fn from_integers(integers: &[u64]) -> Option<Self> {
                let mut integers = integers.iter().copied();
                let verdict = Self { $($name: from_integer!($unit integers.next()?)),* };
                integers.next().is_none().then_some(verdict)
            }

            /// Returns the verdict with every duration changed.
            #[must_use]
            pub fn map_times(self, change: impl Fn(Span) -> Span) -> Self {
                Self { $($name: changed_time!($unit self.$name, change)),* }
            }

            /// Returns the verdict with the durations of another one.
            #[must_use]
            pub(crate) fn with_times_of(self, other: Self) -> Self {
                let is_time = |number: VerdictNumber| matches!(number.of(&self), Amount::Time(_));
                Self { $($name: if is_time(VerdictNumber::$number) { other.$name } else { self.$name }),* }
            }

            /// Returns the lower value of each number.
            #[must_use]
            pub fn min(self, other: Self) -> Self {
                Self { $($name: self.$name.min(other.$name)),* }
            }

            /// Returns the higher value of each number.
            #[must_use]
            pub fn max(self, other: Self) -> Self {
                Self { $($name: self.$name.max(other.$name)),* }
            }
        }
    };
}

numbers! {
    Overlap overlap Time "overlap" "two workers thought they held the lock",
    ConcurrentHolders concurrent_holders Time "concurrent holders" "two workers could act under the lock at once",
    StaleAccepted stale_accepted Count "stale writes accepted" "a stale write was accepted",
    Corrupting corrupting Count "corrupting writes" "a stale write corrupted data",
    UnlockedAccepted unlocked_accepted Count "unlocked writes accepted" "a write without the lock was accepted",
    StaleRejected stale_rejected Count "stale writes rejected" "a stale write was rejected",
    ValidRejected valid_rejected Count "valid writes rejected" "a valid write was rejected",
    Duplicates duplicates Count "duplicate effects" "an effect was applied twice",
    TokenRegressions token_regressions Count "token regressions" "a token was issued out of order",
    LostAcks lost_acks Count "lost acknowledgements" "an acknowledged grant was lost",
    StaleReads stale_reads Count "stale reads" "a read was stale",
    Gap gap Time "wait without an active holder" "no worker could act under the lock",
    LongestTakeover longest_takeover Time "longest takeover" "a takeover took long",
    SpuriousLosses spurious_losses Count "spurious losses" "a healthy holder lost its lease",
    Unfinished unfinished Count "unfinished work" "work was left unfinished",
    ConcurrentWork concurrent_work Time "concurrent work" "two workers worked at once",
}

/// Returns all numbers of a verdict with their values.
pub fn numbers(verdict: &Verdict) -> impl Iterator<Item = (VerdictNumber, Amount)> {
    VerdictNumber::ALL.iter().map(|number| (*number, number.of(verdict)))
}
