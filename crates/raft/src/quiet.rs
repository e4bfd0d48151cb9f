//! Rounds of heartbeats that change nothing but deadlines, which a simulation can skip.

use kernel::{Mono, QuietRounds, Span};

use crate::leader::State;
use crate::{App, Flow, Progress, Raft, Timer};

impl<A: App> Raft<A> {
    /// Returns the heartbeats that this timer begins, if it is on time, and all followers have the whole log and have
    /// answered the last round.
    pub fn quiet_rounds(&self, timer: Timer, now: Mono) -> Option<QuietRounds<'_>> {
        let (Timer::Heartbeat, State::Leader(leader)) = (timer, &self.state) else { return None };
        let is_current = |(position, progress): (usize, &Progress)| {
            position == self.position
                || (progress.flow == Flow::Replicate
                    && progress.matched == self.last_index()
                    && progress.acked_round == leader.rounds.last)
        };
        let is_quiet = self.halted.is_none()
            && leader.is_tick_due_at(now)
            && leader.reads.is_empty()
            && leader.progress.iter().enumerate().all(is_current);
        is_quiet.then(|| QuietRounds { period: self.config.heartbeat, members: &self.config.peers })
    }

    /// Returns true if a heartbeat of this leader tells this server nothing new.
    pub fn follows_quietly(&self, leader: &Self) -> bool {
        self.halted.is_none()
            && (self.term, self.leader) == (leader.term, Some(leader.config.me))
            && self.commit >= leader.commit
    }

    /// Prepares a leader for a round of heartbeats that comes this much later, after quiet ones.
    pub fn skip_rounds(&mut self, skipped: Span) {
        if let State::Leader(leader) = &mut self.state {
            leader.skip_ticks(self.position, skipped);
        }
    }
}
