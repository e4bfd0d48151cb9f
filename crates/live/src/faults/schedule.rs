//! Applies the faults of the document to real processes and connections.

use std::time::Duration;

use actors::types::{Note, Role, SimTypes};
use kernel::{
    Anchor, FailureMode, Fault, FaultAction, FaultEvent, FaultId, HostId, MachineTypes as _, Phase,
    ProcessId, RecordKind, Side, SimTime, Target, Trigger,
};
use scenario::{Run, Topology};

use super::proxy::Link;

/// A fault that begins or ends at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Due {
    /// Time in microseconds since the start.
    pub(crate) at: u64,
    pub(crate) fault: FaultId,
    pub(crate) ends: bool,
}

/// Processes that have a role now.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Roles {
    pub(crate) leader: Option<ProcessId>,
    pub(crate) holder: Option<ProcessId>,
}

/// Maximum delay of a fault that waits for its worker, in microseconds.
const LATE_MAX: u64 = 1_000_000;

/// The document's faults, with those that are due.
pub(crate) struct Faults<'a> {
    pub(crate) planned: Vec<Fault<SimTypes>>,
    topology: &'a Topology,
    due: Vec<Due>,
    begun: Vec<FaultId>,
    /// Times before which the faults do not begin, in microseconds.
    earliest: Vec<u64>,
    /// Number of times that the event of each fault has occurred.
    occurrences: Vec<u32>,
    /// Faults that have begun and not ended.
    active: Vec<FaultEvent>,
}

impl<'a> Faults<'a> {
    /// Creates the faults of a scenario. Real requests take longer than simulated ones, so a fault of a
    /// worker would soon strike at another point of its program. It therefore begins as long after the
    /// worker's last step as in the simulation, unless the worker has `own_code`.
    pub(crate) fn new(planned: &[Fault<SimTypes>], simulated: &'a Run, own_code: &[ProcessId]) -> Self {
        let mut planned = planned.to_vec();
        let (mut due, mut earliest) = (Vec::new(), vec![0; planned.len()]);
        for (index, fault) in planned.iter_mut().enumerate() {
            let Trigger::At(at) = fault.at else { continue };
            let target = match &fault.kind {
                FaultAction::Pause { target: Target::Process(process), .. }
                | FaultAction::Crash { target: Target::Process(process), .. } => Some(*process),
                _ => None,
            };
            let step = target.filter(|process| !own_code.contains(process));
            let step = step.and_then(|process| last_step(simulated, process, at));
            // At the latest a moment before the end, so that the fault takes place.
            let end = simulated.end().as_micros().saturating_sub(LATE_MAX / 10);
            let latest = if step.is_some() { (at.as_micros() + LATE_MAX).min(end) } else { 0 };
            let latest = latest.max(at.as_micros());
            due.push(Due { at: latest, fault: FaultId(index as u16), ends: false });
            earliest[index] = at.as_micros();
            if let Some(step) = step {
                fault.at = Trigger::After(step);
            }
        }
        let (topology, occurrences) = (&simulated.topology, vec![0; planned.len()]);
        Self { planned, topology, due, begun: Vec::new(), earliest, occurrences, active: Vec::new() }
    }

    /// Returns the time of the next beginning or end.
    pub(crate) fn next(&self) -> Option<u64> {
        self.due.iter().map(|due| due.at).min()
    }

    /// Removes and returns what is due.
    pub(crate) fn take_due(&mut self, now: u64) -> Vec<Due> {
        let (mut due, left) = self.due.iter().partition::<Vec<Due>, _>(|due| due.at <= now);
        self.due = left;
        due.sort_unstable();
        // A fault that waits for an event is also due at its latest time.
        due.retain(|due| due.ends || !self.begun.contains(&due.fault));
        self.begun.extend(due.iter().filter(|due| !due.ends).map(|due| due.fault));
        due
    }

    /// Schedules the faults that wait for this event.
    pub(crate) fn observe(&mut self, at: u64, process: ProcessId, event: &str, roles: Roles) {
        for (index, fault) in self.planned.iter().enumerate() {
            let Trigger::After(anchor) = &fault.at else { continue };
            let is_subject =
                anchor.subject.is_none_or(|subject| self.process(subject, roles) == Some(process));
            if anchor.event_name.0 != event || !is_subject {
                continue;
            }
            self.occurrences[index] += 1;
            if self.occurrences[index] == anchor.nth {
                let at = (at + anchor.plus.as_micros()).max(self.earliest[index]);
                self.due.push(Due { at, fault: FaultId(index as u16), ends: false });
            }
        }
    }

    fn process(&self, target: Target<Role>, roles: Roles) -> Option<ProcessId> {
        match target {
            Target::Process(process) => Some(process),
            Target::Host(host) => {
                self.topology.members.iter().find(|member| member.host == host).map(|member| member.process)
            }
            Target::Role(Role::Holder | Role::HolderOrSupervisor) => roles.holder,
            Target::Role(Role::Leader) => roles.leader,
            Target::Role(Role::Follower) => {
                let mut servers = self.topology.group(scenario::Group::LockService);
                servers.find(|server| Some(server.process) != roles.leader).map(|server| server.process)
            }
        }
    }

