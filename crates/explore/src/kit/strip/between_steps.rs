//! Starts of a fault between two whole steps, which the proof by covering does not reach.
//!
//! Each gets a run of its own. If that shows something that the steps on both sides do not, it takes the place of its step
//! in the strip. Until it has had its run, the interval around it is not proven.

use kernel::{STEP_MICROS, Span};
use serde_json::{Value, json};

use super::{Interval, state};
use crate::kit::cover::Steps;
use crate::kit::outcome::Outcome;
use crate::kit::timed_fault::steps;

#[derive(Clone, Debug, Default)]
pub(super) struct BetweenSteps {
    /// Starts without a run, the next one last.
    pub(super) left: Vec<Span>,
    pub(super) tried: Vec<Interval>,
}

impl BetweenSteps {
    pub(super) fn has_tried(&self, start: Span) -> bool {
        self.tried.iter().any(|run| run.from() == start)
    }

    /// Adds the results to consecutive intervals of whole steps.
    pub(super) fn add_to(&self, intervals: &mut Vec<Interval>) {
        for start in &self.left {
            let place = place_of(intervals, steps(*start));
            intervals[place].proven = false;
        }
        for run in self.news(intervals) {
            let step = run.steps.0;
            let place = place_of(intervals, step);
            let around = intervals[place];
            let (first, last) = around.steps;
            if run.severity() >= around.severity() && run.shows_more_than(&around) {
                let before = (first < step).then(|| Interval { steps: (first, step - 1), ..around });
                let after = (step < last).then(|| Interval { steps: (step + 1, last), ..around });
                intervals.splice(place..=place, [before, Some(run), after].into_iter().flatten());
            }
        }
    }

    /// Returns the runs that show more than the whole steps on both sides.
    fn news(&self, whole: &[Interval]) -> Vec<Interval> {
        let is_news = |run: &Interval| {
            let sides = [run.steps.0, run.steps.0 + 1].map(|step| whole.get(place_of(whole, step)));
            sides.into_iter().flatten().all(|side| run.shows_more_than(side))
        };
        self.tried.iter().copied().filter(is_news).collect()
    }

    /// Returns JSON without the runs that add nothing to these intervals.
    pub(super) fn save(&self, whole: &[Interval]) -> Value {
        let left: Vec<u64> = self.left.iter().map(|start| start.as_micros()).collect();
        let news = self.news(whole);
        let starts: Vec<u64> = news.iter().map(|run| run.from().as_micros()).collect();
        json!({ "left_us": left, "starts_us": starts, "runs": news.iter().map(state::saved).collect::<Vec<_>>() })
    }

    /// Returns `None` if the state is invalid, or has a start outside the range.
    pub(super) fn restore(saved: &Value, (first, last): Steps) -> Option<Self> {
        let starts = |key: &str| -> Option<Vec<Span>> {
            let start = |micros: &Value| {
                micros.as_u64().map(Span::from_micros).filter(|start| (first..=last).contains(&steps(*start)))
            };
            saved[key].as_array()?.iter().map(start).collect()
        };
        let runs = state::all_restored(&saved["runs"])?.into_iter().zip(starts("starts_us")?);
        Some(Self { left: starts("left_us")?, tried: runs.map(|(run, start)| run.only_at(start)).collect() })
    }
}

fn place_of(intervals: &[Interval], step: u64) -> usize {
    intervals.partition_point(|interval| interval.steps.1 < step)
}

impl Interval {
    /// Returns the same result for one start.
    pub(crate) fn only_at(self, start: Span) -> Self {
        let (step, offset) = (steps(start), start.as_micros() % STEP_MICROS);
        Self { steps: (step, step), offsets: (offset, offset), ..self }
    }

    pub(crate) const fn is_between_steps(&self) -> bool {
        self.offsets.0 > 0
    }

    /// Returns a key that is greater for a worse outcome.
    fn severity(&self) -> [bool; 4] {
        [
            self.is_unsafe(),
            self.violates_safety(),
            self.unsettled().is_some(),
            self.outcome == Outcome::Stalled,
        ]
    }

    /// Returns true for a worse outcome or availability, and for stale writes where the other runs have none.
    fn shows_more_than(&self, other: &Self) -> bool {
        let availability = |runs: &Self| runs.assessment.map(|assessment| assessment.availability);
        self.severity() > other.severity()
            || availability(self) > availability(other)
            || (self.has_stale_writes() && !other.has_stale_writes())
    }
}
