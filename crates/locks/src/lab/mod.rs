//! In-process lock as in a test or a tutorial: holder, expiry and token under a mutex, timed by one
//! clock. It is correct as long as all workers share the process, and loses its state when the
//! process ends.

mod kind;

pub use kind::Settings;

use kernel::{Mono, Now, StartReason};

use crate::claim::ClaimTable;
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, Service, ServiceOutput};
use crate::{ClockReading, Note, Token};

/// The locks, and the token of the last grant of any lock.
#[derive(Clone, Debug)]
pub struct Lab {
    held: ClaimTable,
    last: Token,
}

impl Lab {
    /// Creates free locks. The next grant has the token after `last`.
    pub fn new(last: Token) -> Self {
        Self { held: ClaimTable::default(), last }
    }

    /// Returns the claims on locks that are held.
    pub fn held(&self) -> &ClaimTable {
        &self.held
    }

    /// Removes expired claims. A claim ends exactly at its expiry.
    fn expire(&mut self, now: Now, out: &mut ServiceOutput) {
        let now = ClockReading::Mono(now.mono);
        self.held.expire(|expiry| !expiry.is_after(now), out);
    }
}

impl Service for Lab {
    fn on_start(&mut self, start: StartReason, _now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            out.note(Note::Restarted { leases: Vec::new() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(request) = request else { return };
        self.expire(now, out);
        let taken = self.held.get(request.lock()).is_some();
        let last = &mut self.last;
        let mut token = || {
            *last = Token(last.0 + 1);
            Some(*last)
        };
        let expiry = |ttl, _| ClockReading::Mono(now.mono + ttl);
        let reply = self.held.answer((caller.client, request), taken, &expiry, &mut token, out);
        out.reply(caller, reply);
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        self.held.first_deadline().map(|first| first.due_at(now))
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        self.expire(now, out);
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        self.held().holders(add);
    }
}

impl Describe for Lab {
    fn describe(&self, view: &mut StateView<'_>) {
        view.claims(self.held());
    }
}
