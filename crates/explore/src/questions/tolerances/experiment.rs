//! The runs behind each figure: their sizes, their lengths and their results.

use std::sync::Arc;

use document::limits;
use kernel::Span;
use scenario::{Judged, Trial, Unsettled};

use super::configuration::Configuration;
use super::own_runs::OwnRuns;
use super::steady::{Steady, millis};
use super::worst_case::Stage;
use super::{Extent, Figure, FigureGroup};
use crate::kit::runner::OVERHEAD;
use crate::kit::timed_fault::span;

/// Time for which the server of a failover is down.
pub(crate) const FAILOVER: Span = Span::from_secs(10);
/// Clock faults hit the holder, the candidate or a server, in either direction.
pub(super) const CLOCK_TARGETS: u64 = 6;
/// Unit of the size of a drift.
pub(super) const DRIFT_PPM: u64 = 1_000;

/// Everything that differs between the runs of an experiment. Times are milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Probe {
    pub(super) seed: u64,
    /// Start of the holder. `candidate` and `at` count from it.
    pub(super) holder: u64,
    pub(super) candidate: u64,
    pub(super) at: u64,
    /// Size of the fault, or the time between the crash and the failover.
    pub(super) size: u64,
    /// Host and direction of a clock fault, or point of a pause. For a stop, 1 if both workers start at once.
    pub(super) target: u64,
    /// In a run of the user's scenario: the worker that the fault hits, and its start in microseconds.
    pub(super) own: Option<(usize, u64)>,
}

impl Probe {
    pub(super) const FIRST: Self =
        Self { seed: 1, holder: 0, candidate: 0, at: 0, size: 0, target: 0, own: None };

    /// Returns the start of the fault.
    pub(super) fn begins(&self) -> Span {
        self.own.map_or(span(self.holder + self.at), |(_, at)| Span::from_micros(at))
    }
}

/// The scenario of a figure.
#[derive(Clone, Debug)]
pub(super) struct Experiment {
    pub(super) configuration: Arc<Configuration>,
    pub(super) steady: Steady,
    pub(super) figure: Figure,
    /// True if a proof for the small scenario holds for the document.
    pub(super) is_argued: bool,
    /// The user's scenario, if its runs can differ from those of the small one.
    pub(super) own: Option<Arc<OwnRuns>>,
    /// Simulations and their steps so far.
    pub(super) runs: u64,
    pub(super) cost: u64,
}

impl Experiment {
    pub(super) fn applies(&self) -> bool {
        let (configuration, Steady { is_exclusive, is_kept, overlaps, .. }) =
            (&self.configuration, self.steady);
        let has_turns = is_exclusive && (is_kept || !configuration.renews());
        match self.figure {
            Figure::Job => is_exclusive && (!configuration.renews() || configuration.hold_limit().is_some()),
            Figure::TakeoverFailover => {
                has_turns && configuration.scenario.lock.has_failover() && !configuration.is_leadership()
            }
            Figure::Overlap => (has_turns || overlaps) && configuration.renews(),
            figure => match figure.group() {
                FigureGroup::Survival => is_exclusive && configuration.renews(),
                FigureGroup::Takeover | FigureGroup::Overlap => has_turns,
                FigureGroup::Risk => true,
            },
        }
    }

    pub(super) fn targets(&self) -> u64 {
        match self.figure {
            Figure::RiskClockJump | Figure::RiskDrift => CLOCK_TARGETS,
            Figure::Pause | Figure::RiskPause => 2,
            _ => 1,
        }
    }

    /// Returns true for a stop in the user's scenario in which the candidate starts with the holder.
    pub(super) fn starts_at_once(&self, probe: &Probe) -> bool {
        self.figure == Figure::TakeoverStop && probe.target == 1
    }

    /// Returns the largest size that is examined.
    pub(super) fn size_max(&self) -> u64 {
        let configuration = &self.configuration;
        let (free, aftermath) = (configuration.free_after(), configuration.aftermath());
        let round = |size: Span| millis(size).next_multiple_of(10_000);
        let simulated = |time: Option<Span>| time.unwrap_or_default().min(limits::HORIZON_MAX.scaled(1, 2));
        let every = self.schedule().map_or(Span::ZERO, |runs| runs.every);
        // The host of a paused holder keeps its connection open.
        let idle = simulated(configuration.idle_timeout());
        match self.figure {
            Figure::RiskDrift => 10_000_000 / DRIFT_PPM,
            Figure::Latency => round(free.times(2)).min(2 * millis(limits::DELAY_MAX)),
            Figure::TakeoverFailover => millis(aftermath + every),
            Figure::TakeoverCrash | Figure::TakeoverStop | Figure::Overlap => 0,
            Figure::Job => round(free + simulated(configuration.hold_limit()) + aftermath),
            Figure::Pause | Figure::RiskPause => round(free.max(idle) + aftermath),
            _ => round(free + aftermath),
        }
    }

