//! Layout of the faults that hit nothing, as outlines over the first lane.

use document::model::FaultKind;
use kernel::FaultId;
use scenario::PlannedFault;

use crate::build::builder::LayoutBuilder;
use crate::model::missed::Missed;
use crate::model::{Block, BlockPiece, Hue, LabelStyle, PieceShape, Rect};
use crate::placement::{REQUIRED, beside, inside};

const HEIGHT: f64 = 17.0;
/// Width of the outline of an instantaneous fault.
const POINT: f64 = 12.0;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let scene = builder.scene;
    for (nth, planned) in scene.topology.faults.iter().enumerate() {
        let fault = FaultId(nth as u16);
        if let Some(missed) = Missed::of(scene.facts, scene.topology, fault) {
            outline(builder, fault, planned, missed);
        }
    }
}

fn outline(builder: &mut LayoutBuilder<'_>, fault: FaultId, planned: &PlannedFault, missed: Missed) {
    let (scale, until) = (builder.layout.scale, missed.until.unwrap_or(builder.scene.end));
    let first_lane = builder.lanes.lanes.first().map(|lane| lane.body);
    let Some(lane) = builder.lanes.locks.first().map(|lock| lock.rect).or(first_lane) else { return };
    if until < scale.from() || scale.to() < missed.from {
        return;
    }
    let is_instant = planned.kind.is_instant();
    let rect =
        Rect::span(scale.x_within(missed.from), lane.y + 1.0, scale.x_within(until), lane.y + 1.0 + HEIGHT);
    let main = if is_instant { rect.grown(POINT / 2.0, 0.0) } else { rect };
    let first = builder.layout.pieces.len();
    // The painter draws a block that begins with a shade as an outline.
    builder.layout.pieces.push(BlockPiece { rect: main, shape: PieceShape::Shade });
    builder.layout.blocks.push(Block {
        fault,
        kind: planned.kind,
        from: missed.from,
        until: missed.until,
        pieces: first..first + 1,
        main,
        is_resizable: !is_instant && builder.layout.options.has_handles,
        is_assumed: planned.details.is_assumed,
        anchor: None,
        handle: None,
    });
    let why = match (missed.has_started, planned.kind) {
        (false, _) => "never starts",
        (true, FaultKind::Failover) => "finds no leader",
        (true, _) => "finds no target",
    };
    let text = format!("{} {why}", planned.label());
    builder
        .label(Hue::Plain, REQUIRED)
        .texts(LabelStyle::OnFault, &[&text], &|width| inside(main, width))
        .texts(LabelStyle::Fault, &[&text], &|width| beside(main, width))
        .fault = Some(fault);
}
