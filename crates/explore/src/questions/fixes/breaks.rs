//! Looks for the limits of a fix: a longer fault, and other faults.

use document::model::{At, Fault, Scenario};
use document::remedies::Role;
use document::{Document, FaultKey, Path, SignedDur, ValueChange};
use kernel::Span;
use scenario::Judged;

use super::goal::{Goal, Subject};
use super::labels::{condition, is_larger};
use super::variations::with_length;
use super::{FailedRun, Failure, Fix, Origin, Purpose};
use crate::kit::added_fault::HarmfulFault;
use crate::kit::catalogue;
use crate::kit::claim::{AddedFault, Basis, Claim, Extent, Scope, Statement, Varied, Witness};
use crate::kit::least_length::{LengthSearch, Lengths, first_starts};
use crate::kit::runner::{Runner, Step, Work};
use crate::kit::timed_fault::{TimedFault, span, steps};
use crate::kit::trial::{changed, remedied, scenario_with};
use crate::kit::violation::{Sought, Violation};

/// Most work for each search for the shortest fault.
pub(super) const EFFORT: Work = Work::runs(1_000);

/// A fix with the documents that its examination needs.
pub(super) struct Fixed {
    pub(super) fix: Fix,
    /// The scenario as written, with the fix.
    pub(super) written: Document,
    /// The repaired run.
    pub(super) repaired: Document,
    pub(super) scenario: Scenario,
    /// Fault of that run whose length decides about the failure, if its start can vary.
    timed: Option<TimedFault>,
}

impl Fixed {
    pub(super) fn new(subject: &Subject, goal: &Goal, fix: &Fix) -> Option<Self> {
        let (written, repaired) =
            (remedied(&subject.document, &fix.changes)?, changed(&goal.document, &fix.changes)?);
        let scenario = repaired.scenario().ok()?;
        let timed = goal.fault.as_ref().and_then(|fault| TimedFault::new(&repaired, fault.id()).ok());
        Some(Self { fix: fix.clone(), written, repaired, scenario, timed })
    }

    /// Returns the fix with its limits; `None` for a new check that a pause of a worker defeats.
    pub(super) fn examine(&self, runner: &mut Runner, subject: &Subject, goal: &Goal) -> Step<Option<Fix>> {
        let mut fix = self.fix.clone();
        let protects = fix.purpose_in(&goal.run) == Purpose::Protect;
        if let Some(fault) = goal.fault.as_ref()
            && fix.removes
            && !fix.needs_operator()
        {
            // The size of the fault is the main limit of a prevention, but rarely that of a protection.
            let most = runner.share(if protects { 8 } else { 2 });
            runner.within(most, |runner| self.try_longer_fault(runner, goal, fault, &mut fix))?;
        }
        if fix.removes && !fix.is_defeated() {
            fix.still_breaks.extend(self.larger_jump(runner, goal)?);
        }
        if !fix.after.assessment.is_unsafe && !fix.needs_operator() {
            self.try_other_faults(runner, subject, goal, &mut fix)?;
        }
        if protects && let Some(pause) = self.defeating_pause(runner, &mut fix.still_breaks)? {
            let scope = Scope::of(Varied::Added(AddedFault::Pause));
            pause.claim =
                Claim::of_size(scope, Failure::Damage, pause.size()).shown_by(pause.changes.clone());
            return Ok(fix.only_corrects_check().then_some(fix));
        }
        Ok(Some(fix))
    }

