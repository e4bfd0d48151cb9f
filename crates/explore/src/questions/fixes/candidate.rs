//! Simulates remedies on a run that went wrong.

use document::model::{Scenario, Store};
use document::remedies::{Remedy, RemedyKind, Role};
use document::text::capitalised;
use document::{Document, ValueChange};
use kernel::Span;
use scenario::{Judged, Run};

use super::cost::{cost, without_faults};
use super::goal::{Goal, Subject, damage, is_no_worse, reduces, works_as_before};
use super::runner::{Runner, Step};
use super::variations::harm;
use super::{Failure, Fix, changed, tuned};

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
    /// Phrase of the last edit that was simulated, if none has helped.
    pub(super) phrase: Option<String>,
    /// True if the run differs, so that a further remedy may complete this one.
    pub(super) has_effect: bool,
    /// True if the failure remains for most other starts of the fault.
    pub(super) is_by_chance: bool,
    pub(super) fix: Option<Fix>,
}

impl Tried {
    pub(super) fn removes(&self) -> bool {
        self.fix.as_ref().is_some_and(|fix| fix.removes)
    }
}

impl Candidate {
    /// Returns the edits, and those that they need. A second duration is half of the first one.
    pub(super) fn remedies(&self, document: &Document, mut duration: Option<Span>) -> Option<Vec<Remedy>> {
        if self.of_lint.is_some() {
            return self.of_lint.clone();
        }
        let (mut document, mut all) = (document.clone(), Vec::new());
        let needed = self.kinds.iter().flat_map(|kind| kind.needs());
        for (index, kind) in self.kinds.iter().chain(needed).enumerate() {
            match document.remedy(&document.scenario().ok()?, *kind, duration) {
                Some(remedy) => {
                    remedy.apply(&mut document).ok()?;
                    all.push(remedy);
                }
                None if index < self.kinds.len() => return None,
                None => {}
            }
            if kind.role() == Role::Duration {
                duration = duration.map(|duration| duration.scaled(1, 2));
            }
        }
        Some(all)
    }

