//! Searches the outcome for every value of one duration.

use std::sync::Arc;

use document::{Document, Problems};
use serde_json::{Value, json};

use super::state::{self, IntervalState};
use super::{Interval, Strip, joined};
use crate::kit::snapshots::{self, sample_from_snapshot};
use crate::kit::trial::{Sample, is_unsafe, sample, with_step};
use crate::{Outcome, STEPS_MAX, Vary};

/// Search for a [`Strip`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct StripSearch {
    document: Arc<Document>,
    vary: Vary,
    /// Intervals in order, without gaps. Neighbors can be alike.
    intervals: Vec<Interval>,
    runs: u64,
    /// Gaps between intervals with the same outcome get that outcome without a simulation.
    closes_gaps: bool,
    /// See [`StripSearch::seeking_rejections`].
    seeks_rejections: bool,
    /// Simulation steps of all runs so far, and their maximum.
    cost: u64,
    budget: u64,
}

impl StripSearch {
    /// Number of simulations after which gaps are closed.
    const RUNS_MAX: u64 = 6_000;
    /// The same if most values are still unknown then, because the regions are very small. This
    /// happens if a run divides the duration, such as a lease whose third is the renewal interval.
    const RUNS_MAX_UNPROVEN: u64 = 400;
    /// Number of simulations after which the search ends, even if gaps remain.
    const RUNS_MAX_IN_ALL: u64 = 8_000;

    /// Starts a search.
    ///
    /// # Errors
    /// If the document has no duration at the path, or one without an effect.
    pub fn new(document: &Document, vary: &Vary) -> Result<Self, Problems> {
        document.check_varied(&vary.path)?;
        let steps = vary.steps();
        Ok(Self {
            document: Arc::new(document.clone()),
            vary: vary.clone(),
            intervals: vec![Interval::unknown(steps)],
            runs: 0,
            closes_gaps: false,
            seeks_rejections: false,
            cost: 0,
            budget: STEPS_MAX,
        })
    }

