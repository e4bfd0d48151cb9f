//! Execution of effects: immediately, or later if the disk or a pause holds them back.

use std::rc::Rc;

use super::{Envelope, MsgOf, NoteOf, Payload, TimerOf, TypesOf, World};
use crate::link::Transit;
use crate::plan::ProcessId;
use crate::queue::{Due, Rank};
use crate::{
    Delivery, DiskState, Effect, EventName, Health, Keepalive, Machine, MachineTypes, Mono, Outbox, RecordId,
    RecordKind, SimTime, Span, Target, Trace,
};

impl<M: Machine> World<M> {
    fn arm(&mut self, process: ProcessId, name: TimerOf<M>, due: Mono, cause: RecordId) {
        let state = &mut self.processes[process.index()];
        let segment = self.hosts[state.host.index()].clock.segment();
        let at = segment.when_mono(due).max(self.now);
        let slot = state.slot_of(name);
        state.remove_from_inbox(slot);
        let timer = &mut state.timers[slot];
        timer.keep_pending(segment.mono_at(self.now));
        timer.due = Some(due);
        timer.cause = cause;
        timer.seq = self.queue.next_seq(Rank::Other);
        // An earlier entry re-checks the timer when it is due, so re-arming for a later time adds
        // no entry.
        if at < timer.queued {
            timer.queued = at;
            self.queue.push(at, timer.seq, Due::Timer(process, slot));
        }
    }

    fn disarm(&mut self, process: ProcessId, name: TimerOf<M>) {
        let state = &mut self.processes[process.index()];
        if let Some(slot) = state.timers.iter().position(|timer| timer.name == name) {
            state.timers[slot].keep_pending(self.hosts[state.host.index()].clock.segment().mono_at(self.now));
            state.remove_from_inbox(slot);
            state.timers[slot].due = None;
        }
    }

    /// Schedules the armed timers of a process again after its host's clocks changed.
    pub(super) fn requeue_timers(&mut self, process: ProcessId) {
        let state = &mut self.processes[process.index()];
        let segment = *self.hosts[state.host.index()].clock.segment();
        for (slot, timer) in state.timers.iter_mut().enumerate().filter(|(_, timer)| !timer.held) {
            let at = timer.due.map_or(SimTime::NEVER, |due| segment.when_mono(due).max(self.now));
            if at != timer.queued {
                timer.queued = at;
                if at < SimTime::NEVER {
                    self.queue.push(at, timer.seq, Due::Timer(process, slot));
                }
            }
        }
    }

    fn act(
        &mut self,
        process: ProcessId,
        effect: Effect<TypesOf<M>>,
        cause: RecordId,
        trace: &mut Trace<TypesOf<M>>,
    ) {
        match effect {
            Effect::Send { to, msg } => self.send(process, to, msg, cause, trace),
            Effect::Persist(write) => self.write(process, write, cause, trace),
            Effect::Note(note) => self.note(process, note, cause, trace),
            Effect::Arm { .. } | Effect::Disarm(_) | Effect::Connect { .. } | Effect::Disconnect { .. } => {
                unreachable!("timers and connections take effect immediately")
            }
        }
    }

    #[inline(never)]
    fn send(
        &mut self,
        from: ProcessId,
        to: ProcessId,
        msg: MsgOf<M>,
        cause: RecordId,
        trace: &mut Trace<TypesOf<M>>,
    ) {
        let (here, there) = (self.host_of(from), self.host_of(to));
        self.links.used(here, there, self.now);
        match self.links.send(here, there) {
            Transit::Plain { after } => {
                let at = self.now + after;
                let said = || RecordKind::Sent { to, msg: msg.clone(), delivery: Delivery::Arrives(at) };
                let sent = self.record(from, cause, said, trace);
                let incarnation = self.processes[from.index()].incarnation;
                self.post(at, Envelope { from, incarnation, to, msg, sent, refused: false });
            }
            Transit::Impaired { after, count } => {
                let kind = TypesOf::<M>::message_kind(&msg);
                let delivery = self.links.delivery(here, there, (count, kind), after, self.now);
                self.send_impaired(from, to, msg, delivery, cause, trace);
            }
        }
    }

