//! State of a process around its machine: health, timers, waiting inputs and effects, and disk.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::linear::{LastEvent, keep_order};
use crate::queue::Seq;
use crate::{Effect, FailureMode, FaultId, HostId, MachineTypes, Mono, RecordId, SimTime, Span, StartReason};

/// State in which a process handles, delays or drops its inputs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Health {
    /// Running: inputs are handled.
    Running,
    /// Paused, or its host is suspended: inputs wait.
    Paused,
    /// Crashed: messages that arrive are dropped.
    Down,
}

/// One timer of a process.
#[derive(Clone, Debug)]
pub(crate) struct Timer<D: MachineTypes> {
    pub(crate) name: D::Timer,
    pub(crate) due: Option<Mono>,
    /// Tie-breaker among events that are due at the same time; assigned when the timer is armed.
    pub(crate) seq: Seq,
    /// Time of the timer's valid queue entry. Entries with another time are stale. `NEVER`: no
    /// entry.
    pub(crate) queued: SimTime,
    /// The timer fired while the process was paused, and waits in the inbox.
    pub(crate) held: bool,
    /// Record of the input that armed the timer.
    pub(crate) cause: RecordId,
}

impl<D: MachineTypes> Timer<D> {
    /// Limits the [region](crate::Region) to simulations in which the timer has not fired yet. Call
    /// this before the timer is armed again or removed.
    #[inline]
    pub(crate) fn keep_pending(&self, now: Mono) {
        if let Some(due) = self.due {
            keep_order(due, now);
        }
    }
}

/// Input that waits until the process runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Pending {
    /// The start of the process, with the record that caused it.
    Boot(RecordId),
    Envelope(usize),
    Timer(usize),
    /// A connection was closed: its ID, and the record that caused the close.
    Closed(u32, RecordId),
}

/// A crash or a restore that keeps a process down.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Outage {
    pub(crate) fault: FaultId,
    /// Response of the host to connections for this process.
    pub(crate) mode: FailureMode,
    /// True if the fault has an end. A crash without an end is ended only by a restore.
    pub(crate) ends: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Process<D: MachineTypes> {
    pub(crate) host: HostId,
    /// Faults that keep the process down.
    pub(crate) down: Vec<Outage>,
    /// Number of active pauses and suspensions.
    pub(crate) pause_count: u16,
    /// Pauses that begin after the next input is handled, and hold back the resulting effects.
    pub(crate) pauses_before_send: Vec<FaultId>,
    /// Time of the input with which such a pause has begun, until the process resumes.
    pub(crate) stopped_at: Option<SimTime>,
    /// Incremented by each crash, so that messages and writes of an earlier incarnation are
    /// recognized.
    pub(crate) incarnation: u32,
    /// Reason with which the process starts when its outages have ended.
    pub(crate) next_start: StartReason,
    pub(crate) timers: Vec<Timer<D>>,
    pub(crate) inbox: VecDeque<Pending>,
    /// Effects that wait for the disk, or for the end of a pause.
    pub(crate) backlog: VecDeque<(Effect<D>, RecordId)>,
    pub(crate) disk: Disk<D>,
    pub(crate) last: RecordId,
    pub(crate) last_event: LastEvent,
}

#[derive(Clone, Debug)]
pub(crate) struct Disk<D: MachineTypes> {
    pub(crate) latency: Span,
    /// Content that the process would read.
    pub(crate) content: Rc<D::Disk>,
    /// Content that survives a crash, while the disk loses writes. `None`: everything survives.
    pub(crate) persisted: Option<Rc<D::Disk>>,
    /// Write that the disk is working on, with the record that caused it.
    pub(crate) in_flight: Option<(D::Write, RecordId)>,
    /// Number of active disk stalls.
    pub(crate) stalls: u16,
    /// Number of active faults that make the disk lose writes.
    pub(crate) write_loss_faults: u16,
    /// The latency of the write in flight has passed, but a stall or a suspension delays its
    /// completion.
    pub(crate) write_is_late: bool,
}

impl<D: MachineTypes> Process<D> {
    /// Number of timers below which each keeps a slot of its own.
    const OWN_SLOTS: usize = 16;

    /// Creates a process that is about to start for the first time.
    pub(crate) fn new(host: HostId, disk_latency: Span) -> Self {
        Self {
            host,
            down: Vec::new(),
            pause_count: 0,
            pauses_before_send: Vec::new(),
            stopped_at: None,
            incarnation: 0,
            next_start: StartReason::Restart,
            timers: Vec::new(),
            inbox: VecDeque::from([Pending::Boot(RecordId::NONE)]),
            backlog: VecDeque::new(),
            disk: Disk {
                latency: disk_latency,
                content: Rc::default(),
                persisted: None,
                in_flight: None,
                stalls: 0,
                write_loss_faults: 0,
                write_is_late: false,
            },
            last: RecordId::NONE,
            last_event: LastEvent::default(),
        }
    }

    pub(crate) fn health(&self) -> Health {
        if !self.down.is_empty() {
            Health::Down
        } else if self.pause_count > 0 {
            Health::Paused
        } else {
            Health::Running
        }
    }

    /// Returns true if an input has to wait in the inbox. A pause before a send lets the process take all inputs of one
    /// instant, because no start could select a later one of them.
    pub(crate) fn holds_inputs(&self, now: SimTime) -> bool {
        self.health() == Health::Paused && !(self.inbox.is_empty() && self.stopped_at == Some(now))
    }

    /// Reports if `incarnation` is the current incarnation and the process is up.
    pub(crate) fn is_current(&self, incarnation: u32) -> bool {
        self.incarnation == incarnation && self.down.is_empty()
    }

    /// Reports if the host refuses connections while the process is down. False if one of the
    /// crashes took the host down as well.
    pub(crate) fn host_answers(&self) -> bool {
        self.down.iter().all(|down| down.mode == FailureMode::Refused)
    }

    /// Returns the slot of the timer with this name, or allocates one.
    #[inline]
    pub(crate) fn slot_of(&mut self, name: D::Timer) -> usize {
        let own = self.timers.iter().position(|timer| timer.name == name);
        own.unwrap_or_else(|| self.allocate_slot(name))
    }

    #[cold]
    fn allocate_slot(&mut self, name: D::Timer) -> usize {
        // A disarmed timer leaves its entry in the queue. A timer with its own slot finds and
        // reuses that entry when it is armed again. Otherwise a timeout of one second that is armed
        // a thousand times per second would leave a thousand entries.
        let keeps_entries = self.timers.len() < Self::OWN_SLOTS;
        let is_free =
            |timer: &Timer<D>| timer.due.is_none() && !(keeps_entries && timer.queued < SimTime::NEVER);
        if let Some(slot) = self.timers.iter().position(is_free) {
            self.timers[slot].name = name;
            return slot;
        }
        self.timers.push(Timer {
            name,
            due: None,
            seq: Seq::NONE,
            queued: SimTime::NEVER,
            held: false,
            cause: RecordId::NONE,
        });
        self.timers.len() - 1
    }

    /// Removes a timer from the inbox, because it was disarmed or armed again.
    #[inline]
    pub(crate) fn remove_from_inbox(&mut self, slot: usize) {
        if self.timers[slot].held {
            self.remove_from_inbox_slow(slot);
        }
    }

    #[cold]
    fn remove_from_inbox_slow(&mut self, slot: usize) {
        self.timers[slot].held = false;
        self.inbox.retain(|held| *held != Pending::Timer(slot));
    }
}
