//! Turns logs and settings into a scenario.
//!
//! A [`Reader`] takes the bytes or the text of one or several inputs in chunks, and keeps only the events that concern
//! the lock (`read`, `formats`). [`Reader::finish`] puts them on one clock and assigns them to parties
//! (`history`). It then derives settings and a fault, and simulates them to compare the result with the log
//! (`model`).
//!
//! No text of an input reaches the result or an error, except for the names of parties, locks and settings. Only
//! [`Reader::quoting`] adds the texts of the [lines](Input::lines) on which the answer rests.

mod difference;
mod formats;
mod history;
mod listing;
mod model;
mod read;
mod result;
mod sentences;
mod settings;
mod time;

pub use self::difference::{Difference, Fact, FactValue};
pub use self::read::Reader;
pub use self::result::{Assumed, Cause, Error, Import, Input, Kind, Line, LineUse, Observed};
pub use self::sentences::is_log_mark;

/// Largest size of all inputs together, in bytes.
pub const BYTES_MAX: u64 = 1 << 30;

/// Descriptions of the formats that a [`Reader`] knows.
pub const FORMATS: [&str; 7] = [
    "logs of client-go's leader election (Kubernetes controllers and operators)",
    "logs of Patroni",
    "logs of ZooKeeper's client and Curator",
    "LeaseDuration, RenewDeadline and RetryPeriod as flags, variables or Go source",
    "a leaderElection block in YAML or JSON",
    "a Kubernetes Lease in YAML or JSON",
    "patroni.yml, or the output of patronictl show-config",
];

/// Imports one text.
///
/// # Errors
/// As [`Reader::feed_text`] and [`Reader::finish`].
pub fn import(text: &str) -> Result<Import, Error> {
    let mut reader = Reader::new();
    reader.feed_text(text)?;
    reader.finish()
}

/// Tests the example in the README.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;
