//! Tries the catalogue of faults against a fix.

use std::sync::Arc;

use document::model::{At, Fault, FaultKind, Scenario};
use kernel::Span;

use super::breaks::{EFFORT, Fixed};
use super::goal::{Goal, Subject};
use super::labels::{RESTARTS, example};
use super::{FailedRun, Failure, Fix, Origin};
use crate::kit::added_fault::HolderFault;
use crate::kit::catalogue::{Entry, KINDS, Role};
use crate::kit::claim::{Basis, Claim, Witness};
use crate::kit::new_fault::{Form, faults_of};
use crate::kit::probe::{Depth, first_damage};
use crate::kit::runner::{Runner, Step, Work};
use crate::kit::survey::{Hit, Survey};
use crate::kit::timed_fault::{span, steps};
use crate::kit::trial::scenario_with;
use crate::questions::counterexample::Bounds;
use crate::questions::safety::{Safety, examine, exposed, safe_up_to};

/// Number of faults that are reported for one fix.
const BREAKS_MAX: usize = 3;
/// Number of starts of each fault that no probe covers.
const STARTS: u64 = 4;
/// Time after the start of the document's first fault at which a restart joins it.
const JOINS: Span = Span::from_millis(500);
const PAUSES: &[HolderFault] = &[HolderFault::Pause, HolderFault::PauseBeforeSend];
/// Kinds of the scenario's own fault that get a sample. For pauses and partitions, a search finds the shortest one.
const SAMPLED_KINDS: [FaultKind; 5] =
    [FaultKind::ClockJump, FaultKind::ClockDrift, FaultKind::Crash, FaultKind::Failover, FaultKind::Delay];

/// Returns true for the single faults that `search` tries by default.
fn is_usual(entry: &Entry) -> bool {
    entry.role != Role::Servers && entry.fault.form.is_among(&Bounds::default().kinds)
}

/// Returns true for the long faults of the holder and of the lock service. The first server stands for the others.
fn is_basic(entry: &Entry, scenario: &Scenario) -> bool {
    let is_of_service = !entry.fault.on.is_empty() && entry.fault.on.first() == scenario.lock.nodes().first();
    entry.is_long && entry.fault.form.is_among(&KINDS) && (entry.role == Role::Holder || is_of_service)
}

/// Returns the kind of the fault from which a failure comes. A clock that is wrong from the start counts as a jump.
fn own_kind(scenario: &Scenario, goal: &Goal) -> Option<FaultKind> {
    let fault = goal.fault.as_ref().or_else(|| scenario.fault.iter().find(|fault| fault.enabled()));
    let has_offset = scenario.host.iter().any(|host| host.wall_offset.0 != 0);
    fault.map(Fault::kind).or(has_offset.then_some(FaultKind::ClockJump))
}

/// Returns true for the fault that defeats every check that the holder makes itself.
fn holds_back_write(entry: &Entry) -> bool {
    entry.is_long && (entry.role, entry.fault.form) == (Role::Holder, Form::PauseBeforeSend)
}

fn is_restart(entry: &Entry) -> bool {
    (entry.role, entry.fault.form) == (Role::Servers, Form::Crash) && !entry.fault.on.is_empty()
}

fn is_jump_of_servers(entry: &Entry) -> bool {
    entry.role == Role::Servers && matches!(entry.fault.form, Form::Jump(1..)) && !entry.fault.on.is_empty()
}

