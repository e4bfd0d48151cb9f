//! Parses and formats durations.

use std::fmt;
use std::str::FromStr;

use kernel::Span;

use crate::base::limits::DURATION_MAX;
use crate::base::text::{SMART_QUOTES, count};
use crate::read::{Read, Reader, text, text_with};
use crate::values::timestamp::is_timestamp;

const SECOND: u64 = 1_000_000_000;
const HOUR: u64 = 3_600 * SECOND;

/// Spellings of the units from longest to shortest, and their lengths in nanoseconds. Unicode has two
/// characters for the micro sign.
pub const UNITS: [(&str, u64); 8] = [
    ("w week weeks", 168 * HOUR),
    ("d day days", 24 * HOUR),
    ("h hr hrs hour hours", HOUR),
    ("m min mins minute minutes", 60 * SECOND),
    ("s sec secs second seconds", SECOND),
    ("ms msec msecs millis millisecond milliseconds", 1_000_000),
    ("us µs μs usec usecs micros microsecond microseconds", 1_000),
    ("ns nsec nanos nanosecond nanoseconds", 1),
];

/// A duration, or an instant counted from the start of the simulation: "10s", "1.5s", "250ms",
/// "50us", "1m30s", "1h".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Dur(pub Span);

impl From<Dur> for Span {
    fn from(duration: Dur) -> Self {
        duration.0
    }
}

/// A signed duration in microseconds: "3s", "+3s", "-3s".
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SignedDur(pub i64);

impl Dur {
    /// Value of `lock.ttl = "never"`. It is longer than every duration that a document can state.
    pub const NEVER: Self = Self::from_micros(DURATION_MAX.display_micros() as u64 + 1);

    /// Creates a duration from seconds.
    pub const fn secs(secs: u64) -> Self {
        Self(Span::from_secs(secs))
    }
    /// Creates a duration from microseconds.
    pub const fn from_micros(micros: u64) -> Self {
        Self(Span::from_micros(micros))
    }
    /// Returns the duration in microseconds.
    pub fn as_micros(self) -> u64 {
        self.0.as_micros()
    }
}

impl FromStr for Dur {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        micros(text.trim(), text.trim()).map(Self::from_micros)
    }
}

impl FromStr for SignedDur {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let (sign, length) = match text.strip_prefix(['-', '−']) {
            Some(length) => (-1, length),
            None => (1, text.strip_prefix('+').unwrap_or(text)),
        };
        // The cast cannot overflow: the value is at most `DURATION_MAX`.
        micros(length.trim_start(), text).map(|micros| Self(sign * micros as i64))
    }
}

/// Parses an unsigned duration into microseconds. Messages quote `text`, which includes the sign.
fn micros(length: &str, text: &str) -> Result<u64, String> {
    if length == "0" {
        return Ok(0);
    }
    if text.is_empty() {
        return Err("expected a duration such as \"10s\" or \"250ms\", found an empty string".to_owned());
    }
    if length.starts_with(['-', '−']) {
        return Err(format!("{text:?} is negative: durations must be 0 or more"));
    }
    let why = match nanos(from_iso(length).as_deref().unwrap_or(length)) {
        Ok(nanos) if nanos / 1_000 > DURATION_MAX.as_micros() => {
            format!("is longer than {} hours", count(DURATION_MAX.as_micros() * 1_000 / HOUR))
        }
        Ok(nanos) if nanos.is_multiple_of(1_000) => return Ok(nanos / 1_000),
        Ok(_) => TOO_PRECISE.to_owned(),
        Err(_) if is_timestamp(length) => {
            "looks like a clock time: expected a duration with units".to_owned()
        }
        Err(_) if scaled(length, SECOND).is_ok() => format!("has no unit: write \"{text}s\" or \"{text}ms\""),
        Err(_) if length.contains(SMART_QUOTES) => "contains smart quotes: remove them".to_owned(),
        Err(why) => return Err(comma_error(text).unwrap_or_else(|| format!("{text:?} {why}"))),
    };
    Err(format!("{text:?} {why}"))
}

const TOO_PRECISE: &str = "is more precise than a microsecond";

/// Rewrites a duration of ISO 8601, such as "P1DT12H", with our units. Returns `None` for other texts.
fn from_iso(text: &str) -> Option<String> {
    let text = text.strip_prefix(['P', 'p'])?.to_ascii_lowercase();
    let (date, time) = text.split_once('t').unwrap_or((&text, ""));
    let has_only = |part: &str, units: &str| {
        let is_number = |c: char| c.is_ascii_digit() || c == '.';
        !part.ends_with(is_number) && part.chars().all(|c| is_number(c) || units.contains(c))
    };
    (has_only(date, "ymwd") && has_only(time, "hms")).then(|| date.replace('m', "months") + time)
}

