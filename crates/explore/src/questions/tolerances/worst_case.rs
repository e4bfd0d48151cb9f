//! Searches the phases and seeds of one experiment for its worst run.
//!
//! The first rounds put the fault and the candidate's start next to a renewal, where the worst runs of most
//! locks are. For an outage or a pause, the regions of `kernel::observe` then cover every start of the fault.
//! Unless that proves the figure, further rounds try new seeds, random phases and neighbors of the worst run. The last
//! rounds run the user's scenario, and put the fault into the candidate's first attempt or next to later renewals.

use document::limits::HORIZON_MAX;
use kernel::{Span, observe};
use serde_json::{Value, json};

use super::experiment::{Experiment, Own, Probe};
use super::phases::{self, first_rounds, starts};
use super::steady::millis;
use super::times::Measured;
use super::{Extent, Figure, FigureGroup, Limit, bounds};
use crate::kit::bisect::bisect;
use crate::kit::cover::{Cover, within};
use crate::kit::search::Search;
use crate::kit::timed_fault::span;

/// Simulation steps after which the sampling of a figure ends, if it has had `ROUNDS_MIN` rounds.
const COST: u64 = 200_000;
const ROUNDS_MIN: u64 = 100;
/// Steps after which it ends in any case.
const COST_MAX: u64 = 2_500_000;
/// Steps after which the starts that are left are not covered. A cover that can prove the figure gets more.
const COVER_COST: u64 = 300_000;
const PROOF_COST: u64 = 1_200_000;

/// Part of a search. A run without a result returns one of the last two as its error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    First,
    Covering,
    Sampling,
    OwnRuns,
    Done,
    /// A run had too many events.
    CutShort,
    /// The scenario of a run was invalid.
    Invalid,
}

/// Search for the worst run of a figure.
#[derive(Clone, Debug)]
pub(super) struct WorstCase {
    pub(super) experiment: Experiment,
    pub(super) stage: Stage,
    /// First stage that the search leaves out.
    end: Stage,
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

impl Search for WorstCase {
    fn advance(&mut self, runs: u64) -> bool {
        let until = self.experiment.runs.saturating_add(runs);
        while !self.is_over() && self.experiment.runs < until {
            self.run_round();
        }
        self.is_over()
    }
}

impl WorstCase {
    pub(super) fn new(experiment: Experiment, end: Stage) -> Self {
        let stage = if experiment.applies() { Stage::First } else { Stage::Done };
        Self { cover: uncovered(&experiment), experiment, stage, end, round: 0, worst: None, times: None }
    }

    pub(super) fn is_over(&self) -> bool {
        self.stage >= self.end
    }

    /// Takes over what a finished search for the same figure and document has found. A quick search makes the first rounds
    /// of a full one.
    pub(super) fn reuse(&mut self, known: &Self) {
        if known.end == self.end {
            self.clone_from(known);
        } else if known.end < self.end && self.stage == Stage::First {
            let Experiment { runs, cost, losing_targets, .. } = known.experiment;
            let experiment = Experiment { runs, cost, losing_targets, ..self.experiment.clone() };
            *self = Self { experiment, end: self.end, ..known.clone() };
        }
    }

    /// Runs a single simulation, and a bisection if that finds a worse run.
    pub(super) fn run_round(&mut self) {
        let next = match self.stage {
            Stage::Covering => self.cover(),
            Stage::OwnRuns => match self.experiment.own_probe(self.round, self.examined_size(), self.worst) {
                Some(probe) => self.examine(probe).map(|()| Stage::OwnRuns),
                None if self.experiment.figure.group() == FigureGroup::Takeover => self.probe_attempt(),
                None => self.probe_later_renewal(),
            },
            _ => self.sample(),
        };
        let cannot_get_worse = match self.times {
            Some((longest, _)) => longest.is_endless,
            None => self.worst.is_some_and(|worst| worst.size <= 1),
        };
        let (Ok(next) | Err(next)) = next.map(|next| if cannot_get_worse { Stage::Done } else { next });
        if next == Stage::OwnRuns && self.stage != next {
            self.round = 0;
        }
        self.stage = next;
    }

    /// Runs a round of the small scenario. Returns the next stage.
    fn sample(&mut self) -> Result<Stage, Stage> {
        let (size, budget) = (self.examined_size(), self.budget());
        let seeks_seed = self.experiment.cost > COST && budget > COST;
        self.examine(phases::probe(&self.experiment, self.round, size, self.worst, seeks_seed))?;
        let Experiment { figure, cost, .. } = self.experiment;
        let is_covered = matches!(figure, Figure::OutageRefused | Figure::OutageSilent | Figure::Pause);
        let is_enough = (self.round >= ROUNDS_MIN && cost >= budget) || cost >= COST_MAX;
        Ok(match self.stage {
            Stage::First if self.round < first_rounds(&self.experiment) => Stage::First,
            Stage::First if is_covered => Stage::Covering,
            Stage::Sampling if is_enough => Stage::OwnRuns,
            _ => Stage::Sampling,
        })
    }

