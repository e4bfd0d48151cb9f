//! The interface between a process's software and the world: a machine takes one input at a time
//! and returns effects.

use std::fmt::Debug;
use std::marker::PhantomData;

use crate::{Mono, ProcessId, Rng, Span, Wall};

/// The message, timer, disk and note types that all processes of one world share.
pub trait MachineTypes: Clone + Debug + 'static {
    /// Messages that processes send each other.
    type Msg: Clone + Debug;
    /// Names of a process's timers. Each name can be armed once at a time.
    type Timer: Copy + PartialEq + Debug;
    /// One change to the disk.
    type Write: Clone + Debug;
    /// Complete content of a process's disk.
    type Disk: DiskState<Self::Write>;
    /// Observations for the trace. Processes never receive them.
    type Note: Clone + Debug;
    /// Roles by which a fault can select its target, such as a leader.
    type Role: Copy + PartialEq + Debug;

    /// Returns the kind of a message, so that a link fault can affect messages of one kind only.
    fn message_kind(_msg: &Self::Msg) -> Option<&'static str> {
        None
    }

    /// Returns the event name of a note, so that faults can be anchored to it. `None`: no fault
    /// can.
    fn event_name(_note: &Self::Note) -> Option<EventName> {
        None
    }
}

/// Name of an event that a fault can be anchored to, such as "checks" or "acquires".
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct EventName(pub &'static str);

/// Disk content to which writes are applied one after the other.
pub trait DiskState<Write>: Clone + Default + Debug {
    /// Applies one write.
    fn apply_write(&mut self, write: &Write);
}
impl<Write> DiskState<Write> for () {
    fn apply_write(&mut self, _write: &Write) {}
}

/// Readings of a host's two clocks.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Now {
    /// Monotonic clock: drifts, but never jumps.
    pub mono: Mono,
    /// Wall clock: drifts, and can jump.
    pub wall: Wall,
}

/// Settings of a connection's keepalive, as in TCP. The host uses it to detect that its peer is
/// gone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Keepalive {
    /// Silence after which the host sends the first probe.
    pub idle: Span,
    /// Interval between probes while none is answered.
    pub interval: Span,
    /// Number of unanswered probes after which the host closes the connection.
    pub count: u32,
}

/// One input of a machine. Messages are borrowed, because copying them from layer to layer would
/// cost more than handling most of them.
#[derive(Debug)]
pub enum Input<'a, D: MachineTypes> {
    /// The process started, for the first time or after a crash.
    Boot,
    /// A message arrived.
    Message {
        /// Sender of the message.
        from: ProcessId,
        /// Content of the message.
        msg: &'a D::Msg,
    },
    /// A message was refused: no process listens at the destination, or a firewall rejected it.
    Refused {
        /// Intended receiver of the message.
        to: ProcessId,
        /// Content of the message.
        msg: &'a D::Msg,
    },
    /// An armed timer fired.
    Timer(D::Timer),
    /// A connection was closed, because this host found that the other end is gone.
    Closed {
        /// Process at the other end.
        peer: ProcessId,
        /// Number under which this process opened the connection.
        number: u64,
    },
}

// Implemented by hand, because `derive` would require `D: Clone` and `D: Copy`.
impl<D: MachineTypes> Clone for Input<'_, D> {
    fn clone(&self) -> Self {
        *self
    }
}
impl<D: MachineTypes> Copy for Input<'_, D> {}

/// Reason for which a machine starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StartReason {
    /// The world begins.
    First,
    /// The process restarts after a crash, from its own disk.
    Restart,
    /// The same after its host has lost power, and with it all that was only in the memory of the operating system.
    PowerOn,
    /// The process starts from a backup that replaced its disk.
    Restored,
}

