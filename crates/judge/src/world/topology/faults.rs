//! Translates the faults of a document into those of the kernel.

use std::rc::Rc;

use kernel::{
    Anchor, EventName, FailureMode, Fault, FaultAction, PausePoint, Plan, ProcessId, Rate, Side, SimTime,
    Span, Target, Trigger, WallOnResume,
};

use super::{Topology, group_by_name};
use actors::Actor;
use actors::types::{Msg, Role, SimTypes};
use document::anchor::{self, Verb};
use document::fault_text::FaultDetails;
use document::model::{self, At, FaultKind, Names, Scenario};

/// An enabled fault of the document.
#[derive(Clone, Debug, PartialEq)]
pub struct PlannedFault {
    /// Name in the document.
    pub id: Rc<str>,
    pub kind: FaultKind,
    /// Target process, if the document names one.
    pub on: Option<ProcessId>,
    /// Instant at which the fault begins, unless it waits for an event.
    pub at: Option<SimTime>,
    /// Event that the fault waits for, in words, and the delay after it.
    pub after: Option<(String, Span)>,
    /// Duration; `None` if the fault lasts until the end.
    pub span: Option<Span>,
    /// Values for the texts about the fault.
    pub details: FaultDetails,
}

impl PlannedFault {
    /// Returns the label on a timeline, such as "clock −3 s".
    pub fn label(&self) -> String {
        self.details.fill(self.kind.text().label)
    }

    /// Returns true for a jump or a drift of a clock.
    pub fn is_skew(&self) -> bool {
        matches!(self.kind, FaultKind::ClockJump | FaultKind::ClockDrift)
    }

    /// Returns a noun phrase, such as "A's pause".
    pub fn noun(&self) -> String {
        self.details.fill(self.kind.text().noun)
    }
}

/// Returns the words for a fault. A process on a server's host cannot be cut off from that server, only together with it.
fn details(
    fault: &model::Fault,
    on: Option<ProcessId>,
    scenario: &Scenario,
    topology: &Topology,
) -> FaultDetails {
    let mut details = FaultDetails::with_lock(fault, &scenario.lock);
    if let Some(on) = on.filter(|on| topology.supervisors.contains(on)) {
        details.on = topology.name(on).to_owned();
    }
    if let model::Fault::Partition(cut) = fault
        && cut.both_ways
        && fault.messages().is_none()
        && let Some(guest) = topology.process(&details.from)
        && let Some(server) =
            topology.group(super::Group::LockService).find(|server| server.host == topology.host_of(guest))
        && server.process != guest
    {
        let from = format!("{} with {}", server.name, details.from);
        let to = if cut.to.iter().eq(["lock"]) { "the other servers" } else { &details.to }.to_owned();
        return FaultDetails { links: format!("between {from} and {to}"), from, to, ..details };
    }
    details
}

/// Adds the enabled faults to the plan, and returns them.
pub(super) fn plan_faults(
    scenario: &Scenario,
    topology: &Topology,
    plan: &mut Plan<Actor>,
) -> Vec<PlannedFault> {
    let mut planned = Vec::new();
    for fault in scenario.fault.iter().filter(|fault| fault.enabled()) {
        let (described, of_kernel) =
            plan_fault(fault, scenario, topology, &mut |command| plan.command(command));
        planned.push(described);
        plan.fault(of_kernel);
    }
    planned
}

/// Stores an operator's command, and returns its index.
type AddCommand<'a> = dyn FnMut(Msg) -> usize + 'a;

/// Returns the description of a fault, and the kernel's fault.
pub(crate) fn plan_fault(
    fault: &model::Fault,
    scenario: &Scenario,
    topology: &Topology,
    add_command: &mut AddCommand<'_>,
) -> (PlannedFault, Fault<SimTypes>) {
    let at = trigger(fault.at(), topology);
    let span = fault.span().map(|span| span.0);
    let action = action(fault, scenario, topology, add_command);
    let planned = PlannedFault {
        id: fault.id().into(),
        kind: fault.kind(),
        on: process_of(&action),
        at: match &at {
            Trigger::At(at) => Some(*at),
            Trigger::After(_) => None,
        },
        after: anchor_text(fault.at()),
        span,
        details: details(fault, process_of(&action), scenario, topology),
    };
    let messages = fault.messages().map(model::MessageKind::name);
    (planned, Fault { at, span, kind: action, messages })
}

