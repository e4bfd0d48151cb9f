//! Layout of wrong clocks: the offset of a host's wall clock as a line, with a handle for each jump
//! and each drift.

use document::model::FaultKind;
use document::text::{drift, possessive};
use kernel::{ClockSegment, HostId, SimTime, Span};
use scenario::{PlannedFault, facts};

use crate::build::builder::LayoutBuilder;
use crate::lanes::rows::skewed_host;
use crate::model::items::HANDLE;
use crate::model::labels::length;
use crate::model::{BlockPiece, ClockLine, Detail, Hue, LabelStyle, PieceShape, Point, Rect, Scene};
use crate::placement::{HALF_LINE, Obstacle, REQUIRED, around, level};

/// Half the width of the area in which a jump can be grabbed.
const JUMP: f64 = 14.0;

impl ClockLine {
    fn y(&self, offset: f64) -> f64 {
        self.row.centre().y - offset / self.range * (self.row.h / 2.0 - 4.0)
    }
}

/// Returns the offset of the wall clock in microseconds.
fn offset_at(segment: &ClockSegment, at: SimTime) -> f64 {
    segment.wall_at(at).as_micros() as f64 - at.as_micros() as f64
}

/// Returns the segments of a host's clocks with their ends.
fn segments<'a>(scene: &Scene<'a>, host: HostId) -> Vec<(&'a ClockSegment, SimTime)> {
    let mut segments: Vec<(&ClockSegment, SimTime)> = Vec::new();
    for (_, segment) in scene.clocks.iter().filter(|(of, _)| *of == host) {
        if let Some((_, end)) = segments.last_mut() {
            *end = segment.from;
        }
        segments.push((segment, scene.end.max(segment.from)));
    }
    segments
}

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for (lane, row) in builder.lanes.clock_rows.clone() {
        let host = builder.lanes.lanes[lane].host;
        let segments = segments(builder.scene, host);
        let largest = |(segment, end): &(&ClockSegment, SimTime)| {
            offset_at(segment, segment.from).abs().max(offset_at(segment, *end).abs())
        };
        let scene = builder.scene;
        let mut faults =
            scene.facts.blocks.iter().filter(|block| skewed_host(scene, block) == Some(host)).peekable();
        let is_constant = faults.peek().is_none();
        let has_offset = scene.facts.wrong_clocks.iter().any(|clock| clock.host == host && clock.offset != 0);
        let has_handle = has_offset && builder.layout.options.has_handles;
        // Without anything to drag, the error fills the row.
        let reference = if is_constant && !has_handle { 0 } else { scene.skew_reference.as_micros() };
        let range = segments.iter().map(largest).fold(reference.max(1) as f64, f64::max);
        let is_quiet = scene.facts.wrong_clocks.iter().all(|clock| clock.host != host)
            && faults.all(|block| scene.plays_no_part(block.fault));
        let mut line = ClockLine { lane, host, row, corners: Vec::new(), handle: None, range, is_quiet };
        let scale = builder.layout.scale;
        for (segment, end) in segments {
            if builder.x_range(segment.from, end).is_some() {
                for at in [segment.from.max(scale.from()), end.min(scale.to())] {
                    line.corners.push(Point { x: scale.x(at), y: line.y(offset_at(segment, at)) });
                }
            }
        }
        for pair in line.corners.windows(2) {
            builder.space.occupy_line(Obstacle::Line, pair[0], pair[1]);
        }
        if let (true, Some(start)) = (has_handle, line.corners.first()) {
            let handle = Point { x: start.x + 2.0 * HANDLE, ..*start };
            builder.space.occupy(Obstacle::Solid, Rect::around(handle, HANDLE + 1.0));
            line.handle = Some(handle);
        }
        // Otherwise the label of its fault names the clock.
        if builder.scene.detail == Detail::All
            || scene.facts.wrong_clocks.iter().any(|clock| clock.host == host)
        {
            name(builder, &line, is_constant);
        }
        builder.layout.clocks.push(line);
    }
}

