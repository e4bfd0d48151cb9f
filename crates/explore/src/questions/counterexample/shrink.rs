//! Reduces faults that do harm to the fewest and shortest ones.

use std::sync::Arc;

use document::model::FaultKind;
use document::{Document, Dur, FaultKey, Owner, Path, ScenarioKey, skip_invalid};
use kernel::{HORIZON_MAX, STEP_MICROS};
use scenario::{Judged, Trial, Verdict};

use crate::kit::bisect::bisect;
use crate::kit::catalogue::RESTART;
use crate::kit::cover::Steps;
use crate::kit::outcome::violates_safety;
use crate::kit::runner::{Runner, Step, Task, Work};
use crate::kit::timed_fault::steps;
use crate::kit::trial::{observed, with_step};
use crate::kit::violation::{Sought, Violation};
use crate::questions::counterexample::Counterexample;

/// Removes and shortens faults as long as the document has its violation, or a greater one. Starts and lengths become
/// round numbers where possible.
#[derive(Clone, Debug)]
pub(super) struct Shrinking {
    pub(super) goal: Violation,
    sought: Sought,
    /// Its document meets the goal at all times, if its run is continued.
    pub(super) task: Task<Counterexample>,
}

impl Shrinking {
    pub(super) fn new(goal: Violation, sought: Sought, document: Document, faults: Vec<String>) -> Self {
        let first = Counterexample { document, faults, verdict: Verdict::default(), is_reduced: false };
        let body = move |runner: &mut Runner, found: &mut Counterexample| shrink(runner, goal, sought, found);
        Self { goal, sought, task: Task::new(Work::steps(u64::MAX), first, Arc::new(body)) }
    }

    /// Returns the smallest faults so far. If changes are left, replays their run to find its duration.
    pub(super) fn result(&self) -> Option<Counterexample> {
        let mut found = self.task.found.clone();
        if !found.is_reduced {
            let scenario = found.document.scenario().ok()?;
            let settled = Trial::new(&scenario).settle();
            if !shows(&Trial::new(&scenario).judge(), &settled, self.sought) {
                let end = settled.end.as_micros().div_ceil(STEP_MICROS);
                found.document =
                    skip_invalid(with_step(&found.document, &Path::scenario(ScenarioKey::DURATION), end))?;
            }
            found.verdict = Trial::new(&found.document.scenario().ok()?).verdict();
            found.is_reduced = found.faults.is_empty();
        }
        Some(found)
    }
}

/// Returns true if a plain run shows the violation of the settled one. It can have an earlier, lesser one.
fn shows(plain: &Judged, settled: &Judged, sought: Sought) -> bool {
    if sought == Sought::Duplicates {
        return plain.verdict.duplicates > 0;
    }
    let has_stale_damage = |run: &Judged| run.verdict.corrupting > 0;
    violates_safety(plain)
        && plain.assessment.is_unsafe == settled.assessment.is_unsafe
        && has_stale_damage(plain) == has_stale_damage(settled)
}

/// Returns the least value of a duration with which the goal is met. The goal is met at the end of `range`.
fn shortest(
    runner: &mut Runner,
    goal: Violation,
    sought: Sought,
    document: &Document,
    path: &Path,
    range: Steps,
) -> Step<u64> {
    bisect(range, None, &mut |step, open| {
        let answer = runner.ask(&|| {
            let mut is_met = false;
            let (interval, steps) = observed(step, open, || {
                let scenario = skip_invalid(with_step(document, path, step))?.scenario_varying(path).ok()?;
                let (run, violation) = sought.settle(&scenario);
                is_met = violation >= Some(goal);
                Some(run)
            });
            Some(((is_met, interval.steps), Work::of_run(steps)))
        })?;
        Ok(answer.unwrap_or((false, open)))
    })
}

fn shrink(runner: &mut Runner, goal: Violation, sought: Sought, found: &mut Counterexample) -> Step<()> {
    // Continues with a changed document if it meets the goal.
    let accept = |runner: &mut Runner, found: &mut Counterexample, changed: Option<Document>| {
        let is_met = sought.ask(runner, &|| changed.as_ref()?.scenario().ok())? >= Some(goal);
        if is_met && let Some(changed) = changed {
            found.faults.retain(|id| changed.at(&Path::table(Owner::Fault, id)).is_some());
            found.document = changed;
        }
        Ok(())
    };
    let value = |document: &Document, path: &Path| Some(steps(document.get(path)?.parse::<Dur>().ok()?.0));
    for id in found.faults.clone() {
        let mut without = found.document.clone();
        accept(runner, found, without.remove_fault(&id).ok().map(|_| without))?;
    }
    for id in found.faults.clone() {
        for key in [FaultKey::FOR, FaultKey::EXTRA] {
            let size = Path::fault(&id, key);
            let Some(known) = value(&found.document, &size) else { continue };
            let is_crash = found.document.get(&Path::fault(&id, FaultKey::KIND)).as_deref()
                == Some(FaultKind::Crash.name());
            let floor = if is_crash { steps(RESTART).min(known) } else { 1 };
            let least = shortest(runner, goal, sought, &found.document, &size, (floor, known))?;
            // The known size can lie between two steps, so even the least one needs a run.
            for shorter in [least, rounded_up(least)] {
                accept(runner, found, skip_invalid(with_step(&found.document, &size, shorter)))?;
            }
        }
        let start = Path::fault(&id, FaultKey::AT);
        if let Some(at) = value(&found.document, &start)
            && let Some(same) = runner.sample(&|| Some(found.document.clone()), &start, at, (0, u64::MAX))?
        {
            accept(
                runner,
                found,
                skip_invalid(with_step(&found.document, &start, roundest(same.steps.0, same.steps.1))),
            )?;
        }
    }
    // The scenario has to be long enough for a plain run to show the harm.
    let Some(settled) = runner.settle(&|| found.document.scenario().ok())? else { return Ok(()) };
    while let Some(run) = runner.judge(&|| found.document.scenario().ok())? {
        let duration = value(&found.document, &Path::scenario(ScenarioKey::DURATION)).unwrap_or_default();
        let longer = rounded_up((duration * 3).div_ceil(2)).clamp(1, steps(HORIZON_MAX));
        match skip_invalid(with_step(&found.document, &Path::scenario(ScenarioKey::DURATION), longer)) {
            Some(lengthened) if !shows(&run, &settled, sought) && longer > duration => {
                found.document = lengthened
            }
            _ => {
                (found.verdict, found.is_reduced) = (run.verdict, true);
                break;
            }
        }
    }
    Ok(())
}

/// Rounds up to two significant digits.
pub(crate) fn rounded_up(steps: u64) -> u64 {
    let unit = 10_u64.pow(steps.checked_ilog10().unwrap_or(0).saturating_sub(1));
    steps.div_ceil(unit) * unit
}

/// Returns the number in a range that is a multiple of the highest unit.
pub(crate) fn roundest(first: u64, last: u64) -> u64 {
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
