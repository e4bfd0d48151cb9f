//! The ways to take a lock, as documents choose them.

use super::{Protocol, ReleaseRule};
use crate::kinds::prelude::*;

/// Way in which a worker takes a lock in Redis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "RedisClaim"))]
#[serde(rename_all = "kebab-case")]
pub enum ClaimRule {
    /// `SET key value NX PX ttl`.
    #[default]
    Atomic,
    /// `SETNX`, then `EXPIRE`. A crash in between leaves a key that never expires.
    SetThenExpire,
    /// `GET`, then `SET` if there was no key. Two workers can do both at the same time.
    CheckThenSet,
}

impl ClaimRule {
    pub(crate) fn risks(self, reset: Reset, all: &mut Risks) {
        let (sign, cause, warning) = match self {
            Self::Atomic => return,
            Self::CheckThenSet => (
                Sign::EarlyGrant,
                "claims read and write in two steps",
                "Two workers can find the lock free at the same time, and both take it.",
            ),
            Self::SetThenExpire => (
                Sign::NoHolder,
                "claims set the key and its expiry in two steps",
                "A worker that crashes between the two requests leaves a key that never expires.",
            ),
        };
        all.push_mut(Risk::new("claim", reset))
            .remedy(RemedyKind::AtomicClaim, "atomic")
            .cause(sign, cause)
            .warning(Rule::ClaimInSteps, warning);
    }
}

/// Way in which a worker takes a lock that is stored in a row or an item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum RowClaim {
    /// One conditional write.
    #[default]
    Atomic,
    /// A read, and a write without a condition if the lock was free. Two workers can do both at the same
    /// time.
    CheckThenWrite,
}

impl RowClaim {
    pub(crate) const fn rule(self) -> ClaimRule {
        match self {
            Self::Atomic => ClaimRule::Atomic,
            Self::CheckThenWrite => ClaimRule::CheckThenSet,
        }
    }

    pub(crate) fn client(self) -> ClientKind {
        ClientKind::Claim(Protocol::in_steps(self.rule(), ReleaseRule::Atomic))
    }
}
