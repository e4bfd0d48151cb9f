//! Queue that lends a message to one consumer at a time. Each lock is one message: a claim receives it, and
//! an acknowledgement removes it. When the lease ends, the message is delivered again: at once, or after a
//! periodic check.
//!
//! Sources: the documentation of Amazon SQS (visibility timeout, `DeleteMessage`, dead-letter queues) and of
//! Azure Service Bus (message transfers, locks and settlement); BullMQ's `moveStalledJobsToWait`; `QoS` in
//! kombu's Redis transport.

mod kind;

pub use kind::{LateAck, Settings};

use kernel::{Map, Mono, Now, ProcessId, Span, StartReason, Wall};

use crate::claim::{ClaimTable, Reply, Request};
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, HeldGrant, Service, ServiceOutput};
use crate::{ClockKind, ClockReading, Expiry, GrantId, Key, Note};

/// Reason for which a queue no longer has a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum Removal {
    /// A consumer has acknowledged it.
    Acknowledged,
    /// It was moved to the dead-letter queue.
    DeadLettered,
}

/// Change of a message that the start and the end of its leases do not show.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum MessageChange {
    /// A check has put the message back in the queue.
    Requeued,
    /// The delivery with this grant went to a consumer that is still busy.
    Prefetched(GrantId),
    /// This consumer has removed the message, although its lease had ended.
    AcknowledgedLate(ProcessId),
    /// This consumer's acknowledgement had no effect, because the message was back in the queue.
    AcknowledgedInVain(ProcessId),
}

/// Message that has been delivered.
#[derive(Clone, Copy, Debug, Default)]
pub struct Message {
    pub deliveries: u32,
    pub removal: Option<Removal>,
    /// Claim of the latest delivery.
    nonce: u64,
    /// Number of checks since the latest delivery or renewal. `None`: no check has to put the message back.
    checks: Option<u32>,
    /// True if an idle consumer has asked in vain since the last request of a busy one.
    is_awaited: bool,
}

impl Message {
    /// Returns true if the message is delivered again only after a check has put it back.
    pub(crate) fn needs_check(&self) -> bool {
        self.checks.is_some() && self.removal.is_none()
    }
}

/// Periodic check for expired leases.
#[derive(Clone, Copy, Debug)]
struct Check {
    every: Span,
    passes: u32,
    next: Mono,
}

/// State of a queue.
#[derive(Clone, Debug)]
pub struct MessageQueue {
    held: ClaimTable,
    messages: Map<Key, Message>,
    /// Accepts an acknowledgement after the end of its lease, until the message is delivered again.
    accepts_late: bool,
    /// Rejects no acknowledgement.
    accepts_all: bool,
    /// Tells a consumer the end of its lease, by the server's wall clock.
    tells_expiry: bool,
    deliveries_max: Option<u32>,
    check: Option<Check>,
    expiry: Expiry,
}

impl MessageQueue {
    /// Creates a queue that has every message that a client asks for.
    pub fn new(accepts_late: bool, deliveries_max: Option<u32>, expiry: Expiry) -> Self {
        let (held, messages) = (ClaimTable::default(), Map::new());
        Self {
            held,
            messages,
            accepts_late,
            accepts_all: false,
            tells_expiry: false,
            deliveries_max,
            check: None,
            expiry,
        }
    }

    /// Lets the acknowledgement of any delivery remove the message, unless a check has put it back.
    #[must_use]
    pub(crate) fn accepting_all(self) -> Self {
        Self { accepts_all: true, ..self }
    }

    /// Keeps a message with an expired lease until a check puts it back. That check must be at least number
    /// `passes` since the last delivery or renewal.
    ///
    /// Consumers run the checks, so a check that is due waits for the next request of any of them.
    #[must_use]
    pub fn checking(self, first: Mono, every: Span, passes: u32) -> Self {
        Self { check: Some(Check { every, passes, next: first }), ..self }
    }

    /// Returns the claims on the messages that consumers have.
    pub fn held(&self) -> &ClaimTable {
        &self.held
    }

    /// Returns the messages that have been delivered.
    pub fn messages(&self) -> impl Iterator<Item = (&Key, &Message)> {
        self.messages.iter()
    }

    /// Returns the reading of the server's clock, if that decides about leases.
    fn own_reading(&self, now: Now) -> Option<ClockReading> {
        match self.expiry {
            Expiry::Server(ClockKind::Monotonic) => Some(ClockReading::Mono(now.mono)),
            Expiry::Server(ClockKind::Wall) => Some(ClockReading::Wall(now.wall)),
            _ => None,
        }
    }

    /// Ends the leases that are over by the server's clock.
    fn expire(&mut self, now: Now, out: &mut ServiceOutput) {
        if let Some(reading) = self.own_reading(now) {
            self.held.expire(|expiry| !expiry.is_after(reading), out);
        }
    }

