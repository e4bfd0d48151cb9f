//! The faults that are worth trying in a scenario: their kinds, their targets and their longest sizes.
//!
//! The [sweep](super::sweep) gives them their starts and ends. A question only filters the list.

mod lengths;
mod order;
mod own_fault;
mod splits;
mod starts;

use document::Document;
use document::limits::DELAY_MAX;
use document::model::{Fault, FaultKind};
use kernel::{ProcessId, Span};
use scenario::facts::{Write, WriteKind};
use scenario::{Group, Member, Run};

pub(crate) use self::lengths::{Lengths, Lifetime, RESTART, SERVER_PAUSE_MAX, Stated, succession, untried};
pub(crate) use self::order::Inputs;
pub(crate) use self::own_fault::{OwnFault, outlasting, own_entries};
pub(crate) use self::splits::leader;
pub(crate) use self::starts::{after_events, around_grants, before_checked_writes, before_writes};
use super::new_fault::{Form, NewFault};

/// Kinds of the faults that `fix` and `compare` try.
pub(crate) const KINDS: [FaultKind; 7] = [
    FaultKind::Pause,
    FaultKind::Partition,
    FaultKind::Delay,
    FaultKind::Crash,
    FaultKind::Failover,
    FaultKind::ClockJump,
    FaultKind::Terminate,
];

/// Clocks at half and at twice their speed, and at a tenth and ten times.
const DRIFTS_PPM: [i32; 4] = [-500_000, 1_000_000, -900_000, 9_000_000];
/// Length of the fault that delays one message. A start is at most a step before that message.
const ONE_MESSAGE: Span = Span::from_millis(2);

/// Part that the target of a fault plays in the run without faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Role {
    /// The first worker that gets a lock.
    Holder,
    Worker,
    Server,
    /// All servers of the lock service at once.
    Servers,
    Store,
    Other,
}

impl Role {
    pub(crate) const ALL: [Self; 6] =
        [Self::Holder, Self::Worker, Self::Server, Self::Servers, Self::Store, Self::Other];

    pub(crate) const fn is_worker(self) -> bool {
        matches!(self, Self::Holder | Self::Worker)
    }
}

/// A fault with its longest size. Some documents do not allow it.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) fault: NewFault,
    pub(crate) role: Role,
    /// The process among whose inputs it starts; `None` if it hits nobody.
    pub(crate) target: Option<ProcessId>,
    /// The worker that it hits, also through a sidecar.
    pub(crate) worker: Option<ProcessId>,
    /// True if the same fault of an equal process stands for this one.
    pub(crate) has_stand_in: bool,
    /// It starts after the first of these times, and at the latest at the second; `None` for the whole job.
    pub(crate) starts: Option<(Span, Span)>,
    /// The fault of the document that it varies.
    own: Option<Fault>,
}

impl Entry {
    const fn new(fault: NewFault, role: Role, target: Option<ProcessId>) -> Self {
        Self { fault, role, target, worker: None, has_stand_in: false, starts: None, own: None }
    }

    /// Returns the entry with at most this size.
    pub(crate) fn at_most(mut self, size: Span) -> Self {
        if self.fault.size() > Some(size) {
            self.fault = self.fault.resized(size);
        }
        self
    }

    /// Returns an entry for a fault of the document with the length that it has there.
    pub(crate) fn with_own_length(mut self) -> Self {
        if let Some(own) = &self.own {
            self.fault.length = own.span().map(Span::from);
        }
        self
    }

    /// Returns the fault as a scenario has it; `None` if the document does not allow it.
    pub(crate) fn parts(&self, document: &Document) -> Option<Vec<Fault>> {
        if let Some(own) = &self.own {
            return Some(vec![own.clone()]);
        }
        let mut parts = self.fault.alone_in(document, Span::from_millis(1))?.0.scenario().ok()?.fault;
        parts.retain(Fault::enabled);
        Some(parts)
    }
}

/// Returns the faults for the scenario of a run without faults, those of the holder first. `stand_ins` has the process that
/// stands for each.
pub(crate) fn catalogue(
    calm: &Run,
    holder: Option<ProcessId>,
    stand_ins: &[ProcessId],
    lengths: &Lengths,
) -> Vec<Entry> {
    let (scenario, topology) = (&calm.scenario, &calm.topology);
    let first_hold = calm.facts.beliefs.first();
    let leader = leader(calm, first_hold.map_or(calm.end(), |hold| hold.from));
    let groups = [Group::Workers, Group::LockService, Group::Stores, Group::Others, Group::Sweepers];
    let mut members: Vec<&Member> = groups.iter().flat_map(|group| topology.group(*group)).collect();
    members.retain(|member| topology.name_in_document(member.process) == &*member.name);
    kernel::order::by_key(&mut members, |member| Some(member.process) != holder);
    let mut all = Vec::new();
    for member in members {
        let role = match member.group {
            Group::Workers if Some(member.process) == holder => Role::Holder,
            Group::Workers => Role::Worker,
            Group::LockService => Role::Server,
            Group::Stores => Role::Store,
            Group::Others | Group::Sweepers => Role::Other,
        };
        let owner = topology.lock_owner(member.process);
        let worker = Some(owner).filter(|owner| topology.members[owner.index()].group == Group::Workers);
        let has_stand_in =
            stand_ins[member.process.index()] != member.process || is_further_follower(calm, member, leader);
        for fault in faults_of(calm, member, Some(member.process) == leader, lengths) {
            let stops_process = matches!(fault.form, Form::Pause | Form::PauseBeforeSend | Form::Crash);
            let target = if stops_process { topology.stopped_for(member.process) } else { member.process };
            all.push(Entry { worker, has_stand_in, ..Entry::new(fault, role, Some(target)) });
        }
    }
    if let Some((hold, leader)) = first_hold.zip(leader) {
        let length = Lengths::with_failover(lengths.long, &scenario.lock).max(lengths.longest);
        for fault in splits::splits(calm, leader, hold.worker, length) {
            all.push(Entry::new(fault, Role::Server, Some(leader)));
        }
    }
    let jump = lengths.long.display_micros();
    for (form, length) in
        [(Form::Crash, Some(lengths.longest)), (Form::Jump(jump), None), (Form::Jump(-jump), None)]
    {
        let fault = NewFault { form, on: scenario.lock.nodes().to_vec(), other_side: Vec::new(), length };
        all.push(Entry::new(fault, Role::Servers, leader));
    }
    all
}

