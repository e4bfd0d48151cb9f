//! Loads the scenario, and finds out whether and where it can run.

use std::collections::BTreeMap;
use std::fs;
use std::io::Read as _;

use anyhow::{Context as _, Result, anyhow, ensure};
use document::lint::Rule;
use document::model::{At, Fault};
use document::{Document, Dur, LockKey, Path, Problem, Problems, Value, WorkerKey, hint};

use super::args::Args;
use super::check::obstacles;
use super::endpoints;
use crate::machine::secrets::tell;
use crate::run::Setup;
use crate::worker::OwnWorker;

/// Loads the scenario with all changes that the arguments ask for.
pub(crate) fn load(args: &Args) -> Result<(Document, Setup)> {
    let name = &args.scenario;
    let bytes = match scenario::story(name) {
        Some(story) => story.text.into(),
        None if name == "-" => {
            let mut bytes = Vec::new();
            std::io::stdin().read_to_end(&mut bytes).context("cannot read standard input")?;
            bytes
        }
        None => fs::read(name).with_context(|| {
            let known = hint(name, scenario::stories().iter().map(|story| story.name));
            format!("cannot read {name}{}", known.map_or_else(String::new, |hint| format!("; {hint}")))
        })?,
    };
    let invalid = |problems: Problems| anyhow!("{name}, {problems}");
    let text = files::decode(&bytes).map_err(|error| anyhow!("{name}, {error}"))?;
    let mut document = Document::parse(&text).map_err(invalid)?;
    if let Some(variant) = &args.variant {
        document = document.with_variant(variant).map_err(invalid)?;
    }
    if let Some(service) =
        args.on.filter(|service| document.get(&Path::lock(LockKey::KIND)).as_deref() != Some(service.kind()))
    {
        let switched = document.switch(&Path::lock(LockKey::KIND), service.kind());
        switched.map_err(|problem| anyhow!("--on {}: {problem}", service.kind()))?;
    }
    for set in &args.sets {
        let (path, value) =
            set.split_once('=').with_context(|| format!("--set {set}: expected PATH=VALUE"))?;
        let done: Result<(), Problem> = document.set(path.trim(), value.trim());
        done.map_err(|problem| anyhow!("--set {set}: {problem}"))?;
    }
    let had_faults = document.scenario().is_ok_and(|scenario| scenario.fault.iter().any(Fault::enabled));
    if let Some(until) = args.until {
        ensure!(until > Dur::secs(0), "--until: the time must be more than 0s");
        end_at(&mut document, until).map_err(|problem| anyhow!("--until {until}: {problem}"))?;
    }
    // A new run replaces an earlier recording.
    if document.at("recording").is_some() {
        document.remove("recording")?;
    }
    let setup = Setup { had_faults, ..setup(args, &mut document)? };
    let checked = document.scenario()?;
    let found = obstacles(&checked);
    ensure!(found.is_empty(), "{name} cannot run on real servers\n  {}", found.join("\n  "));
    // Such a run shows little.
    for finding in document.lint(&checked).iter().filter(|finding| finding.rule == Rule::NoToken) {
        let fixes = finding.fix.iter().map(|fix| format!(" --set {}={}", fix.path, fix.value));
        tell(format!("Warning: {} Use{}", finding.problem.message, fixes.collect::<String>()));
    }
    Ok((document, setup))
}

/// Ends a scenario earlier. Lessons and expectations are about the whole of it.
pub(super) fn end_at(document: &mut Document, until: Dur) -> Result<(), Problem> {
    if document.scenario().is_ok_and(|scenario| scenario.duration <= until) {
        return Ok(());
    }
    for part in ["step", "expect", "variant"] {
        if document.at(part).is_some() {
            document.remove(part)?;
        }
    }
    let later: Vec<String> = document.scenario().map_or_else(
        |_| Vec::new(),
        |scenario| {
            let is_later = |fault: &&Fault| matches!(fault.at(), At::Instant(at) if *at >= until);
            scenario.fault.iter().filter(is_later).map(|fault| fault.id().to_owned()).collect()
        },
    );
    later.iter().try_for_each(|fault| document.remove_fault(fault))?;
    document.set_value("duration", Value::String(until.to_string()))
}

fn setup(args: &Args, document: &mut Document) -> Result<Setup> {
    let known = document.scenario()?;
    let mut commands = BTreeMap::new();
    for worker in &args.worker {
        let (name, command) =
            worker.split_once('=').with_context(|| format!("--worker {worker}: expected NAME=COMMAND"))?;
        let mut names = known.worker.iter().map(|worker| worker.name.as_str());
        ensure!(
            names.clone().any(|known| known == name),
            "--worker {name}: the scenario has no such worker; it has {}",
            names.by_ref().collect::<Vec<_>>().join(", ")
        );
        let host = document.get(&Path::worker(name, WorkerKey::HOST)).unwrap_or_else(|| name.to_owned());
        let clock = known.fault.iter().find(|fault| {
            matches!(fault, Fault::ClockJump(jump) if jump.enabled && [name, &host, "holder"].contains(&&*jump.on))
        });
        let command = OwnWorker::parse(command, clock.is_some());
        let fault = clock.map_or_else(String::new, |fault| format!(" (fault {})", fault.id()));
        let command = command.with_context(|| format!("--worker {name}{fault}"))?;
        ensure!(commands.insert(name.to_owned(), command).is_none(), "--worker {name}: given twice");
    }
    let mut setup =
        Setup { commands, key_prefix: args.key_prefix.clone().unwrap_or_default(), ..Setup::default() };
    endpoints::add(args, &known, &mut setup, document)?;
    Ok(setup)
}
