//! Resolves the targets of faults: finds the processes, hosts and links behind names and roles.

use std::rc::Rc;

use super::{Affected, RoleOf, World};
use crate::link::pairs;
use crate::plan::{HostId, ProcessId};
use crate::{FaultAction, Health, Machine, Side, Target};

impl Affected {
    pub(super) fn expect_host(&self) -> HostId {
        self.host.expect("a clock fault has a host")
    }
}

impl<M: Machine> World<M> {
    /// Returns everything that a fault affects if it begins now, or `None` if nothing.
    pub(super) fn affected(&self, kind: &FaultAction<RoleOf<M>>) -> Option<Affected> {
        Some(match kind {
            FaultAction::Pause { target, .. }
            | FaultAction::Crash { target, .. }
            | FaultAction::DiskStall { target }
            | FaultAction::LostWrites { target } => {
                Affected { processes: self.programs_of(&[*target])?, ..Affected::default() }
            }
            FaultAction::Command { target, .. } => {
                Affected { processes: [self.process_of(*target)?].into(), ..Affected::default() }
            }
            FaultAction::PowerOff { target } => {
                let processes = self.processes_on(self.host_target(*target)?).collect();
                Affected { processes, ..Affected::default() }
            }
            FaultAction::Suspend { target, .. }
            | FaultAction::ClockJump { target, .. }
            | FaultAction::ClockDrift { target, .. } => {
                Affected { host: Some(self.host_target(*target)?), ..Affected::default() }
            }
            FaultAction::Partition { from, to, both_ways, .. }
            | FaultAction::PacketLoss { from, to, both_ways, .. }
            | FaultAction::Delay { from, to, both_ways, .. }
            | FaultAction::Duplicate { from, to, both_ways, .. } => {
                let (from, to) = self.sides(from, to)?;
                Affected { links: pairs(&from, &to, *both_ways), ..Affected::default() }
            }
            FaultAction::Disconnect { from, to } => {
                let (from, to) = self.sides(from, to)?;
                Affected { links: pairs(&from, &to, true), ..Affected::default() }
            }
            FaultAction::Restore { targets, from, .. } => {
                let processes = self.programs_of(targets)?;
                let source = match from {
                    Some(target) => Some(self.process_of(*target)?),
                    None => None,
                };
                Affected { processes, source, ..Affected::default() }
            }
        })
    }

    /// Returns the processes of the targets, each followed by those that are joined to it. `None` if there are none.
    fn programs_of(&self, targets: &[Target<RoleOf<M>>]) -> Option<Rc<[ProcessId]>> {
        let joined = self.static_plan.joined.as_slice();
        let mut processes = Vec::new();
        for target in targets.iter().filter_map(|target| self.process_of(*target)) {
            let others = if joined.contains(&target) { joined } else { &[] };
            for process in [&target].into_iter().chain(others) {
                if !processes.contains(process) {
                    processes.push(*process);
                }
            }
        }
        (!processes.is_empty()).then(|| processes.into())
    }

    fn sides(&self, from: &Side<RoleOf<M>>, to: &Side<RoleOf<M>>) -> Option<(Vec<HostId>, Vec<HostId>)> {
        let these = |targets: &[Target<RoleOf<M>>]| -> Option<Vec<HostId>> {
            let mut hosts: Vec<HostId> =
                targets.iter().filter_map(|target| self.host_target(*target)).collect();
            crate::order::by_key(&mut hosts, |host| *host);
            hosts.dedup();
            (!hosts.is_empty()).then_some(hosts)
        };
        let others = |hosts: &[HostId]| -> Vec<HostId> {
            (0..self.hosts.len() as u16).map(HostId).filter(|host| !hosts.contains(host)).collect()
        };
        match (from, to) {
            (Side::Targets(from), Side::Targets(to)) => Some((these(from)?, these(to)?)),
            (Side::Targets(from), Side::Others) => {
                let from = these(from)?;
                let to = others(&from);
                Some((from, to))
            }
            (Side::Others, Side::Targets(to)) => {
                let to = these(to)?;
                Some((others(&to), to))
            }
            (Side::Others, Side::Others) => {
                let all = others(&[]);
                Some((all.clone(), all))
            }
        }
    }

    fn process_of(&self, target: Target<RoleOf<M>>) -> Option<ProcessId> {
        match target {
            Target::Process(process) => Some(process),
            Target::Host(host) => self.first_on(host),
            Target::Role(role) => {
                self.used_all();
                let mut best: Option<(u64, ProcessId)> = None;
                for (index, machine) in self.machines.iter().enumerate() {
                    let process = ProcessId(index as u16);
                    if self.health(process) != Health::Down
                        && let Some(rank) = machine.role_rank(role)
                        && best.is_none_or(|(highest, _)| rank > highest)
                    {
                        best = Some((rank, process));
                    }
                }
                best.map(|(_, process)| process)
            }
        }
    }

    fn host_target(&self, target: Target<RoleOf<M>>) -> Option<HostId> {
        match target {
            Target::Host(host) => Some(host),
            Target::Process(_) | Target::Role(_) => {
                self.process_of(target).map(|process| self.host_of(process))
            }
        }
    }

    pub(super) fn first_on(&self, host: HostId) -> Option<ProcessId> {
        self.processes_on(host).next()
    }

    pub(super) fn processes_on(&self, host: HostId) -> impl Iterator<Item = ProcessId> + use<M> {
        let on: Vec<ProcessId> = (0..self.processes.len() as u16)
            .map(ProcessId)
            .filter(|process| self.processes[process.index()].host == host)
            .collect();
        on.into_iter()
    }
}
