//! Puts the fixes in order, and selects those to offer. Each purpose has its own order, by the results of the runs and the
//! size of a change.

use std::sync::Arc;

use document::Document;
use document::remedies::{RemedyKind, Role, Sort};

use super::candidate::Tried;
use super::goal::{Goal, Subject};
use super::{Failure, Fix, Origin, Purpose, Shares};
use crate::kit::trial::remedied;

/// Number of fixes that a reader looks at.
pub(crate) const FIRST: usize = 3;
/// Number of fixes of each purpose for the first failure. Each further failure gets its best one of each purpose.
const PER_PURPOSE_MAX: usize = 4;

/// The sort key. Its fields count in this order, and the least key is the best fix.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// Index of the repaired run. The scenario as written comes first.
    run: usize,
    is_no_cure: bool,
    /// Lint combines changes that the catalogue also has one by one.
    is_of_lint: bool,
    remainder: Remainder,
    adds_risk: bool,
    defeat: Defeat,
    place_among_protections: usize,
    sort: Sort,
    /// The run without faults keeps some failure, such as a lost lock.
    fails_without_faults: bool,
    parts: usize,
    restores_no_default: bool,
    place_in_catalogue: Option<RemedyKind>,
}

/// Extent to which a failure remains.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Remainder {
    None,
    AtOtherStarts,
    InRun,
    /// The repaired run avoids it only by its timing.
    Luck,
}

/// Result of trying other faults.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Defeat {
    /// A holder that repeats its own write does not count, as in the other searches.
    None,
    NotTried,
    ByOtherFault,
    /// A store would still accept a stale write.
    UncheckedStore,
    ByLongerFault,
}

/// The tried candidates, and the results without a fix. `shares` are those of the subject.
pub(super) struct Order<'a> {
    pub(super) subject: &'a Subject,
    pub(super) goals: &'a [Arc<Goal>],
    pub(super) tried: &'a [Tried],
    pub(super) shares: Option<Shares>,
}

