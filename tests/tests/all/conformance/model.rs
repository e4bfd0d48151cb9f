//! Runs the models.

use document::model::EventKind;
use document::{Document, Dur};
use kernel::SimTime;
use scenario::facts::Lease;
use scenario::{Event, Run, simulate};

use super::check::{Check, Measure};
use super::recording::Observed;

/// Number of runs of each check. They have different seeds, and different values of the durations
/// that vary.
const RUNS: u64 = 41;

/// Keys of all scenarios, unless a check sets them.
const DEFAULTS: [(&str, &str); 4] = [
    ("version", "1"),
    ("title", "\"Conformance\""),
    ("duration", "\"60s\""),
    ("network", "{ delay = \"200us\" }"),
];

/// Runs the scenario of a check several times and returns all observed values.
pub(crate) fn observe(check: &Check) -> Observed {
    let Some(measure) = &check.measure else { panic!("{}: nothing to measure", check.name) };
    let mut seen = Vec::new();
    let mut times = Vec::new();
    for nth in 0..RUNS {
        match observed(check, measure, &run(check, nth)) {
            Observed::Times(time) => times.extend(time),
            answer => seen.push(answer),
        }
    }
    if matches!(measure, Measure::CanHappen(_)) {
        return Observed::Answer(yes_or_no(seen.contains(&Observed::Answer("yes".into()))).into());
    }
    seen.dedup();
    match seen.pop() {
        None => Observed::Times(times),
        Some(answer) if seen.is_empty() && times.is_empty() => answer,
        Some(_) => panic!("{}: the answer depends on the seed", check.name),
    }
}

fn run(check: &Check, nth: u64) -> Run {
    let problem = |problem: &dyn std::fmt::Display| -> ! { panic!("{}: {problem}", check.name) };
    let is_set = |key: &str| check.scenario.lines().any(|line| line.split(' ').next() == Some(key));
    let defaults = DEFAULTS.iter().filter(|(key, _)| !is_set(key));
    let mut text: String = defaults.map(|(key, value)| format!("{key} = {value}\n")).collect();
    text += &check.scenario;
    let mut document = Document::parse(&text).unwrap_or_else(|problems| problem(&problems));
    let mut set = |path: &str, value: &str| {
        document.set(path, value).unwrap_or_else(|found| problem(&found));
    };
    set("seed", &(nth + 1).to_string());
    for (path, value) in &check.set {
        set(path, value);
    }
    for (path, ends) in &check.vary {
        let [first, last] = ends.each_ref().map(|end| end.parse::<Dur>().expect("a duration").as_micros());
        set(path, &format!("{}us", first + (last - first) * nth / (RUNS - 1)));
    }
    simulate(&document.scenario().unwrap_or_else(|problems| problem(&problems)))
}

fn observed(check: &Check, measure: &Measure, run: &Run) -> Observed {
    let answer = |answer: String| Observed::Answer(answer);
    match measure {
        Measure::Between([from, to]) => {
            let at = |event: &str| find(run, event).map(|at| at.as_micros() as f64 / 1e6);
            match (at(from), at(to)) {
                (Some(from), Some(to)) => Observed::Times(vec![to - from]),
                _ => answer("never".to_owned()),
            }
        }
        Measure::Lease(worker) => {
            let lease = run.facts.leases.iter().find(|lease| run.name(lease.worker) == worker);
            let lease = lease.unwrap_or_else(|| panic!("{}: {worker} gets no lock", check.name));
            Observed::Times(vec![lease.deadlines[0].until.since(lease.granted).as_micros() as f64 / 1e6])
        }
        Measure::Believes(worker) => {
            let holds = run.facts.beliefs.iter().any(|belief| run.name(belief.worker) == worker);
            answer(yes_or_no(holds).to_owned())
        }
        Measure::Happens(event) | Measure::CanHappen(event) => {
            answer(yes_or_no(find(run, event).is_some()).to_owned())
        }
        Measure::Grants(workers) => answer(grants(run, workers, |lease| match lease.token {
            Some(token) => format!(" {token}"),
            None => String::new(),
        })),
        Measure::Order(workers) => answer(grants(run, workers, |_| String::new())),
    }
}

fn yes_or_no(answer: bool) -> &'static str {
    if answer { "yes" } else { "no" }
}

/// Lists the grants to some workers.
fn grants(run: &Run, workers: &[String], more: impl Fn(&Lease) -> String) -> String {
    let leases =
        run.facts.leases.iter().filter(|lease| workers.iter().any(|name| name == run.name(lease.worker)));
    leases.map(|lease| run.name(lease.worker).to_owned() + &more(lease)).collect::<Vec<_>>().join(", ")
}

/// Returns the instant of an event such as `A acquired`. `n1 crashed > leader` is the first `leader`
/// after n1 has crashed, and `start` the start of the run.
fn find(run: &Run, path: &str) -> Option<SimTime> {
    let mut events = run.events.iter();
    let mut at = SimTime::ZERO;
    for event in path.split(" > ").filter(|event| *event != "start") {
        let (process, kind) =
            event.split_once(' ').map_or((None, event), |(process, kind)| (Some(process), kind));
        let kind: EventKind = EventKind::ALL
            .iter()
            .copied()
            .find(|known| known.name() == kind)
            .unwrap_or_else(|| panic!("no such event: {kind}"));
        let is_it =
            |event: &&Event| event.kind == kind && process.is_none_or(|name| run.name(event.process) == name);
        at = events.by_ref().find(is_it)?.at;
    }
    Some(at)
}
