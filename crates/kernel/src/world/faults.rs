//! Beginning and end of faults.

use std::rc::Rc;

use super::{ActiveFault, Affected, Backup, Envelope, Payload, World};
use crate::link::Rule;
use crate::plan::{HostId, ProcessId};
use crate::process::{Outage, Pending};
use crate::queue::Rank;
use crate::{
    FailureMode, Fault, FaultAction, FaultEvent, FaultId, Machine, PausePoint, Phase, Record, RecordId,
    RecordKind, Span, StartReason, Trace, WallOnResume,
};

impl<M: Machine> World<M> {
    pub(super) fn take_backup(&mut self, fault: FaultId) {
        self.used_all();
        let disks = self.processes.iter().map(|process| process.disk.content.clone()).collect();
        self.backups.push(Backup { fault, disks });
    }

    pub(super) fn begin_fault(&mut self, id: FaultId, cause: RecordId, trace: &mut Trace<M::Types>) {
        let plan = self.static_plan.clone();
        let fault = &plan.faults[usize::from(id.0)];
        let Some(affected) = self.affected(&fault.kind) else {
            self.record_fault(id, Phase::Skipped, cause, &Affected::default(), trace);
            return;
        };
        self.used_by_fault(&affected);
        let fault_record = self.record_fault(id, Phase::Begins, cause, &affected, trace);
        let duration = match fault.kind {
            FaultAction::ClockJump { .. } | FaultAction::Disconnect { .. } => None,
            FaultAction::Restore { .. } => Some(fault.span.unwrap_or(Span::ZERO)),
            FaultAction::Pause { .. }
            | FaultAction::Suspend { .. }
            | FaultAction::Crash { .. }
            | FaultAction::PowerOff { .. }
            | FaultAction::Command { .. }
            | FaultAction::ClockDrift { .. }
            | FaultAction::Partition { .. }
            | FaultAction::PacketLoss { .. }
            | FaultAction::Delay { .. }
            | FaultAction::Duplicate { .. }
            | FaultAction::DiskStall { .. }
            | FaultAction::LostWrites { .. } => fault.span,
        };
        if matches!(
            fault.kind,
            FaultAction::Suspend { .. }
                | FaultAction::Crash { mode: FailureMode::Silent, .. }
                | FaultAction::PowerOff { .. }
                | FaultAction::Partition { .. }
                | FaultAction::PacketLoss { .. }
                | FaultAction::Delay { .. }
        ) {
            self.wake_host_probes();
        }
        self.apply_fault((id, fault_record), fault, &affected, duration.is_some(), trace);
        if let Some(span) = duration {
            self.active_faults.push(ActiveFault { fault: id, affected });
            self.schedule(self.now + span, Rank::Fault, Payload::EndFault(id, fault_record));
        }
    }

    fn used_by_fault(&self, affected: &Affected) {
        affected.processes.iter().for_each(|process| self.used(*process));
        affected.source.into_iter().for_each(|process| self.used(process));
        affected.links.iter().for_each(|(from, to)| self.links.used(*from, *to, self.now));
        for process in affected.host.into_iter().flat_map(|host| self.processes_on(host)) {
            self.used(process);
        }
    }

    fn apply_fault(
        &mut self,
        (id, fault_record): (FaultId, RecordId),
        fault: &Fault<M::Types>,
        affected: &Affected,
        ends: bool,
        trace: &mut Trace<M::Types>,
    ) {
        let rule = match &fault.kind {
            FaultAction::Disconnect { .. } => return self.disconnect_links(&affected.links, fault_record),
            FaultAction::Pause { point, .. } => {
                for process in affected.processes.iter() {
                    let state = &mut self.processes[process.index()];
                    match point {
                        PausePoint::BeforeInput => state.pause_count += 1,
                        PausePoint::BeforeSend => state.pauses_before_send.push(id),
                    }
                }
                return;
            }
            FaultAction::Suspend { .. } => return self.suspend(affected.expect_host(), trace),
            FaultAction::Crash { mode, .. } => {
                return self.crash_all(
                    &affected.processes,
                    Outage { fault: id, mode: *mode, ends },
                    fault_record,
                    trace,
                );
            }
            FaultAction::PowerOff { .. } => {
                for process in affected.processes.iter() {
                    let start = &mut self.processes[process.index()].next_start;
                    if *start == StartReason::Restart {
                        *start = StartReason::PowerOn;
                    }
                }
                let down = Outage { fault: id, mode: FailureMode::Silent, ends };
                return self.crash_all(&affected.processes, down, fault_record, trace);
            }
            FaultAction::Command { command, .. } => {
                return self.send_command(*command, affected, fault_record);
            }
            FaultAction::Restore { .. } => {
                let down = Outage { fault: id, mode: FailureMode::Refused, ends };
                return self.crash_all(&affected.processes, down, fault_record, trace);
            }
            FaultAction::ClockJump { by_micros, .. } => {
                let host = affected.expect_host();
                self.hosts[host.index()].clock.step_wall(self.now, *by_micros);
                trace.push_clock_segment(host, *self.hosts[host.index()].clock.segment());
                return;
            }
            FaultAction::ClockDrift { rate, .. } => {
                self.hosts[affected.expect_host().index()].rates.push((id, *rate));
                return self.apply_rate(affected.expect_host(), trace);
            }
            FaultAction::DiskStall { .. } => {
                for process in affected.processes.iter() {
                    self.processes[process.index()].disk.stalls += 1;
                }
                return;
            }
            FaultAction::LostWrites { .. } => {
                for process in affected.processes.iter() {
                    let disk = &mut self.processes[process.index()].disk;
                    disk.write_loss_faults += 1;
                    disk.persisted.get_or_insert_with(|| disk.content.clone());
                }
                return;
            }
            FaultAction::Partition { mode, .. } => Rule::Cut(*mode),
            FaultAction::PacketLoss { ratio, .. } => Rule::Loss(*ratio),
            FaultAction::Delay { extra, .. } => Rule::Delay(*extra),
            FaultAction::Duplicate { ratio, .. } => Rule::Duplicate(*ratio),
        };
        let until = fault.span.map(|span| self.now + span);
        self.links.begin_fault(id, rule, fault.messages, affected.links.clone(), until);
    }