/// Labels a line with its host, and with the error that the clock has from the start.
fn name(builder: &mut LayoutBuilder<'_>, line: &ClockLine, is_constant: bool) {
    let scene = builder.scene;
    let host = scene.topology.hosts.get(usize::from(line.host.0)).map_or("", |name| name);
    let owner = builder.lanes.lanes[line.lane].process;
    let is_shared = builder.lanes.shared.iter().any(|lane| lane.owner == owner);
    let name = if is_shared { "each clock".to_owned() } else { format!("{} clock", possessive(host)) };
    let wrong = scene.facts.wrong_clocks.iter().find(|clock| clock.host == line.host);
    let long = match wrong.map_or((0, 0), |clock| (clock.offset, clock.drift_ppm)) {
        (0, 0) => name.clone(),
        (0, ppm) => format!("{name} {} {}", if is_constant { "runs" } else { "starts" }, drift(ppm)),
        (micros, ppm) => {
            let verb = if is_constant && ppm == 0 { "is" } else { "starts" };
            let way = if micros < 0 { "behind" } else { "ahead" };
            format!("{name} {verb} {} {way}", length(Span::from_micros(micros.unsigned_abs())))
        }
    };
    let (row, zero) = (line.row, line.row.centre().y);
    // The side of the row that the line does not begin on comes first.
    let away = if line.corners.first().is_some_and(|first| first.y < zero - 0.5) { 1.0 } else { -1.0 };
    let (style, priority) = if wrong.is_some() { (LabelStyle::Skew, 1) } else { (LabelStyle::Mark, 3) };
    let with_arrow = if line.handle.is_some() { format!("{long} ↕") } else { long };
    builder.label(Hue::Plain, priority).texts(style, &[&with_arrow, &name], &|width| {
        let sides = |x: f64| [away, -away].map(|side| Point { x, y: zero + side * (HALF_LINE + 1.0) });
        [row.x + 6.0, row.x + 26.0, row.x + row.w / 8.0, row.centre().x, row.right() - 6.0 - width]
            .map(sides)
            .concat()
    });
}

/// Adds the piece and the label of a jump or a drift. Returns the centre of its handle.
pub(crate) fn fault(
    builder: &mut LayoutBuilder<'_>,
    host: HostId,
    period: &facts::Block,
    planned: &PlannedFault,
    until: SimTime,
) -> Option<Point> {
    let line = builder.layout.clocks.iter().find(|line| line.host == host)?;
    let scale = builder.layout.scale;
    let is_jump = planned.kind == FaultKind::ClockJump;
    let at = until.min(scale.to()).max(period.from);
    // A jump at the end of a drift is not a part of the drift.
    let is_in_force = |segment: &ClockSegment| segment.from <= period.from || segment.from < at;
    let (_, segment) =
        builder.scene.clocks.iter().rfind(|(of, segment)| *of == host && is_in_force(segment))?;
    let handle = Point { x: scale.x(at), y: line.y(offset_at(segment, at)) };
    let rect = Rect::span(scale.x_within(period.from), line.row.y, handle.x, line.row.bottom());
    let rect = if is_jump { rect.grown(JUMP, 0.0) } else { rect };
    builder.layout.pieces.push(BlockPiece { rect, shape: PieceShape::Skew });
    let knob = Rect::around(handle, HANDLE + 1.0);
    builder.space.occupy(Obstacle::Solid, knob);

    let detail = &planned.details.detail;
    let sign = if is_jump && detail.starts_with(|c: char| c.is_ascii_digit()) { "+" } else { "" };
    let plain = format!("{sign}{detail}");
    let text = if builder.layout.options.has_handles { format!("{plain} ↕") } else { plain.clone() };
    let named = format!("clock {text}");
    let texts = [&*named, &text, &plain];
    let texts = if builder.scene.detail == Detail::All { &texts[1..] } else { &texts };
    let is_in_row = |at: &Point| at.y - 6.0 >= rect.y && at.y + 6.0 <= rect.bottom();
    let positions = |width: f64| {
        let edges = [rect.y + HALF_LINE, rect.bottom() - HALF_LINE].map(|y| level(handle.x, y, width));
        let mut positions = [around(knob, width), edges.concat()].concat();
        positions.retain(is_in_row);
        positions
    };
    builder.label(Hue::Plain, REQUIRED).texts(LabelStyle::Skew, texts, &positions).fault = Some(period.fault);
    Some(handle)
}