/// Action that a machine requests. Effects are carried out in order. After a `Persist`, sends and
/// notes wait until the disk has completed the write. Timers and connections belong to the host and
/// take effect immediately.
#[derive(Clone, Debug)]
pub enum Effect<D: MachineTypes> {
    /// Sends a message.
    Send {
        /// Receiver of the message.
        to: ProcessId,
        /// Content of the message.
        msg: D::Msg,
    },
    /// Arms a timer, or re-arms it.
    Arm {
        /// Name of the timer.
        timer: D::Timer,
        /// Reading of the monotonic clock at which the timer fires.
        due: Mono,
    },
    /// Disarms a timer. Does nothing if the timer is not armed.
    Disarm(D::Timer),
    /// Writes to the disk.
    Persist(D::Write),
    /// Adds a note to the trace.
    Note(D::Note),
    /// Opens this process's end of a connection.
    Connect {
        /// Process at the other end.
        peer: ProcessId,
        /// Number that identifies the connection.
        number: u64,
        /// Settings by which the host detects a dead peer.
        keepalive: Keepalive,
    },
    /// Closes a connection.
    Disconnect {
        /// Process at the other end.
        peer: ProcessId,
        /// Number under which the connection was opened.
        number: u64,
    },
}

/// Software of one process: a state, and a function from that state and one input to effects.
pub trait Machine: Clone + Debug {
    /// Types of the messages, timers, writes and notes that this machine uses.
    type Types: MachineTypes;

    /// Handles one input. `now` holds the readings of the process's own host.
    fn on(&mut self, input: Input<'_, Self::Types>, now: Now, out: &mut impl Outbox<Self::Types>);

    /// Returns the machine in its state after a start. `self` is the machine as planned:
    /// configuration survives a crash, memory does not. `disk` is the content that survived.
    fn start(&self, disk: &<Self::Types as MachineTypes>::Disk, start: StartReason, rng: Rng) -> Self;

    /// Returns a rank if this process believes that it has `role` now, otherwise `None`. Among
    /// several such processes a fault selects the one with the highest rank, so a leader returns
    /// its term. Only faults call this function; protocols never do.
    fn role_rank(&self, _role: <Self::Types as MachineTypes>::Role) -> Option<u64> {
        None
    }

    /// Returns the rounds that this timer begins at `now`, if they are quiet as far as this machine is concerned. Only
    /// [`World::skip_quiet_rounds`](crate::World::skip_quiet_rounds) calls this and the next two functions.
    fn quiet_rounds(
        &self,
        _timer: <Self::Types as MachineTypes>::Timer,
        _now: Mono,
    ) -> Option<QuietRounds<'_>> {
        None
    }

    /// Returns true if the rounds of `sender` are also quiet for this machine.
    fn answers_quietly(&self, _sender: &Self) -> bool {
        false
    }

    /// Prepares for a next round that comes this much later, as if the rounds in between had happened.
    fn skip_rounds(&mut self, _skipped: Span) {}
}

/// Periodic exchanges, such as heartbeats, in which a process sends one message to each other member, and each answers
/// once. They make no notes and no writes, and each round replaces all that the one before has changed.
#[derive(Clone, Copy, Debug)]
pub struct QuietRounds<'a> {
    /// Time between the beginnings of two rounds, on the sender's clock.
    pub period: Span,
    /// The sender and its peers.
    pub members: &'a [ProcessId],
}

/// Receives the effects of a machine, or of a part of a machine, in order.
pub trait Outbox<D: MachineTypes> {
    /// Sends a message.
    fn send(&mut self, to: ProcessId, msg: impl Into<D::Msg>);
    /// Arms a timer that fires when the monotonic clock reads `due`.
    fn arm(&mut self, timer: D::Timer, due: Mono);
    /// Disarms a timer.
    fn disarm(&mut self, timer: D::Timer);
    /// Writes to the disk.
    fn persist(&mut self, write: impl Into<D::Write>);
    /// Adds a note to the trace.
    fn note(&mut self, note: impl Into<D::Note>);
    /// Opens an end of a connection to `peer`, and replaces an open one with the same number.
    /// [`Input::Closed`] reports the number when the other end is gone. While the machine handles a
    /// message from `peer`, the connection goes to the incarnation of `peer` that sent the message,
    /// otherwise to the current one.
    fn connect(&mut self, peer: ProcessId, number: u64, keepalive: Keepalive);
    /// Closes a connection. Does nothing if it is not open.
    fn disconnect(&mut self, peer: ProcessId, number: u64);
}

