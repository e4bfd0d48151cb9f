//! A write's token and outcome are at its own arrow, and no label lies on the arrow of another write.

use document::DurRange;
use fencepost_tests::explained::runs;
use kernel::SimTime;
use scenario::Run;
use timeline::svg::compact_layout;
use timeline::{Frame, Label, LabelStyle, Layout, Mark, MarkSource, MarkTone, Point, Rect, View};

use super::focus::{WIDTHS, framed};
use crate::manual::essay::{essay, figure};

/// Maximum distance between an outcome and its write, sideways.
const NEAR: f64 = 20.0;

/// Returns the distance from an area to a write's arrow, by walking along the arrow.
fn distance(area: Rect, mark: &Mark) -> f64 {
    let (from, to) = (mark.origin.unwrap_or(mark.centre), mark.centre);
    if area.right() + NEAR < from.x || to.x + NEAR < area.x {
        return f64::INFINITY;
    }
    let steps = ((to.x - from.x).hypot(to.y - from.y) / 2.0).ceil().max(1.0);
    let at = |share: f64| Point { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
    (0..=steps as u32).map(|step| area.distance(at(f64::from(step) / steps))).fold(f64::INFINITY, f64::min)
}

fn is_outcome(label: &Label) -> bool {
    ["accepted", "rejected", "duplicate", "no effect"].iter().any(|word| label.text.ends_with(word))
        || label.text.starts_with("accepted")
}

/// Returns true if a label is the token or the outcome of this write.
fn describes(run: &Run, label: &Label, mark: &Mark) -> bool {
    let says = |word| label.text.contains(word);
    let MarkSource::Write(index) = mark.source else { return says("no effect") };
    let write = &run.facts.writes[index];
    if label.style == LabelStyle::Fence {
        let number = label.text.trim_start_matches("token ").split(' ').next();
        let is_token = write.token.map(|token| run.terms.token(token)).as_deref() == number;
        let is_value = label.text == write.carried.replace("If-Match", "ETag");
        return label.hue == mark.hue && (is_token || is_value);
    }
    is_outcome(label)
        && label.hue == mark.hue
        && mark.tone != MarkTone::Normal
        && says("rejected") != write.accepted
}

/// Returns true if the picture must say what a store did with a write. A mere repeat has its red receipt for that.
fn needs_words(run: &Run, layout: &Layout, mark: &Mark) -> bool {
    let is_stale = matches!(mark.source, MarkSource::Write(index) if run.facts.writes[index].stale);
    let mut repeats = layout.receipts.iter().filter(|receipt| receipt.repeated > 0);
    let ends_on_repeat = repeats.any(|receipt| receipt.rect.distance(mark.centre) <= mark.radius);
    mark.tone != MarkTone::Normal && (is_stale || !ends_on_repeat)
}

fn defects(run: &Run, layout: &Layout) -> Vec<String> {
    let mut defects = Vec::new();
    for label in &layout.labels {
        let (text, area) = (&label.text, label.area(layout.options.type_scale));
        let arrows = layout.marks.iter().filter(|mark| mark.origin.is_some());
        let crossed: Vec<_> = arrows.filter(|mark| distance(area, mark) == 0.0).collect();
        if crossed.len() > 1 || crossed.iter().any(|mark| !describes(run, label, mark)) {
            defects.push(format!("{text:?} lies on the arrow of another write"));
        }
        let is_at = |mark: &Mark| {
            let is_below =
                area.y > mark.centre.y && (area.x - NEAR..area.right() + NEAR).contains(&mark.centre.x);
            describes(run, label, mark) && (is_below || distance(area, mark) <= NEAR)
        };
        if (is_outcome(label) || label.style == LabelStyle::Fence) && !layout.marks.iter().any(is_at) {
            defects.push(format!("{text:?} is not at its write"));
        }
    }
    let is_decisive = |mark: &Mark| mark.is_prominent && needs_words(run, layout, mark);
    if layout.marks.iter().any(is_decisive) && !layout.labels.iter().any(is_outcome) {
        defects.push("no write has its outcome".to_owned());
    }
    defects
}

#[test]
fn labels_are_at_their_own_arrows_in_stories_and_cases() {
    let mut all = Vec::new();
    for (name, run) in runs() {
        for frame in [Frame::of(&run.focus), Frame::all(&run)] {
            for width in WIDTHS {
                let found = defects(&run, &framed(&run, &frame, width));
                all.extend(
                    found.iter().map(|defect| format!("{name} at {width}, {:?}: {defect}", frame.detail)),
                );
            }
        }
    }
    assert!(all.is_empty(), "{} defects:\n{}", all.len(), all.join("\n"));
}

#[test]
fn labels_are_at_their_own_arrows_in_the_frames_of_the_essay() {
    let mut all = Vec::new();
    for (name, block) in essay().0 {
        let figure = figure(&block, None);
        let view: DurRange = block.option("view").unwrap().parse().unwrap();
        for value in figure.positions(figure::Drawing::FRAMES) {
            let (_, run) = figure.run(&value).unwrap();
            let mut frame = Frame::of(&run.focus);
            frame.view = View { from: SimTime::ZERO + view.from.0, to: SimTime::ZERO + view.to.0 };
            frame.magnified = None;
            frame.unfold_active(&run);
            for width in [360.0, 540.0, 720.0] {
                let found = defects(&run, &compact_layout(&run, &frame, width, Some(260.0)));
                all.extend(found.iter().map(|defect| format!("{name}, {} at {width}: {defect}", value.text)));
            }
        }
    }
    assert!(all.is_empty(), "{} defects:\n{}", all.len(), all.join("\n"));
}
