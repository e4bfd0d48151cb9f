//! A row with a version, and a conditional write: `UPDATE … SET version = version + 1 WHERE version
//! = :seen`.
//!
//! The store checks that versions are equal. It rejects a write if anything has changed the row
//! since the worker last read it, even if the worker holds the lock. No token is needed. A stale
//! worker that reads the row again before it writes is accepted.

use format::{Dur, StoreKey, sample};

use crate::properties::CLAIMED_ROW;
use crate::risks::{self, Risks};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Durations, Guard, Kind, Op, Properties, Rejection, SampleLock, SampleStart,
    StoreCheck, StoreSample, StoreState, Token, Version,
};

/// A row with a version: the store rejects a write if the row has changed since the worker read
/// it.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Time between the check of a write and the write itself.
    #[serde(default)]
    check_gap: Option<Dur>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "A row with a version. Rejects a write based on an older version.";

    fn build(&self) -> Kind {
        Kind::VersionedRow(VersionedRow)
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::ReadsVersion.of(sample!("versioned-row.sql", Run, Versions, ReadProgress)))
    }
    fn durations(&self) -> Durations {
        Durations { check_gap: self.check_gap, ..Durations::default() }
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        risks::check_gap(name, self.check_gap, all);
    }
    fn reset(&mut self, key: StoreKey) {
        if key == StoreKey::CHECK_GAP {
            self.check_gap = None;
        }
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Version,
    can_reject: true,
    claim_excludes: true,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::new("checks versions", "checks the version", "old version"),
    claimed: CLAIMED_ROW,
    replays: None,
};

/// Rejects a write if the row has changed since the worker read it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct VersionedRow;

impl Guard for VersionedRow {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        match op {
            // A claim reads and updates the row in one statement, so its version is always current.
            Op::Raise(_) | Op::Read | Op::Scan | Op::Requeue(_) => Admission::ACCEPT,
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                let (sent, is) = (precondition.version(), Version(state.row.version));
                if sent == is {
                    Admission::ACCEPT
                } else {
                    Admission::Reject(Rejection::VersionChanged { sent, is })
                }
            }
        }
    }
    fn version(&self, state: &StoreState, _op: Op) -> Option<Version> {
        Some(Version(state.row.version))
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        match op {
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                Some(format!("version {}", precondition.version().0))
            }
            _ => None,
        }
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match self.describe_precondition(op) {
            Some(version) => format!("the row has {version}"),
            None => "the claim reads and updates the row in one statement".into(),
        }
    }
    fn shows(&self, state: &StoreState) -> Vec<(String, String)> {
        vec![("version".into(), state.row.version.to_string())]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{claim, row_with_version, write};

    #[test]
    fn the_version_that_was_seen_passes_and_any_other_is_refused() {
        let row = row_with_version(4);
        assert_eq!(VersionedRow.admit(&row, write(None, 4)), Admission::ACCEPT);
        for sent in [0, 3, 5] {
            let rejection = Rejection::VersionChanged { sent: Version(sent), is: Version(4) };
            assert_eq!(VersionedRow.admit(&row, write(Some(99), sent)), Admission::Reject(rejection));
        }
    }

    #[test]
    fn who_has_seen_nothing_writes_where_nothing_is() {
        assert_eq!(VersionedRow.admit(&row_with_version(0), write(None, 0)), Admission::ACCEPT);
    }

    #[test]
    fn a_claim_is_never_too_old() {
        assert_eq!(VersionedRow.admit(&row_with_version(4), claim(Some(1))), Admission::ACCEPT);
    }
}
