//! Reduces faults that do harm to the fewest and shortest ones.

use document::model::FaultKind;
use document::{Document, Dur, FaultKey, Owner, Path, ScenarioKey, skip_invalid};
use kernel::{HORIZON_MAX, STEP_MICROS};
use scenario::{Judged, Trial, Verdict};

use crate::kit::catalogue::RESTART;
use crate::kit::cover::Steps;
use crate::kit::lab::{Lab, Shared};
use crate::kit::outcome::violates_safety;
use crate::kit::search::Work;
use crate::kit::strip::observed;
use crate::kit::timed_fault::{steps, with_step};
use crate::kit::trial::scenario_of;
use crate::kit::violation::{Sought, Violation};
use crate::questions::counterexample::Counterexample;

/// Removes and shortens faults as long as the document has its violation, or a greater one. Starts and lengths become
/// round numbers where possible.
#[derive(Clone, Debug)]
pub(super) struct Shrinking {
    pub(super) goal: Violation,
    sought: Sought,
    /// Its document meets the goal at all times, if its run is continued.
    found: Shared<Counterexample>,
}

impl Shrinking {
    pub(super) fn new(goal: Violation, sought: Sought, document: Document, faults: Vec<String>) -> Self {
        let first = Counterexample { document, faults, verdict: Verdict::default(), is_reduced: false };
        Self { goal, sought, found: Shared::new(first) }
    }

    /// Returns the smallest faults so far. If changes are left, replays their run to find its duration.
    pub(super) fn result(&self) -> Option<Counterexample> {
        let mut found = self.found.get();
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

impl Shrinking {
    fn document(&self) -> Document {
        self.found.lock().document.clone()
    }

    /// Returns a duration of the document in steps.
    fn value(&self, path: &Path) -> Option<u64> {
        Some(steps(self.found.lock().document.get(path)?.parse::<Dur>().ok()?.0))
    }

    fn with_value(&self, path: &Path, step: u64) -> Option<Document> {
        skip_invalid(with_step(&self.document(), path, step))
    }

    /// Continues with a changed document if it meets the goal.
    async fn accept(&self, lab: &Lab, changed: Option<Document>) {
        let run =
            lab.settle_and_read(scenario_of(changed.clone()), |run, facts| self.sought.violation(run, facts));
        if run.await.is_some_and(|(_, violation)| violation >= Some(self.goal))
            && let Some(changed) = changed
        {
            let mut found = self.found.lock();
            found.faults.retain(|id| changed.at(&Path::table(Owner::Fault, id)).is_some());
            found.document = changed;
        }
    }

    /// Returns the least value of a duration with which the goal is met. The goal is met at the end of `range`.
    async fn shortest(&self, lab: &Lab, path: &Path, range: Steps) -> u64 {
        let test = |step, open| {
            let mut is_met = false;
            let (interval, steps) = observed(step, open, || {
                let (run, violation) =
                    self.sought.settle(&self.with_value(path, step)?.scenario_varying(path).ok()?);
                is_met = violation >= Some(self.goal);
                Some(run)
            });
            Some(((is_met, interval.steps), Work::of_run(steps)))
        };
        lab.bisect(range, &test).await
    }

    pub(super) async fn shrink(&self, lab: &Lab) {
        for id in self.found.get().faults {
            let mut without = self.document();
            self.accept(lab, without.remove_fault(&id).ok().map(|_| without)).await;
        }
        for id in self.found.get().faults {
            for key in [FaultKey::FOR, FaultKey::EXTRA] {
                let size = Path::fault(&id, key);
                let Some(known) = self.value(&size) else { continue };
                let is_crash = self.document().get(&Path::fault(&id, FaultKey::KIND)).as_deref()
                    == Some(FaultKind::Crash.name());
                let floor = if is_crash { steps(RESTART).min(known) } else { 1 };
                let least = self.shortest(lab, &size, (floor, known)).await;
                // The known size can lie between two steps, so even the least one needs a run.
                for shorter in [least, rounded_up(least)] {
                    self.accept(lab, self.with_value(&size, shorter)).await;
                }
            }
            let start = Path::fault(&id, FaultKey::AT);
            if let Some(at) = self.value(&start)
                && let Some(same) = lab.sample(Some(&self.document()), &start, at, (0, u64::MAX)).await
            {
                self.accept(lab, self.with_value(&start, roundest(same.steps.0, same.steps.1))).await;
            }
        }
        // The scenario has to be long enough for a plain run to show the harm.
        let Some(settled) = lab.settle(self.document().scenario().ok()).await else { return };
        while let Some(run) = lab.judge(self.document().scenario().ok()).await {
            let path = Path::scenario(ScenarioKey::DURATION);
            let duration = self.value(&path).unwrap_or_default();
            let longer = rounded_up((duration * 3).div_ceil(2)).clamp(1, steps(HORIZON_MAX));
            let (lengthened, mut found) = (self.with_value(&path, longer), self.found.lock());
            match lengthened {
                Some(lengthened) if !shows(&run, &settled, self.sought) && longer > duration => {
                    found.document = lengthened
                }
                _ => {
                    (found.verdict, found.is_reduced) = (run.verdict, true);
                    return;
                }
            }
        }
    }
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
