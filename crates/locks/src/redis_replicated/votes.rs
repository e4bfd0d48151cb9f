//! The votes of the replicas that find the primary silent. They stand for Sentinel's quorum.

use kernel::{Mono, Span};

use super::replication::PING_EVERY;

/// Time that the Sentinels need to agree and to promote a replica.
pub(super) const VOTE: Span = Span::from_millis(300);
/// A replica repeats its vote with every ping. The vote counts until this many are missing.
const PINGS_VALID: u64 = 5;

/// The votes that a replica has seen since it last heard from a primary.
#[derive(Clone, Debug, Default)]
pub(super) struct Votes {
    /// Time of its own first vote.
    own: Option<Mono>,
    others: Vec<Vote>,
}

#[derive(Clone, Copy, Debug)]
struct Vote {
    server: usize,
    since: Mono,
    last: Mono,
}

impl Votes {
    pub(super) fn has_own(&self) -> bool {
        self.own.is_some()
    }

    pub(super) fn add_own(&mut self, now: Mono) {
        self.own.get_or_insert(now);
    }

    pub(super) fn add(&mut self, server: usize, now: Mono) {
        self.expire(now);
        match self.others.iter_mut().find(|vote| vote.server == server) {
            Some(vote) => vote.last = now,
            None => self.others.push(Vote { server, since: now, last: now }),
        }
    }

    pub(super) fn expire(&mut self, now: Mono) {
        self.others.retain(|vote| now.since(vote.last) <= PING_EVERY.times(PINGS_VALID));
    }

    /// Returns the time from which a majority of three or more servers agrees.
    pub(super) fn agreed_at(&self, servers: usize) -> Option<Mono> {
        let others_needed = servers / 2;
        let deciding = self.others.get(others_needed - 1)?;
        Some((self.own? + VOTE).max(deciding.since))
    }
}
