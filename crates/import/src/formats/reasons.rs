//! The causes that lines name.

use super::has_any;
use crate::Cause;

/// A cause in the words of the answer.
#[derive(Debug, PartialEq)]
pub(crate) struct Reason {
    pub(crate) cause: Cause,
    /// Noun phrase that follows "The log shows".
    pub(crate) label: &'static str,
    /// Advice for a cause that other durations do not repair, or empty.
    pub(crate) advice: &'static str,
    /// Parts of a line in lower case.
    signs: &'static [&'static str],
}

impl Reason {
    pub(crate) const TIMEOUT: &Self = &Self::new(
        Cause::Timeout,
        "timeouts",
        &[
            "timed out",
            "deadline exceeded",
            "timeout exceeded",
            "i/o timeout",
            "handshake timeout",
            "time allotted",
            "timeout: ",
            "retry deadline",
        ],
    );
    pub(crate) const REFUSED: &Self = &Self::new(Cause::Refused, "refused connections", &["refused"]);
    const CLOSED: &Self = &Self::new(
        Cause::Closed,
        "closed connections",
        &[
            "connection reset",
            "connection lost",
            "broken",
            ": eof",
            "unexpected eof",
            "closed socket",
            "goaway",
            "host is down",
        ],
    );
    pub(crate) const GONE: &Self = &Self::new(
        Cause::Gone,
        "that the lock was already gone",
        &[
            "key not found",
            "lease not found",
            "session disappeared",
            "invalid session",
            "sessionexpirederror",
        ],
    );
    pub(crate) const CANCELLED: &Self = &Self::new(
        Cause::NotSent,
        "a cancelled request, as when a process is told to stop",
        &["context canceled"],
    );
    pub(crate) const RATE_LIMITER: &Self = &Self {
        advice: "Give the lease its own client, or raise QPS.",
        ..Self::new(Cause::NotSent, "the client's own rate limiter", &["rate limiter"])
    };
    /// The rate limiter rejects every request whose deadline has come.
    pub(crate) const TOO_LATE: &Self =
        &Self::new(Cause::NotSent, "the client's rate limiter, but only at the deadline", &[]);
    pub(crate) const INACCESSIBLE: &Self = &Self::new(Cause::Error, "an inaccessible lock service", &[]);
    /// client-go reports this at each loss, whatever has kept it from renewing.
    pub(crate) const DEADLINE: &Self =
        &Self::new(Cause::Timeout, "that the deadline for renewing has passed", &[]);
    pub(crate) const UNANSWERED: &Self =
        &Self::new(Cause::Timeout, "an attempt to renew that had no answer by the deadline", &[]);
    pub(crate) const SLOW_START: &Self =
        &Self::new(Cause::Error, "a start of PostgreSQL that took too long", &[]);
    pub(crate) const WATCHDOG: &Self =
        &Self::new(Cause::Error, "a watchdog that could not be activated", &[]);

    /// Returns whether the label says no more than the [`Cause`].
    pub(crate) fn is_plain(&self) -> bool {
        [Self::TIMEOUT, Self::REFUSED, Self::CLOSED].contains(&self)
    }

    /// Returns whether a holder has given up because its time for renewing was over.
    pub(crate) fn is_deadline(&self) -> bool {
        [Self::DEADLINE, Self::UNANSWERED].contains(&self)
    }

    /// Returns whether any other reason says more about a loss.
    pub(crate) fn is_vague(&self) -> bool {
        self.is_deadline() || self == Self::INACCESSIBLE
    }

    const fn new(cause: Cause, label: &'static str, signs: &'static [&'static str]) -> Self {
        Self { cause, label, advice: "", signs }
    }

    const fn lasting(label: &'static str, signs: &'static [&'static str]) -> Self {
        Self { advice: "No timing setting repairs that.", ..Self::new(Cause::Error, label, signs) }
    }
}

/// The first match counts.
const REASONS: [&Reason; 21] = [
    Reason::CANCELLED,
    Reason::RATE_LIMITER,
    // An update has the UID of the Lease that its sender has read.
    &Reason {
        cause: Cause::Conflict,
        ..Reason::lasting("that the Lease was deleted or replaced", &["uid in precondition"])
    },
    &Reason::new(
        Cause::Conflict,
        "a conflicting update",
        &["has been modified", "already exists", "concurrent update of", "compare failed"],
    ),
    Reason::GONE,
    &Reason::lasting(
        "rejected credentials (401 Unauthorized)",
        &["unauthorized", "provide credentials", "invalid auth token"],
    ),
    &Reason::lasting("missing permissions (403 Forbidden)", &["forbidden", "permission denied"]),
    &Reason::lasting("certificate errors", &["x509:", "certificate verify", "bad certificate"]),
    &Reason::lasting("a full etcd", &["database space exceeded"]),
    &Reason::new(Cause::Error, "a failing admission webhook", &["calling webhook"]),
    &Reason::new(Cause::Error, "throttling by the server (429)", &["too many requests"]),
    &Reason::new(
        Cause::Error,
        "a lock service without a leader",
        &["no cluster leader", "no leader", "leader changed"],
    ),
    &Reason::new(
        Cause::Refused,
        "failed DNS lookups",
        &["no such host", "not known", "name resolution", "server misbehaving"],
    ),
    &Reason::new(Cause::Refused, "an unreachable host", &["no route to host", "unreachable"]),
    Reason::REFUSED,
    &Reason::new(Cause::Timeout, "timeouts within etcd", &["etcdserver: request timed out"]),
    Reason::TIMEOUT,
    Reason::CLOSED,
    &Reason::new(Cause::Error, "errors of etcd", &["etcdserver:"]),
    &Reason::new(
        Cause::Error,
        "errors of the server",
        &["internal error", "unavailable", "unable to handle", "error on the server"],
    ),
    // client-go ends the text of any other status with the request.
    &Reason::new(Cause::Error, "answers with an error", &["the server rejected", " (get ", " (put "]),
];

/// Returns the reason for a failure that a line in lower case gives.
pub(crate) fn reason(lower: &str) -> Option<&'static Reason> {
    REASONS.into_iter().find(|reason| has_any(lower, reason.signs))
}
