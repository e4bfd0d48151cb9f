//! The two purposes of a fix. A longer lease makes an incident rarer and a fence makes it harmless, so neither is the better one.

use document::remedies::Role;
use kernel::Span;
use scenario::{Data, Judged};

use super::order::FIRST;
use super::{FailedRun, Fix, Fixes};
use crate::kit::outcome::Failure;

/// The question that a fix answers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Purpose {
    /// A correction, a duration or another lock makes the incident rarer or shorter.
    Prevent,
    /// The store decides which writes count, so that the incident does no damage.
    Protect,
}

impl Purpose {
    /// In the order of an answer.
    pub const ALL: &[Self] = &[Self::Prevent, Self::Protect];
}

impl Fix {
    /// Returns the purpose of this entry of `fixes`, which the catalogue states.
    pub fn purpose(&self, fixes: &Fixes) -> Purpose {
        fixes.failures.get(self.repairs).map_or(Purpose::Protect, |run| self.purpose_in(run))
    }

    pub(super) fn purpose_in(&self, run: &FailedRun) -> Purpose {
        let has_check = self.remedies.iter().any(|remedy| remedy.kind.is_store_check());
        if has_check && damages_data(run) && !self.is_defeated_by_pause() {
            Purpose::Protect
        } else {
            Purpose::Prevent
        }
    }

    /// Returns true if a paused worker gets past the fix.
    fn is_defeated_by_pause(&self) -> bool {
        self.still_breaks.iter().any(FailedRun::pauses_worker)
    }

    /// Returns true if the fix only corrects what the system has, such as a reservation.
    pub(super) fn only_corrects(&self) -> bool {
        self.remedies.iter().all(|remedy| remedy.kind.role() == Role::Correction)
    }
}

impl Fixes {
    /// Returns the fixes with one purpose, the best first.
    pub fn with_purpose(&self, purpose: Purpose) -> impl Iterator<Item = &Fix> {
        self.fixes.iter().filter(move |fix| fix.purpose(self) == purpose)
    }

    /// Returns the fixes that a short answer shows for a purpose: at most three, none that works only by luck, and none that
    /// differs from an earlier one only in a value.
    pub fn recommended(&self, purpose: Purpose) -> impl Iterator<Item = &Fix> {
        let mut shown: Vec<&Fix> = Vec::new();
        for fix in self.with_purpose(purpose).filter(|fix| !fix.is_luck) {
            if shown.iter().all(|earlier| earlier.kinds() != fix.kinds()) {
                shown.push(fix);
            }
        }
        shown.into_iter().take(FIRST)
    }
}

pub(super) fn damages_data(run: &FailedRun) -> bool {
    run.failure == Failure::Damage && run.judged.assessment.data != Data::NotModelled
}

/// Returns true if the run `after` a fix lacks what went wrong with the lock; `None` if nothing did.
pub(super) fn removes_cause(run: &FailedRun, after: &Judged) -> Option<bool> {
    let before = &run.judged;
    if !damages_data(run) {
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
