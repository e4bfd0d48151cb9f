//! Searches the phases and seeds of one experiment for its worst run.
//!
//! The first rounds put the fault and the candidate's start next to a renewal, where the worst runs of most
//! locks are. For an outage or a pause, the regions of `kernel::observe` then cover every start of the fault.
//! Unless that proves the figure, further rounds try new seeds, random phases and neighbors of the worst run. The last
//! rounds run the user's scenario, and put the fault into the candidate's first attempt or next to later renewals.

use kernel::Span;

use super::experiment::{Experiment, Probe, Stop};
use super::phases::{self, first_rounds, starts};
use super::steady::millis;
use super::times::Measured;
use super::{Effort, Extent, Figure, FigureGroup, Limit, bounds};
use crate::kit::bisect::Bisection;
use crate::kit::cover::{Cover, Steps, within};
use crate::kit::lab::{Lab, Shared};
use crate::kit::timed_fault::span;

/// Simulation steps after which the sampling of a figure ends, if it has had `ROUNDS_MIN` rounds.
const COST: u64 = 200_000;
const ROUNDS_MIN: u64 = 100;
/// Steps after which it ends in any case.
const COST_MAX: u64 = 2_500_000;
/// Steps after which the starts that are left are not covered. A cover that can prove the figure gets more.
const COVER_COST: u64 = 300_000;
const PROOF_COST: u64 = 1_200_000;

/// The worst run of a figure so far.
#[derive(Clone, Debug)]
pub(super) struct WorstCase {
    pub(super) experiment: Experiment,
    has_first_value: bool,
    /// `None` while a search can find a worse run.
    pub(super) end: Option<Result<(), Stop>>,
    round: u64,
    /// Run with the smallest fault that fails, or with the longest time.
    pub(super) worst: Option<Probe>,
    /// Time of that run, and the shortest idle time of all runs.
    pub(super) times: Option<(Measured, Span)>,
    /// Starts of the fault. Those of each further point of a pause follow at a distance of `POINT`.
    cover: Cover,
}

const POINT: u64 = 1 << 40;

fn uncovered(experiment: &Experiment) -> Cover {
    let (first, last) = starts(&experiment.steady);
    let starts = |point: u64| (point * POINT + first, point * POINT + last);
    Cover { gaps: (0..experiment.targets()).map(starts).collect() }
}

/// Returns the unit to which a figure of about this many milliseconds is rounded.
const fn unit(size: u64) -> u64 {
    if size >= 1_000 { 10 } else { 1 }
}

/// Returns the figure for the smallest size that fails. A millisecond is kept in reserve for faults that
/// begin between two whole milliseconds.
const fn survived(failing: u64) -> u64 {
    let size = failing.saturating_sub(2);
    size - size % unit(size)
}

pub(super) fn whole_seconds(time: Span) -> Span {
    Span::from_secs(millis(time) / 1_000)
}

impl WorstCase {
    pub(super) fn new(experiment: Experiment) -> Self {
        let (cover, end) = (uncovered(&experiment), (!experiment.applies()).then_some(Ok(())));
        Self { experiment, has_first_value: false, end, round: 0, worst: None, times: None, cover }
    }

    /// Makes the rounds that an earlier search has not made. `known` gets the result after each of them.
    pub(super) async fn search(mut self, lab: &Lab, effort: Effort, known: &Shared<Self>) {
        if self.end.is_none() && !self.has_first_value {
            let budget = lab.lift_budget();
            self.end = self.first_rounds(lab, known).await.err().map(Err);
            self.has_first_value = true;
            lab.set_budget(budget);
        }
        if self.end.is_none() && effort == Effort::Full {
            known.set(self.clone());
            self.end = Some(self.further_rounds(lab, known).await).filter(|end| *end != Err(Stop::Spent));
        }
        known.set(self);
    }

    async fn first_rounds(&mut self, lab: &Lab, known: &Shared<Self>) -> Result<(), Stop> {
        while self.round < first_rounds(&self.experiment) {
            self.examine(lab, self.sample()).await?;
            self.end_round(known)?;
        }
        Ok(())
    }

    async fn further_rounds(&mut self, lab: &Lab, known: &Shared<Self>) -> Result<(), Stop> {
        let mut is_enough = false;
        if self.has_length() {
            while let Some(gap) = self.open_starts() {
                self.cover(lab, gap).await?;
                self.end_round(known)?;
            }
            is_enough = self.cover.gaps.is_empty() && self.can_prove();
        }
        while !is_enough {
            let budget = self.budget();
            self.examine(lab, self.sample()).await?;
            self.end_round(known)?;
            let cost = self.experiment.work.steps;
            is_enough = (self.round >= ROUNDS_MIN && cost >= budget) || cost >= COST_MAX;
        }
        for round in 0.. {
            let Some(probe) = self.last_probe(round) else { break };
            self.examine(lab, probe).await?;
            self.end_round(known)?;
        }
        if self.has_length() && self.worst.is_some() && !self.can_prove() {
            for probe in phases::shorter(&self.experiment, self.examined_size()) {
                if probe.size < self.examined_size() {
                    self.examine(lab, probe).await?;
                    self.end_round(known)?;
                }
            }
        }
        Ok(())
    }