impl Order<'_> {
    /// Sorts indices of candidates. The purposes take turns, and candidates without a fix are removed. Before the limits are
    /// known, the other results decide.
    pub(super) fn sort(&self, indices: &mut Vec<usize>) {
        indices.retain(|index| self.tried[*index].fix.is_some());
        kernel::order::by_key(indices, |index| self.rank(&self.tried[*index]));
        let prevents = |index: &usize| {
            self.tried[*index].fix.as_ref().is_some_and(|fix| self.purpose(fix) == Purpose::Prevent)
        };
        let (preventions, protections): (Vec<usize>, Vec<usize>) = indices.drain(..).partition(prevents);
        for place in 0..preventions.len().max(protections.len()) {
            indices.extend(preventions.get(place));
            indices.extend(protections.get(place));
        }
    }

    /// Leaves only the protections if each prevention would replace the damage by damage from another fault.
    pub(super) fn drop_harmful_preventions(&self, indices: &mut Vec<usize>) {
        let fix_of = |index: &usize| self.tried[*index].fix.as_ref();
        let protects = |fix: &Fix| self.purpose(fix) == Purpose::Protect;
        let replaces_damage = |fix: &Fix| {
            self.goals[fix.repairs].run.failure == Failure::Damage
                && fix.remedies[0].kind.role() != Role::Correction
                && fix
                    .still_breaks
                    .iter()
                    .any(|run| (run.origin, run.failure) == (Origin::New, Failure::Damage))
        };
        let fixes = || indices.iter().filter_map(fix_of);
        if fixes().any(protects) && fixes().all(|fix| protects(fix) || replaces_damage(fix)) {
            indices.retain(|index| fix_of(index).is_some_and(protects));
        }
    }

    fn purpose(&self, fix: &Fix) -> Purpose {
        fix.purpose_in(&self.goals[fix.repairs].run)
    }

    /// Returns the indices of the candidates to offer, the best first.
    pub(super) fn chosen(&self) -> Vec<usize> {
        let mut all: Vec<usize> = (0..self.tried.len()).collect();
        self.sort(&mut all);
        let mut chosen = Vec::new();
        for index in all {
            if self.adds_to(&chosen, &self.tried[index]) {
                chosen.push(index);
            }
        }
        chosen
    }

    fn rank(&self, one: &Tried) -> Option<Rank> {
        let fix = one.fix.as_ref()?;
        let goal = &self.goals[fix.repairs];
        let run = &goal.run;
        let purpose = self.purpose(fix);
        // A duration helps only against faults up to some size, also if that size is no length, as for a clock's jump.
        let needs_fault = self.subject.without_faults.is_some_and(|calm| !run.failure.occurs_in(&calm));
        let outlasts_fault = (purpose, run.failure) == (Purpose::Prevent, Failure::Damage)
            && needs_fault
            && !goal.outlasts_lease
            && one.candidate.kinds[0].role() == Role::Duration;
        let more_usual = self.subject.protections.iter().take_while(|kind| **kind != one.idea());
        let creates_failure = fix.still_breaks.iter().any(|run| run.origin == Origin::New)
            || fix.new_failure(&run.judged, self.shares).is_some();
        let remainder = remainder(one, fix, goal);
        Some(Rank {
            run: fix.repairs,
            is_no_cure: remainder >= Remainder::InRun,
            is_of_lint: one.candidate.of_lint.is_some(),
            remainder,
            // An operator can take a slow holder for a dead one.
            adds_risk: creates_failure || fix.lint_error.is_some() || fix.needs_operator(),
            defeat: if outlasts_fault { Defeat::ByLongerFault } else { defeat(one, fix, purpose) },
            place_among_protections: if purpose == Purpose::Protect { more_usual.count() } else { 0 },
            sort: fix.sort(),
            fails_without_faults: one.fails.without_faults,
            parts: one.candidate.kinds.len(),
            restores_no_default: !fix.remedies[0].is_toward_default,
            place_in_catalogue: one.candidate.kinds.iter().copied().max(),
        })
    }

    /// Returns true if a candidate is worth listing after better ones.
    fn adds_to(&self, chosen: &[usize], one: &Tried) -> bool {
        let Some(fix) = &one.fix else { return false };
        let better = || {
            chosen.iter().filter_map(|index| Some((&self.tried[*index], self.tried[*index].fix.as_ref()?)))
        };
        let purpose = self.purpose(fix);
        if self.subject.is_by_design && purpose == Purpose::Prevent {
            return false;
        }
        if one.candidate.of_lint.is_some() {
            let is_included =
                better().any(|(_, other)| other.removes && includes(&self.goals[0].document, other, fix));
            return fix.removes && !is_included;
        }
        let for_same_run = better()
            .filter(|(_, other)| other.repairs == fix.repairs && self.purpose(other) == purpose)
            .count();
        let has_room = for_same_run < if fix.repairs == 0 { PER_PURPOSE_MAX } else { 1 };
        let is_variation =
            better().any(|(other, its)| one.is_variation_of(other) || its.changes == fix.changes);
        // Several changes are too much to ask for if they only reduce the failure.
        let is_too_much = !fix.removes
            && one.candidate.kinds.len() > 1
            && better().any(|(_, other)| other.repairs == fix.repairs);
        has_room && !is_variation && !is_too_much
    }
}

fn remainder(one: &Tried, fix: &Fix, goal: &Goal) -> Remainder {
    let fails_at_most_starts = one.fails.at_other_starts * 2 > goal.other_starts.len();
    // An operator repairs one run, and has to act again after each other fault.
    let is_in_varied_runs =
        fix.needs_operator() || fix.shares.is_some_and(|shares| shares.of(goal.run.failure) > 0.0);
    if !fix.removes {
        Remainder::InRun
    } else if fix.is_luck || fails_at_most_starts {
        Remainder::Luck
    } else if one.fails.at_other_starts > 0 || is_in_varied_runs {
        Remainder::AtOtherStarts
    } else {
        Remainder::None
    }
}

fn defeat(one: &Tried, fix: &Fix, purpose: Purpose) -> Defeat {
    if one.fails.with_longer_fault {
        Defeat::ByLongerFault
    } else if purpose == Purpose::Prevent {
        // Other faults are a matter for the protection.
        Defeat::None
    } else if fix.has_unchecked_store {
        Defeat::UncheckedStore
    } else if fix.is_defeated() {
        Defeat::ByOtherFault
    } else if fix.other_faults == 0 {
        Defeat::NotTried
    } else {
        Defeat::None
    }
}

/// Returns true if `part` changes nothing after `whole`.
fn includes(document: &Document, whole: &Fix, part: &Fix) -> bool {
    let after = |changes: &[_]| remedied(document, changes)?.scenario().ok();
    after(&whole.changes) == after(&[whole.changes.as_slice(), &part.changes].concat())
}
