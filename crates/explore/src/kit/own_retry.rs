//! Damage that a holder does by sending its own write again. No lock prevents it.

use crate::kit::new_fault::NewFault;
use crate::kit::sweep::Hit;

/// A fault after which a holder's own retry does damage.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct OwnRetry {
    pub(crate) fault: NewFault,
    /// True if both copies of the write take effect, false if the late one replaces a newer value.
    pub(crate) has_duplicates: bool,
}

impl OwnRetry {
    pub(crate) fn of(hit: &Hit) -> Self {
        Self { fault: hit.fault.clone(), has_duplicates: hit.judged.verdict.duplicates > 0 }
    }
}
