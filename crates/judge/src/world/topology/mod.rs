//! Turns a scenario into a simulation plan: processes, hosts, links and faults.

mod faults;
mod network;
mod service;
mod stores;
mod workers;

use std::rc::Rc;

use ::stores::{Properties, StoreCheck};
use kernel::{FaultId, HostId, HostSpec, Plan, ProcessId, ProcessSpec, Rate, SimTime, Span, Wall};

pub use self::faults::PlannedFault;
pub(crate) use self::faults::plan_fault;
pub use self::network::usual_delay;
use actors::{Actor, Reaper};
use document::anchor::Verb;
use document::model::{Scenario, Shape, Step};
use document::product::Preset;

/// Groups in which the page shows processes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Group {
    LockService,
    Workers,
    Stores,
    Sweepers,
    /// Other users of the lock service, such as a reaper, and sidecars.
    Others,
}

/// A process of the simulation.
#[derive(Clone, Debug, PartialEq)]
pub struct Member {
    pub process: ProcessId,
    pub name: Rc<str>,
    pub host: HostId,
    pub group: Group,
}

/// Work of a worker's program at a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Job {
    pub worker: ProcessId,
    pub store: ProcessId,
    /// Number of items that the store has when the work is done; 0 if the program does not say.
    pub items: u32,
    /// True if the program marks the work as done.
    pub finishes: bool,
    /// True if the worker never continues the work of another one: it waits until the row is
    /// queued, and no sweeper re-queues it.
    pub needs_queued_row: bool,
}

/// Processes and hosts of a simulation, with their names and relations.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Topology {
    /// Processes in order of their ids.
    pub members: Vec<Member>,
    /// Names of the hosts, in order of their ids.
    pub hosts: Vec<Rc<str>>,
    /// Enabled faults, in order of their ids in the trace.
    pub faults: Vec<PlannedFault>,
    /// How the lock service's servers keep its state.
    pub shape: Shape,
    /// Leader at the start with its term, if no note of the trace announces it.
    pub first_leader: Option<(ProcessId, u64)>,
    /// Number of servers that must have a grant for it to be valid: a majority for Redlock and
    /// handover, otherwise 1.
    pub grant_quorum: usize,
    /// True if a grant consists of copies on several independent servers.
    pub has_grant_copies: bool,
    /// True if the tokens are the terms of the lock service's leaders.
    pub tokens_are_terms: bool,
    /// Stores with the locks that protect them.
    pub protects: Vec<(ProcessId, Rc<str>)>,
    pub stores: Vec<(ProcessId, ::stores::Kind)>,
    /// Work of all workers.
    pub jobs: Vec<Job>,
    /// Workers whose shutdown steps go on working after they have released a lock, with that lock.
    pub early_releases: Vec<(ProcessId, Rc<str>)>,
    /// Workers whose library keeps no counter in the lock, so that their grants have no tokens.
    pub without_tokens: Vec<ProcessId>,
    /// Workers whose programs start on a schedule.
    pub scheduled: Vec<ProcessId>,
    /// Sidecars with the workers for which they hold locks.
    pub sidecars: Vec<(ProcessId, ProcessId)>,
    /// The sidecars that no document names. Each takes the pauses and crashes of its worker.
    pub supervisors: Vec<ProcessId>,
    /// Journals with their nodes. The first node has the store's name.
    pub journals: Vec<(ProcessId, Rc<[ProcessId]>)>,
    /// The store that is a table in a database with standbys. The servers carry out its requests, and get its faults.
    pub table: Option<ProcessId>,
}

impl Topology {
    pub fn fault(&self, fault: FaultId) -> &PlannedFault {
        &self.faults[usize::from(fault.0)]
    }

