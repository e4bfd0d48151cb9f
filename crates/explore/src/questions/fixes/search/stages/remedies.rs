//! The stages that try remedies, alone and combined, and decide which ones to offer.

use super::Stages;
use crate::kit::lab::Lab;
use crate::questions::fixes::candidate::{Attempt, Candidate, Tried};
use crate::questions::fixes::cells::{PAUSE, this_run};
use crate::questions::fixes::outage::blocked_run;
use crate::questions::fixes::variations::varied;
use crate::questions::fixes::{FailedRun, Fix, FixColumn, Purpose, choice};

/// Maximum number of candidates that are tried at once.
const CANDIDATES_MAX: u64 = 32;
/// Number of runs that the budget of a candidate should allow.
const RUNS_PER_CANDIDATE: u64 = 60;

/// The place of the runs of a fix in the budget.
#[derive(Clone, Copy, PartialEq)]
enum Charge {
    /// As for the cells of the table.
    BesideBudget,
    ToBudget,
}

impl Stages {
    pub(super) async fn try_remedies(&mut self) {
        let mut singles = self.candidates(1);
        self.try_checks(&mut singles).await;
        self.try_all(singles, 1).await;
        for size in [2, 3] {
            self.try_all(self.candidates(size), size).await;
        }
        // A fix that makes the varied runs worse is dropped, so that another one moves up.
        while let unvaried = self.unvaried()
            && !unvaried.is_empty()
        {
            self.vary_with(unvaried, Charge::ToBudget).await;
        }
    }

    /// Returns the sets of this number of remedies, for all goals.
    fn candidates(&self, size: usize) -> Vec<Candidate> {
        let goals = self.found.goals.iter().enumerate();
        let of_goal = goals.flat_map(|(index, goal)| match size {
            1 => choice::singles(index, goal, &self.found.subject.protections),
            _ => choice::combinations(index, goal, &self.found.tried, size),
        });
        of_goal.collect()
    }

    /// Takes the checks at a store before the other remedies if their rows come first, and gives them their rows one by one.
    /// Long runs need their budget for the settings.
    async fn try_checks(&mut self, singles: &mut Vec<Candidate>) {
        let is_check =
            |one: &Candidate| one.goal == 0 && one.of_lint.is_none() && one.kinds[0].is_store_check();
        let count = singles.iter().filter(|one| is_check(one)).count() as u64;
        if !self.found.protects_first() || count * RUNS_PER_CANDIDATE * self.run_steps() > self.left(85) {
            return;
        }
        let checks = singles.extract_if(.., |one| is_check(one)).collect();
        self.attempt(checks, self.left(85) / count.max(1)).await;
        loop {
            self.extend_rows(Purpose::Protect, true).await;
            let protects = |(_, fix): &(usize, Fix)| self.found.order().purpose(fix) == Purpose::Protect;
            let Some(next) = self.unvaried().into_iter().find(protects) else { return };
            self.vary_with(vec![next], Charge::BesideBudget).await;
        }
    }

    /// Starts as many candidates as the budget allows. What they leave over goes to the next ones.
    async fn try_all(&mut self, mut untried: Vec<Candidate>, size: usize) {
        while !untried.is_empty() {
            let left = self.left(if size == 1 { 85 } else { 60 });
            if left == 0 {
                // A known mistake gets its one run in any case.
                untried.retain(|candidate| candidate.of_lint.is_some());
                self.found.is_cut_short = true;
            }
            // A fix of lint runs alone. It can get a scenario to work at all, whose runs are then too long for a small share.
            let first_of_lint = untried.iter().position(|candidate| candidate.of_lint.is_some());
            let together = first_of_lint.map_or(untried.len(), |place| place.max(1)) as u64;
            let count =
                (left / (RUNS_PER_CANDIDATE * self.run_steps())).clamp(1, CANDIDATES_MAX).min(together);
            let next = untried.drain(..count as usize).collect();
            // One candidate must leave something for those that wait.
            let shares = (count + u64::from(!untried.is_empty())).max(1);
            self.attempt(next, left.div_ceil(shares).max(1)).await;
        }
    }

