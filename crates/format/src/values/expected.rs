//! Values that an expectation accepts: one value, or a range such as "about 15s".

use std::str::FromStr;

use crate::read::{Read, Reader, text, text_with};
use crate::values::duration::{Dur, split_range};

/// Values that an expectation accepts. Documents write "15s", "about 15s", "at least 15s", "at most
/// 15s" and "10s..20s".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected<T> {
    Exactly(T),
    /// Values that differ by at most a tenth.
    About(T),
    AtLeast(T),
    AtMost(T),
    /// Values between these two, which are included.
    Between(T, T),
}

impl<T> Expected<T> {
    /// Converts the values.
    pub fn map<U>(self, change: impl Fn(T) -> U) -> Expected<U> {
        match self {
            Self::Exactly(value) => Expected::Exactly(change(value)),
            Self::About(value) => Expected::About(change(value)),
            Self::AtLeast(value) => Expected::AtLeast(change(value)),
            Self::AtMost(value) => Expected::AtMost(change(value)),
            Self::Between(from, to) => Expected::Between(change(from), change(to)),
        }
    }

    fn parse(text: &str, value: impl Fn(&str) -> Result<T, String>) -> Result<Self, String>
    where
        T: PartialOrd,
    {
        let text = text.trim();
        if let Some((from, to)) = split_range(text) {
            let (from, to) = (value(from)?, value(to)?);
            return if from > to {
                Err(format!("{text:?} is empty: the first value is higher than the second"))
            } else {
                Ok(Self::Between(from, to))
            };
        }
        if let Some(text) = text.strip_prefix("about ") {
            value(text).map(Self::About)
        } else if let Some(text) = text.strip_prefix("at least ") {
            value(text).map(Self::AtLeast)
        } else if let Some(text) = text.strip_prefix("at most ") {
            value(text).map(Self::AtMost)
        } else {
            value(text).map(Self::Exactly)
        }
    }
}

impl Expected<u64> {
    /// Reports if a value is accepted.
    pub fn accepts(self, found: u64) -> bool {
        match self {
            Self::Exactly(value) => found == value,
            Self::About(value) => found.abs_diff(value) <= value / 10,
            Self::AtLeast(value) => found >= value,
            Self::AtMost(value) => found <= value,
            Self::Between(from, to) => (from..=to).contains(&found),
        }
    }
}

impl Expected<String> {
    /// Describes the values, with the words for higher and lower ones: "15 s", "about 15 s", "15 s or
    /// more".
    pub fn describe(&self, higher: &str, lower: &str) -> String {
        match self {
            Self::Exactly(value) => value.clone(),
            Self::About(value) => format!("about {value}"),
            Self::AtLeast(value) => format!("{value} or {higher}"),
            Self::AtMost(value) => format!("{value} or {lower}"),
            Self::Between(from, to) => format!("{from} to {to}"),
        }
    }
}

impl<T: Default> Default for Expected<T> {
    fn default() -> Self {
        Self::Exactly(T::default())
    }
}

impl FromStr for Expected<Dur> {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        Self::parse(text, str::parse)
    }
}

impl FromStr for Expected<u64> {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let wrong =
            || format!("{text:?} is not a number such as 5, \"at least 5\", \"about 5\" or \"5..10\"");
        Self::parse(text, |number| number.trim().parse().map_err(|_| wrong()))
    }
}

impl Read for Expected<Dur> {
    fn read(from: &Reader<'_>) -> Self {
        let wanted = "a duration such as \"10s\" or \"about 10s\"";
        let parse = |text: &str| Self::parse(text, |text| from.duration(text));
        text_with(from, wanted, &parse, |number| number.to_string().parse().map(Self::Exactly))
    }
}

impl Read for Expected<u64> {
    fn read(from: &Reader<'_>) -> Self {
        text(from, "an integer of 0 or more, or a string such as \"at least 5\"", |number| {
            let wrong = |_| format!("{number} is negative: expected an integer of 0 or more");
            number.try_into().map(Self::Exactly).map_err(wrong)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expected_values_are_read_and_compared() {
        for (text, accepted, rejected) in [
            ("15", &[15][..], &[14, 16][..]),
            ("about 15", &[14, 16], &[13, 17]),
            ("about 5", &[5], &[4, 6]),
            ("at least 15", &[15, u64::MAX], &[14]),
            ("at most 15", &[0, 15], &[16]),
            ("10..20", &[10, 20], &[9, 21]),
        ] {
            let expected: Expected<u64> = text.parse().unwrap_or_else(|why| panic!("{why}"));
            assert!(accepted.iter().all(|value| expected.accepts(*value)), "{text}");
            assert!(!rejected.iter().any(|value| expected.accepts(*value)), "{text}");
        }
        assert_eq!("at least 1.5s".parse(), Ok(Expected::AtLeast(Dur::from_micros(1_500_000))));
    }

    #[test]
    fn errors_show_what_is_possible() {
        let number = |text: &str| text.parse::<Expected<u64>>().unwrap_err();
        assert_eq!(
            number("around 5"),
            "\"around 5\" is not a number such as 5, \"at least 5\", \"about 5\" or \"5..10\""
        );
        assert_eq!(number("7..5"), "\"7..5\" is empty: the first value is higher than the second");
        let duration = "about 5".parse::<Expected<Dur>>().unwrap_err();
        assert_eq!(duration, "\"5\" has no unit: write \"5s\" or \"5ms\"");
    }
}
