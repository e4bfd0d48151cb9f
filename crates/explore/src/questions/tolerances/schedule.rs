//! A candidate that asks for the lock only at the times of its schedule, and skips its run if the lock is taken.

use document::model::{Wait, Worker};
use kernel::Span;

use super::experiment::{Experiment, Probe};
use super::steady::millis;
use super::{Configuration, Figure, FigureGroup};

/// Times at which the candidate runs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Schedule {
    pub(crate) every: Span,
    /// Time from the start of the holder's run to the candidate's, if that decides when the lease ends: both have the
    /// same schedule, and the holder does not renew.
    pub(super) offset: Option<Span>,
}

impl Configuration {
    pub(crate) fn schedule(&self) -> Option<Schedule> {
        let (holder, candidate) = (&self.holder, &self.candidate);
        let every = candidate.every.filter(|_| self.scenario.wait(candidate) == Wait::Skip)?.0;
        let phase = |worker: &Worker| worker.start.unwrap_or_default().as_micros() % every.as_micros();
        let offset = (every.as_micros() + phase(candidate) - phase(holder)) % every.as_micros();
        let is_fixed = holder.every == candidate.every && !self.renews();
        Some(Schedule { every, offset: is_fixed.then_some(Span::from_micros(offset)) })
    }
}

impl Experiment {
    /// Returns the candidate's schedule if the figure is a takeover. For the others, a candidate that keeps asking is worse.
    pub(super) fn schedule(&self) -> Option<Schedule> {
        self.configuration.schedule().filter(|_| self.figure.group() == FigureGroup::Takeover)
    }

    /// Returns the first run of a candidate with a schedule. Unless the holder's run fixes it, the phases of a probe
    /// put it next to the instant at which the lock is free.
    pub(super) fn first_run(&self, schedule: Schedule, probe: &Probe) -> u64 {
        let configuration = &self.configuration;
        match schedule.offset {
            Some(offset) => millis(offset).max(self.steady.first_start),
            None if self.figure == Figure::TakeoverStop && configuration.releases_at_stop() => {
                probe.candidate
            }
            None => {
                let early = configuration.round_trip().times(2);
                probe.candidate + millis(configuration.free_after().saturating_sub(early))
            }
        }
    }
}
