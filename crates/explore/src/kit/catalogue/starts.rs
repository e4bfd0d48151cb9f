//! Takes the starts and the ends of faults from what the workers do in a run. Only the order of events matters, so one
//! instant between each two actions stands for all.

use kernel::{ProcessId, STEP_MICROS, SimTime, Span};
use scenario::facts::{Belief, Facts, IncidentKind, SentWrite, Stop, WriteKind};
use scenario::{Group, Run};

use super::RESTART;
use super::order::{Inputs, between_steps};
use crate::kit::cover::Steps;
use crate::kit::timed_fault::{span, steps};

/// Number of consecutive starts while the lock passes to the second worker.
const HANDOVER: usize = 10;
/// Number of first renewals, and of a store's first items, next to which a fault starts.
const FIRST: usize = 3;

/// The starts of the faults of one process.
#[derive(Clone, Debug)]
pub(crate) struct Starts {
    /// The deciding points of a hold, the most telling one first.
    pub(crate) points: Vec<Span>,
    /// Those next to the process's own actions, the most telling one last.
    pub(crate) actions: Vec<Span>,
    /// Those just after the events of the process, in order of time.
    pub(crate) events: Vec<Span>,
    /// The one between the check and the write of the worker's first claim, if these are separate requests.
    pub(crate) within_claim: Option<Span>,
    /// First and last start within the hold; for a server, within all holds.
    pub(crate) hold: Steps,
}

fn before(at: SimTime) -> u64 {
    at.as_micros().saturating_sub(1) / STEP_MICROS
}

fn after(at: SimTime) -> u64 {
    at.as_micros() / STEP_MICROS + 1
}

/// Returns the first worker that gets a lock, or else the first one.
pub(super) fn holder(run: &Run) -> Option<ProcessId> {
    let first_worker = || Some(run.topology.group(Group::Workers).next()?.process);
    run.facts.beliefs.first().map(|hold| hold.worker).or_else(first_worker)
}

impl Starts {
    /// A process that never holds a lock gets the points of the first holder.
    pub(crate) fn of(run: &Run, process: ProcessId) -> Self {
        let holds = run.facts.beliefs.iter().any(|hold| hold.worker == process);
        let worker = if holds { process } else { holder(run).unwrap_or(process) };
        let group = run.topology.members[process.index()].group;
        let inputs = Inputs::of(run, process);
        let (mut points, hold) = in_hold(run, worker, group == Group::LockService);
        let is_item = |kind| matches!(kind, WriteKind::Item { .. });
        let items = run.facts.writes.iter().filter(|write| write.store == process && is_item(write.kind));
        points.splice(..0, items.take(FIRST).map(|write| inputs.just_before(write.at)));
        let within_claim = if run.scenario.lock.checks_then_claims() {
            run.facts
                .lock_waits
                .iter()
                .find(|wait| wait.worker == process)
                .map(|first| inputs.just_after(first.from))
        } else {
            None
        };
        Self {
            points,
            actions: near_actions(run, process),
            events: after_events(run, process),
            within_claim,
            hold,
        }
    }

    /// Returns these starts for a fault of a rival's clock. It can end the holder's lease, so it first starts while the rival waits.
    pub(super) fn of_rivals_clock(&self, run: &Run, holder: ProcessId) -> Self {
        let (of_holder, _) = in_hold(run, holder, false);
        let mut starts = self.clone();
        if let Some(first) = of_holder.first().filter(|first| !self.points.contains(first)) {
            starts.points.insert(0, *first);
        }
        starts
    }

    /// Returns the starts of a split. The first ones keep the grant from the other side.
    pub(super) fn of_split(run: &Run, leader: ProcessId) -> Self {
        let mut starts = Self::of(run, leader);
        if let Some(lease) = run.facts.leases.first() {
            let exact = Inputs::of(run, leader).just_before(lease.granted);
            starts.points.splice(..0, [span(before(lease.granted)), exact]);
        }
        starts
    }

    /// Returns all starts in the order in which to try them.
    pub(crate) fn all(&self) -> impl Iterator<Item = Span> {
        self.points.iter().chain(self.actions.iter().rev()).chain(&self.events).copied()
    }
}

/// Returns the steps just after the events of a process, in order of time.
pub(crate) fn after_events(run: &Run, process: ProcessId) -> Vec<Span> {
    let events = run.events.iter().filter(|event| event.process == process);
    let mut steps: Vec<Span> = events.map(|event| span(after(event.at))).collect();
    steps.dedup();
    steps
}

