//! Configuration of the lock service's servers and clients.

use std::rc::Rc;

use kernel::{ProcessId, Span};
use locks::{ClientConfig, Policy};

use super::{Group, Topology, usual_delay};
use actors::{Actor, BackgroundWriter, Table};
use document::LockKey;
use document::model::{Lock, Network};

/// Settings that all servers and clients share.
pub(super) struct Service<'a> {
    lock: &'a Lock,
    members: Rc<[ProcessId]>,
    /// Workers in order. With the Raft lock, each worker runs beside one server.
    beside: Vec<ProcessId>,
}

impl<'a> Service<'a> {
    pub(super) fn new(lock: &'a Lock, topology: &Topology) -> Self {
        let of = |group| topology.group(group).map(|member| member.process);
        Self { lock, members: of(Group::LockService).collect(), beside: of(Group::Workers).collect() }
    }

    /// Returns the service as a client sees it. Of a global table, that is the region on its host or with the shortest link,
    /// and then the others if it can switch.
    pub(super) fn seen_from(self, client: ProcessId, network: &Network, topology: &Topology) -> Self {
        if !self.lock.has_key(LockKey::SWITCH_REGION) {
            return self;
        }
        let (here, mut regions) = (topology.host_of(client), self.members.to_vec());
        kernel::order::by_key(&mut regions, |region| {
            let there = topology.host_of(*region);
            (here != there).then(|| usual_delay(network, topology, here, there))
        });
        if !self.lock.is_on(LockKey::SWITCH_REGION) {
            regions.truncate(1);
        }
        Self { members: regions.into(), ..self }
    }

    pub(super) fn members(&self) -> Rc<[ProcessId]> {
        self.members.clone()
    }

    pub(super) fn ttl(&self) -> Span {
        self.lock.ttl().0
    }

    pub(super) fn server(&self, me: ProcessId, table: Option<Table>) -> Actor {
        let config = self.lock.server(&self.members, me);
        // The generator is not used: the server is started again before its first input.
        let rng = kernel::Rng::new(kernel::Stream::new(0, 0, 0));
        Actor::Lock(
            config.start(&locks::Disk::Empty, kernel::StartReason::First, rng),
            config,
            table.map(Box::new),
        )
    }

    /// Configures the client of a process for a lock.
    pub(super) fn client(&self, me: ProcessId, lock: locks::Key, policy: Policy) -> Rc<ClientConfig> {
        Rc::new(ClientConfig { me, servers: self.servers_of(me), lock, policy, kind: self.lock.client() })
    }

    /// Returns the servers that a client contacts: all of them, or the one beside its worker (Raft
    /// lock).
    fn servers_of(&self, me: ProcessId) -> Rc<[ProcessId]> {
        match self.beside.iter().position(|worker| *worker == me) {
            Some(index) if self.lock.is_leadership() => [self.members[index % self.members.len()]].into(),
            Some(_) | None => self.members(),
        }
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
