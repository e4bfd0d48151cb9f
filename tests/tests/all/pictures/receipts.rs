//! The store's receipts and its fence.

use fencepost_tests::layouts::{SIZES, options_for, receipt_defects};
use fencepost_tests::{cases, golden, played};
use kernel::{SimTime, Span};
use scenario::Run;
use timeline::{Flight, Frame, Hue, LabelStyle, Layout, MarkTone, Scene, describe_receipts, layout};

const STORY: &str = "double-charge";
const A: Hue = Hue::Worker(0);
const B: Hue = Hue::Worker(1);

fn picture(run: &Run) -> Layout {
    let frame = Frame::of(&run.focus);
    layout(&Scene::framed(run, &frame), &options_for(&frame, SIZES[2]))
}

fn receipts(layout: &Layout, are_repeats: bool) -> Vec<(&str, Hue)> {
    layout
        .receipts
        .iter()
        .filter(|one| (one.repeated > 0) == are_repeats)
        .map(|one| (&*one.text, one.hue))
        .collect()
}

#[test]
fn each_repeat_is_below_its_first_receipt_and_joined_to_it() {
    let layout = picture(&played(STORY, None, &[]).explained());
    assert_eq!(receipts(&layout, false), [("#1", A), ("#2", A), ("#3", A), ("#4", B), ("#5", B), ("#6", B)]);
    assert_eq!(receipts(&layout, true), [("#4", A), ("#5", A), ("#6", A)]);
    for repeat in layout.receipts.iter().filter(|one| one.repeated > 0) {
        let first = layout.receipts.iter().find(|one| one.text == repeat.text).unwrap().rect;
        assert!(first.contains(repeat.original.unwrap()) && first.bottom() < repeat.rect.y);
    }
    assert!(layout.data.iter().any(|bar| bar.is_damaged) && layout.data.iter().all(|bar| !bar.is_painted));
}

#[test]
fn only_a_worker_that_goes_on_has_a_bar_after_its_loss() {
    let times = |variant| {
        let layout = picture(&played(STORY, variant, &[]));
        layout
            .work_after_loss
            .iter()
            .map(|bar| [bar.x, bar.right()].map(|x| layout.scale.rounded_at(x)))
            .collect::<Vec<_>>()
    };
    assert_eq!(times(None), [[17_500, 23_500].map(SimTime::from_millis)]);
    for variant in ["stops", "fenced", "healthy"] {
        assert!(times(Some(variant)).is_empty(), "{variant}");
    }
}

#[test]
fn a_rejected_write_ends_on_the_raised_fence_and_leaves_no_receipt() {
    let layout = picture(&played(STORY, Some("fenced"), &[]).explained());
    let [low, high] = layout.fence_parts.iter().collect::<Vec<_>>()[..] else { panic!("{layout:?}") };
    assert_eq!(
        (low.token, high.token, layout.scale.rounded_at(high.rect.x)),
        (33, 34, SimTime::from_millis(13_100))
    );
    assert!(high.rect.y < low.rect.y);
    let rejected = layout.marks.iter().find(|mark| mark.tone == MarkTone::Stopped).unwrap();
    assert!((rejected.area().bottom() - high.rect.y).abs() < 0.01);
    assert_eq!(layout.receipts.len(), 6);
    assert!(layout.receipts.iter().all(|one| one.repeated == 0 && one.rect.y > high.rect.bottom()));
}

#[test]
fn a_replay_points_to_the_first_receipt() {
    let layout = picture(&played(
        STORY,
        None,
        &[("store.billing.kind", "external-api"), ("store.billing.idempotency.retention", "1h")],
    ));
    let target =
        |[.., end]: &[_; 4]| &*layout.receipts.iter().find(|one| one.rect.contains(*end)).unwrap().text;
    assert!(layout.replays.iter().map(target).collect::<Vec<_>>().ends_with(&["#6"]));
    assert_eq!(layout.receipts.len(), 6);
}