    /// Returns the run with a single pause of a worker that does other damage than a repeated write.
    fn defeating_pause<'a>(
        &self,
        runner: &mut Runner,
        runs: &'a mut [FailedRun],
    ) -> Step<Option<&'a mut FailedRun>> {
        runner.lift_limit();
        for run in runs {
            if Sought::Damage.ask(runner, &|| self.with_only_pause(run))? == Some(Violation::Unsafe) {
                return Ok(Some(run));
            }
        }
        Ok(None)
    }

    /// Returns the scenario of a run if its only fault is a pause of a worker.
    pub(super) fn with_only_pause(&self, run: &FailedRun) -> Option<Scenario> {
        scenario_with(&self.written, &run.changes).filter(only_pauses_worker)
    }

    /// Returns the repaired run with a larger jump of its clock, if the failure is then back.
    fn larger_jump(&self, runner: &mut Runner, goal: &Goal) -> Step<Option<FailedRun>> {
        let failure = goal.run.failure;
        for fault in self.scenario.fault.iter().filter(|fault| fault.enabled()) {
            let Fault::ClockJump(jump) = fault else { continue };
            let size =
                Span::from_micros(jump.by.0.unsigned_abs()) + catalogue::Lengths::of(&self.scenario).long;
            let by = SignedDur(size.display_micros() * jump.by.0.signum());
            let mut changes = goal.run.changes.clone();
            changes.push(ValueChange::new(Path::fault(fault.id(), FaultKey::BY), &by.to_string()));
            if let Some(judged) = runner.settled(&|| scenario_with(&self.written, &changes))?
                && failure.is_in(judged.assessment)
            {
                return Ok(Some(FailedRun::example(
                    failure,
                    is_larger(fault, size),
                    changes,
                    judged,
                    Origin::Remains,
                )));
            }
        }
        Ok(None)
    }

    /// Returns the run that a claim shows: the limit of what it excludes, or its example.
    pub(super) fn failed_run(&self, claim: Claim, judged: Judged) -> Option<FailedRun> {
        let (Statement::Never(failure) | Statement::Shows(failure), Some(Witness::Changes(changes))) =
            (claim.statement, claim.witness.clone())
        else {
            return None;
        };
        let condition = condition(&claim, &self.scenario);
        Some(FailedRun {
            failure,
            condition,
            changes,
            judged,
            tolerated: None,
            origin: Origin::Remains,
            claim,
        })
    }

    /// Adds the shortest length of the run's own fault with which the failure is back.
    fn try_longer_fault(&self, runner: &mut Runner, goal: &Goal, fault: &Fault, fix: &mut Fix) -> Step<()> {
        let failure = goal.run.failure;
        let long = much_longer(fault, &self.scenario);
        let mut changes = vec![with_length(fault, long)];
        let Some(mut judged) = runner.settled(&|| scenario_with(&self.repaired, &changes))? else {
            return Ok(());
        };
        let scope = Scope::of(Varied::OwnFault { id: fault.id().to_owned(), any_point: false });
        let mut claim = Claim::of_size(scope.clone(), failure, Some(long));
        if let (Some(timed), At::Instant(start)) = (&self.timed, fault.at()) {
            let first = first_starts(runner, timed)?;
            let (search, mut found) = (
                LengthSearch { fault: timed, fails: failure.sought(), is_thorough: false, first: &first },
                Lengths::default(),
            );
            if failure.occurs_in(&judged) {
                found.failing = Some((start.0, steps(long)));
            } else if failure == Failure::Damage && judged.verdict.stale_rejected > 0 {
                found.failing = search.sweep(runner, start.0, steps(long))?;
            }
            let most = |runner: &Runner| Work { steps: runner.share(10).steps * 9, ..EFFORT };
            if found.failing.is_some() {
                runner.within(most(runner), |runner| search.run(runner, 0, &mut found))?;
            }
            // Other failures than damage can need a start within a few milliseconds, which a sample misses.
            let is_least =
                found.longest().is_some_and(|(_, proven)| failure == Failure::Damage || proven == 1.0);
            if is_least
                && failure == Failure::Damage
                && fix.remedies.iter().any(|remedy| remedy.kind.role() == Role::Duration)
            {
                runner.within(most(runner), |runner| {
                    LengthSearch { is_thorough: true, ..search }.run(runner, 0, &mut found)
                })?;
                fix.limit =
                    found.longest().filter(|(_, proven)| *proven == 1.0).map(|(longest, _)| span(longest));
            }
            let least = found.failing.map(HarmfulFault::of).filter(|least| least.length > span(1));
            // A fault that was found is not dropped for lack of the run that confirms it.
            runner.lift_limit();
            if let Some(least) = least
                && let Some(run) =
                    runner.settled(&|| scenario_with(&self.repaired, &least.changes(fault.id())))?
                && failure.occurs_in(&run)
            {
                (changes, judged, claim) = (
                    least.changes(fault.id()),
                    run,
                    Claim::of_size(scope.clone(), failure, Some(least.length)),
                );
                if is_least {
                    let scope = Scope { starts: Some((Span::ZERO, span(timed.duration))), ..scope };
                    let shorter = scope.up_to(Extent::Time(least.length.saturating_sub(span(1))));
                    claim = Claim::new(shorter, Statement::Never(failure), Basis::Sampled(runner.spent.runs));
                }
            }
        }
        let claim = claim.about(&goal.run.changes).shown_by([goal.run.changes.as_slice(), &changes].concat());
        // An example of a longer fault is no news if the fault already does damage as it is.
        let is_news =
            claim.basis != Basis::Example || fix.still_breaks.iter().all(|run| run.origin != Origin::Remains);
        if failure.occurs_in(&judged) && is_news {
            fix.still_breaks.splice(..0, self.failed_run(claim, judged));
        }
        Ok(())
    }
}

fn only_pauses_worker(scenario: &Scenario) -> bool {
    let faults: Vec<&Fault> = scenario.fault.iter().filter(|fault| fault.enabled()).collect();
    matches!(faults[..], [Fault::Pause(pause)] if scenario.worker.iter().any(|worker| worker.name == pause.on))
}

/// Returns a length of a fault that the durations of a repaired scenario do not outlast.
fn much_longer(fault: &Fault, repaired: &Scenario) -> Span {
    fault.span().unwrap_or_default().0.times(3).max(catalogue::Lengths::of(repaired).long)
}
