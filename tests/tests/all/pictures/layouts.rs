//! Tests the layouts of all stories and variants: nothing covers anything that the reader needs.

use fencepost_tests::layouts::{bars, fault_defects, label_defects, texts};
use fencepost_tests::{cases, played};
use kernel::SimTime;
use scenario::Run;
use timeline::{
    BlockPart, Frame, Hit, LabelStyle, Layout, MarkSource, MarkTone, Options, Scene, View, layout, tolerance,
};

const FIRST: &str = "kleppmann-gc-pause";
const PAUSE: &str = r#"{ id = "gc", kind = "pause", on = "W1", at = "1s", for = "15s" }"#;

fn laptop() -> Options {
    Options { height: Some(450.0), ..Options::for_width(930.0) }
}

/// Returns the first story with other faults.
fn first_with(faults: &str) -> Run {
    let mut case = fencepost_tests::case(FIRST, None);
    case.document.set("fault", &format!("[{faults}]")).expect("the faults are valid");
    case.run()
}

fn write_defects(run: &Run, layout: &Layout) -> Vec<String> {
    let mut defects = Vec::new();
    let marks = || layout.marks.iter().filter(|mark| matches!(mark.source, MarkSource::Write(_)));
    if marks().map(|mark| mark.count).sum::<usize>() != run.facts.writes.len() {
        defects.push("the marks don't add up to the writes".to_owned());
    }
    for (nth, write) in run.facts.writes.iter().enumerate() {
        let is_decisive = write.stale || !write.accepted || write.duplicates > 0;
        if is_decisive && !marks().any(|mark| mark.source == MarkSource::Write(nth) && mark.count == 1) {
            defects.push(format!("the write at {} has no mark of its own", write.at));
        }
    }
    let is_verdict =
        |text: &&str| ["rejected", "accepted", "duplicate"].iter().any(|word| text.contains(word));
    if marks().any(|mark| mark.tone != MarkTone::Normal) && !texts(layout).iter().any(is_verdict) {
        defects.push("no decisive write has a label".to_owned());
    }
    defects
}

#[test]
fn nothing_is_covered_or_missing_in_any_story() {
    let mut defects = Vec::new();
    for case in cases() {
        let run = case.run();
        for options in [Options::for_width(366.0), laptop(), Options::for_width(1_400.0)] {
            for type_scale in [1.0, 1.18] {
                let layout = layout(&Scene::of(&run), &Options { type_scale, ..options });
                for defect in
                    [label_defects(&layout), fault_defects(&layout), write_defects(&run, &layout)].concat()
                {
                    defects.push(format!("{} at {}: {defect}", case.name(), options.width));
                }
            }
        }
    }
    assert!(defects.is_empty(), "{}", defects.join("\n"));
}

#[test]
fn lanes_fill_the_available_height() {
    for story in [FIRST, "billing"] {
        let run = played(story, None, &[]);
        let height = layout(&Scene::framed(&run, &Frame::of(&run.focus)), &laptop()).height;
        assert!((425.0..=450.0).contains(&height), "{story}: {height}");
    }
}

#[test]
fn a_skew_is_a_ruler_with_a_handle_and_moves_the_stop_time() {
    let drift = r#"{ id = "d", kind = "clock-drift", on = "W1", at = "1s", for = "6s", ppm = "50 % slow" }"#;
    let run = first_with(&format!("{PAUSE}, {drift}"));
    let layout = layout(&Scene::of(&run), &laptop());
    let (block, line) = (&layout.blocks[1], &layout.clocks[0]);
    let handle = block.handle.expect("a drift has a handle");
    let is_late = |one: &timeline::Reading| one.micros + 1_000_000 < layout.scale.micros_at(one.x);
    assert!(line.readings.iter().any(is_late), "the clock is behind");
    assert_eq!(handle.x, layout.scale.x(block.from));
    for at in [handle, block.main.centre()] {
        assert_eq!(layout.hit(at, tolerance::FINE, None), Some(Hit::Fault(block.fault, BlockPart::Body)));
    }
    let gap = layout.skew_gaps[0];
    assert!(gap.is_late && gap.stop > gap.deadline);
    assert_eq!((layout.scale.micros_of(gap.x1 - gap.x0) + 500) / 1_000, 3_000);
    assert!(texts(&layout).contains(&"W1's clock runs 50 % slow ↕"), "{:?}", texts(&layout));
}

