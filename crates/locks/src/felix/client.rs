//! Client half: acquires, renews and releases with conditional writes, and reads the key after a
//! write with an unknown outcome.

use std::rc::Rc;

use super::{Condition, Reply, Request};
use crate::client::{AcquirePhase, Context, Purpose, Step};
use crate::{GrantId, Key, Token, Wait};

/// Client state.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Protocol {
    /// Id of the current claim.
    nonce: Option<u64>,
    /// Newest known version of the claim's entry.
    version: Option<u64>,
    /// Id of the claim that is being released.
    releasing: Option<u64>,
}

fn request(request: Request) -> crate::Request {
    crate::Request::Felix(Rc::new(request))
}

fn get(cx: Context<'_>) -> crate::Request {
    request(Request::Get { lock: cx.lock.clone() })
}

impl Protocol {
    fn put(nonce: u64, condition: Condition, cx: Context<'_>) -> crate::Request {
        request(Request::PutIf { lock: cx.lock.clone(), nonce, ttl: cx.policy.ttl, condition })
    }

    /// The lock is taken: waits for its deletion or for the next attempt.
    fn wait(&mut self, cx: Context<'_>) -> Step {
        self.clear_claim();
        match cx.policy.wait {
            Wait::Watch | Wait::Queue => Step::Watch(request(Request::Watch { lock: cx.lock.clone() })),
            Wait::Poll(_) => Step::RetryLater,
        }
    }

    fn clear_claim(&mut self) {
        (self.nonce, self.version) = (None, None);
    }

    /// Decides how to continue from the entry that was read after a write with an unknown outcome.
    fn on_read(&mut self, purpose: Purpose, found: Option<(u64, u64)>, cx: Context<'_>) -> Step {
        let own = found.filter(|(nonce, _)| self.nonce.or(self.releasing) == Some(*nonce));
        match (purpose, own) {
            // The write took effect at an unknown time, so the lease is counted from a renewal.
            (Purpose::Try(phase), Some((nonce, version))) => {
                Step::Send(phase, Self::put(nonce, Condition::Version(version), cx))
            }
            (Purpose::Try(_), None) if found.is_some() => self.wait(cx),
            (Purpose::Try(_), None) => Step::RetryNow,
            (Purpose::KeepAlive, Some((nonce, version))) => {
                self.version = Some(version);
                Step::Renew(Self::put(nonce, Condition::Version(version), cx))
            }
            (Purpose::KeepAlive, None) => Step::LeaseGone,
            (Purpose::Release | Purpose::CleanUp, Some((_, version))) => {
                Step::ReleasedThenCleanUp(request(Request::DeleteIf { lock: cx.lock.clone(), version }))
            }
            (Purpose::Release, None) => Step::Released,
            (Purpose::CleanUp | Purpose::Watch | Purpose::Monitor | Purpose::Put, _) => Step::Nothing,
        }
    }
}

impl crate::client::ClientProtocol for Protocol {
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        let nonce = cx.unique_value();
        (self.nonce, self.version) = (Some(nonce), None);
        // `AcquirePhase::Open` rather than `AcquirePhase::Claim`: if the answer is lost, the client reads the key
        // before it undoes anything.
        Step::Send(AcquirePhase::Open, Self::put(nonce, Condition::Absent, cx))
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::Felix(reply), .. } = msg else { return Step::Nothing };
        match (purpose, **reply, self.nonce) {
            (_, Reply::Got(found), _) => self.on_read(purpose, found, cx),
            (Purpose::Try(_), Reply::Put { applied: true, version: Some(version) }, Some(nonce)) => {
                self.version = Some(version);
                let (grant, token) = (GrantId(nonce), Some(Token(version)));
                Step::Hold { grant, token, lease: Some(cx.policy.ttl) }
            }
            (Purpose::Try(_), Reply::Put { .. }, _) => self.wait(cx),
            (Purpose::KeepAlive, Reply::Put { applied: true, version: Some(version) }, Some(_)) => {
                self.version = Some(version);
                Step::RenewedWithToken(cx.policy.ttl, Token(version))
            }
            (Purpose::KeepAlive, Reply::Put { .. }, _) => Step::LeaseGone,
            (Purpose::Release, Reply::Deleted(_), _) => Step::Released,
            (_, Reply::Put { .. } | Reply::Deleted(_), _) => Step::Nothing,
        }
    }

    fn on_watch_triggered(&mut self, _cx: Context<'_>) -> Step {
        Step::RetryNow
    }

    fn keep_alive(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let (nonce, version) = (self.nonce?, self.version?);
        Some(Self::put(nonce, Condition::Version(version), cx))
    }

    /// Reads the key instead of repeating a conditional write.
    fn resend(&mut self, _purpose: Purpose, failed: crate::Request, cx: Context<'_>) -> crate::Request {
        let crate::Request::Felix(asked) = &failed else { return failed };
        if matches!(**asked, Request::PutIf { .. } | Request::DeleteIf { .. }) { get(cx) } else { failed }
    }

    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let nonce = self.nonce.take()?;
        self.releasing = Some(nonce);
        Some(match self.version.take() {
            Some(version) => request(Request::DeleteIf { lock: cx.lock.clone(), version }),
            None => get(cx),
        })
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    /// A release must name the newest version, so it waits for pending writes.
    fn serializes_writes(&self) -> bool {
        true
    }

    fn forget(&mut self) {
        *self = Self::default();
    }
}
