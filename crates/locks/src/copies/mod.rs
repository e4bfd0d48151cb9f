//! A primary with replicas that lag. It copies the state of any `Service` without a log.
//!
//! A failover promotes a replica with the data that it has. Changes that had not reached it are lost, although their clients
//! were told otherwise, unless their [`Acknowledgement`] has waited for it. A replica gets only what the service would write to
//! its disk. When the old primary hears from the new one, it drops everything that the new one does not have.
//!
//! Each replica votes when it has not heard from its primary for `down_after`, and the first one with the votes of a majority
//! of the servers takes over. If too few replicas vote, it asks the Sentinels on the servers' hosts, which are the kernel's
//! [monitors](kernel::Plan::monitor). Of two servers, the replica takes over without a vote.

mod backlog;
mod failover;
mod replication;
mod table;
mod votes;
mod wait;

use std::cmp::Reverse;
use std::rc::Rc;

use kernel::{Mono, Now, ProcessId, Span, StartReason};

pub(crate) use self::backlog::Backlog;
pub(crate) use self::failover::connect;
use self::replication::{PING_EPOCH, PING_EVERY, PeerStatus};
pub use self::replication::{Peer, State};
pub use self::table::{Primary, Table};
use self::votes::Votes;
use self::wait::DeferredReply;
pub use self::wait::{Acknowledgement, Wait};
use crate::claim::{Reply, Request};
use crate::kinds;
use crate::kinds::prelude::{Place, Replicas};
use crate::kinds::{AnyService, Describe, StateView};
use crate::redis::reaper;
use crate::service::{AddHolder, Caller, Service, ServiceOutput};

/// Lag of a replica whose document states none. No product has a default for it.
pub const ASSUMED_LAG: Span = Span::from_millis(100);

/// Time without an answer after which Patroni and Sentinel replace a primary by default.
pub const DOWN_AFTER: Span = Span::from_secs(30);

/// Configuration of one server.
#[derive(Clone, Debug)]
pub struct Config {
    pub me: ProcessId,
    /// All servers. The first is the initial primary; earlier replicas are promoted before later
    /// ones.
    pub servers: Rc<[ProcessId]>,
    /// Delay before the primary sends a change to its replicas.
    pub lag: Span,
    /// Silence of the primary after which a replica is promoted.
    pub down_after: Span,
    /// Minimum number of recently seen replicas for a write to be accepted
    /// (`min-replicas-to-write`).
    pub min_replicas: usize,
    /// Maximum time since a replica was last seen for it to count (`min-replicas-max-lag`).
    pub max_lag: Span,
    pub acknowledgement: Acknowledgement,
    /// Time for which an old primary keeps its role after it has heard from a newer one.
    pub demoted_after: Span,
    pub restart: Restart,
}

/// Behavior of a primary whose process starts again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Restart {
    /// It answers at once, even if it has been replaced.
    Resumes,
    /// It answers when a replica confirms that it still follows, or after `down_after`.
    Asks,
    /// It is a replica, and the next server takes over.
    HandsOver,
}

impl Config {
    /// Returns the configuration of a primary that always accepts writes, and steps down as soon as it hears from a newer one.
    pub(crate) fn new(place: Place<'_>, replicas: Replicas, restart: Restart) -> Self {
        Self {
            me: place.me,
            servers: Rc::clone(place.servers),
            lag: replicas.lag,
            down_after: replicas.down_after,
            min_replicas: 0,
            max_lag: Span::ZERO,
            acknowledgement: Acknowledgement::OfChanges { replicas: replicas.wait as usize },
            demoted_after: Span::ZERO,
            restart,
        }
    }
}

