//! Rates a run by itself. The tones of reports and figures follow from its colour.

use document::model::Data;
use kernel::Span;

use super::{Assessment, Assessor, Finding, Findings, Tone};
use crate::facts::IncidentKind;

/// Colour of a `scenario::Banner`. It rates one run, and says nothing about other faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Colour {
    /// None of the others.
    #[default]
    Neutral,
    /// A store has stopped a stale or repeated write.
    Green,
    /// The run has other trouble than damage, or has not settled.
    Amber,
    /// The run [is unsafe](Assessment::is_unsafe).
    Red,
}

impl Colour {
    /// Returns the tone with this colour.
    pub const fn tone(self) -> Tone {
        match self {
            Self::Neutral => Tone::Plain,
            Self::Green => Tone::Good,
            Self::Amber => Tone::Fault,
            Self::Red => Tone::Bad,
        }
    }
}

/// The reason for a run's colour: the first of these that applies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Rating {
    Unsafe,
    /// The work has suffered, or a write or a grant has gone wrong.
    Trouble,
    StaleWriteStopped,
    LateWrite,
    /// The run has not settled.
    Open,
    ConcurrentWork,
    RepeatedWriteStopped,
    Calm,
}

impl Rating {
    pub fn of(assessor: &Assessor<'_>, assessment: Assessment, findings: &Findings) -> Self {
        let stops_stale_write = matches!(findings.first(), Finding::StaleRejected | Finding::StaleReplayed);
        let mut incidents = assessor.activity.facts.incidents.iter();
        if assessment.is_unsafe {
            Self::Unsafe
        } else if assessment.tone() == Tone::Fault || findings.iter().any(Finding::is_anomaly) {
            Self::Trouble
        } else if stops_stale_write && assessment.data == Data::Intact {
            Self::StaleWriteStopped
        } else if findings.size(Finding::LateWrite) > 0 {
            Self::LateWrite
        } else if assessment.unsettled.is_some() {
            Self::Open
        } else if assessor.verdict.concurrent_work > Span::ZERO {
            Self::ConcurrentWork
        } else if incidents.any(|incident| matches!(incident.what, IncidentKind::Replayed { .. })) {
            Self::RepeatedWriteStopped
        } else {
            Self::Calm
        }
    }

    pub const fn colour(self) -> Colour {
        match self {
            Self::Unsafe => Colour::Red,
            Self::Trouble | Self::LateWrite | Self::Open | Self::ConcurrentWork => Colour::Amber,
            Self::StaleWriteStopped | Self::RepeatedWriteStopped => Colour::Green,
            Self::Calm => Colour::Neutral,
        }
    }

    /// Returns `Headline::tone`, which rates the design. It also warns of risks, and only a search
    /// makes it good.
    pub fn tone_before_search(self, assessor: &Assessor<'_>) -> Tone {
        let has_unstopped_work =
            assessor.verdict.concurrent_work > Span::ZERO && self != Self::StaleWriteStopped;
        if self == Self::Unsafe {
            Tone::Bad
        } else if self == Self::Trouble || has_unstopped_work || assessor.unchecked_store().is_some() {
            Tone::Fault
        } else {
            Tone::Plain
        }
    }
}
