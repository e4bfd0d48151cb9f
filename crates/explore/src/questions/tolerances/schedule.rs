//! A candidate that asks for the lock only at the times of its schedule, and skips its run if the lock is taken.

use document::model::{Wait, Worker};
use kernel::{SimTime, Span};

use super::experiment::{Experiment, FAILOVER, Measured, OVERHEAD, Probe, Spent};
use super::steady::millis;
use super::{Configuration, Figure, FigureGroup};
use crate::kit::timed_fault::span;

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
        let (holder, candidate) = (&self.holder.resolved, &self.candidate.resolved);
        let every = candidate.every.filter(|_| self.scenario.wait(candidate) == Wait::Skip)?.0;
        let phase = |worker: &Worker| worker.start.unwrap_or_default().as_micros() % every.as_micros();
        let offset = (every.as_micros() + phase(candidate) - phase(holder)) % every.as_micros();
        let is_fixed = holder.every == candidate.every && !self.renews();
        Some(Schedule { every, offset: is_fixed.then_some(Span::from_micros(offset)) })
    }

    /// Returns the candidate's schedule if the figure is a takeover. For the others, a candidate that keeps asking is worse.
    pub(super) fn schedule_for(&self, figure: Figure) -> Option<Schedule> {
        self.schedule().filter(|_| figure.group() == FigureGroup::Takeover)
    }
}

impl Experiment<'_> {
    pub(super) fn schedule(&self) -> Option<Schedule> {
        self.configuration.schedule_for(self.figure)
    }

    /// Returns the first run of a candidate with a schedule. Unless the holder's run fixes it, the phases of a probe
    /// put it next to the instant at which the lock is free.
    pub(super) fn first_run(&self, schedule: Schedule, probe: &Probe) -> u64 {
        let configuration = self.configuration;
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

    /// Returns the time after the crash at which a failover hits the first run that could take over.
    pub(super) fn before_next_run(&self, probe: &Probe) -> Option<u64> {
        let schedule = self.schedule()?;
        let (first, free) = (self.first_run(schedule, probe), millis(self.configuration.free_after()));
        let next = first
            + (self.steady.renewal + free).saturating_sub(first).next_multiple_of(millis(schedule.every));
        Some(next.saturating_sub(probe.at + millis(FAILOVER) / 2))
    }

    /// Returns the takeover by a candidate with a schedule. It is no idle time, as nobody waits between two runs.
    pub(super) fn until_next_run(&self, probe: &Probe, spent: &mut Spent) -> Option<Measured> {
        let run = scenario::simulate(&self.document(probe, false)?.scenario().ok()?);
        spent.runs += 1;
        spent.cost += run.inputs_taken + OVERHEAD;
        let candidate = run.topology.process(&self.configuration.candidate.name)?;
        let taken =
            run.facts.beliefs.iter().find(|belief| belief.worker == candidate).map(|belief| belief.from);
        let until = taken.map_or(run.scenario.duration.0, |taken| taken.since(SimTime::ZERO));
        let time = until.saturating_sub(span(probe.holder + probe.at));
        run.stopped_at.is_none().then_some(Measured { time, is_extended: false, is_endless: taken.is_none() })
    }
}
