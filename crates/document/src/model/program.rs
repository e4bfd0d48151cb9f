//! Programs of workers.

use derive::Read;
use kernel::Span;
#[cfg(feature = "schema")]
use schemars::JsonSchema;

use format::values::duration::Dur;

/// A step of a program: a table with one of these keys.
#[derive(Clone, Debug, PartialEq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema), schemars(untagged))]
#[serde(rename_all = "kebab-case")]
#[read(action)]
pub enum Step {
    /// Acquires the lock of this name. Waits until the lock is granted.
    Acquire(Acquire),
    /// Releases the lock of this name.
    Release(Release),
    /// Claims the store's row and raises the store's fence to the worker's token, in one
    /// conditional write. The answer tells how many items are done.
    Claim(Claim),
    /// Reads the store's row, which tells how many items are done.
    Read(Read),
    /// Polls the store's row until no worker owns it.
    Take(Take),
    /// Works for this duration.
    Work(Work),
    /// Waits until the host's monotonic clock has advanced by this duration since the start of the
    /// simulation.
    Until(Until),
    /// Checks the stop time. If it has passed, the worker gives up the lock and stops.
    Check(Check),
    /// Writes the next item.
    Write(Write),
    /// Marks the work as done.
    Finish(Finish),
    /// Writes a plain key to the lock service. Only with `lock.kind = "etcd"`.
    Put(Put),
    /// Runs steps a fixed number of times.
    Repeat(Repeat),
    /// Runs steps until the store has this many items, including those that were written earlier.
    Items(Items),
}

