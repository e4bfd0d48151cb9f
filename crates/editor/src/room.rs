//! The range on which a scenario without faults opens.

use explore::{CommonFault, FaultDrop, PickedFault};
use kernel::SimTime;
use scenario::Run;
use scenario::facts::WriteKind;
use timeline::View;

use crate::valid_document::ValidDocument;

/// After the first write, the range has room for this number of pauses: one before the fault, and one for the fault itself.
const PAUSES: u64 = 2;

/// Widens the range of a run's steps, so that a fault that is dropped on the first holder has its result in view. Keeps a range
/// that the document names, and that of a run which has a fault or a finding to show.
pub fn with_room_for_fault(open: &ValidDocument, run: &Run, steps: View) -> View {
    let names_range = run.scenario.focus.as_ref().is_some_and(|focus| focus.to.is_some());
    if names_range || !run.topology.faults.is_empty() || run.assessment.is_unsafe {
        return steps;
    }
    let Some(first) = run.facts.beliefs.first() else { return steps };
    let pause = PickedFault::Common(CommonFault::Pause);
    let Ok(pause) = FaultDrop::new(&open.document, run, pause, run.name(first.worker)) else { return steps };
    let first_write = run.facts.writes.iter().find(|write| write.kind != WriteKind::Raise);
    let needed = first_write.map_or(first.from, |write| write.at) + pause.length().times(PAUSES);
    View { from: SimTime::ZERO, to: steps.to.max(needed).min(run.horizon()) }
}
