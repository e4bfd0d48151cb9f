//! Compares the intervals that `explore` proves with single runs, for random faults of all kinds in
//! all built-in scenarios.
//!
//! A failure prints its seed. To repeat it: `SEED=n cargo test --test slow proven::`.
//! `CASES=20000` examines that many faults, starting with `SEED`.

use std::env;

use document::model::{At, FaultKind};
use document::{Document, Dur, Path, Value};
use explore::{Interval, Outcome, StripSearch, Vary};
use fencepost_tests::sweeps;
use fencepost_tests::{ScenarioCase, cases};
use kernel::{Rng, Span, Stream};
use scenario::topology::plan;
use scenario::{Trial, VerdictNumber};

use crate::sampling::sample;

/// Number of faults in the fixed sweep, and for all the work of `cargo xtask test laws`.
const CASES: u64 = 200;
const CASES_DEEP: u64 = 1_000;
/// Number of simulations of a search. They prove a part of the range.
const RUNS: u64 = 24;
/// Number of values that are compared with single runs, for each fault.
const VALUES: u64 = 24;

#[test]
fn values_in_proven_intervals_have_the_proven_outcome() {
    let number = |variable| env::var(variable).ok().map(|text| text.parse::<u64>().unwrap());
    let (first, all) = (number("SEED").unwrap_or(0), number("CASES"));
    let all =
        all.unwrap_or(if env::var("SEED").is_ok() { 1 } else { sample(sweeps::count_of(CASES), CASES_DEEP) });
    let scenarios = cases();
    let (mut compared, mut wrong) = (0, Vec::new());
    for seed in first..first + all {
        let mut rng = Rng::new(Stream::new(seed, 13_002, 0));
        let Some((name, document, vary)) = random_fault(&scenarios, &mut rng) else { continue };
        match compare(&document, &vary, &mut rng) {
            Ok(values) => compared += values,
            Err(difference) => wrong.push(format!("SEED={seed}: {name}, {vary}: {difference}")),
        }
    }
    assert!(wrong.is_empty(), "{} of {all} faults:\n{}", wrong.len(), wrong.join("\n"));
    println!("{compared} values");
    assert!(all < sweeps::count_of(CASES) || compared > 10 * all, "only {compared} values");
}

/// These faults strike no process. The outcome is the same at both ends of a range and another one
/// between them.
#[test]
fn faults_of_links_and_clocks_are_not_proven_from_the_ends() {
    for text in [DUPLICATE_BETWEEN_MESSAGES, CLOCK_OF_A_SHARED_HOST] {
        let document = Document::parse(text).unwrap();
        let vary = "fault.f.at=0s..19s".parse().unwrap();
        let mut rng = Rng::new(Stream::new(1, 13_003, 0));
        let strip = explore::Strip::of(&document, &vary).unwrap();
        let safe = strip.share(Outcome::Safe);
        assert!(0.0 < safe && safe < 1.0, "{safe}");
        for _ in 0..2_000 {
            check_value(&document, &vary, strip.intervals(), &mut rng).unwrap();
        }
    }
}

/// The probes of a host rest until a fault begins, and then continue in their old rhythm.
#[test]
fn the_phase_of_a_health_check_is_proven() {
    let mut document = Document::parse(HEALTH_CHECK).unwrap();
    for (vary, drifts) in
        [("fault.f.at=1s..7s", "false"), ("fault.f.at=1s..7s", "true"), ("fault.f.for=3s..6s", "false")]
    {
        document.set("fault.g.enabled", drifts).unwrap();
        let vary: Vary = vary.parse().unwrap();
        let mut rng = Rng::new(Stream::new(1, 13_004, 0));
        let strip = explore::Strip::of(&document, &vary).unwrap();
        assert!(strip.proven() == 1.0, "{vary}: {}", strip.proven());
        let first = strip.intervals()[0].assessment;
        assert!(strip.intervals().iter().any(|interval| interval.assessment != first));
        for _ in 0..300 {
            check_value(&document, &vary, strip.intervals(), &mut rng).unwrap();
        }
    }
}

const HEALTH_CHECK: &str = r#"
version = 1
title = "A partition that is about as long as a suspicion"
duration = "30s"
lock = { kind = "consul", lock_delay = "0s" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", program = [{ acquire = "job" }, { read = "db" }, { items = 4, steps = [{ work = "4s" }, { write = "db" }] }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
]
fault = [
  { id = "f", kind = "partition", from = "A", to = "lock", at = "2.3s", for = "4.5s" },
  { id = "g", kind = "clock-drift", on = "n1", ppm = "5 %", at = "3.5s" },
]
"#;

const DUPLICATE_BETWEEN_MESSAGES: &str = r#"
version = 1
title = "A duplication between two messages"
duration = "20s"
network = { delay = "20us", link = [{ from = "workers", to = "stores", delay = "50ms" }] }
lock = { kind = "redis", ttl = "10s" }
store = [{ name = "billing", kind = "external-api" }]
fault = [{ id = "f", kind = "duplicate", from = "A", to = "billing", both_ways = false, chance = "1/1", at = "1s", for = "1s" }]

