//! After a drop, the picture has few labels, none of which touches another, and its lanes fit the screen.

use document::Document;
use explore::{CommonFault, Placement, add_common_fault};
use fencepost_tests::layouts::{SIZES, TYPE_SCALE, fault_defects, label_defects, options_for, texts};
use fencepost_tests::{ScenarioCase, cases, played};
use kernel::{FaultId, Rng, Span, Stream};
use scenario::{Group, Run, simulate};
use timeline::{Frame, Geometry, Layout, Point, Scene, SkewDrag, layout_of_run_in, tolerance};

use crate::sampling::{sample, seeds};

const LABELS_MAX: usize = 18;
const LABELS_USUAL: usize = 12;

fn picture(run: &Run, size: (f64, f64), selected: Option<FaultId>) -> Layout {
    let mut frame = Frame::of(&run.focus);
    frame.unfold_active(run);
    let scene = Scene::framed(run, &frame);
    layout_of_run_in(&Geometry::of_run(run, &scene, &options_for(&frame, size), selected), run, &scene)
}

/// Returns each story with one of the common faults at a seeded place, and that fault.
fn drops(count: u64) -> Vec<(String, Run, Option<FaultId>)> {
    let stories: Vec<_> = cases().into_iter().filter(|case| case.variant.is_none()).collect();
    let runs: Vec<Run> = stories.iter().map(ScenarioCase::run).collect();
    let drop = |(nth, seed): (usize, u64)| {
        let (story, run) = (&stories[nth % stories.len()], &runs[nth % stories.len()]);
        let mut rng = Rng::new(Stream::new(seed, 70, 0));
        let (from, to) = (run.focus.from, run.focus.to);
        let at = from + Span::from_millis(rng.below(1 + to.since(from).as_micros() / 1_000));
        let lanes = &run.focus.processes;
        let on = run.name(lanes[rng.below(lanes.len() as u64) as usize]).to_owned();
        let fault = CommonFault::ALL[rng.below(CommonFault::ALL.len() as u64) as usize];
        let name = format!("{}: {} on {on} at {at}", story.name(), fault.name());
        let (document, id) = add_common_fault(&story.document, run, fault, &Placement::On(on, at)).ok()?;
        let run = simulate(&document.scenario().unwrap()).explained();
        let selected = run.topology.faults.iter().position(|fault| *fault.id == id);
        Some((name, run, selected.map(|index| FaultId(index as u16))))
    };
    seeds(count).enumerate().filter_map(drop).collect()
}

fn touching_labels(layout: &Layout) -> Vec<String> {
    let areas: Vec<_> = layout.labels.iter().map(|label| (&label.text, label.area(TYPE_SCALE))).collect();
    let mut defects = Vec::new();
    for (nth, (text, area)) in areas.iter().enumerate() {
        let near = areas[..nth].iter().filter(|(_, other)| other.grown(2.0, 0.0).overlaps(area));
        defects.extend(near.map(|(other, _)| format!("{text:?} touches {other:?}")));
        let badges = layout.steps.iter().filter(|badge| badge.area().overlaps(area));
        defects.extend(badges.map(|badge| format!("{text:?} is under the number {}", badge.step + 1)));
    }
    defects
}

#[test]
fn a_drop_leaves_few_labels_and_none_touches_another() {
    // The median of fewer drops varies by a label with the list of stories.
    let drops = drops(sample(500, 2_000));
    let mut defects = Vec::new();
    for size in SIZES {
        let mut counts = Vec::new();
        for (name, run, selected) in &drops {
            let layout = picture(run, size, *selected);
            counts.push(layout.labels.len());
            let mut found =
                [label_defects(&layout), touching_labels(&layout), fault_defects(&layout)].concat();
            let is_worker =
                |process: &_| run.topology.group(Group::Workers).any(|one| one.process == *process);
            let named = run.focus.steps.iter().map(|step| step.process).filter(is_worker);
            found.extend(
                named.filter(|worker| layout.lane_of(*worker).is_none()).map(|_| "a worker is folded".into()),
            );
            defects.extend(found.into_iter().map(|defect| format!("{name}, {} px: {defect}", size.0)));
        }
        counts.sort_unstable();
        let (median, ninth_of_ten) = (counts[counts.len() / 2], counts[counts.len() * 9 / 10]);
        println!(
            "{} px: {} drops, median {median}, nine of ten {ninth_of_ten}, most {:?}",
            size.0,
            counts.len(),
            counts.last()
        );
        assert!(median <= LABELS_USUAL + 1 && ninth_of_ten <= LABELS_MAX, "{} px: {counts:?}", size.0);
    }
    assert!(defects.is_empty(), "{}", defects.join("\n"));
}

