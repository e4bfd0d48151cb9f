//! A process of the scenario: runs its state machine in real time. The machine is the one that the
//! simulation runs, so the program and the settings of the client library have the same meaning.
//! Its requests go to real servers.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use actors::Actor;
use actors::types::{Disk, Msg, Note, SimTypes, Timer};
use anyhow::{Context as _, Result};
use document::Document;
use kernel::{Effect, Effects, Input, Machine as _, Mono, ProcessId, Rng, SimTime, StartReason, Stream};
use scenario::Topology;
use scenario::recording::Writer;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc::{self, UnboundedSender};

use crate::backend::postgres::Stores;
use crate::backend::{self, Access, Answers, Arrival, Caller, LockClient};
use crate::connection::Address;
use crate::machine::clock::Clock;
use crate::machine::secrets::{self, tell};
use crate::recording::failures;

/// Description of a process, which the program sends to it as one line of JSON.
#[derive(Serialize, Deserialize)]
pub(crate) struct Role {
    pub(crate) document: String,
    pub(crate) name: String,
    /// File with the offset of the wall clock.
    pub(crate) clock: std::path::PathBuf,
    pub(crate) is_restart: bool,
    /// Seed for request IDs and jitter.
    pub(crate) seed: u64,
    pub(crate) locks: Access,
    /// Addresses of the stores by name.
    pub(crate) databases: BTreeMap<String, Address>,
}

/// Timers in the order in which they fire.
#[derive(Default)]
struct Timers(Vec<(Mono, Timer)>);

impl Timers {
    fn arm(&mut self, timer: Timer, due: Mono) {
        self.disarm(timer);
        let place = self.0.partition_point(|(other, _)| *other <= due);
        self.0.insert(place, (due, timer));
    }
    fn disarm(&mut self, timer: Timer) {
        self.0.retain(|(_, armed)| *armed != timer);
    }
    fn take_due(&mut self, now: Mono) -> Option<Timer> {
        (self.0.first()?.0 <= now).then(|| self.0.remove(0).1)
    }
}

/// Line by which a process reports that it is connected.
pub(crate) const READY: &str = "ready";
/// Argument with which the program runs a process of the scenario.
pub(crate) const COMMAND: &str = "role";

/// Runs the process that standard input describes, until standard input ends. The recording goes to
/// standard output. The second line of the input is the start of the run, by the monotonic clock.
pub(crate) async fn run() -> Result<()> {
    let mut input = BufReader::new(tokio::io::stdin());
    let mut line = String::new();
    input.read_line(&mut line).await?;
    let role: Role = serde_json::from_str(&line).context("only `fencepost-live` itself uses this command")?;
    let scenario = Document::parse(&role.document)?.scenario()?;
    let (topology, plan) = scenario::topology::plan(&scenario);
    let addresses = role.locks.servers.values().chain(role.databases.values());
    addresses.filter_map(|address| address.password.as_deref()).for_each(secrets::add);
    let names = topology.members.iter().map(|member| member.name.to_string()).collect();
    let caller = Caller { name: role.name.clone(), names, is_restart: role.is_restart };
    let lock = Rc::from(backend::of(&scenario.lock)?.client(role.locks.clone(), caller).await?);
    let store = Rc::new(Stores::connect(&role.databases, &role.locks.schema, role.is_restart).await?);
    println!("{READY}");
    line.clear();
    input.read_line(&mut line).await?;
    let clock = Clock { start: line.trim().parse()?, file: role.clock.clone() };
    let me = topology.process(&role.name).context("no such process")?;
    let start = if role.is_restart { StartReason::Restart } else { StartReason::First };
    let rng = Rng::new(Stream::new(role.seed, 0, me.0.into()));
    let machine = plan.machines()[me.index()].start(&Disk::default(), start, rng);
    let process =
        Process { me, machine, timers: Timers::default(), topology, clock, lock, store, wants_lock: false };
    tokio::select! {
        result = process.run() => result,
        // The program that started this process has ended.
        _ = async { input.read_to_end(&mut Vec::new()).await } => Ok(()),
    }
}

/// A process of the scenario with its connections.
struct Process {
    me: ProcessId,
    machine: Actor,
    timers: Timers,
    topology: Topology,
    clock: Clock,
    lock: Rc<dyn LockClient>,
    store: Rc<Stores>,
    /// True from the start of an attempt until the process has the lock, or knows that another one has.
    wants_lock: bool,
}