/// One server: the primary or a replica.
#[derive(Clone, Debug)]
pub struct Copies {
    config: Rc<Config>,
    data: Rc<AnyService>,
    /// The data after its last change that must reach the disk.
    logged: Rc<AnyService>,
    table: Option<Table>,
    /// Number of the failover that promoted the known primary.
    epoch: u64,
    is_primary: bool,
    /// Index of the known primary. If both sides of a partition promoted a server in the same
    /// epoch, the first in the list wins.
    primary: usize,
    /// Start time of the known primary.
    started_at: Mono,
    /// Number of changes made or copied.
    offset: u64,
    peers: Vec<PeerStatus>,
    deferred: Vec<DeferredReply>,
    /// Number of replicas that were connected at the last [`Wait`].
    counted_replicas: usize,
    next_ping: Mono,
    /// The newest state that the replicas may have. Heartbeats repeat it.
    sent: Option<Rc<State>>,
    /// The state after each later change.
    backlog: Backlog<Rc<State>>,
    votes: Votes,
    /// True if this replica has pinged the primary since it last heard from one.
    awaits_answer: bool,
    /// Time until which a restarted primary waits for a replica that still follows it.
    asks_until: Option<Mono>,
    /// First and last time at which this primary has heard from a newer one.
    newer_primary_seen: Option<(Mono, Mono)>,
}

impl Copies {
    pub fn new(config: Rc<Config>, data: AnyService) -> Self {
        let (unheard, data) = (PeerStatus { has_followed: true, ..PeerStatus::default() }, Rc::new(data));
        Self {
            is_primary: config.servers.first() == Some(&config.me),
            peers: vec![unheard; config.servers.len()],
            config,
            logged: Rc::clone(&data),
            data,
            table: None,
            epoch: 1,
            primary: 0,
            started_at: Mono::default(),
            offset: 0,
            deferred: Vec::new(),
            counted_replicas: 0,
            next_ping: Mono::default(),
            sent: None,
            backlog: Backlog::default(),
            votes: Votes::default(),
            awaits_answer: false,
            asks_until: None,
            newer_primary_seen: None,
        }
    }

    pub fn data(&self) -> &AnyService {
        &self.data
    }
    fn data_mut(&mut self) -> &mut dyn Service {
        Rc::make_mut(&mut self.data).get_mut()
    }
    /// Returns true if this server accepts writes.
    pub fn is_primary(&self) -> bool {
        self.is_primary
    }
    /// Number of changes made or copied.
    pub fn offset(&self) -> u64 {
        self.offset
    }

    fn index(&self, server: ProcessId) -> Option<usize> {
        self.config.servers.iter().position(|other| *other == server)
    }

    /// Returns what this primary knows of the other servers.
    fn replicas(&self) -> impl Iterator<Item = &PeerStatus> {
        let all = self.config.servers.iter().zip(&self.peers);
        all.filter(|(server, _)| **server != self.config.me).map(|(_, status)| status)
    }

    /// Schedules the replication if a step has changed the data, and defers the replies that wait for it.
    fn after_step(&mut self, now: Mono, out: &mut ServiceOutput) {
        if out.must_persist {
            self.logged = Rc::clone(&self.data);
            self.log_change(now);
            self.defer_replies(now, out);
        }
    }

    fn log_change(&mut self, now: Mono) {
        self.offset += 1;
        self.backlog.hold_back(self.state(), now + self.config.lag);
    }

    fn serves(&self, now: Mono) -> bool {
        self.is_primary && self.asks_until.is_none_or(|until| until <= now)
    }

    /// Starts the service with the logged data.
    fn recover(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        self.data = Rc::clone(&self.logged);
        self.data_mut().on_start(start, now, out);
        self.logged = Rc::clone(&self.data);
    }
}

