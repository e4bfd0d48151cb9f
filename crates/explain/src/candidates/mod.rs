//! The faults, wrong clocks and settings that may be causes, each with an estimate from the trace.

mod faults;
mod signs;
mod store_settings;
mod worker_settings;

use document::model::{Lock, Scenario, Store, StoreSettings, Worker};
use judge::assessment::Finding;
use judge::facts::{Block, ExpiredEntry};
use judge::world::topology::{Group, Topology};
use kernel::{FaultId, HostId, RecordId, SimTime, Span};

use crate::explainer::Explainer;

/// A fault, a wrong clock or a setting that may be a cause.
#[derive(Clone)]
pub struct Candidate {
    /// Start of the fault, or time at which the setting took effect.
    pub(crate) at: SimTime,
    pub(crate) what: Cause,
    pub(super) removal: Removal,
    /// Estimate from the trace, until a run without the candidate replaces it.
    pub(super) is_cause: bool,
    /// Record of the event of a fault or a wrong clock; [`RecordId::NONE`] for a setting.
    pub record: RecordId,
}

impl Candidate {
    fn setting(at: SimTime, what: Cause, is_cause: bool, removal: Removal) -> Self {
        Self { at, what, removal, is_cause, record: RecordId::NONE }
    }

    /// Returns true for a fault or a wrong clock.
    pub fn is_fault(&self) -> bool {
        self.record != RecordId::NONE
    }

    /// Returns the group of processes that a setting belongs to; `None` for a fault or a wrong clock.
    pub fn group(&self) -> Option<Group> {
        match self.what {
            Cause::Fault(_) | Cause::Offset { .. } | Cause::Drift { .. } => None,
            Cause::LockRisk(_) | Cause::Network(_) => Some(Group::LockService),
            Cause::Worker(..) => Some(Group::Workers),
            Cause::Store(..) => Some(Group::Stores),
        }
    }
}

/// Subject of a candidate. Risks come with their description from [`document::risks`].
#[derive(Clone)]
pub enum Cause {
    Fault(FaultId),
    Offset {
        host: HostId,
        micros: i64,
    },
    Drift {
        host: HostId,
        ppm: i32,
    },
    LockRisk(String),
    /// Setting of the worker with this index in the scenario.
    Worker(usize, WorkerSetting),
    /// Setting of the store with this index in the scenario.
    Store(usize, StoreSetting),
    Network(NetworkSetting),
}

#[derive(Clone)]
pub enum WorkerSetting {
    Risk(String),
    NoRenewal,
    RenewalLimit(Span),
    RenewalInterval(Span),
    Retry(Span),
    Timeout(Span),
    Margin(Span),
    /// The lease counts from the first attempt to acquire it.
    FirstAttempt,
    CheckInterval(Span),
    Shutdown,
    /// The worker with the index `other` has the same value for this key.
    Shared {
        key: &'static str,
        other: usize,
    },
}

#[derive(Clone)]
pub enum StoreSetting {
    Risk(String),
    Expired(ExpiredEntry),
    FenceTtl(Span),
    Latency(Span),
}

#[derive(Clone, Copy)]
pub enum NetworkSetting {
    Loss,
    Duplication,
    Delay(Span),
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
    StoreSetting(usize, fn(&mut StoreSettings)),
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
            Self::StoreSetting(index, change) => change(&mut scenario.store[index].settings),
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
    pub(crate) fn block_of(&self, candidate: &Candidate) -> Option<&'a Block> {
        let Cause::Fault(fault) = candidate.what else { return None };
        self.facts.block(fault)
    }

    /// Returns the blocks of those candidates that are faults.
    pub(crate) fn blocks_of(&self, candidates: &[Candidate]) -> Vec<&'a Block> {
        candidates.iter().filter_map(|candidate| self.block_of(candidate)).collect()
    }
}