fn process_of(action: &FaultAction<Role>) -> Option<ProcessId> {
    let target = match action {
        FaultAction::Pause { target, .. }
        | FaultAction::Suspend { target, .. }
        | FaultAction::Crash { target, .. }
        | FaultAction::ClockJump { target, .. }
        | FaultAction::ClockDrift { target, .. }
        | FaultAction::DiskStall { target }
        | FaultAction::LostWrites { target }
        | FaultAction::PowerOff { target }
        | FaultAction::Command { target, .. } => target,
        _ => return None,
    };
    match target {
        Target::Process(process) => Some(*process),
        Target::Host(_) | Target::Role(_) => None,
    }
}

/// Returns the event in words, such as "A checks for the 2nd time", and the delay after it.
fn anchor_text(at: &At) -> Option<(String, Span)> {
    let At::After(after) = at else { return None };
    let words = match after.nth {
        1 => after.after.clone(),
        nth => format!("{} for the {}", after.after, nth_time(nth)),
    };
    Some((words, after.plus.0))
}

fn nth_time(nth: u32) -> String {
    let ending = match (nth % 10, nth % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{nth}{ending} time")
}

fn trigger(at: &At, topology: &Topology) -> Trigger<Role> {
    match at {
        At::Instant(at) => Trigger::At(SimTime::ZERO + at.0),
        At::After(after) => {
            let pattern =
                anchor::parse(&after.after).expect("the document was checked, so its events are valid");
            let subject = (pattern.subject != "anyone")
                .then(|| notes_from(target(pattern.subject, topology), pattern.verb, topology));
            Trigger::After(Anchor {
                subject,
                event_name: EventName(pattern.verb.name()),
                nth: after.nth,
                plus: after.plus.0,
            })
        }
    }
}

fn role(name: &str) -> Option<Role> {
    match name {
        "leader" => Some(Role::Leader),
        "follower" => Some(Role::Follower),
        "holder" => Some(Role::Holder),
        _ => None,
    }
}

fn target(name: &str, topology: &Topology) -> Target<Role> {
    match (role(name), topology.process(name), topology.host(name)) {
        (Some(role), _, _) => Target::Role(role),
        (None, Some(process), _) if topology.table == Some(process) => Target::Role(Role::Leader),
        (None, Some(process), _) => Target::Process(process),
        (None, None, Some(host)) => Target::Host(host),
        (None, None, None) => unreachable!("the document was checked, so `{name}` exists"),
    }
}

/// Returns the target of a pause or a crash.
fn stopped(name: &str, topology: &Topology) -> Target<Role> {
    match target(name, topology) {
        Target::Process(process) => Target::Process(topology.stopped_for(process)),
        Target::Role(Role::Holder) => Target::Role(Role::HolderOrSupervisor),
        other => other,
    }
}

fn can_be_supervised(name: &str, topology: &Topology) -> bool {
    match target(name, topology) {
        Target::Process(process) => topology.stopped_for(process) != process,
        Target::Role(Role::Holder) => !topology.supervisors.is_empty(),
        Target::Role(_) | Target::Host(_) => false,
    }
}

/// Returns the leader, or the only server: that one restarts even before it has elected itself.
fn failover_target(topology: &Topology) -> Target<Role> {
    topology.only_server().map_or(Target::Role(Role::Leader), Target::Process)
}

fn notes_from(target: Target<Role>, verb: Verb, topology: &Topology) -> Target<Role> {
    match target {
        Target::Process(process) => Target::Process(topology.notes_from(process, verb)),
        Target::Host(_) | Target::Role(_) => target,
    }
}

fn side(names: &Names, topology: &Topology) -> Side<Role> {
    let mut targets = Vec::new();
    for name in names.iter() {
        if name == "others" {
            return Side::Others;
        }
        match topology.endpoints(name).as_slice() {
            [] if group_by_name(name).is_none() => targets.push(target(name, topology)),
            processes => targets.extend(processes.iter().copied().map(Target::Process)),
        }
    }
    Side::Targets(targets)
}

fn mode(mode: model::FailureMode) -> FailureMode {
    match mode {
        model::FailureMode::Silent => FailureMode::Silent,
        model::FailureMode::Refused => FailureMode::Refused,
    }
}

fn action(
    fault: &model::Fault,
    scenario: &Scenario,
    topology: &Topology,
    add_command: &mut AddCommand<'_>,
) -> FaultAction<Role> {
    use model::Fault as F;
    let target = |name: &str| target(name, topology);
    let side = |names| side(names, topology);
    match fault {
        F::Pause(f) => FaultAction::Pause {
            target: stopped(&f.on, topology),
            point: match f.point {
                model::PausePoint::BeforeInput => PausePoint::BeforeInput,
                model::PausePoint::BeforeSend => PausePoint::BeforeSend,
            },
        },
        F::Suspend(f) => FaultAction::Suspend {
            target: target(&f.on),
            wall_clock: match f.wall_clock {
                model::WallOnResume::Corrected => WallOnResume::Corrected,
                model::WallOnResume::Behind => WallOnResume::Behind,
            },
        },
        // Only a dead host leaves a connection without an answer, and the work does not outlive that.
        F::Crash(f) if f.mode == model::FailureMode::Silent && can_be_supervised(&f.on, topology) => {
            FaultAction::PowerOff { target: target(&f.on) }
        }
        F::Crash(f) => FaultAction::Crash { target: stopped(&f.on, topology), mode: mode(f.mode) },
        F::Failover(f) => FaultAction::Crash { target: failover_target(topology), mode: mode(f.mode) },
        F::Terminate(f) => {
            let command = add_command(Msg::Terminate);
            FaultAction::Command { target: target(&f.on), command, command_at_end: None }
        }
        F::ClockJump(f) => FaultAction::ClockJump { target: target(&f.on), by_micros: f.by.0 },
        F::ClockDrift(f) => FaultAction::ClockDrift { target: target(&f.on), rate: Rate::from_ppm(f.ppm) },
        F::Partition(f) => {
            let (from, to) = (side(&f.from), side(&f.to));
            FaultAction::Partition { from, to, both_ways: f.both_ways, mode: mode(f.mode) }
        }
        F::PacketLoss(f) => {
            let (from, to) = (side(&f.from), side(&f.to));
            FaultAction::PacketLoss { from, to, both_ways: f.both_ways, ratio: f.chance.0 }
        }
        F::Delay(f) => {
            let (from, to) = (side(&f.from), side(&f.to));
            FaultAction::Delay { from, to, both_ways: f.both_ways, extra: f.extra.0 }
        }
        F::Duplicate(f) => {
            let (from, to) = (side(&f.from), side(&f.to));
            FaultAction::Duplicate { from, to, both_ways: f.both_ways, ratio: f.chance.0 }
        }
        F::Disconnect(f) => FaultAction::Disconnect { from: side(&f.from), to: side(&f.to) },
        F::DiskStall(f) => FaultAction::DiskStall { target: target(&f.on) },
        F::LostWrites(f) => FaultAction::LostWrites { target: target(&f.on) },
        F::PowerOff(f) => FaultAction::PowerOff { target: target(&f.on) },
        F::Promote(f) => {
            let command = add_command(locks::Msg::promote().into());
            FaultAction::Command { target: target(&f.on), command, command_at_end: None }
        }
        F::ForceUnlock(f) => {
            let lock = f.lock.as_deref().or_else(|| scenario.locks().first().copied()).unwrap_or_default();
            let worker = f.on.as_deref().and_then(|worker| topology.process(worker));
            let holder = worker.map(|worker| topology.sidecar_of(worker).unwrap_or(worker));
            let command = add_command(locks::Msg::force_unlock(lock.into(), holder).into());
            FaultAction::Command { target: failover_target(topology), command, command_at_end: None }
        }
        F::FenceOff(f) => {
            let (off, on) = (stores::Msg::Fence(false), stores::Msg::Fence(true));
            let (command, command_at_end) = (add_command(off.into()), Some(add_command(on.into())));
            FaultAction::Command { target: target(&f.on), command, command_at_end }
        }
        F::Restore(f) => FaultAction::Restore {
            targets: f.on.iter().map(target).collect(),
            backup_at: SimTime::ZERO + f.backup_at.0,
            from: f.backup_of.as_deref().map(target),
        },
    }
}
