//! Servers of every kind.

use std::rc::Rc;

use kernel::{Input, MapOutbox, Mono, Now, Outbox, QuietRounds, Rng, Span, StartReason};

use super::{Disk, Msg, ServerTimer, ServerTypes};
use crate::{etcd, replicated, service};

/// Configuration of a server, which outlives a restart.
#[derive(Clone, Debug)]
pub enum ServerConfig {
    /// Member of an etcd cluster.
    Etcd(Rc<etcd::ServerConfig>),
    /// Server that keeps its service without a replicated log.
    Single(Rc<service::ServerConfig>),
    /// Member of a replicated log.
    Member(Rc<replicated::MemberConfig>),
}

/// Server of any kind.
#[derive(Clone, Debug)]
pub enum Server {
    /// Member of an etcd cluster.
    Etcd(Box<etcd::Server>),
    /// Server that keeps its service without a replicated log.
    Single(Box<service::Server>),
    /// Member of a replicated log.
    Member(Box<replicated::Member>),
}

impl ServerConfig {
    /// Starts the server with the contents of its disk.
    pub fn start(&self, disk: &Disk, start: StartReason, rng: Rng) -> Server {
        match self {
            Self::Etcd(config) => Server::Etcd(Box::new(match (start, disk) {
                (StartReason::First, _) => etcd::Server::open(config.clone(), rng),
                (StartReason::Restored, Disk::Etcd(disk)) => etcd::Server::restore(config.clone(), disk, rng),
                (_, Disk::Etcd(disk)) => etcd::Server::start(config.clone(), disk, rng),
                _ => etcd::Server::start(config.clone(), &etcd::ServerDisk::default(), rng),
            })),
            Self::Single(config) => {
                let disk = match disk {
                    Disk::Single(kept) => Some(kept),
                    Disk::Empty | Disk::Etcd(_) | Disk::Member(_) => None,
                };
                Server::Single(Box::new(service::Server::start(config.clone(), disk, start)))
            }
            Self::Member(config) => Server::Member(Box::new(match (start, disk) {
                (StartReason::First, _) => replicated::Member::open(config.clone(), rng),
                (_, Disk::Member(disk)) if config.keeps_log || start == StartReason::Restored => {
                    replicated::Member::start(config.clone(), disk, rng)
                }
                _ => replicated::Member::start(config.clone(), &replicated::MemberDisk::default(), rng),
            })),
        }
    }
}

impl Server {
    /// Handles one input. Ignores inputs for servers of another kind.
    pub fn on(&mut self, input: Input<'_, ServerTypes>, now: Now, out: &mut impl Outbox<ServerTypes>) {
        match self {
            Self::Etcd(server) => {
                let input = match input {
                    Input::Boot => Input::Boot,
                    Input::Message { from, msg: Msg::Etcd(msg) } => Input::Message { from, msg },
                    Input::Refused { to, msg: Msg::Etcd(msg) } => Input::Refused { to, msg },
                    Input::Timer(ServerTimer::Etcd(timer)) => Input::Timer(timer),
                    Input::Message { .. }
                    | Input::Refused { .. }
                    | Input::Timer(_)
                    | Input::Closed { .. } => return,
                };
                server.on(input, now, &mut MapOutbox::new(out));
            }
            Self::Single(server) => {
                let input = match input {
                    Input::Boot => Input::Boot,
                    Input::Message { from, msg } => Input::Message { from, msg },
                    Input::Refused { to, msg } => Input::Refused { to, msg },
                    Input::Timer(ServerTimer::Single(timer)) => Input::Timer(timer),
                    Input::Closed { peer, number } => Input::Closed { peer, number },
                    Input::Timer(_) => return,
                };
                server.on(input, now, &mut MapOutbox::new(out));
            }
            Self::Member(member) => {
                let input = match input {
                    Input::Boot => Input::Boot,
                    Input::Message { from, msg } => Input::Message { from, msg },
                    Input::Refused { to, msg } => Input::Refused { to, msg },
                    Input::Timer(ServerTimer::Member(timer)) => Input::Timer(timer),
                    Input::Closed { peer, number } => Input::Closed { peer, number },
                    Input::Timer(_) => return,
                };
                member.on(input, now, &mut MapOutbox::new(out));
            }
        }
    }

    /// Number of deadlines that the server checks at each input. With tens of thousands of
    /// sessions, every input takes long.
    pub fn deadline_count(&self) -> usize {
        match self {
            Self::Etcd(server) => server.deadline_count(),
            Self::Single(_) => 0,
            Self::Member(member) => member.deadline_count(),
        }
    }

    /// See [`Machine::quiet_rounds`](kernel::Machine::quiet_rounds). A member does nothing after a heartbeat that it has not
    /// done after its last input.
    pub fn quiet_rounds(&self, timer: ServerTimer, now: Mono) -> Option<QuietRounds<'_>> {
        match (self, timer) {
            (Self::Etcd(server), ServerTimer::Etcd(etcd::ServerTimer::Raft(timer))) => {
                server.raft().quiet_rounds(timer, now)
            }
            (Self::Member(member), ServerTimer::Member(replicated::MemberTimer::Raft(timer))) => {
                member.raft().quiet_rounds(timer, now)
            }
            _ => None,
        }
    }

    pub fn answers_quietly(&self, leader: &Self) -> bool {
        match (self, leader) {
            (Self::Etcd(server), Self::Etcd(leader)) => server.raft().follows_quietly(leader.raft()),
            (Self::Member(member), Self::Member(leader)) => member.raft().follows_quietly(leader.raft()),
            _ => false,
        }
    }

    pub fn skip_rounds(&mut self, skipped: Span) {
        match self {
            Self::Etcd(server) => server.raft_mut().skip_rounds(skipped),
            Self::Member(member) => member.raft_mut().skip_rounds(skipped),
            Self::Single(_) => {}
        }
    }

    /// Returns the term (or another number that orders leaderships) in which the server believes
    /// that it leads the service. `None` if it follows.
    pub fn leader_term(&self) -> Option<u64> {
        match self {
            Self::Etcd(server) => server.raft().is_leader().then(|| server.raft().term()),
            Self::Single(server) => server.leader_term(),
            Self::Member(member) => member.raft().is_leader().then(|| member.raft().term()),
        }
    }
}
