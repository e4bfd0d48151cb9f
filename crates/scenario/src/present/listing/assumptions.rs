//! Finds the assumptions on which a good result rests: it runs the scenario with a careless client, without its reads,
//! with a longer job, and with failed servers that do not answer.

use document::limits::HORIZON_MAX;
use document::model::{FailureMode, Fault, Scenario, Store};
use document::text::{instant, join_words, rounded_length};
use document::{Document, Dur, FaultKey, Path, ValueChange, WorkerKey};
use explain::words::verdict::{Summary, setback};
use judge::facts::hit_by;
use judge::reruns::Reruns;
use judge::world::topology::Group;
use kernel::{SimTime, Span};
use serde_json::{Map, Value, json};

use super::lines::store;
use super::{Behaviour, Program, Source, programs};

/// Something without which a run would be unsafe, or would not survive the failure of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// "This assumes that the client renews the lease."
    pub sentence: String,
    /// Summary of the run without it.
    pub otherwise: String,
    /// Changes of the document that give that run.
    pub changes: Vec<ValueChange>,
    /// The changes for someone at a terminal.
    instruction: String,
}

impl Assumption {
    /// Returns an object with the fields `text`, `otherwise` and `set`.
    pub fn json(&self) -> Value {
        let set: Map<String, Value> =
            self.changes.iter().map(|change| (change.path.clone(), change.value.as_str().into())).collect();
        json!({ "text": self.sentence, "otherwise": self.otherwise, "set": set })
    }

    /// Returns the assumption, the change to make, and its result.
    pub fn text(&self) -> String {
        format!("{} Without that: {} To see it, {}", self.sentence, self.otherwise, self.instruction)
    }
}

/// Returns the assumptions of a run that is not unsafe: at most one each about the client, its retries, the reads, the
/// length of the job and the failed servers. All runs together take no more steps than one simulation may. `scenario` is that of the document.
pub fn assumptions(document: &Document, scenario: &Scenario) -> Vec<Assumption> {
    let mut tester = Tester { document, reruns: Reruns::new() };
    if tester.damage(Vec::new()).is_some() {
        return Vec::new();
    }
    let programs = programs(document, scenario);
    let of_reads = tester.reads(&programs, scenario);
    let all = [
        tester.defaults(&programs),
        tester.retries(scenario),
        of_reads,
        tester.short_job(scenario),
        tester.refusals(scenario),
    ];
    all.into_iter().flatten().collect()
}

/// An unsafe run.
struct Damage {
    changes: Vec<ValueChange>,
    summary: String,
    /// The worker whose write does the first damage.
    writer: Option<String>,
}

struct Tester<'a> {
    document: &'a Document,
    reruns: Reruns,
}

