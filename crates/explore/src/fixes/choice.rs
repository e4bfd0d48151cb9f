//! Chooses the remedies to try, and puts those that help in order.

use document::remedies::{RemedyKind as Kind, Role};

use super::candidate::{Candidate, Tried};
use super::goal::{Goal, Subject};
use super::{Failure, Fix, changed};

/// Number of fixes after which only those of lint are added.
const FIXES_MAX: usize = 5;
/// Number of fixes that a reader looks at.
const FIRST: usize = 3;

/// Durations of which the first makes room for the second.
const DURATION_PAIRS: [[Kind; 2]; 3] = [
    [Kind::LongerDeadline, Kind::LongerTimeout],
    [Kind::LongerLease, Kind::LongerTimeout],
    [Kind::LongerLease, Kind::Margin],
];

/// Returns false for remedies that could remove a failure only by moving events past the fault.
fn can_repair(kind: Kind, failure: Failure) -> bool {
    match kind {
        Kind::ShorterLease
        | Kind::ShorterLockDelay
        | Kind::PollSooner
        | Kind::SweepSooner
        | Kind::SoonerFailover
        | Kind::Keepalives
        | Kind::IdleTimeout => {
            matches!(failure, Failure::Stuck | Failure::NoProgress)
        }
        Kind::SmallerMargin => failure != Failure::Damage,
        Kind::Margin
        | Kind::ShorterDeadline
        | Kind::LongerLockDelay
        | Kind::HoldLonger
        | Kind::CheckSooner
        | Kind::DriftAllowance
        | Kind::CheckBeforeWrite
        | Kind::StopAtFirstError => failure == Failure::Damage,
        Kind::Fence | Kind::Versions => matches!(failure, Failure::Damage | Failure::NoProgress),
        _ => true,
    }
}

/// Returns the remedies of the catalogue that apply, and the fixes of lint.
pub(super) fn singles(index: usize, goal: &Goal) -> Vec<Candidate> {
    let Ok(scenario) = goal.document.scenario() else { return Vec::new() };
    let mut remedies = goal.document.remedies(&scenario);
    remedies.retain(|remedy| can_repair(remedy.kind, goal.run.failure));
    let mut all: Vec<_> = remedies
        .iter()
        .map(|remedy| Candidate { goal: index, kinds: vec![remedy.kind], of_lint: None })
        .collect();
    if goal.run.failure == Failure::Damage && goal.document.tokens_from_lock_service(&scenario).is_some() {
        all.push(Candidate { goal: index, kinds: vec![Kind::Fence, Kind::Etcd], of_lint: None });
    }
    for fix in goal.document.remedies_of_findings(&scenario) {
        if all.iter().all(|known| known.of_lint.as_ref() != Some(&fix)) {
            all.push(Candidate {
                goal: index,
                kinds: fix.iter().map(|remedy| remedy.kind).collect(),
                of_lint: Some(fix),
            });
        }
    }
    // A search of a duration takes many runs, and must not use up the budget of the others.
    kernel::order::by_key(&mut all, |one| one.of_lint.is_none() && one.kinds[0].role() == Role::Duration);
    all
}

fn removes(tried: &Tried) -> bool {
    tried.fix.as_ref().is_some_and(|fix| fix.removes)
}

fn contains(all: &[Kind], some: &[Kind]) -> bool {
    some.iter().all(|kind| all.contains(kind))
}

/// Returns sets of `size` remedies of which no part suffices. Each adds one remedy to a correction, or to
/// remedies that have an effect.
pub(super) fn combinations(index: usize, goal: &Goal, tried: &[Tried], size: usize) -> Vec<Candidate> {
    let own = || tried.iter().filter(|one| one.candidate.goal == index && one.candidate.of_lint.is_none());
    let found = own().filter(|one| removes(one)).count();
    let mut all: Vec<Candidate> = Vec::new();
    let mut add = |kinds: Vec<Kind>| {
        let needed: Vec<Kind> = kinds.iter().flat_map(|kind| kind.needs()).copied().collect();
        let is_covered = own().any(|one| {
            contains(&kinds, &one.candidate.kinds) && (removes(one) || one.candidate.kinds.len() == size)
        });
        if !is_covered
            && kinds.iter().all(|kind| can_repair(*kind, goal.run.failure) && !needed.contains(kind))
            && all.iter().all(|known| !contains(&known.kinds, &kinds))
        {
            all.push(Candidate { goal: index, kinds, of_lint: None });
        }
    };
    if size == 2 {
        DURATION_PAIRS.iter().for_each(|pair| add(pair.to_vec()));
    }
    let is_base = |one: &&Tried| {
        let kinds = &one.candidate.kinds;
        let is_promising = match (size, kinds[0].role()) {
            (2, Role::Correction) => true,
            (2, Role::Protection) => one.has_effect,
            (2, _) => one.has_effect && found < FIRST,
            _ => one.has_effect && found == 0,
        };
        is_promising
            && !removes(one)
            && kinds.len() + 1 == size
            && kinds.iter().all(|kind| kind.role() != Role::Duration)
    };
    for base in own().filter(is_base).take(12) {
        let kinds = &base.candidate.kinds;
        for other in own().filter(|other| other.candidate.kinds.len() == 1) {
            let kind = other.candidate.kinds[0];
            let is_cheap = kind.role() != Role::Duration;
            if !kinds.contains(&kind)
                && (is_cheap || (size == 2 && (base.has_effect || other.has_effect || found == 0)))
            {
                add([kinds.as_slice(), &[kind]].concat());
            }
        }
        if kinds == &[Kind::Renew] {
            add(vec![Kind::Renew, Kind::ShorterLease]);
        }
    }
    kernel::order::by_key(&mut all, |one| one.kinds[size - 1].role() == Role::Duration);
    all
}