/// Adds up numbers with units. The error continues a sentence about the text.
fn nanos(text: &str) -> Result<u64, String> {
    let (mut rest, mut total, mut last) = (text, 0_u64, u64::MAX);
    loop {
        let is_first = last == u64::MAX;
        let is_in_number = |c: char| c.is_ascii_digit() || c == '.' || is_separator(c);
        let (number, tail) = rest.split_at(rest.len() - rest.trim_start_matches(is_in_number).len());
        let (unit, tail) = tail.split_at(tail.len() - tail.trim_start_matches(char::is_alphabetic).len());
        let number = number.trim();
        if number.is_empty() || (unit.is_empty() && !tail.is_empty()) {
            return Err("is not a duration such as \"10s\", \"250ms\" or \"1m30s\"".to_owned());
        }
        if unit.is_empty() && number == "." {
            return Err("ends with a full stop: remove it".to_owned());
        }
        if unit.is_empty() {
            return Err(format!("has no unit after {number}"));
        }
        if unit == "M" && is_first && tail.is_empty() {
            return Err("can be minutes or months: use the unit m or d".to_owned());
        }
        let is_unit = |name: &str| name.eq_ignore_ascii_case(unit);
        let Some(&(_, scale)) = UNITS.iter().find(|(names, _)| names.split(' ').any(is_unit)) else {
            return Err(format!("has the unknown unit `{unit}`: use d, h, m, s, ms or us"));
        };
        total = total.saturating_add(match scaled(number, scale) {
            // A point after a unit can also end an abbreviation.
            Ok(part) if is_first || !number.starts_with('.') => part,
            Err(NumberError::TooPrecise) => return Err(TOO_PRECISE.to_owned()),
            Ok(_) | Err(NumberError::Invalid) => {
                return Err(format!("contains an invalid number: {number:?}"));
            }
        });
        if scale >= last {
            return Err("has units out of order: write longer units first, each at most once".to_owned());
        }
        if tail.is_empty() {
            return Ok(total);
        }
        (rest, last) = (tail, scale);
    }
}

/// Returns true for a character that can separate groups of three digits.
fn is_separator(c: char) -> bool {
    c == '_' || c.is_whitespace()
}

/// Reason for which [`scaled`] rejects a number.
pub enum NumberError {
    Invalid,
    /// The product is no integer.
    TooPrecise,
}

/// Returns a decimal number times `scale`, exactly; `u64::MAX` if the product is higher.
pub fn scaled(number: &str, scale: u64) -> Result<u64, NumberError> {
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    if !number.ends_with(|c: char| c.is_ascii_digit())
        || whole.starts_with(is_separator)
        || whole.split(is_separator).skip(1).any(|group| group.len() != 3)
    {
        return Err(NumberError::Invalid);
    }
    let digit = |c: char| c.to_digit(10).map(u64::from).ok_or(NumberError::Invalid);
    let mut product: u64 = 0;
    for c in whole.chars().filter(|c| !is_separator(*c)) {
        product = product.saturating_mul(10).saturating_add(digit(c)? * scale);
    }
    let mut place = scale;
    for c in decimals.trim_end_matches('0').chars() {
        product = product.saturating_add(digit(c)? * (place / 10));
        if !place.is_multiple_of(10) {
            return Err(NumberError::TooPrecise);
        }
        place /= 10;
    }
    Ok(product)
}

/// Explains a comma between digits. Proposes a value only if the comma cannot separate thousands.
pub(crate) fn comma_error(text: &str) -> Option<String> {
    let is_digit = |c: char| c.is_ascii_digit();
    let (before, after) = text.split_once(',').filter(|(before, _)| before.ends_with(is_digit))?;
    let digits = after.len() - after.trim_start_matches(is_digit).len();
    let advice = match digits {
        0 => return None,
        _ if digits == 3 || after.contains(',') || text.contains('.') => {
            "an ambiguous comma: use a point for decimals, and no comma for thousands".to_owned()
        }
        _ => format!("a decimal comma: write \"{before}.{after}\""),
    };
    Some(format!("{text:?} has {advice}"))
}

/// Splits a range at its two dots. Three dots are no range: "0s...5s" can end at 5 s or at 0.5 s.
pub(crate) fn split_range(text: &str) -> Option<(&str, &str)> {
    text.split_once("..").filter(|(_, to)| !to.starts_with('.'))
}

