//! Layout of wrong clocks: a ruler for each, with a handle and a label for each jump, drift and offset.

use document::model::FaultKind;
use document::text::{drift, possessive};
use kernel::{HostId, SimTime, Span};
use scenario::PlannedFault;
use scenario::facts::{self, WrongClock};

use crate::build::builder::LayoutBuilder;
use crate::build::rulers::{self, VisibleSegment};
use crate::lanes::rows::skewed_host;
use crate::model::labels::length;
use crate::model::ruler::HANDLE;
use crate::model::{BlockPiece, ClockLine, Hue, LabelStyle, PieceShape, Point, Rect, StepBadge};
use crate::placement::{Obstacle, REQUIRED, beside, inside};

/// Width that the number of a step takes beside a handle.
const BADGE_ROOM: f64 = 3.0 * StepBadge::RADIUS;

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    let scene = builder.scene;
    for (lane, row) in builder.lanes.clock_rows.clone() {
        let host = builder.lanes.lanes[lane].host;
        let faults = || scene.facts.blocks.iter().filter(|block| skewed_host(scene, block) == Some(host));
        let from_start = scene.facts.wrong_clocks.iter().find(|clock| clock.host == host);
        let segments = visible_segments(builder, host);
        let mut line = ClockLine {
            lane,
            host,
            row,
            handle: None,
            readings: Vec::new(),
            wrong: Vec::new(),
            is_quiet: from_start.is_none() && faults().all(|block| scene.plays_no_part(block.fault)),
        };
        rulers::fill(builder, &mut line, &segments);
        if from_start.is_some_and(|clock| clock.offset != 0) && builder.layout.options.has_handles {
            let handle = line.above_ruler(row.x + BADGE_ROOM + HANDLE);
            builder.space.occupy(Obstacle::Solid, Rect::around(handle, HANDLE + 1.0));
            line.handle = Some(handle);
        }
        // Otherwise the label of a fault names the clock.
        if from_start.is_some() || faults().all(|block| builder.fault_range(block).is_none()) {
            label(builder, &line, from_start, faults().next().is_none());
        }
        builder.layout.clocks.push(line);
    }
}

fn visible_segments<'a>(builder: &LayoutBuilder<'a>, host: HostId) -> Vec<VisibleSegment<'a>> {
    let (scene, scale) = (builder.scene, builder.layout.scale);
    let mut segments: Vec<VisibleSegment<'_>> = Vec::new();
    for (_, clock) in scene.clocks.iter().filter(|(of, _)| *of == host) {
        if let Some(previous) = segments.last_mut() {
            previous.until = previous.until.min(clock.from);
        }
        let (from, until) = (clock.from.max(scale.from()), scene.end.min(scale.to()));
        segments.push(VisibleSegment { clock, from, until });
    }
    segments.retain(|segment| segment.from <= segment.until && !builder.is_after_until(segment.from));
    segments
}

/// Returns the name of a ruler: "n1's clock".
fn name(builder: &LayoutBuilder<'_>, line: &ClockLine) -> String {
    let owner = builder.lanes.lanes[line.lane].process;
    if builder.layout.shared.iter().any(|lane| lane.owner == owner) {
        return "each clock".to_owned();
    }
    let host = builder.scene.topology.hosts.get(usize::from(line.host.0)).map_or("", |name| name);
    format!("{} clock", possessive(host))
}

/// Labels a ruler with its name, and with the error that the clock has from the start.
fn label(builder: &mut LayoutBuilder<'_>, line: &ClockLine, wrong: Option<&WrongClock>, is_constant: bool) {
    let name = name(builder, line);
    let long = match wrong.map_or((0, 0), |clock| (clock.offset, clock.drift_ppm)) {
        (0, 0) => name.clone(),
        (0, ppm) => format!("{name} {} {}", if is_constant { "runs" } else { "starts" }, drift(ppm)),
        (micros, ppm) => {
            let verb = if is_constant && ppm == 0 { "is" } else { "starts" };
            let way = if micros < 0 { "behind" } else { "ahead" };
            format!("{name} {verb} {} {way}", length(Span::from_micros(micros.unsigned_abs())))
        }
    };
    let left = line.handle.map_or(line.row.x + BADGE_ROOM, |handle| handle.x + HANDLE);
    let room = Rect::span(left, line.row.y, line.row.right(), line.ruler().y);
    let style = if line.is_quiet { LabelStyle::Mark } else { LabelStyle::Skew };
    let with_arrow = if line.handle.is_some() { format!("{long} ↕") } else { long };
    builder.label(Hue::Plain, 1).texts(style, &[&with_arrow, &name], &|width| inside(room, width));
}

/// Adds the piece and the label of a jump or a drift. Returns the centre of its handle.
pub(crate) fn fault(
    builder: &mut LayoutBuilder<'_>,
    host: HostId,
    period: &facts::Block,
    planned: &PlannedFault,
    (x0, x1): (f64, f64),
) -> Option<Point> {
    let line = builder.layout.clocks.iter().find(|line| line.host == host)?;
    let (handle, name) = (line.above_ruler(x0), name(builder, line));
    let is_jump = planned.kind == FaultKind::ClockJump;
    // The piece of a jump has the numbers that it has shifted, up to the next fault of the clock.
    let is_next =
        |other: &&facts::Block| other.from > period.from && skewed_host(builder.scene, other) == Some(host);
    let next = builder.scene.facts.blocks.iter().find(is_next).map_or(SimTime::NEVER, |next| next.from);
    let right = if is_jump { builder.layout.scale.x_within(next) } else { x1 };
    let rect = Rect::span(x0, line.row.y, right, line.row.bottom());
    builder.layout.pieces.push(BlockPiece { rect, shape: PieceShape::Skew });
    let knob = Rect::around(handle, HANDLE + 1.0);
    builder.space.occupy(Obstacle::Solid, knob);

    let detail = &planned.details.detail;
    let sign = if is_jump && detail.starts_with(|c: char| c.is_ascii_digit()) { "+" } else { "" };
    let plain = format!("{sign}{detail}");
    let size = if builder.layout.options.has_handles { format!("{plain} ↕") } else { plain.clone() };
    let verb = if is_jump { "jumps" } else { "runs" };
    let texts = [
        &*format!("{name} {verb} {size}"),
        &format!("{name} {size}"),
        &format!("clock {size}"),
        &size,
        &plain,
    ];
    let positions = |width| [knob, knob.grown(BADGE_ROOM, 0.0)].map(|item| beside(item, width)).concat();
    builder.label(Hue::Plain, REQUIRED).texts(LabelStyle::Skew, &texts, &positions).fault =
        Some(period.fault);
    Some(handle)
}
