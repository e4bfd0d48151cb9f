//! Reduces faults that do harm to the fewest and shortest ones.

use std::collections::VecDeque;

use document::{Document, Dur};
use kernel::{HORIZON_MAX, STEP_MICROS};
use scenario::{Assessment, Judged, Trial, Verdict};

use crate::kit::trial::{is_unsafe, sample, with_step};
use crate::{Counterexample, Outcome};

/// Property of a run that must remain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Goal {
    Harm,
    /// Two workers work at once, in a scenario without a store.
    ConcurrentWork,
}

impl Goal {
    pub(super) fn is_met(self, outcome: Outcome, assessment: Option<Assessment>) -> bool {
        match self {
            Self::Harm => outcome == Outcome::Harm,
            Self::ConcurrentWork => outcome != Outcome::Harm && is_unsafe(outcome, assessment),
        }
    }

    fn is_met_by(self, judged: &Judged) -> bool {
        self.is_met(Outcome::of_settled(judged), Some(judged.assessment))
    }
}

/// A change to try. All but the first and the last have the path of a duration.
#[derive(Clone, Debug)]
enum Change {
    Remove(String),
    /// Bisects a length, above one without harm.
    Shorten(String, u64),
    /// Moves a start to the roundest one with the same decisions.
    RoundStart(String),
    Set(String, u64),
    /// Lengthens the scenario until a plain run shows the harm.
    Lengthen,
}

/// Removes and shortens faults as long as the document does harm. Starts and lengths become round
/// numbers where possible.
#[derive(Clone, Debug)]
pub(super) struct Shrinking {
    pub(super) goal: Goal,
    /// Meets the goal at all times, if its run is continued.
    document: Document,
    faults: Vec<String>,
    changes: VecDeque<Change>,
    /// Verdict of the plain run, once the duration is final.
    verdict: Option<Verdict>,
}

impl Shrinking {
    pub(super) fn new(goal: Goal, document: Document, faults: Vec<String>) -> Self {
        let mut changes: VecDeque<Change> = faults.iter().cloned().map(Change::Remove).collect();
        for id in &faults {
            changes.push_back(Change::Shorten(format!("fault.{id}.for"), 0));
            changes.push_back(Change::RoundStart(format!("fault.{id}.at")));
        }
        changes.push_back(Change::Lengthen);
        Self { goal, document, faults, changes, verdict: None }
    }

    /// Runs one simulation and returns its steps, or `None` if no change is left.
    pub(super) fn examine(&mut self) -> Option<u64> {
        loop {
            let steps = match self.changes.pop_front()? {
                Change::Remove(id) => self.remove(&id),
                Change::Shorten(path, harmless) => self.shorten(path, harmless),
                Change::RoundStart(path) => self.round_start(path),
                Change::Set(path, value) => {
                    with_step(&self.document, &path, value).ok().and_then(|changed| self.accept(changed))
                }
                Change::Lengthen => self.lengthen(),
            };
            if steps.is_some() {
                return steps;
            }
        }
    }

    /// Returns the smallest faults so far. If changes are left, replays their run to find its duration.
    pub(super) fn result(&self) -> Option<Counterexample> {
        let mut document = self.document.clone();
        let verdict = self.verdict.or_else(|| {
            let scenario = document.scenario().ok()?;
            let plain = Trial::new(&scenario).judge();
            if self.goal.is_met_by(&plain) {
                return Some(plain.verdict);
            }
            let end = Trial::new(&scenario).settle().end.as_micros().div_ceil(STEP_MICROS);
            document = with_step(&document, "duration", end).ok()?;
            Some(Trial::new(&document.scenario().ok()?).verdict())
        })?;
        Some(Counterexample {
            document,
            faults: self.faults.clone(),
            verdict,
            is_reduced: self.changes.is_empty() || self.faults.is_empty(),
        })
    }

    /// Continues with a changed document if it meets the goal.
    fn accept(&mut self, changed: Document) -> Option<u64> {
        let judged = Trial::new(&changed.scenario().ok()?).settle();
        if self.goal.is_met_by(&judged) {
            self.faults.retain(|id| changed.at(&format!("fault.{id}")).is_some());
            self.document = changed;
        }
        Some(judged.steps)
    }

    fn steps(&self, path: &str) -> Option<u64> {
        let value: Dur = self.document.get(path)?.parse().ok()?;
        Some(value.as_micros() / STEP_MICROS)
    }

    fn remove(&mut self, id: &str) -> Option<u64> {
        let mut without = self.document.clone();
        without.remove_fault(id).ok()?;
        self.accept(without)
    }

    fn shorten(&mut self, path: String, mut harmless: u64) -> Option<u64> {
        let harmful = self.steps(&path)?;
        if harmless + 1 >= harmful {
            self.changes.push_front(Change::Set(path, rounded_up(harmful)));
            return None;
        }
        let sample = sample(&self.document, &path, harmless.midpoint(harmful), (harmless + 1, harmful - 1));
        if self.goal.is_met(sample.outcome, sample.assessment) {
            self.document = with_step(&self.document, &path, sample.steps.0).ok()?;
        } else {
            harmless = sample.steps.1;
        }
        self.changes.push_front(Change::Shorten(path, harmless));
        Some(sample.cost)
    }

    fn round_start(&mut self, path: String) -> Option<u64> {
        let sample = sample(&self.document, &path, self.steps(&path)?, (0, u64::MAX));
        self.changes.push_front(Change::Set(path, roundest(sample.steps.0, sample.steps.1)));
        Some(sample.cost)
    }

    fn lengthen(&mut self) -> Option<u64> {
        let scenario = self.document.scenario().ok()?;
        let judged = Trial::new(&scenario).judge();
        if self.goal.is_met_by(&judged) || scenario.duration.0 >= HORIZON_MAX {
            self.verdict = Some(judged.verdict);
        } else {
            let longer = rounded_up((scenario.duration.as_micros() * 3 / 2).div_ceil(STEP_MICROS));
            let longer = longer.clamp(1, HORIZON_MAX.as_micros() / STEP_MICROS);
            self.document = with_step(&self.document, "duration", longer).ok()?;
            self.changes.push_front(Change::Lengthen);
        }
        Some(judged.steps)
    }
}

/// Rounds up to two significant digits.
fn rounded_up(steps: u64) -> u64 {
    let unit = 10_u64.pow(steps.checked_ilog10().unwrap_or(0).saturating_sub(1));
    steps.div_ceil(unit) * unit
}

/// Returns the number in a range that is a multiple of the highest unit.
fn roundest(first: u64, last: u64) -> u64 {
    let units = [10_000, 5_000, 1_000, 500, 100, 50, 10, 5].into_iter();
    let mut multiples = units.map(|unit| first.div_ceil(unit) * unit);
    multiples.find(|multiple| *multiple <= last).unwrap_or(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_rounded_within_their_limits() {
        assert_eq!([1, 99, 101, 9_301, 10_000].map(rounded_up), [1, 99, 110, 9_400, 10_000]);
        assert_eq!(roundest(3_901, 4_050), 4_000);
        assert_eq!(roundest(3_901, 3_909), 3_905);
        assert_eq!(roundest(3_901, 3_902), 3_901);
    }
}
