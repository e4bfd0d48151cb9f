//! The votes of the Sentinels that find the primary silent, one for each server.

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
    /// Time from which the vote counts.
    since: Mono,
    last: Mono,
    source: Source,
}

/// Way in which a vote has arrived.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Source {
    /// A running replica has sent it for its Sentinel.
    Replica,
    /// The Sentinel was asked for it.
    Sentinel,
}

impl Votes {
    pub(super) fn has_own(&self) -> bool {
        self.own.is_some()
    }

    pub(super) fn add_own(&mut self, now: Mono) {
        self.own.get_or_insert(now);
    }

    pub(super) fn add(&mut self, server: usize, source: Source, now: Mono) {
        self.expire(now);
        // A Sentinel that answers late may have promoted another replica meanwhile. Wait for a ping of that one.
        let is_late = source == Source::Sentinel && self.own.is_some_and(|own| now.since(own) >= PING_EVERY);
        let since = if is_late { now + (PING_EVERY + VOTE) } else { now };
        match self.others.iter_mut().find(|vote| vote.server == server) {
            Some(vote) => *vote = Vote { server, since: vote.since.min(since), last: now, source },
            None => self.others.push(Vote { server, since, last: now, source }),
        }
    }

    pub(super) fn expire(&mut self, now: Mono) {
        self.others.retain(|vote| now.since(vote.last) <= PING_EVERY.times(PINGS_VALID));
    }

    /// Returns true if the replicas that vote are a majority together with this one.
    pub(super) fn has_enough_replicas(&self, servers: usize) -> bool {
        self.others.iter().filter(|vote| vote.source == Source::Replica).count() >= servers / 2
    }

    /// Returns the time from which a majority of three or more servers agrees.
    pub(super) fn agreed_at(&self, servers: usize) -> Option<Mono> {
        let others_needed = servers / 2;
        let is_agreed =
            |at: &Mono| self.others.iter().filter(|vote| vote.since <= *at).count() >= others_needed;
        let agreed = self.others.iter().map(|vote| vote.since).filter(is_agreed).min()?;
        Some((self.own? + VOTE).max(agreed))
    }
}