    pub fn name(&self, process: ProcessId) -> &str {
        self.members.get(process.index()).map_or("the network", |member| &member.name)
    }
    /// Returns the process with this name.
    pub fn process(&self, name: &str) -> Option<ProcessId> {
        self.members.iter().find(|member| &*member.name == name).map(|member| member.process)
    }
    pub fn host_of(&self, process: ProcessId) -> HostId {
        self.members[process.index()].host
    }
    /// Returns the host with this name, or the host of the process with this name.
    pub fn host(&self, name: &str) -> Option<HostId> {
        let named = self.hosts.iter().position(|host| &**host == name).map(|index| HostId(index as u16));
        named.or_else(|| self.process(name).map(|process| self.host_of(process)))
    }
    pub fn group(&self, group: Group) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(move |member| member.group == group)
    }
    /// Returns the lock service's server if it has exactly one.
    pub fn only_server(&self) -> Option<ProcessId> {
        let mut servers = self.group(Group::LockService);
        servers.next().filter(|_| servers.next().is_none()).map(|server| server.process)
    }
    /// Returns true if the servers are the regions of a global table.
    pub fn has_regions(&self) -> bool {
        self.shape == Shape::SingleRecord && self.group(Group::LockService).count() > 1
    }
    pub fn reaper(&self) -> Option<ProcessId> {
        self.process(REAPER)
    }
    /// Returns the lock that protects a store.
    pub fn lock_of(&self, store: ProcessId) -> Option<&Rc<str>> {
        self.protects.iter().find(|(protected, _)| *protected == store).map(|(_, lock)| lock)
    }
    pub fn kind_of(&self, store: ProcessId) -> Option<&::stores::Kind> {
        self.stores.iter().find(|(of, _)| *of == store).map(|(_, kind)| kind)
    }

    /// Returns what a store can do; `None` for any other process.
    pub fn properties_of(&self, store: ProcessId) -> Option<&'static Properties> {
        self.kind_of(store).map(::stores::Kind::properties)
    }
    /// Returns the value by which a store decides about a write.
    pub fn check_of(&self, store: ProcessId) -> StoreCheck {
        self.properties_of(store).map_or(StoreCheck::Nothing, |store| store.check)
    }
    /// Returns true if a write to a store cannot replace an earlier one.
    pub fn only_appends(&self, store: ProcessId) -> bool {
        self.properties_of(store).is_some_and(|store| store.only_appends)
    }
    /// Returns true if a store accepts every write.
    pub fn checks_nothing(&self, store: ProcessId) -> bool {
        self.properties_of(store).is_some_and(Properties::checks_nothing)
    }

    /// Returns the worker for which a sidecar holds locks, and any other process itself.
    pub fn lock_owner(&self, process: ProcessId) -> ProcessId {
        let worker = self.sidecars.iter().find(|(sidecar, _)| *sidecar == process);
        worker.map_or(process, |(_, worker)| *worker)
    }
    /// Returns the sidecar of a worker.
    pub fn sidecar_of(&self, worker: ProcessId) -> Option<ProcessId> {
        self.sidecars.iter().find(|(_, of)| *of == worker).map(|(sidecar, _)| *sidecar)
    }
    /// Returns the process that a pause or a crash of this one hits: its supervisor, or else itself.
    pub fn stopped_for(&self, process: ProcessId) -> ProcessId {
        self.sidecar_of(process).filter(|sidecar| self.supervisors.contains(sidecar)).unwrap_or(process)
    }
    /// Returns the name with which a fault of the document reaches a process.
    pub fn name_in_document(&self, process: ProcessId) -> &str {
        self.name(if self.supervisors.contains(&process) { self.lock_owner(process) } else { process })
    }
    /// Returns the process whose notes announce an action: for lock actions of a worker with a
    /// sidecar, that is the sidecar.
    pub fn notes_from(&self, process: ProcessId, verb: Verb) -> ProcessId {
        self.sidecar_of(process).filter(|_| verb.is_of_lock_client()).unwrap_or(process)
    }
    /// Returns the journal to which a node belongs, and all nodes of that journal.
    pub fn journal_of(&self, node: ProcessId) -> Option<(ProcessId, &[ProcessId])> {
        let journal = self.journals.iter().find(|(_, nodes)| nodes.contains(&node))?;
        Some((journal.0, &journal.1))
    }

    /// Returns the store for which a process answers.
    pub fn store_at(&self, process: ProcessId) -> ProcessId {
        self.table.filter(|_| self.members[process.index()].group == Group::LockService).unwrap_or(process)
    }

    /// Returns the processes that a name or a group word stands for on the network.
    fn endpoints(&self, name: &str) -> Vec<ProcessId> {
        let mut all: Vec<ProcessId> = match group_by_name(name) {
            Some(group) => self.group(group).map(|member| member.process).collect(),
            None => self.process(name).into_iter().collect(),
        };
        if self.table.is_some_and(|table| all.contains(&table)) {
            all.extend(self.group(Group::LockService).map(|server| server.process));
        }
        all
    }

    fn add(&mut self, name: &str, host: Option<&str>, group: Group) -> ProcessId {
        let process = ProcessId(self.members.len() as u16);
        let host_name = host.unwrap_or(name);
        let host = match self.hosts.iter().position(|known| &**known == host_name) {
            Some(index) => HostId(index as u16),
            None => {
                self.hosts.push(host_name.into());
                HostId(self.hosts.len() as u16 - 1)
            }
        };
        self.members.push(Member { process, name: name.into(), host, group });
        process
    }
}

