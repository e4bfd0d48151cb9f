//! State of a lock server, in words.

use actors::Actor;
use document::text::{instant, length, token};
use judge::world::topology::Topology;
use kernel::{Mono, ProcessId, SimTime, World};
use locks::chubby::{Chubby, LeaseState};
use locks::claim::ClaimTable;
use locks::consul::Consul;
use locks::felix::Cache;
use locks::hazelcast::Hazelcast;
use locks::message_queue::Removal;
use locks::postgres_advisory::{Pool, Postgres};
use locks::record::Records;
use locks::zookeeper::ZooKeeper;
use locks::{AnyReplica, AnyService, ClockReading, Server};

use super::{Lines, reading_text};

pub(super) fn describe(
    server: &Server,
    world: &World<Actor>,
    process: ProcessId,
    topology: &Topology,
    lines: &mut Lines,
) {
    match server {
        Server::Etcd(server) => etcd(server, world, process, topology, lines),
        Server::Member(member) => {
            log(member.raft(), topology, lines);
            let line = *world.clock(world.host_of(process)).segment();
            let until = |deadline| until_text(line.when_mono(deadline));
            match member.service() {
                AnyReplica::Consul(service) => consul(service, &until, topology, lines),
                AnyReplica::Hazelcast(service) => hazelcast(service, topology, lines),
                AnyReplica::Chubby(service) => chubby(service, &until, topology, lines),
                AnyReplica::Raft(service) => {
                    for (lock, taken) in service.taken() {
                        let holder = topology.name(taken.holder);
                        lines.add("lock", format!("{lock}: held by {holder}, term {}", taken.term));
                    }
                }
                AnyReplica::Felix(broker) => felix(broker.cache(), topology, lines),
                AnyReplica::ZooKeeper(service) => zookeeper(service, &until, topology, lines),
            }
        }
        Server::Single(server) => match server.service() {
            AnyService::Redis(redis) => claims(redis.keys(), topology, lines),
            AnyService::RedisReplicated(redis) => {
                let role = if redis.is_primary() { "primary" } else { "replica" };
                lines.add("role", role.into());
                lines.add("replication offset", redis.offset().to_string());
                claims(redis.redis().keys(), topology, lines);
            }
            AnyService::PostgresAdvisory(postgres) => advisory(postgres, topology, lines),
            AnyService::PostgresRow(rows) => claims(rows.held(), topology, lines),
            AnyService::DynamodbItem(items) => claims(items.held(), topology, lines),
            AnyService::Records(kept) => records(kept, topology, lines),
            AnyService::Handover(copy) => {
                for (lock, flag) in copy.flags() {
                    let writer = flag.writer.map_or("no writer", |(_, writer)| topology.name(writer));
                    let since = if flag.until.is_some() { "active" } else { "not started" };
                    lines.add("flag", format!("{lock}: {writer}, {since}, epoch {}", flag.epoch));
                }
            }
            AnyService::MessageQueue(queue) => {
                for (name, message) in queue.messages() {
                    let state = match message.removal {
                        Some(Removal::Acknowledged) => "acknowledged",
                        Some(Removal::DeadLettered) => "in the dead-letter queue",
                        None if message.needs_check() && queue.held().get(name).is_none() => {
                            "timed out, waits for a check"
                        }
                        None => "not acknowledged",
                    };
                    lines.add("message", format!("{name}: delivery {}, {state}", message.deliveries));
                }
                claims(queue.held(), topology, lines);
            }
            AnyService::Lab(lab) => claims(lab.held(), topology, lines),
            AnyService::Felix(memory) => felix(memory.cache(), topology, lines),
        },
    }
}

fn claims(book: &ClaimTable, topology: &Topology, lines: &mut Lines) {
    for (lock, claim) in book.iter() {
        let with = token(claim.token.map(|token| token.0));
        let until = if claim.expires { reading_text(claim.deadline) } else { "it is released".to_owned() };
        lines.add("lock", format!("{lock}: held by {} ({with}) until {until}", topology.name(claim.holder)));
    }
    if book.iter().next().is_none() {
        lines.add("locks", "all free".into());
    }
}

fn felix(cache: &Cache, topology: &Topology, lines: &mut Lines) {
    lines.add("log end", format!("offset {}", cache.tail()));
    for (lock, entry) in cache.iter() {
        let (holder, until) = (topology.name(entry.holder), reading_text(ClockReading::Wall(entry.expiry)));
        lines.add("key", format!("{lock}: held by {holder} until {until}, version {}", entry.version));
    }
}

fn advisory(postgres: &Postgres, topology: &Topology, lines: &mut Lines) {
    let pooled = postgres.pool().is_some();
    for (lock, backend, holds, waiting) in postgres.locks() {
        let names: Vec<&str> = holds.iter().map(|hold| topology.name(hold.client)).collect();
        let on = if pooled { format!(" on connection {backend}") } else { String::new() };
        lines.add("lock", format!("{lock}: held by {}{on}", names.join(" and ")));
        if waiting > 0 {
            lines.add("waiting", waiting.to_string());
        }
    }
    for (number, lent) in postgres.pool().into_iter().flat_map(Pool::connections) {
        lines.add("connection", format!("{number}: {}", if lent { "in use" } else { "idle" }));
    }
    if postgres.locks().next().is_none() {
        lines.add("locks", "all free".into());
    }
}

