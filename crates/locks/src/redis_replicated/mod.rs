//! Redis with replicas: the primary answers before any replica has the write.
//!
//! A failover promotes a replica with the data that it has. Locks and token counts that had not
//! reached it are lost, although their holders were told otherwise. When the old primary returns,
//! it still answers for a moment as if nothing had happened, and then drops everything that the new
//! primary does not have. `min-replicas-to-write` rejects writes when too few replicas have been
//! heard from recently; this is not a quorum. `WAIT` tells a client how many replicas have its
//! write, but does not undo anything: if there are too few, the client deletes its key (Redisson's
//! `NoSyncedSlavesException` ends in an unlock).
//!
//! Not modelled: Sentinels as separate processes, and partial resynchronisation. Instead, each replica
//! votes when it has not heard from its primary for `down-after-milliseconds`, and the first one with the votes of a
//! majority of the servers takes over. If too few replicas vote, it asks the Sentinels on the servers' hosts, which are
//! the kernel's [monitors](kernel::Plan::monitor). Of two servers, the replica takes over without a vote.
//!
//! Sources: `src/{replication,sentinel}.c` of Redis 7.

mod backlog;
mod failover;
mod kind;
mod replication;
mod votes;
mod wait;

pub use kind::Settings;
use std::cmp::Reverse;
use std::rc::Rc;

use kernel::{Mono, Now, ProcessId, Span, StartReason};

use self::backlog::Backlog;
pub(crate) use self::failover::FIRST_SENTINEL_CONNECTION;
use self::replication::{PING_EPOCH, PING_EVERY, PeerStatus};
pub use self::replication::{Peer, State};
use self::votes::Votes;
use self::wait::DeferredReply;
use crate::claim::{Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::redis::Redis;
use crate::service::{AddHolder, Caller, Service, ServiceOutput};
use crate::{Note, kinds};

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
    /// Number of replicas that must have a claim before it is answered (`WAIT`).
    pub wait: usize,
    /// Timeout of `WAIT`.
    pub wait_for: Span,
    /// Time for which an old primary keeps its role after it has heard from a newer one.
    pub demoted_after: Span,
}

/// A Redis server with replication.
#[derive(Clone, Debug)]
pub struct RedisReplicated {
    config: Rc<Config>,
    redis: Redis,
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
    next_ping: Mono,
    backlog: Backlog,
    votes: Votes,
    /// True if this replica has pinged the primary since it last heard from one.
    awaits_answer: bool,
    /// First and last time at which this primary has heard from a newer one.
    newer_primary_seen: Option<(Mono, Mono)>,
}

impl RedisReplicated {
    pub fn new(config: Rc<Config>, redis: Redis) -> Self {
        let unheard = PeerStatus { last_heard: None, offset: 0 };
        Self {
            is_primary: config.servers.first() == Some(&config.me),
            peers: vec![unheard; config.servers.len()],
            config,
            redis,
            epoch: 1,
            primary: 0,
            started_at: Mono::default(),
            offset: 0,
            deferred: Vec::new(),
            next_ping: Mono::default(),
            backlog: Backlog::default(),
            votes: Votes::default(),
            awaits_answer: false,
            newer_primary_seen: None,
        }
    }

    pub fn redis(&self) -> &Redis {
        &self.redis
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

    /// Schedules replication if a step changed the data, and defers grants if `WAIT` is used.
    /// `before` is the number of replies before the step.
    fn after_step(&mut self, before: usize, now: Mono, out: &mut ServiceOutput) {
        if out.must_persist {
            self.offset += 1;
            self.backlog.hold_back(self.state(), now + self.config.lag);
        }
        if self.config.wait > 0 {
            self.defer_grants(before, now, out);
        }
    }
}

impl Service for RedisReplicated {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        for other in &mut self.peers {
            other.last_heard = Some(now.mono); // Restart the silence timers.
        }
        self.deferred.clear();
        self.votes = Votes::default();
        self.awaits_answer = false;
        self.newer_primary_seen = None;
        self.next_ping = now.mono + PING_EVERY;
        if self.is_primary {
            self.started_at = now.mono;
            self.note_promotion(out);
            if start != StartReason::First {
                self.redis.expire(now, out);
                out.note(Note::Restarted { leases: self.redis.keys().leases() });
            }
        }
        self.backlog = Backlog::after(self.state());
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(claim) = request else { return };
        let writes = !matches!(**claim, Request::Query { .. });
        if !self.is_primary {
            return out.reply(caller, Reply::Failed("not the primary"));
        }
        if writes && self.good_replicas(now.mono) < self.config.min_replicas {
            return out.reply(caller, Reply::Failed("too few replicas available"));
        }
        let before = out.replies.len();
        self.redis.on_request(caller, request, now, out);
        self.after_step(before, now.mono, out);
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        let own = if self.is_primary {
            [
                self.redis.next_deadline(now),
                self.backlog.next_due(),
                self.deferred.iter().map(|deferred| deferred.until).min(),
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
        let before = out.replies.len();
        self.redis.on_deadline(now, out);
        self.after_step(before, now.mono, out);
        self.answer_deferred(now.mono, out);
        if now.mono >= self.next_ping || self.backlog.next_due().is_some_and(|at| now.mono >= at) {
            self.send_state(now.mono, out);
        }
    }

    fn on_peer_message(&mut self, from: ProcessId, peer: &kinds::Peer, now: Now, out: &mut ServiceOutput) {
        let kinds::Peer::Redis(peer) = peer else { return };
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
                self.peers[index] = PeerStatus { last_heard: Some(now.mono), offset };
                self.answer_deferred(now.mono, out);
            }
            Peer::Ack { .. } | Peer::Promote => {}
        }
    }

    /// A primary notices at once when the connection to a replica closes.
    fn on_peer_gone(&mut self, peer: ProcessId) {
        if let Some(index) = self.index(peer).filter(|_| self.is_primary) {
            self.peers[index].last_heard = None;
        }
    }

    fn on_disconnect(&mut self, peer: ProcessId, number: u64, now: Now, _out: &mut ServiceOutput) {
        self.on_vote_of_sentinel(peer, number, now.mono);
    }

    fn leader_term(&self) -> Option<u64> {
        self.is_primary.then_some(self.epoch)
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.redis().holders(add);
    }
}

impl Describe for RedisReplicated {
    fn describe(&self, view: &mut StateView<'_>) {
        let role = if self.is_primary() { "primary" } else { "replica" };
        view.add("role", role.into());
        view.add("replication offset", self.offset().to_string());
        self.redis().describe(view);
    }
}
