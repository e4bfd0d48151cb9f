//! Lets a pause that is moved come between a check and its write, although no time lies between those.

use document::Document;
use document::model::{At, Fault, PausePoint};
use kernel::Span;
use scenario::facts::IncidentKind;
use scenario::simulate;

use crate::kit::catalogue::{before, before_writes};
use crate::kit::timed_fault::span;

/// Returns the starts at which the pause with this id needs `point = "before-send"` to come between its worker's check and
/// the write. There are none for other faults, and for a pause that has that point at another start.
pub fn starts_after_checks(document: &Document, id: &str) -> Option<Vec<Span>> {
    let mut scenario = document.scenario().ok()?;
    let place = scenario.fault.iter().position(|fault| fault.id() == id)?;
    let Fault::Pause(pause) = scenario.fault.remove(place) else { return None };
    let At::Instant(own) = pause.at else { return None };
    let run = simulate(&scenario);
    let worker = run.topology.process(&pause.on)?;
    let writes = before_writes(&run, worker);
    let mut starts = Vec::new();
    for check in &run.facts.incidents {
        let is_own_check = check.process == worker && matches!(check.what, IncidentKind::Checked { .. });
        if is_own_check && writes.contains(&before(check.at)) {
            starts.push(span(before(check.at)));
        }
    }
    let keeps_point = pause.point == PausePoint::BeforeSend && !starts.contains(&own.0);
    (!starts.is_empty() && !keeps_point).then_some(starts)
}
