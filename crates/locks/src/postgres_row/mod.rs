//! Lease in a PostgreSQL row with a holder, a deadline and a token that increases with each grant.
//!
//! A claim is one statement, `INSERT … ON CONFLICT DO UPDATE … WHERE expires < clock_timestamp()`,
//! so only the server's wall clock decides. The row stores the token: if a release deletes the row,
//! the next token is 1.
//!
//! Sources: PostgreSQL's documentation of `INSERT`, and of `clock_timestamp()` and `now()`.

mod kind;

pub use kind::{RowRelease, Settings, Timestamps};

use kernel::{Map, Mono, Now, ProcessId, Span, StartReason};

use crate::claim::{ClaimTable, Reply, Request, next_token};
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, HeldGrant, Service, ServiceOutput};
use crate::{ClockReading, GrantId, Key, Note, Token, database};

/// Smallest time after a deadline. `expires < clock_timestamp()` is strict, and PostgreSQL counts
/// microseconds.
const MICRO: Span = Span::from_micros(1);

/// Table of leases.
#[derive(Clone, Debug)]
pub struct PostgresRow {
    held: ClaimTable,
    tokens: Map<Key, Token>,
    first: Token,
    release: RowRelease,
    /// The holder and the token of each grant, by its digest. Empty unless a deleted row lets tokens repeat.
    granted: Map<u32, (ProcessId, Option<Token>)>,
}

impl PostgresRow {
    /// Creates rows that are not held. Their last token is `first`; 0 means that there is no row.
    pub fn new(first: Token, release: RowRelease) -> Self {
        Self { held: ClaimTable::default(), tokens: Map::new(), first, release, granted: Map::new() }
    }

    /// Returns the rows that are held.
    pub fn held(&self) -> &ClaimTable {
        &self.held
    }

    fn expire(&mut self, now: Now, out: &mut ServiceOutput) {
        let now = ClockReading::Wall(now.wall);
        self.held.expire(|expires| now.is_after(expires), out);
    }
}

impl Service for PostgresRow {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            self.expire(now, out);
            out.note(Note::Restarted { leases: self.held.leases() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(request) = request else { return };
        self.expire(now, out);
        let (lock, first, tokens) = (request.lock(), self.first, &mut self.tokens);
        let is_own = |owner| self.held.get(lock).is_some_and(|claim| claim.owner == Some(owner));
        let taken = match **request {
            // A client that claims under its own name gets its row back after a restart.
            Request::Claim { owner: Some(owner), .. } if is_own(owner) => false,
            _ => self.held.get(lock).is_some(),
        };
        let mut token = || Some(next_token(tokens, lock, first));
        let expires = |ttl, _| ClockReading::Wall(now.wall + ttl);
        let reply = self.held.answer((caller.client, request), taken, &expires, &mut token, out);
        if (reply, self.release) == (Reply::Released(true), RowRelease::Delete) {
            self.tokens.insert(lock.clone(), Token(0));
        }
        if self.release == RowRelease::Delete
            && let Some(claim) = self.held.get(lock)
        {
            self.granted.insert(database::digest(GrantId(claim.nonce)), (claim.holder, claim.token));
        }
        out.reply(caller, reply);
    }

    fn check_grant(&mut self, lock: &Key, digest: u32, now: Now, out: &mut ServiceOutput) -> Option<bool> {
        self.expire(now, out);
        let Some(claim) = self.held.get(lock) else { return Some(false) };
        // The statement compares the holder and the token, so it cannot tell two such grants apart.
        let looks_alike = self.granted.get(&digest) == Some(&(claim.holder, claim.token));
        Some(looks_alike || database::digest(GrantId(claim.nonce)) == digest)
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        self.held.first_deadline().map(|first| first.due_at(now) + MICRO)
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        self.expire(now, out);
    }

    fn grants(&self) -> Vec<HeldGrant> {
        self.held.grants()
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.held().holders(add);
    }
}

impl Describe for PostgresRow {
    fn describe(&self, view: &mut StateView<'_>) {
        view.claims(self.held());
    }
}
