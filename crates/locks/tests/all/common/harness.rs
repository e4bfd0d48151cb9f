//! Sets up and runs a test world, and reads the results from its trace.

use std::rc::Rc;

use kernel::{
    Fault, FaultAction, HostSpec, LinkSpec, Plan, ProcessId, ProcessSpec, RecordKind, Rng, SimTime, Span,
    StartReason, Stream, Trace, Trigger, Wall, World,
};
use locks::etcd::{self, InitialState, LeaseTimes};
use locks::replicated::{Member, MemberConfig};
use locks::service::{self, Durability};
use locks::{
    AnyReplica, AnyService, ClientConfig, ClientEvent, ClientKind, ClientTimer, ClockReading, Disk,
    EndReason, Freed, GrantId, Note as LockNote, Policy, Request, Server, ServerConfig,
};
use raft::Reads;

use super::actors::{Actor, Due, PlannedRequest, Timer, Worker};
use super::{Command, Cycle, MEMBERS, N1, Note, RequestClient, Role, TestTypes, ms, s};

/// Configuration of the servers.
#[derive(Clone, Debug)]
pub(crate) struct Setup {
    pub(crate) seed: u64,
    /// Initial leader; `None` starts with an election.
    pub(crate) leader: Option<ProcessId>,
    pub(crate) heartbeat: Span,
    /// Shortest election timeout; the longest is almost twice as long.
    pub(crate) election: Span,
    /// Method by which a leader confirms that it still leads.
    pub(crate) reads: Reads,
    pub(crate) snapshot_every: u64,
    pub(crate) entries_kept_behind: u64,
    pub(crate) link: LinkSpec,
    pub(crate) disk: Span,
    pub(crate) horizon: SimTime,
    /// Initial revision of an etcd cluster.
    pub(crate) revision: u64,
    /// Number that an etcd cluster adds to its revision when it is restored from a backup.
    pub(crate) restore_bump: u64,
    /// Lease times of an etcd cluster.
    pub(crate) leases: LeaseTimes,
}

impl Default for Setup {
    /// Three members led by the first in term 1, leases that expire exactly on time, and 1 ms of
    /// network delay.
    fn default() -> Self {
        Self {
            seed: 1,
            leader: Some(N1),
            heartbeat: ms(100),
            election: s(1),
            reads: Reads::ReadIndex,
            snapshot_every: 10_000,
            entries_kept_behind: 16,
            link: LinkSpec { delay: ms(1), ..LinkSpec::default() },
            disk: Span::ZERO,
            horizon: SimTime::from_secs(600),
            revision: 1,
            restore_bump: 0,
            leases: LeaseTimes {
                clock: locks::ClockKind::Monotonic,
                expiry_every: Span::ZERO,
                promote_extend: Span::ZERO,
                min_ttl: Span::ZERO,
                checkpoints: None,
                revoke_retry: s(7),
            },
        }
    }
}

impl Setup {
    /// Returns the default configuration with changed lease times.
    pub(crate) fn leases(edit: impl FnOnce(&mut LeaseTimes)) -> Self {
        let mut setup = Self::default();
        edit(&mut setup.leases);
        setup
    }

    fn raft(&self, me: ProcessId) -> raft::Config {
        let ticks = self.election.as_micros() / self.heartbeat.as_micros();
        let election = raft::ElectionTimeout::ticks(self.heartbeat, ticks);
        raft::Config {
            reads: self.reads,
            entries_kept_behind: self.entries_kept_behind,
            ..raft::Config::new(me, MEMBERS, self.heartbeat, election)
        }
    }

    /// Creates an etcd cluster of three members.
    pub(crate) fn etcd(&self) -> Harness {
        self.servers(3, ClientKind::Etcd(etcd::Protocol::new(true)), |me| {
            ServerConfig::Etcd(Rc::new(etcd::ServerConfig {
                raft: self.raft(me),
                leases: self.leases,
                initial: InitialState {
                    revision: self.revision,
                    leader: self.leader.map(|leader| (leader, 1)),
                },
                restore_bump: self.restore_bump,
                snapshot_every: self.snapshot_every,
            }))
        })
    }

    /// Creates three servers that replicate this service through a log.
    pub(crate) fn log(&self, service: &AnyReplica, kind: ClientKind) -> Harness {
        self.servers(3, kind, |me| {
            ServerConfig::Member(Rc::new(MemberConfig {
                keeps_log: true,
                raft: self.raft(me),
                service: service.clone(),
                leader: self.leader.map(|leader| (leader, 1)),
                snapshot_every: self.snapshot_every,
                connects_to_leader: matches!(service, AnyReplica::Zookeeper(_)),
            }))
        })
    }