#[test]
fn a_failover_names_the_successor_and_the_fate_of_the_lease() {
    let run = first_with(&format!(r#"{PAUSE}, {{ id = "f", kind = "failover", at = "4s" }}"#));
    let layout = layout(&Scene::of(&run), &laptop());
    let texts = texts(&layout);
    assert!(texts.contains(&"failover") && texts.contains(&"lease restarted"), "{texts:?}");
    assert!(texts.iter().any(|text| text.starts_with("no leader for ") && text.ends_with(" is elected")));
    assert_eq!(layout.failovers[0].rect.right(), layout.leader_terms[1].rect.x);
    assert!(!layout.candidates.is_empty());
}

#[test]
fn a_lesson_shows_a_takeover_and_nothing_after_it() {
    let run = played(FIRST, None, &[]);
    let until = run.facts.beliefs[1].from;
    let layout = layout(&Scene { until: Some(until), ..Scene::of(&run) }, &laptop());
    let x = layout.scale.x(until);
    let taken_over = layout.beliefs.last().expect("W2 holds the lock").rect;
    assert_eq!((taken_over.x, taken_over.w.round()), (x, 8.0));
    assert!(bars(&layout).iter().all(|bar| bar.right() <= x + 8.01));
    assert!(
        layout.marks.iter().all(|mark| mark.at <= until) && layout.lease_ticks.iter().all(|tick| tick.x <= x)
    );
    assert!(layout.timing_handles.iter().all(|handle| handle.at <= until));
    assert!(layout.labels.iter().all(|label| label.area(1.0).right() <= x + 10.0));
    assert!(layout.labels.iter().any(|label| label.style == LabelStyle::OnFault));
}

#[test]
fn labels_of_the_axis_differ_at_any_zoom_and_make_room_for_the_playhead() {
    let run = played(FIRST, None, &[]);
    let view = Some(View { from: SimTime::from_millis(16_000), to: SimTime::from_millis(16_002) });
    let layout = layout(&Scene::of(&run), &Options { view, ..laptop() });
    let labels: Vec<String> = layout.ticks.iter().map(|tick| layout.tick_label(tick).0).collect();
    assert_eq!(labels, ["16 s", "16.001 s", "16.002 s"]);
    assert_eq!(layout.ticks_under(layout.ticks[1].x + 40.0, 30.0), [1]);
    assert_eq!(layout.ticks_under(layout.ticks[1].x + 80.0, 30.0), [0; 0]);
}

#[test]
fn clock_times_stay_out_of_the_captions_and_apart() {
    let mut case = fencepost_tests::case(FIRST, None);
    case.document.set("starts", r#""2026-03-02T14:03:22.912Z""#).unwrap();
    let run = case.run();
    for width in (320..1_400).step_by(20) {
        let layout = layout(&Scene::of(&run), &Options::for_width(f64::from(width)));
        let first = layout.tick_label(&layout.ticks[0]).1;
        assert!(first.x >= layout.plot.x - 14.0, "{width}: {first:?}");
        assert_eq!(label_defects(&layout), [""; 0], "{width}");
    }
}

#[test]
fn the_label_of_a_magnified_interval_gives_way_to_the_playhead() {
    let run = played(FIRST, None, &[]);
    for (width, from) in [(360.0, 100), (360.0, 16_000), (1_200.0, 10_000)] {
        let mut layout = layout(&Scene::of(&run), &Options::for_width(width));
        layout.scale = layout
            .scale
            .magnifying(View { from: SimTime::from_millis(from), to: SimTime::from_millis(from + 10) });
        let (_, usual) = layout.magnified_label().unwrap();
        for x in [usual.x, usual.centre().x, usual.right()] {
            let moved = layout.magnified_label_beside(x, 36.0).unwrap();
            assert!(moved.right() < x - 36.0 || moved.x > x + 36.0, "{moved:?}");
            assert!(moved.x >= 0.0 && moved.right() <= width, "{moved:?}");
        }
        assert_eq!(layout.magnified_label_beside(usual.right() + 40.0, 36.0), None);
    }
}

#[test]
fn a_worker_that_crashes_in_its_pause_is_down() {
    let run = first_with(&format!(r#"{PAUSE}, {{ id = "c", kind = "crash", on = "W1", at = "5s" }}"#));
    let worker = run.topology.process("W1").unwrap();
    let captions =
        [4_000, 6_000].map(|at| timeline::caption(&Scene::of(&run), worker, SimTime::from_millis(at)));
    assert_eq!(captions, ["paused", "down"]);
}

#[test]
fn a_lease_is_trusted_too_long_from_its_real_end() {
    let text = r#"
        version = 1
        title = "An operator deletes the lock of a slow holder"
        duration = "20s"
        lock = { kind = "redis", ttl = "10s" }
        worker = [{ name = "A", program = [{ acquire = "job" }, { work = "60s" }] }]
        fault = [
            { id = "d", kind = "clock-drift", on = "A", at = "1s", for = "12s", ppm = "90 % slow" },
            { id = "u", kind = "force-unlock", at = "8s" },
        ]"#;
    let run = scenario::simulate(&document::Document::parse(text).unwrap().scenario().unwrap());
    let (ended, _) = run.facts.leases[0].ended.unwrap();
    assert!(ended < run.facts.leases[0].deadlines[0].until);
    let layout = layout(&Scene::of(&run), &laptop());
    assert_eq!(layout.skew_gaps[0].deadline, Some(layout.scale.x(ended)));
}

#[test]
fn the_label_of_a_time_without_a_leader_covers_that_time() {
    let mut labelled = 0;
    for story in ["double-charge", "playground", FIRST] {
        for at in (650..12_000).step_by(1_000) {
            let mut case = fencepost_tests::case(story, None);
            let failover = format!("[{{ id = 'gc', kind = 'failover', at = '{at}ms', for = '7s' }}]");
            case.document.set("fault", &failover).unwrap();
            let layout = layout(&Scene::of(&case.run()), &laptop());
            let is_of_shade = |text: &str| text.starts_with("no primary") || text.starts_with("no leader");
            for label in layout.labels.iter().filter(|label| is_of_shade(&label.text)) {
                let (area, shade) = (label.area(1.0), layout.failovers[0].rect);
                let common = area.right().min(shade.right()) - area.x.max(shade.x);
                assert!(common > area.w.min(shade.w) / 2.0, "{story}, {at} ms: {area:?}, {shade:?}");
                labelled += 1;
            }
        }
    }
    assert!(labelled >= 18, "{labelled}");
}
