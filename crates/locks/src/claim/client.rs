//! Client that identifies its claim by a random number, or by its name.

use std::rc::Rc;

use kernel::Span;

use super::table::UNLIMITED;
use super::{ClaimRule, Namesakes, Reply, Request};
use crate::client::{AcquirePhase, Context, Purpose, Step};
use crate::{GrantId, Key, Token};

/// Way in which a client releases the lock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ReleaseRule {
    /// One request deletes the lock, if the client still holds it.
    #[default]
    Atomic,
    /// One request checks that the client still holds the lock, and another deletes it.
    CheckThenDelete,
    /// The client deletes the lock without a check.
    Delete,
    /// The lock is the message of a queue. The client acknowledges it when the work is done, and otherwise
    /// returns it. It can do neither for a message that it has not received.
    Acknowledge,
}

/// State of an attempt.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Protocol {
    claim: ClaimRule,
    release: ReleaseRule,
    /// Number of the current claim.
    nonce: Option<u64>,
    /// Grant whose lease has no length yet.
    unlimited: Option<(GrantId, Option<Token>)>,
    /// Number of renewals of the claim that the client knows to have succeeded.
    revision: u32,
    is_granted: bool,
    is_complete: bool,
    prefetches: bool,
}

fn request(request: Request) -> crate::Request {
    crate::Request::Claim(Rc::new(request))
}

impl Protocol {
    /// Creates a client that does not do everything in one request.
    pub fn in_steps(claim: ClaimRule, release: ReleaseRule) -> Self {
        Self { claim, release, ..Self::default() }
    }

    /// Lets a consumer ask for its message again while it works.
    #[must_use]
    pub(crate) fn prefetching(self, prefetches: bool) -> Self {
        Self { prefetches, ..self }
    }

    /// Returns the state at the start of a claim.
    fn with_nonce(self, nonce: u64) -> Self {
        Self { nonce: Some(nonce), ..Self::in_steps(self.claim, self.release).prefetching(self.prefetches) }
    }

    fn claim(&self, nonce: u64, token: Option<Token>, cx: Context<'_>) -> Step {
        let ttl = match (cx.policy.ttl, cx.policy.renew_first) {
            (ttl, _) if ttl == Span::ZERO => ttl,
            _ if self.claim == ClaimRule::SetThenExpire => UNLIMITED,
            (ttl, Some(first)) if cx.policy.counts_from_last_renewal => {
                ttl.saturating_sub(cx.policy.renew_every.saturating_sub(first)).max(first.min(ttl))
            }
            (ttl, _) => ttl,
        };
        let unconditional = self.claim == ClaimRule::CheckThenSet;
        let (lock, owner, at) = (cx.lock.clone(), cx.policy.identity, cx.now.wall);
        let claim = Request::Claim { lock, nonce, owner, unconditional, token, ttl, at };
        Step::Send(AcquirePhase::Claim, request(claim))
    }
}