    /// Creates servers with individual configurations.
    pub(crate) fn servers(
        &self,
        count: u16,
        kind: ClientKind,
        config: impl Fn(ProcessId) -> ServerConfig,
    ) -> Harness {
        let mut plan = Plan::new(self.seed, self.horizon);
        plan.link_all(self.link);
        let members: Rc<[ProcessId]> = (0..count).map(ProcessId).collect();
        for &me in members.iter() {
            let config = config(me);
            // This instance only serves as a template: `Machine::start` replaces it.
            let server = config.start(&Disk::Empty, StartReason::First, Rng::new(Stream::new(0, 0, 0)));
            let name = format!("n{}", me.0 + 1);
            let host = plan.host(HostSpec::new(&name));
            let spec = ProcessSpec { disk_latency: self.disk, ..ProcessSpec::new(&name, host) };
            plan.process(spec, Actor::Server(server, config));
        }
        Harness { plan, members, kind }
    }
}

/// A worker that is about to be added to a test world.
pub(crate) struct WorkerSpec {
    pub(crate) config: ClientConfig,
    pub(crate) host: HostSpec,
    pub(crate) cycle: Option<Cycle>,
}

/// A test world that has not started.
pub(crate) struct Harness {
    pub(crate) plan: Plan<Actor>,
    members: Rc<[ProcessId]>,
    /// Lock service that the workers use.
    pub(crate) kind: ClientKind,
}

impl Harness {
    /// Creates a world of independent servers that each run `service` without replication. `link`
    /// is the network delay.
    pub(crate) fn of(
        servers: u16,
        service: &AnyService,
        durability: Durability,
        kind: ClientKind,
        link: Span,
    ) -> Self {
        let config = Rc::new(service::ServerConfig { service: service.clone(), durability });
        let setup = Setup { link: LinkSpec { delay: link, ..LinkSpec::default() }, ..Setup::default() };
        setup.servers(servers, kind, |_| ServerConfig::Single(config.clone()))
    }

    /// Returns the id of the next process.
    pub(crate) fn next(&self) -> ProcessId {
        ProcessId(self.plan.processes().len() as u16)
    }

    /// Adds a worker for the lock `job`. Each action has its time in milliseconds.
    pub(crate) fn worker(&mut self, policy: Policy, plan: &[(u64, Command)]) -> ProcessId {
        self.worker_with(policy, plan, |_| ())
    }

    /// Adds a worker whose wall clock is off by `wall_millis`.
    pub(crate) fn worker_with_clock_offset(
        &mut self,
        wall_millis: i64,
        policy: Policy,
        plan: &[(u64, Command)],
    ) -> ProcessId {
        self.worker_with(policy, plan, |worker| worker.host.wall = Wall::from_micros(wall_millis * 1_000))
    }

    /// Adds a worker after `edit` has changed its lock, servers, clocks or cycle.
    pub(crate) fn worker_with(
        &mut self,
        policy: Policy,
        plan: &[(u64, Command)],
        edit: impl FnOnce(&mut WorkerSpec),
    ) -> ProcessId {
        let me = self.next();
        let name = format!("w{}", me.0);
        let (servers, kind) = (self.members.clone(), self.kind.clone());
        let config = ClientConfig { me, servers, lock: "job".into(), policy, kind };
        let mut spec = WorkerSpec { config, host: HostSpec::new(&name), cycle: None };
        edit(&mut spec);
        let host = self.plan.host(spec.host);
        let plan = plan.iter().map(|(at, what)| (super::mono(*at), what.clone())).collect();
        let worker = Worker::new(spec.config, plan, spec.cycle);
        self.plan.process(ProcessSpec::new(&name, host), Actor::Worker(Box::new(worker)))
    }

    /// Adds a client with requests: time in milliseconds, server, request.
    pub(crate) fn asker<R: Into<Request>>(&mut self, asks: Vec<(u64, ProcessId, R)>) -> ProcessId {
        let ask = |(at, server, request): (u64, ProcessId, R)| PlannedRequest {
            due: Due::At(super::mono(at)),
            server,
            request: request.into(),
        };
        self.any_asker(asks.into_iter().map(ask).collect())
    }

    pub(super) fn any_asker(&mut self, asks: Vec<PlannedRequest>) -> ProcessId {
        let name = format!("c{}", self.next().0);
        let host = self.plan.host(HostSpec::new(&name));
        self.plan.process(ProcessSpec::new(&name, host), Actor::RequestClient(RequestClient::new(asks)))
    }

    /// Adds a fault from `from` to `to`, in milliseconds; `None` lasts until the end.
    pub(crate) fn fault(&mut self, from: u64, to: Option<u64>, kind: FaultAction<Role>) {
        let span = to.map(|to| ms(to - from));
        self.plan.fault(Fault { at: Trigger::At(SimTime::from_millis(from)), span, kind, messages: None });
    }