    /// Returns the durations to try; a single `None` if there is nothing to search.
    pub(super) fn durations(&self, subject: &Subject, goal: &Goal) -> Vec<Option<Span>> {
        if self.of_lint.is_some() || self.kinds.iter().all(|kind| kind.role() != Role::Duration) {
            return vec![None];
        }
        let mut remedies = self.remedies(&goal.document, None).into_iter().flatten();
        let searched = remedies.find(|remedy| remedy.kind.role() == Role::Duration);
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

/// Returns the changes of the remedies, with the last value of each path.
fn changes_of(remedies: &[Remedy]) -> Vec<ValueChange> {
    let mut changes: Vec<ValueChange> = Vec::new();
    for change in remedies.iter().flat_map(|remedy| &remedy.changes) {
        changes.retain(|earlier| earlier.path != change.path);
        changes.push(change.clone());
    }
    changes
}

fn phrase(remedies: &[Remedy]) -> String {
    match remedies.iter().map(|remedy| remedy.phrase.as_str()).collect::<Vec<_>>().as_slice() {
        [others @ .., last] if !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        one => one.concat(),
    }
}

/// A duration with which a candidate helps.
#[derive(Clone, Copy)]
struct Helpful {
    duration: Option<Span>,
    after: Judged,
    written: Judged,
    removes: bool,
    is_luck: bool,
    /// Number of other starts that still fail.
    failing: usize,
}

/// Tries the durations in order, until one removes the failure for the other starts as well.
pub(super) fn try_out(
    runner: &mut Runner,
    subject: &Subject,
    goal: &Goal,
    candidate: &Candidate,
    durations: &[Option<Span>],
) -> Step<Tried> {
    /// Number of further durations to try after one that repairs only some starts.
    const FURTHER: usize = 2;
    let durations = tuned::durations(runner, goal, candidate, durations)?;
    let (failure, before) = (goal.run.failure, &goal.run.judged);
    let fixed = |document: &Document, duration| {
        changed(document, &changes_of(&candidate.remedies(&goal.document, duration)?))
    };
    let (mut best, mut last, mut has_effect, mut end) = (None::<Helpful>, None, false, durations.len());
    for (index, duration) in durations.iter().copied().enumerate() {
        if index >= end {
            break;
        }
        let scenario = || fixed(&goal.document, duration)?.scenario().ok();
        let as_written = || fixed(&subject.document, duration)?.scenario().ok();
        let runs = runner.simulated();
        let after = runner.settled(&scenario)?;
        if runner.simulated() > runs {
            last = Some(duration);
        }
        let Some(after) = after else { continue };
        has_effect |= (after.assessment, damage(&after), after.losses)
            != (before.assessment, damage(before), before.losses);
        // Work for which a worker still waits at the end has not been done.
        let waits = failure != Failure::Damage && after.ends_idle && Failure::Stuck.occurs_in(&after);
        let removes = !failure.occurs_in(&after) && !waits && after.assessment.unsettled.is_none();
        let helps = removes
            || match best {
                Some(best) => !best.removes && reduces(failure, &best.after, &after),
                None if failure == Failure::Damage
                    && duration.is_some()
                    && candidate.kinds != [RemedyKind::Renew, RemedyKind::RenewSooner]
                    && !subject.scenario.store.is_empty() =>
                {
                    false
                }
                None => reduces(failure, before, &after) || regains(runner, goal, candidate, &scenario)?,
            };
        // A few milliseconds around the goal are no repair.
        let is_as_slow = failure == Failure::Stuck && after.longest_idle > before.longest_idle.scaled(19, 20);
        if !helps || is_as_slow || !is_no_worse(before, &after) {
            continue;
        }
        let Some(written) = check_other_runs(runner, subject, goal, after, &as_written)? else { continue };
        let mut failing = 0;
        for start in goal
            .other_starts
            .iter()
            .filter(|_| removes && !candidate.kinds.contains(&RemedyKind::ForceUnlock))
        {
            let other =
                runner.settled(&|| changed(&fixed(&goal.document, duration)?, start)?.scenario().ok())?;
            failing += usize::from(other.is_none_or(|other| failure.occurs_in(&other)));
        }
        let is_luck = removes
            && failure == Failure::Damage
            && after.verdict.concurrent_work > Span::ZERO
            && scenario().is_some_and(|fixed| fixed.store.iter().all(Store::checks_nothing));
        if best.is_none_or(|best| !best.removes || (is_luck, failing) < (best.is_luck, best.failing)) {
            best = Some(Helpful { duration, after, written, removes, is_luck, failing });
        }
        if removes && !is_luck {
            end = end.min(index + 1 + if failing == 0 { 0 } else { FURTHER });
        }
    }
    // A remedy that was found is not dropped for lack of its cost.
    runner.may_overdraw = true;
    let cost = match best {
        Some(best) => cost(runner, &|| fixed(&subject.document, best.duration)?.scenario().ok())?,
        None => None,
    };
    let duration = best.map(|best| best.duration).or(last);
    let remedies =
        duration.and_then(|duration| candidate.remedies(&goal.document, duration)).unwrap_or_default();
    let phrase = phrase(&remedies);
    let fix = best.zip(cost).map(|(best, cost)| Fix {
        name: if candidate.kinds[0] == RemedyKind::Etcd { phrase.clone() } else { capitalised(&phrase) },
        changes: changes_of(&remedies),
        harm: harm(None, &best.written),
        proven: false,
        limit: None,
        cost,
        remedies,
        repairs: candidate.goal,
        removes: best.removes,
        is_luck: best.is_luck,
        has_unchecked_store: fixed(&goal.document, best.duration)
            .and_then(|fixed| fixed.scenario().ok())
            .is_some_and(|fixed| fixed.store.iter().any(Store::checks_nothing)),
        after: best.after,
        shares: None,
        still_breaks: Vec::new(),
        other_faults: 0,
    });
    Ok(Tried {
        candidate: candidate.clone(),
        phrase: last.filter(|_| best.is_none()).map(|_| phrase),
        has_effect,
        is_by_chance: best.is_some_and(|best| best.failing * 2 > goal.other_starts.len()),
        fix,
    })
}

/// Checks that a remedy does not worsen the scenario as written, with or without its faults. Returns the
/// run with them.
fn check_other_runs(
    runner: &mut Runner,
    subject: &Subject,
    goal: &Goal,
    after: Judged,
    fixed: &dyn Fn() -> Option<Scenario>,
) -> Step<Option<Judged>> {
    let written = if goal.run.changes.is_empty() { Some(after) } else { runner.settled(fixed)? };
    let calm = runner.settle(&|| fixed().map(without_faults))?;
    let holders = subject.scenario.worker.iter().filter(|worker| !worker.locks().is_empty()).count() as u64;
    let never_finishes = |calm: &Judged| {
        let all_give_up = calm.losses >= holders.max(1) && calm.programs_finished + calm.items_done == 0;
        all_give_up || (Failure::NoProgress.occurs_in(calm) && Failure::NoProgress.occurs_in(&after))
    };
    let works = subject
        .without_faults
        .zip(calm)
        .is_some_and(|(before, calm)| works_as_before(&before, &calm) && !never_finishes(&calm));
    Ok(written.filter(|written| works && subject.written.is_some_and(|before| is_no_worse(&before, written))))
}

/// Returns true if a lost lock is held again at the end. No number shows this if nobody waited for it.
fn regains(
    runner: &mut Runner,
    goal: &Goal,
    candidate: &Candidate,
    fixed: &dyn Fn() -> Option<Scenario>,
) -> Step<bool> {
    let held = |run: &Run| [run.facts.beliefs.iter().filter(|belief| belief.ended.is_none()).count() as u64];
    Ok(goal.run.failure == Failure::Lost
        && goal.run.judged.programs_finished == 0
        && candidate.kinds == [RemedyKind::AcquireAgain]
        && runner.measure(&|| goal.document.scenario().ok(), held)? == Some([0])
        && runner.measure(fixed, held)? > Some([0]))
}