    pub(super) fn extent(&self, size: u64) -> Extent {
        match self.figure {
            Figure::RiskDrift => Extent::Ppm((size * DRIFT_PPM) as u32),
            _ => Extent::Time(span(size)),
        }
    }

    /// Returns the length of a run. One that `is_extended` continues three times as long after its fault has begun.
    pub(super) fn duration(&self, probe: &Probe, is_extended: bool) -> Span {
        let (configuration, size, period) = (&self.configuration, span(probe.size), span(self.steady.period));
        let (aftermath, client) = (configuration.aftermath(), configuration.client());
        let until_stop = aftermath.max(client.stops_after().unwrap_or_default() + client.timeout.times(2));
        let usual = match self.figure {
            Figure::RiskDrift | Figure::RiskClockJump => aftermath + period,
            Figure::Latency => aftermath + until_stop + size,
            Figure::TakeoverFailover => aftermath + size + FAILOVER,
            Figure::Overlap => until_stop,
            Figure::RiskPause if probe.own.is_none() => size + period + Span::from_secs(2),
            _ => aftermath + size,
        };
        // In the user's scenario, every worker starts and ends a job. A clock jump moves the second next run.
        let workers = configuration.scenario.worker.iter().filter(|_| probe.own.is_some());
        let begins = workers.clone().filter_map(|one| Some(one.start?.0)).fold(probe.begins(), Span::max);
        let every = workers.filter_map(|one| Some(one.every?.0)).max();
        let every = every.or(self.schedule().map(|runs| runs.every));
        let wait = every.unwrap_or_default().times(2) + probe.own.map_or(Span::ZERO, |_| configuration.job());
        (begins + (usual + wait).times(if is_extended { 3 } else { 1 })).min(limits::HORIZON_MAX)
    }

    fn judge(&mut self, probe: &Probe, is_extended: bool, varies: bool) -> Result<Judged, Stage> {
        let document = self.document(probe, is_extended).map_err(|_| Stage::Invalid)?;
        let scenario = if varies { document.scenario_varying("fault.fault.at") } else { document.scenario() };
        let judged = Trial::new(&scenario.map_err(|_| Stage::Invalid)?).judge();
        (self.runs, self.cost) = (self.runs + 1, self.cost + judged.steps + OVERHEAD);
        let is_cut_short = judged.assessment.unsettled == Some(Unsettled::TooManyEvents);
        if is_cut_short { Err(Stage::CutShort) } else { Ok(judged) }
    }

    /// Returns true if the holder loses the lock, or for a risk if data is damaged. If the start of the fault `varies`,
    /// [`kernel::observe`] finds the starts with the same result.
    pub(super) fn fails(&mut self, probe: &Probe, varies: bool) -> Result<bool, Stage> {
        let run = self.judge(probe, false, varies)?;
        Ok(if self.figure.group() == FigureGroup::Risk { run.assessment.is_unsafe } else { run.losses > 0 })
    }

    /// Returns the takeover or the overlap of a run. An overlap of at most `ended` is known to end by itself.
    pub(super) fn time(&mut self, probe: &Probe, ended: Span) -> Result<Measured, Stage> {
        let is_overlap = self.figure == Figure::Overlap;
        let shuts_down =
            self.figure == Figure::TakeoverStop && self.configuration.shutdown_time() > Span::ZERO;
        if self.starts_at_once(probe) || (probe.own.is_none() && (self.schedule().is_some() || shuts_down)) {
            return self.until_next_grant(probe);
        }
        let usual = self.judge(probe, false, false)?;
        let time = |run: &Judged| if is_overlap { run.verdict.concurrent_work } else { run.longest_idle };
        let may_grow = if is_overlap { time(&usual) > ended } else { usual.ends_idle };
        let longer = if may_grow { self.judge(probe, true, false)? } else { usual };
        let is_extended = time(&longer) > time(&usual);
        // If nobody has taken over before the latest failover, a later one would take longer still.
        let waits_for_failover = self.figure == Figure::TakeoverFailover
            && probe.own.is_none()
            && probe.size == self.size_max()
            && time(&usual) > span(probe.size);
        let is_endless =
            waits_for_failover || (may_grow && time(&longer) >= time(&usual) + longer.end.since(usual.end));
        let idle = if is_overlap && time(&usual) > Span::ZERO { Span::ZERO } else { longer.longest_idle };
        Ok(Measured { time: time(&longer), idle, is_extended, is_endless })
    }
}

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
