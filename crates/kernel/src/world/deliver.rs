//! Delivery of inputs to machines.

use std::rc::Rc;

use super::effects::WorldOutbox;
use super::{Envelope, Payload, TimerOf, TypesOf, World};
use crate::plan::ProcessId;
use crate::process::Pending;
use crate::queue::{Due, Seq};
use crate::{Health, Input, InputKind, Machine, Now, Record, RecordId, RecordKind, SimTime, Trace};

impl<M: Machine> World<M> {
    /// Handles a timer's queue entry. Returns true if the timer fired.
    pub(super) fn on_timer_due(
        &mut self,
        process: ProcessId,
        slot: usize,
        seq: Seq,
        trace: &mut Trace<TypesOf<M>>,
    ) -> bool {
        let state = &mut self.processes[process.index()];
        let is_held = state.holds_inputs(self.now);
        let Some(timer) = state.timers.get_mut(slot) else { return false };
        if timer.queued != self.now {
            return false; // Stale: another entry is valid.
        }
        timer.queued = SimTime::NEVER;
        let Some(due) = timer.due else { return false };
        let segment = self.hosts[state.host.index()].clock.segment();
        let early = segment.mono_at(self.now) < due;
        if early || timer.seq != seq {
            // The timer was armed again after this entry was made, for a later time or behind other
            // events.
            let at = if early { segment.when_mono(due) } else { self.now };
            if at < SimTime::NEVER {
                timer.queued = at;
                self.queue.push(at, timer.seq, Due::Timer(process, slot));
            }
            return false;
        }
        state.last_event.happens(self.now);
        if is_held {
            timer.held = true;
            state.inbox.push_back(Pending::Timer(slot));
            return false;
        }
        self.take_timer(process, slot, trace);
        true
    }

    fn take_timer(&mut self, process: ProcessId, slot: usize, trace: &mut Trace<TypesOf<M>>) {
        let timer = &mut self.processes[process.index()].timers[slot];
        timer.due = None;
        let (name, cause) = (timer.name, timer.cause);
        self.deliver(process, InputKind::Timer(name), cause, Input::Timer(name), trace);
    }

    /// Handles the first input in the inbox of a process. Returns true if anything happened.
    pub(super) fn on_inbox_due(&mut self, process: ProcessId, trace: &mut Trace<TypesOf<M>>) -> bool {
        let state = &mut self.processes[process.index()];
        if state.health() != Health::Running {
            return false;
        }
        let acted = match state.inbox.pop_front() {
            None => return false,
            Some(Pending::Boot(cause)) => {
                self.deliver(process, InputKind::Boot, cause, Input::Boot, trace);
                true
            }
            Some(Pending::Timer(slot)) => {
                state.timers[slot].held = false;
                self.take_timer(process, slot, trace);
                true
            }
            Some(Pending::Envelope(slot)) => self.on_message_due(slot, trace),
            Some(Pending::Closed(id, cause)) => self.closed(id, cause, trace),
        };
        self.schedule_inbox(process);
        acted
    }

    /// Handles the arrival of a message. Returns true if anything happened.
    pub(super) fn on_message_due(&mut self, slot: usize, trace: &mut Trace<TypesOf<M>>) -> bool {
        let envelope = &self.in_transit[slot];
        let addressee = if envelope.refused { envelope.from } else { envelope.to };
        self.used(addressee);
        let health = self.health(addressee);
        if self.processes[addressee.index()].holds_inputs(self.now) {
            self.processes[addressee.index()].inbox.push_back(Pending::Envelope(slot));
            return false;
        }
        let envelope = self.in_transit.remove(slot);
        if envelope.refused {
            let Envelope { from, incarnation, to, msg, sent, .. } = envelope;
            if !self.is_current(from, incarnation) {
                return false;
            }
            self.deliver(from, InputKind::Refused, sent, Input::Refused { to, msg: &msg }, trace);
        } else if health == Health::Down {
            self.drop_message(envelope, trace);
        } else {
            let Envelope { from, incarnation, to, msg, sent, .. } = envelope;
            self.sender_incarnation = incarnation;
            self.deliver(to, InputKind::Message, sent, Input::Message { from, msg: &msg }, trace);
        }
        true
    }

    /// Handles a payload that is due. Returns true if anything happened.
    pub(super) fn on_payload_due(&mut self, slot: usize, trace: &mut Trace<TypesOf<M>>) -> bool {
        match self.payloads.remove(slot) {
            Payload::DiskDone { process, incarnation } => {
                self.used(process);
                self.is_current(process, incarnation) && {
                    self.write_done(process, trace);
                    true
                }
            }
            Payload::Backup(fault) => {
                self.take_backup(fault);
                true
            }
            Payload::BeginFault(fault, cause) => {
                self.begin_fault(fault, cause, trace);
                self.update_monitors();
                true
            }
            Payload::EndFault(fault, cause) => {
                self.end_fault(fault, cause, trace);
                self.update_monitors();
                true
            }
            Payload::Probe(id) => {
                self.probe(id);
                false
            }
            Payload::RetransmitClose(id, cause) => {
                self.retransmit_close(id, cause);
                false
            }
            Payload::Closed(id, cause) => self.closed(id, cause, trace),
        }
    }

