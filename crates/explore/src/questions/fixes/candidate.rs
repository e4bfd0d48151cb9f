//! Simulates remedies on a run that went wrong.

use document::lint::{Level, Rule};
use document::model::{Fault, Scenario, Step as ProgramStep, Store};
use document::remedies::{Aim, Remedy, RemedyKind, Role};
use document::{Document, limits};
use kernel::Span;
use scenario::{Judged, Run, Trial};

use super::cost::{RECORDED_MAX, cost, without_faults};
use super::goal::{Goal, Subject, calm_run, damage, is_no_worse, is_shorter, reduces, works_as_before};
use super::own_fault::fails_at_another_start;
use super::purpose::removes_cause;
use super::variations::harm;
use super::{Failure, Fix, Purpose, tuned};
use crate::kit::lab::Lab;
use crate::kit::remedy_set::{changes_of, completed, has_searched_duration, is_leader, remedy_set};
use crate::kit::trial::{remedied, scenario_of, scenario_with};
use crate::questions::system::standby_among;

/// Remedies to try together.
#[derive(Clone, Debug)]
pub(super) struct Candidate {
    /// Index of the run to repair.
    pub(super) goal: usize,
    pub(super) kinds: Vec<RemedyKind>,
    /// The exact edits, if they are the fix of a finding of lint.
    pub(super) of_lint: Option<Vec<Remedy>>,
}

/// A simulated candidate.
#[derive(Clone, Debug)]
pub(super) struct Tried {
    pub(super) candidate: Candidate,
    /// The edits, or the last ones that were simulated. `None` if the runs do not show whether it helps.
    pub(super) remedies: Option<Vec<Remedy>>,
    /// True if the run differs, so that a further remedy may complete this one.
    pub(super) has_effect: bool,
    pub(super) fails: Fails,
    /// True if the varied values were examined with it.
    pub(super) is_varied: bool,
    pub(super) fix: Option<Fix>,
}

/// Other runs that a fix does not repair.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Fails {
    /// Number of other starts of the fault with the same failure.
    pub(super) at_other_starts: usize,
    /// True if the run without faults has any failure.
    pub(super) without_faults: bool,
}

impl Tried {
    pub(super) fn removes(&self) -> bool {
        self.fix.as_ref().is_some_and(|fix| fix.removes)
    }

    /// Returns the remedy that a set is about: another lock, a check at the store, a lease, or else its first one.
    pub(super) fn idea(&self) -> RemedyKind {
        let of_topic = |topic| self.candidate.kinds.iter().copied().find(|kind| kind.topic() == topic);
        ["service", "store", "lease"].into_iter().find_map(of_topic).unwrap_or(self.candidate.kinds[0])
    }

    /// Returns true if both are about the same topic. Each check at a store is one of its own, because a store may allow
    /// only that one.
    pub(super) fn is_variation_of(&self, other: &Self) -> bool {
        let (own, others) = (self.idea(), other.idea());
        if own.topic() == "store" { own == others } else { own.topic() == others.topic() }
    }
}

impl Candidate {
    /// Returns the edits, and those that they need.
    pub(super) fn remedies(&self, document: &Document, duration: Option<Span>) -> Option<Vec<Remedy>> {
        if let Some(remedies) = &self.of_lint {
            return completed(document, remedies);
        }
        remedy_set(document, &self.kinds, duration)
    }

    /// Returns true if the remedies could repair a run only by moving its events past the fault.
    pub(super) fn can_be_luck(&self, goal: &Goal) -> bool {
        matches!(goal.run.failure, Failure::Damage | Failure::Lost)
            && self.kinds.iter().all(|kind| kind.role() != Role::Correction && !kind.is_store_check())
    }

    /// Returns the durations to try; a single `None` if there is nothing to search.
    pub(super) fn durations(&self, subject: &Subject, goal: &Goal) -> Vec<Option<Span>> {
        if self.of_lint.is_some() || !self.kinds.iter().copied().any(has_searched_duration) {
            return vec![None];
        }
        let mut remedies = self.remedies(&goal.document, None).into_iter().flatten();
        let searched = remedies.find(|remedy| has_searched_duration(remedy.kind));
        let Some(Remedy { kind, durations, .. }) = searched else { return Vec::new() };
        let mut skipped = 0;
        if kind == RemedyKind::ShorterLease && goal.run.failure == Failure::Stuck {
            // Leases far above the goal would take the longest runs, and leave the lock stuck.
            let far = subject.scenario.takeover_goal().times(2);
            skipped = durations.partition_point(|lease| *lease > far).min(durations.len().saturating_sub(1));
        }
        durations.into_iter().skip(skipped).map(Some).collect()
    }
}