[[worker]]
name = "A"
margin = "2s"
renew = { every = "3s", timeout = "500ms" }
program = [
  { acquire = "job" },
  { items = 3, steps = [{ work = "3s" }, { write = "billing", effects = 5000 }] },
  { release = "job" },
]
"#;

const CLOCK_OF_A_SHARED_HOST: &str = r#"
version = 1
title = "A clock that two workers share"
duration = "30s"
network = { delay = "20us" }
lock = { kind = "redis", ttl = "10s" }
store = [{ name = "billing", kind = "unfenced" }]
fault = [{ id = "f", kind = "clock-jump", on = "h", by = "9s", at = "1s" }]

[[worker]]
name = "idle"
host = "h"
start = "28s"
program = [{ work = "1s" }]

[[worker]]
name = "B"
host = "h"
margin = "2s"
start = "3s"
renew = { every = "3s", timeout = "500ms", clock = "wall" }
program = [
  { acquire = "job" },
  { items = 3, steps = [{ work = "2s" }, { check = "stop-time" }, { write = "billing", effects = 5000 }] },
  { release = "job" },
]
"#;

/// Returns a scenario's name, its document with a random fault, and a duration of the fault.
fn random_fault(scenarios: &[ScenarioCase], rng: &mut Rng) -> Option<(String, Document, Vary)> {
    let case = pick(rng, scenarios);
    let mut document = case.document.clone();
    let scenario = document.scenario().unwrap();
    let duration = scenario.duration.0;
    let span = |rng: &mut Rng| Dur(Span::from_millis(rng.below(duration.as_micros() / 1_000)));
    let own: Vec<_> =
        scenario.fault.iter().filter(|fault| matches!(fault.at(), At::Instant(_))).cloned().collect();
    let id = if own.is_empty() || rng.below(3) > 0 {
        let members = plan(&scenario).0.members;
        let (kind, on) = (*pick(rng, &FaultKind::ALL), pick(rng, &members).name.clone());
        document.add_fault(kind, &on, span(rng), span(rng)).ok()?
    } else {
        pick(rng, &own).id().to_owned()
    };
    let at = |key: &str| format!("fault.{id}.{key}");
    document.set_value(&at("enabled"), Value::Boolean(true)).ok()?;
    document.scenario().ok()?;
    let keys: Vec<_> =
        ["at", "for", "extra"].into_iter().filter(|key| document.at(&at(key)).is_some()).collect();
    let vary = Vary { path: Path::parse(&at(pick::<&str>(rng, &keys))), from: Span::ZERO, to: duration };
    Some((case.name(), document, vary))
}

fn pick<'a, T>(rng: &mut Rng, among: &'a [T]) -> &'a T {
    &among[rng.below(among.len() as u64) as usize]
}

/// Returns the number of values that were compared.
fn compare(document: &Document, vary: &Vary, rng: &mut Rng) -> Result<u64, String> {
    let mut search = StripSearch::new(document, vary).map_err(|problems| problems.to_string())?;
    search.advance(RUNS);
    let strip = search.strip();
    let proven: Vec<Interval> =
        strip.intervals().iter().filter(|interval| !interval.is_unexamined()).copied().collect();
    for _ in 0..VALUES {
        check_value(document, vary, &proven, rng)?;
    }
    Ok(VALUES)
}

/// Runs a random value of a random interval.
fn check_value(
    document: &Document,
    vary: &Vary,
    intervals: &[Interval],
    rng: &mut Rng,
) -> Result<(), String> {
    let interval = pick(rng, intervals);
    let value = interval.from() + Span::from_millis(rng.below(interval.count()));
    let mut document = document.clone();
    let value = Dur(value).to_string();
    document.set(&vary.path, &value).map_err(|problem| problem.to_string())?;
    let Ok(scenario) = document.scenario() else {
        let is_invalid = interval.outcome == Outcome::Invalid;
        return if is_invalid { Ok(()) } else { Err(format!("{value} is invalid")) };
    };
    let judged = Trial::new(&scenario).settle();
    let verdict = judged.verdict;
    let (least, most) = (interval.least.min(verdict), interval.most.max(verdict));
    let differs = |number: &&VerdictNumber| {
        number.of(&least) != number.of(&interval.least) || number.of(&most) != number.of(&interval.most)
    };
    match VerdictNumber::ALL.iter().find(differs) {
        _ if Outcome::of_settled(&judged) != interval.outcome => {
            Err(format!("{value} is {:?} instead of {:?}", Outcome::of_settled(&judged), interval.outcome))
        }
        _ if Some(judged.assessment) != interval.assessment => {
            Err(format!("{value} is {:?} instead of {:?}", judged.assessment, interval.assessment))
        }
        Some(number) => Err(format!(
            "{value}: {} is {:?}, not between {:?} and {:?}",
            number.name(),
            number.of(&verdict),
            number.of(&interval.least),
            number.of(&interval.most)
        )),
        None => Ok(()),
    }
}