/// Name of the process that stands for other users of the lock service.
pub const OTHER_USERS: &str = "other users";
/// Name of the process that runs the reaper. The space keeps it apart from all names in documents.
const REAPER: &str = "Sidekiq's reaper";

/// Assigns process and host ids and creates the simulation plan. The scenario must be valid.
pub fn plan(scenario: &Scenario) -> (Topology, Plan<Actor>) {
    plan_until(scenario, SimTime::ZERO + scenario.duration.0)
}

/// Does the same as [`plan`], for a simulation that can continue until `horizon`.
pub(crate) fn plan_until(scenario: &Scenario, horizon: SimTime) -> (Topology, Plan<Actor>) {
    let mut topology = add_processes(scenario);
    let mut plan = Plan::new(scenario.seed, horizon);
    for name in &topology.hosts {
        plan.host(host_spec(scenario, name));
    }
    network::links(&scenario.network, &topology, &mut plan);
    workers::retransmissions(scenario, &topology, &mut plan);
    let service = service::Service::new(&scenario.lock, &topology);
    scenario.lock.connect(&service.members(), &mut plan);
    if let Some(server) = topology.only_server() {
        let stores = stores::in_database(scenario, &topology).into_iter().map(|(store, _)| store);
        plan.join(std::iter::once(server).chain(stores).collect());
    }
    for member in &topology.members {
        let (actor, disk_latency) = match member.group {
            Group::LockService => (
                service.server(member.process, stores::table(scenario, &topology)),
                scenario.lock.disk_latency().0,
            ),
            Group::Others if topology.lock_owner(member.process) != member.process => {
                (workers::sidecar(scenario, &topology, member.process), Span::ZERO)
            }
            Group::Others if let Some(every) = scenario.lock.reaper() => {
                // A real reaper can run at any time. A search finds its damage only if it runs during the first job.
                let start = scenario.worker.iter().map(|worker| worker.start.unwrap_or_default().0).min();
                let early = start.unwrap_or_default() + locks::redis::reaper::AGE_MIN + Span::from_secs(1);
                let first = scenario.lock.timer(document::LockKey::FIRST_CHECK).unwrap_or(early);
                (Actor::Reaper(Reaper { servers: service.members(), first, every }), Span::ZERO)
            }
            Group::Others => (service.background_writer(member.process), Span::ZERO),
            Group::Workers => (workers::worker(scenario, &topology, member, &service), Span::ZERO),
            Group::Stores if let Some((journal, _)) = topology.journal_of(member.process) => {
                let store = named(&scenario.store, |store| &store.name, topology.name(journal));
                (Actor::Journal(::stores::journal::Node::default()), store.disk_latency.0)
            }
            Group::Stores => {
                let store = named(&scenario.store, |store| &store.name, &member.name);
                let grant_checker = stores::grant_checker(scenario, &topology, member.process, &service);
                (Actor::Store(stores::machine(store), grant_checker), store.disk_latency.0)
            }
            Group::Sweepers => (workers::sweeper(scenario, &topology, member, &service), Span::ZERO),
        };
        let spec = ProcessSpec { disk_latency, ..ProcessSpec::new(&member.name, member.host) };
        plan.process(spec, actor);
    }
    topology.faults = faults::plan_faults(scenario, &topology, &mut plan);
    (topology, plan)
}

fn named<'a, T>(items: &'a [T], name_of: impl Fn(&T) -> &String, name: &str) -> &'a T {
    items.iter().find(|item| name_of(item) == name).expect("every process comes from this list")
}

