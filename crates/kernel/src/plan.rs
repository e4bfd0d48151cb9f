//! The plan of a simulation: hosts, processes, links and faults.

use std::rc::Rc;

use std::ops::Range;

use crate::link::LinkSpec;
use crate::world::Monitors;
use crate::{Fault, Machine, MachineTypes, Mono, Rate, SimTime, Span, Wall};

/// Maximum duration of a simulation: a week.
pub const HORIZON_MAX: Span = Span::from_secs(7 * 24 * 60 * 60);
/// Maximum number of hosts, and maximum number of processes.
pub const MEMBERS_MAX: usize = 256;

/// Index of a host. A host has its own clocks and network address.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct HostId(pub u16);

/// Index of a process. A process runs one machine on one host.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct ProcessId(pub u16);

impl HostId {
    pub(crate) const fn index(self) -> usize {
        self.0 as usize
    }
}
impl ProcessId {
    /// No process. Used for records of link faults, and as the sender of an operator's commands.
    pub const NONE: Self = Self(u16::MAX);

    /// Returns the index in the order in which the plan lists the processes.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// Initial state of a host.
#[derive(Clone, Debug)]
pub struct HostSpec {
    /// Display name.
    pub name: Rc<str>,
    /// Initial reading of the monotonic clock.
    pub mono: Mono,
    /// Initial reading of the wall clock.
    pub wall: Wall,
    /// Rate of both clocks while no fault changes it.
    pub rate: Rate,
}

impl HostSpec {
    /// Creates a host whose clocks start at zero and run at the nominal rate.
    pub fn new(name: &str) -> Self {
        Self { name: name.into(), mono: Mono::default(), wall: Wall::default(), rate: Rate::NOMINAL }
    }
}

/// Initial state of a process.
#[derive(Clone, Debug)]
pub struct ProcessSpec {
    /// Display name.
    pub name: Rc<str>,
    /// Host that runs the process.
    pub host: HostId,
    /// Time that the disk needs to complete a write.
    pub disk_latency: Span,
}

impl ProcessSpec {
    /// Creates a process whose disk completes writes immediately.
    pub fn new(name: &str, host: HostId) -> Self {
        Self { name: name.into(), host, disk_latency: Span::ZERO }
    }
}

/// Complete description of a simulation: hosts, links, processes with their machines, faults, and a
/// seed.
#[derive(Clone, Debug)]
pub struct Plan<M: Machine> {
    pub(crate) seed: u64,
    pub(crate) horizon: SimTime,
    pub(crate) hosts: Vec<HostSpec>,
    pub(crate) processes: Vec<ProcessSpec>,
    pub(crate) initial_machines: Vec<M>,
    pub(crate) links: Vec<(HostId, HostId, LinkSpec)>,
    pub(crate) all_links: LinkSpec,
    pub(crate) retransmissions: Vec<(HostId, HostId, Span)>,
    pub(crate) close_retransmission: Span,
    pub(crate) reset_connection: Option<u64>,
    pub(crate) host_connections: Range<u64>,
    pub(crate) probe_relays: Vec<ProcessId>,
    pub(crate) monitors: Monitors,
    pub(crate) joined: Vec<ProcessId>,
    pub(crate) faults: Vec<Fault<M::Types>>,
    pub(crate) commands: Vec<<M::Types as MachineTypes>::Msg>,
}

impl<M: Machine> Plan<M> {
    /// Latest end of a simulation: see [`HORIZON_MAX`].
    pub const HORIZON_MAX: SimTime = SimTime::from_micros(HORIZON_MAX.display_micros() as u64);

    /// Creates an empty plan that ends at `horizon`. Panics if `horizon` is later than
    /// [`Plan::HORIZON_MAX`].
    pub fn new(seed: u64, horizon: SimTime) -> Self {
        assert!(horizon <= Self::HORIZON_MAX, "a simulation lasts at most one week");
        Self {
            seed,
            horizon,
            hosts: Vec::new(),
            processes: Vec::new(),
            initial_machines: Vec::new(),
            links: Vec::new(),
            all_links: LinkSpec::default(),
            retransmissions: Vec::new(),
            close_retransmission: Span::ZERO,
            reset_connection: None,
            host_connections: 0..0,
            probe_relays: Vec::new(),
            monitors: Monitors::default(),
            joined: Vec::new(),
            faults: Vec::new(),
            commands: Vec::new(),
        }
    }

