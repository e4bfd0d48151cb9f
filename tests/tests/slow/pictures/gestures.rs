//! Laws of the picture during and after random drops, moves and resizes, in all stories.

use document::Document;
use explore::{CommonFault, Continued, DropLane, PLAYGROUND, PickedFault};
use fencepost_tests::layouts::{SIZES, options_for, receipt_defects};
use fencepost_tests::{ScenarioCase, cases};
use kernel::{FaultId, Rng, SimTime, Span};
use scenario::facts::FaultTarget;
use scenario::{Group, PAGE_CHAPTERS, Run, simulate};
use timeline::{
    BlockPart, FaultDrag, Frame, Geometry, Layout, Rect, Scene, Timing, TimingDrag, View, layout_in,
};

use crate::sampling::{rng, sample};

struct Picture {
    frame: Frame,
    geometry: Geometry,
    layout: Layout,
}

impl Picture {
    fn of(run: &Run, frame: Frame, size: (f64, f64), selected: Option<FaultId>) -> Self {
        let scene = Scene::framed(run, &frame);
        let geometry = Geometry::of(&scene, &options_for(&frame, size), selected);
        Self { layout: layout_in(&geometry, &scene), geometry, frame }
    }
}

/// A gesture in the picture of a story.
struct Gesture {
    name: String,
    size: (f64, f64),
    before: Picture,
    run: Run,
    /// `None` for a drag of the lease.
    fault: Option<FaultId>,
}

impl Gesture {
    fn at_rest(&self, opened: View) -> Picture {
        Picture::of(&self.run, Frame::after_edit(&self.run, opened, self.fault), self.size, self.fault)
    }
}

fn pick<T: Copy>(rng: &mut Rng, all: &[T]) -> Option<T> {
    all.get(rng.below(all.len().max(1) as u64) as usize).copied()
}

/// Returns the document after a gesture that ends at a random place of the axis, and the fault in the hand.
fn edit(story: &Document, run: &Run, layout: &Layout, rng: &mut Rng) -> Option<(Document, Option<FaultId>)> {
    let (from, step) = (layout.scale.from(), layout.scale.drag_step());
    let at = from + Span::from_millis(rng.below(1 + layout.scale.to().since(from).as_micros() / 1_000));
    let way_from = |start: SimTime| at.display_micros() - start.display_micros();
    let (edits, fault) = match pick(rng, &["drop", "drop", "drop", "move", "move", "lease"])? {
        "drop" => {
            let lanes: Vec<_> = layout.lanes.iter().map(|lane| Some(lane.process)).chain([None]).collect();
            let fault = PickedFault::Common(pick(rng, &CommonFault::ALL)?);
            let (lane, start) =
                (DropLane::new(story, run, fault, pick(rng, &lanes)?).ok()?, at.since(SimTime::ZERO));
            let new = FaultId(run.topology.faults.len() as u16);
            return Some((lane.fault_at(start).at(start).ok()?.document, Some(new)));
        }
        "move" => {
            let block = pick(rng, &Vec::from_iter(&layout.blocks))?;
            let parts = [BlockPart::Body, BlockPart::Start, BlockPart::End];
            let part = if block.is_resizable { pick(rng, &parts)? } else { BlockPart::Body };
            let held = if part == BlockPart::End { block.until.unwrap_or(run.horizon()) } else { block.from };
            (FaultDrag::of(run, block.fault, part)?.moved(way_from(held), step), Some(block.fault))
        }
        _ => {
            let handle = layout.timing_handles.iter().find(|handle| handle.timing == Timing::Ttl)?;
            let drag = TimingDrag::of(&run.scenario, Timing::Ttl, &run.scenario.worker[0].name)?;
            (drag.moved(way_from(handle.at), step), None)
        }
    };
    let mut document = story.clone();
    edits.iter().try_for_each(|(path, value)| document.set(path, value)).ok()?;
    Continued::to_result(&document.scenario().ok()?).apply_to(&mut document).unwrap();
    Some((document, fault))
}

fn stories() -> Vec<ScenarioCase> {
    cases().into_iter().filter(|case| case.variant.is_none()).collect()
}