    #[cold]
    fn send_impaired(
        &mut self,
        from: ProcessId,
        to: ProcessId,
        msg: MsgOf<M>,
        delivery: Delivery,
        cause: RecordId,
        trace: &mut Trace<TypesOf<M>>,
    ) {
        let sent = self.record(from, cause, || RecordKind::Sent { to, msg: msg.clone(), delivery }, trace);
        let incarnation = self.processes[from.index()].incarnation;
        let envelope = Envelope { from, incarnation, to, msg, sent, refused: false };
        match delivery {
            Delivery::Arrives(at) => self.post(at, envelope),
            Delivery::ArrivesTwice(at, again) => {
                self.post(at, envelope.clone());
                self.post(again, envelope);
            }
            Delivery::Refused(at) => {
                self.post(at, Envelope { refused: true, ..envelope });
                self.reset_connection(to, from, at, sent);
            }
            Delivery::Lost | Delivery::Cut => {}
        }
    }

    fn note(&mut self, process: ProcessId, note: NoteOf<M>, cause: RecordId, trace: &mut Trace<TypesOf<M>>) {
        if let Some((event_name, noted)) = self.announce(process, note, cause, trace) {
            self.schedule_anchored_faults(process, event_name, noted);
        }
    }

    /// Records a note. Returns its event name if any fault waits for an event.
    fn announce(
        &mut self,
        process: ProcessId,
        note: NoteOf<M>,
        cause: RecordId,
        trace: &mut Trace<TypesOf<M>>,
    ) -> Option<(EventName, RecordId)> {
        let event_name = if self.anchored_faults.is_empty() { None } else { TypesOf::<M>::event_name(&note) };
        let noted = self.record(process, cause, || RecordKind::Noted(note), trace);
        event_name.map(|event_name| (event_name, noted))
    }

    /// Schedules the faults that waited for this event.
    #[cold]
    pub(super) fn schedule_anchored_faults(
        &mut self,
        process: ProcessId,
        event_name: EventName,
        noted: RecordId,
    ) {
        let (now, mut due_faults) = (self.now, Vec::new());
        let (machine, host) = (&self.machines[process.index()], self.processes[process.index()].host);
        self.anchored_faults.retain_mut(|waiting| {
            let anchor = &waiting.anchor;
            let meant = |subject| match subject {
                Target::Process(wanted) => wanted == process,
                Target::Host(wanted) => wanted == host,
                Target::Role(role) => machine.role_rank(role).is_some(),
            };
            if anchor.event_name != event_name || !anchor.subject.is_none_or(meant) {
                return true;
            }
            waiting.seen += 1;
            waiting.last_seen.happens(now);
            if waiting.seen < anchor.nth {
                return true;
            }
            due_faults.push((waiting.fault, anchor.plus));
            false
        });
        for (fault, plus) in due_faults {
            self.schedule(self.now + plus, Rank::Fault, Payload::BeginFault(fault, noted));
        }
    }

    fn write(
        &mut self,
        process: ProcessId,
        write: <TypesOf<M> as MachineTypes>::Write,
        cause: RecordId,
        trace: &mut Trace<TypesOf<M>>,
    ) {
        // This cannot happen while the host is suspended, so only the disk's own latency and stalls
        // matter.
        let state = &mut self.processes[process.index()];
        if state.disk.latency == Span::ZERO && state.disk.stalls == 0 {
            self.apply_write(process, write, cause, trace);
        } else {
            state.disk.in_flight = Some((write, cause));
            let (at, incarnation) = (self.now + state.disk.latency, state.incarnation);
            self.schedule(at, Rank::Other, Payload::DiskDone { process, incarnation });
        }
    }

    fn apply_write(
        &mut self,
        process: ProcessId,
        write: <TypesOf<M> as MachineTypes>::Write,
        cause: RecordId,
        trace: &mut Trace<TypesOf<M>>,
    ) {
        Rc::make_mut(&mut self.processes[process.index()].disk.content).apply_write(&write);
        self.record(process, cause, || RecordKind::Persisted(write), trace);
    }

