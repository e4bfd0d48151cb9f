//! Workers with their leases, and the other clients.

use document::model::Shape;
use judge::facts::{Lease, ServerRole};
use judge::world::topology::Group;
use kernel::{Health, ProcessId, SimTime};

use super::{Countdown, Moment, Node, ServerView, ServiceLease, WorkerState, WorkerView};

pub(super) fn workers(moment: Moment<'_>, servers: &[ServerView]) -> Vec<WorkerView> {
    let all = || moment.run.topology.group(Group::Workers);
    // Workers on the same host stand side by side.
    let mut members: Vec<_> = all().collect();
    kernel::order::by_key(&mut members, |member| all().position(|other| other.host == member.host));
    members.into_iter().map(|member| worker(moment, member.process, servers)).collect()
}

pub(super) fn others(moment: Moment<'_>) -> Vec<Node> {
    let topology = &moment.run.topology;
    let others =
        topology.group(Group::Sweepers).chain(topology.group(Group::Others)).map(|member| member.process);
    others
        .filter(|process| topology.lock_owner(*process) == *process)
        .map(|process| moment.node(process))
        .collect()
}

fn worker(moment: Moment<'_>, process: ProcessId, servers: &[ServerView]) -> WorkerView {
    let (facts, at) = (&moment.run.facts, moment.at);
    let node = moment.node(process);
    let beliefs = &facts.beliefs[..facts.beliefs.partition_point(|belief| belief.from <= at)];
    let belief = beliefs
        .iter()
        .rfind(|belief| belief.worker == process && moment.is_before(belief.ended.map(|(until, _)| until)))
        .filter(|_| !servers.is_empty());
    let is_waiting = || {
        let mut waits = facts.lock_waits.iter();
        waits.any(|wait| wait.worker == process && wait.from <= at && moment.is_before(wait.until))
    };
    let state = match belief {
        Some(_) => WorkerState::Holds,
        None if is_waiting() => WorkerState::Waits,
        None => WorkerState::NoLock,
    };
    let stop =
        belief.and_then(|belief| belief.stops[..belief.stops.partition_point(|stop| stop.set <= at)].last());
    let is_open = |lease: &Lease| moment.is_before(lease.ended.map(|(until, _)| until));
    let lease = match belief {
        Some(belief) => facts.lease_of(belief),
        None => {
            let leases = &facts.leases[..facts.leases.partition_point(|lease| lease.granted <= at)];
            leases.iter().rfind(|lease| lease.worker == process && is_open(lease))
        }
    };
    let service =
        |lease| if is_open(lease) { open_lease(moment, lease, servers) } else { ServiceLease::Ended };
    WorkerView {
        node,
        state,
        token: belief.and_then(|belief| belief.token),
        own: stop.map(|stop| countdown(moment, process, stop.set, stop.reading, stop.on_wall)),
        service: lease.map(service).filter(|lease| belief.is_some() || *lease != ServiceLease::Unknown),
    }
}

fn open_lease(moment: Moment<'_>, lease: &Lease, servers: &[ServerView]) -> ServiceLease {
    let set = &lease.deadlines[..lease.deadlines.partition_point(|deadline| deadline.set <= moment.at)];
    let mut running = servers.iter().filter(|server| server.node.health != Health::Down);
    let Some(deadline) = set.last() else {
        return running.next().map_or(ServiceLease::Unknown, |_| ServiceLease::Unlimited);
    };
    let leads = |server: &&ServerView| server.role.is_some_and(ServerRole::leads);
    let has_set = |server: &&ServerView| server.node.process == deadline.server;
    let keeper = match moment.run.topology.shape {
        Shape::ReplicatedLog { .. } => running.filter(leads).find(has_set),
        // A promoted replica compares the copied deadline with its own clock.
        Shape::PrimaryWithReplicas => running.filter(leads).max_by_key(has_set),
        Shape::IndependentMajority | Shape::SingleRecord | Shape::NoService => running.find(has_set),
    };
    keeper.map_or(ServiceLease::Unknown, |server| {
        if moment.run.scenario.lock.expiry().is_by_workers() {
            let left_at = |at: SimTime| deadline.until.display_micros() - at.display_micros();
            return ServiceLease::Runs(part_of(left_at(moment.at), left_at(deadline.set)));
        }
        ServiceLease::Runs(countdown(
            moment,
            server.node.process,
            deadline.set,
            deadline.reading,
            deadline.on_wall,
        ))
    })
}

/// Returns the time until a process's clock shows `reading`, which was fixed at the instant `set`.
fn countdown(moment: Moment<'_>, process: ProcessId, set: SimTime, reading: i64, on_wall: bool) -> Countdown {
    let left = moment.until(process, reading, on_wall);
    let whole = Moment { at: set, ..moment }.until(process, reading, on_wall);
    part_of(left, whole)
}

fn part_of(left: i64, whole: i64) -> Countdown {
    Countdown { left, share: (left as f64 / whole.max(1) as f64).clamp(0.0, 1.0) }
}