/// Collects effects in a list. For running a machine without a world.
#[derive(Clone, Debug)]
pub struct Effects<D: MachineTypes>(pub Vec<Effect<D>>);

impl<D: MachineTypes> Default for Effects<D> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<D: MachineTypes> Outbox<D> for Effects<D> {
    #[inline]
    fn send(&mut self, to: ProcessId, msg: impl Into<D::Msg>) {
        self.0.push(Effect::Send { to, msg: msg.into() });
    }
    #[inline]
    fn arm(&mut self, timer: D::Timer, due: Mono) {
        self.0.push(Effect::Arm { timer, due });
    }
    #[inline]
    fn disarm(&mut self, timer: D::Timer) {
        self.0.push(Effect::Disarm(timer));
    }
    #[inline]
    fn persist(&mut self, write: impl Into<D::Write>) {
        self.0.push(Effect::Persist(write.into()));
    }
    #[inline]
    fn note(&mut self, note: impl Into<D::Note>) {
        self.0.push(Effect::Note(note.into()));
    }
    fn connect(&mut self, peer: ProcessId, number: u64, keepalive: Keepalive) {
        self.0.push(Effect::Connect { peer, number, keepalive });
    }
    fn disconnect(&mut self, peer: ProcessId, number: u64) {
        self.0.push(Effect::Disconnect { peer, number });
    }
}

/// Types of a whole machine into which the types of its part `Inner` can be converted.
pub(crate) trait Includes<Inner: MachineTypes>:
    MachineTypes<
        Msg: From<Inner::Msg>,
        Timer: From<Inner::Timer>,
        Write: From<Inner::Write>,
        Note: From<Inner::Note>,
    >
{
}
impl<Inner: MachineTypes, D> Includes<Inner> for D where
    D: MachineTypes<
            Msg: From<Inner::Msg>,
            Timer: From<Inner::Timer>,
            Write: From<Inner::Write>,
            Note: From<Inner::Note>,
        >
{
}

/// Passes the effects of a part to the outbox of the whole machine, and converts their types.
///
/// For example, a server that contains a consensus module calls it with `MapOutbox::new(out)`.
pub struct MapOutbox<'a, Outer, O: ?Sized>(&'a mut O, PhantomData<Outer>);

impl<'a, Outer, O: ?Sized> MapOutbox<'a, Outer, O> {
    /// Creates an outbox that passes effects on to `out`.
    pub fn new(out: &'a mut O) -> Self {
        Self(out, PhantomData)
    }
}

impl<Inner: MachineTypes, Outer: Includes<Inner>, O: Outbox<Outer> + ?Sized> Outbox<Inner>
    for MapOutbox<'_, Outer, O>
{
    #[inline]
    fn send(&mut self, to: ProcessId, msg: impl Into<Inner::Msg>) {
        self.0.send(to, msg.into());
    }
    #[inline]
    fn arm(&mut self, timer: Inner::Timer, due: Mono) {
        self.0.arm(timer.into(), due);
    }
    #[inline]
    fn disarm(&mut self, timer: Inner::Timer) {
        self.0.disarm(timer.into());
    }
    #[inline]
    fn persist(&mut self, write: impl Into<Inner::Write>) {
        self.0.persist(write.into());
    }
    #[inline]
    fn note(&mut self, note: impl Into<Inner::Note>) {
        self.0.note(note.into());
    }
    fn connect(&mut self, peer: ProcessId, number: u64, keepalive: Keepalive) {
        self.0.connect(peer, number, keepalive);
    }
    fn disconnect(&mut self, peer: ProcessId, number: u64) {
        self.0.disconnect(peer, number);
    }
}