    pub(super) fn end_fault(&mut self, id: FaultId, cause: RecordId, trace: &mut Trace<M::Types>) {
        let place =
            self.active_faults.iter().position(|active| active.fault == id).expect("the fault is active");
        let ActiveFault { affected, .. } = self.active_faults.swap_remove(place);
        self.used_by_fault(&affected);
        let ended = self.record_fault(id, Phase::Ends, cause, &affected, trace);
        let plan = self.static_plan.clone();
        match &plan.faults[usize::from(id.0)].kind {
            FaultAction::Pause { .. } => {
                for &process in affected.processes.iter() {
                    let state = &mut self.processes[process.index()];
                    if let Some(waiting) = state.pauses_before_send.iter().position(|fault| *fault == id) {
                        state.pauses_before_send.remove(waiting); // No input arrived during the pause.
                    } else {
                        state.pause_count -= 1;
                        self.resume(process, trace);
                    }
                }
            }
            FaultAction::Suspend { wall_clock, .. } => {
                self.resume_host(affected.expect_host(), *wall_clock == WallOnResume::Corrected, trace);
            }
            FaultAction::Command { command_at_end, .. } => {
                if let Some(command) = command_at_end {
                    self.send_command(*command, &affected, ended);
                }
            }
            FaultAction::Crash { .. } | FaultAction::PowerOff { .. } => {
                for &process in affected.processes.iter() {
                    self.restart(process, id, ended);
                }
            }
            FaultAction::Restore { .. } => self.restore_disks(id, &affected, ended),
            FaultAction::ClockDrift { .. } => {
                self.hosts[affected.expect_host().index()].rates.retain(|(fault, _)| *fault != id);
                self.apply_rate(affected.expect_host(), trace);
            }
            FaultAction::DiskStall { .. } => {
                for &process in affected.processes.iter() {
                    let disk = &mut self.processes[process.index()].disk;
                    disk.stalls -= 1;
                    if disk.write_is_late {
                        self.write_done(process, trace);
                    }
                }
            }
            FaultAction::LostWrites { .. } => {
                for process in affected.processes.iter() {
                    let disk = &mut self.processes[process.index()].disk;
                    disk.write_loss_faults -= 1;
                    if disk.write_loss_faults == 0 {
                        disk.persisted = None;
                    }
                }
            }
            FaultAction::Partition { .. }
            | FaultAction::PacketLoss { .. }
            | FaultAction::Delay { .. }
            | FaultAction::Duplicate { .. } => self.links.end_fault(id),
            FaultAction::ClockJump { .. } | FaultAction::Disconnect { .. } => {
                unreachable!("a clock jump has no end")
            }
        }
    }

    /// Delivers an operator's command as a message without a sender.
    fn send_command(&mut self, command: usize, affected: &Affected, cause: RecordId) {
        for &to in affected.processes.iter() {
            let msg = self.static_plan.commands[command].clone();
            let envelope =
                Envelope { from: ProcessId::NONE, incarnation: 0, to, msg, sent: cause, refused: false };
            self.post(self.now, envelope);
        }
    }

    fn record_fault(
        &mut self,
        fault: FaultId,
        phase: Phase,
        cause: RecordId,
        affected: &Affected,
        trace: &mut Trace<M::Types>,
    ) -> RecordId {
        let what = RecordKind::Fault(FaultEvent {
            fault,
            phase,
            processes: affected.processes.clone(),
            host: affected.host,
            links: affected.links.clone(),
        });
        let first = affected.processes.first().copied();
        match first.or_else(|| affected.host.and_then(|host| self.first_on(host))) {
            Some(process) => self.record(process, cause, || what, trace),
            None if trace.is_off() => RecordId::NONE,
            None => trace.push(Record {
                at: self.now,
                process: ProcessId::NONE,
                cause,
                previous: RecordId::NONE,
                what,
            }),
        }
    }

