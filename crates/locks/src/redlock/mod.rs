//! Redlock: one key on several independent Redis servers. A client holds the lock when it has set
//! the key on a majority of them in time.
//!
//! The lease counts from before the first request, minus a drift allowance of 1 % and 2 ms. The
//! algorithm cannot detect that a server's wall clock jumped, or that a server lost the key in a
//! crash.
//!
//! Sources: "Distributed Locks with Redis" (redis.io), node-redlock's `src/index.ts`.

mod kind;

pub use kind::Settings;

use std::rc::Rc;

use kernel::Span;

use crate::claim::{Namesakes, Reply, Request};
use crate::client::{AcquirePhase, Context, Purpose, QuorumCall, QuorumResult, Step, Vote};
use crate::{GrantId, Key, Wait};

/// State of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct Protocol {
    servers: usize,
    /// Number of servers on which the client must have the key.
    quorum: usize,
    /// Allowance for clock drift, subtracted from the lease.
    drift: Span,
    nonce: Option<u64>,
    quorum_call: Option<QuorumCall>,
}

/// Returns the algorithm's allowance for clock drift: 1 % of the lease and 2 ms.
pub fn default_drift(ttl: Span) -> Span {
    ttl.scaled(1, 100) + Span::from_millis(2)
}

fn request(request: Request) -> crate::Request {
    crate::Request::Claim(Rc::new(request))
}

/// Returns the pause after a failed attempt: a random time between 0.5 and 1.5 times the retry
/// interval, so that clients that block each other do not do so forever (node-redlock: 200 ms ± 100
/// ms).
fn rest(cx: Context<'_>) -> Span {
    let every = match cx.policy.wait {
        Wait::Poll(every) => every,
        Wait::Watch | Wait::Queue => cx.policy.retry,
    };
    every.scaled(1, 2) + cx.draw(every)
}

impl Protocol {
    /// Creates a client for this number of servers. It needs the key on `quorum` of them: a majority,
    /// if two clients must not hold the lock at once.
    pub fn new(servers: usize, quorum: usize, drift: Span) -> Self {
        Self { servers, quorum, drift, nonce: None, quorum_call: None }
    }

    fn start_quorum_call(&mut self, purpose: Purpose) {
        self.quorum_call = Some(QuorumCall::new(purpose, self.servers, self.quorum));
    }

    /// Counts the answer, or the failure, of one server.
    fn count(&mut self, purpose: Purpose, vote: Vote, cx: Context<'_>) -> Step {
        let Some(decided) = QuorumCall::count(&mut self.quorum_call, purpose, vote) else {
            return Step::Nothing;
        };
        let lease = cx.policy.ttl.saturating_sub(self.drift);
        match (purpose, decided) {
            (Purpose::Try(_), QuorumResult::Won) => {
                let grant = GrantId(self.nonce.unwrap_or_default());
                Step::Hold { grant, token: None, lease: Some(lease) }
            }
            (Purpose::Try(_), _) => Step::CleanUpAndRetryAfter(rest(cx)),
            (Purpose::KeepAlive, QuorumResult::Won) => Step::Renewed(lease),
            (Purpose::KeepAlive, QuorumResult::Lost) => Step::LeaseGone,
            // Servers that did not answer may still have the key, so the client tries again while
            // the lease lasts.
            (Purpose::KeepAlive, QuorumResult::Unanswered) => Step::NotRenewed,
            (Purpose::Release, _) => Step::Released,
            (Purpose::Watch | Purpose::CleanUp | Purpose::Monitor | Purpose::Put, _) => Step::Nothing,
        }
    }
}

impl crate::client::ClientProtocol for Protocol {
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        let nonce = cx.unique_value();
        self.nonce = Some(nonce);
        self.start_quorum_call(Purpose::Try(AcquirePhase::Claim));
        let (lock, ttl, at) = (cx.lock.clone(), cx.policy.ttl, cx.now.wall);
        Step::Send(
            AcquirePhase::Claim,
            request(Request::Claim { lock, nonce, owner: None, unconditional: false, token: None, ttl, at }),
        )
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::Claim(reply), .. } = msg else { return Step::Nothing };
        let vote = match &**reply {
            Reply::Granted { .. } => Vote::Yes,
            Reply::Renewed(done) | Reply::Released(done) | Reply::IsHeld(done) => Vote::of(*done),
            Reply::Taken => Vote::No,
            Reply::GrantedUntil(..)
            | Reply::RenewedUntil(_)
            | Reply::Free(_)
            | Reply::NotEnoughReplicas
            | Reply::Acknowledged(_)
            | Reply::Gone(_)
            | Reply::Failed(_) => Vote::NoReply,
        };
        self.count(purpose, vote, cx)
    }

    fn on_no_reply(&mut self, purpose: Purpose, cx: Context<'_>) -> Step {
        self.count(purpose, Vote::NoReply, cx)
    }

    fn on_watch_triggered(&mut self, _cx: Context<'_>) -> Step {
        Step::RetryNow
    }

    fn keep_alive(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let nonce = self.nonce?;
        self.start_quorum_call(Purpose::KeepAlive);
        let (lock, ttl, at) = (cx.lock.clone(), cx.policy.ttl, cx.now.wall);
        Some(request(Request::Renew {
            lock,
            nonce,
            owner: None,
            namesakes: Namesakes::NONE,
            unconditional: false,
            overwrites: false,
            revision: None,
            ttl,
            at,
        }))
    }

    /// Asks all servers, including those that rejected the claim or did not answer: the claim may
    /// have reached them late.
    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let nonce = self.nonce.take()?;
        self.start_quorum_call(Purpose::Release);
        Some(request(Request::Release {
            lock: cx.lock.clone(),
            nonce,
            owner: None,
            namesakes: Namesakes::NONE,
        }))
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    fn forget(&mut self) {
        self.nonce = None;
        self.quorum_call = None;
    }

    fn sends_to_all(&self) -> bool {
        true
    }
}
