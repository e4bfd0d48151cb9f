//! Selects the remedies that get a row in the table. A row that a reader has seen stays in its place, so rows are only added at
//! the end.

use document::remedies::RemedyKind;

use super::candidate::Tried;
use super::order::{FIRST, Order};
use super::{Fix, Purpose};

/// Number of remedies in the table, and of those with the purpose that comes first.
const ROWS_MAX: usize = 6;
const FIRST_PURPOSE_MAX: usize = 4;

/// Indices of the candidates that have a row.
#[derive(Clone, Debug, Default)]
pub(super) struct Rows(pub(super) Vec<usize>);

impl Rows {
    /// Adds rows for the `listed` candidates with a purpose, up to the first one whose faults were not varied yet.
    pub(super) fn extend(&mut self, order: &Order<'_>, listed: &[usize], purpose: Purpose, is_first: bool) {
        let fix_of = |index: &usize| order.tried[*index].fix.as_ref();
        for index in listed {
            let Some(fix) = fix_of(index).filter(|fix| order.purpose(fix) == purpose) else { continue };
            if !order.tried[*index].is_varied {
                return;
            }
            let shown: Vec<&Fix> = self.0.iter().filter_map(fix_of).collect();
            let is_variation = shown.iter().any(|earlier| earlier.kinds() == fix.kinds());
            if is_variation || fix.is_luck || only_moves_renewals(order, &order.tried[*index]) {
                continue;
            }
            let awaits_fence = !fix.is_own_fence()
                && listed.iter().filter_map(fix_of).any(Fix::is_own_fence)
                && !shown.iter().any(|earlier| earlier.is_own_fence());
            let reserved = usize::from(awaits_fence);
            let is_own_check = |fix: &Fix| order.purpose(fix) == Purpose::Protect && !fix.changes_service();
            let checks = shown.iter().filter(|earlier| is_own_check(earlier)).count();
            let is_full = shown.len() + reserved >= ROWS_MAX
                || (is_first && shown.len() >= FIRST_PURPOSE_MAX)
                || (is_own_check(fix) && checks + reserved >= FIRST);
            if !is_full || (fix.is_own_fence() && shown.len() < ROWS_MAX) {
                self.0.push(*index);
            }
        }
    }
}

/// Returns true if a fix changes only when the holder renews, and the same fault at another start still fails.
fn only_moves_renewals(order: &Order<'_>, one: &Tried) -> bool {
    let Some(fix) = &one.fix else { return false };
    let failure = order.goals[fix.repairs].run.failure;
    let is_timing = |kind: &RemedyKind| matches!(kind, RemedyKind::RenewSooner | RemedyKind::RetrySooner);
    let fails_elsewhere =
        one.fails.at_other_starts > 0 || fix.shares.is_some_and(|shares| shares.of(failure) > 0.0);
    one.candidate.kinds.iter().all(is_timing) && fails_elsewhere
}
