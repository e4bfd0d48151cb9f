//! Finds what covers something else in a layout.

use scenario::Run;
use scenario::facts::Write;
use timeline::{Frame, Layout, Options, PieceShape, Point, Rect};

/// Width and height of the timeline on a phone, in a docs page and on a laptop.
pub const SIZES: [(f64, f64); 3] = [(372.0, 464.0), (680.0, 480.0), (956.0, 536.0)];
/// Width of DejaVu Sans, the widest of the usual fonts.
pub const TYPE_SCALE: f64 = 1.14;

pub fn options_for(frame: &Frame, (width, height): (f64, f64)) -> Options {
    Options {
        view: Some(frame.view),
        height: Some(height),
        type_scale: TYPE_SCALE,
        ..Options::for_width(width)
    }
}

pub fn texts(layout: &Layout) -> Vec<&str> {
    layout.labels.iter().map(|label| label.text.as_str()).collect()
}

pub fn bars(layout: &Layout) -> Vec<Rect> {
    let painted = layout.data.iter().filter(|bar| bar.is_painted).map(|bar| bar.rect);
    let data = painted.chain(layout.receipts.iter().map(|receipt| receipt.rect));
    let roles = layout.servers.roles.iter().map(|bar| bar.rect);
    let leases =
        layout.leases.iter().map(|bar| bar.rect).chain(data.chain(layout.work_after_loss.iter().copied()));
    let candidates = layout.candidates.iter().map(|bar| bar.rect);
    roles.chain(leases).chain(candidates).chain(layout.beliefs.iter().map(|piece| piece.rect)).collect()
}

pub fn label_defects(layout: &Layout) -> Vec<String> {
    let (mut defects, bars) = (Vec::new(), bars(layout));
    let picture = Rect { x: 0.0, y: 0.0, w: layout.options.width, h: layout.height }.grown(0.01, 0.01);
    let labels =
        layout.labels.iter().map(|label| (label.text.clone(), label.area(layout.options.type_scale)));
    let ticks = layout.ticks.iter().map(|tick| layout.tick_label(tick));
    let readings =
        layout.clocks.iter().flat_map(|line| &line.readings).map(|one| (one.text.clone(), one.area));
    let all: Vec<(String, Rect)> = labels.chain(ticks).chain(readings).collect();
    for (nth, (text, area)) in all.iter().enumerate() {
        if !picture.contains(Point { x: area.x, y: area.y })
            || !picture.contains(Point { x: area.right(), y: area.bottom() })
        {
            defects.push(format!("{text:?} leaves the picture"));
        }
        for (other, _) in all[..nth].iter().filter(|(_, other)| other.overlaps(area)) {
            defects.push(format!("{text:?} overlaps {other:?}"));
        }
        if layout.lanes.iter().any(|lane| lane.caption.overlaps(area)) {
            defects.push(format!("{text:?} overlaps a caption"));
        }
        let has_halo = layout.labels.get(nth).is_some_and(|label| label.style.has_halo());
        if has_halo && bars.iter().any(|bar| bar.overlaps(area)) {
            defects.push(format!("{text:?} lies on a bar"));
        }
    }
    defects
}

pub fn fault_defects(layout: &Layout) -> Vec<String> {
    let (mut defects, bars) = (Vec::new(), bars(layout));
    for block in &layout.blocks {
        if !layout.labels.iter().any(|label| label.fault == Some(block.fault)) {
            defects.push(format!("{:?} has no label", block.kind));
        }
        for piece in &layout.pieces[block.pieces.clone()] {
            let is_behind = piece.shape == PieceShape::Shade;
            if !is_behind && bars.iter().any(|bar| bar.overlaps(&piece.rect)) {
                defects.push(format!("{:?} covers a bar", block.kind));
            }
        }
    }
    defects
}

/// Checks a layout that has all of a run's damage in view.
pub fn receipt_defects(run: &Run, layout: &Layout) -> Vec<String> {
    let (mut defects, all): (_, Vec<_>) = (Vec::new(), layout.receipts.iter().collect());
    // The verdict also counts a lost update as a duplicate. Its store keeps the bar.
    let is_of_bar = |write: &&Write| run.terms.store(write.store).is_some_and(|store| !store.adds_effects);
    let in_bars: u64 = run.facts.writes.iter().filter(is_of_bar).map(|write| write.duplicates).sum();
    let repeated: u64 = all.iter().map(|receipt| receipt.repeated).sum();
    if repeated + in_bars != run.verdict.duplicates {
        defects.push(format!("the receipts repeat {repeated} of {} effects", run.verdict.duplicates));
    }
    for (nth, receipt) in all.iter().enumerate() {
        let inner = receipt.rect.grown(-0.01, 0.0);
        if let Some(other) = all[..nth].iter().find(|other| other.rect.overlaps(&inner)) {
            defects.push(format!("{} covers {}", receipt.text, other.text));
        }
        if inner.x < 0.0
            || inner.right() > layout.options.width
            || inner.bottom() > layout.lanes[receipt.lane].rect.bottom()
        {
            defects.push(format!("{} leaves its lane", receipt.text));
        }
    }
    defects
}
