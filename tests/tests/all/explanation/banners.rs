//! The banner speaks of its own run. `tests/golden/banners.txt` has the wording.

use fencepost_tests::{cases, golden, played};
use scenario::{Banner, Colour, Move, Run};

const FIRST: &str = "kleppmann-gc-pause";
const NO_LESSON: (&str, &str) = ("step", "[]");
const FENCE: (&str, &str) = ("store.storage.kind", "fenced-row");

fn run(story: &str, edits: &[(&str, &str)]) -> Run {
    played(story, None, edits).explained()
}

fn line(what: &str, Banner { colour, headline, cause, details, .. }: Banner) -> String {
    let details: String = details.iter().map(|detail| format!("  ({detail})\n")).collect();
    format!("{what}, {colour:?}: {headline}\n  {cause}\n{details}")
}

#[test]
fn the_colour_rates_only_this_run() {
    let colour = |story, edits| played(story, None, edits).banner(Move::Opened).colour;
    assert_eq!(colour(FIRST, &[]), Colour::Red);
    assert_eq!(colour(FIRST, &[FENCE]), Colour::Green);
    // Another pause would do damage here, and the fence has nothing to stop.
    assert_eq!(colour(FIRST, &[("fault.gc.for", "1s")]), Colour::Neutral);
    assert_eq!(colour(FIRST, &[FENCE, ("fault.gc.for", "1s")]), Colour::Neutral);
    assert_eq!(colour("playground", &[]), Colour::Neutral);
    // The run ends during the pause.
    assert_eq!(colour(FIRST, &[("fault.gc.for", "60s")]), Colour::Amber);
    assert_eq!(colour("billing", &[("fault.a-pause.for", "7.5s")]), Colour::Amber);
}

#[test]
fn a_store_that_stops_a_repeated_write_is_green() {
    let slow_store =
        ("fault", r#"[{ id = "slow", kind = "pause", on = "billing", at = "3.9s", for = "1.5s" }]"#);
    let keys = ("store.billing.idempotency.retention", "24h");
    let colours = [&[NO_LESSON, slow_store][..], &[NO_LESSON, slow_store, keys]]
        .map(|edits| played("external-api", None, edits).banner(Move::Opened).colour);
    assert_eq!(colours, [Colour::Red, Colour::Green]);
}

#[test]
fn the_test_of_the_causes_changes_only_the_sentence_and_a_move_only_the_details() {
    let mut texts = String::new();
    for case in cases().into_iter().filter(|case| case.variant.is_none()) {
        let run = case.run();
        let first = run.banner(Move::Opened);
        assert_eq!(first.colour == Colour::Red, run.assessment.is_unsafe);
        let run = run.explained();
        let selections = run.topology.faults.iter().map(|fault| (&*fault.id, Move::Selected(&fault.id)));
        for (what, latest) in std::iter::once((&*case.name(), Move::Opened)).chain(selections) {
            let banner = run.banner(latest);
            assert_eq!((banner.colour, &banner.headline), (first.colour, &first.headline), "{what}");
            assert_eq!(banner.cause, run.banner(Move::Opened).cause, "{what}");
            assert!(!banner.cause.contains(". "), "{}", banner.cause);
            texts += &line(what, banner);
        }
        texts.push('\n');
    }
    let before = run(FIRST, &[]);
    for edit in [
        FENCE,
        ("fault.gc.for", "5s"),
        ("fault.gc.at", "4s"),
        ("lock.ttl", "11s"),
        ("lock.ttl", "20s"),
        ("title", "T"),
    ] {
        texts += &line(
            &format!("{FIRST} with {}={}", edit.0, edit.1),
            run(FIRST, &[edit]).banner(Move::Edited(&before)),
        );
    }
    golden::check_file(&golden::path("banners.txt"), &texts).unwrap();
}

#[test]
fn the_result_before_an_edit_is_a_detail_and_only_if_it_differs() {
    let before = run("redis", &[]);
    let quotations = |edit| {
        let banner = run("redis", &[edit]).banner(Move::Edited(&before));
        assert!(!banner.cause.contains(&before.focus.summary));
        banner.details.iter().filter(|detail| detail.contains(&before.focus.summary)).count()
    };
    assert_eq!([("fault.a-pause.at", "0.9s"), ("fault.a-pause.for", "1s")].map(quotations), [0, 1]);
}

#[test]
fn the_move_of_a_fault_leaves_the_banner_its_reason() {
    let (before, moved) = (run("billing", &[]), run("billing", &[("fault.n1-dies.at", "45s")]));
    let [selected, edited] =
        [Move::Selected("n1-dies"), Move::Edited(&before)].map(|latest| moved.banner(latest));
    assert_eq!([&selected.cause, &edited.cause], [&before.banner(Move::Opened).cause; 2]);
    assert_eq!(selected.details, [moved.answer_about("n1-dies").unwrap()]);
    assert_eq!(edited.details, [moved.answer_since(&before).unwrap()]);
}
