//! The ways to judge a record, as documents choose them.

use super::ExpiryRule;
use crate::kinds::prelude::*;

/// Condition under which a candidate takes over a lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Takeover {
    /// The record has not changed for the lease duration, on the candidate's monotonic clock.
    #[default]
    Unchanged,
    /// The time of the last renewal plus the lease duration and `clock_margin` has passed on the
    /// candidate's wall clock.
    Timestamp,
    /// The record has not changed for the lease duration, on the candidate's wall clock, as in Patroni.
    UnchangedOnWall,
}

impl Takeover {
    /// Returns the rule by which a candidate judges a record. `unchanged` is the library's own.
    pub(crate) const fn rule(self, margin: Span, unchanged: ExpiryRule) -> ExpiryRule {
        match self {
            Self::Unchanged => unchanged,
            Self::UnchangedOnWall => ExpiryRule::ElapsedOnWall,
            Self::Timestamp => ExpiryRule::Timestamp { margin },
        }
    }

    pub(crate) const fn expiry(self, margin: Span, key: LockKey) -> Expiry {
        match self {
            Self::Unchanged => Expiry::Observed(ClockKind::Monotonic),
            Self::UnchangedOnWall => Expiry::Observed(ClockKind::Wall),
            Self::Timestamp => Expiry::Timestamp { margin, keeps_latest: false, key },
        }
    }

    pub(crate) fn risks(self, reset: Reset, all: &mut Risks) {
        let (remedy, cause) = match self {
            Self::Unchanged => return,
            Self::UnchangedOnWall => {
                (RemedyKind::MonotonicLease, "candidates measure leases with their wall clocks")
            }
            Self::Timestamp => (RemedyKind::OneClock, "leases expire by the workers' wall clocks"),
        };
        all.push_mut(Risk::new("takeover", reset)).remedy(remedy, "unchanged").cause(Sign::EarlyGrant, cause);
    }
}
