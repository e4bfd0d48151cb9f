//! The faults, wrong clocks and settings that may be causes, each with an estimate from the trace.

mod faults;
mod signs;
mod store_settings;
mod worker_settings;

use document::model::{Lock, Scenario, Store, Worker};
use kernel::{RecordId, SimTime};

use super::{Clause, Explainer};
use crate::judge::assessment::Finding;
use crate::judge::facts::Block;
use crate::words::sentence::Phrase;
use crate::world::topology::Topology;

/// A fault, a wrong clock or a setting that may be a cause.
#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) clause: Clause,
    pub(super) removal: Removal,
    /// Estimate from the trace, until a run without the candidate replaces it.
    pub(super) is_cause: bool,
    /// Record of the event of a fault or a wrong clock; [`RecordId::NONE`] for a setting.
    pub(super) record: RecordId,
}

impl Candidate {
    fn setting(at: SimTime, text: Phrase, is_cause: bool, removal: Removal) -> Self {
        Self { clause: Clause { at, text }, removal, is_cause, record: RecordId::NONE }
    }

    /// Returns true for a fault or a wrong clock.
    pub(super) fn is_fault(&self) -> bool {
        self.record != RecordId::NONE
    }
}

fn text_if(is_set: bool, text: &str) -> Option<String> {
    is_set.then(|| text.to_owned())
}

/// Change that takes a candidate out of a scenario.
#[derive(Clone, Copy)]
pub(super) enum Removal {
    /// Removes the fault with this index in [`Topology::faults`].
    Fault(usize),
    /// Corrects the wall clock of the host with this index in [`Topology::hosts`].
    Offset(usize),
    /// Corrects the rate of that host's clocks.
    Drift(usize),
    /// Changes the worker with this index, or all workers.
    Worker(Option<usize>, fn(&mut Worker)),
    Store(usize, fn(&mut Store)),
    Lock(fn(&mut Lock)),
    Scenario(fn(&mut Scenario)),
}

impl Removal {
    pub(super) fn apply(self, scenario: &mut Scenario, topology: &Topology) {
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

impl<'a> Explainer<'a> {
    /// Without a finding, the candidates are those for the end of the subject's lease.
    pub(super) fn candidates(&self) -> Vec<Candidate> {
        let mut all = self.faults();
        if self.finding != Finding::Nothing {
            self.lock_settings(&mut all);
            self.worker_settings(&mut all);
            self.store_settings(&mut all);
            self.network_settings(&mut all);
        }
        all
    }

    /// Returns the block of a candidate that is a fault.
    pub(super) fn block_of(&self, candidate: &Candidate) -> Option<&'a Block> {
        let Removal::Fault(index) = candidate.removal else { return None };
        self.facts.blocks.iter().find(|block| usize::from(block.fault.0) == index)
    }
}
