//! The checks that the stores of a scenario could get, in one order. `fix` and `compare` each name the first one that survives
//! their runs.

use document::Document;
use document::model::Lock;
use document::remedies::{Remedy, RemedyKind, has_no_token};
use kernel::Span;

use super::violation::{Sought, Violation};

/// Lifetime of idempotency keys that protect against a fault of unknown length.
pub(crate) const KEY_RETENTION: Span = Span::from_secs(86_400);

/// The repairs of a check that a store has come before new checks.
const ORDER: [RemedyKind; 15] = [
    RemedyKind::ClaimFirst,
    RemedyKind::KeepFence,
    RemedyKind::AtomicWrite,
    RemedyKind::SendToken,
    RemedyKind::LastingToken,
    RemedyKind::RestoreBump,
    RemedyKind::UniqueEtags,
    RemedyKind::KeepTimestamp,
    RemedyKind::VerifyTransactions,
    RemedyKind::IdempotencyKeys,
    RemedyKind::LongerRetention,
    RemedyKind::Fence,
    RemedyKind::PutIfAbsent,
    RemedyKind::Versions,
    RemedyKind::UniqueKey,
];

/// Returns the checks that apply to a document, the most usual one first.
pub(crate) fn protections(document: &Document) -> Vec<Remedy> {
    let Ok(scenario) = document.scenario() else { return Vec::new() };
    // A restart or a failover can set a counter in Redis back.
    let is_redis = matches!(scenario.lock, Lock::Redis(_) | Lock::RedisReplicated(_) | Lock::Redlock(_));
    let has_rising_tokens = !has_no_token(&scenario) && !is_redis;
    let kinds = ORDER.into_iter().filter(|kind| *kind != RemedyKind::Fence || has_rising_tokens);
    kinds.filter_map(|kind| document.remedy(&scenario, kind, Some(KEY_RETENTION))).collect()
}

/// Returns true if a run is unsafe also with a check and the changes that it needs. Takes one simulation.
pub(crate) fn defeats(run: &Document, check: RemedyKind) -> bool {
    let protected = || {
        let mut run = run.clone();
        for kind in [check].iter().chain(check.needs()) {
            if let Some(remedy) = run.remedy(&run.scenario().ok()?, *kind, Some(KEY_RETENTION)) {
                remedy.apply(&mut run).ok()?;
            }
        }
        run.scenario().ok()
    };
    protected().is_none_or(|scenario| Sought::Damage.settle(&scenario).1 == Some(Violation::Unsafe))
}
