//! Facts about faults, and about processes that crash.

use kernel::{Phase, ProcessId, Record, RecordId, SimTime};

use super::Fold;
use crate::facts::{Block, FaultTarget, IncidentKind, Loss};
use actors::types::SimTypes;
use actors::{SidecarMsg, SidecarRequest};
use document::model::FaultKind;

impl Fold<'_> {
    pub(super) fn on_fault_event(
        &mut self,
        id: RecordId,
        record: &Record<SimTypes>,
        event: &kernel::FaultEvent,
    ) {
        let at = record.at;
        let target = if event.phase == Phase::Skipped {
            FaultTarget::NotFound
        } else if !event.processes.is_empty() {
            FaultTarget::Processes(event.processes.to_vec())
        } else if let Some(host) = event.host {
            FaultTarget::Host(host)
        } else {
            FaultTarget::Links(event.links.to_vec())
        };
        let kind = self.topology.fault(event.fault).kind;
        match event.phase {
            Phase::Begins | Phase::Skipped => {
                let instant = kind.is_instant() || event.phase == Phase::Skipped;
                let until = instant.then_some(at);
                self.state.facts.blocks.push(Block {
                    fault: event.fault,
                    target,
                    from: at,
                    until,
                    record: id,
                });
                if kind.stops_processes() {
                    self.wait_for_stopped_stores(at);
                }
                if kind.is_crash() {
                    for &process in event.processes.iter() {
                        self.process_crashed(id, at, process);
                    }
                }
            }
            Phase::Ends => {
                let open = |block: &&mut Block| block.fault == event.fault && block.until.is_none();
                if let Some(block) = self.state.facts.blocks.iter_mut().find(open) {
                    block.until = Some(at);
                }
                if !kind.stops_processes() {
                    return;
                }
                // A suspension names the host only.
                let on_host = self.topology.members.iter().filter(|member| Some(member.host) == event.host);
                let of_host: Vec<ProcessId> = on_host.map(|member| member.process).collect();
                let processes = if event.processes.is_empty() { of_host } else { event.processes.to_vec() };
                for process in processes {
                    if let Some(what) = self.return_from(kind, process, at) {
                        self.incident(id, at, process, what);
                    }
                }
            }
        }
    }

    /// Returns how a process comes back at the end of a fault; `None` if another fault prevents that.
    fn return_from(&mut self, ended: FaultKind, process: ProcessId, at: SimTime) -> Option<IncidentKind> {
        let mut others = self.state.facts.in_force(process, at, self.topology).map(|fault| fault.kind);
        if !ended.is_crash() {
            return (!others.any(FaultKind::stops_processes)).then_some(IncidentKind::Woke);
        }
        if ended == FaultKind::Restore {
            self.state.restored.insert(process, ());
        }
        if others.any(FaultKind::is_crash) {
            return None;
        }
        Some(if self.state.restored.remove(&process).is_some() {
            IncidentKind::Restored
        } else {
            IncidentKind::Restarted
        })
    }

    pub(super) fn process_crashed(&mut self, id: RecordId, at: SimTime, process: ProcessId) {
        self.leader_term_ends(process, at);
        self.campaign_ends(process, at);
        self.unwatch_deadlines(process, at);
        let worker = self.topology.lock_owner(process);
        if process != worker && !self.is_crashed(worker, at) {
            // The worker still believes in its locks, or waits for them.
            self.state.without_sidecar.insert(worker, ());
            return;
        }
        let knew_nothing = self.state.without_sidecar.remove(&worker).is_some();
        if process == worker && self.topology.sidecar_of(worker).is_some() && !knew_nothing {
            return; // The sidecar still holds its locks.
        }
        self.lock_wait_ends(worker, at);
        self.beliefs_end(id, at, worker, Loss::Crashed);
    }

    fn is_crashed(&self, process: ProcessId, at: SimTime) -> bool {
        self.state.facts.in_force(process, at, self.topology).any(|fault| fault.kind.is_crash())
    }

    /// Ends the beliefs of a worker that gives up a lock while its sidecar is down. The sidecar
    /// reports all others.
    pub(super) fn sidecar_request(&mut self, id: RecordId, record: &Record<SimTypes>, msg: &SidecarMsg) {
        let SidecarMsg::Request { request, .. } = msg else { return };
        let loss = match request {
            SidecarRequest::Release => Loss::Released,
            SidecarRequest::Refused => Loss::WriteRefused,
            SidecarRequest::Abandon => Loss::Abandoned,
            SidecarRequest::StopActing => Loss::StopTime,
            SidecarRequest::Acquire | SidecarRequest::Put(..) => return,
        };
        if self.state.without_sidecar.contains_key(&record.process) {
            self.beliefs_end(id, record.at, record.process, loss);
        }
    }

    /// Ends all beliefs of a worker.
    pub(super) fn beliefs_end(&mut self, id: RecordId, at: SimTime, worker: ProcessId, loss: Loss) {
        for &place in self.state.index.believed_by.get(&worker).into_iter().flatten().rev() {
            let belief = &mut self.state.facts.beliefs[place];
            if belief.ended.is_none() {
                belief.ended = Some((at, loss));
                belief.end_record = id;
            }
        }
    }
}
