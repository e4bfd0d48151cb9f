//! The world: takes the next event from the queue, delivers it to its process, and carries out the
//! resulting effects.

mod connections;
mod deliver;
mod effects;
mod faults;
mod host_probes;
mod monitors;
mod planning;
mod rounds;
mod targets;

use std::ops::Range;
use std::rc::Rc;

use slab::Slab;

pub(crate) use self::monitors::Monitors;
use crate::linear::LastEvent;
use crate::link::Links;
use crate::plan::{HostId, Plan, ProcessId};
use crate::process::Process;
use crate::queue::{Due, Queue, Rank};
use crate::{
    Anchor, Clock, Fault, FaultId, Health, Machine, MachineTypes, Now, Rate, RecordId, Rng, SimTime, Span,
    StartReason, Stream, Trace,
};

/// Queued event other than a timer or a message.
#[derive(Clone, Debug)]
enum Payload {
    DiskDone {
        process: ProcessId,
        incarnation: u32,
    },
    Backup(FaultId),
    BeginFault(FaultId, RecordId),
    EndFault(FaultId, RecordId),
    /// Keepalive probe of the connection with this ID.
    Probe(u32),
    /// Close notification: the ID of the connection, and the record that caused the close.
    Closed(u32, RecordId),
    /// Another attempt to send such a notification.
    RetransmitClose(u32, RecordId),
}

/// Message in transit.
#[derive(Clone, Debug)]
struct Envelope<D: MachineTypes> {
    from: ProcessId,
    /// Incarnation of the sender. Only this incarnation learns of a refusal.
    incarnation: u32,
    to: ProcessId,
    msg: D::Msg,
    sent: RecordId,
    /// The message was refused and is on its way back to its sender.
    refused: bool,
}

/// Parts of the plan that no event changes.
#[derive(Clone, Debug)]
struct StaticPlan<M: Machine> {
    host_connections: Range<u64>,
    probe_relays: Vec<ProcessId>,
    /// Processes that share their faults.
    joined: Vec<ProcessId>,
    close_retransmission: crate::Span,
    reset_connection: Option<u64>,
    seed: u64,
    horizon: SimTime,
    /// Machines as planned, before their first start.
    initial_machines: Rc<[M]>,
    faults: Vec<Fault<M::Types>>,
    /// Operator's commands.
    commands: Vec<<M::Types as MachineTypes>::Msg>,
    rates: Vec<Rate>,
}

/// Current state of a host.
#[derive(Clone, Debug)]
struct Host {
    clock: Clock,
    /// Number of active suspensions.
    suspensions: u16,
    /// Active clock drift faults; the latest is last.
    rates: Vec<(FaultId, Rate)>,
}

/// Fault that waits for an event.
#[derive(Clone, Debug)]
struct AnchoredFault<Role> {
    fault: FaultId,
    anchor: Anchor<Role>,
    seen: u32,
    last_seen: LastEvent,
}

/// Processes, host and links that a fault affects.
#[derive(Clone, Default, Debug)]
struct Affected {
    processes: Rc<[ProcessId]>,
    host: Option<HostId>,
    links: Rc<[(HostId, HostId)]>,
    /// Process whose backup a restore gives to all targets.
    source: Option<ProcessId>,
}

/// Active fault, with everything that must be undone when it ends.
#[derive(Clone, Debug)]
struct ActiveFault {
    fault: FaultId,
    affected: Affected,
}

/// Disks of all processes at the time of a restore's backup.
#[derive(Clone, Debug)]
struct Backup<D: MachineTypes> {
    fault: FaultId,
    disks: Vec<Rc<D::Disk>>,
}

/// Complete mutable state of a simulation. To take a snapshot, clone it. Machines are copied only
/// when they change after that. Continue a clone with a clone of its trace, because the state
/// refers to records as causes, or with [`Trace::off`].
///
/// Events that are due at the same time are handled in this order: begins and ends of faults, then
/// starts of processes and inputs that waited in an inbox, then all others in the order in which
/// they were sent or armed.
#[derive(Clone, Debug)]
pub struct World<M: Machine> {
    now: SimTime,
    inputs_taken: u64,
    /// Process that took the latest input.
    latest_taker: ProcessId,
    queue: Queue,
    /// Messages in transit. Stored apart from other payloads, because most queue entries are
    /// messages, and smaller values are cheaper to move.
    in_transit: Slab<Envelope<M::Types>>,
    payloads: Slab<Payload>,
    machines: Vec<Rc<M>>,
    processes: Vec<Process<M::Types>>,
    hosts: Vec<Host>,
    links: Links,
    anchored_faults: Vec<AnchoredFault<<M::Types as MachineTypes>::Role>>,
    active_faults: Vec<ActiveFault>,
    backups: Vec<Backup<M::Types>>,
    /// Ends of connections. Empty in most simulations.
    ends: Vec<connections::End>,
    host_probes: Vec<host_probes::HostProbe>,
    /// Last event that woke the probes of hosts, or changed a clock by which they are timed.
    host_probes_timed: LastEvent,
    monitors: Monitors,
    /// Last event that changed or asked the monitors.
    monitors_used: LastEvent,
    next_end: u32,
    /// Incarnation of the sender of the latest message.
    sender_incarnation: u32,
    static_plan: Rc<StaticPlan<M>>,
}

