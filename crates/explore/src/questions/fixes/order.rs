//! Selects the fixes to offer, and puts them in order.

use std::sync::Arc;

use document::model::{Fault, FaultKind};
use document::remedies::{RemedyKind as Kind, Role};

use super::candidate::Tried;
use super::goal::{Goal, Subject};
use super::{Failure, Fix, changed};

/// Number of fixes after which only corrections, the fence and the fixes of lint are added.
const FIXES_MAX: usize = 5;
/// Number of fixes that a reader looks at.
pub(super) const FIRST: usize = 3;

/// A fix with the candidate from which it comes.
type Found<'a> = (&'a Tried, &'a Fix);

/// Returns the fixes to offer: first one of each topic, in the order of the catalogue.
pub(super) fn ranked(subject: &Subject, goals: &[Arc<Goal>], tried: &[Tried]) -> Vec<Fix> {
    let needs_fault = subject.without_faults.is_none_or(|calm| calm.losses == 0);
    let found: Vec<Found<'_>> = tried.iter().filter_map(|one| Some((one, one.fix.as_ref()?))).collect();
    let mut all: Vec<Found<'_>> = found.iter().copied().filter(|one| is_of_use(*one, &found)).collect();
    kernel::order::by_key(&mut all, |(one, fix)| {
        let goal = &goals[fix.repairs];
        let is_weak = is_weak(subject, one, fix, goal) || (needs_fault && outlasts_job(subject, fix, goal));
        let stalls = Failure::NoProgress.is_in(fix.after.assessment) || never_resumes(fix, goal);
        (
            one.candidate.of_lint.is_some(),
            fix.repairs,
            is_weak,
            stalls,
            place(one, fix, goal),
            !one.candidate.kinds.contains(&Kind::ClaimAtStart) && one.candidate.kinds.len() > 1,
            fix.remedies.len(),
        )
    });
    let mut chosen = select(subject, &all);
    let rest = chosen.split_off(chosen.len().min(FIRST));
    // A longer lease removes the cause only if the lock is lost without faults. Otherwise it moves a limit.
    kernel::order::by_key(&mut chosen, |(one, fix)| {
        let (goal, kinds) = (&goals[fix.repairs], &one.candidate.kinds);
        let moves_limit = needs_fault
            && (kinds.contains(&Kind::LongerLease) || (goal.fault.is_some() && kinds[0] == Kind::Margin));
        let is_partial = moves_limit || kinds[0] == Kind::CheckBeforeWrite;
        (
            fix.repairs,
            !fix.removes,
            is_weak(subject, one, fix, goal),
            is_partial && goal.run.failure == Failure::Damage,
        )
    });
    chosen.into_iter().chain(rest).map(|(_, fix)| fix.clone()).collect()
}

/// Returns false for a set that only reduces a failure, unless no part of it helps alone.
fn is_of_use((one, fix): Found<'_>, all: &[Found<'_>]) -> bool {
    let kinds = &one.candidate.kinds;
    let is_part = |(other, its): &Found<'_>| {
        let own = &other.candidate.kinds;
        its.repairs == fix.repairs && own.len() < kinds.len() && own.iter().all(|kind| kinds.contains(kind))
    };
    fix.removes || (one.candidate.of_lint.is_none() && !all.iter().any(is_part))
}

/// Returns the entry of the catalogue at whose place a fix stands.
fn place(one: &Tried, fix: &Fix, goal: &Goal) -> Option<Kind> {
    let before = goal.run.judged.verdict;
    let is_cause = match one.candidate.kinds.as_slice() {
        [Kind::Etcd] => before.lost_acks + before.token_regressions > 0,
        [_] => fix.remedies[0].is_toward_default,
        _ => false,
    };
    if is_cause { Some(Kind::Keepalives) } else { one.candidate.kinds.iter().max().copied() }
}

