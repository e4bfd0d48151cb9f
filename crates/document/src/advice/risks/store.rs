//! Risky settings of stores.

use kernel::Span;

use super::{Risk, Sign};
use crate::advice::lint::{Rule, requires_tokens};
use crate::advice::remedies::RemedyKind as Remedy;
use crate::model::{Equal, Store, StoreKind};
use crate::text::{length, rounded_length};
use format::base::{Key as _, StoreKey};

/// Lifetime of a fence that outlasts any pause of a worker.
const FENCE_TTL_MIN: Span = Span::from_secs(86_400);

pub(super) fn risks(store: &Store) -> Vec<Risk<Store>> {
    let (name, mut all) = (&store.name, Vec::<Risk<Store>>::new());
    let has_check = store.kind != StoreKind::Unfenced;
    if let Some(gap) = store.check_gap.filter(|gap| has_check && gap.0 > Span::ZERO) {
        all.push_mut(Risk::new(StoreKey::CHECK_GAP.name(), |store| store.check_gap = None))
            .remedy(Remedy::AtomicWrite, "0s")
            .cause(Sign::StaleAccepted, &format!("writes {} after its check", rounded_length(gap.0)))
            .warning(Rule::CheckThenWrite, &format!(
                "{name} checks a write and executes it {} later. A newer holder that arrives in between goes unnoticed.",
                length(gap.0)
            ));
    }
    // The explanation of a run names the instant at which the fence expired, so this entry has no clause.
    if let Some(ttl) =
        store.fence_ttl.filter(|ttl| has_check && ttl.0 < FENCE_TTL_MIN).map(|ttl| length(ttl.0))
    {
        let text = if store.kind == StoreKind::Reservation {
            format!(
                "{name} ends a reservation {ttl} after the claim, and then accepts writes from every address. Remove this key, or keep the reservation for a day."
            )
        } else {
            format!(
                "{name} deletes its fence {ttl} after the last write, and then accepts old tokens. Remove this key, or keep the fence for a day."
            )
        };
        all.push_mut(Risk::new(StoreKey::FENCE_TTL.name(), |store| store.fence_ttl = None))
            .remedy(Remedy::KeepFence, "24h")
            .warning(Rule::FenceExpires, &text);
    }
    if has_check && store.equal_token == Some(Equal::Rejected) {
        let risk = all
            .push_mut(Risk::new(StoreKey::EQUAL_TOKEN.name(), |store| store.equal_token = None))
            .remedy(Remedy::AcceptEqualToken, "accepted")
            .cause(Sign::ValidRejected, "rejects a token that equals its fence");
        if requires_tokens(store) {
            let text = format!("{name} rejects every write of a holder that has raised the fence itself.");
            risk.warning(Rule::EqualTokenRejected, &text);
        }
    }
    if store.nonce == Some(false) {
        all.push_mut(Risk::new(StoreKey::NONCE.name(), |store| store.nonce = None))
            .remedy(Remedy::UniqueEtags, "true")
            .cause(Sign::StaleAccepted, "gives equal manifests the same ETag")
            .warning(Rule::EqualEtags, &format!(
                "Two versions of {name} with the same content have the same ETag, so a stale write can match."
            ));
    }
    if store.keep_last_timestamp == Some(false) {
        all.push_mut(Risk::new(StoreKey::KEEP_LAST_TIMESTAMP.name(), |store| store.keep_last_timestamp = None))
            .remedy(Remedy::KeepTimestamp, "true")
            .cause(Sign::Accepted, "does not keep the last timestamp")
            .warning(Rule::ForgottenTimestamp, &format!(
                "{name} forgets the last timestamp. If a clock is behind, the next worker repeats IDs of the previous one."
            ));
    }
    if store.kind == StoreKind::Kafka && store.verify_transactions != Some(true) {
        all.push_mut(Risk::new(StoreKey::VERIFY_TRANSACTIONS.name(), |store| store.verify_transactions = Some(true)))
            .remedy(Remedy::VerifyTransactions, "true")
            .cause(Sign::StaleAccepted, "does not verify the epoch of a transaction with its coordinator")
            .warning(Rule::UnverifiedTransactions, &format!(
                "{name} accepts a request that arrives after its transaction was aborted, and adds it to the next one. Kafka rejects it by default since version 3.6."
            ));
    }
    all
}
