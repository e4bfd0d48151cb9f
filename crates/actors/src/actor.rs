//! The state machine of a process. It passes each input to the lock server, store or worker.

use kernel::{Input, Machine, MapOutbox, Mono, Now, Outbox, QuietRounds, Rng, Span, StartReason};

use crate::types::{Disk, Msg, Role, SimTypes, Timer};
use crate::{BackgroundWriter, GrantChecker, Reaper, Sidecar, Sweeper, Table, Worker};

/// The state machine of a process, with a variant for each kind of process.
#[derive(Clone, Debug)]
pub enum Actor {
    /// A server of the lock service, with its configuration. One of a database with standbys can also have a table.
    Lock(locks::Server, locks::ServerConfig, Option<Box<Table>>),
    Worker(Worker),
    /// A store. Some stores require a [`GrantChecker`], which asks the lock service about the grant
    /// of each write.
    Store(stores::Store, Option<GrantChecker>),
    /// A node of a journal.
    Journal(stores::journal::Node),
    Sweeper(Sweeper),
    Reaper(Reaper),
    Sidecar(Sidecar),
    /// Other clients of the lock service, which write keys but acquire no locks.
    BackgroundWriter(BackgroundWriter),
}

impl Actor {
    /// Returns the steps that an input costs beyond its records. An input of a server with tens of thousands of sessions takes
    /// as long as many other inputs.
    pub fn extra_steps(&self) -> u64 {
        /// Number of deadlines that a server can scan in the time of one step.
        const DEADLINES_PER_STEP: u64 = 64;
        match self {
            Self::Lock(server, ..) => server.deadline_count() as u64 / DEADLINES_PER_STEP,
            Self::Worker(_)
            | Self::Store(..)
            | Self::Journal(_)
            | Self::Sweeper(_)
            | Self::Reaper(_)
            | Self::Sidecar(_)
            | Self::BackgroundWriter(_) => 0,
        }
    }
}

impl Machine for Actor {
    type Types = SimTypes;

    fn on(&mut self, input: Input<'_, SimTypes>, now: Now, out: &mut impl Outbox<SimTypes>) {
        match self {
            Self::Lock(server, _, Some(table)) => table.on(server, input, now, out),
            Self::Lock(server, _, None) => {
                if let Some(input) = for_server(input) {
                    server.on(input, now, &mut MapOutbox::new(out));
                }
            }
            Self::Store(store, grant_checker) => {
                let input = match grant_checker {
                    Some(grant_checker) => grant_checker.on(store, input, now, out),
                    None => Some(input),
                };
                if let Some(input) = input.and_then(for_store) {
                    store.on(input, now, &mut MapOutbox::new(out));
                }
            }
            Self::Journal(node) => {
                if let Some(input) = for_journal(input) {
                    node.on(input, &mut MapOutbox::new(out));
                }
            }
            Self::Worker(worker) => worker.on(input, now, out),
            Self::Sweeper(sweeper) => sweeper.on(input, now, out),
            Self::Reaper(reaper) => reaper.on(input, now, out),
            Self::Sidecar(sidecar) => sidecar.on(input, now, out),
            Self::BackgroundWriter(background_writer) => background_writer.on(input, now, out),
        }
    }

    fn start(&self, disk: &Disk, start: StartReason, rng: Rng) -> Self {
        match self {
            Self::Lock(_, config, table) => {
                let server = match disk {
                    Disk::Lock(disk) => config.start(disk, start, rng),
                    Disk::Empty | Disk::Store(_) | Disk::Journal(_) => {
                        config.start(&locks::Disk::Empty, start, rng)
                    }
                };
                Self::Lock(server, config.clone(), table.clone())
            }
            Self::Store(store, grant_checker) => {
                let store = match disk {
                    Disk::Store(state) => store.start(state),
                    Disk::Empty | Disk::Lock(_) | Disk::Journal(_) => store.start(&None),
                };
                Self::Store(store, grant_checker.as_ref().map(|grant_checker| grant_checker.start(rng)))
            }
            Self::Journal(_) => Self::Journal(stores::journal::Node::start(match disk {
                Disk::Journal(state) => state,
                Disk::Empty | Disk::Lock(_) | Disk::Store(_) => &None,
            })),
            Self::Worker(worker) => Self::Worker(worker.start(rng)),
            Self::Sweeper(sweeper) => Self::Sweeper(sweeper.start(rng)),
            Self::Reaper(reaper) => Self::Reaper(reaper.clone()),
            Self::Sidecar(sidecar) => Self::Sidecar(sidecar.start(start, rng)),
            Self::BackgroundWriter(background_writer) => Self::BackgroundWriter(background_writer.start(rng)),
        }
    }

