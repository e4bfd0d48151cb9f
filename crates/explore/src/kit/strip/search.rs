//! Searches the outcome for every value of one duration.

use std::sync::Arc;

use document::{Document, FaultKey, Problems, skip_invalid};
use kernel::Span;
use serde_json::{Value, json};

use super::between_steps::BetweenSteps;
use super::sample::{sample, sample_between_steps};
use super::snapshots::{forget_snapshots, sample_from_snapshot};
use super::{Interval, Strip, joined, state};
use crate::kit::catalogue::OwnFault;
use crate::kit::cover::{Cover, Steps};
use crate::kit::outcome::Outcome;
use crate::kit::search::STEPS_MAX;
use crate::kit::timed_fault::{is_whole, span, steps, with_step};
use crate::kit::vary::Vary;

/// Search for a [`Strip`], which can be interrupted at any time.
#[derive(Clone, Debug)]
pub struct StripSearch {
    document: Arc<Document>,
    vary: Vary,
    /// Intervals outside the gaps of `cover`, in order. Neighbors can be alike.
    known: Vec<Interval>,
    cover: Cover,
    between_steps: BetweenSteps,
    /// Values to examine first, the last one before the others.
    pub(crate) first: Vec<Span>,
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
        Ok(Self {
            document: Arc::new(document.clone()),
            vary: vary.clone(),
            known: Vec::new(),
            cover: Cover::new(vary.steps()),
            between_steps: BetweenSteps::default(),
            first: Vec::new(),
            runs: 0,
            closes_gaps: false,
            seeks_rejections: false,
            cost: 0,
            budget: STEPS_MAX,
        })
    }

    /// Starts a search of a path that another search has chosen; `None` if its value cannot vary. Panics like
    /// [`skip_invalid`] if the path is unknown.
    pub(crate) fn of_own_path(document: &Document, vary: &Vary) -> Option<Self> {
        skip_invalid(with_step(document, &vary.path, 0))?;
        Self::new(document, vary).ok()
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

    /// Examines these values first, from the last one on, unless an earlier run covers them.
    #[must_use]
    pub(crate) fn beginning_with(self, first: Vec<Span>) -> Self {
        Self { first, ..self }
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
            forget_snapshots();
        }
        is_over
    }

    /// Runs one simulation, and returns the interval for which its result holds. Returns `None` if
    /// the search is over.
    pub(crate) fn examine_next(&mut self) -> Option<Interval> {
        if self.is_over() {
            return None;
        }
        while let Some(value) = self.first.pop() {
            if self.is_open_between_steps(value) {
                return Some(self.examine_between_steps(value));
            }
            if let Some(gap) = self.cover.gap_at(steps(value)).filter(|_| is_whole(value)) {
                return Some(self.add(sample(&self.document, &self.vary.path, steps(value), gap)));
            }
        }
        match self.next_gap() {
            Some(gap) => {
                Some(self.add(sample_from_snapshot(&self.document, &self.vary, gap.0.midpoint(gap.1), gap)))
            }
            None => Some(self.examine_between_steps(*self.between_steps.left.last()?)),
        }
    }

    /// Returns true for a start between two steps of the range that has not had its run.
    fn is_open_between_steps(&self, start: Span) -> bool {
        let range = span(self.vary.steps().0)..=self.vary.to;
        !is_whole(start) && range.contains(&start) && !self.between_steps.has_tried(start)
    }

    fn examine_between_steps(&mut self, start: Span) -> Interval {
        let (run, cost) = sample_between_steps(&self.document, &self.vary.path, start);
        self.runs += 1;
        self.cost += cost;
        self.between_steps.left.retain(|other| *other != start);
        self.between_steps.tried.push(run);
        run
    }

    /// Takes the starts between two steps from the catalogue, if the start of a fault varies.
    fn plan_between_steps(&mut self) {
        let Some(id) = self.vary.fault_with(FaultKey::AT) else { return };
        let Some(fault) = OwnFault::of(&self.document, id) else { return };
        self.cost += fault.steps();
        let starts = fault.between_steps().into_iter();
        self.between_steps.left = starts.filter(|start| self.is_open_between_steps(*start)).collect();
    }

    /// Takes the result of a run with a whole step, and returns its interval.
    fn add(&mut self, (interval, cost): (Interval, u64)) -> Interval {
        self.runs += 1;
        self.cost += cost;
        self.insert(interval);
        self.closes_gaps |= self.runs >= Self::RUNS_MAX
            || (self.runs == Self::RUNS_MAX_UNPROVEN && self.strip().examined() < 0.5);
        if self.closes_gaps {
            self.close_gaps();
        }
        if self.cover.gaps.is_empty() {
            self.plan_between_steps();
        }
        interval
    }

    /// Returns the number of simulations.
    pub(crate) const fn runs(&self) -> u64 {
        self.runs
    }

    /// Returns whether the search is over.
    pub fn is_over(&self) -> bool {
        let is_complete = self.cover.gaps.is_empty() && self.between_steps.left.is_empty();
        is_complete || self.runs >= Self::RUNS_MAX_IN_ALL || self.cost >= self.budget
    }

    /// Returns the number of simulations, the intervals and the cost as JSON.
    pub(crate) fn save(&self) -> Value {
        self.save_with(&self.intervals())
    }

    /// Returns the result as JSON, for [`StripSearch::restore`]. Neighbors that are alike are joined, so it
    /// is small.
    pub fn save_result(&self) -> Value {
        self.save_with(&joined(&self.intervals(), Interval::is_like))
    }

    fn save_with(&self, intervals: &[Interval]) -> Value {
        let whole: Vec<_> = intervals.iter().map(state::saved).collect();
        json!([self.runs, whole, self.cost, self.between_steps.save(intervals)])
    }

    /// Continues with the state that was saved by a search with the same [document](StripSearch::document),
    /// [range](StripSearch::vary) and [budget](StripSearch::budget). Returns `None` if the state is invalid.
    pub fn restore(&mut self, state: &Value) -> Option<()> {
        let (runs, intervals, cost) =
            (state[0].as_u64()?, state::all_restored(&state[1])?, state[2].as_u64()?);
        // Releases up to `3a7c049d` saved only whole steps.
        let between_steps = match state.get(3) {
            Some(saved) => BetweenSteps::restore(saved, self.vary.steps())?,
            None => BetweenSteps::default(),
        };
        let fits = runs <= Self::RUNS_MAX_IN_ALL
            && (intervals.first()?.steps.0, intervals.last()?.steps.1) == self.vary.steps()
            && intervals.is_sorted_by(|one, next| one.steps.1.checked_add(1) == Some(next.steps.0));
        let (gaps, known): (Vec<_>, _) = intervals.into_iter().partition(Interval::is_unexamined);
        let cover = Cover { gaps: gaps.iter().map(|gap| gap.steps).collect() };
        fits.then(|| {
            (self.runs, self.known, self.cover, self.cost) = (runs, known, cover, cost);
            self.between_steps = between_steps;
        })
    }

    /// Checks the document with the first value of the range.
    pub(crate) fn check_first(&self) -> Result<(), Problems> {
        with_step(&self.document, &self.vary.path, self.vary.steps().0)?.scenario().map(|_| ())
    }

    /// Returns the intermediate or final result.
    pub fn strip(&self) -> Strip {
        let mut intervals = joined(&self.intervals(), Interval::is_like);
        self.between_steps.add_to(&mut intervals);
        Strip { vary: self.vary.clone(), intervals, runs: self.runs }
    }

    /// Returns the known intervals of whole steps and the gaps, in order.
    fn intervals(&self) -> Vec<Interval> {
        let gaps = self.cover.gaps.iter().copied().map(Interval::unknown);
        let mut all: Vec<Interval> = self.known.iter().copied().chain(gaps).collect();
        kernel::order::by_key(&mut all, |interval| interval.steps.0);
        all
    }

    fn next_gap(&self) -> Option<Steps> {
        let rejects = |known: Option<Interval>| known.is_some_and(|known| known.most.stale_rejected > 0);
        let is_sought = |gap| self.seeks_rejections && self.around(gap).map(rejects) == [false, true];
        self.cover.next(&is_sought)
    }

    /// Returns the intervals that end just before a range, and that begin just after it.
    fn around(&self, (first, last): Steps) -> [Option<Interval>; 2] {
        let next = self.known.partition_point(|known| known.steps.0 <= last);
        let before = self.known[..next].iter().rfind(|known| known.steps.1 < first);
        let after = self.known.get(next).filter(|known| known.steps.0 == last + 1);
        [before.filter(|known| known.steps.1 + 1 == first).copied(), after.copied()]
    }

    fn insert(&mut self, interval: Interval) {
        self.cover.remove(interval.steps);
        self.known.insert(self.known.partition_point(|known| known.steps.0 < interval.steps.0), interval);
    }

    /// Gives gaps between intervals with the same outcome that outcome.
    fn close_gaps(&mut self) {
        for steps in self.cover.gaps.clone() {
            let [before, after] = self.around(steps);
            let (Some(before), Some(after)) = (before.or(after), after.or(before)) else { continue };
            if (before.outcome, before.assessment) == (after.outcome, after.assessment) {
                let (least, most) = (before.least.min(after.least), before.most.max(after.most));
                self.insert(Interval { steps, proven: false, least, most, ..before });
            }
        }
        // A few proven values among sampled ones prove nothing that is worth showing.
        for place in 0..self.known.len() {
            let own = self.known[place];
            let outweighs = |other: Interval| {
                other.outcome != Outcome::Unknown && !other.proven && other.count() >= own.count()
            };
            self.known[place].proven =
                own.proven && !self.around(own.steps).into_iter().flatten().any(outweighs);
        }
    }
}
