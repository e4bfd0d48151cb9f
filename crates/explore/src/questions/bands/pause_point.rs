//! Lets a pause that is moved come between a check and its write, although no time lies between those.

use kernel::{ProcessId, Span};
use scenario::Run;

use crate::kit::catalogue::before_checked_writes;

/// Returns the starts at which a pause of this worker needs `point = "before-send"` to come between its check and the
/// write. `run` is the run without that pause. On a fast network, a start can lie between two whole milliseconds. In a
/// band, the earlier of these stands for it.
pub fn starts_after_checks(run: &Run, worker: ProcessId) -> Vec<Span> {
    before_checked_writes(run, worker)
}