/// Returns the fixes to offer: first one of each topic, in the order of the catalogue.
pub(super) fn ranked(subject: &Subject, failures: &[Failure], tried: &[Tried]) -> Vec<Fix> {
    let mut all: Vec<(&Tried, &Fix)> =
        tried.iter().filter_map(|one| Some((one, one.fix.as_ref()?))).collect();
    // A set that only reduces a failure owes this to one of its parts.
    all.retain(|(one, fix)| {
        fix.removes || (one.candidate.kinds.len() == 1 && one.candidate.of_lint.is_none())
    });
    kernel::order::by_key(&mut all, |(one, fix)| {
        let Candidate { goal, kinds, of_lint } = &one.candidate;
        let is_sound =
            matches!(kinds[0].role(), Role::Correction | Role::Protection) || kinds[0].topic() == "lease";
        let is_weak = !is_sound && (one.is_by_chance || !fix.removes && kinds[0] != Kind::AcquireAgain);
        let stalls = Failure::NoProgress.is_in(fix.after.assessment);
        (of_lint.is_some(), *goal, is_weak, stalls, kinds.iter().max().copied(), kinds.len())
    });
    let mut chosen: Vec<&Fix> = Vec::new();
    for pass in [Pass::NewTopic, Pass::Variation, Pass::Required] {
        for (one, fix) in &all {
            let is_of_lint = one.candidate.of_lint.is_some();
            let is_repeated = |same: &dyn Fn(Kind, Kind) -> bool| {
                chosen.iter().any(|known| same(known.remedies[0].kind, fix.remedies[0].kind))
            };
            let has_room = chosen.len() < FIXES_MAX && !is_of_lint;
            let is_wanted = match pass {
                Pass::NewTopic => has_room && !is_repeated(&|one, other| one.topic() == other.topic()),
                Pass::Variation => {
                    has_room
                        && (!is_repeated(&|one, other| one == other)
                            || one.candidate.kinds == [Kind::Fence, Kind::Etcd])
                }
                Pass::Required if !fix.removes => false,
                Pass::Required if is_of_lint => {
                    !chosen.iter().any(|known| known.removes && includes(subject, known, fix))
                }
                Pass::Required => {
                    matches!(one.candidate.kinds.as_slice(), [kind] if kind.role() == Role::Correction || *kind == Kind::Fence)
                        || chosen.iter().all(|known| known.repairs != fix.repairs || !known.removes)
                }
            };
            if is_wanted && chosen.iter().all(|known| known.changes != fix.changes) {
                chosen.push(fix);
            }
        }
    }
    // A duration removes the cause only if the run fails without faults. Otherwise it moves a limit.
    let needs_fault = subject.without_faults.is_none_or(|calm| !calm.assessment.is_unsafe);
    let rest = chosen.split_off(chosen.len().min(FIRST));
    kernel::order::by_key(&mut chosen, |fix| {
        let kind = fix.remedies[0].kind;
        let moves_limit = (kind.role() == Role::Duration && needs_fault) || kind == Kind::CheckBeforeWrite;
        (fix.repairs, !fix.removes, moves_limit && failures[fix.repairs] == Failure::Damage)
    });
    chosen.into_iter().chain(rest).cloned().collect()
}

#[derive(Clone, Copy)]
enum Pass {
    NewTopic,
    Variation,
    /// Fixes that are listed however many others there are.
    Required,
}

/// Returns true if `part` changes nothing after `whole`.
fn includes(subject: &Subject, whole: &Fix, part: &Fix) -> bool {
    let Some(fixed) = changed(&subject.document, &whole.changes) else { return false };
    changed(&fixed, &part.changes).is_some_and(|both| both.scenario().ok() == fixed.scenario().ok())
}