    fn end_round(&self, known: &Shared<Self>) -> Result<(), Stop> {
        known.set(self.clone());
        let cannot_get_worse = match self.times {
            Some((longest, _)) => longest.is_endless,
            None => self.worst.is_some_and(|worst| worst.size <= 1),
        };
        if cannot_get_worse { Err(Stop::Worst) } else { Ok(()) }
    }

    /// Returns true if the size of the fault is its length.
    fn has_length(&self) -> bool {
        matches!(self.experiment.figure, Figure::OutageRefused | Figure::OutageSilent | Figure::Pause)
    }

    /// Returns the next run of the small scenario.
    fn sample(&self) -> Probe {
        let seeks_seed = self.experiment.work.steps > COST && self.budget() > COST;
        phases::probe(&self.experiment, self.round, self.examined_size(), self.worst, seeks_seed)
    }

    /// Returns a run of the user's scenario. After those, the fault comes during the candidate's first attempt, or at a
    /// later renewal.
    fn last_probe(&self, round: u64) -> Option<Probe> {
        let (experiment, size) = (&self.experiment, self.examined_size());
        experiment.own_probe(round, size, self.worst).or_else(|| {
            let nth = round.saturating_sub(experiment.own_rounds());
            if experiment.figure.group() == FigureGroup::Takeover {
                return phases::during_attempt(experiment, nth, self.worst?, self.times?.0.time);
            }
            let overtaking = phases::overtaking(experiment, size);
            let Some(nth) = nth.checked_sub(overtaking.iter().len() as u64) else { return overtaking };
            phases::at_later_renewal(experiment, nth, size, self.worst)
                .filter(|_| experiment.work.steps < COST_MAX)
        })
    }

    /// Makes a run. A fault that fails is then shortened.
    async fn examine(&mut self, lab: &Lab, probe: Probe) -> Result<(), Stop> {
        self.round += 1;
        if !self.experiment.figure.is_waiting_time() {
            if self.experiment.fails(lab, &probe).await? && !self.experiment.fails_anyway(lab, &probe).await?
            {
                self.shrink(lab, probe).await?;
            }
            return Ok(());
        }
        let time = self.measure(lab, probe).await?;
        // A failover after the takeover does nothing, and one just before it does the most.
        let trip = self.experiment.configuration.round_trip();
        for early in [trip.times(10), trip] {
            let size = millis(time.saturating_sub(early));
            if size < probe.size {
                self.measure(lab, Probe { size, ..probe }).await?;
            }
            if early < time.scaled(1, 50) {
                break;
            }
        }
        Ok(())
    }

    /// Returns the takeover or the overlap of a run, and keeps it if it is the longest.
    async fn measure(&mut self, lab: &Lab, probe: Probe) -> Result<Span, Stop> {
        let ended = self.times.filter(|(longest, _)| !longest.is_extended).map(|(longest, _)| longest.time);
        let measured = self.experiment.time(lab, &probe, ended.unwrap_or_default()).await?;
        let (longest, shortest) = self.times.unwrap_or((measured, measured.idle));
        let is_overlap = self.experiment.figure == Figure::Overlap;
        let (is_worse, shortest) = match probe.own {
            Some(_) => (
                measured.time > longest.time
                    && !(is_overlap && self.experiment.fails_anyway(lab, &probe).await?),
                shortest,
            ),
            None => (measured.time >= longest.time || measured.is_endless, shortest.min(measured.idle)),
        };
        self.times = Some((if is_worse { measured } else { longest }, shortest));
        self.worst = if is_worse { Some(probe) } else { self.worst };
        Ok(measured.time)
    }

    /// Returns the steps for sampling. A run that comes close to a derived bound can need many seeds.
    fn budget(&self) -> u64 {
        let longest = self.times.map(|(longest, _)| longest.time);
        let is_far = longest
            .zip(bounds::longest(&self.experiment))
            .is_some_and(|(time, bound)| time.scaled(101, 100) + Span::from_millis(50) < bound);
        if is_far { COST_MAX / 2 } else { COST }
    }

    /// Returns the largest size that is of interest: the one that has to be survived for the figure to stand.
    fn examined_size(&self) -> u64 {
        let failing = self.worst.filter(|_| !self.experiment.figure.is_waiting_time());
        failing.map_or_else(|| self.experiment.size_max(), |worst| survived(worst.size) + 1)
    }