    /// Tries the next fault during the candidate's first attempt, after the last of the own rounds. Returns the next stage.
    fn probe_attempt(&mut self) -> Result<Stage, Stage> {
        let nth = self.round.saturating_sub(self.experiment.own_rounds());
        let Some((worst, (longest, _))) = self.worst.zip(self.times) else { return Ok(Stage::Done) };
        match phases::during_attempt(&self.experiment, nth, worst, longest.time) {
            Some(probe) => self.examine(probe).map(|()| Stage::OwnRuns),
            None => Ok(Stage::Done),
        }
    }

    /// Tries the next fault at a later renewal, after the last of the own rounds. Returns the next stage.
    fn probe_later_renewal(&mut self) -> Result<Stage, Stage> {
        let nth = self.round.saturating_sub(self.experiment.own_rounds());
        match phases::at_later_renewal(&self.experiment, nth, self.examined_size(), self.worst) {
            Some(probe) if self.experiment.cost < COST_MAX => self.examine(probe).map(|()| Stage::OwnRuns),
            _ => Ok(Stage::Done),
        }
    }

    fn examine(&mut self, probe: Probe) -> Result<(), Stage> {
        self.round += 1;
        if !self.experiment.figure.is_waiting_time() {
            return self.try_fault(probe);
        }
        let time = self.measure(probe)?;
        // A failover after the takeover does nothing, and one just before it does the most.
        let trip = self.experiment.configuration.round_trip();
        for early in [trip.times(10), trip] {
            let size = millis(time.saturating_sub(early));
            if size < probe.size {
                self.measure(Probe { size, ..probe })?;
            }
            if early < time.scaled(1, 50) {
                break;
            }
        }
        Ok(())
    }

    /// Makes a run, and shortens its fault if it fails.
    fn try_fault(&mut self, probe: Probe) -> Result<(), Stage> {
        if self.experiment.fails(&probe, false)? && !self.experiment.fails_anyway(&probe)? {
            self.shrink(probe)?;
        }
        Ok(())
    }

