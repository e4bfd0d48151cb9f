//! Chooses the remedies to try.

use document::remedies::{Aim, RemedyKind as Kind, Role, Sort};

use super::Failure;
use super::candidate::{Candidate, Tried};
use super::goal::Goal;
use super::order::FIRST;
use super::price::loses_host;
use crate::kit::remedy_set::has_searched_duration;

/// Durations of which the first makes room for the second.
const DURATION_PAIRS: [[Kind; 2]; 4] = [
    [Kind::LongerLease, Kind::HoldLonger],
    [Kind::LongerDeadline, Kind::LongerTimeout],
    [Kind::LongerLease, Kind::LongerTimeout],
    [Kind::LongerLease, Kind::Margin],
];

/// The order in which candidates are tried. Long runs leave budget for only a few.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Turn {
    /// A shorter lease also shortens the runs.
    Lease,
    Setting,
    Protection,
    Lint,
    Other,
    OtherLock,
}

/// Returns false for remedies that could remove a failure only by moving events past the fault.
fn can_repair(kind: Kind, goal: &Goal) -> bool {
    let failure = goal.run.failure;
    let keeps = failure != Failure::Stuck || goal.run.judged.losses > 0;
    // Synchronous commit removes the loss at every start of a failover, so it cannot repair one run by luck.
    if goal.needs_protection && !kind.is_store_check() && kind != Kind::SynchronousCommit {
        return false;
    }
    // Without a duplicate, the key would reject nothing. The same stale write would only count as harmless.
    if kind == Kind::UniqueKey && failure == Failure::Damage && goal.run.judged.verdict.duplicates == 0 {
        return false;
    }
    let fits_fault = match kind {
        Kind::LongerLease => !goal.outlasts_lease,
        _ => has_searched_duration(kind),
    };
    match kind.aim() {
        // These would help only because the assumed fault ends when it does.
        _ if goal.is_open_ended && (fits_fault || failure != Failure::Damage) => false,
        Aim::Keep => keeps,
        Aim::KeepOnly => keeps && failure != Failure::Damage,
        Aim::Takeover => matches!(failure, Failure::Stuck | Failure::NoProgress),
        Aim::Uptime => failure != Failure::Damage,
        Aim::Exclusion => failure == Failure::Damage,
        Aim::Data => matches!(failure, Failure::Damage | Failure::NoProgress),
        _ => true,
    }
}

/// Returns the remedies of the catalogue that apply, and the fixes of lint.
pub(super) fn singles(index: usize, goal: &Goal, protections: &[Vec<Kind>]) -> Vec<Candidate> {
    let Ok(scenario) = goal.document.scenario() else { return Vec::new() };
    let mut remedies = goal.document.remedies(&scenario);
    remedies.retain(|remedy| can_repair(remedy.kind, goal));
    let applies = |kind: &Kind| remedies.iter().any(|remedy| remedy.kind == *kind);
    let mut sets: Vec<Vec<Kind>> = remedies.iter().map(|remedy| vec![remedy.kind]).collect();
    if goal.run.failure == Failure::Damage {
        sets.retain(|kinds| !protections.contains(kinds));
        sets.extend(protections.iter().filter(|check| can_repair(check[0], goal)).cloned());
    }
    // Every queue can deliver twice. So a consumer that gets more time, or acknowledges later, also needs a protection.
    if scenario.lock.is_queue() {
        let corrections: &[Kind] = match goal.run.failure {
            Failure::Damage => &[Kind::Renew, Kind::RenewLonger, Kind::LongerLease],
            Failure::NoProgress => &[Kind::ReleaseLast],
            Failure::Stuck | Failure::Lost => &[],
        };
        let correction = corrections.iter().copied().find(applies);
        let keys = [Kind::IdempotencyKeys, Kind::UniqueKey].into_iter().find(applies);
        sets.extend(correction.zip(keys).map(|(correction, keys)| vec![correction, keys]));
    }
    // The long runs of a stuck lock leave no budget for pairs, and work can be too long for any lease alone.
    if goal.run.failure == Failure::Stuck && applies(&Kind::Renew) {
        sets.push(vec![Kind::Renew, Kind::ShorterLease]);
    }
    // A lost host closes no connection, so its lock ends only when the server's keepalives fail.
    if goal.run.failure != Failure::Damage && applies(&Kind::ConnectionLock) && loses_host(&scenario) {
        sets.push(vec![Kind::ConnectionLock, Kind::Keepalives]);
    }
    let mut all: Vec<_> =
        sets.into_iter().map(|kinds| Candidate { goal: index, kinds, of_lint: None }).collect();
    for fix in goal.document.remedies_of_findings(&scenario) {
        if (!goal.is_open_ended || goal.run.failure == Failure::Damage)
            && !goal.needs_protection
            && all.iter().all(|known| known.of_lint.as_ref() != Some(&fix))
        {
            all.push(Candidate {
                goal: index,
                kinds: fix.iter().map(|remedy| remedy.kind).collect(),
                of_lint: Some(fix),
            });
        }
    }
    let has_sort =
        |kind: &Kind, sort| remedies.iter().any(|remedy| (remedy.kind, remedy.sort) == (*kind, sort));
    kernel::order::by_key(&mut all, |one| {
        let turn = if one.of_lint.is_some() {
            Turn::Lint
        } else if one.kinds.contains(&Kind::ShorterLease) {
            Turn::Lease
        } else if one.kinds.iter().all(|kind| has_sort(kind, Sort::Setting)) {
            Turn::Setting
        } else if one.kinds.iter().any(|kind| has_sort(kind, Sort::OtherLock)) {
            Turn::OtherLock
        } else if one.kinds[0].is_store_check() && goal.run.failure == Failure::Damage {
            Turn::Protection
        } else {
            Turn::Other
        };
        // The search of a duration must not take the budget of the changes that need one run.
        (turn, has_searched_duration(one.kinds[0]))
    });
    all
}