#[test]
fn writes_that_replace_each_other_keep_the_bar() {
    let update = r#"[{ acquire = "job" }, { read = "billing" }, { work = "12s" }, { write = "billing" }]"#;
    let lost_update =
        [("store", r#"[{ name = "billing", kind = "unfenced" }]"#), ("worker.A.program", update)];
    for run in [played("kleppmann-gc-pause", None, &[]), played(STORY, None, &lost_update)] {
        let layout = picture(&run);
        assert_eq!(layout.receipts.len(), 0);
        assert!(layout.data.iter().any(|bar| bar.is_damaged && bar.is_painted));
    }
}

#[test]
fn ten_thousand_writes_merge_and_their_one_duplicate_stays_visible() {
    let program = r#"[{ acquire = "job" }, { claim = "billing" }, { items = 10000, steps = [{ work = "2ms" }, { write = "billing" }] }]"#;
    let run = played(STORY, Some("stops"), &[("worker.A.program", program)]);
    let layout = picture(&run);
    assert_eq!(receipts(&layout, false), [("#1–5,147", A), ("#5,148–10,000", B)]);
    assert_eq!(receipts(&layout, true), [("#5,148", A)]);
    assert_eq!(receipt_defects(&run, &layout), [""; 0]);
}

#[test]
fn the_red_receipts_of_every_story_add_up_to_its_duplicates() {
    let mut partial_repeats = 0;
    for case in cases() {
        let run = case.run();
        partial_repeats +=
            run.facts.writes.iter().filter(|write| write.part.is_some() && write.duplicates > 0).count();
        for size in SIZES {
            let layout = layout(&Scene::of(&run), &options_for(&Frame::all(&run), size));
            assert_eq!(receipt_defects(&run, &layout), [""; 0], "{}", case.name());
        }
    }
    assert!(partial_repeats > 0);
}

#[test]
fn the_result_of_a_falling_write_waits_for_its_arrival() {
    let tells_result = |of: &Layout| {
        of.labels
            .iter()
            .any(|label| matches!(label.style, LabelStyle::MarkHarmful | LabelStyle::MarkPrevented))
            || of.marks.iter().any(|mark| mark.tone != MarkTone::Normal)
            || of.receipts.iter().any(|one| one.repeated > 0)
    };
    for variant in [None, Some("fenced")] {
        let run = played(STORY, variant, &[]).explained();
        let whole = picture(&run);
        let early = whole.before_arrival(Flight::of_deciding_write(&run, Span::ZERO).unwrap().write);
        assert!(tells_result(&whole) && !tells_result(&early));
        assert_eq!((receipts(&early, false), &early.beliefs), (receipts(&whole, false), &whole.beliefs));
    }
}

/// A's lease ends early, and B crashes before its first write.
fn stale_writes_without_repeats() -> Run {
    let faults = r#"[{ id = "j", kind = "clock-jump", on = "n1", at = "5.5s", by = "5s" },
        { id = "b", kind = "crash", on = "B", at = "5.9s" }]"#;
    played(STORY, None, &[("fault", faults)]).explained()
}

#[test]
fn each_item_has_a_receipt_or_an_empty_one() {
    let crashes = r#"[{ id = "a", kind = "crash", on = "A", at = "7s" }, { id = "b", kind = "crash", on = "B", at = "1s" }]"#;
    let run = played(STORY, None, &[("fault", crashes)]);
    let whole = layout(&Scene::of(&run), &options_for(&Frame::all(&run), SIZES[2]));
    assert_eq!(receipts(&whole, false), [("#1", A), ("#2", A)]);
    assert_eq!(
        whole.empty_receipts.iter().map(|one| &*one.text).collect::<Vec<_>>(),
        ["#3", "#4", "#5", "#6"]
    );
    for size in SIZES {
        let layout = layout(&Scene::of(&run), &options_for(&Frame::all(&run), size));
        assert!(!layout.empty_receipts.is_empty());
        assert!(
            layout
                .empty_receipts
                .iter()
                .all(|empty| layout.receipts.iter().all(|one| !one.rect.overlaps(&empty.rect)))
        );
    }
    // The rest of this job is still to come.
    assert_eq!(picture(&played(STORY, Some("healthy"), &[("duration", "7s")])).empty_receipts.len(), 0);
}

#[test]
fn receipts_without_a_repeat_get_no_label_of_damage() {
    let run = stale_writes_without_repeats();
    assert!(run.verdict.corrupting > 0 && run.verdict.duplicates == 0, "{:?}", run.verdict);
    let layout = picture(&run);
    let top = layout.receipts.first().unwrap().rect.y;
    assert!(layout.labels.iter().all(|label| label.style != LabelStyle::MarkHarmful || label.at.y < top));
}

#[test]
fn a_retry_has_another_label_than_a_stale_write() {
    let harmful = |run: &Run| -> Vec<String> {
        let layout = picture(run);
        let top = layout.receipts.first().unwrap().rect.y;
        let labels = layout
            .labels
            .into_iter()
            .filter(|label| label.style == LabelStyle::MarkHarmful && label.at.y < top);
        labels.map(|label| label.text).collect()
    };
    let slow = r#"[{ id = "slow", kind = "pause", on = "billing", at = "3s", for = "2500ms" }]"#;
    let resends =
        [("fault", slow), ("worker.A.store_timeout", "1s"), ("worker.A.on_store_timeout", "resend")];
    let run = played("playground", None, &resends).explained();
    assert!(run.facts.writes.iter().any(|write| write.stale && run.facts.follows_timeout(write)));
    let of_stale_writes = harmful(&played(STORY, None, &[]).explained());
    assert!(harmful(&run).iter().any(|text| !of_stale_writes.contains(text)), "{:?}", harmful(&run));
}

#[test]
fn the_sentences_are_those_of_the_golden_file() {
    let line = |story| format!("{story}: {}\n", describe_receipts(&Scene::of(&played(story, None, &[]))));
    golden::check("receipts.txt", &[STORY, "billing", "dynamodb", "none", "playground"].map(line).concat())
        .unwrap();
}
