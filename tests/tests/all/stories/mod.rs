//! Tests the built-in scenarios: their own expectations, and independent checks of their results.

mod anchors;
mod billing;
mod cases;
mod chapters;
mod determinism;
mod edge_cases;
mod golden;
mod keys;
mod lessons;
mod links;
mod renaming;
mod run;
mod same_database;
mod services;
mod sidecar;
mod stores;
mod variants;

use fencepost_tests::cases;
use scenario::expect::check_expectations;

/// The CI step `stories` runs the same checks with the command line.
#[test]
fn every_story_and_every_variant_is_as_its_document_expects() {
    let mut failures = Vec::new();
    for case in cases() {
        let run = case.run();
        assert!(!run.scenario.expect.is_empty(), "{} has no expectations", case.name());
        let failed = check_expectations(&run).into_iter().filter(|outcome| !outcome.ok);
        failures
            .extend(failed.map(|outcome| format!("{}: {}, but {}", case.name(), outcome.what, outcome.got)));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Includes scenarios without stores, tokens or servers.
#[test]
fn every_story_and_every_variant_can_be_drawn() {
    for case in cases() {
        let scenario = case.document.scenario().unwrap_or_else(|problems| panic!("{problems}"));
        let marks = fencepost_tests::benchmarks::play_and_layout(&scenario);
        assert!(marks > 0 || scenario.store.is_empty(), "{} has no marks", case.name());
    }
}

/// Makes sure that expectations can fail.
#[test]
fn an_expectation_that_is_wrong_fails() {
    let run = fencepost_tests::played("billing", None, &[("store.billing.kind", "unfenced")]);
    let failed: Vec<_> = check_expectations(&run).into_iter().filter(|outcome| !outcome.ok).collect();
    assert!(failed.iter().any(|outcome| outcome.what.contains("stale_accepted")), "{failed:?}");
}

/// Event names in reports must be valid in the `expect` section of a document.
#[test]
fn every_event_can_be_expected_by_its_kind() {
    for case in cases() {
        let run = case.run();
        let mut document = case.document.clone();
        for event in &run.events {
            let kind = event.kind.name();
            document.set("expect.0", &format!("{{ event = {{ kind = \"{kind}\" }} }}")).expect(kind);
            let scenario = document.scenario().unwrap_or_else(|problems| panic!("{problems}"));
            let expected = scenario.expect[0].event.as_ref().and_then(|event| event.kind);
            assert_eq!(expected, Some(event.kind), "{kind} of {}", case.name());
        }
    }
}
