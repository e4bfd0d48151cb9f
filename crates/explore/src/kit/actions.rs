//! Takes the starts and the ends of faults from what the workers do in a run. Only the order of events matters, so one
//! instant between each two actions stands for all.

use kernel::{ProcessId, SimTime};
use scenario::Run;
use scenario::facts::{Facts, IncidentKind, WriteKind};

use super::timed_fault::steps;

/// Returns the steps just before and after a worker's grants and writes, the latest first. Of many
/// writes, returns the first and the last ones. The steps before the write with the oldest renewal and before an early
/// renewal come last, and are tried first: the fault can be shortest there, and long runs leave budget for few starts.
pub(crate) fn starts_near_actions(run: &Run, worker: ProcessId) -> Vec<u64> {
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
    let before_oldest =
        writes.clone().rev().max_by_key(age).map(|at| steps(at.since(SimTime::ZERO)).saturating_sub(1));
    let actions = holds.chain(writes).map(|at| steps(at.since(SimTime::ZERO)));
    let mut steps: Vec<u64> = actions.flat_map(|step| [step.saturating_sub(1), step, step + 1]).collect();
    kernel::order::by_key(&mut steps, |step| u64::MAX - step);
    steps.dedup();
    if steps.len() > 2 * AT_EACH_END {
        steps.drain(AT_EACH_END..steps.len() - AT_EACH_END);
    }
    steps.extend(before_oldest.into_iter().chain(before_renewal));
    steps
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
