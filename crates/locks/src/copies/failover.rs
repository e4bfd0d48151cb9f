//! Failover: promotes a replica and demotes an outdated primary.

use kernel::{Keepalive, Machine, Mono, Now, Plan, ProcessId, Span, StartReason};

use super::Copies;
use super::backlog::Backlog;
use super::replication::{PING_EPOCH, PING_EVERY, Peer, PeerStatus};
use super::votes::{Source, VOTE};
use crate::kinds;
use crate::service::ServiceOutput;

/// Number of the connection that asks a Sentinel about the first server, for [`kernel::Plan::monitor`].
const FIRST_SENTINEL_CONNECTION: u64 = 1 << 62;

/// A Sentinel answers when the votes of the replicas are due.
const QUESTION: Keepalive = Keepalive { idle: VOTE, interval: PING_EVERY, count: 1 };

/// Time by which a heartbeat is late when a replica pings the primary.
const LATE: Span = Span::from_millis(10);

/// Gives the host of each server a Sentinel.
pub(crate) fn connect<M: Machine>(servers: &[ProcessId], down_after: Span, plan: &mut Plan<M>) {
    plan.monitor(servers, FIRST_SENTINEL_CONNECTION, down_after);
}

impl Copies {
    /// Returns false for two servers, of which a replica could never have a majority.
    fn needs_votes(&self) -> bool {
        self.config.servers.len() > 2
    }

    /// Returns the time from which this replica finds the primary silent. A Sentinel counts `down_after` from the first
    /// ping that was not answered.
    fn silent_from(&self) -> Mono {
        self.heartbeat_due() + self.config.down_after
    }

    fn heartbeat_due(&self) -> Mono {
        self.peers.iter().filter_map(|other| other.last_heard).max().unwrap_or_default() + PING_EVERY
    }

    /// A Sentinel pings by its own clock, and a primary answers at once, however slow its clock is. A heartbeat that is in
    /// time stands for that answer, so only a late one needs the ping.
    pub(super) fn ping_of_primary_due(&self) -> Option<Mono> {
        (!self.awaits_answer).then(|| self.heartbeat_due() + LATE)
    }

    pub(super) fn first_vote_due(&self) -> Option<Mono> {
        (self.needs_votes() && !self.votes.has_own()).then(|| self.silent_from())
    }

    /// Returns the time at which this replica takes over. Replicas further back in the list wait longer, so that earlier
    /// ones go first.
    pub(super) fn promotion_due(&self) -> Option<Mono> {
        let agreed = if self.needs_votes() {
            self.votes.agreed_at(self.config.servers.len())?
        } else {
            self.silent_from() + VOTE
        };
        let behind = self.index(self.config.me).unwrap_or(0).saturating_sub(1) as u64;
        Some(agreed + PING_EVERY.times(2 * behind))
    }

    pub(super) fn on_deadline_of_replica(&mut self, now: Now, out: &mut ServiceOutput) {
        let is_due = |at: Mono| now.mono >= at;
        self.votes.expire(now.mono);
        if self.promotion_due().is_some_and(is_due) {
            return self.promote(now, out);
        }
        if self.ping_of_primary_due().is_some_and(is_due) {
            self.awaits_answer = true;
            let ping = Peer::Ack { epoch: PING_EPOCH, offset: 0 };
            out.to_peers.push((self.config.servers[self.primary], kinds::Peer::Copies(ping)));
        }
        let pings = is_due(self.next_ping);
        if pings {
            self.next_ping = now.mono + PING_EVERY;
            self.send_to_peers(&Peer::Ack { epoch: self.epoch, offset: self.offset }, out);
        }
        if self.first_vote_due().is_some_and(is_due) || (pings && self.votes.has_own()) {
            self.votes.add_own(now.mono);
            self.send_vote(out);
            self.ask_sentinels(out);
        }
    }

    fn question_about_primary(&self) -> u64 {
        FIRST_SENTINEL_CONNECTION + self.primary as u64
    }

    /// Asks for the votes that are missing. A Sentinel also votes if its server is down, or is the primary.
    fn ask_sentinels(&self, out: &mut ServiceOutput) {
        if !self.votes.has_enough_replicas(self.config.servers.len()) {
            for server in self.other_servers() {
                out.accepted_connections.push((server, self.question_about_primary(), QUESTION));
            }
        }
    }

    /// Counts the vote of a replica, and withdraws the questions to the Sentinels if they are no longer needed.
    pub(super) fn on_vote_of_replica(&mut self, index: usize, now: Mono, out: &mut ServiceOutput) {
        self.votes.add(index, Source::Replica, now);
        if self.votes.has_enough_replicas(self.config.servers.len()) {
            for server in self.other_servers() {
                out.closed_connections.push((server, self.question_about_primary()));
            }
        }
    }

    /// Counts the vote of the Sentinel beside `server`, unless a primary was heard from since the question.
    pub(super) fn on_vote_of_sentinel(&mut self, server: ProcessId, question: u64, now: Mono) {
        let is_awaited = self.votes.has_own() && question == self.question_about_primary();
        if is_awaited && let Some(index) = self.index(server) {
            self.votes.add(index, Source::Sentinel, now);
        }
    }

    /// Makes this server the primary, with the data that it has.
    pub(super) fn promote(&mut self, now: Now, out: &mut ServiceOutput) {
        self.epoch += 1;
        (self.is_primary, self.asks_until) = (true, None);
        self.primary = self.index(self.config.me).unwrap_or_default();
        self.started_at = now.mono;
        self.peers.fill(PeerStatus::default());
        self.note_promotion(out);
        self.recover(StartReason::Restart, now, out); // Replicas do not expire keys on their own.
        self.send_state(now.mono, out);
        out.must_persist = true;
    }

    /// Gives the role of the primary to the next server.
    pub(super) fn hand_over(&mut self, out: &mut ServiceOutput) {
        self.is_primary = false;
        out.to_peers
            .extend(self.other_servers().next().map(|next| (next, kinds::Peer::Copies(Peer::Promote))));
    }

    pub(super) fn note_promotion(&self, out: &mut ServiceOutput) {
        out.note(raft::Note::BecameLeader { term: self.epoch });
    }

    /// Returns true if this primary must step down for a newer one that has just sent a message.
    /// Sentinel reconfigures an old primary only after it has reported itself as a primary for four
    /// publish periods.
    pub(super) fn should_demote(&mut self, now: Mono) -> bool {
        let is_recent = |&(_, last): &(Mono, Mono)| now.since(last) <= self.config.down_after;
        let since = self.newer_primary_seen.filter(is_recent).map_or(now, |(since, _)| since);
        self.newer_primary_seen = Some((since, now));
        now.since(since) >= self.config.demoted_after
    }

    /// Makes this server a replica of the primary of `epoch`. Returns true if it was a primary
    /// itself.
    pub(super) fn demote(&mut self, epoch: u64, out: &mut ServiceOutput) -> bool {
        let was_primary = self.is_primary;
        if was_primary {
            self.is_primary = false;
            (self.sent, self.backlog) = (None, Backlog::default());
            self.deferred.clear();
            self.data.get().close_connections(out);
            self.newer_primary_seen = None;
            let why = raft::StepDown::HigherTerm { term: epoch };
            out.note(raft::Note::SteppedDown { term: self.epoch, why });
        }
        self.epoch = epoch;
        was_primary
    }
}
