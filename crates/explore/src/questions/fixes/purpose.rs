//! The two purposes of a fix. A longer lease makes an incident rarer and a fence makes it harmless, so neither is the better one.

use document::Owner;
use kernel::Span;
use scenario::{Data, Judged};

use super::{FailedRun, Fix, Fixes};
use crate::kit::outcome::Failure;

/// The question that a fix answers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Purpose {
    /// The repaired run no longer has the lost lock or the second holder, or it has a shorter wait.
    Prevent,
    /// The incident still happens, but does less damage or none.
    Protect,
}

impl Purpose {
    /// In the order of an answer.
    pub const ALL: &[Self] = &[Self::Prevent, Self::Protect];
}

impl Fix {
    /// Returns the purpose of this entry of `fixes`, by the runs with and without it.
    pub fn purpose(&self, fixes: &Fixes) -> Purpose {
        fixes.failures.get(self.repairs).map_or(Purpose::Protect, |run| self.purpose_in(run))
    }

    pub(super) fn purpose_in(&self, run: &FailedRun) -> Purpose {
        // If the lock has worked, as for a job that two holders run one after the other, only a store can absorb the incident.
        let leaves_stores = || self.changes.iter().all(|change| change.target().owner() != Owner::Store);
        if removes_cause(run, &self.after).unwrap_or_else(leaves_stores) {
            Purpose::Prevent
        } else {
            Purpose::Protect
        }
    }
}

impl Fixes {
    /// Returns the fixes with one purpose, the best first.
    pub fn with_purpose(&self, purpose: Purpose) -> impl Iterator<Item = &Fix> {
        self.fixes.iter().filter(move |fix| fix.purpose(self) == purpose)
    }
}

/// Returns true if the run `after` a fix lacks what went wrong with the lock; `None` if nothing did.
pub(super) fn removes_cause(run: &FailedRun, after: &Judged) -> Option<bool> {
    let before = &run.judged;
    if run.failure != Failure::Damage || before.assessment.data == Data::NotModelled {
        return Some(true);
    }
    let keeps_lock = has_lost_lock(before) && !has_lost_lock(after);
    let keeps_rival_out = has_second_holder(before) && !has_second_holder(after);
    (has_lost_lock(before) || has_second_holder(before)).then_some(keeps_lock || keeps_rival_out)
}

const fn has_lost_lock(run: &Judged) -> bool {
    run.losses > 0
}

fn has_second_holder(run: &Judged) -> bool {
    run.verdict.overlap > Span::ZERO || run.verdict.concurrent_work > Span::ZERO
}
