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
        .receipts()
        .filter(|one| (one.repeated > 0) == are_repeats)
        .map(|one| (&*one.text, one.hue))
        .collect()
}

#[test]
fn each_repeat_is_below_its_first_receipt_and_joined_to_it() {
    let layout = picture(&played(STORY, None, &[]).explained());
    assert_eq!(receipts(&layout, false), [("#1", A), ("#2", A), ("#3", A), ("#4", B), ("#5", B), ("#6", B)]);
    assert_eq!(receipts(&layout, true), [("#4", A), ("#5", A), ("#6", A)]);
    for repeat in layout.receipts().filter(|one| one.repeated > 0) {
        let first = layout.receipts().find(|one| one.text == repeat.text).unwrap().rect;
        assert!(first.contains(repeat.original.unwrap()) && first.bottom() < repeat.rect.y);
    }
    assert!(layout.data.iter().any(|bar| bar.is_damaged) && layout.data.iter().all(|bar| !bar.is_painted()));
}

#[test]
fn only_a_worker_that_goes_on_has_a_bar_after_its_loss() {
    let times = |variant| {
        let layout = picture(&played(STORY, variant, &[]));
        layout
            .work_after_loss()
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
    let [low, high] = layout.fence_parts().collect::<Vec<_>>()[..] else { panic!("{layout:?}") };
    assert_eq!(
        (low.token, high.token, layout.scale.rounded_at(high.rect.x)),
        (33, 34, SimTime::from_millis(13_100))
    );
    assert!(high.rect.y < low.rect.y);
    let rejected = layout.marks.iter().find(|mark| mark.tone == MarkTone::Stopped).unwrap();
    assert!((rejected.area().bottom() - high.rect.y).abs() < 0.01);
    assert_eq!(layout.receipts().count(), 6);
    assert!(layout.receipts().all(|one| one.repeated == 0 && one.rect.y > high.rect.bottom()));
}

#[test]
fn a_replay_points_to_the_first_receipt() {
    let layout = picture(&played(
        STORY,
        None,
        &[("store.billing.kind", "external-api"), ("store.billing.idempotency.retention", "1h")],
    ));
    let target = |[.., end]: &[_; 4]| &*layout.receipts().find(|one| one.rect.contains(*end)).unwrap().text;
    assert!(layout.replays().map(target).collect::<Vec<_>>().ends_with(&["#6"]));
    assert_eq!(layout.receipts().count(), 6);
}

#[test]
fn writes_that_replace_each_other_keep_the_bar() {
    let update = r#"[{ acquire = "job" }, { read = "billing" }, { work = "12s" }, { write = "billing" }]"#;
    let lost_update =
        [("store", r#"[{ name = "billing", kind = "unfenced" }]"#), ("worker.A.program", update)];
    for run in [played("kleppmann-gc-pause", None, &[]), played(STORY, None, &lost_update)] {
        let layout = picture(&run);
        assert_eq!(layout.receipts().count(), 0);
        assert!(layout.data.iter().any(|bar| bar.is_damaged && bar.is_painted()));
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
            || of.receipts().any(|one| one.repeated > 0)
    };
    for variant in [None, Some("fenced")] {
        let run = played(STORY, variant, &[]).explained();
        let whole = picture(&run);
        let early = whole.before_arrival(Flight::of_deciding_write(&run, Span::ZERO).unwrap().write);
        assert!(tells_result(&whole) && !tells_result(&early));
        assert_eq!((receipts(&early, false), &early.beliefs), (receipts(&whole, false), &whole.beliefs));
    }
}

#[test]
fn the_sentences_are_those_of_the_golden_file() {
    let line = |story| format!("{story}: {}\n", describe_receipts(&Scene::of(&played(story, None, &[]))));
    golden::check("receipts.txt", &[STORY, "billing", "dynamodb", "none", "playground"].map(line).concat())
        .unwrap();
}
