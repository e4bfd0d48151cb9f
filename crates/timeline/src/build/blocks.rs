//! Layout of faults as blocks that the user can drag, in rows above the bars.

use document::model::FaultKind;
use document::text::rounded_length;
use kernel::{ProcessId, SimTime};
use scenario::facts::{self, FaultTarget};
use scenario::{Group, PlannedFault};

use crate::build::builder::LayoutBuilder;
use crate::build::{outlines, skews};
use crate::lanes::lanes_of_fault;
use crate::lanes::rows::skewed_host;
use crate::model::fault_sides::smaller_side;
use crate::model::labels::length;
use crate::model::{Block, BlockPiece, Hue, LabelStyle, PieceShape, Rect};
use crate::placement::{Obstacle, REQUIRED, beside, centred, inside};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for (nth, block) in builder.scene.facts.blocks.iter().enumerate() {
        if block.target != FaultTarget::NotFound {
            self::block(builder, nth, block);
        }
    }
    outlines::add(builder);
}

/// Half the width of a block's handle.
const EDGE: f64 = 3.5;
/// Half the width of an instantaneous fault's marker.
const POINT: f64 = 6.0;
/// Height of a block without a row. It fits above the bars of a worker.
const OVER_LANE: f64 = 18.0;

fn block(builder: &mut LayoutBuilder<'_>, nth: usize, period: &facts::Block) {
    let planned = builder.scene.topology.fault(period.fault);
    let Some(xs) = builder.fault_range(period) else { return };
    let (is_instant, scale) = (planned.kind.is_instant(), builder.layout.scale);
    let first = builder.layout.pieces.len();
    let handle = match skewed_host(builder.scene, period) {
        Some(host) => skews::fault(builder, host, period, planned, xs),
        None => {
            in_rows(builder, nth, period, planned, xs);
            None
        }
    };
    let lacks_row = builder.layout.pieces.len() == first;
    if lacks_row && !builder.lanes.rows.folded.iter().any(|id| *id == *planned.id) {
        over_lane(builder, period, planned, xs);
    }
    let Some(main) = builder.layout.pieces.get(first).map(|piece| piece.rect) else { return };
    if builder.scene.plays_no_part(period.fault) {
        builder.layout.pieces[first..].iter_mut().for_each(|piece| piece.shape = PieceShape::Shade);
    }
    builder.layout.blocks.push(Block {
        fault: period.fault,
        kind: planned.kind,
        from: period.from,
        until: period.until,
        pieces: first..builder.layout.pieces.len(),
        main,
        is_resizable: !is_instant && builder.layout.options.has_handles,
        is_assumed: planned.details.is_assumed,
        anchor: planned.after.as_ref().map(|(_, plus)| {
            let waited =
                period.planned_start(builder.scene.topology).since(SimTime::ZERO).saturating_sub(*plus);
            scale.x_within(SimTime::ZERO + waited)
        }),
        handle,
    });
}

/// Adds a block, or the marker of an instantaneous fault. Returns its area.
fn add_piece(builder: &mut LayoutBuilder<'_>, is_instant: bool, rect: Rect) -> Rect {
    let piece = if is_instant {
        BlockPiece { rect: rect.grown(POINT, 0.0), shape: PieceShape::Point }
    } else {
        BlockPiece { rect, shape: PieceShape::Full }
    };
    builder.layout.pieces.push(piece);
    piece.rect
}

/// Adds a fault for which the lanes have no row, over the top of its lane. The first lane of a lock stands for a folded server.
fn over_lane(
    builder: &mut LayoutBuilder<'_>,
    period: &facts::Block,
    planned: &PlannedFault,
    (x0, x1): (f64, f64),
) {
    let topology = builder.scene.topology;
    let hit = lanes_of_fault(builder.scene, period.fault)
        .into_iter()
        .map(|process| &topology.members[process.index()]);
    let placed = hit.filter(|member| period.affects(member.process, member.host)).find_map(|member| {
        match builder.lane(member.process) {
            Some((_, lane)) => Some((member.process, lane.body)),
            None if member.group == Group::LockService => {
                Some((member.process, builder.lanes.locks.first()?.rect))
            }
            None => None,
        }
    });
    let Some((process, lane)) = placed else { return };
    // A clock stays wrong after its jump.
    let is_jump = planned.kind == FaultKind::ClockJump;
    let rect = Rect::span(x0, lane.y + 1.0, if is_jump { lane.right() } else { x1 }, lane.y + OVER_LANE);
    let rect = add_piece(builder, planned.kind.is_instant() && !is_jump, rect);
    let shade = Rect::span(x0, lane.y, x1, lane.bottom());
    builder.layout.pieces.push(BlockPiece { rect: shade, shape: PieceShape::Shade });
    // No label of the bars below may lie on the block.
    label(builder, period, planned, (process, rect), REQUIRED);
    builder.place_latest_label();
    builder.space.occupy(Obstacle::Solid, rect);
}