type TypesOf<M> = <M as Machine>::Types;
type MsgOf<M> = <<M as Machine>::Types as MachineTypes>::Msg;
type NoteOf<M> = <<M as Machine>::Types as MachineTypes>::Note;
type RoleOf<M> = <<M as Machine>::Types as MachineTypes>::Role;
type TimerOf<M> = <<M as Machine>::Types as MachineTypes>::Timer;

/// Purpose of the random streams of processes. Links use smaller numbers.
const PROCESS_DRAWS: u64 = 100;

impl<M: Machine> World<M> {
    /// Creates a world at time zero, with all events of the plan scheduled.
    pub fn new(plan: Plan<M>) -> Self {
        let Plan {
            seed,
            horizon,
            hosts,
            processes,
            initial_machines,
            links,
            all_links,
            retransmissions,
            close_retransmission,
            reset_connection,
            host_connections,
            probe_relays,
            monitors,
            joined,
            faults,
            commands,
        } = plan;
        let mut world = Self {
            now: SimTime::ZERO,
            inputs_taken: 0,
            latest_taker: ProcessId(0),
            queue: Queue::default(),
            in_transit: Slab::new(),
            payloads: Slab::new(),
            machines: Vec::with_capacity(initial_machines.len()),
            processes: processes.iter().map(|spec| Process::new(spec.host, spec.disk_latency)).collect(),
            hosts: hosts
                .iter()
                .map(|spec| Host {
                    clock: Clock::new(spec.mono, spec.wall, spec.rate),
                    suspensions: 0,
                    rates: Vec::new(),
                })
                .collect(),
            links: Links::new(hosts.len(), seed, all_links, &links, &retransmissions),
            anchored_faults: Vec::new(),
            active_faults: Vec::new(),
            backups: Vec::new(),
            ends: Vec::new(),
            host_probes: Vec::new(),
            monitors,
            monitors_used: LastEvent::default(),
            host_probes_timed: LastEvent::default(),
            next_end: 0,
            sender_incarnation: 0,
            static_plan: Rc::new(StaticPlan {
                close_retransmission,
                reset_connection,
                seed,
                horizon,
                initial_machines: initial_machines.into(),
                faults,
                commands,
                host_connections,
                probe_relays,
                joined,
                rates: hosts.iter().map(|spec| spec.rate).collect(),
            }),
        };
        for number in 0..world.static_plan.faults.len() {
            world.schedule_fault(FaultId(number as u16));
        }
        for index in 0..world.processes.len() {
            let process = ProcessId(index as u16);
            let machine = world.started(process, StartReason::First);
            world.machines.push(Rc::new(machine));
            world.schedule_inbox(process);
        }
        world
    }

    fn started(&self, process: ProcessId, start: StartReason) -> M {
        let state = &self.processes[process.index()];
        let owner = u64::from(process.0) << 32 | u64::from(state.incarnation);
        let rng = Rng::new(Stream::new(self.static_plan.seed, PROCESS_DRAWS, owner));
        self.static_plan.initial_machines[process.index()].start(&state.disk.content, start, rng)
    }

    fn schedule(&mut self, at: SimTime, rank: Rank, payload: Payload) {
        let slot = self.payloads.insert(payload);
        let seq = self.queue.next_seq(rank);
        self.queue.push(at, seq, Due::Payload(slot));
    }

    #[inline(always)]
    fn post(&mut self, at: SimTime, envelope: Envelope<M::Types>) {
        let slot = self.in_transit.insert(envelope);
        let seq = self.queue.next_seq(Rank::Other);
        self.queue.push(at, seq, Due::Envelope(slot));
    }

    /// Schedules the next input of the inbox if the process can run.
    fn schedule_inbox(&mut self, process: ProcessId) {
        let state = &self.processes[process.index()];
        if state.health() == Health::Running && !state.inbox.is_empty() {
            let seq = self.queue.next_seq(Rank::Inbox);
            self.queue.push(self.now, seq, Due::Inbox(process));
        }
    }

    /// Handles the next event. If none is due before the end of the simulation, advances to the end
    /// and returns false.
    pub fn step(&mut self, trace: &mut Trace<M::Types>) -> bool {
        self.step_until(self.static_plan.horizon, trace)
    }

    /// Handles all events up to and including `until`, then advances to `until`.
    pub fn run_until(&mut self, until: SimTime, trace: &mut Trace<M::Types>) {
        while self.step_until(until, trace) {}
    }