/// Returns the starts just before the first writes of a worker. A pause that begins there can hold back the write itself.
pub(crate) fn before_writes(run: &Run, worker: ProcessId) -> Vec<Span> {
    let inputs = Inputs::of(run, worker);
    early_writes(run, worker).map(|at| inputs.just_before(at)).collect()
}

/// Returns those of [`before_writes`] whose write follows a check at once.
pub(crate) fn before_checked_writes(run: &Run, worker: ProcessId) -> Vec<Span> {
    let is_checked = |at: &SimTime| {
        let mut own = run.facts.incidents.iter().filter(|check| (check.process, check.at) == (worker, *at));
        own.any(|check| matches!(check.what, IncidentKind::Checked { .. }))
    };
    let inputs = Inputs::of(run, worker);
    early_writes(run, worker).filter(is_checked).map(|at| inputs.just_before(at)).collect()
}

fn early_writes(run: &Run, worker: ProcessId) -> impl Iterator<Item = SimTime> {
    const WRITES_MAX: usize = 100;
    let writes = run.facts.sent_writes.iter().filter(move |write| write.worker == worker);
    writes.take(WRITES_MAX).map(|write| write.at)
}

/// Returns the steps just before and after the first grants, and after the ends of their leases.
pub(crate) fn around_grants(run: &Run) -> Vec<u64> {
    const GRANTS_MAX: usize = 10;
    let mut steps = Vec::new();
    for lease in run.facts.leases.iter().take(GRANTS_MAX) {
        steps.extend([before(lease.granted), after(lease.granted)]);
        steps.extend(lease.ended.map(|(at, _)| after(at)));
    }
    steps
}

/// Returns the deciding points of a worker's first hold, and the range of that hold.
fn in_hold(run: &Run, worker: ProcessId, is_of_server: bool) -> (Vec<Span>, Steps) {
    let Facts { beliefs, sent_writes, .. } = &run.facts;
    let Some(hold) = beliefs.iter().find(|hold| hold.worker == worker) else {
        return (Vec::new(), (1, before(run.end()).max(1)));
    };
    let (from, until) = (after(hold.from), before(hold.ended.map_or(run.end(), |(at, _)| at)));
    // Of equally bad runs, the first one is shown, so the fault that is easiest to read comes first.
    let mut points = [from + until.saturating_sub(from) / 4, from, until, until + 1].map(span).to_vec();
    // A lock whose work is done stays taken if only its release is held back.
    points.extend(hold.ended.map(|(at, _)| Inputs::of(run, worker).just_before(at)));
    let next_hold = beliefs.iter().find(|next| next.worker == worker && next.from > hold.from);
    let is_own =
        |write: &&SentWrite| write.worker == worker && next_hold.is_none_or(|next| write.at < next.from);
    let last_write = sent_writes.iter().rfind(is_own);
    if let Some(write) = last_write {
        // A holder that loses the lock after its last renewal writes without having noticed. Without a lease, it can
        // last have heard of its lock with its previous input.
        let renewal = hold.stops.iter().rfind(|stop| stop.sent < write.at).map(|stop| stop.sent);
        let heard = renewal.or_else(|| Inputs::of(run, worker).previous(write.at));
        points.extend(heard.map(|heard| span(after(heard).midpoint(before(write.at)))));
    }
    points.extend(hold.stops.iter().take(FIRST).map(|stop| span(after(stop.sent))).rev());
    points.extend(before_slowest_takeover(run, hold));
    // A holder can go on writing after the end of its lease, and one that stops without a release keeps the lock.
    let freed = run.facts.lease_of(hold).and_then(|lease| lease.ended).map_or(0, |(at, _)| before(at));
    let mut last = until.max(from).max(freed).max(last_write.map_or(0, |write| after(write.at)));
    if is_of_server {
        // A server that fails just before the grant never gets its copy.
        let granted = run.facts.lease_of(hold).map(|lease| span(before(lease.granted).max(1)));
        points.splice(1..1, granted);
        // The service can also fail while it passes the lock on, so that a successor that polls misses its turn.
        last = beliefs.iter().filter_map(|hold| Some(after(hold.ended?.0))).fold(last, u64::max);
        let next = beliefs.iter().find(|next| next.worker != worker);
        points.extend(next.map(|next| span(before(next.from).saturating_sub(steps(RESTART) / 2))));
        points.extend((until + 1..=last).take(HANDOVER).map(span));
    }
    (points, (from, last))
}

