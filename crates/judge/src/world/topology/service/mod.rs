//! Configuration of the lock service's servers and clients.

pub(super) mod etcd;
mod replicated;
mod single;

use std::rc::Rc;

use kernel::{ProcessId, Span};
use locks::{ClientConfig, ClientKind, HolderQuery, Policy, claim};

use super::{Group, Topology, usual_delay};
use actors::{Actor, BackgroundWriter};
use document::model::{Lock, Network, Reads};

/// Settings that all servers and clients share.
pub(super) struct Service<'a> {
    lock: &'a Lock,
    members: Rc<[ProcessId]>,
    /// Workers in order. With the Raft lock, each worker runs beside one server.
    beside: Vec<ProcessId>,
}

/// Translates a document's section about a lock service into its servers and clients.
trait ServiceSetup {
    fn server(&self, members: &Rc<[ProcessId]>, me: ProcessId) -> Actor;
    /// Returns the client's protocol. The default claims, renews and releases in one request each.
    fn client(&self, _servers: usize) -> ClientKind {
        ClientKind::Claim(claim::Protocol::default())
    }
}

impl<'a> Service<'a> {
    pub(super) fn new(lock: &'a Lock, topology: &Topology) -> Self {
        let of = |group| topology.group(group).map(|member| member.process);
        Self { lock, members: of(Group::LockService).collect(), beside: of(Group::Workers).collect() }
    }

    /// Returns the service as a client sees it. Of a global table, that is the region with the shortest link.
    pub(super) fn seen_from(self, client: ProcessId, network: &Network, topology: &Topology) -> Self {
        if !self.lock.has_regions() {
            return self;
        }
        let delay = |region: &ProcessId| {
            usual_delay(network, topology, topology.host_of(client), topology.host_of(*region))
        };
        let nearest = self.members.iter().copied().min_by_key(delay);
        Self { members: nearest.into_iter().collect(), ..self }
    }

    pub(super) fn members(&self) -> Rc<[ProcessId]> {
        self.members.clone()
    }

    pub(super) fn ttl(&self) -> Span {
        self.lock.ttl().0
    }

    fn setup(&self) -> &dyn ServiceSetup {
        document::with_lock_section!(self.lock, section => section)
    }

    pub(super) fn server(&self, me: ProcessId) -> Actor {
        self.setup().server(&self.members, me)
    }

    fn kind(&self) -> ClientKind {
        self.setup().client(self.members.len())
    }

    /// Configures the client of a process for a lock.
    pub(super) fn client(&self, me: ProcessId, lock: locks::Key, policy: Policy) -> Rc<ClientConfig> {
        Rc::new(ClientConfig { me, servers: self.servers_of(me), lock, policy, kind: self.kind() })
    }

    /// Returns the servers that a client contacts: all of them, or the one beside its worker (Raft
    /// lock).
    fn servers_of(&self, me: ProcessId) -> Rc<[ProcessId]> {
        match self.beside.iter().position(|worker| *worker == me) {
            Some(index) if matches!(self.lock, Lock::Raft(_)) => {
                [self.members[index % self.members.len()]].into()
            }
            Some(_) | None => self.members(),
        }
    }

    /// Returns a query for the holder of a lock, for processes that do not want the lock.
    pub(super) fn holder_query(&self, lock: &locks::Key, has_queue: bool) -> HolderQuery {
        self.kind().holder_query(lock, has_queue)
    }

    pub(super) fn background_writer(&self, me: ProcessId) -> Actor {
        let policy = Policy {
            ttl: self.ttl(),
            renew_every: self.ttl(),
            timeout: Span::from_secs(1),
            retry: Span::from_millis(500),
            ..Policy::CAREFUL
        };
        let config = self.client(me, "of-others".into(), policy);
        let mut times: Vec<Span> = self.lock.background_writes().iter().map(|at| at.0).collect();
        kernel::order::by_key(&mut times, |at| *at);
        Actor::BackgroundWriter(BackgroundWriter::new(config, times.into()))
    }
}

/// Returns the initial leader. The default is the first node.
pub(super) fn leader(named: Option<&str>, nodes: &[String], members: &[ProcessId]) -> Option<ProcessId> {
    let name = match named {
        Some("none") => return None,
        Some(name) => name,
        None => nodes.first()?,
    };
    let index = nodes.iter().position(|node| node == name)?;
    Some(members[index])
}

/// Returns how linearizable reads are guaranteed.
fn reads(reads: Reads, heartbeat: Span, election_timeout: Span) -> raft::Reads {
    match reads {
        Reads::ReadIndex => raft::Reads::ReadIndex,
        Reads::Lease => raft::Reads::Lease { span: election_timeout.saturating_sub(heartbeat) },
        Reads::CheckQuorum => raft::Reads::CheckQuorum,
    }
}

fn server(config: locks::ServerConfig) -> Actor {
    // The generator is not used: the server is started again before its first input.
    let rng = kernel::Rng::new(kernel::Stream::new(0, 0, 0));
    Actor::Lock(config.start(&locks::Disk::Empty, kernel::StartReason::First, rng), config)
}