    async fn attempt(&mut self, candidates: Vec<Candidate>, budget: u64) {
        let mut parts = Vec::new();
        for (rank, candidate) in candidates.into_iter().enumerate() {
            let (subject, goal) = (self.found.subject.clone(), self.found.goals[candidate.goal].clone());
            parts.push(self.part(rank, budget, |lab| async move {
                let attempt = Attempt { subject: &subject, goal: &goal, candidate: &candidate };
                let tried = attempt.run(&lab, &candidate.durations(&subject, &goal)).await;
                (tried, lab.account.get().is_cut_short)
            }));
        }
        for (tried, is_cut_short) in self.all(parts, 0.0).await {
            self.found.is_cut_short |= is_cut_short;
            self.found.tried.push(if is_cut_short { Tried { remedies: None, ..tried } } else { tried });
        }
    }

    /// Returns the fixes to offer whose faults were not varied yet, each with the index of its candidate.
    fn unvaried(&self) -> Vec<(usize, Fix)> {
        let (tried, chosen) = (&self.found.tried, self.found.chosen().into_iter());
        chosen
            .filter(|index| !tried[*index].is_varied)
            .filter_map(|index| Some((index, tried[index].fix.clone()?)))
            .collect()
    }

    /// Makes the runs that decide whether fixes are offered, and with which purpose.
    async fn vary_with(&mut self, fixes: Vec<(usize, Fix)>, charge: Charge) {
        let budget = (self.left(100) / self.found.chosen().len() as u64).min(self.options.budget / 8) / 2;
        let mut parts = Vec::new();
        for (index, fix) in fixes {
            let cells = self.add_row(Some(index));
            parts.push(self.cell(&cells, FixColumn::ThisRun, u64::MAX).without_result());
            if self.found.order().purpose(&fix) == Purpose::Protect {
                parts.push(self.pauses(&cells).without_result());
            }
            let (subject, first) = (self.found.subject.clone(), self.found.goals[0].clone());
            let failure = self.found.goals[fix.repairs].run.failure;
            parts.push(self.part(1 + index, budget, move |lab: Lab| async move {
                let blocked = blocked_run(&lab, &subject, &fix).await;
                let holds = this_run(&lab, &first, Some(&fix)).await.holds();
                let mut fix = varied(&lab, &subject, failure, holds.then_some(first.run.failure), &fix).await;
                fix.still_breaks.extend(blocked);
                if charge == Charge::BesideBudget {
                    lab.count_beside_budget();
                }
                (index, fix)
            }));
        }
        for (index, fix) in self.all(parts, 0.0).await {
            self.take_varied(index, fix);
            self.judge_check(index);
        }
    }

    fn take_varied(&mut self, index: usize, mut fix: Fix) {
        let (goal, tried) = (&self.found.goals[fix.repairs], &mut self.found.tried[index]);
        let shares = fix.shares.zip(self.found.subject.shares());
        let is_worse = shares.is_some_and(|(after, before)| after.is_worse_than(&before, goal.run.failure));
        let is_as_frequent = shares.is_some_and(|(after, before)| after.is_like(&before, goal.run.failure));
        fix.is_luck |= fix.removes && is_as_frequent && tried.candidate.can_be_luck(goal);
        let is_kept = !is_worse || fix.is_own_fence();
        (tried.fix, tried.is_varied) = (is_kept.then_some(fix), true);
    }

    /// A check that a paused worker gets past does not make the incident harmless. A correction and a fence on the user's own
    /// lock then have the other purpose, and any other new check is dropped. A check with which a pause leaves the job undone
    /// keeps its purpose, but follows those that no fault defeats.
    fn judge_check(&mut self, index: usize) {
        let Some(cell) = self.found.cells_of(Some(index)).and_then(|cells| cells.get(PAUSE)).cloned() else {
            return;
        };
        let one = &mut self.found.tried[index];
        if let Some((undone, fix)) = cell.undone().zip(one.fix.as_mut()) {
            fix.still_breaks.push(undone);
        }
        let Some(pause) = cell.failed.filter(FailedRun::pauses_worker) else { return };
        match &mut one.fix {
            Some(fix) if fix.only_corrects() || fix.is_own_fence() => fix.still_breaks.push(pause),
            // It has helped in its run, so it is not among those that were tried without success.
            _ => (one.fix, one.remedies) = (None, None),
        }
    }
}