    /// Returns the takeover or the overlap of a run, and keeps it if it is the longest.
    fn measure(&mut self, probe: Probe) -> Result<Span, Stage> {
        let ended = self.times.filter(|(longest, _)| !longest.is_extended).map(|(longest, _)| longest.time);
        let measured = self.experiment.time(&probe, ended.unwrap_or_default())?;
        let (longest, shortest) = self.times.unwrap_or((measured, measured.idle));
        let is_overlap = self.experiment.figure == Figure::Overlap;
        let (is_worse, shortest) = match probe.own {
            Some(_) => (
                measured.time > longest.time && !(is_overlap && self.experiment.fails_anyway(&probe)?),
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
    fn shrink(&mut self, probe: Probe) -> Result<(), Stage> {
        // Later rounds mostly improve the figure by little.
        let guess = self.worst.map(|_| (probe.size.saturating_sub(16), 128));
        let size = bisect((0, probe.size), guess, &mut |size, _| {
            Ok((self.experiment.fails(&Probe { size, ..probe }, false)?, (size, size)))
        })?;
        self.worst = Some(self.latest_start(Probe { size, ..probe })?);
        // A failure that the cover has missed refutes it.
        self.cover = uncovered(&self.experiment);
        Ok(())
    }

    /// Returns the shortest fault that fails and ends with this one. A cover that proves the figure tries all starts anyway.
    fn latest_start(&mut self, probe: Probe) -> Result<Probe, Stage> {
        let has_length =
            matches!(self.experiment.figure, Figure::OutageRefused | Figure::OutageSilent | Figure::Pause);
        let is_sampled = probe.own.is_some() || !bounds::depends_only_on_start(&self.experiment);
        let shorter = probe.size * 9 / 10;
        if !(has_length
            && is_sampled
            && shorter > 0
            && self.experiment.fails(&probe.later(shorter), false)?)
        {
            return Ok(probe);
        }
        let size = bisect((1, shorter), None, &mut |size, _| {
            Ok((self.experiment.fails(&probe.later(size), false)?, (size, size)))
        })?;
        Ok(probe.later(size))
    }

    /// Examines the middle of the longest range of starts that is left. Returns the next stage.
    fn cover(&mut self) -> Result<Stage, Stage> {
        let can_prove = self.worst.is_some() && bounds::depends_only_on_start(&self.experiment);
        let has_budget = self.experiment.cost < if can_prove { PROOF_COST } else { COVER_COST };
        let Some(gap) = self.cover.next(&|_| true).filter(|_| has_budget) else {
            let is_exact = self.cover.gaps.is_empty() && can_prove;
            return Ok(if is_exact { Stage::OwnRuns } else { Stage::Sampling });
        };
        let (step, size) = (gap.0.midpoint(gap.1), self.examined_size());
        let candidate = self.experiment.steady.renewal + 1;
        let probe = Probe { at: step % POINT, target: step / POINT, size, candidate, ..Probe::FIRST };
        let (fails, region) = observe(|| self.experiment.fails(&probe, true));
        let region = within(region, step, gap);
        self.cover.remove((step - region.before, step + region.after));
        if fails? {
            // Of two faults that hit the same request, the later one can be shorter.
            let latest = Probe { at: probe.at + region.after, ..probe };
            let is_same = self.experiment.fails(&latest, false)?;
            self.shrink(if is_same { latest } else { probe })?;
        }
        Ok(Stage::Covering)
    }

    /// Returns the fraction of the work that is done, in hundredths.
    pub(super) fn percent(&self) -> u64 {
        let sampled = (self.round * 80 / ROUNDS_MIN).min(self.experiment.cost * 80 / COST).min(80);
        if self.is_over() { 100 } else { [0, 10, 10 + sampled, 90][self.stage as usize] }
    }

    /// Returns the limit, and whether an argument covers all runs of the small scenario.
    pub(super) fn limit(&self) -> (Limit, bool) {
        let experiment = &self.experiment;
        match (self.stage, self.worst, self.times.map(|(longest, _)| longest)) {
            _ if !experiment.applies() => (Limit::NotApplicable, false),
            (Stage::First, ..) => (Limit::Pending, false),
            (Stage::CutShort | Stage::Invalid, ..) => (Limit::Unknown, false),
            (_, None, _) => (Limit::Beyond(Extent::Time(span(experiment.size_max()))), false),
            (.., Some(longest)) if longest.is_endless => {
                (Limit::Beyond(Extent::Time(whole_seconds(longest.time))), false)
            }
            (.., Some(longest)) => {
                let bound = bounds::longest(experiment).filter(|bound| {
                    // A part that no argument covers can end the wait much sooner.
                    let near = longest.time.scaled(5, 4) + experiment.configuration.round_trip().times(5);
                    longest.time <= *bound && (experiment.is_argued || *bound <= near)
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

    pub(super) fn save(&self) -> Value {
        let Experiment { runs, cost, losing_targets, .. } = self.experiment;
        let counts = [self.stage as u64, self.round, runs, cost, losing_targets];
        let worst = self.worst.map(|p| {
            (
                [p.seed, p.holder, p.candidate, p.at, p.size, p.target],
                p.own.map(|own| (own.variant, own.worker, own.at)),
            )
        });
        let times = self.times.map(|(run, shortest)| {
            ([run.time, run.idle, shortest].map(Span::as_micros), run.is_extended, run.is_endless)
        });
        json!((counts, worst, times, &self.cover.gaps))
    }

    /// Returns the search with a saved state; `None` if the state is invalid.
    pub(super) fn restored(&self, state: &Value) -> Option<Self> {
        use Stage::{Covering, CutShort, Done, First, Invalid, OwnRuns, Sampling};
        type Worst = ([u32; 6], Option<(usize, usize, u64)>);
        type State = ([u32; 5], Option<Worst>, Option<([u64; 3], bool, bool)>, Vec<(u64, u64)>);
        let (counts, worst, times, gaps): State = serde_json::from_value(state.clone()).ok()?;
        let [stage, round, runs, cost, losing_targets] = counts.map(u64::from);
        let stage = *[First, Covering, Sampling, OwnRuns, Done, CutShort, Invalid].get(stage as usize)?;
        let worst = worst.map(|(numbers, own)| {
            let [seed, holder, candidate, at, size, target] = numbers.map(u64::from);
            let own = own.map(|(variant, worker, at)| Own { variant, worker, at });
            Probe { seed, holder, candidate, at, size, target, own }
        });
        let times = times.map(|(micros, is_extended, is_endless)| {
            let [time, idle, shortest] = micros.map(Span::from_micros);
            (Measured { time, idle, is_extended, is_endless }, shortest)
        });
        let experiment = Experiment { runs, cost, losing_targets, ..self.experiment.clone() };
        let all = uncovered(&experiment);
        let is_start =
            |&(from, to): &(u64, u64)| all.gap_at(from).is_some_and(|gap| from <= to && to <= gap.1);
        let fits = gaps.iter().all(is_start)
            && losing_targets >> experiment.targets() == 0
            && gaps.is_sorted_by(|one, next| one.1 < next.0)
            && worst.is_none_or(|worst| {
                worst.size <= experiment.size_max()
                    && worst.target < experiment.targets()
                    && worst.begins() <= HORIZON_MAX
            });
        fits.then_some(Self { experiment, stage, end: self.end, round, worst, times, cover: Cover { gaps } })
    }
}