impl Service for Copies {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        for other in &mut self.peers {
            other.last_heard = Some(now.mono); // Restart the silence timers.
        }
        self.deferred.clear();
        self.votes = Votes::default();
        self.awaits_answer = false;
        self.newer_primary_seen = None;
        self.next_ping = now.mono + PING_EVERY;
        let restart = (self.is_primary && start != StartReason::First).then_some(self.config.restart);
        if restart == Some(Restart::HandsOver) {
            self.hand_over(out);
        }
        if self.is_primary {
            self.started_at = now.mono;
            self.note_promotion(out);
            self.recover(start, now, out);
        } else {
            self.data = Rc::clone(&self.logged);
        }
        (self.sent, self.backlog) = (Some(self.state()), Backlog::default());
        self.asks_until = (restart == Some(Restart::Asks)).then(|| now.mono + self.config.down_after);
        if self.asks_until.is_some() {
            self.send_state(now.mono, out);
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let serves = self.serves(now.mono);
        let refusal = match request {
            crate::Request::Claim(_) if !serves => Reply::Failed("not the primary").into(),
            _ if !serves => kinds::Reply::NoLeader,
            crate::Request::Claim(claim)
                if !matches!(**claim, Request::Query { .. }) && self.lacks_replicas(now.mono) =>
            {
                Reply::Failed("too few replicas available").into()
            }
            _ => {
                self.data_mut().on_request(caller, request, now, out);
                return self.after_step(now.mono, out);
            }
        };
        out.reply(caller, refusal);
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        let own = if self.is_primary {
            [
                self.data.get().next_deadline(now),
                self.backlog.next_due(),
                self.deferred.iter().filter_map(DeferredReply::until).min(),
            ]
        } else {
            [self.first_vote_due(), self.promotion_due(), self.ping_of_primary_due()]
        };
        own.into_iter().flatten().chain([self.next_ping]).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        if !self.is_primary {
            return self.on_deadline_of_replica(now, out);
        }
        self.data_mut().on_deadline(now, out);
        self.after_step(now.mono, out);
        self.answer_deferred(now.mono, out);
        if now.mono >= self.next_ping || self.backlog.next_due().is_some_and(|at| now.mono >= at) {
            self.send_state(now.mono, out);
        }
    }

    fn on_peer_message(&mut self, from: ProcessId, peer: &kinds::Peer, now: Now, out: &mut ServiceOutput) {
        let kinds::Peer::Copies(peer) = peer else { return };
        if matches!(peer, Peer::Promote) && !self.is_primary {
            return self.promote(now, out);
        }
        let Some(index) = self.index(from) else { return };
        match peer {
            Peer::Vote { .. } => self.on_vote_of_replica(index, now.mono, out),
            Peer::State(state)
                if self.is_primary && state.epoch > self.epoch && !self.should_demote(now.mono) => {}
            Peer::State(state) if (state.epoch, Reverse(index)) >= (self.epoch, Reverse(self.primary)) => {
                self.adopt_state(from, index, state, now.mono, out);
            }
            // The sender is an outdated primary: tell it about this one.
            Peer::State(_) if self.is_primary => self.send_state(now.mono, out),
            Peer::State(_) => {}
            Peer::Ack { epoch: PING_EPOCH, .. } if self.is_primary => self.send_state(now.mono, out),
            &Peer::Ack { epoch, offset } if epoch == self.epoch && self.is_primary => {
                self.peers[index] = PeerStatus { last_heard: Some(now.mono), offset, has_followed: true };
                self.asks_until = None;
                self.answer_deferred(now.mono, out);
            }
            Peer::Ack { .. } | Peer::Promote => {}
        }
    }

    fn on_reaper(&mut self, from: ProcessId, command: &reaper::Command, now: Now, out: &mut ServiceOutput) {
        if self.serves(now.mono) && !self.lacks_replicas(now.mono) {
            self.data_mut().on_reaper(from, command, now, out);
            self.after_step(now.mono, out);
        }
    }

    /// A primary notices at once when the connection to a replica closes.
    fn on_peer_gone(&mut self, peer: ProcessId) {
        if let Some(index) = self.index(peer).filter(|_| self.is_primary) {
            self.peers[index].last_heard = None;
        }
    }

    fn on_disconnect(&mut self, peer: ProcessId, number: u64, now: Now, out: &mut ServiceOutput) {
        if self.index(peer).is_some() {
            self.on_vote_of_sentinel(peer, number, now.mono);
        } else if self.is_primary {
            self.data_mut().on_disconnect(peer, number, now, out);
            self.after_step(now.mono, out);
        }
    }

    fn leader_term(&self) -> Option<u64> {
        self.is_primary.then_some(self.epoch)
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.data.holders(add);
    }
}

impl Describe for Copies {
    fn describe(&self, view: &mut StateView<'_>) {
        let role = if self.is_primary() { "primary" } else { "replica" };
        view.add("role", role.into());
        view.add("replication offset", self.offset().to_string());
        self.data.describe(view);
    }
}
