//! Starts next to the events and the writes of a run, for the searches that are no sweep.

use kernel::{ProcessId, STEP_MICROS, SimTime, Span};
use scenario::Run;
use scenario::facts::IncidentKind;

use super::order::Inputs;
use crate::kit::timed_fault::span;

fn before(at: SimTime) -> u64 {
    at.as_micros().saturating_sub(1) / STEP_MICROS
}

fn after(at: SimTime) -> u64 {
    at.as_micros() / STEP_MICROS + 1
}

/// Returns the steps just after the events of a process, in order of time.
pub(crate) fn after_events(run: &Run, process: ProcessId) -> Vec<Span> {
    let events = run.events.iter().filter(|event| event.process == process);
    let mut steps: Vec<Span> = events.map(|event| span(after(event.at))).collect();
    steps.dedup();
    steps
}

/// Returns the starts just before the first writes of a worker. A pause that begins there can hold back the write itself.
pub(crate) fn before_writes(run: &Run, worker: ProcessId) -> Vec<Span> {
    let inputs = Inputs::of(run, worker);
    early_writes(run, worker).map(|at| inputs.just_before(at)).collect()
}

/// Returns those of [`before_writes`] whose write follows a check at once.
pub(crate) fn before_checked_writes(run: &Run, worker: ProcessId) -> Vec<Span> {
    let is_checked = |at: &SimTime| {
        let mut own = run.facts.incidents.iter().filter(|check| (check.process, check.at) == (worker, *at));
        own.any(|check| matches!(check.what, IncidentKind::Checked { .. }))
    };
    let inputs = Inputs::of(run, worker);
    early_writes(run, worker).filter(is_checked).map(|at| inputs.just_before(at)).collect()
}

fn early_writes(run: &Run, worker: ProcessId) -> impl Iterator<Item = SimTime> {
    const WRITES_MAX: usize = 100;
    let writes = run.facts.sent_writes.iter().filter(move |write| write.worker == worker);
    writes.take(WRITES_MAX).map(|write| write.at)
}

/// Returns the steps just before and after the first grants, and after the ends of their leases.
pub(crate) fn around_grants(run: &Run) -> Vec<u64> {
    const GRANTS_MAX: usize = 10;
    let mut steps = Vec::new();
    for lease in run.facts.leases.iter().take(GRANTS_MAX) {
        steps.extend([before(lease.granted), after(lease.granted)]);
        steps.extend(lease.ended.map(|(at, _)| after(at)));
    }
    steps
}
