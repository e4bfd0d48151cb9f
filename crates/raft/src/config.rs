//! Configuration of a server.

use std::rc::Rc;

use kernel::{ProcessId, Rng, Span};

use crate::VOTERS_MAX;

/// Configuration of a server. It survives a crash.
#[derive(Clone, Debug)]
pub struct Config {
    /// This server's process; one of `peers`.
    pub me: ProcessId,
    /// All voters, including this server, in the same order on every server.
    pub peers: Rc<[ProcessId]>,
    /// Interval at which a leader sends heartbeats.
    pub heartbeat: Span,
    /// Time that a server waits for its leader before it campaigns.
    pub election: ElectionTimeout,
    /// Time that a server without a leader waits before it campaigns.
    pub leaderless: ElectionTimeout,
    /// Holds a pre-vote before a campaign, so that a server raises its term only if it could win
    /// (thesis, section 9.6).
    pub pre_vote: bool,
    /// Makes a leader step down if no majority has answered for an election timeout (thesis,
    /// section 6.2), and makes voters ignore candidates while they hear from a leader (section
    /// 4.2.3). A single switch, as in etcd.
    pub check_quorum: bool,
    /// Time without an answer of a majority after which a leader steps down with its next heartbeat. It replaces the check in
    /// each election timeout, which can take twice as long.
    pub gives_up_after: Option<Span>,
    /// Method by which a leader confirms that it still leads before it answers a linearizable read.
    pub reads: Reads,
    /// Maximum number of entries in one append.
    pub entries_per_append_max: usize,
    /// Number of entries that a compaction keeps before the snapshot, so that a slightly slow
    /// follower does not need the snapshot (etcd: `SnapshotCatchUpEntries`).
    pub entries_kept_behind: u64,
}

/// Range of the election timeout: `min`, `min + step`, ... up to `max`, each equally likely. A new
/// value is drawn at each change of role or term, but not at each heartbeat (etcd:
/// `resetRandomizedElectionTimeout`).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ElectionTimeout {
    /// Minimum. It is also the time for which voters protect a leader, and for which a leader may
    /// go without hearing from a majority.
    pub min: Span,
    /// Upper limit.
    pub max: Span,
    /// Distance between two neighboring values.
    pub step: Span,
}

/// Method by which a leader confirms that it still leads when it answers a linearizable read. Every
/// method first waits until an entry of the leader's term is committed (thesis, section 6.4).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reads {
    /// A round of heartbeats that began after the read. Needs no clock (thesis, section 6.4).
    ReadIndex,
    /// A lease: for `span` after the leader *sent* heartbeats that a majority answered, no other
    /// leader can be elected. Without a valid lease, the leader uses a round of heartbeats as in
    /// `ReadIndex` (thesis, section 6.4.1; TiKV's `raft-store-max-leader-lease`).
    ///
    /// The lease is safe if two conditions hold. First, `span` on the leader's monotonic clock must
    /// end before [`ElectionTimeout::min`] does on any voter's. Second, no clock may stand still
    /// while its host is suspended. With a lease, servers also refuse all votes for `min` after
    /// they start, and a leader that has asked another server to take over does not use the lease
    /// for the rest of its term.
    Lease {
        /// Duration of the lease.
        span: Span,
    },
    /// No confirmation: a server that believes that it leads answers immediately, and relies on
    /// check-quorum to end that belief in time (etcd: `ReadOnlyLeaseBased`). The belief can end up
    /// to two election timeouts late, even with perfect clocks (etcd-io/raft issue 166).
    CheckQuorum,
}

impl ElectionTimeout {
    /// Creates a range of all microseconds from `min` to `max`.
    pub const fn uniform(min: Span, max: Span) -> Self {
        Self { min, max, step: Span::from_micros(1) }
    }

    /// Creates a range of whole ticks, from `ticks` to `2 * ticks - 1` (etcd: `ElectionTick`).
    pub fn ticks(tick: Span, ticks: u64) -> Self {
        Self { min: tick.times(ticks), max: tick.times(2 * ticks - 1), step: tick }
    }

    /// Draws a random timeout.
    pub fn draw(&self, rng: &mut Rng) -> Span {
        let steps = self.max.saturating_sub(self.min).div_floor(self.step);
        self.min + self.step.times(rng.below(steps + 1))
    }
}

impl Config {
    /// Creates a configuration with etcd's defaults since 3.5: pre-vote, check-quorum and
    /// ReadIndex.
    pub fn new(
        me: ProcessId,
        peers: impl Into<Rc<[ProcessId]>>,
        heartbeat: Span,
        election: ElectionTimeout,
    ) -> Self {
        Self {
            me,
            peers: peers.into(),
            heartbeat,
            election,
            leaderless: election,
            pre_vote: true,
            check_quorum: true,
            gives_up_after: None,
            reads: Reads::ReadIndex,
            entries_per_append_max: 64,
            entries_kept_behind: 16,
        }
    }

    /// Returns the election timeout of a server that knows this leader, or none.
    pub(crate) fn waits(&self, leader: Option<ProcessId>) -> &ElectionTimeout {
        if leader.is_some() { &self.election } else { &self.leaderless }
    }

    /// Panics if the configuration is malformed. An unsafe one passes, so that its effects can be shown.
    pub(crate) fn assert_well_formed(&self) {
        assert!((1..=VOTERS_MAX).contains(&self.peers.len()), "the number of peers is out of range");
        for (position, peer) in self.peers.iter().enumerate() {
            assert!(!self.peers[..position].contains(peer), "a peer is listed twice");
        }
        assert!(self.position(self.me).is_some(), "a server must be among its own peers");
        let ElectionTimeout { min, max, step } = self.election;
        assert!(max >= min && step != Span::ZERO, "the range of election timeouts is empty");
        assert!(self.entries_per_append_max > 0, "an append must hold at least one entry");
    }

    /// Returns the index of a peer in `peers`.
    pub fn position(&self, peer: ProcessId) -> Option<usize> {
        self.peers.iter().position(|&other| other == peer)
    }
}

#[cfg(test)]
mod tests {
    use kernel::Stream;

    use super::*;

    fn config() -> Config {
        let election = ElectionTimeout::uniform(Span::from_millis(100), Span::from_millis(200));
        let peers = [ProcessId(3), ProcessId(4), ProcessId(5)];
        Config::new(ProcessId(4), peers, Span::from_millis(20), election)
    }

    #[test]
    fn a_plain_configuration_passes_and_each_malformed_one_panics() {
        config().assert_well_formed();
        let edits: [fn(&mut Config); 6] = [
            |c| c.peers = [].into(),
            |c| c.peers = (0..17).map(ProcessId).collect(),
            |c| c.peers = [ProcessId(4), ProcessId(4)].into(),
            |c| c.me = ProcessId(6),
            |c| c.election.max = Span::ZERO,
            |c| c.entries_per_append_max = 0,
        ];
        for (number, edit) in edits.into_iter().enumerate() {
            let mut edited = config();
            edit(&mut edited);
            assert!(std::panic::catch_unwind(|| edited.assert_well_formed()).is_err(), "case {number}");
        }
    }

    #[test]
    fn etcd_draws_from_ten_to_nineteen_ticks() {
        let timeout = ElectionTimeout::ticks(Span::from_millis(100), 10);
        let mut rng = Rng::new(Stream::new(1, 2, 3));
        let drawn: std::collections::BTreeSet<Span> = (0..1000).map(|_| timeout.draw(&mut rng)).collect();
        assert!(drawn.into_iter().eq((10..20).map(|ticks| Span::from_millis(100 * ticks))));
    }
}
