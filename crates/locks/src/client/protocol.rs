//! The part of a client that differs between services: which requests an attempt consists of, and
//! what their answers mean.
//!
//! A protocol receives events and returns the next [`Step`] as data. [`Client`](super::Client) does
//! what all services have in common: it sends, times and retries requests, and holds and releases
//! the lock.

use kernel::{Now, ProcessId, Rng, Span, Stream};

use crate::message_queue::Removal;
use crate::{GrantId, Key, Msg, Policy, Request, Token};

/// Request of an attempt to acquire the lock, by its purpose.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum AcquirePhase {
    /// Checks whether the lock is free.
    Query,
    /// Opens a session or a lease for this attempt.
    Open,
    /// Takes the lock if it is free.
    Claim,
    /// Joins the queue.
    Enqueue,
    /// Finds the client just ahead in the queue.
    LookAhead,
    /// Checks, after waiting, that the client is still in the queue.
    Verify,
}

impl AcquirePhase {
    /// Returns whether the request can leave a lock or a place in the queue behind if its answer is
    /// lost.
    pub(super) fn may_leave_state(self) -> bool {
        matches!(self, Self::Claim | Self::Enqueue)
    }

    /// Describes the request in a few words.
    pub(super) fn text(self) -> &'static str {
        match self {
            Self::Query => "looks whether the lock is free",
            Self::Open => "asks for a lease",
            Self::Claim => "tries to create its key",
            Self::Enqueue => "takes a place in line",
            Self::LookAhead => "looks who is ahead in line",
            Self::Verify => "checks that its own key is still there",
        }
    }
}

/// Purpose of a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Purpose {
    /// Part of an attempt to acquire the lock.
    Try(AcquirePhase),
    /// Asks for a notification when the lock may be free.
    Watch,
    /// Renews the lease.
    KeepAlive,
    /// Asks whether the client still holds the lock, without renewing it.
    Monitor,
    /// Removes what a failed attempt may have left at the service. Nothing waits for the answer.
    CleanUp,
    /// Releases the lock for the worker.
    Release,
    /// Writes a plain key.
    Put,
}

/// Next step that a protocol wants the client to take.
#[derive(Clone, Debug)]
pub(crate) enum Step {
    Nothing,
    /// Send this request of the attempt.
    Send(AcquirePhase, Request),
    /// The lease was granted for this long, counted from its request. Send the next request.
    Opened(Span, AcquirePhase, Request),
    /// Wait for the notification that this request asks for.
    Watch(Request),
    /// The client holds the lock.
    Hold {
        grant: GrantId,
        token: Option<Token>,
        /// Length of the lease, if it counts from the request that was just answered.
        lease: Option<Span>,
    },
    /// The lock is taken. Try again after the usual interval.
    RetryLater,
    /// The lock is taken. Try again after this long.
    RetryAfter(Span),
    /// Another client was faster. Clean up after this attempt, and try again after the usual
    /// interval.
    CleanUpAndRetryLater,
    /// Another client was faster. Clean up after this attempt, and try again after this long.
    CleanUpAndRetryAfter(Span),
    /// Start a new attempt at once.
    RetryNow,
    /// The lease counts as renewed only after this request as well.
    Renew(Request),
    /// The lease was renewed for this long, counted from the request.
    Renewed(Span),
    /// The lease was renewed for this long, and the lock has a new token.
    RenewedWithToken(Span, Token),
    /// The lock has no lease and is still held. Check again after the renewal interval.
    StillHeld,
    /// The lease that is no longer renewed has not ended yet. Check again after the retry interval.
    NotExpired,
    /// The renewal failed, and the lease may still be valid.
    NotRenewed,
    /// No replica has confirmed the renewal.
    Unconfirmed,
    /// The service does not know the lease, or has granted the lock to another client.
    LeaseGone,
    /// The lock counts as released only after this request as well.
    Release(Request),
    /// The lock was released.
    Released,
    /// The lock was released. Send this request to clean up; nothing waits for its answer.
    ReleasedThenCleanUp(Request),
    /// The queue rejected the acknowledgement, and delivers the message again.
    NotAcknowledged,
    /// The queue no longer has the message.
    Gone(Removal),
    /// The plain key was written.
    Written,
    /// The server answered with this error. The request was not carried out.
    Failed(&'static str),
}

/// Data about the client that a protocol can use.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Context<'a> {
    /// Process that embeds the client.
    pub me: ProcessId,
    pub lock: &'a Key,
    pub policy: &'a Policy,
    /// Number that no other request of this client has, even after a restart of its process.
    pub unique: u64,
    /// Current readings of the host's clocks.
    pub now: Now,
}