#[test]
fn the_store_stays_on_a_laptop_after_a_drop() {
    let (_, height) = SIZES[2];
    let mut defects = Vec::new();
    for (name, run, selected) in drops(sample(120, 2_000)) {
        let layout = picture(&run, SIZES[2], selected);
        let lanes = layout.lanes.iter().filter(|lane| matches!(lane.group, Group::Workers | Group::Stores));
        let bottom = lanes.map(|lane| lane.rect.bottom()).fold(0.0, f64::max);
        defects.extend((bottom > height).then(|| format!("{name}: {bottom}")));
    }
    assert!(defects.is_empty(), "{}", defects.join("\n"));
}

#[test]
fn servers_with_the_same_story_share_a_lane_until_one_is_selected() {
    let run = played("redlock", None, &[]).explained();
    let lanes = |selected| {
        let layout = picture(&run, SIZES[2], selected);
        let servers = layout.lanes.iter().filter(|lane| lane.group == Group::LockService);
        assert!(layout.markers.iter().all(|marker| marker.has_damage), "a fault is said to be left out");
        servers.map(|lane| 1 + layout.sharing_lane_of(lane.process).len()).collect::<Vec<_>>()
    };
    assert_eq!(lanes(None), [3, 2]);
    assert_eq!(lanes(Some(FaultId(1))), [2, 1, 2]);
}

#[test]
fn a_hold_that_no_step_names_is_pale_and_has_a_tooltip() {
    let pause = r#"[{ id = "p", kind = "pause", on = "A", at = "2s", for = "8s" }]"#;
    let run = played("playground", None, &[("fault", pause), ("focus", r#"{ from = "0s", to = "20s" }"#)])
        .explained();
    let layout = picture(&run, SIZES[2], None);
    assert_eq!(layout.beliefs.iter().filter(|piece| piece.first).count(), 2, "{:?}", texts(&layout));
    assert!(run.facts.beliefs.len() > 3);
    let third = &run.facts.beliefs[2];
    let lane = layout.lane_of(third.worker).unwrap();
    let x = layout.scale.x(third.from) + 5.0;
    let is_third =
        |bar: &&timeline::LeaseBar| bar.token == third.token && layout.lanes[lane].rect.overlaps(&bar.rect);
    let bar = layout.leases.iter().find(is_third).unwrap().rect;
    let (tip, area) = timeline::bar_tip(&Scene::of(&run), &layout, Point { x, y: bar.centre().y }).unwrap();
    assert_eq!(area, bar);
    assert!(
        tip.starts_with(run.name(third.worker)) && tip.ends_with(&third.token.unwrap().to_string()),
        "{tip}"
    );
}

#[test]
fn the_offset_of_a_host_is_dragged_like_a_jump() {
    let mut document = Document::parse(scenario::FIRST_STORY.text).unwrap();
    document.set("host", r#"[{ name = "W2", wall_offset = "3s" }]"#).unwrap();
    let run = simulate(&document.scenario().unwrap());
    let layout = picture(&run, SIZES[2], None);
    let host = layout.offset_at(layout.clocks[0].handle.unwrap(), tolerance::FINE).unwrap();
    for (path, value) in SkewDrag::of_offset(&run, host).unwrap().moved(-24.0) {
        document.set(&path, &value).unwrap();
    }
    assert_eq!(document.scenario().unwrap().host[0].wall_offset.0, -7_000_000);
    assert_eq!(SkewDrag::of_offset(&run, host).unwrap().stepped(-3)[0].1, "-1s", "0 has no handle");
}

#[test]
fn servers_that_are_cut_off_from_different_workers_have_their_own_lanes() {
    let cut = |server, worker| {
        format!(
            "[[fault]]\nid = '{server}-cut'\nkind = 'partition'\nfrom = '{server}'\nto = '{worker}'\nat = '5s'\nfor = '10ms'\n"
        )
    };
    let story = fencepost_tests::case("redlock", None).document.to_toml();
    let run =
        fencepost_tests::run_text(&format!("{story}\n{}{}", cut("n4", "A"), cut("n5", "B"))).explained();
    let layout = picture(&run, (956.0, 900.0), None);
    assert_eq!(
        layout.blocks.iter().filter(|block| block.kind == document::model::FaultKind::Partition).count(),
        2
    );
}
