//! A row in an SQL database, which a transaction locks before it reads and writes.
//!
//! With a fence, each transaction locks the fence row (`SELECT … FOR UPDATE`, or an `UPDATE` of the
//! row). Other transactions wait for the row lock and then read the committed fence, so no write
//! can come between the check and the write of a transaction. The database can also exclude other
//! workers without a lock service, in three ways ([`ClaimMethod`]).

use format::check::Check;
use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::properties::CLAIMED_ROW;
use crate::risks::{self, Risks};
use crate::settings::KindSettings;
use crate::{
    Admission, CheckWords, Concurrency, Durations, Equal, FencedRow, Guard, Kind, Op, Properties, Rejection,
    RowState, SampleLock, SampleStart, StoreCheck, StoreSample, StoreState, Token, Version, guard,
};

/// An SQL database. Each transaction locks the fence row before it checks the token, and other
/// transactions wait.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Decision about a write whose token equals the fence.
    #[serde(default)]
    equal_token: Option<Equal>,
    /// Method by which a worker claims the row. Default: "fence".
    #[serde(default)]
    claim: Option<ClaimMethod>,
    /// The setting idle_in_transaction_session_timeout: time for which a transaction may hold the row
    /// lock without a statement before the server ends its session. Default: no limit. For `sql` with `claim = "row-lock"`.
    #[serde(default)]
    idle_timeout: Option<Dur>,
    /// Duration of a transaction. Default: "5ms", or "0s" with `kafka`.
    #[serde(default)]
    transaction_time: Option<Dur>,
}

/// Default duration of a transaction.
const TRANSACTION_TIME: Span = Span::from_millis(5);

impl KindSettings for Settings {
    const ABOUT: &'static str = "An SQL database. Each transaction locks the fence row first; others wait.";

    fn build(&self) -> Kind {
        Kind::Sql(Sql {
            claim_method: self.claim.unwrap_or_default(),
            fence: FencedRow { equal: self.equal_token.unwrap_or_default(), ttl: None },
            transaction: self.transaction_time.map_or(TRANSACTION_TIME, |time| time.0),
            idle: self.idle_timeout.map(|timeout| timeout.0),
        })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(SampleStart::Claims.of(sample!("sql.sql", Run, Fence, ClaimFirst, ClaimAtStart, SendToken)))
    }
    fn durations(&self) -> Durations {
        Durations {
            write_time: self.transaction_time.map(|time| (StoreKey::TRANSACTION_TIME, time)),
            idle_timeout: self.idle_timeout,
            ..Durations::default()
        }
    }
    fn check(&self, check: &mut Check<'_>) {
        check.delay("transaction_time", self.transaction_time);
        check.interval("idle_timeout", self.idle_timeout);
        check.delay("idle_timeout", self.idle_timeout);
        let claim = self.claim.unwrap_or_default();
        if self.idle_timeout.is_some() && claim != ClaimMethod::RowLock {
            let message = "no transaction stays open while the worker works";
            check.report_with_hint(
                "idle_timeout",
                message.to_owned(),
                Some("use `claim = \"row-lock\"`".to_owned()),
            );
        }
        if self.transaction_time.is_some() && claim == ClaimMethod::RowLock {
            let message =
                "a transaction that holds the row lock lasts until the worker finishes: remove this key";
            check.report("transaction_time", message);
        }
        if self.equal_token.is_some() && claim != ClaimMethod::Fence {
            check.report("equal_token", "this store compares no tokens: remove this key");
        }
    }
    fn risks(&self, name: &str, all: &mut Risks) {
        risks::equal_token(name, self.equal_token, all);
    }
    fn reset(&mut self, key: StoreKey) {
        match key {
            StoreKey::EQUAL_TOKEN => self.equal_token = None,
            StoreKey::TRANSACTION_TIME => self.transaction_time = None,
            _ => {}
        }
    }
}

const WITH_FENCE: Properties = Properties {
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
const WITH_CLAIM: Properties = Properties {
    check: StoreCheck::Claim,
    words: CheckWords::new("checks claims", "accepts one claim of the row", "row is taken"),
    ..WITH_FENCE
};
const WITH_ROW_LOCK: Properties = Properties {
    words: CheckWords::new("row lock", "lets one transaction lock the row", "no transaction"),
    ..WITH_CLAIM
};
const WITH_UNIQUE_KEY: Properties = Properties { words: CheckWords::UNIQUE_KEY, ..WITH_CLAIM };

/// Method by which a worker claims a row in an SQL database.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ClaimMethod {
    /// The worker raises the fence to its token.
    #[default]
    Fence,
    /// A transaction locks the row (SELECT … FOR UPDATE) until the work is finished. Other workers
    /// wait, and no write is visible before the commit.
    RowLock,
    /// An update succeeds only while the row is queued, which is true for one worker. Later writes
    /// require that the row still names the worker as its owner.
    ConditionalUpdate,
    /// An insert into a table with a unique key fails for the second worker. Later writes are not
    /// checked.
    UniqueKey,
}

/// Version that a worker sends after its conditional update has claimed the row.
const OWN: Version = Version(1);

