//! Parses the distribution of a fault's lengths.

use std::str::FromStr;

use document::{Chance, Dur, DurRange};
use kernel::Span;

/// Distribution of the lengths of a fault.
///
/// Parses a fixed length ("15s"), a range ("1s..20s"), or percentiles as monitoring shows them ("p50
/// 20 ms, p99 800 ms, p99.9 12 s"). Lengths between two percentiles are equally likely. Those above
/// the last one count as equal to it.
#[derive(Clone, PartialEq, Debug)]
pub struct FaultLengths {
    /// In ascending order.
    pub(crate) ranges: Vec<LengthRange>,
    /// Share of the faults above the last percentile.
    pub(crate) above_last: f64,
}

/// Range of equally likely lengths.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct LengthRange {
    /// Share of the faults with such a length.
    pub(crate) share: f64,
    pub(crate) from: Span,
    pub(crate) to: Span,
}

impl FaultLengths {
    pub(crate) fn longest(&self) -> Span {
        self.ranges.last().map_or(Span::ZERO, |range| range.to)
    }

    /// Returns true if there is more than one length.
    pub(crate) fn vary(&self) -> bool {
        self.ranges.iter().any(|range| range.from < range.to)
    }

    /// Returns the share of the faults that are longer than `from` and shorter than `to`, and the sum of
    /// their shares multiplied by their positions from 0 at `from` to 1 at `to`.
    pub(crate) fn between(&self, from: Span, to: Span) -> (f64, f64) {
        let micros = |span: Span| span.as_micros() as f64;
        self.ranges.iter().fold((0.0, 0.0), |(all, weighted), range| {
            let (first, last) = (micros(range.from.max(from)), micros(range.to.min(to)));
            let share = if range.from < range.to {
                range.share * (last - first).max(0.0) / (micros(range.to) - micros(range.from))
            } else if from < range.from && range.to < to {
                range.share
            } else {
                0.0
            };
            let position = (first.midpoint(last) - micros(from)) / (micros(to) - micros(from)).max(1.0);
            (all + share, weighted + share * position)
        })
    }

    /// Returns the mean in seconds of a time that is known for some lengths, in ascending order. The time
    /// is zero below them, linear between them and constant above them.
    pub(crate) fn mean_seconds(&self, by_length: &[(Span, Span)]) -> f64 {
        let seconds = |time: Span| time.as_micros() as f64 / 1e6;
        let mut mean = 0.0;
        for (place, &(length, time)) in by_length.iter().enumerate() {
            let beyond = (self.longest().max(length) + Span::from_millis(1), time);
            let (next, next_time) = by_length.get(place + 1).copied().unwrap_or(beyond);
            let exact = self.ranges.iter().filter(|range| (range.from, range.to) == (length, length));
            let (share, weighted) = self.between(length, next);
            mean += (exact.map(|range| range.share).sum::<f64>() + share - weighted) * seconds(time);
            mean += weighted * seconds(next_time);
        }
        mean
    }
}

/// Percentiles that have a name.
const NAMED: [(&str, &str); 6] =
    [("minimum", "0"), ("min", "0"), ("median", "50"), ("med", "50"), ("maximum", "100"), ("max", "100")];

impl FromStr for FaultLengths {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if ["avg", "average", "mean"].iter().any(|word| text.to_ascii_lowercase().contains(word)) {
            return Err(format!("{text:?} has an average, which is no percentile: leave it out"));
        }
        if label(text).is_none() {
            let DurRange { from, to } = range(text)?;
            return Ok(Self {
                ranges: vec![LengthRange { share: 1.0, from: from.0, to: to.0 }],
                above_last: 0.0,
            });
        }
        let (mut below, mut from, mut ranges) = (0.0, Span::ZERO, Vec::new());
        for part in parts(text) {
            let (share, to) = percentile(part)?;
            if (share <= below && !ranges.is_empty()) || to < from {
                return Err(format!("{part:?} must be above the percentile before it, and not shorter"));
            }
            ranges.push(LengthRange { share: share - below, from, to });
            (below, from) = (share, to);
        }
        if below == 0.0 {
            return Err(format!("{text:?} has only the shortest length: add a percentile or `max`"));
        }
        ranges.push(LengthRange { share: 1.0 - below, from, to: from });
        ranges.retain(|range| range.share > 0.0);
        Ok(Self { ranges, above_last: 1.0 - below })
    }
}

