//! Members of services with a replicated log, except etcd.

use std::rc::Rc;

use kernel::{ProcessId, Span};
use locks::chubby::{self, Chubby};
use locks::consul::{self, Consul};
use locks::felix::{Consistency, Felix};
use locks::hazelcast::Hazelcast;
use locks::raft_lock::RaftLock;
use locks::replicated::MemberConfig;
use locks::zookeeper::{self, ZooKeeper};
use locks::{AnyReplica, ClientKind};

use super::{ServiceSetup, leader, reads, server};
use actors::Actor;
use document::model;

/// Settings of a replicated log, with its initial leader.
struct Log<'a> {
    nodes: &'a [String],
    leader: Option<&'a str>,
    term: u64,
    heartbeat: Span,
    election_timeout: Span,
    reads: model::Reads,
}

/// Reads the log settings that all replicated services have in their documents. `$term` is the
/// field with the initial term or epoch.
macro_rules! log {
    ($kind:ident, $term:ident, $reads:expr) => {
        Log {
            nodes: &$kind.nodes,
            leader: $kind.leader.as_deref(),
            term: $kind.$term,
            heartbeat: $kind.heartbeat.0,
            election_timeout: $kind.election_timeout.0,
            reads: $reads,
        }
    };
}

/// Only extremely long simulations reach this number of entries.
const SNAPSHOT_EVERY: u64 = 10_000;

fn member(log: &Log<'_>, members: &Rc<[ProcessId]>, me: ProcessId, service: AnyReplica) -> Actor {
    server(locks::ServerConfig::Member(Rc::new(config(log, members, me, service))))
}

fn config(log: &Log<'_>, members: &Rc<[ProcessId]>, me: ProcessId, service: AnyReplica) -> MemberConfig {
    let Log { nodes, term, heartbeat, election_timeout, .. } = *log;
    let ticks = (election_timeout.div_floor(heartbeat)).max(1);
    let election = raft::ElectionTimeout::ticks(heartbeat, ticks);
    let mut raft = raft::Config::new(me, members.clone(), heartbeat, election);
    raft.reads = reads(log.reads, heartbeat, election_timeout);
    let leader = leader(log.leader, nodes, members).map(|leader| (leader, term));
    MemberConfig { raft, service, leader, snapshot_every: SNAPSHOT_EVERY, connects_to_leader: false }
}

impl ServiceSetup for model::Consul {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let token = match self.token {
            model::ConsulToken::LockIndex => consul::TokenSource::LockIndex,
            model::ConsulToken::ModifyIndex => consul::TokenSource::ModifyIndex,
        };
        let log = log!(self, term, model::Reads::ReadIndex);
        member(&log, members, me, AnyReplica::Consul(Consul::new(token)))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        let behavior = match self.behavior {
            model::Behavior::Release => consul::Behavior::Release,
            model::Behavior::Delete => consul::Behavior::Delete,
        };
        ClientKind::Consul(
            consul::Protocol::new(behavior, self.lock_delay.0).with_health_check(self.health_check),
        )
    }
}

impl ServiceSetup for model::Hazelcast {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let log = log!(self, term, model::Reads::ReadIndex);
        let service = Hazelcast::new(self.ttl.0, self.session_heartbeat.0);
        member(&log, members, me, AnyReplica::Hazelcast(service))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Hazelcast(locks::hazelcast::Protocol::default())
    }
}

impl ServiceSetup for model::Chubby {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        // The master answers reads under its own lease.
        let log = log!(self, epoch, model::Reads::Lease);
        let config =
            chubby::Config { ttl: self.ttl.0, reply_before_expiry: self.effective_answer_before().0 };
        member(&log, members, me, AnyReplica::Chubby(Chubby::new(config)))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Chubby(chubby::Protocol::new(self.lock_delay.0, self.grace.0))
    }
}

fn number(zookeeper: &model::Zookeeper) -> zookeeper::TokenSource {
    match zookeeper.token {
        model::ZookeeperToken::Czxid => zookeeper::TokenSource::Czxid,
        model::ZookeeperToken::Sequence => zookeeper::TokenSource::Sequence,
    }
}

impl ServiceSetup for model::Zookeeper {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let log = log!(self, epoch, model::Reads::ReadIndex);
        let service = ZooKeeper::new(self.tick.0, number(self), (self.epoch, 0))
            .delete_empty_parents(self.delete_parent)
            .check_containers(self.container_check.0);
        let mut config = config(&log, members, me, AnyReplica::ZooKeeper(service));
        // A leader that is killed closes its connections. A silent one is given up after `syncLimit`.
        config.connects_to_leader = true;
        let silence = self.tick.0.times(self.sync_limit);
        let election = self.election_timeout.0;
        config.raft.leaderless = raft::ElectionTimeout::uniform(election, election.scaled(5, 3));
        config.raft.election =
            raft::ElectionTimeout::uniform(silence + election, silence + election.times(2));
        server(locks::ServerConfig::Member(Rc::new(config)))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::ZooKeeper(zookeeper::Protocol::new(number(self)))
    }
}

impl ServiceSetup for model::RaftLock {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let log = log!(self, term, self.reads);
        member(&log, members, me, AnyReplica::Raft(RaftLock::default()))
    }
}

impl ServiceSetup for model::Felix {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor {
        let (consistency, reads) = match self.consistency {
            model::Consistency::Memory => return super::single::felix_in_memory(),
            model::Consistency::Leader => (Consistency::Leader { lag: self.lag.0 }, model::Reads::Lease),
            model::Consistency::Quorum if self.lease_free_reads => {
                (Consistency::Quorum, model::Reads::ReadIndex)
            }
            model::Consistency::Quorum => (Consistency::Quorum, model::Reads::Lease),
        };
        let log = log!(self, term, reads);
        member(&log, members, me, AnyReplica::Felix(Felix::new(consistency)))
    }
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Felix(locks::felix::Protocol::default())
    }
}
