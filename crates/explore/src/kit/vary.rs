//! A duration that varies, and its range.

use std::fmt;
use std::str::FromStr;

use document::{Dur, DurRange, FaultKey, Path};
use kernel::{STEP_MICROS, Span};

/// A duration of a document, and the range of values to examine.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Vary {
    /// Path of the duration, such as `fault.a-pause.at`.
    pub path: Path,
    /// Lowest value.
    pub from: Span,
    /// Highest value.
    pub to: Span,
}

impl Vary {
    /// Creates the question for a range of values.
    ///
    /// # Errors
    /// If the range has no whole millisecond.
    pub fn new(path: Path, range: DurRange) -> Result<Self, String> {
        let vary = Self { path, from: range.from.0, to: range.to.0 };
        let (first, last) = vary.steps();
        if first > last { Err(format!("\"{range}\" contains no whole millisecond")) } else { Ok(vary) }
    }

    /// Returns the id of the fault, if this key of a fault varies.
    pub(crate) fn fault_with(&self, key: FaultKey) -> Option<&str> {
        self.path.is(key).then(|| self.path.name())
    }

    /// Divides the range into at most `count` consecutive ones of about the same length.
    pub(crate) fn split(&self, count: u64) -> Vec<Self> {
        let (first, last) = self.steps();
        let steps = last - first + 1;
        let count = count.min(steps);
        let start = |part: u64| first + steps * part / count;
        let at = |step: u64| Span::from_micros(step * STEP_MICROS);
        // A fault can also start between the last step of one part and the first of the next.
        let end = |part: u64| Span::from_micros(start(part + 1) * STEP_MICROS - 1).min(at(last));
        let part = |part| Self { path: self.path.clone(), from: at(start(part)), to: end(part) };
        (0..count).map(part).collect()
    }

    /// Returns `count` values at equal distances, from the first to the last one.
    pub(crate) fn samples(&self, count: u64) -> Vec<Span> {
        let (first, last) = self.steps();
        let count = count.min(last - first + 1);
        let step = |place: u64| first + (last - first) * place / (count - 1).max(1);
        (0..count).map(|place| Span::from_micros(step(place) * STEP_MICROS)).collect()
    }

    /// Returns the ends of the range and the round values between them, about `count` in all.
    pub(crate) fn round_samples(&self, count: u64) -> Vec<Span> {
        let (first, last) = self.steps();
        let powers = std::iter::successors(Some(1_u64), |power| power.checked_mul(10));
        let mut distances = powers.flat_map(|power| [power, power * 2, power * 5]);
        let distance = distances.find(|distance| (last - first) / distance <= count).unwrap_or(1);
        let round = (first / distance + 1..=last / distance).map(|nth| nth * distance);
        let steps = std::iter::once(first).chain(round.filter(|step| *step < last)).chain([last]);
        let mut samples: Vec<Span> = steps.map(|step| Span::from_micros(step * STEP_MICROS)).collect();
        samples.dedup();
        samples
    }

    /// Returns the lowest and the highest value in whole steps, which lie within the range.
    pub(crate) fn steps(&self) -> (u64, u64) {
        (self.from.as_micros().div_ceil(STEP_MICROS), self.to.as_micros() / STEP_MICROS)
    }
}

/// Parses `PATH=FROM..TO`, such as `fault.a-pause.at=0s..60s`.
impl FromStr for Vary {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let (path, range) = text.split_once('=').ok_or_else(|| {
            format!("{text:?} has no range: expected PATH=FROM..TO, such as fault.a-pause.at=0s..60s")
        })?;
        Self::new(Path::parse(path.trim()), range.trim().parse()?)
    }
}

impl fmt::Display for Vary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}..{}", self.path, Dur(self.from), Dur(self.to))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn samples_are_round_values() {
        let samples = |range: &str, count| {
            let vary: Vary = format!("lock.ttl={range}").parse().unwrap();
            let samples = vary.round_samples(count).into_iter().map(|value| Dur(value).to_string());
            samples.collect::<Vec<_>>().join(" ")
        };
        assert_eq!(samples("5s..20s", 4), "5s 10s 15s 20s");
        assert_eq!(samples("1s..30s", 7), "1s 5s 10s 15s 20s 25s 30s");
        assert_eq!(samples("1.5s..4s", 4), "1.5s 2s 3s 4s");
        assert_eq!(samples("2ms..4ms", 20), "2ms 3ms 4ms");
        assert_eq!(samples("7s..7s", 20), "7s");
    }
}
