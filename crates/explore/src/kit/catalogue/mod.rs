//! The faults that are worth trying in a scenario: their kinds, targets, starts and lengths.
//!
//! The questions that add faults take them from here. They only filter the list, and set a budget.

mod lengths;
mod order;
mod own_fault;
mod splits;
mod starts;

use std::sync::Arc;

use document::limits::DELAY_MAX;
use document::model::{FaultKind, StoreKind};
use kernel::Span;
use scenario::facts::{Write, WriteKind};
use scenario::{Group, Member, Run};

pub(crate) use self::lengths::{
    Lengths, Lifetime, RESTART, SERVER_PAUSE_MAX, Stated, clock_margin, succession, untried,
};
pub(crate) use self::own_fault::OwnFault;
pub(crate) use self::splits::leader;
pub(crate) use self::starts::{
    Starts, after_events, around_grants, before_checked_writes, before_writes, ends_between_actions,
};
use super::new_fault::{Form, NewFault};

/// Kinds of the faults that `fix` and `compare` try.
pub(crate) const KINDS: [FaultKind; 6] = [
    FaultKind::Pause,
    FaultKind::Partition,
    FaultKind::Delay,
    FaultKind::Crash,
    FaultKind::Failover,
    FaultKind::ClockJump,
];

/// Clocks at half and at twice their speed, and at a tenth and ten times.
const DRIFTS_PPM: [i32; 4] = [-500_000, 1_000_000, -900_000, 9_000_000];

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

/// A fault with the starts to try. Some documents do not allow it.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) fault: NewFault,
    pub(crate) role: Role,
    /// True if its size is [`Lengths::long`], or if it has none.
    pub(crate) is_long: bool,
    pub(crate) starts: Arc<Starts>,
}

/// Returns the faults for the scenario of a run without faults, those of the workers first.
pub(crate) fn catalogue(calm: &Run, lengths: &Lengths) -> Vec<Entry> {
    let (scenario, holder) = (&calm.scenario, starts::holder(calm));
    let servers = scenario.lock.nodes();
    let groups = [Group::Workers, Group::LockService, Group::Stores, Group::Others, Group::Sweepers];
    let mut all = Vec::new();
    for member in groups.iter().flat_map(|group| calm.topology.group(*group)) {
        let role = match member.group {
            Group::Workers if Some(member.process) == holder => Role::Holder,
            Group::Workers => Role::Worker,
            Group::LockService => Role::Server,
            Group::Stores => Role::Store,
            Group::Others | Group::Sweepers => Role::Other,
        };
        let starts = Arc::new(Starts::of(calm, member.process));
        let of_clock = match holder {
            Some(holder) if role == Role::Worker => Arc::new(starts.of_rivals_clock(calm, holder)),
            _ => Arc::clone(&starts),
        };
        let entry = |(fault, is_long): (NewFault, bool)| {
            let is_of_clock = matches!(fault.form, Form::Jump(_) | Form::Drift(_));
            Entry { fault, role, is_long, starts: Arc::clone(if is_of_clock { &of_clock } else { &starts }) }
        };
        all.extend(faults_of(calm, member, lengths).into_iter().map(entry));
    }
    if let Some(hold) = calm.facts.beliefs.first()
        && let Some(leader) = leader(calm, hold.from)
    {
        let length = Lengths::with_failover(lengths.long, &scenario.lock);
        for fault in splits::splits(calm, leader, hold.worker, length) {
            all.push(Entry {
                fault,
                role: Role::Server,
                is_long: true,
                starts: Arc::new(Starts::of_split(calm, leader)),
            });
        }
    }
    let of_server = all.iter().find(|entry| entry.role == Role::Server).or(all.first());
    let Some(starts) = of_server.map(|entry| Arc::clone(&entry.starts)) else { return all };
    let jump = lengths.long.display_micros();
    for (form, length) in [(Form::Crash, Some(RESTART)), (Form::Jump(jump), None), (Form::Jump(-jump), None)]
    {
        let fault = NewFault { form, on: servers.to_vec(), other_side: Vec::new(), length };
        all.push(Entry { fault, role: Role::Servers, is_long: true, starts: Arc::clone(&starts) });
    }
    all
}