impl Process {
    async fn run(mut self) -> Result<()> {
        let (arrivals, mut arrived) = mpsc::unbounded_channel();
        let mut terminate = signal(SignalKind::terminate())?;
        self.clock.wait_for_start().await;
        self.handle(Input::Boot, &arrivals);
        loop {
            // After a pause, the timers that have passed fire first, in their order.
            let now = self.clock.now().mono;
            if let Some(timer) = self.timers.take_due(now) {
                self.handle(Input::Timer(timer), &arrivals);
                continue;
            }
            let due = self.timers.0.first().map_or(Duration::from_secs(3_600), |(due, _)| {
                Duration::from_micros(due.since(now).as_micros())
            });
            let arrival = tokio::select! {
                arrival = arrived.recv() => arrival,
                _ = terminate.recv() => Some(Arrival::Message { from: ProcessId::NONE, msg: Msg::Terminate }),
                () = tokio::time::sleep(due) => None,
            };
            if let Some(arrival) = arrival {
                self.notice_holder(&arrival);
                self.handle(input_of(&arrival), &arrivals);
            }
        }
    }

    /// Records the first answer of each wait that another process holds the lock.
    fn notice_holder(&mut self, arrival: &Arrival) {
        if let Arrival::Message { msg: Msg::Lock(msg), .. } = arrival
            && msg.is_taken()
            && std::mem::take(&mut self.wants_lock)
        {
            let at = SimTime::from_micros(self.clock.micros());
            println!("{}", Writer(&self.topology).lock_held(at, self.me));
        }
    }

    /// Gives an input to the machine, and carries out what it requests.
    fn handle(&mut self, input: Input<'_, SimTypes>, arrivals: &UnboundedSender<Arrival>) {
        let now = self.clock.now();
        let mut effects = Effects::default();
        self.machine.on(input, now, &mut effects);
        for effect in effects.0 {
            match effect {
                Effect::Note(note) => {
                    match note {
                        Note::Lock(locks::Note::AcquireStarted { .. }) => self.wants_lock = true,
                        Note::Lock(locks::Note::Acquired(_)) => self.wants_lock = false,
                        _ => {}
                    }
                    let at = SimTime::from_micros(now.mono.as_micros());
                    if let Some(line) = Writer(&self.topology).note(at, self.me, &note) {
                        println!("{line}");
                    }
                }
                Effect::Arm { timer, due } => self.timers.arm(timer, due),
                Effect::Disarm(timer) => self.timers.disarm(timer),
                Effect::Send { to, msg } => {
                    let (lock, store, arrivals) = (self.lock.clone(), self.store.clone(), arrivals.clone());
                    let names = (self.topology.name(self.me).to_owned(), self.topology.name(to).to_owned());
                    tokio::task::spawn_local(send(lock, store, names, to, msg, arrivals));
                }
                Effect::Disconnect { number, .. } => self.lock.disconnect(number),
                // A worker has no disk, and the first request opens a connection.
                Effect::Persist(_) | Effect::Connect { .. } => {}
            }
        }
    }
}

/// Carries out a request and passes the answers on.
async fn send(
    lock: Rc<dyn LockClient>,
    store: Rc<Stores>,
    (me, server): (String, String),
    to: ProcessId,
    msg: Msg,
    arrivals: UnboundedSender<Arrival>,
) {
    let answers = Answers { server: to, arrivals };
    let result = match &msg {
        Msg::Lock(msg) => lock.request(&server, msg, &answers).await,
        Msg::Store(msg) => store.request(&me, &server, msg, &answers).await,
        Msg::Sidecar(_) | Msg::Heartbeat | Msg::Terminate => Ok(()),
    };
    if let Err(why) = result {
        tell(format!("{me}: request to {server}: {why:#}"));
        if matches!(msg, Msg::Lock(_)) {
            failures::print(&format!("{why:#}"));
        }
        let _ = answers.arrivals.send(Arrival::Refused { to, msg });
    }
}

fn input_of(arrival: &Arrival) -> Input<'_, SimTypes> {
    match arrival {
        Arrival::Message { from, msg } => Input::Message { from: *from, msg },
        Arrival::Refused { to, msg } => Input::Refused { to: *to, msg },
        Arrival::Closed { peer, number } => Input::Closed { peer: *peer, number: *number },
    }
}
