//! Reduces faults that do harm to the fewest and shortest ones.

use std::sync::Arc;

use document::{Document, Dur};
use kernel::{HORIZON_MAX, STEP_MICROS};
use scenario::{Assessment, Judged, Trial, Verdict};

use crate::kit::runner::{Runner, Sought, Step, Task, Work};
use crate::kit::timed_fault::steps;
use crate::kit::trial::with_step;
use crate::{Counterexample, Outcome};

/// Property of a run that must remain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Goal {
    Harm,
    /// Two workers work at once, without a common store.
    ConcurrentWork,
}

impl Goal {
    pub(super) fn is_met(self, outcome: Outcome, assessment: Assessment) -> bool {
        match self {
            Self::Harm => outcome == Outcome::Harm,
            Self::ConcurrentWork => outcome != Outcome::Harm && assessment.is_unsafe,
        }
    }

    fn is_met_by(self, judged: &Judged) -> bool {
        self.is_met(Outcome::of_settled(judged), judged.assessment)
    }
}

/// Removes and shortens faults as long as the document does harm. Starts and lengths become round
/// numbers where possible.
#[derive(Clone, Debug)]
pub(super) struct Shrinking {
    pub(super) goal: Goal,
    /// Its document meets the goal at all times, if its run is continued.
    pub(super) task: Task<Counterexample>,
}

impl Shrinking {
    pub(super) fn new(goal: Goal, document: Document, faults: Vec<String>) -> Self {
        let first = Counterexample { document, faults, verdict: Verdict::default(), is_reduced: false };
        let body = move |runner: &mut Runner, found: &mut Counterexample| shrink(runner, goal, found);
        Self { goal, task: Task::new(Work::steps(u64::MAX), first, Arc::new(body)) }
    }

    /// Returns the smallest faults so far. If changes are left, replays their run to find its duration.
    pub(super) fn result(&self) -> Option<Counterexample> {
        let mut found = self.task.found.clone();
        if !found.is_reduced {
            let scenario = found.document.scenario().ok()?;
            if !self.goal.is_met_by(&Trial::new(&scenario).judge()) {
                let end = Trial::new(&scenario).settle().end.as_micros().div_ceil(STEP_MICROS);
                found.document = with_step(&found.document, "duration", end).ok()?;
            }
            found.verdict = Trial::new(&found.document.scenario().ok()?).verdict();
            found.is_reduced = found.faults.is_empty();
        }
        Some(found)
    }
}

fn shrink(runner: &mut Runner, goal: Goal, found: &mut Counterexample) -> Step<()> {
    // Continues with a changed document if it meets the goal.
    let accept = |runner: &mut Runner, found: &mut Counterexample, changed: Option<Document>| {
        let run = runner.settle(&|| changed.as_ref()?.scenario().ok())?;
        if let Some(changed) = changed.filter(|_| run.is_some_and(|run| goal.is_met_by(&run))) {
            found.faults.retain(|id| changed.at(&format!("fault.{id}")).is_some());
            found.document = changed;
        }
        Ok(())
    };
    let value = |document: &Document, path: &str| Some(steps(document.get(path)?.parse::<Dur>().ok()?.0));
    let is_met: Sought = match goal {
        Goal::Harm => |runs| runs.outcome == Outcome::Harm,
        Goal::ConcurrentWork => |runs| runs.outcome != Outcome::Harm && runs.is_unsafe(),
    };
    for id in found.faults.clone() {
        let mut without = found.document.clone();
        accept(runner, found, without.remove_fault(&id).ok().map(|_| without))?;
    }
    for id in found.faults.clone() {
        let (length, start) = (format!("fault.{id}.for"), format!("fault.{id}.at"));
        if let Some(known) = value(&found.document, &length) {
            let least = runner.shortest(&|| Some(found.document.clone()), &length, known, is_met)?;
            found.document =
                with_step(&found.document, &length, least).unwrap_or_else(|_| found.document.clone());
            accept(runner, found, with_step(&found.document, &length, rounded_up(least)).ok())?;
        }
        if let Some(at) = value(&found.document, &start)
            && let Some(same) = runner.sample(&|| Some(found.document.clone()), &start, at, (0, u64::MAX))?
        {
            accept(
                runner,
                found,
                with_step(&found.document, &start, roundest(same.steps.0, same.steps.1)).ok(),
            )?;
        }
    }
    // The scenario has to be long enough for a plain run to show the harm.
    while let Some(run) = runner.judge(&|| found.document.scenario().ok())? {
        let duration = value(&found.document, "duration").unwrap_or_default();
        let longer = rounded_up((duration * 3).div_ceil(2)).clamp(1, steps(HORIZON_MAX));
        match with_step(&found.document, "duration", longer) {
            Ok(lengthened) if !goal.is_met_by(&run) && longer > duration => found.document = lengthened,
            _ => {
                (found.verdict, found.is_reduced) = (run.verdict, true);
                break;
            }
        }
    }
    Ok(())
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
