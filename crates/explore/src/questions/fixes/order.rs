//! Puts the fixes in order, and selects those to offer. Each purpose has its own order, by the results of the runs and the
//! size of a change.

use std::sync::Arc;

use document::Document;
use document::remedies::{Remedy, RemedyKind, Role, Sort};

use super::candidate::Tried;
use super::goal::{Goal, Subject};
use super::purpose::removes_cause;
use super::{Fix, Origin, Purpose, Shares};
use crate::kit::trial::remedied;

/// Number of fixes that a reader looks at.
pub(crate) const FIRST: usize = 3;
/// Number of fixes of each purpose for the first failure. Each further failure gets its best one of each purpose.
const PER_PURPOSE_MAX: usize = 4;

/// The sort key. Its fields count in this order, and the least key is the best fix.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_luck: bool,
    /// A tried fault defeats this protection. Some fault defeats every prevention, so none has this.
    is_unsound: bool,
    changes_service: bool,
    /// Index of the repaired run. The scenario as written comes first.
    run: usize,
    is_partial: bool,
    /// Lint combines changes that the catalogue also has one by one.
    is_of_lint: bool,
    /// The place of a protection among the checks. Preventions have the corrections first.
    group: usize,
    /// A second worker still gets the lock from a holder.
    leaves_cause: bool,
    /// Some failure remains at other starts or without a fault, or is new.
    has_drawback: bool,
    sort: Sort,
    parts: usize,
    restores_no_default: bool,
    place_in_catalogue: Option<RemedyKind>,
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

    pub(super) fn purpose(&self, fix: &Fix) -> Purpose {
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
        let protects = self.purpose(fix) == Purpose::Protect;
        let kinds = &one.candidate.kinds;
        let group = if protects {
            self.subject.protections.iter().take_while(|check| *check != kinds).count()
        } else {
            usize::from(!self.is_correction(&fix.remedies[0], goal))
        };
        let remains = one.fails.at_other_starts > 0
            || one.fails.without_faults
            || fix.shares.is_some_and(|shares| shares.of(run.failure) > 0.0);
        let adds_risk = fix.still_breaks.iter().any(|run| run.origin == Origin::New)
            || fix.new_failure(&run.judged, self.shares).is_some()
            || fix.lint_error.is_some();
        Some(Rank {
            is_luck: fix.is_luck,
            is_unsound: protects && (fix.is_defeated() || fix.has_untried_counter()),
            changes_service: fix.changes_service(),
            run: fix.repairs,
            is_partial: !fix.removes,
            is_of_lint: one.candidate.of_lint.is_some(),
            group,
            leaves_cause: !protects && removes_cause(run, &fix.after) == Some(false),
            // An operator has to act after each fault, and can take a slow holder for a dead one.
            has_drawback: remains || adds_risk || fix.needs_operator(),
            sort: fix.sort(),
            parts: kinds.len(),
            restores_no_default: !fix.remedies[0].is_toward_default,
            place_in_catalogue: kinds.iter().copied().max(),
        })
    }

    /// Returns true if a remedy corrects a mistake. A duration can be the mistake if the failure needs no fault, or if the job
    /// outlasts its lease.
    fn is_correction(&self, remedy: &Remedy, goal: &Goal) -> bool {
        let Subject { scenario, without_faults, .. } = self.subject;
        let needs_no_fault = without_faults.is_some_and(|calm| goal.run.failure.occurs_in(&calm));
        let has_wrong_clock = scenario.host.iter().any(|host| host.wall_offset.0 != 0 || host.drift_ppm != 0);
        let only_tolerates_clock = has_wrong_clock && !remedy.is_toward_default;
        remedy.kind.role() == Role::Correction
            || (needs_no_fault && !only_tolerates_clock)
            || (remedy.kind == RemedyKind::LongerLease && goal.outlasts_lease)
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
        let has_room =
            fix.is_own_fence() || for_same_run < if fix.repairs == 0 { PER_PURPOSE_MAX } else { 1 };
        let is_variation = better().any(|(other, its)| {
            (self.purpose(its) == purpose && one.is_variation_of(other)) || has_same_changes(its, fix)
        });
        // Several changes are too much to ask for if they only reduce the failure.
        let is_too_much = !fix.removes
            && one.candidate.kinds.len() > 1
            && better().any(|(_, other)| other.repairs == fix.repairs);
        has_room && !is_variation && !is_too_much
    }
}

fn has_same_changes(one: &Fix, other: &Fix) -> bool {
    one.changes.len() == other.changes.len()
        && one.changes.iter().all(|change| other.changes.contains(change))
}

/// Returns true if `part` changes nothing after `whole`.
fn includes(document: &Document, whole: &Fix, part: &Fix) -> bool {
    let after = |changes: &[_]| remedied(document, changes)?.scenario().ok();
    after(&whole.changes) == after(&[whole.changes.as_slice(), &part.changes].concat())
}
