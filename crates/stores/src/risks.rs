//! Risky settings that several kinds of store have.

use format::advice::{RemedyKind, Risk, Rule, Sign};
use format::base::text::{length, rounded_length};
use format::{Dur, StoreKey};
use kernel::Span;

use crate::{Equal, Settings};

/// Lifetime of a fence that outlasts any pause of a worker.
const FENCE_TTL_MIN: Span = Span::from_secs(86_400);

pub(crate) type Risks = Vec<Risk<Settings>>;

/// Creates the risk of a key, to which the kind's `reset` gives its safe value.
macro_rules! risk {
    ($key:expr) => {
        format::advice::Risk::new($key.0, |settings: &mut $crate::Settings| settings.reset($key))
    };
}
pub(crate) use risk;

pub(crate) fn check_gap(name: &str, gap: Option<Dur>, all: &mut Risks) {
    let Some(Dur(gap)) = gap.filter(|gap| gap.0 > Span::ZERO) else { return };
    let text = format!(
        "{name} checks a write and executes it {} later. A newer holder that arrives in between goes unnoticed.",
        length(gap)
    );
    all.push_mut(risk!(StoreKey::CHECK_GAP))
        .remedy(RemedyKind::AtomicWrite, "0s")
        .cause(Sign::StaleAccepted, &format!("writes {} after its check", rounded_length(gap)))
        .warning(Rule::CheckThenWrite, &text);
}

/// `warning` gets the TTL as text. The explanation of a run names the instant of the expiry, so there is no clause.
pub(crate) fn fence_ttl(ttl: Option<Dur>, warning: &dyn Fn(&str) -> String, all: &mut Risks) {
    let Some(Dur(ttl)) = ttl.filter(|ttl| ttl.0 < FENCE_TTL_MIN) else { return };
    all.push_mut(risk!(StoreKey::FENCE_TTL))
        .remedy(RemedyKind::KeepFence, "24h")
        .warning(Rule::FenceExpires, &warning(&length(ttl)));
}

pub(crate) fn equal_token(name: &str, equal: Option<Equal>, all: &mut Risks) {
    if equal == Some(Equal::Rejected) {
        let text = format!("{name} rejects every write of a holder that has raised the fence itself.");
        all.push_mut(risk!(StoreKey::EQUAL_TOKEN))
            .remedy(RemedyKind::AcceptEqualToken, "accepted")
            .cause(Sign::ValidRejected, "rejects a token that equals its fence")
            .warning(Rule::EqualTokenRejected, &text);
    }
}
