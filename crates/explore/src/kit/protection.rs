//! The checks that the stores of a scenario could get, in one order. `fix` and `compare` each name the first one that survives
//! their runs.

use document::Document;
use document::model::Lock;
use document::remedies::{Remedy, RemedyKind, has_no_token};
use kernel::Span;

use super::remedy_set::{changes_of, remedy_set};
use super::trial::scenario_with;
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
pub(crate) fn protections(document: &Document) -> Vec<RemedyKind> {
    let Ok(scenario) = document.scenario() else { return Vec::new() };
    // A restart or a failover can set a counter in Redis back.
    let is_redis = matches!(scenario.lock, Lock::Redis(_) | Lock::RedisReplicated(_) | Lock::Redlock(_));
    let has_rising_tokens = !has_no_token(&scenario) && !is_redis;
    let kinds = ORDER.into_iter().filter(|kind| *kind != RemedyKind::Fence || has_rising_tokens);
    kinds.filter(|kind| document.remedy(&scenario, *kind, Some(KEY_RETENTION)).is_some()).collect()
}

/// A check with the changes that it needs.
pub(crate) struct Protection {
    pub(crate) remedies: Vec<Remedy>,
    /// Number of runs that it does not repair.
    pub(crate) defeats: usize,
}

/// Returns the first protection of a document that the fewest of its unsafe runs defeat; `None` if none helps in any.
pub(crate) fn best_against(document: &Document, runs: &[&Document]) -> Option<Protection> {
    let mut best: Option<Protection> = None;
    for check in protections(document) {
        let fewest = best.as_ref().map_or(runs.len(), |best| best.defeats);
        if fewest == 0 {
            break;
        }
        let Some(remedies) = remedy_set(document, &[check], Some(KEY_RETENTION)) else { continue };
        let defeats = runs.iter().filter(|run| stays_unsafe(run, check)).take(fewest).count();
        if defeats < fewest {
            best = Some(Protection { remedies, defeats });
        }
    }
    best
}

/// Takes one simulation.
fn stays_unsafe(run: &Document, check: RemedyKind) -> bool {
    let remedies = remedy_set(run, &[check], Some(KEY_RETENTION));
    let protected = remedies.and_then(|remedies| scenario_with(run, &changes_of(&remedies)));
    protected.is_none_or(|scenario| Sought::Damage.settle(&scenario).1 == Some(Violation::Unsafe))
}
