//! State of each follower, as known to the leader.

use kernel::{Mono, Span};

use crate::Rejection;

/// Replication state of a follower, as known to the leader (etcd: `tracker.Progress`).
#[derive(Clone, Debug)]
pub struct Progress {
    /// Last entry up to which the follower's log is known to match the leader's.
    pub matched: u64,
    /// Next entry to send.
    pub next: u64,
    /// Time of the last answer from the follower.
    pub heard: Option<Mono>,
    /// Latest round of heartbeats that the follower has answered.
    pub(crate) acked_round: u64,
    /// Mode in which entries are sent to the follower.
    pub flow: Flow,
    /// Number of appends that the leader had made when it last accepted a rejection. Rejections of
    /// these appends are outdated. On links that reorder messages, each lost or late append causes
    /// many of them.
    pub(crate) probed_at: u64,
}

/// Mode in which entries are sent to a follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Flow {
    /// The last matching entry is not known. Appends are sent one at a time.
    Probe {
        /// An append is on its way. The next one waits for an answer to it or to a heartbeat.
        waits: bool,
    },
    /// The logs match. New entries are sent without waiting for answers.
    Replicate,
    /// A snapshot was sent. No entries are sent until the snapshot is installed, refused or
    /// presumed lost.
    Snapshot {
        /// Last entry that the snapshot contains.
        index: u64,
        /// Time at which the snapshot was sent.
        sent: Mono,
    },
}

impl Progress {
    /// Creates the state with which a new leader starts. `last` is the end of the leader's log.
    pub(crate) fn unknown(last: u64) -> Self {
        Self {
            matched: 0,
            next: last + 1,
            heard: None,
            acked_round: 0,
            flow: Flow::Probe { waits: false },
            probed_at: 0,
        }
    }

    /// Creates the state of a follower whose log matches the leader's up to and including `last`.
    pub(crate) fn caught_up(last: u64) -> Self {
        Self { matched: last, flow: Flow::Replicate, ..Self::unknown(last) }
    }

    /// Reports if the follower answered less than `span` ago.
    pub(crate) fn heard_within(&self, span: Span, now: Mono) -> bool {
        self.heard.is_some_and(|heard| now.since(heard) < span)
    }

    /// Reports if the next append has to wait.
    pub(crate) fn waits(&self) -> bool {
        match self.flow {
            Flow::Probe { waits } => waits,
            Flow::Replicate => false,
            Flow::Snapshot { .. } => true,
        }
    }

    /// Records that entries up to and including `last` were sent.
    pub(crate) fn sent(&mut self, last: u64) {
        match &mut self.flow {
            Flow::Probe { waits } => *waits = true,
            Flow::Replicate => self.next = last + 1,
            Flow::Snapshot { .. } => {}
        }
    }

    /// Records that the follower's log matches up to and including `through`. Returns true if this
    /// was not known before.
    pub(crate) fn accepted(&mut self, through: u64) -> bool {
        let news = through > self.matched;
        self.matched = self.matched.max(through);
        let agrees = match self.flow {
            // An outdated answer, below `matched`, says nothing about later appends.
            Flow::Probe { .. } => through == self.matched,
            Flow::Replicate => false,
            Flow::Snapshot { index, .. } => self.matched >= index,
        };
        if agrees {
            self.flow = Flow::Replicate;
            self.next = self.matched + 1;
        }
        self.next = self.next.max(self.matched + 1);
        news
    }

    /// Records that the follower rejected an append. `hint` is the last entry at which the logs can
    /// match, and `made` the number of appends made so far. Returns false if the rejection changes
    /// nothing (etcd: `MaybeDecrTo`), because it is outdated or because the follower's disk lost
    /// entries that it had accepted. In that case, an immediate retry would loop forever.
    pub(crate) fn rejected(&mut self, rejection: Rejection, hint: u64, made: u64) -> bool {
        let Rejection { number, rejected, .. } = rejection;
        if rejected <= self.matched || number <= self.probed_at {
            return false;
        }
        match self.flow {
            Flow::Replicate => self.probe(),
            Flow::Probe { .. } => {
                if self.next - 1 != rejected {
                    return false;
                }
                self.next = rejected.min(hint + 1).max(self.matched + 1);
                self.flow = Flow::Probe { waits: false };
            }
            // The missing entries are already on their way.
            Flow::Snapshot { .. } => return false,
        }
        self.probed_at = made;
        true
    }

    /// Presumes that sent entries were lost, and starts again after the last matching entry.
    pub(crate) fn probe(&mut self) {
        self.next = self.matched + 1;
        self.flow = Flow::Probe { waits: false };
    }
}
