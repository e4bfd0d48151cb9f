//! Deliveries that a consumer of a queue receives while it is busy, and keeps for later.

use std::rc::Rc;

use kernel::{Now, Outbox};

use super::{Client, ClientTimer, ClientTypes};
use crate::{Msg, Reply, Request, claim};

impl Client {
    /// Returns true if the next acquisition uses a delivery that the client has already received.
    pub fn has_prefetched(&self) -> bool {
        !self.prefetched.is_empty()
    }

    pub(super) fn schedule_prefetch(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        // A consumer that asks only once has no interval.
        if self.kind.protocol().prefetches() && !self.config.policy.tries_once {
            out.arm(ClientTimer::Prefetch, now.mono + self.poll_interval());
        }
    }

    /// Asks for no further deliveries while the client holds the current one.
    pub fn stop_prefetching(&mut self, out: &mut impl Outbox<ClientTypes>) {
        out.disarm(ClientTimer::Prefetch);
    }

    /// Asks for another delivery, without waiting for the answer.
    pub(super) fn prefetch(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        if self.held.is_none() {
            return;
        }
        let request = self.protocol(now, |_, cx| claim::Request::Prefetch {
            lock: cx.lock.clone(),
            nonce: cx.unique_value(),
            ttl: cx.policy.ttl,
            at: cx.now.wall,
        });
        out.send(self.config.servers[self.server], Request::Claim(Rc::new(request)).msg(self.next_id));
        self.next_id += 1;
        self.schedule_prefetch(now, out);
    }

    /// Keeps a delivery for which no request waits.
    pub(super) fn keep_delivery(&mut self, msg: &Msg, now: Now) {
        if let Msg::Reply { reply: Reply::Claim(reply), .. } = msg
            && let claim::Reply::Granted { grant, .. } = **reply
            && self.held.is_some()
            && self.kind.protocol().prefetches()
        {
            self.prefetched.push((grant, now));
        }
    }

    /// Starts to hold the oldest delivery that was kept. Its lease has run since it arrived.
    pub(super) fn hold_prefetched(&mut self, now: Now, out: &mut impl Outbox<ClientTypes>) {
        let (grant, received) = self.prefetched.remove(0);
        self.kind.protocol().adopt(grant);
        (self.attempt_start, self.held_since) = (now.mono, now.mono);
        self.start_lease(self.config.policy.ttl, None, now, out);
        self.lease_start = Some(received);
        self.hold(grant, None, now, out);
    }
}
