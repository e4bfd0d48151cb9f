//! What follows from the steps of a program.

use kernel::Span;

use super::{Passes, Step, StepWait};

/// Returns the highest number of claims, writes and completions in one pass through the steps.
pub fn writes_in(steps: &[Step]) -> u64 {
    let of_step = |step: &Step| match step.effects().repeats {
        Some((Passes::Times(times) | Passes::Items(times), steps)) => {
            writes_in(steps).saturating_mul(u64::from(times))
        }
        None => u64::from(step.written_store().is_some()),
    };
    steps.iter().map(of_step).fold(0, u64::saturating_add)
}

/// Returns the number of items that one pass through the steps writes to a store, at most.
pub fn items_in(steps: &[Step], store: &str) -> u32 {
    let of_step = |step: &Step| match step.effects().repeats {
        Some((Passes::Items(items), steps)) if item_stores(steps).contains(&store) => items,
        Some((Passes::Times(times), steps)) => items_in(steps, store).saturating_mul(times),
        _ => u32::from(step.item_store() == Some(store)),
    };
    steps.iter().map(of_step).fold(0, u32::saturating_add)
}

/// Microseconds at which sums of work end: a year. Nested loops can exceed the range of a duration.
const WORK_MAX: u64 = 365 * 86_400_000_000;

/// Returns the time that the `work` steps take, with all passes of their loops.
pub(crate) fn work_in(steps: &[Step]) -> Span {
    let of_step = |step: &Step| match step.effects().repeats {
        Some((Passes::Times(times), steps)) => work_in(steps).as_micros().saturating_mul(times.into()),
        Some((Passes::Items(items), steps)) => {
            let writes = |store: &&str| steps.iter().filter(|step| step.item_store() == Some(store)).count();
            let per_pass = item_stores(steps).iter().map(writes).min().unwrap_or(1).max(1) as u64;
            work_in(steps).as_micros().saturating_mul(u64::from(items).div_ceil(per_pass))
        }
        None => step.work().map_or(0, |work| work.as_micros()),
    };
    Span::from_micros(steps.iter().map(of_step).fold(0, u64::saturating_add).min(WORK_MAX))
}

/// Returns the steps from an acquisition up to its own release, which comes after those of nested acquisitions.
fn until_release<'a>(steps: &'a [Step], lock: &str) -> &'a [Step] {
    let mut count = 0;
    let release = steps.iter().position(|step| {
        count += i32::from(step.acquired_lock() == Some(lock));
        count -= i32::from(step.released_lock() == Some(lock));
        count == 0
    });
    &steps[..release.unwrap_or(steps.len())]
}

/// Returns the longest time that the `work` steps take under one grant.
pub fn longest_hold(steps: &[Step]) -> Span {
    let of_step = |(index, step): (usize, &Step)| match step.acquired_lock() {
        Some(lock) => work_in(until_release(&steps[index..], lock)),
        None => step.nested().map_or(Span::ZERO, longest_hold),
    };
    steps.iter().enumerate().map(of_step).max().unwrap_or_default()
}

/// Returns the longest time under one grant with `until` steps, for a program that begins at `start` and gets its
/// locks at once.
pub(crate) fn longest_wait(steps: &[Step], start: Span) -> Span {
    let after = |from: Span, steps: &[Step]| {
        steps.iter().fold(from, |now, step| {
            let step = std::slice::from_ref(step);
            let work = work_in(step);
            (now + work).max(time_in(step).saturating_sub(work))
        })
    };
    let of_step = |(index, step): (usize, &Step)| {
        let (from, rest) = (after(start, &steps[..index]), &steps[index..]);
        let Some(lock) = step.acquired_lock() else {
            return step.nested().map_or(Span::ZERO, |nested| longest_wait(nested, from));
        };
        after(from, until_release(rest, lock)).saturating_sub(from)
    };
    let has_until = time_in(steps) > work_in(steps);
    steps
        .iter()
        .enumerate()
        .filter(|_| has_until)
        .map(of_step)
        .max()
        .unwrap_or_default()
        .min(Span::from_micros(WORK_MAX))
}

/// Returns an upper bound of the time that the `work` and `until` steps take.
pub fn time_in(steps: &[Step]) -> Span {
    let mut latest = Span::ZERO;
    visit(steps, &mut |step| {
        if let Some(StepWait::Until(instant)) = step.effects().waits {
            latest = latest.max(instant);
        }
    });
    latest + work_in(steps)
}

/// Calls `see` for each step, and for nested steps after the loop that contains them.
pub fn visit<'s>(steps: &'s [Step], see: &mut impl FnMut(&'s Step)) {
    for step in steps {
        see(step);
        if let Some(nested_steps) = step.nested() {
            visit(nested_steps, see);
        }
    }
}

/// Returns true if one of the steps, or of those in their loops, is a sought one.
pub fn any_step(steps: &[Step], is_sought: &dyn Fn(&Step) -> bool) -> bool {
    let mut is_found = false;
    visit(steps, &mut |step| is_found |= is_sought(step));
    is_found
}

/// Returns the stores to which the steps write items, without duplicates.
pub(crate) fn item_stores(steps: &[Step]) -> Vec<&str> {
    let mut stores = Vec::new();
    visit(steps, &mut |step| {
        if let Some(store) = step.item_store()
            && !stores.contains(&store)
        {
            stores.push(store);
        }
    });
    stores
}

/// Returns true if a program ends with work that repeats a fixed number of times, as that of a leader does.
pub fn ends_with_repeat(steps: &[Step]) -> bool {
    matches!(steps.last().and_then(|step| step.effects().repeats), Some((Passes::Times(_), _)))
}
