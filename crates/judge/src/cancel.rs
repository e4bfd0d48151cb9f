//! Ends simulations from another thread.
//!
//! A cancelled simulation unwinds, so that no search can take half a run for a result.

use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

static IS_CANCELLED: AtomicBool = AtomicBool::new(false);

/// Payload of the unwinding.
struct Cancelled;

/// Cancels all simulations of the process at their next step, or allows them again. While they are
/// cancelled, each must run inside [`catch`]. Has no effect in a build that aborts on a panic.
pub fn set(is_cancelled: bool) {
    IS_CANCELLED.store(is_cancelled, Relaxed);
}

/// Returns the result of `work`, or `None` if one of its simulations was cancelled. A search can then
/// report its earlier runs, but must not continue.
pub fn catch<T>(work: impl FnOnce() -> T) -> Option<T> {
    match panic::catch_unwind(AssertUnwindSafe(work)) {
        Ok(result) => Some(result),
        Err(payload) if payload.is::<Cancelled>() => None,
        Err(payload) => panic::resume_unwind(payload),
    }
}

#[inline]
pub(super) fn check() {
    if cfg!(panic = "unwind") && IS_CANCELLED.load(Relaxed) {
        panic::resume_unwind(Box::new(Cancelled));
    }
}
