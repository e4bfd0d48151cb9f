//! The differences between a log and the run of its scenario.

use serde_json::Value;

use crate::Observed;

/// A fact that a line shows, and that has another value in the run.
#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    /// Event of the line. The fact is about its party and its time.
    pub event: Observed,
    pub fact: Fact,
    pub logged: FactValue,
    pub simulated: FactValue,
}

/// Subject of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fact {
    /// Party that holds the lock. A line that shows only that its writer does not hold it has no value.
    Holder,
    /// Time at which the party acquires the lock.
    Acquisition,
    /// Time at which the party's term ends.
    Loss,
    /// Time by which the lock is free for a successor.
    Expiry,
    /// Length of the time in which the party has no answer from the lock service.
    Silence,
    /// True if the party's requests fail.
    Outage,
    /// True if the party is paused.
    Pause,
    /// True if the party's release of the lease succeeds.
    Release,
    /// True if Patroni stays leader without the lock service.
    Failsafe,
}

impl Fact {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Holder => "holder",
            Self::Acquisition => "acquisition",
            Self::Loss => "loss",
            Self::Expiry => "expiry",
            Self::Silence => "silence",
            Self::Outage => "outage",
            Self::Pause => "pause",
            Self::Release => "release",
            Self::Failsafe => "failsafe",
        }
    }
}

/// Value of a [`Fact`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FactValue {
    /// There is no such event or party.
    None,
    /// Time of day in the zone of the document: "05:49:24.120".
    Time(String),
    Millis(u64),
    Party(String),
    Truth(bool),
}

impl FactValue {
    pub(crate) fn to_json(&self) -> Value {
        match self {
            Self::None => Value::Null,
            Self::Time(text) | Self::Party(text) => text.as_str().into(),
            Self::Millis(millis) => (*millis).into(),
            Self::Truth(is_true) => (*is_true).into(),
        }
    }
}
