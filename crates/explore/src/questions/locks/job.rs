//! The user's program, with the changes that it needs to run on two workers and with every lock.

use document::model::{
    Acquire, Claim, Items, Read, Release, Repeat, Step, Work, Write, longest_hold, time_in, visit,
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
            match step {
                Step::Acquire(lock) => {
                    progress.held.retain(|held| *held != lock.acquire);
                    progress.held.push(lock.acquire.clone());
                    kept.push(step.clone());
                }
                Step::Release(lock) => {
                    progress.held.retain(|held| *held != lock.release);
                    kept.push(step.clone());
                }
                Step::Read(Read { read }) if !stores.contains(&read.as_str()) => {}
                Step::Claim(_) | Step::Read(_) | Step::Check(_) | Step::Write(_) | Step::Finish(_) => {
                    kept.push(step.clone());
                }
                // Only a sweeper frees the row of a dead worker, and only etcd has plain keys.
                Step::Take(_) => self.note(Adjustment::WithoutSteps("take")),
                Step::Put(_) => self.note(Adjustment::WithoutSteps("put")),
                Step::Work(step) => kept.extend(self.work_for(step.work.0, progress)),
                // The instant would have passed when the second worker gets the lock.
                Step::Until(step) => {
                    self.note(Adjustment::UntilAsWork);
                    kept.extend(self.work_for(step.until.0.saturating_sub(progress.elapsed), progress));
                }
                Step::Repeat(Repeat { repeat: count, steps })
                | Step::Items(Items { items: count, steps }) => {
                    let is_series = acquires(steps);
                    let fewer = (*count).min(if is_series { JOBS_MAX.min(passes) } else { passes });
                    let before = progress.elapsed;
                    let mut steps = self.adapted(steps, stores, passes / fewer, progress);
                    progress.elapsed = progress.elapsed.max(before + time_in(std::slice::from_ref(step)));
                    if fewer < *count {
                        self.note(Adjustment::FewerPasses);
                        if !is_series && !progress.held.is_empty() {
                            scale(&mut steps, (*count).into(), fewer.into());
                        }
                    }
                    if !steps.is_empty() {
                        kept.push(match step {
                            Step::Items(_) => Step::Items(Items { items: fewer, steps }),
                            _ => Step::Repeat(Repeat { repeat: fewer, steps }),
                        });
                    }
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
        if has(&self.steps, &|step| *step == claim(store)) {
            return;
        }
        if raises_fence {
            self.note(Adjustment::AddedClaim(store.to_owned()));
            insert_after_acquire(&mut self.steps, lock, &claim(store));
        } else if !has(&self.steps, &|step| *step == read) {
            self.note(Adjustment::AddedRead(store.to_owned()));
            insert_after_acquire(&mut self.steps, lock, &read);
        }
    }

    /// Returns the locks in the order of their first acquisition. There is at least one.
    pub(super) fn locks(&self) -> Vec<String> {
        let mut locks = Vec::new();
        visit(&self.steps, &mut |step| {
            if let Step::Acquire(Acquire { acquire }) = step
                && !locks.contains(acquire)
            {
                locks.push(acquire.clone());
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
        has(&self.steps, &|step| matches!(step, Step::Check(_)))
    }

    /// Returns the value of the key `program`.
    pub(super) fn value(&self) -> Value {
        list(&self.steps)
    }
}

/// Returns true if one of the steps, or of those in their loops, is a sought one.
pub(super) fn has(steps: &[Step], is_sought: &dyn Fn(&Step) -> bool) -> bool {
    let mut is_found = false;
    visit(steps, &mut |step| is_found |= is_sought(step));
    is_found
}

fn acquires(steps: &[Step]) -> bool {
    has(steps, &|step| matches!(step, Step::Acquire(_)))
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
        match &mut steps[place] {
            Step::Acquire(step) if step.acquire == lock => steps.insert(place + 1, added.clone()),
            Step::Repeat(Repeat { steps, .. }) | Step::Items(Items { steps, .. }) => {
                insert_after_acquire(steps, lock, added);
            }
            _ => {}
        }
    }
}

fn scale(steps: &mut [Step], numerator: u64, denominator: u64) {
    for step in steps {
        match step {
            Step::Work(Work { work: length }) => *step = work(length.0.scaled(numerator, denominator)),
            Step::Repeat(Repeat { steps, .. }) | Step::Items(Items { steps, .. }) => {
                scale(steps, numerator, denominator);
            }
            _ => {}
        }
    }
}

fn list(steps: &[Step]) -> Value {
    let number = |count: u32| Value::Integer(count.into());
    let item = |step: &Step| {
        table(match step {
            Step::Acquire(step) => vec![("acquire", text(&step.acquire))],
            Step::Release(step) => vec![("release", text(&step.release))],
            Step::Claim(step) => vec![("claim", text(&step.claim))],
            Step::Read(step) => vec![("read", text(&step.read))],
            Step::Take(step) => vec![("take", text(&step.take)), ("every", text(step.every))],
            Step::Work(step) => vec![("work", text(step.work))],
            Step::Until(step) => vec![("until", text(step.until))],
            Step::Check(_) => vec![("check", text("stop-time"))],
            Step::Write(Write { write, effects: 1 }) => vec![("write", text(write))],
            Step::Write(step) => vec![("write", text(&step.write)), ("effects", number(step.effects))],
            Step::Finish(step) => vec![("finish", text(&step.finish))],
            Step::Put(step) => vec![("put", text(&step.put))],
            Step::Repeat(step) => vec![("repeat", number(step.repeat)), ("steps", list(&step.steps))],
            Step::Items(step) => vec![("items", number(step.items)), ("steps", list(&step.steps))],
        })
    };
    Value::Array(steps.iter().map(item).collect())
}
