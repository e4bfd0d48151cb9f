//! The user's program, with the changes that it needs to run on two workers and with every lock.

use document::model::{
    Acquire, Claim, Effects, EntryValue, Items, LockUse, Passes, Read, Release, Step, StepWait, Work, Write,
    any_step, longest_hold, time_in, visit,
};
use document::{Dur, Value};
use kernel::Span;

use super::LockSetup;
use crate::kit::new_fault::{table, text};

/// Passes of nested loops together, at most.
const PASSES_MAX: u32 = LockSetup::ITEMS as u32;
/// Passes of a loop that acquires a lock, at most. Each of them is a job.
const JOBS_MAX: u32 = 2;
/// Longest step of work without a lock.
const UNLOCKED_WORK_MAX: Span = Span::from_secs(1);
/// Name of the lock if the program has none.
const LOCK: &str = "job";

/// A difference between the user's document and all rows of a table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Adjustment {
    /// The program writes nothing, and is replaced.
    AssumedWrites,
    AddedLock,
    AddedRelease,
    /// The job reads this store first.
    AddedRead(String),
    /// The job raises the fence of this store first.
    AddedClaim(String),
    FewerPasses,
    ShorterUnlockedWork,
    UntilAsWork,
    /// Steps with this key are left out.
    WithoutSteps(&'static str),
    /// The store or sweeper with this name is left out.
    Without(String),
}

/// The program of both workers.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Job {
    steps: Vec<Step>,
    pub(super) adjustments: Vec<Adjustment>,
}

/// State of a program between two steps.
#[derive(Default)]
struct Progress {
    held: Vec<String>,
    elapsed: Span,
}

impl Job {
    /// Takes a program that begins at `start`, without its steps at other stores than these.
    pub(super) fn of(program: &[Step], start: Span, stores: &[&str]) -> Self {
        let mut job = Self { steps: Vec::new(), adjustments: Vec::new() };
        let mut progress = Progress { elapsed: start, ..Progress::default() };
        let mut program = program.to_vec();
        if !acquires(&program) {
            job.note(Adjustment::AddedLock);
            program = under_lock(program);
        }
        job.steps = job.adapted(&program, stores, PASSES_MAX, &mut progress);
        for release in progress.held.into_iter().rev() {
            job.note(Adjustment::AddedRelease);
            job.steps.push(Step::Release(Release { release }));
        }
        job
    }

    /// Returns a job that writes to these stores at regular intervals.
    pub(super) fn assumed(stores: &[&str], length: Span) -> Self {
        let mut steps = vec![work(length.scaled(1, LockSetup::ITEMS))];
        steps
            .extend(stores.iter().map(|store| Step::Write(Write { write: (*store).to_owned(), effects: 1 })));
        let mut all: Vec<_> = stores.iter().map(|store| claim(store)).collect();
        all.push(Step::Items(Items { items: PASSES_MAX, steps }));
        Self { steps: under_lock(all), adjustments: vec![Adjustment::AssumedWrites] }
    }

    pub(super) fn note(&mut self, adjustment: Adjustment) {
        if !self.adjustments.contains(&adjustment) {
            self.adjustments.push(adjustment);
        }
    }

    fn adapted(
        &mut self,
        steps: &[Step],
        stores: &[&str],
        passes: u32,
        progress: &mut Progress,
    ) -> Vec<Step> {
        let mut kept = Vec::new();
        for step in steps {
            match step.effects() {
                Effects { repeats: Some((count, steps)), .. } => {
                    let (Passes::Times(times) | Passes::Items(times)) = count;
                    let is_series = acquires(steps);
                    let fewer = times.min(if is_series { JOBS_MAX.min(passes) } else { passes });
                    let before = progress.elapsed;
                    let mut steps = self.adapted(steps, stores, passes / fewer, progress);
                    progress.elapsed = progress.elapsed.max(before + time_in(std::slice::from_ref(step)));
                    if fewer < times {
                        self.note(Adjustment::FewerPasses);
                        if !is_series && !progress.held.is_empty() {
                            scale(&mut steps, times.into(), fewer.into());
                        }
                    }
                    if !steps.is_empty() {
                        kept.push(Step::repeated(count.map(|_| fewer), steps));
                    }
                }
                // Only a sweeper frees the row of a dead worker, and only etcd has plain keys.
                Effects { waits: Some(StepWait::FreeRow(_)), .. }
                | Effects { lock: Some(LockUse::PutsKey(_)), .. } => {
                    self.note(Adjustment::WithoutSteps(step.key()));
                }
                Effects { waits: Some(StepWait::Work(length)), .. } => {
                    kept.extend(self.work_for(length, progress))
                }
                // The instant would have passed when the second worker gets the lock.
                Effects { waits: Some(StepWait::Until(instant)), .. } => {
                    self.note(Adjustment::UntilAsWork);
                    kept.extend(self.work_for(instant.saturating_sub(progress.elapsed), progress));
                }
                Effects { reads: Some(store), writes: None, .. } if !stores.contains(&store) => {}
                _ => {
                    if let Some(lock) = step.acquired_lock().or(step.released_lock()) {
                        progress.held.retain(|held| held != lock);
                    }
                    progress.held.extend(step.acquired_lock().map(str::to_owned));
                    kept.push(step.clone());
                }
            }
        }
        kept
    }

