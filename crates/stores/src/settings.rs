//! What the settings of each kind of store must provide.

use format::advice::Sample;
use format::check::Check;
use format::read::{Keys, Read};
use format::{Dur, StoreKey};
use kernel::Span;

use crate::risks::Risks;
use crate::{Idempotency, Kind};

/// The keys of one kind of store, as a document states them. All of them are optional.
///
/// The comment of the type describes the kind in the JSON Schema. If several kinds have a key, the first of them in
/// the registry describes it. The methods with a default concern only the kind's own keys.
pub(crate) trait KindSettings: Read + Keys {
    /// Description in one line.
    const ABOUT: &'static str;

    /// Returns the guard, with defaults for the keys that are not stated.
    fn build(&self) -> Kind;

    /// Returns real code for the store, if there is any.
    fn sample(&self, lock: SampleLock) -> Option<StoreSample>;

    fn durations(&self) -> Durations {
        Durations::default()
    }

    /// Reports invalid values. `check_gap` and `fence_ttl` are checked for all kinds.
    fn check(&self, _check: &mut Check<'_>) {}

    /// Adds the risky settings of a store with this name.
    fn risks(&self, _name: &str, _all: &mut Risks) {}

    /// Gives a risky key or a duration the value with which it causes no failure.
    fn reset(&mut self, _key: StoreKey) {}

    /// Returns the names of the store's further processes.
    fn nodes(&self) -> &[String] {
        &[]
    }

    /// Fills in the defaults that depend on the name of the store.
    fn resolve(&mut self, _name: &str) {}
}

/// The durations that a document states for a store.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Durations {
    /// Time between the check of a write and the write itself.
    pub check_gap: Option<Dur>,
    /// Time after which the store forgets what keeps earlier holders out.
    pub fence_ttl: Option<Dur>,
    /// Time until a write takes effect, with its key.
    pub write_time: Option<(StoreKey, Dur)>,
    /// Time between the effect of a write and its answer.
    pub response_delay: Option<Dur>,
    /// Time after which the store ends an idle transaction.
    pub idle_timeout: Option<Dur>,
    /// Times for which the store keeps idempotency keys.
    pub idempotency: Option<Idempotency>,
}

/// Returns a duration whose default is zero.
pub(crate) fn or_zero(duration: Option<Dur>) -> Span {
    duration.map_or(Span::ZERO, |duration| duration.0)
}

/// Checks the time for which a store keeps an entry.
pub(crate) fn check_lifetime(check: &mut Check<'_>, key: &str, lifetime: Option<Dur>) {
    if lifetime.is_some_and(|lifetime| lifetime.0 == Span::ZERO) {
        check.report(key, "the duration must be more than 0s");
    }
}

/// Real code for a store.
#[derive(Clone, Copy, Debug)]
pub struct StoreSample {
    pub sample: Sample,
    pub start: SampleStart,
}

/// What a sample does with its store before the work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SampleStart {
    Claims,
    /// It reads the value that its writes depend on, and does not claim.
    ReadsVersion,
    /// It reads what is done.
    ReadsProgress,
    /// Nothing, so it repeats what is done.
    StartsOver,
    /// Nothing, because the store recognises what is done.
    ReliesOnKeys,
}

impl SampleStart {
    pub(crate) const fn of(self, sample: Sample) -> StoreSample {
        StoreSample { sample, start: self }
    }
}

/// The lock of the other sample, as a statement in the same database finds it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SampleLock {
    /// The store's database does not have the lock.
    Elsewhere,
    LeaseRow,
    /// The lock belongs to the connection.
    Connection,
    /// The lock belongs to the transaction.
    Transaction,
}