/// Returns the delay of one write of the holder, which the holder's retry overtakes. It is no entry of the [`catalogue`],
/// because no lock has an effect on it.
pub(crate) fn late_write(calm: &Run, lengths: &Lengths) -> Option<Entry> {
    /// Length of the fault. Later messages have their usual delay.
    const BRIEF: Span = Span::from_millis(100);
    let holder = starts::holder(calm)?;
    let form = Form::Delay("stores", lengths.slow_store.scaled(1, 2).min(DELAY_MAX));
    let starts = Starts { points: before_writes(calm, holder), ..Starts::of(calm, holder) };
    let fault = NewFault::new(form, calm.topology.name(holder), Some(BRIEF));
    Some(Entry { fault, role: Role::Holder, is_long: false, starts: Arc::new(starts) })
}

/// Returns the faults of one process, each with [`Entry::is_long`].
fn faults_of(calm: &Run, member: &Member, lengths: &Lengths) -> Vec<(NewFault, bool)> {
    let (servers, is_worker) = (calm.scenario.lock.nodes(), member.group == Group::Workers);
    let is_beside_server =
        is_worker && calm.topology.group(Group::LockService).any(|server| server.host == member.host);
    let mut all = Vec::new();
    let mut add = |form: Form, length: Option<Span>, is_long: bool| {
        let fault = NewFault::new(form, &member.name, length);
        if all.iter().all(|(known, _)| *known != fault) {
            all.push((fault, is_long));
        }
    };
    for kind in FaultKind::ALL {
        for size in lengths.all() {
            let (length, is_long) = (Some(size), size == lengths.long);
            match kind {
                FaultKind::Pause if is_worker => add(Form::Pause, length, is_long),
                FaultKind::Pause => add(Form::Pause, Some(size.min(SERVER_PAUSE_MAX)), is_long),
                FaultKind::Suspend if is_beside_server => add(Form::SharedHostSuspension, length, is_long),
                FaultKind::Partition => add(Form::Partition("others"), length, is_long),
                FaultKind::Delay => add(Form::Delay("others", size.min(DELAY_MAX)), length, is_long),
                FaultKind::Crash => add(Form::Crash, length, is_long),
                // A failover finds its own target, so only the first server stands for it.
                FaultKind::Failover if servers.first().is_none_or(|first| **first != *member.name) => {}
                FaultKind::Failover => {
                    add(Form::Failover, length, is_long);
                    add(Form::Failover, Some(RESTART), false);
                }
                FaultKind::ClockDrift => {
                    DRIFTS_PPM.into_iter().for_each(|ppm| add(Form::Drift(ppm), Some(lengths.longest), true))
                }
                FaultKind::ClockJump if size < lengths.long => {}
                FaultKind::ClockJump => {
                    add(Form::Jump(size.display_micros()), None, is_long);
                    add(Form::Jump(-size.display_micros()), None, is_long);
                }
                _ => add(Form::Other(kind), length, is_long),
            }
        }
    }
    if is_worker {
        add(Form::PauseBeforeSend, Some(lengths.long), true);
        if !servers.is_empty() {
            add(Form::CUT_OFF, Some(lengths.long), true);
        }
        add(Form::HostFailure, None, true);
        add(Form::Crash, None, true);
        if let Some(by) = jump_to_earlier_write(calm, member) {
            add(Form::Jump(by), None, false);
        }
    } else if member.group == Group::LockService {
        add(Form::Crash, Some(RESTART), false);
    } else if member.group == Group::Stores {
        add(Form::Pause, Some(lengths.slow_store), false);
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
    let mut generators = scenario.store.iter().filter(|store| store.kind == StoreKind::IdGenerator);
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
