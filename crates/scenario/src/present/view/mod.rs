//! State of a process at an instant, in words. Read from the replayed simulation, not from the
//! facts.

use std::cmp::Reverse;

use actors::Actor;
use document::text::token;
use judge::world::topology::{Group, Member, Topology};
use kernel::{Health, Mono, Now, ProcessId, World};
use locks::{Server, StateView};

/// State of a process.
#[derive(Clone, Debug, PartialEq)]
pub struct ProcessView {
    pub process: ProcessId,
    pub health: Health,
    /// Reading of the host's monotonic clock.
    pub mono: Mono,
    /// Reading of the host's wall clock, in microseconds.
    pub wall_micros: i64,
    /// Names and values that describe the state.
    pub lines: Vec<(String, String)>,
}

pub(crate) fn process_view(world: &World<Actor>, member: &Member, topology: &Topology) -> ProcessView {
    let process = member.process;
    let Now { mono, wall } = world.readings(process);
    let health = world.health(process);
    let mut lines = Lines(Vec::new());
    let waiting = world.inputs_waiting(process);
    if waiting > 0 {
        lines.add("queued inputs", waiting.to_string());
    }
    match (health, world.machine(process)) {
        (Health::Down, Actor::Lock(..) | Actor::Store(..) | Actor::Journal(_)) => {
            lines.add("state", "on disk".into())
        }
        (
            Health::Down,
            Actor::Worker(_)
            | Actor::Sweeper(_)
            | Actor::Reaper(_)
            | Actor::Sidecar(_)
            | Actor::BackgroundWriter(_),
        ) => {
            lines.add("state", "lost: nothing is on disk".into());
        }
        (Health::Running | Health::Paused, actor) => describe(actor, world, process, topology, &mut lines),
    }
    ProcessView { process, health, mono, wall_micros: wall.as_micros(), lines: lines.0 }
}

pub(super) struct Lines(Vec<(String, String)>);

impl Lines {
    pub(super) fn add(&mut self, name: &str, value: String) {
        self.0.push((name.into(), value));
    }
}

/// Returns the row that the newest primary of a database has in its table.
fn row_of_primary(world: &World<Actor>, topology: &Topology) -> Option<stores::Row> {
    let rows = topology.group(Group::LockService).filter_map(|server| {
        let Actor::Lock(Server::Single(machine), _, Some(table)) = world.machine(server.process) else {
            return None;
        };
        let primary = machine.as_primary(world.readings(server.process).mono)?;
        Some((Reverse(primary.epoch), table.row(primary)))
    });
    rows.min_by_key(|(epoch, _)| *epoch).map(|(_, row)| row)
}

fn describe(actor: &Actor, world: &World<Actor>, process: ProcessId, topology: &Topology, lines: &mut Lines) {
    match actor {
        Actor::Lock(server, ..) => {
            let clock = *world.clock(world.host_of(process)).segment();
            server.describe(&mut StateView {
                names: &|process| topology.name(process),
                instants: &|reading| clock.when_mono(reading),
                lines: &mut lines.0,
            });
        }
        Actor::Worker(worker) => {
            lines.add("activity", worker.doing());
            for client in worker.clients() {
                if client.grant().is_some() && !client.is_in_jeopardy() {
                    let token = token(client.token().map(|token| token.0));
                    lines.add("believes", format!("it holds {} ({token})", client.lock()));
                } else {
                    lines.add("lock client", client.doing().into());
                }
                if let Some(stop) = client.stop() {
                    lines.add("stop time", stop.text());
                }
            }
            match worker.progress() {
                [] => lines.add("next item", "1".into()),
                [(_, done)] => lines.add("next item", (done + 1).to_string()),
                several => {
                    for (store, done) in several {
                        lines.add(&format!("next item in {}", topology.name(*store)), (done + 1).to_string());
                    }
                }
            }
        }
        Actor::Store(store, grant_checker) => {
            let of_primary =
                if topology.table == Some(process) { row_of_primary(world, topology) } else { None };
            let row = of_primary.as_ref().unwrap_or(store.row());
            lines.add("row", format!("{:?}", row.state).to_ascii_uppercase());
            if let Some(fence) = row.fence {
                lines.add("fence", fence.to_string());
            }
            if let Some(owner) = row.owner {
                lines.add("owner", format!("token {owner}"));
            }
            if let Some(transaction) = store.transaction() {
                let (owner, waiting) = (topology.name(transaction.owner), transaction.waiting);
                lines.add("row lock", format!("held by {owner}, {waiting} waiting"));
                lines.add("statements", transaction.statements.to_string());
            }
            for (name, value) in store.shows() {
                lines.add(&name, value);
            }
            if let Some(grant_checker) = grant_checker {
                lines.add("writes being checked", grant_checker.waiting().to_string());
            }
            lines.add("items done", row.done.to_string());
            if row.indexed {
                lines.add("indexed", "yes".into());
            }
        }
        Actor::Journal(node) => {
            let kept = node.state();
            lines.add("promised epoch", kept.promised.to_string());
            lines.add("last entry", format!("{}, epoch {}", kept.tail.txid, kept.tail.written));
            if kept.tail.epoch < kept.promised {
                lines.add("out of sync", "until the next recovery".into());
            }
            lines.add("items done", kept.tail.row.done.to_string());
        }
        Actor::Sweeper(sweeper) => {
            for owner in sweeper.seen() {
                lines.add("orphan", format!("claimed {owner}"));
            }
            if sweeper.seen().next().is_none() {
                lines.add("orphans", "none".into());
            }
        }
        Actor::Reaper(reaper) => lines.add("runs every", reaper.every.to_string()),
        Actor::Sidecar(sidecar) => {
            for client in sidecar.clients() {
                lines.add("lock client", format!("{}: {}", client.lock(), client.doing()));
            }
        }
        Actor::BackgroundWriter(background_writer) => {
            lines.add("writes started", background_writer.writes_started().to_string())
        }
    }
}