    /// Runs the check, if it is due. `at` is the wall clock of the consumer, if its request has that.
    fn run_check(&mut self, at: Option<Wall>, now: Now, out: &mut ServiceOutput) {
        if self.check.is_some_and(|check| check.next > now.mono) {
            return;
        }
        if self.expiry.is_by_workers() {
            let Some(at) = at else { return };
            self.held.expire(|expiry| !expiry.is_after(ClockReading::Wall(at)), out);
        }
        let Some(check) = &mut self.check else { return };
        check.next = now.mono + check.every;
        out.must_persist = true;
        for (lock, message) in &mut self.messages {
            let Some(checks) = message.checks.as_mut().filter(|_| message.removal.is_none()) else {
                continue;
            };
            *checks = checks.saturating_add(1);
            if *checks >= check.passes && self.held.get(lock).is_none() {
                message.checks = None;
                out.note(Note::Message { lock: lock.clone(), change: MessageChange::Requeued });
            }
        }
    }

    /// Delivers a message to a busy consumer. An idle one comes first: a real queue chooses either, and two
    /// consumers that work at once can do more damage.
    fn prefetch(&mut self, caller: Caller, claim: &Request, now: Now, out: &mut ServiceOutput) {
        let message = self.messages.entry(claim.lock().clone()).or_default();
        if !std::mem::take(&mut message.is_awaited) {
            match self.answer(caller, claim, now, out) {
                granted @ Reply::Granted { grant, .. } => {
                    let (lock, change) = (claim.lock().clone(), MessageChange::Prefetched(grant));
                    out.note(Note::Message { lock, change });
                    out.reply(caller, granted);
                }
                _ => self.messages.entry(claim.lock().clone()).or_default().is_awaited = false,
            }
        }
    }

    fn answer(&mut self, caller: Caller, request: &Request, now: Now, out: &mut ServiceOutput) -> Reply {
        let own_reading = self.own_reading(now);
        let is_held = self.held.get(request.lock()).is_some();
        let message = self.messages.entry(request.lock().clone()).or_default();
        let taken = is_held || message.checks.is_some();
        if let Request::Claim { .. } = request {
            if !taken && self.deliveries_max.is_some_and(|most| message.deliveries >= most) {
                message.removal.get_or_insert(Removal::DeadLettered);
                out.must_persist = true;
            }
            if let Some(removal) = message.removal {
                return Reply::Gone(removal);
            }
            message.is_awaited = taken;
        }
        let expiry = |ttl, at| own_reading.unwrap_or(ClockReading::Wall(at)).plus(ttl);
        let reply = self.held.answer((caller.client, request), taken, &expiry, &mut || None, out);
        match (request, reply) {
            (&Request::Claim { nonce, .. }, Reply::Granted { .. }) => {
                (message.deliveries, message.nonce) = (message.deliveries + 1, nonce);
                message.checks = self.check.map(|_| 0);
            }
            (_, Reply::Renewed(true)) => message.checks = self.check.map(|_| 0),
            (_, Reply::Released(true)) => message.checks = None,
            (&Request::Acknowledge { nonce, .. }, _) if nonce == message.nonce || self.accepts_all => {
                let is_late = reply != Reply::Acknowledged(true);
                if !is_late || self.accepts_late || self.accepts_all {
                    // kombu deletes the message from its index of deliveries, and never from the queue.
                    let is_in_vain = self.accepts_all && self.check.is_some() && !taken;
                    if is_late && message.removal.is_none() && (self.accepts_all || self.check.is_some()) {
                        let change = match is_in_vain {
                            true => MessageChange::AcknowledgedInVain(caller.client),
                            false => MessageChange::AcknowledgedLate(caller.client),
                        };
                        out.note(Note::Message { lock: request.lock().clone(), change });
                    }
                    if !is_in_vain {
                        message.removal.get_or_insert(Removal::Acknowledged);
                        out.must_persist = true;
                    }
                }
                return Reply::Acknowledged(
                    self.accepts_all || message.removal == Some(Removal::Acknowledged),
                );
            }
            (_, _) => {}
        }
        reply
    }
}

impl Service for MessageQueue {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        if start != StartReason::First {
            self.expire(now, out);
            out.note(Note::Restarted { leases: self.held.leases() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Claim(request) = request else { return };
        self.expire(now, out);
        self.run_check(request.at(), now, out);
        if let Request::Prefetch { ref lock, nonce, ttl, at } = **request {
            let lock = lock.clone();
            let claim =
                Request::Claim { lock, nonce, owner: None, unconditional: false, token: None, ttl, at };
            return self.prefetch(caller, &claim, now, out);
        }
        let reply = self.answer(caller, request, now, out);
        match **request {
            Request::Claim { ttl, .. } | Request::Renew { ttl, .. } if self.tells_expiry => {
                out.reply(caller, reply.until(now.wall + ttl));
            }
            _ => out.reply(caller, reply),
        }
    }

    fn next_deadline(&self, now: Now) -> Option<Mono> {
        self.own_reading(now).and(self.held.first_deadline()).map(|first| first.due_at(now))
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

impl Describe for MessageQueue {
    fn describe(&self, view: &mut StateView<'_>) {
        for (name, message) in self.messages() {
            let state = match message.removal {
                Some(Removal::Acknowledged) => "acknowledged",
                Some(Removal::DeadLettered) => "in the dead-letter queue",
                None if message.needs_check() && self.held().get(name).is_none() => {
                    "timed out, waits for a check"
                }
                None => "not acknowledged",
            };
            view.add("message", format!("{name}: delivery {}, {state}", message.deliveries));
        }
        view.claims(self.held());
    }
}
