//! Transfer of leadership (thesis, section 3.10).

use kernel::{Mono, Outbox, ProcessId};

use crate::election::Cause;
use crate::leader::State;
use crate::{App, Message, Note, Raft, RaftTypes, Timer};

/// Reports if `from`, at index `position`, is to become leader and has the complete log.
pub(crate) fn caught_up(state: &State, from: ProcessId, position: usize, last: u64) -> bool {
    match state {
        State::Leader(leader) => leader.transferee == Some(from) && leader.progress[position].matched == last,
        State::Follower | State::PreCandidate(_) | State::Candidate(_) => false,
    }
}

impl<A: App> Raft<A> {
    /// Transfers leadership to `to`. The leader tells `to` to campaign as soon as the log of `to`
    /// is complete. Until then, the leader rejects proposals. If it still leads after an election
    /// timeout, it aborts the transfer. A follower forwards the request to the leader. Does nothing
    /// if `to` already leads or is not a peer, or if no leader is known.
    pub fn transfer_leadership(&mut self, to: ProcessId, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        let last = self.log.last().index;
        let Some(position) = self.config.position(to) else { return };
        match &mut self.state {
            State::Leader(leader) => {
                if to == self.config.me || leader.transferee == Some(to) {
                    return;
                }
                leader.transferee = Some(to);
                out.note(Note::TransferBegan { to });
                out.arm(Timer::Election, leader.schedule_check(now, &self.config));
                if leader.progress[position].matched == last {
                    self.send_timeout_now(to, out);
                } else {
                    self.send_append(position, now, out);
                }
            }
            State::Follower => {
                if let Some(leader) = self.leader
                    && leader != to
                {
                    self.send(leader, Message::Transfer { to }, out);
                }
            }
            State::PreCandidate(_) | State::Candidate(_) => {}
        }
    }

    pub(crate) fn send_timeout_now(&mut self, to: ProcessId, out: &mut impl Outbox<RaftTypes<A>>) {
        if let State::Leader(leader) = &mut self.state {
            leader.gave_lease_away = true;
        }
        self.send(to, Message::TimeoutNow { term: self.term }, out);
    }

    /// Campaigns immediately and without a pre-vote, because the leader hands over leadership.
    pub(crate) fn on_timeout_now(&mut self, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        if let State::Follower = self.state {
            self.campaign(Cause::Transfer, now, out);
        }
    }
}
