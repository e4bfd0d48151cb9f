//! Client half: sets the flag, waits until the previous writer's lease has expired, and renews with
//! a majority.

use std::rc::Rc;

use kernel::{Mono, Span};

use super::{Reply, Request};
use crate::client::{AcquirePhase, Context, Purpose, QuorumCall, QuorumResult, Step, Vote, majority};
use crate::{GrantId, Key, Token};

/// Client state.
#[derive(Clone, Debug, PartialEq)]
pub struct Protocol {
    copies: usize,
    /// Time that the next writer waits before it starts.
    wait: Span,
    quorum_call: Option<QuorumCall>,
    /// Highest epoch among the answers so far, and whether any copy names a writer.
    seen: (Token, bool),
    claim: Option<Claim>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Claim {
    nonce: u64,
    epoch: Token,
    start_at: Mono,
}

fn request(request: Request) -> crate::Request {
    crate::Request::Handover(Rc::new(request))
}

impl Protocol {
    /// Creates a client for this many copies. `wait` is how long a new writer waits before it
    /// starts.
    pub fn new(copies: usize, wait: Span) -> Self {
        Self { copies, wait, quorum_call: None, seen: (Token(0), false), claim: None }
    }

    fn ask(&mut self, phase: AcquirePhase, what: Request) -> Step {
        self.quorum_call = Some(QuorumCall::new(Purpose::Try(phase), self.copies, majority(self.copies)));
        Step::Send(phase, request(what))
    }

    fn confirm(&self, claim: Claim, cx: Context<'_>) -> Request {
        Request::Confirm { lock: cx.lock.clone(), nonce: claim.nonce, lease: cx.policy.ttl }
    }

    fn read_flag(&mut self, cx: Context<'_>) -> Step {
        self.seen = (Token(0), false);
        self.ask(AcquirePhase::Query, Request::Query { lock: cx.lock.clone() })
    }

    fn count(&mut self, purpose: Purpose, vote: Vote, cx: Context<'_>) -> Step {
        let Some(decided) = QuorumCall::count(&mut self.quorum_call, purpose, vote) else {
            return Step::Nothing;
        };
        match (purpose, self.claim, decided) {
            (Purpose::Try(AcquirePhase::Query), _, QuorumResult::Won) => {
                let (nonce, epoch) = (cx.unique_value(), Token(self.seen.0.0 + 1));
                // Without a previous writer there is no lease to wait for.
                let wait = if self.seen.1 { self.wait } else { Span::ZERO };
                self.claim = Some(Claim { nonce, epoch, start_at: cx.now.mono + wait });
                self.ask(AcquirePhase::Claim, Request::Set { lock: cx.lock.clone(), nonce, epoch })
            }
            (Purpose::Try(AcquirePhase::Claim), Some(claim), QuorumResult::Won) => {
                // Count the wait from now: a majority has the flag by now at the latest.
                let wait = claim.start_at.since(cx.now.mono);
                if wait > Span::ZERO {
                    let start_at = cx.now.mono + self.wait;
                    self.claim = Some(Claim { start_at, ..claim });
                    return Step::RetryAfter(self.wait);
                }
                let confirm = self.confirm(claim, cx);
                self.ask(AcquirePhase::Verify, confirm)
            }
            (Purpose::Try(AcquirePhase::Verify), Some(Claim { nonce, epoch, .. }), QuorumResult::Won) => {
                Step::Hold { grant: GrantId(nonce), token: Some(epoch), lease: Some(cx.policy.ttl) }
            }
            // Another client has set the flag meanwhile, or too few copies answered.
            (Purpose::Try(_), ..) => Step::CleanUpAndRetryLater,
            (Purpose::KeepAlive, _, QuorumResult::Won) => Step::Renewed(cx.policy.ttl),
            (Purpose::KeepAlive, _, QuorumResult::Lost) => Step::LeaseGone,
            (Purpose::KeepAlive, _, QuorumResult::Unanswered) => Step::NotRenewed,
            (Purpose::Release, ..) => Step::Released,
            (Purpose::Watch | Purpose::CleanUp | Purpose::Monitor | Purpose::Put, ..) => Step::Nothing,
        }
    }
}

impl crate::client::ClientProtocol for Protocol {
    /// Continues with the existing claim once its wait is over.
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        match self.claim {
            Some(claim) if cx.now.mono >= claim.start_at => {
                let confirm = self.confirm(claim, cx);
                self.ask(AcquirePhase::Verify, confirm)
            }
            Some(_) | None => self.read_flag(cx),
        }
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::Handover(reply), .. } = msg else {
            return Step::Nothing;
        };
        let vote = match **reply {
            Reply::FlagState { epoch, taken } => {
                self.seen = (self.seen.0.max(epoch), self.seen.1 | taken);
                Vote::Yes
            }
            Reply::Done(done) => Vote::of(done),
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
        let claim = self.claim?;
        self.quorum_call = Some(QuorumCall::new(Purpose::KeepAlive, self.copies, majority(self.copies)));
        Some(request(self.confirm(claim, cx)))
    }

    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let Claim { nonce, .. } = self.claim.take()?;
        self.quorum_call = Some(QuorumCall::new(Purpose::Release, self.copies, majority(self.copies)));
        Some(request(Request::Clear { lock: cx.lock.clone(), nonce }))
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    fn forget(&mut self) {
        self.claim = None;
        self.quorum_call = None;
    }

    fn sends_to_all(&self) -> bool {
        true
    }
}
