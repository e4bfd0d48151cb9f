//! Lets a pause that is moved come between a check and its write, although no time lies between those.

use kernel::{ProcessId, Span};
use scenario::Run;
use scenario::facts::IncidentKind;

use crate::kit::catalogue::{before, before_writes};
use crate::kit::timed_fault::span;

/// Returns the starts at which a pause of this worker needs `point = "before-send"` to come between its check and the
/// write. `run` is the run without that pause.
pub fn starts_after_checks(run: &Run, worker: ProcessId) -> Vec<Span> {
    let writes = before_writes(run, worker);
    let mut starts = Vec::new();
    for check in &run.facts.incidents {
        let is_own_check = check.process == worker && matches!(check.what, IncidentKind::Checked { .. });
        if is_own_check && writes.contains(&before(check.at)) {
            starts.push(span(before(check.at)));
        }
    }
    starts
}