    pub(crate) fn begin(self) -> Run {
        Run { world: World::new(self.plan), trace: Trace::recording() }
    }

    pub(crate) fn run(self, millis: u64) -> Run {
        let mut run = self.begin();
        run.until(millis);
        run
    }
}

/// A running world and its trace.
pub(crate) struct Run {
    pub(crate) world: World<Actor>,
    pub(crate) trace: Trace<TestTypes>,
}

impl Run {
    pub(crate) fn until(&mut self, millis: u64) {
        self.world.run_until(SimTime::from_millis(millis), &mut self.trace);
    }

    fn server(&self, process: ProcessId) -> &Server {
        match self.world.machine(process) {
            Actor::Server(server, _) => server,
            _ => panic!("{process:?} is not a server"),
        }
    }

    pub(crate) fn etcd(&self, process: ProcessId) -> &etcd::Server {
        match self.server(process) {
            Server::Etcd(server) => server,
            _ => panic!("{process:?} is not an etcd server"),
        }
    }

    pub(crate) fn member(&self, process: ProcessId) -> &Member {
        match self.server(process) {
            Server::Member(member) => member,
            _ => panic!("{process:?} is not a member of a replicated log"),
        }
    }

    /// Returns the service of a server without a replicated log.
    pub(crate) fn service(&self, process: ProcessId) -> &AnyService {
        match self.server(process) {
            Server::Single(server) => server.service(),
            _ => panic!("{process:?} runs a replicated log"),
        }
    }

    /// Returns how many log entries a member has applied.
    pub(crate) fn applied(&self, process: ProcessId) -> u64 {
        match self.server(process) {
            Server::Etcd(server) => server.raft().applied(),
            Server::Member(member) => member.raft().applied(),
            Server::Single(_) => panic!("{process:?} has no log"),
        }
    }

    pub(crate) fn worker(&self, process: ProcessId) -> &Worker {
        match self.world.machine(process) {
            Actor::Worker(worker) => worker,
            _ => panic!("{process:?} is not a worker"),
        }
    }

    pub(crate) fn asker(&self, process: ProcessId) -> &RequestClient {
        match self.world.machine(process) {
            Actor::RequestClient(asker) => asker,
            _ => panic!("{process:?} is not a request client"),
        }
    }

    /// Returns the lock events: time in milliseconds, process, event.
    pub(crate) fn notes(&self) -> impl Iterator<Item = (u64, ProcessId, &LockNote)> {
        self.trace.records().iter().filter_map(|record| match &record.what {
            RecordKind::Noted(Note::Lock(note)) => {
                Some((record.at.as_micros() / 1_000, record.process, note))
            }
            _ => None,
        })
    }

    /// Returns the Raft events, with their times in milliseconds.
    pub(crate) fn raft_notes(&self) -> impl Iterator<Item = (u64, &raft::Note)> {
        self.trace.records().iter().filter_map(|record| match &record.what {
            RecordKind::Noted(Note::Raft(note)) => Some((record.at.as_micros() / 1_000, note)),
            _ => None,
        })
    }

    /// Returns a worker's lock events, with their times in milliseconds.
    fn notes_of(&self, worker: ProcessId) -> impl Iterator<Item = (u64, &LockNote)> {
        self.notes().filter(move |(_, by, _)| *by == worker).map(|(at, _, note)| (at, note))
    }

    /// Returns time in milliseconds and process of the matching events. Consecutive duplicates
    /// count once.
    pub(crate) fn when(&self, wanted: impl Fn(&LockNote) -> bool) -> Vec<(u64, ProcessId)> {
        let wanted = self.notes().filter(|(.., note)| wanted(note));
        let mut found: Vec<(u64, ProcessId)> = wanted.map(|(at, process, _)| (at, process)).collect();
        found.dedup();
        found
    }

    /// Returns how many matching events a process emitted.
    pub(crate) fn count(&self, by: ProcessId, wanted: impl Fn(&LockNote) -> bool) -> usize {
        self.notes_of(by).filter(|(_, note)| wanted(note)).count()
    }

    /// Returns time and token of each grant.
    pub(crate) fn granted(&self) -> Vec<(u64, u64)> {
        let granted = |(at, _, note): (u64, ProcessId, &LockNote)| match note {
            LockNote::Granted(granted) => Some((at, granted.token.expect("the service issues tokens").0)),
            _ => None,
        };
        self.notes().filter_map(granted).collect()
    }

    /// Returns when grants ended, and how.
    pub(crate) fn freed(&self) -> Vec<(u64, Freed)> {
        self.freed_grants().into_iter().map(|(at, _, how)| (at, how)).collect()
    }