/// Returns the step after the renewal with which a rival's polls fit worst. It sees that renewal with its next poll, and
/// takes over with the first one after a further lease.
fn before_slowest_takeover(run: &Run, hold: &Belief) -> Option<Span> {
    let rival =
        run.facts.lock_waits.iter().find(|wait| wait.worker != hold.worker && wait.lock == hold.lock)?;
    let (polls, lease) = (Inputs::of(run, rival.worker), run.scenario.longest_lease());
    let takeover = |renewal: &&Stop| Some(polls.next(polls.next(renewal.set)? + lease)?.since(renewal.set));
    hold.stops.iter().rev().max_by_key(takeover).map(|renewal| span(after(renewal.set)))
}

/// Returns the starts just before and after a worker's grants and writes, the latest first. Of many
/// writes, returns the first and the last ones. The steps before the write with the oldest renewal and before an early
/// renewal come last, and are tried first: the fault can be shortest there, and long runs leave budget for few starts.
fn near_actions(run: &Run, worker: ProcessId) -> Vec<Span> {
    const AT_EACH_END: usize = 20;
    let beliefs = run.facts.beliefs.iter().filter(|belief| belief.worker == worker);
    // Some clients renew at once after the grant, and some count from the answer.
    let before_renewal = beliefs.clone().find_map(|belief| {
        let sent = belief.stops.get(2).or(belief.stops.get(1))?.sent;
        Some(steps(sent.since(SimTime::ZERO)).saturating_sub(1 + steps(sent.since(belief.from)) / 100))
    });
    let renewals: Vec<_> = beliefs.clone().flat_map(|belief| &belief.stops).map(|stop| stop.sent).collect();
    let holds = beliefs.flat_map(|belief| [belief.from, belief.ended.map_or(run.end(), |(at, _)| at)]);
    let writes = run.facts.sent_writes.iter().filter(|write| write.worker == worker).map(|write| write.at);
    let age = |at: &SimTime| Some(at.since(*renewals[..renewals.partition_point(|sent| sent <= at)].last()?));
    let oldest = writes.clone().rev().max_by_key(age);
    let actions = holds.chain(writes).map(|at| steps(at.since(SimTime::ZERO)));
    let whole = actions.flat_map(|step| [step.saturating_sub(1), step, step + 1]);
    let mut starts: Vec<Span> = whole.map(span).chain(between_steps(run, worker)).collect();
    kernel::order::by_key(&mut starts, |start| *start);
    starts.dedup();
    starts.reverse();
    if starts.len() > 2 * AT_EACH_END {
        starts.drain(AT_EACH_END..starts.len() - AT_EACH_END);
    }
    if let Some(write) = oldest {
        starts.push(Inputs::of(run, worker).just_before(write));
        // This one also precedes a renewal within the write's step.
        starts.push(span(steps(write.since(SimTime::ZERO)).saturating_sub(1)));
    }
    starts.extend(before_renewal.map(span));
    starts
}

/// Returns an instant between each two of the first actions of the workers that got a lock during a fault, in order. A
/// store can be without protection until a successor's first write, so the instants before those are always included.
pub(crate) fn ends_between_actions(facts: &Facts, from: SimTime, until: SimTime) -> Vec<SimTime> {
    const FIRST_GAPS: usize = 5;
    let grants = || facts.leases.iter().filter(|lease| lease.granted > from && lease.granted < until);
    let is_of_successor = |worker: ProcessId, at: SimTime| {
        at < until && grants().any(|lease| lease.worker == worker && lease.granted <= at)
    };
    let mut actions: Vec<SimTime> = grants().map(|lease| lease.granted).collect();
    for incident in &facts.incidents {
        if matches!(incident.what, IncidentKind::Read { .. })
            && is_of_successor(incident.process, incident.at)
        {
            actions.push(incident.at);
        }
    }
    let mut first_writes: Vec<(ProcessId, SimTime)> = Vec::new();
    for write in facts.writes.iter().filter(|write| is_of_successor(write.worker, write.at)) {
        actions.push(write.at);
        let is_first = first_writes.iter().all(|(store, _)| *store != write.store);
        if is_first && matches!(write.kind, WriteKind::Item { .. }) {
            first_writes.push((write.store, write.at));
        }
    }
    kernel::order::by_key(&mut actions, |at| *at);
    actions.dedup();
    let mut ends = Vec::new();
    for (nth, (before, after)) in actions.iter().zip(actions.iter().skip(1)).enumerate() {
        if nth < FIRST_GAPS || first_writes.iter().any(|(_, at)| at == after) {
            ends.push(*before + after.since(*before).scaled(1, 2));
        }
    }
    ends
}