    /// Handles the next event that is due up to and including `until`. If there is none, advances
    /// to `until` and returns false.
    pub fn step_until(&mut self, until: SimTime, trace: &mut Trace<M::Types>) -> bool {
        let until = until.min(self.static_plan.horizon);
        if self.now == SimTime::ZERO && self.inputs_taken == 0 && trace.clocks().is_empty() {
            self.record_initial_clocks(trace);
        }
        loop {
            match self.queue.next_at() {
                Some(at) if at <= until => {}
                Some(_) | None => {
                    self.queue.keep_after(until);
                    self.now = self.now.max(until);
                    return false;
                }
            }
            let (at, seq, due) = self.queue.pop().expect("the queue has a next entry");
            self.now = at;
            let acted = match due {
                Due::Timer(process, slot) => self.on_timer_due(process, slot, seq, trace),
                Due::Envelope(slot) => {
                    if !self.ends.is_empty() {
                        self.update_connections(slot);
                    }
                    self.on_message_due(slot, trace)
                }
                Due::Payload(slot) => self.on_payload_due(slot, trace),
                Due::Inbox(process) => self.on_inbox_due(process, trace),
            };
            if acted {
                return true;
            }
        }
    }

    fn record_initial_clocks(&self, trace: &mut Trace<M::Types>) {
        for (index, host) in self.hosts.iter().enumerate() {
            trace.push_clock_segment(HostId(index as u16), *host.clock.segment());
        }
    }

    /// Records that the current event uses a process.
    #[inline]
    fn used(&self, process: ProcessId) {
        self.processes[process.index()].last_event.happens(self.now);
    }

    /// Records that the current event uses every process.
    #[cold]
    fn used_all(&self) {
        for process in &self.processes {
            process.last_event.happens(self.now);
        }
    }

    /// Reports if anything can arrive on a link.
    fn can_deliver(&self, from: HostId, to: HostId) -> bool {
        self.links.used(from, to, self.now);
        self.links.can_deliver(from, to)
    }

    /// Returns the current true time.
    pub fn now(&self) -> SimTime {
        self.now
    }
    /// Returns the time of the next queue entry, if any.
    pub fn next_at(&self) -> Option<SimTime> {
        self.queue.next_at()
    }
    /// Returns the number of inputs that all processes have received so far.
    pub fn inputs_taken(&self) -> u64 {
        self.inputs_taken
    }

    /// Returns the process that took the latest input.
    pub fn latest_taker(&self) -> ProcessId {
        self.latest_taker
    }
    /// Returns the number of processes.
    pub fn process_count(&self) -> usize {
        self.processes.len()
    }
    /// Returns the machine of a process. For a crashed process, returns its state at the crash.
    pub fn machine(&self, process: ProcessId) -> &M {
        &self.machines[process.index()]
    }
    /// Reports if a process runs, is paused, or is down.
    pub fn health(&self, process: ProcessId) -> Health {
        self.processes[process.index()].health()
    }
    /// Returns the disk content that a process would read if it started now.
    pub fn disk(&self, process: ProcessId) -> &<M::Types as MachineTypes>::Disk {
        &self.processes[process.index()].disk.content
    }
    /// Returns the number of inputs in a process's inbox.
    pub fn inputs_waiting(&self, process: ProcessId) -> usize {
        self.processes[process.index()].inbox.len()
    }
    /// Returns the number of queue entries and of waiting inputs and effects. Measures how much a
    /// clone of the world copies in addition to the processes.
    pub fn pending_count(&self) -> usize {
        let of_processes = self.processes.iter().map(|process| process.inbox.len() + process.backlog.len());
        self.queue.len() + of_processes.sum::<usize>()
    }
    /// Returns the host of a process.
    pub fn host_of(&self, process: ProcessId) -> HostId {
        self.processes[process.index()].host
    }
    /// Returns the clocks of a host.
    pub fn clock(&self, host: HostId) -> &Clock {
        &self.hosts[host.index()].clock
    }
    /// Returns the current readings of a process's host.
    pub fn readings(&self, process: ProcessId) -> Now {
        let segment = self.hosts[self.host_of(process).index()].clock.segment();
        Now { mono: segment.mono_at(self.now), wall: segment.wall_at(self.now) }
    }
    /// Reports if a partition currently blocks the link from one host to another.
    pub fn is_cut(&self, from: HostId, to: HostId) -> bool {
        self.links.is_cut(from, to)
    }
    /// Returns the true time at which a timer fires if its host's clock keeps its current rate.
    /// `None`: the timer is not armed.
    pub fn timer_due(&self, process: ProcessId, timer: <M::Types as MachineTypes>::Timer) -> Option<SimTime> {
        let state = &self.processes[process.index()];
        let due = state.timers.iter().find(|armed| armed.name == timer)?.due?;
        Some(self.hosts[state.host.index()].clock.segment().when_mono(due))
    }
    /// Returns the write latency of a process's disk.
    pub fn disk_latency(&self, process: ProcessId) -> Span {
        self.processes[process.index()].disk.latency
    }
}