    // A skipped round counts its records as steps, so no input of it may cost more.
    fn quiet_rounds(&self, timer: Timer, now: Mono) -> Option<QuietRounds<'_>> {
        let (Self::Lock(server, ..), Timer::Lock(timer)) = (self, timer) else { return None };
        server.quiet_rounds(timer, now).filter(|_| self.extra_steps() == 0)
    }

    fn answers_quietly(&self, sender: &Self) -> bool {
        let (Self::Lock(server, ..), Self::Lock(leader, ..)) = (self, sender) else { return false };
        server.answers_quietly(leader) && self.extra_steps() == 0
    }

    fn skip_rounds(&mut self, skipped: Span) {
        if let Self::Lock(server, ..) = self {
            server.skip_rounds(skipped);
        }
    }

    fn role_rank(&self, role: Role) -> Option<u64> {
        match (self, role) {
            (Self::Lock(server, ..), Role::Leader) => server.leader_term(),
            (Self::Lock(server, ..), Role::Follower) => server.leader_term().is_none().then_some(0),
            (Self::Worker(worker), Role::Holder) => worker.highest_token(),
            (Self::Worker(worker), Role::HolderOrSupervisor) => {
                worker.highest_token().filter(|_| !worker.is_supervised())
            }
            (Self::Sidecar(sidecar), Role::HolderOrSupervisor) => sidecar.token_as_supervisor(),
            (Self::Lock(..), Role::Holder | Role::HolderOrSupervisor)
            | (Self::Worker(_), Role::Leader | Role::Follower)
            | (
                Self::Store(..)
                | Self::Journal(_)
                | Self::Sweeper(_)
                | Self::Reaper(_)
                | Self::Sidecar(_)
                | Self::BackgroundWriter(_),
                _,
            ) => None,
        }
    }
}

/// Converts an input for a server of the lock service. Returns `None` for inputs of other
/// processes, which a server should never get.
pub(crate) fn for_server(input: Input<'_, SimTypes>) -> Option<Input<'_, locks::ServerTypes>> {
    match input {
        Input::Boot => Some(Input::Boot),
        Input::Message { from, msg: Msg::Lock(msg) } => Some(Input::Message { from, msg }),
        Input::Refused { to, msg: Msg::Lock(msg) } => Some(Input::Refused { to, msg }),
        Input::Timer(Timer::Lock(timer)) => Some(Input::Timer(timer)),
        Input::Closed { peer, number } => Some(Input::Closed { peer, number }),
        Input::Message { .. } | Input::Refused { .. } | Input::Timer(_) => None,
    }
}

/// Converts an input for a store. Returns `None` for inputs of other processes.
fn for_store(input: Input<'_, SimTypes>) -> Option<Input<'_, stores::StoreTypes>> {
    match input {
        Input::Boot => Some(Input::Boot),
        Input::Message { from, msg: Msg::Store(msg) } => Some(Input::Message { from, msg }),
        Input::Refused { to, msg: Msg::Store(msg) } => Some(Input::Refused { to, msg }),
        Input::Timer(Timer::Store(timer)) => Some(Input::Timer(timer)),
        Input::Closed { peer, number } => Some(Input::Closed { peer, number }),
        Input::Message { .. } | Input::Refused { .. } | Input::Timer(_) => None,
    }
}

/// Converts an input for a node of a journal. Returns `None` for all other inputs.
fn for_journal(input: Input<'_, SimTypes>) -> Option<Input<'_, stores::journal::NodeTypes>> {
    match input {
        Input::Message { from, msg: Msg::Store(msg) } => Some(Input::Message { from, msg }),
        Input::Boot
        | Input::Message { .. }
        | Input::Refused { .. }
        | Input::Timer(_)
        | Input::Closed { .. } => None,
    }
}
