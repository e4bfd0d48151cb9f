//! Documents with the defaults of a client library or a lock service.

use document::model::{Client, KINDS};
use document::new_document::{Answers, INCIDENTS, Incident, LOCKS, STORES};
use document::product::Preset;
use document::{Document, Path, Problem, Problems, StandIn, WorkerKey, hint};

use super::edits::add;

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
    let with_job = |job: &str| {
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
{client}program = [
  {{ acquire = "lock" }},
  {{ claim = "data" }},
  {{ {job}, steps = [{{ work = "1s" }}, {{ write = "data" }}] }},
  {{ release = "lock" }},
]

[[worker]]
name    = "B"
extends = "A"
start   = "500ms"
"#
        ))
    };
    let mut steady = with_job("repeat = 1000")?;
    let scenario = steady.scenario()?;
    if scenario.lock.is_leadership() {
        add(&mut steady, "worker", &[("name", "C"), ("extends", "B")])?;
        for (worker, node) in ["A", "B", "C"].into_iter().zip(scenario.lock.nodes()) {
            steady.set(&Path::worker(worker, WorkerKey::HOST), node)?;
        }
    }
    if Client::of(&scenario, &scenario.worker[0]).renews { Ok(steady) } else { with_job("repeat = 1") }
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
