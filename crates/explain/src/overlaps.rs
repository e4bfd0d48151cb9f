//! Finds the first two workers that held a lock, or worked under it, at the same time.

use judge::facts::Facts;
use judge::verdict::{Activity, Hold, covered};
use kernel::SimTime;

/// Returns the indices of the first two overlapping beliefs in one lock.
pub fn first_overlap(facts: &Facts) -> Option<(usize, usize)> {
    let beliefs = &facts.beliefs;
    // Open beliefs, in order. A belief that has ended cannot overlap with a later one.
    let mut open: Vec<usize> = Vec::new();
    beliefs.iter().enumerate().find_map(|(index, second)| {
        open.retain(|first| beliefs[*first].ended.is_none_or(|(at, _)| at > second.from));
        let of_lock =
            |first: &usize| beliefs[*first].lock == second.lock && beliefs[*first].worker != second.worker;
        let first = open.iter().copied().find(of_lock);
        open.push(index);
        Some((first?, index))
    })
}

/// Returns the indices of the beliefs under which two workers first worked at once, and the time. Returns `None`
/// if one of them worked without the lock.
pub fn first_concurrent_work(activity: &Activity<'_>) -> Option<(usize, usize, SimTime)> {
    let starts = activity.working.iter().filter_map(|(lock, periods)| {
        Some((covered(periods, 2).iter().find(|(from, until)| from < until)?.0, *lock))
    });
    let (at, lock) = starts.min()?;
    let works = |Hold { belief, until, .. }: &Hold<'_>| {
        let inactive = activity.absences.get(&belief.worker).map_or(&[][..], |absent| &absent.inactive);
        *belief.lock == *lock
            && (belief.from..until.unwrap_or(SimTime::NEVER)).contains(&at)
            && !inactive.iter().any(|(from, until)| (*from..*until).contains(&at))
    };
    let (first, second) = (activity.holds.iter().position(works)?, activity.holds.iter().rposition(works)?);
    (first != second).then_some((first, second, at))
}
