//! Lock servers: role, term, votes and election timer.

use actors::Actor;
use actors::types::{self, Timer};
use judge::facts::ServerRole;
use judge::world::topology::{Group, Member};
use kernel::{Health, Map, ProcessId, SimTime, World};
use locks::{Disk, Logged, Server, ServerTimer, etcd, replicated};
use raft::LogId;

use super::log_table::Slot;
use super::logs::{self, ServerLog};
use super::records::records;
use super::{Moment, ServerView, Votes};

pub(super) fn servers(moment: Moment<'_>) -> Vec<ServerView> {
    let Moment { run, at } = moment;
    let server = |process| {
        let node = moment.node(process);
        let role = role(moment, process);
        ServerView {
            node,
            role,
            term: None,
            votes: None,
            election_timer: None,
            log: Vec::new(),
            records: None,
        }
    };
    let mut servers: Vec<_> =
        run.topology.group(Group::LockService).map(|member| server(member.process)).collect();
    let Some(world) = servers.first().and_then(|_| run.world_at(at)) else { return servers };
    let (mut etcd_logs, mut member_logs) = (Vec::new(), Vec::new());
    for (nth, view) in servers.iter_mut().enumerate() {
        let process = view.node.process;
        let is_down = world.health(process) == Health::Down;
        match (world.machine(process), world.disk(process)) {
            (_, types::Disk::Lock(Disk::Etcd(disk))) if is_down => {
                etcd_logs.push(on_disk(nth, view, disk.raft()))
            }
            (_, types::Disk::Lock(Disk::Member(disk))) if is_down => {
                member_logs.push(on_disk(nth, view, disk.raft()));
            }
            _ if is_down => {}
            (Actor::Lock(Server::Etcd(server), ..), _) => {
                let timer = ServerTimer::Etcd(etcd::ServerTimer::Raft(raft::Timer::Election));
                etcd_logs.push(in_memory(
                    nth,
                    view,
                    server.raft(),
                    timer_left(moment, &world, process, timer),
                ));
            }
            (Actor::Lock(Server::Member(member), ..), _) => {
                let timer = ServerTimer::Member(replicated::MemberTimer::Raft(raft::Timer::Election));
                member_logs.push(in_memory(
                    nth,
                    view,
                    member.raft(),
                    timer_left(moment, &world, process, timer),
                ));
            }
            (Actor::Lock(Server::Single(server), ..), _) => {
                view.records = Some(records(moment, process, server.service()));
            }
            _ => {}
        }
    }
    logs::fill(moment, &etcd_logs, &mut servers);
    logs::fill(moment, &member_logs, &mut servers);
    servers
}

/// Returns the role of a server that is not down.
pub(super) fn role(moment @ Moment { run, at }: Moment<'_>, server: ProcessId) -> Option<ServerRole> {
    run.facts.role_at(&run.topology, server, at).filter(|_| moment.health(server) != Health::Down)
}

/// Returns the entries of each server's log of Raft.
pub(super) fn stored_entries(Moment { run, at }: Moment<'_>) -> Vec<Vec<Slot>> {
    fn ids<A: Logged>(log: &raft::Log<A>) -> Vec<LogId> {
        log.entries().iter().map(|entry| entry.id).collect()
    }

    let Some(world) = run.world_at(at) else { return Vec::new() };
    let logs = run.logs();
    // After a restore from a backup, a leader can use an id again.
    let mut newest: Map<LogId, usize> = Map::new();
    for &entry in logs.writes[logs.writes_between(SimTime::ZERO, at)].iter().flat_map(|write| &write.entries)
    {
        if let Some(id) = logs.entries[entry].id {
            newest.insert(id, entry);
        }
    }
    let stored = |server: &Member| {
        let is_down = world.health(server.process) == Health::Down;
        let ids = match (world.machine(server.process), world.disk(server.process)) {
            (_, types::Disk::Lock(Disk::Etcd(disk))) if is_down => ids(&disk.raft().log),
            (_, types::Disk::Lock(Disk::Member(disk))) if is_down => ids(&disk.raft().log),
            (Actor::Lock(Server::Etcd(server), ..), _) => ids(server.raft().log()),
            (Actor::Lock(Server::Member(member), ..), _) => ids(member.raft().log()),
            _ => Vec::new(),
        };
        ids.into_iter().filter_map(|id| Some(Slot { index: id.index, entry: *newest.get(&id)? })).collect()
    };
    run.topology.group(Group::LockService).map(stored).collect()
}

/// Returns the microseconds until a timer fires, on the server's monotonic clock.
fn timer_left(
    moment: Moment<'_>,
    world: &World<Actor>,
    server: ProcessId,
    timer: ServerTimer,
) -> Option<i64> {
    let due = world.timer_due(server, Timer::Lock(timer)).filter(|due| *due != SimTime::NEVER)?;
    let clock = world.clock(world.host_of(server)).segment();
    Some(clock.mono_at(due.max(moment.at)).since(clock.mono_at(moment.at)).display_micros())
}

fn on_disk<'a, A: Logged>(server: usize, view: &mut ServerView, disk: &'a raft::Disk<A>) -> ServerLog<'a, A> {
    view.term = Some(disk.term);
    ServerLog { server, log: &disk.log, commit: None }
}

fn in_memory<'a, A: Logged>(
    server: usize,
    view: &mut ServerView,
    raft: &'a raft::Raft<A>,
    timer_left: Option<i64>,
) -> ServerLog<'a, A> {
    let (voters, are_pre_votes) = (raft.config().peers.len(), raft.role() == raft::Role::PreCandidate);
    view.term = Some(raft.term());
    view.votes = raft.votes().map(|granted| Votes { granted, voters, are_pre_votes });
    if !raft.is_leader() && raft.halted().is_none() {
        let whole = raft.election_timeout().display_micros().max(1) as f64;
        view.election_timer = timer_left.map(|left| (left as f64 / whole).min(1.0));
    }
    ServerLog { server, log: raft.log(), commit: Some(raft.commit_index()) }
}
