//! Items in DynamoDB, written in transactions. Each transaction has a condition check on the fence
//! item and as many puts as fit.
//!
//! A transaction has at most 100 actions, so a larger write needs several transactions, one after
//! the other. If another worker raises the fence between them, the remaining ones are rejected, and
//! the items already written stay. If two transactions use one item at the same time, DynamoDB
//! cancels one of them, and no SDK repeats it.

use format::advice::{RemedyKind, Sign};
use format::check::Check;
use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::properties::CLAIMED_ROW;
use crate::risks::{self, Risks, risk};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Concurrency, Durations, Equal, FencedRow, Guard, Item, Key, Kind, Op, Properties,
    Put, SampleLock, SampleStart, StoreCheck, StoreSample, StoreState, Token, guard,
};

/// DynamoDB items and a fence item. Each transaction contains a condition check of the fence
/// and at most 99 puts.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Decision about a write whose token equals the fence.
    #[serde(default)]
    equal_token: Option<Equal>,
    /// Duration of a transaction.
    #[serde(default)]
    transaction_time: Option<Dur>,
    /// Condition of a put. Default: "overwrite".
    #[serde(default)]
    put_condition: Option<PutCondition>,
    /// Repeats a request that a conflict has cancelled, as only the worker's own code can. Default: false, the worker
    /// treats the exception like any rejected write.
    #[serde(default)]
    retry_conflicts: Option<bool>,
    /// Makes each read return the latest write (`ConsistentRead`). Default: false.
    #[serde(default)]
    consistent_read: Option<bool>,
    /// Time for which an eventually consistent read misses a write. Default: "100ms", an assumption. At most "1h".
    #[serde(default)]
    read_lag: Option<Dur>,
}

/// Condition of a put.
#[derive(Clone, Copy, Debug, PartialEq, Eq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum PutCondition {
    /// None: the put replaces an existing item.
    Overwrite,
    /// The item must not exist yet.
    IfAbsent,
}

/// Default duration of a transaction.
const TRANSACTION_TIME: Span = Span::from_millis(5);

/// Default lag of a read. DynamoDB documents none.
const READ_LAG: Span = Span::from_millis(100);

impl Settings {
    fn read_lag(&self) -> Span {
        if self.consistent_read == Some(true) {
            Span::ZERO
        } else {
            self.read_lag.map_or(READ_LAG, |lag| lag.0)
        }
    }
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "DynamoDB items. Each transaction of at most 100 actions checks the fence.";

    fn build(&self) -> Kind {
        Kind::Dynamodb(Dynamodb {
            fence: FencedRow { equal: self.equal_token.unwrap_or_default(), ttl: None },
            if_absent: self.put_condition == Some(PutCondition::IfAbsent),
            transaction: self.transaction_time.map_or(TRANSACTION_TIME, |time| time.0),
            retries_conflicts: self.retry_conflicts == Some(true),
            read_lag: self.read_lag(),
        })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::Claims.of(sample!("dynamodb.sh", Emulated, ClaimFirst, ClaimAtStart, SendToken)))
    }
    fn durations(&self) -> Durations {
        Durations {
            write_time: self.transaction_time.map(|time| (StoreKey::TRANSACTION_TIME, time)),
            ..Durations::default()
        }
    }
    fn check(&self, check: &mut Check<'_>) {
        check.delay("transaction_time", self.transaction_time);
        check.delay("read_lag", self.read_lag);
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        risks::equal_token(name, self.equal_token, all);
        if self.retry_conflicts != Some(true) {
            all.push_mut(risk!(StoreKey::RETRY_CONFLICTS))
                .remedy(RemedyKind::RetryConflicts, "true")
                .cause(Sign::ValidRejected, "cancels a conflicting request, which no SDK repeats");
        }
        if self.read_lag() > Span::ZERO {
            all.push_mut(risk!(StoreKey::CONSISTENT_READ))
                .remedy(RemedyKind::ConsistentRead, "true")
                .cause(Sign::Never, "answers reads from a copy that lags");
        }
    }
    fn reset(&mut self, key: StoreKey) {
        match key {
            StoreKey::EQUAL_TOKEN => self.equal_token = None,
            StoreKey::TRANSACTION_TIME => self.transaction_time = None,
            StoreKey::RETRY_CONFLICTS => self.retry_conflicts = Some(true),
            StoreKey::CONSISTENT_READ => self.consistent_read = Some(true),
            _ => {}
        }
    }
}