/// Parses a range or a single length.
fn range(text: &str) -> Result<DurRange, String> {
    match ["..", " to ", "-", "–"].iter().find_map(|between| text.split_once(between)) {
        Some((from, to)) if !from.is_empty() => format!("{from}..{to}").parse(),
        Some(_) | None => text.parse().map(|length| DurRange { from: length, to: length }),
    }
}

/// Splits "p99 12s", "p(99)=12s" or "max 12s" into the number of the percentile and the rest.
fn label(text: &str) -> Option<(&str, &str)> {
    let named = NAMED.iter().find_map(|(name, percent)| {
        let (word, rest) = text.split_at_checked(name.len())?;
        word.eq_ignore_ascii_case(name).then_some((*percent, rest))
    });
    let numbered = text.strip_prefix(['p', 'P']).map(|text| {
        let text = text.trim_start_matches('(');
        text.split_at(text.len() - text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.').len())
    });
    // "PT10S" and "P1D" are lengths.
    named.or(numbered).filter(|(percent, rest)| !percent.is_empty() && !rest.starts_with(char::is_alphabetic))
}

/// Splits a list before each percentile.
fn parts(text: &str) -> Vec<&str> {
    let is_between = |c: char| c.is_whitespace() || matches!(c, ',' | ';');
    let (mut parts, mut start) = (Vec::new(), 0);
    for (at, _) in text.char_indices() {
        let before = &text[start..at];
        // After a number, "min" is a unit.
        let is_unit = before.trim_end().ends_with(|c: char| c.is_ascii_digit());
        let begins = label(&text[at..]).is_some_and(|(percent, _)| percent != "0" || !is_unit);
        if begins && before.ends_with(is_between) {
            parts.push(before.trim_end_matches(is_between));
            start = at;
        }
    }
    parts.push(text[start..].trim_end_matches(is_between));
    parts
}

/// Parses a percentile into its share, from 0 to 1, and its length.
fn percentile(part: &str) -> Result<(f64, Span), String> {
    let wrong =
        || format!("{part:?} is no percentile: expected a percentile and a length, such as \"p99 800 ms\"");
    let (percent, length) = label(part).ok_or_else(wrong)?;
    let length = length.trim_start_matches(|c: char| c.is_whitespace() || matches!(c, ')' | '=' | ':'));
    if length.starts_with(',') {
        return Err(format!("{part:?} has a comma after its percentile: use a point for decimals"));
    }
    // Names of metrics leave out the point: p999 is p99.9.
    let percent = match percent.strip_prefix("99") {
        Some(decimals) if !percent.contains('.') => format!("99.{decimals}0%"),
        Some(_) | None => format!("{percent}%"),
    };
    // `Chance` is also used by the page, and smaller there than a parser of floats.
    let Chance(ratio) = percent.parse().ok().filter(|_| !length.is_empty()).ok_or_else(wrong)?;
    Ok((f64::from(ratio.times) / f64::from(ratio.of), length.parse::<Dur>()?.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_have_the_same_meaning() {
        for (plain, spellings) in [
            ("p99 12s", &["P99 12s", "P99=12s", "p99: 12 sec", "p(99) = PT12S", "p99\t12 000 ms,"][..]),
            ("p99.9 12s", &["p999 12s"]),
            ("0s..12s", &["max 12s", "Max: 12 s", "p100 12s"]),
            ("1s..20s", &["1s-20s", "1 s – 20 s", "1s to 20s", "min 1s, max 20s"]),
            ("p50 90s, p100 2m", &["median 1 min 30 s; max 2 min", "p50=90s max=2m", "p50 90s\nmax 2m"]),
            ("24h", &["P1D", "PT24H", "1 day"]),
        ] {
            for text in spellings {
                assert_eq!(text.parse::<FaultLengths>(), Ok(plain.parse().unwrap()), "{text}");
            }
        }
    }

    #[test]
    fn wrong_lengths_are_explained() {
        let error = |text: &str| text.parse::<FaultLengths>().unwrap_err();
        assert!(error("p99").contains("such as \"p99 800 ms\""));
        assert!(error("p101 1s").contains("no percentile"));
        assert!(error("p50 1s, p40 2s").contains("above the percentile before it"));
        assert!(error("p50 2s, p90 1s").contains("not shorter"));
        assert!(error("5s..1s").contains("is empty"));
        assert!(error("p50 1,5s, p99 3s").contains("write \"1.5s\""));
        assert!(error("p99,9 3s").contains("use a point"));
        assert!(error("avg 1s, max 3s").contains("an average"));
        assert!(error("min 1s").contains("only the shortest"));
        assert!(error("1s or 2s").contains("\"1s or 2s\""));
        assert!(error("fifteen").contains("fifteen"));
    }
}