/// A row that is locked during a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Sql {
    pub claim_method: ClaimMethod,
    /// Configuration of the fence, for [`ClaimMethod::Fence`].
    pub fence: FencedRow,
    /// Duration of a transaction, except for [`ClaimMethod::RowLock`].
    pub transaction: Span,
    /// Maximum time that a transaction may wait for its next statement, for [`ClaimMethod::RowLock`].
    pub idle: Option<Span>,
}

impl Sql {
    fn claim(self, state: &StoreState, taken: Rejection) -> Admission {
        if state.row.state == RowState::Queued { Admission::ACCEPT } else { Admission::Reject(taken) }
    }
}

impl Guard for Sql {
    fn properties(&self) -> &'static Properties {
        match self.claim_method {
            ClaimMethod::Fence => &WITH_FENCE,
            ClaimMethod::RowLock => &WITH_ROW_LOCK,
            ClaimMethod::ConditionalUpdate => &WITH_CLAIM,
            ClaimMethod::UniqueKey => &WITH_UNIQUE_KEY,
        }
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        match (self.claim_method, op) {
            (ClaimMethod::Fence, _) => self.fence.admit(state, op),
            (ClaimMethod::ConditionalUpdate, Op::Raise(_)) => self.claim(state, Rejection::NotQueued),
            (ClaimMethod::UniqueKey, Op::Raise(_)) => self.claim(state, Rejection::DuplicateKey),
            (ClaimMethod::ConditionalUpdate, _)
                if op.precondition().is_some_and(|precondition| precondition.version() != OWN) =>
            {
                Admission::Reject(Rejection::NotClaimant)
            }
            // With `RowLock`, only the transaction that holds the row lock gets here. With
            // `UniqueKey`, nothing checks a write.
            (ClaimMethod::RowLock | ClaimMethod::ConditionalUpdate | ClaimMethod::UniqueKey, _) => {
                Admission::ACCEPT
            }
        }
    }
    fn version(&self, _shelf: &StoreState, op: Op) -> Option<Version> {
        (self.claim_method == ClaimMethod::ConditionalUpdate && matches!(op, Op::Raise(_))).then_some(OWN)
    }
    fn concurrency(&self) -> Option<Concurrency> {
        Some(match self.claim_method {
            ClaimMethod::RowLock => Concurrency::Session { idle: self.idle },
            ClaimMethod::Fence | ClaimMethod::ConditionalUpdate | ClaimMethod::UniqueKey => {
                Concurrency::RowLock(self.transaction)
            }
        })
    }
    fn initial_fence(&self) -> Option<Token> {
        if self.claim_method == ClaimMethod::Fence { self.fence.initial_fence() } else { None }
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        let precondition = op.precondition()?;
        match self.claim_method {
            ClaimMethod::Fence => self.fence.describe_precondition(op),
            ClaimMethod::RowLock => Some("the row lock".into()),
            ClaimMethod::ConditionalUpdate if precondition.version() == OWN => Some("its claim".into()),
            ClaimMethod::ConditionalUpdate | ClaimMethod::UniqueKey => None,
        }
    }
    fn reason(&self, op: Op, fence: Option<Token>) -> String {
        let is_claim = matches!(op, Op::Raise(_));
        match self.claim_method {
            ClaimMethod::Fence => return guard::fence_reason(op, fence),
            ClaimMethod::RowLock => "committed by the transaction that held the row lock",
            ClaimMethod::ConditionalUpdate if is_claim => "the row was queued",
            ClaimMethod::ConditionalUpdate => "the row still has its claim",
            ClaimMethod::UniqueKey if is_claim => "there was no claim with this key",
            ClaimMethod::UniqueKey => "writes are not checked against the claim",
        }
        .into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Row;
    use crate::fixtures::{claim, row_with_version, write};

    fn of(claim_method: ClaimMethod) -> Sql {
        Sql { claim_method, ..Sql::default() }
    }

    fn claimed() -> StoreState {
        StoreState::new(Row { state: RowState::Running, ..Row::default() })
    }

    #[test]
    fn of_two_conditional_updates_one_finds_the_row() {
        let sql = of(ClaimMethod::ConditionalUpdate);
        assert_eq!(sql.admit(&row_with_version(0), claim(None)), Admission::ACCEPT);
        assert_eq!(sql.admit(&claimed(), claim(None)), Admission::Reject(Rejection::NotQueued));
        assert_eq!(sql.version(&claimed(), claim(None)), Some(OWN));
        assert_eq!(sql.admit(&claimed(), write(None, OWN.0)), Admission::ACCEPT);
        assert_eq!(sql.admit(&claimed(), write(None, 0)), Admission::Reject(Rejection::NotClaimant));
    }

    #[test]
    fn a_unique_key_keeps_out_the_second_claim_and_no_write() {
        let sql = of(ClaimMethod::UniqueKey);
        assert_eq!(sql.admit(&row_with_version(0), claim(None)), Admission::ACCEPT);
        assert_eq!(sql.admit(&claimed(), claim(None)), Admission::Reject(Rejection::DuplicateKey));
        assert_eq!(sql.admit(&claimed(), write(None, 0)), Admission::ACCEPT);
    }

    #[test]
    fn only_a_fence_has_a_fence() {
        assert_eq!(of(ClaimMethod::Fence).initial_fence(), Some(Token(0)));
        assert_eq!(of(ClaimMethod::RowLock).initial_fence(), None);
    }
}
