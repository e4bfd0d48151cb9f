//! Advances the function of a search by a number of runs, and hands out its parts.

use std::fmt;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll, Waker};

use super::Lab;
use crate::kit::search::{Search, Work};

/// Number of runs of a part before the next one with the same rank has its turn.
const TURN: u64 = 25;

/// A value that a search writes, and that its caller reads between two runs. No lock may be held during a run.
#[derive(Default, Debug)]
pub(crate) struct Shared<T>(Arc<Mutex<T>>);

impl<T> Shared<T> {
    pub(crate) fn new(value: T) -> Self {
        Self(Arc::new(Mutex::new(value)))
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, T> {
        self.0.lock().expect("only a run is ever cancelled")
    }

    pub(crate) fn get(&self) -> T
    where
        T: Clone,
    {
        self.lock().clone()
    }

    pub(crate) fn set(&self, value: T) {
        *self.lock() = value;
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

/// The exchange between a task and its function.
#[derive(Default)]
pub(super) struct Turn {
    /// Number of runs until the function has to wait.
    runs_left: u64,
    /// The parts for which it waits instead.
    parts: Vec<Task>,
}

/// A search that can be interrupted after any run.
pub(crate) struct Task {
    /// `None` once it has returned.
    function: Option<Pin<Box<dyn Future<Output = ()> + Send>>>,
    pub(crate) lab: Lab,
    parts: Vec<Self>,
    rank: usize,
}

/// A task whose result another one awaits.
pub(crate) struct Part<T> {
    task: Task,
    result: Shared<Option<T>>,
}

impl Part<()> {
    /// Lets a part run among others that have a result. [`Lab::all`] returns none for it.
    pub(crate) fn without_result<T>(self) -> Part<T> {
        Part { task: self.task, result: Shared::default() }
    }
}

impl Lab {
    /// Waits until the caller allows a run.
    pub(crate) async fn turn(&self) {
        poll_fn(|_| {
            let mut turn = self.turn.lock();
            let Some(runs_left) = turn.runs_left.checked_sub(1) else { return Poll::Pending };
            turn.runs_left = runs_left;
            Poll::Ready(())
        })
        .await;
    }

    /// Returns a part that has a lab and a budget of its own. On a single thread, the parts with the lowest rank run first,
    /// and take turns.
    pub(crate) fn part<T, F>(&self, rank: usize, budget: Work, function: impl FnOnce(Self) -> F) -> Part<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        let (lab, result) = (Self::new(budget), Shared::default());
        lab.account.lock().limits = self.account.get().limits;
        let (function, slot) = (Box::pin(function(lab.clone())), result.clone());
        let function: Pin<Box<dyn Future<Output = T> + Send>> = function;
        Part { task: Task { rank, ..Task::boxed(lab, report(function, slot)) }, result }
    }

    /// Returns the results of parts that can run in any order, or at the same time. Their work counts as this lab's.
    pub(crate) async fn all<T>(&self, parts: Vec<Part<T>>) -> Vec<T> {
        let (tasks, results): (Vec<_>, Vec<_>) =
            parts.into_iter().map(|part| (part.task, part.result)).unzip();
        let mut is_waiting = !tasks.is_empty();
        self.turn.lock().parts = tasks;
        // The task polls its function again when all parts are over.
        poll_fn(|_| if std::mem::take(&mut is_waiting) { Poll::Pending } else { Poll::Ready(()) }).await;
        results.into_iter().filter_map(|result| result.lock().take()).collect()
    }
}

fn report<T: Send + 'static>(
    function: Pin<Box<dyn Future<Output = T> + Send>>,
    result: Shared<Option<T>>,
) -> Pin<Box<dyn Future<Output = ()> + Send>> {
    Box::pin(async move { result.set(Some(function.await)) })
}

impl Task {
    pub(crate) fn new<F>(budget: Work, function: impl FnOnce(Lab) -> F) -> Self
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let lab = Lab::new(budget);
        Self::boxed(lab.clone(), Box::pin(function(lab)))
    }

    /// Returns a task that another process has finished with this work.
    pub(crate) fn finished(spent: Work) -> Self {
        let lab = Lab::default();
        lab.count(spent);
        Self { function: None, lab, parts: Vec::new(), rank: 0 }
    }

