//! An external API, which cannot compare tokens.
//!
//! With idempotency keys, the API stores each result under a key derived from the item, which is
//! the same for every worker, and answers a retry with the stored result. During a call, the key
//! has a marker. The marker must expire, or a crashed call would block its key forever. If the
//! marker expires before the result is stored, the effect can happen twice.

use format::base::limits::DURATION_MAX;
use format::check::Check;
use format::{Dur, StoreKey, sample};
use kernel::Span;

use crate::properties::CLAIMED_ROW;
use crate::settings::{KindSettings, check_lifetime, or_zero};
use crate::{
    Admission, CheckWords, Concurrency, Durations, Guard, Item, Key, Kind, Op, Properties, Put, RetryReason,
    SampleLock, SampleStart, StoreCheck, StoreSample, StoreState, Token,
};

/// A third-party API, with or without idempotency keys. Each item has its own key, and the API
/// answers a retry with the stored result.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Settings {
    /// Idempotency keys of the API. Default: none, the API executes every request.
    #[serde(default)]
    idempotency: Option<Idempotency>,
    /// Time between the effect of a call and its answer. Default: "0s".
    #[serde(default)]
    response_delay: Option<Dur>,
}

/// Idempotency keys of an external API, measured with the API's own wall clock.
#[derive(Clone, Copy, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Idempotency {
    /// Time for which the API stores a result. At most "10000h", which stands for a unique key that never expires.
    pub retention: Dur,
    /// Time for which a call counts as in progress. If it has no result by then, the API executes a
    /// retry again. Default: "60s".
    #[serde(default)]
    pub in_progress_timeout: Option<Dur>,
}

impl Idempotency {
    /// Returns the time for which a call counts as in progress.
    pub fn in_progress(&self) -> Span {
        self.in_progress_timeout.map_or(Span::from_secs(60), |timeout| timeout.0)
    }

    /// Returns true for the longest retention, which stands for a unique key in a table.
    pub fn never_expires(&self) -> bool {
        self.retention.0 >= DURATION_MAX
    }
}

impl KindSettings for Settings {
    const ABOUT: &'static str = "A third-party API without a fence, with or without idempotency keys.";

    fn build(&self) -> Kind {
        Kind::ExternalApi(ExternalApi {
            idempotency: self
                .idempotency
                .map(|keys| KeyTtls { keep: keys.retention.0, marker: keys.in_progress() }),
            call: or_zero(self.response_delay),
        })
    }
    fn sample(&self, _lock: SampleLock) -> Option<StoreSample> {
        Some(if self.idempotency.is_some_and(|keys| keys.never_expires()) {
            SampleStart::ReliesOnKeys.of(sample!("unique-key.sql", Run, UniqueKey))
        } else {
            SampleStart::ReliesOnKeys.of(sample!("external-api.sh", Mocked, IdempotencyKeys))
        })
    }
    fn durations(&self) -> Durations {
        Durations {
            response_delay: self.response_delay,
            idempotency: self.idempotency,
            ..Durations::default()
        }
    }
    fn check(&self, check: &mut Check<'_>) {
        check.delay("response_delay", self.response_delay);
        if let Some(keys) = self.idempotency {
            check_lifetime(check, "idempotency.retention", Some(keys.retention));
            check_lifetime(check, "idempotency.in_progress_timeout", keys.in_progress_timeout);
        }
    }
    fn reset(&mut self, key: StoreKey) {
        match key {
            StoreKey::RESPONSE_DELAY => self.response_delay = None,
            StoreKey::IDEMPOTENCY if let Some(keys) = &mut self.idempotency => {
                keys.retention = Dur(DURATION_MAX);
                keys.in_progress_timeout = Some(keys.retention);
            }
            _ => {}
        }
    }
}

const WITHOUT_KEYS: Properties = Properties {
    check: StoreCheck::Nothing,
    can_reject: false,
    claim_excludes: false,
    only_appends: false,
    makes_ids: false,
    is_replicated: false,
    fence_switch: None,
    words: CheckWords::NO_FENCE,
    claimed: CLAIMED_ROW,
    replays: None,
};
const WITH_KEYS: Properties = Properties {
    check: StoreCheck::IdempotencyKey,
    words: CheckWords::new("checks idempotency keys", "checks the idempotency key", "key known"),
    replays: Some("returns the stored result"),
    ..WITHOUT_KEYS
};