    /// Returns when grants ended, the grants, and how they ended.
    pub(crate) fn freed_grants(&self) -> Vec<(u64, u64, Freed)> {
        let freed = |(at, _, note): (u64, ProcessId, &LockNote)| match note {
            LockNote::Freed { grant, how, .. } => Some((at, grant.0, *how)),
            _ => None,
        };
        self.notes().filter_map(freed).collect()
    }

    /// Returns time and process of each leader change, with the new deadlines of the leases.
    pub(crate) fn took_over(&self) -> Vec<(u64, ProcessId, Vec<u64>)> {
        let took = |(at, by, note): (u64, ProcessId, &LockNote)| match note {
            LockNote::TookOver { leases, .. } => {
                let until = leases.iter().map(|(_, until, _)| match until {
                    ClockReading::Mono(until) => until.as_micros() / 1_000,
                    ClockReading::Wall(_) => panic!("leaders use the monotonic clock"),
                });
                Some((at, by, until.collect()))
            }
            _ => None,
        };
        self.notes().filter_map(took).collect()
    }

    /// Returns when a worker acquired the lock, with the grant and the token, if any.
    pub(crate) fn grants(&self, worker: ProcessId) -> Vec<(u64, GrantId, Option<u64>)> {
        let grants = |(at, note): (u64, &LockNote)| match note {
            LockNote::Acquired(holds) => Some((at, holds.grant, holds.token.map(|token| token.0))),
            _ => None,
        };
        self.notes_of(worker).filter_map(grants).collect()
    }

    /// Returns when a worker acquired the lock.
    pub(crate) fn held_since(&self, worker: ProcessId) -> Vec<u64> {
        self.grants(worker).into_iter().map(|(at, ..)| at).collect()
    }

    /// Returns when a worker acquired the lock, and the token. Panics if the service issues none.
    pub(crate) fn holds(&self, worker: ProcessId) -> Vec<(u64, u64)> {
        let with_token = |(at, _, token): (u64, _, Option<u64>)| (at, token.expect("the grant has a token"));
        self.grants(worker).into_iter().map(with_token).collect()
    }

    /// Returns when a worker stopped holding the lock, and why.
    pub(crate) fn losses(&self, worker: ProcessId) -> Vec<(u64, EndReason)> {
        let losses = |(at, note): (u64, &LockNote)| match note {
            LockNote::HoldEnded { why, .. } => Some((at, *why)),
            _ => None,
        };
        self.notes_of(worker).filter_map(losses).collect()
    }

    /// Returns the messages that a process sent: time in milliseconds, receiver, message.
    pub(crate) fn sent(&self, by: ProcessId) -> impl Iterator<Item = (u64, u16, &locks::Msg)> {
        self.trace.records().iter().filter(move |record| record.process == by).filter_map(|record| {
            match &record.what {
                RecordKind::Sent { to, msg, .. } => Some((record.at.as_micros() / 1_000, to.0, msg)),
                _ => None,
            }
        })
    }

    /// Returns the requests that a process sent to servers of every kind but etcd: time in
    /// milliseconds, server, request.
    pub(crate) fn asked(&self, by: ProcessId) -> Vec<(u64, u16, &Request)> {
        self.sent(by)
            .filter_map(|(at, to, msg)| match msg {
                locks::Msg::Request { request, .. } => Some((at, to, request)),
                _ => None,
            })
            .collect()
    }

    /// Returns time in milliseconds and receiver of the matching requests that a process sent to
    /// etcd.
    pub(crate) fn requests(&self, by: ProcessId, wanted: impl Fn(&etcd::Request) -> bool) -> Vec<(u64, u16)> {
        let is_wanted = |msg: &locks::Msg| match msg {
            locks::Msg::Etcd(etcd::Msg::Request { request, .. }) => wanted(request),
            _ => false,
        };
        self.sent(by).filter(|(.., msg)| is_wanted(msg)).map(|(at, to, _)| (at, to)).collect()
    }

    /// Returns true if any timer of the client is armed.
    pub(crate) fn any_client_timer(&self, worker: ProcessId) -> bool {
        use ClientTimer as T;
        [T::Renew, T::Stop, T::Overdue, T::Resend, T::Try]
            .into_iter()
            .any(|timer| self.world.timer_due(worker, Timer::Client(timer)).is_some())
    }

    /// Returns the events that a worker's client reported, with the time on its clock in
    /// milliseconds.
    pub(crate) fn words(&self, worker: ProcessId) -> Vec<(u64, ClientEvent)> {
        self.worker(worker).words.iter().map(|(at, word)| (at.as_micros() / 1_000, word.clone())).collect()
    }
}
