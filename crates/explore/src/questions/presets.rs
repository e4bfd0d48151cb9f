//! Documents with the defaults of a client library or a lock service.

use document::model::{Client, KINDS, Scenario};
use document::new_document::{Answers, INCIDENTS, Incident, LOCKS, STORES};
use document::product::Preset;
use document::{Document, Path, Problem, Problems, StandIn, WorkerKey, hint};

use crate::kit::trial::add;

/// Rounds of the job of a client that renews its lease.
const STEADY_ROUNDS: u64 = 1_000;

/// Returns the names of all client libraries, then those of all lock services.
pub fn presets() -> Vec<&'static str> {
    Preset::all().map(Preset::name).chain(KINDS.iter().map(|kind| kind.name)).collect()
}

/// Returns a document with the defaults of a client library, or of a lock service and its usual client.
/// The workers A and B write to a store that checks nothing. With Raft, each server has a worker on its host.
///
/// # Errors
/// If the name is not one of [`presets`].
pub fn preset(name: &str) -> Result<Document, Problems> {
    let library = Preset::named(name);
    let Some(kind) = library.map_or_else(
        || KINDS.iter().map(|kind| kind.name).find(|kind| *kind == name),
        |library| library.services().first().copied(),
    ) else {
        let (message, hint) = (
            format!("unknown preset `{name}`"),
            StandIn::of(name).map(|found| found.hint()).or_else(|| hint(name, presets())),
        );
        return Err(Problem { path: "preset".to_owned(), line: None, message, hint }.into());
    };
    let lock = library.and_then(lock_of).unwrap_or_else(|| format!("{{ kind = \"{kind}\" }}"));
    let client = library.map_or_else(String::new, |_| format!("client  = \"{name}\"\n"));
    let with_job = |rounds: u64| {
        let program = program(rounds);
        Document::parse(&format!(
            r#"version  = 1
title    = "Defaults of {name}"
duration = "2m"
lock     = {lock}

[[store]]
name = "data"
kind = "unfenced"

[[worker]]
name    = "A"
{client}program = {program}

[[worker]]
name    = "B"
extends = "A"
start   = "500ms"
"#
        ))
    };
    let mut steady = with_job(STEADY_ROUNDS)?;
    let scenario = steady.scenario()?;
    if scenario.lock.is_leadership() {
        add(&mut steady, "worker", &[("name", "C"), ("extends", "B")])?;
        for (worker, node) in ["A", "B", "C"].into_iter().zip(scenario.lock.nodes()) {
            steady.set(&Path::worker(worker, WorkerKey::HOST), node)?;
        }
    }
    if Client::of(&scenario, &scenario.worker[0]).renews { Ok(steady) } else { with_job(1) }
}

fn program(rounds: u64) -> String {
    format!(
        r#"[
  {{ acquire = "lock" }},
  {{ claim = "data" }},
  {{ repeat = {rounds}, steps = [{{ work = "1s" }}, {{ write = "data" }}] }},
  {{ release = "lock" }},
]"#
    )
}

/// Returns true if all workers have the program of a [`preset`], which stands for any job.
pub(super) fn has_any_job(document: &Document, scenario: &Scenario) -> bool {
    let is_in_all = |rounds: u64| {
        let mut usual = document.clone();
        usual.set(&Path::worker("A", WorkerKey::PROGRAM), &program(rounds)).is_ok()
            && usual.scenario().is_ok_and(|usual| {
                scenario.worker.iter().all(|worker| worker.program == usual.worker[0].program)
            })
    };
    [STEADY_ROUNDS, 1].into_iter().any(is_in_all)
}

/// Returns the section `lock` that a new document has for a library.
fn lock_of(library: Preset) -> Option<String> {
    let incident = INCIDENTS.iter().find(|incident| incident.part == Incident::Nothing)?;
    LOCKS.iter().find_map(|lock| {
        let document = Answers { lock, store: STORES.first()?, workers: 1, incident }.document().ok()?;
        (document.get(&Path::worker("0", WorkerKey::CLIENT))? == library.name())
            .then(|| document.get("lock"))?
    })
}