fn contains(all: &[Kind], some: &[Kind]) -> bool {
    some.iter().all(|kind| all.contains(kind))
}

/// Returns sets of `size` remedies of which no part suffices. Each adds one remedy to a correction, or to
/// remedies that have an effect.
pub(super) fn combinations(index: usize, goal: &Goal, tried: &[Tried], size: usize) -> Vec<Candidate> {
    let own = || tried.iter().filter(|one| one.candidate.goal == index && one.candidate.of_lint.is_none());
    let found = own().filter(|one| one.removes()).count();
    let mut all: Vec<Candidate> = Vec::new();
    let mut add = |kinds: Vec<Kind>| {
        let needed: Vec<Kind> = kinds.iter().flat_map(|kind| kind.needs()).copied().collect();
        let is_covered = own().any(|one| {
            contains(&kinds, &one.candidate.kinds) && (one.removes() || one.candidate.kinds.len() == size)
        });
        let checks: [&[Kind]; 3] = [&[Kind::Fence, Kind::Counter], &[Kind::Versions], &[Kind::UniqueKey]];
        let checks_twice =
            checks.iter().filter(|check| check.iter().any(|kind| kinds.contains(kind))).count() > 1;
        if !is_covered
            && !checks_twice
            && kinds.iter().all(|kind| can_repair(*kind, goal) && !needed.contains(kind))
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
            _ if kinds == &[Kind::Fence] || kinds == &[Kind::Fence, Kind::Etcd] => true,
            (2, Role::Correction) => true,
            (2, Role::Protection) => one.has_effect,
            (2, _) => one.has_effect && found < FIRST,
            _ => one.has_effect && found == 0,
        };
        is_promising
            && !one.removes()
            && kinds.len() + 1 == size
            && kinds.iter().all(|kind| kind.role() != Role::Duration)
    };
    for base in own().filter(is_base).take(12) {
        let kinds = &base.candidate.kinds;
        for other in own().filter(|other| other.candidate.kinds.len() == 1) {
            let kind = other.candidate.kinds[0];
            let is_cheap = kind.role() != Role::Duration;
            if !kinds.contains(&kind)
                && (size == 2 || found == 0)
                && (is_cheap || (size == 2 && (base.has_effect || other.has_effect || found == 0)))
            {
                add([kinds.as_slice(), &[kind]].concat());
            }
        }
        if kinds == &[Kind::Renew] {
            add(vec![Kind::Renew, Kind::ShorterLease]);
            add(vec![Kind::Renew, Kind::RenewSooner]);
        }
    }
    kernel::order::by_key(&mut all, |one| one.kinds[size - 1].role() == Role::Duration);
    all
}
