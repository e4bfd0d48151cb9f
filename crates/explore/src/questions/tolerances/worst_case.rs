//! Searches the phases and seeds of one experiment for its worst run.
//!
//! The first rounds put the fault and the candidate's start next to a renewal, where the worst runs of most
//! locks are. For an outage or a pause, the regions of `kernel::observe` then cover every start of the fault.
//! Unless that proves the figure, further rounds try new seeds, random phases and neighbors of the worst run.

use kernel::Span;
use serde_json::{Value, json};

use super::experiment::{Experiment, Measured, Probe, Spent};
use super::phases::{self, first_rounds, starts};
use super::steady::millis;
use super::{Extent, Figure, FigureGroup, Limit, Tolerance, bounds};
use crate::kit::timed_fault::span;

/// Simulation steps after which the sampling of a figure ends, if it has had `ROUNDS_MIN` rounds.
const COST: u64 = 200_000;
const ROUNDS_MIN: u64 = 100;
/// Steps after which it ends in any case.
const COST_MAX: u64 = 2_500_000;
/// Steps after which the starts that are left are not covered. A cover that can prove the figure gets more.
const COVER_COST: u64 = 300_000;
const PROOF_COST: u64 = 1_200_000;

/// Part of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    First,
    Covering,
    Sampling,
    Done,

    /// A run had too many events.
    Failed,
}

/// Search for the worst run of a figure.
#[derive(Clone, Debug)]
pub(super) struct WorstCase {
    pub(super) figure: Figure,
    pub(super) stage: Stage,
    round: u64,
    pub(super) spent: Spent,
    /// Run with the smallest fault that fails, or with the longest time.
    worst: Option<Probe>,
    /// Time of that run, and the shortest time.
    times: Option<(Measured, Span)>,
    /// Starts of the fault that are not covered yet.
    gaps: Vec<(u64, u64)>,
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

fn rounded_up(time: Span) -> Span {
    time.rounded_up_to(span(unit(millis(time))))
}

impl WorstCase {
    pub(super) fn new(experiment: &Experiment<'_>) -> Self {
        let stage = if experiment.applies() { Stage::First } else { Stage::Done };
        let (figure, spent) = (experiment.figure, Spent::default());
        Self {
            figure,
            stage,
            round: 0,
            spent,
            worst: None,
            times: None,
            gaps: vec![starts(experiment.steady)],
        }
    }

    /// Runs one round: a single simulation, and a bisection if that finds a worse run.
    pub(super) fn advance(&mut self, experiment: &Experiment<'_>) {
        let done = match self.stage {
            Stage::First | Stage::Sampling => self.sample(experiment),
            Stage::Covering => self.cover(experiment),
            Stage::Done | Stage::Failed => Some(()),
        };
        let cannot_get_worse = match self.times {
            Some((longest, _)) => longest.is_endless,
            None => self.worst.is_some_and(|worst| worst.size <= 1),
        };
        if done.is_none() {
            self.stage = Stage::Failed;
        } else if cannot_get_worse {
            self.stage = Stage::Done;
        }
    }

    fn sample(&mut self, experiment: &Experiment<'_>) -> Option<()> {
        let probe = self.next_probe(experiment);
        self.round += 1;
        if self.figure.is_waiting_time() {
            let measured = experiment.time(&probe, &mut self.spent)?;
            let (longest, shortest) = self.times.unwrap_or((measured, measured.time));
            let is_worse = measured.time >= longest.time || measured.is_endless;
            self.times = Some((if is_worse { measured } else { longest }, shortest.min(measured.time)));
            self.worst = if is_worse { Some(probe) } else { self.worst };
        } else if experiment.fails(&probe, &mut self.spent)? {
            self.shrink(experiment, probe)?;
            // A failure that the cover has missed refutes it.
            if self.derived_size(experiment).is_none() {
                self.gaps = vec![starts(experiment.steady)];
            }
        }
        let is_covered = matches!(self.figure, Figure::OutageRefused | Figure::OutageSilent | Figure::Pause);
        let is_enough = self.round >= ROUNDS_MIN && self.spent.cost >= self.budget(experiment);
        if self.stage == Stage::First && self.round >= first_rounds(experiment) {
            self.stage = if is_covered { Stage::Covering } else { Stage::Sampling };
        } else if self.stage == Stage::Sampling && (is_enough || self.spent.cost >= COST_MAX) {
            self.stage = Stage::Done;
        }
        Some(())
    }