    fn suspend(&mut self, host: HostId, trace: &mut Trace<M::Types>) {
        let state = &mut self.hosts[host.index()];
        state.suspensions += 1;
        if state.suspensions == 1 {
            state.clock.suspend(self.now);
            trace.push_clock_segment(host, *state.clock.segment());
        }
        // The timers need no change: while the host's clock stands still, none can fire.
        for process in self.processes_on(host) {
            self.processes[process.index()].pause_count += 1;
        }
    }

    fn resume_host(&mut self, host: HostId, wall_catches_up: bool, trace: &mut Trace<M::Types>) {
        let state = &mut self.hosts[host.index()];
        state.suspensions -= 1;
        if state.suspensions == 0 {
            state.clock.resume(self.now, wall_catches_up);
            trace.push_clock_segment(host, *state.clock.segment());
        }
        for process in self.processes_on(host) {
            self.processes[process.index()].pause_count -= 1;
            self.requeue_timers(process);
            if self.processes[process.index()].disk.write_is_late {
                self.write_done(process, trace);
            }
            self.resume(process, trace);
        }
        self.requeue_probes(host);
    }

    fn apply_rate(&mut self, host: HostId, trace: &mut Trace<M::Types>) {
        let state = &mut self.hosts[host.index()];
        let rate = state.rates.last().map_or(self.static_plan.rates[host.index()], |(_, rate)| *rate);
        state.clock.set_rate(self.now, rate);
        trace.push_clock_segment(host, *state.clock.segment());
        for process in self.processes_on(host) {
            self.requeue_timers(process);
        }
        self.requeue_probes(host);
    }

    /// Resumes a process: first sends the messages that the pause held back, then delivers the
    /// waiting inputs in the order in which they arrived.
    fn resume(&mut self, process: ProcessId, trace: &mut Trace<M::Types>) {
        self.processes[process.index()].stopped_at = None;
        self.flush(process, trace);
        self.schedule_inbox(process);
    }

    fn crash_all(
        &mut self,
        processes: &[ProcessId],
        down: Outage,
        cause: RecordId,
        trace: &mut Trace<M::Types>,
    ) {
        for &process in processes {
            let state = &mut self.processes[process.index()];
            state.down.push(down);
            state.incarnation += 1;
            let mono = self.hosts[state.host.index()].clock.segment().mono_at(self.now);
            state.timers.iter().for_each(|timer| timer.keep_pending(mono));
            state.timers.clear();
            state.backlog.clear();
            state.disk.in_flight = None;
            state.disk.write_is_late = false;
            if let Some(persisted) = &state.disk.persisted {
                state.disk.content = persisted.clone();
            }
            for held in std::mem::take(&mut state.inbox) {
                if let Pending::Envelope(slot) = held {
                    let envelope = self.in_transit.remove(slot);
                    if !envelope.refused {
                        self.drop_message(envelope, trace);
                    }
                }
            }
            self.remove_host_probes(process, &|_| true);
            if !self.ends.is_empty() {
                let incarnation = self.processes[process.index()].incarnation - 1;
                self.close_connections_of(process, incarnation, cause);
            }
        }
    }

    /// Ends one of the faults that keep a process down. The process restarts if no other remains.
    fn restart(&mut self, process: ProcessId, fault: FaultId, cause: RecordId) {
        let state = &mut self.processes[process.index()];
        state.down.retain(|down| down.fault != fault);
        if !state.down.is_empty() {
            return;
        }
        let start = std::mem::replace(&mut state.next_start, StartReason::Restart);
        state.inbox.push_back(Pending::Boot(cause));
        self.machines[process.index()] = Rc::new(self.started(process, start));
        self.schedule_inbox(process);
    }

    /// Replaces the disks with the backup and restarts the processes, including those that crashed
    /// for good. If no backup exists yet, the processes keep their own disks.
    fn restore_disks(&mut self, id: FaultId, affected: &Affected, cause: RecordId) {
        let disks = self.backups.iter().find(|backup| backup.fault == id).map(|backup| backup.disks.clone());
        for &process in affected.processes.iter() {
            let state = &mut self.processes[process.index()];
            state.down.retain(|down| down.ends);
            if let Some(disks) = &disks {
                state.next_start = StartReason::Restored;
                state.disk.content = disks[affected.source.unwrap_or(process).index()].clone();
                if state.disk.write_loss_faults > 0 {
                    state.disk.persisted = Some(state.disk.content.clone());
                }
            }
            self.restart(process, id, cause);
        }
    }
}