/// Carries out every call. With idempotency keys, carries out each item once.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ExternalApi {
    /// Idempotency keys; `None` if the API does not support them.
    pub idempotency: Option<KeyTtls>,
    /// Time between the effect of a call and its answer.
    pub call: Span,
}

/// TTLs of idempotency keys, measured by the API's wall clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct KeyTtls {
    /// TTL of a stored result.
    pub keep: Span,
    /// TTL of the marker of a call in progress.
    pub marker: Span,
}

const IN_PROGRESS: u32 = 0;
const STORED: u32 = 1;

impl Guard for ExternalApi {
    fn properties(&self) -> &'static Properties {
        if self.idempotency.is_some() { &WITH_KEYS } else { &WITHOUT_KEYS }
    }
    fn admit(&self, state: &StoreState, op: Op) -> Admission {
        let (Some(item), Some(idempotency)) = (op.item(), self.idempotency) else { return Admission::ACCEPT };
        match state.get(Key::Item(item.number)) {
            Some(IN_PROGRESS) => Admission::Retry(RetryReason::InProgress),
            Some(_) => Admission::Replay,
            None => {
                let marker =
                    Put { key: Key::Item(item.number), value: IN_PROGRESS, ttl: Some(idempotency.marker) };
                let put = if self.call == Span::ZERO { self.result(item) } else { Some(marker) };
                Admission::Accept { fence: None, put }
            }
        }
    }
    fn concurrency(&self) -> Option<Concurrency> {
        Some(Concurrency::Call(self.call))
    }
    fn result(&self, item: Item) -> Option<Put> {
        let keep = self.idempotency?.keep;
        Some(Put { key: Key::Item(item.number), value: STORED, ttl: Some(keep) })
    }
    fn describe_precondition(&self, op: Op) -> Option<String> {
        let item = op.item().filter(|_| self.idempotency.is_some())?;
        Some(format!("key {}", item.number + 1))
    }
    fn reason(&self, op: Op, _fence: Option<Token>) -> String {
        match self.describe_precondition(op) {
            Some(key) => format!("no result is stored for {key}"),
            None => "the API does not check tokens".into(),
        }
    }
    fn shows(&self, state: &StoreState) -> Vec<(String, String)> {
        let count = |wanted| state.entries().filter(|entry| entry.value == wanted).count().to_string();
        match self.idempotency {
            Some(_) => vec![
                ("keys in progress".into(), count(IN_PROGRESS)),
                ("results stored".into(), count(STORED)),
            ],
            None => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use kernel::Wall;

    use super::*;
    use crate::StateEntry;
    use crate::fixtures::{row_with_version, write};

    fn with_keys(call: Span) -> ExternalApi {
        let idempotency = KeyTtls { keep: Span::from_secs(3_600), marker: Span::from_secs(60) };
        ExternalApi { idempotency: Some(idempotency), call }
    }

    #[test]
    fn without_keys_a_repeat_is_done_again() {
        let state = row_with_version(1);
        assert_eq!(ExternalApi::default().admit(&state, write(None, 0)), Admission::ACCEPT);
    }

    #[test]
    fn a_repeat_waits_while_the_call_is_in_progress_and_then_gets_its_result() {
        let api = with_keys(Span::from_secs(2));
        let mut state = row_with_version(1);
        let Admission::Accept { put: Some(marker), .. } = api.admit(&state, write(None, 0)) else {
            panic!("the API rejected a call with a new key")
        };
        assert_eq!((marker.value, marker.ttl), (IN_PROGRESS, Some(Span::from_secs(60))));
        let put = |state: &mut StoreState, put: Put| {
            let expires_at = put.ttl.map(|_| Wall::from_micros(60_000_000));
            state.put(StateEntry { key: put.key, value: put.value, expires_at });
        };
        put(&mut state, marker);
        assert_eq!(api.admit(&state, write(None, 0)), Admission::Retry(RetryReason::InProgress));
        let mut died = state.clone();
        let item = write(None, 0).item().expect("a write has an item");
        put(&mut state, api.result(item).expect("the API has idempotency keys"));
        assert_eq!(api.admit(&state, write(None, 0)), Admission::Replay);
        // A crashed call leaves a marker. When the marker expires, the API has no record of the
        // call.
        died.expire(Wall::from_micros(60_000_000));
        assert!(matches!(api.admit(&died, write(None, 0)), Admission::Accept { .. }));
    }
}