impl Fixed {
    /// Adds the faults that defeat a fix. If the likely ones do not, tries all that `search` would.
    pub(super) fn try_other_faults(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        goal: &Goal,
        fix: &mut Fix,
    ) -> Step<()> {
        let begun = runner.spent.runs;
        let Some(survey) = Survey::ask(runner, &self.written)? else { return Ok(()) };
        let own_kind = own_kind(&self.scenario, goal);
        let first_flaw = |runner: &mut Runner, is_chosen: &dyn Fn(&Entry) -> bool, starts: u64| {
            self.first_flaw(runner, subject, &survey, is_chosen, starts)
        };
        if own_kind.is_some_and(|kind| SAMPLED_KINDS.contains(&kind)) && !fix.is_defeated() {
            let is_of_kind = |entry: &Entry| Some(entry.fault.form.kind()) == own_kind;
            let run = runner.within(runner.share(3), |runner| first_flaw(runner, &is_of_kind, STARTS))?;
            fix.still_breaks.extend(run);
        }
        let has_own_limit = fix.is_defeated();
        // Long runs leave budget for little else, so each usual fault gets one run before any gets more.
        let is_basic = |entry: &Entry| is_basic(entry, &self.scenario);
        let mut basic = None;
        if !has_own_limit && fix.has_unchecked_store {
            basic = runner.within(runner.share(2), |runner| first_flaw(runner, &holds_back_write, STARTS))?;
        }
        if !has_own_limit && basic.is_none() {
            basic = first_flaw(runner, &is_basic, 1)?;
        }
        let has_tried_basics = !runner.is_spent();
        let repeat = survey.repeated_write(runner)?;
        self.add_faults_of_holder(runner, subject, &survey, own_kind, fix)?;
        // A pause decides the purpose, so it stays even if the search for the shortest one has run out of budget.
        let is_pause = |run: &FailedRun| self.with_only_pause(run).is_some();
        if basic.as_ref().is_some_and(is_pause) && !fix.still_breaks.iter().any(is_pause) {
            fix.still_breaks.extend(basic.clone());
        }
        if fix.still_breaks.len() < BREAKS_MAX {
            self.add_restart(runner, subject, &survey, fix)?;
        }
        let has_jump = own_kind == Some(FaultKind::ClockJump) && has_own_limit;
        if fix.still_breaks.len() < BREAKS_MAX && !has_jump {
            fix.still_breaks.extend(first_flaw(runner, &is_jump_of_servers, STARTS)?);
        }
        if !fix.is_defeated() {
            fix.still_breaks.extend(basic);
        }
        if !fix.is_defeated() {
            fix.still_breaks.extend(first_flaw(runner, &is_usual, STARTS)?);
        }
        if fix.still_breaks.len() < BREAKS_MAX {
            fix.still_breaks.extend(repeat.map(|hit| self.run_of(&hit, Origin::RepeatedWrite)));
        }
        if fix.is_defeated() || has_tried_basics {
            fix.other_faults = runner.spent.runs - begun;
        }
        // A sample that the budget has cut short must not read as one in which nothing broke.
        if !fix.is_defeated() && !runner.is_cut_short {
            fix.claims.push(safe_up_to(HolderFault::Pause, survey.lengths.longest));
        }
        Ok(())
    }

    /// Adds the shortest pause and the shortest partition that do damage, the scenario's own kind first.
    fn add_faults_of_holder(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        survey: &Survey,
        own_kind: Option<FaultKind>,
        fix: &mut Fix,
    ) -> Step<()> {
        let has_own_limit = fix.is_defeated();
        let mut of_holder = [(FaultKind::Pause, PAUSES), (FaultKind::Partition, &[HolderFault::Partition])];
        if own_kind == Some(FaultKind::Partition) {
            of_holder.reverse();
        }
        for (kind, faults) in of_holder {
            let Some(run) = self.shortest(runner, subject, survey, faults)? else { continue };
            let is_like_own = own_kind == Some(kind) && has_own_limit;
            match fix.still_breaks.first_mut().filter(|own| is_like_own && own.failure == Failure::Damage) {
                // A fault like the run's own one is news only if it is clearly shorter.
                Some(own) if run.size() >= own.size().map(|size| size.scaled(9, 10)) => {}
                Some(own) if own.claim.basis == Basis::Example => *own = run,
                _ => fix.still_breaks.push(run),
            }
        }
        Ok(())
    }

    /// Adds a restart of the lock service that does damage, alone or with the scenario's own faults.
    fn add_restart(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        survey: &Survey,
        fix: &mut Fix,
    ) -> Step<()> {
        let mut run = self.first_flaw(runner, subject, survey, &is_restart, STARTS)?;
        if run.is_none() {
            run = self.with_restart(runner, subject, survey)?;
        }
        let is_news = |run: &FailedRun| fix.still_breaks.iter().all(|known| known.condition != run.condition);
        let run = run.filter(is_news);
        fix.still_breaks.extend(run);
        Ok(())
    }

    fn run_of(&self, hit: &Hit, origin: Origin) -> FailedRun {
        let changes = hit.fault.changes(&self.written, hit.at);
        FailedRun::example(Failure::Damage, example(hit), changes, hit.judged, origin)
    }

    fn first_flaw(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        survey: &Survey,
        is_chosen: &dyn Fn(&Entry) -> bool,
        starts: u64,
    ) -> Step<Option<FailedRun>> {
        let Some(hit) = survey.damage(runner, is_chosen, starts)?.flaw else { return Ok(None) };
        let mut run = self.run_of(&hit, Origin::Remains);
        let is_same =
            |entry: &Entry| (entry.role, entry.fault.form.kind()) == (hit.role, hit.fault.form.kind());
        if let Some(unchanged) = survivor(runner, subject, &run)?
            && unchanged.damage(runner, &is_same, STARTS)?.flaw.is_none()
            && !runner.is_spent()
        {
            run.origin = Origin::New;
        }
        Ok(Some(run))
    }

