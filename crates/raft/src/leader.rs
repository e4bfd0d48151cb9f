//! Role of a server, and the state of a leader.

use std::collections::VecDeque;

use kernel::{Mono, ProcessId, Span};

use crate::quorum::{Tally, majority, reached_by_majority};
use crate::read::{Asked, Waiting};
use crate::{Config, Progress};

/// Role of a server, with the data that only this role needs.
#[derive(Clone, Debug)]
pub(crate) enum State {
    Follower,
    PreCandidate(Campaign),
    Candidate(Campaign),
    Leader(Box<Leader>),
}

/// Election campaign, or the pre-vote before one.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Campaign {
    pub(crate) began: Mono,
    pub(crate) tally: Tally,
}

/// State that a leader keeps during its term.
#[derive(Clone, Debug)]
pub(crate) struct Leader {
    /// State of each peer, in the order of the configuration. The leader's own entry matches its
    /// log.
    pub(crate) progress: Vec<Progress>,
    pub(crate) rounds: Rounds,
    /// Time at which the latest round that a majority has answered was sent. Only set if reads use
    /// a lease.
    leased_since: Option<Mono>,
    /// Number of appends made so far.
    pub(crate) appends: u64,
    /// Start of the period that the next quorum check covers.
    pub(crate) window_began: Mono,
    /// Time of the next quorum check.
    check_due: Mono,
    /// Time since which no tick was missed.
    ticks_since: Mono,
    /// Time of the next tick that counts towards that check.
    tick_due: Mono,
    /// Reads that wait for the first commit of the term.
    pub(crate) early_reads: Vec<Asked>,
    /// Reads that wait until a majority answers their round of heartbeats, ordered by round.
    pub(crate) reads: VecDeque<Waiting>,
    /// Server to which leadership is being transferred.
    pub(crate) transferee: Option<ProcessId>,
    /// The leader has told another server to take over. This cannot be undone, and voters no longer
    /// protect the leader.
    pub(crate) gave_lease_away: bool,
}

impl Leader {
    pub(crate) fn new(progress: Vec<Progress>, now: Mono, config: &Config) -> Self {
        Self {
            progress,
            rounds: Rounds::default(),
            leased_since: None,
            appends: 0,
            window_began: now,
            check_due: now + config.election.min,
            ticks_since: now,
            tick_due: now + config.heartbeat,
            early_reads: Vec::new(),
            reads: VecDeque::new(),
            transferee: None,
            gave_lease_away: false,
        }
    }

    /// Starts to count the ticks of an election timeout, and returns the time of the quorum check.
    pub(crate) fn schedule_check(&mut self, now: Mono, config: &Config) -> Mono {
        if now > self.tick_due {
            (self.tick_due, self.ticks_since) = (now, now);
        }
        self.check_due = now + config.election.min;
        self.check_due
    }

    /// Counts a tick. Ticks that were missed are not made up for, so they postpone the quorum check (etcd:
    /// `tickHeartbeat`). Returns its new time in that case.
    pub(crate) fn tick(&mut self, now: Mono, config: &Config) -> Option<Mono> {
        let due = std::mem::replace(&mut self.tick_due, now + config.heartbeat);
        if now < due + config.heartbeat {
            return None;
        }
        self.ticks_since = now;
        self.check_due = self.check_due + now.since(due);
        Some(self.check_due)
    }

    pub(crate) const fn is_tick_due_at(&self, now: Mono) -> bool {
        self.tick_due.display_micros() == now.display_micros()
    }

    /// Counts ticks whose heartbeats all followers have answered. The leader is at index `me`.
    pub(crate) fn skip_ticks(&mut self, me: usize, skipped: Span) {
        self.tick_due = self.tick_due + skipped;
        for (_, progress) in self.progress.iter_mut().enumerate().filter(|(position, _)| *position != me) {
            progress.heard = progress.heard.map(|heard| heard + skipped);
        }
    }

    /// Reports if a majority satisfies the condition. The leader itself, at index `me`, always
    /// does.
    fn majority_of(&self, me: usize, satisfies: impl Fn(&Progress) -> bool) -> bool {
        let others = self.progress.iter().enumerate();
        let count = others.filter(|&(position, progress)| position == me || satisfies(progress)).count();
        count >= majority(self.progress.len())
    }

    /// Reports if a majority answered since the last quorum check.
    pub(crate) fn heard_majority_in_window(&self, me: usize) -> bool {
        self.majority_of(me, |progress| progress.heard >= Some(self.window_began))
    }

    /// Reports if a majority answered less than `span` ago.
    pub(crate) fn heard_majority_within(&self, me: usize, span: Span, now: Mono) -> bool {
        self.majority_of(me, |progress| progress.heard_within(span, now))
    }

    /// Reports if this leader has sent its heartbeats for `span`, and no majority has answered.
    pub(crate) fn is_cut_off(&self, me: usize, span: Span, now: Mono) -> bool {
        now.since(self.ticks_since) >= span && !self.heard_majority_within(me, span, now)
    }

    /// Returns the latest round of heartbeats that a majority has answered. The leader, at index
    /// `me`, counts as having answered every round.
    pub(crate) fn round_reached(&self, me: usize) -> u64 {
        let acked = self.progress.iter().enumerate();
        reached_by_majority(acked.map(
            |(position, progress)| {
                if position == me { self.rounds.last } else { progress.acked_round }
            },
        ))
    }

    /// Extends the lease. It starts when the latest round that a majority has answered was sent. If
    /// that time is no longer stored, the lease does not change.
    pub(crate) fn extend_lease(&mut self, me: usize) {
        self.leased_since = self.rounds.sent(self.round_reached(me)).or(self.leased_since);
    }

    /// Returns the end of the lease. Until then no other leader can be elected, if voters protect a
    /// leader for longer than `span`.
    pub(crate) fn lease_end(&self, config: &Config, span: Span) -> Option<Mono> {
        if self.gave_lease_away {
            return None;
        }
        if config.peers.len() == 1 {
            return Some(Mono::from_micros(u64::MAX));
        }
        Some(self.leased_since? + span)
    }
}

/// Rounds of heartbeats in a term, with the send times of the latest ones.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rounds {
    pub(crate) last: u64,
    sent: [Mono; Self::REMEMBERED],
}

impl Rounds {
    const REMEMBERED: usize = 8;

    pub(crate) fn begin(&mut self, now: Mono) -> u64 {
        self.last += 1;
        self.sent[self.last as usize % Self::REMEMBERED] = now;
        self.last
    }

    /// Returns the time at which a round was sent, or `None` if it is no longer stored. Round 0
    /// does not exist.
    fn sent(&self, round: u64) -> Option<Mono> {
        let remembered = round > 0 && self.last - round < Self::REMEMBERED as u64;
        remembered.then(|| self.sent[round as usize % Self::REMEMBERED])
    }
}
