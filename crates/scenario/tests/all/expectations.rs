//! Tests of expectations with a range of values.

use document::Document;
use scenario::expect::check_expectations;
use scenario::{simulate, story};

/// Reports of incidents round their figures: A's stale write arrives at 19.05 s.
#[test]
fn expected_values_can_be_ranges() {
    let written = Document::parse(story("billing").expect("the story exists").text).expect("it is valid");
    let mut document = written.with_variant("unfenced").expect("the variant exists");
    let expected = r#"[
      { verdict = { stale_accepted = "at least 1", duplicates = "4000..6000", longest_takeover = "about 10s" } },
      { write = { worker = "A", at = "about 20s", stale = true } },
      { write = { worker = "A", at = "at most 19s", stale = true } },
      { verdict = { duplicates = "at most 3" } },
    ]"#;
    document.set("expect", &expected.replace('\n', " ")).expect("the expectations are valid");
    let run = simulate(&document.scenario().expect("the document is valid"));
    let outcomes = check_expectations(&run);
    let what: Vec<(&str, bool)> =
        outcomes.iter().map(|outcome| (outcome.what.as_str(), outcome.ok)).collect();
    assert_eq!(
        what,
        [
            ("stale_accepted = 1 or more", true),
            ("duplicates = 4,000 to 6,000", true),
            ("longest_takeover = about 10 s", true),
            ("a write by A, at about 20 s, stale", true),
            ("a write by A, at 19 s or earlier, stale", false),
            ("duplicates = 3 or less", false),
        ]
    );
    assert_eq!(outcomes[5].got, "duplicates = 5,000");
}
