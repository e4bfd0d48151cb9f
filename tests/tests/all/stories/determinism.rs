//! Tests that a scenario always gives the same trace: in repeated runs, and after writing and
//! parsing the document. `wasm.rs` compares the same golden digests in Node and in browsers.

use document::Document;
use fencepost_tests::{cases, digests, golden};
use scenario::simulate;

#[test]
fn the_digests_are_the_golden_ones() {
    golden::check("digests.txt", &digests()).unwrap_or_else(|difference| panic!("{difference}"));
}

#[test]
fn played_twice_it_is_the_same() {
    for case in cases() {
        let (one, other) = (case.run(), case.run());
        assert!(one.trace_lines().eq(other.trace_lines()), "{}", case.name());
        assert_eq!((&one.facts, &one.verdict), (&other.facts, &other.verdict), "{}", case.name());
        assert_eq!((&one.events, &one.headline), (&other.events, &other.headline), "{}", case.name());
    }
}

/// Links and saved files must give the same run as the original document.
#[test]
fn a_document_written_out_and_read_again_plays_the_same() {
    for case in cases() {
        let mut edited = case.document.clone();
        // The edit changes nothing, but makes `to_toml` write the document instead of returning the
        // original text.
        let horizon = edited.get("duration").expect("the scenario has a horizon");
        edited.set("duration", &horizon).expect("the value is valid");
        let again = Document::parse(&edited.to_toml()).unwrap_or_else(|problems| panic!("{problems}"));
        assert_eq!(again, case.document, "{}", case.name());
        let scenario = again.scenario().unwrap_or_else(|problems| panic!("{problems}"));
        assert_eq!(simulate(&scenario).digest(), case.run().digest(), "{}", case.name());
    }
}

/// Different seeds must give different traces; otherwise, equal digests would prove little.
#[test]
fn another_seed_is_another_history() {
    let seeds =
        ["1", "2", "3"].map(|seed| fencepost_tests::played("billing", None, &[("seed", seed)]).digest());
    assert!(seeds[0] != seeds[1] && seeds[1] != seeds[2]);
}
