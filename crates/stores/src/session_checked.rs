//! A store that checks each writer's grant with the lock service before it writes.
//!
//! The store remembers no tokens. A token identifies a grant, and the lock service knows whether
//! the grant exists. The lease can expire while the answer is on its way, between the check and the
//! write. Without an answer, the store cannot write. This guard does not ask the lock service: a
//! component in front of the store does, and passes on only confirmed writes.

use format::{Dur, StoreKey, sample};

use crate::properties::CLAIMED_ROW;
use crate::risks::{self, Risks};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Durations, Guard, Kind, Op, Properties, Rejection, SampleLock, SampleStart,
    StoreCheck, StoreSample, StoreState, Token,
};

/// A store without a check of its own. It asks the lock service whether the writer's grant
/// still exists, then writes. With a PostgreSQL lock, it is a table in the lock's own database, and check and
/// write are one transaction.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Time between the check of a write and the write itself.
    #[serde(default)]
    check_gap: Option<Dur>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "Asks the lock service whether the writer's grant still exists, then writes.";

    fn build(&self) -> Kind {
        Kind::SessionChecked(SessionChecked)
    }
    fn sample(&self, lock: SampleLock) -> Option<StoreSample> {
        Some(match lock {
            SampleLock::Elsewhere => return None,
            SampleLock::LeaseRow => SampleStart::ReadsProgress.of(sample!(
                "lease-row.sql",
                Run,
                CheckLeaseRow,
                ReadProgress,
                AtomicWrite
            )),
            SampleLock::Connection => SampleStart::ReadsProgress.of(sample!(
                "advisory-connection.sql",
                Run,
                WriteOnLockConnection,
                ReadProgress
            )),
            SampleLock::Transaction => SampleStart::ReadsProgress.of(sample!(
                "advisory-transaction.sql",
                Run,
                WriteOnLockConnection,
                ReadProgress
            )),
        })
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
    check: StoreCheck::Grant,
    can_reject: true,
    claim_excludes: false,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::new("checks grants", "asks the lock service", "no grant"),
    claimed: CLAIMED_ROW,
    replays: None,
};

/// Accepts every write that has a token. The lock service has confirmed the grant before.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SessionChecked;

impl Guard for SessionChecked {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, _shelf: &StoreState, op: Op) -> Admission {
        match op.precondition() {
            Some(precondition) if precondition.token().is_none() => Admission::Reject(Rejection::NoToken),
            Some(_) | None => Admission::ACCEPT,
        }
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match self.describe_precondition(op) {
            Some(token) => format!("the lock service confirmed the grant with {token}"),
            None => "the lock service confirmed the grant".into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{claim, row_with_version, write};

    #[test]
    fn a_grant_has_to_be_named_and_its_number_is_compared_with_nothing() {
        let row = row_with_version(3);
        for op in [write(None, 3), claim(None)] {
            assert_eq!(SessionChecked.admit(&row, op), Admission::Reject(Rejection::NoToken));
        }
        for op in [write(Some(12), 0), write(Some(7), 0), claim(Some(1))] {
            assert_eq!(SessionChecked.admit(&row, op), Admission::ACCEPT);
        }
    }
}
