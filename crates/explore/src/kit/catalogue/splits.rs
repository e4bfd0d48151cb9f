//! Partitions that divide the servers of a lock service, and leave the holder with a minority of them.

use kernel::{ProcessId, SimTime, Span};
use scenario::{Group, Member, Run};

use crate::kit::new_fault::{Form, NewFault};

/// Returns the server that stands for the lock service at an instant: the one that has led last, or else the first.
pub(crate) fn leader(run: &Run, at: SimTime) -> Option<ProcessId> {
    let terms = &run.facts.leader_terms;
    let term = terms.iter().rfind(|term| term.from <= at).or(terms.first());
    term.map(|term| term.process).or_else(|| Some(run.topology.group(Group::LockService).next()?.process))
}

/// Returns the splits of a service with several servers. Both sides reach the stores.
pub(super) fn splits(calm: &Run, leader: ProcessId, holder: ProcessId, length: Span) -> Vec<NewFault> {
    let topology = &calm.topology;
    let mut all = Vec::new();
    for mut near in minorities(calm, &topology.members[leader.index()]) {
        near.push(&topology.members[holder.index()]);
        let is_far = |member: &Member| near.iter().all(|own| own.host != member.host);
        if topology.group(Group::LockService).any(is_far) {
            let others = topology.group(Group::LockService).chain(topology.group(Group::Workers));
            all.push(NewFault {
                form: Form::Split,
                on: near.iter().map(|member| member.name.to_string()).collect(),
                other_side: others
                    .filter(|member| is_far(member))
                    .map(|member| member.name.to_string())
                    .collect(),
                length: Some(length),
            });
        }
    }
    all
}

/// Returns the groups of servers that can go on confirming a lock while the others grant it again.
fn minorities<'a>(calm: &'a Run, leader: &'a Member) -> Vec<Vec<&'a Member>> {
    let servers = calm.topology.group(Group::LockService);
    let followers: Vec<&Member> = servers.filter(|server| server.process != leader.process).collect();
    let (mut all, largest) = (vec![vec![leader]], followers.len() / 2);
    if largest > 1 {
        // This leader still has replicas that acknowledge. The first followers are the first to take over.
        all.push([&[leader], &followers[followers.len() - (largest - 1)..]].concat());
    }
    // A client turns to this server next. It can answer by itself until it misses its leader.
    all.extend(followers.first().map(|follower| vec![*follower]));
    all
}