fn add_processes(scenario: &Scenario) -> Topology {
    let mut topology = Topology {
        shape: scenario.lock.kind().shape,
        grant_quorum: scenario.lock.grant_quorum(),
        has_grant_copies: scenario.lock.kind().shape == Shape::IndependentMajority
            && scenario.lock.nodes().len() > 1,
        tokens_are_terms: scenario.lock.mechanism().tokens == locks::Tokens::Terms,
        ..Topology::default()
    };
    for node in scenario.lock.nodes() {
        topology.add(node, None, Group::LockService);
    }
    if let Some(log) = scenario.lock.log().filter(|_| scenario.lock.is_leadership()) {
        let servers: Vec<ProcessId> = topology.members.iter().map(|member| member.process).collect();
        topology.first_leader = log.first_leader(scenario.lock.nodes(), &servers);
    }
    for worker in &scenario.worker {
        let process = topology.add(&worker.name, worker.host.as_deref(), Group::Workers);
        topology.without_tokens.extend((worker.lacks_token() && scenario.lock.is_plain()).then_some(process));
        topology.scheduled.extend(worker.every.map(|_| process));
        let shutdown = worker.shutdown.iter().flatten().rev();
        for lock in shutdown.map(Step::released_lock).skip_while(Option::is_some).flatten() {
            topology.early_releases.push((process, lock.into()));
        }
    }
    for store in &scenario.store {
        let process = topology.add(&store.name, store.host.as_deref(), Group::Stores);
        topology.stores.push((process, store.settings.build()));
        if store.is_in_database_of(&scenario.lock) && scenario.lock.replicas().is_some() {
            topology.table = Some(process);
        }
        if store.properties().is_replicated {
            let others = store.settings.nodes().iter();
            let mut nodes = vec![process];
            nodes.extend(others.map(|node| topology.add(node, None, Group::Stores)));
            topology.journals.push((process, nodes.into()));
        }
    }
    for sweeper in &scenario.sweeper {
        topology.add(&sweeper.name, sweeper.host.as_deref(), Group::Sweepers);
    }
    if !scenario.lock.background_writes().is_empty() {
        topology.add(OTHER_USERS, None, Group::Others);
    }
    if scenario.lock.reaper().is_some() {
        topology.add(REAPER, None, Group::Others);
    }
    for worker in &scenario.worker {
        let supervisor = worker
            .has_supervisor()
            .then(|| format!("{}-{}", worker.name, worker.client.map_or("client", Preset::name)));
        if let (Some(name), Some(process)) =
            (worker.sidecar.as_ref().or(supervisor.as_ref()), topology.process(&worker.name))
        {
            let host = worker.host.as_deref().unwrap_or(&worker.name);
            let sidecar = topology.add(name, Some(host), Group::Others);
            topology.sidecars.push((sidecar, process));
            topology.supervisors.extend(supervisor.map(|_| sidecar));
        }
    }
    for worker in &scenario.worker {
        for job in worker.jobs() {
            let (Some(process), Some(store)) = (topology.process(&worker.name), topology.process(job.store))
            else {
                continue;
            };
            let is_swept =
                scenario.sweeper.iter().any(|sweeper| sweeper.store.iter().any(|store| store == job.store));
            topology.jobs.push(Job {
                worker: process,
                store,
                items: if worker.every.is_some() { 0 } else { job.items },
                finishes: job.finishes,
                needs_queued_row: worker.takes(job.store) && !is_swept,
            });
        }
    }
    let first_lock = scenario.locks().into_iter().next();
    for store in &scenario.store {
        if let Some(lock) = store.lock.as_deref().or(first_lock) {
            let process = topology.process(&store.name).expect("the store has been added above");
            topology.protects.push((process, lock.into()));
        }
    }
    topology
}

fn host_spec(scenario: &Scenario, name: &str) -> HostSpec {
    let mut spec = HostSpec::new(name);
    if let Some(host) = scenario.host.iter().find(|host| host.name == name) {
        spec.wall = Wall::from_micros(host.wall_offset.0);
        spec.rate = Rate::from_ppm(host.drift_ppm);
    }
    spec
}

/// Resolves names of hosts, processes and groups to hosts. Returns `None` for "others".
fn hosts_of<'a>(names: impl Iterator<Item = &'a str>, topology: &Topology) -> Option<Vec<HostId>> {
    let mut hosts = Vec::new();
    for name in names {
        if name == "others" {
            return None;
        }
        match topology.endpoints(name).as_slice() {
            [] => hosts.extend(topology.host(name)),
            [only] => hosts.extend(topology.host(name).or(Some(topology.host_of(*only)))),
            several => hosts.extend(several.iter().map(|process| topology.host_of(*process))),
        }
    }
    kernel::order::by_key(&mut hosts, |host| *host);
    hosts.dedup();
    Some(hosts)
}

fn others(topology: &Topology, but: &[HostId]) -> Vec<HostId> {
    (0..topology.hosts.len() as u16).map(HostId).filter(|host| !but.contains(host)).collect()
}

/// Returns the group for a group word such as "workers".
pub(crate) fn group_by_name(name: &str) -> Option<Group> {
    match name {
        "lock" => Some(Group::LockService),
        "workers" => Some(Group::Workers),
        "stores" => Some(Group::Stores),
        _ => None,
    }
}
