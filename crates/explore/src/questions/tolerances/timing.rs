//! The timing of a run that shows a risk, and the ways to change it.
//!
//! A sweep has one start of each worker. A job that the sheet makes up stands for all of them, so its smallest fault also
//! depends on where the polls of the rivals, the ticks of the service and the writes fall, and on its seed.

use std::sync::Arc;

use document::model::Wait;
use document::{Document, Path, ScenarioKey, WorkerKey};
use kernel::Span;

use super::Configuration;
use super::edits::{set, text};
use crate::kit::new_fault::NewFault;
use crate::kit::sweep::Survey;

/// Writes of a job in which even a short overlap has one. A sweep of such a job would be slow.
const DENSE_WRITES: u64 = 400;
/// A multiple of the usual ticks of lock services.
const TICKS: Span = Span::from_secs(4);

/// A fault in a job.
#[derive(Clone)]
pub(super) struct Timing {
    pub(super) survey: Arc<Survey>,
    /// The job without the fault.
    pub(super) calm: Document,
    pub(super) fault: NewFault,
    pub(super) at: Span,
    /// Times by which the whole run, and then its rivals, start later than in the survey.
    delays: (Span, Span),
}

#[derive(Clone, Copy)]
pub(super) enum Phase {
    /// The start of the fault, between two renewals.
    Fault,
    /// The starts of the rivals, between two polls.
    Rivals,
    /// All starts, between two ticks of the lock service.
    Whole,
}

impl Phase {
    pub(super) const ALL: [Self; 3] = [Self::Fault, Self::Rivals, Self::Whole];

    /// Returns the time after which the phase repeats; zero if it does not matter.
    pub(super) fn period(self, configuration: &Configuration, survey: &Survey) -> Span {
        match self {
            Self::Fault if configuration.renews() => configuration.client().every,
            Self::Fault => configuration.job(),
            Self::Rivals => {
                let rival = configuration.users(&survey.scenario).last();
                match rival.map(|rival| survey.scenario.wait(rival)) {
                    Some(Wait::Poll(every)) => every.0 + configuration.round_trip(),
                    _ => Span::ZERO,
                }
            }
            Self::Whole => TICKS,
        }
    }
}

impl Timing {
    pub(super) fn new(survey: &Arc<Survey>, fault: NewFault, at: Span) -> Self {
        Self { survey: Arc::clone(survey), calm: survey.calm.clone(), fault, at, delays: Default::default() }
    }

    /// Returns the job with the fault.
    pub(super) fn document(&self) -> Option<Document> {
        Some(self.fault.alone_in(&self.calm, self.at)?.0)
    }

    /// Returns the same fault in a job with more writes. Their round trips would lengthen a job without renewals.
    pub(super) fn with_dense_writes(mut self, configuration: &Configuration) -> Option<Self> {
        if configuration.renews() {
            configuration.write_steadily(&mut self.calm, &self.survey.scenario, DENSE_WRITES).ok()?;
        }
        Some(self)
    }

    pub(super) fn with_seed(&self, seed: u64) -> Option<Self> {
        let mut seeded = self.clone();
        seeded.calm.set(&Path::scenario(ScenarioKey::SEED), &seed.to_string()).ok()?;
        Some(seeded)
    }

    /// Returns the run in which a phase is earlier or later by a step.
    pub(super) fn moved(
        &self,
        configuration: &Configuration,
        phase: Phase,
        step: Span,
        is_later: bool,
    ) -> Option<Self> {
        let period = phase.period(configuration, &self.survey).as_micros();
        // No worker can start before the run, so it starts in the next period instead.
        let turned = |delay: Span| {
            let step = if is_later { step.as_micros() } else { period - step.as_micros() };
            Span::from_micros((delay.as_micros() + step) % period)
        };
        let (mut moved, (whole, rivals)) = (self.clone(), self.delays);
        match phase {
            Phase::Fault => moved.at = if is_later { self.at + step } else { self.at.saturating_sub(step) },
            Phase::Rivals => moved.delays.1 = turned(rivals),
            Phase::Whole => {
                moved.delays.0 = turned(whole);
                moved.at = (self.at + moved.delays.0).saturating_sub(whole);
            }
        }
        for worker in configuration.users(&self.survey.scenario) {
            let (whole, rivals) = moved.delays;
            let delay = if worker.name == configuration.holder.name { whole } else { whole + rivals };
            set(&mut moved.calm, worker, WorkerKey::START, &text(worker.start.unwrap_or_default().0 + delay))
                .ok()?;
        }
        Some(moved)
    }
}
