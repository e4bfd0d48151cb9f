//! The outcomes that a strip tells apart.

use explore::{Interval, Strip};
use scenario::{Tone, Verdict};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OutcomeKind {
    Damage,
    Rejected,
    HeldUp,
    /// A store accepts a stale write, which does no damage.
    Accepted,
    NoStaleWrite,
    /// No damage, between samples with and without a stale write.
    Harmless,
}

impl OutcomeKind {
    /// The most important one first.
    pub(crate) const ALL: [Self; 6] =
        [Self::Damage, Self::Rejected, Self::HeldUp, Self::Accepted, Self::NoStaleWrite, Self::Harmless];

    /// Returns `None` if the values are invalid or their outcome is unknown.
    pub(crate) fn of(interval: &Interval) -> Option<Self> {
        let tone = interval.tone()?;
        Some(if tone == Tone::Bad {
            Self::Damage
        } else if interval.rejects_stale_writes() {
            Self::Rejected
        } else if tone == Tone::Fault {
            Self::HeldUp
        } else if interval.least.stale_accepted > 0 {
            Self::Accepted
        } else if interval.most.stale_accepted + interval.most.stale_rejected == 0 {
            Self::NoStaleWrite
        } else {
            Self::Harmless
        })
    }

    /// Returns the sought outcome that a run has without the fault of a strip, unless some start time makes it worse.
    pub(crate) fn regardless_of_fault(strip: &Strip, tone: Tone, without: Verdict) -> Option<Self> {
        let kind = if tone == Tone::Bad {
            Self::Damage
        } else {
            (without.stale_rejected > 0).then_some(Self::Rejected)?
        };
        let is_worse = |Interval { most, .. }: &Interval| {
            most.duplicates > without.duplicates || most.corrupting > without.corrupting
        };
        let mut of_kind = strip.intervals().iter().filter(|interval| Self::of(interval) == Some(kind));
        (!of_kind.any(is_worse)).then_some(kind)
    }

    /// Returns true for the outcomes that users look for. A drag snaps to them, and they are named even if narrow.
    pub(crate) fn is_sought(self) -> bool {
        matches!(self, Self::Damage | Self::Rejected)
    }
}
