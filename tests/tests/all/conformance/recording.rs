//! The recordings in `tests/conformance/recorded`: what real servers did.

use std::collections::BTreeMap;
use std::fmt;

use serde::Deserialize;

/// Observations of one version of a system.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Recording {
    /// Name of the product.
    pub(crate) system: String,
    pub(crate) version: String,
    /// File with the checks.
    pub(crate) checks: String,
    /// Origin of the program.
    pub(crate) source: String,
    /// Day of the recording.
    pub(crate) date: String,
    /// Observed values by the names of their checks.
    pub(crate) observed: BTreeMap<String, Observed>,
    /// Answers to the scripts, by their titles. `crates/locks` compares them with the models.
    #[serde(default)]
    pub(crate) answers: BTreeMap<String, Vec<String>>,
}

/// Observed value.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(untagged)]
pub(crate) enum Observed {
    /// Times in seconds, one for each repetition.
    Times(Vec<f64>),
    Answer(String),
}

/// Times in seconds by which a measurement on a busy machine can be too short or too long.
const EARLY: f64 = 0.1;
const LATE: f64 = 0.5;

impl Observed {
    /// Returns whether a real server's value is possible in the model.
    pub(crate) fn contains(&self, real: &Self) -> bool {
        match (self, real) {
            (Self::Times(model), Self::Times(real)) => {
                let ((first, last), (real_first, real_last)) = (range(model), range(real));
                first - EARLY <= real_first && real_last <= last + LATE
            }
            _ => self == real,
        }
    }
}

fn range(times: &[f64]) -> (f64, f64) {
    let fold = |start, pick: fn(f64, f64) -> f64| times.iter().copied().fold(start, pick);
    (fold(f64::INFINITY, f64::min), fold(f64::NEG_INFINITY, f64::max))
}

impl fmt::Display for Observed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Times(times) => {
                let (first, last) = range(times);
                let is_short = first.abs().max(last.abs()) < 0.1;
                let (factor, digits, unit) = if is_short { (1_000.0, 1, "ms") } else { (1.0, 2, "s") };
                let [first, last] = [first, last].map(|time| format!("{:.digits$}", time * factor));
                if first == last {
                    write!(f, "{first} {unit}")
                } else {
                    write!(f, "{first} to {last} {unit}")
                }
            }
            Self::Answer(answer) => f.write_str(answer),
        }
    }
}

/// Returns all recordings.
pub(crate) fn recordings() -> Vec<Recording> {
    super::check::read("recorded").into_iter().map(|(_, recording)| recording).collect()
}