    /// Ends the search when its runs have taken this number of simulation steps. Values that are left
    /// stay unknown.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        Self { budget, ..self }
    }

    /// Bisects first for the value from which stale writes are rejected. With a fault that is just shorter,
    /// the write arrives during the takeover, when some stores have no protection.
    #[must_use]
    pub(crate) fn seeking_rejections(self) -> Self {
        Self { seeks_rejections: true, ..self }
    }

    /// Returns the document in which the duration varies.
    pub fn document(&self) -> &Document {
        &self.document
    }

    /// Returns the duration that varies, and its range.
    pub const fn vary(&self) -> &Vary {
        &self.vary
    }

    /// Returns the number of simulation steps after which the search ends.
    pub const fn budget(&self) -> u64 {
        self.budget
    }

    /// Returns the number of simulation steps of all runs so far.
    pub const fn cost(&self) -> u64 {
        self.cost
    }

    /// Runs at most `runs` simulations. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            if self.examine_next().is_none() {
                break;
            }
        }
        let is_over = self.is_over();
        if is_over {
            snapshots::forget();
        }
        is_over
    }

    /// Runs one simulation, and returns the interval for which its result holds. Returns `None` if
    /// the search is over.
    pub(crate) fn examine_next(&mut self) -> Option<Interval> {
        self.next_gap().map(|place| self.examine(place))
    }

    /// Runs the value at `step`, and returns the interval for which its result holds. Returns `None`
    /// if the value is known or out of range.
    pub(crate) fn examine_at(&mut self, step: u64) -> Option<Interval> {
        let place = self.intervals.partition_point(|interval| interval.steps.1 < step);
        let gap = self.intervals.get(place).filter(|interval| interval.steps.0 <= step)?;
        let steps = gap.is_unexamined().then_some(gap.steps)?;
        let sample = sample(&self.document, &self.vary.path, step, steps);
        Some(self.insert(place, &sample))
    }

    /// Returns the number of simulations.
    pub(crate) const fn runs(&self) -> u64 {
        self.runs
    }

    /// Returns whether the search is over.
    pub fn is_over(&self) -> bool {
        self.next_gap().is_none()
    }

    /// Returns the number of simulations, the intervals and the cost as JSON.
    pub(crate) fn save(&self) -> Value {
        self.save_with(&self.intervals)
    }

    /// Returns the result as JSON, for [`StripSearch::restore`]. Neighbors that are alike are joined, so it
    /// is small.
    pub fn save_result(&self) -> Value {
        self.save_with(self.strip().intervals())
    }

    fn save_with(&self, intervals: &[Interval]) -> Value {
        json!((self.runs, intervals.iter().map(state::saved).collect::<Vec<_>>(), self.cost))
    }

    /// Continues with the state that was saved by a search with the same [document](StripSearch::document),
    /// [range](StripSearch::vary) and [budget](StripSearch::budget). Returns `None` if the state is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        let (runs, intervals, cost): (u64, Vec<IntervalState>, u64) =
            serde_json::from_value(state.clone()).ok()?;
        let intervals = intervals.into_iter().map(state::restored).collect::<Option<Vec<_>>>()?;
        let ends = |intervals: &[Interval]| Some((intervals.first()?.steps.0, intervals.last()?.steps.1));
        let fits = runs <= Self::RUNS_MAX_IN_ALL
            && ends(&intervals)? == ends(&self.intervals)?
            && intervals.is_sorted_by(|one, next| one.steps.1.checked_add(1) == Some(next.steps.0));
        fits.then(|| (self.runs, self.intervals, self.cost) = (runs, intervals, cost))
    }

    /// Checks the document with the first value of the range.
    pub(crate) fn check_first(&self) -> Result<(), Problems> {
        with_step(&self.document, &self.vary.path, self.vary.steps().0)?.scenario().map(|_| ())
    }

    /// Returns the intermediate or final result.
    pub fn strip(&self) -> Strip {
        let intervals = joined(&self.intervals, Interval::is_like);
        Strip { vary: self.vary.clone(), intervals, runs: self.runs }
    }

    /// Returns the first and last step of a known interval with harm, or in which two workers work at once
    /// without a store.
    pub(crate) fn harm(&self) -> Option<(u64, u64)> {
        self.intervals
            .iter()
            .find(|interval| is_unsafe(interval.outcome, interval.assessment))
            .map(|interval| interval.steps)
    }

    /// Returns the longest gap, so that the strip is first complete and then precise.
    fn next_gap(&self) -> Option<usize> {
        if self.runs >= Self::RUNS_MAX_IN_ALL || self.cost >= self.budget {
            return None;
        }
        let gaps = self.intervals.iter().enumerate().filter(|(_, interval)| interval.is_unexamined());
        let rejects =
            |place: usize| self.intervals.get(place).is_some_and(|known| known.most.stale_rejected > 0);
        let is_sought = |place: usize| {
            self.seeks_rejections && rejects(place + 1) && !place.checked_sub(1).is_some_and(rejects)
        };
        gaps.max_by_key(|(place, gap)| (is_sought(*place), gap.count(), std::cmp::Reverse(*place)))
            .map(|(place, _)| place)
    }

    /// Runs the value in the middle of a gap.
    fn examine(&mut self, place: usize) -> Interval {
        let gap = self.intervals[place].steps;
        let step = gap.0.midpoint(gap.1);
        self.insert(place, &sample_from_snapshot(&self.document, &self.vary, step, gap))
    }

    /// Inserts a result into a gap.
    fn insert(&mut self, place: usize, sample: &Sample) -> Interval {
        let gap = self.intervals[place].steps;
        self.runs += 1;
        self.cost += sample.cost;
        let Sample { steps, outcome, verdicts: (least, most), assessment, .. } = *sample;
        let known = Interval { steps, outcome, proven: outcome != Outcome::Unknown, least, most, assessment };
        let before = (gap.0 < known.steps.0).then(|| Interval::unknown((gap.0, known.steps.0 - 1)));
        let after = (known.steps.1 < gap.1).then(|| Interval::unknown((known.steps.1 + 1, gap.1)));
        self.intervals.splice(place..=place, before.into_iter().chain([known]).chain(after));
        self.closes_gaps |= self.runs >= Self::RUNS_MAX
            || (self.runs == Self::RUNS_MAX_UNPROVEN && self.strip().examined() < 0.5);
        if self.closes_gaps {
            self.close_gaps();
        }
        known
    }

    /// Gives gaps between intervals with the same outcome that outcome.
    fn close_gaps(&mut self) {
        for place in 0..self.intervals.len() {
            if !self.intervals[place].is_unexamined() {
                continue;
            }
            let before = place.checked_sub(1).map(|before| self.intervals[before]);
            let after = self.intervals.get(place + 1).copied();
            let (Some(before), Some(after)) = (before.or(after), after.or(before)) else { continue };
            if (before.outcome, before.assessment) == (after.outcome, after.assessment) {
                let (least, most) = (before.least.min(after.least), before.most.max(after.most));
                let steps = self.intervals[place].steps;
                self.intervals[place] = Interval { steps, proven: false, least, most, ..before };
            }
        }
        // A few proven values among sampled ones prove nothing that is worth showing.
        for place in 0..self.intervals.len() {
            let neighbors = [place.checked_sub(1), Some(place + 1)];
            let mut neighbors = neighbors.into_iter().flatten().filter_map(|place| self.intervals.get(place));
            let count = self.intervals[place].count();
            if neighbors.any(|neighbor| {
                neighbor.outcome != Outcome::Unknown && !neighbor.proven && neighbor.count() >= count
            }) {
                self.intervals[place].proven = false;
            }
        }
    }
}
