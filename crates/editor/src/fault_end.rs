//! Moves the end of a fault by keys.

use document::{Dur, FaultKey, Path};
use kernel::Span;
use scenario::Run;
use timeline::{BlockPart, Edit, FaultDrag, duration};

/// Shortest duration to which keys bring a fault.
const LENGTH_MIN: Span = Span::from_millis(100);

/// Returns the edits that make a fault of a run longer or shorter by `micros`.
///
/// # Errors
/// A sentence that says why its end cannot move.
pub fn moved_end(run: &Run, id: &str, micros: i64) -> Result<Vec<Edit>, &'static str> {
    const ABSENT: &str = "This fault does not occur in this run.";
    let fault = run.scenario.fault.iter().find(|fault| fault.id() == id).ok_or(ABSENT)?;
    if fault.kind().is_instant() {
        return Err("This fault has no duration.");
    }
    if let Some(Dur(length)) = fault.span() {
        let moved = length.as_micros().saturating_add_signed(micros).max(length.min(LENGTH_MIN).as_micros());
        if moved == length.as_micros() {
            return Ok(Vec::new());
        }
        return Ok(vec![(Path::fault(id, FaultKey::FOR), duration(moved))]);
    }
    if micros > 0 {
        return Err("This fault already lasts to the end.");
    }
    let nth = run.topology.faults.iter().position(|planned| *planned.id == *id).ok_or(ABSENT)?;
    let drag = FaultDrag::of(run, kernel::FaultId(nth as u16), BlockPart::End).ok_or(ABSENT)?;
    Ok(FaultDrag { until: None, ..drag }.moved(micros, LENGTH_MIN))
}