    /// Adds a host.
    pub fn host(&mut self, spec: HostSpec) -> HostId {
        assert!(self.hosts.len() < MEMBERS_MAX, "a simulation has at most 256 hosts");
        self.hosts.push(spec);
        HostId(self.hosts.len() as u16 - 1)
    }

    /// Adds a process with its machine. Processes are numbered from 0 in the order of these calls.
    pub fn process(&mut self, spec: ProcessSpec, machine: M) -> ProcessId {
        assert!(self.processes.len() < MEMBERS_MAX, "a simulation has at most 256 processes");
        assert!(spec.host.index() < self.hosts.len(), "a process must run on a host of the plan");
        self.processes.push(spec);
        self.initial_machines.push(machine);
        ProcessId(self.processes.len() as u16 - 1)
    }

    /// Sets the properties of all links for which [`Plan::link`] is not called.
    pub fn link_all(&mut self, spec: LinkSpec) {
        self.all_links = spec;
    }

    /// Sets the properties of the link from one host to another, in this direction only. The last
    /// call for a link counts.
    pub fn link(&mut self, from: HostId, to: HostId, spec: LinkSpec) {
        self.links.push((from, to, spec));
    }

    /// Makes a link retransmit, as TCP does: a message that meets a silent partition leaves when the
    /// partition ends, if that is less than `limit` after it was sent. The last call for a link counts.
    pub fn retransmit(&mut self, from: HostId, to: HostId, limit: Span) {
        self.retransmissions.push((from, to, limit));
    }

    /// Makes hosts retransmit the end of a connection that a running process closes: if it meets a silent partition,
    /// it leaves when the partition ends, if that is less than `limit` after the close.
    pub fn retransmit_closes(&mut self, limit: Span) {
        self.close_retransmission = limit;
    }

    /// Closes a connection with this number when a partition refuses a message from its peer to its owner. The owner's
    /// host would retransmit its unacknowledged request, and get a reset.
    pub fn reset_on_refusal(&mut self, number: u64) {
        self.reset_connection = Some(number);
    }

    /// Makes the connections with these numbers lead to the peer's host instead of the peer. Such a connection
    /// closes only when the host has not answered its keepalive, neither directly nor through the host of one of
    /// the `relays`.
    pub fn probe_hosts(&mut self, numbers: Range<u64>, relays: Vec<ProcessId>) {
        (self.host_connections, self.probe_relays) = (numbers, relays);
    }

    /// Puts a monitor on the host of each of these processes. It fails only with its host, and finds one of the processes
    /// down when that has not answered it for `down_after`. The last call counts.
    ///
    /// A connection with the number `first_number + n` asks the monitor beside the peer about `processes[n]`, once,
    /// after the idle time of its keepalive. If that process is down, the connection closes. Otherwise it is forgotten.
    pub fn monitor(&mut self, processes: &[ProcessId], first_number: u64, down_after: Span) {
        self.monitors = Monitors::new(processes, first_number, down_after);
    }

    /// Makes processes parts of one program. A pause, a crash or a fault of the disk that hits one of them hits
    /// all. A plan has one such program, so the last call counts.
    pub fn join(&mut self, processes: Vec<ProcessId>) {
        self.joined = processes;
    }

    /// Adds a fault. Faults are numbered from 0 in the order of these calls.
    pub fn fault(&mut self, fault: Fault<M::Types>) {
        assert!(self.faults.len() < usize::from(u16::MAX), "too many faults");
        self.faults.push(fault);
    }

    /// Adds an operator's command and returns its index, for [`crate::FaultAction::Command`].
    pub fn command(&mut self, command: <M::Types as MachineTypes>::Msg) -> usize {
        self.commands.push(command);
        self.commands.len() - 1
    }

    /// Returns the hosts in order.
    pub fn hosts(&self) -> &[HostSpec] {
        &self.hosts
    }

    /// Returns the machines in the order of their processes.
    pub fn machines(&self) -> &[M] {
        &self.initial_machines
    }

    /// Returns the faults in order.
    pub fn faults(&self) -> &[Fault<M::Types>] {
        &self.faults
    }

    /// Returns the properties of the link from one host to another.
    pub fn link_between(&self, from: HostId, to: HostId) -> LinkSpec {
        let own = self.links.iter().rfind(|link| (link.0, link.1) == (from, to));
        own.map_or(self.all_links, |(_, _, spec)| *spec)
    }

    /// Returns the processes in order.
    pub fn processes(&self) -> &[ProcessSpec] {
        &self.processes
    }
}