fn records(kept: &Records, topology: &Topology, lines: &mut Lines) {
    for (lock, kept) in kept.iter() {
        let holder = kept.record.holder.map_or("no holder", |holder| topology.name(holder));
        let (version, duration) = (kept.version, length(kept.record.duration));
        lines.add("record", format!("{lock}: {holder}, duration {duration}, version {version}"));
        lines.add("transitions", kept.transitions.to_string());
    }
    if kept.iter().next().is_none() {
        lines.add("records", "none".into());
    }
}

fn etcd(
    server: &locks::etcd::Server,
    world: &World<Actor>,
    process: ProcessId,
    topology: &Topology,
    lines: &mut Lines,
) {
    log(server.raft(), topology, lines);
    lines.add("revision", server.state().revision.to_string());
    for (key, value) in &server.state().keys {
        let holder = value.lease.map(|_| topology.name(ProcessId(value.value as u16)));
        let of = holder.map_or(String::new(), |holder| format!(" by {holder}"));
        lines.add("key", format!("{key}: created{of} at revision {}", value.create_revision));
    }
    let line = *world.clock(world.host_of(process)).segment();
    for (lease, deadline) in server.deadlines() {
        let at = line.when_mono(deadline);
        let holder = topology.name(ProcessId((lease.0 >> 48) as u16));
        lines.add("lease", format!("{holder}, {}", until_text(at)));
    }
}

/// Adds the role, the term and the commit index of a member.
fn log<A: raft::App>(raft: &raft::Raft<A>, topology: &Topology, lines: &mut Lines) {
    let role = match (raft.is_leader(), raft.leader()) {
        (true, _) => "leader".to_owned(),
        (false, Some(leader)) => format!("follower of {}", topology.name(leader)),
        (false, None) => "no known leader".to_owned(),
    };
    lines.add("role", role);
    lines.add("term", raft.term().to_string());
    lines.add("commit index", raft.commit_index().to_string());
}

/// Stands for a client whose session the server does not know.
const UNKNOWN: &str = "an unknown client";

fn holder_text(holder: Option<&str>) -> String {
    holder.map_or_else(|| "free".to_owned(), |holder| format!("held by {holder}"))
}

fn until_text(at: SimTime) -> String {
    if at == SimTime::NEVER { "does not expire".into() } else { format!("until {}", instant(at)) }
}

fn consul(consul: &Consul, until: &dyn Fn(Mono) -> String, topology: &Topology, lines: &mut Lines) {
    let client = |session| consul.client_of(session).map_or(UNKNOWN, |client| topology.name(client));
    for (key, entry) in consul.keys() {
        let holder = holder_text(entry.session.map(client));
        let (lock, modify) = (entry.lock_index, entry.modify_index);
        lines.add("key", format!("{key}: {holder}, LockIndex {lock}, ModifyIndex {modify}"));
    }
    for (session, deadline) in consul.session_deadlines() {
        lines.add("session", format!("{}, {}", client(session), until(deadline)));
    }
    for (key, deadline) in consul.lock_delays() {
        lines.add("lock-delay", format!("{key}, {}", until(deadline)));
    }
}

fn chubby(cell: &Chubby, until: &dyn Fn(Mono) -> String, topology: &Topology, lines: &mut Lines) {
    let client = |session| cell.client_of(session).map_or(UNKNOWN, |client| topology.name(client));
    for (key, lock) in cell.locks() {
        let holder = holder_text(lock.holder.map(|holder| client(holder.session)));
        let active_delay = if lock.active_delay.is_some() { ", in lock-delay" } else { "" };
        lines.add("lock", format!("{key}: {holder}, generation {}{active_delay}", lock.generation));
    }
    for (session, lease) in cell.leases() {
        let stands = match lease.state {
            LeaseState::Running => until(lease.until),
            LeaseState::Extending => "being extended".to_owned(),
            LeaseState::Expiring => "expired".to_owned(),
        };
        lines.add("session", format!("{}, {stands}", client(session)));
    }
    for (key, deadline) in cell.lock_delays() {
        lines.add("lock-delay", format!("{key}, {}", until(deadline)));
    }
    if cell.unconfirmed_sessions() > 0 {
        lines.add("sessions without a KeepAlive yet", cell.unconfirmed_sessions().to_string());
    }
}

fn hazelcast(group: &Hazelcast, topology: &Topology, lines: &mut Lines) {
    let client = |session| group.client_of(session).map_or(UNKNOWN, |client| topology.name(client));
    for (key, lock) in group.locks() {
        if let Some((owner, _)) = lock.owner {
            lines.add("lock", format!("{key}: held by {}, fence {}", client(owner.session), owner.index));
        }
        for wait in &lock.waiting {
            lines.add("waiting", format!("{}, request {}", client(wait.session), wait.index));
        }
    }
    for (number, session) in group.sessions() {
        let until = reading_text(locks::ClockReading::Wall(session.expires));
        lines.add("session", format!("{}, version {}, until {until}", client(number), session.version));
    }
}

fn zookeeper(zookeeper: &ZooKeeper, until: &dyn Fn(Mono) -> String, topology: &Topology, lines: &mut Lines) {
    let client = |session| zookeeper.client_of(session).map_or(UNKNOWN, |client| topology.name(client));
    lines.add("last zxid", format!("{:#x}", zookeeper.last_zxid()));
    for (lock, nodes) in zookeeper.locks() {
        for (number, node) in nodes {
            let owner = client(node.session);
            lines.add("node", format!("{lock}/{number:010}: {owner}, czxid {:#x}", node.czxid));
        }
    }
    for (session, deadline) in zookeeper.expiry_buckets() {
        lines.add("session", format!("{}, {}", client(session), until(deadline)));
    }
}