impl Context<'_> {
    /// Returns the worker under whose name the client claims a lock, in records that name their holder.
    pub(crate) fn identity(&self) -> ProcessId {
        self.policy.identity.unwrap_or(self.me)
    }

    /// Returns a random span below `most`.
    pub(crate) fn draw(&self, most: Span) -> Span {
        let mut rng = Rng::new(Stream::new(self.unique, u64::from(self.me.0), 0));
        Span::from_micros(rng.below(most.as_micros().max(1)))
    }

    /// Returns a number that no other request of any client has.
    pub(crate) fn unique_value(&self) -> u64 {
        u64::from(self.me.0) << 48 | self.unique
    }
}

/// Client state machine of one kind of lock service.
pub(crate) trait ClientProtocol {
    /// Starts an attempt to acquire the lock.
    fn start_attempt(&mut self, cx: Context<'_>) -> Step;
    /// Handles an answer.
    fn on_reply(&mut self, purpose: Purpose, msg: &Msg, cx: Context<'_>) -> Step;
    /// Handles the notification that the client was waiting for.
    fn on_watch_triggered(&mut self, cx: Context<'_>) -> Step;
    /// Returns the request that renews the lease, or `None` if there is nothing to renew.
    fn keep_alive(&mut self, cx: Context<'_>) -> Option<Request>;
    /// Returns the request with which a holder looks for the end of its lease after its renewals have failed for good.
    fn monitor(&self, _cx: Context<'_>) -> Option<Request> {
        None
    }
    /// Returns the request that deletes the key of a free lock, if the service keeps such keys.
    fn delete_if_free(&self, _lock: &Key) -> Option<Request> {
        None
    }
    /// Returns the request to send when `request` is retried.
    fn resend(&mut self, _purpose: Purpose, request: Request, _cx: Context<'_>) -> Request {
        request
    }
    /// Returns the request that releases the lock or whatever an attempt may have left, and forgets
    /// both.
    fn release_request(&mut self, cx: Context<'_>) -> Option<Request>;
    /// Returns the request that lets the lease end after `left`, if the service has one.
    fn shorten(&self, _left: Span, _cx: Context<'_>) -> Option<Request> {
        None
    }
    /// Returns true if the client asks a queue for further deliveries while it works.
    fn prefetches(&self) -> bool {
        false
    }
    /// Continues as if an attempt had ended with this prefetched delivery.
    fn adopt(&mut self, _grant: GrantId) {}
    /// Marks the work as done, so that the next release can acknowledge it.
    fn complete(&mut self) {}
    /// Returns the request that writes a plain key, if the service stores plain keys.
    fn put(&self, key: Key, value: u64) -> Option<Request>;
    /// Forgets the attempt.
    fn forget(&mut self);
    /// Returns the number of the connection that the lock is bound to, if the service frees the
    /// lock when, and only when, that connection closes.
    fn connection(&self) -> Option<u64> {
        None
    }
    /// Returns the grace period: how long the client keeps asking after its lease has ended, with
    /// the lock in jeopardy. `None`: it gives up the lock at once. A service with a grace period
    /// answers a renewal shortly before the lease ends, and the client sends the next renewal when
    /// it has the answer.
    fn grace(&self) -> Option<Span> {
        None
    }
    /// Returns whether the client has at most one conditional write in flight, because each write
    /// names the version that the last one left. A release then waits for the answer to a pending
    /// renewal.
    fn serializes_writes(&self) -> bool {
        false
    }
    /// Returns whether a waiting client goes on waiting after a renewal has shown that its lease is gone.
    fn waits_without_lease(&self, _cx: Context<'_>) -> bool {
        false
    }
    /// Returns whether every request goes to all servers, with the protocol counting the answers.
    fn sends_to_all(&self) -> bool {
        false
    }
    /// Handles the failure of one server after a request to all.
    fn on_no_reply(&mut self, _purpose: Purpose, _cx: Context<'_>) -> Step {
        Step::Nothing
    }
}