    fn hosts(&self, side: &Side<Role>, roles: Roles) -> Option<Vec<HostId>> {
        let Side::Targets(targets) = side else { return None };
        let host = |target: &Target<Role>| match target {
            Target::Host(host) => Some(*host),
            target => self.process(*target, roles).map(|process| self.topology.host_of(process)),
        };
        Some(targets.iter().filter_map(host).collect())
    }

    fn links(
        &self,
        from: &Side<Role>,
        to: &Side<Role>,
        both_ways: bool,
        roles: Roles,
    ) -> Vec<(HostId, HostId)> {
        let (from, to) = (self.hosts(from, roles), self.hosts(to, roles));
        let others = |of: &Option<Vec<HostId>>| {
            let of = of.clone().unwrap_or_default();
            (0..self.topology.hosts.len() as u16).map(HostId).filter(|host| !of.contains(host)).collect()
        };
        let (from, to) =
            (from.clone().unwrap_or_else(|| others(&to)), to.clone().unwrap_or_else(|| others(&from)));
        let there = from.iter().flat_map(|from| to.iter().map(move |to| (*from, *to)));
        let mut links: Vec<(HostId, HostId)> = there.filter(|(from, to)| from != to).collect();
        if both_ways {
            links.extend(links.clone().into_iter().map(|(from, to)| (to, from)));
        }
        links
    }

    /// Begins a fault, schedules its end, and returns what it affects.
    /// `runs` tells if a process is running.
    pub(crate) fn begin(
        &mut self,
        fault: FaultId,
        roles: Roles,
        now: u64,
        runs: impl Fn(ProcessId) -> bool,
    ) -> FaultEvent {
        let planned = &self.planned[usize::from(fault.0)];
        let (mut processes, mut host, mut links) = (Vec::new(), None, Vec::new());
        match &planned.kind {
            FaultAction::Partition { from, to, both_ways, .. }
            | FaultAction::PacketLoss { from, to, both_ways, .. }
            | FaultAction::Delay { from, to, both_ways, .. } => {
                links = self.links(from, to, *both_ways, roles)
            }
            FaultAction::Disconnect { from, to } => links = self.links(from, to, true, roles),
            FaultAction::ClockJump { target, .. } => {
                host = self.process(*target, roles).map(|process| self.topology.host_of(process));
            }
            FaultAction::Pause { target, .. }
            | FaultAction::Crash { target, .. }
            | FaultAction::Command { target, .. } => processes.extend(self.process(*target, roles)),
            _ => {} // `check` rejects all others.
        }
        processes.retain(|process| runs(*process));
        let is_empty = processes.is_empty() && host.is_none() && links.is_empty();
        let phase = if is_empty { Phase::Skipped } else { Phase::Begins };
        let event = FaultEvent { fault, phase, processes: processes.into(), host, links: links.into() };
        if let Some(span) = planned.span.filter(|_| !is_empty) {
            self.due.push(Due { at: now + span.as_micros(), fault, ends: true });
        }
        self.active.push(event.clone());
        event
    }

    /// Ends a fault, and returns what it has affected.
    pub(crate) fn end(&mut self, fault: FaultId) -> FaultEvent {
        let index = self.active.iter().position(|active| active.fault == fault);
        let event = self.active.remove(index.expect("only a fault that has begun can end"));
        FaultEvent { phase: Phase::Ends, ..event }
    }

    /// Returns the state of a link: its usual one with the changes of all active faults.
    pub(crate) fn link(&self, usual: Link, pair: (HostId, HostId)) -> Link {
        let mut link = usual;
        for active in self.active.iter().filter(|active| active.links.contains(&pair)) {
            match &self.planned[usize::from(active.fault.0)].kind {
                FaultAction::Partition { mode: FailureMode::Silent, .. } => link.is_cut = true,
                FaultAction::Partition { mode: FailureMode::Refused, .. } => link.is_refused = true,
                FaultAction::PacketLoss { ratio, .. } => {
                    link.loss = link.loss.max(f64::from(ratio.times) / f64::from(ratio.of));
                }
                FaultAction::Delay { extra, .. } => link.delay += Duration::from_micros(extra.as_micros()),
                FaultAction::Disconnect { .. } => link.resets += 1,
                _ => {}
            }
        }
        link
    }
}

/// Returns the last step of a worker's program before a time, and the time since then.
fn last_step(simulated: &Run, process: ProcessId, at: SimTime) -> Option<Anchor<Role>> {
    let notes = simulated.trace.records().iter().filter(|record| record.process == process && record.at < at);
    let steps: Vec<_> = notes
        .filter_map(|record| match &record.what {
            RecordKind::Noted(note @ (Note::Worker(_) | Note::Lock(locks::Note::Acquired(_)))) => {
                Some((record.at, SimTypes::event_name(note)?))
            }
            _ => None,
        })
        .collect();
    let &(last, event_name) = steps.last()?;
    let nth = steps.iter().filter(|(_, name)| *name == event_name).count() as u32;
    Some(Anchor { subject: Some(Target::Process(process)), event_name, nth, plus: at.since(last) })
}
