//! Looks for the limits of a fix: a longer fault, and other faults.

use document::model::{At, Fault, Scenario};
use document::remedies::Role;
use document::{Document, ValueChange};
use kernel::Span;
use scenario::Judged;

use super::goal::{Goal, Subject};
use super::other_faults::{OtherFault, Start, beyond, other_faults, starts};
use super::variations::with_length;
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::added_fault::without_repeats;
use crate::kit::least_length::{LengthSearch, Lengths};
use crate::kit::new_fault::add_faults;
use crate::kit::probe::Probe;
use crate::kit::runner::{Runner, Step, Work};
use crate::kit::timed_fault::{TimedFault, span, steps};
use crate::kit::trial::{changed, scenario_with};
use crate::questions::safety::examine;
use crate::wording::fixes::condition;
use crate::{
    AddedFault, Basis, Claim, Extent, HarmfulFault, Safety, SafetySearch, Scope, Statement, Varied, Witness,
};

/// Number of faults that are reported for one fix.
const BREAKS_MAX: usize = 3;

/// A fix with the documents that its examination needs.
pub(super) struct Fixed {
    fix: Fix,
    /// The scenario as written, with the fix.
    written: Document,
    /// The repaired run.
    repaired: Document,
    scenario: Scenario,
    /// Fault of that run whose length decides about the failure, if its start can vary.
    timed: Option<TimedFault>,
    others: Vec<OtherFault>,
    starts: Vec<Start>,
    /// Most work for each search for the shortest fault.
    effort: Work,
}

impl Fixed {
    pub(super) fn new(subject: &Subject, goal: &Goal, fix: &Fix, effort: Work) -> Option<Self> {
        let (written, repaired) =
            (changed(&subject.document, &fix.changes)?, changed(&goal.document, &fix.changes)?);
        let scenario = repaired.scenario().ok()?;
        let timed = goal.fault.as_ref().and_then(|fault| TimedFault::new(&repaired, fault.id()).ok());
        let (others, starts) = (other_faults(&scenario), starts(&scenario));
        Some(Self { fix: fix.clone(), written, repaired, scenario, timed, others, starts, effort })
    }

    /// Returns the fix with its limits.
    pub(super) fn examine(&self, runner: &mut Runner, subject: &Subject, goal: &Goal) -> Step<Fix> {
        let mut fix = self.fix.clone();
        if let Some(fault) = goal.fault.as_ref().filter(|_| fix.removes && !fix.needs_operator()) {
            runner.within(runner.share(2), |runner| self.try_longer_fault(runner, goal, fault, &mut fix))?;
        }
        for other in
            self.others.iter().filter(|_| !self.fix.after.assessment.is_unsafe && !self.fix.needs_operator())
        {
            let own = fix
                .still_breaks
                .first()
                .filter(|own| own.failure == Failure::Damage)
                .and_then(FailedRun::size);
            let own = own.filter(|_| {
                goal.fault.as_ref().is_some_and(|fault| fault.kind().name() == other.kind.name())
            });
            if fix.still_breaks.len() < BREAKS_MAX
                && let Some(run) = self.try_other_fault(runner, subject, other, &mut fix.other_faults)?
                // A fault like the run's own one is news only if it is clearly shorter.
                && own.is_none_or(|own| run.size() < Some(own.scaled(9, 10)))
            {
                fix.still_breaks.push(run);
            }
        }
        // A sample that the budget has cut short must not read as one in which nothing broke.
        if runner.is_cut_short && fix.still_breaks.is_empty() {
            fix.other_faults = 0;
        }
        Ok(fix)
    }

    /// Returns the run that a claim shows: the limit of what it excludes, or its example.
    fn failed_run(
        &self,
        claim: Claim,
        judged: Judged,
        origin: Origin,
        is_combined: bool,
    ) -> Option<FailedRun> {
        let (Statement::Never(failure) | Statement::Shows(failure), Some(Witness::Changes(changes))) =
            (claim.statement, claim.witness.clone())
        else {
            return None;
        };
        let condition = condition(&claim, &self.scenario, is_combined);
        Some(FailedRun { failure, condition, changes, judged, tolerated: None, origin, claim })
    }