/// Returns the rules of lint that find an error in a document.
fn errors(document: &Document) -> Vec<Rule> {
    let findings = document.scenario().map(|scenario| document.lint(&scenario)).unwrap_or_default();
    findings.iter().map(|finding| finding.rule).filter(|rule| rule.level() == Level::Error).collect()
}

/// A duration with which a candidate helps.
#[derive(Clone, Copy)]
struct Helpful {
    duration: Option<Span>,
    after: Judged,
    written: Judged,
    removes: bool,
    is_luck: bool,
    fails: Fails,
}

/// A candidate, and the runs on which it is tried.
pub(super) struct Attempt<'a> {
    pub(super) subject: &'a Subject,
    pub(super) goal: &'a Goal,
    pub(super) candidate: &'a Candidate,
}

impl Attempt<'_> {
    /// Returns the edits. One for a standby that only the run to repair has also adds that standby.
    fn remedies(&self, duration: Option<Span>) -> Option<Vec<Remedy>> {
        let mut remedies = self.candidate.remedies(&self.goal.document, duration)?;
        if let Some(standby) = standby_among(&self.goal.run.changes)
            && scenario_of(remedied(&self.subject.document, &changes_of(&remedies))).is_none()
        {
            remedies.first_mut()?.changes.insert(0, standby.clone());
        }
        Some(remedies)
    }

    fn fixed(&self, document: &Document, duration: Option<Span>) -> Option<Document> {
        remedied(document, &changes_of(&self.remedies(duration)?))
    }

    /// Tries the durations in order, until one removes the failure for the other starts as well.
    pub(super) async fn run(&self, lab: &Lab, durations: &[Option<Span>]) -> Tried {
        /// Number of further durations to try after one that repairs only some starts.
        const FURTHER: usize = 2;
        let Self { subject, goal, candidate } = *self;
        let (durations, before) = (tuned::durations(lab, goal, candidate, durations).await, &goal.run.judged);
        let (mut best, mut last, mut has_effect, mut end) = (None::<Helpful>, None, false, durations.len());
        for (index, duration) in durations.iter().copied().enumerate() {
            if index >= end {
                break;
            }
            let after = lab.settled(scenario_of(self.fixed(&goal.document, duration))).await;
            let Some(after) = after else { continue };
            last = Some(duration);
            has_effect |= (after.assessment, damage(&after), after.losses)
                != (before.assessment, damage(before), before.losses);
            let Some(new) = self.helpful(lab, duration, after, best).await else { continue };
            let should_keep_lock = candidate.kinds[0].aim() == Aim::Keep;
            let misses_aim =
                |one: Helpful| should_keep_lock && removes_cause(&goal.run, &one.after) == Some(false);
            let badness = |one: Helpful| (one.is_luck, misses_aim(one), one.fails.at_other_starts);
            if best.is_none_or(|best| !best.removes || badness(new) < badness(best)) {
                best = Some(new);
            }
            if new.removes && !new.is_luck {
                let suffices = new.fails.at_other_starts == 0 && !misses_aim(new);
                end = end.min(index + 1 + if suffices { 0 } else { FURTHER });
            }
        }
        let duration = best.map(|best| best.duration).or(last);
        // A remedy that was found is not dropped for lack of its cost.
        lab.lift_budget();
        let fixed = best.and_then(|best| scenario_of(self.fixed(&subject.document, best.duration)));
        let cost = if best.is_some() { cost(lab, fixed.clone()).await } else { None };
        let remedies = duration.and_then(|duration| self.remedies(duration)).unwrap_or_default();
        let tried = Tried {
            candidate: candidate.clone(),
            remedies: last.map(|_| remedies.clone()),
            has_effect,
            fails: Fails::default(),
            is_varied: false,
            fix: None,
        };
        let (Some(best), Some(cost)) = (best, cost) else { return tried };
        let changes = changes_of(&remedies);
        let fails_at_most_starts = best.fails.at_other_starts * 2 > goal.other_starts.len();
        let known = errors(&subject.document);
        let fix = Fix {
            harm: harm(None, &best.written),
            proven: false,
            limit: None,
            cost,
            repairs: candidate.goal,
            removes: best.removes,
            is_luck: best.is_luck || (fails_at_most_starts && candidate.can_be_luck(goal)),
            has_unchecked_store: fixed.is_some_and(|fixed| fixed.store.iter().any(Store::checks_nothing)),
            after: best.after,
            shares: None,
            still_breaks: Vec::new(),
            other_faults: 0,
            claims: Vec::new(),
            lint_error: remedied(&subject.document, &changes)
                .iter()
                .flat_map(errors)
                .find(|rule| !known.contains(rule)),
            changes,
            remedies,
        };
        // A check that leaves some of the damage does not make the incident harmless.
        let may_be_partial = fix.lint_error.is_none() && fix.purpose_in(&goal.run) == Purpose::Prevent;
        Tried { fails: best.fails, fix: (fix.removes || may_be_partial).then_some(fix), ..tried }
    }

    /// Returns the result of one duration, if it helps more than the best one so far and makes nothing worse.
    async fn helpful(
        &self,
        lab: &Lab,
        duration: Option<Span>,
        after: Judged,
        best: Option<Helpful>,
    ) -> Option<Helpful> {
        let Self { subject, goal, candidate } = *self;
        let (failure, before) = (goal.run.failure, &goal.run.judged);
        let repaired = || scenario_of(self.fixed(&goal.document, duration));
        let ends_stuck = after.ends_idle && Failure::Stuck.occurs_in(&after);
        // Work for which a worker still waits at the end has not been done.
        let removes = !failure.occurs_in(&after)
            && after.assessment.unsettled.is_none()
            && (failure == Failure::Damage || !ends_stuck);
        // Less damage with another duration only means that less of the work falls into the fault.
        let moves_damage = failure == Failure::Damage
            && duration.is_some()
            && candidate.kinds[0].role() != Role::Correction
            && !subject.scenario.store.is_empty();
        let helps = match best {
            _ if removes => true,
            Some(best) => !best.removes && reduces(failure, &best.after, &after),
            None => {
                !moves_damage
                    && (reduces(failure, before, &after) || self.regains(lab, &after, repaired()).await)
            }
        };
        // A few milliseconds around the goal are no repair.
        let is_as_slow = failure == Failure::Stuck && after.longest_idle > before.longest_idle.scaled(19, 20);
        // A successor can also wait for ever because the programs never release their lock.
        let is_kept =
            after.programs_finished > 0 && !subject.releases() && candidate.kinds != [RemedyKind::Etcd];
        // While a partition lasts, a lock without errors may have to wait.
        let must_wait = |fixed: Document| {
            errors(&fixed).len() < errors(&goal.document).len()
                && subject
                    .scenario
                    .fault
                    .iter()
                    .any(|fault| fault.enabled() && matches!(fault, Fault::Partition(_)))
        };
        let blocks = ends_stuck
            && !before.ends_idle
            && !is_kept
            && !self.fixed(&goal.document, duration).is_some_and(must_wait);
        // If the lock is lost all the same, frequent renewals help only when one falls between the loss and a write.
        let misses_write = failure == Failure::Damage
            && candidate.kinds.contains(&RemedyKind::RenewSooner)
            && after.losses > 0;
        if !helps || misses_write || is_as_slow || blocks || !is_no_worse(before, &after) {
            return None;
        }
        let as_written = || scenario_of(self.fixed(&subject.document, duration));
        // A remedy that helps is not dropped for lack of the two runs that confirm it.
        let budget = lab.lift_budget();
        let written = if goal.run.changes.is_empty() { Some(after) } else { lab.settled(as_written()).await };
        let calm = calm_run(lab, as_written()).await;
        lab.set_budget(budget);
        let (Some((written, was_written)), Some(((calm, served), was_calm))) =
            (written.zip(subject.written), calm.zip(subject.without_faults))
        else {
            return None;
        };
        let holders =
            subject.scenario.worker.iter().filter(|worker| !worker.locks().is_empty()).count() as u64;
        let never_finishes = (calm.losses >= holders.max(1) && calm.programs_finished + calm.items_done == 0)
            || (Failure::NoProgress.occurs_in(&calm) && Failure::NoProgress.occurs_in(&after));
        let works = served >= subject.served
            && works_as_before(&was_calm, &calm)
            && !never_finishes
            && is_no_worse(&was_written, &written);
        if !works || (removes && duration.is_some() && self.needs_end_of_work(lab, &after, repaired()).await)
        {
            return None;
        }
        let mut failing = 0;
        let fixed = self.fixed(&goal.document, duration);
        let has_other_starts = removes && !candidate.kinds.contains(&RemedyKind::ForceUnlock);
        for start in if has_other_starts { &goal.other_starts[..] } else { &[] } {
            let other = lab.settled(fixed.as_ref().and_then(|fixed| scenario_with(fixed, start))).await;
            failing += usize::from(other.map_or(!lab.is_spent(), |other| failure.occurs_in(&other)));
        }
        // Another duration also moves the renewals, so the starts that have failed before do not stand for all.
        let can_be_luck = candidate.can_be_luck(goal);
        let fails_elsewhere = removes
            && duration.is_some()
            && (can_be_luck || failure == Failure::Stuck)
            && (failing > 0 || lab.beside_budget(fails_at_another_start(lab, goal, fixed)).await);
        let depends_on_start = fails_elsewhere && can_be_luck;
        if fails_elsewhere && !can_be_luck {
            failing = failing.max(1);
        }
        let overlaps = removes
            && failure == Failure::Damage
            && after.verdict.concurrent_work > Span::ZERO
            && candidate.kinds[0].role() != Role::Correction
            && repaired().is_some_and(|fixed| fixed.store.iter().all(Store::checks_nothing));
        let without_faults = calm.losses > 0 || Failure::of(calm.assessment).is_some();
        let fails = Fails { at_other_starts: failing, without_faults };
        Some(Helpful { duration, after, written, removes, is_luck: overlaps || depends_on_start, fails })
    }

    /// Returns true if a duration helps only because the programs end: with longer loops, the run fails again. A job that is
    /// too long for it even without faults is another job, but a leader's loop stands for work without an end.
    async fn needs_end_of_work(&self, lab: &Lab, after: &Judged, repaired: Option<Scenario>) -> bool {
        let (scenario, failure) = (&self.subject.scenario, self.goal.run.failure);
        let is_about_holder = matches!(failure, Failure::Damage | Failure::Lost);
        let longer = repaired.map(with_longer_loops);
        let fails = |run: Option<Judged>| {
            run.is_some_and(|run| {
                let has_new_damage = run.assessment.is_unsafe && !after.assessment.is_unsafe;
                has_new_damage || (is_about_holder && failure.occurs_in(&run))
            })
        };
        if scenario.worker.iter().any(is_leader) {
            return fails(lab.settle(longer).await);
        }
        let has_takeover_ahead = after.losses > 0 || scenario.fault.iter().any(is_endless);
        is_about_holder
            && has_takeover_ahead
            && fails(lab.settle(longer.clone()).await)
            && !fails(lab.settle(longer.map(without_faults)).await)
    }

    /// Returns true if the work resumes after a lost lock. No number shows this if nobody waited for it.
    async fn regains(&self, lab: &Lab, after: &Judged, fixed: Option<Scenario>) -> bool {
        let Goal { run, document, .. } = self.goal;
        let holds = |run: &Run| run.facts.beliefs.iter().any(|belief| belief.ended.is_none());
        run.failure == Failure::Lost
            && self.candidate.kinds == [RemedyKind::AcquireAgain]
            && (is_shorter(&run.judged, after)
                || (run.judged.programs_finished == 0
                    && lab.record(document.scenario().ok(), RECORDED_MAX, holds).await == Some(false)
                    && lab.record(fixed, RECORDED_MAX, holds).await == Some(true)))
    }
}

fn is_endless(fault: &Fault) -> bool {
    fault.enabled() && fault.span().is_none() && !fault.kind().is_instant()
}

fn with_longer_loops(mut scenario: Scenario) -> Scenario {
    for step in scenario.worker.iter_mut().flat_map(|worker| worker.program.iter_mut().flatten()) {
        if let Some((passes, steps)) = step.effects().repeats {
            let longer = passes.map(|times| (times * Trial::LONGER as u32).min(limits::REPEAT_MAX));
            *step = ProgramStep::repeated(longer, steps.to_vec());
        }
    }
    scenario
}
