//! The conditions that `tune` adds to the user's goals.

use document::lint::Finding;
use kernel::Span;

use crate::questions::tolerances::Margin;

/// A rule that keeps the settings from being shorter.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Floor {
    /// The lease keeps the current margin after the renew deadline, as a time and as a share.
    Margin,
    /// The lease lasts for the `shutdown` steps of this length after a loss, and for a second more.
    Shutdown(Span),
    /// Patroni requires `loop_wait` + 2 × `retry_timeout` ≤ `ttl`.
    Patroni,
    /// The setting with this name is not tried below this value.
    Least(&'static str, Span),
    /// A lease that nobody renews outlasts the job.
    Job,
    /// The next shorter lease survives the faults, but is less safe.
    Shorter(Breach),
}

/// A way in which settings are less safe than the current ones.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Breach {
    Lint(Box<Finding>),
    /// Two workers can act at once, or no run tells.
    Overlap,
    /// The margin is a smaller share of the lease.
    Margin {
        before: Margin,
        after: Margin,
    },
}
