//! Repeats the runs of real programs in `tests/availability/measured.tsv` with their presets.

use document::Document;
use document::lint::Rule;
use document::model::Scenario;
use scenario::facts::Loss;
use scenario::{Run, simulate};

const MEASURED: &str = include_str!("../../../availability/measured.tsv");

/// Seconds between the start of a run and the last renewal before its fault.
const RENEWED: f64 = 20.0;

/// Runs in which the next leader does not start when the model says. The README gives the reasons.
const OTHER_TAKEOVER: &[&str] = &[
    "patroni-blackhole-12s-phase9.5",
    "patroni-pause-45s-phase5",
    "patroni-refused-45s-phase5",
    "patroni-term-phase0.5",
    "patroni-term-phase5",
    "patroni-term-phase9.5",
];

/// A line of the recording. Times are seconds after the start of the fault.
struct Measured {
    name: &'static str,
    document: Document,
    begins: f64,
    is_lost: Option<bool>,
    stopped: Option<f64>,
    /// The worker that leads after A's fault or loss, and from when.
    next: Option<(&'static str, f64)>,
}

fn measured() -> impl Iterator<Item = Measured> {
    MEASURED.lines().skip(1).map(|line| {
        let fields: Vec<&str> = line.split('\t').collect();
        let [name, software, fault, affects, size, phase, outcome, _, stopped, b_holds, a_again] = fields[..]
        else {
            panic!("expected 11 fields: {line}")
        };
        let number = |text: &str| text.parse::<f64>().ok();
        let client = software.split(' ').next().unwrap().to_lowercase();
        // Nothing restarted the Kubernetes programs in the recorded runs.
        let restarts = if client == "patroni" { "" } else { ", on_lock_loss = \"stop\"" };
        let (lock, slow_for) = match &*client {
            "patroni" => (r#"kind = "etcd", nodes = ["n1"], ttl = "30s""#, 60),
            _ => (r#"kind = "kubernetes""#, 40),
        };
        let from = if affects == "A" { "A" } else { "workers" };
        let link = format!(r#"from = "{from}", to = "lock", both_ways = true"#);
        let fault = match fault {
            "blackhole" => format!(r#"kind = "partition", {link}, for = "{size}s""#),
            "refused" => format!(r#"kind = "partition", mode = "refused", {link}, for = "{size}s""#),
            "latency" => {
                let one_way = number(size).unwrap() / 2.0;
                format!(r#"kind = "delay", {link}, extra = "{one_way}s", for = "{slow_for}s""#)
            }
            "pause" => format!(r#"kind = "pause", on = "A", for = "{size}s""#),
            "kill" => r#"kind = "crash", on = "A""#.to_owned(),
            "term" => r#"kind = "terminate", on = "A""#.to_owned(),
            _ => panic!("unknown fault: {line}"),
        };
        let begins = RENEWED + number(phase).unwrap();
        let text = format!(
            r#"version = 1
title = "{name}"
duration = "120s"
lock = {{ {lock} }}
fault = [{{ id = "f", at = "{begins:.1}s", {fault} }}]
worker = [
  {{ name = "A", client = "{client}"{restarts}, program = [{{ acquire = "lead" }}, {{ work = "300s" }}] }},
  {{ name = "B", extends = "A", start = "500ms" }},
]
"#
        );
        Measured {
            name,
            document: Document::parse(&text).unwrap(),
            begins,
            is_lost: (outcome != "-").then_some(outcome == "lost"),
            stopped: number(stopped),
            next: number(b_holds).map(|at| ("B", at)).or(number(a_again).map(|at| ("A", at))),
        }
    })
}

impl Measured {
    fn run(&self, seed: u64) -> Run {
        simulate(&Scenario { seed, ..self.document.scenario().unwrap() })
    }

    fn seconds(&self, at: kernel::SimTime) -> f64 {
        at.as_micros() as f64 / 1e6 - self.begins
    }
}

#[test]
fn leaders_keep_or_lose_the_lock_as_the_real_ones() {
    let (mut runs, mut different) = (0, Vec::new());
    for real in measured() {
        let Some(is_lost) = real.is_lost else { continue };
        runs += 1;
        let stopped = real.run(1).facts.beliefs[0].ended.map(|(at, _)| real.seconds(at));
        let is_in_time = stopped.zip(real.stopped).is_none_or(|(model, real)| (model - real).abs() <= 0.25);
        if stopped.is_some() != is_lost || !is_in_time {
            different.push(format!("{}: {stopped:?} instead of {:?}", real.name, real.stopped));
        }
    }
    assert_eq!(runs, 76);
    assert!(different.is_empty(), "{different:#?}");
}

/// The real time must lie within 1 s of the range of 200 seeds.
#[test]
fn the_next_leader_starts_as_the_real_one() {
    let mut different = Vec::new();
    for real in measured() {
        let Some((worker, at)) = real.next else { continue };
        let (mut first, mut last) = (f64::INFINITY, f64::NEG_INFINITY);
        let agrees = (1..=200).any(|seed| {
            let run = real.run(seed);
            let next = run.facts.beliefs.get(1).filter(|next| run.topology.name(next.worker) == worker);
            if let Some(model) = next.map(|next| real.seconds(next.from)) {
                (first, last) = (first.min(model), last.max(model));
            }
            (first - 1.0..=last + 1.0).contains(&at)
        });
        if agrees == OTHER_TAKEOVER.contains(&real.name) {
            different.push(format!("{}: {worker} after {at} s, model {first:.1} to {last:.1} s", real.name));
        }
    }
    assert!(different.is_empty(), "{different:#?}");
}

fn named(name: &str) -> Measured {
    measured().find(|real| real.name == name).unwrap()
}

#[test]
fn a_release_after_the_deadline_makes_the_scheduler_stop_too_late() {
    for (name, is_late) in [("scheduler", true), ("controller-manager", false)] {
        let Measured { document, .. } = named(&format!("{name}-blackhole-30s-phase1.0-only-a"));
        let findings = document.lint(&document.scenario().unwrap());
        let late = findings.iter().find(|finding| finding.rule == Rule::LateStop);
        assert_eq!(late.is_some_and(|late| !late.fix.is_empty()), is_late, "{name}");
    }
}

#[test]
fn a_leader_that_stops_without_a_release_has_not_lost_the_lock() {
    let run = named("controller-manager-term-phase1.0").run(1);
    assert!(matches!(run.facts.beliefs[0].ended, Some((_, Loss::Abandoned))));
    assert_eq!(run.verdict.spurious_losses, 0);
}

#[test]
fn patroni_takes_back_the_same_grant() {
    let run = named("patroni-refused-12s-phase9.5").run(1);
    assert_eq!((run.facts.leases.len(), run.facts.beliefs.len()), (1, 2));
}
