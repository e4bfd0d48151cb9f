//! Rates a run by itself: its colour, and the tones that reports and figures have.

use document::model::Data;
use kernel::Span;

use super::{Assessment, Assessor, Finding, Findings, Tone};
use crate::judge::facts::IncidentKind;

/// Colour of a [`Banner`](crate::Banner). It rates one run, and says nothing about other faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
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

/// The facts of a run that decide its colour and its tones.
#[derive(Clone, Copy)]
pub(crate) struct Rating {
    assessment: Assessment,
    /// A write or a grant has gone wrong, even if the data has survived.
    has_anomaly: bool,
    has_late_write: bool,
    has_concurrent_work: bool,
    /// The first finding is a stale write without effect.
    stops_stale_write: bool,
    stops_repeated_write: bool,
    has_unchecked_store: bool,
}

impl Rating {
    pub(crate) fn of(assessor: &Assessor<'_>, assessment: Assessment, findings: &Findings) -> Self {
        let mut incidents = assessor.activity.facts.incidents.iter();
        Self {
            assessment,
            has_anomaly: findings.iter().any(Finding::is_anomaly),
            has_late_write: findings.size(Finding::LateWrite) > 0,
            has_concurrent_work: assessor.verdict.concurrent_work > Span::ZERO,
            stops_stale_write: matches!(findings.first(), Finding::StaleRejected | Finding::StaleReplayed),
            stops_repeated_write: incidents
                .any(|incident| matches!(incident.what, IncidentKind::Replayed { .. })),
            has_unchecked_store: assessor.unchecked_store().is_some(),
        }
    }

    pub(crate) fn colour(self) -> Colour {
        match self.tone() {
            Tone::Bad => Colour::Red,
            Tone::Fault => Colour::Amber,
            Tone::Good => Colour::Green,
            Tone::Plain if self.assessment.unsettled.is_some() => Colour::Amber,
            Tone::Plain if self.stops_repeated_write => Colour::Green,
            Tone::Plain => Colour::Neutral,
        }
    }

    /// Returns true if the run's only trouble is that two workers have worked at once.
    pub(crate) fn has_only_concurrent_work(self) -> bool {
        self.colour() != Self { has_concurrent_work: false, ..self }.colour()
    }

    /// See [`Focus::tone`](crate::Focus::tone).
    pub(crate) fn tone(self) -> Tone {
        if self.assessment.tone() != Tone::Plain {
            self.assessment.tone()
        } else if self.has_anomaly || (self.has_late_write && !self.stops_stale_write) {
            Tone::Fault
        } else if self.stops_stale_write && self.assessment.data == Data::Intact {
            Tone::Good
        } else if self.has_concurrent_work {
            Tone::Fault
        } else {
            Tone::Plain
        }
    }

    /// Returns [`Headline::tone`](crate::Headline::tone), which also warns of risks. Only a search makes it good.
    pub(crate) fn tone_before_search(self) -> Tone {
        let has_unstopped_work = self.has_concurrent_work && self.tone() != Tone::Good;
        match self.assessment.tone() {
            Tone::Plain if self.has_anomaly || self.has_unchecked_store || has_unstopped_work => Tone::Fault,
            tone => tone,
        }
    }
}