impl crate::client::ClientProtocol for Protocol {
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        let nonce = cx.unique_value();
        *self = self.with_nonce(nonce);
        match self.claim {
            ClaimRule::CheckThenSet => {
                let query = Request::Query { lock: cx.lock.clone(), at: cx.now.wall };
                Step::Send(AcquirePhase::Query, request(query))
            }
            ClaimRule::Atomic | ClaimRule::SetThenExpire => self.claim(nonce, None, cx),
        }
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::Claim(reply), .. } = msg else { return Step::Nothing };
        let lease = Some(cx.policy.ttl).filter(|ttl| *ttl > Span::ZERO);
        match (purpose, **reply) {
            (Purpose::Try(_), Reply::Granted { grant, token })
                if self.claim == ClaimRule::SetThenExpire && lease.is_some() =>
            {
                self.unlimited = Some((grant, token));
                self.keep_alive(cx).map_or(Step::Nothing, |renew| Step::Send(AcquirePhase::Claim, renew))
            }
            (Purpose::Try(_), Reply::Granted { grant, token }) => {
                self.is_granted = true;
                Step::Hold { grant, token, lease }
            }
            (Purpose::Try(_), Reply::GrantedUntil(grant, _)) => {
                self.is_granted = true;
                Step::Hold { grant, token: None, lease }
            }
            (Purpose::Try(_), Reply::Gone(removal)) => Step::Gone(removal),
            (Purpose::Try(_), Reply::Renewed(true)) => match self.unlimited.take() {
                Some((grant, token)) => Step::Hold { grant, token, lease },
                None => Step::Nothing,
            },
            (Purpose::Try(_), Reply::IsHeld(false)) => {
                self.nonce.map_or(Step::RetryNow, |nonce| self.claim(nonce, None, cx))
            }
            (Purpose::Try(_), Reply::Free(last)) => {
                self.nonce.map_or(Step::RetryNow, |nonce| self.claim(nonce, Some(Token(last.0 + 1)), cx))
            }
            (Purpose::Try(_), Reply::Taken | Reply::IsHeld(true) | Reply::Renewed(false)) => {
                self.nonce = None;
                Step::RetryLater
            }
            // Release the stored claim: it would block every client, including this one, for a
            // whole lease.
            (Purpose::Try(_), Reply::NotEnoughReplicas) => Step::CleanUpAndRetryLater,
            (Purpose::KeepAlive, Reply::NotEnoughReplicas) => Step::Unconfirmed,
            (Purpose::KeepAlive, Reply::Renewed(true) | Reply::RenewedUntil(_)) => {
                self.revision += 1;
                Step::Renewed(cx.policy.ttl)
            }
            (Purpose::KeepAlive, Reply::Renewed(false)) => Step::LeaseGone,
            (Purpose::Release, Reply::IsHeld(true)) => {
                let delete = request(Request::Delete { lock: cx.lock.clone(), holder: None });
                if cx.policy.compares_before_delete {
                    Step::Release(delete)
                } else {
                    Step::ReleasedThenCleanUp(delete)
                }
            }
            (Purpose::Release, Reply::Acknowledged(false)) => Step::NotAcknowledged,
            (
                Purpose::Release,
                Reply::Released(_)
                | Reply::Renewed(_)
                | Reply::RenewedUntil(_)
                | Reply::NotEnoughReplicas
                | Reply::Acknowledged(true)
                | Reply::IsHeld(false),
            ) => Step::Released,
            (_, Reply::Failed(why)) => Step::Failed(why),
            (
                _,
                Reply::Granted { .. }
                | Reply::GrantedUntil(..)
                | Reply::RenewedUntil(_)
                | Reply::Free(_)
                | Reply::NotEnoughReplicas
                | Reply::Taken
                | Reply::Renewed(_)
                | Reply::Released(_)
                | Reply::Acknowledged(_)
                | Reply::Gone(_)
                | Reply::IsHeld(_),
            ) => Step::Nothing,
        }
    }

    fn on_watch_triggered(&mut self, _cx: Context<'_>) -> Step {
        Step::RetryNow
    }

    fn keep_alive(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        self.shorten(cx.policy.ttl, cx)
    }

    fn shorten(&self, ttl: Span, cx: Context<'_>) -> Option<crate::Request> {
        let (lock, owner, at) = (cx.lock.clone(), cx.policy.identity, cx.now.wall);
        let (unconditional, namesakes) = (!cx.policy.renewal_checks_owner, cx.policy.namesakes);
        let revision = cx.policy.renews_by_revision.then_some(self.revision);
        let overwrites = cx.policy.renewal_overwrites;
        self.nonce.map(|nonce| {
            request(Request::Renew {
                lock,
                nonce,
                owner,
                namesakes,
                unconditional,
                overwrites,
                revision,
                ttl,
                at,
            })
        })
    }

    fn prefetches(&self) -> bool {
        self.prefetches
    }

    fn adopt(&mut self, grant: GrantId) {
        *self = Self { is_granted: true, ..self.with_nonce(grant.0) };
    }

    fn complete(&mut self) {
        self.is_complete = true;
    }

    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let (lock, owner, nonce) = (cx.lock.clone(), cx.policy.identity, self.nonce.take()?);
        Some(request(match self.release {
            _ if self.is_granted && !cx.policy.release_checks_owner => Request::Delete { lock, holder: None },
            _ if self.is_granted && cx.policy.compares_before_delete => Request::Compare { lock, nonce },
            ReleaseRule::Acknowledge if !self.is_granted => return None,
            ReleaseRule::Acknowledge if self.is_complete => Request::Acknowledge { lock, nonce },
            ReleaseRule::Atomic | ReleaseRule::Acknowledge => {
                // The clean-up after a claim without an answer removes only that claim.
                let namesakes = if self.is_granted { cx.policy.namesakes } else { Namesakes::NONE };
                Request::Release { lock, nonce, owner, namesakes }
            }
            ReleaseRule::CheckThenDelete => Request::Compare { lock, nonce },
            ReleaseRule::Delete => Request::Delete { lock, holder: None },
        }))
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    fn forget(&mut self) {
        self.nonce = None;
    }
}
