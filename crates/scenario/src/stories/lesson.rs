//! Checks the lesson of a document against a run: the steps' stopping points and the expectations
//! behind the answers.

use document::anchor::{self, EventPattern};
use document::model::{At, LessonStep, Task};
use document::text::length;
use document::{Document, Problem, Problems};
use kernel::{EventName, MachineTypes as _, RecordKind, SimTime};

use crate::expect::{Outcome, check_one};
use crate::run::{Run, simulate};
use actors::types::SimTypes;

/// Returns the instant at which a step stops. Returns `None` if the simulation ends earlier or the
/// awaited event does not occur.
pub fn instant(run: &Run, at: &At) -> Option<SimTime> {
    let at = match at {
        At::Instant(at) => SimTime::ZERO + at.0,
        At::After(after) => {
            let EventPattern { subject, verb } = anchor::parse(&after.after).ok()?;
            let process = run.topology.process(subject).map(|process| run.topology.notes_from(process, verb));
            let mut notes = run.trace.records().iter().filter(|record| {
                let RecordKind::Noted(note) = &record.what else { return false };
                SimTypes::event_name(note) == Some(EventName(verb.name()))
                    && process.is_none_or(|process| process == record.process)
            });
            notes.nth(after.nth.checked_sub(1)? as usize)?.at + after.plus.0
        }
    };
    Some(at).filter(|at| *at <= run.horizon())
}

/// Checks each lesson step of a variant: the run must reach the step's stopping point, and the
/// expectations that support its answer must hold. `variant` is the variant that was simulated.
pub fn check_expectations(run: &Run, variant: Option<&str>) -> Vec<Outcome> {
    let steps = run.scenario.step.iter().enumerate();
    steps
        .filter(|(_, step)| step.variant.as_deref() == variant)
        .flat_map(|(index, step)| check_step(run, index + 1, step))
        .collect()
}

fn check_step(run: &Run, number: usize, step: &LessonStep) -> Vec<Outcome> {
    let stop = match &step.at {
        At::Instant(at) => length(at.0),
        At::After(after) => format!("\"{}\", number {}", after.after, after.nth),
    };
    let ok = instant(run, &step.at).is_some();
    let got = if ok { String::new() } else { "the simulation never reaches this point".to_owned() };
    let stops = Outcome {
        what: format!("step {number} of the lesson stops at {stop}"),
        ok,
        got,
        ..Outcome::default()
    };
    let expect = step.ask.iter().flat_map(|ask| &ask.expect);
    let answers = expect.flat_map(|expect| check_one(run, expect)).map(|outcome| Outcome {
        what: format!("{} (for the answer of step {number})", outcome.what),
        ..outcome
    });
    std::iter::once(stops).chain(answers).collect()
}

/// Returns true if a run has all results that complete a task.
pub fn is_complete(run: &Run, task: &Task) -> bool {
    task.expect.iter().flat_map(|expect| check_one(run, expect)).all(|outcome| outcome.ok)
}

/// Makes the changes that complete a task.
pub fn solve(document: &mut Document, task: &Task) -> Result<(), Problem> {
    task.solution.iter().try_for_each(|(path, value)| document.set_value(path, value.clone()))
}

/// Checks each task of a variant: it must not be complete at the start, and its solution must complete it.
pub(crate) fn check_tasks(run: &Run, document: &Document, variant: Option<&str>) -> Vec<Outcome> {
    let steps = run.scenario.step.iter().enumerate();
    let tasks = steps
        .filter(|(_, step)| step.variant.as_deref() == variant)
        .filter_map(|(index, step)| Some((index + 1, step.task.as_ref()?)));
    tasks.flat_map(|(number, task)| check_task(run, document, number, task)).collect()
}

fn check_task(run: &Run, document: &Document, number: usize, task: &Task) -> Vec<Outcome> {
    let what = format!("the task of step {number} is not complete at the start");
    let ok = !is_complete(run, task);
    let got = if ok { String::new() } else { "all of its results hold already".to_owned() };
    let mut outcomes = vec![Outcome { what, ok, got, ..Outcome::default() }];
    let mut solved = document.clone();
    match solve(&mut solved, task).map_err(Problems::from).and_then(|()| solved.scenario()) {
        Ok(scenario) => {
            let solved = simulate(&scenario);
            let results = task.expect.iter().flat_map(|expect| check_one(&solved, expect));
            outcomes.extend(results.map(|outcome| Outcome {
                what: format!("{} (with the solution of step {number})", outcome.what),
                ..outcome
            }));
        }
        Err(problems) => {
            let what = format!("the solution of step {number} is a valid document");
            outcomes.push(Outcome { what, got: problems.to_string(), ..Outcome::default() });
        }
    }
    outcomes
}
