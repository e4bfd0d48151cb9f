//! Replication: messages between a primary and its replicas, and the order of two states.

use std::cmp::Reverse;
use std::rc::Rc;

use kernel::{Mono, ProcessId, Span};

use super::votes::Votes;
use super::{Copies, Table};
use crate::kinds::AnyService;
use crate::service::{HeldGrant, ServiceOutput};
use crate::{Note, kinds};

/// Interval of the heartbeats between servers.
pub(super) const PING_EVERY: Span = Span::from_secs(1);

/// Epoch of an [`Peer::Ack`] that acknowledges nothing, and only asks the primary for an answer. No primary has it.
pub(super) const PING_EPOCH: u64 = 0;

/// Message between servers.
#[derive(Clone, Debug, kernel::TraceText)]
pub enum Peer {
    /// Sent by a primary: its complete state.
    State(Rc<State>),
    /// Sent by a replica that finds the primary of this epoch silent.
    Vote { epoch: u64 },
    /// Sent by a replica: acknowledges the changes up to `offset`. With the epoch 0, it is a ping.
    Ack {
        /// Epoch of the primary that made the changes.
        epoch: u64,
        offset: u64,
    },
    /// Sent by an operator: promotes the receiver (`REPLICAOF NO ONE`; the other servers learn
    /// about it, as through Sentinels).
    Promote,
}

/// State of a primary.
#[derive(Clone, Debug, kernel::TraceText)]
pub struct State {
    /// Number of the failover that promoted the primary.
    pub(super) epoch: u64,
    /// Start time on the primary's own clock. A restart resets `offset`.
    started_at: Mono,
    /// Number of changes that the state contains.
    offset: u64,
    #[text(skip)]
    data: Rc<AnyService>,
    #[text(skip)]
    table: Option<Table>,
}

impl State {
    /// Returns the locks that are held in this state.
    pub fn grants(&self) -> Vec<HeldGrant> {
        self.data.get().grants()
    }

    /// Returns true if both states are of the same primary and contain the same changes.
    pub fn repeats(&self, other: &Self) -> bool {
        (self.epoch, self.started_at, self.offset) == (other.epoch, other.started_at, other.offset)
    }
}

/// Known state of another server.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PeerStatus {
    /// Time of the last message from the server.
    pub(super) last_heard: Option<Mono>,
    /// Number of this server's changes that the other has acknowledged.
    pub(super) offset: u64,
    /// False from the promotion of this server until the other acknowledges its state.
    pub(super) has_followed: bool,
}

impl Copies {
    pub(super) fn other_servers(&self) -> impl Iterator<Item = ProcessId> {
        let me = self.config.me;
        self.config.servers.iter().copied().filter(move |server| *server != me)
    }

    pub(super) fn send_to_peers(&self, peer: &Peer, out: &mut ServiceOutput) {
        for server in self.other_servers() {
            out.to_peers.push((server, kinds::Peer::Copies(peer.clone())));
        }
    }

    pub(super) fn state(&self) -> Rc<State> {
        let Self { epoch, started_at, offset, .. } = *self;
        Rc::new(State { epoch, started_at, offset, data: Rc::clone(&self.logged), table: self.table.clone() })
    }

    pub(super) fn send_vote(&self, out: &mut ServiceOutput) {
        self.send_to_peers(&Peer::Vote { epoch: self.epoch }, out);
    }

    /// Sends the complete state to all other servers, without the changes that the lag still holds back.
    pub(super) fn send_state(&mut self, now: Mono, out: &mut ServiceOutput) {
        self.next_ping = now + PING_EVERY;
        let due = self.backlog.take_due(now).next_back();
        let lagging = due.or(self.sent.take()).filter(|_| self.backlog.next_due().is_some());
        let state = lagging.unwrap_or_else(|| self.state());
        self.sent = Some(Rc::clone(&state));
        self.send_to_peers(&Peer::State(state), out);
    }

    /// Returns true if fewer than `min_replicas` were seen within `max_lag`. Redis counts in whole seconds.
    pub(super) fn lacks_replicas(&self, now: Mono) -> bool {
        let second = Span::from_secs(1);
        let lately = |other: &PeerStatus| {
            other.last_heard.is_some_and(|last_heard| {
                let lag = now.div_floor(second) - last_heard.div_floor(second);
                second.times(lag) <= self.config.max_lag
            })
        };
        self.replicas().filter(|other| lately(other)).count() < self.config.min_replicas
    }

    /// Returns the sort key of the current state. A later failover wins, then a later restart,
    /// whatever the states contain.
    fn version(&self) -> (u64, Reverse<usize>, Mono, u64) {
        (self.epoch, Reverse(self.primary), self.started_at, self.offset)
    }

    /// Copies the state of a primary unless the own state is newer.
    pub(super) fn adopt_state(
        &mut self,
        from: ProcessId,
        index: usize,
        state: &State,
        now: Mono,
        out: &mut ServiceOutput,
    ) {
        self.peers[index].last_heard = Some(now);
        self.votes = Votes::default();
        self.awaits_answer = false;
        let State { epoch, started_at, offset, ref data, ref table } = *state;
        let version = (epoch, Reverse(index), started_at, offset);
        if version < self.version() {
            return; // The message was delayed; a newer state is already here.
        }
        out.must_persist |= version != self.version();
        let was_primary = self.demote(epoch, out);
        self.primary = index;
        (self.started_at, self.offset) = (started_at, offset);
        (self.data, self.logged) = (Rc::clone(data), Rc::clone(data));
        self.table.clone_from(table);
        if was_primary {
            // Grants made by the old primary since the failover are lost.
            out.note(Note::Restarted { leases: state.grants().iter().map(|grant| grant.lease).collect() });
        }
        out.to_peers.push((from, kinds::Peer::Copies(Peer::Ack { epoch, offset })));
    }
}
