//! The runs behind each figure: their sizes, their lengths and their results.

use std::sync::Arc;

use document::model::{Scenario, Worker};
use document::product::FixedBehavior;
use document::{FaultKey, Path, Problem, Problems, limits};
use kernel::{Region, Span, observe};
use scenario::{Judged, Trial, Unsettled};

use super::configuration::Configuration;
use super::edits::text;
use super::steady::{Steady, millis};
use super::variants::{Variants, last_start};
use super::worst_case::whole_seconds;
use super::{Figure, FigureGroup};
use crate::kit::lab::Lab;
use crate::kit::search::Work;
use crate::kit::timed_fault::span;

/// Time for which the server of a failover is down.
pub(crate) const FAILOVER: Span = Span::from_secs(10);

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
    /// Point of a pause.
    pub(super) target: u64,
    /// `None` in the small scenario. Otherwise it replaces the starts, and the first seed.
    pub(super) own: Option<Own>,
}

/// A fault in the user's scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Own {
    pub(super) variant: usize,
    pub(super) worker: usize,
    /// Start in microseconds.
    pub(super) at: u64,
}

impl Probe {
    pub(super) const FIRST: Self =
        Self { seed: 1, holder: 0, candidate: 0, at: 0, size: 0, target: 0, own: None };

    /// Returns the start of the fault.
    pub(super) fn begins(&self) -> Span {
        self.own.map_or(span(self.holder + self.at), |own| Span::from_micros(own.at))
    }

    /// Returns the fault that ends at the same time, and has a smaller size.
    pub(super) fn later(self, size: u64) -> Self {
        let delay = self.size - size;
        let own = self.own.map(|own| Own { at: own.at + span(delay).as_micros(), ..own });
        Self { at: self.at + delay, size, own, ..self }
    }
}

/// The reason for which the search for a figure ends early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    /// No run can be worse than the known one.
    Worst,
    /// The lab has no budget left.
    Spent,
    /// A run had too many events.
    CutShort,
    /// The scenario of a run was invalid.
    Invalid,
}

impl From<Problem> for Stop {
    fn from(_: Problem) -> Self {
        Self::Invalid
    }
}

impl From<Problems> for Stop {
    fn from(_: Problems) -> Self {
        Self::Invalid
    }
}

/// The scenario of a figure that is no risk.
#[derive(Clone, Debug)]
pub(super) struct Experiment {
    pub(super) configuration: Arc<Configuration>,
    pub(super) steady: Steady,
    pub(super) figure: Figure,
    /// True if a proof for the small scenario holds for the document.
    pub(super) is_argued: bool,
    /// The user's scenario, if its runs can differ from those of the small one.
    pub(super) variants: Option<Arc<Variants>>,
    /// True if the holder loses its lock when all servers restart right after the grant.
    pub(super) restart_loses_lock: bool,
    pub(super) work: Work,
    /// A bit for each [target](Probe::target) with which a holder has lost the lock.
    pub(super) losing_targets: u64,
}

impl Experiment {
    pub(super) fn new(
        configuration: Arc<Configuration>,
        steady: Steady,
        figure: Figure,
        is_argued: bool,
    ) -> Self {
        let work = Work::default();
        Self {
            configuration,
            steady,
            figure,
            is_argued,
            variants: None,
            restart_loses_lock: false,
            work,
            losing_targets: 0,
        }
    }

    pub(super) fn applies(&self) -> bool {
        let (configuration, Steady { is_exclusive, is_kept, overlaps, .. }) =
            (&self.configuration, self.steady);
        let has_turns = is_exclusive && (is_kept || !configuration.renews());
        match self.figure {
            Figure::Job => is_exclusive && (!configuration.renews() || configuration.hold_limit().is_some()),
            Figure::TakeoverStop => {
                has_turns && !configuration.client().has(FixedBehavior::FinishesTaskAfterSigterm)
            }
            Figure::TakeoverFailover => {
                has_turns && configuration.scenario.lock.has_failover() && !configuration.is_leadership()
            }
            Figure::Overlap => (has_turns || overlaps) && configuration.renews(),
            figure if figure.is_waiting_time() => has_turns,
            _ => is_exclusive && configuration.renews(),
        }
    }

    pub(super) fn targets(&self) -> u64 {
        if self.figure == Figure::Pause { 2 } else { 1 }
    }

    /// Returns the worker that the fault hits.
    pub(super) fn victim(&self, probe: &Probe) -> &Worker {
        let Configuration { scenario, holder, .. } = &*self.configuration;
        probe.own.and_then(|own| scenario.worker.get(own.worker)).unwrap_or(holder)
    }

    /// Returns the largest size that is examined.
    pub(super) fn size_max(&self) -> u64 {
        let configuration = &self.configuration;
        let every = self.schedule().map_or(Span::ZERO, |runs| runs.every);
        match self.figure {
            Figure::Latency => millis(configuration.free_after().times(2))
                .next_multiple_of(10_000)
                .min(2 * millis(limits::DELAY_MAX)),
            Figure::TakeoverFailover => millis(configuration.aftermath() + every),
            Figure::TakeoverCrash | Figure::TakeoverStop | Figure::Overlap => 0,
            Figure::Job => configuration.job_max(),
            Figure::Pause => configuration.pause_max(),
            _ => configuration.outage_max(),
        }
    }