    /// Bisects for the smallest fault that fails.
    async fn shrink(&mut self, lab: &Lab, probe: Probe) -> Result<(), Stop> {
        // Later rounds mostly improve the figure by little.
        let guess = self.worst.map(|_| (probe.size.saturating_sub(16), 128));
        let sizes = Bisection::new((0, probe.size), guess);
        let mut worst = self.smallest(lab, probe, sizes, |probe, size| Probe { size, ..probe }).await?;
        // A fault that ends at the same time can be shorter. A cover that proves the figure tries all starts anyway.
        let is_sampled = probe.own.is_some() || !bounds::depends_only_on_start(&self.experiment);
        let shorter = worst.size * 9 / 10;
        if self.has_length()
            && is_sampled
            && shorter > 0
            && self.experiment.fails(lab, &worst.later(shorter)).await?
        {
            worst = self.smallest(lab, worst, Bisection::new((1, shorter), None), Probe::later).await?;
        }
        self.worst = Some(worst);
        // A failure that the cover has missed refutes it.
        self.cover = uncovered(&self.experiment);
        Ok(())
    }

    async fn smallest(
        &mut self,
        lab: &Lab,
        probe: Probe,
        mut sizes: Bisection,
        resized: fn(Probe, u64) -> Probe,
    ) -> Result<Probe, Stop> {
        while let Some((size, _)) = sizes.next() {
            sizes.note((self.experiment.fails(lab, &resized(probe, size)).await?, (size, size)));
        }
        Ok(resized(probe, sizes.first()))
    }

    fn can_prove(&self) -> bool {
        self.worst.is_some() && bounds::depends_only_on_start(&self.experiment)
    }

    /// Returns the longest range of starts that is left, while the cover has a budget.
    fn open_starts(&self) -> Option<Steps> {
        let budget = if self.can_prove() { PROOF_COST } else { COVER_COST };
        self.cover.next(&|_| true).filter(|_| self.experiment.work.steps < budget)
    }

    /// Examines the middle of a range of starts.
    async fn cover(&mut self, lab: &Lab, gap: Steps) -> Result<(), Stop> {
        let (step, size) = (gap.0.midpoint(gap.1), self.examined_size());
        let candidate = self.experiment.steady.renewal + 1;
        let probe = Probe { at: step % POINT, target: step / POINT, size, candidate, ..Probe::FIRST };
        let (fails, region) = self.experiment.fails_around(lab, &probe).await?;
        let region = within(region, step, gap);
        if fails {
            // Of two faults that hit the same request, the later one can be shorter.
            let latest = Probe { at: probe.at + region.after, ..probe };
            let is_same = self.experiment.fails(lab, &latest).await?;
            return self.shrink(lab, if is_same { latest } else { probe }).await;
        }
        self.cover.remove((step - region.before, step + region.after));
        Ok(())
    }

    /// Returns the fraction of the work that is done, in hundredths.
    pub(super) fn percent(&self) -> u64 {
        let sampled = (self.round * 80 / ROUNDS_MIN).min(self.experiment.work.steps * 80 / COST).min(80);
        if self.end.is_some() { 100 } else { 10 * u64::from(self.has_first_value) + sampled }
    }

    /// Returns the limit, and whether an argument covers all runs of the small scenario.
    pub(super) fn limit(&self) -> (Limit, bool) {
        let experiment = &self.experiment;
        match (self.end, self.worst, self.times.map(|(longest, _)| longest)) {
            _ if !experiment.applies() => (Limit::NotApplicable, false),
            _ if !self.has_first_value => (Limit::Pending, false),
            (Some(Err(Stop::CutShort | Stop::Invalid)), ..) => (Limit::Unknown, false),
            (_, None, _) => (Limit::Beyond(Extent::Time(span(experiment.size_max()))), false),
            (.., Some(longest)) if longest.is_endless => {
                (Limit::Beyond(Extent::Time(whole_seconds(longest.time))), false)
            }
            (.., Some(longest)) => {
                let bound = bounds::longest(experiment).filter(|bound| {
                    // A part that no argument covers can end the wait much sooner, and so can a link that is
                    // faster than the slowest one, with which the bound counts each message.
                    let fastest = experiment.configuration.round_trips().min().unwrap_or_default();
                    let is_tight = experiment.is_argued && fastest == experiment.configuration.round_trip();
                    longest.time <= *bound
                        && (is_tight || *bound <= longest.time.scaled(5, 4) + fastest.times(5))
                });
                let time = bound.unwrap_or(longest.time);
                (Limit::At(Extent::Time(time.rounded_up_to(span(unit(millis(time)))))), bound.is_some())
            }
            (_, Some(worst), None) => {
                let job = bounds::longest_job(experiment).map_or(u64::MAX, |job| millis(job) + 2);
                let is_covered = self.cover.gaps.is_empty() && bounds::depends_only_on_start(experiment);
                (Limit::At(Extent::Time(span(survived(worst.size.min(job))))), is_covered)
            }
        }
    }
}
