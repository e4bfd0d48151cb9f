//! Decides which candidates are causes, by simulating the scenario without them.

use document::model::Scenario;

use super::outcome::Outcome;
use super::{Candidate, Removal};
use crate::Trial;
use crate::run::{Run, Simulation};
use crate::topology::Topology;

/// Marks each candidate without which the outcome disappears. If these alone do not bring it about,
/// because several others each suffice, also marks enough of the others. A candidate that the budget
/// leaves undecided keeps its estimate.
pub(super) fn decide(run: &Run, outcome: Outcome, candidates: &mut [Candidate]) {
    let removals: Vec<Removal> = candidates.iter().map(|candidate| candidate.removal).collect();
    let mut budget = Simulation::STEPS_MAX;
    let mut remains_without = |removed: &[usize]| {
        let mut scenario = (budget > 0).then(|| run.scenario.clone())?;
        for index in removed {
            removals[*index].apply(&mut scenario, &run.topology);
        }
        let judged = Trial::with_budget(&scenario, budget).judge();
        budget = budget.saturating_sub(judged.steps);
        (budget > 0).then(|| outcome.remains(run, &judged))
    };
    let mut optional = Vec::new();
    for (index, candidate) in candidates.iter_mut().enumerate() {
        match remains_without(&[index]) {
            Some(true) => optional.push(index),
            Some(false) => candidate.is_cause = true,
            None => {}
        }
    }
    let is_none_needed = optional.len() < 2 || remains_without(&optional) == Some(true);
    // Of candidates that each suffice, the one remains that the trace suggests, and then the earliest.
    kernel::order::by_key(&mut optional, |index| {
        (candidates[*index].is_cause, std::cmp::Reverse((candidates[*index].clause.at, *index)))
    });
    let mut removed = Vec::new();
    for index in optional {
        removed.push(index);
        let remains =
            if is_none_needed || removed.len() == 1 { Some(true) } else { remains_without(&removed) };
        let Some(remains) = remains else { return };
        candidates[index].is_cause = !remains;
        if !remains {
            removed.pop();
        }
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
            Self::Scenario(change) => change(scenario),
        }
    }
}
