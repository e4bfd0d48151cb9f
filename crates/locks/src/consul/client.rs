//! Client half, after `api/lock.go`: opens a session and acquires the key with it.

use std::rc::Rc;

use kernel::Span;

use super::{Behavior, Reply, Request};
use crate::client::{AcquirePhase, Context, Purpose, Step};
use crate::{Key, Wait};

/// Retry delay after a rejected acquire of a free key, which may be under a lock-delay
/// (`DefaultLockRetryTime`).
const LOCK_RETRY: Span = Span::from_secs(5);

/// Client state.
#[derive(Clone, Debug, PartialEq)]
pub struct Protocol {
    behavior: Behavior,
    lock_delay: Span,
    is_checked: bool,
    session: Option<u64>,
    holds: bool,
    /// Session of the last grant, until the client releases it or tries to reuse it.
    held_session: Option<u64>,
    /// Session to destroy after its key is released. Not used for anything else.
    closing_session: Option<u64>,
}

fn request(request: Request) -> crate::Request {
    crate::Request::Consul(Rc::new(request))
}

impl Protocol {
    /// Creates a client that opens its sessions with these options.
    pub fn new(behavior: Behavior, lock_delay: Span) -> Self {
        Self {
            behavior,
            lock_delay,
            is_checked: false,
            session: None,
            holds: false,
            held_session: None,
            closing_session: None,
        }
    }

    /// Returns the same client, whose sessions are bound to the health of its host or not.
    #[must_use]
    pub(crate) fn with_health_check(self, is_checked: bool) -> Self {
        Self { is_checked, ..self }
    }

    fn acquire(&self, cx: Context<'_>) -> Step {
        let key = cx.lock.clone();
        self.session.map_or(Step::RetryNow, |session| {
            Step::Send(AcquirePhase::Claim, request(Request::Acquire { key, session }))
        })
    }

    /// Ends a release, and destroys the session.
    fn close_session(&mut self) -> Step {
        match self.closing_session.take() {
            Some(session) => {
                Step::ReleasedThenCleanUp(request(Request::DestroySession { session, expired: false }))
            }
            None => Step::Released,
        }
    }

    /// Waits after a rejected acquire: another session holds the key, or the lock-delay has not
    /// passed.
    fn on_not_acquired(&self, is_held: bool, cx: Context<'_>) -> Step {
        match cx.policy.wait {
            Wait::Poll(every) => Step::RetryAfter(every),
            Wait::Watch | Wait::Queue if is_held => {
                Step::Watch(request(Request::Watch { key: cx.lock.clone() }))
            }
            Wait::Watch | Wait::Queue => Step::RetryAfter(LOCK_RETRY),
        }
    }
}

impl crate::client::ClientProtocol for Protocol {
    /// Reuses an open session for every attempt.
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        if self.session.is_some() {
            return self.acquire(cx);
        }
        if let Some(session) = self.held_session.take().filter(|_| cx.policy.reuses_lease) {
            self.session = Some(session);
            return Step::Send(AcquirePhase::Open, request(Request::Renew { session }));
        }
        let Self { behavior, lock_delay, is_checked, .. } = *self;
        let create = Request::CreateSession { ttl: cx.policy.ttl, behavior, lock_delay, is_checked };
        Step::Send(AcquirePhase::Open, request(create))
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::Consul(reply), .. } = msg else { return Step::Nothing };
        match (purpose, **reply) {
            (Purpose::Try(AcquirePhase::Open), Reply::Session { session, ttl }) => {
                self.session = Some(session);
                let key = cx.lock.clone();
                Step::Opened(ttl, AcquirePhase::Claim, request(Request::Acquire { key, session }))
            }
            (Purpose::Try(AcquirePhase::Open), Reply::Renewed(ttl)) if let Some(session) = self.session => {
                let key = cx.lock.clone();
                Step::Opened(ttl, AcquirePhase::Claim, request(Request::Acquire { key, session }))
            }
            (Purpose::Try(_), Reply::Acquired { grant, token }) => {
                (self.holds, self.held_session) = (true, self.session);
                Step::Hold { grant, token: Some(token), lease: None }
            }
            (Purpose::Try(_), Reply::NotAcquired) => {
                Step::Send(AcquirePhase::Query, request(Request::Get { key: cx.lock.clone() }))
            }
            (Purpose::Try(AcquirePhase::Query), Reply::Got(holder)) => {
                self.on_not_acquired(holder.is_some(), cx)
            }
            (Purpose::KeepAlive, Reply::Renewed(ttl)) => Step::Renewed(ttl),
            (Purpose::Try(_) | Purpose::KeepAlive, Reply::NoSession) => {
                self.session = None;
                Step::LeaseGone
            }
            // `Destroy` reads the key first, so a client that waits for it is usually faster.
            (Purpose::Release, Reply::Released(_)) if cx.policy.deletes_free_key => {
                Step::Release(request(Request::Get { key: cx.lock.clone() }))
            }
            (Purpose::Release, Reply::Got(None)) => {
                Step::Release(request(Request::Delete { key: cx.lock.clone() }))
            }
            (Purpose::Release, Reply::Released(_) | Reply::Got(Some(_)) | Reply::Deleted(_)) => {
                self.close_session()
            }
            (Purpose::Monitor, Reply::IsHeld(true)) => Step::NotExpired,
            (Purpose::Monitor, Reply::IsHeld(false)) => Step::LeaseGone,
            (Purpose::Release, Reply::Destroyed | Reply::NoSession) => Step::Released,
            (
                _,
                Reply::Session { .. }
                | Reply::Renewed(_)
                | Reply::NoSession
                | Reply::Destroyed
                | Reply::Acquired { .. }
                | Reply::NotAcquired
                | Reply::Released(_)
                | Reply::Got(_)
                | Reply::IsHeld(_)
                | Reply::Deleted(_),
            ) => Step::Nothing,
        }
    }

    fn on_watch_triggered(&mut self, cx: Context<'_>) -> Step {
        self.acquire(cx)
    }

    fn keep_alive(&mut self, _cx: Context<'_>) -> Option<crate::Request> {
        self.session.map(|session| request(Request::Renew { session }))
    }

    /// Stands for the blocking query of `monitorLock`.
    fn monitor(&self, cx: Context<'_>) -> Option<crate::Request> {
        Some(request(Request::Compare { key: cx.lock.clone(), session: self.session? }))
    }

    fn delete_if_free(&self, lock: &Key) -> Option<crate::Request> {
        Some(request(Request::Delete { key: lock.clone() }))
    }

    /// Releases a held key first, so that no lock-delay applies, and then destroys the session.
    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        self.held_session = None;
        let session = self.session.take()?;
        Some(request(if std::mem::take(&mut self.holds) {
            self.closing_session = Some(session);
            Request::Release { key: cx.lock.clone(), session }
        } else {
            Request::DestroySession { session, expired: false }
        }))
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    fn forget(&mut self) {
        self.session = None;
        self.holds = false;
        self.closing_session = None;
    }
}
