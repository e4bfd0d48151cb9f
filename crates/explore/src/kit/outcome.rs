//! The outcome and the failures of a run. Both follow from its [`Assessment`].

use document::model::Scenario;
use kernel::ProcessId;
use scenario::facts::{Facts, WriteKind};
use scenario::{Assessment, Availability, Judged, Verdict, VerdictNumber};

/// Outcome of a run, in one word.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Outcome {
    /// No damage, and no work is abandoned.
    Safe,
    /// Work remains, and no worker can do it before the run ends.
    Stalled,
    /// The run [violates safety](Assessment::violates_safety).
    Harm,
    /// The document does not allow this value.
    Invalid,
    /// Not examined, or the run did no harm but did not settle.
    Unknown,
}

impl Outcome {
    pub const ALL: [Self; 5] = [Self::Safe, Self::Stalled, Self::Harm, Self::Invalid, Self::Unknown];

    /// Returns the outcome that the numbers of a verdict show. [`Outcome::of_settled`] also knows the assessment.
    pub fn of(verdict: &Verdict) -> Self {
        let is_given = |outcome: &Self| outcome.numbers().iter().any(|number| !number.of(verdict).is_zero());
        [Self::Harm, Self::Stalled].into_iter().find(is_given).unwrap_or(Self::Safe)
    }

    /// Returns the outcome of a run that a search has continued.
    pub fn of_settled(judged: &Judged) -> Self {
        Self::of_assessed(&judged.verdict, judged.assessment)
    }

    pub(crate) fn of_assessed(verdict: &Verdict, assessment: Assessment) -> Self {
        match assessment {
            _ if assessment.violates_safety(verdict) => Self::Harm,
            Assessment { unsettled: Some(_), .. } => Self::Unknown,
            Assessment { availability: Availability::NoProgress, .. } => Self::Stalled,
            _ => Self::Safe,
        }
    }

    /// Returns the numbers of the verdict that mean this outcome if one of them is not zero.
    pub const fn numbers(self) -> &'static [VerdictNumber] {
        match self {
            Self::Harm => &[
                VerdictNumber::Duplicates,
                VerdictNumber::Corrupting,
                VerdictNumber::LostAcks,
                VerdictNumber::UnlockedAccepted,
            ],
            Self::Stalled => &[VerdictNumber::Unfinished],
            Self::Safe | Self::Invalid | Self::Unknown => &[],
        }
    }

    /// Returns the name that reports use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Safe => "safe",
            Self::Stalled => "stalled",
            Self::Harm => "harm",
            Self::Invalid => "invalid",
            Self::Unknown => "unknown",
        }
    }
}

pub(crate) const fn violates_safety(run: &Judged) -> bool {
    run.assessment.violates_safety(&run.verdict)
}

/// Returns false if a run makes no progress, or if its stores accept nothing but claims. No fault can damage such a run.
pub(crate) fn gets_work_done(scenario: &Scenario, run: &Judged, facts: &Facts) -> bool {
    let has_written = !stores_with_work(facts).is_empty() || scenario.store.is_empty();
    run.assessment.availability != Availability::NoProgress && has_written
}

/// Returns the stores that have accepted more than claims.
pub(crate) fn stores_with_work(facts: &Facts) -> Vec<ProcessId> {
    let mut stores = Vec::new();
    for write in facts.writes.iter().filter(|write| write.accepted && write.kind != WriteKind::Raise) {
        if !stores.contains(&write.store) {
            stores.push(write.store);
        }
    }
    stores
}

/// Part of an assessment that calls for a remedy, the worst one first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Failure {
    /// See [`Assessment::is_unsafe`].
    Damage,
    NoProgress,
    Stuck,
    Lost,
}

impl Failure {
    pub const ALL: [Self; 4] = [Self::Damage, Self::NoProgress, Self::Stuck, Self::Lost];

    /// Returns true if a run has this failure.
    pub fn is_in(self, assessment: Assessment) -> bool {
        match self {
            Self::Damage => assessment.is_unsafe,
            Self::NoProgress => assessment.availability == Availability::NoProgress,
            Self::Stuck => assessment.availability == Availability::Stuck,
            Self::Lost => assessment.availability == Availability::Lost,
        }
    }

    /// Returns true if a run has this failure, also behind a worse availability.
    pub fn occurs_in(self, run: &Judged) -> bool {
        match self {
            Self::Lost => run.losses > 0,
            Self::Stuck if run.missed_periods > 0 => run.is_stuck_with_missed_periods,
            Self::Stuck => run.assessment.availability >= Availability::Stuck,
            Self::Damage | Self::NoProgress => self.is_in(run.assessment),
        }
    }

    /// Returns the worst failure of a run.
    pub fn of(assessment: Assessment) -> Option<Self> {
        Self::ALL.into_iter().find(|failure| failure.is_in(assessment))
    }

    /// Returns true if a run with both failures shows only `other`, as the worse availability.
    pub(crate) fn is_hidden_by(self, other: Self) -> bool {
        other != Self::Damage && other < self
    }

    /// Returns the name in reports.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Damage => "damage",
            Self::NoProgress => "no-progress",
            Self::Stuck => "stuck",
            Self::Lost => "lost",
        }
    }
}
