//! Decides which faults to try next.

use std::collections::VecDeque;
use std::sync::Arc;

use document::{FaultKey, Path};
use kernel::Span;
use scenario::Verdict;

use super::part::{Placed, Single, Space, Task};
use super::probing::Probing;
use crate::kit::catalogue::Entry;
use crate::kit::outcome::Outcome;
use crate::kit::probe::Depth;
use crate::kit::strip::StripSearch;
use crate::kit::vary::Vary;

/// Faults that remain to be tried.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    space: Arc<Space>,
    /// Maximum number of faults in one run.
    faults: usize,
    last_start: Span,
    singles: VecDeque<Single>,
    finished: Vec<Single>,
    /// Runs to which another fault can be added.
    candidates: Vec<Candidate>,
    /// Combinations to try next.
    combinations: VecDeque<Vec<Placed>>,
    /// Depths at which the probes remain to be run, the next one last.
    depths: Vec<Depth>,
}

/// Faults without harm.
#[derive(Clone, Debug)]
struct Candidate {
    faults: Vec<Placed>,
    /// Verdict without its times. Of all runs with the same choices and counts, one is a candidate.
    counts: Verdict,
    /// Higher if the run was closer to harm.
    closeness: u8,
    is_used: bool,
}

impl Plan {
    /// Number of starts of another fault in a combination, for each choice.
    const STARTS: usize = 6;
    /// Number of simulations of a single fault before the next one has its turn.
    const RUNS_PER_TURN: u64 = 10;
    /// Number of starts of faults that strike several processes at once.
    const COMMON_STARTS: usize = 20;
    /// Maximum number of tasks in a round. It does not depend on the machine, because the answer would.
    const TASKS_MAX: usize = 64;

    pub(super) fn new(space: Arc<Space>, faults: usize, last_start: Span) -> Self {
        let (singles, finished, candidates, combinations) = Default::default();
        Self {
            space,
            faults,
            last_start,
            singles,
            finished,
            candidates,
            combinations,
            depths: vec![Depth::FULL, Depth::QUICK],
        }
    }

    /// Returns the tasks of the next round, each with its number of runs: at most `runs` in all.
    pub(super) fn tasks(&mut self, mut runs: u64, prefers_combinations: bool) -> Vec<(Task, u64)> {
        // The quick probes come before the single faults, and the full ones before the combinations.
        if self.depths == [Depth::FULL] && self.singles.is_empty() && self.finished.is_empty() {
            self.singles = (0..self.space.choices.len()).filter_map(|choice| self.single(choice)).collect();
            self.combinations = self.common_faults();
        }
        let are_singles_done = prefers_combinations || self.singles.is_empty();
        if let Some(depth) = self.depths.pop_if(|depth| *depth == Depth::QUICK || are_singles_done) {
            return vec![(Task::Probe(Box::new(Probing::task(self.space.clone(), depth))), runs)];
        }
        if prefers_combinations || self.singles.is_empty() {
            if !self.combinations.is_empty() {
                let count = self.combinations.len().min(runs.min(Self::TASKS_MAX as u64) as usize);
                return self.combinations.drain(..count).map(|faults| (Task::Judge(faults), 1)).collect();
            }
            let unused = self.candidates.iter_mut().filter(|candidate| !candidate.is_used);
            // `max_by_key` would return the last one of several.
            if let Some(closest) = unused.rev().max_by_key(|candidate| candidate.closeness) {
                closest.is_used = true;
                return vec![(Task::Events(closest.faults.clone(), Vec::new()), 1)];
            }
        }
        let mut tasks = Vec::new();
        while runs > 0
            && tasks.len() < Self::TASKS_MAX
            && let Some(single) = self.singles.pop_front()
        {
            // Consecutive runs of the same search are faster.
            let is_exploring = single.search.first.is_empty() && single.search.runs() > 0;
            let turn = if is_exploring { Self::RUNS_PER_TURN.min(runs) } else { 1 };
            runs -= turn;
            tasks.push((Task::Single(single), turn));
        }
        tasks
    }

    /// Takes a single fault back after its turn.
    pub(super) fn take_back(&mut self, single: Single) {
        if single.search.is_over() {
            self.finished.push(single);
        } else {
            self.singles.push_back(single);
        }
    }

