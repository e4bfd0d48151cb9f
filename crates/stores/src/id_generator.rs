//! IDs made of a timestamp, a machine number and a sequence number (Snowflake). The machine number
//! is leased, and its record stores the last timestamp used.
//!
//! Two workers with the same machine number generate the same IDs if their clocks show the same
//! millisecond. Tokens do not prevent this, but the timestamp does: each must be above the last one
//! used.

use format::StoreKey;
use format::advice::{RemedyKind, Rule, Sign};
use kernel::Wall;

use crate::risks::{Risks, risk};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Effects, Guard, Key, Kind, Op, Properties, Put, Rejection, RetryReason,
    SampleLock, StoreCheck, StoreSample, StoreState, Token, Version,
};

/// A generator of unique IDs. Each timestamp must be higher than the last one used with the
/// same machine number.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Stores the last used timestamp in the record of the machine number. Default: true.
    #[serde(default)]
    keep_last_timestamp: Option<bool>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "Unique IDs from a leased machine number. The last timestamp is the fence.";

    fn build(&self) -> Kind {
        Kind::IdGenerator(IdGenerator { persists_timestamp: self.keep_last_timestamp.unwrap_or(true) })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        None
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        if self.keep_last_timestamp == Some(false) {
            let text = format!(
                "{name} forgets the last timestamp. If a clock is behind, the next worker repeats IDs of the previous one."
            );
            all.push_mut(risk!(StoreKey::KEEP_LAST_TIMESTAMP))
                .remedy(RemedyKind::KeepTimestamp, "true")
                .cause(Sign::Accepted, "does not keep the last timestamp")
                .warning(Rule::ForgottenTimestamp, &text);
        }
    }
    fn reset(&mut self, key: StoreKey) {
        if key == StoreKey::KEEP_LAST_TIMESTAMP {
            self.keep_last_timestamp = None;
        }
    }
}

const REMEMBERS: Properties = Properties {
    check: StoreCheck::Timestamp,
    can_reject: true,
    claim_excludes: true,
    only_appends: true,
    makes_ids: true,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::new("checks timestamps", "checks the timestamp", "old timestamp"),
    claimed: "took over the machine number",
    replays: None,
};
const FORGETS: Properties =
    Properties { check: StoreCheck::Nothing, words: CheckWords::new("no check", "", ""), ..REMEMBERS };

/// Generates IDs for the holder of a machine number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct IdGenerator {
    /// If true, the record of the machine number stores the last timestamp used.
    pub(crate) persists_timestamp: bool,
}

impl IdGenerator {
    /// Returns the timestamp of IDs generated at this wall-clock time, in milliseconds. The order
    /// of timestamps is correct for negative times too.
    pub fn timestamp(wall: Wall) -> Version {
        let millis = wall.as_micros().div_euclid(1_000);
        let millis = i32::try_from(millis).unwrap_or(if millis < 0 { i32::MIN } else { i32::MAX });
        Version(millis.cast_unsigned() ^ (1 << 31))
    }
}

/// Converts a timestamp back to signed milliseconds.
fn millis(timestamp: u32) -> i32 {
    (timestamp ^ (1 << 31)).cast_signed()
}

impl Guard for IdGenerator {
    fn properties(&self) -> &'static Properties {
        if self.persists_timestamp { &REMEMBERS } else { &FORGETS }
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let (true, Some(_), Some(precondition)) = (self.persists_timestamp, op.item(), op.precondition())
        else {
            return Admission::ACCEPT;
        };
        let timestamp = precondition.version().0;
        match state.get(Key::Timestamp) {
            Some(last) if timestamp < last => {
                let (timestamp, last) = (millis(timestamp), millis(last));
                Admission::Reject(Rejection::ClockBehind { timestamp, last })
            }
            Some(last) if timestamp == last => Admission::Retry(RetryReason::SameMillisecond),
            Some(_) | None => {
                Admission::Accept { fence: None, put: Some(Put::permanent(Key::Timestamp, timestamp)) }
            }
        }
    }
    fn uses_client_clock(&self) -> bool {
        true
    }
    /// Identifies IDs by their timestamp and sequence number.
    fn effects(&self, op: Op) -> Option<Effects> {
        let (precondition, item) = (op.precondition()?, op.item()?);
        Some(Effects { of: precondition.version().0, first: 0, count: item.effects })
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        op.item()?;
        Some(format!("timestamp {} ms", millis(op.precondition()?.version().0)))
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match self.describe_precondition(op) {
            Some(timestamp) if self.persists_timestamp => {
                format!("{timestamp} is above the last timestamp used")
            }
            Some(_) => "the last timestamp is not stored".into(),
            None => "a claim is always accepted".into(),
        }
    }
    fn shows(&self, state: &StoreState) -> Vec<(String, String)> {
        let last = state.get(Key::Timestamp);
        let text = last.map_or("none".into(), |last| format!("{} ms", millis(last)));
        if self.persists_timestamp { vec![("last timestamp".into(), text)] } else { Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StateEntry;
    use crate::fixtures::{row_with_version, write};

    fn at(micros: i64) -> u32 {
        IdGenerator::timestamp(Wall::from_micros(micros)).0
    }

    fn admit(persists_timestamp: bool, last: i64, now: i64) -> Admission {
        let mut state = row_with_version(1);
        state.put(StateEntry { key: Key::Timestamp, value: at(last), expires_at: None });
        IdGenerator { persists_timestamp }.admit(&state, write(None, at(now)))
    }

    #[test]
    fn timestamps_are_milliseconds_and_grow_also_below_zero() {
        assert_eq!(at(5_000), at(5_999));
        assert!(at(-5_000) < at(-1) && at(-1) < at(0) && at(0) < at(1_000));
        assert_eq!(millis(at(-3_000_000)), -3_000);
    }

    #[test]
    fn only_a_timestamp_above_the_last_one_makes_ids() {
        assert!(matches!(admit(true, 5_000, 6_000), Admission::Accept { .. }));
        assert_eq!(admit(true, 5_000, 5_999), Admission::Retry(RetryReason::SameMillisecond));
        let behind = Rejection::ClockBehind { timestamp: 4, last: 5 };
        assert_eq!(admit(true, 5_000, 4_999), Admission::Reject(behind));
        assert_eq!(admit(false, 5_000, 4_999), Admission::ACCEPT);
    }

    #[test]
    fn ids_of_one_millisecond_are_the_same() {
        let ids =
            |token, micros| IdGenerator { persists_timestamp: true }.effects(write(Some(token), at(micros)));
        assert_eq!(ids(7, 5_000), ids(12, 5_400));
        assert_ne!(ids(7, 5_000), ids(7, 6_000));
    }
}
