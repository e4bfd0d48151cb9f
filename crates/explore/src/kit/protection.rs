//! Chooses the check that the stores of a scenario should get first. `compare` ends with it, and `fix` puts it first
//! unless a run defeats it.

use document::Document;
use document::model::Lock;
use document::remedies::{Remedy, RemedyKind, has_no_token};
use kernel::Span;

/// Lifetime of idempotency keys that protect against a fault of unknown length.
pub(crate) const KEY_RETENTION: Span = Span::from_secs(86_400);

/// The repairs of a check that a store has come before new checks.
const ORDER: [RemedyKind; 8] = [
    RemedyKind::ClaimFirst,
    RemedyKind::KeepFence,
    RemedyKind::AtomicWrite,
    RemedyKind::IdempotencyKeys,
    RemedyKind::LongerRetention,
    RemedyKind::Fence,
    RemedyKind::Versions,
    RemedyKind::UniqueKey,
];

pub(crate) fn protection(document: &Document) -> Option<Remedy> {
    let scenario = document.scenario().ok()?;
    // A restart or a failover can set a counter in Redis back.
    let is_redis = matches!(scenario.lock, Lock::Redis(_) | Lock::RedisReplicated(_) | Lock::Redlock(_));
    let has_rising_tokens = !has_no_token(&scenario) && !is_redis;
    let mut kinds = ORDER.into_iter().filter(|kind| *kind != RemedyKind::Fence || has_rising_tokens);
    kinds.find_map(|kind| document.remedy(&scenario, kind, Some(KEY_RETENTION)))
}