    fn work_for(&mut self, length: Span, progress: &mut Progress) -> Option<Step> {
        progress.elapsed += length;
        if progress.held.is_empty() && length > UNLOCKED_WORK_MAX {
            self.note(Adjustment::ShorterUnlockedWork);
            return Some(work(UNLOCKED_WORK_MAX));
        }
        (length > Span::ZERO).then(|| work(length))
    }

    /// Lets the next holder learn which items a store has. With `raises_fence`, it claims the store for that.
    pub(super) fn begin_at(&mut self, store: &str, lock: &str, raises_fence: bool) {
        let read = Step::Read(Read { read: store.to_owned() });
        if any_step(&self.steps, &|step| *step == claim(store)) {
            return;
        }
        if raises_fence {
            self.note(Adjustment::AddedClaim(store.to_owned()));
            insert_after_acquire(&mut self.steps, lock, &claim(store));
        } else if !any_step(&self.steps, &|step| *step == read) {
            self.note(Adjustment::AddedRead(store.to_owned()));
            insert_after_acquire(&mut self.steps, lock, &read);
        }
    }

    /// Returns the locks in the order of their first acquisition. There is at least one.
    pub(super) fn locks(&self) -> Vec<String> {
        let mut locks = Vec::new();
        visit(&self.steps, &mut |step| {
            if let Some(lock) = step.acquired_lock().map(str::to_owned)
                && !locks.contains(&lock)
            {
                locks.push(lock);
            }
        });
        locks
    }

    /// Returns the longest time of work under one grant.
    pub(super) fn length(&self) -> Span {
        longest_hold(&self.steps)
    }

    /// Returns the time of all work.
    pub(super) fn total(&self) -> Span {
        time_in(&self.steps)
    }

    /// Changes all work by the same factor, or adds some if there is none.
    pub(super) fn set_length(&mut self, length: Span) {
        let now = self.length();
        if now == Span::ZERO {
            let lock = self.locks().remove(0);
            insert_after_acquire(&mut self.steps, &lock, &work(length));
        } else {
            scale(&mut self.steps, length.as_micros(), now.as_micros());
        }
    }

    pub(super) fn checks_lease(&self) -> bool {
        any_step(&self.steps, &|step| step.checks_lease())
    }

    /// Returns the value of the key `program`.
    pub(super) fn value(&self) -> Value {
        list(&self.steps)
    }
}

fn acquires(steps: &[Step]) -> bool {
    any_step(steps, &|step| step.acquired_lock().is_some())
}

fn work(length: Span) -> Step {
    Step::Work(Work { work: Dur(length.max(Span::from_micros(1))) })
}

fn claim(store: &str) -> Step {
    Step::Claim(Claim { claim: store.to_owned() })
}

fn under_lock(mut steps: Vec<Step>) -> Vec<Step> {
    steps.insert(0, Step::Acquire(Acquire { acquire: LOCK.to_owned() }));
    steps.push(Step::Release(Release { release: LOCK.to_owned() }));
    steps
}

fn insert_after_acquire(steps: &mut Vec<Step>, lock: &str, added: &Step) {
    for place in (0..steps.len()).rev() {
        if steps[place].acquired_lock() == Some(lock) {
            steps.insert(place + 1, added.clone());
        } else if let Some(steps) = steps[place].nested_mut() {
            insert_after_acquire(steps, lock, added);
        }
    }
}

fn scale(steps: &mut [Step], numerator: u64, denominator: u64) {
    for step in steps {
        if let Some(length) = step.work() {
            *step = work(length.scaled(numerator, denominator));
        } else if let Some(steps) = step.nested_mut() {
            scale(steps, numerator, denominator);
        }
    }
}

fn list(steps: &[Step]) -> Value {
    let item = |step: &Step| {
        let mut keys = Vec::new();
        for entry in step.entries() {
            let value = match entry.value {
                EntryValue::Store(word)
                | EntryValue::Lock(word)
                | EntryValue::Text(word)
                | EntryValue::Word(word) => text(word),
                EntryValue::Duration(length) => text(length),
                EntryValue::Effects(_, 1) => continue,
                EntryValue::Count(count) | EntryValue::Effects(_, count) => Value::Integer(count.into()),
            };
            keys.push((entry.key, value));
        }
        keys.extend(step.nested().map(|steps| ("steps", list(steps))));
        table(keys)
    };
    Value::Array(steps.iter().map(item).collect())
}
