//! A trial that folds each record once has the facts and the regions of one that folds its whole trace each time.

use document::model::{At, Scenario};
use document::{Document, FaultKey, Path};
use fencepost_tests::cases;
use kernel::{SimTime, observe};
use scenario::Trial;

use super::draw::Kind;
use super::for_seeds;
use crate::sampling::sample;

#[test]
fn a_random_world_has_the_same_facts() {
    for_seeds(Kind::Any, sample(200, 3_000), |seed, world| {
        compare(&Document::parse(&world.text).unwrap(), seed)
    });
}

#[test]
fn a_story_or_a_case_has_the_same_facts() {
    cases().iter().zip(0..).for_each(|(case, seed)| compare(&case.document, seed));
}

fn both(scenario: &Scenario) -> [Trial; 2] {
    [Trial::new(scenario), Trial::new(scenario).with_whole_folds()]
}

fn compare(document: &Document, seed: u64) {
    let scenario = document.scenario().unwrap();
    let (title, count) = (&scenario.title, 3 + seed % 17);

    let [mut kept, mut whole] = both(&scenario);
    for nth in 0..count {
        let [facts, expected] = [&mut kept, &mut whole].map(|trial| {
            trial.run_until(SimTime::ZERO + scenario.duration.0.scaled(nth, count));
            trial.result().map(|run| run.facts)
        });
        assert!(facts == expected, "{title}: other facts at {}", whole.now());
    }
    assert!(kept.settle_early() == whole.settle_early(), "{title}");

    let fixed = scenario.fault.iter().filter(|fault| fault.enabled());
    for fault in fixed.take(2) {
        let At::Instant(start) = fault.at() else { continue };
        let varied = document.scenario_varying(&Path::fault(fault.id(), FaultKey::AT)).unwrap();
        let [kept, whole] = both(&varied).map(|mut trial| {
            trial.run_until(SimTime::ZERO + start.0.scaled(1, 2));
            observe(|| trial.settle_early())
        });
        assert!(
            kept == whole,
            "{title}, with a varied start of {}: {:?} instead of {:?}",
            fault.id(),
            kept.1,
            whole.1
        );
    }
}
