//! Redis: `SET key value NX PX ms`, and scripts that compare the value before they renew or delete.
//!
//! A lock is a key with a random value and a deadline in milliseconds of the server's wall clock.
//! Redis issues no fencing token. A counter that the same script increments can serve as one, as
//! long as the server loses no data.
//!
//! Sources: `src/{t_string,expire,db}.c` of Redis 7; "Distributed Locks with Redis" (redis.io).

mod kind;
pub mod reaper;

pub use kind::{Persistence, RedisRelease, RedisToken, Settings};

use kernel::{Map, Mono, Now, ProcessId, Span, StartReason};

use crate::claim::{ClaimTable, Reply, next_token};
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, HeldGrant, Service, ServiceOutput};
use crate::{ClockKind, ClockReading, Key, Note, Token};

const MILLI: Span = Span::from_millis(1);

/// State of a Redis server.
#[derive(Clone, Debug)]
pub struct Redis {
    keys: ClaimTable,
    /// Last value of each lock's counter, if grants are counted.
    counters: Option<Map<Key, Token>>,
    /// Initial value of a counter.
    counted: Token,
    /// Clock by which keys expire.
    clock: ClockKind,
    /// Running jobs, if a reaper looks for dead ones.
    jobs: Option<reaper::Jobs>,
}

impl Redis {
    /// Creates an empty server. With `counts`, each lock has a counter that starts at `counted`.
    pub fn new(counts: bool, counted: Token) -> Self {
        let counters = counts.then(Map::new);
        Self { keys: ClaimTable::default(), counters, counted, clock: ClockKind::Wall, jobs: None }
    }

    /// Returns the same server with another clock for its keys. Redis itself uses the wall clock.
    #[must_use]
    pub(crate) fn with_clock(self, clock: ClockKind) -> Self {
        Self { clock, ..self }
    }

    /// Returns the same server, which also keeps the running jobs if it `has_reaper`.
    #[must_use]
    pub(crate) fn with_reaper(self, has_reaper: bool) -> Self {
        Self { jobs: has_reaper.then(reaper::Jobs::default), ..self }
    }

    fn reading(&self, now: Now) -> ClockReading {
        match self.clock {
            ClockKind::Wall => ClockReading::Wall(now.wall.to_whole_millis()),
            ClockKind::Monotonic => ClockReading::Mono(now.mono),
        }
    }

    /// Returns all stored keys, including those that have expired but are not deleted yet.
    pub fn keys(&self) -> &ClaimTable {
        &self.keys
    }

    /// Deletes expired keys, as Redis does when a key is accessed and in its expiry cycle. A key is
    /// still valid at its deadline itself (`expire.c`: `now > when`).
    pub(crate) fn expire(&mut self, now: Now, out: &mut ServiceOutput) {
        let now = self.reading(now);
        self.keys.expire(|deadline| now.is_after(deadline), out);
    }
}

impl Service for Redis {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            // Deadlines are wall-clock times, so the time while the server was down counts.
            self.expire(now, out);
            out.note(Note::Restarted { leases: self.keys.leases() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(request) = request else { return };
        self.expire(now, out);
        // `SET lock value NX PX ttl`, in one script with the counter's `INCR`.
        let now = self.reading(now);
        let (lock, counted, counters) = (request.lock(), self.counted, &mut self.counters);
        let taken = self.keys.get(lock).is_some();
        let mut token = || counters.as_mut().map(|counters| next_token(counters, lock, counted));
        let until = |ttl, _| now.plus(ttl);
        let reply = self.keys.answer((caller.client, request), taken, &until, &mut token, out);
        if let (Reply::Granted { .. }, Some(jobs)) = (reply, &mut self.jobs) {
            jobs.on_grant(lock, now);
        }
        out.reply(caller, reply);
    }

    fn on_reaper(&mut self, from: ProcessId, command: &reaper::Command, now: Now, out: &mut ServiceOutput) {
        self.expire(now, out);
        let now = self.reading(now);
        if let Some(jobs) = &mut self.jobs {
            jobs.on_command((from, command), &mut self.keys, now, out);
        }
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        // The first millisecond after the deadline.
        self.keys.first_deadline().map(|first| first.due_at(now) + MILLI)
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        self.expire(now, out);
    }

    fn grants(&self) -> Vec<HeldGrant> {
        self.keys.grants()
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.keys().holders(add);
    }
}

impl Describe for Redis {
    fn describe(&self, view: &mut StateView<'_>) {
        view.claims(self.keys());
    }
}
