//! The lock service. Each kind is a module of `locks`, with its settings.

pub use locks::copies::{ASSUMED_LAG, DOWN_AFTER};
pub use locks::{
    Anchor, Backoff, ClientDefaults, ClockKind, Connection, Expiry, Feature, GiveUp, Hold, KINDS, Kind, Lock,
    LossAction, LostClaim, Reads, Shape, Tokens, WaitSupport,
};

/// Returns the names of the kinds with a feature.
pub(crate) fn kinds_with(feature: Feature) -> Vec<&'static str> {
    KINDS.iter().filter(|kind| kind.has(feature)).map(|kind| kind.name).collect()
}
