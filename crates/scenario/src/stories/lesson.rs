//! Checks the lesson of a document against a run: the steps' stopping points and the expectations
//! behind the answers.

use actors::types::SimTypes;
use document::anchor::{self, EventPattern};
use document::model::{At, LessonStep, Task};
use document::text::length;
use document::{Document, Problem, Problems};
use judge::world::topology::Group;
use kernel::{EventName, MachineTypes as _, ProcessId, RecordKind, SimTime};

use crate::present::focus::{Focus, active_processes};
use crate::present::run::{Run, simulate};
use crate::stories::check::expect::{Outcome, check_one};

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

/// Returns the focus for a step of a lesson: that of the run, with the step's instant in its range. If the run is
/// `hidden_after` an instant, the range ends soon after it. The range and the processes that the step names win.
pub fn focus(run: &Run, step: &LessonStep, hidden_after: Option<SimTime>) -> Focus {
    let mut focus = run.focus.clone();
    let Some(at) = instant(run, &step.at) else { return focus };
    let span = focus.to.since(focus.from);
    let margin = span.scaled(1, 5);
    focus.from = focus.from.min(at.saturating_sub(margin));
    let to = hidden_after.map_or(focus.to, |hidden| focus.to.min(hidden + margin)).max(at + margin);
    focus.to = to.min(run.horizon());
    // Workers that take part only later would be empty lanes.
    focus.processes.retain(|process| run.topology.members[process.index()].group != Group::Workers);
    focus.apply(step.focus.as_ref(), &run.topology, run.horizon());
    focus.include(active_processes(&run.facts, &run.topology, focus.from, focus.to));
    focus.include(subject(run, step).into_iter().map(|(process, _)| process).collect());
    focus
}

/// Returns the process and the instant that a step is about. That is the first process of its `focus`, the process
/// of the event in `at`, or else the first process that its text names.
pub fn subject(run: &Run, step: &LessonStep) -> Option<(ProcessId, SimTime)> {
    let named = match (&step.focus, &step.at) {
        (Some(focus), _) if let Some(name) = focus.on.first() => run.topology.process(name),
        (_, At::After(after)) => {
            anchor::parse(&after.after).ok().and_then(|event| run.topology.process(event.subject))
        }
        (_, At::Instant(_)) => None,
    };
    let mut words = step.text.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c));
    named.or_else(|| words.find_map(|word| run.topology.process(word))).zip(instant(run, &step.at))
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