impl Tester<'_> {
    /// Runs the changed document. If the damage comes after its duration, a longer one joins the changes.
    fn damage(&mut self, mut changes: Vec<ValueChange>) -> Option<Damage> {
        let edits = changes.iter().map(|change| (&change.path, &change.value));
        let mut trial = self.reruns.run_edited(self.document, edits)?;
        let mut changed = trial.result()?;
        if !changed.is_unsafe() {
            let duration = self.reruns.settle(&mut trial).end.since(SimTime::ZERO);
            changes.push(ValueChange { path: "duration".to_owned(), value: Dur(duration).to_string() });
            changed = trial.result()?;
            if !changed.is_unsafe() || duration > HORIZON_MAX {
                return None;
            }
        }
        let write = changed.facts.writes.iter().find(|write| write.does_damage());
        let write = write.or_else(|| changed.facts.own_overwrites(&changed.topology).next());
        let writer = write.map(|write| changed.topology.name(write.worker).to_owned());
        Some(Damage { changes, summary: Summary::of(&changed.assessor()).lead, writer })
    }

    fn careless(&mut self, defaults: &[Behaviour]) -> Option<Damage> {
        if defaults.is_empty() {
            return None;
        }
        self.damage(defaults.iter().flat_map(|default| default.careless_changes(self.document)).collect())
    }

    /// Returns a set of defaults without which the run is unsafe, and from which none can be left out.
    fn defaults(&mut self, programs: &[Program]) -> Option<Assumption> {
        let mut needed = careful_defaults(programs);
        let mut damage = self.careless(&needed);
        if damage.is_none() {
            // One careless choice can hide the damage of another.
            let alone =
                |one: &Behaviour| Some((vec![one.clone()], Some(self.careless(std::slice::from_ref(one))?)));
            (needed, damage) = needed.iter().find_map(alone)?;
        }
        for index in (0..needed.len()).rev() {
            let left_out = needed.remove(index);
            match self.careless(&needed) {
                Some(same) => damage = Some(same),
                None => needed.insert(index, left_out),
            }
        }
        let Damage { changes, summary, .. } = damage?;
        // A library's numbers, such as a limit on renewals, are not in the document.
        let text = |default: &Behaviour| match default.source {
            Source::Preset => default.text(),
            _ => default.choices[default.chosen].text.to_owned(),
        };
        let texts: Vec<String> = needed.iter().map(text).collect();
        Some(Assumption {
            sentence: format!("This assumes that the client {}.", join_words(&texts, "or")),
            otherwise: summary,
            instruction: with_options(&changes),
            changes,
        })
    }

    /// Leaves a library that makes a certain number of attempts only the first one.
    fn retries(&mut self, scenario: &Scenario) -> Option<Assumption> {
        let worker = scenario.worker.iter().find(|worker| worker.client.is_some())?;
        let renew = worker.renew.as_ref()?;
        let (key, attempts, without_retry, purpose) = if let Some(attempts) = renew.max_failures {
            ("renew.max_failures", attempts, "1", "renew its lease")
        } else if let Some(attempts) = renew.attempts {
            ("renew.attempts", attempts, "1", "renew its lease")
        } else {
            ("renew.reconnects", renew.reconnects?, "0", "connect again")
        };
        let has_faults = scenario.fault.iter().any(Fault::enabled);
        if !has_faults || attempts <= 1 || self.document.states(worker, key) {
            return None;
        }
        let users = scenario.worker.iter().filter(|other| other.client == worker.client);
        let names: Vec<String> = users.map(|user| user.name.clone()).collect();
        let paths = self.document.paths_for(&names, key).into_iter();
        let Damage { changes, summary, .. } =
            self.damage(paths.map(|path| ValueChange { path, value: without_retry.to_owned() }).collect())?;
        Some(Assumption {
            sentence: format!("This assumes that the client makes {attempts} attempts to {purpose}."),
            otherwise: summary,
            instruction: with_options(&changes),
            changes,
        })
    }

    /// Lets the hosts of crashed servers drop connections, where the document leaves it to the default that they refuse them.
    fn refusals(&mut self, scenario: &Scenario) -> Option<Assumption> {
        let refuses = |fault: &&Fault| match fault {
            Fault::Failover(failover) => failover.mode == FailureMode::Refused,
            Fault::Crash(crash) => {
                crash.mode == FailureMode::Refused
                    && scenario.worker.iter().all(|worker| worker.name != crash.on)
            }
            _ => false,
        };
        let crashes: Vec<&Fault> =
            scenario.fault.iter().filter(|fault| fault.enabled()).filter(refuses).collect();
        if crashes.is_empty() {
            return None;
        }
        let run = self.reruns.run(scenario).result()?;
        let mut changes = Vec::new();
        for block in &run.facts.blocks {
            let id = &*run.topology.fault(block.fault).id;
            let path = Path::fault(id, FaultKey::MODE);
            let is_of_server = hit_by(block, &run.topology).any(|member| member.group == Group::LockService);
            if is_of_server
                && crashes.iter().any(|crash| crash.id() == id)
                && self.document.at(&path).is_none()
            {
                changes.push(ValueChange::new(path, "silent"));
            }
        }
        if changes.is_empty() {
            return None;
        }
        let edits = changes.iter().map(|change| (&change.path, &change.value));
        let silent = self.reruns.run_edited(self.document, edits)?.result()?;
        let (own, other) = (run.assessor(), silent.assessor());
        let is_worse = silent.is_unsafe() || other.availability() > own.availability();
        is_worse.then(|| Assumption {
            sentence:
                "This assumes that a failed server refuses connections, so that clients notice at once."
                    .to_owned(),
            otherwise: setback(&other),
            instruction: with_options(&changes),
            changes,
        })
    }

    /// After a lost grant, lets the job last until the next worker has the lock.
    fn short_job(&mut self, scenario: &Scenario) -> Option<Assumption> {
        let run = self.reruns.run(scenario).result()?;
        let assessor = run.assessor();
        let lost = assessor.forgotten_grant()?;
        let next = run.facts.leases.iter().find(|next| next.record > lost.record)?.granted;
        let until_next = next.since(lost.granted);
        let (worker, job) = scenario
            .worker
            .iter()
            .find_map(|worker| Some((&worker.name, self.document.job(scenario, &worker.name)?)))?;
        if job >= until_next {
            return None;
        }
        let (mut longer, path) = (self.document.clone(), Path::worker(worker, WorkerKey::PROGRAM));
        let length = until_next.scaled(5, 4).rounded_up_to(Span::from_secs(1));
        longer.set_job(worker, length).ok()?;
        let Damage { changes, summary, .. } =
            self.damage(vec![ValueChange { value: longer.get(&path)?, path: path.into() }])?;
        Some(Assumption {
            sentence: format!(
                "This assumes that the job ({}) ends before the next worker gets the lock, at {}.",
                rounded_length(job),
                instant(next)
            ),
            otherwise: summary,
            instruction: format!("let the job take {}.", rounded_length(length)),
            changes,
        })
    }

    fn reads(&mut self, programs: &[Program], scenario: &Scenario) -> Option<Assumption> {
        let mut changes = Vec::new();
        for program in programs {
            let lines = reading_lines(program, scenario);
            if lines.is_empty() {
                continue;
            }
            let steps = program.without(self.document, &lines).to_string();
            let paths = self.document.paths_for(&program.workers, "program");
            changes.extend(paths.into_iter().map(|path| ValueChange { path, value: steps.clone() }));
        }
        if changes.is_empty() {
            return None;
        }
        let Damage { changes, summary, writer } = self.damage(changes)?;
        let writer = writer?;
        let program = programs.iter().find(|program| program.workers.contains(&writer))?;
        let index = *reading_lines(program, scenario).first()?;
        let verb = if program.lines[index].written_store().is_some() { "claim" } else { "read" };
        let longer = changes.iter().find(|change| change.path == "duration");
        let longer = longer.map_or_else(|| ".".to_owned(), |change| format!(", and add {}", change.option()));
        Some(Assumption {
            sentence: format!(
                "This assumes that {writer} reads what is done (line {}) when it gets its turn.",
                index + 1
            ),
            otherwise: summary,
            instruction: format!("remove the `{verb}` steps{longer}"),
            changes,
        })
    }
}