    fn is_current(&self, process: ProcessId, incarnation: u32) -> bool {
        self.processes[process.index()].is_current(incarnation)
    }

    /// Drops a message for a process that is down. The sender gets an error if the host is still up.
    pub(super) fn drop_message(&mut self, mut envelope: Envelope<TypesOf<M>>, trace: &mut Trace<TypesOf<M>>) {
        self.record(envelope.to, envelope.sent, || RecordKind::Dropped, trace);
        if envelope.from == ProcessId::NONE {
            return; // An operator's command has no sender to notify.
        }
        let (here, there) = (self.host_of(envelope.to), self.host_of(envelope.from));
        self.links.used(here, there, self.now);
        if self.processes[envelope.to.index()].host_answers() && !self.links.is_cut(here, there) {
            envelope.refused = true;
            self.post(self.now + self.links.return_delay(there, here), envelope);
        }
    }

    /// Adds a record. `what` is called only after capacity is reserved, because records are large
    /// and should be constructed in place.
    #[inline(always)]
    pub(super) fn record(
        &mut self,
        process: ProcessId,
        cause: RecordId,
        what: impl FnOnce() -> RecordKind<TypesOf<M>>,
        trace: &mut Trace<TypesOf<M>>,
    ) -> RecordId {
        if !trace.is_complete() {
            return if trace.is_off() {
                RecordId::NONE
            } else {
                self.record_selected(process, cause, what(), trace)
            };
        }
        trace.reserve_one();
        let state = &mut self.processes[process.index()];
        let id = trace.push(Record { at: self.now, process, cause, previous: state.last, what: what() });
        state.last = id;
        id
    }

    /// Adds a record to a filtered trace, if the filter selects it.
    #[inline(never)]
    fn record_selected(
        &mut self,
        process: ProcessId,
        cause: RecordId,
        what: RecordKind<TypesOf<M>>,
        trace: &mut Trace<TypesOf<M>>,
    ) -> RecordId {
        let state = &self.processes[process.index()];
        // Only this record tells when a pause before a send has stopped its process.
        let begins_pause = matches!(what, RecordKind::Input(_))
            && (!state.pauses_before_send.is_empty() || state.pause_count > 0);
        if !begins_pause && !trace.selects(&what, cause) {
            return RecordId::NONE;
        }
        let previous = self.processes[process.index()].last;
        let id = trace.push(Record { at: self.now, process, cause, previous, what });
        self.processes[process.index()].last = id;
        id
    }

    pub(super) fn deliver(
        &mut self,
        process: ProcessId,
        took: InputKind<TimerOf<M>>,
        cause: RecordId,
        input: Input<'_, TypesOf<M>>,
        trace: &mut Trace<TypesOf<M>>,
    ) {
        self.inputs_taken += 1;
        self.latest_taker = process;
        self.used(process);
        let input_record = self.record(process, cause, || RecordKind::Input(took), trace);
        let index = process.index();
        let segment = self.hosts[self.processes[index].host.index()].clock.segment();
        let now = Now { mono: segment.mono_at(self.now), wall: segment.wall_at(self.now) };
        let state = &mut self.processes[index];
        if !state.pauses_before_send.is_empty() {
            state.stopped_at = Some(self.now);
            state.pause_count += state.pauses_before_send.len() as u16;
            state.pauses_before_send.clear();
        }
        let defers = state.pause_count > 0 || state.disk.in_flight.is_some() || !state.backlog.is_empty();
        // Move the machines out of the world, so that the machine and the world can be borrowed
        // mutably at the same time.
        let mut machines = std::mem::take(&mut self.machines);
        let sender = match input {
            Input::Message { from, .. } => Some(from),
            Input::Boot | Input::Refused { .. } | Input::Timer(_) | Input::Closed { .. } => None,
        };
        let mut outbox = WorldOutbox {
            world: self,
            trace,
            process,
            input_record,
            defers,
            sender,
            anchored_notes: Vec::new(),
        };
        Rc::make_mut(&mut machines[index]).on(input, now, &mut outbox);
        let anchored_notes = outbox.anchored_notes;
        // The temporary list is empty, so skip its destructor.
        std::mem::forget(std::mem::replace(&mut self.machines, machines));
        for (event_name, noted) in anchored_notes {
            self.schedule_anchored_faults(process, event_name, noted);
        }
    }
}