macro_rules! steps {
    ($($(#[$doc:meta])* $name:ident { $($(#[$fdoc:meta])* $field:ident : $type:ty),* $(,)? })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Read)]
        #[cfg_attr(feature = "schema", derive(JsonSchema))]
        #[serde(deny_unknown_fields)]
        pub struct $name { $($(#[$fdoc])* pub $field: $type),* }
    )*};
}

steps! {
    /// Acquires a lock. Waits until the lock is granted.
    Acquire {
        /// Name of the lock.
        acquire: String,
    }
    /// Releases a lock.
    Release {
        /// Name of the lock.
        release: String,
    }
    /// Claims a store's row and raises the store's fence to the worker's token.
    Claim {
        /// Name of the store.
        claim: String,
    }
    /// Reads a store's row.
    Read {
        /// Name of the store.
        read: String,
    }
    /// Polls a store's row until no worker owns it.
    Take {
        /// Name of the store.
        take: String,
        /// Interval between two reads of the row. At least "1ms".
        every: Dur,
    }
    /// Works for some time without a request.
    Work {
        /// Duration of the work.
        work: Dur,
    }
    /// Waits for an instant.
    Until {
        /// Instant, on the monotonic clock of the worker's host, counted from the start of the
        /// simulation.
        until: Dur,
    }
    /// Checks the stop time. If it has passed, the worker gives up the lock and stops.
    Check {
        /// Instant to check. Always "stop-time".
        check: CheckTarget,
    }
    /// Writes the next item to a store.
    Write {
        /// Name of the store.
        write: String,
        /// Number of effects of this write, for example charged invoices. Default: 1. At most
        /// 1,000,000,000.
        #[serde(default = "one_effect")]
        effects: u32,
    }
    /// Marks the work as done.
    Finish {
        /// Name of the store.
        finish: String,
    }
    /// Writes a plain key to the lock service. Only with `lock.kind = "etcd"`.
    Put {
        /// The key, 1 to 63 characters.
        put: String,
    }
    /// Runs steps a fixed number of times.
    Repeat {
        /// Number of times, 1 to 10,000.
        repeat: u32,
        /// Steps to run.
        steps: Vec<Step>,
    }
    /// Runs steps until each store that they write to has a given number of items.
    Items {
        /// Number of items, 1 to 10,000. Items that were written earlier count as well, if the worker
        /// has claimed or read the store. A store that has this number gets no more.
        items: u32,
        /// Steps to run. At least one of them must be a `write`.
        steps: Vec<Step>,
    }
}

impl Items {
    /// Returns the stores that the steps write to, without duplicates. Each of them counts its own
    /// items.
    pub fn stores(&self) -> Vec<&str> {
        let mut stores = Vec::new();
        visit(&self.steps, &mut |step| {
            if let Step::Write(write) = step
                && !stores.contains(&write.write.as_str())
            {
                stores.push(write.write.as_str());
            }
        });
        stores
    }
}

/// Returns the highest number of claims, writes and completions in one pass through the steps.
pub fn writes_in(steps: &[Step]) -> u64 {
    let of_step = |step: &Step| match step {
        Step::Repeat(Repeat { repeat: times, steps }) | Step::Items(Items { items: times, steps }) => {
            writes_in(steps).saturating_mul(u64::from(*times))
        }
        step => u64::from(written_store(step).is_some()),
    };
    steps.iter().map(of_step).fold(0, u64::saturating_add)
}

/// Returns the number of items that one pass through the steps writes to a store, at most.
pub fn items_in(steps: &[Step], store: &str) -> u32 {
    let of_step = |step: &Step| match step {
        Step::Items(step) if step.stores().contains(&store) => step.items,
        Step::Repeat(step) => items_in(&step.steps, store).saturating_mul(step.repeat),
        step => u32::from(matches!(step, Step::Write(step) if step.write == store)),
    };
    steps.iter().map(of_step).fold(0, u32::saturating_add)
}

/// Microseconds at which sums of work end: a year. Nested loops can exceed the range of a duration.
const WORK_MAX: u64 = 365 * 86_400_000_000;

/// Returns the time that the `work` steps take, with all passes of their loops.
pub(crate) fn work_in(steps: &[Step]) -> Span {
    let of_step = |step: &Step| match step {
        Step::Work(step) => step.work.as_micros(),
        Step::Repeat(step) => work_in(&step.steps).as_micros().saturating_mul(step.repeat.into()),
        Step::Items(step) => {
            let writes = |store: &&str| {
                step.steps.iter().filter(|step| matches!(step, Step::Write(to) if to.write == *store)).count()
            };
            let per_pass = step.stores().iter().map(writes).min().unwrap_or(1).max(1) as u64;
            work_in(&step.steps).as_micros().saturating_mul(u64::from(step.items).div_ceil(per_pass))
        }
        _ => 0,
    };
    Span::from_micros(steps.iter().map(of_step).fold(0, u64::saturating_add).min(WORK_MAX))
}

/// Returns the steps from an acquisition up to its own release, which comes after those of nested acquisitions.
fn until_release<'a>(steps: &'a [Step], lock: &str) -> &'a [Step] {
    let mut count = 0;
    let release = steps.iter().position(|step| {
        match step {
            Step::Acquire(step) if step.acquire == lock => count += 1,
            Step::Release(step) if step.release == lock => count -= 1,
            _ => {}
        }
        count == 0
    });
    &steps[..release.unwrap_or(steps.len())]
}

/// Returns the longest time that the `work` steps take under one grant.
pub fn longest_hold(steps: &[Step]) -> Span {
    let of_step = |(index, step): (usize, &Step)| match step {
        Step::Acquire(lock) => work_in(until_release(&steps[index..], &lock.acquire)),
        step => nested_steps(step).map_or(Span::ZERO, longest_hold),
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
        let Step::Acquire(lock) = step else {
            return nested_steps(step).map_or(Span::ZERO, |nested| longest_wait(nested, from));
        };
        after(from, until_release(rest, &lock.acquire)).saturating_sub(from)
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
        if let Step::Until(step) = step {
            latest = latest.max(step.until.0);
        }
    });
    latest + work_in(steps)
}

const fn one_effect() -> u32 {
    1
}

/// Instant that a `check` step checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Read)]
#[cfg_attr(feature = "schema", derive(JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum CheckTarget {
    /// The worker's own stop time.
    StopTime,
}

/// Calls `see` for each step, and for nested steps after the loop that contains them.
pub fn visit<'s>(steps: &'s [Step], see: &mut impl FnMut(&'s Step)) {
    for step in steps {
        see(step);
        if let Some(nested_steps) = nested_steps(step) {
            visit(nested_steps, see);
        }
    }
}

/// Returns the store whose row the step claims, writes or marks as done.
pub(crate) fn written_store(step: &Step) -> Option<&str> {
    match step {
        Step::Claim(step) => Some(&step.claim),
        Step::Write(step) => Some(&step.write),
        Step::Finish(step) => Some(&step.finish),
        _ => None,
    }
}

/// Returns the nested steps of a loop.
pub(crate) fn nested_steps(step: &Step) -> Option<&[Step]> {
    match step {
        Step::Repeat(repeat) => Some(&repeat.steps),
        Step::Items(items) => Some(&items.steps),
        _ => None,
    }
}