/// Returns true if a fix probably helps only because it moves the events of this run, or because nobody
/// works any more, now or after a crash.
fn is_weak(subject: &Subject, one: &Tried, fix: &Fix, goal: &Goal) -> bool {
    let is_damage = goal.run.failure == Failure::Damage;
    match one.candidate.kinds[0] {
        _ if never_resumes(fix, goal) => true,
        kind if fix.is_luck && kind.role() != Role::Correction => true,
        Kind::AcquireAgain => is_damage,
        Kind::TrustLease => fix.cost.takeover > subject.scenario.takeover_goal(),
        // These are meant to keep the lock.
        Kind::RenewSooner | Kind::RetrySooner | Kind::LongerTimeout | Kind::LaterFailover
            if is_damage && fix.after.losses >= goal.run.judged.losses =>
        {
            true
        }
        Kind::Etcd | Kind::Versions => one.is_by_chance || !fix.removes,
        kind if matches!(kind.role(), Role::Correction | Role::Protection) || kind.topic() == "lease" => {
            false
        }
        _ => one.is_by_chance || !fix.removes,
    }
}

fn never_resumes(fix: &Fix, goal: &Goal) -> bool {
    fix.after.ends_idle && fix.after.programs_finished == 0 && !goal.run.judged.ends_idle
}

/// Returns true if a lease prevents damage only because the job ends first, in a partition that never does.
fn outlasts_job(subject: &Subject, fix: &Fix, goal: &Goal) -> bool {
    let is_endless =
        |fault: &Fault| fault.enabled() && fault.kind() == FaultKind::Partition && fault.span().is_none();
    goal.run.failure == Failure::Damage
        && goal.fault.is_none()
        && fix.remedies[0].kind == Kind::LongerLease
        && fix.after.losses == 0
        && subject.scenario.fault.iter().any(is_endless)
}

#[derive(Clone, Copy)]
enum Pass {
    NewTopic,
    Variation,
    /// Fixes that are listed however many others there are.
    Required,
}

fn select<'a>(subject: &Subject, all: &[Found<'a>]) -> Vec<Found<'a>> {
    let mut chosen: Vec<Found<'a>> = Vec::new();
    for pass in [Pass::NewTopic, Pass::Variation, Pass::Required] {
        for &(one, fix) in all {
            let (kinds, is_of_lint) = (one.candidate.kinds.as_slice(), one.candidate.of_lint.is_some());
            let known = || chosen.iter().flat_map(|(known, _)| &known.candidate.kinds);
            let is_chosen = |fix: &Fix| chosen.iter().any(|(_, known)| known.changes == fix.changes);
            let has_room = chosen.len() < FIXES_MAX && !is_of_lint;
            let is_wanted = match pass {
                Pass::NewTopic => has_room && known().all(|known| known.topic() != idea(kinds).topic()),
                Pass::Variation => {
                    has_room
                        && (known().all(|known| *known != idea(kinds))
                            || kinds.starts_with(&[Kind::Fence, Kind::Etcd]))
                }
                Pass::Required if !fix.removes => false,
                Pass::Required if is_of_lint => {
                    !chosen.iter().any(|(_, known)| known.removes && includes(subject, known, fix))
                }
                Pass::Required => {
                    matches!(kinds, [kind] if kind.role() == Role::Correction || *kind == Kind::Fence)
                        || !all.iter().any(|(_, other)| {
                            other.repairs == fix.repairs && other.removes && is_chosen(other)
                        })
                }
            };
            if is_wanted && !is_chosen(fix) {
                chosen.push((one, fix));
            }
        }
    }
    chosen
}

/// Returns the remedy that a set is about: a check at the store, a lease, or else its first one.
fn idea(kinds: &[Kind]) -> Kind {
    kinds.iter().copied().find(|kind| matches!(kind.topic(), "store" | "lease")).unwrap_or(kinds[0])
}

/// Returns true if `part` changes nothing after `whole`.
fn includes(subject: &Subject, whole: &Fix, part: &Fix) -> bool {
    let Some(fixed) = changed(&subject.document, &whole.changes) else { return false };
    changed(&fixed, &part.changes).is_some_and(|both| both.scenario().ok() == fixed.scenario().ok())
}
