//! Bare Raft clusters for benchmarks: five servers with 50 ms heartbeats, election timeouts of 100
//! to 200 ms, and links with a delay of 10 to 15 ms.

use std::rc::Rc;

use kernel::{
    FailureMode, Fault, FaultAction, HostSpec, Input, LinkSpec, Machine, Now, Outbox, Plan, ProcessId,
    ProcessSpec, Rng, SimTime, Span, StartReason, Target, Trace, Trigger, World,
};
use raft::{App, Config, Disk, ElectionTimeout, LogId, Raft, RaftTypes, Snapshot};

const SERVERS: u16 = 5;

/// A state machine without state.
#[derive(Clone, Debug)]
pub struct EmptyApp;
impl App for EmptyApp {
    type Command = ();
    type Snapshot = ();
}

/// A server that runs only Raft.
#[derive(Clone, Debug)]
pub struct Server {
    config: Config,
    raft: Option<Raft<EmptyApp>>,
}

impl Machine for Server {
    type Types = RaftTypes<EmptyApp>;

    fn on(
        &mut self,
        input: Input<'_, RaftTypes<EmptyApp>>,
        now: Now,
        out: &mut impl Outbox<RaftTypes<EmptyApp>>,
    ) {
        let raft = self.raft.as_mut().expect("the machine has started");
        raft.on(input, now.mono, out);
        while raft.next_committed().is_some() {}
    }

    fn start(&self, disk: &Disk<EmptyApp>, start: StartReason, rng: Rng) -> Self {
        let config = self.config.clone();
        let raft = match start {
            StartReason::First => {
                let snapshot = Snapshot { last: LogId { term: 1, index: 1 }, state: () };
                Raft::established(config, ProcessId(0), snapshot, rng)
            }
            StartReason::Restart | StartReason::PowerOn | StartReason::Restored => {
                Raft::start(config, disk, rng)
            }
        };
        Self { config: self.config.clone(), raft: Some(raft) }
    }

    /// The only role of a bare Raft cluster is the leader.
    fn role_rank(&self, (): ()) -> Option<u64> {
        self.raft.as_ref().filter(|raft| raft.is_leader()).map(Raft::term)
    }
}

/// Returns a cluster without faults or requests.
pub fn idle(horizon: SimTime) -> Plan<Server> {
    let mut plan = Plan::new(1, horizon);
    plan.link_all(LinkSpec {
        delay: Span::from_millis(10),
        jitter: Span::from_millis(5),
        ..LinkSpec::default()
    });
    let election = ElectionTimeout::uniform(Span::from_millis(100), Span::from_millis(200));
    let peers: Rc<[ProcessId]> = (0..SERVERS).map(ProcessId).collect();
    for &me in peers.iter() {
        let name = format!("n{}", me.0 + 1);
        let host = plan.host(HostSpec::new(&name));
        let config = Config::new(me, peers.clone(), Span::from_millis(50), election);
        plan.process(ProcessSpec::new(&name, host), Server { config, raft: None });
    }
    plan
}

/// Returns the same cluster with a crash of the leader every 2 s, which lasts 1 s.
pub fn with_crashes(horizon: SimTime) -> Plan<Server> {
    let mut plan = idle(horizon);
    let mut at = SimTime::from_secs(2);
    while at < horizon {
        plan.fault(Fault {
            at: Trigger::At(at),
            span: Some(Span::from_secs(1)),
            kind: FaultAction::Crash { target: Target::Role(()), mode: FailureMode::Silent },
            messages: None,
        });
        at = at + Span::from_secs(2);
    }
    plan
}

/// Runs a world to its end. Returns the number of processed inputs.
pub fn run(plan: Plan<Server>, mut trace: Trace<RaftTypes<EmptyApp>>) -> u64 {
    let mut world = World::new(plan);
    while world.step(&mut trace) {}
    world.inputs_taken()
}