    /// Returns the number of single faults that were tried, and the share of their starts that is known.
    pub(super) fn examined_singles(&self) -> (usize, f64) {
        let tried = || self.singles.iter().chain(&self.finished).filter(|single| single.search.runs() > 0);
        let known: f64 = tried().map(|single| 1.0 - single.search.strip().share(Outcome::Unknown)).sum();
        let count = tried().count();
        (count, known / count.max(1) as f64)
    }

    /// Plans to add each choice to these faults, at the events of its target in their run.
    pub(super) fn add_faults(&mut self, faults: &[Placed], events: Vec<Vec<Span>>) {
        let by_choice = events.into_iter().enumerate();
        let from = faults.iter().map(|(_, start)| *start).min().unwrap_or_default();
        let starts = |(choice, mut steps): (usize, Vec<Span>)| {
            steps.retain(|step| *step >= from);
            let distance = steps.len().div_ceil(Self::STARTS).max(1);
            steps.into_iter().step_by(distance).enumerate().map(move |(turn, step)| (turn, (choice, step)))
        };
        let mut others: Vec<_> = by_choice.flat_map(starts).collect();
        kernel::order::by_key(&mut others, |(turn, _)| *turn);
        self.combinations = others.into_iter().map(|(_, other)| [faults, &[other]].concat()).collect();
    }

    /// Prepares the search for the starts of a single fault.
    fn single(&self, choice: usize) -> Option<Single> {
        let (document, id) = self.space.with_faults(&[(choice, Span::ZERO)]).ok()?;
        let path = Path::fault(id.first()?, FaultKey::AT).into();
        let vary = Vary { path, from: Span::ZERO, to: self.last_start };
        let starts = &self.space.choices[choice].starts;
        let first = starts.points.iter().chain(&starts.events).rev().copied().collect();
        let search = StripSearch::of_own_path(&document, &vary)?.beginning_with(first);
        Some(Single { choice, search })
    }

    /// Returns faults with a common cause: several processes of the same group have the same fault at
    /// the same time.
    fn common_faults(&self) -> VecDeque<Vec<Placed>> {
        let (mut all, last) = (VecDeque::new(), self.last_start);
        for count in 2..=self.faults {
            for (index, first) in self.space.choices.iter().enumerate() {
                let alike = self
                    .space
                    .choices
                    .iter()
                    .enumerate()
                    .skip(index)
                    .filter(|(_, other)| is_like(first, other));
                let choices: Vec<usize> = alike.map(|(choice, _)| choice).take(count).collect();
                if choices.len() == count {
                    let at = |start: Span| choices.iter().map(|choice| (*choice, start)).collect();
                    all.extend(first.starts.all().filter(|at| *at <= last).take(Self::COMMON_STARTS).map(at));
                }
            }
        }
        all
    }

    /// Keeps a run as a candidate for another fault, unless a similar one is known.
    pub(super) fn consider(&mut self, faults: Vec<Placed>, verdict: &Verdict) {
        let counts = verdict.map_times(|_| Span::ZERO);
        let is_like = |other: &Candidate| {
            other.counts == counts && other.faults.iter().map(|of| of.0).eq(faults.iter().map(|of| of.0))
        };
        if (1..self.faults).contains(&faults.len()) && !self.candidates.iter().any(is_like) {
            let signs = [
                verdict.token_regressions > 0,
                verdict.stale_accepted + verdict.stale_rejected > 0,
                verdict.concurrent_holders > Span::ZERO,
                verdict.overlap > Span::ZERO,
            ];
            let closeness = signs.into_iter().fold(0, |sum, sign| sum * 2 + u8::from(sign));
            self.candidates.push(Candidate { faults, counts, closeness, is_used: false });
        }
    }
}

/// Returns true if two faults differ only in their targets, which belong to the same group.
fn is_like(one: &Entry, other: &Entry) -> bool {
    let is_same_group = one.role == other.role || (one.role.is_worker() && other.role.is_worker());
    is_same_group && (one.fault.form, one.fault.length) == (other.fault.form, other.fault.length)
}