    /// Completes the write in flight, unless the disk is stalled or its host suspended.
    pub(super) fn write_done(&mut self, process: ProcessId, trace: &mut Trace<TypesOf<M>>) {
        let suspended = self.hosts[self.host_of(process).index()].suspensions > 0;
        let disk = &mut self.processes[process.index()].disk;
        if disk.stalls > 0 || suspended {
            disk.write_is_late = true;
            self.update_monitors();
            return;
        }
        disk.write_is_late = false;
        if let Some((write, cause)) = disk.in_flight.take() {
            self.apply_write(process, write, cause, trace);
        }
        self.flush(process, trace);
    }

    /// Carries out the effects that waited, until the disk or a pause holds them back again.
    pub(super) fn flush(&mut self, process: ProcessId, trace: &mut Trace<TypesOf<M>>) {
        loop {
            let state = &mut self.processes[process.index()];
            if state.health() != Health::Running || state.disk.in_flight.is_some() {
                return;
            }
            let Some((effect, cause)) = state.backlog.pop_front() else { return };
            self.act(process, effect, cause, trace);
        }
    }
}

/// Outbox of a machine while it handles an input. Effects are carried out immediately, except those
/// that must wait for the disk or for the end of a pause. Timers are always armed immediately.
pub(super) struct WorldOutbox<'a, M: Machine> {
    pub(super) world: &'a mut World<M>,
    pub(super) trace: &'a mut Trace<TypesOf<M>>,
    pub(super) process: ProcessId,
    /// Record of the input.
    pub(super) input_record: RecordId,
    pub(super) defers: bool,
    /// Sender of the input, if the input is a message.
    pub(super) sender: Option<ProcessId>,
    /// Notes that faults can be anchored to. These faults are scheduled after the machine returns,
    /// because their targets can depend on its new state.
    pub(super) anchored_notes: Vec<(EventName, RecordId)>,
}

impl<M: Machine> WorldOutbox<'_, M> {
    #[cold]
    fn defer(&mut self, effect: Effect<TypesOf<M>>) {
        self.world.processes[self.process.index()].backlog.push_back((effect, self.input_record));
    }
}

impl<M: Machine> Outbox<TypesOf<M>> for WorldOutbox<'_, M> {
    #[inline]
    fn send(&mut self, to: ProcessId, msg: impl Into<MsgOf<M>>) {
        let msg = msg.into();
        if self.defers {
            self.defer(Effect::Send { to, msg });
        } else {
            self.world.send(self.process, to, msg, self.input_record, self.trace);
        }
    }
    #[inline]
    fn arm(&mut self, timer: TimerOf<M>, due: Mono) {
        self.world.arm(self.process, timer, due, self.input_record);
    }
    #[inline]
    fn disarm(&mut self, timer: TimerOf<M>) {
        self.world.disarm(self.process, timer);
    }
    fn persist(&mut self, write: impl Into<<TypesOf<M> as MachineTypes>::Write>) {
        let write = write.into();
        if self.defers {
            self.defer(Effect::Persist(write));
        } else {
            self.world.write(self.process, write, self.input_record, self.trace);
            self.defers = self.world.processes[self.process.index()].disk.in_flight.is_some();
        }
    }
    fn note(&mut self, note: impl Into<NoteOf<M>>) {
        let note = note.into();
        if self.defers {
            self.defer(Effect::Note(note));
        } else if let Some(anchored_notes) =
            self.world.announce(self.process, note, self.input_record, self.trace)
        {
            self.anchored_notes.push(anchored_notes);
        }
    }
    fn connect(&mut self, peer: ProcessId, number: u64, keepalive: Keepalive) {
        let is_sender = self.sender == Some(peer);
        let incarnation = if is_sender {
            self.world.sender_incarnation
        } else {
            self.world.processes[peer.index()].incarnation
        };
        self.world.used(peer);
        self.world.connect(self.process, (peer, incarnation, number), keepalive, self.input_record);
    }
    fn disconnect(&mut self, peer: ProcessId, number: u64) {
        self.world.disconnect(self.process, peer, number, self.input_record);
    }
}
