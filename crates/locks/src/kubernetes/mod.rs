//! Kubernetes Lease objects and client-go's leader election.
//!
//! The API server stores the record but does not judge expiry. A candidate takes over when the
//! record has not changed for the lease's duration, measured on the candidate's monotonic clock.
//! `renewTime` is never compared with a clock. Every write names the resource version that it
//! replaces. `leaseTransitions` can be read as a token, but it does not increase when a holder
//! returns under its own name, and it starts again when the object is deleted.
//!
//! Sources: `tools/leaderelection/leaderelection.go` and `resourcelock/leaselock.go` of client-go.

mod kind;

pub use kind::DurationOf;
pub use kind::Settings;

use crate::record::{ExpiryRule, RecordRules, Records, TokenSource};

/// Creates the API server. New leases start with this number of transitions.
pub fn server(transitions: u64) -> Records {
    Records::new(TokenSource::Transitions, transitions)
}

/// Rules of client-go's leader election.
///
/// The polling interval of a client's policy is RetryPeriod (`JitterFactor` is 1.2). Whether a record
/// is old is judged as of the start of the attempt (`now := metav1.Now()`).
pub const RULES: RecordRules = RecordRules {
    jitter: true,
    expiry: ExpiryRule::ElapsedAtAttempt,
    uses_holders_duration: true,
    remembers: true,
    reclaims_own_record: true,
    deletes_on_release: false,
};
