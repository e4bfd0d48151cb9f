//! Decides which candidates are causes, by simulating the scenario without them.

use std::cmp::Reverse;

use document::model::Scenario;

use super::{Candidate, Explainer, Removal};
use crate::run::{Run, Simulation};
use crate::topology::Topology;
use crate::{Judged, Trial};

/// Marks each candidate without which the outcome disappears. If these alone do not bring it about,
/// because several others each suffice, also marks enough of the others. A candidate that the budget
/// leaves undecided keeps its estimate.
pub(super) fn decide(run: &Run, explainer: &Explainer<'_>, candidates: &mut [Candidate]) {
    let removals = candidates.iter().map(|candidate| candidate.removal).collect();
    let mut trials =
        Trials { run, removals, removed: Vec::new(), known: Vec::new(), budget: Simulation::STEPS_MAX };
    find_sufficient(&mut trials, explainer, candidates);
    // A fault that was left out can be the reason for which the damage needs another one.
    trials.removed.clear();
    for (index, candidate) in candidates.iter_mut().enumerate() {
        if run.assessment.is_unsafe && !candidate.is_cause && matches!(candidate.removal, Removal::Fault(_)) {
            candidate.is_cause = trials.without(&[index]).is_some_and(|judged| !judged.assessment.is_unsafe);
        }
    }
}

/// Marks candidates that bring the outcome about, and of which none is superfluous.
fn find_sufficient(trials: &mut Trials<'_>, explainer: &Explainer<'_>, candidates: &mut [Candidate]) {
    let (run, outcome, ends_idle) = (trials.run, explainer.outcome, explainer.assessor.ends_idle());
    // Of candidates that each suffice, the one remains that the trace suggests, and then the earliest.
    let mut open: Vec<usize> = (0..candidates.len()).collect();
    kernel::order::by_key(&mut open, |index| {
        (candidates[*index].is_cause, Reverse((candidates[*index].clause.at, *index)))
    });
    let remains = |judged: &Judged| outcome.remains(run, judged);

    // Faults without an effect go first, so that they cannot stand in for a cause that is removed.
    let is_same = |judged: Judged| judged.verdict == run.verdict && remains(&judged);
    open.retain(|index| {
        let has_no_effect = matches!(candidates[*index].removal, Removal::Fault(_))
            && trials.without(&[*index]).is_some_and(is_same);
        if has_no_effect {
            trials.removed.push(*index);
            candidates[*index].is_cause = false;
        }
        !has_no_effect
    });

    let mut optional = Vec::new();
    for index in open {
        let Some(judged) = trials.without(&[index]) else { continue };
        // A setting whose safe value only keeps everybody from working did not cause the damage.
        let only_blocks = run.assessment.is_unsafe
            && !candidates[index].is_cause
            && !candidates[index].is_fault()
            && judged.ends_idle
            && !ends_idle;
        if remains(&judged) {
            optional.push(index);
        } else if !only_blocks {
            candidates[index].is_cause = true;
        }
    }
    if optional.is_empty() || trials.without(&optional).as_ref().is_some_and(remains) {
        for index in optional {
            candidates[index].is_cause = false;
        }
        return;
    }
    for index in optional {
        let Some(judged) = trials.without(&[index]) else { return };
        candidates[index].is_cause = !remains(&judged);
        if remains(&judged) {
            trials.removed.push(index);
        }
    }
}

/// Runs of a scenario without some candidates, which share one budget.
struct Trials<'a> {
    run: &'a Run,
    removals: Vec<Removal>,
    /// Candidates that are left out of all further runs.
    removed: Vec<usize>,
    /// Results by the candidates that were left out.
    known: Vec<(Vec<usize>, Judged)>,
    budget: u64,
}

impl Trials<'_> {
    /// Returns `None` if the budget is spent.
    fn without(&mut self, candidates: &[usize]) -> Option<Judged> {
        let all = [&self.removed, candidates].concat();
        if let Some((_, judged)) = self.known.iter().find(|(known, _)| *known == all) {
            return Some(*judged);
        }
        let mut scenario = (self.budget > 0).then(|| self.run.scenario.clone())?;
        for index in &all {
            self.removals[*index].apply(&mut scenario, &self.run.topology);
        }
        let judged = Trial::with_budget(&scenario, self.budget).judge();
        self.budget = self.budget.saturating_sub(judged.steps);
        if self.budget == 0 {
            return None;
        }
        self.known.push((all, judged));
        Some(judged)
    }
}

impl Removal {
    fn apply(self, scenario: &mut Scenario, topology: &Topology) {
        match self {
            Self::Fault(index) => scenario.fault.retain(|fault| *fault.id() != *topology.faults[index].id),
            Self::Offset(index) | Self::Drift(index) => {
                for host in &mut scenario.host {
                    let of_process = || Some(topology.host_of(topology.process(&host.name)?));
                    let id = topology.host(&host.name).or_else(of_process);
                    match self {
                        _ if id.is_none_or(|id| usize::from(id.0) != index) => {}
                        Self::Offset(_) => host.wall_offset.0 = 0,
                        _ => host.drift_ppm = 0,
                    }
                }
            }
            Self::Worker(Some(index), change) => change(&mut scenario.worker[index]),
            Self::Worker(None, change) => scenario.worker.iter_mut().for_each(change),
            Self::Store(index, change) => change(&mut scenario.store[index]),
            Self::Lock(change) => change(&mut scenario.lock),
            Self::Scenario(change) => change(scenario),
        }
    }
}