    /// Returns the steps for sampling. A run that comes close to a derived bound can need many seeds.
    fn budget(&self, experiment: &Experiment<'_>) -> u64 {
        let longest = self.times.map(|(longest, _)| longest.time);
        let is_far = longest
            .zip(bounds::longest(experiment))
            .is_some_and(|(time, bound)| time.scaled(101, 100) + Span::from_millis(50) < bound);
        let failing = self.worst.map_or(0, |worst| worst.size);
        let is_far =
            is_far || self.derived_size(experiment).is_some_and(|size| size + size / 100 + 50 < failing);
        if is_far { COST_MAX / 2 } else { COST }
    }

    /// Returns the derived limit of a pause or a job, if it is not above the sampled one.
    fn derived_size(&self, experiment: &Experiment<'_>) -> Option<u64> {
        let size = survived(millis(bounds::within_lease(experiment)?) + 2);
        (size <= survived(self.worst?.size)).then_some(size)
    }

    /// Returns the size that has to be survived for the figure to stand.
    fn examined_size(&self, experiment: &Experiment<'_>) -> u64 {
        self.worst.map_or_else(|| experiment.size_max(), |worst| survived(worst.size) + 1)
    }

    /// Bisects for the smallest fault that fails.
    fn shrink(&mut self, experiment: &Experiment<'_>, mut probe: Probe) -> Option<()> {
        let mut kept = 0;
        // Later rounds mostly improve the figure by little.
        let mut step = if self.worst.is_some() { 16 } else { u64::MAX };
        while kept + 1 < probe.size {
            let size = kept.midpoint(probe.size).max(probe.size.saturating_sub(step));
            step = step.saturating_mul(8);
            if experiment.fails(&Probe { size, ..probe }, &mut self.spent)? {
                probe.size = size;
            } else {
                kept = size;
            }
        }
        if probe.size == 1 && experiment.fails(&Probe { size: 0, ..probe }, &mut self.spent)? {
            probe.size = 0;
        }
        self.worst = Some(probe);
        Some(())
    }

    /// Examines the middle of the longest range of starts that is left.
    fn cover(&mut self, experiment: &Experiment<'_>) -> Option<()> {
        let size = self.examined_size(experiment);
        let longest = (0..self.gaps.len()).max_by_key(|place| self.gaps[*place].1 - self.gaps[*place].0);
        let can_prove = self.worst.is_some() && bounds::depends_only_on_start(experiment);
        let Some(place) =
            longest.filter(|_| self.spent.cost < if can_prove { PROOF_COST } else { COVER_COST })
        else {
            let is_exact = self.gaps.is_empty() && can_prove && self.derived_size(experiment).is_none();
            self.stage = if is_exact { Stage::Done } else { Stage::Sampling };
            return Some(());
        };
        let (from, to) = self.gaps.swap_remove(place);
        let (at, candidate) = (from.midpoint(to), experiment.steady.renewal + 1);
        let probe = Probe { at, size, candidate, ..Probe::FIRST };
        let (fails, region) = experiment.fails_around(&probe, &mut self.spent)?;
        let (first, last) = (at - region.before.min(at - from), at + region.after.min(to - at));
        if fails {
            // Of two faults that hit the same request, the later one can be shorter.
            let latest = Probe { at: last, ..probe };
            let is_same = experiment.fails(&latest, &mut self.spent)?;
            self.shrink(experiment, if is_same { latest } else { probe })?;
            self.gaps = vec![starts(experiment.steady)];
        } else {
            self.gaps.extend((from < first).then(|| (from, first - 1)));
            self.gaps.extend((last < to).then(|| (last + 1, to)));
        }
        Some(())
    }

    fn next_probe(&self, experiment: &Experiment<'_>) -> Probe {
        let size = match self.figure.is_waiting_time() {
            true => experiment.size_max(),
            false => self.examined_size(experiment),
        };
        let seeks_seed = self.spent.cost > COST && self.budget(experiment) > COST;
        phases::probe(experiment, self.round, size, self.worst, seeks_seed)
    }