    fn boxed(lab: Lab, function: Pin<Box<dyn Future<Output = ()> + Send>>) -> Self {
        Self { function: Some(function), lab, parts: Vec::new(), rank: 0 }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.function.is_none()
    }

    /// Ends a search whose result is known.
    pub(crate) fn cancel(&mut self) {
        self.function = None;
    }

    /// Returns the work so far, with that of unfinished parts.
    pub(crate) fn spent(&self) -> Work {
        self.parts.iter().fold(self.lab.spent(), |sum, part| sum.plus(part.spent()))
    }

    /// Returns the share of the awaited parts that are over, from 0 to 1.
    pub(crate) fn share_of_parts(&self) -> f64 {
        self.parts.iter().filter(|part| part.is_over()).count() as f64 / self.parts.len().max(1) as f64
    }

    /// Returns the searches that can advance now, in any order and on any thread. When they are over, there can be further
    /// ones. Returns none if the task is over.
    pub(crate) fn parts(&mut self) -> Vec<&mut dyn Search> {
        self.resume(0);
        if self.parts.is_empty() && !self.is_over() {
            return vec![self];
        }
        self.parts.iter_mut().filter(|part| !part.is_over()).map(|part| part as &mut dyn Search).collect()
    }

    /// Continues the function for at most `runs` runs, unless it awaits parts. Returns the number of runs that are left.
    fn resume(&mut self, runs: u64) -> u64 {
        let Some(function) = &mut self.function else { return runs };
        if !self.parts.iter().all(Self::is_over) {
            return runs;
        }
        for part in self.parts.drain(..) {
            let done = part.lab.account.get();
            self.lab.count(done.spent);
            self.lab.account.lock().steps_beside_budget += done.steps_beside_budget;
        }
        self.lab.turn.lock().runs_left = runs;
        if function.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_ready() {
            self.function = None;
        }
        let Turn { runs_left, parts } = std::mem::take(&mut *self.lab.turn.lock());
        self.parts = parts;
        runs_left
    }
}

impl Search for Task {
    fn advance(&mut self, runs: u64) -> bool {
        let mut runs = self.resume(runs);
        while runs > 0 {
            let open = self.parts.iter_mut().filter(|part| !part.is_over());
            let Some(part) = open.min_by_key(|part| (part.rank, part.spent().runs / TURN)) else { break };
            part.advance(1);
            runs = self.resume(runs - 1);
        }
        self.is_over()
    }
}

impl fmt::Debug for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.lab.account.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a task whose parts note each of their runs, and the notes. A last run of its own has the sum of their results.
    fn noting(parts: &'static [(usize, u64)]) -> (Task, Shared<Vec<u64>>) {
        let notes = Shared::new(Vec::new());
        let shared = notes.clone();
        let task = Task::new(Work::ANY, |lab| async move {
            let part = |(&(rank, runs), name): (&(usize, u64), u64)| {
                let notes = shared.clone();
                lab.part(rank, Work::runs(runs), move |lab| async move {
                    while lab.ask(|| Some((notes.lock().push(name), Work::of_run(0)))).await.is_some() {}
                    lab.spent().runs
                })
            };
            let parts = parts.iter().zip(0..).map(part).collect();
            let sum = lab.all(parts).await.into_iter().sum();
            lab.ask(|| Some((shared.lock().push(sum), Work::of_run(0)))).await;
        });
        (task, notes)
    }

    #[test]
    fn lower_ranks_run_first_and_equal_ones_take_turns() {
        let (mut task, notes) = noting(&[(1, TURN + 2), (1, 3), (0, 2)]);
        for runs in 1..=TURN + 7 {
            assert!(!task.advance(1));
            assert_eq!(task.spent().runs, runs);
        }
        assert!(task.advance(1));
        let expected = [&[2; 2][..], &[0; TURN as usize], &[1; 3], &[0; 2], &[TURN + 7]];
        assert_eq!(notes.get(), expected.concat());
    }

    #[test]
    fn parts_can_run_in_any_order() {
        let (mut task, notes) = noting(&[(0, 2), (1, 1)]);
        while let Some(last) = task.parts().pop() {
            last.advance(1);
        }
        assert_eq!((notes.get(), task.spent().runs), (vec![1, 0, 0, 3], 4));
    }
}
