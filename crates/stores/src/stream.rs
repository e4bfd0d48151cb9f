//! A stream with appends at an expected offset. If two writers expect the same offset, only one
//! write is accepted.
//!
//! The offset acts as the fence, and a rejection contains the current tail. After a lost reply, a
//! retry is rejected because the first attempt has moved the tail. A writer without a reply must
//! therefore read the stream before it writes again.

use format::sample;

use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Guard, Key, Kind, Op, Properties, Put, Rejection, SampleLock, SampleStart,
    StoreCheck, StoreSample, StoreState, Token, Version,
};

/// An append-only log. Each batch names its expected offset, which must be the end of the log.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {}

impl KindSettings for Settings {
    const ABOUT: &'static str = "An append-only log. Each write names the offset that it expects.";

    fn build(&self) -> Kind {
        Kind::Stream(Stream)
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::ReadsVersion.of(sample!("stream.sh", Mocked)))
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Offset,
    can_reject: true,
    claim_excludes: true,
    only_appends: true,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::new("checks offsets", "checks the offset", "old offset"),
    claimed: "appended its claim",
    replays: None,
};

/// Rejects a batch whose expected offset is not the tail.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stream;

fn tail(state: &StoreState) -> u32 {
    state.get(Key::Tail).unwrap_or(0)
}

/// Returns the number of records that an operation appends. A claim and a finish append one record
/// each.
fn records(op: Op) -> u32 {
    op.item().map_or(1, |item| item.effects.max(1))
}

impl Guard for Stream {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let tail = tail(state);
        let append = Admission::Accept {
            fence: None,
            put: Some(Put::permanent(Key::Tail, tail.saturating_add(records(op)))),
        };
        match op {
            // A claim reads the tail and appends a record there in one step.
            Op::Raise(_) => append,
            Op::Read | Op::Scan | Op::Requeue(_) => Admission::ACCEPT,
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                let expected = precondition.version().0;
                if expected == tail {
                    append
                } else {
                    Admission::Reject(Rejection::Offset { expected, tail })
                }
            }
        }
    }
    fn version(&self, state: &StoreState, _op: Op) -> Option<Version> {
        Some(Version(tail(state)))
    }
    /// A new leader starts with a record of its own. This moves the tail, so the next write with
    /// the old tail is rejected, even from the only writer.
    fn on_restart(&self, state: &StoreState) -> Option<Put> {
        Some(Put::permanent(Key::Tail, tail(state).saturating_add(1)))
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        match op {
            Op::Write(precondition, _) | Op::Part(precondition, _) | Op::Finish(precondition) => {
                Some(format!("offset {}", precondition.version().0))
            }
            _ => None,
        }
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match self.describe_precondition(op) {
            Some(offset) => format!("{offset} was the tail"),
            None => "the claim appends a record at the tail".into(),
        }
    }
    fn shows(&self, state: &StoreState) -> Vec<(String, String)> {
        vec![("tail".into(), format!("offset {}", tail(state)))]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StateEntry;
    use crate::fixtures::{claim, row_with_version, write};

    fn with_tail(value: u32) -> StoreState {
        let mut state = row_with_version(1);
        state.put(StateEntry { key: Key::Tail, value, expires_at: None });
        state
    }

    fn appended(admission: Admission) -> Option<u32> {
        match admission {
            Admission::Accept { put, .. } => put.map(|put| put.value),
            Admission::Replay | Admission::Retry(_) | Admission::Reject(_) => None,
        }
    }

    #[test]
    fn a_batch_is_appended_at_the_tail_and_nowhere_else() {
        let state = with_tail(10);
        let number_of_records = write(None, 10).item().expect("a write has an item").effects;
        assert_eq!(appended(Stream.admit(&state, write(None, 10))), Some(10 + number_of_records));
        for expected in [0, 9, 11] {
            let rejection = Rejection::Offset { expected, tail: 10 };
            assert_eq!(Stream.admit(&state, write(None, expected)), Admission::Reject(rejection));
        }
    }

    #[test]
    fn its_own_retry_is_refused() {
        let first = appended(Stream.admit(&with_tail(10), write(None, 10))).expect("accepted at the tail");
        let again = Stream.admit(&with_tail(first), write(None, 10));
        assert_eq!(again, Admission::Reject(Rejection::Offset { expected: 10, tail: first }));
    }

    #[test]
    fn a_new_generation_moves_the_tail() {
        assert_eq!(Stream.on_restart(&with_tail(10)).map(|put| put.value), Some(11));
    }

    #[test]
    fn a_claim_moves_the_tail() {
        assert_eq!(appended(Stream.admit(&with_tail(10), claim(None))), Some(11));
    }
}