    /// Returns the fraction of the work that is done, in hundredths.
    pub(super) fn percent(&self) -> u64 {
        match self.stage {
            Stage::First => 0,
            Stage::Covering => 10,
            Stage::Sampling => 10 + (self.round * 80 / ROUNDS_MIN).min(self.spent.cost * 80 / COST).min(80),
            Stage::Done | Stage::Failed => 100,
        }
    }

    pub(super) fn result(&self, experiment: &Experiment<'_>) -> Tolerance {
        let (figure, is_final) = (self.figure, self.stage >= Stage::Done);
        let without_run = |limit| Tolerance {
            figure,
            limit,
            proven: false,
            is_final,
            shortest: None,
            run: None,
            shown: None,
            assumes: None,
        };
        let worst = match (self.stage, self.worst) {
            _ if !experiment.applies() => return without_run(Limit::NotApplicable),
            (Stage::First, _) => return without_run(Limit::Pending),
            (Stage::Failed, _) => return without_run(Limit::Unknown),
            (_, None) => return without_run(Limit::Beyond(experiment.extent(experiment.size_max()))),
            (_, Some(worst)) => worst,
        };
        let Some((longest, shortest)) = self.times else {
            let size = match figure.group() {
                FigureGroup::Risk => worst.size,
                _ => self.derived_size(experiment).unwrap_or(survived(worst.size)),
            };
            return Tolerance {
                proven: self.gaps.is_empty() && bounds::depends_only_on_start(experiment),
                run: experiment.document(&worst, false),
                shown: Some(experiment.extent(worst.size)),
                assumes: experiment.deciding_default(span(size)),
                ..without_run(Limit::At(experiment.extent(size)))
            };
        };
        let bound = bounds::longest(experiment).filter(|bound| longest.time <= *bound && !longest.is_endless);
        let limit = match longest.is_endless {
            true => Limit::Beyond(Extent::Time(span(millis(longest.time) / 1_000 * 1_000))),
            false => Limit::At(Extent::Time(rounded_up(bound.unwrap_or(longest.time)))),
        };
        Tolerance {
            proven: bound.is_some(),
            shortest: (figure.group() == FigureGroup::Takeover && !longest.is_endless).then_some(shortest),
            run: experiment.document(&worst, longest.is_extended),
            shown: Some(Extent::Time(longest.time)),
            ..without_run(limit)
        }
    }

    pub(super) fn save(&self) -> Value {
        let worst = self.worst.map(|p| [p.seed, p.holder, p.candidate, p.at, p.size, p.target]);
        let times = self.times.map(|(longest, shortest)| {
            (longest.time.as_micros(), longest.is_extended, longest.is_endless, shortest.as_micros())
        });
        json!(([self.stage as u64, self.round, self.spent.runs, self.spent.cost], worst, times, &self.gaps))
    }

    /// Returns the search with a saved state; `None` if the state is invalid.
    pub(super) fn restored(&self, experiment: &Experiment<'_>, state: &Value) -> Option<Self> {
        type State = ([u32; 4], Option<[u32; 6]>, Option<(u64, bool, bool, u64)>, Vec<(u64, u64)>);
        let (counts, worst, times, gaps): State = serde_json::from_value(state.clone()).ok()?;
        let [stage, round, runs, cost] = counts.map(u64::from);
        let stages = [Stage::First, Stage::Covering, Stage::Sampling, Stage::Done, Stage::Failed];
        let worst = worst.map(|numbers| numbers.map(u64::from));
        let worst = worst.map(|[seed, holder, candidate, at, size, target]| Probe {
            seed,
            holder,
            candidate,
            at,
            size,
            target,
        });
        let times = times.map(|(time, is_extended, is_endless, shortest)| {
            (Measured { time: Span::from_micros(time), is_extended, is_endless }, Span::from_micros(shortest))
        });
        let (first, last) = starts(experiment.steady);
        let fits = gaps.iter().all(|(from, to)| first <= *from && from <= to && *to <= last)
            && worst.is_none_or(|worst| worst.size <= experiment.size_max());
        let (figure, stage, spent) = (self.figure, *stages.get(stage as usize)?, Spent { runs, cost });
        fits.then_some(Self { figure, stage, round, spent, worst, times, gaps })
    }
}
