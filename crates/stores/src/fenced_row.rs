//! A row that contains a fence. A write has the condition `fence <= :token` and sets
//! `fence = :token`.
//!
//! If the fence is stored with a TTL, the store forgets the highest token when the TTL expires, and
//! then accepts stale tokens.

use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::properties::CLAIMED_ROW;
use crate::risks::{self, Risks};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Durations, FenceSwitch, Guard, Key, Kind, Op, Properties, Put, Rejection,
    SampleLock, SampleStart, StoreCheck, StoreSample, StoreState, Token, guard,
};

/// A row with a fence: the store rejects writes with a lower token.
#[derive(Clone, Debug, Default, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub(crate) struct Settings {
    /// Decision about a write whose token equals the fence. Default: "accepted". "rejected" is an
    /// off-by-one error that locks the holder out.
    #[serde(default)]
    equal_token: Option<Equal>,
    /// Time after the last accepted write at which the store deletes the fence, measured with the
    /// wall clock of its host. Default: never. For `fenced-row`; for `reservation` the time after the claim
    /// at which the reservation ends.
    #[serde(default)]
    fence_ttl: Option<Dur>,
    /// Time between the check of a write and the write itself. Default: "0s", one atomic step.
    #[serde(default)]
    check_gap: Option<Dur>,
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "A row that stores the highest token it has seen and rejects lower ones.";

    fn build(&self) -> Kind {
        Kind::FencedRow(FencedRow {
            equal: self.equal_token.unwrap_or_default(),
            ttl: self.fence_ttl.map(|ttl| ttl.0),
        })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::Claims.of(sample!(
            "fenced-row.sql",
            Run,
            Fence,
            ClaimFirst,
            ClaimAtStart,
            SendToken,
            AtomicWrite,
            AcceptEqualToken
        )))
    }
    fn durations(&self) -> Durations {
        Durations { check_gap: self.check_gap, fence_ttl: self.fence_ttl, ..Durations::default() }
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        risks::check_gap(name, self.check_gap, all);
        let warning = |ttl: &str| {
            format!(
                "{name} deletes its fence {ttl} after the last write, and then accepts old tokens. Remove this key, or keep the fence for a day."
            )
        };
        risks::fence_ttl(self.fence_ttl, &warning, all);
        risks::equal_token(name, self.equal_token, all);
    }
    fn reset(&mut self, key: StoreKey) {
        match key {
            StoreKey::EQUAL_TOKEN => self.equal_token = None,
            StoreKey::FENCE_TTL => self.fence_ttl = None,
            StoreKey::CHECK_GAP => self.check_gap = None,
            _ => {}
        }
    }
}

const PROPERTIES: Properties = Properties {
    check: StoreCheck::Token,
    can_reject: true,
    claim_excludes: true,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: Some(FenceSwitch::On),
    words: CheckWords::TOKEN,
    claimed: CLAIMED_ROW,
    replays: None,
};

/// Decision about a write whose token equals the fence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Equal {
    /// The store accepts the write.
    #[default]
    Accepted,
    /// The store rejects the write.
    Rejected,
}

/// Rejects tokens below the highest token that the store has accepted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FencedRow {
    pub equal: Equal,
    /// TTL of the fence after the last accepted write; `None`, the correct setting, if the fence
    /// does not expire.
    pub ttl: Option<Span>,
}

impl FencedRow {
    /// Compares a write's token with the fence, and returns the new fence.
    pub(crate) fn compare(self, state: &StoreState, op: Op) -> Result<Token, Rejection> {
        let Some(token) = op.precondition().and_then(|precondition| precondition.token()) else {
            return Err(Rejection::NoToken);
        };
        let fence = state.row.fence.unwrap_or_default();
        let passes = match self.equal {
            Equal::Accepted => token >= fence,
            Equal::Rejected => token > fence,
        };
        if passes { Ok(token) } else { Err(Rejection::Fenced { token, fence }) }
    }
}

impl Guard for FencedRow {
    fn properties(&self) -> &'static Properties {
        &PROPERTIES
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let marker = self.ttl.map(|_| Put { key: Key::Fence, value: 0, ttl: self.ttl });
        match self.compare(state, op) {
            Ok(token) => Admission::Accept { fence: Some(token), put: marker },
            Err(rejection) => Admission::Reject(rejection),
        }
    }
    fn initial_fence(&self) -> Option<Token> {
        Some(Token(0))
    }
    fn reason(&self, op: Op, fence: Option<Token>) -> String {
        guard::fence_reason(op, fence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{row_with_fence, write};

    fn admit(equal: Equal, fence: u64, token: u64) -> bool {
        let guard = FencedRow { equal, ttl: None };
        let admission = guard.admit(&row_with_fence(fence), write(Some(token), 0));
        matches!(admission, Admission::Accept { fence: Some(after), .. } if after == Token(token))
    }

    #[test]
    fn lower_is_refused_equal_and_higher_pass() {
        assert!(!admit(Equal::Accepted, 12, 7));
        assert!(admit(Equal::Accepted, 12, 12));
        assert!(admit(Equal::Accepted, 12, 15));
    }

    #[test]
    fn the_fencepost_error_keeps_out_the_rightful_holder() {
        assert!(!admit(Equal::Rejected, 12, 12));
        assert!(admit(Equal::Rejected, 12, 13));
    }

    #[test]
    fn a_write_without_a_token_is_refused() {
        let admission = FencedRow::default().admit(&row_with_fence(0), write(None, 0));
        assert_eq!(admission, Admission::Reject(Rejection::NoToken));
    }
}