    /// Returns the length of a run. One that `is_extended` continues three times as long after its fault has begun.
    pub(super) fn duration(&self, probe: &Probe, is_extended: bool) -> Span {
        let (configuration, size) = (&self.configuration, span(probe.size));
        let (aftermath, client) = (configuration.aftermath(), configuration.client());
        let until_stop = aftermath.max(client.stops_after().unwrap_or_default() + client.timeout.times(2));
        let usual = match self.figure {
            Figure::Latency => aftermath + until_stop + size,
            Figure::TakeoverFailover => aftermath + size + FAILOVER,
            Figure::Overlap => until_stop,
            _ => aftermath + size,
        };
        // In the user's scenario, every worker starts and ends a job.
        let workers = configuration.scenario.worker.iter().filter(|_| probe.own.is_some());
        let begins = probe.begins().max(self.variant(probe).map_or(Span::ZERO, |variant| variant.last_start));
        let every = workers.filter_map(|one| Some(one.every?.0)).max();
        let every = every.or(self.schedule().map(|runs| runs.every));
        let wait = every.unwrap_or_default().times(2) + probe.own.map_or(Span::ZERO, |_| configuration.job());
        let least = probe.own.and_then(|_| self.claimed_duration()).unwrap_or_default();
        (begins + (usual + wait).times(if is_extended { 3 } else { 1 })).max(least).min(limits::HORIZON_MAX)
    }

    /// Returns the length of the runs for which a figure holds, if its fault lasts. Such runs do not settle.
    pub(super) fn claimed_duration(&self) -> Option<Span> {
        (self.figure == Figure::Latency).then(|| {
            let shortest = self.duration(&Probe { at: self.steady.renewal, ..Probe::FIRST }, false);
            whole_seconds(shortest + last_start(&self.configuration.scenario)).min(limits::HORIZON_MAX)
        })
    }

    /// Asks the lab for a run, and counts it.
    pub(super) async fn ask<T>(
        &mut self,
        lab: &Lab,
        run: impl FnOnce(&Self) -> Result<(T, u64), Stop>,
    ) -> Result<T, Stop> {
        let counted = || {
            let result = run(self).map(|(answer, steps)| (answer, Work::of_run(steps)));
            let work = result.as_ref().map_or_else(|_| Work::default(), |(_, work)| *work);
            Some((result, work))
        };
        let (answer, work) = lab.ask(counted).await.ok_or(Stop::Spent)??;
        self.work = self.work.plus(work);
        Ok(answer)
    }

    pub(super) async fn judge(
        &mut self,
        lab: &Lab,
        probe: &Probe,
        is_extended: bool,
    ) -> Result<Judged, Stop> {
        let run = self.ask(lab, |this| judged(this.document(probe, is_extended)?.scenario()?)).await?;
        self.noted(probe, run)
    }

    /// Returns true if the holder loses the lock.
    pub(super) async fn fails(&mut self, lab: &Lab, probe: &Probe) -> Result<bool, Stop> {
        let run = self.judge(lab, probe, false).await?;
        Ok(self.has_failure(&run))
    }

    /// Does the same, and also returns the starts of the fault with the same result.
    pub(super) async fn fails_around(&mut self, lab: &Lab, probe: &Probe) -> Result<(bool, Region), Stop> {
        let observed = |this: &Self| {
            let (document, start) = (this.document(probe, false)?, Path::fault("fault", FaultKey::AT));
            let (result, region) = observe(|| judged(document.scenario_varying(&start)?));
            result.map(|(run, steps)| ((run, region), steps))
        };
        let (run, region) = self.ask(lab, observed).await?;
        let run = self.noted(probe, run)?;
        Ok((self.has_failure(&run), region))
    }

    /// Returns true if a run of the user's scenario fails without its fault as well, because it is longer than the document.
    pub(super) async fn fails_anyway(&mut self, lab: &Lab, probe: &Probe) -> Result<bool, Stop> {
        let Some(variant) = self.variant(probe) else { return Ok(false) };
        let mut document = variant.document.clone();
        document.set("duration", &text(self.duration(probe, false)))?;
        let run = self.ask(lab, |_| judged(document.scenario()?)).await?;
        Ok(self.has_failure(&complete(run)?))
    }

    /// Keeps the target of a probe whose holder has lost the lock.
    fn noted(&mut self, probe: &Probe, run: Judged) -> Result<Judged, Stop> {
        self.losing_targets |= u64::from(run.losses > 0) << probe.target;
        complete(run)
    }

    pub(super) fn has_failure(&self, run: &Judged) -> bool {
        match self.figure.group() {
            FigureGroup::Survival => run.losses > 0,
            FigureGroup::Overlap => run.verdict.concurrent_work > Span::ZERO,
            FigureGroup::Takeover | FigureGroup::Risk => false,
        }
    }
}

fn judged(scenario: Scenario) -> Result<(Judged, u64), Stop> {
    let run = Trial::new(&scenario).judge();
    Ok((run, run.steps))
}

fn complete(run: Judged) -> Result<Judged, Stop> {
    if run.assessment.unsettled == Some(Unsettled::TooManyEvents) { Err(Stop::CutShort) } else { Ok(run) }
}