/// Adds a block to each row of the fault, and the pieces that lie behind the bars.
fn in_rows(
    builder: &mut LayoutBuilder<'_>,
    nth: usize,
    period: &facts::Block,
    planned: &PlannedFault,
    (x0, x1): (f64, f64),
) {
    let places = builder.lanes.rows.of_block[nth].clone();
    let Some(&(main_lane, _)) = places.first() else { return };
    let is_instant = planned.kind.is_instant();
    for (lane, row) in places {
        let height = builder.sizes.fault;
        let top = builder.lanes.lanes[lane].body.y - (row + 1) as f64 * height;
        let rect = add_piece(builder, is_instant, Rect::span(x0, top + 1.0, x1, top + height));
        builder.space.occupy(Obstacle::Bar, rect);
        for x in [x0, x1] {
            builder.space.occupy(Obstacle::Solid, Rect { x, w: 0.0, ..rect }.grown(EDGE, 0.0));
        }
        let process = builder.lanes.lanes[lane].process;
        // Nothing else tells why a worker on the host of a server stands still.
        let stops_worker =
            planned.kind.stops_processes() && builder.lanes.lanes[lane].group == Group::Workers;
        let priority = if lane == main_lane {
            REQUIRED
        } else if stops_worker {
            2
        } else {
            4
        };
        label(builder, period, planned, (process, rect), priority);
    }
    if is_instant {
        return;
    }
    // Of a network fault, only the side with the block is shaded.
    let side = match &period.target {
        FaultTarget::Links(links) => smaller_side(links),
        _ => Vec::new(),
    };
    let main_host = builder.lanes.lanes[main_lane].host;
    for lane in &builder.lanes.lanes {
        if period.affects(lane.process, lane.host) && side.contains(&lane.host) == side.contains(&main_host) {
            let rect = Rect::span(x0, lane.body.y, x1, lane.body.bottom());
            builder.layout.pieces.push(BlockPiece { rect, shape: PieceShape::Shade });
        }
    }
}

fn label(
    builder: &mut LayoutBuilder<'_>,
    period: &facts::Block,
    planned: &PlannedFault,
    (process, block): (ProcessId, Rect),
    priority: u8,
) {
    let is_restart = planned.kind == FaultKind::Failover && builder.scene.topology.only_server().is_some();
    let name = if is_restart { "restart".to_owned() } else { planned.label() };
    // The duration of a failover is the time without a leader, which has a label of its own.
    let has_length = !planned.kind.is_instant() && planned.kind != FaultKind::Failover && !planned.is_skew();
    let long = match period.until.filter(|_| has_length) {
        Some(until) => format!("{name} {}", length(until.since(period.from))),
        None => name.clone(),
    };
    let interval = builder.scene.facts.interval(period, builder.scene.topology);
    let longest = match planned.kind {
        FaultKind::Suspend => format!("{long}: monotonic clock stops"),
        FaultKind::Pause if interval.is_joined => planned.details.fill(
            &interval.length.map_or("paused".to_owned(), |all| format!("paused for {} in all", length(all))),
        ),
        FaultKind::Pause => planned.details.fill(
            &interval
                .length
                .map_or("paused".to_owned(), |span| format!("paused for {}", rounded_length(span))),
        ),
        FaultKind::Partition if !planned.details.is_assumed => {
            planned.details.fill("{from} cut off from {to}")
        }
        FaultKind::Delay | FaultKind::PacketLoss | FaultKind::Duplicate => {
            format!("{name} {}", planned.details.links)
        }
        _ => long.clone(),
    };
    let shown = Rect::span(block.x, block.y, block.right().min(builder.last_x), block.bottom());
    // A block that lasts until the end is named where it begins.
    let on_block = |width| {
        if period.until.is_some() && !planned.kind.is_instant() {
            centred(shown, width)
        } else {
            inside(shown, width)
        }
    };
    // In the lane of the process that is cut off, its name goes without saying.
    let own_name = builder.scene.topology.name(process);
    let sides = [&*longest, longest.strip_prefix(&format!("{own_name} ")).unwrap_or(&longest)];
    let label = builder.label(Hue::Plain, priority).texts(LabelStyle::OnFault, &[&longest], &on_block);
    // Only the longest text names the other side.
    if matches!(period.target, FaultTarget::Links(_)) {
        label
            .texts(LabelStyle::OnFault, &sides[1..], &on_block)
            .texts(LabelStyle::Fault, &sides, &|width| beside(block, width));
    }
    label
        .texts(LabelStyle::OnFault, &[&long, &name], &on_block)
        .texts(LabelStyle::Fault, &[&long, &name], &|width| beside(block, width))
        .fault = Some(period.fault);
}
