//! Tells a flaw of the lock or the fence from a holder that repeats its own write.

use document::model::{Lock, Scenario};
use scenario::facts::Facts;
use scenario::{Data, Judged, Trial};

use super::outcome::{Failure, violates_safety};

/// Way in which a run violates safety. A search reports the greatest one that it finds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Violation {
    /// All damage comes from workers that sent a write again. No lock prevents that.
    RepeatedWrite,
    /// The lock service has lost a grant, but no data is damaged.
    LostGrant,
    /// Any other damage, or two workers that work at once without a common store.
    Unsafe,
}

/// The runs that a search looks for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Sought {
    /// A lost grant counts too, but a sweep goes on after it, because another run can still do damage.
    AnyViolation,
    /// Only unsafe runs, and no lost grant without consequences.
    Damage,
    /// Only effects that are applied twice.
    Duplicates,
    /// The worst [harm](Harm), after which no run can be worse.
    WorstHarm,
    /// A worker applies its own write twice, or its late write replaces its newer one.
    OwnRetry,
    /// This failure, or [damage](Sought::Damage).
    Failure(Failure),
    /// No failure, but the run in which nobody works for the longest time.
    LongestIdle,
}

/// Reason for which a run is unsafe, the worst one last. A write that its own worker repeats does not count.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Harm {
    None,
    /// Every worker gets the lock at once. No run counts that as a lost grant, although it has the same effect.
    NoLock,
    LostGrant,
    /// Two workers work at once, and no common store judges that.
    Unjudged,
    /// A stale write is accepted, but no effect occurs twice. Without a lock, the same write is not stale.
    StaleWrite,
    /// An effect occurs twice, or is lost.
    Effects,
}

impl Harm {
    pub(crate) const ALL: [Self; 6] =
        [Self::None, Self::NoLock, Self::LostGrant, Self::Unjudged, Self::StaleWrite, Self::Effects];

    pub(crate) fn of(run: &Judged, lock: &Lock) -> Self {
        let has_stale_write = run.verdict.corrupting + run.verdict.unlocked_accepted > 0;
        match Violation::of(run) {
            None | Some(Violation::RepeatedWrite) if lock.is_none() => Self::NoLock,
            None | Some(Violation::RepeatedWrite) => Self::None,
            Some(Violation::LostGrant) => Self::LostGrant,
            Some(Violation::Unsafe) if run.assessment.data != Data::Damaged => Self::Unjudged,
            Some(Violation::Unsafe) if has_stale_write && run.verdict.duplicates == 0 => Self::StaleWrite,
            Some(Violation::Unsafe) => Self::Effects,
        }
    }
}

impl Sought {
    pub(crate) fn violation(self, run: &Judged, facts: &Facts) -> Option<Violation> {
        match self {
            Self::AnyViolation | Self::WorstHarm | Self::OwnRetry | Self::LongestIdle => Violation::of(run),
            Self::Damage | Self::Failure(_) => match Violation::of(run) {
                Some(Violation::LostGrant) => run.assessment.is_unsafe.then_some(Violation::RepeatedWrite),
                violation => violation,
            },
            Self::Duplicates => Violation::of_duplicates(facts),
        }
    }

    /// Returns the settled run of a scenario, and its violation.
    pub(crate) fn settle(self, scenario: &Scenario) -> (Judged, Option<Violation>) {
        let (run, facts) = Trial::new(scenario).settle_with_facts();
        (run, self.violation(&run, &facts))
    }
}

impl Violation {
    const fn of(run: &Judged) -> Option<Self> {
        if !violates_safety(run) {
            return None;
        }
        if !run.assessment.is_unsafe {
            return Some(Self::LostGrant);
        }
        if !run.is_only_own_retry {
            Some(Self::Unsafe)
        } else if run.verdict.lost_acks > 0 {
            Some(Self::LostGrant)
        } else {
            Some(Self::RepeatedWrite)
        }
    }

    fn of_duplicates(facts: &Facts) -> Option<Self> {
        let duplicating = facts.writes.iter().filter(|write| write.accepted && write.duplicates > 0);
        duplicating
            .map(|write| if facts.is_own_retry(write) { Self::RepeatedWrite } else { Self::Unsafe })
            .max()
    }

    /// Returns true if another lock or fence could prevent the violation.
    pub(crate) fn is_flaw(self) -> bool {
        self != Self::RepeatedWrite
    }
}

/// Returns true if a write does damage by [repeating](Facts::is_own_retry) an earlier one.
pub(crate) fn has_repeat(facts: &Facts) -> bool {
    facts.writes.iter().any(|write| write.does_damage() && facts.is_own_retry(write))
}
