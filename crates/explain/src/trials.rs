//! Runs of a scenario without some candidates.

use std::rc::Rc;

use judge::assessment::Finding;
use judge::facts::{Ending, FaultTarget};
use judge::reruns::{Rerun, Reruns};
use judge::trial::{Judged, Trial};

use super::candidates::{Candidate, Removal};
use super::comparison::RunResult;
use super::explainer::Explainer;
use super::outcome::Outcome;

/// A run without some candidates, and its result.
pub(crate) struct Tried {
    pub(crate) run: Rerun,
    pub(crate) result: RunResult,
}

impl Tried {
    fn of(trial: &Trial) -> Option<Rc<Self>> {
        let run = trial.result()?;
        Some(Rc::new(Self { result: RunResult::of(&run.assessor()), run }))
    }
}

pub(super) struct Trials<'a> {
    pub(super) explainer: &'a Explainer<'a>,
    /// The run that is explained.
    pub(super) own: Rc<RunResult>,
    /// Removal of each candidate, and then of each fault that found no target.
    removals: Vec<Removal>,
    /// Indices of the faults without a target in `removals`.
    pub(super) missed: Vec<usize>,
    /// Runs by the candidates that were left out.
    known: Vec<(Vec<usize>, Rc<Tried>)>,
    /// Simulations without one fault, by its candidate, that can still be continued.
    unfinished: Vec<(usize, Trial)>,
    /// Result of the explained run after it has settled, if that was needed.
    pub(super) settled: Option<Judged>,
    reruns: Reruns,
}

impl<'a> Trials<'a> {
    pub(super) fn new(explainer: &'a Explainer<'a>, candidates: &[Candidate]) -> Self {
        let mut removals: Vec<Removal> = candidates.iter().map(|candidate| candidate.removal).collect();
        let missed = explainer.facts.blocks.iter().filter(|block| block.target == FaultTarget::NotFound);
        removals.extend(missed.map(|block| Removal::Fault(usize::from(block.fault.0))));
        Self {
            explainer,
            own: Rc::new(RunResult::of(explainer.assessor)),
            missed: (candidates.len()..removals.len()).collect(),
            removals,
            known: Vec::new(),
            unfinished: Vec::new(),
            settled: None,
            reruns: Reruns::new(),
        }
    }

    /// Returns the run without the candidates with these indices; `None` if the budget is spent.
    pub(super) fn without(&mut self, candidates: &[usize]) -> Option<Rc<Tried>> {
        if let Some((_, tried)) = self.known.iter().find(|(known, _)| known == candidates) {
            return Some(tried.clone());
        }
        let trial = self.run(candidates);
        let tried = Tried::of(&trial)?;
        if let [index] = *candidates
            && matches!(self.removals[index], Removal::Fault(_))
            && !tried.result.finding().is_unsafe()
        {
            self.unfinished.push((index, trial));
        }
        self.known.push((candidates.to_vec(), tried.clone()));
        Some(tried)
    }

    /// Continues such a run until it has settled; `None` if the budget is spent.
    pub(super) fn settled_without(&mut self, candidates: &[usize]) -> Option<Rc<Tried>> {
        let mut trial = match self.unfinished.iter().position(|(index, _)| candidates == [*index]) {
            Some(place) => self.unfinished.swap_remove(place).1,
            None => self.run(candidates),
        };
        let judged = self.reruns.settle(&mut trial);
        let settled = Tried::of(&trial)?;
        if candidates.is_empty() {
            self.settled = Some(judged);
        }
        Some(settled)
    }

    /// Returns true if a store that checks nothing has accepted the subject's stale write, and a fence there would help.
    pub(super) fn is_better_with_fence(&mut self) -> bool {
        let Explainer { subject, scenario, topology, finding, .. } = *self.explainer;
        let Some(write) = subject.write else { return false };
        if !write.stale || !write.accepted || write.token.is_none() || !topology.checks_nothing(write.store) {
            return false;
        }
        let mut scenario = scenario.clone();
        for store in scenario.store.iter_mut().filter(|store| store.name == topology.name(write.store)) {
            store.settings.turn_fence_on();
        }
        let Some(fenced) = Tried::of(&self.reruns.run(&scenario)) else { return false };
        let fenced = &fenced.result;
        let has_less =
            fenced.finding() == finding && fenced.findings.size(finding) < self.own.findings.size(finding);
        self.own.is_worse_than(fenced) || has_less
    }

    fn run(&mut self, candidates: &[usize]) -> Trial {
        let mut scenario = self.explainer.scenario.clone();
        for index in candidates {
            self.removals[*index].apply(&mut scenario, self.explainer.topology);
        }
        self.reruns.run(&scenario)
    }

    /// Returns true if the outcome is a time without work, and another run has that one too, for at least as long.
    pub(super) fn is_idle_as_long(&self, other: &RunResult) -> bool {
        let (Some((from, until)), Some((other_from, other_until))) =
            (self.own.idle_period, other.idle_period)
        else {
            return false;
        };
        self.explainer.outcome == Outcome::Stuck
            && other.longest_idle >= self.own.longest_idle
            && (other_from..other_until).contains(&(from + until.since(from).scaled(1, 2)))
            && (other.stays_idle || !self.own.stays_idle)
    }

    /// Returns true if another run has the outcome too, with at least half of each number.
    pub(super) fn remains(&self, other: &RunResult) -> bool {
        let Explainer { finding, outcome, subject, .. } = *self.explainer;
        let own = &self.own;
        // Which of the stale writes meet newer data is a matter of chance, so one of them suffices.
        let remains = |finding| match finding {
            Finding::Corruption => other.findings.size(finding) > 0,
            _ => own.findings.remains_in(&other.findings, finding),
        };
        if own.is_worse_than(other) {
            return false;
        }
        match outcome {
            Outcome::Anomaly => {
                remains(finding) && own.findings.iter().filter(|kind| kind.is_unsafe()).all(remains)
            }
            Outcome::Lost => {
                other.has_loss && other.verdict.concurrent_work >= own.verdict.concurrent_work.scaled(1, 2)
            }
            // A clearly different time is another outage, with other causes.
            Outcome::Stuck => {
                let similar = own.longest_idle.scaled(9, 10)..=own.longest_idle.scaled(11, 10);
                other.stays_idle == own.stays_idle && similar.contains(&other.longest_idle)
            }
            Outcome::MissedRun => other.verdict.unfinished >= own.verdict.unfinished.div_ceil(2),
            Outcome::Uneventful => match (subject.worker, subject.ended()) {
                (Some(worker), Some((_, ending))) if ending != Ending::Released => {
                    other.course.has_ending(worker, ending)
                }
                _ => subject.lost().is_none() || other.has_loss,
            },
            Outcome::ConcurrentWork
            | Outcome::Overlap
            | Outcome::StaleRejected
            | Outcome::StaleReplayed
            | Outcome::LateWrite
            | Outcome::FailedAttempts
            | Outcome::Abandoned(_) => remains(finding),
        }
    }
}
