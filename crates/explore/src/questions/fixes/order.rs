//! Selects the fixes to offer, and puts them in order. The rule knows the roles, aims and topics of the catalogue and the
//! results of the runs, but no particular remedy.

use std::sync::Arc;

use document::Document;
use document::model::{Fault, Scenario};
use document::remedies::{Aim, RemedyKind, Role, Sort};

use super::candidate::Tried;
use super::goal::Goal;
use super::{Failure, Fix};
use crate::kit::trial::scenario_with;

/// Number of fixes that a reader looks at.
pub(crate) const FIRST: usize = 3;
/// Number of fixes after which only corrections, and those that a failure cannot do without, are added.
const FIXES_MAX: usize = 5;

/// Kind of a fix, the most useful one first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    /// A setting that undoes the likely cause, in a scenario without faults.
    WrongSetting,
    Correction,
    LikelyCause,
    /// Acts on the failure itself, as a check at the store does.
    Direct,
    /// Only moves the length of the fault that does damage.
    Lease,
    OtherLockWithCheck,
    OtherLock,
    /// The same as `Lease`, for another duration or a check by the holder.
    Timer,
}

fn class(one: &Tried, fix: &Fix, goal: &Goal, needs_fault: bool) -> Class {
    let kinds = &one.candidate.kinds;
    let is_calm = |scenario: Scenario| !scenario.fault.iter().any(Fault::enabled);
    if one.is_likely_cause && fix.sort() == Sort::Setting && goal.document.scenario().is_ok_and(is_calm) {
        return Class::WrongSetting;
    }
    let is_timer = kinds.iter().any(|kind| matches!(kind.aim(), Aim::Keep | Aim::Exclusion));
    match is_timer && needs_fault && goal.run.failure == Failure::Damage {
        _ if kinds.iter().all(|kind| kind.role() == Role::Correction) => Class::Correction,
        _ if one.is_likely_cause => Class::LikelyCause,
        _ if fix.sort() == Sort::OtherLock && one.checks_at_store() => Class::OtherLockWithCheck,
        _ if fix.sort() == Sort::OtherLock => Class::OtherLock,
        true if one.idea().topic() == "lease" => Class::Lease,
        true => Class::Timer,
        false => Class::Direct,
    }
}

/// Returns the place in the catalogue. A unique key is at its end only because released variants keep their numbers.
fn place(kind: RemedyKind) -> (RemedyKind, bool) {
    if kind == RemedyKind::UniqueKey { (RemedyKind::Fence, true) } else { (kind, false) }
}

/// Returns the indices of the candidates to offer, the best first. `needs_fault` is true if no holder loses its lock without one.
pub(super) fn ranked(goals: &[Arc<Goal>], tried: &[Tried], needs_fault: bool) -> Vec<usize> {
    let mut all: Vec<(usize, &Tried, &Fix)> =
        (0..).zip(tried).filter_map(|(index, one)| Some((index, one, one.fix.as_ref()?))).collect();
    // The most urgent failure first, then what removes it, whenever the fault starts, then by class and by the catalogue.
    kernel::order::by_key(&mut all, |(_, one, fix)| {
        let (goal, kinds) = (&goals[fix.repairs], &one.candidate.kinds);
        let place = kinds.iter().copied().map(place).max();
        (
            one.candidate.of_lint.is_some(),
            fix.repairs,
            !fix.removes,
            one.is_weak,
            class(one, fix, goal, needs_fault),
            place,
            kinds.len(),
        )
    });
    // A set that only reduces a failure is too much to ask for if one of its parts does, or if another fix removes it.
    let fixes = all.clone();
    all.retain(|(_, one, fix)| {
        let (kinds, others) =
            (&one.candidate.kinds, fixes.iter().filter(|(.., other)| other.repairs == fix.repairs));
        let is_part = |other: &Tried| matches!(other.candidate.kinds[..], [only] if kinds.contains(&only));
        fix.removes
            || kinds.len() == 1
            || !others.into_iter().any(|(_, other, its)| its.removes || is_part(other))
    });
    // One fix of each topic, then other ideas, then the corrections and whatever a failure still needs.
    let mut chosen: Vec<(usize, &Tried, &Fix)> = Vec::new();
    for pass in 0..3 {
        for &(index, one, fix) in &all {
            let (idea, is_of_lint) = (one.idea(), one.candidate.of_lint.is_some());
            let mut known = chosen.iter().flat_map(|(_, known, _)| &known.candidate.kinds);
            let mut removing = chosen.iter().map(|(.., known)| *known).filter(|known| known.removes);
            let is_wanted = match pass {
                0 | 1 if chosen.len() >= FIXES_MAX || is_of_lint => false,
                0 => known.all(|known| known.topic() != idea.topic()),
                1 => known.all(|known| *known != idea),
                _ if !fix.removes => false,
                _ if is_of_lint => removing.all(|known| !includes(&goals[0].document, known, fix)),
                // Keys also stop a holder's repeated write, so they are listed beside a check of tokens or versions.
                _ if one.checks_at_store() => chosen.iter().all(|(_, known, its)| {
                    !(known.checks_at_store() && its.removes && known.has_keys() == one.has_keys())
                }),
                _ => {
                    (one.candidate.kinds.len() == 1 && idea.role() == Role::Correction)
                        || removing.all(|known| known.repairs != fix.repairs)
                }
            };
            if is_wanted && chosen.iter().all(|(.., known)| known.changes != fix.changes) {
                chosen.push((index, one, fix));
            }
        }
    }
    // What removes the failure comes before what reduces it, and what depends on timing comes last.
    kernel::order::by_key(&mut chosen, |(_, one, fix)| {
        let goal = &goals[fix.repairs];
        let fits_one_fault = goal.is_open_ended && class(one, fix, goal, needs_fault) == Class::Timer;
        (fix.is_luck, one.is_by_chance, !fix.removes, fits_one_fault)
    });
    // A check at the store that removes it stands above any fix that leaves damage in the varied runs, but only the best one
    // passes a correction. That one is among the first.
    let leaves_damage = |fix: &Fix| fix.shares.is_some_and(|shares| shares.of(Failure::Damage) > 0.0);
    let is_check = |(_, one, fix): &(_, &Tried, &Fix)| one.checks_at_store() && fix.removes && !one.is_weak;
    for place in 0..chosen.len() {
        let (.., check) = chosen[place];
        if !is_check(&chosen[place]) || leaves_damage(check) {
            continue;
        }
        let is_best = !chosen[..place].iter().any(is_check);
        let is_passed = |(_, one, fix): &(_, &Tried, &Fix)| {
            let is_correction = class(one, fix, &goals[fix.repairs], needs_fault) <= Class::LikelyCause;
            fix.repairs == check.repairs && leaves_damage(fix) && (is_best || !is_correction)
        };
        if let Some(passed) = chosen[..place].iter().position(is_passed) {
            chosen[passed..=place].rotate_right(1);
        }
    }
    if let Some(place) = chosen.iter().position(is_check).filter(|place| *place >= FIRST) {
        chosen[FIRST - 1..=place].rotate_right(1);
    }
    chosen.into_iter().map(|(index, ..)| index).collect()
}

/// Returns true if `part` changes nothing after `whole`.
fn includes(document: &Document, whole: &Fix, part: &Fix) -> bool {
    scenario_with(document, &whole.changes)
        == scenario_with(document, &[whole.changes.as_slice(), &part.changes].concat())
}