/// Writes microseconds in the largest unit that is not longer than the duration.
fn write_micros(f: &mut fmt::Formatter<'_>, micros: u64) -> fmt::Result {
    let (name, scale) = match micros {
        0 => return f.write_str("0s"),
        1..1_000 => ("us", 1),
        1_000..1_000_000 => ("ms", 1_000),
        _ => ("s", 1_000_000),
    };
    write!(f, "{}", micros / scale)?;
    let decimals = format!("{:06}", (micros % scale) * (1_000_000 / scale));
    match decimals.trim_end_matches('0') {
        "" => {}
        decimals => write!(f, ".{decimals}")?,
    }
    f.write_str(name)
}

impl fmt::Display for Dur {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_micros(f, self.0.display_micros() as u64)
    }
}

impl fmt::Display for SignedDur {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 < 0 {
            f.write_str("-")?;
        }
        write_micros(f, self.0.unsigned_abs())
    }
}

fn without_unit<T: Default>(number: i64) -> Result<T, String> {
    match number {
        0 => Ok(T::default()),
        number if is_timestamp(&number.to_string()) => {
            Err(format!("{number} has no unit: add one, or write a Unix time in quotes"))
        }
        number => Err(format!("{number} has no unit: write \"{number}s\" or \"{number}ms\"")),
    }
}

impl Read for Dur {
    fn read(from: &Reader<'_>) -> Self {
        let duration =
            text_with(from, "a duration such as \"10s\"", &|text| from.duration(text), without_unit);
        if from.is_varied() { Self(duration.0.varied()) } else { duration }
    }
}

impl Read for SignedDur {
    fn read(from: &Reader<'_>) -> Self {
        text(from, "a duration such as \"3s\" or \"-3s\"", without_unit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_read_and_written() {
        for (text, micros, written) in [
            ("10s", 10_000_000, "10s"),
            ("1.5s", 1_500_000, "1.5s"),
            ("250ms", 250_000, "250ms"),
            ("50us", 50, "50us"),
            ("50µs", 50, "50us"),
            ("50μs", 50, "50us"),
            ("1m30s", 90_000_000, "90s"),
            ("1h", 3_600_000_000, "3600s"),
            ("1.5h", 5_400_000_000, "5400s"),
            ("0s", 0, "0s"),
            ("0", 0, "0s"),
            ("1.000001s", 1_000_001, "1.000001s"),
            ("1.0s", 1_000_000, "1s"),
            ("1s500ms", 1_500_000, "1.5s"),
            (" 2s ", 2_000_000, "2s"),
            ("10000h", DURATION_MAX.as_micros(), "36000000s"),
        ] {
            let read: Dur = text.parse().unwrap_or_else(|why| panic!("{why}"));
            assert_eq!((read.as_micros(), read.to_string().as_str()), (micros, written), "{text}");
            assert_eq!(written.parse(), Ok(read));
        }
    }

    #[test]
    fn what_is_no_duration_says_why() {
        for (text, why) in [
            ("10s.", "\"10s.\" ends with a full stop: remove it"),
            ("10", "\"10\" has no unit: write \"10s\" or \"10ms\""),
            ("", "empty"),
            ("s", "not a duration"),
            ("ten seconds", "not a duration"),
            ("10sek", "unknown unit `sek`"),
            ("1s1m", "out of order"),
            ("1s1s", "out of order"),
            ("-1s", "negative"),
            ("1.2.3s", "invalid number"),
            ("1m.5s", "invalid number"),
            ("5.s", "invalid number"),
            ("1.5us", "more precise than a microsecond"),
            ("0.0000001s", "more precise than a microsecond"),
            ("99999999999999999999s", "longer than"),
            ("18446744073709551615h", "longer than"),
            ("10001h", "longer than"),
            ("1s\u{301}", "not a duration"),
        ] {
            let error = text.parse::<Dur>().expect_err(text);
            assert!(error.contains(why), "{text:?}: {error}");
        }
    }

    #[test]
    fn directions_are_read_and_written() {
        for (text, micros, written) in
            [("-3s", -3_000_000, "-3s"), ("−3s", -3_000_000, "-3s"), ("+3s", 3_000_000, "3s"), ("0", 0, "0s")]
        {
            let read: SignedDur = text.parse().unwrap_or_else(|why| panic!("{why}"));
            assert_eq!((read.0, read.to_string().as_str()), (micros, written), "{text}");
        }
        assert!("--3s".parse::<SignedDur>().is_err());
        assert!("-10001h".parse::<SignedDur>().is_err());
    }
}
