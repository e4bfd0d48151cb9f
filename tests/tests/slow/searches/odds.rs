//! The share of unsafe starts and the longest safe length of a story's pause.

use explore::{OddsSearch, Outcome};
use fencepost_tests::case;
use kernel::Span;

/// Returns the unsafe starts in tenths of a percent, the longest safe length, and whether a longer one is unsafe.
fn odds(story: &str, store_kind: &str) -> (u64, Option<Span>, bool) {
    let mut document = case(story, None).document;
    document.switch(&document.fence_switch().unwrap().path, store_kind).unwrap();
    let scenario = document.scenario().unwrap();
    let vary = format!("fault.{}.at=0s..{}", scenario.fault[0].id(), scenario.duration).parse().unwrap();
    let mut search = OddsSearch::new(&document, &vary, None).unwrap();
    search.finish();
    let odds = search.odds().unwrap();
    let safe = odds.longest_safe.as_ref().unwrap();
    let rounded = safe.length().map(|length| Span::from_millis((length.as_micros() + 5_000) / 10_000 * 10));
    ((odds.share(Outcome::Harm) * 1_000.0).round() as u64, rounded, safe.harmful.is_some())
}

#[test]
fn some_starts_of_a_long_pause_are_unsafe_without_a_fence() {
    assert_eq!(odds("kleppmann-gc-pause", "unfenced"), (100, Some(Span::from_secs(10)), true));
    assert_eq!(odds("lab", "unfenced"), (114, Some(Span::from_millis(7_950)), true));
}

#[test]
fn no_start_is_unsafe_with_a_fence() {
    assert_eq!(odds("kleppmann-gc-pause", "fenced-row"), (0, Some(Span::from_secs(15)), false));
    assert_eq!(odds("lab", "fenced-row"), (0, Some(Span::from_secs(20)), false));
}
