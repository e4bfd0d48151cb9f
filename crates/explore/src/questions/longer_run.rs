//! Continues a run past its duration.

use kernel::{SimTime, Span};
use scenario::{Judged, Run};

/// Duration with which a run settles, ends its last wait, or gets a worse assessment.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LongerRun {
    pub duration: Span,
    pub judged: Judged,
}

impl LongerRun {
    /// Continues a run. Returns `None` if that shows nothing new, or if it does not settle either.
    pub fn of(run: &Run) -> Option<Self> {
        if run.assessment.is_unsafe || run.is_recorded() || run.stopped_at.is_some() {
            return None;
        }
        let judged = run.settled();
        let is_worse =
            judged.assessment.is_unsafe || judged.assessment.availability > run.assessment.availability;
        let settles = run.assessment.unsettled.is_some() && judged.assessment.unsettled.is_none();
        let ends_in_wait = run.focus.wait.last().is_some_and(|part| part.until == run.end());
        let goes_on = ends_in_wait
            && run.assessment.unsettled.is_none()
            && !judged.ends_idle
            && judged.last_write.is_some_and(|at| at > run.end());
        (is_worse || settles || goes_on).then(|| Self { duration: judged.end.since(SimTime::ZERO), judged })
    }
}