fn with_options(changes: &[ValueChange]) -> String {
    format!("add {}", changes.iter().map(ValueChange::option).collect::<Vec<_>>().join(" "))
}

/// Returns the behaviours that the document does not state and that have a careless alternative, each once for all its
/// workers.
fn careful_defaults(programs: &[Program]) -> Vec<Behaviour> {
    let mut defaults: Vec<Behaviour> = Vec::new();
    for behaviour in programs.iter().flat_map(|program| &program.behaviour) {
        if behaviour.source == Source::Document
            || behaviour.careless.is_none_or(|choice| choice == behaviour.chosen)
        {
            continue;
        }
        match defaults.iter_mut().find(|known| known.key == behaviour.key) {
            Some(known) => known.workers.extend_from_slice(&behaviour.workers),
            None => defaults.push(behaviour.clone()),
        }
    }
    defaults
}

/// Returns the indices of the lines that only read what is done. A claim does no more at a store that checks nothing.
fn reading_lines(program: &Program, scenario: &Scenario) -> Vec<usize> {
    let worker = scenario.worker.iter().find(|worker| program.workers.contains(&worker.name));
    let only_reads = |index: &usize| match &program.lines[*index].step {
        Some(step) if let Some(name) = step.plain_read() => {
            !worker.is_some_and(|worker| scenario.is_update(worker, name))
        }
        Some(step) if let Some(name) = step.claimed_store() => {
            store(scenario, name).is_some_and(Store::checks_nothing)
        }
        _ => false,
    };
    (0..program.lines.len())
        .take_while(|index| program.lines[*index].list == "program")
        .filter(only_reads)
        .collect()
}