    /// Adds a restart to the repaired run. It can reset the tokens on which the protection relies.
    fn with_restart(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        survey: &Survey,
    ) -> Step<Option<FailedRun>> {
        let start =
            self.scenario.fault.iter().filter(|fault| fault.enabled()).find_map(|fault| match fault.at() {
                At::Instant(at) => Some(at.0 + JOINS),
                At::After(_) => None,
            });
        let Some((restart, at)) = survey.entries.iter().find(|entry| is_restart(entry)).zip(start) else {
            return Ok(None);
        };
        let changes = || {
            let mut document = self.repaired.clone();
            restart.fault.add_to(&mut document, at).map_or_else(|_| Vec::new(), |_| faults_of(&document))
        };
        let judged = runner.settled(&|| scenario_with(&self.written, &changes()))?;
        let Some(judged) = judged.filter(|run| run.assessment.is_unsafe) else { return Ok(None) };
        let mut run = FailedRun::example(
            Failure::Damage,
            format!("{RESTARTS} as well"),
            changes(),
            judged,
            Origin::Remains,
        );
        if survivor(runner, subject, &run)?.is_some() {
            run.origin = Origin::New;
        }
        Ok(Some(run))
    }

    /// Returns the shortest of these faults of a holder that does damage, by the same search as for a verdict.
    fn shortest(
        &self,
        runner: &mut Runner,
        subject: &Subject,
        survey: &Survey,
        faults: &[HolderFault],
    ) -> Step<Option<FailedRun>> {
        let (probes, mut safety) = (survey.ask_probes(runner, faults)?, Safety::Unknown);
        // No check stops a pause before a send, so the last probe of the holder is the most likely one to do damage.
        let of_holder = probes.iter().filter(|probe| probe.entry.role == Role::Holder);
        let seen = first_damage(runner, of_holder.rev(), Depth::QUICK)?;
        let is_exposed = faults == PAUSES && self.fix.has_unchecked_store;
        if seen.is_none() && !is_exposed {
            return Ok(None);
        }
        let most = Work { steps: runner.share(2).steps, ..EFFORT };
        let is_least = runner.within(most, |runner| examine(runner, &probes, &mut safety))?;
        if let (Some((probe, (at, size))), Safety::Unknown) = (seen, &safety) {
            // The longest fault is a poor example.
            let hit = survey.hit(runner, &probe.entry, at, survey.lengths.long)?;
            safety = exposed(probe, (at, hit.map_or(size, |_| steps(survey.lengths.long).min(size))));
        }
        let Safety::Exposed { fault, .. } = &safety else { return Ok(None) };
        let Some(claim) = safety.claims(&self.written, is_least && fault.length > span(1)).pop() else {
            return Ok(None);
        };
        let Claim { witness: Some(Witness::Changes(changes)), .. } = &claim else { return Ok(None) };
        let judged = runner.settled(&|| scenario_with(&self.written, changes))?;
        let judged = judged.filter(|run| run.assessment.is_unsafe);
        let Some(mut run) = judged.and_then(|judged| self.failed_run(claim, judged)) else { return Ok(None) };
        if let Some(unchanged) = survivor(runner, subject, &run)? {
            // A fix moves the events a little, so a fault that is longer by a tenth counts as the same one.
            let (length, mut survives) = (steps(fault.length) * 11 / 10, true);
            for probe in unchanged.ask_probes(runner, faults)?.iter() {
                survives = survives
                    && probe
                        .run(runner, length, Depth::QUICK)?
                        .is_some_and(|probed| probed.failing.is_none());
            }
            run.origin = if survives { Origin::New } else { Origin::Remains };
        }
        Ok(Some(run))
    }
}

/// Returns the survey of the unchanged document, if that has no damage with the very fault of a run.
fn survivor(runner: &mut Runner, subject: &Subject, run: &FailedRun) -> Step<Option<Arc<Survey>>> {
    let unchanged = runner.settled(&|| scenario_with(&subject.document, &run.changes))?;
    if unchanged.is_none_or(|run| run.assessment.is_unsafe) {
        return Ok(None);
    }
    Survey::ask(runner, &subject.document)
}
