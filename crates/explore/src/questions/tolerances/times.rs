//! The takeover or the overlap of a run.

use kernel::{SimTime, Span};
use scenario::Run;

use super::Figure;
use super::experiment::{Experiment, Probe, Stop};
use crate::kit::lab::Lab;
use crate::kit::timed_fault::span;

/// A takeover or an overlap.
#[derive(Clone, Copy, Debug)]
pub(super) struct Measured {
    pub(super) time: Span,
    /// Time from the end of the holder's work to the start of the next one's.
    pub(super) idle: Span,
    /// True if only the extended run shows all of it.
    pub(super) is_extended: bool,
    /// True if it lasts until the end of that run.
    pub(super) is_endless: bool,
}

/// The same for one length of the run.
#[derive(Clone, Copy)]
struct Reading {
    time: Span,
    idle: Span,
    /// True if a worker waits for the lock at the end.
    ends_idle: bool,
    end: SimTime,
}

impl Experiment {
    /// Returns the takeover or the overlap of a run. An overlap of at most `ended` is known to end by itself.
    pub(super) async fn time(&mut self, lab: &Lab, probe: &Probe, ended: Span) -> Result<Measured, Stop> {
        let is_overlap = self.figure == Figure::Overlap;
        let usual = self.read(lab, probe, false).await?;
        let may_grow = if is_overlap { usual.time > ended } else { usual.ends_idle };
        let longer = if may_grow { self.read(lab, probe, true).await? } else { usual };
        // If nobody has taken over before the latest failover, a later one would take longer still.
        let waits_for_failover = self.figure == Figure::TakeoverFailover
            && probe.size == self.size_max()
            && usual.time > span(probe.size);
        let is_endless =
            waits_for_failover || (may_grow && longer.time >= usual.time + longer.end.since(usual.end));
        let idle = if is_overlap && usual.time > Span::ZERO { Span::ZERO } else { longer.idle };
        Ok(Measured { time: longer.time, idle, is_extended: longer.time > usual.time, is_endless })
    }

    /// Simulates a probe. The idle time is the takeover only after a crash in the small scenario: a holder works while it
    /// stops, nobody waits between two runs of a schedule, and the user's programs can leave the lock unused.
    async fn read(&mut self, lab: &Lab, probe: &Probe, is_extended: bool) -> Result<Reading, Stop> {
        let is_overlap = self.figure == Figure::Overlap;
        let is_idle_time =
            probe.own.is_none() && self.schedule().is_none() && self.figure != Figure::TakeoverStop;
        if is_overlap || is_idle_time {
            let run = self.judge(lab, probe, is_extended).await?;
            let time = if is_overlap { run.verdict.concurrent_work } else { run.longest_idle };
            return Ok(Reading { time, idle: run.longest_idle, ends_idle: run.ends_idle, end: run.end });
        }
        let simulate = |this: &Self| {
            let run = scenario::simulate(&this.document(probe, is_extended)?.scenario()?);
            let (time, ends_idle) = this.until_next_grant(&run, probe).unwrap_or_default();
            let reading = Reading { time, idle: time, ends_idle, end: run.end() };
            Ok((run.stopped_at.is_none().then_some(reading), run.inputs_taken))
        };
        self.ask(lab, simulate).await?.ok_or(Stop::CutShort)
    }

    /// Returns the time for which a worker waits after the fault until another one than the victim gets the lock, and
    /// whether it still waits at the end. `None` if nobody waits, or if another worker has the lock already.
    fn until_next_grant(&self, run: &Run, probe: &Probe) -> Option<(Span, bool)> {
        let (lock, at) = (&*self.configuration.lock_name, SimTime::ZERO + probe.begins());
        let victim = run.topology.process(&self.victim(probe).name)?;
        // With another seed, a stop can come before the worker knows of its grant.
        if self.figure == Figure::TakeoverStop {
            run.facts.beliefs.iter().find(|held| held.worker == victim && held.from <= at)?;
        }
        let mut others = run.facts.beliefs.iter().filter(|next| next.worker != victim && *next.lock == *lock);
        let lasts = |end: Option<SimTime>| end.is_none_or(|end| end > at);
        let next = others.find(|next| {
            let lease = run.facts.lease_of(next).and_then(|lease| lease.ended);
            lasts(next.ended.map(|(end, _)| end)) && lasts(lease.map(|(end, _)| end))
        });
        let next = next.map(|next| next.from);
        let until = Some(next.unwrap_or(run.end())).filter(|until| *until >= at)?;
        // A worker that skips a scheduled run waits for the next one.
        let skips = self.schedule().is_some();
        let waits = run.facts.lock_waits.iter().filter(|wait| wait.worker != victim && *wait.lock == *lock);
        let waits = waits.filter(|wait| skips || wait.until.is_none_or(|end| end >= until));
        let from = if probe.own.is_some() { waits.map(|wait| wait.from).min()? } else { at };
        Some((until.since(from.clamp(at, until)), next.is_none()))
    }
}
