//! A trial that skips quiet rounds of heartbeats equals one that simulates them.

use document::model::{At, Scenario};
use document::{Document, FaultKey, Path};
use fencepost_tests::cases;
use kernel::{SimTime, Span, Trace, World, observe};
use scenario::Trial;
use scenario::topology::plan;

use super::draw::Kind;
use super::for_seeds;
use crate::sampling::sample;

#[test]
fn skips_change_no_result_of_a_random_world() {
    let mut with_skips = 0;
    let count = sample(600, 6_000);
    for_seeds(Kind::Any, count, |seed, world| {
        with_skips += u64::from(compare(&Document::parse(&world.text).unwrap(), seed));
    });
    assert!(with_skips > count / 10, "only {with_skips} of {count} scenarios skip a round");
}

#[test]
fn skips_change_no_result_of_a_story_or_a_case() {
    let with_skips = cases().iter().zip(0..).filter(|(case, seed)| compare(&case.document, *seed)).count();
    assert!(with_skips > 30, "only {with_skips} scenarios skip a round");
}

/// Compares the two trials of a document. Returns true if its run has rounds to skip.
fn compare(document: &Document, seed: u64) -> bool {
    let scenario = document.scenario().unwrap();
    if scenario.lock.log().is_none() {
        return false;
    }
    let both = |trial: Trial| [trial.clone(), trial.without_skips()];
    let title = &scenario.title;

    let [skipping, plain] = both(Trial::new(&scenario)).map(|mut trial| trial.settle_early());
    assert!(skipping == plain, "{title}: {:?} instead of {:?}", skipping.0, plain.0);

    // A snapshot can be taken, and a budget can end, at any instant.
    let part = |of: u64| of * (1 + seed % 17) / 19;
    let snapshot = SimTime::from_micros(part(scenario.duration.as_micros()));
    let [skipping, plain] = both(Trial::with_budget(&scenario, part(plain.0.steps))).map(|mut trial| {
        trial.run_until(snapshot);
        (trial.steps(), trial.settle_with_facts())
    });
    assert!(skipping == plain, "{title}, with a budget: {:?} instead of {:?}", skipping.1.0, plain.1.0);

    for fault in scenario.fault.iter().filter(|fault| fault.enabled() && matches!(fault.at(), At::Instant(_)))
    {
        let varied = document.scenario_varying(&Path::fault(fault.id(), FaultKey::AT)).unwrap();
        let [skipping, plain] = both(Trial::new(&varied)).map(|trial| observe(|| trial.settle()));
        assert_eq!(skipping, plain, "{title}, with a varied start of {}", fault.id());
    }
    skips_a_round(&scenario)
}

fn skips_a_round(scenario: &Scenario) -> bool {
    let (mut world, end) =
        (World::new(plan(scenario).1), SimTime::ZERO + scenario.duration.0.min(Span::from_secs(60)));
    while actors::skip_quiet_rounds(&mut world, end, u64::MAX) == 0 {
        if !actors::step(&mut world, end, &mut Trace::off()) {
            return false;
        }
    }
    true
}
