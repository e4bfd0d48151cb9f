//! Decides which faults to try next.

use std::collections::VecDeque;
use std::sync::Arc;

use kernel::Span;
use scenario::Verdict;

use super::space::{Placed, Space};
use crate::kit::catalogue::{Entry, Role};
use crate::kit::sweep::Sweep;

/// Faults that remain to be tried.
#[derive(Debug)]
pub(super) struct Plan {
    space: Arc<Space>,
    /// Maximum number of faults in one run.
    faults: usize,
    /// The single faults, divided so that they can run on several threads.
    pub(super) sweeps: Vec<Sweep>,
    /// Runs to which another fault can be added.
    candidates: Vec<Candidate>,
    /// Combinations to try next.
    combinations: VecDeque<Vec<Placed>>,
}

/// Faults without harm.
#[derive(Clone, Debug)]
struct Candidate {
    faults: Vec<Placed>,
    /// Verdict without its times. Of all runs with the same kinds of fault, targets and counts, one is a candidate.
    counts: Verdict,
    /// Higher if the run was closer to harm.
    closeness: u8,
    is_used: bool,
}

impl Plan {
    /// Number of starts of another fault in a combination, for each choice.
    const STARTS: usize = 6;
    /// Least and most simulations of a sweep before the next one has its turn. Its turns grow with its runs.
    const TURN: (u64, u64) = (4, 256);
    /// Factor for the turns of the holder's faults. They are the likeliest, and the easiest to understand.
    const HOLDER_FIRST: u64 = 6;
    /// Simulations that the first sweep has before the others begin. It is that of the holder's pause, if that is allowed.
    const HEAD_START: u64 = 64;
    /// Number of starts of faults that strike several processes at once.
    const COMMON_STARTS: usize = 20;
    /// Maximum number of combinations in a round. It does not depend on the machine, because the answer would.
    const COMBINATIONS_MAX: u64 = 64;

    pub(super) fn new(space: Arc<Space>, faults: usize, sweeps: Vec<Sweep>) -> Self {
        let mut plan = Self { space, faults, sweeps, candidates: Vec::new(), combinations: VecDeque::new() };
        plan.combinations = plan.common_faults();
        plan
    }

    pub(super) fn awaits_first_round(&self) -> bool {
        self.sweeps.iter().any(is_in_first_round)
    }

    /// Returns the combinations of the next round: at most `runs`.
    pub(super) fn next_combinations(&mut self, runs: u64) -> Vec<Vec<Placed>> {
        let count = self.combinations.len().min(runs.min(Self::COMBINATIONS_MAX) as usize);
        self.combinations.drain(..count).collect()
    }

    /// Returns the faults of the run that came closest to harm, among those that have not had another fault yet.
    pub(super) fn next_candidate(&mut self) -> Option<Vec<Placed>> {
        let unused = self.candidates.iter_mut().filter(|candidate| !candidate.is_used);
        // `max_by_key` would return the last one of several.
        let closest = unused.rev().max_by_key(|candidate| candidate.closeness)?;
        closest.is_used = true;
        Some(closest.faults.clone())
    }

    /// Returns the indices of the sweeps that have their turn, each with its number of runs: at most `runs` in all.
    pub(super) fn next_turns(&self, mut runs: u64) -> Vec<(usize, u64)> {
        let share = |sweep: &Sweep| if sweep.record.is_about(Role::Holder) { Self::HOLDER_FIRST } else { 1 };
        let mut order: Vec<(usize, &Sweep)> = self.sweeps.iter().enumerate().collect();
        if self
            .sweeps
            .first()
            .is_some_and(|first| is_in_first_round(first) && first.work.runs < Self::HEAD_START)
        {
            // The first runs with a fault of a store show whether a worker repeats its write.
            let of_store = self
                .sweeps
                .iter()
                .position(|sweep| sweep.record.is_about(Role::Store) && sweep.work.runs == 0);
            order.retain(|(index, _)| *index == 0 || Some(*index) == of_store);
        }
        // No sweep gets further rounds while another lacks its first one.
        let awaits_first_round = self.awaits_first_round();
        order.retain(
            |(_, sweep)| if awaits_first_round { is_in_first_round(sweep) } else { !sweep.is_over() },
        );
        kernel::order::by_key(&mut order, |(_, sweep)| sweep.work.runs / share(sweep));
        let mut turns = Vec::new();
        for (index, sweep) in order {
            let turn = (sweep.work.runs / 2).clamp(Self::TURN.0 * share(sweep), Self::TURN.1).min(runs);
            runs -= turn;
            turns.extend((turn > 0).then_some((index, turn)));
        }
        // Of two faults that one round finds, the earlier sweep's counts.
        kernel::order::by_key(&mut turns, |(index, _)| *index);
        turns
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
        let placed = |choice: usize, at: Span| (self.space.choices[choice].fault.clone(), at);
        self.combinations =
            others.into_iter().map(|(_, (choice, at))| [faults, &[placed(choice, at)]].concat()).collect();
    }

    /// Returns faults with a common cause: several processes of the same group have the same fault at
    /// the same time.
    fn common_faults(&self) -> VecDeque<Vec<Placed>> {
        let (Space { choices, survey, .. }, mut all) = (&*self.space, VecDeque::new());
        for count in 2..=self.faults {
            for (index, first) in choices.iter().enumerate().filter(|(_, first)| !first.has_stand_in) {
                let alike: Vec<&Entry> =
                    choices[index..].iter().filter(|other| is_like(first, other)).take(count).collect();
                if alike.len() == count {
                    let at = |start: Span| alike.iter().map(|entry| (entry.fault.clone(), start)).collect();
                    all.extend(survey.first_starts(first).take(Self::COMMON_STARTS).map(at));
                }
            }
        }
        all
    }

    /// Keeps a run as a candidate for another fault, unless a similar one is known.
    pub(super) fn consider(&mut self, faults: Vec<Placed>, verdict: &Verdict) {
        let counts = verdict.map_times(|_| Span::ZERO);
        let is_same_fault = |((one, _), (other, _)): (&Placed, &Placed)| {
            (one.form.kind(), &one.on) == (other.form.kind(), &other.on)
        };
        let is_like = |other: &Candidate| {
            other.counts == counts
                && other.faults.len() == faults.len()
                && other.faults.iter().zip(&faults).all(is_same_fault)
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

fn is_in_first_round(sweep: &Sweep) -> bool {
    !sweep.is_over() && sweep.record.rounds == 0
}