const OVERWRITES: Properties = Properties {
    check: StoreCheck::Token,
    can_reject: true,
    claim_excludes: true,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::TOKEN,
    claimed: CLAIMED_ROW,
    replays: None,
};
const IF_ABSENT: Properties =
    Properties { replays: Some("finds its items and writes nothing"), ..OVERWRITES };

/// Maximum number of actions in a transaction.
const ACTIONS_MAX: u32 = 100;

/// Checks a fence item in every transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Dynamodb {
    pub fence: FencedRow,
    /// If true, a put has the condition that its item does not exist.
    pub if_absent: bool,
    /// Duration of a transaction.
    pub transaction: Span,
    /// If true, workers repeat a request that a conflict has cancelled.
    pub retries_conflicts: bool,
    /// Time for which a read misses a write.
    pub read_lag: Span,
}

impl Dynamodb {
    /// Maximum number of puts in a transaction, next to the condition check.
    pub(crate) const PUTS_MAX: u32 = ACTIONS_MAX - 1;

    /// Returns the number of an item's effects that have been written. Parts are written in order.
    fn there(state: &StoreState, item: Item) -> u32 {
        state.get(Key::Puts(item.number)).unwrap_or(0)
    }
}

impl Guard for Dynamodb {
    fn properties(&self) -> &'static Properties {
        if self.if_absent { &IF_ABSENT } else { &OVERWRITES }
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let item = op.item().filter(|_| self.if_absent);
        match self.fence.compare(state, op) {
            Err(rejection) => Admission::Reject(rejection),
            Ok(_) if item.is_some_and(|item| item.first < Self::there(state, item)) => Admission::Replay,
            Ok(token) => {
                let put = |item: Item| {
                    Put::permanent(Key::Puts(item.number), item.first.saturating_add(item.effects))
                };
                Admission::Accept { fence: Some(token), put: item.map(put) }
            }
        }
    }
    fn concurrency(&self) -> Option<Concurrency> {
        Some(Concurrency::Exclusive { takes: self.transaction, is_retried: self.retries_conflicts })
    }
    fn read_lag(&self) -> Span {
        self.read_lag
    }
    fn batch_limit(&self) -> Option<u32> {
        Some(Self::PUTS_MAX)
    }
    fn initial_fence(&self) -> Option<Token> {
        self.fence.initial_fence()
    }
    fn reason(&self, op: Op, fence: Option<Token>) -> String {
        guard::fence_reason(op, fence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{row_with_fence, write};
    use crate::{Rejection, StateEntry};

    #[test]
    fn each_transaction_checks_the_fence() {
        let guard = Dynamodb::default();
        let rejection = Rejection::Fenced { token: Token(7), fence: Token(12) };
        assert_eq!(guard.admit(&row_with_fence(12), write(Some(7), 0)), Admission::Reject(rejection));
        assert!(matches!(guard.admit(&row_with_fence(12), write(Some(12), 0)), Admission::Accept { .. }));
    }

    #[test]
    fn what_is_there_is_not_put_again_if_it_must_be_absent() {
        let mut state = row_with_fence(12);
        state.put(StateEntry { key: Key::Puts(0), value: 99, expires_at: None });
        let guard = |if_absent| Dynamodb { if_absent, ..Dynamodb::default() };
        assert_eq!(guard(true).admit(&state, write(Some(12), 0)), Admission::Replay);
        assert!(matches!(guard(false).admit(&state, write(Some(12), 0)), Admission::Accept { .. }));
        // The fence is checked first: a stale writer gets a rejection, not a replay.
        assert!(matches!(guard(true).admit(&state, write(Some(7), 0)), Admission::Reject(_)));
    }

    #[test]
    fn a_chunk_of_5000_is_51_transactions() {
        assert_eq!(5_000_u32.div_ceil(Dynamodb::PUTS_MAX), 51);
        assert_eq!(10 * 5_000_u32.div_ceil(Dynamodb::PUTS_MAX), 510);
    }
}
