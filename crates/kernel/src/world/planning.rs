//! Schedules faults, and changes them during a run. A changed world continues as one whose plan had the change.

use std::rc::Rc;

use super::{AnchoredFault, MsgOf, Payload, World};
use crate::linear::LastEvent;
use crate::queue::{Due, Seq};
use crate::{Fault, FaultAction, FaultId, Machine, RecordId, SimTime, Trigger};

impl<M: Machine> World<M> {
    pub(super) fn schedule_fault(&mut self, id: FaultId) {
        let static_plan = self.static_plan.clone();
        let fault = &static_plan.faults[usize::from(id.0)];
        if let FaultAction::Restore { backup_at, .. } = fault.kind {
            let slot = self.payloads.insert(Payload::Backup(id));
            self.queue.push(backup_at, Seq::of_backup(id), Due::Payload(slot));
        }
        match &fault.at {
            Trigger::At(at) => {
                let slot = self.payloads.insert(Payload::BeginFault(id, RecordId::NONE));
                self.queue.push(*at, Seq::of_beginning(id), Due::Payload(slot));
            }
            Trigger::After(anchor) => {
                let (anchor, last_seen) = (anchor.clone(), LastEvent::default());
                self.anchored_faults.push(AnchoredFault { fault: id, anchor, seen: 0, last_seen });
            }
        }
    }

    /// Adds an operator's command for a fault that will be [added](World::add_fault). Returns its index.
    pub fn add_command(&mut self, command: MsgOf<M>) -> usize {
        let commands = &mut Rc::make_mut(&mut self.static_plan).commands;
        commands.push(command);
        commands.len() - 1
    }

    /// Adds a fault as the last one of the plan. Unless the simulation has not started, its fixed times must lie after the
    /// current one.
    pub fn add_fault(&mut self, fault: Fault<M::Types>) -> FaultId {
        let faults = &mut Rc::make_mut(&mut self.static_plan).faults;
        let id = FaultId(faults.len() as u16);
        faults.push(fault);
        self.schedule_fault(id);
        id
    }

    /// Moves the beginning of a fault that begins at a fixed time. Both times must lie after the
    /// current one.
    pub fn move_fault(&mut self, id: FaultId, at: SimTime) {
        let begins = |payload: &Payload| matches!(payload, Payload::BeginFault(fault, _) if *fault == id);
        let slot = self.payloads.iter().find(|(_, payload)| begins(payload)).map(|(slot, _)| slot);
        self.queue.move_payload(slot.expect("the fault has not begun"), at);
    }

    /// Moves the end of an active fault to a time after the current one.
    ///
    /// Returns false and changes nothing if the fault is not active or has no end, and for a partition that
    /// has met a retransmission, which is already scheduled for its end.
    #[must_use]
    pub fn move_end_of_fault(&mut self, id: FaultId, at: SimTime) -> bool {
        let ends = |payload: &Payload| matches!(payload, Payload::EndFault(fault, _) if *fault == id);
        match self.payloads.iter().find(|(_, payload)| ends(payload)) {
            Some((slot, _)) if at > self.now && self.links.move_end(id, at) => {
                self.queue.move_payload(slot, at);
                true
            }
            _ => false,
        }
    }
}
