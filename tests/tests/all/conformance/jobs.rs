//! Compares the presets of job libraries with their recorded runs (`tests/conformance/jobs`).

#[path = "../../../conformance/src/jobs/case.rs"]
mod case;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use document::Document;
use scenario::facts::{IncidentKind, StopCause};
use scenario::{Data, Run, simulate};

use self::case::{Case, FAULT_AT, Fault, cases};
use super::check::Check;
use super::recording::{JobRun, Observed, Recording, recordings};

/// Number of values of each phase.
const PHASES: u64 = 8;

/// Phases of the timers, each from 0 to `PHASES`.
#[derive(Clone, Copy)]
struct Phases {
    check: u64,
    /// First renewal of BullMQ, and requests of the second worker of Celery.
    worker: u64,
}

/// Returns the preset with the settings of a case. The job has one effect, at its start or at its end.
fn model(library: &str, case: &Case, phases: Option<Phases>, writes_first: bool) -> Run {
    let setting = |name: &str| case.settings[name];
    let (ttl, every, more) = match library {
        "bullmq" => (
            setting("lockDuration"),
            setting("stalledInterval"),
            format!("max_deliveries = {}", setting("maxStalledCount") + 1),
        ),
        _ => (
            setting("visibility_timeout") * 1_000,
            setting("unacked_restore_interval") * setting("unacked_restore_throttle") * 1_000,
            String::new(),
        ),
    };
    // The recorded Redis has an append-only file, and only its process is killed.
    let mut text = format!(
        "version = 1\ntitle = \"Job\"\nduration = \"{}s\"\nstore = [{{ name = \"s\", kind = \"unfenced\" }}]\n\
         [lock]\nkind = \"message-queue\"\nttl = \"{ttl}ms\"\ncheck_every = \"{every}ms\"\npersistence = \"always\"\n{more}\n",
        case.watch
    );
    if let Some(Phases { check, .. }) = phases {
        let _ = writeln!(text, "first_check = \"{}ms\"", every * check / PHASES);
    }
    let second_start =
        phases.filter(|_| library == "celery").map_or(550, |phases| 100 + 900 * phases.worker / PHASES);
    for (nth, (work, blocks)) in case.work.iter().zip(case.blocks).enumerate() {
        let [acquire, write, release] =
            [r#"{ acquire = "job" }"#, r#"{ write = "s" }"#, r#"{ release = "job" }"#];
        // A pause lengthens the recorded jobs.
        let work = &format!(r#"{{ repeat = {}, steps = [{{ work = "250ms" }}] }}"#, work * 4);
        let mut steps = if writes_first { vec![acquire, write, work] } else { vec![acquire, work, write] };
        steps.insert(if case.settings.get("acks_late") == Some(&0) { 1 } else { 3 }, release);
        let (name, start, steps) = (["A", "B"][nth], nth as u64 * second_start, steps.join(", "));
        let _ = writeln!(
            text,
            "[[worker]]\nname = \"{name}\"\nclient = \"{library}\"\nstart = \"{start}ms\"\nprogram = [{steps}]"
        );
        if blocks {
            text += "renew = { automatic = false }\n";
        } else if let ("bullmq", Some(Phases { worker, .. })) = (library, phases) {
            // The first renewal comes after one to two intervals.
            let _ = writeln!(text, "renew = {{ first = \"{}ms\" }}", ttl * (PHASES + worker) / PHASES / 4);
        }
    }
    if let Some(fault) = case.fault {
        let keys = match fault {
            Fault::Kill | Fault::KillChild => "kind = \"crash\"\non = \"A\"".to_owned(),
            Fault::Pause(length) => format!("kind = \"pause\"\non = \"A\"\nfor = \"{length}s\""),
            Fault::Outage(length) => format!("kind = \"crash\"\non = \"n1\"\nfor = \"{length}s\""),
        };
        let _ = writeln!(text, "[[fault]]\nid = \"f\"\nat = \"{FAULT_AT}s\"\n{keys}");
    }
    let scenario = Document::parse(&text).and_then(|document| document.scenario());
    simulate(&scenario.unwrap_or_else(|problems| panic!("{}: {problems}", case.name)))
}

/// Returns a simulated run in the form of a recorded one, without the ends of its jobs.
fn as_recorded(run: &Run) -> JobRun {
    let seconds = |at: kernel::SimTime| at.as_micros() as f64 / 1e6;
    let gives_up =
        |what: &IncidentKind| matches!(what, IncidentKind::Stopped { why: StopCause::DEAD_LETTERED });
    JobRun {
        workers: run.facts.beliefs.iter().map(|belief| run.name(belief.worker)).collect(),
        starts: run.facts.beliefs.iter().map(|belief| seconds(belief.from)).collect(),
        ends: Vec::new(),
        fails: run
            .facts
            .incidents
            .iter()
            .find(|end| gives_up(&end.what))
            .map(|end| seconds(end.at))
            .into_iter()
            .collect(),
    }
}

/// Returns the number of starts, the time of the second start, and the time at which the job failed.
fn measures(runs: &[JobRun]) -> [Observed; 3] {
    let times =
        |of: fn(&JobRun) -> Option<&f64>| match runs.iter().filter_map(of).copied().collect::<Vec<_>>() {
            none if none.is_empty() => Observed::Answer("never".to_owned()),
            times => Observed::Times(times),
        };
    let counts: BTreeSet<usize> = runs.iter().map(|run| run.workers.len()).collect();
    [Observed::Counts(counts), times(|run| run.starts.get(1)), times(|run| run.fails.first())]
}

/// Turns the cases of each recording into checks. Adds their real values to the recording, and returns each check
/// with its system and the model's values.
pub(crate) fn checks(recordings: &mut [Recording]) -> Vec<(String, Check, Observed)> {
    let mut checks = Vec::new();
    for recording in recordings {
        let library = &recording.checks;
        for case in cases(library) {
            let all = (0..=PHASES).flat_map(|check| (0..=PHASES).map(move |worker| Phases { check, worker }));
            let runs: Vec<JobRun> =
                all.map(|phases| as_recorded(&model(library, &case, Some(phases), true))).collect();
            let names =
                [("starts", "number of starts"), ("again", "second start after"), ("fails", "fails after")];
            let values = measures(&recording.runs[&case.name]).into_iter().zip(measures(&runs));
            for ((key, text), (real, model)) in names.into_iter().zip(values) {
                // The number of starts says that a second one is missing.
                let is_compared = match key {
                    "again" => real.tolerance().is_some() && model.tolerance().is_some(),
                    "fails" => library == "bullmq" && real.tolerance().or(model.tolerance()).is_some(),
                    _ => true,
                };
                if is_compared {
                    let (name, text) = (format!("{}.{key}", case.name), format!("{}: {text}", case.text));
                    recording.observed.insert(name.clone(), real);
                    checks.push((
                        library.clone(),
                        Check::new(name, text, case.differs.get(key).cloned()),
                        model,
                    ));
                }
            }
        }
    }
    checks
}

/// With its default phases, a preset shows the damage of each job that has really started, or ended, twice.
#[test]
fn no_job_that_really_ran_twice_is_called_safe() {
    let mut repeated = 0;
    for Recording { checks: library, runs, .. } in recordings() {
        for case in cases(&library) {
            for writes_first in [true, false] {
                let effects = |run: &JobRun| if writes_first { run.starts.len() } else { run.ends.len() };
                if runs[&case.name].iter().any(|run| effects(run) > 1) {
                    let data = model(&library, &case, None, writes_first).assessment.data;
                    assert_eq!(data, Data::Damaged, "{library}: {}", case.name);
                    repeated += 1;
                }
            }
        }
    }
    assert!(repeated > 0);
}
