//! A candidate that asks for the lock only at the times of its schedule, and skips its run if the lock is taken.

use document::model::{Wait, Worker};
use kernel::{SimTime, Span};

use super::experiment::{Experiment, Measured, Probe};
use super::steady::millis;
use super::worst_case::Stage;
use super::{Configuration, Figure, FigureGroup};
use crate::kit::runner::OVERHEAD;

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

    /// Returns the time from the fault to the candidate's grant. It is more than the idle time, as nobody waits
    /// between two runs of a schedule, and as a holder works while it shuts down.
    pub(super) fn until_next_grant(&mut self, probe: &Probe) -> Result<Measured, Stage> {
        let scenario = self.document(probe, false).ok().and_then(|document| document.scenario().ok());
        let run = scenario::simulate(&scenario.ok_or(Stage::Invalid)?);
        (self.runs, self.cost) = (self.runs + 1, self.cost + run.inputs_taken + OVERHEAD);
        let holder = run.topology.process(&self.configuration.holder.name);
        let taken = run.facts.beliefs.iter().find(|belief| Some(belief.worker) != holder);
        // In the user's scenario, the other worker need not wait for the lock.
        let is_endless = taken.is_none() && probe.own.is_none();
        let end = if is_endless { run.scenario.duration.0 } else { Span::ZERO };
        let until = taken.map_or(end, |belief| belief.from.since(SimTime::ZERO));
        let time = until.saturating_sub(probe.begins());
        let measured = Measured { time, idle: time, is_extended: false, is_endless };
        run.stopped_at.map_or(Ok(measured), |_| Err(Stage::CutShort))
    }
}
