//! Searches that run in another process, which gets only texts.

use document::Document;
use explore::{HarmfulTimeSearch, OddsSearch, Safety, SafetySearch, StripSearch, Vary};
use serde_json::{Value, json};

use crate::common::{nightly, story};

fn sent(value: &Value) -> Value {
    serde_json::from_str(&value.to_string()).unwrap()
}

/// Rebuilds a search from texts, advances the copy, and restores its result.
fn run_elsewhere(search: &mut StripSearch, runs: u64) {
    let document = Document::parse(&search.document().to_toml()).unwrap();
    let vary: Vary = search.vary().to_string().parse().unwrap();
    let mut copy = StripSearch::new(&document, &vary).unwrap().with_budget(search.budget());
    copy.advance(runs);
    search.restore(&sent(&copy.save_result())).unwrap();
    assert_eq!((search.strip(), search.is_over()), (copy.strip(), copy.is_over()));
}

#[test]
fn a_search_that_is_rebuilt_from_texts_gives_the_same_strip() {
    let first = story("kleppmann-gc-pause", &[]);
    let pause = first.scenario().unwrap().fault[0].id().to_owned();
    let vary: Vary = format!("fault.{pause}.for=9.001s..16s").parse().unwrap();
    let strips = [first.with_variant("fenced").unwrap(), first].map(|document| {
        // Complete, out of budget, and interrupted.
        [(u64::MAX, u64::MAX), (3_000, u64::MAX), (u64::MAX, 2)].map(|(budget, runs)| {
            let mut here = StripSearch::new(&document, &vary).unwrap().with_budget(budget);
            let mut there = here.clone();
            here.advance(runs);
            run_elsewhere(&mut there, runs);
            assert_eq!((here.strip(), here.is_over()), (there.strip(), runs > 2));
            here.strip()
        })
    });
    assert_ne!(strips[0][0], strips[1][0]);
}

#[test]
fn odds_are_the_same_if_their_strips_run_elsewhere() {
    let starts: Vary = "fault.gc.at=0s..3s".parse().unwrap();
    let lengths: Vary = "fault.gc.for=1s..60s".parse().unwrap();
    let searches = || {
        [OddsSearch::new(&nightly(), &starts, Some(&lengths)), OddsSearch::of_points(&nightly(), &lengths)]
    };
    for (mut here, mut there) in
        searches().map(Result::unwrap).into_iter().zip(searches().map(Result::unwrap))
    {
        here.finish();
        there.strips().into_iter().for_each(|search| run_elsewhere(search, u64::MAX));
        assert_eq!(there.odds().unwrap(), here.odds().unwrap());
    }
}

#[test]
fn the_harmful_time_is_the_same_if_its_rounds_run_elsewhere() {
    let starts: Vary = "fault.gc.at=0s..3s".parse().unwrap();
    let lengths = "0s..40s".parse().unwrap();
    let start = || HarmfulTimeSearch::for_lengths(&nightly(), "gc", Some(&starts), &lengths).unwrap();
    let (mut here, mut there) = (start(), start());
    while !here.advance(u64::MAX) {}
    let mut rounds = 0;
    while let parts = there.strip_round()
        && !parts.is_empty()
    {
        parts.into_iter().for_each(|search| run_elsewhere(search, u64::MAX));
        rounds += 1;
    }
    assert!(rounds > 1);
    assert_eq!(there.result(), here.result());
}

#[test]
fn safety_is_restored_and_other_values_are_refused() {
    let mut search = SafetySearch::new(&story("redis", &[]), 100_000).unwrap();
    while !search.advance(100) {}
    assert!(matches!(search.result(), Safety::Exposed { .. }));
    let protected = Safety::Protected(kernel::Span::from_millis(30_500));
    for safety in [search.result(), protected, Safety::Damaged, Safety::Unknown] {
        assert_eq!(Safety::restore(&sent(&safety.save())), Some(safety));
    }
    for wrong in
        [json!(null), json!(["protected"]), json!(["protected", -1]), json!(["exposed", 3, "A", 0, 1])]
    {
        assert_eq!(Safety::restore(&wrong), None, "{wrong}");
    }
}