/// Fails if `defects_of` finds something in more than `percent_max` of the gestures.
fn check(
    stories: &[ScenarioCase],
    per_size: u64,
    percent_max: usize,
    defects_of: impl Fn(&Gesture) -> Vec<String>,
) {
    let (mut rng, mut count, mut defects) = (rng(27_105), 0, Vec::new());
    for story in stories {
        let opened = story.run().explained();
        for size in SIZES.repeat(per_size as usize) {
            let before = Picture::of(&opened, Frame::of(&opened.focus), size, None);
            let Some((document, fault)) = edit(&story.document, &opened, &before.layout, &mut rng) else {
                continue;
            };
            let changes = story.document.changes_to(&document);
            let changes: Vec<String> = changes.iter().map(|change| story.document.describe(change)).collect();
            let name = format!("{}, {} px, {}", story.name(), size.0, changes.join("; "));
            let gesture = Gesture {
                name,
                size,
                before,
                run: simulate(&document.scenario().unwrap()).explained(),
                fault,
            };
            defects.extend(defects_of(&gesture).iter().map(|defect| format!("{defect}: {}", gesture.name)));
            count += 1;
        }
    }
    assert!(count >= 2 * per_size * stories.len() as u64, "only {count} gestures were possible");
    println!("{} defects in {count} gestures", defects.len());
    assert!(
        defects.len() * 100 <= percent_max * count as usize,
        "of {count} gestures:\n{}",
        defects.join("\n")
    );
}

fn in_the_hand(Gesture { before, run, fault, .. }: &Gesture) -> Vec<String> {
    let (held, mut defects) = (layout_in(&before.geometry, &Scene::framed(run, &before.frame)), Vec::new());
    let places = |of: &Layout| (of.scale, of.height, of.lanes.clone(), of.lock_lanes.clone());
    if places(&held) != places(&before.layout) {
        defects.push("something moves in the hand".to_owned());
    }
    let mut blocks = run.facts.blocks.iter();
    if let Some(block) =
        blocks.find(|block| Some(block.fault) == *fault && block.target != FaultTarget::NotFound)
        && (held.scale.from()..=held.scale.to()).contains(&block.from)
        && held.block(block.fault).is_none()
    {
        defects.push("the fault in the hand is not drawn".to_owned());
    }
    defects
}

fn at_rest(gesture: &Gesture) -> Vec<String> {
    let Gesture { before, run, size: (_, height), .. } = gesture;
    let (Picture { layout, frame, geometry }, mut defects) = (gesture.at_rest(before.frame.view), Vec::new());
    if layout.steps.len() < run.focus.steps.len() || layout.markers.iter().any(|marker| marker.has_damage) {
        defects.push("a step or damage is out of view".to_owned());
    }
    if before.frame.view.from < frame.view.from || frame.view.to < before.frame.view.to {
        defects.push("the axis has lost a part".to_owned());
    }
    let locks = layout.lock_lanes.iter().map(|lane| lane.rect);
    let lanes: Vec<Rect> = locks.chain(layout.lanes.iter().map(|lane| lane.rect)).collect();
    if lanes.windows(2).any(|pair| pair[1].y < pair[0].bottom()) {
        defects.push("a lane covers another".to_owned());
    }
    // The page would lay a copy of the store over other lanes.
    let store = layout.lanes.iter().find(|lane| lane.group == Group::Stores);
    if let Some(store) = store.filter(|store| store.rect.bottom() > *height) {
        defects.push(format!(
            "the store ends at {} px, with {} lanes",
            store.rect.bottom(),
            layout.lanes.len()
        ));
    }
    defects.extend(receipt_defects(run, &layout));
    let first_frame = layout_in(&geometry.coming_from(&before.geometry, 0.0), &Scene::framed(run, &frame));
    let has_jumped = |lane: &timeline::Lane| {
        before.layout.lanes.iter().any(|old| old.process == lane.process && old != lane)
    };
    if first_frame.scale != before.layout.scale || first_frame.lanes.iter().any(has_jumped) {
        defects.push("the glide begins with a jump".to_owned());
    }
    defects
}

#[test]
fn nothing_moves_in_the_hand_and_the_picture_at_rest_shows_its_run() {
    check(&stories(), sample(4, 40), 0, |gesture| [in_the_hand(gesture), at_rest(gesture)].concat());
}

/// The link has another axis, on which a further worker can hold the lock, or two servers can differ.
#[test]
fn the_lanes_at_rest_are_those_of_the_link() {
    check(&stories(), sample(4, 40), 2, |gesture| {
        let [own, afresh] =
            [gesture.before.frame.view, Frame::of(&gesture.run.focus).view].map(|view| gesture.at_rest(view));
        Vec::from_iter((own.layout.lanes != afresh.layout.lanes).then(|| "other lanes".to_owned()))
    });
}

#[test]
fn no_gesture_in_a_chapter_or_the_playground_ends_too_early() {
    let mut taught = cases();
    taught.retain(|case| {
        case.story == PLAYGROUND || PAGE_CHAPTERS.iter().any(|chapter| chapter.story == case.story)
    });
    check(&taught, sample(10, 100), 0, |gesture| {
        let assessment = gesture.run.assessment;
        Vec::from_iter(assessment.ends_early().then(|| format!("{:?}", assessment.unsettled)))
    });
}
