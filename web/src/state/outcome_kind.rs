//! The outcomes that a strip tells apart.

use explore::Interval;
use scenario::{Run, Tone};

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

    /// Returns the outcome of a run, if it is a sought one.
    pub(crate) fn sought_in(run: &Run) -> Option<Self> {
        if run.assessment.tone() == Tone::Bad {
            Some(Self::Damage)
        } else {
            (run.verdict.stale_rejected > 0).then_some(Self::Rejected)
        }
    }

    /// Returns true for the outcomes that users look for. A drag snaps to them, and they are named even if narrow.
    pub(crate) fn is_sought(self) -> bool {
        matches!(self, Self::Damage | Self::Rejected)
    }
}
