//! Heartbeats: they tell followers that the leader is alive, and tell the leader if it still has a
//! majority.

use kernel::{Mono, Outbox, ProcessId};

use crate::leader::State;
use crate::{App, Flow, Halt, Message, Note, Raft, RaftTypes, Reads, Timer};

impl<A: App> Raft<A> {
    /// Handles the heartbeat timer: sends the next round.
    pub(crate) fn heartbeat_due(&mut self, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        if let State::Leader(leader) = &mut self.state {
            if let Some(postponed) = leader.tick(now, &self.config) {
                out.arm(Timer::Election, postponed);
            }
            out.arm(Timer::Heartbeat, now + self.config.heartbeat);
            let is_cut_off =
                self.config.gives_up_after.is_some_and(|after| leader.is_cut_off(self.position, after, now));
            self.send_heartbeats(now, out);
            if is_cut_off {
                self.follow(self.term, None, now, out);
            }
        }
    }

    /// Sends a round of heartbeats and returns its number.
    pub(crate) fn send_heartbeats(&mut self, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) -> u64 {
        self.save(out);
        let State::Leader(leader) = &mut self.state else { return 0 };
        let round = leader.rounds.begin(now);
        for (position, (&to, progress)) in self.config.peers.iter().zip(&leader.progress).enumerate() {
            if position != self.position {
                let commit = progress.matched.min(self.commit);
                out.send(to, Message::Heartbeat { term: self.term, commit, round });
            }
        }
        round
    }

    pub(crate) fn on_heartbeat(
        &mut self,
        from: ProcessId,
        commit: u64,
        round: u64,
        out: &mut impl Outbox<RaftTypes<A>>,
    ) {
        if commit > self.commit {
            let last = self.log.last().index;
            if commit > last {
                return self.halt(Halt::CommitBeyondLog { commit, last }, out);
            }
            self.commit = commit;
        }
        self.send(from, Message::HeartbeatAnswer { term: self.term, round }, out);
    }

    /// Handles an answer to a heartbeat. If the follower lacks entries, earlier appends may have
    /// been lost, so sends them again.
    pub(crate) fn on_heartbeat_answer(
        &mut self,
        from: ProcessId,
        round: u64,
        now: Mono,
        out: &mut impl Outbox<RaftTypes<A>>,
    ) {
        let State::Leader(leader) = &mut self.state else { return };
        let Some(position) = self.config.position(from) else { return };
        let progress = &mut leader.progress[position];
        progress.heard = Some(now);
        progress.acked_round = progress.acked_round.max(round);
        if matches!(self.config.reads, Reads::Lease { .. }) {
            leader.extend_lease(self.position);
        }
        let progress = &mut leader.progress[position];
        let probes = match &mut progress.flow {
            Flow::Probe { waits } => {
                *waits = false;
                true
            }
            Flow::Replicate | Flow::Snapshot { .. } => false,
        };
        let (lacks, reads_wait) = (progress.matched < self.log.last().index, !leader.reads.is_empty());
        if probes || lacks {
            self.send_append(position, now, out);
        }
        if reads_wait {
            self.confirm_reads(out);
        }
    }

    /// Runs once per minimum election timeout. The leader steps down unless a majority answered
    /// since the last check. Otherwise it presumes that unanswered snapshots are lost, and aborts
    /// an unfinished transfer of leadership (etcd: `tickHeartbeat`).
    pub(crate) fn check_quorum(&mut self, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        let State::Leader(leader) = &mut self.state else { return };
        if self.config.check_quorum
            && self.config.gives_up_after.is_none()
            && !leader.heard_majority_in_window(self.position)
        {
            return self.follow(self.term, None, now, out);
        }
        leader.window_began = now;
        for progress in &mut leader.progress {
            if let Flow::Snapshot { sent, .. } = progress.flow
                && now.since(sent) >= self.config.election.min
            {
                progress.probe();
            }
        }
        if let Some(to) = leader.transferee.take() {
            out.note(Note::TransferAborted { to });
        }
        out.arm(Timer::Election, leader.schedule_check(now, &self.config));
    }

    /// Handles a message that could not be delivered (etcd: `MsgUnreachable`, `MsgSnapStatus`).
    pub(crate) fn refused(&mut self, to: ProcessId, msg: &Message<A>) {
        let State::Leader(leader) = &mut self.state else { return };
        let Some(position) = self.config.position(to) else { return };
        let progress = &mut leader.progress[position];
        match (msg, progress.flow) {
            (Message::Append { .. } | Message::Heartbeat { .. }, Flow::Replicate)
            | (Message::Snapshot { .. }, Flow::Snapshot { .. }) => {
                progress.probe();
                // Wait for a sign of life before the next attempt.
                progress.sent(progress.matched);
            }
            (
                Message::Append { .. } | Message::Heartbeat { .. },
                Flow::Probe { .. } | Flow::Snapshot { .. },
            )
            | (Message::Snapshot { .. }, Flow::Probe { .. } | Flow::Replicate)
            | (
                Message::PreVote { .. }
                | Message::PreVoteAnswer { .. }
                | Message::Vote { .. }
                | Message::VoteAnswer { .. }
                | Message::Accepted { .. }
                | Message::Rejected { .. }
                | Message::HeartbeatAnswer { .. }
                | Message::TimeoutNow { .. }
                | Message::Outdated { .. }
                | Message::Propose(_)
                | Message::Read { .. }
                | Message::ReadAnswer { .. }
                | Message::Transfer { .. },
                _,
            ) => {}
        }
    }
}