/// Returns true for a server that does not lead, if an earlier one is like it: no host or link has settings of its own, and no
/// other process shares its host.
fn is_further_follower(calm: &Run, server: &Member, leader: Option<ProcessId>) -> bool {
    let Run { scenario, topology, .. } = calm;
    let is_plain_follower = |member: &Member| {
        let is_alone =
            topology.members.iter().all(|other| other.process == member.process || other.host != member.host);
        member.group == Group::LockService && Some(member.process) != leader && is_alone
    };
    scenario.host.is_empty()
        && scenario.network.link.is_empty()
        && is_plain_follower(server)
        && topology.members[..server.process.index()].iter().any(is_plain_follower)
}

fn faults_of(calm: &Run, member: &Member, leads: bool, lengths: &Lengths) -> Vec<NewFault> {
    let (has_servers, is_worker) = (!calm.scenario.lock.nodes().is_empty(), member.group == Group::Workers);
    let is_beside_server =
        is_worker && calm.topology.group(Group::LockService).any(|server| server.host == member.host);
    let (longest, delay) = (Some(lengths.longest), lengths.longest.min(DELAY_MAX));
    let mut all = Vec::new();
    let mut add = |form: Form, length: Option<Span>| all.push(NewFault::new(form, &member.name, length));
    for kind in FaultKind::ALL {
        match kind {
            FaultKind::Pause if is_worker => {
                add(Form::Pause, longest);
                add(Form::PauseBeforeSend, longest);
            }
            FaultKind::Pause => add(Form::Pause, Some(lengths.longest.min(SERVER_PAUSE_MAX))),
            // Only this stops the work of a worker with a supervisor.
            FaultKind::Suspend
                if is_beside_server || calm.topology.stopped_for(member.process) != member.process =>
            {
                add(Form::SharedHostSuspension, longest)
            }
            FaultKind::Partition => {
                if is_worker && has_servers {
                    add(Form::CUT_OFF, longest);
                }
                add(Form::Partition("others"), longest);
            }
            FaultKind::Delay => {
                add(Form::Delay("others", delay), Some(delay));
                if is_worker {
                    add(Form::LateMessage("stores", delay), Some(ONE_MESSAGE));
                    add(Form::LateMessage("lock", delay), Some(ONE_MESSAGE));
                }
            }
            FaultKind::Crash => {
                if is_worker {
                    add(Form::Crash, None);
                    add(Form::HostFailure, None);
                }
                add(Form::Crash, longest);
            }
            // A failover finds its own target.
            FaultKind::Failover if leads => add(Form::Failover, longest),
            FaultKind::Failover => {}
            FaultKind::ClockDrift => DRIFTS_PPM.into_iter().for_each(|ppm| add(Form::Drift(ppm), longest)),
            FaultKind::ClockJump => {
                for size in lengths.all().into_iter().filter(|size| *size >= lengths.long) {
                    add(Form::Jump(size.display_micros()), None);
                    add(Form::Jump(-size.display_micros()), None);
                }
                if let Some(by) = jump_to_earlier_write(calm, member) {
                    add(Form::Jump(by), None);
                }
            }
            _ => add(Form::Other(kind), longest),
        }
    }
    all
}

/// Returns the jump with which a worker's write gets the timestamp of the write before it, if a store makes IDs of those.
fn jump_to_earlier_write(calm: &Run, worker: &Member) -> Option<i64> {
    let Run { scenario, topology, facts, .. } = calm;
    let reading = |write: &Write| {
        let writer = scenario.worker.iter().find(|writer| writer.name == topology.name(write.worker))?;
        Some(write.sent.as_micros() as i64 + lengths::wall_offset(scenario, writer))
    };
    let mut generators = scenario.store.iter().filter(|store| store.properties().makes_ids);
    generators.find_map(|store| {
        let makes_ids = |write: &&Write| {
            matches!(write.kind, WriteKind::Item { .. }) && topology.name(write.store) == store.name
        };
        let writes = facts.writes.iter().filter(makes_ids);
        let (earlier, own) =
            writes.clone().zip(writes.skip(1)).find(|(_, own)| own.worker == worker.process)?;
        Some(reading(earlier)? - reading(own)?)
    })
}