    /// Adds the shortest length of the run's own fault with which the failure is back.
    fn try_longer_fault(&self, runner: &mut Runner, goal: &Goal, fault: &Fault, fix: &mut Fix) -> Step<()> {
        let failure = goal.run.failure;
        let long = fault
            .span()
            .unwrap_or_default()
            .0
            .times(3)
            .max(beyond(&self.scenario, self.scenario.longest_lease()));
        let mut changes = vec![with_length(fault, long)];
        let Some(mut judged) = runner.settled(&|| scenario_with(&self.repaired, &changes))? else {
            return Ok(());
        };
        let scope = Scope::of(Varied::OwnFault { id: fault.id().to_owned(), any_point: false });
        let mut claim = Claim::of_size(scope.clone(), failure, Some(long));
        if let (Some(timed), At::Instant(start)) = (&self.timed, fault.at()) {
            let (search, mut found) = (
                LengthSearch { fault: timed, fails: failure.sought(), is_thorough: false, first: &[] },
                Lengths::default(),
            );
            if failure.occurs_in(&judged) {
                found.failing = Some((steps(start.0), steps(long)));
            } else if failure == Failure::Damage && judged.verdict.stale_rejected > 0 {
                found.failing = search.sweep(runner, steps(start.0), steps(long))?;
            }
            let most = |runner: &Runner| Work { steps: runner.share(10).steps * 9, ..self.effort };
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
        fix.still_breaks.extend(
            self.failed_run(claim, judged, Origin::Remains, false).filter(|_| failure.occurs_in(&judged)),
        );
        Ok(())
    }

    /// Returns the first of the usual starts at which a fault damages a document, with the changes and the run.
    fn first_damage(
        &self,
        runner: &mut Runner,
        document: &Document,
        other: &OtherFault,
        runs: &mut u64,
    ) -> Step<Option<(Vec<ValueChange>, Judged, bool)>> {
        // A restart can reset the tokens on which the protection against the other faults relies.
        for Start { at, is_combined } in
            self.starts.iter().filter(|start| !start.is_combined || other.kind == AddedFault::Restart)
        {
            let changes = || add_faults(&self.repaired, &other.parts, at, *is_combined);
            let Some(judged) = runner.settled(&|| scenario_with(document, &changes()))? else { continue };
            *runs += 1;
            if judged.assessment.is_unsafe {
                return Ok(Some((changes(), judged, *is_combined)));
            }
        }
        Ok(None)
    }

    /// Returns a run in which a fault does damage; for a fault of the holder, with the shortest one that is found.
    fn try_other_fault(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        other: &OtherFault,
        runs: &mut u64,
    ) -> Step<Option<FailedRun>> {
        let is_safe = |run: Option<Judged>| run.is_some_and(|run| !run.assessment.is_unsafe);
        let is_exposed = other.kind == AddedFault::Pause && self.fix.has_unchecked_store;
        let (mut found, mut origin) = (None, Origin::Remains);
        if let Some((changes, judged, is_combined)) = self.first_damage(runner, &self.written, other, runs)? {
            let patient = || {
                scenario_with(&self.written, &[changes.as_slice(), &without_repeats(&self.scenario)].concat())
            };
            if judged.verdict.duplicates > 0 && is_safe(runner.settled(&patient)?) {
                origin = Origin::RepeatedWrite;
            } else if !is_exposed
                && is_safe(runner.settled(&|| scenario_with(&subject.document, &changes))?)
                && self.first_damage(runner, &subject.document, other, &mut 0)?.is_none()
                && !runner.is_spent()
            {
                origin = Origin::New;
            }
            let claim = Claim::of_size(Scope::of(Varied::Added(other.kind)), Failure::Damage, other.size)
                .shown_by(changes);
            found = self.failed_run(claim, judged, origin, is_combined);
        }
        let is_of_holder = matches!(other.kind, AddedFault::Pause | AddedFault::Partition);
        let has_limit = is_exposed || (is_of_holder && found.is_some() && origin != Origin::RepeatedWrite);
        if !has_limit {
            return Ok(found);
        }
        let most = Work { steps: runner.share(2).steps, ..self.effort };
        let Some(claim) = runner.within(most, |runner| self.shortest(runner, other.kind))? else {
            return Ok(found);
        };
        let Some(Witness::Changes(changes)) = &claim.witness else { return Ok(found) };
        let judged =
            runner.settled(&|| scenario_with(&self.written, changes))?.filter(|run| run.assessment.is_unsafe);
        // With a sooner takeover, a fault that was too short to matter can do damage.
        let is_sooner = self.fix.cost.takeover < subject.cost.takeover.scaled(9, 10);
        let is_new = origin == Origin::New
            || (is_sooner && is_safe(runner.settled(&|| scenario_with(&subject.document, changes))?));
        let origin = if is_new { Origin::New } else { Origin::Remains };
        Ok(judged.and_then(|judged| self.failed_run(claim, judged, origin, false)).or(found))
    }

    /// Returns the claim about the shortest fault of a holder that does damage, by the same search as for a verdict.
    fn shortest(&self, runner: &mut Runner, kind: AddedFault) -> Step<Option<Claim>> {
        let probes = runner.ask(&|| {
            let calm = SafetySearch::subject(&self.written);
            let (mut probes, work) = Probe::all(&calm, &calm.scenario().ok()?);
            probes.retain(|probe| probe.kind.added() == kind);
            Some((std::sync::Arc::new(probes), work))
        })?;
        let mut safety = Safety::Unknown;
        let is_least = examine(runner, &probes.unwrap_or_default(), &mut safety)?;
        let has_length = matches!(&safety, Safety::Exposed { fault, .. } if fault.length > span(1));
        Ok(safety.claims(&self.written, is_least).pop().filter(|_| has_length))
    }
}
