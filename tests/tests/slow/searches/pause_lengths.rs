//! The lengths of a pause that are safe, and those that do damage.

use explore::{HarmfulTimeSearch, LongestSafe};
use fencepost_tests::documents::document;
use kernel::Span;

#[test]
fn limits_do_not_depend_on_the_end_of_the_run() {
    let longest = |name, changes| LongestSafe::of(&document(name, changes), "a-pause").unwrap().length();
    assert_eq!(longest("external-api", &[]), Some(Span::from_millis(7_550)));
    assert_eq!(longest("redis", &[("lock.ttl", "20s")]), Some(Span::from_millis(17_550)));
}

/// These stores fail only for a narrow range of lengths.
#[test]
fn the_longest_safe_pause_is_below_every_harmful_one() {
    let slips = fencepost_tests::case("session-checked", Some("slips-through")).document;
    let limit = LongestSafe::of(&slips, "a-pause").unwrap();
    assert!(limit.length().unwrap() < Span::from_millis(8_890), "{limit}");
    let mut two_steps = fencepost_tests::case("sql", Some("two-steps")).document;
    two_steps.set("fault.a-pause.for", "30s").unwrap();
    let limit = LongestSafe::of(&two_steps, "a-pause").unwrap();
    assert!((7_000_000..=7_550_000).contains(&limit.length().unwrap().as_micros()), "{limit}");
}

#[test]
fn a_range_of_lengths_includes_that_of_the_document() {
    let document = fencepost_tests::case("sql", Some("two-steps")).document;
    let mut search =
        HarmfulTimeSearch::for_lengths(&document, "a-pause", None, &"1s..30s".parse().unwrap()).unwrap();
    while !search.advance(u64::MAX) {}
    let harmful = |(length, time): &(Span, Span)| *length == Span::from_millis(9_250) && *time > Span::ZERO;
    assert!(search.result().by_length.iter().any(harmful));
}
