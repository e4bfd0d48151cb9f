//! Adds a pause at a line of a program.

use document::limits::HORIZON_MAX;
use document::model::{FaultKind, Step, StepWait};
use document::{Document, Dur, FaultKey, Path, Problem};
use kernel::{FaultId, SimTime, Span};
use scenario::listing::{Program, Visit};
use scenario::{Run, simulate};

use super::{INPUTS_MAX, RUNS_MAX, Refusal, sizes};

/// Returns the document with a pause of the first worker that reaches the line with this index, and the id of that pause.
///
/// The pause outlasts the lease. It begins in the middle of work or of a wait, just after a check, and just before a request leaves. It is
/// an ordinary fault, which keeps its time when the program changes.
///
/// # Errors
/// If no worker can be paused there.
pub fn pause_at_line(
    document: &Document,
    run: &Run,
    program: &Program,
    line: usize,
) -> Result<(Document, String), Refusal> {
    let visits = program.visits(run);
    let mut refusal = Refusal::LineNotVisited;
    for visit in visits.iter().filter(|visit| visit.line == line).take(RUNS_MAX) {
        let step = program.lines[line].step.as_ref();
        let mut paused = document.clone();
        let id = add_pause(&mut paused, run, visit, step).map_err(Refusal::Edit)?;
        let scenario = paused.scenario().map_err(Refusal::Invalid)?;
        if run.inputs_taken > INPUTS_MAX {
            return Ok((paused, id));
        }
        let expected = if step.is_some_and(Step::checks_lease) {
            let is_next =
                |next: &&Visit| next.worker == visit.worker && (next.from..next.until).contains(&visit.from);
            visits.iter().find(is_next).map(|next| next.line)
        } else {
            Some(line)
        };
        let pause = FaultId(run.topology.faults.len() as u16);
        if program.interrupted_by(&simulate(&scenario), pause).is_some_and(|at| Some(at.line) == expected) {
            return Ok((paused, id));
        }
        refusal = Refusal::LineMissed;
    }
    Err(refusal)
}

fn add_pause(
    document: &mut Document,
    run: &Run,
    visit: &Visit,
    step: Option<&Step>,
) -> Result<String, Problem> {
    let (from, stay) = (visit.from.since(SimTime::ZERO), visit.until.since(visit.from));
    let time = match step.and_then(|step| step.effects().waits) {
        Some(StepWait::Work(work)) => stay.min(work),
        Some(StepWait::Until(_) | StepWait::Grant) => stay,
        Some(StepWait::FreeRow(_)) | None => Span::ZERO,
    };
    let at = if time == Span::ZERO { from } else { round_middle(from, time) };
    let mut length = sizes::takeover(&run.scenario);
    if run.scenario.longest_lease() == Span::ZERO {
        length = sizes::fitted(&run.scenario, at, length);
    }
    let id = document.add_fault(FaultKind::Pause, run.name(visit.worker), Dur(at), Dur(length))?;
    if time == Span::ZERO {
        document.set(&Path::fault(&id, FaultKey::POINT), "before-send")?;
    }
    if at + length >= run.scenario.duration.0 {
        let duration = sizes::rounded_up(at + length.scaled(3, 2)).min(HORIZON_MAX);
        document.set("duration", &Dur(duration).to_string())?;
    }
    Ok(id)
}

/// Returns a round instant near the middle of an interval.
fn round_middle(from: Span, length: Span) -> Span {
    let (middle, unit) = (from + length.scaled(1, 2), sizes::round_step(length.scaled(1, 4)));
    let rounded = unit.times(middle.div_floor(unit));
    if rounded > from { rounded } else { middle }
}
